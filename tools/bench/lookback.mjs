// The history of an alert: on tests/samples/weeks, and for a rule over 10,000 series.
//
// Part of `cargo xtask bench`. Alone: INQUEST_BIN=$PWD/target/release/inquest node tools/bench/lookback.mjs

import assert from "node:assert/strict";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { serveSamples } from "../../tests/browser/prometheus.mjs";
import { FAULT, buildGroup, describeSource, isScan, startAlertServer } from "../../tests/support/alerts.mjs";
import { readPeakMemory } from "../../tests/support/load.mjs";
import { serveWeeks } from "../../tests/support/weeks.mjs";
import { GOALS, printFigure } from "./goals.mjs";

/** @typedef {import("./goals.mjs").Report} Report */

const SERIES = 10_000;
const HOUR_SECS = 3_600;
/** More than Inquest asks for, of so many series. */
const STORED_HOURS = 4 * 24;
const WAIT_MS = 180_000;

/**
 * Runs one first look on a new server.
 * @param {string} address of Prometheus
 * @param {object} notification
 * @returns {Promise<{ queries: number, seconds: number, hours: number, mib: number }>} `seconds` count from the end of the first scan
 */
async function readHistory(address, notification) {
  /** @type {(() => Promise<void>)[]} */
  const cleanups = [];
  try {
    const context = { after: (/** @type {() => Promise<void>} */ cleanup) => cleanups.unshift(cleanup) };
    const site = await startAlertServer(context, describeSource("metrics", "prometheus", { address }));
    const slug = await site.notify(notification);
    await site.waitForEnd(slug, WAIT_MS);
    const { alerts: { lookback }, evidence, run_links: links } = await site.loadState(slug);
    assert.ok(lookback, "the history must be read");
    const { window } = lookback.value;
    const scan = (await site.listRuns(slug)).find(isScan).progress.answered;
    const scanned = scan.executed_at + scan.took_us;
    assert.ok(evidence[links[0][0]].recorded.at >= scanned, "the history must not compete with the scan");
    return {
      queries: links.length,
      seconds: (lookback.stamp.at - scanned) / 1e6,
      hours: (window.end - window.start) / 1e6 / HOUR_SECS,
      mib: await readPeakMemory(site),
    };
  } finally {
    for (const cleanup of cleanups) await cleanup();
  }
}

/** @returns {string} OpenMetrics with a sample an hour. A rule with that range still has a value for every series at every step. */
function generateQueues() {
  const lines = [];
  for (let queue = 0; queue < SERIES; queue += 1) {
    for (let hour = -STORED_HOURS; hour <= 0; hour += 1) lines.push(`depth{queue="${queue}"} ${hour === 0 ? 500 : queue % 7} ${FAULT + hour * HOUR_SECS}`);
  }
  return `${lines.join("\n")}\n# EOF\n`;
}

/** @type {(report: Report) => Promise<void>} */
export async function measureLookback(report) {
  const weeks = await serveWeeks();
  try {
    for (const { name, notification } of weeks.cases) {
      const { queries, seconds } = await readHistory(weeks.url, notification);
      report(`history of the case ${name}: queries`, queries, "queries", GOALS.lookbackQueries);
      report(`history of the case ${name}: time after the scan`, seconds, "s", GOALS.lookbackSeconds);
    }
  } finally {
    await weeks.stop();
  }
  const queues = await serveSamples(generateQueues());
  try {
    const notification = buildGroup("Backlog", { expression: "avg(max_over_time(depth[1h])) > 100", started: FAULT + 60 });
    const { queries, seconds, hours, mib } = await readHistory(queues.url, notification);
    report("history of 10,000 series: queries", queries, "queries", GOALS.lookbackQueries);
    report("history of 10,000 series: time after the scan", seconds, "s");
    report("history of 10,000 series: length", hours, "h");
    report("history of 10,000 series: peak memory", mib, "MiB", GOALS.largeLookbackMib);
  } finally {
    await queues.stop();
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await measureLookback(printFigure);
