// Large incidents and concurrent readers, shared by the tests and the benchmark.

import { readFile } from "node:fs/promises";
import { hydrated } from "../browser/demo.mjs";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";
import { openPage } from "../browser/support.mjs";

/** @typedef {Awaited<ReturnType<typeof startPrometheusRoom>>} Server */

const QUIET_MS = 500;

/** The size of the large files in tests. */
export const MAX_FILE_BYTES = 32 * 2 ** 20;

/**
 * Starts a server with one incident, for callers that run no query.
 * @returns {Promise<Server>}
 */
export const startIdleServer = () => startPrometheusRoom((_, response) => response.end());

/**
 * Starts a server with one incident, whose source answers every query with the same few series.
 * @returns {Promise<Server>}
 */
export async function startQueryRoom() {
  const body = await sample("prometheus2/09-up.json");
  return startPrometheusRoom((_, response) => response.setHeader("content-type", "application/json").end(body));
}

/**
 * Runs different instant queries, and waits for the last result.
 * @param {Server} server
 * @param {number} first the number of the incident's next evidence
 * @param {number} last
 * @returns {Promise<void>}
 */
export async function runQueries(server, first, last) {
  for (let number = first; number <= last; number += 1) {
    const fields = { slug: server.slug, stream: "prometheus", language: "promql", text: `up{job!="${number}"}`, from: "now-5m", to: "now", step: "instant" };
    // A full queue refuses the query.
    while ((await server.ada.send("run-query", fields)).is !== "in_line") await server.ada.answered(server.slug, `E-${number - 1}`);
  }
  await server.ada.answered(server.slug, `E-${last}`);
}

/**
 * Opens a page and lists what it downloads without any user action, apart from the stream of live events.
 * @param {import("playwright-core").Browser} browser
 * @param {string} url
 * @param {(context: import("playwright-core").BrowserContext) => Promise<void>} signIn
 * @returns {Promise<{ name: string, isCode: boolean, encoding: string | null, wireBytes: number, bytes: number }[]>}
 */
export async function listDownloads(browser, url, signIn) {
  const { context, page } = await openPage(browser);
  await signIn(context);
  /** @type {import("playwright-core").Request[]} */
  const requests = [];
  page.on("request", (request) => requests.push(request));
  await Promise.all([page.waitForResponse(/\/live\?/), page.goto(url)]);
  await hydrated(page);
  const downloads = [];
  // A download may start another one, so the page must stay quiet for a while after the last.
  do {
    for (const request of requests.splice(0).filter((request) => request.resourceType() !== "eventsource")) {
      const response = await request.response();
      const name = new URL(request.url()).pathname.split("/").pop();
      const [encoding, body, sizes] = await Promise.all([response.headerValue("content-encoding"), response.body(), request.sizes()]);
      downloads.push({ name, isCode: /\.(js|wasm|css)$/.test(name), encoding, wireBytes: sizes.responseBodySize, bytes: body.length });
    }
    await page.waitForTimeout(QUIET_MS);
  } while (requests.length > 0);
  await context.close();
  return downloads;
}

/**
 * @param {import("playwright-core").Browser} browser
 * @param {Server} server
 * @returns {Promise<number>} the uncompressed bytes of everything but code that opening the incident downloads
 */
export async function measureOpeningData(browser, server) {
  const downloads = await listDownloads(browser, `${server.address}/i/${server.slug}`, (context) => server.enter(context, server.ada));
  return downloads.filter(({ isCode }) => !isCode).reduce((sum, { bytes }) => sum + bytes, 0);
}

/**
 * Runs `count` copies of a task at once.
 * @template T
 * @param {number} count
 * @param {(index: number) => Promise<T>} task
 * @returns {Promise<T[]>}
 */
export const runConcurrently = (count, task) => Promise.all(Array.from({ length: count }, (_, index) => task(index)));

/**
 * @param {Server} server
 * @param {string} title
 * @returns {Promise<string>} the incident's slug
 */
export const openIncident = (server, title) =>
  server.ada.send("start-incident", { title, severity: "3", onset: "", description: "", labels: "", streams: "people", solo: "on" });

/**
 * Uploads a file to the server's stream.
 * @param {Server} server
 * @param {string} name
 * @param {string | Buffer} body
 * @returns {Promise<string>} the evidence's ID
 */
export async function upload(server, name, body) {
  const url = `${server.address}/i/${server.slug}/s/prometheus/upload?${new URLSearchParams({ name })}`;
  const response = await fetch(url, { method: "PUT", headers: { cookie: server.ada.cookie, "sec-fetch-site": "same-origin" }, body });
  const text = await response.text();
  if (!response.ok) throw new Error(`upload of ${name}: ${response.status} ${text}`);
  return text.split("\n")[0];
}

/**
 * Records findings that cite E-1 in the server's stream. Four of five also cite the previous finding.
 * @param {Server} server
 * @param {number} first the number of the incident's next finding
 * @param {number} last
 * @returns {Promise<void>}
 */
export async function recordFindings(server, first, last) {
  for (let number = first; number <= last; number += 1) {
    const text = number % 5 === 1 ? `Reading ${number} is high.` : `Reading ${number} agrees with F-${number - 1}.`;
    await server.ada.send("record-finding-with-meaning", { slug: server.slug, stream: "prometheus", text, evidence: "E-1", question: "", severity: "", observed: "" });
  }
}

/**
 * Builds a file with as many timestamped rows as fit.
 * @param {"csv" | "json" | "log"} format
 * @param {number} bytes
 * @returns {{ text: string, rows: number }}
 */
export function buildFile(format, bytes) {
  const [head, row, separator, tail] = {
    csv: ["time,text\n", "2026-09-10T13:00:00Z,request ####### is slow", "\n", ""],
    json: ["[", '{"ts":1789045200,"text":"request #######"}', ",", "]"],
    log: ["", "2026-09-10T13:00:00Z request ####### is slow", "\n", ""],
  }[format];
  const rows = Math.floor((bytes - head.length - tail.length) / (row.length + separator.length));
  const lines = Array.from({ length: rows }, (_, index) => row.replace("#######", String(index + 1).padStart(7, "0")));
  return { text: head + lines.join(separator) + tail, rows };
}

/**
 * Downloads a path without keeping it.
 * @param {Server} server
 * @param {string} path
 * @returns {Promise<number>} its size in bytes
 */
export async function download(server, path) {
  const response = await fetch(server.address + path, { headers: { cookie: server.ada.cookie, "accept-encoding": "identity" } });
  if (!response.ok) throw new Error(`${path}: ${response.status}`);
  let bytes = 0;
  for await (const chunk of response.body) bytes += chunk.length;
  return bytes;
}

/**
 * @param {{ pid?: number }} server
 * @returns {Promise<number>} the server's peak resident memory in MiB
 */
export async function readPeakMemory(server) {
  return Number((await readFile(`/proc/${server.pid}/status`, "utf8")).match(/VmHWM:\s+(\d+)/)[1]) / 1024;
}
