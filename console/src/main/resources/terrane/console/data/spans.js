// Orders the spans of a trace, as Jaeger's API sends it, for a waterfall.
import {duration, hue, number} from "../format.js";

export const micros = value => value < 999.5 ? `${number(value)} µs` : duration(value / 1e3);

// Returns {spans, start, length, hues}: each span before its children, with `depth`, `descendants` and `service`.
// Times are in microseconds.
export function waterfall(trace) {
  const all = trace.spans.map(span => ({
    ...span, service: trace.processes[span.processID].serviceName, resource: trace.processes[span.processID].tags,
    parent: span.references.find(reference => reference.refType === "CHILD_OF")?.spanID,
    isError: span.tags.some(tag => tag.key === "error" && tag.value === true),
  })).sort((a, b) => a.startTime - b.startTime);
  const children = new Map(all.map(span => [span.spanID, []])), spans = [], seen = new Set();
  for (const span of all) children.get(span.parent)?.push(span);
  // A span whose parent has not arrived is a root. Spans whose parents form a circle come last.
  for (const root of [...all.filter(span => !children.has(span.parent)), ...all]) {
    for (const stack = [[root, 0]]; stack.length;) {
      const [span, depth] = stack.pop();
      if (seen.has(span)) continue;
      seen.add(span);
      spans.push({...span, depth, descendants: 0});
      for (const child of children.get(span.spanID).toReversed()) stack.push([child, depth + 1]);
    }
  }
  for (let at = spans.length - 1; at >= 0; at--) {
    let next = at + 1;
    while (spans[next]?.depth > spans[at].depth) next += 1 + spans[next].descendants;
    spans[at].descendants = next - at - 1;
  }
  const start = all[0].startTime, end = all.reduce((last, span) => Math.max(last, span.startTime + span.duration), start);
  const hues = new Map([...new Set(spans.map(span => span.service))].map((service, at) => [service, hue(at)]));
  return {spans, start, length: end - start, hues};
}

// Leaves out the descendants of the spans whose ids are in `folded`.
export function unfolded(spans, folded) {
  const shown = [];
  for (let at = 0; at < spans.length; at += 1 + (folded.has(spans[at].spanID) ? spans[at].descendants : 0)) shown.push(spans[at]);
  return shown;
}
