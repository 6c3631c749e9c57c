// Finds what makes a page look unfinished: empty states, errors and text that its box cuts off.

/**
 * Runs in a page. Lists its visible empty states, errors and checks without data, and the phrases that mean that it has nothing to show.
 * @returns {string[]}
 */
export function findGaps() {
  const NOTHING_TO_SHOW = /(?<![\d,.])0\shits|was not recorded|Could not load|Overdue|Loading…/gi;
  const quote = (element) => element.innerText.replaceAll(/\s+/g, " ").trim().slice(0, 100);
  const listShown = (selector) => [...document.querySelectorAll(selector)].filter((element) => element.checkVisibility() && quote(element));
  const undecided = listShown(".status, .badge").filter((label) => quote(label) === "Not enough data");
  const phrases = new Set(document.body.innerText.match(NOTHING_TO_SHOW));
  return [
    ...listShown(".empty").map((element) => `empty state: ${quote(element)}`),
    ...listShown("[role=alert], .form-error").map((element) => `error: ${quote(element)}`),
    ...undecided.map((label) => `undecided: ${quote(label.closest("tr, li") ?? label)}`),
    ...[...phrases].map((phrase) => `says "${phrase}"`),
  ];
}

/**
 * Runs in a page. Lists the texts that an ancestor cuts off, with or without an ellipsis. What a reader can scroll to is not cut off.
 * @returns {string[]}
 */
export function findClippedText() {
  const SLACK_PX = 1;
  const AXES = [
    { overflow: "overflowX", start: "left", end: "right" },
    { overflow: "overflowY", start: "top", end: "bottom" },
  ];

  function isClipped(element, box, { overflow, start, end }) {
    for (let ancestor = element; ancestor !== document.documentElement; ancestor = ancestor.parentElement) {
      const style = getComputedStyle(ancestor);
      if (["auto", "scroll"].includes(style[overflow])) return false;
      if (style[overflow] === "visible" || ["inline", "contents"].includes(style.display)) continue;
      // This hides text that is only for screen readers.
      if (style.clipPath === "inset(50%)") return false;
      const frame = ancestor.getBoundingClientRect();
      if (Math.max(frame[start] - box[start], box[end] - frame[end]) > SLACK_PX) return true;
    }
    return false;
  }

  const clipped = new Set();
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const [node, parent] = [walker.currentNode, walker.currentNode.parentElement];
    // `findTextFaults` checks the text of charts. In a flame graph, the width of a box is its value, and a tooltip has its text.
    if (!node.data.trim() || parent.closest("svg, .flame-graph") || !parent.checkVisibility({ visibilityProperty: true })) continue;
    // A mark of the time axis has only the room up to the next one, and a tooltip has its text.
    if (parent.matches("[title] > .axis-label")) continue;
    // A stream's record gives each query one line, with a tooltip and a link to the whole.
    if (parent.matches(".record-source code[title]")) continue;
    // The label of a short period wraps wholly out of view, so that no part of a number shows.
    if (parent.matches(".axis-period > b") && parent.offsetTop >= parent.parentElement.clientHeight) continue;
    const range = document.createRange();
    range.selectNode(node);
    const { left, right, top, bottom } = range.getBoundingClientRect();
    // A line's box is taller than its letters.
    const leading = 0.15 * parseFloat(getComputedStyle(parent).fontSize);
    const box = { left, right, top: top + leading, bottom: bottom - leading };
    if (right > left && AXES.some((axis) => isClipped(parent, box, axis))) clipped.add(`clipped: ${node.data.trim().slice(0, 100)}`);
  }
  return [...clipped];
}
