// Makes the SQL of a search in logs. A search is {table, text, isLoose, filters, period}.
import {quoteName, quoteText} from "./api.js";
import {during} from "./period.js";
import {holdsSpans, timeIndex} from "./tables.js";

const MESSAGES = ["body", "line", "message", "msg", "log"];
const LEVELS = ["severity_text", "level", "severity", "log.level", "detected_level"];
export const ERRORS = ["error", "err", "fatal", "critical", "crit", "panic", "alert", "emerg"];

// Finds the columns that make a table's rows lines of a log. `isLikely` is false if any text has to serve as the message.
function shape(table) {
  const texts = table.columns.filter(column => column.type === "string"), fields = texts.filter(column => column.role === "FIELD");
  const named = (names, columns) => names.map(name => columns.find(column => column.name.toLowerCase() === name)).find(Boolean);
  const message = named(MESSAGES, fields) ?? fields.find(column => column.indexes.includes("fulltext"));
  return {...table, time: timeIndex(table), message: (message ?? fields[0]).name, level: named(LEVELS, texts)?.name, isLikely: !!message};
}

// Of `tablesWithText`, the likely ones first.
export const logTables = tables => tables.filter(table => !holdsSpans(table)).map(shape).sort((a, b) => b.isLikely - a.isLikely);

// Words and "phrases" must all occur; those behind a minus must not.
function terms({table, text, isLoose}) {
  return [...text.matchAll(/(-?)(?:"([^"]+)"(?!\S)|(\S+))/g)].map(([, minus, phrase, word]) => {
    const column = quoteName(table.message), term = quoteText(phrase ?? word);
    const found = isLoose ? `contains(lower(${column}), lower(${term}))` : `matches_term(${column}, ${term})`;
    return minus ? `NOT coalesce(${found}, false)` : found;
  });
}

// A filter is {column, key, value, not}. `key` names a field of a column of JSON. `value` is a text, or a number of JSON.
function condition({column, key, value, not}) {
  // Unlike a path, a pointer of JSON can have any key.
  const pointer = key === undefined ? null : quoteText(`/${key.replaceAll("~", "~0").replaceAll("/", "~1")}`);
  const left = pointer ? `json_extract_string(${quoteName(column)}, ${pointer})` : quoteName(column);
  const operator = not ? "IS DISTINCT FROM" : "=";
  return typeof value === "number" ? `try_cast(${left} AS DOUBLE) ${operator} ${value}` : `${left} ${operator} ${quoteText(value)}`;
}

// Leaves out what is no filter: anybody can write an address.
export const parseFilters = texts => texts.flatMap(text => {
  try {
    const filter = JSON.parse(text);
    const isValid = typeof filter.column === "string" && ["string", "undefined"].includes(typeof filter.key);
    return isValid && ["string", "number"].includes(typeof filter.value) ? [filter] : [];
  } catch {
    return [];
  }
});

function source(search) {
  const all = [...during(search.table.time, search.period), ...terms(search), ...search.filters.map(condition)];
  return `FROM ${quoteName(search.table.name)}${all.length ? `\nWHERE ${all.join("\n  AND ")}` : ""}`;
}

export const rowsSql = (search, limit) => `SELECT * ${source(search)}\nORDER BY ${quoteName(search.table.time)} DESC\nLIMIT ${limit}`;

export function extentSql(search) {
  const time = quoteName(search.table.time);
  return `SELECT min(${time}), max(${time}) ${source(search)}`;
}

// The start of each bucket in milliseconds, its rows, and the errors among them.
export function histogramSql(search, stepMillis) {
  const {time, level} = search.table;
  const errors = level ? `count(*) FILTER (WHERE lower(${quoteName(level)}) IN (${ERRORS.map(quoteText).join(", ")}))` : "0";
  return `SELECT floor(epoch_ms(${quoteName(time)})::DOUBLE / ${stepMillis}) * ${stepMillis}, count(*), ${errors}
    ${source(search)} GROUP BY 1`;
}
