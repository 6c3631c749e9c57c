// A chart's legend and caption as HTML, which wraps on narrow screens and works by keyboard.

import { HIDDEN_EVENT } from "./chart-view.js";
import { describeMarker, listMarkers, readDisplayName } from "./labels.js";
import { formatValue } from "./units.js";

const COLOURS = 10;
const PEER_COLOUR = "var(--series-peer)";

/**
 * @typedef {{ name: string, displayName?: string, isOutlier?: boolean, data?: [number, number | null][], itemStyle?: { color?: string }, lineStyle?: { type?: string | number[] }, markArea?: { data: Band[] } }} Series
 * @typedef {{ name?: string, itemStyle?: { color?: string } }[]} Band
 * @typedef {{ xAxis: { name?: string, type?: string }, lanes?: boolean, unit?: string, grid?: object, legend?: object, series: Series[] }} Option
 */

/**
 * Whether a series is hidden, for each query of a stream's page. A zoom replaces the chart with that of a new result.
 * @type {Map<string, (name: string) => boolean>}
 */
const hiddenByQuery = new Map();

/** @param {Option} option */
export function readCaption({ xAxis, series }) {
  // A narrow gap has no room for its label.
  const gaps = (series[0]?.markArea?.data ?? []).filter(([start]) => start.name && start.itemStyle?.color === "hatch");
  const names = [...new Set(gaps.map(([start]) => start.name))].join(" or ");
  return xAxis.name && names ? `${xAxis.name}; hatched: ${names}` : (xAxis.name ?? "");
}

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
 * One entry per name, with the outliers first; none if the option has no legend.
 * @param {Option} option
 */
export function listLegendEntries(option) {
  const named = new Map(option.legend ? option.series.map((series) => [series.name, series]) : []);
  const ordered = [...named.values()].sort((one, other) => Number(other.isOutlier ?? false) - Number(one.isOutlier ?? false));
  return ordered.map((series) => {
    const { name, itemStyle, lineStyle } = series;
    const dashes = lineStyle?.type ?? [];
    return { name, displayName: readDisplayName(series), colour: itemStyle?.color ?? "currentColor", dashes: Array.isArray(dashes) ? dashes : [4, 2] };
  });
}

/**
 * Empty if the series of this name have no values.
 * @param {Option} option
 * @param {string} name
 */
function describeMaximum(option, name) {
  const values = option.series.flatMap((series) => (series.name === name && series.data) || []).flatMap(([, value]) => value ?? []);
  return values.length > 0 ? `max ${formatValue(values.reduce((most, value) => Math.max(most, value)), option.unit)}` : "";
}

/**
 * Builds a list of buttons. Each highlights a series while it is pointed at, and isolates it when pressed. Pressing it again
 * shows all series. With Shift, Ctrl or Cmd, it hides or shows its own series alone.
 * @param {import("echarts/core").ECharts} chart
 * @param {HTMLElement} host
 * @param {Option} option
 */
export function createLegend(chart, host, option) {
  const list = Object.assign(document.createElement("ul"), { className: "legend" });
  const entries = listLegendEntries(option);
  const coloured = entries.filter(({ colour }) => colour.startsWith("var(--series") && colour !== PEER_COLOUR);
  for (const element of [host, list]) element.classList.toggle("solid-lines", coloured.length <= COLOURS);
  /** @param {string} [name] */
  function highlight(name) {
    chart.setOption({ series: option.series.map((series) => ({ lineStyle: { opacity: name === undefined || series.name === name ? 1 : 0.15 } })) });
  }
  const names = entries.map(({ name }) => name);
  /** @type {string[]} */
  let hidden = [];
  /** @param {string[]} chosen */
  function hide(chosen) {
    hidden = chosen.length < names.length ? chosen : [];
    for (const [index, button] of [...list.querySelectorAll("button")].entries()) button.ariaPressed = String(!hidden.includes(names[index]));
    chart.setOption({ legend: { selected: Object.fromEntries(entries.map(({ name, displayName }) => [displayName, !hidden.includes(name)])) } });
    highlight();
    host.dispatchEvent(new CustomEvent(HIDDEN_EVENT, { detail: hidden }));
  }
  const query = host.closest("[data-query]")?.getAttribute("data-query");
  const key = `${location.pathname} ${query}`;
  /** @param {(name: string) => boolean} isHidden */
  function choose(isHidden) {
    if (query) hiddenByQuery.set(key, isHidden);
    hide(names.filter(isHidden));
  }
  const recalled = names.filter((name) => hiddenByQuery.get(key)?.(name));
  // By then the chart has all its listeners.
  if (recalled.length > 0) queueMicrotask(() => hide(recalled));
  for (const { name, displayName, colour, dashes } of entries) {
    const button = Object.assign(document.createElement("button"), { type: "button", title: displayName, ariaPressed: "true" });
    button.innerHTML = '<svg width="24" height="3" aria-hidden="true"><path d="M0 1.5H24" stroke-width="3"/></svg>';
    const swatch = button.querySelector("path");
    swatch?.setAttribute("stroke", colour);
    swatch?.setAttribute("stroke-dasharray", dashes.join(" "));
    button.append(Object.assign(document.createElement("span"), { className: "truncate", textContent: displayName }));
    const maximum = describeMaximum(option, name);
    if (maximum) button.append(Object.assign(document.createElement("small"), { textContent: maximum }));
    button.addEventListener("click", ({ shiftKey, ctrlKey, metaKey }) => {
      const isShown = !hidden.includes(name);
      const isIsolated = isShown && hidden.length === names.length - 1;
      const toggled = isShown ? [...hidden, name] : hidden.filter((other) => other !== name);
      if (shiftKey || ctrlKey || metaKey) choose((other) => toggled.includes(other));
      else choose((other) => !isIsolated && other !== name);
    });
    for (const type of ["pointerenter", "focus"]) button.addEventListener(type, () => highlight(button.ariaPressed === "true" ? name : undefined));
    for (const type of ["pointerleave", "blur"]) button.addEventListener(type, () => highlight());
    list.appendChild(document.createElement("li")).append(button);
  }
  // A lead quotes the worst value of its series, whereas the headline of its result gives the level that lasted.
  const isAlone = entries.length === 0 && option.series.length === 1 && option.xAxis.type === "time" && !option.lanes;
  const maximum = isAlone && describeMaximum(option, option.series[0].name);
  if (maximum) list.append(Object.assign(document.createElement("li"), { textContent: maximum }));
  return list;
}

/**
 * Lists the markers in full, since their labels may be shortened or shared. Empty without markers.
 * @param {import("./labels.js").Option} option
 */
export function createMarkerKey(option) {
  const items = listMarkers(option).map((marker) => Object.assign(document.createElement("li"), { textContent: describeMarker(marker, option) }));
  const key = Object.assign(document.createElement("details"), { className: "marker-key meta" });
  key.append(Object.assign(document.createElement("summary"), { textContent: `Markers (${items.length})` }));
  key.appendChild(document.createElement("ul")).append(...items);
  return items.length > 0 ? [key] : [];
}
