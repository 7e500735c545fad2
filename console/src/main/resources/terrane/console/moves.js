import {html, useState} from "./libraries/preact.js";
import {clock, count, date, duration, number} from "./format.js";
import {ask, order} from "./live.js";
import {MOVE_KINDS, cause, certificate, model} from "./model.js";

const STAGES = {Opening: "opens the region", CatchingUp: "catches up with the log", HandingOver: "hands over", Reclaiming: "waits for the old lease", Completed: "done", RolledBack: "rolled back"};
const BEFORE_HANDOVER = ["Opening", "CatchingUp"];

export function Stages({move, now, names = STAGES}) {
  const stages = move.stages.map(stage => ({name: names[stage.name] ?? stage.name, ms: Math.max(0, (stage.ended ? Date.parse(stage.ended) : move.ended ?? now ?? Date.parse(stage.began)) - Date.parse(stage.began))})).filter(stage => stage.ms > 0);
  const all = stages.reduce((sum, stage) => sum + stage.ms, 0) || 1, text = stages.map(stage => `${stage.name}: ${duration(stage.ms)}`).join("\n");
  return html`<span class=${`stages ${move.status === "Running" ? "running" : ""}`} title=${text} role="img" aria-label=${text}>${stages.map((stage, i) => html`<i key=${i} style=${`width:${100 * stage.ms / all}%;--n:${i * Math.min(1, 3 / (stages.length - 1))}`}></i>`)}</span>`;
}

function outcome(move) {
  const sums = certificate(move);
  if (move.status === "Running") return {text: STAGES[move.stage] ?? move.stage};
  if (move.status === "Failed") return {bad: true, text: "failed"};
  if (move.status === "Cancelled") return {text: "cancelled"};
  return sums ?? {text: "done"};
}

const tone = result => result.bad ? "warn" : result.good ? "good" : "soft";

export function MoveTable({moves, now, open, toggle, details}) {
  return html`<div class="scroll"><table class="moves"><thead><tr><th>began</th><th>region</th><th>from → to</th><th class="wide">cause</th><th class="wide">stages</th><th class="num wide">took</th><th class="num">writers waited</th><th class="wide">rows on both sides</th></tr></thead>
    <tbody>${moves.map(move => {
      const result = outcome(move);
      return html`<tr key=${move.id} data-move=${move.id} class=${toggle ? "opens" : ""} onClick=${toggle ? () => toggle(move.id) : null}>
        <td class="soft">${date(move.began) === date(now ?? Date.now()) ? "" : `${date(move.began)} `}${clock(move.began)}</td>
        <td>${toggle ? html`<button class="plain" aria-expanded=${open === move.id}><b>${move.name}</b></button>` : html`<b>${move.name}</b>`}</td>
        <td>${move.from_peer_id ?? "–"} → ${move.to_peer_id}</td><td class="soft wide">${cause(move)}</td>
        <td class="wide"><${Stages} move=${move} now=${now}/></td><td class="num wide">${move.ended ? duration(move.ended - move.began) : "…"}</td>
        <td class="num">${move.write_gap_ms == null ? result.bad ? html`<span class="narrow warn">${result.text}</span>` : html`<span class="soft">–</span>` : html`<b>${number(move.write_gap_ms, 1)}</b> ms`}</td>
        <td class=${`wide ${tone(result)}`}>${result.good ? "✓ " : ""}${result.text}</td></tr>
        ${open === move.id ? html`<tr class="details"><td colspan="8">${details(move)}</td></tr>` : null}`;
    })}</tbody></table></div>`;
}

export function Moves({cluster}) {
  const [open, setOpen] = useState(null), [words, setWords] = useState(""), [older, setOlder] = useState([]), [error, setError] = useState(null);
  const all = [...cluster.moves, ...older.filter(move => !cluster.moves.some(known => known.id === move.id))];
  const wanted = words.toLowerCase().split(/\s+/).filter(Boolean);
  const shown = all.filter(move => wanted.every(word => `${move.name} ${cause(move)} ${move.status} ${move.region_id} ${move.id}`.toLowerCase().includes(word)));
  const act = (path, parameters) => order(path, parameters).then(() => setError(null), reason => setError(reason.message));
  return html`<section class="page"><h2>Moves <small>${count(all.length, "move")} of regions between datanodes, newest first; times are UTC</small>
      <input type="search" placeholder="Filter" aria-label="Filter" value=${words} onInput=${event => setWords(event.target.value)}/></h2>
    ${error ? html`<p class="note bad">${error}</p>` : null}
    ${shown.length ? html`<${MoveTable} moves=${shown} now=${cluster.now} open=${open} toggle=${id => setOpen(open === id ? null : id)} details=${move => html`<${Details} cluster=${cluster} move=${move} act=${act}/>`}/>`
      : html`<p class="empty">${all.length ? "No move matches." : html`No region has moved yet. Drag one on the <a href="#cluster">cluster page</a>.`}</p>`}
    ${cluster.moves.length >= 100 && !older.length ? html`<p class="more"><button onClick=${() => readOlder(cluster).then(setOlder, reason => setError(reason.message))}>Show older moves</button></p>` : null}
  </section>`;
}

async function readOlder(cluster) {
  const {procedures} = await ask("/admin/procedures");
  const moves = procedures.filter(one => MOVE_KINDS.includes(one.kind));
  return model({regions: Object.fromEntries(cluster.regions.map(region => [region.id, region])), moves: Object.fromEntries(moves.map(move => [move.procedure_id, move]))}).moves;
}

function Details({cluster, move, act}) {
  const {region} = move, sums = certificate(move), alive = id => cluster.datanodes.some(node => node.id === String(id) && node.alive);
  const from = String(move.from_peer_id), to = String(move.to_peer_id);
  const start = (source, target) => act("/admin/region-migration", {region_id: move.region_id, from_peer_id: source, to_peer_id: target, replay_timeout: "5m"});
  return html`${move.error ? html`<p class="note bad">${move.error}</p>` : null}
    <dl>${move.stages.filter(stage => stage.ended && !["Completed", "RolledBack"].includes(stage.name)).map(stage => html`<dt key=${stage.name}>${STAGES[stage.name] ?? stage.name}</dt><dd>${duration(Date.parse(stage.ended) - Date.parse(stage.began))}</dd>`)}
      ${move.lag_records != null && move.status === "Running" ? html`<dt>still behind</dt><dd>${count(move.lag_records, "record")}</dd>` : null}
      <dt>writers waited</dt><dd>${move.write_gap_ms == null ? "no client wrote meanwhile" : `${number(move.write_gap_ms, 1)} ms`}${move.predicted_gap_ms == null ? "" : `; predicted ${number(move.predicted_gap_ms, 1)} ms`}</dd>
      ${sums ? html`<dt>proof</dt><dd class=${tone(sums)}>${sums.text}${move.certificate.skipped_records ? `; ${count(move.certificate.skipped_records, "record")} given up before` : ""}</dd>` : null}
      <dt>id</dt><dd><code>${move.id}</code></dd></dl>
    <div class="actions">
      ${move.status === "Running" && BEFORE_HANDOVER.includes(move.stage) ? html`<button onClick=${() => act("/admin/procedure/cancel", {procedure_id: move.id})}>Cancel</button>` : null}
      ${move.status === "Done" && region?.peer === to && move.from_peer_id != null && alive(from) ? html`<button onClick=${() => start(to, from)}>Move back to datanode ${from}</button>` : null}
      ${["Failed", "Cancelled"].includes(move.status) && region?.peer === from && alive(to) ? html`<button onClick=${() => start(from, to)}>Try again</button>` : null}
    </div>`;
}
