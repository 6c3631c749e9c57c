// How memory, page times and downloads grow with the data.
//
// Part of `cargo xtask bench`. To run it alone: INQUEST_BIN=target/release/inquest node tools/bench/scale.mjs

import { once } from "node:events";
import { get } from "node:http";
import process from "node:process";
import { buffer } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { startDemo } from "../../tests/browser/demo.mjs";
import { pasteEntries } from "../../tests/support/forms.mjs";
import {
  MAX_FILE_BYTES, buildFile, download, listDownloads, measureOpeningData, openIncident, readPeakMemory, recordFindings, runConcurrently,
  runQueries, startQueryRoom, upload,
} from "../../tests/support/load.mjs";
import { launchBrowser } from "../../tests/browser/support.mjs";
import { GOALS, printFigure } from "./goals.mjs";

/** @typedef {import("../../tests/support/load.mjs").Server} Server */
/** @typedef {import("./goals.mjs").Report} Report */

const ROUNDS = 51;

/**
 * Runs a measurement on a new server.
 * @param {(server: Server) => Promise<void>} measure
 * @returns {Promise<void>}
 */
async function withServer(measure) {
  const server = await startQueryRoom();
  try {
    await measure(server);
  } finally {
    await server.stop();
  }
}

/**
 * @param {Server} server
 * @param {Report} report
 * @returns {Promise<void>}
 */
async function measureMemory(server, report) {
  const files = [buildFile("csv", MAX_FILE_BYTES), buildFile("json", MAX_FILE_BYTES), buildFile("log", MAX_FILE_BYTES)];
  for (let index = 0; index < 10; index += 1) await upload(server, `file ${index}`, files[index % files.length].text);
  await runConcurrently(16, () => download(server, `/i/${server.slug}/s/prometheus`));
  const viewing = await readPeakMemory(server);
  report("16 readers of a stream with ten 32 MiB files, peak memory", viewing, "MiB", GOALS.largeInputMib);
  await Promise.all(["post-mortem.json", "E-1/table.csv"].map((file) => download(server, `/i/${server.slug}/${file}`)));
  const exporting = await readPeakMemory(server);
  report("the same after downloading its bundle and a CSV file", exporting, "MiB", GOALS.largeInputMib);
}

/**
 * Adds incidents with 400 timeline entries each, and ten times as many findings to the server's stream.
 * @param {Server} server
 * @param {number} incidents
 * @returns {Promise<void>}
 */
async function populate(server, incidents) {
  const text = Array.from({ length: 400 }, (_, minute) => `${new Date(minute * 60_000).toISOString().slice(11, 16)} Entry ${minute}`).join("\n");
  for (let number = 1; number <= incidents; number += 1) {
    await pasteEntries(server.ada.send, { slug: await openIncident(server, `Outage ${number}`), day: "2026-09-01", zone: "", text });
  }
  await upload(server, "readings", "high");
  await recordFindings(server, 1, 10 * incidents);
}

/**
 * Loads a page from each server in turn, so that other load on the machine affects them alike.
 * @param {Server[]} servers
 * @param {string} path
 * @returns {Promise<number[]>} each server's median in milliseconds
 */
async function timePage(servers, path) {
  /** @type {number[][]} */
  const times = servers.map(() => []);
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const [index, server] of servers.entries()) {
      const start = performance.now();
      await download(server, path);
      times[index].push(performance.now() - start);
    }
  }
  return times.map((values) => values.toSorted((a, b) => a - b)[Math.floor(ROUNDS / 2)]);
}

/**
 * @param {Server} small
 * @param {Server} large
 * @param {Report} report
 * @returns {Promise<void>}
 */
async function measureGrowth(small, large, report) {
  await Promise.all([populate(small, 20), populate(large, 200)]);
  const pages = [
    ["incident list, 200 against 20 incidents", "/"],
    ["stream page, 2,000 against 200 findings", `/i/${small.slug}/s/prometheus`],
  ];
  for (const [what, path] of pages) {
    const [before, after] = await timePage([small, large], path);
    report(`${what} (${after.toFixed(1)} and ${before.toFixed(1)} ms)`, after / before, "times");
  }
}

/**
 * Uses node:http, because `fetch` decompresses.
 * @param {Server} server
 * @returns {Promise<number>} the compressed kilobytes of the state, which a page fetches at its first live event
 */
async function measureState({ address, slug, ada }) {
  const [response] = await once(get(`${address}/i/${slug}/state`, { headers: { cookie: ada.cookie, "accept-encoding": "br" } }), "response");
  if (response.statusCode !== 200) throw new Error(`the state's status is ${response.statusCode}`);
  return (await buffer(response)).length / 1000;
}

/**
 * @param {Server} server
 * @param {Report} report
 * @returns {Promise<void>}
 */
async function measureDownload(server, report) {
  const browser = await launchBrowser();
  try {
    await runQueries(server, 1, 500);
    const [before, small] = [await measureOpeningData(browser, server), await measureState(server)];
    await runQueries(server, 501, 5000);
    const [after, large] = [await measureOpeningData(browser, server), await measureState(server)];
    const sizes = `${(after / 1000).toFixed(0)} and ${(before / 1000).toFixed(0)} kB uncompressed`;
    report(`data to open an incident, 5,000 against 500 queries (${sizes})`, after / before, "times");
    report(`state at the first live event with 5,000 queries (${small.toFixed(0)} kB with 500)`, large, "kB", GOALS.liveStateKb);
  } finally {
    await browser.close();
  }
}

/**
 * @param {Report} report
 * @returns {Promise<void>}
 */
async function measureOverviewCode(report) {
  const [browser, demo] = await Promise.all([launchBrowser(), startDemo()]);
  try {
    const downloads = await listDownloads(browser, `${demo.address}/i/lock-convoy`, (context) => demo.enter(context, "demo-coordinator"));
    const bytes = downloads.filter(({ name }) => /\.(js|wasm)$/.test(name)).reduce((sum, { wireBytes }) => sum + wireBytes, 0);
    report("code of the overview, brotli", bytes / 1000, "kB", GOALS.overviewCodeKb);
  } finally {
    await Promise.all([browser.close(), demo.stop()]);
  }
}

/**
 * @param {Report} report
 * @returns {Promise<void>}
 */
export async function measureScale(report) {
  await measureOverviewCode(report);
  await withServer((server) => measureMemory(server, report));
  await withServer((server) => measureDownload(server, report));
  await withServer((small) => withServer((large) => measureGrowth(small, large, report)));
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await measureScale(printFigure);
}
