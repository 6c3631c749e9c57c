// What following an alert costs, and what a long, silenced or partly answered one shows, on a real Prometheus.

import assert from "node:assert/strict";
import { test } from "node:test";
import { signIn } from "../browser/desk.mjs";
import { startWatchedSource } from "../support/alerts.mjs";
import { ACTION as START, HOUR } from "../support/episode-cases.mjs";
import { countReadingSamples, measureFlapping } from "../support/growth.mjs";
import { waitForIdle } from "../support/idle.mjs";
import { assertNear, listNotifications, listStatuses, saysRecovered, startReplay } from "../support/replay.mjs";
import { startRuleStore } from "../support/rule-store.mjs";

const RULE = { name: "Backlog", expr: "queue_size > 100", holdSecs: 0, labels: {} };
const GRID = { start: START - 2 * HOUR, end: START + 31 * HOUR, step: 15 };

/** A queue that is full in each of the `faults`, in seconds after the start. Only the first is notified. */
async function followQueue(context, faults) {
  const store = await startRuleStore(context, [RULE]);
  await store.scrape('queue_size{job="mail"}', GRID, (at) => (faults.some(([from, to]) => START + from <= at && at < START + to) ? 500 : 5));
  const [notified] = await store.run(RULE, GRID);
  const warnings = [];
  const source = await startWatchedSource(context, async ({ path, form }) => {
    const response = await fetch(`${store.url}${path}?${form}`).catch(() => undefined);
    return response?.ok ? Response.json({ ...(await response.json()), warnings }) : (response ?? 502);
  });
  const replay = await startReplay(context, source.address, START);
  const incident = replay.follow(listNotifications(RULE.name, [notified]));
  async function readAt(secs) {
    await replay.playUntil(START + secs);
    await incident.read();
    await waitForIdle(replay.server);
    return incident.read();
  }
  return { replay, incident, warnings, readAt };
}

test("a reading of 102 series takes under 100,000 samples", async (context) => {
  const counts = await countReadingSamples(context);
  assert.ok(counts.every((count) => 0 < count && count < 100_000), String(counts));
});

test("the 2,000th flap stores no more than twice the second, and its wall stays under 50 kB", async (context) => {
  const figures = await measureFlapping(context, 2000);
  assert.ok(figures.lastBytes <= 2 * figures.secondBytes && figures.wallBytes < 50_000, JSON.stringify(figures));
});

test("a partial response shows the value with a warning, and proves no recovery", async (context) => {
  const { warnings, readAt } = await followQueue(context, [[0, 900]]);
  await readAt(300);
  warnings.push("receive series from store-1: connection refused");
  const failing = await readAt(600);
  assert.match(failing.now, /^500 now \(the source warns that data may be missing\)/);
  assert.deepEqual(listStatuses(failing), ["firing"]);

  const fixed = await readAt(1500);
  assert.match(fixed.now, /^5 now \(the source warns/);
  assert.deepEqual([listStatuses(fixed), saysRecovered(fixed)], [["not_read"], false]);

  warnings.length = 0;
  assertNear((await readAt(1800)).recovered_at, START + 900, 30, "the recovery");
});

test("the chat hears of a relapse that no notification reports", async (context) => {
  const { incident, readAt } = await followQueue(context, [[0, 900], [1800, 3600]]);
  await readAt(1200);
  await incident.hear(/all alerts have resolved/);
  await readAt(2100);
  await incident.hear(/no alert is reported as firing, but Backlog still fires/);
});

test("Scan again scans the present of an alert that has fired for 30 hours", async (context) => {
  const { replay, incident, readAt } = await followQueue(context, [[0, 32 * HOUR]]);
  await readAt(30 * HOUR);
  // The first session has expired meanwhile.
  const ada = await signIn(replay.server.address, "Ada", replay.server.password);
  await ada.send("scan-again", { slug: incident.slug() });
  await waitForIdle(replay.server);
  const [{ windows }] = (await (await ada.get(`/rpc/changes?slug=${incident.slug()}`)).json()).view.view.scans;
  assert.deepEqual([windows.incident.start / 1e6, windows.incident.end / 1e6], [START + 29.5 * HOUR, START + 30 * HOUR]);
});
