// A server whose clock is set back by an hour distrusts the times that it remembers. It needs libfaketime.

import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "../browser/desk.mjs";
import { answerAsQueue, buildGroup, describeSource, startAlertServer, startWatchedSource } from "../support/alerts.mjs";
import { createClock } from "../support/clock.mjs";
import { loadRoom, readParts } from "../support/room.mjs";

test("after the clock is set back", async (context) => {
  const clock = await createClock(context);
  const source = await startWatchedSource(context, answerAsQueue);
  const site = await startAlertServer(context, describeSource("metrics", "prometheus", source), clock.env);
  const slug = await site.notify(buildGroup("Backlog", { started: Math.floor(Date.now() / 1000) - 7_200 }));
  await site.waitForEnd(slug);
  const look = async () => readParts((await loadRoom(site.ada, slug)).axis, "two-facts");
  const listReadings = async () => (await site.loadState(site.slug)).watch.readings;
  const { id } = await site.api.call(`/incidents/${site.slug}/queries`, { stream: "metrics", query: "depth", from: "now-5m", to: "now" });
  await site.ada.send("pin-watch", { slug: site.slug, evidence: id, every_secs: "600" });
  await until("the watch", async () => (await listReadings()).length === 1);
  await until("the value", async () => (await look()).startsWith("The metric 500 "));
  source.answer = () => 500;
  await clock.shift("-1h");

  await context.test("a token keeps its allowance", async () => {
    assert.equal((await site.api.send("/incidents")).status, 200);
  });

  await context.test("the present is read again", () => until("the failure", async () => (await look()).includes("could not be read")));

  await context.test("a watch goes on", async () => {
    await until("a second reading", async () => (await listReadings()).length > 1);
    const [first, second] = await listReadings();
    assert.ok(second.executed_at < first.executed_at);
  });

  await context.test("the chat still hears of changes", async () => {
    await site.ada.send("change-state", { slug: site.slug, state: "mitigated", why: "" });
    await until("the message", () => site.chat.messages.some((text) => text.includes("status changed to mitigated")));
  });
});
