// Replays the cases of tests/samples/alert-rules to one server, and compares its answers with the recording's truth.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { serveArchivedFolder } from "../browser/prometheus.mjs";
import { startRoom } from "../browser/stub.mjs";
import { createToken, restClient } from "./agents.mjs";
import { startChat, toTime } from "./alerts.mjs";
import { createClock } from "./clock.mjs";
import { waitForIdle, waitForTask } from "./idle.mjs";
import { toSecs } from "./replay.mjs";
import { startScanlessSource } from "./scanless-source.mjs";

/** Their rules measure a slope, so a person must confirm them. */
const UNPROVEN_RECOVERIES = ["growing"];
const FOLDER = fileURLToPath(new URL("../samples/alert-rules", import.meta.url));
const readSample = (path) => readFile(join(FOLDER, path), "utf8");
const TRUTH = JSON.parse(await readSample("truth.json"));
/** On a busy machine, the readings of all cases can fall due together. */
const IDLE_LIMIT_MS = 240_000;
/** The last notification had arrived by then. The answers are read a minute and a half later, so every rule is read more than once. */
const DELIVERY_SECS = toSecs(TRUTH.read_at) - 90;

export const CASES = Object.keys(TRUTH.cases);
export const CASES_FOR_PROMETHEUS_3 = ["dotted", "native", "offset1", "offset2"];

/**
 * Serves one of the recording's databases, and returns its URL.
 * @param {import("node:test").TestContext} context
 * @param {{ suffix: string, cases: string[], program: string }} options `suffix` ends the names of the database and of its rules
 * @returns {Promise<string>}
 */
async function serveDatabase(context, { suffix, cases, program }) {
  const { groups } = JSON.parse(await readSample(`rules${suffix}.yml`));
  const listed = groups.filter(({ name }) => cases.includes(name));
  const { url, stop } = await serveArchivedFolder(join(FOLDER, "tsdb.tar.gz"), `tsdb${suffix}`, listed, program);
  context.after(stop);
  return url;
}

/**
 * Chooses between replicas as a load balancer does. For each case that they all have, their answers take turns.
 * @param {string[]} replicas their URLs
 * @returns {(query: string) => string}
 */
function balance(replicas) {
  const turns = new Map(CASES.filter((name) => TRUTH.cases[name].tsdb.length > 1).map((name) => [name, 0]));
  return (query) => {
    const shared = [...turns.keys()].find((name) => query.includes(`"${name}"`));
    if (!shared) return replicas[0];
    turns.set(shared, turns.get(shared) + 1);
    return replicas[turns.get(shared) % replicas.length];
  };
}

/** Starts the recording's sources, and returns their configuration. The links of the alerts name the `hosts`. */
async function startSources(context, cases, program) {
  const [first, second, store] = await Promise.all(["", "-b", "-store"].map((suffix) => serveDatabase(context, { suffix, cases, program })));
  const describe = (name, url, hosts) => `[[source]]\nname = "${name}"\nkind = "prometheus"\nurl = "${url}"\nui_url = ${JSON.stringify(hosts.map((host) => `http://${host}.example`))}\n`;
  const [pairUrl, storeUrl] = [await startScanlessSource(context, balance([first, second])), await startScanlessSource(context, () => store)];
  return describe("pair", pairUrl, ["a", "b"]) + describe("store", storeUrl, ["edge"]);
}

/** Delivers the case's notifications and records its action. Returns the path of its incident. */
async function deliver(api, name) {
  const receipts = [];
  for (const line of (await readSample(`webhooks/${name}.jsonl`)).trim().split("\n")) receipts.push(await api.call("/webhooks/alertmanager", JSON.parse(line).body));
  const path = `/incidents/${receipts[0].incident}`;
  await api.call(`${path}/actions`, { text: "Applied the fix", done_at: TRUTH.action });
  return path;
}

/** Inquest's answer in the terms of the truth. A rule's name has its severity if another rule has the same name. */
function toAnswer({ alert, effect }) {
  const { kind, recovered_at, failed_again_at, unproven_until } = effect.verdict ?? {};
  const firing = (alert.rules ?? []).filter(({ alert_state }) => alert_state === "firing");
  return {
    verdict: `${unproven_until ? "quiet" : kind}${failed_again_at ? " with a relapse" : ""}`,
    recovered_at: recovered_at ?? null,
    firing_severities: firing.map(({ name }) => name.match(/\((\w+)\)$/)?.[1] ?? "critical"),
  };
}

function check(name, seen) {
  const [answer, right] = [toAnswer(seen), TRUTH.cases[name]];
  if (UNPROVEN_RECOVERIES.includes(name)) return assert.deepEqual([answer.verdict, seen.alert.rules[0].doubt], ["inconclusive", "unproven"]);
  const isRightTime = (time) => (time && right.recovered_at ? Math.abs(toSecs(time) - toSecs(right.recovered_at)) <= TRUTH.tolerance_secs : !time && !right.recovered_at);
  const describe = ({ verdict, recovered_at, firing_severities }) => `${verdict}, recovery ${recovered_at ?? "none"}, firing [${firing_severities}]`;
  const line = `${name}: Inquest has ${describe(answer)}; right is ${describe(right)}. ${right.why} Inquest says "${seen.effect.summary}" and "${seen.alert.now}"`;
  assert.ok(answer.verdict === right.verdict && isRightTime(answer.recovered_at) && String(answer.firing_severities) === String(right.firing_severities), line);
  // The truth does not say whether the incident counts as recovered while it is only quiet.
  if (right.verdict !== "quiet") assert.ok(isRightTime(seen.alert.recovered_at), `${line}, and dates the incident's recovery to ${seen.alert.recovered_at}`);
}

/**
 * Plays the cases until the end of the recording, and returns a check for each.
 * @param {import("node:test").TestContext} context
 * @param {string[]} cases
 * @param {string} program the Prometheus that serves the recording
 * @returns {Promise<Record<string, () => Promise<void>>>}
 */
export async function replayAlertRules(context, cases, program) {
  let server;
  // The server must end before its clock is removed.
  context.after(() => server?.stop());
  const [clock, chat] = [await createClock(context), await startChat(context)];
  const setClock = (secs) => clock.shift(toTime(secs).slice(0, 19).replace("T", " "));
  await setClock(DELIVERY_SECS);
  server = await startRoom(chat.config + (await startSources(context, cases, program)), "pair", clock.env);
  const api = restClient(server.address, createToken(server.data, "Alerts", { user: "Ada", budget: 100_000 }));
  const paths = {};
  for (const name of cases) {
    paths[name] = await deliver(api, name);
    // In a storm of alerts, a first look may leave out the history.
    await waitForTask(server, "first_look", IDLE_LIMIT_MS);
  }
  await waitForIdle(server, IDLE_LIMIT_MS);
  await setClock(toSecs(TRUTH.read_at));
  // The server answers with its last reading if the renewal takes long, so these requests only start the renewals.
  for (const path of Object.values(paths)) await api.call(`${path}/briefing`);
  await waitForIdle(server, IDLE_LIMIT_MS);

  async function read(path) {
    await api.call(`${path}/actions/A-1/measurement`, {});
    return { alert: (await api.call(`${path}/briefing`)).alert, effect: (await api.call(`${path}/items/A-1`)).effect };
  }
  return Object.fromEntries(cases.map((name) => [name, async () => check(name, await read(paths[name]))]));
}
