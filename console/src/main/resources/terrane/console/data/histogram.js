// How many logs a search finds in each part of its time. A click on a bar looks at that part.
import {html} from "../libraries/preact.js";
import {age, count, number} from "../format.js";
import {seconds} from "../result.js";
import {select} from "./api.js";
import {changed} from "./address.js";
import {extentSql, histogramSql} from "./log-query.js";
import {bounds, moment} from "./period.js";

const BARS_MAX = 100;
const DAY = 86_400e3;
const STEPS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1_800, 3_600, 7_200, 21_600, 43_200].map(step => step * 1e3);

async function extent(db, search, signal) {
  const {columns, rows: [[first, last]]} = await select(db, extentSql(search), signal);
  return first === null ? null : {from: Math.floor(seconds(first, columns[0]) * 1e3), to: seconds(last, columns[1]) * 1e3 + 1};
}

// Returns {step, bars}, each bar as {from, all, errors}.
export async function readHistogram(db, search, signal) {
  const times = bounds(search.period) ?? await extent(db, search, signal);
  if (!times) return {step: 0, bars: []};
  const wanted = (times.to - times.from) / BARS_MAX, step = STEPS.find(one => one >= wanted) ?? Math.ceil(wanted / DAY) * DAY;
  const first = Math.floor(times.from / step), length = Math.ceil(times.to / step) - first;
  const bars = Array.from({length}, (_, at) => ({from: (first + at) * step, all: 0, errors: 0}));
  for (const [from, all, errors] of (await select(db, histogramSql(search, step), signal)).rows) {
    const bar = bars[Math.max(0, Math.min(length - 1, Math.round(Number(from) / step) - first))];
    bar.all += all;
    bar.errors += errors;
  }
  return {step, bars};
}

export function Histogram({step, bars}) {
  const top = Math.max(1, ...bars.map(bar => bar.all)), sum = name => bars.reduce((all, bar) => all + bar[name], 0);
  const draw = bar => {
    const about = `${moment(bar.from)}: ${count(bar.all, "log")}${bar.errors ? `, ${count(bar.errors, "error")}` : ""}`;
    if (!bar.all) return html`<span key=${bar.from}></span>`;
    return html`<a key=${bar.from} href=${changed({from: bar.from, to: bar.from + step, last: null, live: null})} title=${about}
      aria-label=${about}><i style=${`height:${100 * (bar.all - bar.errors) / top}%`}></i>
      ${bar.errors ? html`<i class="errors" style=${`height:${100 * bar.errors / top}%`}></i>` : null}</a>`;
  };
  return html`<h2><span role="status">${count(sum("all"), "log")}</span>
      ${sum("errors") ? html`<small class="warn">${count(sum("errors"), "error")}</small>` : null}
      ${sum("all") ? html`<small>a bar is ${age(step)}; the highest has ${number(top)}</small>` : null}</h2>
    ${sum("all") ? html`<div class="histogram">${bars.map(draw)}</div>
      <div class="ends"><span>${moment(bars[0].from)}</span><span>${moment(bars.at(-1).from + step)} UTC</span></div>` : null}`;
}
