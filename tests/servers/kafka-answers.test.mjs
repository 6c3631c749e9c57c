// From metrics alone, the first screen of a Kafka alert names the broker or the group, and the mechanism.

import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "../browser/desk.mjs";
import { describeMetrics, openFromAlert, serveMetrics } from "../browser/recordings.mjs";
import { loadAnalysis } from "../support/forms.mjs";
import { INCIDENTS, at, checkFirstScreen, openIncident } from "../support/kafka-answers.mjs";
import { assertNear, toSecs } from "../support/replay.mjs";

async function serve(context, recording) {
  const metrics = await serveMetrics(recording);
  context.after(metrics.stop);
  return describeMetrics(metrics);
}

const load = async (server, route) => (await server.ada.get(`/rpc/${route}?slug=${server.slug}`)).json();

test("a cluster with three faults", async (context) => {
  const sources = await serve(context, "kafka-live");

  await context.test("a killed broker is named once, with the topic that refuses writes", async (context) => {
    const { lines, text } = await checkFirstScreen(await openIncident(context, INCIDENTS.crash, sources), INCIDENTS.crash);
    assertNear(lines[0].at, toSecs(at("07:00:05")), 45, "the loss of the broker");
    assert.match(text, /led 14 partitions.*40 are under-replicated.*NOT_ENOUGH_REPLICAS/s);
    assert.doesNotMatch(text, /stopped answering scrapes/);
  });

  await context.test("a rebalance storm belongs to its group", async (context) => {
    await checkFirstScreen(await openIncident(context, INCIDENTS.storm, sources), INCIDENTS.storm);
  });

  await context.test("a slow follower is named, although the others have alerted", async (context) => {
    const server = await openIncident(context, INCIDENTS.stall, sources);
    await checkFirstScreen(server, INCIDENTS.stall);
    assert.ok((await loadAnalysis(server.ada, server.slug, "consumer_groups")).snapshot, "a page without a line is filled too");
  });

  await context.test("another alert starts no Kafka analysis", async (context) => {
    const alert = { status: "firing", startsAt: at("06:30:00"), labels: { alertname: "CheckoutErrors", job: "checkout" } };
    const server = await openFromAlert({ blind_cutoff: at("06:32:00"), webhook: { groupKey: "checkout", alerts: [alert] } }, sources);
    context.after(() => server.stop());
    assert.deepEqual((await loadAnalysis(server.ada, server.slug, "consumer_groups")).choices, []);
  });
});

test("commits that time out are found in their own episode, and again by a later scan", async (context) => {
  const server = await openIncident(context, INCIDENTS.timeouts, await serve(context, "missed-completion"));
  const first = await checkFirstScreen(server, INCIDENTS.timeouts);
  const { scans } = await server.rest.call("/analyses/changes");
  assertNear(scans[0].window.from, toSecs(at("06:53:30")), 30, "the onset");

  await server.ada.send("scan-again", { slug: server.slug });
  await until("the end of the second look", async () => !(await load(server, "overview-alert")).is_running, 180_000);
  const second = await checkFirstScreen(server, INCIDENTS.timeouts);
  for (const [index, { page }] of second.lines.entries()) assert.notEqual(page, first.lines[index].page);
});
