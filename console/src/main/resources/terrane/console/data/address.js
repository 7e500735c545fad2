// A page keeps what it shows in its address, so that a link shows the same and the browser's history goes back.

// A list is a repeated parameter. Empty values are left out.
export function address(page, values) {
  const pairs = Object.entries(values).flatMap(([name, value]) => [value].flat().map(one => [name, one]));
  return `#${page}?${new URLSearchParams(pairs.filter(([, value]) => value != null && value !== ""))}`;
}

// Returns the address of the present page with some values changed.
export function changed(changes) {
  const [page, query] = location.hash.slice(1).split("?"), now = new URLSearchParams(query);
  const values = Object.fromEntries([...now.keys()].map(name => [name, now.getAll(name)]));
  return address(page, {...values, ...changes});
}

export function change(changes) {
  location.hash = changed(changes);
}
