// The balancer: which regions should move, what that would change, and why the others stay.
import {html, useState} from "./libraries/preact.js";
import {count, number} from "./format.js";
import {useAnswer, useOrder} from "./live.js";
import {nameOf} from "./model.js";

const MODES = {off: "plans only when you ask", advise: "shows the plan here and moves nothing", on: "moves, splits and merges regions by itself"};

// For these reasons no move is wanted, so there is nothing to advise.
const CONTENT = ["CLUSTER_IDLE", "LEADER_NOT_BUSY", "NOT_MEASURED"];

export function Balance({cluster}) {
  const [started, setStarted] = useState(null), {send, busy, error} = useOrder();
  const running = cluster.moves.filter(move => move.status === "Running").length;
  // A plan is out of date as soon as a region has moved.
  const {value: plan, error: absent, read} = useAnswer("/admin/balance/plan", cluster.moves[0]?.id + running);
  const run = async () => {
    const answer = await send("/admin/balance/run", {plan_id: plan.plan_id});
    setStarted(answer && {count: answer.procedures.length, kind: plan.moves.length ? "move" : plan.resizes[0]?.kind ?? "move"});
    read();
  };
  const choose = async mode => await send("/admin/balance/mode", {mode}) && read();
  const name = id => {
    const region = cluster.regions.find(one => one.id === id);
    return region ? nameOf(region) : `region ${id}`;
  };
  const blocked = plan?.blocked.filter(move => !CONTENT.includes(move.verdict)) ?? [];
  const resizes = plan?.resizes ?? [];
  const rows = moves => html`<div class="scroll"><table><tbody>${moves.map(move => html`<tr key=${move.region_id}><td><b>${name(move.region_id)}</b></td><td>${move.from_peer_id} → ${move.to_peer_id}</td><td class="reason">${move.reason}</td></tr>`)}</tbody></table></div>`;
  return html`<section class="balance"><h2>Balance <small>${plan ? `the metasrv ${MODES[plan.mode]}` : ""}</small>
      ${plan ? html`<span class="choice" role="group" aria-label="Balancing">${Object.keys(MODES).map(mode => html`<button key=${mode} aria-pressed=${plan.mode === mode} title=${MODES[mode]} disabled=${busy} onClick=${() => choose(mode)}>${mode}</button>`)}</span>` : null}</h2>
    ${error ?? absent ? html`<p class="note bad" role="alert">${error ?? absent}</p>` : null}
    ${started != null && !error ? html`<p class="note good">${started.count ? `${count(started.count, started.kind)} started.` : "No move has started, because the cluster has changed. Look at the new plan."}</p>` : null}
    ${!plan ? null : plan.moves.length ? html`${rows(plan.moves)}
        <p class="more run-plan"><button class="main" disabled=${busy} onClick=${run}>Move ${count(plan.moves.length, "region")}</button>
          <span>The busiest datanode has <b>${number(plan.busiest, 2)} ×</b> the mean load, and then <b>${number(plan.busiest_after, 2)} ×</b>.</span></p>`
      : blocked.length ? html`<p class="more soft">No region moves now, for these reasons:</p>${rows(blocked)}`
      : html`<p class="empty">${plan.blocked[0]?.verdict === "NOT_MEASURED" ? "The metasrv is still measuring the load." : "No region needs to move."}</p>`}
    ${resizes.map(resize => html`<p key=${resize.region_ids.join()} class="more resize">
      ${resize.begins ? html`<button class="main" disabled=${busy} onClick=${run}>${resize.kind === "split" ? "Split" : "Merge"}</button> ` : null}<b>${resize.region}</b> ${resize.reason}</p>`)}
  </section>`;
}

// Why the balancer leaves a region where it is, or would move it.
export function Stays({cluster, region}) {
  const {value, error} = useAnswer(`/admin/balance/explain?${new URLSearchParams({region_id: region.id})}`, region.peer);
  if (!value) return error ?? "…";
  const known = new Set(cluster.datanodes.map(node => node.id)), others = value.datanodes.filter(node => known.has(String(node.peer_id)) && String(node.peer_id) !== region.peer), reasons = new Map();
  for (const node of others) reasons.set(node.reason, [...reasons.get(node.reason) ?? [], node.peer_id]);
  if (!others.length) return "there is no other datanode";
  return reasons.size === 1 ? others[0].reason : [...reasons].map(([reason, peers]) => html`<div key=${reason}><b>to ${peers.join(", ")}</b>: ${reason}</div>`);
}
