// Finds chart text that cannot be read.

/**
 * Runs in a page. Lists the texts of its charts that overlap each other, or that reach beyond their drawing or card.
 * @returns {{ texts: number, faults: string[] }}
 */
export function findTextFaults() {
  const SLACK_PX = 1;
  // `checkVisibility` ignores `display` within an SVG.
  const isHidden = (element) => element instanceof SVGElement && (getComputedStyle(element).display === "none" || isHidden(element.parentElement));
  const charts = [...document.querySelectorAll(".lanes, .chart, .bar-rows, .stage-plot, figure > svg")];
  const result = { texts: 0, faults: [] };
  for (const chart of charts.filter((chart) => !chart.parentElement.closest(".lanes") && chart.checkVisibility())) {
    const frame = (chart.matches("svg, [data-spec]") ? chart : (chart.closest(".card") ?? chart)).getBoundingClientRect();
    const name = chart.dataset.spec ?? chart.closest(".card, figure")?.textContent.trim().slice(0, 40);
    const walker = document.createTreeWalker(chart, NodeFilter.SHOW_TEXT);
    const seen = [];
    while (walker.nextNode()) {
      const [node, parent] = [walker.currentNode, walker.currentNode.parentElement];
      if (!node.data.trim() || isHidden(parent) || !parent.checkVisibility({ visibilityProperty: true })) continue;
      const range = document.createRange();
      range.selectNode(node);
      let { left, right, top, bottom } = range.getBoundingClientRect();
      if (right === left) continue;
      // A line box is taller than its letters.
      [top, bottom] = [top + 0.15 * (bottom - top), bottom - 0.15 * (bottom - top)];
      // Text that ends in an ellipsis is shortened on purpose, and has a tooltip.
      if (getComputedStyle(parent).textOverflow === "ellipsis" && parent.title) right = Math.min(right, parent.getBoundingClientRect().right);
      if (Math.max(frame.left - left, right - frame.right, frame.top - top, bottom - frame.bottom) > SLACK_PX) {
        result.faults.push(`${name}: "${node.data}" is clipped`);
      }
      for (const other of seen) {
        const overlap = Math.min(Math.min(right, other.right) - Math.max(left, other.left), Math.min(bottom, other.bottom) - Math.max(top, other.top));
        if (overlap > SLACK_PX) result.faults.push(`${name}: "${node.data}" overlaps "${other.text}"`);
      }
      seen.push({ left, right, top, bottom, text: node.data });
    }
    result.texts += seen.length;
  }
  return result;
}

/**
 * Runs in a page of an incident. Adds the interactive chart of each of its results and actions.
 * @param {string} incident its path
 */
export async function addAllCharts(incident) {
  const { enhance } = await import(new URL("charts.js", document.querySelector("link[href*='/pkg/']").href).href);
  const { state } = await (await fetch(`${incident}/state`)).json();
  for (const { id } of [...Object.values(state.evidence), ...Object.values(state.actions)]) {
    const spec = `${incident}/${id}/chart.json`;
    if (!(await fetch(spec)).ok) continue;
    const element = document.querySelector("main").appendChild(Object.assign(document.createElement("div"), { className: "chart" }));
    element.dataset.spec = spec;
    enhance(element);
    while (!element.querySelector(".chart-host svg text")) await new Promise(requestAnimationFrame);
  }
}

/** Runs in a page. Sets it in the widest of the usual system fonts, on a system that has no font for Chinese. */
export function useWideFont() {
  const canvas = document.createElement("canvas").getContext("2d");
  const [wide, fallback] = ['"DejaVu Sans", monospace', "monospace"].map((family) => Object.assign(canvas, { font: `12px ${family}` }).measureText("Wide").width);
  if (wide === fallback) throw new Error("DejaVu Sans is not installed");
  document.documentElement.style.setProperty("--font-sans", '"DejaVu Sans"');
  // This is the width of the placeholder glyph of Liberation Sans, which ECharts takes for the height of a line.
  const { measureText } = CanvasRenderingContext2D.prototype;
  CanvasRenderingContext2D.prototype.measureText = function (text) {
    return text === "国" ? { width: 4 } : measureText.call(this, text);
  };
}

/** Lists the faults of an open page at 1440 and 390 px, and in print. */
export async function findFaultsInAllLayouts(page) {
  const faults = [];
  for (const [width, media] of [[1440, "screen"], [390, "screen"], [794, "print"]]) {
    await page.emulateMedia({ media });
    await page.setViewportSize({ width, height: 900 });
    // Charts are laid out again after the frame in which their size changes.
    await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
    const found = await page.evaluate(findTextFaults);
    faults.push(...(found.texts > 0 ? found.faults : ["no chart text"]).map((fault) => `${width} px: ${fault}`));
  }
  return faults;
}
