// The speed of reading, comparing and opening traces, and the accuracy of the comparison.
//
// `cargo xtask bench` measures the speed. Alone, and with labelled cases for the accuracy:
// INQUEST_BIN=$PWD/target/release/inquest node tools/bench/traces.mjs [FOLDER [PREFIX]]
//
// Each folder in FOLDER whose name contains PREFIX has a `truth.json` with `root_cause`, `fault`, and the files `baseline` and `window`.

import { existsSync } from "node:fs";
import { mkdtemp, readFile, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import { createToken, restClient } from "../../tests/support/agents.mjs";
import { download, readPeakMemory, startIdleServer, upload } from "../../tests/support/load.mjs";
import { sample } from "../../tests/browser/stub.mjs";
import { launchBrowser } from "../../tests/browser/support.mjs";
import { GOALS, printFigure } from "./goals.mjs";
import { measureThroughput } from "./readers.mjs";

/** @typedef {import("./goals.mjs").Report} Report */
/** @typedef {Awaited<ReturnType<typeof startIdleServer>>} Server */

const LEADS = ["more own time", "more waiting", "slower calls", "slower to get a connection"];
const LARGE_BYTES = 256 * 2 ** 20;

/**
 * @param {(server: Server) => Promise<void>} measure runs with a new server
 */
async function withServer(measure) {
  const server = await startIdleServer();
  try {
    await measure(server);
  } finally {
    await server.stop();
  }
}

/**
 * @param {() => Promise<unknown>} task
 * @returns {Promise<number>} the median of three runs, in milliseconds
 */
async function time(task) {
  const times = [];
  for (let round = 0; round < 3; round += 1) {
    const start = performance.now();
    await task();
    times.push(performance.now() - start);
  }
  return times.sort((a, b) => a - b)[1];
}

/**
 * @param {string[]} lines OTLP requests
 * @param {number} first the line to start from
 * @returns {string} lines from there on, until they have 1,000 traces
 */
function takeThousand(lines, first) {
  const ids = new Set();
  const end = lines.findIndex((line, index) => {
    if (index >= first) for (const [, id] of line.matchAll(/"traceId":"(\w+)"/g)) ids.add(id);
    return ids.size >= 1000;
  });
  return lines.slice(first, end + 1).join("\n");
}

/** @returns {string} one trace of 100,000 spans, in which each has up to ten children of different names */
function buildLargeTrace() {
  const spans = Array.from({ length: 100_000 }, (_, index) => ({
    traceId: "1".repeat(32),
    spanId: (index + 1).toString(16).padStart(16, "0"),
    parentSpanId: index ? Math.ceil(index / 10).toString(16).padStart(16, "0") : "",
    name: `step ${index % 10}`,
    startTimeUnixNano: `${1_790_000_000_000_000 + index}000`,
    endTimeUnixNano: `${1_790_000_001_000_000 - index}000`,
    attributes: [{ key: "item", value: { intValue: String(index) } }],
  }));
  return JSON.stringify({ resourceSpans: [{ resource: { attributes: [{ key: "service.name", value: { stringValue: "batch" } }] }, scopeSpans: [{ spans }] }] });
}

/**
 * @param {Report} report
 * @returns {Promise<void>}
 */
export async function measureTraces(report) {
  const text = String(gunzipSync(await sample("tickets/traces.otlp.jsonl.gz")));
  // Each copy has its own trace IDs, because repeated spans are dropped.
  const copies = Buffer.concat([0, 1, 2, 3].map((copy) => Buffer.from(text.replaceAll(/(?<="traceId":")\w/g, String(copy)))));
  const large = copies.subarray(0, copies.lastIndexOf("\n", LARGE_BYTES - 1) + 1);
  const folder = await mkdtemp(join(tmpdir(), "inquest-traces-"));
  await writeFile(join(folder, "input"), large);
  const rate = measureThroughput([process.env.INQUEST_BIN ?? "inquest", "read", "traces", join(folder, "input")], large.length);
  await rm(folder, { recursive: true });
  report("read 256 MiB of OTLP JSON", rate, "MB/s", GOALS.readingMbPerSecond);
  await withServer(async (server) => {
    await download(server, `/i/${server.slug}/analyses/traces?evidence=${await upload(server, "large", large)}`);
    const peak = await readPeakMemory(server);
    report("peak memory to store, read and compare them", peak, "MiB", GOALS.largeInputMib);
  });
  await withServer(async (server) => {
    const lines = text.split("\n");
    const [healthy, evidence] = [await upload(server, "before", takeThousand(lines, 0)), await upload(server, "after", takeThousand(lines, 2300))];
    const compared = await time(() => download(server, `/i/${server.slug}/analyses/traces?evidence=${evidence}&healthy=${healthy}`));
    report("compare 1,000 traces with 1,000", compared, "ms", GOALS.traceComparisonMs);
    const path = `/i/${server.slug}/analyses/trace?evidence=${await upload(server, "trace", buildLargeTrace())}&row=1`;
    const browser = await launchBrowser();
    const { page } = await server.open(browser, server.ada, path);
    const opened = await time(() => page.reload()).finally(() => browser.close());
    report("open a trace of 100,000 spans in the browser", opened, "ms", GOALS.largeTraceMs);
  });
}

/**
 * Prints the service that the first row points to for each case, and then the totals.
 * @param {string} folder
 * @param {string} prefix
 */
async function measureAccuracy(folder, prefix) {
  /** @type {Record<string, number[]>} */
  const totals = {};
  await withServer(async (server) => {
    const script = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${server.slug}`);
    for (const name of (await readdir(folder)).filter((it) => it.includes(prefix) && existsSync(join(folder, it, "truth.json")))) {
      const truth = JSON.parse(await readFile(join(folder, name, "truth.json"), "utf8"));
      /** @param {string | string[]} files */
      const add = async (files) => upload(server, name, Buffer.concat(await Promise.all([files].flat().map((file) => readFile(join(folder, name, file))))));
      const { tables } = await script.call(`/analyses/traces?healthy=${await add(truth.baseline)}&evidence=${await add(truth.window)}`);
      const [service, , change, caller] = tables[0].table.rows[0];
      const lead = LEADS.includes(change) ? (caller ?? service) : null;
      console.log(`${name} ${truth.fault} ${truth.root_cause}: ${lead} (${change})`);
      const total = (totals[truth.root_cause ? `${truth.fault}: faulty service first` : "quiet: no lead"] ??= [0, 0]);
      total[0] += Number(lead === truth.root_cause);
      total[1] += 1;
    }
  });
  for (const [what, [right, all]] of Object.entries(totals)) console.log(`${what}: ${right} of ${all}`);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await (process.argv[2] ? measureAccuracy(process.argv[2], process.argv[3] ?? "") : measureTraces(printFigure));
}
