// Every figure on the What changed page is what its query returns from a real Prometheus, on every recording.

import assert from "node:assert/strict";
import { test } from "node:test";
import { serveRecording } from "../browser/prometheus.mjs";
import { METRICS, RECORDINGS, describeMetrics, listIncidents, scanStreams, serveMetrics } from "../browser/recordings.mjs";
import { startRoom } from "../browser/stub.mjs";
import { checkFigures } from "../support/figures.mjs";

/** The phases of samples/kafka-recording/INDEX.md. */
const KAFKA_BASELINE = { healthy_from: "2026-12-24T23:37:38Z", healthy_to: "2026-12-24T23:40:38Z" };
const KAFKA_PHASES = {
  "a broker stops": { from: "2026-12-24T23:40:38Z", to: "2026-12-24T23:41:50Z", ...KAFKA_BASELINE },
  "a convoy with failed scrapes": { from: "2026-12-24T23:44:17Z", to: "2026-12-24T23:45:52Z", ...KAFKA_BASELINE },
};

async function checkScan(context, prometheus, server, windows) {
  const figures = await checkFigures(prometheus, server, await scanStreams(server, [METRICS], windows));
  assert.ok(figures.some(({ shift }) => shift.score > 0), "nothing moved");
  context.diagnostic(`${new Set(figures.map(({ shift }) => shift.query)).size} queries`);
}

/** `scans` has the windows of each subtest. */
async function checkRecording(context, prometheus, scans) {
  context.after(() => prometheus.stop());
  const server = await startRoom(`[api]\nrequests_per_minute = 1000000\n${describeMetrics(prometheus)}`, METRICS);
  context.after(() => server.stop());
  for (const [name, windows] of Object.entries(scans)) await context.test(name, (subtest) => checkScan(subtest, prometheus, server, windows));
}

for (const recording of RECORDINGS) {
  test(`each figure of ${recording} is what its query returns`, async (context) => {
    const incidents = await listIncidents(recording);
    const scans = Object.fromEntries(incidents.map(({ title, onset, blind_cutoff }) => [title, { from: onset, to: blind_cutoff }]));
    await checkRecording(context, await serveMetrics(recording), scans);
  });
}

test("each figure of the Kafka cluster is what its query returns", async (context) => {
  await checkRecording(context, await serveRecording(), KAFKA_PHASES);
});
