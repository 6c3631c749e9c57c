// The legend, the caption and the key to the markers, as part of a drawing. A page has them as HTML instead: legend.js.

import { graphic } from "echarts/core";
import { LINE_PX, describeMarker, listMarkers } from "./labels.js";
import { listLegendEntries, readCaption } from "./legend.js";

const MARGIN_PX = 8;
const SWATCH_PX = 28;

/**
 * Lays out the footer, wrapping its lines.
 * @param {import("./legend.js").Option & import("./labels.js").Option} option
 * @param {number} width
 * @param {import("./labels.js").Typesetter} type
 * @returns {{ group: InstanceType<typeof graphic.Group>, height: number }} empty for a chart without a caption
 */
export function layOutFooter(option, width, type) {
  const group = new graphic.Group();
  if (!readCaption(option)) return { group, height: 0 };
  let [x, y] = [MARGIN_PX, 4];
  function endLine() {
    if (x > MARGIN_PX) [x, y] = [MARGIN_PX, y + LINE_PX];
  }
  /**
   * Returns where the item starts.
   * @param {string} content
   * @param {string} fill
   * @param {number} indent room for a swatch
   */
  function add(content, fill, indent = 0) {
    const text = type.shorten(content, width - 2 * MARGIN_PX - indent);
    if (x + indent + type.measure(text) > width - MARGIN_PX) endLine();
    const start = x;
    group.add(type.draw({ x: x + indent, y, text, fill }));
    x += indent + type.measure(text) + 16;
    return start;
  }
  for (const { displayName, colour, dashes } of listLegendEntries(option)) {
    const start = add(displayName, "var(--text-secondary)", SWATCH_PX + 5);
    const style = { stroke: colour, lineWidth: 2, lineDash: dashes };
    group.add(new graphic.Line({ x: start, y: y + 6, shape: { x1: 0, y1: 0, x2: SWATCH_PX, y2: 0 }, style }));
  }
  endLine();
  for (const marker of listMarkers(option)) add(describeMarker(marker, option), "var(--text-secondary)");
  endLine();
  for (const part of readCaption(option).split(/(?<=;) /)) add(part, "var(--text-muted)");
  endLine();
  return { group, height: y };
}
