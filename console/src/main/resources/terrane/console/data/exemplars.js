// Exemplars lead from a metric to a trace, and back.
import {html} from "../libraries/preact.js";
import {count} from "../format.js";
import {prometheus} from "./api.js";
import {address} from "./address.js";
import {useLoad} from "./load.js";
import {moment} from "./period.js";
import {selector} from "./promql.js";

const SHOWN_MAX = 50;
const TRACE_LABELS = ["trace_id", "traceID", "traceId", "TraceID"];

// Returns {series, millis, value, trace} for each, the largest value first.
export async function readExemplars(db, query, {from, to}, signal) {
  const found = await prometheus(db, "query_exemplars", {query, start: from / 1e3, end: to / 1e3}, signal);
  return found.flatMap(({seriesLabels, exemplars}) => exemplars.map(({labels, timestamp, value}) => ({
    series: selector(seriesLabels), millis: timestamp * 1e3, value,
    trace: TRACE_LABELS.map(name => labels[name]).find(Boolean)?.toLowerCase().padStart(32, "0"),
  }))).sort((a, b) => b.value - a.value);
}

export const ExemplarTable = ({db, exemplars}) => html`<div class="scroll"><table>
  <thead><tr><th>time</th><th class="num">value</th><th>trace</th><th>series</th></tr></thead>
  <tbody>${exemplars.slice(0, SHOWN_MAX).map(({series, millis, value, trace}) => html`<tr>
    <td>${moment(millis)}</td><td class="num">${value}</td>
    <td>${trace ? html`<a href=${address("traces", {db, id: trace})}><code>${trace}</code></a>` : "–"}</td>
    <td><a href=${address("query", {db, sql: series, promql: 3600})}><code>${series}</code></a></td></tr>`)}</tbody></table></div>`;

// Those of a query of PromQL; nothing if it has none.
export function QueryExemplars({db, query, period}) {
  const {value, error} = useLoad(signal => readExemplars(db, query, period, signal), [db, query, period]);
  if (error) return html`<p class="more soft">The exemplars cannot be read: ${error}</p>`;
  return value?.length ? html`<details class="exemplars"><summary>${count(value.length, "exemplar")}
    ${value.length > SHOWN_MAX ? `, of which the largest ${SHOWN_MAX}` : ""}</summary>
    <${ExemplarTable} db=${db} exemplars=${value}/></details>` : null;
}
