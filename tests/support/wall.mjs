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
    const counts = [...document.querySelectorAll(".wall-display .axis-values [data-broker]")];
    return Object.fromEntries(counts.map(({ dataset, textContent }) => [dataset.broker, /^[\d,]+$/.test(textContent) ? Number(textContent.replaceAll(",", "")) : null]));
  });
}

/** How many rows a card shows, and how many more it says there are. */
export function countRows(page, name) {
  return page.evaluate((name) => {
    const card = document.querySelector(`section[aria-label="${name}"]`);
    const shown = [...card.querySelectorAll("li")].filter((row) => row.checkVisibility());
    return { shown: shown.length, more: Number(getComputedStyle(card, "::after").content.match(/(\d+) more/)?.[1] ?? 0) };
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
  const boxes = [...document.querySelectorAll("html, .wall-display > .topbar, .room-main, .wall-display .card")];
  const overflowing = boxes.filter((box) => box.scrollHeight > box.clientHeight + 1 || box.scrollWidth > box.clientWidth + 1);
  const marks = [...document.querySelectorAll(".axis-mark")].map((mark) => ({ text: mark.textContent, box: mark.getBoundingClientRect() }));
  const intersect = (one, other) => one.left + 1 < other.right && other.left + 1 < one.right && one.top + 1 < other.bottom && other.top + 1 < one.bottom;
  const colliding = marks.filter((mark, index) => marks.slice(0, index).some((other) => intersect(mark.box, other.box)));
  const names = [...overflowing.map((box) => box.className || "page"), ...colliding.map(({ text }) => text)];
  return names.map((name) => `${name} at ${innerWidth} px`);
}

export async function assertFits(page) {
  for (const screen of SCREENS) {
    await page.setViewportSize(screen);
    await assertBecomes(() => page.evaluate(listMisfits), []);
  }
}
