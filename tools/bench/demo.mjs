// The demo's start, the drill's first look, typical queries of its simulated cluster, and the memory that they need.
//
// Part of `cargo xtask bench`. To run it alone: INQUEST_BIN=target/release/inquest node tools/bench/demo.mjs [EARLIER_BINARY]
// With an earlier binary, it also reports how much later the demo starts.

import assert from "node:assert/strict";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { startDemo } from "../../tests/browser/demo.mjs";
import { createToken, restClient } from "../../tests/support/agents.mjs";
import { waitForTask } from "../../tests/support/idle.mjs";
import { DEMO_START_DELAY_MS, GOALS, printFigure } from "./goals.mjs";
import { readCpuSeconds, readMemory } from "./usage.mjs";

/** @typedef {import("./goals.mjs").Report} Report */

const ROUNDS = 5;
const STALL = { from: "2026-09-10T13:00:00Z", to: "2026-09-10T14:00:00Z" };
/** Each query, and the demo user who owns its stream. */
const QUERIES = [
  { user: "Kafka on-call", stream: "metrics", query: 'sum by (pod) (rate(kafka_network_requestmetrics_requests_total{request="Produce"}[5m]))' },
  { user: "Kafka on-call", stream: "metrics", query: 'count_values("broker", kafka_topic_partition_leader)', step: "instant" },
  { user: "Platform assistant", stream: "broker-logs", query: "level:ERROR", language: "lucene" },
];

/**
 * @param {() => Promise<number>} measure
 * @returns {Promise<number>}
 */
async function findMedian(measure) {
  const values = [];
  for (let round = 0; round < ROUNDS; round += 1) values.push(await measure());
  return values.sort((one, other) => one - other)[ROUNDS >> 1] ?? Number.NaN;
}

/** @returns {Promise<number>} the milliseconds until the demo listens, in a new data folder */
async function timeStart() {
  const begun = performance.now();
  const demo = await startDemo();
  const took = performance.now() - begun;
  await demo.stop();
  return took;
}

/**
 * Each round has a new demo, as a newcomer does. The CPU time includes that of the simulator.
 * @param {Report} report
 * @returns {Promise<void>}
 */
async function measureDrill(report) {
  let cpuSecs = 0;
  const median = await findMedian(async () => {
    const demo = await startDemo();
    try {
      const cpuBefore = await readCpuSeconds([demo.pid]);
      const begun = performance.now();
      const response = await fetch(`${demo.address}/sign-in/drill`, { method: "POST", redirect: "manual", body: new URLSearchParams({ person: "demo-coordinator" }) });
      assert.equal(response.status, 303);
      await waitForTask(demo, "first_look");
      const took = performance.now() - begun;
      cpuSecs += (await readCpuSeconds([demo.pid])) - cpuBefore;
      return took;
    } finally {
      await demo.stop();
    }
  });
  report("demo: from Start the drill to the end of its first look, p50", median, "ms", GOALS.drillFirstLookMs);
  report("demo: CPU time of that first look, mean", (1000 * cpuSecs) / ROUNDS, "ms");
}

/**
 * @param {Report} report
 * @returns {Promise<void>}
 */
async function measureQueries(report) {
  const demo = await startDemo();
  try {
    const idle = await readMemory(demo.pid);
    for (const { user, ...query } of QUERIES) {
      const { call } = restClient(demo.address, createToken(demo.data, "Bench", { user }), "/incidents/lock-convoy");
      const median = await findMedian(async () => {
        const begun = performance.now();
        const { outcome } = await call("/queries", { ...query, ...STALL });
        assert.equal(outcome, "value", query.query);
        return performance.now() - begun;
      });
      report(`demo: ${query.query}, p50`, median, "ms", GOALS.simulatedQueryMs);
    }
    // The simulator generates its data on the first request. The growth also has Inquest's own work.
    const busy = await readMemory(demo.pid);
    report("demo: idle heap", idle.heap, "MiB");
    report("demo: growth of the heap by these queries", busy.heap - idle.heap, "MiB", GOALS.simulatorMib);
  } finally {
    await demo.stop();
  }
}

/**
 * @param {Report} report
 * @param {string} [earlierBinary]
 * @returns {Promise<void>}
 */
export async function measureDemo(report, earlierBinary) {
  const start = await findMedian(timeStart);
  report("demo: start in a new folder, p50", start, "ms");
  await measureDrill(report);
  await measureQueries(report);
  if (!earlierBinary) return;
  process.env.INQUEST_BIN = earlierBinary;
  report("demo: start, later than the earlier binary by", start - (await findMedian(timeStart)), "ms", DEMO_START_DELAY_MS);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await measureDemo(printFigure, process.argv[2]);
}
