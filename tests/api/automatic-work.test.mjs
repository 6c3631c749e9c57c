// All automatic work together leaves a source's last permit to people.

import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "../browser/desk.mjs";
import { answerAsQueue, buildGroup, createGate, describeSource, startAlertServer, startWatchedSource } from "../support/alerts.mjs";

test("readings, measurements, watches, first looks and the alert history leave the last permit free", async (context) => {
  const source = await startWatchedSource(context, answerAsQueue);
  const site = await startAlertServer(context, describeSource("metrics", "prometheus", source, "permits = 2, timeout_secs = 300"));
  const open = (name) => site.notify(buildGroup(name, { started: Math.floor(Date.now() / 1000) - 900 }));
  const look = (slug) => site.ada.get(`/rpc/room?slug=${slug}`);
  const ask = (query) => site.api.call(`/incidents/${site.slug}/queries`, { stream: "metrics", query, from: "now-5m", to: "now", wait_secs: 10 });
  const [first, second] = [await open("First"), await open("Second")];
  for (const slug of [first, second]) await site.waitForEnd(slug);
  const watched = await ask("depth");

  const [gate, held] = [createGate(), []];
  source.answer = async (request) => {
    if (request.query !== "by_hand") {
      held.push(request.query || request.path);
      await gate.promise;
    }
    return answerAsQueue(request);
  };
  await look(first);
  await until("the first reading", () => held.length > 0);
  await site.ada.send("pin-watch", { slug: site.slug, evidence: watched.id, every_secs: "60" });
  const third = await open("Third");
  const earlierRuns = (await site.listRuns(first)).length;
  const action = site.api.call(`/incidents/${first}/actions`, { text: "Restart", done_at: "now-11m" });
  const pages = await Promise.all([look(second), site.ada.get("/rpc/past-alerts")]);
  assert.deepEqual(pages.map(({ status }) => status), [200, 200]);
  await until("the measurement's query", async () => (await site.listRuns(first)).length > earlierRuns);

  await ask("by_hand");
  assert.equal(held.length, 1, held.join("\n"));
  assert.equal(source.requests.at(-1).query, "by_hand");

  gate.resolve();
  await Promise.all([action, site.waitForEnd(third)]);
  await until("the verdict", async () => (await site.loadState(first)).actions["A-1"].measured);
  await until("the watch", async () => (await site.loadState(site.slug)).watch.readings.length > 0);
});
