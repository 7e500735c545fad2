// Asks a frontend for data, and writes names and texts into SQL.
import {request} from "../login.js";
import {parse} from "../result.js";

export const quoteName = name => `"${name.replaceAll('"', '""')}"`;
export const quoteText = text => `'${text.replaceAll("'", "''")}'`;

// Returns the JSON of a reply, or throws its error with the `status`, in whichever API's form it comes.
export async function call(path, options) {
  const response = await request(path, options), text = await response.text();
  let answer;
  try {
    answer = parse(text);
  } catch {
    throw new Error(`the cluster replied ${response.status}: ${text.slice(0, 200)}`);
  }
  if (response.ok) return answer;
  // Only the errors of the admin API are objects.
  const message = answer.error?.message && response.status === 404
    ? "This is a metasrv, which has no data. Open the console of a frontend; the page Nodes lists them."
    : answer.error?.message ?? answer.error ?? answer.errors?.[0]?.msg ?? `the cluster replied ${response.status}`;
  throw Object.assign(new Error(message), {status: response.status});
}

// Returns {columns, rows} of the last statement.
export async function select(db, sql, signal) {
  const {records} = (await call("/v1/sql", {method: "POST", body: new URLSearchParams({db, sql}), signal})).output.at(-1);
  return {columns: records?.schema.column_schemas ?? [], rows: records?.rows ?? []};
}

// Returns the `data` of Prometheus' API.
export async function prometheus(db, path, parameters, signal) {
  return (await call(`/v1/prometheus/api/v1/${path}?${new URLSearchParams({db, ...parameters})}`, {signal})).data;
}
