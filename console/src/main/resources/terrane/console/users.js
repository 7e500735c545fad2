// Users, what they may do, and their tokens. Everything here is SQL, so only frontends show it.
import {html, useEffect, useState} from "./libraries/preact.js";
import {logIn, user} from "./login.js";
import {run} from "./query.js";

const ALL = ["READ", "WRITE", "DEFINE", "OPERATE", "ADMIN"];

// As SQL writes them: a user may be called anything.
const name = text => `"${text.replaceAll('"', '""')}"`;
const text = value => `'${value.replaceAll("'", "''")}'`;

// Logins in the console are tokens, too.
const isLogin = token => token.startsWith("console ");

async function answer(sql) {
  const {error, rows} = await run(sql);
  if (error) throw new Error(error);
  return rows ?? [];
}

export function Users({cluster}) {
  const [all, setAll] = useState(null), [error, setError] = useState(null), [busy, setBusy] = useState(false), [token, setToken] = useState(null);
  const read = async () => {
    const [users, grants, tokens] = [await answer("SHOW USERS"), await answer("SHOW GRANTS"), await answer("SHOW TOKENS")];
    setAll(users.map(([who, password]) => ({who, password: password === "YES", grants: grants.filter(row => row[0] === who), tokens: tokens.filter(row => row[0] === who)})));
  };
  const act = async work => {
    setBusy(true);
    setError(null);
    try {
      await work();
      await read();
      return true;
    } catch (reason) {
      setError(reason.message);
      return false;
    } finally {
      setBusy(false);
    }
  };
  useEffect(() => {
    act(async () => {});
  }, []);
  const create = async event => {
    event.preventDefault();
    const form = event.currentTarget, who = form.elements.who.value, password = form.elements.password.value, first = !all?.length;
    const done = await act(async () => {
      await answer(`CREATE USER ${name(who)} PASSWORD ${text(password)}`);
      // From now on everybody must log in.
      if (first) await logIn(who, password);
    });
    if (done) form.reset();
  };
  const addToken = (who, label) => act(async () => setToken({who, label, secret: (await answer(`CREATE TOKEN ${name(label)} FOR ${name(who)}`))[0][0]}));
  return html`<section class="page"><h2>Users <small>${all && !all.length ? "there are none, so everybody who reaches this cluster may do everything; the first user gets every privilege" : "who may read, write and operate"}</small></h2>
      ${error ? html`<p class="note bad" role="alert">${error}</p>` : null}
      ${token ? html`<p class="note good">The token ${token.label} of ${token.who}, shown this once: <code>${token.secret}</code></p>` : null}
      ${all?.length ? html`<div class="scroll"><table><thead><tr><th>user</th><th>may</th><th>tokens</th><th></th></tr></thead>
        <tbody>${all.map(one => html`<${User} key=${one.who} one=${one} tables=${[...new Set(cluster.regions.filter(region => region.database === "public").map(region => region.table))]} busy=${busy} sql=${statement => act(() => answer(statement))} addToken=${addToken}/>`)}</tbody></table></div>` : null}
      <form class="fields" onSubmit=${create}><label>User <input name="who" required autocomplete="off"/></label><label>Password <input name="password" type="password" required autocomplete="new-password"/></label>
        <button class="main" disabled=${busy}>Create user</button></form></section>`;
}

function User({one, tables, busy, sql, addToken}) {
  const {who} = one;
  const grant = event => {
    event.preventDefault();
    const {privilege, place} = event.currentTarget.elements;
    sql(`GRANT ${privilege.value} ON ${place.value} TO ${name(who)}`);
  };
  const add = event => {
    event.preventDefault();
    const {label} = event.currentTarget.elements;
    addToken(who, label.value).then(done => done && (label.value = ""));
  };
  return html`<tr data-user=${who}><td><b>${who}</b>${who === user() ? html` <span class="soft">you</span>` : null}${one.password ? null : html` <span class="soft">cannot log in</span>`}</td>
    <td>${one.grants.map(([, privilege, place, role]) => html`<span class="grant" key=${privilege + place + role}>${privilege} on ${place === "*" ? "everything" : place}${role ? html` <span class="soft">as ${role}</span>`
        : html`<button disabled=${busy} aria-label=${`Revoke ${privilege} on ${place} from ${who}`} onClick=${() => sql(`REVOKE ${privilege} ON ${place} FROM ${name(who)}`)}>×</button>`}</span>`)}
      <form class="orders" onSubmit=${grant}><select name="privilege" aria-label="Privilege">${ALL.map(one => html`<option key=${one}>${one}</option>`)}</select>
        <select name="place" aria-label="On"><option value="*">everything</option>${tables.map(table => html`<option key=${table} value=${`TABLE ${name(table)}`}>${table}</option>`)}</select><button disabled=${busy}>Grant</button></form></td>
    <td>${one.tokens.map(([, label, created]) => html`<span class="grant" key=${label}>${isLogin(label) ? html`<span class="soft">logged in at ${created.slice(11, 16)}</span>` : label}
        <button disabled=${busy} title=${isLogin(label) ? "End this login" : "Drop this token"} aria-label=${`Drop the token ${label} of ${who}`} onClick=${() => sql(`DROP TOKEN ${name(label)} FOR ${name(who)}`)}>×</button></span>`)}
      <form class="orders" onSubmit=${add}><input name="label" required placeholder="telegraf" aria-label="Name of the token" autocomplete="off"/><button disabled=${busy}>Create token</button></form></td>
    <td class="num"><button disabled=${busy || who === user()} onClick=${() => confirm(`Drop the user ${who}? This ends all logins and tokens of ${who} at once.`) && sql(`DROP USER ${name(who)}`)}>Drop</button></td></tr>`;
}
