// The time and size of a "What changed" scan, and the accuracy of its ranking.
//
// `cargo xtask bench` measures the first two. Alone, and with labelled cases or recordings for the third:
// INQUEST_BIN=$PWD/target/release/inquest node tools/bench/changes.mjs [FOLDER | --recordings RECORDING...]
//
// A RECORDING is a folder like tests/samples/tickets.
// FOLDER/SET/CASE/ holds `metrics.csv.gz` (`time`, then a column per `service|metric`) and `truth.json` (`onset`, `step`, `root_cause`).

import { readFile, readdir } from "node:fs/promises";
import { join } from "node:path";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import { createToken, restClient } from "../../tests/support/agents.mjs";
import { serveArchive, serveSamples } from "../../tests/browser/prometheus.mjs";
import { sample, startRoom, startSource } from "../../tests/browser/stub.mjs";
import { GOALS, printFigure } from "./goals.mjs";

/** @typedef {import("./goals.mjs").Report} Report */
/** @typedef {{ name: string, state: string }} Row */
/** @typedef {{ services: Row[], within_noise?: Row[], metrics: { query: string }[], warnings: string[], pending: boolean }} Result */
/** @typedef {{ service: string, points: { secs: number, value: number }[] }} Column */
/** @typedef {{ baseline: number[], window: number[] }} Windows the first and last second of each, from the onset */
/** @typedef {(fields: Record<string, string>) => Promise<Result>} Scan */

const ONSET = 1_790_000_400;
const [LARGE_METRICS, SERIES_PER_METRIC] = [400, 500];
/** Ten minutes from the onset, and the baseline that Inquest chooses for them. */
const DEFAULT_WINDOWS = { baseline: [-720, -120], window: [0, 600] };
const WHOLE_CASE = { baseline: [-Infinity, -1], window: [0, Infinity] };
/** @param {number} seconds after the onset */
const at = (seconds) => new Date((ONSET + seconds) * 1000).toISOString();

/**
 * Runs `measure` with an Inquest in front of a Prometheus, and stops both.
 * @param {{ url: string, stop: () => Promise<void> }} prometheus
 * @param {(scan: Scan, usage: { bytes: number, pid: number }) => Promise<void>} measure
 */
async function withServer(prometheus, measure) {
  const usage = { bytes: 0, pid: 0 };
  /** @type {(request: import("node:http").IncomingMessage, response: import("node:http").ServerResponse, body: string) => Promise<void>} */
  const forward = async (request, response, body) => {
    const headers = { "content-type": "application/x-www-form-urlencoded", "accept-encoding": "identity" };
    const answer = await fetch(prometheus.url + request.url, { method: request.method, headers, body: body || undefined });
    const content = Buffer.from(await answer.arrayBuffer());
    usage.bytes += body.length + content.length;
    response.writeHead(answer.status, { "content-type": "application/json" }).end(content);
  };
  const proxy = await startSource(forward);
  const server = await startRoom(`[[source]]\nname = "metrics"\nkind = "prometheus"\nurl = "${proxy.address}"\n`, "metrics");
  try {
    usage.pid = server.pid;
    const rest = restClient(server.address, createToken(server.data, "Bench", { user: "Ada" }), `/incidents/${server.slug}`);
    await measure(async (fields) => {
      await rest.call("/analyses/queries", { analysis: "changes", stream: "metrics", ...fields });
      for (; ; await sleep(100)) {
        const result = await rest.call("/analyses/changes?max_bytes=100000");
        if (!result.pending) return result;
      }
    }, usage);
  } finally {
    await server.stop();
    proxy.close();
    await prometheus.stop();
  }
}

/** Noisy gauges and counters, one sample a minute. One series of each kind triples at the onset. */
function* generateLargeSource() {
  let seed = 1;
  const random = () => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647;
  for (let metric = 0; metric < LARGE_METRICS; metric += 1) {
    const isCounter = metric % 2 === 1;
    let text = "";
    for (let index = 0; index < SERIES_PER_METRIC; index += 1) {
      const series = `part${metric}_work${isCounter ? "_total" : ""}{job="job-${index % 25}",instance="host-${index}"}`;
      const isFaulty = index === 123 && (metric === 200 || metric === 301);
      for (let minute = -14, total = 0; minute <= 6; minute += 1) {
        const value = Math.round((isFaulty && minute >= 0 ? 3 : 1) * (500 + 200 * random()));
        text += `${series} ${isCounter ? (total += value) : value} ${ONSET + 60 * minute}\n`;
      }
    }
    yield text;
  }
  yield "# EOF\n";
}

/**
 * @param {Report} report
 * @returns {Promise<void>}
 */
export async function measureChanges(report) {
  await withServer(await serveArchive(fileURLToPath(new URL("../../tests/samples/shop/tsdb.tar.gz", import.meta.url))), async (scan) => {
    const [{ onset, blind_cutoff, baseline }] = JSON.parse(String(await sample("shop/truth.json"))).incidents;
    const start = performance.now();
    await scan({ from: onset, to: blind_cutoff, healthy_from: baseline.start, healthy_to: baseline.end });
    const seconds = (performance.now() - start) / 1000;
    report("scan of the shop's metrics", seconds, "s", GOALS.scanSeconds);
  });
  await withServer(await serveSamples(generateLargeSource()), async (scan, usage) => {
    const start = performance.now();
    const { metrics, warnings } = await scan({ from: at(0), to: at(360), healthy_from: at(-840), healthy_to: at(-120) });
    const [what, seconds] = ["scan of 200,000 series", (performance.now() - start) / 1000];
    report(what, seconds, "s", GOALS.largeScanSeconds);
    const found = metrics.slice(0, 2).filter(({ query }) => /part(200|301)_.*host-123"/.test(query)).length;
    const mebibytes = Number(/VmHWM:\s*(\d+)/.exec(await readFile(`/proc/${usage.pid}/status`, "utf8"))?.[1]) / 1024;
    if (found !== 2 || warnings.length > 0) throw new Error(`${what}: ${found} of 2 faults come first. ${warnings.join(" ")}`);
    report(`${what}: uncompressed transfer`, usage.bytes / 1e6, "MB");
    report(`${what}: peak memory`, mebibytes, "MiB", GOALS.largeInputMib);
  });
}

/**
 * Reads a case, and moves its onset to `ONSET`.
 * @param {string} folder
 * @param {string} set
 * @param {string} name
 */
async function readCase(folder, set, name) {
  const truth = JSON.parse(await readFile(join(folder, set, name, "truth.json"), "utf8"));
  const [header, ...rows] = String(gunzipSync(await readFile(join(folder, set, name, "metrics.csv.gz")))).trim().split(/\r?\n/).map((line) => line.split(","));
  const before = rows.filter(([time]) => Number(time) < truth.onset).length;
  const id = `${set}/${name}`;
  const toSecs = (/** @type {number} */ position) => (position - before) * truth.step;
  /** @type {Column[]} */
  const columns = [];
  let text = "";
  for (const [index, column] of header.slice(1).entries()) {
    const [service, metric] = column.split("|");
    const selector = `${metric.replace(/([a-z])([A-Z])/g, "$1_$2").replace(/\W+/g, "_").toLowerCase()}{case="${id}",job="${service}"}`;
    const cells = rows.map((row) => row[index + 1]);
    // Prometheus would repeat the previous sample in a gap.
    text += cells.map((cell, position) => `${selector} ${cell || "NaN"} ${ONSET + toSecs(position)}\n`).join("");
    columns.push({ service, points: cells.flatMap((cell, position) => (cell ? [{ secs: toSecs(position), value: Number(cell) }] : [])) });
  }
  const cause = truth.root_cause;
  const zRanks = { sameWindows: rankByZScore(columns, cause, DEFAULT_WINDOWS), wholeCase: rankByZScore(columns, cause, WHOLE_CASE) };
  return { set, cause, text, matchers: `case="${id}"`, ...zRanks };
}

/**
 * The position of a service, from 1, if each scores the largest deviation of any of its series from the baseline's mean, in standard
 * deviations. A constant series has no score.
 * @param {Column[]} columns
 * @param {string} service
 * @param {Windows} windows
 */
function rankByZScore(columns, service, { baseline, window }) {
  const average = (/** @type {number[]} */ values) => values.reduce((sum, value) => sum + value, 0) / values.length;
  /** @type {Map<string, number>} */
  const scores = new Map();
  for (const column of columns) {
    const read = (/** @type {number[]} */ [from, to]) => column.points.filter(({ secs }) => from <= secs && secs <= to).map(({ value }) => value);
    const usual = read(baseline);
    if (new Set(usual).size < 2) continue;
    const mean = average(usual);
    const deviation = Math.sqrt(average(usual.map((value) => (value - mean) ** 2)));
    const zScores = read(window).map((value) => Math.abs(value - mean) / deviation);
    scores.set(column.service, Math.max(scores.get(column.service) ?? 0, ...zScores));
  }
  return [...scores].sort(([, left], [, right]) => right - left).findIndex(([name]) => name === service) + 1 || Infinity;
}

/** A service that only had a deploy is no lead, and neither is one within noise. */
const hasLead = (/** @type {Result} */ { services, metrics }) => metrics.length > 0 || services.some(({ state }) => state !== "changed");

/**
 * The position of a service's row on the page, from 1; infinite if it is folded away. The rows within noise follow the others.
 * @param {Result} result
 * @param {string} service
 */
function findRank({ services, within_noise: withinNoise = [] }, service) {
  return [...services, ...withinNoise].findIndex(({ name }) => name === service.toLowerCase().split("/").at(-1)) + 1 || Infinity;
}

/** @type {<T>(list: T[], holds: (item: T) => boolean) => number} */
const share = (list, holds) => (100 * list.filter(holds).length) / list.length;

/** @typedef {{ set: string, cause: string | null, hasLead: boolean, rank: number, sameWindows: number, wholeCase: number }} Outcome */

/**
 * @param {Report} report
 * @param {string} title
 * @param {Outcome[]} outcomes of one set
 */
function reportSet(report, title, outcomes) {
  const quiet = outcomes.filter(({ cause }) => !cause);
  const faulty = outcomes.filter(({ cause }) => cause);
  if (quiet.length > 0) {
    const noisy = share(quiet, (outcome) => outcome.hasLead);
    report(`${title}: windows with a lead, of ${quiet.length}`, noisy, "%");
  }
  if (faulty.length === 0) return;
  for (const [place, rows] of Object.entries({ "in the first row": 1, "in the first three rows": 3 })) {
    const found = share(faulty, ({ rank }) => rank <= rows);
    const sameWindows = share(faulty, (outcome) => outcome.sameWindows <= rows);
    const wholeCase = share(faulty, (outcome) => outcome.wholeCase <= rows);
    const peer = `z-score: ${sameWindows.toFixed(1)} on the same windows, and ${wholeCase.toFixed(1)} on all samples`;
    report(`${title}: faulty service ${place}, of ${faulty.length} (${peer})`, found, "%");
  }
}

/**
 * Scans each case with the default windows. Every second case of a set is held out: do not tune on it.
 * @param {Report} report
 * @param {string} folder
 */
async function measureRanking(report, folder) {
  const listFolders = async (/** @type {string} */ path) => (await readdir(path, { withFileTypes: true })).filter((entry) => entry.isDirectory()).map(({ name }) => name).sort();
  const sets = await listFolders(folder);
  /** @type {Awaited<ReturnType<typeof readCase>>[]} */
  const cases = [];
  for (const set of sets) {
    for (const name of await listFolders(join(folder, set))) cases.push(await readCase(folder, set, name));
  }
  await withServer(await serveSamples([...cases.map(({ text }) => text), "# EOF\n"]), async (scan) => {
    /** @type {Outcome[]} */
    const outcomes = [];
    const [from, to] = DEFAULT_WINDOWS.window.map(at);
    for (const { set, cause, matchers, sameWindows, wholeCase } of cases) {
      const result = await scan({ from, to, matchers });
      outcomes.push({ set, cause, hasLead: hasLead(result), rank: findRank(result, cause ?? ""), sameWindows, wholeCase });
    }
    for (const set of sets) {
      const own = outcomes.filter((outcome) => outcome.set === set);
      reportSet(report, set, own);
      reportSet(report, `${set}, held out`, own.filter((_, position) => position % 2 === 1));
    }
  });
}

/**
 * Scans the metrics of each incident from its onset with the default baseline, and four healthy stretches against the time before them.
 * @param {Report} report
 * @param {string[]} folders
 */
async function measureRecordings(report, folders) {
  /** @type {boolean[]} */
  const healthy = [];
  for (const folder of folders) {
    const { incidents } = JSON.parse(await readFile(join(folder, "truth.json"), "utf8"));
    await withServer(await serveArchive(join(folder, "tsdb.tar.gz")), async (scan) => {
      for (const { title, onset, blind_cutoff, cause_service, faulty_service } of incidents) {
        const rank = findRank(await scan({ from: onset, to: blind_cutoff }), faulty_service ?? cause_service);
        report(`${title}: row of the faulty service`, rank, "");
      }
      const { start, end } = incidents[0].healthy_window ?? incidents[0].baseline;
      const cut = (/** @type {number} */ part) => new Date(Math.round((Date.parse(start) * (1 - part) + Date.parse(end) * part) / 1000) * 1000).toISOString();
      for (const [from, to] of [[0.5, 1], [0.5, 0.75], [0.65, 0.9], [0.75, 1]]) {
        healthy.push(hasLead(await scan({ from: cut(from), to: cut(to), healthy_from: start, healthy_to: cut(from) })));
      }
    });
  }
  const noisy = share(healthy, Boolean);
  report(`healthy stretches with a lead, of ${healthy.length}`, noisy, "%");
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const [first, ...others] = process.argv.slice(2);
  if (first === "--recordings") await measureRecordings(printFigure, others);
  else await (first ? measureRanking(printFigure, first) : measureChanges(printFigure));
}
