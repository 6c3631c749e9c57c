// One time under every cursor: on all charts and timelines of a page, and of the other pages that the same person has open.

const MOVED = "inquest:cursor";
const others = new BroadcastChannel(MOVED);
// Each bundle has a channel of its own: what comes from this very page was heard already.
const page = performance.timeOrigin;
others.addEventListener("message", ({ data: [from, at] }) => from !== page && heard(null, at));

const heard = (from, at) => document.dispatchEvent(new CustomEvent(MOVED, { detail: { from, at } }));

/**
 * Says where a cursor stands.
 * @param {object} from whose cursor it is
 * @param {number | null} at milliseconds since 1970; null: it left
 */
export function tell(from, at) {
  heard(from, at);
  others.postMessage([page, at]);
}

/**
 * Hears where the cursors of others stand.
 * @param {object} self whose own cursor is not heard
 * @param {(at: number | null) => void} moved
 * @param {AbortSignal} signal
 */
export function listen(self, moved, signal) {
  document.addEventListener(MOVED, ({ detail: { from, at } }) => from !== self && moved(at), { signal });
}
