// The overview and the Leadership page follow some of a recorded cluster's partitions. The README of each recording says what happened.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { post, until } from "../browser/desk.mjs";
import { serveMetrics } from "../browser/recordings.mjs";
import { startSource } from "../browser/stub.mjs";
import { toTime } from "../support/alerts.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { at, openPlacement } from "../support/placement.mjs";
import { askPrometheus } from "../support/raw-partitions.mjs";
import { startRelay } from "../support/relay.mjs";
import { startReplay, toSecs } from "../support/replay.mjs";
import { loadRoom, readLeadership, toText } from "../support/room.mjs";

const SKEW = /^events-broker-2 leads 9 of the 12 partitions of the group eta-calculator, 3\.00 times an even share, and has led more than its share since 17:5[78]\./;
const describe = ({ headline, caveats }) => [headline, ...caveats].join(" ");

/** Waits until the page has a placement, or says why it has no reading. */
function loadPage(viewer, slug, params = {}) {
  const query = new URLSearchParams({ slug, analysis: "leadership" });
  for (const [name, value] of Object.entries(params)) query.set(`params[${name}]`, value);
  return until("the live page", async () => {
    const page = await (await viewer.get(`/rpc/kafka-reading?${query}`)).json();
    return !JSON.stringify(page).includes("Still querying") && page;
  });
}

/** Records a reading as a finding, and returns the address of its draft. */
async function store({ address, cookie }, fields) {
  const response = await post(address, cookie, "store-kafka-reading", { command_id: randomUUID(), analysis: "leadership", ...fields });
  return new URL(response.headers.get("location"), address);
}

const waitForHeadline = (viewer, slug, pattern) => until(`the headline ${pattern}`, async () => {
  const room = await loadRoom(viewer, slug);
  return pattern.test(readLeadership(room).headline) && room;
});

test("an alert about a consumer group opens on its partitions", async (context) => {
  const { server, slug, replay, resolve } = await openPlacement(context);
  const { ada, ben } = server;

  await context.test("the overview has the group's counts, and the cluster's beside them", async () => {
    const room = await waitForHeadline(ben, slug, /In the whole cluster/);
    const { headline, lanes, brokers } = readLeadership(room);
    assert.match(headline, SKEW);
    assert.match(headline, /since 17:5\d\. In the whole cluster, it leads 15 of 36\.$/);
    assert.deepEqual(Object.values(brokers).map(({ led }) => led).sort(), ["1", "1", "1", "9"]);
    assert.deepEqual(Object.keys(brokers).filter((name) => brokers[name].remarks.includes("Throttles")), ["events-broker-2"]);
    assert.match(lanes, /Throttles/);
    assert.match(room.axis, /\/leadership\?topics=group%3Aeta(-|%2D)calculator"/);
  });

  await context.test("the page says which partitions moved, and that they hold the lag", async () => {
    const { reading } = await loadPage(ben, slug);
    assert.match(reading.headline, SKEW);
    assert.match(describe(reading), /In the whole cluster: .*needs a reassignment/);
    assert.deepEqual(reading.choice, { Group: "eta-calculator" });
    const [first] = reading.placement.table.leaders;
    assert.deepEqual([first.name, first.partitions, first.holds_lag], ["events-broker-2", 9, true]);
    assert.match(first.moved, /^6 came/);
    assert.equal(reading.times.at(-1), reading.at);
  });

  await context.test("an earlier minute has its own counts, and a time outside the history has none", async () => {
    const { reading } = await loadPage(ben, slug, { minute: toTime(at("17:55:00")) });
    assert.equal(reading.at, at("17:55:00") * 1e6);
    assert.match(reading.headline, /each broker led 3 of the 12 partitions of the group eta-calculator/);
    assert.deepEqual(reading.placement.table.leaders.map(({ partitions }) => partitions), [3, 3, 3, 3]);
    const before = await loadPage(ben, slug, { minute: toTime(at("09:00:00")) });
    assert.equal(before.reading, null);
    assert.match(before.problem, /no counts for .*09:00/);
  });

  await context.test("a finding keeps the choice, the time and the moves", async () => {
    const { stream, reading } = await loadPage(ada, slug);
    const link = await store(ada, { slug, stream, at: reading.at, topics: "group:eta-calculator" });
    assert.match(link.searchParams.get("text"), /^At 8 Jan 18:01 UTC: events-broker-2 leads 9 of the 12 partitions of the group eta-calculator/);
    assert.equal(toSecs(link.searchParams.get("minute")) * 1e6, reading.at);
    assert.match(toText(await (await ada.get(link.pathname + link.search)).text()), /6 came by 17:57/);
  });

  await context.test("once Ada owns the stream, Ben may not choose other partitions", async () => {
    assert.match((await loadPage(ben, slug, { topics: "*" })).reading.headline, /^events-broker-2 leads 15 of 36 partitions/);
    const refused = await loadPage(ben, slug, { topics: "group:scan-archiver" });
    assert.match(refused.problem, /the group scan-archiver needs the right to query the stream/);
    assert.equal(refused.reading, null);
    assert.match((await loadPage(ada, slug, { topics: "group:scan-archiver" })).reading.headline, /9 of the 12 partitions of the group scan-archiver/);
  });

  await context.test("the fix shows on the overview, and the resolution keeps the choice", async () => {
    await replay.playUntil(at("18:12:00"));
    const even = /^Leadership has been even since 18:10: each broker leads 3 of the 12 partitions of the group eta-calculator\. In the whole cluster, leadership is even\./;
    await waitForHeadline(ada, slug, even);
    await resolve();
    const { headline, brokers } = readLeadership(await waitForHeadline(ada, slug, /As of/));
    assert.match(headline, even);
    assert.match(brokers["events-broker-2"].remarks, /Throttles/);
  });
});

const atLive = (clock) => toSecs(`2027-01-01T${clock}Z`);

/** An incident of kafka-live, two minutes after kafka-2 was killed. Its source lists only the metrics that `isListed`. */
async function openBrokerLoss(context, isListed = () => true) {
  const metrics = await serveMetrics("kafka-live");
  const relay = await startRelay(metrics.url);
  const source = await startSource(async ({ url, method }, response, body) => {
    const headers = { "content-type": "application/x-www-form-urlencoded" };
    const answer = await (await fetch(relay.address + url, { method, headers, body: body || undefined })).json();
    if (url.includes("/label/__name__/")) answer.data = answer.data.filter(isListed);
    response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify(answer));
  });
  context.after(() => Promise.all([source.close(), relay.close(), metrics.stop()]));
  const replay = await startReplay(context, source.address, atLive("07:02:00"));
  const { ada } = replay.server;
  const slug = await ada.send("start-incident", {
    title: "Kafka refuses writes", severity: "2", onset: toTime(atLive("07:00:05")), description: "", labels: "", "sources[0]": "metrics", streams: "", solo: "on",
  });
  async function countOrders(clock) {
    const series = await askPrometheus(metrics.url)('kafka_topic_partition_leader{topic="orders"}', atLive(clock));
    return (id) => series.filter(({ value }) => value[1] === id).length;
  }
  return { replay, relay, ada, slug, countOrders };
}

test("the owner of the stream follows any topic", async (context) => {
  const { replay, relay, ada, slug, countOrders } = await openBrokerLoss(context);
  const loadOrders = async () => (await loadPage(ada, slug, { topics: "orders" })).reading;

  await context.test("a dead broker is missing, and has no count", async () => {
    const [reading, count] = [await loadOrders(), await countOrders("07:02:00")];
    assert.match(reading.headline, /^kafka-2 has been missing since 07:00/);
    assert.ok(describe(reading).includes(`${count("1") + count("3")} partitions of the topic orders`), describe(reading));
    assert.match(reading.charts[0].html, /data-broker="kafka-2">Not reporting/);
  });

  await context.test("a later reading repeats neither the census nor the history", async () => {
    relay.requests.length = 0;
    await replay.playUntil(atLive("07:02:20"));
    await until("the next reading", async () => (await loadOrders()).at === atLive("07:02:20") * 1e6);
    const ofTopic = relay.requests.filter(({ query }) => query?.includes("orders"));
    assert.deepEqual(ofTopic.map(({ path }) => path.split("/").at(-1)).sort(), ["query", "query_range"]);
    assert.match(ofTopic.find(({ path }) => path.endsWith("range")).query, /inquest_placement/);
  });

  await context.test("an unknown topic or group gets no other counts", async () => {
    for (const [topics, words] of [["ordres", "the topic ordres"], ["orders,ordres", "the topic ordres"], ["group:nobody", "the group nobody"]]) {
      const { reading, problem } = await loadPage(ada, slug, { topics });
      assert.deepEqual([reading, problem], [null, `metrics has no partitions of ${words}.`]);
    }
  });

  await context.test("a finding names the topic, and has the counts of the page", async () => {
    await replay.playUntil(atLive("07:09:50"));
    const reading = await until("the reading", () => loadOrders().then((found) => found.at === atLive("07:09:50") * 1e6 && found));
    const [counts] = describe(reading).match(/kafka-\d leads \d+ of the \d+ partitions of the topic orders/);
    const [, id, led] = counts.match(/kafka-(\d) leads (\d+)/);
    assert.equal(Number(led), (await countOrders("07:09:50"))(id));
    const text = (await store(ada, { slug, stream: "metrics", at: reading.at, topics: "orders" })).searchParams.get("text");
    assert.ok(text.startsWith("At 1 Jan 07:09 UTC:") && text.includes(counts), text);
  });

  await context.test("a redacted name cannot be chosen", async () => {
    await replay.api.call(`/incidents/${slug}/timeline`, { text: "fraud-scorer is late", at: "now" });
    await confirmRedaction(ada.send, { slug, text: "fraud-scorer", why: "A customer." });
    const { reading, problem } = await loadPage(ada, slug, { topics: "group:fraud-scorer" });
    assert.equal(reading, null);
    assert.match(problem, /redacted/);
  });
});

test("kafka_exporter alone is enough for the overview and for a topic", async (context) => {
  const { ada, slug } = await openBrokerLoss(context, (name) => !/^kafka_(server|controller|network|log|cluster)_/.test(name));
  const { headline, brokers } = readLeadership(await waitForHeadline(ada, slug, /^kafka-2 has been missing since 07:00/));
  assert.doesNotMatch(headline, /As of/);
  assert.equal(brokers["kafka-2"].led, "Not reporting");
  assert.match(describe((await loadPage(ada, slug, { topics: "orders" })).reading), /partitions of the topic orders.* In the whole cluster/);
});

test("without kafka_exporter, a topic says what is missing, and the cluster has a table of counts", async (context) => {
  const { ada, slug } = await openBrokerLoss(context, (name) => !/^kafka_(topic|consumergroup|broker)/.test(name));
  const { reading, problem } = await loadPage(ada, slug, { topics: "orders" });
  assert.equal(reading, null);
  assert.match(problem, /kafka_exporter's kafka_topic_partition_leader/);
  const { placement, wants_fetch } = (await loadPage(ada, slug)).reading;
  assert.deepEqual([placement.table.has_only_counts, wants_fetch], [true, false]);
  assert.deepEqual(placement.table.leaders.map(({ partitions }) => partitions), [22, 20, null]);
});
