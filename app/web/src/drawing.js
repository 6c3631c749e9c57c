// Draws an ECharts option as SVG text where there is no page: the server runs this in an embedded engine.

import { init } from "echarts/core";
import { withDefaults } from "./echarts.js";

/**
 * @param {string} option an ECharts option in JSON
 * @param {number} width pixels
 * @param {number} height pixels
 * @returns {string} an SVG element; colours and face stay names of the style sheet
 */
globalThis.draw = (option, width, height) => {
  const chart = init(null, null, { renderer: "svg", ssr: true, width, height });
  try {
    chart.setOption(withDefaults(JSON.parse(option), "var(--font-sans)"));
    // Without the rules for pointers: they would need a style element of their own.
    return chart.getZr().painter.renderToString({ useViewBox: true, cssEmphasis: false, cssAnimation: false });
  } finally {
    chart.dispose();
  }
};
