// The parts of ECharts that charts are made of, and what all charts share, in the browser as on the server.

import { BarChart, LineChart } from "echarts/charts";
import {
  AriaComponent,
  GridComponent,
  LegendComponent,
  MarkAreaComponent,
  MarkLineComponent,
  MarkPointComponent,
  TooltipComponent,
} from "echarts/components";
import { use } from "echarts/core";
import { SVGRenderer } from "echarts/renderers";
import { LINE_PX, measureMarkerRows, readDisplayName, setFont, withoutLabels } from "./labels.js";
import { formatTick, formatValue, isScaled } from "./units.js";

use([
  AriaComponent,
  BarChart,
  GridComponent,
  LegendComponent,
  LineChart,
  MarkAreaComponent,
  MarkLineComponent,
  MarkPointComponent,
  SVGRenderer,
  TooltipComponent,
]);

/**
 * Fills what an option leaves open: UTC, no motion, tooltips on the page's own paper.
 * @param {object} option
 * @param {string} fontFamily the face that texts are set in
 * @param {number} width pixels
 */
export function withDefaults(option, fontFamily, width) {
  const series = withoutLabels(option);
  const { xAxis, yAxis } = fitAxes({ xAxis: styleAxes(option.xAxis, option.unit), yAxis: styleAxes(option.yAxis, option.unit) }, width);
  // ECharts would divide the axis of a line that stays at zero into 0.3, 0.6, 0.9 and 1.2.
  if (yAxis[0]?.type === "value" && series.every(({ data }) => data.every((point) => !point?.[1]))) yAxis[0].splitNumber = 1;
  // The title of the axis goes above the labels of the markers.
  const [markersHeight, grid] = [measureMarkerRows(option), [option.grid].flat()[0]];
  const top = markersHeight + (yAxis[0]?.name ? LINE_PX + 10 : 8);
  return {
    animation: false,
    ...option,
    ...(markersHeight > 0 && { grid: { ...grid, top: Math.max(top, grid.top) } }),
    xAxis,
    yAxis: markersHeight > 0 ? [{ ...yAxis[0], nameGap: markersHeight + 10 }, ...yAxis.slice(1)] : yAxis,
    useUTC: true, // Every time on a page is UTC, whatever the reader's clock says.
    textStyle: { fontSize: 12, color: "var(--text-secondary)", ...option.textStyle, fontFamily },
    tooltip: {
      confine: true,
      backgroundColor: "var(--surface)",
      borderColor: "var(--border-strong)",
      borderRadius: 6,
      valueFormatter: (value) => formatValue(value, option.unit),
      // Of many lines those that find no room are the lowest.
      order: series.length > 12 ? "valueDesc" : "seriesAsc",
      extraCssText: "box-shadow: none; max-height: 20rem; overflow: hidden",
      textStyle: { color: "var(--text)", fontSize: 12 },
      axisPointer: { lineStyle: { color: "var(--text-secondary)", type: "solid" } },
      ...option.tooltip,
    },
    series: withLastingMarks((yAxis[0]?.scale ? series : withArea(series)).map(withDisplayName).map(withHatches).map(withIsolatedPoints).map(withPlainEmphasis), option),
  };
}

const withDisplayName = (series) => ({ ...series, name: readDisplayName(series) });

/**
 * Moves the markers and bands from the first line to an empty series after the last, so that they stay when the legend hides that line.
 * @param {object[]} series
 * @param {object} option
 */
function withLastingMarks(series, option) {
  if (series.length < 2 || option.xAxis?.type !== "time" || option.lanes) return series;
  const [{ markLine, markArea, ...first }, ...others] = series;
  return [first, ...others, { type: "line", data: [], silent: true, markLine, markArea }];
}

/**
 * The height in pixels at which every bar has its name.
 * @param {object} option
 */
export const findMinHeight = (option) => LINE_PX * ([option.yAxis].flat()[0]?.data?.length ?? 0) + 70;

/**
 * Gives value axes grid lines and compact labels, and other axes neither.
 * @param {object | object[] | undefined} axes
 * @param {string} [unit]
 */
function styleAxes(axes, unit = "") {
  return [axes ?? []].flat().map((axis) => {
    const isValue = axis.type === "value";
    const formatter = { value: (value) => formatTick(value, unit), time: { month: "{d} {MMM}", day: "{d} {MMM}" } }[axis.type];
    return {
      ...(isValue && { splitNumber: 4 }),
      ...axis,
      name: axis.name?.replace(/ ?per second$/, "/s") === unit && isScaled(unit) ? "" : axis.name,
      axisLine: { show: !isValue, onZero: axis.axisLine?.onZero ?? true, lineStyle: { color: "var(--border-strong)" } },
      axisTick: { show: false },
      nameTextStyle: { ...setFont(12), ...axis.nameTextStyle },
      axisLabel: { ...axis.axisLabel, color: "var(--text-muted)", ...setFont(11), formatter },
      splitLine: { ...axis.splitLine, show: isValue },
    };
  });
}

/** In a narrower chart, the captions of two panels can be wider than the distance between the panels' centres. */
const NARROW_CHART_PX = 500;

/** The names of bars may take this share of a chart's width, so that most of it remains for the bars. */
const NAME_SHARE = 0.4;

/**
 * Sets all that depends on the chart's width. The names of bars are cut to their share of it. In a narrow chart, the caption of the
 * first of two panels moves to the left, into the free space below those names.
 * @param {{ xAxis: object[], yAxis: object[] }} axes
 * @param {number} [width] of the chart
 */
function fitAxes(axes, width = 900) {
  const limitNames = (axis) => axis.type === "category" ? { ...axis, axisLabel: { ...axis.axisLabel, width: NAME_SHARE * width, overflow: "truncate" } } : axis;
  const xAxis = axes.xAxis.map(limitNames);
  if (xAxis.length === 2) {
    const padding = [0, width < NARROW_CHART_PX ? width / 4 : 0, 0, 0];
    xAxis[0] = { ...xAxis[0], nameTextStyle: { ...xAxis[0].nameTextStyle, padding } };
  }
  return { xAxis, yAxis: axes.yAxis.map(limitNames) };
}

/**
 * Fits a drawn chart to the size of its element.
 * @param {import("echarts/core").ECharts} chart
 * @param {object} option
 */
export function resize(chart, option) {
  chart.resize();
  // ECharts merges these into the drawn axes, which keep everything else.
  const listTypes = (axes) => [axes ?? []].flat().map(({ type }) => (type ? { type } : {}));
  const axes = { xAxis: listTypes(option.xAxis), yAxis: listTypes(option.yAxis) };
  const hasBars = [...axes.xAxis, ...axes.yAxis].some(({ type }) => type === "category");
  if (hasBars || axes.xAxis.length === 2) chart.setOption(fitAxes(axes, chart.getWidth()));
}

/**
 * Shades the area below a single line. That would mislead on an axis that does not start at zero.
 * @param {object[]} series
 */
function withArea(series) {
  return series.length === 1 ? [{ areaStyle: { opacity: 0.09 }, ...series[0] }] : series;
}

/** The texture of "nothing was there to read", by the name `hatch`. */
export const hatch = {
  svgElement: { tag: "path", key: "hatch", attrs: { d: "M0 6L6 0", stroke: "var(--neutral-fill)", "stroke-width": 0.5 } },
  svgWidth: 6,
  svgHeight: 6,
};

function withHatches(series) {
  const areas = series.markArea?.data;
  if (!areas) return series;
  const data = areas.map(([from, to]) => [from.itemStyle?.color === "hatch" ? { ...from, itemStyle: { color: hatch } } : from, to]);
  return { ...series, markArea: { ...series.markArea, data } };
}

/** In a line with gaps, only a sample between two of them needs a symbol. */
function withIsolatedPoints(series) {
  const hasValue = (index) => typeof series.data[index]?.[1] === "number";
  if (!series.showSymbol || series.data.every((_, index) => hasValue(index))) return series;
  const isIsolated = (index) => !hasValue(index - 1) && !hasValue(index + 1);
  return { ...series, symbol: "circle", data: series.data.map((value, index) => (isIsolated(index) ? value : { value, symbol: "none" })) };
}

/** Under the pointer a mark stays as it is: ECharts would lighten its colour, which it can't do to the name of one. */
const withPlainEmphasis = (series) => ({ emphasis: { disabled: true }, barMaxWidth: 28, ...series });
