// Reads the tables of a database with their columns.
import {quoteText, select} from "./api.js";

// A database may have a million metrics, and each is a table.
const COLUMNS_MAX = 20_000;

// Returns {tables, isCut}. A table is {name, columns}, a column {name, type, role, indexes}.
async function readTables(db, condition, signal) {
  const {rows} = await select(db, `SELECT table_name, column_name, data_type, semantic_type, indexes FROM information_schema.columns
    WHERE table_schema = ${quoteText(db)} AND ${condition} ORDER BY table_name, ordinal_position LIMIT ${COLUMNS_MAX}`, signal);
  const tables = [], isCut = rows.length === COLUMNS_MAX;
  for (const [table, name, type, role, indexes] of rows) {
    if (tables.at(-1)?.name !== table) tables.push({name: table, columns: []});
    tables.at(-1).columns.push({name, type, role, indexes: indexes ?? ""});
  }
  return {tables: isCut ? tables.slice(0, -1) : tables, isCut};
}

export const tablesNamedLike = (db, part, signal) => readTables(db, `contains(lower(table_name), lower(${quoteText(part)}))`, signal);

// The tables with a field of text, as those of logs and traces have one. Metrics have no partitions, and so are not read.
export async function tablesWithText(db, signal) {
  const {tables} = await readTables(db, `table_name IN (SELECT table_name FROM information_schema.columns
    WHERE table_schema = ${quoteText(db)} AND semantic_type = 'FIELD' AND data_type = 'string'
      AND table_name IN (SELECT table_name FROM information_schema.partitions))`, signal);
  return tables.filter(table => !table.name.startsWith("__") && timeIndex(table));
}

export const hasColumn = (table, name) => table.columns.some(column => column.name === name);
export const timeIndex = table => table.columns.find(column => column.role === "TIMESTAMP")?.name;
export const holdsSpans = table => ["trace_id", "span_id", "span_name", "duration_nano"].every(name => hasColumn(table, name));
