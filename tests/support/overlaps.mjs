// Finds the labels that cover each other on the time axis and in the leads of an overview.

/** Runs in the page. */
function findOverlaps(elements) {
  const labels = elements.filter((label) => label.checkVisibility()).map((label) => ({ text: label.textContent, box: label.getBoundingClientRect() }));
  const intersect = (one, other) => one.left < other.right && other.left < one.right && one.top < other.bottom && other.top < one.bottom;
  const listCovered = (one, index) => labels.slice(0, index).filter((other) => intersect(one.box, other.box));
  return labels.flatMap((one, index) => listCovered(one, index).map((other) => [one.text, other.text]));
}

/**
 * @param {import("playwright-core").Page} page
 * @returns {Promise<string[][]>} The texts of each pair.
 */
export function listOverlaps(page) {
  const labels = "svg text, .episode-strip > p > span, .axis-metric small, .axis-label, .axis-count, .axis-onset > span, .axis-ticks span";
  return page.locator(".overview-axis, .overview-leads").locator(labels).evaluateAll(findOverlaps);
}
