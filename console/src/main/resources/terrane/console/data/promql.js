// Writes names and values into PromQL.

export const isPlainLabel = name => /^[a-zA-Z_]\w*$/.test(name);
export const isPlainMetric = name => /^[a-zA-Z_:][\w:]*$/.test(name);

export function selector({__name__: metric, ...labels}) {
  const isPlain = metric === undefined || isPlainMetric(metric);
  const matchers = Object.entries(labels).map(([name, value]) =>
    `${isPlainLabel(name) ? name : JSON.stringify(name)}=${JSON.stringify(value)}`);
  if (!isPlain) matchers.unshift(JSON.stringify(metric));
  return `${isPlain ? metric ?? "" : ""}${matchers.length ? `{${matchers.join(", ")}}` : ""}`;
}
