// Splits and merges of regions: the buttons in a region's panel, and what becomes of them.
import {html, useState} from "./libraries/preact.js";
import {clock, count, date, duration, number} from "./format.js";
import {useOrder} from "./live.js";
import {nameOf, numberOf, tableOf} from "./model.js";
import {Stages} from "./moves.js";

const STAGES = {
  Gathering: "prepares the regions", Opening: "opens the new regions", Switching: "switches", Settling: "hands the files over",
  Spreading: "spreads the new regions", Completed: "done", RolledBack: "rolled back",
};
const BEFORE_SWITCH = ["Gathering", "Opening"];
const SHOWN_MAX = 6;

// Frontends report how long writers waited a moment after the end.
const REPORT_TIMEOUT = 5_000;

export const kindOf = change => change.kind.replace("region_", "");
const numbers = ids => ids.map(numberOf).join(", ");
const isRunning = change => change.status === "Running";

function regionsOf(change) {
  const parents = `${change.title} ${numbers(change.parents)}`;
  return change.stage === "RolledBack" ? parents : `${parents} → ${numbers(change.children)}`;
}

// A table has one at a time.
export function runningRepartition(cluster, region) {
  return cluster.repartitions.find(change => isRunning(change) && tableOf(change.parents[0]) === tableOf(region.id));
}

function outcome(change) {
  if (isRunning(change)) return {tone: "soft", text: STAGES[change.stage] ?? change.stage};
  if (change.status === "Cancelled") return {tone: "soft", text: "cancelled"};
  if (change.error) return {tone: "warn", text: change.error};
  if (change.stage === "RolledBack") return {tone: "soft", text: "dry run"};
  return {tone: "good", text: `both sides agree on ${count(change.inherited_files ?? 0, "file")}`};
}

function Cancel({change}) {
  const {send, busy, error} = useOrder();
  const cancel = () => send("/admin/procedure/cancel", {procedure_id: change.id});
  const button = html`<button disabled=${busy} onClick=${cancel}>Cancel the ${kindOf(change)}</button>`;
  return html`${BEFORE_SWITCH.includes(change.stage) ? button : null} ${error ? html`<span class="warn">${error}</span>` : null}`;
}

function waited(change, now) {
  if (change.write_gap_ms != null) return html`Writers waited <b>${number(change.write_gap_ms, 1)} ms</b>.`;
  return now - change.ended > REPORT_TIMEOUT ? "No client wrote meanwhile." : null;
}

// The repartition that runs on the region's table, or else the one that was ordered here if it concerns the region.
export function RepartitionNote({cluster, region, ordered}) {
  const change = runningRepartition(cluster, region)
    ?? cluster.repartitions.find(one => one.id === ordered && [...one.parents, ...one.children].includes(region.id));
  if (!change) return null;
  const {tone, text} = outcome(change), subject = `The ${kindOf(change)} of ${regionsOf(change)}`;
  if (isRunning(change)) {
    return html`<p class="note">${subject} ${text} … <${Stages} move=${change} now=${cluster.now} names=${STAGES}/>
      <${Cancel} key=${change.id} change=${change}/></p>`;
  }
  if (tone !== "good") return html`<p class=${`note ${tone === "warn" ? "bad" : ""}`}>${subject}: ${text}</p>`;
  return html`<p class="note good">${subject} took ${duration(change.ended - change.began)}; ${text}. ${waited(change, cluster.now)}</p>`;
}

export function RepartitionButtons({cluster, region, setOrdered}) {
  const {send, busy, error} = useOrder(), [started, setStarted] = useState(null);
  // The live state tells of an order a moment after its reply.
  const isUnderway = busy || (started != null && !cluster.repartitions.some(change => change.id === started));
  const neighbours = cluster.regions
    .filter(one => tableOf(one.id) === tableOf(region.id) && Math.abs(one.place - region.place) === 1)
    .sort((a, b) => a.place - b.place);
  const start = async (action, parameters) => {
    const answer = await send(`/admin/region/${action}`, {region_id: region.id, timeout: "5m", ...parameters});
    setStarted(answer?.procedure_id);
    setOrdered(answer?.procedure_id);
  };
  const button = (label, hint, act) =>
    html`<button key=${label} aria-label=${label} disabled=${isUnderway} onClick=${act}>${label}<small>${hint}</small></button>`;
  const place = other => other.peer ? `on datanode ${other.peer}` : "no leader";
  return html`<div class="targets"><h3>Split or merge</h3>
    ${button(`Split ${nameOf(region)}`, "in two, by hash", () => start("split"))}
    ${neighbours.map(other => button(`Merge with ${nameOf(other)}`, place(other), () => start("merge", {other_region_id: other.id})))}
    ${error ? html`<p class="note bad">${error}</p>` : null}</div>`;
}

function Row({change, now}) {
  const {tone, text} = outcome(change), gap = change.write_gap_ms;
  return html`<tr data-repartition=${change.id}>
    <td class="soft">${date(change.began) === date(now) ? "" : `${date(change.began)} `}${clock(change.began)}</td>
    <td title=${change.reason}>${kindOf(change)} ${change.reason ? html`<span class="soft">by the balancer</span>` : null}</td>
    <td><b>${regionsOf(change)}</b></td>
    <td class="wide"><${Stages} move=${change} now=${now} names=${STAGES}/></td>
    <td class="num wide">${change.ended ? duration(change.ended - change.began) : "…"}</td>
    <td class="num">${gap == null ? html`<span class="soft">–</span>` : html`<b>${number(gap, 1)}</b> ms`}</td>
    <td class=${`result ${tone}`}>${tone === "good" ? "✓ " : ""}${text} ${isRunning(change) && html`<${Cancel} change=${change}/>`}</td>
  </tr>`;
}

export function Repartitions({cluster}) {
  const shown = cluster.repartitions.filter((change, at) => at < SHOWN_MAX || isRunning(change));
  if (!shown.length) return null;
  return html`<section><h2>Latest splits and merges</h2>
    <div class="scroll"><table class="moves">
      <thead><tr><th>began</th><th>kind</th><th>regions</th><th class="wide">stages</th><th class="num wide">took</th>
        <th class="num">writers waited</th><th>result</th></tr></thead>
      <tbody>${shown.map(change => html`<${Row} key=${change.id} change=${change} now=${cluster.now}/>`)}</tbody>
    </table></div></section>`;
}
