// How long a stream takes to open as its record grows.
//
// Part of `cargo xtask bench`. To run it alone: INQUEST_BIN=target/release/inquest node tools/bench/record.mjs

import process from "node:process";
import { fileURLToPath } from "node:url";
import { hydrated } from "../../tests/browser/demo.mjs";
import { launchBrowser } from "../../tests/browser/support.mjs";
import { recordFindings, runQueries, startQueryRoom } from "../../tests/support/load.mjs";
import { GOALS, printFigure } from "./goals.mjs";

/** @typedef {import("../../tests/support/load.mjs").Server} Server */

const SHORT_ENTRIES = 50;
const LONG_ENTRIES = 2000;
const ROUNDS = 11;

/**
 * Starts a server whose stream has as many findings as queries.
 * @param {number} entries
 * @returns {Promise<Server>}
 */
async function startStream(entries) {
  const server = await startQueryRoom();
  await runQueries(server, 1, entries / 2);
  await recordFindings(server, 1, entries / 2);
  return server;
}

/**
 * Opens the two streams in turn, so that other load on the machine affects them alike.
 * @param {import("./goals.mjs").Report} report
 * @returns {Promise<void>}
 */
export async function measureRecord(report) {
  const [browser, ...servers] = await Promise.all([launchBrowser(), startStream(SHORT_ENTRIES), startStream(LONG_ENTRIES)]);
  try {
    const tabs = await Promise.all(servers.map((server) => server.open(browser, server.ada, `/i/${server.slug}/s/prometheus`)));
    /** @type {number[][]} */
    const times = tabs.map(() => []);
    for (let round = 0; round < ROUNDS; round += 1) {
      for (const [index, { page }] of tabs.entries()) {
        const start = performance.now();
        await page.reload();
        await hydrated(page);
        times[index].push(performance.now() - start);
      }
    }
    const [short, long] = times.map((values) => values.toSorted((a, b) => a - b)[Math.floor(ROUNDS / 2)]);
    const what = `opening a stream in Chromium, ${LONG_ENTRIES} against ${SHORT_ENTRIES} entries (${long.toFixed(0)} and ${short.toFixed(0)} ms)`;
    report(what, long / short, "times", GOALS.longStreamRatio);
  } finally {
    await Promise.all([browser.close(), ...servers.map((server) => server.stop())]);
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await measureRecord(printFigure);
