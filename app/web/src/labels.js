// Lays out the labels of markers, bands and outliers, and the strips of episodes, for a chart's actual width. ECharts would centre each label on
// its mark, over its neighbours and the axes. crates/charts/src/inline/axis.rs does the same for the charts that the server draws as HTML.

import { format, graphic } from "echarts/core";
import { formatTime } from "./units.js";

/** The plot is divided into columns at least this wide, and the markers in one share a label. */
const MIN_LABEL_PX = 140;
const MARKER_LINE_PX = 14;
const GAP_PX = 10;
/** The height of an episode's strip, and its least width, which keeps ten minutes visible among two weeks. */
const STRIP_PX = 4;
const EPISODE_COLOUR = "var(--danger)";
/** The label of an outlier may cover this share of the plot's width. */
const OUTLIER_LABEL_SHARE = 0.4;
/** About the width of a short label. Lines within such a column count as its neighbours. */
const TRACE_COLUMN_PX = 60;
const SWATCH_PX = 12;
/** A shortened label does not end with one of these. */
const LINKING_WORDS = ["a", "the", "and", "is", "at", "by", "for", "in", "of", "on", "to", "with"];
export const LINE_PX = 18;
/** The reader's font may be wider than the one that the server measures with. */
const FONT_MARGIN = typeof document === "undefined" ? 1.14 : 1;

/**
 * @typedef {{ name?: string, xAxis?: number, yAxis?: number, isChange?: boolean, episode?: number, itemStyle?: { color?: string }, label?: { show?: boolean, formatter?: string } }} Mark
 * @typedef {{ name: string, displayName?: string, isOutlier?: boolean, data?: [number, number | null][], itemStyle?: { color?: string }, markLine?: { data: Mark[] }, markArea?: { data: Mark[][] } }} Series
 * @typedef {{ xAxis?: { type?: string, min?: number, max?: number }, series?: Series[] }} Option
 * @typedef {{ at: number, until: number, text: string, isChange: boolean }} Marker
 * @typedef {{ x: number, y: number, text: string, fill: string, backgroundColor?: string, align?: "right" }} Label
 * @typedef {{ x: number, y: number, width: number, height: number }} Box
 */

/**
 * Without a line height, ECharts takes the width of a Chinese character for it. On a system without such a font, that is the width of
 * the placeholder glyph, so the room that is kept for a text would depend on the installed fonts.
 * @param {number} fontSize in pixels
 */
export const setFont = (fontSize) => ({ fontSize, lineHeight: fontSize });

/**
 * What a series is called on the screen. Stored views and timeline entries use its `name`.
 * @param {{ name: string, displayName?: string }} series
 */
export const readDisplayName = ({ name, displayName }) => displayName ?? name;

/** Measures and draws text in one font. */
export class Typesetter {
  /** @param {string} fontFamily */
  constructor(fontFamily) {
    this.fontFamily = fontFamily;
    this.font = `12px ${fontFamily}`;
  }

  /** @param {string} text */
  measure(text) {
    return format.getTextRect(text, this.font).width * FONT_MARGIN;
  }

  /**
   * @param {string} text
   * @param {number} width
   */
  shorten(text, width) {
    return this.measure(text) <= width ? text : format.truncateText(text, width / FONT_MARGIN, this.font, "…");
  }

  /**
   * Breaks a text and its suffix into lines. Words that do not fit are dropped from the end of the text.
   * @param {string} text
   * @param {string} suffix
   * @param {number} width
   * @param {number} maxLines
   */
  wrap(text, suffix, width, maxLines) {
    const words = text.split(" ");
    for (let count = words.length; count > 0; count -= 1) {
      if (count > 1 && count < words.length && LINKING_WORDS.includes(words[count - 1])) continue;
      const kept = count < words.length ? words.slice(0, count).join(" ").replace(/[,:;]*$/, "…") : text;
      /** @type {string[]} */
      const lines = [];
      for (const word of `${kept}${suffix}`.split(" ")) {
        const fits = lines.length > 0 && this.measure(`${lines.at(-1)} ${word}`) <= width;
        lines.push(fits ? `${lines.pop()} ${word}` : word);
      }
      if (lines.length <= maxLines && lines.every((line) => this.measure(line) <= width)) return lines;
    }
    return [this.shorten(text, width - this.measure(suffix)) + suffix];
  }

  /** @param {Label} label whose position is its top left corner, unless it is aligned to the right */
  draw({ x, y, ...style }) {
    return new graphic.Text({ x, y, z: 10, silent: true, style: { ...style, ...setFont(12), fontFamily: this.fontFamily } });
  }
}

/** @param {Option} option */
const findMarked = (option) => (option.xAxis?.type === "time" ? option.series?.[0] : undefined);

/**
 * The labelled instants and the starts of labelled spans, in time order.
 * @param {Option} option
 * @returns {Marker[]}
 */
export function listMarkers(option) {
  const { markLine, markArea } = findMarked(option) ?? {};
  const spans = [...(markLine?.data ?? []).map((mark) => [mark, mark]), ...(markArea?.data ?? [])];
  return spans
    .flatMap(([{ xAxis: at, label, isChange = false }, end]) => (at !== undefined && label?.formatter ? [{ at, until: end.xAxis ?? at, text: label.formatter, isChange }] : []))
    .sort((one, other) => one.at - other.at);
}

/**
 * A single marker has the whole width, so one line is enough.
 * @param {Marker[]} markers
 */
const countLines = (markers) => Math.min(markers.length, 2);

/** @param {Option} option */
const listEpisodes = (option) => (findMarked(option)?.markArea?.data ?? []).filter(([start]) => start.episode);

/**
 * The height in pixels of the row that has the episodes' strips and numbers.
 * @param {Option} option
 */
const measureEpisodeRow = (option) => (listEpisodes(option).length > 0 ? MARKER_LINE_PX + STRIP_PX : 0);

/**
 * The height in pixels that the labels of markers and episodes need above the plot.
 * @param {Option} option
 */
export const measureMarkerRows = (option) => countLines(listMarkers(option)) * MARKER_LINE_PX + measureEpisodeRow(option);

/**
 * Removes the labels and the episodes that {@link drawLabels} draws.
 * @param {Option} option
 * @returns {Series[]}
 */
export function withoutLabels(option) {
  const [marked, series = []] = [findMarked(option), option.series];
  if (!marked) return series;
  /** @param {Mark} mark */
  const hide = (mark) => ({ ...mark, label: { show: false } });
  const { markLine, markArea } = marked;
  const hidden = {
    ...marked,
    ...(markLine && { markLine: { ...markLine, data: markLine.data.map(hide) } }),
    ...(markArea && { markArea: { ...markArea, data: markArea.data.filter(([start]) => !start.episode).map((ends) => ends.map(hide)) } }),
  };
  return [hidden, ...series.slice(1)];
}

/**
 * Adds the labels to a drawn chart.
 * @param {import("echarts/core").ECharts} chart
 * @param {Option} option
 * @param {Typesetter} type
 * @returns {() => void} lays them out again, after zooming, resizing or hiding a series
 */
export function drawLabels(chart, option, type) {
  const group = new graphic.Group();
  chart.getZr().add(group);
  function update() {
    group.removeAll();
    if (!findMarked(option)) return;
    // Removing labels does not repaint the chart.
    chart.getZr().refresh();
    // @ts-expect-error ECharts has no public way to get the plot area.
    const plot = chart.getModel().getComponent("grid").coordinateSystem.getRect();
    /** @type {(axis: "x" | "y", value: number) => number} */
    const toPixel = (axis, value) => chart.convertToPixel({ [`${axis}AxisIndex`]: 0 }, value);
    const visible = listMarkers(option)
      .filter(({ at, until }) => toPixel("x", until) >= plot.x - 1 && toPixel("x", at) <= plot.x + plot.width + 1)
      .map((marker) => ({ ...marker, x: Math.max(plot.x, toPixel("x", marker.at)) }));
    const markers = layOutMarkers(visible, { ...plot, y: plot.y - measureEpisodeRow(option) }, type);
    const bands = layOutBands(option, plot, toPixel, type);
    // @ts-expect-error The public `getOption` would copy every point.
    const legend = chart.getModel().getComponent("legend");
    const shown = (option.series ?? []).filter((series) => legend?.isSelected(readDisplayName(series)) ?? true);
    const outliers = layOutOutliers(shown, bands, plot, toPixel, type);
    for (const shape of layOutStrips(option, plot, toPixel)) group.add(new graphic.Rect({ shape, silent: true, style: { fill: EPISODE_COLOUR } }));
    for (const label of [...markers, ...layOutEpisodes(option, plot, toPixel, type), ...bands]) group.add(type.draw(label));
    for (const { colour, ...label } of outliers) {
      const shape = { x1: -SWATCH_PX, y1: 6, x2: -3, y2: 6 };
      group.add(new graphic.Line({ x: label.x, y: label.y, z: 10, silent: true, shape, style: { stroke: colour, lineWidth: 4 } }));
      group.add(type.draw(label));
    }
  }
  update();
  return update;
}

/**
 * Clusters markers above the plot. A cluster is named after its first change, and counts the rest. Neighbouring labels share the empty
 * columns between them.
 * @param {(Marker & { x: number })[]} markers
 * @param {Box} plot
 * @param {Typesetter} type
 * @returns {Label[]}
 */
function layOutMarkers(markers, plot, type) {
  const columns = Math.max(1, Math.floor(plot.width / MIN_LABEL_PX));
  /** @param {{ x: number }} marker */
  const columnOf = ({ x }) => Math.min(columns - 1, Math.floor(((x - plot.x) / plot.width) * columns));
  const used = [...new Set(markers.map(columnOf))];
  let left = plot.x;
  return used.flatMap((column, index) => {
    const members = markers.filter((marker) => columnOf(marker) === column);
    const right = plot.x + (index + 1 < used.length ? (((column + 1 + used[index + 1]) * plot.width) / columns - GAP_PX) / 2 : plot.width);
    // A label never covers the line of an earlier marker, which it would seem to name.
    const main = members.find(({ isChange, x }) => isChange && x + MIN_LABEL_PX / 2 <= right) ?? members[0];
    if (main.x > members[0].x) left = main.x;
    const lines = type.wrap(main.text, members.length > 1 ? `\u00a0+${members.length - 1}` : "", right - left, countLines(markers));
    const x = Math.min(Math.max(main.x, left), right - Math.max(...lines.map((line) => type.measure(line))));
    left = right + GAP_PX;
    return lines.map((text, row) => ({ x, y: plot.y - 3 - (lines.length - row) * MARKER_LINE_PX, text, fill: "var(--text)" }));
  });
}

/**
 * A strip above the plot for each episode that is in view.
 * @param {Option} option
 * @param {Box} plot
 * @param {(axis: "x" | "y", value: number) => number} toPixel
 * @returns {Box[]}
 */
function layOutStrips(option, plot, toPixel) {
  return listEpisodes(option).flatMap(([start, end]) => {
    const [left, right] = [Math.max(plot.x, toPixel("x", start.xAxis ?? 0)), Math.min(plot.x + plot.width, toPixel("x", end.xAxis ?? 0))];
    return right < left ? [] : [{ x: left, y: plot.y - STRIP_PX - 1, width: Math.max(right - left, STRIP_PX), height: STRIP_PX }];
  });
}

/**
 * Names each outlier beside the point in view at which it is clearest of the other lines. If that place is taken, the next best is tried.
 * @param {Series[]} shown
 * @param {Label[]} taken
 * @param {Box} plot
 * @param {(axis: "x" | "y", value: number) => number} toPixel
 * @param {Typesetter} type
 * @returns {(Label & { colour?: string })[]} each with room for its swatch before it
 */
function layOutOutliers(shown, taken, plot, toPixel, type) {
  if (!shown.some(({ isOutlier }) => isOutlier)) return [];
  const traces = shown.map((series) => traceLine(series, plot, toPixel));
  /** @type {(Label & { colour?: string })[]} */
  const labels = [...taken];
  for (const [index, series] of shown.entries()) {
    if (!series.isOutlier) continue;
    const text = type.shorten(readDisplayName(series), OUTLIER_LABEL_SHARE * plot.width);
    const width = type.measure(text);
    const places = [...traces[index]].flatMap(([column, points]) => {
      const others = traces.flatMap((trace, other) => (other === index ? [] : (trace.get(column) ?? [])));
      return points.flatMap(({ x, y }) => {
        const left = Math.max(plot.x + SWATCH_PX + 4, Math.min(x - width / 2, plot.x + plot.width - width));
        // Where no other line is, the label could belong to any that has a gap there.
        const clearance = (/** @type {number} */ top) => (others.length > 0 ? Math.min(...others.map((other) => Math.abs(other.y - top - MARKER_LINE_PX / 2))) : 0);
        return [y - MARKER_LINE_PX - 2, y + 4].map((top) => ({ x: left, y: top, clearance: clearance(top) }));
      });
    });
    const margin = GAP_PX + SWATCH_PX;
    /** @param {{ x: number, y: number }} place */
    const isFree = ({ x, y }) =>
      plot.y <= y && y + MARKER_LINE_PX <= plot.y + plot.height &&
      !labels.some((other) => Math.abs(other.y - y) < MARKER_LINE_PX && other.x < x + width + margin && x < other.x + type.measure(other.text) + margin);
    const place = places.sort((one, other) => other.clearance - one.clearance).find(isFree);
    // Not every colour of a line has the contrast that text needs, so a swatch has it.
    if (place) labels.push({ x: place.x, y: place.y, text, fill: "var(--text)", backgroundColor: "var(--surface)", colour: series.itemStyle?.color });
  }
  return labels.slice(taken.length);
}

/**
 * The highest and the lowest point of a line in each column of the plot, in pixels.
 * @param {Series} series
 * @param {Box} plot
 * @param {(axis: "x" | "y", value: number) => number} toPixel
 * @returns {Map<number, { x: number, y: number }[]>}
 */
function traceLine({ data = [] }, plot, toPixel) {
  // Asking ECharts for every point would slow down zooming.
  const [first, last] = [data[0]?.[0] ?? 0, data.at(-1)?.[0] ?? 0];
  const [left, right] = [toPixel("x", first), toPixel("x", last)];
  /** @type {Map<number, { x: number, value: number }[]>} */
  const columns = new Map();
  for (const [at, value] of data) {
    const x = left + ((right - left) * (at - first)) / (last - first || 1);
    if (value === null || x < plot.x - 1 || x > plot.x + plot.width + 1) continue;
    const [column, point] = [Math.floor(x / TRACE_COLUMN_PX), { x, value }];
    const [low, high] = columns.get(column) ?? [point, point];
    columns.set(column, [value < low.value ? point : low, value > high.value ? point : high]);
  }
  return new Map([...columns].map(([column, ends]) => [column, ends.map(({ x, value }) => ({ x, y: toPixel("y", value) }))]));
}

/**
 * Numbers the episodes above the plot. The first has the word too, and a number without room is left out.
 * @param {Option} option
 * @param {Box} plot
 * @param {(axis: "x" | "y", value: number) => number} toPixel
 * @param {Typesetter} type
 * @returns {Label[]}
 */
function layOutEpisodes(option, plot, toPixel, type) {
  /** @type {Label[]} */
  const labels = [];
  // The top label of the value axis is left of the plot, at the same height.
  let freeFrom = plot.x;
  for (const [start, end] of listEpisodes(option)) {
    const [left, right] = [Math.max(plot.x, toPixel("x", start.xAxis ?? 0)), Math.min(plot.x + plot.width, toPixel("x", end.xAxis ?? 0))];
    const number = String(start.episode);
    const textEnd = Math.max((left + right + type.measure(number)) / 2, plot.x + type.measure(number));
    const choices = labels.length === 0 ? [start.name ?? number, number] : [number];
    const text = choices.find((choice) => freeFrom + type.measure(choice) <= textEnd);
    if (right < left || !text) continue;
    labels.push({ x: textEnd, y: plot.y - 2 - MARKER_LINE_PX - STRIP_PX, text, fill: EPISODE_COLOUR, align: "right" });
    freeFrom = textEnd + GAP_PX / 2;
  }
  return labels;
}

/**
 * Labels bands within the plot. A label that has no room is left out.
 * @param {Option} option
 * @param {Box} plot
 * @param {(axis: "x" | "y", value: number) => number} toPixel
 * @param {Typesetter} type
 * @returns {Label[]}
 */
function layOutBands(option, plot, toPixel, type) {
  /** @type {Label[]} */
  const labels = [];
  for (const [start, end] of findMarked(option)?.markArea?.data ?? []) {
    if (!start.name || !start.label?.show || start.label.formatter) continue;
    const width = type.measure(start.name);
    let [x, y] = [plot.x + 6, plot.y + 4];
    if (start.xAxis !== undefined && end.xAxis !== undefined) {
      const [left, right] = [Math.max(plot.x, toPixel("x", start.xAxis)), Math.min(plot.x + plot.width, toPixel("x", end.xAxis))];
      if (right - left < width + GAP_PX) continue;
      x = (left + right - width) / 2;
    } else {
      // Beside the band, clear of the line within it, on the side with more room.
      const [top, bottom] = [toPixel("y", end.yAxis ?? 0), toPixel("y", start.yAxis ?? 0)];
      const beside = top - plot.y > plot.y + plot.height - bottom ? top - LINE_PX : bottom + 4;
      y = Math.max(y, Math.min(beside, plot.y + plot.height - LINE_PX));
    }
    const collides = labels.some((other) => Math.abs(other.y - y) < LINE_PX && other.x < x + width && x < other.x + type.measure(other.text));
    if (!collides) labels.push({ x, y, text: start.name, fill: "var(--text-secondary)", ...(start.itemStyle?.color === "hatch" && { backgroundColor: "var(--surface)" }) });
  }
  return labels;
}

/**
 * A marker with its time.
 * @param {Marker} marker
 * @param {Option} option
 */
export const describeMarker = ({ at, text }, { xAxis }) => `${formatTime(at, xAxis?.min, xAxis?.max)} ${text}`;
