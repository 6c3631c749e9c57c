// Drag-to-zoom, and the remembered time range that app/src/features/charts/time_range.rs reads.

/** A shorter drag is a click. */
const MIN_DRAG_PX = 8;

/**
 * Lets the user select a horizontal range. Touch is left to scrolling and pinching.
 * @param {HTMLElement} host
 * @param {(left: number, right: number) => void} select takes pixels from the host's left edge
 * @param {AbortSignal} signal
 */
export function onDrag(host, select, signal) {
  const band = Object.assign(document.createElement("div"), { className: "chart-selection" });
  /** @type {number | undefined} */
  let start;
  /** @param {PointerEvent} event */
  const position = ({ clientX }) => Math.max(0, Math.min(host.clientWidth, clientX - host.getBoundingClientRect().left));
  /** @param {PointerEvent} event */
  function begin(event) {
    if (event.button === 0 && !event.shiftKey && event.pointerType !== "touch") start = position(event);
  }
  /** @param {PointerEvent} event */
  function update(event) {
    if (start === undefined) return;
    const [left, right] = [Math.min(start, position(event)), Math.max(start, position(event))];
    if (event.type === "pointermove") {
      Object.assign(host.appendChild(band).style, { left: `${left}px`, width: `${right - left}px` });
      return;
    }
    start = undefined;
    band.remove();
    if (event.type === "pointerup" && right - left >= MIN_DRAG_PX) select(left, right);
  }
  host.addEventListener("pointerdown", begin, { signal });
  for (const type of /** @type {const} */ (["pointermove", "pointerup", "pointercancel"])) addEventListener(type, update, { signal });
}

/**
 * Makes a range the default of this incident's time range pickers.
 * @param {number} from Unix milliseconds
 * @param {number} to
 */
export function rememberRange(from, to) {
  const slug = location.pathname.split("/")[2];
  const range = [from, to].map((at) => `${new Date(at).toISOString().slice(0, 19).replace("T", " ")}Z`);
  try {
    localStorage.setItem(`inquest:range:${slug}`, range.join("|"));
    dispatchEvent(new Event("inquest:range"));
  } catch {
    // Zooming also works where storage is blocked.
  }
}
