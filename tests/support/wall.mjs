// Reads an open wall display. It is redrawn at any time, so each reading is one call into the page.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";

const SCREENS = [{ width: 1920, height: 1080 }, { width: 1440, height: 900 }];
const WAIT_MS = 30_000;
const RETRY_MS = 100;

/** How many partitions each broker leads, as `{ name: count }`. A broker that does not report has `null`. */
export function readLeaderCounts(page) {
  return page.evaluate(() => {
    const counts = [...document.querySelectorAll(".wall-display [data-broker]")];
    return Object.fromEntries(counts.map(({ dataset, textContent }) => [dataset.broker, /^[\d,]+$/.test(textContent) ? Number(textContent.replaceAll(",", "")) : null]));
  });
}

/** Reads the markup of a wall or a card: the headline, the text of the drawing, and the table of values by broker. */
export function readLeadership(html) {
  const toText = (markup = "") => markup.replace(/<[^>]+>/g, " ").replace(/\s+/g, " ").trim();
  const rows = [...html.matchAll(/data-broker="([^"]+)">(.*?)<\/td><td>(.*?)<\/td>/gs)];
  return {
    headline: toText(html.match(/<p class="leaders-headline".*?<\/p>/s)?.[0]),
    drawing: toText(html.match(/<div class="leadership-drawing.*?<\/div>/s)?.[0]),
    brokers: Object.fromEntries(rows.map(([, name, led, remarks]) => [name, { led, remarks }])),
  };
}

/** How many rows a section shows, and how many more it says there are. */
export function countRows(page, name) {
  return page.evaluate((name) => {
    const section = document.querySelector(`section[aria-label="${name}"]`);
    return { shown: section.querySelectorAll("li:not([hidden])").length, more: parseInt(section.querySelector("[data-omitted]").textContent || "0") };
  }, name);
}

/** Waits until `read` gives the expected value, and otherwise fails with the last difference. */
export async function assertBecomes(read, expected) {
  const deadline = Date.now() + WAIT_MS;
  let actual = await read();
  while (!isDeepStrictEqual(actual, expected) && Date.now() < deadline) actual = await sleep(RETRY_MS).then(read);
  assert.deepEqual(actual, expected);
}

/** Runs in the page. */
function listMisfits() {
  const boxes = [...document.querySelectorAll("html, .wall-header, .wall-column, .wall-column .card, .wall-column section, .wall-plot")];
  const overflowing = boxes.filter((box) => box.scrollHeight > box.clientHeight + 1 || box.scrollWidth > box.clientWidth + 1);
  const labels = [...document.querySelectorAll(".wall-marker")];
  const colliding = labels.slice(1).filter((label, index) => label.getBoundingClientRect().right > labels[index].getBoundingClientRect().left + 1);
  return [...overflowing, ...colliding].map((box) => `${box.className || "page"} at ${innerWidth} px`);
}

export async function assertFits(page) {
  for (const screen of SCREENS) {
    await page.setViewportSize(screen);
    await assertBecomes(() => page.evaluate(listMisfits), []);
  }
}
