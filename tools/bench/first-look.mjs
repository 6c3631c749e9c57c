// The CPU time of Inquest beside that of its three sources, during the first looks of tests/samples/rides. It needs libfaketime and pgrep.
//
// Part of `cargo xtask bench`. Alone, on a lab that it starts, or on a running one:
// INQUEST_BIN=$PWD/target/release/inquest node tools/bench/first-look.mjs [CONFIG LAB_PID]

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFile } from "node:fs/promises";
import process from "node:process";
import { setTimeout } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { until } from "../../tests/browser/desk.mjs";
import { METRICS, freezeClock, listIncidents } from "../../tests/browser/recordings.mjs";
import { startRoom } from "../../tests/browser/stub.mjs";
import { createToken, restClient } from "../../tests/support/agents.mjs";
import { startLab } from "../../tests/support/lab.mjs";
import { printFigure } from "./goals.mjs";
import { readCpuSeconds } from "./usage.mjs";

/** @typedef {import("./goals.mjs").Report} Report */
/** @typedef {{ sources: string, pid?: number }} Lab */

/** Answering a poll counts as Inquest's work, so polls are rare. */
const POLL_MS = 500;
const WAIT_MS = 180_000;
/** Sources that use more of a core than this still work on their import, which would flatter the ratio. */
const MAX_IDLE_SHARE = 0.05;

/** @type {(pids: number[]) => Promise<boolean>} */
async function areIdle(pids) {
  const before = await readCpuSeconds(pids);
  await setTimeout(1000);
  return (await readCpuSeconds(pids)) - before <= MAX_IDLE_SHARE;
}

/**
 * Runs one first look on a new server.
 * @param {{ blind_cutoff: string, webhook: object }} incident
 * @param {string} config of the sources
 * @param {number[]} pids of the sources
 * @returns {Promise<{ inquest: number, sources: number }>} the CPU seconds from the webhook to the end
 */
async function runFirstLook(incident, config, pids) {
  const server = await startRoom(`[alerts]\nfirst_pass = true\n${config}`, METRICS, freezeClock(incident.blind_cutoff));
  try {
    const api = restClient(server.address, createToken(server.data, "Alerts", { user: "Ada" }));
    const readUsage = async () => ({ inquest: await readCpuSeconds([server.pid]), sources: await readCpuSeconds(pids) });
    await until("idle sources", () => areIdle(pids), WAIT_MS);
    const before = await readUsage();
    const { incident: slug } = await api.call("/webhooks/alertmanager", incident.webhook);
    const { skipped, leads } = await until("the end of the first look", async () => {
      await setTimeout(POLL_MS);
      const alert = await (await server.ada.get(`/rpc/overview-alert?slug=${slug}`)).json();
      return !alert.is_running && alert;
    }, WAIT_MS);
    const after = await readUsage();
    assert.deepEqual(skipped, [], "the first look must do all its work");
    assert.ok(leads.length > 0, "the first look must find leads");
    return { inquest: after.inquest - before.inquest, sources: after.sources - before.sources };
  } finally {
    await server.stop();
  }
}

/** @type {(report: Report, lab: Lab) => Promise<void>} */
async function measureOnLab(report, lab) {
  const pids = execFileSync("pgrep", ["-P", String(lab.pid)], { encoding: "utf8" }).trim().split("\n").map(Number);
  assert.equal(pids.length, 3, "the lab must run a server each for metrics, logs and traces");
  for (const [index, incident] of (await listIncidents("rides")).entries()) {
    const { inquest, sources } = await runFirstLook(incident, lab.sources, pids);
    const name = `first look of rides, incident ${index + 1}`;
    report(`${name}: CPU time of Inquest`, inquest, "s");
    report(`${name}: CPU time of its sources`, sources, "s");
    report(`${name}: ratio of the two`, inquest / sources, "times");
  }
}

/** @type {(report: Report) => Promise<void>} */
export async function measureFirstLookCpu(report) {
  const lab = await startLab("rides");
  await measureOnLab(report, lab).finally(lab.stop);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const [config, pid] = process.argv.slice(2);
  await (config ? measureOnLab(printFigure, { sources: await readFile(config, "utf8"), pid: Number(pid) }) : measureFirstLookCpu(printFigure));
}
