// The page Series: which metrics and labels have the most series, and which grow.
import {html, useState} from "../libraries/preact.js";
import {number} from "../format.js";
import {prometheus} from "./api.js";
import {address, change, changed} from "./address.js";
import {Choice} from "./choice.js";
import {DatabaseChoice, OtherDatabases} from "./database.js";
import {Pending, useLoad} from "./load.js";
import {selector} from "./promql.js";

const SHOWN_MAX = 15;
const PERIODS = new Map([["300", "5 minutes"], ["3600", "hour"], ["86400", "day"]]);

export function Series({db, parameters}) {
  const last = PERIODS.has(parameters.get("last")) ? parameters.get("last") : "3600", metric = parameters.get("metric");
  const [turn, setTurn] = useState(0), match = metric ? selector({__name__: metric}) : null;
  // It reads all samples of two periods, so it is not repeated unasked.
  const answer = useLoad(signal => {
    const end = Date.now() / 1e3;
    return prometheus(db, "status/tsdb", {start: end - last, end, limit: SHOWN_MAX, ...match ? {"match[]": match} : {}}, signal);
  }, [db, last, metric, turn]);
  return html`<div class="tools"><${DatabaseChoice} page="series" db=${db}/>
      <${Choice} label="Time" value=${last} options=${[...PERIODS].map(([value, name]) => [value, `last ${name}`])}
        choose=${value => change({last: value})}/>
      ${metric ? html`<button class="chip" title="Show all metrics" onClick=${() => change({metric: null})}>
        <span>metric <b>${metric}</b></span> ×</button>
        <a href=${address("query", {db, sql: `count(${match})`, promql: 3600})}>its series over time</a>` : null}
      <button onClick=${() => setTurn(turn + 1)}>Count again</button></div>
    ${!answer.value ? html`<${Pending} answer=${answer}/>`
      : answer.value.headStats.numSeries || answer.value.headStats.numEndedSeries
        ? html`<${Counts} status=${answer.value} period=${PERIODS.get(last)} isOneMetric=${!!metric}/>`
        : html`<section class="start"><h2>No series of ${metric ?? db} has a sample in the last ${PERIODS.get(last)}</h2>
          <p>This page counts the metrics that arrive by Prometheus' remote write or by OpenTelemetry.</p>
          <${OtherDatabases} page="series" db=${db}/></section>`}`;
}

function Counts({status, period, isOneMetric}) {
  const {numSeries, numNewSeries, numEndedSeries, numLabelPairs} = status.headStats, link = metric => changed({metric});
  const figure = (value, unit) => html`<div class="figure"><div><strong>${number(value)}</strong> <span>${unit}</span></div></div>`;
  return html`<div class="figures">${figure(numSeries, "series")}${figure(numNewSeries, `new since the ${period} before`)}
      ${figure(numEndedSeries, "ended")}${figure(numLabelPairs, "pairs of label and value")}</div>
    <div class="rankings">
      ${isOneMetric ? null : html`
        <${Ranking} title="Largest metrics" note="series; click one for its labels" list=${status.seriesCountByMetricName} link=${link}/>
        <${Ranking} title="Growing metrics" note="new series" list=${status.newSeriesCountByMetricName} link=${link}/>`}
      <${Ranking} title="Largest labels" note="values" list=${status.labelValueCountByLabelName} estimated=${status.estimatedLabelNames}/>
      <${Ranking} title="Growing labels" note="new values within one metric" list=${status.newValueCountByLabelName}
        estimated=${status.estimatedLabelNames}/>
      <${Ranking} title="Most common values" note="series" list=${status.seriesCountByLabelValuePair}/></div>`;
}

function Ranking({title, note, list, link, estimated = []}) {
  const shown = list.filter(({name, value}) => value > 0 && (link || !/^__name__(=|$)/.test(name)));
  const top = Math.max(...shown.map(({value}) => value));
  const row = ({name, value}) => html`<tr key=${name}><td class="text">${link ? html`<a href=${link(name)}>${name}</a>` : name}</td>
    <td class="num">${estimated.includes(name) ? "≈ " : ""}${number(value)}</td>
    <td class="share"><i style=${`width:${100 * value / top}%`}></i></td></tr>`;
  return html`<section aria-label=${title}><h2>${title} <small>${note}</small></h2>
    ${shown.length ? html`<table><tbody>${shown.map(row)}</tbody></table>` : html`<p class="empty">None</p>`}</section>`;
}
