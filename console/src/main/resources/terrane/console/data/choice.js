import {html} from "../libraries/preact.js";

// `options` are values, or pairs of a value and its text. A value that is not among them is shown too.
export function Choice({label, value, options, choose}) {
  const pairs = options.map(option => Array.isArray(option) ? option : [option, option]);
  if (!pairs.some(([one]) => one === value)) pairs.push([value, value]);
  return html`<select aria-label=${label} title=${label} value=${value} onChange=${event => choose(event.target.value)}>
    ${pairs.map(([one, text]) => html`<option key=${one} value=${one}>${text}</option>`)}</select>`;
}
