// The page Logs.
import {html, useEffect, useState} from "../libraries/preact.js";
import {number} from "../format.js";
import {select} from "./api.js";
import {address, change} from "./address.js";
import {Choice} from "./choice.js";
import {DatabaseChoice, OtherDatabases} from "./database.js";
import {Histogram, readHistogram} from "./histogram.js";
import {Pending, useLoad} from "./load.js";
import {LogLines} from "./log-lines.js";
import {logTables, parseFilters, rowsSql} from "./log-query.js";
import {AllTimes, PeriodChoice, periodOf} from "./period.js";
import {tablesWithText} from "./tables.js";

const LIMITS = [200, 1_000, 5_000];
const LIVE_ROWS_PAUSE = 2_000;

// The histogram reads all rows of its time, not only the newest.
const LIVE_HISTOGRAM_PAUSE = 10_000;

export function Logs({db, parameters}) {
  const found = useLoad(async signal => logTables(await tablesWithText(db, signal)), [db]), tables = found.value ?? [];
  const name = parameters.get("table") ?? tables[0]?.name, table = tables.find(one => one.name === name);
  const search = {
    table, text: parameters.get("q") ?? "", isLoose: parameters.has("loose"),
    filters: parseFilters(parameters.getAll("filter")), period: periodOf(parameters),
  };
  const isLive = parameters.has("live") && !!search.period.last, [turn, setTurn] = useState(0);
  const follow = () => change({live: isLive ? null : 1, from: null, to: null});
  return html`<div class="tools"><${DatabaseChoice} page="logs" db=${db}/>
      ${tables.length ? html`
        <${Choice} label="Table" value=${name} options=${tables.map(one => one.name)} choose=${one => change({table: one, filter: null})}/>
        <${PeriodChoice} period=${search.period}/>
        <${SearchBox} search=${search} again=${() => setTurn(turn + 1)}/>
        <button aria-pressed=${isLive} onClick=${follow}>Follow live</button>` : null}</div>
    ${!found.value ? html`<${Pending} answer=${found}/>`
      : table ? html`<${Results} key=${JSON.stringify([db, search])} db=${db} search=${search} isLive=${isLive} turn=${turn}/>`
      : html`<${NoLogs} db=${db} name=${name}/>`}`;
}

function SearchBox({search, again}) {
  const [text, setText] = useState(search.text);
  useEffect(() => setText(search.text), [search.text]);
  const submit = event => {
    event.preventDefault();
    if (text === search.text) again();
    else change({q: text});
  };
  return html`<form class="search" onSubmit=${submit}>
    <input type="search" aria-label="Search" placeholder=${'words, "a phrase", -not'} value=${text}
      onInput=${event => setText(event.target.value)}/>
    <button class="main">Search</button>
    <label title="Also finds parts of words. It reads all rows, because it cannot use the index.">
      <input type="checkbox" checked=${search.isLoose} onChange=${() => change({q: text, loose: search.isLoose ? null : 1})}/>
      any case, parts</label></form>`;
}

function NoLogs({db, name}) {
  const url = `${location.origin}/v1/ingest?${new URLSearchParams({db, table: "app"})}`;
  return html`<section class="start"><h2>${name ? `${db} has no table of logs named ${name}` : `${db} has no logs yet`}</h2>
    <p>Send them with OpenTelemetry, with a client of Loki or Elasticsearch, or as JSON:</p>
    <pre>curl '${url}' \\${"\n  "}--json '{"level": "warn", "message": "disk is full"}'</pre>
    <${OtherDatabases} page="logs" db=${db}/></section>`;
}

function Results({db, search, isLive, turn}) {
  const [limit, setLimit] = useState(LIMITS[0]), more = LIMITS.find(one => one > limit);
  const lines = useLoad(signal => select(db, rowsSql(search, limit), signal), [limit, turn], isLive ? LIVE_ROWS_PAUSE : 0);
  const histogram = useLoad(signal => readHistogram(db, search, signal), [turn], isLive ? LIVE_HISTOGRAM_PAUSE : 0);
  const setFilters = filters => change({table: search.table.name, filter: [...new Set(filters.map(one => JSON.stringify(one)))]});
  const chip = filter => html`<button class="chip" title="Remove this filter"
    onClick=${() => setFilters(search.filters.filter(one => one !== filter))}>
    <span>${filter.key ?? filter.column} ${filter.not ? "≠" : "="} <b>${filter.value}</b></span> ×</button>`;
  const rows = lines.value?.rows;
  return html`${search.filters.length ? html`<div class="filters">${search.filters.map(chip)}</div>` : null}
    ${lines.error || rows?.length === 0 ? null : html`<section class="counts">
      ${histogram.value ? html`<${Histogram} ...${histogram.value}/>` : html`<${Pending} answer=${histogram}/>`}</section>`}
    <section><h2>Newest first <small class="wide">click a line for its fields, and a value to filter by it</small>
        <a href=${address("query", {db, sql: rowsSql(search, limit)})}>as SQL</a></h2>
      ${!rows ? html`<${Pending} answer=${lines}/>`
        : !rows.length ? html`<p class="empty">No log was found.<${AllTimes} period=${search.period}/></p>`
        : html`<${LogLines} db=${db} table=${search.table} ...${lines.value} addFilter=${one => setFilters([...search.filters, one])}/>`}
      ${rows?.length !== limit ? null : html`<p class="more soft">These are the newest ${number(limit)}.${" "}
        ${more ? html`<button onClick=${() => setLimit(more)}>Show ${number(more)}</button>` : "Click a bar for older ones."}</p>`}
    </section>`;
}
