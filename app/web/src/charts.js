// Charts: draws the ECharts option that the server made, in place of what the server rendered.
//
// Colours arrive as names of the style sheet (`var(--series-1)`) and are passed through to the SVG, so one drawing serves both themes
// and the printer. Nothing here computes a number; the table beside the chart is the complete form of it.

import { init } from "echarts/core";
import { HIDDEN_EVENT, publishView } from "./chart-view.js";
import { findMinHeight, resize, withDefaults } from "./echarts.js";
import { explore, zoomable } from "./explore.js";
import { Typesetter, drawLabels } from "./labels.js";
import { withoutCaptions } from "./legend.js";
import { shareAxis } from "./shared-axis.js";

/**
 * Draws the chart of `element`, whose `data-spec` is the address of an ECharts option in JSON. The element has a size of its own.
 * @param {HTMLElement} element
 * @returns {{ destroy(): void }}
 */
export function enhance(element) {
  const stopped = new AbortController();
  const { signal } = stopped;
  const rendered = [...element.childNodes];
  let chart;
  let observer;
  let asked;

  async function draw() {
    const option = await fetchOption(element.dataset.spec, signal);
    signal.throwIfAborted();
    const host = document.createElement("div");
    host.className = "chart-host";
    element.replaceChildren(host);
    element.style.minHeight = `${findMinHeight(option)}px`;
    chart = init(host, null, { renderer: "svg" });
    // Text is measured on a canvas, which does not know the style sheet's names: so the face itself, not its name.
    const type = new Typesetter(getComputedStyle(element).fontFamily);
    chart.setOption(withDefaults(zoomable(withoutCaptions(option)), type.fontFamily, chart.getWidth()));
    const updateLabels = drawLabels(chart, option, type);
    chart.on("datazoom", updateLabels);
    host.addEventListener(HIDDEN_EVENT, updateLabels);
    publishView(element, chart, option);
    asked = explore(element, host, chart, option);
    shareAxis(element, chart, option, signal);
    observer = new ResizeObserver(() => {
      resize(chart, option);
      updateLabels();
      // On paper the place is another one, and nothing is drawn again: the drawing scales with it.
      host.querySelector("svg").setAttribute("viewBox", `0 0 ${chart.getWidth()} ${chart.getHeight()}`);
    });
    observer.observe(element);
  }

  /** Puts back what the server rendered. */
  function restore() {
    asked?.destroy();
    observer?.disconnect();
    chart?.dispose();
    element.replaceChildren(...rendered);
  }

  draw().catch((error) => {
    if (signal.aborted) return;
    restore();
    const sentence = document.createElement("p");
    sentence.className = "meta chart-failed";
    sentence.textContent = `The chart could not be drawn: ${error.message}. The table below is complete.`;
    element.append(sentence);
  });

  return {
    destroy() {
      stopped.abort();
      restore();
    },
  };
}

async function fetchOption(address, signal) {
  let response;
  try {
    response = await fetch(address, { headers: { accept: "application/json" }, signal });
  } catch {
    throw new Error("the server can't be reached");
  }
  if (!response.ok) throw new Error(`the server answered ${response.status}`);
  try {
    return await response.json();
  } catch {
    throw new Error("the server's answer is not a chart");
  }
}
