// The rules for the console's JavaScript. Paths are relative to console/, where `check` runs ESLint.
import js from "@eslint/js";
import globals from "globals";

// These are older than the check.
const OLDER = `app balance charts cluster editor format grid heat live login maintenance model moves nodes plot query records result
  spark stored theme users`.split(/\s+/).map(name => `src/main/resources/terrane/console/${name}.js`);

export default [
  {ignores: [...OLDER, "**/libraries/", "target/"]},
  js.configs.recommended,
  {
    languageOptions: {globals: globals.browser},
    rules: {
      eqeqeq: ["error", "smart"],
      "max-len": ["error", {code: 140}],
      "max-lines-per-function": ["error", 60],
      "no-eval": "error",
      "no-implied-eval": "error",
      "no-restricted-properties": ["error", ...["innerHTML", "outerHTML", "insertAdjacentHTML"].map(property =>
        ({property, message: "Users' text must stay text: use a template of html``."}))],
      "no-var": "error",
      "prefer-const": "error",
    },
  },
];
