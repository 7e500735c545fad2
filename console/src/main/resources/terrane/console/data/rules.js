// The page Rules: what a database computes by itself, and how that goes.
import {html} from "../libraries/preact.js";
import {age, count, duration, number} from "../format.js";
import {prometheus, quoteName, quoteText, select} from "./api.js";
import {address} from "./address.js";
import {DatabaseChoice} from "./database.js";
import {Pending, useLoad} from "./load.js";
import {moment} from "./period.js";

const PAUSE = 5_000;
const ALERTS_MAX = 200;

const ago = millis => millis > 0 ? html`<span title=${`${moment(millis)} UTC`}>${age(Date.now() - millis)} ago</span>` : "never";
const rounded = text => Number.isNaN(Number(text)) ? text : Number(Number(text).toPrecision(6));
const State = ({word, isBad}) => html`<span class=${isBad ? "state warn" : "state"}>${word}</span>`;
const Labels = ({labels}) => Object.entries(labels).filter(([name]) => name !== "alertname")
  .map(([name, value]) => html`<span class="label">${name}=${value}</span> `);

export function Rules({db}) {
  const rules = useLoad(signal => prometheus(db, "rules", {}, signal), [db], PAUSE), groups = rules.value?.groups;
  return html`<div class="tools"><${DatabaseChoice} page="rules" db=${db}/></div>
    ${groups?.length ? html`<${Alerts} groups=${groups}/>
        ${groups.map(group => html`<${Group} key=${`${group.file} ${group.name}`} db=${db} group=${group}/>`)}`
      : html`<section><h2>Rules and alerts</h2>${groups ? html`<${NoRules} db=${db}/>` : html`<${Pending} answer=${rules}/>`}</section>`}
    <${Flows} db=${db}/>`;
}

const NoRules = ({db}) => html`<p class="empty">${db} has no rules. Upload a rule file of Prometheus:${" "}
  <code>curl -T node.yml '${location.origin}/v1/prometheus/rules/node.yml?${String(new URLSearchParams({db}))}'</code></p>`;

function Alerts({groups}) {
  const alerts = groups.flatMap(group => group.rules).flatMap(rule => (rule.alerts ?? []).map(alert => ({...alert, name: rule.name})));
  const firing = alerts.filter(alert => alert.state === "firing"), pending = alerts.filter(alert => alert.state !== "firing");
  const item = alert => html`<article class="item"><${State} word=${alert.state} isBad=${alert.state === "firing"}/>
    <div><b>${alert.name}</b> <${Labels} labels=${alert.labels}/>
      ${Object.entries(alert.annotations).map(([name, text]) => html`<p><span class="soft">${name}:</span> ${text}</p>`)}</div>
    <small>began ${ago(Date.parse(alert.activeAt))}, value ${rounded(alert.value)}</small>
  </article>`;
  return html`<section class="alerts"><h2>Alerts <small>${number(firing.length)} firing, ${number(pending.length)} pending</small></h2>
    ${alerts.length ? [...firing, ...pending].slice(0, ALERTS_MAX).map(item) : html`<p class="empty">No alert is firing or pending.</p>`}
    ${alerts.length > ALERTS_MAX ? html`<p class="more soft">and ${number(alerts.length - ALERTS_MAX)} more</p>` : null}</section>`;
}

function Group({db, group}) {
  const item = rule => {
    const word = rule.health === "err" ? "failed" : rule.health === "unknown" ? "waiting" : rule.state ?? "ok";
    return html`<article class="item"><${State} word=${word} isBad=${word === "failed" || word === "firing"}/>
      <div><b>${rule.name}</b> <small>${rule.type}${rule.duration ? `, for ${age(rule.duration * 1e3)}` : ""}</small>
        <p><a href=${address("query", {db, sql: rule.query, promql: 3600})}><code>${rule.query}</code></a></p>
        ${rule.lastError ? html`<p class="warn">${rule.lastError}</p>` : null}</div>
      <small>${rule.health === "unknown" ? "" : `took ${duration(rule.evaluationTime * 1e3)}`}</small></article>`;
  };
  return html`<section class="group"><h2><span class="title">${group.name}</span>
    <small>${group.file}, every ${age(group.interval * 1e3)}, evaluated ${ago(Date.parse(group.lastEvaluation))}</small></h2>
    ${group.rules.map(item)}</section>`;
}

function Flows({db}) {
  const answer = useLoad(signal => select(db, `SELECT flow_name, status, flow_definition, sink_table_name, comment,
    last_execution_time, last_rows, last_error FROM information_schema.flows WHERE table_schema = ${quoteText(db)} ORDER BY flow_name`,
  signal), [db], PAUSE);
  const item = ([name, status, query, sink, comment, ran, rows, error]) => html`<article class="item" key=${name}>
    <${State} word=${status.toLowerCase()} isBad=${!!error}/>
    <div><b>${name}</b> <small>writes to <a href=${address("query", {db, sql: sinkQuery(sink)})}>
      ${sink.replace(`greptime.${db}.`, "")}</a></small>
      ${comment ? html`<p>${comment}</p>` : null}<p><code>${query}</code></p>${error ? html`<p class="warn">${error}</p>` : null}</div>
    <small>${ran ? html`wrote ${count(rows, "row")} ${ago(ran)}` : "has not run yet"}</small></article>`;
  return html`<section class="flows"><h2>Flows</h2>
    ${!answer.value ? html`<${Pending} answer=${answer}/>` : answer.value.rows.length ? answer.value.rows.map(item)
      : html`<p class="empty">${db} has no flows. <code>CREATE FLOW</code> keeps the result of a query in a table.</p>`}</section>`;
}

// `sink` is catalog.database.table. Only the last may have dots.
function sinkQuery(sink) {
  const [, database, ...table] = sink.split(".");
  return `SELECT * FROM ${quoteName(database)}.${quoteName(table.join("."))}\nLIMIT 100`;
}
