// The cursor of a timeline: a line that stands at the time of the charts' cursors, and moves theirs. The drawing itself is not touched: it is
// made anew with each step of zooming.

import { listen, tell } from "./cursor.js";

/**
 * @param {HTMLElement} element holds the drawing, whose `data-axis` says which times stand where: `from to` in milliseconds since 1970, then
 *   the pixels of the two
 * @returns {{ destroy(): void }}
 */
export function enhance(element) {
  const stopped = new AbortController();
  const { signal } = stopped;
  const line = Object.assign(document.createElement("div"), { className: "tl-cursor", hidden: true });
  const words = document.createElement("span");
  line.append(words);
  element.after(line);

  /** The drawing, its times and where they stand within the page. */
  const axis = () => {
    const drawing = element.querySelector("svg[data-axis]");
    if (!drawing) return undefined;
    const [from, to, left, right] = drawing.dataset.axis.split(" ").map(Number);
    return { from, to, left, right, box: drawing.getBoundingClientRect() };
  };

  function stand(at) {
    const found = axis();
    line.hidden = at === null || !found || at < found.from || at > found.to;
    if (line.hidden) return;
    const x = found.left + ((at - found.from) / (found.to - found.from)) * (found.right - found.left) - element.scrollLeft;
    line.hidden = x < 0 || x > element.clientWidth;
    line.style.left = `${element.offsetLeft + x}px`;
    line.style.top = `${element.offsetTop}px`;
    line.style.height = `${element.clientHeight}px`;
    // `Thu, 10 Sep 2026 13:18:05 GMT`: a window may be months long.
    const written = new Date(at).toUTCString();
    words.textContent = `${written.slice(5, 11)} ${written.slice(17, 25)}`;
  }

  element.addEventListener(
    "pointermove",
    ({ clientX }) => {
      const found = axis();
      if (!found) return;
      const part = (clientX - found.box.left - found.left) / (found.right - found.left);
      const at = part >= 0 && part <= 1 ? Math.round(found.from + part * (found.to - found.from)) : null;
      stand(at);
      tell(element, at);
    },
    { signal },
  );
  const leave = () => {
    stand(null);
    tell(element, null);
  };
  element.addEventListener("pointerleave", leave, { signal });
  listen(element, stand, signal);

  // A new drawing takes the mark with it that had the focus: the same mark gets it back, or else the drawing.
  let focused = null;
  element.addEventListener("focusin", ({ target }) => (focused = target === element ? null : target), { signal });
  // Whether the mark was left or taken away shows once this is over.
  element.addEventListener("focusout", () => queueMicrotask(() => element.contains(focused) && (focused = null)), { signal });
  const redrawn = new MutationObserver(() => {
    if (!focused || element.contains(focused)) return;
    const address = focused.getAttribute("href");
    const same = [...element.querySelectorAll("a")].find((mark) => mark.getAttribute("href") === address);
    focused = null;
    if (document.activeElement === document.body) (same ?? element).focus({ preventScroll: true });
  });
  redrawn.observe(element, { childList: true });

  return {
    destroy() {
      stopped.abort();
      redrawn.disconnect();
      line.remove();
    },
  };
}
