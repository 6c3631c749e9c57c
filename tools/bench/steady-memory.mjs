// Whether the heap stays level while viewers follow open incidents. Nobody writes, because a longer record rightly takes more memory.
//
// It takes an hour, so it is no part of `cargo xtask bench`:
// INQUEST_BIN=$PWD/target/release/inquest node tools/bench/steady-memory.mjs [SECONDS] [INCIDENTS]

import assert from "node:assert/strict";
import process from "node:process";
import { quantile } from "./cluster.mjs";
import { pollAsViewers, withFollowedIncidents } from "./following.mjs";
import { HEAP_GROWTH_PERCENT, printFigure } from "./goals.mjs";
import { readMemory } from "./usage.mjs";

/** Each viewer sends both of its polls within this time. The heap is read after each round. */
const ROUND_SECS = 10;
const QUARTERS = 4;

const [seconds = 3600, count = 200] = process.argv.slice(2).map(Number);
assert.ok(seconds >= QUARTERS * ROUND_SECS, `SECONDS must be at least ${QUARTERS * ROUND_SECS}`);
assert.ok(Number.isInteger(count) && count > 0, "INCIDENTS must be a positive whole number");

await withFollowedIncidents({ count, seconds }, async ({ site, incidents }) => {
  const start = performance.now();
  const medians = [];
  for (let quarter = 1; quarter <= QUARTERS; quarter += 1) {
    const heaps = [];
    const polls = [];
    do {
      polls.push(...(await pollAsViewers(site, incidents, ROUND_SECS)));
      heaps.push((await readMemory(site.pid)).heap);
    } while (performance.now() - start < (1000 * seconds * quarter) / QUARTERS);
    const outdated = polls.filter(({ isCurrent }) => !isCurrent).length;
    assert.ok(outdated < polls.length, "the server has stopped following the incidents");
    const median = quantile(heaps, 0.5);
    medians.push(median);
    printFigure(`quarter ${quarter}: heap, median of ${heaps.length}`, median, "MiB");
    printFigure(`quarter ${quarter}: polls without a current value`, outdated, `of ${polls.length}`);
  }
  // The caches fill during the first quarter.
  const [, second, , last] = medians;
  const what = `${count} incidents followed for ${seconds} s: growth of the heap from the second quarter to the last`;
  printFigure(what, 100 * (last / second - 1), "%", HEAP_GROWTH_PERCENT);
});
