// Time to resolve a large alert group, beside a small one, and time of a first look. Part of `cargo xtask bench`.
//
// The pass covers the metrics of samples/tickets. first-screen.mjs times one with logs and traces.

import assert from "node:assert/strict";
import { performance } from "node:perf_hooks";
import { createToken, restClient } from "../../tests/support/agents.mjs";
import { until } from "../../tests/browser/desk.mjs";
import { startIdleServer } from "../../tests/support/load.mjs";
import { METRICS, describeMetrics, serveMetrics } from "../../tests/browser/recordings.mjs";
import { sample, startRoom } from "../../tests/browser/stub.mjs";

const OVERVIEW_LOADS = 51;

/**
 * @param {ReturnType<typeof restClient>} api
 * @param {number} count
 * @returns {Promise<number>} milliseconds
 */
async function measureResolution(api, count) {
  /** @param {object} fields */
  const notify = (fields) => {
    const alerts = Array.from({ length: count }, (_, index) => ({
      labels: { alertname: "Errors", pod: `web-${index}` },
      fingerprint: index.toString(16),
      startsAt: "2024-03-01T10:00:00Z",
      ...fields,
    }));
    return api.call("/webhooks/alertmanager", { groupKey: `${count} alerts`, alerts });
  };
  await notify({ status: "firing" });
  const start = performance.now();
  await notify({ status: "resolved", endsAt: "2024-03-01T10:20:00Z" });
  return performance.now() - start;
}

/**
 * @param {import("./goals.mjs").Report} report
 * @returns {Promise<void>}
 */
export async function measureFirstPass(report) {
  const webhook = JSON.parse(String(await sample("tickets/alert-2.json")));
  const prometheus = await serveMetrics("tickets");
  const server = await startRoom(`${describeMetrics(prometheus)}[alerts]\nfirst_pass = true\n`, METRICS);
  try {
    const api = restClient(server.address, createToken(server.data, "Alerts", { user: "Ada" }));
    const start = performance.now();
    const { incident } = await api.call("/webhooks/alertmanager", webhook);
    const load = async () => (await server.ada.get(`/rpc/overview-alert?slug=${incident}`)).json();
    await until("the end of the first look", async () => !(await load()).is_running, 120_000);
    const seconds = (performance.now() - start) / 1000;
    const { leads, skipped } = await load();
    assert.ok(leads.length > 0 && skipped.length === 0, "the first look must be complete and have leads");
    report("first look on the tickets' metrics", seconds, "s");
    const times = [];
    for (let round = 0; round < OVERVIEW_LOADS; round += 1) {
      const asked = performance.now();
      await (await server.ada.get(`/rpc/overview-screen?slug=${incident}`)).arrayBuffer();
      times.push(performance.now() - asked);
    }
    const median = times.toSorted((one, other) => one - other)[Math.floor(OVERVIEW_LOADS / 2)] ?? NaN;
    report("overview after a first look, median", median, "ms");
  } finally {
    await server.stop();
    await prometheus.stop();
  }
}

/**
 * @param {import("./goals.mjs").Report} report
 * @returns {Promise<void>}
 */
export async function measureAlerts(report) {
  const server = await startIdleServer();
  try {
    const api = restClient(server.address, createToken(server.data, "Alerts", { user: "Ada" }));
    const [small, large] = [await measureResolution(api, 500), await measureResolution(api, 5_000)];
    report(`resolve 5,000 alerts (${small.toFixed(0)} ms for 500)`, large, "ms");
  } finally {
    await server.stop();
  }
}
