// Keeps the zoom of each chart in the browser's history, so that Back undoes a drag.

/** @typedef {{ start: number, end: number }} Zoom in percent of the axis */

/**
 * @param {HTMLElement} element a chart
 * @returns {Zoom | undefined} its zoom in the current entry
 */
export const recallZoom = (element) => history.state?.zooms?.[element.dataset.spec ?? ""];

/**
 * @param {HTMLElement} element
 * @param {Zoom} zoom
 */
const withZoom = (element, { start, end }) => ({ ...history.state, zooms: { ...history.state?.zooms, [element.dataset.spec ?? ""]: { start, end } } });

/**
 * Updates the current entry, if it has the chart, after a zoom that Back need not undo.
 * @param {HTMLElement} element
 * @param {Zoom} zoom
 */
export function updateZoom(element, zoom) {
  if (recallZoom(element)) history.replaceState(withZoom(element, zoom), "");
}

/**
 * Adds an entry for a finished drag. The query editor hears of it first: see app/src/features/query/rerun.rs.
 * @param {HTMLElement} element
 * @param {Zoom} before
 * @param {Zoom} after
 */
export function recordDrag(element, before, after) {
  history.replaceState(withZoom(element, before), "");
  element.dispatchEvent(new Event("inquest:drag", { bubbles: true }));
  history.pushState(withZoom(element, after), "");
}
