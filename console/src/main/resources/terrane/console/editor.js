import {autocompletion, basicSetup, closeCompletion, Compartment, EditorState, EditorView, HighlightStyle, keymap, PostgreSQL, Prec, setDiagnostics, sql, syntaxHighlighting, tags} from "./libraries/codemirror.js";
import {quoteName} from "./data/api.js";

const COLORS = HighlightStyle.define([
  {tag: tags.keyword, color: "var(--accent)"}, {tag: tags.string, color: "var(--good)"}, {tag: tags.number, color: "var(--number)"},
  {tag: tags.comment, color: "var(--soft)"}, {tag: tags.typeName, color: "var(--accent)"},
]);

const LOOKS = EditorView.theme({
  "&": {fontSize: "13px", height: "100%", color: "var(--ink)"},
  "&.cm-focused": {outline: "none"},
  ".cm-scroller": {fontFamily: "var(--mono)", lineHeight: "1.5"},
  ".cm-content": {caretColor: "var(--ink)", padding: "8px 0"},
  ".cm-gutters": {backgroundColor: "transparent", color: "var(--soft)", border: "none"},
  ".cm-activeLine, .cm-activeLineGutter": {backgroundColor: "color-mix(in oklab, var(--accent) 6%, transparent)"},
  ".cm-cursor": {borderLeftColor: "var(--ink)"},
  "&.cm-focused .cm-selectionBackground, .cm-selectionBackground": {backgroundColor: "color-mix(in oklab, var(--accent) 24%, transparent) !important"},
  ".cm-tooltip, .cm-panels": {backgroundColor: "var(--surface)", color: "var(--ink)", border: "1px solid var(--line)"},
  ".cm-tooltip-autocomplete ul li[aria-selected]": {backgroundColor: "var(--accent)", color: "var(--on-accent)"},
  ".cm-diagnostic-error": {borderLeftColor: "var(--warn)"},
  // Its own line is an image inside the style, which the server's security policy forbids.
  ".cm-lintRange-error": {backgroundImage: "none", textDecoration: "underline wavy 1px var(--warn)", textUnderlineOffset: "3px"},
});

// The editor stands in a shadow tree. There it makes its styles without a style element, which the server's security
// policy forbids.
export function createEditor(host, text, run) {
  const root = host.shadowRoot ?? host.attachShadow({mode: "open"}), schema = new Compartment();
  const language = tables => [sql({dialect: PostgreSQL, schema: Object.fromEntries(tables.map(table => [table.name.replaceAll(".", "\\."), table.columns.map(nameOption)])), upperCaseKeywords: true}), PostgreSQL.language.data.of({autocomplete: columns(tables)})];
  const view = new EditorView({root, parent: root, state: EditorState.create({doc: text, extensions: [
    Prec.highest(keymap.of([{key: "Mod-Enter", run: view => {
      closeCompletion(view);
      run();
      return true;
    }}])), basicSetup, autocompletion({icons: false}), schema.of(language([])),
    syntaxHighlighting(COLORS), LOOKS, EditorView.lineWrapping, EditorView.contentAttributes.of({"aria-label": "SQL"})]})});
  return {
    text: () => view.state.doc.toString(),
    useSql: tables => view.dispatch({effects: schema.reconfigure(language(tables))}),
    usePromQL: source => view.dispatch({effects: schema.reconfigure(EditorState.languageData.of(() => [{autocomplete: source}]))}),
    setText(replacement) {
      view.dispatch({changes: {from: 0, to: view.state.doc.length, insert: replacement}});
      view.focus();
    },
    insertName(name) {
      view.dispatch(view.state.replaceSelection(written(name)));
      view.focus();
    },
    statement: () => statement(view.state),
    // Returns the message with the line as this text counts it.
    showError(from, message) {
      view.dispatch(setDiagnostics(view.state, message ? mark(view.state, from, message) : []));
      return message?.replace(/^line (\d+)/, (_, line) => `line ${Number(line) + view.state.doc.lineAt(from).number - 1}`);
    },
    destroy: () => view.destroy(),
  };
}

const written = name => /^[a-z_][a-z_\d]*$/.test(name) ? name : quoteName(name);
const nameOption = ({name}) => ({label: name, apply: written(name), type: "property", boost: 50});

// Offers the columns of the tables that the text names, before all keywords.
const columns = tables => context => {
  const word = context.matchBefore(/\w+/), text = context.state.doc.toString();
  if (!word || context.matchBefore(/\.\w*/)) return null;
  const words = new Set(text.match(/\w+/g)), named = tables.filter(table => words.has(table.name) || text.includes(quoteName(table.name)));
  return {from: word.from, options: [...new Map(named.flatMap(table => table.columns).map(column => [column.name, nameOption(column)])).values()]};
};

// What is selected, or else the statement at the cursor, with its place in the text.
function statement(state) {
  const {from, to, head} = state.selection.main;
  if (from !== to) return {from, text: state.sliceDoc(from, to)};
  // The tree of the editor may end early on a busy machine, and a part of a statement must never run.
  const all = PostgreSQL.language.parser.parse(state.doc.toString()).topNode.getChildren("Statement");
  const found = all.find(node => head <= node.to) ?? all.at(-1);
  return found ? {from: found.from, text: state.sliceDoc(found.from, found.to).replace(/;\s*$/, "")} : {from: 0, text: state.doc.toString()};
}

// Most messages begin with the line and the column in the statement: "line 3, column 14: …". Others quote a name.
function mark(state, begin, message) {
  const place = /^line (\d+), column (\d+)/.exec(message), name = /["']([\w.]+)["']/.exec(message)?.[1], first = state.doc.lineAt(begin);
  let from = name && !place ? state.doc.toString().indexOf(name, begin) : -1;
  if (place) {
    const line = state.doc.line(Math.min(state.doc.lines, first.number + Number(place[1]) - 1));
    from = Math.min(line.to, line.from + Number(place[2]) - 1 + (place[1] === "1" ? begin - first.from : 0));
  }
  if (from < 0) return [];
  const word = /^[\w.]+|^\S/.exec(state.sliceDoc(from, state.doc.lineAt(from).to));
  return [{from, to: from + (word ? word[0].length : 0), severity: "error", message}];
}
