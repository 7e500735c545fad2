// Reads options as a shell would pass them to `terrane import`, because the cluster's advice names them so.

const SWITCHES = ["keep-last", "skip-bad-records", "strict-headers", "allow-missing-keys"];

// The page has fields of its own for these.
const RESERVED = ["db", "table", "name"];

function words(text) {
  if (/['"]/.test(text.replace(/'[^']*'|"[^"]*"/g, ""))) throw new Error("a quote in the options is not closed");
  return (text.match(/(?:'[^']*'|"[^"]*"|[^\s'"])+/g) ?? []).map(word => word.replace(/'([^']*)'|"([^"]*)"/g, "$1$2"));
}

// Returns pairs of a name and a value.
export function parseFlags(text) {
  const rest = words(text), pairs = [];
  while (rest.length) {
    const word = rest.shift(), [, name, given] = /^--([a-z-]+)(?:=(.*))?$/s.exec(word) ?? [];
    if (!name) throw new Error(`expected an option such as --time-unit s, not ${word}`);
    if (RESERVED.includes(name)) throw new Error(`leave --${name} out: this page chooses it`);
    const value = given ?? (SWITCHES.includes(name) ? "true" : rest.shift());
    if (value === undefined) throw new Error(`--${name} needs a value`);
    pairs.push([name, value]);
  }
  return pairs;
}
