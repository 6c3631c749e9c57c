// Time to resolve a large alert group, beside a small one. Part of `cargo xtask bench`.

import { performance } from "node:perf_hooks";
import { createToken, restClient } from "../../tests/browser/agents.mjs";
import { startIdleRoom } from "../../tests/browser/load.mjs";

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
 * @param {import("./scale.mjs").Report} report receives each result with its goal
 * @returns {Promise<void>}
 */
export async function measureAlerts(report) {
  const room = await startIdleRoom();
  try {
    const api = restClient(room.address, createToken(room.data, "Alerts", { user: "Ada" }));
    const [small, large] = [await measureResolution(api, 500), await measureResolution(api, 5_000)];
    // Quadratic growth would give a factor of 100.
    report("resolve 5,000 alerts", large, "ms", `< 40 times the ${small.toFixed(0)} ms for 500`, large < 40 * small);
  } finally {
    await room.stop();
  }
}
