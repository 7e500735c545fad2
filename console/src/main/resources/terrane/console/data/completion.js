// Completes PromQL in the editor: metrics and functions, names of labels, and their values.
import {prometheus} from "./api.js";
import {isPlainLabel, isPlainMetric, selector} from "./promql.js";

const NAMES_MAX = 2_000;
const FUNCTIONS = `abs absent absent_over_time avg avg_over_time bottomk ceil changes clamp clamp_max clamp_min count count_over_time
  count_values delta deriv floor group histogram_avg histogram_count histogram_fraction histogram_quantile histogram_sum idelta increase
  irate label_join label_replace last_over_time max max_over_time min min_over_time predict_linear quantile quantile_over_time rate resets
  round scalar sort sort_desc stddev sum sum_over_time time timestamp topk vector`.split(/\s+/);
const STRING = /"(?:\\.|[^"\\])*"/g;

// Says what is typed at the end of `before`: {kind, typed}, for labels with their `metric`, for values also with their `label`.
function placeOf(before) {
  // Braces and quotes within a string are only text.
  const bare = before.replace(STRING, text => `"${"_".repeat(text.length - 2)}"`);
  const isInString = (bare.match(/"/g) ?? []).length % 2 === 1, code = isInString ? bare.slice(0, bare.lastIndexOf('"')) : bare;
  const braces = /([\w:]*)\s*\{[^{}]*$/.exec(code);
  if (isInString) {
    const label = /(\w+)\s*(?:=~|!~|!=|=)\s*$/.exec(code)?.[1];
    return braces && label ? {kind: "value", metric: braces[1], label, typed: before.slice(code.length + 1)} : null;
  }
  const typed = /[\w:]*$/.exec(code)[0], rest = code.slice(0, code.length - typed.length);
  if (braces) return /[{,]\s*$/.test(rest) ? {kind: "label", metric: braces[1], typed} : null;
  if (/\b(by|without|on|ignoring|group_left|group_right)\s*\([^()]*$/.test(rest)) return {kind: "label", metric: "", typed};
  return /^\d/.test(typed) || /\[[^\]]*$/.test(rest) ? null : {kind: "metric", typed};
}

async function optionsAt(db, seconds, {kind, metric, label, typed}) {
  const end = Date.now() / 1e3, period = {start: end - seconds, end, limit: NAMES_MAX};
  const scope = metric ? {...period, "match[]": metric} : period;
  if (kind === "value") {
    const values = await prometheus(db, `label/${label}/values`, scope);
    return values.map(value => ({label: value, apply: JSON.stringify(value).slice(1, -1)}));
  }
  if (kind === "label") {
    const names = (await prometheus(db, "labels", scope)).filter(name => name !== "__name__");
    return names.map(name => ({label: name, apply: isPlainLabel(name) ? name : JSON.stringify(name)}));
  }
  let names = await prometheus(db, "label/__name__/values", {limit: NAMES_MAX});
  const isCut = names.length === NAMES_MAX;
  if (isCut && typed) names = await prometheus(db, "label/__name__/values", {...period, "match[]": `{__name__=~"${typed}.*"}`});
  return Object.assign([
    ...names.map(name => ({label: name, boost: 1, apply: isPlainMetric(name) ? name : selector({__name__: name})})),
    ...FUNCTIONS.map(name => ({label: name, detail: "function"})),
  ], {isCut});
}

// Returns a completion source of CodeMirror, which offers what had samples in the last `seconds`.
export const promqlCompletion = (db, seconds) => async context => {
  const place = placeOf(context.state.sliceDoc(0, context.pos));
  if (!place || (place.kind === "metric" && !place.typed && !context.explicit)) return null;
  // The query itself says why the cluster refuses it.
  const options = await optionsAt(db, seconds, place).catch(() => []);
  const validFor = options.isCut ? undefined : place.kind === "value" ? /^[^"]*$/ : /^[\w:]*$/;
  return {from: context.pos - place.typed.length, options, validFor};
};
