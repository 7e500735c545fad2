// The page Import: a dropped file, what would become of it, and then its rows in a table.
import {html, useEffect, useState} from "../libraries/preact.js";
import {bytes, count} from "../format.js";
import {call, quoteName, select} from "./api.js";
import {address} from "./address.js";
import {DatabaseChoice} from "./database.js";
import {parseFlags} from "./flags.js";
import {useLoad} from "./load.js";

// No frontend takes a larger request. One with a small heap takes less.
const BYTES_MAX = 64 << 20;
const TOO_LARGE = "the file is too large for one request; run terrane import FILE, which takes any size";

// As `terrane import` names a table.
const tableOf = name => name.replace(/(\.(gz|zst|bz2|xz))$/i, "").replace(/(?<=.)\.\w+$/, "").toLowerCase()
  .replace(/[^\p{L}\p{M}\p{N}_]+/gu, "_").replace(/(?<=.)_$/, "");

async function upload(route, {db, table, options, file}, signal) {
  if (file.size > BYTES_MAX) throw new Error(TOO_LARGE);
  const parameters = new URLSearchParams([["db", db], ["table", table], ["name", file.name], ...parseFlags(options)]);
  try {
    return await call(`/v1/import/${route}?${parameters}`, {method: "POST", body: file, signal});
  } catch (reason) {
    if (reason.status === 413) throw new Error(`${TOO_LARGE} (${reason.message})`, {cause: reason});
    throw reason instanceof TypeError ? new Error("no reply; the file may have changed, or be too large for this frontend") : reason;
  }
}

export function Import({db}) {
  const [chosen, setChosen] = useState(null), [isOver, setOver] = useState(false), [problem, setProblem] = useState(null);
  const [isBusy, setBusy] = useState(false);
  const take = files => {
    if (isBusy || !files.length) return;
    setProblem(files.length > 1 ? "Drop one file at a time. terrane import takes many." : null);
    if (files.length === 1) setChosen({file: files[0], id: performance.now()});
  };
  // On the whole window: a browser would leave the console to show a file that is dropped beside the field.
  useEffect(() => {
    const listening = new AbortController(), on = (type, react) => addEventListener(type, event => {
      if (!event.dataTransfer.types.includes("Files")) return;
      event.preventDefault();
      setOver(type === "dragover");
      react?.(event);
    }, {signal: listening.signal});
    on("dragover");
    on("dragleave");
    on("drop", event => take(event.dataTransfer.files));
    return () => listening.abort();
  }, [isBusy]);
  const pick = ({target}) => {
    take([...target.files]);
    target.value = ""; // so that a mended file can be chosen again
  };
  return html`<div class="tools"><${DatabaseChoice} page="import" db=${db}/></div>
    <label class=${`drop ${isOver ? "over" : ""} ${chosen ? "small" : ""}`}>
      <input type="file" aria-label="File" disabled=${isBusy} onChange=${pick}/>
      <b>Drop a file here, or click to choose one</b>
      <span class="soft">CSV, TSV, JSON, Parquet or ORC, also compressed. Nothing is written before you agree.</span></label>
    ${problem ? html`<p class="note bad" role="alert">${problem}</p>` : null}
    ${chosen ? html`<${Plan} key=${`${chosen.id} ${db}`} db=${db} file=${chosen.file} isBusy=${isBusy} setBusy=${setBusy}/>` : null}`;
}

function Plan({db, file, isBusy, setBusy}) {
  const [typed, setTyped] = useState({table: tableOf(file.name), options: ""}), [asked, setAsked] = useState({...typed, turn: 0});
  const job = {db, file, ...asked}, {value, error} = useLoad(signal => upload("preview", job, signal), [asked]);
  const field = (name, label, more) => html`<label class=${name}>${label} <input value=${typed[name]} disabled=${isBusy} ...${more}
    onInput=${event => setTyped({...typed, [name]: event.target.value})}/></label>`;
  const submit = event => {
    event.preventDefault();
    setAsked({...typed, turn: asked.turn + 1});
  };
  return html`<section class="plan"><h2><span class="title">${file.name}</span>
      <small>${bytes(file.size)}${value ? `, ${count(value.rows, "row")}` : ""}</small></h2>
    <form class="fields" onSubmit=${submit}>${field("table", "Table", {required: true})}
      ${field("options", "Options", {placeholder: "those of terrane import, such as --time-unit s --tags host"})}
      <button disabled=${isBusy}>Read again</button></form>
    ${error ? html`<p class="note bad" role="alert">${error}</p>` : !value ? html`<p class="empty">Reading every row …</p>`
      : html`<${Preview} key=${asked.turn} job=${job} preview=${value} isBusy=${isBusy} setBusy=${setBusy}
        isStale=${typed.table !== asked.table || typed.options !== asked.options}/>`}</section>`;
}

function Preview({job, preview, isStale, isBusy, setBusy}) {
  const [sql, setSql] = useState(preview.create_table), [end, setEnd] = useState({}), isMissing = !!preview.create_table;
  const run = async () => {
    setBusy(true);
    setEnd({});
    try {
      if (isMissing) await select(job.db, sql);
      setEnd({outcome: await upload("file", job)});
    } catch (reason) {
      setEnd({error: reason.message});
    }
    setBusy(false);
  };
  const {columns, rows} = preview.sample, look = address("query", {db: job.db, sql: `SELECT * FROM ${quoteName(job.table)}\nLIMIT 100`});
  const effect = preview.append_mode ? "It is in append mode: rows that it has already are stored again."
    : "Rows replace those with the same tags and time.";
  return html`<div class="scroll sample"><table><thead><tr>${columns.map(name => html`<th>${name}</th>`)}</tr></thead>
      <tbody>${rows.map(row => html`<tr>${row.map(text => html`<td>${text}</td>`)}</tr>`)}</tbody></table></div>
    ${(end.outcome ?? preview).notices.map(notice => html`<p class="note">${notice}</p>`)}
    ${end.outcome ? html`<p class="note good" role="status">${count(end.outcome.rows, "row")} imported into <b>${job.table}</b>.${" "}
        <a href=${look}>Look at them</a></p>`
      : html`${isMissing ? html`<label class="statement"><span class="soft">This table fits the file. You can change it.</span>
          <textarea aria-label="New table" spellcheck=${false} rows=${Math.min(20, sql.split("\n").length)} value=${sql} disabled=${isBusy}
            onInput=${event => setSql(event.target.value)}/></label>`
        : html`<p class="more">The table <b>${job.table}</b> exists. ${effect}</p>`}
        ${end.error ? html`<p class="note bad" role="alert">${end.error}</p>` : null}
        <p class="more"><button class="main" disabled=${isBusy || isStale} onClick=${run}>
          ${isBusy ? "Importing …" : `${isMissing ? "Create the table and import" : "Import"} ${count(preview.rows, "row")}`}</button>
          ${isStale ? html` <span class="soft">Read the file again with your changes first.</span>` : null}</p>`}`;
}
