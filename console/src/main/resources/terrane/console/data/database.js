// The database that the pages for data show. It stays the same from page to page.
import {html} from "../libraries/preact.js";
import {select} from "./api.js";
import {address} from "./address.js";
import {Choice} from "./choice.js";
import {useLoad} from "./load.js";

const SYSTEM = ["information_schema", "pg_catalog", "greptime_private"];

export function chosenDatabase(parameters) {
  if (parameters.get("db")) sessionStorage.setItem("db", parameters.get("db"));
  return sessionStorage.getItem("db") ?? "public";
}

// The names of the users' databases. A new `version` reads them again.
export function useDatabases(version) {
  const {value} = useLoad(signal => select("public", "SHOW DATABASES", signal), [version]);
  return (value?.rows ?? []).map(([name]) => name).filter(name => !SYSTEM.includes(name));
}

export function DatabaseChoice({page, db, version}) {
  const choose = name => {
    location.hash = address(page, {db: name});
  };
  return html`<${Choice} label="Database" value=${db} options=${useDatabases(version)} choose=${choose}/>`;
}

// For a page that has found nothing in this database.
export function OtherDatabases({page, db}) {
  const others = useDatabases().filter(name => name !== db).slice(0, 20);
  const link = (name, at) => html`${at ? ", " : ""}<a href=${address(page, {db: name})}>${name}</a>`;
  return others.length ? html`<p class="soft">Other databases: ${others.map(link)}</p>` : null;
}
