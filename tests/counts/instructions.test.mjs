// Counts the instructions of the hot paths with Callgrind, and compares them with recorded.json. Unlike a time, a count
// does not depend on the machine's speed or load. With INQUEST_RECORD=1, the counts are saved instead.
//
// INQUEST_HOT_PATHS is the build of crates/scan/examples/hot_paths.rs. Expected results come from grep and each TRUTH.md.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { gunzipSync } from "node:zlib";
import { serveArchive } from "../browser/prometheus.mjs";
import "../support/time-limits.mjs";

/** A fall fails too, since a stale count would hide the next rise. */
const TOLERANCE_PERCENT = 10;
const RECORDED = new URL("recorded.json", import.meta.url);
const RECORD_HINT = "run `INQUEST_RECORD=1 cargo xtask test counts` and commit tests/counts/recorded.json";
const COUNTED_FUNCTION = "hot_paths::run_counted";
/** Above these sizes, glibc copies and fills memory with one instruction, which Callgrind counts again for each byte. */
const GLIBC_TUNABLES = ["movsb", "stosb"].map((name) => `glibc.cpu.x86_rep_${name}_threshold=${2 ** 30}`).join(":");
/** A scan scores its interim results once a second. On a running clock, a slower machine would therefore count more instructions. */
const STOPPED_CLOCK = { LD_PRELOAD: "/usr/$LIB/faketime/libfaketimeMT.so.1", FAKETIME: "2027-01-01 00:00:00" };

const program = process.env.INQUEST_HOT_PATHS;
assert.ok(program, "INQUEST_HOT_PATHS is not set. Run `cargo xtask test counts`.");

const findSample = (name) => fileURLToPath(new URL(`../samples/${name}`, import.meta.url));
const loadSample = (name) => gunzipSync(readFileSync(findSample(name))).toString();
const toWindow = (day, start, end) => ({ start: 1000 * Date.parse(`${day}T${start}Z`), end: 1000 * Date.parse(`${day}T${end}Z`) });

/** Runs the program, and returns its result and the instructions of its counted part. */
async function measure(t, args, input = "") {
  const folder = await mkdtemp(join(tmpdir(), "inquest-counts-"));
  t.after(() => rm(folder, { recursive: true }));
  const profile = join(folder, "profile");
  const flags = ["--quiet", "--tool=callgrind", `--callgrind-out-file=${profile}`, `--dump-before=${COUNTED_FUNCTION}`, `--dump-after=${COUNTED_FUNCTION}`];
  const running = promisify(execFile)("valgrind", [...flags, program, ...args], { env: { PATH: process.env.PATH, GLIBC_TUNABLES, ...STOPPED_CLOCK }, maxBuffer: Infinity });
  // If the program ends early, its own message says more than the broken pipe.
  running.child.stdin.on("error", () => {}).end(input);
  const result = JSON.parse((await running).stdout);
  // The second dump has what ran since the first, on every thread.
  const [, total] = readFileSync(`${profile}.2`, "utf8").match(/^totals: (\d+)$/m);
  return { result, instructions: Number(total) };
}

/** Compares the count with the one that is recorded for this architecture under the test's name. */
function checkCount(t, instructions) {
  const recorded = JSON.parse(readFileSync(RECORDED, "utf8"));
  const counts = (recorded[process.arch] ??= {});
  if (process.env.INQUEST_RECORD) {
    counts[t.name] = instructions;
    writeFileSync(RECORDED, `${JSON.stringify(recorded, null, 2)}\n`);
    return;
  }
  const expected = counts[t.name];
  assert.ok(expected, `No count is recorded for ${process.arch}. To add one, ${RECORD_HINT}.`);
  const percent = 100 * Math.abs(instructions / expected - 1);
  const difference = `${percent.toFixed(1)}% ${instructions < expected ? "below" : "above"} the recorded ${expected.toLocaleString("en")}`;
  const comparison = `The path took ${instructions.toLocaleString("en")} instructions, ${difference}.`;
  assert.ok(percent <= TOLERANCE_PERCENT, `${comparison} If that is intended, ${RECORD_HINT}.`);
  t.diagnostic(comparison);
}

const BROKER_LOG = loadSample("kafka/logs/broker-1-server.log.gz");
const LOGS = [
  { name: "a broker's log", text: BROKER_LOG, entries: 3605, message: "Wrote producer snapshot", matches: 289 },
  { name: "a JSON log", text: loadSample("shop/raw/checkout-1.log.gz"), entries: 3430, message: "request completed", matches: 2937 },
];

for (const log of LOGS) {
  test(`reading ${log.name}`, async (t) => {
    const { result, instructions } = await measure(t, ["read"], log.text);
    assert.equal(result.entries, log.entries);
    checkCount(t, instructions);
  });

  test(`finding the patterns of ${log.name}`, async (t) => {
    const { result, instructions } = await measure(t, ["patterns"], log.text);
    assert.equal(result.patterns.find((pattern) => pattern.template.startsWith(log.message)).count, log.matches);
    checkCount(t, instructions);
  });
}

test("scoring a scan of metrics", async (t) => {
  const prometheus = await serveArchive(findSample("shop/tsdb.tar.gz"));
  t.after(() => prometheus.stop());
  const windows = { baseline: toWindow("2026-12-25", "21:45:45", "21:50:45"), incident: toWindow("2026-12-25", "21:51:39", "21:56:34") };
  const { result, instructions } = await measure(t, ["scan", JSON.stringify(windows), prometheus.url]);
  assert.equal(result.unchecked, 0);
  assert.ok(result.services.includes("checkout"), String(result.services));
  checkCount(t, instructions);
});

const TRACE_WINDOWS = { baseline: toWindow("2026-12-26", "18:53:00", "18:54:00"), incident: toWindow("2026-12-26", "19:05:00", "19:06:00") };

/** The exported batches that have a span in either window. They hold about as many traces as a search returns. */
function loadTraces() {
  const isInWindow = ([, nanos]) => Object.values(TRACE_WINDOWS).some(({ start, end }) => start <= nanos / 1000 && nanos / 1000 <= end);
  const batches = loadSample("tickets/traces.otlp.jsonl.gz").split("\n");
  return batches.filter((batch) => [...batch.matchAll(/"startTimeUnixNano":"(\d+)"/g)].some(isInWindow)).join("\n");
}

test("reading traces", async (t) => {
  const traces = loadTraces();
  const { result, instructions } = await measure(t, ["read"], traces);
  assert.equal(result.spans, traces.match(/"startTimeUnixNano"/g).length);
  checkCount(t, instructions);
});

test("comparing traces", async (t) => {
  const { result, instructions } = await measure(t, ["traces", JSON.stringify(TRACE_WINDOWS)], loadTraces());
  assert.match(result.headline, /pricing/);
  checkCount(t, instructions);
});

test("checking numbers against a log", async (t) => {
  // The last number is not in the log, so every way to find it is tried.
  const claim = "The coordinator loaded 24,908 records, which total 2,018,706 bytes. It skipped 73,519,001 rows.";
  const { result, instructions } = await measure(t, ["numbers", claim], BROKER_LOG);
  assert.deepEqual(result.map((number) => number.status), ["found", "found", "not_found"]);
  checkCount(t, instructions);
});
