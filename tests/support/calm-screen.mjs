// Measures how much there is to read in the alert's card and the leads of an overview.

import assert from "node:assert/strict";

export const MAX_WORDS = 150;

/** Runs in the page. */
function measureCards() {
  const cards = [...document.querySelectorAll(".overview-alert, .overview-leads")];
  const select = (selector) => cards.flatMap((card) => [...card.querySelectorAll(selector)]).filter((element) => element.checkVisibility());
  const read = (element) => element.innerText ?? element.textContent;
  const count = (elements) => elements.flatMap((element) => read(element).match(/\S*[\p{L}\d]\S*/gu) ?? []).length;
  const words = count(cards) - count(select(".sr-only, .timing-sentence"));

  const labels = select("svg text, .episode-strip > p > span").map((label) => ({ text: read(label), box: label.getBoundingClientRect() }));
  const intersect = (one, other) => one.left < other.right && other.left < one.right && one.top < other.bottom && other.top < one.bottom;
  const listCovered = (one, index) => labels.slice(0, index).filter((other) => intersect(one.box, other.box));
  const overlaps = labels.flatMap((one, index) => listCovered(one, index).map((other) => [one.text, other.text]));

  // The same change can happen twice, so its line includes its time.
  const lines = select('[data-question="changed"] .answer-text, .order-part:not([data-question="changed"]) :is(h4, code)').map(read);
  return { words, overlaps, repeats: lines.filter((line, index) => lines.indexOf(line) < index) };
}

/**
 * Returns the `words` and numbers on the screen, including those of buttons and of the ticks of axes, the pairs of labels that cover
 * each other as `overlaps`, and the leads that are shown twice as `repeats`.
 */
export function measureScreen(page) {
  return page.evaluate(measureCards);
}

export function assertCalm({ words, overlaps, repeats }, name) {
  assert.ok(words > 0 && words <= MAX_WORDS, `${name} has ${words} words`);
  assert.deepEqual({ name, overlaps, repeats }, { name, overlaps: [], repeats: [] });
}
