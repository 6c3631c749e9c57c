// A chart's legend and caption as HTML, which wraps on narrow screens and works by keyboard.

const COLOURS = 10;

/**
 * @typedef {{ name: string, itemStyle?: { color?: string }, lineStyle?: { type?: string | number[] } }} Series
 * @typedef {{ xAxis: { name?: string }, grid?: object, legend?: object, series: Series[] }} Option
 */

/** @param {Option} option */
export const readCaption = (option) => option.xAxis.name ?? "";

/**
 * Removes from the drawing what the page shows as HTML.
 * @param {Option} option
 */
export function withoutCaptions(option) {
  if (!readCaption(option)) return option;
  const grid = { ...[option.grid].flat()[0], bottom: 4 };
  return { ...option, grid, xAxis: { ...option.xAxis, name: "" }, legend: { show: false } };
}

/**
 * Builds a list of buttons, each of which hides or shows a series.
 * @param {import("echarts/core").ECharts} chart
 * @param {HTMLElement} host
 * @param {Option} option
 */
export function createLegend(chart, host, option) {
  const list = Object.assign(document.createElement("ul"), { className: "legend" });
  const named = new Map(option.legend ? option.series.map((series) => [series.name, series]) : []);
  const coloured = [...named.values()].filter((series) => series.itemStyle?.color?.startsWith("var(--series"));
  for (const element of [host, list]) element.classList.toggle("solid-lines", coloured.length <= COLOURS);
  for (const [name, series] of named) {
    const button = Object.assign(document.createElement("button"), { type: "button", title: name, ariaPressed: "true" });
    button.innerHTML = '<svg width="18" height="2" aria-hidden="true"><path d="M0 1H18" stroke-width="2"/></svg>';
    const [swatch, dashes = []] = [button.querySelector("path"), series.lineStyle?.type];
    swatch?.setAttribute("stroke", series.itemStyle?.color ?? "currentColor");
    swatch?.setAttribute("stroke-dasharray", Array.isArray(dashes) ? dashes.join(" ") : "4 2");
    button.append(Object.assign(document.createElement("span"), { className: "truncate", textContent: name }));
    button.addEventListener("click", () => {
      button.ariaPressed = String(button.ariaPressed === "false");
      chart.dispatchAction({ type: "legendToggleSelect", name });
    });
    list.appendChild(document.createElement("li")).append(button);
  }
  return list;
}

/**
 * Hides marker labels that collide on a narrow chart. Actions have priority.
 * @param {HTMLElement} host
 */
export function hideOverlappingMarkers(host) {
  const labels = [...host.querySelectorAll("text")].filter((text) => text.getAttribute("fill") === "var(--text)");
  const measured = labels.map((label) => ({ label, box: label.getBoundingClientRect(), rank: label.textContent?.includes("A-") ? 0 : 1 }));
  /** @type {DOMRect[]} */
  const shown = [];
  for (const { label, box } of measured.sort((one, other) => one.rank - other.rank)) {
    const collides = shown.some((other) => box.left < other.right && other.left < box.right);
    label.setAttribute("visibility", collides ? "hidden" : "visible");
    if (!collides) shown.push(box);
  }
}
