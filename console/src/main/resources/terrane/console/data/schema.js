// The tables and columns beside the editor.
import {html, useEffect, useState} from "../libraries/preact.js";
import {DatabaseChoice, OtherDatabases} from "./database.js";
import {useLoad} from "./load.js";
import {tablesNamedLike} from "./tables.js";

const SHOWN_MAX = 200;

// Up to so many tables show their columns unasked.
const OPEN_MAX = 5;
const TYPING_PAUSE = 250;

const kind = ({type, role}) => `${type.toLowerCase().replace(/^timestamp.*/, "time")}${role === "TAG" ? ", tag" : ""}`;

// A new `version` reads the tables again. `found` gets them, `show` one that was clicked, and `insert` a column's name.
export function Schema({db, version, found, show, insert}) {
  const [typed, setTyped] = useState(""), [part, setPart] = useState("");
  useEffect(() => {
    const timer = setTimeout(setPart, TYPING_PAUSE, typed);
    return () => clearTimeout(timer);
  }, [typed]);
  const {value, error} = useLoad(signal => tablesNamedLike(db, part, signal), [db, part, version]);
  // Terrane's own tables come last.
  const tables = (value?.tables ?? []).toSorted((a, b) => a.name.startsWith("__") - b.name.startsWith("__"));
  useEffect(() => {
    if (value) found(value.tables);
  }, [value]);
  return html`<details class="schema" open=${innerWidth > 700}><summary>Tables of ${db}</summary>
    <div class="find"><${DatabaseChoice} page="query" db=${db} version=${version}/>
      <input type="search" aria-label="Find a table" placeholder="Find a table" value=${typed}
        onInput=${event => setTyped(event.target.value)}/></div>
    ${tables.slice(0, SHOWN_MAX).map(table =>
      html`<${Table} key=${table.name} table=${table} isFew=${tables.length <= OPEN_MAX} show=${show} insert=${insert}/>`)}
    ${tables.length > SHOWN_MAX || value?.isCut ? html`<p class="soft">There are more. Type a part of a name.</p>` : null}
    ${error ? html`<p class="warn">${error}</p>` : null}
    ${!value || tables.length ? null : part ? html`<p class="soft">No table has such a name.</p>`
      : html`<p class="soft">No tables in ${db} yet</p><${OtherDatabases} page="query" db=${db}/>`}</details>`;
}

function Table({table, isFew, show, insert}) {
  const [chosen, setOpen] = useState(null), isOpen = chosen ?? isFew;
  const column = one => html`<button key=${one.name} class="plain column" title=${`Insert ${one.name}`}
    onClick=${() => insert(one.name)}><span>${one.name}</span><small>${kind(one)}</small></button>`;
  return html`<div class="table">
      <button class="plain fold" aria-label=${`Columns of ${table.name}`} aria-expanded=${isOpen} onClick=${() => setOpen(!isOpen)}>
        ${isOpen ? "▾" : "▸"}</button>
      <button class="plain" title=${`Show the newest rows of ${table.name}`} onClick=${() => show(table)}><b>${table.name}</b></button>
    </div>${isOpen ? table.columns.map(column) : null}`;
}
