// Keeps the charts of queries that were run together on one time axis: they zoom as one, and their plots have the same edges.

/**
 * @typedef {{ start: number, end: number }} Zoom in percent of the axis
 * @typedef {{ left: number, right: number }} Insets the pixels between a chart's edges and its plot
 * @typedef {{ element: HTMLElement, chart: import("echarts/core").ECharts, insets: Insets }} Member
 * @typedef {{ members: Set<Member>, zoom: Zoom }} Stack
 */

/** @type {WeakMap<Element, Stack>} */
const stacks = new WeakMap();

/**
 * Does nothing unless the chart is over time and within a stack of results.
 * @param {HTMLElement} element
 * @param {import("echarts/core").ECharts} chart
 * @param {{ xAxis?: import("./chart-view.js").Axis | import("./chart-view.js").Axis[] }} option
 * @param {AbortSignal} signal takes the chart out of its stack
 */
export function shareAxis(element, chart, option, signal) {
  const container = element.closest(".results-together");
  const [axis] = [option.xAxis].flat();
  if (!container || axis?.type !== "time") return;
  const stack = stacks.get(container) ?? { members: new Set(), zoom: { start: 0, end: 100 } };
  const member = { element, chart, insets: { left: 0, right: 0 } };
  stacks.set(container, stack);
  stack.members.add(member);
  signal.addEventListener("abort", () => stack.members.delete(member));

  if (stack.zoom.end - stack.zoom.start < 100) chart.dispatchAction({ type: "dataZoom", ...stack.zoom });
  chart.on("datazoom", (event) => {
    const zoom = /** @type {Zoom & { batch?: Zoom[] }} */ (event);
    const { start, end } = zoom.batch?.[0] ?? zoom;
    // The other charts report the zoom that they were given.
    if (start === stack.zoom.start && end === stack.zoom.end) return;
    stack.zoom = { start, end };
    for (const other of stack.members) if (other !== member) other.chart.dispatchAction({ type: "dataZoom", start, end });
  });

  /** @param {number} percent */
  const toPixel = (percent) => Number(chart.convertToPixel({ xAxisIndex: 0 }, axis.min + ((axis.max - axis.min) * percent) / 100));
  const measure = () => {
    member.insets = { left: Math.round(toPixel(stack.zoom.start)), right: Math.round(chart.getWidth() - toPixel(stack.zoom.end)) };
    align([...stack.members]);
  };
  chart.on("finished", measure);
  measure();
}

/**
 * Indents each chart by as much as its labels are narrower than the widest.
 * @param {Member[]} members
 */
function align(members) {
  for (const side of /** @type {const} */ (["left", "right"])) {
    const widest = Math.max(...members.map(({ insets }) => insets[side]));
    for (const { element, insets } of members) element.style.setProperty(`margin-${side}`, `${widest - insets[side]}px`);
  }
}
