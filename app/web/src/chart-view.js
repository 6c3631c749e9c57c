// Tells the finding form which part of a chart is on the screen. The fields are those of `ProofView` in crates/ledger/src/claim/view.rs.

/** Sent to a chart's host when the legend hides or shows series. Its `detail` lists the stored names of those that are hidden. */
export const HIDDEN_EVENT = "inquest:hidden-series";

/** Bubbles from a chart whose range or series changed. */
export const VIEW_EVENT = "inquest:chart-view";

/**
 * @typedef {{ type?: string, min: number, max: number }} Axis in Unix milliseconds
 * @typedef {{ start: number, end: number, batch?: Zoom[] }} Zoom in percent of the axis
 */

/**
 * Keeps the view of a chart over time in the `data-view` of its element.
 * @param {HTMLElement} element
 * @param {import("echarts/core").ECharts} chart
 * @param {{ xAxis?: Axis | Axis[] }} option
 */
export function publishView(element, chart, option) {
  const [axis] = [option.xAxis].flat();
  if (axis?.type !== "time") return;
  /** @param {number} percent */
  const toSeconds = (percent) => (axis.min + ((axis.max - axis.min) * percent) / 100) / 1000;
  /** @param {Zoom} zoom */
  const toRange = ({ start, end }) => ({ from: Math.floor(toSeconds(start)) * 1e6, to: Math.ceil(toSeconds(end)) * 1e6 });
  const view = {};
  /** @param {object} fields */
  function update(fields) {
    element.dataset.view = JSON.stringify(Object.assign(view, fields));
    element.dispatchEvent(new Event(VIEW_EVENT, { bubbles: true }));
  }
  chart.on("datazoom", (event) => {
    const zoom = /** @type {Zoom} */ (event);
    update(toRange(zoom.batch?.[0] ?? zoom));
  });
  chart.getDom().addEventListener(HIDDEN_EVENT, (event) => update({ hidden_series: /** @type {CustomEvent<string[]>} */ (event).detail }));
  update(toRange({ start: 0, end: 100 }));
}

/**
 * @param {Element} card
 * @param {string} evidence
 * @returns {object} empty unless the card has drawn a chart of that evidence
 */
export function readView(card, evidence) {
  const chart = [...card.querySelectorAll(".chart[data-view]")].find((one) => one.getAttribute("data-spec")?.includes(`/${evidence}/chart.json`));
  return JSON.parse(chart?.getAttribute("data-view") ?? "{}");
}
