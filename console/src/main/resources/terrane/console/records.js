import {html, useState} from "./libraries/preact.js";
import {count} from "./format.js";
import {order} from "./live.js";
import {nameOf} from "./model.js";

// Datanodes take turns at a record that blocks its region. What the operator has typed must outlast that.
const keyOf = record => `${record.region_id} ${record.offset} ${record.blocking ? "" : record.peer}`;

export function Records({cluster}) {
  const {records, skipped} = cluster, name = id => {
    const region = cluster.regions.find(one => one.id === id);
    return region ? nameOf(region) : `region ${id}`;
  };
  return html`<section class="page"><h2>Unreadable records <small>a region stops at a record of the log that it cannot read, rather than lose it</small></h2>
      ${records.length ? records.map(record => html`<${Record} key=${keyOf(record)} record=${record} name=${name(record.region_id)}/>`) : html`<p class="empty good">✓ Every record of the log can be read.</p>`}</section>
    ${skipped.length ? html`<section class="page"><h2>Given up <small>these regions go on without the rows of these records</small></h2>
      <div class="scroll"><table><thead><tr><th>region</th><th>offsets</th></tr></thead><tbody>${skipped.map(([id, offsets]) => html`<tr key=${id}><td><b>${name(id)}</b></td><td><code>${offsets.join(", ")}</code></td></tr>`)}</tbody></table></div></section>` : null}`;
}

function Record({record, name}) {
  const [typed, type] = useState(""), [busy, setBusy] = useState(false), [error, setError] = useState(null);
  const giveUp = async event => {
    event.preventDefault();
    setBusy(true);
    setError(null);
    await order("/admin/region/skip", {region_id: record.region_id, offset: record.offset}).catch(reason => setError(reason.message));
    setBusy(false);
  };
  return html`<article class="record"><h3>${name} ${record.blocking ? html`<span class="warn">has no leader: nobody can write or read it</span>` : html`<span>is served, but the replica on datanode ${record.peer} has stopped</span>`}</h3>
    <p>${record.reason}</p>
    <dl><dt>record</dt><dd>partition <code>${record.partition}</code>, offset <code>${record.offset}</code></dd><dt>read by</dt><dd>datanode ${record.peer}</dd></dl>
    <p><b>First</b> start a version of Terrane that can read it: then nothing is lost.</p>
    ${record.skippable ? html`<form onSubmit=${giveUp}><label><span>Or give the record up. All rows that one request wrote to this region with it are lost <b>for good</b>. Type its offset to confirm:</span>
        <input inputmode="numeric" autocomplete="off" value=${typed} onInput=${event => type(event.target.value.trim())} aria-label="Offset of the record"/></label>
        <button class="danger" disabled=${typed !== record.offset || busy}>${busy ? "Waiting for the region …" : "Give up 1 record"}</button></form>`
      : record.blocking ? html`<p>It may not be given up, because it holds more than rows.</p>` : html`<p>A flush of the region leads past it: <a href=${`#query?sql=${encodeURIComponent(`ADMIN flush_region(${record.region_id})`)}`}>write its rows to files</a>.</p>`}
    ${error ? html`<p class="note bad">${error}</p>` : null}</article>`;
}
