// What pages derive from the state: regions by node, loads, and moves in words.
import {hue, number} from "./format.js";

const byId = (a, b) => (a.length - b.length) || (a < b ? -1 : a > b ? 1 : 0);

// Tables of several databases may have one name.
const titleOf = ({database = "public", table}) => database === "public" ? table : `${database}.${table}`;

// A region's id is that of its table, and its number. So it also tells them of a region that a split or a merge has replaced.
export const tableOf = id => String(BigInt(id) >> 32n);
export const numberOf = id => Number(BigInt(id) & 0xffffffffn);

export function model(state) {
  const regions = Object.entries(state.regions ?? {}).map(([id, region]) => ({id, rate: 0, database: "public", ...region, title: titleOf(region)})).sort((a, b) => byId(a.id, b.id));
  const tables = [...new Set(regions.map(region => region.title))];
  for (const region of regions) region.hue = hue(tables.indexOf(region.title));
  const nodes = Object.values(state.nodes ?? {});
  const datanodes = nodes.filter(node => node.kind === "DATANODE").map(node => {
    const led = regions.filter(region => region.peer === node.id), drain = state.drains?.[node.id];
    return {...node, drain, isDraining: drain != null && drain.state !== "RETURNING", regions: led, load: led.reduce((sum, region) => sum + region.rate, 0)};
  });
  const titles = new Map(regions.map(region => [tableOf(region.id), region.title]));
  const formerName = id => titles.has(tableOf(id)) ? `${titles.get(tableOf(id))} ${numberOf(id)}` : `region ${id}`;
  const repartitions = Object.entries(state.repartitions ?? {}).map(([id, change]) => ({
    ...change, id, title: titles.get(tableOf(change.parents[0])) ?? "a dropped table", began: Date.parse(change.stages[0]?.began), ended: endOf(change),
  })).sort((a, b) => b.began - a.began);
  const moves = Object.entries(state.moves ?? {}).map(([id, move]) => {
    const region = regions.find(one => one.id === move.region_id);
    return {...move, id, region, name: region ? nameOf(region) : formerName(move.region_id), began: Date.parse(move.stages[0]?.began), ended: endOf(move)};
  }).sort((a, b) => b.began - a.began);
  return {
    regions, tables, datanodes, moves, repartitions, now: state.now,
    frontends: nodes.filter(node => node.kind === "FRONTEND"),
    metasrvs: nodes.filter(node => node.kind === "METASRV"),
    load: datanodes.reduce((sum, node) => sum + node.load, 0),
    leaderless: regions.filter(region => !region.peer),
    maintenance: Object.entries(state.maintenance ?? {}).map(([id, mode]) => ({id, ...mode})),
    records: Object.values(state.records ?? {}),
    skipped: Object.entries(state.skipped ?? {}),
  };
}

export const nameOf = region => `${region.title} ${region.number}`;

// The region with this id, or else the first of those that have replaced it.
export function regionOrHeir(cluster, id) {
  const region = cluster.regions.find(one => one.id === id);
  const change = !region && cluster.repartitions.find(one => one.parents.includes(id) && one.stage !== "RolledBack");
  return change ? regionOrHeir(cluster, change.children[0]) : region;
}

function endOf(move) {
  const last = move.stages.at(-1);
  return move.status === "Running" || !last ? null : Date.parse(last.ended ?? last.began);
}

export function certificate(move) {
  const sums = move.certificate;
  if (!sums) return null;
  const rows = `${number(sums.target.rows)} unflushed ${sums.target.rows === 1 ? "row" : "rows"}`;
  if (sums.agreed === false) return {bad: true, text: `source and target differ in ${rows}`};
  return sums.agreed ? {good: true, text: `${rows} the same`} : {text: `${rows}, nothing to compare with`};
}

const CAUSES = {region_failover: "failover", region_drain: "drain", region_return: "return after a drain", region_balancing: "balancing"};
export const MOVE_KINDS = ["region_migration", ...Object.keys(CAUSES)];
export const cause = move => CAUSES[move.kind] ?? (move.from_peer_id == null ? "placed" : "by hand");
