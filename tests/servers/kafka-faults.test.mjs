// The Kafka pages and the time axis name what failed. tests/samples/kafka-strimzi/truth.json has the expected values of the recording.

import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { until } from "../browser/desk.mjs";
import { serveArchive } from "../browser/prometheus.mjs";
import { sample } from "../browser/stub.mjs";
import { toTime } from "../support/alerts.mjs";
import { loadAnalysis } from "../support/forms.mjs";
import { waitForIdle } from "../support/idle.mjs";
import { startReplay, toSecs } from "../support/replay.mjs";
import { listParts, loadRoom, readLeadership, readParts } from "../support/room.mjs";
import { startRuleStore } from "../support/rule-store.mjs";

const HOUR = 3600;
const DAY = 24 * HOUR;

const at = (clock) => toSecs(`2027-01-02T${clock}Z`);
const describe = ({ headline, caveats }) => [headline, ...caveats].join(" ");
const listRegions = (html) => [...html.matchAll(/<section[^>]* aria-label="(Key chart|Leadership per broker|Leads|Running note)"/g)].map(([, name]) => name);
const listCounts = (room) => Object.values(readLeadership(room).brokers).map(({ led }) => Number(led));

/** Reads the pages of one incident. */
function watch(replay, slug) {
  const load = async (path) => (await replay.server.ada.get(`/rpc/${path}&slug=${slug}`)).json();
  return {
    slug,
    load,
    loadLeadership: () => loadAnalysis(replay.server.ada, slug, "leadership"),
    call: (path, body) => replay.api.call(`/incidents/${slug}${path}`, body),
    loadRoom: () => loadRoom(replay.server.ada, slug),
    async readAt(time, analysis = "leadership", topics = "") {
      await replay.playUntil(time);
      return until(`the reading of ${toTime(time)}`, async () => {
        const { reading } = await load(`kafka-reading?analysis=${analysis}&params[topics]=${topics}`);
        return reading?.at === time * 1e6 && !describe(reading).includes("Still querying") && reading;
      });
    },
  };
}

async function openIncident(replay, onset) {
  const fields = { title: "Kafka fails", severity: "2", onset: toTime(onset), description: "", labels: "", "sources[0]": "metrics", streams: "", solo: "on" };
  return watch(replay, await replay.server.ada.send("start-incident", fields));
}

test("four recorded faults", async (context) => {
  const metrics = await serveArchive(fileURLToPath(new URL("../samples/kafka-strimzi/tsdb.tar.gz", import.meta.url)));
  context.after(() => metrics.stop());
  const replay = await startReplay(context, metrics.url, at("17:56:33"));
  const disk = await openIncident(replay, at("17:55:40"));

  await context.test("an offline log directory is named, and gets no advice to elect", async () => {
    const reading = await disk.readAt(at("17:56:33"));
    assert.match(reading.headline, /^events-broker-1 has an offline log directory/);
    assert.doesNotMatch(describe(reading), /election/);
    assert.deepEqual(listCounts(await disk.loadRoom()), [10, 4, 12]);
  });

  await context.test("slow requests in the last sample are not denied", async () => {
    const [from, to, healthy_from, healthy_to] = ["17:54:33", "17:56:33", "17:42:33", "17:52:33"].map((clock) => toTime(at(clock)));
    await disk.call("/analyses/queries", { analysis: "request_path", stream: "metrics", from, to, healthy_from, healthy_to });
    await waitForIdle(replay.server);
    assert.match((await disk.call("/analyses/request-path")).summary, /Produce purgatory time.* 30 s .*too new to judge/);
  });

  await context.test("a repaired cluster is even, and its running broker is not starting", async () => {
    assert.match((await disk.readAt(at("18:01:40"))).headline, /has been even since.* 9 of 27/);
    assert.doesNotMatch(JSON.stringify(await disk.loadRoom()), /Starting/);
  });

  await context.test("resolving stores the leadership up to that time", async () => {
    await replay.server.ada.send("change-state", { slug: disk.slug, state: "resolved", why: "" });
    await waitForIdle(replay.server);
    assert.deepEqual(listCounts(await disk.loadRoom()), [9, 9, 9]);
    const { times, page } = (await disk.loadLeadership()).dashboard;
    assert.match(page.said, /is even/);
    assert.ok(times[0] < at("17:55:40") * 1e6 && times.at(-1) > at("18:01:00") * 1e6);
  });

  await context.test("a single stopped partition is named", async () => {
    await replay.playUntil(at("18:09:42"));
    const poison = await openIncident(replay, at("18:06:04"));
    const groups = describe(await poison.readAt(at("18:09:42"), "consumer_groups"));
    assert.match(groups, /partition shipments-3 has \d+.*that rose by (5\d|6\d) s a minute.*On shipments-3, where label-printer lags, .* have stood still since/);
    assert.doesNotMatch(groups, /are led by/);
  });

  const alert = replay.follow([{ at: at("18:21:03"), body: JSON.parse(await sample("kafka-strimzi/alert-3.json")) }]);
  await replay.playUntil(at("18:21:03"));
  const quota = watch(replay, alert.slug());

  await context.test("a quota is the headline of the request path", async () => {
    assert.match((await quota.call("/analyses/request-path")).summary, /^A quota delays Produce .* 19 s on 3 of 3 brokers/);
  });

  await context.test("the metric stands above steady leadership, and a note leaves the leads", async () => {
    await quota.readAt(at("18:22:12"));
    await replay.server.ada.send("write-paragraph", { slug: quota.slug, text: "I am looking." });
    const room = await quota.loadRoom();
    assert.match(readLeadership(room).headline, /even.* 2 of the 6 partitions of the topic vehicle-telemetry\. In the whole cluster, leadership is even/);
    for (const row of ["axis-metric", "axis-lanes"]) assert.match(listParts(room.axis, row)[0], /<svg/, row);
    const [overview, wall] = await Promise.all(["", "/wall"].map(async (path) => (await replay.server.ada.get(`/i/${quota.slug}${path}`)).text()));
    assert.deepEqual(listRegions(overview), ["Key chart", "Leadership per broker", "Leads"]);
    assert.deepEqual(listRegions(wall), ["Key chart", "Leadership per broker", "Leads", "Running note"]);
    assert.match(readParts(wall, "note-latest"), /I am looking\./);
  });

  await context.test("an election is advised only once the controller is back", async () => {
    const without = await quota.readAt(at("18:30:33"));
    assert.match(without.headline, /^In the whole cluster: No controller/);
    assert.doesNotMatch(describe(without), /election/);
    assert.match(describe(await quota.readAt(at("18:34:00"), "leadership", "*")), /^events-broker-0 leads 15 of 27.*election/);
  });
});

test("six days of leadership", async (context) => {
  const now = at("12:00:00");
  const skews = [130, 111, 97, 60, 41, 0.4].map((hours) => now - hours * HOUR);
  const countMoved = (time) => (skews.some((start) => start <= time && time < start + 600) ? 90 : 0);
  const countTakenOver = (time) => (time < now - 2 * DAY ? 0 : 50);
  // Each broker's count. The third misses some scrapes, and the fourth has been dead for two days.
  const brokers = [
    (time) => 100 + countTakenOver(time) - countMoved(time),
    (time) => 100 + countMoved(time),
    (time) => (Math.abs(time - (now - DAY)) < HOUR ? null : 100 + countTakenOver(time)),
    (time) => (time < now - 2 * DAY ? 100 : null),
  ];
  const store = await startRuleStore(context, []);
  for (const [index, countLed] of brokers.entries()) {
    await store.scrape(`kafka_server_replicamanager_leadercount{job="kafka",instance="kafka-${index + 1}"}`, { start: now - 7 * DAY, end: now + HOUR, step: 120 }, countLed);
  }
  const incident = await openIncident(await startReplay(context, store.url, now), now - 6 * DAY);
  await incident.readAt(now);
  const { headline, lanes, brokers: rows } = readLeadership(await incident.loadRoom());

  await context.test("a dead broker is named first", () => assert.match(headline, /^kafka-4 has been missing since 31 Dec/));

  await context.test("a dead broker is drawn", () => assert.match(lanes, /kafka-4/));

  await context.test("every skew of ten minutes is known", () => {
    const [, listed, more] = rows["kafka-2"].remarks.match(/^Over (.*?), and (\d+) more times/);
    assert.equal(listed.match(/from /g).length + Number(more), skews.length);
  });
});
