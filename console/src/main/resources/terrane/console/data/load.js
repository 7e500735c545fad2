import {html, useEffect, useState} from "../libraries/preact.js";

// Calls `read(signal)` whenever the values in `key` change, and again `pause` milliseconds after each reply while the page
// is visible. Returns {value} or {error}, or {} while the first reply for this key is missing.
export function useLoad(read, key, pause = 0) {
  const [answer, setAnswer] = useState({}), id = JSON.stringify(key);
  useEffect(() => {
    const abort = new AbortController();
    let timer = 0;
    const load = async isFirst => {
      if (isFirst || !document.hidden) {
        const next = await read(abort.signal).then(value => ({id, value}), reason => ({id, error: reason.message}));
        if (abort.signal.aborted) return;
        setAnswer(next);
      }
      if (pause) timer = setTimeout(load, pause, false);
    };
    load(true);
    return () => {
      abort.abort();
      clearTimeout(timer);
    };
  }, [id, pause]);
  return answer.id === id ? answer : {};
}

// Stands in for an answer of `useLoad` that has no value.
export const Pending = ({answer}) => answer.error
  ? html`<p class="note bad" role="alert">${answer.error}</p>`
  : html`<p class="empty loading">Loading …</p>`;
