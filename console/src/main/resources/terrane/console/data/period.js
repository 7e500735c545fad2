// The time that a page looks at: the `last` so many seconds, `from` and `to` in milliseconds, or all times.
import {html} from "../libraries/preact.js";
import {clock, date} from "../format.js";
import {quoteName, quoteText} from "./api.js";
import {change} from "./address.js";
import {Choice} from "./choice.js";

const LAST = [["900", "last 15 minutes"], ["3600", "last hour"], ["86400", "last day"], ["604800", "last week"], ["all", "all times"]];

// The year 9999 ends here.
const MILLIS_MAX = 253_402_300_799_999;

// The sender's clock may be ahead of the browser's.
const AHEAD_MILLIS = 60_000;

export const moment = millis => `${date(millis)} ${clock(millis)}`;

export function periodOf(parameters) {
  const [from, to] = ["from", "to"].map(name => Number(parameters.get(name) ?? NaN)), last = parameters.get("last");
  if (from < to && Math.max(-from, to) <= MILLIS_MAX) return {from, to};
  return {last: LAST.some(([value]) => value === last) ? last : "3600"};
}

// Returns {from, to} as of now; null for all times.
export function bounds(period) {
  if (period.last === "all") return null;
  return period.last ? {from: Date.now() - period.last * 1e3, to: Date.now()} : period;
}

// Returns the conditions of SQL.
export function during(column, period) {
  const times = bounds(period), name = quoteName(column), literal = millis => quoteText(new Date(millis).toISOString());
  return times ? [`${name} >= ${literal(times.from)}`, `${name} < ${literal(times.to + (period.last ? AHEAD_MILLIS : 0))}`] : [];
}

export function PeriodChoice({period}) {
  const end = period.last ? null : date(period.from) === date(period.to) ? clock(period.to) : moment(period.to);
  const options = period.last ? LAST : [["", `${moment(period.from)} to ${end}`], ...LAST];
  return html`<${Choice} label="Time" value=${period.last ?? ""} options=${options}
    choose=${last => change({last, from: null, to: null})}/>`;
}

// For a search that has found nothing.
export const AllTimes = ({period}) => period.last === "all" ? null
  : html` <button onClick=${() => change({last: "all", from: null, to: null})}>Search all times</button>`;
