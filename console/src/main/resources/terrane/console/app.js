import {html, render, useEffect, useMemo, useState} from "./libraries/preact.js";
import {count, isDark} from "./format.js";
import {connect, useLive} from "./live.js";
import {Login, identify, logOut, user} from "./login.js";
import {model} from "./model.js";
import {Cluster} from "./cluster.js";
import {Query} from "./query.js";
import {MaintenanceNotice} from "./maintenance.js";
import {Moves} from "./moves.js";
import {Nodes} from "./nodes.js";
import {Charts} from "./charts.js";
import {Records} from "./records.js";
import {Users} from "./users.js";
import {chosenDatabase} from "./data/database.js";
import {Import} from "./data/import.js";
import {Logs} from "./data/logs.js";
import {Rules} from "./data/rules.js";
import {Series} from "./data/series.js";
import {Traces} from "./data/traces.js";

// These need no view of the cluster, so every user has them.
const DATA_PAGES = {query: Query, logs: Logs, traces: Traces, series: Series, rules: Rules, import: Import};
const PAGES = {cluster: Cluster, ...DATA_PAGES, moves: Moves, nodes: Nodes, charts: Charts, records: Records, users: Users};

// The address after the hash: a page, and what it shows. Browsers never send it to a server.
function place() {
  const [page, parameters = ""] = location.hash.slice(1).split("?");
  return {page: Object.hasOwn(PAGES, page) ? page : "cluster", parameters: new URLSearchParams(parameters)};
}

function health(cluster, online) {
  if (!online) return {bad: true, text: "the cluster does not reply"};
  const gone = cluster.datanodes.filter(node => !node.alive && !node.isDraining);
  if (cluster.leaderless.length) return {bad: true, text: `${count(cluster.leaderless.length, "region")} without a leader`};
  if (gone.length) return {bad: true, text: `datanode ${gone.map(node => node.id).join(", ")} is gone`};
  if (cluster.records.length) return {bad: true, text: `${count(cluster.records.length, "unreadable record")}`};
  return {text: `${count(cluster.regions.length, "region")} on ${count(cluster.datanodes.length, "datanode")}`};
}

function Header({page, cluster, online, needsLogin}) {
  const [dark, setDark] = useState(isDark());
  const turn = () => {
    const theme = dark ? "light" : "dark";
    document.documentElement.dataset.theme = theme;
    localStorage.setItem("theme", theme);
    setDark(!dark);
    dispatchEvent(new Event("themechange"));
  };
  const now = cluster && health(cluster, online);
  return html`<header>
    <a class="brand" href="#cluster">terrane</a>
    <nav>${needsLogin ? null : Object.keys(PAGES).map(name => html`<a key=${name} href=${`#${name}`} aria-current=${name === page ? "page" : null}>
      ${name[0].toUpperCase() + name.slice(1)}${name === "records" && cluster?.records.length ? html`<span class="badge">${cluster.records.length}</span>` : null}</a>`)}</nav>
    ${now ? html`<span class=${now.bad ? "health warn" : "health"} role="status"><i class="dot"></i>${now.text}</span>` : null}
    ${user() ? html`<span class="user"><span title=${user()}>${user()}</span><button class="plain" onClick=${logOut}>Log out</button></span>` : null}
    <button class="theme" onClick=${turn} aria-label=${dark ? "Use the light theme" : "Use the dark theme"} title=${dark ? "Light" : "Dark"}>${dark ? "☀" : "☾"}</button>
  </header>`;
}

function App() {
  const [{page, parameters}, setPlace] = useState(place()), [, setUser] = useState(null), {state, online, refused} = useLive();
  useEffect(() => {
    const go = () => setPlace(place());
    addEventListener("hashchange", go);
    identify().then(() => setUser(user()));
    return () => removeEventListener("hashchange", go);
  }, []);
  useEffect(() => {
    document.title = `${page[0].toUpperCase() + page.slice(1)} · Terrane`;
    document.querySelector("nav [aria-current]")?.scrollIntoView({block: "nearest", inline: "nearest"});
  }, [page]);
  const cluster = state && model(state), Page = PAGES[page], needsLogin = refused?.status === 401;
  const hasPage = !needsLogin && (cluster || page in DATA_PAGES);
  // The cluster's state changes every second, and a page with thousands of logs need not be drawn again for that.
  const showsCluster = page === "query" || !(page in DATA_PAGES);
  const content = useMemo(() => html`<${Page} key=${page} cluster=${cluster ?? model({})} parameters=${parameters} db=${chosenDatabase(parameters)}/>`, [parameters, showsCluster && state]);
  const shown = needsLogin ? html`<${Login} done=${connect}/>`
    : hasPage ? content
    : refused ? html`<${Refused} text=${refused.text}/>` : html`<${Waiting}/>`;
  return html`<${Header} page=${page} cluster=${cluster} online=${online} needsLogin=${needsLogin}/>
    ${cluster ? html`<${MaintenanceNotice} modes=${cluster.maintenance}/>` : null}
    <main class=${hasPage ? page : ""}>${shown}</main>`;
}

const Refused = ({text}) => html`<section class="start"><h2>You may not see this page</h2>
  <p>${text}</p><p>You can still <a href="#query">query</a> the tables that you may read, search their <a href="#logs">logs</a>, or <button onClick=${logOut}>log in as another user</button></p></section>`;

// Most answers arrive before anything needs to be said.
function Waiting() {
  const [late, setLate] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setLate(true), 700);
    return () => clearTimeout(timer);
  }, []);
  return late ? html`<p class="empty">Waiting for the metasrv leader. If this lasts, fewer than a majority of the metasrvs run.</p>` : null;
}

render(html`<${App}/>`, document.getElementById("app"));
