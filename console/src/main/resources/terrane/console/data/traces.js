// The page Traces: a list of traces, or one of them.
import {html, useState} from "../libraries/preact.js";
import {number} from "../format.js";
import {seconds} from "../result.js";
import {quoteName, quoteText, select} from "./api.js";
import {change, changed} from "./address.js";
import {Choice} from "./choice.js";
import {DatabaseChoice, OtherDatabases} from "./database.js";
import {Pending, useLoad} from "./load.js";
import {AllTimes, during, moment, PeriodChoice, periodOf} from "./period.js";
import {micros} from "./spans.js";
import {holdsSpans, tablesWithText} from "./tables.js";
import {Trace} from "./trace.js";

const TRACES_MAX = 100;
const IS_ERROR = "span_status_code = 'STATUS_CODE_ERROR'";

// Finds the traces with a span that fits, and then sums up all their spans.
async function readTraces(db, {table, service, operation, onlyErrors, isBySlowness, period}, signal) {
  const conditions = ["true", ...during("timestamp", period), service && `service_name = ${quoteText(service)}`,
    operation && `span_name = ${quoteText(operation)}`, onlyErrors && IS_ERROR].filter(Boolean);
  const ids = await select(db, `SELECT trace_id FROM ${quoteName(table)} WHERE ${conditions.join(" AND ")} GROUP BY trace_id
    ORDER BY max(${isBySlowness ? "duration_nano" : '"timestamp"'}) DESC LIMIT ${TRACES_MAX}`, signal);
  if (!ids.rows.length) return [];
  const ofRoot = column => `coalesce(max(${column}) FILTER (WHERE coalesce(parent_span_id, '') = ''), arg_min(${column}, "timestamp"))`;
  const {columns, rows} = await select(db, `SELECT trace_id, min("timestamp"), max(timestamp_end), ${ofRoot("service_name")},
      ${ofRoot("span_name")}, count(DISTINCT span_id), count(DISTINCT span_id) FILTER (WHERE ${IS_ERROR})
    FROM ${quoteName(table)} WHERE trace_id IN (${ids.rows.map(([id]) => quoteText(id)).join(", ")}) GROUP BY trace_id`, signal);
  return rows.map(([id, start, end, root, name, spans, errors]) => ({
    id, service: root, name, spans, errors, start: seconds(start, columns[1]) * 1e3,
    length: Math.max(0, seconds(BigInt(end) - BigInt(start), columns[1]) * 1e6),
  })).sort((a, b) => isBySlowness ? b.length - a.length : b.start - a.start);
}

export function Traces({db, parameters}) {
  const found = useLoad(signal => tablesWithText(db, signal), [db]), id = parameters.get("id");
  const names = (found.value ?? []).filter(holdsSpans).map(table => table.name);
  const search = {
    table: parameters.get("table") ?? names[0], service: parameters.get("service") ?? "", operation: parameters.get("operation") ?? "",
    onlyErrors: parameters.has("errors"), isBySlowness: parameters.get("order") === "slowest", period: periodOf(parameters),
  };
  return html`<div class="tools"><${DatabaseChoice} page="traces" db=${db}/>
      ${id ? html`<a href=${changed({id: null})}>← All traces</a>`
        : names.length ? html`<${Filters} db=${db} names=${names} search=${search}/>` : null}</div>
    ${!found.value ? html`<${Pending} answer=${found}/>`
      : !names.length ? html`<${NoTraces} db=${db}/>`
      : id ? html`<${Trace} key=${id} db=${db} names=${[...new Set([search.table, ...names])]} tables=${found.value} id=${id}/>`
      : html`<${List} db=${db} search=${search}/>`}`;
}

function Filters({db, names, search}) {
  const {table, service} = search, [id, setId] = useState("");
  const known = useLoad(signal => select(db, `SELECT DISTINCT service_name, span_name FROM ${quoteName(`${table}_operations`)}
    ORDER BY ALL LIMIT 10000`, signal), [db, table]).value?.rows ?? [];
  const services = new Set(known.map(([one]) => one));
  const operations = new Set(known.filter(([one]) => !service || one === service).map(([, one]) => one).sort());
  const open = event => {
    event.preventDefault();
    change({id: id.trim()});
  };
  return html`${names.length > 1 ? html`<${Choice} label="Table" value=${table} options=${names}
      choose=${one => change({table: one, service: null, operation: null})}/>` : null}
    <${PeriodChoice} period=${search.period}/>
    <${Choice} label="Service" value=${service} options=${[["", "all services"], ...services]}
      choose=${one => change({service: one, operation: null})}/>
    <${Choice} label="Operation" value=${search.operation} options=${[["", "all operations"], ...operations]}
      choose=${operation => change({operation})}/>
    <${Choice} label="Order" value=${search.isBySlowness ? "slowest" : ""} options=${[["", "newest first"], ["slowest", "slowest first"]]}
      choose=${order => change({order})}/>
    <label><input type="checkbox" checked=${search.onlyErrors} onChange=${() => change({errors: search.onlyErrors ? null : 1})}/>
      only errors</label>
    <form class="search" onSubmit=${open}><input aria-label="Trace id" placeholder="trace id" required value=${id}
      onInput=${event => setId(event.target.value)}/><button>Open</button></form>`;
}

const NoTraces = ({db}) => html`<section class="start"><h2>${db} has no traces yet</h2>
  <p>Give a program with OpenTelemetry these variables:</p>
  <pre>${`OTEL_EXPORTER_OTLP_ENDPOINT=${location.origin}\nOTEL_EXPORTER_OTLP_PROTOCOL=http/protobuf`}
    ${db === "public" ? "" : `\nOTEL_EXPORTER_OTLP_HEADERS=x-greptime-db-name=${db}`}</pre>
  <${OtherDatabases} page="traces" db=${db}/></section>`;

function List({db, search}) {
  const answer = useLoad(signal => readTraces(db, search, signal), [db, search]), traces = answer.value;
  const longest = Math.max(1, ...(traces ?? []).map(trace => trace.length));
  const row = trace => html`<tr key=${trace.id}>
    <td class="text"><a href=${changed({id: trace.id})}>${trace.name || trace.id}</a> <small>${trace.service}</small>
      ${trace.errors ? html` <small class="warn">${number(trace.errors)} failed</small>` : null}</td>
    <td class="wide">${moment(trace.start)}</td><td class="num">${number(trace.spans)}</td><td class="num">${micros(trace.length)}</td>
    <td class="share wide"><i style=${`width:${100 * trace.length / longest}%`}></i></td></tr>`;
  return html`<section><h2>Traces
      <small>${traces?.length === TRACES_MAX ? `the ${search.isBySlowness ? "slowest" : "newest"} ${TRACES_MAX}` : ""}</small></h2>
    ${!traces ? html`<${Pending} answer=${answer}/>`
      : !traces.length ? html`<p class="empty">No trace was found.<${AllTimes} period=${search.period}/></p>`
      : html`<div class="scroll"><table><thead><tr><th>first span</th><th class="wide">began, UTC</th><th class="num">spans</th>
        <th class="num">duration</th><th class="wide"></th></tr></thead><tbody>${traces.map(row)}</tbody></table></div>`}</section>`;
}
