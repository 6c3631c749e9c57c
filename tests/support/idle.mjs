// Waits for a server's background work, by its metrics.

import assert from "node:assert/strict";
import { until } from "../browser/desk.mjs";

/**
 * The series of the work that is running or due, such as `due{task="following"}`.
 * @param {{ address: string }} server
 * @returns {Promise<string[]>}
 */
export async function listOpenWork({ address }) {
  const metrics = await (await fetch(`${address}/metrics`)).text();
  const samples = [...metrics.matchAll(/^inquest_tasks_(\S+) (\d+)$/gm)];
  assert.ok(samples.length > 0, "the server reports no tasks");
  return samples.filter(([, , count]) => count !== "0").map(([, series]) => series);
}

/**
 * Waits until the server has done the work that earlier requests called for. That includes neither chat messages nor work for a later time, such as the next poll of a rule.
 * @param {{ address: string }} server
 * @param {number} [limitMs]
 */
export async function waitForIdle(server, limitMs = 60_000) {
  /** @type {string[]} */
  let open = [];
  async function isIdle() {
    open = await listOpenWork(server);
    return open.length === 0;
  }
  await until("an idle server", isIdle, limitMs).catch((cause) => {
    throw new Error(`the server did not become idle: ${open.join(", ")}`, { cause });
  });
}

/**
 * Waits until no task of this name runs. Unlike `waitForIdle`, it does not wait out the pause before work that is due.
 * @param {{ address: string }} server
 * @param {string} task
 * @param {number} [limitMs]
 */
export async function waitForTask(server, task, limitMs = 60_000) {
  await until(`the end of the task ${task}`, async () => !(await listOpenWork(server)).includes(`running{task="${task}"}`), limitMs);
}
