// One trace: its waterfall, its logs and its exemplars.
import {html, useEffect, useState} from "../libraries/preact.js";
import {count, number} from "../format.js";
import {call, select} from "./api.js";
import {address} from "./address.js";
import {ExemplarTable, readExemplars} from "./exemplars.js";
import {Pending, useLoad} from "./load.js";
import {LogLines} from "./log-lines.js";
import {logTables, rowsSql} from "./log-query.js";
import {moment} from "./period.js";
import {micros, unfolded, waterfall} from "./spans.js";
import {hasColumn} from "./tables.js";

const SPANS_MAX = 2_000;
const LOGS_MAX = 200;
const LOG_TABLES_MAX = 5;
const DEPTH_MAX = 12;

// Logs and exemplars are looked for so long before and after the trace.
const MARGIN_MILLIS = 300_000;

// A link from a log or an exemplar does not know which of the tables has the trace.
async function findTrace(db, names, id, signal) {
  for (const name of names) {
    try {
      const path = `/v1/jaeger/api/traces/${encodeURIComponent(id)}?${new URLSearchParams({db})}`;
      const [trace] = (await call(path, {signal, headers: {"x-greptime-trace-table-name": name}})).data;
      return {id: trace.traceID, ...waterfall(trace)};
    } catch (reason) {
      if (reason.status !== 404) throw reason;
    }
  }
  throw new Error(`${db} has no trace ${id}. It may not have been sampled, or its spans have expired.`);
}

// `names` of the tables with spans; `tables` are all with text.
export function Trace({db, names, tables, id}) {
  const answer = useLoad(signal => findTrace(db, names, id, signal), [db, id]), trace = answer.value;
  useEffect(() => {
    scrollTo(0, 0);
  }, []);
  if (!trace) return html`<${Pending} answer=${answer}/>`;
  const from = Math.floor(trace.start / 1e3);
  const period = {from: from - MARGIN_MILLIS, to: from + Math.ceil(trace.length / 1e3) + MARGIN_MILLIS};
  const logs = logTables(tables).filter(table => hasColumn(table, "trace_id")).slice(0, LOG_TABLES_MAX);
  return html`<${Waterfall} trace=${trace}/>
    ${logs.map(table => html`<${TraceLogs} key=${table.name} db=${db} table=${table} id=${trace.id} period=${period}/>`)}
    <${TraceExemplars} db=${db} id=${trace.id} period=${period}/>`;
}

function Waterfall({trace}) {
  const [folded, setFolded] = useState(new Set()), shown = unfolded(trace.spans, folded);
  const fold = id => setFolded(new Set(folded.has(id) ? [...folded].filter(one => one !== id) : [...folded, id]));
  return html`<section class="waterfall">
    <h2><span class="title">${trace.spans[0].operationName}</span>
      <small>${micros(trace.length)}, ${count(trace.spans.length, "span")}, ${moment(trace.start / 1e3)} UTC</small>
      <code class="soft wide">${trace.id}</code></h2>
    <div class="legend">${[...trace.hues].map(([name, hue]) => html`<span class="key" style=${`--hue:${hue}`}>${name}</span>`)}</div>
    <div class="span scale"><span></span><div>${[0, .5, 1].map(part => html`<span>${micros(part * trace.length)}</span>`)}</div></div>
    ${shown.slice(0, SPANS_MAX).map(span =>
      html`<${Span} key=${span.spanID} span=${span} trace=${trace} isFolded=${folded.has(span.spanID)} fold=${fold}/>`)}
    ${shown.length > SPANS_MAX
      ? html`<p class="more soft">${number(shown.length - SPANS_MAX)} more spans. Fold some to see them.</p>` : null}</section>`;
}

function Span({span, trace, isFolded, fold}) {
  const [isOpen, setOpen] = useState(false), share = value => 100 * value / Math.max(1, trace.length);
  const left = share(span.startTime - trace.start), width = share(span.duration);
  // The duration stands where there is room: behind the bar, before it, or on it.
  const place = left + width < 75 ? `left:${left + width}%` : left > 25 ? `right:${100 - left}%` : `left:${left}%`;
  return html`<div class=${isOpen ? "span open" : "span"} style=${`--hue:${trace.hues.get(span.service)}`}>
    <div class="name" style=${`--depth:${Math.min(span.depth, DEPTH_MAX)}`}>
      ${span.descendants ? html`<button class="plain fold" aria-label=${`Spans below ${span.operationName}`} aria-expanded=${!isFolded}
        onClick=${() => fold(span.spanID)}>${isFolded ? "▸" : "▾"}</button>` : html`<i class="fold"></i>`}
      <button class="plain what" aria-expanded=${isOpen} title=${span.operationName} onClick=${() => setOpen(!isOpen)}>
        ${span.isError ? html`<b class="warn">error </b>` : null}${span.operationName} <small>${span.service}</small></button></div>
    <div class="track" onClick=${() => setOpen(!isOpen)}><i style=${`left:${left}%;width:${width}%`}></i>
      <small style=${place}>${micros(span.duration)}</small></div>
    ${isOpen ? html`<${SpanFields} span=${span} trace=${trace}/>` : null}</div>`;
}

function SpanFields({span, trace}) {
  const event = ({timestamp, fields}) => [`event after ${micros(timestamp - span.startTime)}`,
    fields.map(({key, value}) => key === "event" ? value : `${key}: ${value}`).join("\n")];
  const link = ({traceID}) => ["linked trace", html`<a href=${address("traces", {id: traceID})}>${traceID}</a>`];
  const fields = [
    ["span id", span.spanID], ["begins after", micros(span.startTime - trace.start)],
    ...[...span.tags, ...span.resource].map(({key, value}) => [key, String(value)]), ...span.logs.map(event),
    ...span.references.filter(reference => reference.refType !== "CHILD_OF").map(link),
  ];
  return html`<dl>${fields.map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;
}

function TraceLogs({db, table, id, period}) {
  const filter = {column: "trace_id", value: id}, search = {table, text: "", filters: [filter], period};
  const answer = useLoad(signal => select(db, rowsSql(search, LOGS_MAX), signal), [db, id]), rows = answer.value?.rows;
  return html`<section><h2>Logs <small>${rows?.length === LOGS_MAX ? `the last ${LOGS_MAX} ` : ""}in ${table.name}</small>
      <a href=${address("logs", {db, table: table.name, filter: JSON.stringify(filter), ...period})}>search them</a></h2>
    ${!rows ? html`<${Pending} answer=${answer}/>`
      : rows.length ? html`<${LogLines} db=${db} table=${table} columns=${answer.value.columns} rows=${rows.toReversed()}/>`
      : html`<p class="empty">No log has this trace's id.</p>`}</section>`;
}

// Only on request, because it reads the exemplars of all metrics.
function TraceExemplars({db, id, period}) {
  const [isWanted, setWanted] = useState(false);
  const read = async signal => (await readExemplars(db, '{__name__=~".+"}', period, signal)).filter(one => one.trace === id);
  const answer = useLoad(async signal => isWanted ? read(signal) : null, [db, id, isWanted]);
  return html`<section><h2>Exemplars <small>samples of metrics that name this trace</small>
      ${isWanted ? null : html`<button onClick=${() => setWanted(true)}>Find them</button>`}</h2>
    ${!isWanted ? null : !answer.value ? html`<${Pending} answer=${answer}/>`
      : answer.value.length ? html`<${ExemplarTable} db=${db} exemplars=${answer.value}/>`
      : html`<p class="empty">No exemplar names this trace.</p>`}</section>`;
}
