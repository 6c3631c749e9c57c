// What following one alert costs: the samples of a reading, and the bytes of a rule that flaps. It counts, so a busy machine does not matter.
//
// Part of `cargo xtask bench`. Alone: INQUEST_BIN=$PWD/target/release/inquest node tools/bench/growth.mjs [FLAPS]

import process from "node:process";
import { fileURLToPath } from "node:url";
import { countReadingSamples, measureFlapping } from "../../tests/support/growth.mjs";
import { GOALS, printFigure } from "./goals.mjs";

/**
 * @template Result
 * @param {(context: import("../../tests/support/growth.mjs").Context) => Promise<Result>} measure
 * @returns {Promise<Result>}
 */
async function withCleanup(measure) {
  /** @type {(() => unknown)[]} */
  const cleanups = [];
  try {
    return await measure({ after: (cleanup) => cleanups.push(cleanup) });
  } finally {
    for (const cleanup of cleanups) await cleanup();
  }
}

/**
 * @param {import("./goals.mjs").Report} report
 * @param {number} flaps
 * @returns {Promise<void>}
 */
export async function measureGrowth(report, flaps = 2000) {
  const samples = await withCleanup(countReadingSamples);
  report(`a reading of 102 series, at most of ${samples.length}`, Math.max(...samples), "samples", GOALS.readingSamples);
  const { secondBytes, lastBytes, wallBytes } = await withCleanup((context) => measureFlapping(context, flaps));
  report("the events of a rule's second flap", secondBytes / 1000, "kB");
  report(`the events of flap ${flaps}`, lastBytes / secondBytes, "times as much", GOALS.flapGrowth);
  report(`a poll of the wall after ${flaps} flaps`, wallBytes / 1000, "kB", GOALS.flappingWallKb);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await measureGrowth(printFigure, ...process.argv.slice(2).map(Number));
}
