// The Kafka pages follow a recorded cluster. tests/samples/kafka-live/README.md says what happened, and the lags are Prometheus's own sums.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { post, until } from "../browser/desk.mjs";
import { serveArchive } from "../browser/prometheus.mjs";
import { toTime } from "../support/alerts.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { startRelay } from "../support/relay.mjs";
import { startReplay, toSecs } from "../support/replay.mjs";
import { loadRoom, readLeadership, readParts, toText } from "../support/room.mjs";

const at = (clock) => toSecs(`2027-01-01T${clock}Z`);
const describe = ({ headline, caveats }) => [headline, ...caveats].join(" ");

test("a Kafka incident follows the present without any setup", async (context) => {
  const metrics = await serveArchive(fileURLToPath(new URL("../samples/kafka-live/tsdb.tar.gz", import.meta.url)));
  const relay = await startRelay(metrics.url);
  context.after(() => Promise.all([relay.close(), metrics.stop()]));
  const replay = await startReplay(context, relay.address, at("07:02:00"));
  const { ada, ben } = replay.server;
  const slug = await ada.send("start-incident", {
    title: "Kafka refuses writes", severity: "2", onset: toTime(at("07:00:05")), description: "", labels: "", "sources[0]": "metrics", streams: "", solo: "on",
  });
  const load = async (path, viewer = ada) => (await viewer.get(`/rpc/${path}&slug=${slug}`)).json();
  const loadBrokers = async () => readLeadership(await loadRoom(ada, slug)).brokers;
  const loadCounts = async () => Object.values(await loadBrokers()).map(({ led }) => led);
  const loadPage = (analysis, params = "", viewer = ada) => load(`kafka-reading?analysis=${analysis}${params}`, viewer);
  const loadWorst = (analysis) => until("the worst moment", async () => (await loadPage(analysis, "&params[moment]=worst")).reading);
  // The page also reads the placement of the partitions, which the overview does not need.
  const countQueries = () => relay.requests.filter(({ query }) => query?.includes("leadercount")).length;
  async function readAt(clock, analysis = "leadership") {
    await replay.playUntil(at(clock));
    return until(`the reading of ${clock}`, () => loadPage(analysis).then(({ reading }) => reading?.at === at(clock) * 1e6 && reading));
  }
  function store(viewer, analysis, reading) {
    return post(viewer.address, viewer.cookie, "store-kafka-reading", { slug, command_id: randomUUID(), stream: "metrics", analysis, at: reading.at });
  }
  const readDraft = (response) => Object.fromEntries(new URL(response.headers.get("location"), ada.address).searchParams);

  await context.test("a dead broker is missing, and is no reason for an election", async () => {
    assert.equal(countQueries(), 0);
    const reading = await readAt("07:02:00");
    assert.equal(reading.headline, "kafka-2 has been missing since 07:00. The other brokers lead 42 partitions, up from 28.");
    assert.doesNotMatch(describe(reading), /election|skew|even share/);
    assert.equal(countQueries(), 2);
    const room = await loadRoom(ada, slug);
    assert.match(readLeadership(room).headline, /^kafka-2 has been missing since 07:00/);
    assert.doesNotMatch(readLeadership(room).headline, /As of/);
    assert.match(readParts(room.axis, "axis-ticks"), / Now$/);
    assert.deepEqual(await loadCounts(), ["20", "Not reporting", "22"]);
  });

  await context.test("somebody without a stream shares the reading, and cannot store it", async () => {
    const sent = countQueries();
    const { reading } = await loadPage("leadership", "", ben);
    assert.match(reading.headline, /kafka-2 has been missing/);
    assert.equal((await store(ben, "leadership", reading)).status, 403);
    assert.equal(countQueries(), sent);
    assert.deepEqual((await (await ada.get(`/i/${slug}/state`)).json()).state.evidence, {});
  });

  await context.test("a starting broker is not blocked", async () => {
    await readAt("07:08:07");
    const { remarks } = (await loadBrokers())["kafka-2"];
    assert.match(remarks, /^Starting/);
    assert.doesNotMatch(remarks, /Blocked/);
  });

  await context.test("the election shows after one more query, and a finding keeps what was on the screen", async () => {
    const before = await readAt("07:09:50");
    assert.match(describe(before), /^kafka-3 leads 22 of 42 partitions, 1\.57 times.* kafka-2 leads no partitions.* election/);
    const sent = countQueries();
    const after = await readAt("07:10:20");
    assert.equal(countQueries() - sent, 1);
    assert.doesNotMatch(describe(after), /election|no partitions/);
    assert.deepEqual(await loadCounts(), ["14", "14", "14"]);

    const draft = readDraft(await store(ada, "leadership", before));
    assert.match(draft.text, /^At 1 Jan 07:09 UTC: kafka-3 leads 22 of 42 partitions.* kafka-2 leads no partitions/);
    assert.doesNotMatch(draft.text, /Spearman/);
    assert.equal(draft.evidence.split(" ")[0], draft.of);
    const page = await (await ada.get(`/i/${slug}/leadership?${new URLSearchParams(draft)}`)).text();
    assert.match(page, /<textarea[^>]*>\s*At 1 Jan 07:09 UTC: kafka-3 leads 22/);
  });

  await context.test("the page opens at the present, and REST at the stored evidence", async () => {
    await readAt("07:10:40");
    const main = toText((await (await ada.get(`/i/${slug}/leadership`)).text()).match(/<main.*<\/main>/s)[0]);
    assert.match(main, /Worst moment .*Live, read at 07:10:40 .*leads 14 of 42/);
    assert.doesNotMatch(main, /leads 22/);
    assert.match((await replay.api.call(`/incidents/${slug}/analyses/leadership`)).summary, /leads 22 of 42/);
    assert.match((await loadWorst("leadership")).headline, /^kafka-2 has been missing/);
  });

  await context.test("stopped offsets are reported only while they last", async () => {
    const during = await readAt("07:19:00", "consumer_groups");
    assert.match(describe(during), /fraud-scorer \(3,893\).* where fraud-scorer lags, .* have stood still/);
    const after = describe(await readAt("07:26:00", "consumer_groups"));
    assert.match(after, /fraud-scorer \(44\).* Peak total lag .*\(7,078\)/);
    assert.doesNotMatch(after, /stood still|lags/);
    assert.match((await loadWorst("consumer_groups")).headline, /7,078/);
    assert.match(readDraft(await store(ada, "consumer_groups", during)).text, /07:19:00 UTC.*\(3,893\).* have stood still/);
  });

  await context.test("an unrelated redaction leaves the stored brokers live", async () => {
    await replay.api.call(`/incidents/${slug}/timeline`, { text: "Quillfeather has called", at: "now" });
    await replay.playUntil(at("07:26:20"));
    await confirmRedaction(ada.send, { slug, text: "Quillfeather", why: "A customer." });
    assert.match((await readAt("07:26:40")).headline, /14 of 42/);
  });

  await context.test("a failed reading says so, and dates the last counts", async () => {
    await readAt("07:27:00");
    relay.isBroken = true;
    await replay.playUntil(at("07:27:20"));
    const room = await until("the failure", () => loadRoom(ada, slug).then((found) => readParts(found.axis, "axis-leadership").includes("metrics could not be read") && found));
    const { headline, brokers } = readLeadership(room);
    assert.match(headline, /As of 1 Jan 07:27$/);
    assert.equal(brokers["kafka-1"].led, "14");
    assert.doesNotMatch(readParts(room.axis, "axis-ticks"), /Now/);
  });

  await context.test("a redacted broker ends the live figures, and the page says why", async () => {
    relay.isBroken = false;
    await confirmRedaction(ada.send, { slug, text: "kafka-3", why: "A host." });
    const page = await until("the reason", () => loadPage("leadership").then((found) => found?.problem?.includes("redacted") && found));
    assert.equal(page.reading, null);
  });

  await context.test("an earlier time and a resolved incident are not followed", async () => {
    assert.equal((await load(`room?at=${at("07:20:00") * 1e6}`)).follows_kafka, false);
    await ada.send("change-state", { slug, state: "resolved", why: "" });
    assert.equal(await loadPage("leadership"), null);
  });
});
