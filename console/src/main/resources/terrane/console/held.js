// Keeps what a user aims at from moving away under the pointer.
import {useEffect, useRef, useState} from "./libraries/preact.js";

// A pointer that rests for longer aims at nothing, and its user watches.
const REST_MAX = 10_000;

// Returns `value` as it was when the pointer came, and the handlers for the element that the pointer is watched in.
// A new `subject` ends the hold.
export function useHeld(value, subject) {
  const shown = useRef(null), timer = useRef(null), [, redraw] = useState(0);
  if (timer.current === null || shown.current.subject !== subject) shown.current = {value, subject};
  useEffect(() => () => clearTimeout(timer.current), []);
  const release = () => {
    clearTimeout(timer.current);
    timer.current = null;
    redraw(times => times + 1);
  };
  const hold = () => {
    clearTimeout(timer.current);
    timer.current = setTimeout(release, REST_MAX);
  };
  return [shown.current.value, {onPointerMove: hold, onPointerLeave: release}];
}
