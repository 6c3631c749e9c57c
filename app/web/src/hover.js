// Shows the values under the pointer on the charts that the server draws as HTML (crates/charts/src/inline), and shares the cursor with
// all other charts. It needs no chart library.

import { listen, tell } from "./cursor.js";
import { formatTime } from "./units.js";

const CHARTS = "[data-range]";
/** A marker is named within this distance of the cursor. */
const NEAR_PX = 8;
const MAX_ROWS = 8;
const TOOLTIP_OFFSET_PX = 10;

/**
 * @typedef {{ name: string, value: string, colour?: string }} Row
 * @typedef {{ at: number, rows: Row[] }} Reading
 */

/**
 * @param {HTMLElement} element contains the charts, which may be replaced
 * @returns {{ destroy(): void }}
 */
export function enhance(element) {
  const stopped = new AbortController();
  const { signal } = stopped;
  const [line, tooltip] = ["chart-cursor", "chart-tooltip"].map((className) => Object.assign(document.createElement("div"), { className }));
  /** @type {number | undefined} */
  let current;
  let isExpanded = false;
  const findChart = () => /** @type {HTMLElement | null} */ (element.querySelector(CHARTS));

  function prepare() {
    const chart = findChart();
    if (chart?.dataset.values) Object.assign(chart, { tabIndex: 0, role: "application", ariaLabel: "Chart. Arrow keys go from point to point." });
    element.querySelector("details")?.toggleAttribute("open", isExpanded);
  }

  function hide() {
    current = undefined;
    line.remove();
    tooltip.remove();
  }

  /**
   * @param {number | null} at
   * @param {boolean} isOwn whether the user is on this chart. Only that one names markers, and speaks to screen readers
   * @param {Element | null} [lane] the lane under the pointer
   */
  function show(at, isOwn, lane) {
    const chart = findChart();
    const axis = chart && readAxis(chart);
    if (!chart || !axis || at === null || at < axis.start || at > axis.end) return hide();
    const reading = chart.dataset.values === undefined ? readLane(lane, axis, at) : readValues(chart, axis, at);
    if (isOwn) reading.rows.unshift(...listNearMarkers(chart, axis.toPixel(at)));
    tooltip.role = isOwn ? "status" : null;
    current = reading.at;
    const box = chart.getBoundingClientRect();
    const x = axis.toPixel(reading.at) - box.left;
    const last = [...chart.querySelectorAll(".lane-plot")].findLast((plot) => plot.checkVisibility());
    const top = last ? axis.box.top - box.top : 18;
    const height = last ? last.getBoundingClientRect().bottom - axis.box.top : axis.box.height - 38;
    Object.assign(line.style, { left: `${x}px`, top: `${top}px`, height: `${height}px` });
    chart.append(line);
    if (reading.rows.length === 0) return tooltip.remove();
    fillTooltip(tooltip, reading, axis);
    chart.append(tooltip);
    // On the wider side of the cursor, which it must not cover.
    const isRight = x < box.width / 2;
    tooltip.style.maxWidth = `${(isRight ? box.width - x : x) - TOOLTIP_OFFSET_PX}px`;
    const left = isRight ? x + TOOLTIP_OFFSET_PX : x - TOOLTIP_OFFSET_PX - tooltip.offsetWidth;
    Object.assign(tooltip.style, { left: `${left}px`, top: `${lane ? lane.getBoundingClientRect().bottom - box.top : top}px` });
  }

  /** @param {PointerEvent} event */
  function follow({ target, clientX }) {
    const chart = findChart();
    const axis = chart?.contains(/** @type {Node} */ (target)) ? readAxis(chart) : undefined;
    const lane = /** @type {Element} */ (target).closest("[data-counts]");
    show(axis ? axis.toTime(clientX) : null, true, lane);
    tell(element, current ?? null);
  }

  function leave() {
    hide();
    tell(element, null);
  }

  /** @param {KeyboardEvent} event */
  function step(event) {
    const chart = findChart();
    if (event.target !== chart || !chart || event.altKey || event.ctrlKey || event.metaKey) return;
    const times = listSamples(chart).map(({ at }) => at);
    const index = times.indexOf(current ?? Number.NaN);
    /** @type {Record<string, number>} */
    const targets = { ArrowRight: index + 1, ArrowLeft: index < 0 ? times.length : index - 1, Home: 0, End: times.length };
    if (event.key === "Escape") return leave();
    if (!(event.key in targets)) return;
    event.preventDefault();
    show(times[Math.max(0, Math.min(times.length - 1, targets[event.key]))], true);
    tell(element, current ?? null);
  }

  for (const type of /** @type {const} */ (["pointermove", "pointerdown"])) element.addEventListener(type, follow, { signal });
  // A tap ends with this event too, and its values must stay.
  element.addEventListener("pointerleave", ({ pointerType }) => pointerType === "touch" || leave(), { signal });
  element.addEventListener("focusout", ({ target }) => target === findChart() && leave(), { signal });
  element.addEventListener("keydown", step, { signal });
  element.addEventListener("toggle", ({ target }) => (isExpanded = /** @type {HTMLDetailsElement} */ (target).open), { signal, capture: true });
  listen(element, (at) => show(at, false), signal);
  const replaced = new MutationObserver(prepare);
  replaced.observe(element, { childList: true });
  prepare();
  return {
    destroy() {
      stopped.abort();
      replaced.disconnect();
      hide();
    },
  };
}

/** @param {HTMLElement} chart */
function readAxis(chart) {
  const [start, end] = (chart.dataset.range ?? "").split(" ").map(Number);
  const box = chart.querySelector("svg[role=img]")?.getBoundingClientRect();
  if (!box?.width) return undefined;
  return {
    start,
    end,
    box,
    /** @param {number} at */
    toPixel: (at) => box.left + ((at - start) / (end - start)) * box.width,
    /** @param {number} x */
    toTime: (x) => Math.round(start + ((x - box.left) / box.width) * (end - start)),
  };
}

/** @typedef {NonNullable<ReturnType<typeof readAxis>>} Axis */

/** @param {HTMLElement} chart */
function listSamples(chart) {
  const start = Number.parseInt(chart.dataset.range ?? "", 10);
  const rows = (chart.dataset.values ?? "").split(";").filter(Boolean);
  return rows.map((row) => row.split("|")).map(([secs, ...values]) => ({ at: start + Math.round(1000 * Number(secs)), values }));
}

/**
 * The sample nearest to a time.
 * @param {HTMLElement} chart
 * @param {Axis} axis
 * @param {number} at
 * @returns {Reading}
 */
function readValues(chart, axis, at) {
  const samples = listSamples(chart);
  const distances = samples.slice(1).map((sample, index) => sample.at - samples[index].at);
  const step = distances.sort((one, other) => one - other)[distances.length >> 1] ?? 0;
  const [nearest] = samples.sort((one, other) => Math.abs(one.at - at) - Math.abs(other.at - at));
  const isNear = nearest && (Math.abs(nearest.at - at) <= step || Math.abs(axis.toPixel(nearest.at) - axis.toPixel(at)) <= NEAR_PX);
  const lines = [.../** @type {NodeListOf<SVGElement>} */ (chart.querySelectorAll("[data-name]"))].map((group, index) => ({
    name: group.dataset.name ?? "",
    colour: group.style.getPropertyValue("--fill"),
    value: (isNear && nearest.values[index]) || "",
  }));
  // Before and after an action, one series is two lines.
  const rows = lines.filter(({ name, value }, index) => value || lines.every((other, at) => other.name !== name || (!other.value && at >= index)));
  return { at: isNear ? nearest.at : at, rows: rows.map((row) => ({ ...row, value: row.value || "No data" })) };
}

/**
 * @param {HTMLElement} chart
 * @param {number} x
 * @returns {Row[]}
 */
function listNearMarkers(chart, x) {
  const markers = [...chart.querySelectorAll("[data-marker]")].filter((marker) => Math.abs(marker.getBoundingClientRect().left - x) <= NEAR_PX);
  return markers.map((marker) => ({ name: marker.getAttribute("data-marker") ?? "", value: "" }));
}

/**
 * @param {Element | null | undefined} lane
 * @param {Axis} axis
 * @param {number} at
 * @returns {Reading}
 */
function readLane(lane, axis, at) {
  if (!lane) return { at, rows: [] };
  const percent = ((at - axis.start) / (axis.end - axis.start)) * 100;
  const steps = (lane.getAttribute("data-counts") ?? "").split(";").map((step) => step.split("|"));
  const value = steps.find(([from, to]) => Number(from) <= percent && percent < Number(to))?.[2] ?? "No data";
  return { at, rows: [{ name: lane.previousElementSibling?.textContent ?? "", value }] };
}

/**
 * @param {HTMLElement} tooltip
 * @param {Reading} reading
 * @param {{ start: number, end: number }} axis
 */
function fillTooltip(tooltip, { at, rows }, { start, end }) {
  /** @type {(tag: string, className: string, textContent?: string) => HTMLElement} */
  const create = (tag, className, textContent = "") => Object.assign(document.createElement(tag), { className, textContent });
  const items = rows.slice(0, MAX_ROWS).map(({ name, value, colour }) => {
    const item = create("p", "");
    if (colour) item.appendChild(create("span", "swatch")).style.setProperty("--fill", colour);
    item.append(create("span", value ? "truncate" : "", name), " ", create("b", "", value));
    return item;
  });
  const more = rows.length > MAX_ROWS ? [create("p", "meta", `${rows.length - MAX_ROWS} more`)] : [];
  tooltip.replaceChildren(create("p", "meta", `${formatTime(at, start, end)} UTC`), ...items, ...more);
}
