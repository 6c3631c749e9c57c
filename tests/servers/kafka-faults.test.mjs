// The Kafka pages and the wall name what failed. tests/samples/kafka-strimzi/truth.json has the expected values of the recording.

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
import { startRuleStore } from "../support/rule-store.mjs";
import { readLeadership } from "../support/wall.mjs";

const HOUR = 3600;
const DAY = 24 * HOUR;

const at = (clock) => toSecs(`2027-01-02T${clock}Z`);
const describe = ({ headline, caveats }) => [headline, ...caveats].join(" ");
const findSection = (html, name) => html.match(new RegExp(`<section[^>]*aria-label="${name}".*?</section>`, "s"))?.[0] ?? "";
const listCounts = (html) => [...html.matchAll(/data-broker="[^"]+">(\d+)/g)].map(([, count]) => Number(count));

/** Reads the pages of one incident. */
function watch(replay, slug) {
  const load = async (path) => (await replay.server.ada.get(`/rpc/${path}&slug=${slug}`)).json();
  return {
    slug,
    load,
    loadLeadership: () => loadAnalysis(replay.server.ada, slug, "leadership"),
    call: (path, body) => replay.api.call(`/incidents/${slug}${path}`, body),
    loadWall: async () => (await load("wall-screen?")).view.html,
    async readAt(time, analysis = "leadership") {
      await replay.playUntil(time);
      return until(`the reading of ${toTime(time)}`, async () => {
        const { reading } = await load(`kafka-reading?analysis=${analysis}&moment=Now`);
        return reading?.at === time * 1e6 && reading;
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
    assert.deepEqual(listCounts(await disk.loadWall()), [10, 4, 12]);
  });

  await context.test("slow requests in the last sample are not denied", async () => {
    const [from, to, healthy_from, healthy_to] = ["17:54:33", "17:56:33", "17:42:33", "17:52:33"].map((clock) => toTime(at(clock)));
    await disk.call("/analyses/queries", { analysis: "request_path", stream: "metrics", from, to, healthy_from, healthy_to });
    await waitForIdle(replay.server);
    assert.match((await disk.call("/analyses/request-path")).summary, /Produce purgatory time.* 30 s .*too new to judge/);
  });

  await context.test("a repaired cluster is even, and its running broker is not starting", async () => {
    assert.match((await disk.readAt(at("18:01:40"))).headline, /has been even since.* 9 of 27/);
    assert.doesNotMatch(await disk.loadWall(), /Starting/);
  });

  await context.test("resolving stores the leadership up to that time", async () => {
    await replay.server.ada.send("change-state", { slug: disk.slug, state: "resolved", why: "" });
    await waitForIdle(replay.server);
    assert.deepEqual(listCounts(await disk.loadWall()), [9, 9, 9]);
    const { times, page } = (await disk.loadLeadership()).dashboard;
    assert.match(page.said, /is even/);
    assert.ok(times[0] < at("17:55:40") * 1e6 && times.at(-1) > at("18:01:00") * 1e6);
  });

  await context.test("a single stopped partition is named", async () => {
    await replay.playUntil(at("18:09:42"));
    const poison = await openIncident(replay, at("18:06:04"));
    assert.match(describe(await poison.readAt(at("18:09:42"), "consumer_groups")), /partition shipments-3 has \d+.*On shipments-3, where label-printer lags, .* have stood still since/);
  });

  const alert = replay.follow([{ at: at("18:21:03"), body: JSON.parse(await sample("kafka-strimzi/alert-3.json")) }]);
  await replay.playUntil(at("18:21:03"));
  const quota = watch(replay, alert.slug());

  await context.test("a quota is the headline of the request path", async () => {
    assert.match((await quota.call("/analyses/request-path")).summary, /^A quota delays Produce .* 19 s on 3 of 3 brokers/);
  });

  await context.test("steady leadership leaves its room to the metric, and a note leaves the leads", async () => {
    await quota.readAt(at("18:22:12"));
    await replay.server.ada.send("write-paragraph", { slug: quota.slug, text: "I am looking." });
    const wall = await quota.loadWall();
    assert.match(readLeadership(wall).headline, /even.* 9 of 27/);
    assert.deepEqual(["Partitions led", "Key chart"].map((name) => findSection(wall, name).includes("<svg")), [false, true]);
    assert.match(findSection(wall, "Status"), /1\smin ago/);
    assert.ok(findSection(wall, "Leads") && findSection(wall, "Running note"));
    const overview = await (await replay.server.ada.get(`/i/${quota.slug}`)).text();
    const cards = [...overview.matchAll(/<section[^>]* aria-label="(Alert|Leads|Leadership per broker)"/g)].map(([, name]) => name);
    assert.deepEqual(cards, ["Alert", "Leads", "Leadership per broker"]);
  });

  await context.test("an election is advised only once the controller is back", async () => {
    const without = await quota.readAt(at("18:30:33"));
    assert.match(without.headline, /^No controller/);
    assert.doesNotMatch(describe(without), /election/);
    assert.match(describe(await quota.readAt(at("18:34:00"))), /^events-broker-0 leads 15 of 27.*election/);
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
  const { headline, drawing, brokers: rows } = readLeadership(await incident.loadWall());

  await context.test("a dead broker is named first", () => assert.match(headline, /^kafka-4 has been missing since 31 Dec/));

  await context.test("a dead broker is drawn", () => assert.match(drawing, /kafka-4/));

  await context.test("every skew of ten minutes is known", () => {
    const [, listed, more] = rows["kafka-2"].remarks.match(/^Over (.*?), and (\d+) more times/);
    assert.equal(listed.match(/from /g).length + Number(more), skews.length);
  });
});
