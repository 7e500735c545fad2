// Shows rows of a log as lines. A line opens to all its fields.
import {html, useState} from "../libraries/preact.js";
import {cell, parse} from "../result.js";
import {address} from "./address.js";
import {ERRORS} from "./log-query.js";

const LABELS_MAX = 3;
const FILTERABLE = /^(string|boolean|u?int|float)/i;

const jsonText = value => typeof value === "object"
  ? JSON.stringify(value, (_, part) => typeof part === "bigint" ? String(part) : part) : String(value);

// One field for each key of an object, as OpenTelemetry's attributes are stored.
function jsonFields(column, stored) {
  let value;
  try {
    value = parse(stored);
  } catch {
    return [{name: column, text: stored}]; // the cluster's JSON may have NaN
  }
  if (value === null || typeof value !== "object" || Array.isArray(value)) return [{name: column, text: jsonText(value)}];
  return Object.entries(value).map(([key, part]) => ({
    name: `${column}.${key}`, text: jsonText(part),
    filter: typeof part === "object" ? null : {column, key, value: typeof part === "number" ? part : String(part)},
  }));
}

// The cells that are not null, as {name, text, filter}.
const fieldsOf = (columns, jsonNames, row) => columns.flatMap((column, at) => {
  if (row[at] === null) return [];
  if (jsonNames.has(column.name)) return jsonFields(column.name, row[at]);
  const text = cell(row[at], column);
  return [{name: column.name, text, filter: FILTERABLE.test(column.data_type) ? {column: column.name, value: text} : null}];
});

// `addFilter` is missing where the lines cannot be filtered.
export function LogLines({db, table, columns, rows, addFilter}) {
  // A result has JSON as text.
  const jsonNames = new Set(table.columns.filter(column => column.type.startsWith("json")).map(column => column.name));
  // A line stays open while newer ones arrive above it.
  const seen = new Map(), keyOf = row => {
    const text = jsonText(row);
    seen.set(text, (seen.get(text) ?? 0) + 1);
    return `${seen.get(text)} ${text}`;
  };
  return html`<div class="lines">${rows.map(row =>
    html`<${Line} key=${keyOf(row)} db=${db} table=${table} fields=${fieldsOf(columns, jsonNames, row)} addFilter=${addFilter}/>`)}</div>`;
}

function Line({db, table, fields, addFilter}) {
  const [isOpen, setOpen] = useState(false), find = name => fields.find(field => field.name === name && field.text !== "");
  const level = find(table.level), trace = find("trace_id");
  const tags = table.columns.filter(column => column.role === "TAG" && ![table.level, "scope_name"].includes(column.name));
  const labels = ["resource_attributes.service.name", ...tags.map(column => column.name)].map(find).filter(Boolean);
  const value = (field, kind) => addFilter && field.filter
    ? html`<button class=${kind} title=${`Show only ${field.name} = ${field.text}`} onClick=${() => addFilter(field.filter)}>
      ${field.text}</button>`
    : html`<span class=${kind} title=${field.name}>${field.text}</span>`;
  const toggle = event => {
    if (!event.target.closest("a, .label, .level") && getSelection().isCollapsed) setOpen(!isOpen);
  };
  return html`<article class=${isOpen ? "line open" : "line"}>
    <div class="summary" onClick=${toggle}>
      <button class="plain time" aria-expanded=${isOpen}>${find(table.time)?.text.slice(0, 23)}</button>
      ${level ? value(level, ERRORS.includes(level.text.toLowerCase()) ? "level warn" : "level") : null}
      ${labels.slice(0, LABELS_MAX).map(field => value(field, "label"))}
      <span class="message">${find(table.message)?.text}</span>
      ${trace && addFilter ? html`<a href=${address("traces", {db, id: trace.text})}>trace</a>` : null}</div>
    ${isOpen ? html`<dl>${fields.filter(field => field.text !== "").map(field => html`<${Field} ...${{field, addFilter}}/>`)}</dl>` : null}
  </article>`;
}

function Field({field, addFilter}) {
  if (!addFilter || !field.filter) return html`<dt>${field.name}</dt><dd>${field.text}</dd>`;
  return html`<dt>${field.name}</dt><dd>
    <button class="plain value" title="Show only logs with this value" onClick=${() => addFilter(field.filter)}>${field.text}</button>
    <button class="plain exclude" aria-label=${`Hide logs with this ${field.name}`}
      onClick=${() => addFilter({...field.filter, not: true})}>hide</button></dd>`;
}
