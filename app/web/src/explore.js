// Asks a drawn chart, by pointer and by keys: from point to point, nearer and further, and one time on all charts of a page.
//
// What the cursor stands on is said in words below the chart; the numbers are those of the option, none is computed here.

import { DataZoomInsideComponent } from "echarts/components";
import { use } from "echarts/core";
import { HIDDEN_EVENT } from "./chart-view.js";
import * as cursor from "./cursor.js";
import { withDefaults } from "./echarts.js";
import { readDisplayName } from "./labels.js";
import { createLegend, createMarkerKey, readCaption } from "./legend.js";
import { onDrag, rememberRange } from "./range.js";
import { formatValue } from "./units.js";
import { recallZoom, recordDrag, updateZoom } from "./zoom-history.js";

use([DataZoomInsideComponent]);

const isOverTime = (option) => [option.xAxis].flat().length === 1 && [option.xAxis].flat()[0]?.type === "time";

const zoom = { type: "inside", zoomOnMouseWheel: "shift", moveOnMouseMove: "shift", preventDefaultMouseMove: false, minValueSpan: 10_000 };

/** How long a zoom stays until the chart is drawn anew for it, in milliseconds: a step of zooming waits for nobody. */
const stays = 300;

/** Takes the cursor's line and its tooltip away. */
const leave = { type: "updateAxisPointer", currTrigger: "leave" };

/** Lets the axis of time be zoomed: with the shift key the wheel belongs to the chart, else to the page. An axis of values fits the points in sight. */
export const zoomable = (option) =>
  isOverTime(option) ? { ...option, dataZoom: [{ ...zoom, filterMode: option.lanes ? "none" : "filter" }] } : option;

/**
 * @param {HTMLElement} element the chart as the page has it
 * @param {HTMLElement} host the element that ECharts draws in
 * @param {import("echarts/core").ECharts} chart
 * @param {object} option what is drawn
 * @returns {{ destroy(): void }}
 */
export function explore(element, host, chart, option) {
  const stopped = new AbortController();
  const { signal } = stopped;
  const overTime = isOverTime(option);
  let lines = readLines(option);
  const small = element.classList.contains("small");
  const [{ min, max }] = [option.xAxis].flat();
  const whole = { start: 0, end: 100 };
  const least = (zoom.minValueSpan / (max - min)) * 100;
  let line = 0;
  let place = -1;
  let shown = whole;

  // A picture has no parts; this has.
  const name = element.getAttribute("aria-label") ?? "Chart";
  element.removeAttribute("role");
  element.removeAttribute("aria-label");
  host.tabIndex = 0;
  host.setAttribute("role", "application");
  host.setAttribute("aria-roledescription", "chart");
  host.setAttribute("aria-label", `${name} Arrow keys go from point to point.`);

  const below = document.createElement("div");
  below.className = "chart-below";
  const said = document.createElement("p");
  said.setAttribute("role", "status");
  said.className = small ? "sr-only" : "meta";
  const tools = document.createElement("p");
  tools.className = "chart-zoom";
  const caption = Object.assign(document.createElement("p"), { className: "meta grow", textContent: readCaption(option) });
  if (!small) below.append(createLegend(chart, host, option), caption, tools);
  if (!small) below.append(...createMarkerKey(option));
  below.append(said);
  element.after(below);

  const button = (words, label, act) => {
    const made = Object.assign(document.createElement("button"), { type: "button", textContent: words, className: "button quiet" });
    if (label) made.setAttribute("aria-label", label);
    made.addEventListener("click", act, { signal });
    return tools.appendChild(made);
  };
  if (overTime && !small) {
    // The card of a result zooms from its menu.
    const card = element.closest(".charted")?.closest(".result-card");
    for (const [words, label, event, times] of [["+", "Zoom in", "inquest:zoom-in", 0.5], ["\u2212", "Zoom out", "inquest:zoom-out", 2]]) {
      if (card) card.addEventListener(event, () => turn(times), { signal });
      else button(words, label, () => turn(times));
    }
    const reset = button("Reset zoom", "", () => {
      host.focus();
      select(whole);
    });
    reset.hidden = true;
    chart.on("datazoom", ({ batch, start, end }) => {
      const part = batch?.[0] ?? { start, end };
      reset.hidden = part.end - part.start >= 100;
    });
  }

  function isZoomed() {
    return shown.end - shown.start < 100;
  }
  /** The address of the chart as near as it is zoomed. */
  function zoomed() {
    const address = new URL(element.dataset.spec, location.href);
    if (isZoomed()) {
      const time = (part) => Math.round(min + ((max - min) * part) / 100);
      address.searchParams.set("from", time(shown.start));
      address.searchParams.set("to", time(shown.end));
    }
    return address;
  }

  /** @param {URL} url a download, which is limited to the zoomed range if it is this chart's */
  function applyZoom(url) {
    const own = zoomed();
    const isSame = ["part", "series"].every((key) => own.searchParams.get(key) === url.searchParams.get(key));
    if (!isZoomed() || !isSame || url.pathname !== own.pathname.replace(/json$/, "svg")) return;
    for (const key of ["from", "to"]) url.searchParams.set(key, own.searchParams.get(key));
  }
  document.addEventListener("inquest:export", ({ detail }) => applyZoom(detail), { signal });

  /** @param {{ start: number, end: number }} part percentages of the window, to show and to use for the next query */
  function select(part) {
    show(part);
    rememberRange(...[shown.start, shown.end].map((percent) => min + ((max - min) * percent) / 100));
  }

  let staying;
  let drawn = option;
  /** Draws what is in sight with the points that there was no room for in the whole window. If they do not come, all stays as it is. */
  async function sharpen() {
    const from = shown;
    try {
      const near = isZoomed() ? await (await fetch(zoomed(), { headers: { accept: "application/json" }, signal })).json() : option;
      if (signal.aborted || from !== shown || near === drawn) return;
      const at = lines[line]?.points[place]?.at;
      drawn = near;
      lines = readLines(near);
      if (place >= 0) place = nearest(line, at);
      caption.textContent = readCaption(near);
      chart.setOption({ series: withDefaults(near).series });
    } catch {
      // Nothing was promised.
    }
  }

  function show({ start, end }) {
    const length = Math.min(100, Math.max(end - start, least));
    const from = Math.max(0, Math.min(start, 100 - length));
    shown = { start: from, end: from + length };
    chart.dispatchAction({ type: "dataZoom", ...shown });
  }
  const middle = () => {
    const at = lines[line]?.points[place]?.at;
    const about = ((at - min) / (max - min)) * 100;
    return Number.isFinite(about) ? about : (shown.start + shown.end) / 2;
  };
  function turn(times) {
    const half = ((shown.end - shown.start) * times) / 2;
    const about = middle();
    show({ start: about - half, end: about + half });
  }
  const pan = (part) => {
    const by = (shown.end - shown.start) * part;
    show({ start: shown.start + by, end: shown.end + by });
  };

  /** Puts the cursor on a point, says what it is, and brings it into view. */
  function stand(onLine, onPlace) {
    const points = lines[onLine]?.points ?? [];
    if (points.length === 0) return;
    [line, place] = [onLine, Math.max(0, Math.min(onPlace, points.length - 1))];
    const { at, value } = points[place];
    const about = overTime ? middle() : 50;
    if (about < shown.start || about > shown.end) pan((about - (shown.start + shown.end) / 2) / (shown.end - shown.start));
    said.textContent = `${[overTime ? clock(at) : at, lines[line].displayName].filter(Boolean).join(", ")}: ${formatValue(value, option.unit)}`;
    chart.dispatchAction({ type: "showTip", seriesIndex: line, dataIndex: place });
    if (overTime) tell(at);
  }
  /** The point of a line that is nearest in time: to the cursor, unless another time is given. */
  const nearest = (onLine, at = lines[line]?.points[place]?.at) => {
    const points = lines[onLine]?.points ?? [];
    if (!overTime || at === undefined) return place;
    return points.reduce((best, point, index) => (Math.abs(point.at - at) < Math.abs(points[best].at - at) ? index : best), 0);
  };
  const hide = () => {
    chart.dispatchAction(leave);
    said.textContent = "";
    tell(null);
  };

  let hiddenNames = [];
  /** The positions of the lines that the legend has not hidden. */
  const listVisible = () => [...lines.keys()].filter((index) => !hiddenNames.includes(lines[index].name));
  const moveTo = (onLine) => onLine !== undefined && stand(onLine, nearest(onLine));
  host.addEventListener(HIDDEN_EVENT, ({ detail }) => {
    hiddenNames = detail;
    if (!listVisible().includes(line)) [line, place] = [listVisible()[0], -1];
  });

  const keys = {
    ArrowRight: () => stand(line, place + 1),
    ArrowLeft: () => stand(line, place - 1),
    ArrowDown: () => moveTo(listVisible().find((index) => index > line)),
    ArrowUp: () => moveTo(listVisible().findLast((index) => index < line)),
    Home: () => stand(line, 0),
    End: () => stand(line, Number.POSITIVE_INFINITY),
    "+": () => overTime && turn(0.5),
    "=": () => overTime && turn(0.5),
    "-": () => overTime && turn(2),
    0: () => overTime && show(whole),
    Escape: hide,
    Enter: () => place >= 0 && mark(),
  };
  host.addEventListener(
    "keydown",
    (event) => {
      if (event.ctrlKey || event.metaKey || event.altKey) return;
      const shifted = { ArrowRight: () => pan(0.25), ArrowLeft: () => pan(-0.25), Enter: () => place >= 0 && startSpan() };
      const act = event.shiftKey && overTime ? shifted[event.key] : undefined;
      const key = act ?? keys[event.key];
      if (!key) return;
      event.preventDefault();
      event.stopPropagation();
      key();
    },
    { signal },
  );

  host.addEventListener("blur", hide, { signal });
  host.addEventListener(
    "dblclick",
    ({ clientX, clientY }) => {
      const { left, top } = host.getBoundingClientRect();
      const pixel = [clientX - left, clientY - top];
      if (!overTime || !chart.containPixel("grid", pixel)) return;
      const [at, value] = chart.convertFromPixel({ gridIndex: 0 }, pixel);
      const off = ([onLine, onPlace]) => Math.abs((lines[onLine].points[onPlace]?.value ?? Number.POSITIVE_INFINITY) - value);
      const points = listVisible().map((onLine) => [onLine, nearest(onLine, at)]);
      // In lanes, the value is the position of the lane.
      stand(...((option.lanes && points[value]) || points.reduce((best, point) => (off(point) < off(best) ? point : best))));
      mark();
    },
    { signal },
  );

  let spanStart;
  function startSpan() {
    spanStart = lines[line].points[place].at;
    said.textContent = `Span starts at ${clock(spanStart)}. Press Enter at its end.`;
  }

  /** Opens the dialog that adds the current point, or the span up to it, to the timeline. */
  function mark() {
    const { pathname, searchParams } = zoomed();
    const item = searchParams.get("over") ?? pathname.split("/").at(-2);
    if (!overTime || !("markable" in element.dataset) || !item.startsWith("E-")) return;
    const { name: series, displayName, points } = lines[line];
    const times = [...new Set([spanStart ?? points[place].at, points[place].at])];
    const [time, until = ""] = times.map((at) => new Date(at).toISOString().replace(".000Z", "Z")).sort();
    const fields = { item, time, until, series, text: `${displayName}: ${formatValue(points[place].value, option.unit)}` };
    const link = below.appendChild(document.createElement("a"));
    link.href = Object.entries(fields).reduce((url, [key, value]) => `${url}&${key}=${encodeURIComponent(value)}`, "?dialog=mark-time");
    link.click();
    link.remove();
    spanStart = undefined;
  }

  // One time on all charts.
  let told = null;
  function tell(at) {
    if (told === at) return;
    told = at;
    cursor.tell(chart, at);
  }
  if (overTime) {
    const toPercent = (x) => Math.max(0, Math.min(100, ((chart.convertFromPixel({ xAxisIndex: 0 }, x) - min) / (max - min)) * 100));
    const finishDrag = (left, right) => {
      const before = shown;
      select({ start: toPercent(left), end: toPercent(right) });
      recordDrag(element, before, shown);
    };
    if (!small) onDrag(host, finishDrag, signal);
    // ECharts takes the wheel before it asks for the shift key: without it the page scrolls.
    host.addEventListener("wheel", (event) => event.shiftKey || event.stopPropagation(), { capture: true, signal });
    // Told by the event: asking the chart for its option would copy every point of it.
    chart.on("datazoom", ({ batch, start, end }) => {
      shown = batch?.[0] ?? { start, end };
      clearTimeout(staying);
      staying = setTimeout(() => {
        updateZoom(element, shown);
        if (option.thinned) sharpen();
      }, stays);
    });
    const recall = () => recallZoom(element) && show(recallZoom(element));
    addEventListener("popstate", recall, { signal });
    recall();
    chart.on("updateAxisPointer", ({ axesInfo }) => {
      // Only the chart under the pointer tells; the others are told.
      if (host.matches(":hover") && axesInfo?.[0]) tell(axesInfo[0].value);
    });
    chart.getZr().on("globalout", () => tell(null));
    cursor.listen(
      chart,
      (at) => {
        told = at;
        const x = at === null ? Number.NaN : chart.convertToPixel({ xAxisIndex: 0 }, at);
        const y = chart.getHeight() / 2;
        const isInside = Number.isFinite(x) && chart.containPixel("grid", [x, y]);
        chart.dispatchAction(leave);
        // The line alone: tooltips on all charts would cover them.
        if (isInside) chart.dispatchAction({ type: "updateAxisPointer", x, y, tooltipOption: { showContent: false } });
      },
      signal,
    );
  }

  return {
    destroy() {
      stopped.abort();
      clearTimeout(staying);
      below.remove();
      element.setAttribute("role", "img");
      element.setAttribute("aria-label", name);
    },
  };
}

/** The lines or bars of an option: name, and points with their time or category and their value. */
function readLines(option) {
  const categories = [option.yAxis, option.xAxis].flat().find((axis) => axis?.type === "category")?.data ?? [];
  return [option.series ?? []].flat().map(({ name, displayName, data = [] }) => ({
    name,
    displayName: readDisplayName({ name, displayName }),
    points: data.map((point, index) => {
      const value = point !== null && typeof point === "object" && !Array.isArray(point) ? point.value : point;
      return Array.isArray(value) ? { at: value[0], value: value[1] } : { at: categories[index], value };
    }),
  }));
}

const clock = (at) => `${new Date(at).toISOString().slice(0, 19).replace("T", " ")} UTC`;
