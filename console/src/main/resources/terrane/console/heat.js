import {html, useEffect, useMemo, useRef, useState} from "./libraries/preact.js";
import {clock, count, isDark, short} from "./format.js";
import {nameOf} from "./model.js";

const SHADES = 64;

// Each line is high enough for its name. More regions share the last one.
const LINES_MAX = 24, HEIGHT = 15;

// For each hue its shades as pixels, from no rows to the most.
function palette(regions) {
  const hues = [...new Set(regions.map(region => region.hue))], dark = isDark(), canvas = new OffscreenCanvas(SHADES, hues.length), g = canvas.getContext("2d");
  hues.forEach((hue, y) => {
    for (let x = 0; x < SHADES; x++) {
      const heat = x / (SHADES - 1);
      g.fillStyle = `oklch(${dark ? 24 + 58 * heat : 97 - 50 * heat}% ${.012 + .14 * heat} ${hue})`;
      g.fillRect(x, y, 1, 1);
    }
  });
  const pixels = new Uint32Array(g.getImageData(0, 0, SHADES, hues.length).data.buffer);
  return new Map(hues.map((hue, y) => [hue, pixels.subarray(y * SHADES, (y + 1) * SHADES)]));
}

const peak = points => points.reduce((most, value) => Math.max(most, value ?? 0), 0);

// The regions with the highest peaks and the chosen one, in their order; then the busiest of the others at each time.
function linesOf(regions, history, chosen) {
  const all = regions.map(region => ({region, hue: region.hue, points: history.series[`region ${region.id}`] ?? []}));
  if (all.length <= LINES_MAX) return all;
  const busiest = all.map(line => [peak(line.points), line]).filter(([most]) => most > 0).sort((a, b) => b[0] - a[0]);
  const own = new Set(busiest.slice(0, LINES_MAX - 2).map(([, line]) => line));
  const isOwn = line => own.has(line) || line.region.id === chosen, others = all.filter(line => !isOwn(line));
  return [...all.filter(isOwn), {others: others.length, hue: 240, points: history.times.map((_, x) => peak(others.map(line => line.points[x])))}];
}

// After TiDB's Key Visualizer: a hot region, or load that wanders from one to the next, is seen before it hurts.
export function Heat({cluster, history, chosen, choose}) {
  const canvas = useRef(), [at, setAt] = useState(null), points = history.times.length;
  const lines = useMemo(() => linesOf(cluster.regions, history, chosen), [history.version, cluster.regions.map(region => region.id).join(), chosen]);
  useEffect(() => {
    if (!canvas.current) return undefined;
    const draw = () => {
      const scale = devicePixelRatio, c = canvas.current, width = c.clientWidth, g = c.getContext("2d"), colors = palette(lines);
      c.width = width * scale;
      c.height = lines.length * HEIGHT * scale;
      g.scale(scale, scale);
      const top = Math.max(1e-9, ...lines.map(line => peak(line.points)));
      // One pixel for each value, then stretched.
      const small = new OffscreenCanvas(points, lines.length), image = new ImageData(points, lines.length), pixels = new Uint32Array(image.data.buffer);
      lines.forEach((line, row) => {
        const shades = colors.get(line.hue);
        for (let x = 0; x < points; x++) pixels[row * points + x] = shades[Math.floor(((line.points[x] ?? 0) / top) ** .6 * (SHADES - 1))];
      });
      small.getContext("2d").putImageData(image, 0, 0);
      g.imageSmoothingEnabled = false;
      lines.forEach((_, row) => g.drawImage(small, 0, row, points, 1, 0, row * HEIGHT, width, HEIGHT - 1));
    };
    draw();
    addEventListener("resize", draw);
    addEventListener("themechange", draw);
    return () => { removeEventListener("resize", draw); removeEventListener("themechange", draw); };
  }, [lines]);
  const find = event => {
    const box = canvas.current.getBoundingClientRect(), line = lines[Math.floor((event.clientY - box.top) / HEIGHT)];
    const point = Math.min(points - 1, Math.max(0, Math.floor((event.clientX - box.left) / box.width * points)));
    return line && {...line, rate: line.points[point], time: history.times[point]};
  };
  if (points < 2) return null;
  const name = line => line.region ? nameOf(line.region) : `the busiest of ${count(line.others, "other")}`, marked = lines.findIndex(line => line.region?.id === chosen);
  return html`<section class="heat"><h2>Where the writes go <small>${at ? `${name(at)}, ${clock(at.time)}: ${short(at.rate)} rows/s` : "a line is a region; the stronger its colour, the more rows"}</small></h2>
    <div class="map"><div class="tables">${lines.map(line => html`<div title=${name(line)}><span>${line.region?.title ?? count(line.others, "other")}</span>${line.region?.holds ? line.region.number : null}</div>`)}</div>
    <div class="field"><canvas ref=${canvas} style=${`height:${lines.length * HEIGHT}px`} role="img" aria-label="Rows written to each region over the last hour" onClick=${event => choose(find(event)?.region?.id ?? null)}
      onMouseMove=${event => setAt(find(event))} onMouseLeave=${() => setAt(null)}></canvas>
      ${marked >= 0 ? html`<i class="mark" style=${`top:${marked * HEIGHT}px;height:${HEIGHT - 1}px`}></i>` : null}</div></div>
    <div class="times"><span>${clock(history.times[0])}</span><span>${clock(history.times[Math.floor(points / 2)])}</span><span>${clock(history.times.at(-1))} UTC</span></div></section>`;
}
