import {html, useMemo, useState} from "./libraries/preact.js";
import {bytes, clock, count, short} from "./format.js";
import {useHistory} from "./live.js";
import {Plot} from "./plot.js";
import {total} from "./spark.js";
import {useStored} from "./stored.js";
import {tableOf} from "./model.js";

// The metasrv leader has the last hour in memory. Longer times come from the stored metrics.
const HOUR = 3_600;
const RANGES = [["5 min", 300], ["15 min", 900], ["hour", null], ["day", 24 * HOUR], ["week", 7 * 24 * HOUR]];
const millis = value => `${short(value)} ms`;

const quantile = (share, call) => `1000 * histogram_quantile(${share}, sum by (le) (rate(terrane_frontend_${call}_seconds_bucket[$step])))`;
const STORED = {
  regions: "sum by (region_id) (rate(terrane_region_written_rows_total[$step]))",
  written: "sum by (instance) (rate(terrane_region_written_rows_total[$step]))",
  write_p50: quantile(.5, "write"), write_p99: quantile(.99, "write"), query_p50: quantile(.5, "query"), query_p99: quantile(.99, "query"),
  memtable: "max_over_time(terrane_datanode_memtable_bytes[$step])",
  flushed: "rate(terrane_datanode_flushed_bytes_total[$step])",
  scanned: "rate(terrane_datanode_scanned_rows_total[$step])",
  heap: 'sum by (instance) (avg_over_time(jvm_memory_used_bytes{role="datanode", area="heap"}[$step]))',
  stored: "max_over_time(terrane_datanode_data_bytes[$step])",
};

const sum = (times, series) => times.map((_, at) => series.reduce((all, points) => points?.[at] == null ? all : (all ?? 0) + points[at], null));
// `ids` are of all regions that have figures, so that a table keeps those from before a split or a merge.
function tables(cluster, ids) {
  const byTable = Map.groupBy(ids.filter(id => /^\d+$/.test(id)), tableOf), tableIds = new Map(cluster.regions.map(region => [region.title, tableOf(region.id)]));
  return cluster.tables.map(table => ({name: table, regions: (byTable.get(tableIds.get(table)) ?? []).map(id => ({id}))}));
}

const rowsOf = (groups, times, pointsOf) => groups.map(({name, regions}, index) => ({name, index, points: sum(times, regions.map(pointsOf))}));

// Both sources give times in seconds, and lines. Those of datanodes have the colours of the header's list.
function fromMemory(cluster, history) {
  const nodes = cluster.datanodes.map(node => ({name: `datanode ${node.id}`, regions: node.regions}));
  return {
    times: history.times.map(time => time / 1e3),
    rows: group => rowsOf(group === "table" ? tables(cluster, Object.keys(history.series).map(name => name.replace(/^region /, ""))) : nodes, history.times, region => history.series[`region ${region.id}`]),
    latency: name => total(history, "frontend ", ` ${name}`, Math.max),
    byDatanode: metric => nodes.map(({name}, index) => ({name, index, points: history.series[`${name} ${metric}`]})).filter(line => line.points),
  };
}

function fromStore(cluster, {times = [], series = {}}) {
  const regions = new Map(series.regions?.map(({labels, points}) => [labels.region_id, points]));
  // A datanode that has left the cluster is shown by its address.
  const byDatanode = metric => (series[metric] ?? []).map(({labels, points}, at) => {
    const index = cluster.datanodes.findIndex(node => node.http === labels.instance);
    return index < 0 ? {name: labels.instance, index: cluster.datanodes.length + at, points} : {name: `datanode ${cluster.datanodes[index].id}`, index, points};
  }).sort((a, b) => a.index - b.index);
  return {
    times, byDatanode,
    rows: group => group === "table" ? rowsOf(tables(cluster, [...regions.keys()]), times, region => regions.get(String(region.id))) : byDatanode("written"),
    latency: name => series[name]?.[0]?.points ?? [],
  };
}

function chartsOf(source, group) {
  const latency = call => [["half", "p50"], ["99 %", "p99"]].map(([name, share], index) => ({name, index, points: source.latency(`${call}_${share}`)}));
  return [
    {title: "Rows written", note: "per second", lines: source.rows(group), format: short, grouped: true},
    {title: "Writes", note: "time until half, and 99 %, of the requests were answered", lines: latency("write"), format: millis},
    {title: "Queries", note: "the same for queries", lines: latency("query"), format: millis},
    {title: "Not yet in files", note: "rows in the memory of datanodes", lines: source.byDatanode("memtable"), format: bytes, binary: true},
    {title: "Written to files", note: "per second", lines: source.byDatanode("flushed"), format: bytes, binary: true},
    {title: "Rows read", note: "per second, by queries", lines: source.byDatanode("scanned"), format: short},
    {title: "Heap", note: "of Java; nodes in one process show the same", lines: source.byDatanode("heap"), format: bytes, binary: true},
    {title: "Files", note: "total size", lines: source.byDatanode("stored"), format: bytes, binary: true},
  ].filter(chart => chart.lines.some(line => line.points.some(value => value != null)));
}

function NoCharts({isStored, stored}) {
  if (!isStored) return html`<p class="empty">The metasrv leader has just begun to collect metrics. The first chart appears after twenty seconds.</p>`;
  if (!stored.times && !stored.error) return html`<p class="empty">Reading the stored metrics …</p>`;
  return html`<p class="empty">No stored metrics were found${stored.error ? ` (${stored.error})` : ""}. To keep them for a week, start a frontend with <code>frontend.metrics.interval = 1m</code>, and open its console.</p>`;
}

export function Charts({cluster}) {
  const history = useHistory(), [group, setGroup] = useState("table"), [zoomed, zoom] = useState(null), [span, setSpan] = useState(null);
  const isStored = span > HOUR, stored = useStored(STORED, isStored ? span : null);
  const version = isStored ? `${span} ${stored.times?.[0]}` : history.version;
  const {times, charts} = useMemo(() => {
    const source = isStored ? fromStore(cluster, stored) : fromMemory(cluster, history);
    return {times: source.times, charts: source.times.length < 2 ? [] : chartsOf(source, group)};
  }, [`${version} ${group} ${cluster.regions.map(region => region.peer).join()}`]);
  const marks = cluster.moves.filter(move => move.ended).map(move => ({time: move.ended / 1e3}));
  const range = useMemo(() => zoomed ?? (span ? [times.at(-1) - span, times.at(-1)] : null), [zoomed, span, version]);
  const about = isStored ? "from the stored metrics" : `since ${clock(times[0] * 1e3 || 0)} UTC`;
  return html`<div class="bar"><h1>Charts</h1>
      <span class="choice" role="group" aria-label="Time">${RANGES.map(([name, seconds]) => html`<button key=${name} aria-pressed=${!zoomed && span === seconds} onClick=${() => { zoom(null); setSpan(seconds); }}>${name}</button>`)}</span>
      ${charts.length ? html`<span class="soft">${about}${marks.length ? html`; dashed lines are <a href="#moves">${count(marks.length, "move")}</a>` : null}</span>` : null}
      ${zoomed ? html`<button onClick=${() => zoom(null)}>${clock(zoomed[0] * 1e3)} to ${clock(zoomed[1] * 1e3)} ×</button>` : html`<span class="soft wide">drag over a chart to zoom all</span>`}</div>
    ${charts.length ? null : html`<${NoCharts} isStored=${isStored} stored=${stored}/>`}
    <div class="charts">${charts.map(chart => html`<section key=${chart.title}><h2>${chart.title} <small>${chart.note}</small>
      ${chart.grouped ? html`<span class="choice" role="group" aria-label="Lines">${["table", "node"].map(name => html`<button key=${name} aria-pressed=${group === name} onClick=${() => setGroup(name)}>by ${name}</button>`)}</span>` : null}</h2>
      <${Plot} times=${times} lines=${chart.lines} format=${chart.format} binary=${chart.binary} range=${range} select=${zoom} marks=${marks} sync="charts"/></section>`)}</div>`;
}
