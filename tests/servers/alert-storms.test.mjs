// First looks in a storm of alerts, with a slow chart, and on two servers.

import assert from "node:assert/strict";
import { test } from "node:test";
import { FAULT, answerAsQueue, buildGroup, createGate, describeSource, hang, startAlertServer, startChat, startWatchedSource } from "../support/alerts.mjs";
import { startCluster } from "../support/cluster.mjs";
import { until } from "../browser/desk.mjs";

const ALERTS = 200;
const SENDERS = 8;
const STORM_MS = 300_000;
/** The source answers only for the alert's own metric, and lists no series to scan. */
const NO_SERIES = "The scan of metrics is incomplete. Not enough data: the source has no series in these windows.";

/** Returns what each overview says once every pass has ended. The alerts start within 20 seconds. */
async function sendStorm(server) {
  const slugs = [];
  async function send(sender) {
    for (let number = sender; number < ALERTS; number += SENDERS) slugs.push(await server.notify(buildGroup(`Storm${number}`, { started: FAULT + 300 + (number % 20) })));
  }
  await Promise.all(Array.from({ length: SENDERS }, (_, sender) => send(sender)));
  assert.equal(new Set(slugs).size, ALERTS);
  const alerts = [];
  for (const slug of slugs) alerts.push({ slug, ...(await server.waitForEnd(slug, STORM_MS)) });
  return alerts;
}

test("a storm sends at most 20 requests to a source that answers 503", async (context) => {
  const metrics = await startWatchedSource(context, () => 503);
  const server = await startAlertServer(context, describeSource("metrics", "prometheus", metrics));
  const alerts = await sendStorm(server);
  context.diagnostic(`${metrics.requests.length} requests, with health checks`);
  assert.ok(metrics.requests.length <= 20, `${metrics.requests.length} requests`);
  for (const { skipped } of alerts) assert.match(skipped.join(" "), /^No onset was estimated: .*metrics was not scanned: /);

  await server.api.call(`/incidents/${server.slug}/status`, { status: "mitigated" });
  await until("the chat to catch up", () => server.chat.messages.some((text) => text.includes("mitigated")), STORM_MS);
  const reports = server.chat.listReports();
  assert.ok(reports.length > 0 && reports.length <= 20, `${reports.length} messages about passes`);
  assert.deepEqual(reports.filter((text) => text.includes("leads")), []);
});

test("on a healthy source, every incident of a storm gets its chart, and all share one scan", async (context) => {
  const metrics = await startWatchedSource(context, answerAsQueue);
  const server = await startAlertServer(context, describeSource("metrics", "prometheus", metrics));
  for (const { slug, onset, skipped } of await sendStorm(server)) {
    assert.match(onset, /^Impact began 09:5(4:5\d|5:00) UTC \(estimated from the chart\)$/);
    assert.deepEqual([(await server.loadState(slug)).overview_pins.length, skipped], [1, [NO_SERIES]]);
  }
  assert.equal(metrics.requests.filter(({ path }) => path === "/api/v1/metadata").length, 1);
});

test("other sources are scanned while the chart's source hangs, and again for the onset", async (context) => {
  const recovery = createGate();
  const metrics = await startWatchedSource(context, (request) => recovery.promise.then(() => answerAsQueue(request)));
  const other = await startWatchedSource(context, answerAsQueue);
  const server = await startAlertServer(context, describeSource("metrics", "prometheus", metrics, "timeout_secs = 300") + describeSource("other", "prometheus", other));
  const slug = await server.notify(buildGroup("Backlog", { base: metrics.address }));
  const listScans = async () => (await server.listRuns(slug)).filter(({ source, progress }) => source === "other" && progress.answered);
  await until("the scan of the other source", async () => (await listScans()).length === 1);
  recovery.resolve();
  await server.waitForEnd(slug);
  assert.deepEqual((await listScans()).map(({ query }) => query.window.start / 1e6), [FAULT + 300, FAULT]);
});

test("the survivor of two servers repeats the other's pass, but not while that one lives", async (context) => {
  const metrics = await startWatchedSource(context, (request) => (request.query.includes("depth") ? hang() : answerAsQueue(request)));
  const chat = await startChat(context);
  const cluster = await startCluster(chat.config + describeSource("metrics", "prometheus", metrics, "timeout_secs = 300"));
  context.after(() => cluster.stop());
  const [victim, survivor] = cluster.servers;
  const fields = { severity: "2", onset: "", description: "", labels: "", "sources[0]": "metrics" };
  const startPass = (server, title) => server.ada.send("start-incident", { ...fields, title, alert: JSON.stringify(buildGroup(title)) });
  const [lost, alive] = [await startPass(victim, "Lost"), await startPass(survivor, "Alive")];
  await until("both queries", () => metrics.requests.filter(({ query }) => query.includes("depth")).length === 2);
  await victim.kill();
  metrics.answer = answerAsQueue;
  assert.match(await chat.waitForReport(lost), /Impact began 09:55:00 UTC \(estimated from the chart\)/);
  const isRunning = async (slug) => (await (await survivor.ada.get(`/rpc/overview-alert?slug=${slug}`)).json()).is_running;
  assert.deepEqual([await isRunning(lost), await isRunning(alive)], [false, true]);
});
