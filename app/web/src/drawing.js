// Draws an ECharts option as SVG text where there is no page: the server runs this in an embedded engine.

import { init } from "echarts/core";
import { findMinHeight, hatch, withDefaults } from "./echarts.js";
import { layOutFooter } from "./footer.js";
import { Typesetter, drawLabels } from "./labels.js";
import { withoutCaptions } from "./legend.js";

const type = new Typesetter("var(--font-sans)");

/**
 * @param {string} json an ECharts option in JSON
 * @param {number} width pixels
 * @param {number} least the height in pixels, to which many bars and the footer add
 * @returns {string} an SVG element; colours and face stay names of the style sheet
 */
globalThis.draw = (json, width, least) => {
  const option = JSON.parse(json);
  const footer = layOutFooter(option, width, type);
  const height = Math.max(least - (footer.height && 40), findMinHeight(option));
  const chart = init(null, null, { renderer: "svg", ssr: true, width, height: height + footer.height });
  try {
    const plot = withoutCaptions(option);
    if (footer.height) plot.grid.bottom += footer.height;
    chart.setOption(withDefaults(plot, type.fontFamily, width));
    drawLabels(chart, option, type);
    footer.group.y = height;
    chart.getZr().add(footer.group);
    // Without the rules for pointers: they would need a style element of their own.
    return chart.getZr().painter.renderToString({ useViewBox: true, cssEmphasis: false, cssAnimation: false });
  } finally {
    chart.dispose();
  }
};

/**
 * Draws an option that has its own layout and no text.
 * @param {string} json an ECharts option in JSON
 * @param {number} width pixels
 * @param {number} height pixels
 * @returns {string} an SVG element
 */
globalThis.drawLaidOut = (json, width, height) => {
  const option = JSON.parse(json);
  for (const { markArea } of option.series) {
    if (markArea?.itemStyle.color === "hatch") markArea.itemStyle.color = hatch;
  }
  const chart = init(null, null, { renderer: "svg", ssr: true, width, height });
  try {
    chart.setOption(option);
    const svg = chart.getZr().painter.renderToString({ useViewBox: true, cssEmphasis: false, cssAnimation: false });
    // Only a script of ECharts in the page would read these attributes.
    return svg.replace(/ ecmeta_\w+="\w*"/g, "");
  } finally {
    chart.dispose();
  }
};
