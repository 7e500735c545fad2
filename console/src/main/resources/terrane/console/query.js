import {html, useEffect, useMemo, useRef, useState} from "./libraries/preact.js";
import {count, duration, number, short} from "./format.js";
import {Grid} from "./grid.js";
import {request} from "./login.js";
import {Plot} from "./plot.js";
import {lines, parse} from "./result.js";
import {quoteName} from "./data/api.js";
import {promqlCompletion} from "./data/completion.js";
import {QueryExemplars} from "./data/exemplars.js";
import {selector} from "./data/promql.js";
import {Schema} from "./data/schema.js";
import {timeIndex} from "./data/tables.js";

const ROWS_MAX = 10_000;

async function send(sql, parameters = {}, signal = undefined) {
  const response = await request("/v1/sql", {method: "POST", body: new URLSearchParams({sql, ...parameters}), signal});
  return {ok: response.ok, status: response.status, response};
}

export async function run(sql, signal, db = "public") {
  const {response} = await send(sql, {limit: ROWS_MAX, db}, signal), answer = parse(await response.text());
  // A metasrv knows no SQL, and its errors have another form.
  if (answer.error) return {error: typeof answer.error === "string" ? answer.error : "this is a metasrv, which runs no SQL; open the console of a frontend"};
  const result = answer.output.at(-1);
  return result.records ? {columns: result.records.schema.column_schemas, rows: result.records.rows ?? []} : {affected: result.affectedrows};
}

// What the editor holds: SQL, or PromQL over the last so many seconds.
const LANGUAGES = [[0, "SQL"], [900, "PromQL, last 15 minutes"], [3600, "PromQL, last hour"], [86400, "PromQL, last day"], [604800, "PromQL, last week"]];
const STEPS = 120;
const tql = (promql, seconds) => `TQL EVAL (now() - INTERVAL '${seconds} seconds', now(), '${Math.ceil(seconds / STEPS)}s') ${promql.trim()}`;

// The text is kept while the page is open, and a shared address has its own.
const remembered = parameters => parameters.get("sql") ?? sessionStorage.getItem("sql") ?? "";

export function Query({cluster, parameters, db}) {
  const host = useRef(), editor = useRef(), running = useRef(null), [tables, setTables] = useState([]), [version, setVersion] = useState(0), [isReady, setReady] = useState(false), [answer, setAnswer] = useState(null), [busy, setBusy] = useState(0), [absent, setAbsent] = useState(false);
  const start = useRef(), [range, setRange] = useState(Number(parameters.get("promql") ?? (parameters.get("sql") ? 0 : sessionStorage.getItem("promql"))) || 0);
  start.current = async () => {
    if (running.current || !editor.current) return;
    const statement = range ? {from: 0, text: editor.current.text()} : editor.current.statement(), mark = `console ${crypto.getRandomValues(new Uint32Array(2)).join("-")}`;
    if (!statement.text.trim()) return;
    running.current = {mark};
    const began = performance.now();
    setBusy(Date.now());
    // The browser's history keeps addresses, so a text with credentials stays out of them.
    const kept = /\b(secret_access_key|session_token|account_key|sas_token|password|identified\s+by)\W*['"]/i.test(editor.current.text()) ? "" : editor.current.text();
    sessionStorage.setItem("sql", kept);
    sessionStorage.setItem("promql", range);
    history.replaceState(null, "", `#query?db=${encodeURIComponent(db)}&sql=${encodeURIComponent(kept)}${range ? `&promql=${range}` : ""}`);
    // The comment finds the query in the list of running ones, to cancel it.
    const sql = range ? tql(statement.text, range) : statement.text;
    const result = await run(range ? `${sql}\n# ${mark}` : `${sql}\n/* ${mark} */`, undefined, db).catch(reason => ({error: `no reply: ${reason.message}`}));
    running.current = null;
    setBusy(0);
    const error = range ? result.error : editor.current?.showError(statement.from, result.error);
    setAnswer({...result, error, sql, db, promql: range ? {query: statement.text, period: {from: Date.now() - range * 1e3, to: Date.now()}} : null, ms: performance.now() - began});
    if (/^\s*(create|drop|alter)/i.test(statement.text)) setVersion(version + 1);
  };
  // A search for some tables leaves the others in the completion.
  const addTables = found => setTables(known => [...new Map([...known.filter(table => table.db === db), ...found.map(table => ({...table, db}))].map(table => [table.name, table])).values()]);
  useEffect(() => {
    if (range) editor.current?.usePromQL(promqlCompletion(db, range));
    else editor.current?.useSql(tables.filter(table => table.db === db));
  }, [isReady, tables, db, range]);
  useEffect(() => {
    let gone = false;
    // Half a megabyte, which the other pages do not need.
    import("./editor.js").then(({createEditor}) => {
      if (gone) return;
      editor.current = createEditor(host.current, remembered(parameters), () => start.current());
      setReady(true);
    });
    send("SELECT 1").then(({status}) => setAbsent(status === 404), () => {});
    return () => {
      gone = true;
      editor.current?.destroy();
      editor.current = null;
    };
  }, []);
  const shared = parameters.get("sql");
  useEffect(() => {
    if (shared && editor.current && shared !== editor.current.text()) editor.current.setText(shared);
    if (shared) setRange(Number(parameters.get("promql")) || 0);
  }, [parameters]);
  const cancel = async () => {
    const list = await run(`SELECT id, query FROM information_schema.process_list WHERE query LIKE '%${running.current?.mark}%'`);
    const found = list.rows?.find(row => !row[1].includes("process_list"));
    if (found) await run(`KILL '${found[0]}'`);
  };
  const example = table => {
    const time = timeIndex(table);
    editor.current?.setText(range ? selector({__name__: table.name}) : `SELECT * FROM ${quoteName(table.name)}${time ? `\nORDER BY ${quoteName(time)} DESC` : ""}\nLIMIT 100`);
  };
  return html`${absent ? html`<p class="note bad">This is a metasrv, and queries run on frontends: ${cluster.frontends.filter(node => node.alive).map(node => html`<a key=${node.id} href=${`${location.protocol}//${node.http}/#query`}>${node.http}</a> `)}</p>` : null}
    <${Schema} db=${db} version=${version} found=${addTables} show=${example} insert=${name => editor.current?.insertName(name)}/>
    <div class="work">
      <div class="editor" ref=${host}></div>
      <div class="run">${busy ? html`<button class="main" onClick=${cancel}>Cancel</button><${Elapsed} since=${busy}/>` : html`<button class="main" onClick=${() => start.current()}>Run</button><span class="soft"><kbd>Ctrl</kbd> <kbd>Enter</kbd></span>`}
        <select aria-label="Language" value=${range} onChange=${event => setRange(Number(event.target.value))}>${LANGUAGES.map(([seconds, name]) => html`<option key=${seconds} value=${seconds}>${name}</option>`)}</select>
        ${!busy && answer && !answer.error ? html`<span role="status">${answer.rows ? `${count(answer.rows.length, "row")}${answer.rows.length === ROWS_MAX ? " shown, there may be more" : ""}` : `${count(answer.affected, "row")} affected`} <span class="soft">in ${duration(answer.ms)}</span></span>` : null}
        ${!busy && answer?.rows?.length ? html`<button class="end" onClick=${() => download(answer)}>CSV</button>` : null}</div>
      ${answer?.error ? html`<p class="failure" role="alert">${answer.error}</p>` : answer?.rows ? html`<${Rows} answer=${answer}/>` : html`<p class="empty">${answer ? "Done." : "Choose a table, or write a statement. With several, the one at the cursor runs."}</p>`}
    </div>`;
}

function Elapsed({since}) {
  const [now, setNow] = useState(Date.now());
  useEffect(() => {
    const timer = setInterval(() => setNow(Date.now()), 100);
    return () => clearInterval(timer);
  }, []);
  return now - since > 300 ? html`<span class="soft">${number((now - since) / 1e3, 1)} s</span>` : null;
}

function Rows({answer}) {
  const plot = useMemo(() => lines(answer), [answer]);
  return html`${plot ? html`<div class="drawing"><${Plot} key=${plot.lines.map(line => line.name).join()} times=${plot.times} lines=${plot.lines} format=${short} height=${innerWidth > 900 ? 230 : 170}/>
      ${plot.count > plot.lines.length ? html`<p class="soft">${plot.lines.length} of ${number(plot.count)} lines</p>` : null}</div>` : null}
    ${answer.promql ? html`<${QueryExemplars} db=${answer.db} ...${answer.promql}/>` : null}
    <${Grid} columns=${answer.columns} rows=${answer.rows}/>`;
}

// Runs the statement once more without a limit: the file has all rows.
async function download({sql, db}) {
  const {response} = await send(sql, {format: "csvWithNames", spreadsheet: true, db}), link = document.createElement("a");
  link.href = URL.createObjectURL(await response.blob());
  link.download = "result.csv";
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 10_000);
}
