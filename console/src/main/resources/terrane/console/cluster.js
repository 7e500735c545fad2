import {html, useEffect, useRef, useState} from "./libraries/preact.js";
import {bytes, clock, count, date, duration, hue, number, short} from "./format.js";
import {order, useHistory} from "./live.js";
import {user} from "./login.js";
import {cause, nameOf, regionOrHeir} from "./model.js";
import {Balance, Stays} from "./balance.js";
import {quoteName} from "./data/api.js";
import {Heat} from "./heat.js";
import {useHeld} from "./held.js";
import {MoveTable, Stages} from "./moves.js";
import {RepartitionButtons, RepartitionNote, Repartitions, kindOf, runningRepartition} from "./repartitions.js";
import {Spark, total} from "./spark.js";

// Above this, a node has clearly more to do than the others.
const BUSY = 1.3;

// Up to so many rows a second, nobody needs to care how they are spread.
const IDLE = 10;

// Lanes with more tiles draw the smallest ones as one.
const TILES_MAX = 80;
const TABLES_MAX = 14;

export function Cluster({cluster}) {
  const [clicked, choose] = useState(null), [measure, setMeasure] = useState("writes"), [ordered, setOrdered] = useState(null);
  const history = useHistory();
  const region = regionOrHeir(cluster, clicked), chosen = region?.id ?? null;
  const move = (what, to) => {
    // A split or a merge may have replaced it while it was dragged.
    if (!what || what.peer === to) return;
    choose(what.id);
    start(what, to).then(setOrdered);
  };
  if (!cluster.regions.length) return html`<${Empty}/>`;
  return html`
    <${Figures} cluster=${cluster} history=${history}/>
    <div class="columns">
      <div class="stack">
        <${Lanes} cluster=${cluster} measure=${measure} setMeasure=${setMeasure} chosen=${chosen} choose=${choose} move=${move}/>
        <${Balance} cluster=${cluster}/>
        <${Heat} cluster=${cluster} history=${history} chosen=${chosen} choose=${choose}/>
        <section>
          <h2>Latest moves <a href="#moves">all</a></h2>
          ${cluster.moves.length ? html`<${MoveTable} moves=${cluster.moves.slice(0, 6)}/>` : html`<p class="empty">No region has moved yet. Drag a tile to another datanode.</p>`}
        </section>
        <${Repartitions} cluster=${cluster}/>
      </div>
      <aside class=${region ? "open" : ""}>
        ${region ? html`<${Region} cluster=${cluster} region=${region} move=${move} ordered=${ordered} close=${() => choose(null)}/>`
          : html`<section class="hint"><h2>Regions</h2><p>Click a tile to see what it holds, and to split or merge it. Drag it to another datanode to move it: clients go on writing.</p>
            <p>By keyboard: arrows walk over the tiles, <kbd>Space</kbd> picks one up, <kbd>↑</kbd> <kbd>↓</kbd> choose a datanode, <kbd>Enter</kbd> drops it.</p></section>`}
      </aside>
    </div>`;
}

async function start(region, to) {
  try {
    const answer = await order("/admin/region-migration", {region_id: region.id, from_peer_id: region.peer, to_peer_id: to, replay_timeout: "5m"});
    return {region: region.id, to, id: answer.procedure_id};
  } catch (error) {
    return {region: region.id, to, error: error.message};
  }
}

function Empty() {
  return html`<section class="start"><h2>This cluster has no tables yet</h2>
    <p>The first point makes its table:</p>
    <pre>curl ${user() ? `-u ${user()} ` : ""}-d 'cpu,host=a usage=0.5' '${location.origin}/v1/influxdb/write?db=public'</pre>
    <p>Or <a href="#query">create one with SQL</a>, or <a href="#import">import a file</a>.</p></section>`;
}

function Figures({cluster, history}) {
  const rows = total(history, "frontend ", " rows"), latency = total(history, "frontend ", " write_p99", Math.max);
  const loads = cluster.datanodes.map(node => node.load), mean = cluster.load / loads.length, busiest = Math.max(...loads) / mean;
  const waits = cluster.moves.map(move => move.write_gap_ms).filter(gap => gap != null), longest = Math.max(...waits);
  return html`<div class="figures">
    <${Figure} value=${short(cluster.load)} unit="rows/s written" points=${rows}/>
    <${Figure} value=${short(latency.findLast(value => value != null))} unit="ms, 99 % of writes" points=${latency}/>
    <${Figure} value=${cluster.load >= 1 ? `${number(busiest, 2)} ×` : "–"} warn=${busiest > BUSY && cluster.load > IDLE} unit=${cluster.load >= 1 ? "the mean on the busiest node" : "too few writes to compare nodes"}/>
    <${Figure} value=${waits.length ? number(longest, 1) : "–"} unit=${waits.length ? `ms, longest wait in ${count(waits.length, "move")}` : "no client has waited for a move"}/>
  </div>`;
}

const Figure = ({value, unit, points, warn}) => html`<div class="figure"><div><strong class=${warn ? "warn" : ""}>${value}</strong> <span>${unit}</span></div>
  ${points && html`<${Spark} points=${points}/>`}</div>`;

function weights(cluster, measure) {
  const value = region => measure === "writes" ? region.rate : region.bytes ?? 0;
  const idle = measure === "writes" ? cluster.load < 1 : cluster.regions.every(region => value(region) === 0);
  return {idle, weigh: idle ? () => 1 : value};
}

function useWidth() {
  const element = useRef(), [width, setWidth] = useState(600);
  useEffect(() => {
    const observer = new ResizeObserver(entries => setWidth(entries[0].contentRect.width));
    observer.observe(element.current);
    return () => observer.disconnect();
  }, []);
  return [element, width];
}

function Lanes({cluster, measure, setMeasure, chosen, choose, move}) {
  const [bar, width] = useWidth(), [picked, setCarried] = useState(null), {idle, weigh} = weights(cluster, measure);
  const carried = cluster.regions.some(region => region.id === picked?.id) ? picked : null;
  const sum = (node, of = weigh) => node.regions.reduce((all, region) => all + of(region), 0);
  const meanOf = (nodes, of) => nodes.reduce((all, node) => all + sum(node, of), 0) / nodes.length;
  // Tiles have the places and lengths of `held`, and current figures. A move of the chosen region is shown at once.
  const current = new Map(cluster.regions.map(region => [region.id, region]));
  const [held, pointer] = useHeld(cluster, `${measure} ${chosen} ${current.get(chosen)?.peer}`), {idle: equal, weigh: length} = weights(held, measure);
  const mean = meanOf(cluster.datanodes, weigh), heldMean = meanOf(held.datanodes, length);
  const widest = Math.max(...held.datanodes.map(node => sum(node, length)), heldMean * 1.15);
  const unit = measure === "writes" ? value => html`<b>${short(value)}</b> rows/s` : value => html`<b>${bytes(value)}</b>`;
  const grab = useDrag(cluster, setCarried, move);
  const keys = useKeys(cluster, carried, setCarried, choose, move);
  return html`<section>
    <h2>Datanodes <small>${equal ? measure === "writes" ? "less than a row a second, so all tiles are equally long" : "no region has files yet" : "a bar is the load of a node, a tile a region"}</small>
      <span class="choice" role="group" aria-label="Length of the tiles">${["writes", "size"].map(name => html`<button key=${name} aria-pressed=${measure === name} onClick=${() => setMeasure(name)}>${name}</button>`)}</span></h2>
    <div class="legend">${held.tables.slice(0, TABLES_MAX).map((table, at) => html`<span key=${table} class="key" style=${`--hue:${hue(at)}`}>${table}</span>`)}
      ${held.tables.length > TABLES_MAX ? html`<span>and ${held.tables.length - TABLES_MAX} more</span>` : null}</div>
    <div class="lanes" onKeyDown=${keys} ...${pointer}>
      <div class="ruler"><i></i><div ref=${bar}></div><i></i></div>
      ${cluster.datanodes.map(node => html`<div key=${node.id} class=${`lane ${carried?.to === node.id ? "over" : ""} ${node.alive ? "" : "gone"}`} data-peer=${node.id}>
        <div class="name"><b>datanode ${node.id}</b><small>${node.isDraining ? html`<a href="#nodes">${node.drain.state === "DRAINED" ? "drained" : `drains, ${node.regions.length} left`}</a>` : node.alive ? count(node.regions.length, "region") : html`<span class="warn">gone ${node.last_seen ? `since ${clock(node.last_seen)}` : ""}</span>`}</small></div>
        <div class="bar">
          <${Tiles} regions=${held.datanodes.find(one => one.id === node.id)?.regions ?? []} current=${current} weigh=${length} share=${value => value / widest} width=${width} chosen=${chosen} carried=${carried} choose=${choose} grab=${grab} measure=${idle ? "" : measure}/>
          ${equal ? null : html`<i class="mean" style=${`left:${100 * heldMean / widest}%`}></i>`}
        </div>
        <div class="load">${idle ? html`<span>idle</span>` : html`<span>${unit(sum(node))}</span><small class=${sum(node) > mean * BUSY && (measure === "size" || cluster.load > IDLE) ? "warn" : ""}>${number(sum(node) / mean, 2)} × mean</small>`}</div>
      </div>`)}
      ${cluster.leaderless.length ? html`<div class="lane"><div class="name"><b class="warn">no leader</b><small>${count(cluster.leaderless.length, "region")}</small></div>
        <div class="bar"><${Tiles} regions=${cluster.leaderless} weigh=${() => 1} share=${() => .05} width=${width} chosen=${chosen} choose=${choose}/></div><div></div></div>` : null}
    </div>
    <p class="announce" role="status">${carried ? `${carried.name} goes to datanode ${carried.to}` : ""}</p>
  </section>`;
}

function Tiles({regions, current, weigh, share, width, chosen, carried, choose, grab, measure}) {
  const small = regions.length > TILES_MAX ? regions.filter(region => share(weigh(region)) < .01 && region.id !== chosen) : [];
  const shown = small.length > 1 ? regions.filter(region => !small.includes(region)) : regions;
  const label = region => measure === "writes" ? short(region.rate) : measure === "size" ? bytes(region.bytes ?? 0) : "";
  return html`${shown.map((placed, at) => {
    const region = current?.get(placed.id) ?? placed, part = share(weigh(placed)), pixels = part * width;
    return html`<button key=${region.id} class=${`tile ${region.id === chosen ? "on" : ""} ${carried?.id === region.id ? "carried" : ""}`} data-region=${region.id} tabindex=${at === 0 || region.id === chosen ? 0 : -1} style=${`--hue:${placed.hue};width:${100 * part}%`}
      aria-label=${`${nameOf(region)}, ${short(region.rate)} rows per second`} title=${`${nameOf(region)}${region.holds ? `: ${region.holds}` : ""}\n${short(region.rate)} rows/s`}
      onPointerDown=${grab ? event => grab(event, region) : null} onClick=${() => choose(region.id === chosen ? null : region.id)}>
      ${pixels > 20 ? html`<b>${pixels > 38 || !region.holds ? html`<span>${region.title}</span>` : null}${region.holds ? region.number : null}</b>` : null}${pixels > 38 ? html`<small>${label(region)}</small>` : null}</button>`;
  })}
  ${small.length > 1 ? html`<span class="tile rest" title="regions with less than 1 % each" style=${`width:${100 * small.reduce((sum, region) => sum + share(weigh(region)), 0)}%`}>+${small.length}</span>` : null}`;
}

// Drags a tile with the mouse. On touch screens a drag scrolls the page, and the region's panel has buttons.
function useDrag(cluster, setCarried, move) {
  const known = useRef();
  known.current = {cluster, move};
  return (event, region) => {
    if (event.button !== 0 || event.pointerType === "touch") return;
    const tile = event.currentTarget, from = {x: event.clientX, y: event.clientY};
    let ghost = null, to = null;
    const laneAt = at => document.elementFromPoint(at.clientX, at.clientY)?.closest("[data-peer]")?.dataset.peer ?? null;
    const drag = at => {
      if (!ghost && Math.hypot(at.clientX - from.x, at.clientY - from.y) < 5) return;
      if (!ghost) {
        ghost = tile.cloneNode(true);
        ghost.classList.add("ghost");
        ghost.style.width = `${tile.offsetWidth}px`;
        document.body.append(ghost);
      }
      ghost.style.transform = `translate(${at.clientX - Math.min(30, tile.offsetWidth / 2)}px, ${at.clientY - 20}px)`;
      const over = laneAt(at);
      if (over !== to || !to) setCarried({id: region.id, name: nameOf(region), to: over});
      to = over;
    };
    const end = at => {
      removeEventListener("pointermove", drag);
      removeEventListener("pointerup", end);
      removeEventListener("keydown", escape);
      if (!ghost) return;
      ghost.remove();
      setCarried(null);
      // The click that follows would only close the panel again.
      const ignore = click => click.stopPropagation();
      addEventListener("click", ignore, true);
      setTimeout(() => removeEventListener("click", ignore, true));
      if (at.type === "pointerup" && to) known.current.move(known.current.cluster.regions.find(one => one.id === region.id), to);
    };
    const escape = key => key.key === "Escape" && end(key);
    addEventListener("pointermove", drag);
    addEventListener("pointerup", end);
    addEventListener("keydown", escape);
  };
}

function useKeys(cluster, carried, setCarried, choose, move) {
  return event => {
    const tile = event.target.closest("[data-region]"), region = cluster.regions.find(one => one.id === tile?.dataset.region);
    if (!region?.peer) return;
    const peers = cluster.datanodes.filter(node => node.alive && !node.isDraining).map(node => node.id);
    const beside = (from, step) => peers[(peers.indexOf(from) + step + peers.length) % peers.length];
    const step = {ArrowUp: -1, ArrowDown: 1, ArrowLeft: -1, ArrowRight: 1}[event.key];
    if (carried) {
      if (event.key === "Escape") setCarried(null);
      else if (event.key === "Enter" || event.key === " ") {
        setCarried(null);
        move(region, carried.to);
      } else if (step) setCarried({...carried, to: beside(carried.to, step)});
      else return;
    } else if (event.key === " ") {
      setCarried({id: region.id, name: nameOf(region), to: region.peer});
    } else if (event.key === "ArrowLeft" || event.key === "ArrowRight") {
      (step < 0 ? tile.previousElementSibling : tile.nextElementSibling)?.focus?.();
    } else if (step) {
      const lanes = [...event.currentTarget.querySelectorAll(".lane")], lane = lanes[lanes.indexOf(tile.closest(".lane")) + step];
      lane?.querySelector(".tile")?.focus();
    } else if (event.key === "Escape") choose(null);
    else return;
    event.preventDefault();
  };
}

function Region({cluster, region, move, ordered, close}) {
  const node = cluster.datanodes.find(one => one.id === region.peer), last = cluster.moves.find(one => one.region_id === region.id && one.status === "Done" && one.to_peer_id != null);
  const targets = cluster.datanodes.filter(one => one.alive && !one.isDraining && one.id !== region.peer), mean = cluster.load / cluster.datanodes.length;
  const running = cluster.moves.find(one => one.region_id === region.id && one.status === "Running");
  const [repartitioned, setRepartitioned] = useState(null), origin = cluster.repartitions.find(one => one.children.includes(region.id) && one.stage !== "RolledBack");
  const repartition = runningRepartition(cluster, region), isReplaced = [...repartition?.parents ?? [], ...repartition?.children ?? []].includes(region.id);
  const facts = [
    ["leader", region.peer ? `datanode ${region.peer}` : html`<span class="warn">none; datanode ${region.claimant} takes it over</span>`],
    ["follower", region.follower && `datanode ${region.follower}`],
    ["load", `${short(region.rate)} rows/s${node?.load ? `, ${number(100 * region.rate / node.load)} % of its node` : ""}`],
    ["holds", region.holds ? html`<code>${region.holds}</code>` : "the whole table"],
    ["in files", region.bytes == null ? "nothing yet" : `${number(region.rows)} rows, ${bytes(region.bytes)}`],
    ["why here", last ? `moved ${cause(last)} at ${clock(last.ended)} UTC${date(last.ended) === date(cluster.now) ? "" : `, ${date(last.ended)}`}` : origin ? `made here by a ${kindOf(origin)} at ${clock(origin.began)} UTC` : "placed when it was made"],
    ["why it stays", region.peer && !running && html`<${Stays} cluster=${cluster} region=${region}/>`],
    ["id", html`<code>${region.id}</code>`],
  ];
  return html`<section class="region" style=${`--hue:${region.hue}`}><h2><span class="key">${nameOf(region)}</span><button class="close" onClick=${close} aria-label="Close">×</button></h2>
    <${Result} cluster=${cluster} region=${region} ordered=${ordered}/>
    <${RepartitionNote} cluster=${cluster} region=${region} ordered=${repartitioned}/>
    <dl>${facts.filter(fact => fact[1]).map(([name, value]) => html`<dt key=${name}>${name}</dt><dd>${value}</dd>`)}</dl>
    ${region.peer && !running && !isReplaced ? html`<div class="targets"><h3>Move to</h3>${targets.map(target => html`<button key=${target.id} onClick=${() => move(region, target.id)}>datanode ${target.id}
      <small>${mean > 0 ? `${number(target.load / mean, 2)} × mean` : count(target.regions.length, "region")}</small></button>`)}</div>` : null}
    ${region.peer && !running && !repartition ? html`<${RepartitionButtons} key=${region.id} cluster=${cluster} region=${region} setOrdered=${setRepartitioned}/>` : null}
    <p class="more"><a href=${`#query?db=${encodeURIComponent(region.database)}&sql=${encodeURIComponent(`SELECT * FROM ${quoteName(region.table)}${region.holds && !region.hashed ? `\nWHERE ${region.holds}` : ""}\nLIMIT 100`)}`}>${region.hashed ? "Look at the rows of its table" : "Look at its rows"}</a></p>
  </section>`;
}

// What became of the last order: frontends report how long writers waited a moment after the move has ended.
function Result({cluster, region, ordered}) {
  if (ordered?.region !== region.id) return null;
  if (ordered.error) return html`<p class="note bad">${ordered.error}</p>`;
  const move = cluster.moves.find(one => one.id === ordered.id);
  if (!move || move.status === "Running") return html`<p class="note">Moving to datanode ${ordered.to} … ${move ? html`<${Stages} move=${move} now=${cluster.now}/>` : null}</p>`;
  if (move.status !== "Done") return html`<p class="note bad">${move.error}</p>`;
  return html`<p class="note good">Now on datanode ${ordered.to}, after ${duration(move.ended - move.began)}. ${move.write_gap_ms != null ? html`Writers waited <b>${number(move.write_gap_ms, 1)} ms</b>.`
    : cluster.now - move.ended > 5_000 ? "No client wrote meanwhile." : null}</p>`;
}
