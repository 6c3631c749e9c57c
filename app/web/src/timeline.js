// The cursor of a timeline: a line that stands at the time of the charts' cursors, and moves theirs. The drawing itself is not touched: it is
// made anew with each step of zooming.

import { listen, tell } from "./cursor.js";

/**
 * @param {HTMLElement} element the axis. The `data-axis` of its row of times has its range: `from to` in milliseconds since 1970
 * @returns {{ destroy(): void }}
 */
export function enhance(element) {
  const stopped = new AbortController();
  const { signal } = stopped;
  const line = Object.assign(document.createElement("div"), { className: "tl-cursor", hidden: true });
  const words = document.createElement("span");
  line.append(words);
  element.append(line);

  /** The range of the axis, and where its plots stand within the page. */
  const axis = () => {
    const times = element.querySelector("[data-axis]");
    if (!times) return undefined;
    const [from, to] = times.dataset.axis.split(" ").map(Number);
    return { from, to, box: times.getBoundingClientRect() };
  };

  function stand(at) {
    const found = axis();
    line.hidden = at === null || !found || at < found.from || at > found.to;
    if (line.hidden) return;
    const x = found.box.left + ((at - found.from) / (found.to - found.from)) * found.box.width;
    line.style.left = `${x - element.getBoundingClientRect().left}px`;
    // `Thu, 10 Sep 2026 13:18:05 GMT`: a window may be months long.
    const written = new Date(at).toUTCString();
    words.textContent = `${written.slice(5, 11)} ${written.slice(17, 25)}`;
  }

  element.addEventListener(
    "pointermove",
    ({ clientX }) => {
      const found = axis();
      if (!found) return;
      const part = (clientX - found.box.left) / found.box.width;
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

  // A new drawing takes the mark with it that had the focus: unless the page has found that mark again, the axis gets it.
  let focused = null;
  element.addEventListener("focusin", ({ target }) => (focused = target === element ? null : target), { signal });
  // Whether the mark was left or taken away shows once this is over.
  element.addEventListener("focusout", () => queueMicrotask(() => element.contains(focused) && (focused = null)), { signal });
  const redrawn = new MutationObserver(() => {
    if (!focused || element.contains(focused)) return;
    focused = null;
    setTimeout(() => document.activeElement === document.body && element.focus({ preventScroll: true }));
  });
  redrawn.observe(element, { childList: true, subtree: true });

  return {
    destroy() {
      stopped.abort();
      redrawn.disconnect();
      line.remove();
    },
  };
}
