// In the recording kafka-placement, one broker throttles a consumer while the machine's load slows all four. Prometheus gives the expected values.

import assert from "node:assert/strict";
import { test } from "node:test";
import { toTime } from "../support/alerts.mjs";
import { loadAnalysis } from "../support/forms.mjs";
import { waitForIdle } from "../support/idle.mjs";
import { at, openPlacement } from "../support/placement.mjs";

const ALIKE = "Produce purgatory time rose alike on all 4 brokers.";

test("a fetch quota on one broker, while all are slower", async (context) => {
  const { server, slug, call, replay, prometheus } = await openPlacement(context);
  const loadPage = async (incident, path) => (await server.ada.get(`/i/${incident}/${path}`)).text();
  // The coordinator of the alert's incident may not query.
  const fields = { title: "Kafka is slow", severity: "2", onset: "", description: "", labels: "", "sources[0]": "metrics", streams: "", solo: "on" };
  const solo = await server.ada.send("start-incident", fields);
  const callSolo = (path, body) => replay.api.call(`/incidents/${solo}${path}`, body);

  async function ask(query, clock) {
    const { data } = await (await fetch(`${prometheus}/api/v1/query?${new URLSearchParams({ query, time: at(clock) })}`)).json();
    return Number(data.result[0].value[1]);
  }

  /** Queries the request types that are read by default. */
  async function compare(...clocks) {
    const [from, to, healthy_from, healthy_to] = clocks.map((clock) => toTime(at(clock)));
    await callSolo("/analyses/queries", { analysis: "request_path", stream: "metrics", from, to, healthy_from, healthy_to });
    await waitForIdle(server);
    return callSolo("/analyses/request-path");
  }

  await context.test("the first look names the broker that throttles, and no other", async () => {
    const peakMs = await ask('max(max_over_time(kafka_network_requestmetrics_throttletimems{request="FetchConsumer"}[4m]))', "18:01:42");
    const { summary, advice } = await call("/analyses/request-path");
    assert.equal(summary, `A quota delays FetchConsumer requests by up to ${(peakMs / 1000).toFixed(1)} s on events-broker-2.`);
    assert.ok(advice.includes(ALIKE), advice);
    assert.doesNotMatch(advice, /events-broker-[013]/);
    const page = await loadPage(slug, "queue-map");
    for (const text of [summary, "events-broker-2: change broker", "FetchConsumer, quota delay"]) assert.ok(page.includes(text), text);
    assert.doesNotMatch(JSON.stringify((await call("/briefing")).leads), /purgatory/);
  });

  await context.test("another broker is like the rest, and points to the quota", async () => {
    const { map } = await loadAnalysis(server.ada, slug, "request_path", { broker: "events-broker-3" });
    assert.equal(map.said, ALIKE);
    assert.match(map.advice, /events-broker-2 throttles FetchConsumer/);
  });

  await context.test("the dialog offers consumer fetches, already chosen", async () => {
    assert.match(await loadPage(solo, "queue-map?dialog=query-request-path"), /<input(?=[^>]*value="FetchConsumer")[^>]* checked/);
  });

  await context.test("before the fault, no broker is named", async () => {
    const { summary, advice, first_slow_stage } = await compare("17:52:00", "17:57:30", "17:36:00", "17:46:00");
    assert.deepEqual([summary, first_slow_stage], [ALIKE, undefined]);
    assert.doesNotMatch(advice, /events-broker/);
    const p75 = 'quantile_over_time(0.5, kafka_network_requestmetrics_remotetimems{request="Produce",quantile="0.75",pod=~".*broker.*"}[330s])';
    const [, ...range] = advice.match(/between (\d+) ms and (\d+) ms/).map(Number);
    // One scrape more or less at the window's edge moves a median by a few milliseconds.
    for (const [index, edge] of ["min", "max"].entries()) assert.ok(Math.abs(range[index] - (await ask(`${edge}(${p75})`, "17:57:30"))) < 5, advice);
  });

  await context.test("a reading without consumer fetches names no broker", async () => {
    const [from, to, healthy_from, healthy_to] = ["17:58:07", "18:00:33", "17:46:07", "17:56:07"].map((clock) => toTime(at(clock)));
    const requests = { "requests[0]": "Produce", "requests[1]": "FetchFollower" };
    await server.ada.send("take-queue-map", { slug: solo, stream: "metrics", from, to, healthy_from, healthy_to, ...requests });
    await waitForIdle(server);
    const { summary, advice } = await callSolo("/analyses/request-path");
    assert.equal(summary, ALIKE);
    assert.doesNotMatch(advice, /events-broker/);
    assert.doesNotMatch(await loadPage(solo, "queue-map"), /Bottleneck|Signals disagree/);
  });
});
