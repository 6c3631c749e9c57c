// Which run, episode and time the Kafka analyses show by default. Expected values are from the recording's INDEX.md, or from
// the samples that a test writes itself.

import assert from "node:assert/strict";
import { test } from "node:test";
import { connectHttp, createToken } from "../support/agents.mjs";
import { iso, startInquest } from "../browser/leadership.mjs";
import { openIncident } from "../support/operator.mjs";
import { serveRecording, serveSamples } from "../browser/prometheus.mjs";
import { sample } from "../browser/stub.mjs";

const time = (clock) => `2026-12-24T${clock}Z`;
const between = (from, to) => ({ from: time(from), to: time(to) });
const HEALTHY = { healthy_from: time("23:37:38"), healthy_to: time("23:40:38") };
const HOT = between("23:42:16", "23:43:46");
const CONVOY = between("23:44:17", "23:45:52");
const WHOLE = between("23:37:40", "23:48:35");

/** Opens an incident with an agent. `impact` has the onset and, optionally, the time of the resolution. */
async function investigate(t, server, [onset = "", resolved] = []) {
  const slug = await openIncident(server.ada, `Kafka ${crypto.randomUUID()}`, { onset, "sources[0]": "prometheus", solo: "on" });
  const agent = await connectHttp(server.address, createToken(server.data, `Agent ${slug.slice(-8)}`, { incident: slug, stream: "prometheus" }));
  t.after(() => agent.client.close());
  if (resolved) await server.ada.send("resolve-with-fixes", { slug, summary: "It ended.", at: resolved });
  const collect = (analysis, args) => agent.call("run_analysis_queries", { analysis, ...args });
  async function run(analysis, args) {
    await collect(analysis, args);
    return agent.call(`analyze_${analysis}`);
  }
  const page = async (name) => (await server.ada.get(`/i/${slug}/${name}`)).text();
  return { slug, call: agent.call, collect, run, page };
}

function assertEpisodes(episodes, expected, toleranceSecs) {
  const message = JSON.stringify(episodes);
  assert.deepEqual(episodes.map(({ broker }) => broker.split(".")[0]), expected.map(([broker]) => broker), message);
  for (const [index, [, window]] of expected.entries()) {
    for (const end of ["from", "to"]) {
      assert.ok(Math.abs(Date.parse(episodes[index].between[end]) - Date.parse(window[end])) <= 1000 * toleranceSecs, message);
    }
  }
}

test("the analyses on the Kafka recording", async (t) => {
  const server = await startInquest(t, await serveRecording());

  await t.test("the request path shows the newest run, with or without a baseline of its own", async (t) => {
    const { run, page } = await investigate(t, server);
    await run("request_path", { ...between("23:42:00", "23:46:00"), ...HEALTHY });
    for (const [args, broker] of [[{ ...HOT, ...HEALTHY }, 22], [CONVOY, 24], [HOT, 22]]) {
      const { scope, summary, warnings } = await run("request_path", args);
      assert.match(scope, new RegExp(`^Incident 24 Dec 2026 ${args.from.slice(11, 19)} .*healthy 24 Dec 2026 23:37:38`));
      assert.ok(summary.startsWith(`broker-${broker}`), summary);
      assert.doesNotMatch(warnings.join(), /assumed/);
      assert.ok((await page("queue-map")).includes(summary));
    }
    assert.match((await run("request_path", between("23:44:57", "23:45:00"))).summary, /Not enough data/);
  });

  await t.test("each episode has its broker and time, however wide the window is", async (t) => {
    const { run, call, page } = await investigate(t, server);
    for (const window of [between("23:42:00", "23:46:00"), between("23:40:40", "23:48:30"), WHOLE]) {
      const { episodes, confirmed } = await run("request_path", { ...window, ...HEALTHY });
      assertEpisodes(episodes, [["broker-22", HOT], ["broker-24", CONVOY]], 15);
      assert.deepEqual([confirmed, ...episodes.map((episode) => episode.confirmed)], [true, true, true]);
    }
    assert.match(await page("queue-map"), /has 2 episodes[^]*broker-22\S+, 24 Dec 2026 23:42:.*broker-24\S+, 24 Dec 2026 23:44:/);
    for (const broker of ["broker-22.parcels.example:7071", "broker-24.parcels.example:7071"]) {
      assert.ok((await call("analyze_request_path", { broker })).summary.startsWith(`${broker}: Requests get stuck`));
    }
  });

  await t.test("a restart, decaying percentiles and a killed broker are not episodes", async (t) => {
    const { run } = await investigate(t, server);
    for (const window of [between("23:40:38", "23:42:15"), between("23:46:17", "23:48:35")]) {
      assert.deepEqual((await run("request_path", { ...window, ...HEALTHY })).episodes, []);
    }
  });

  await t.test("the request path opens at the episode of the impact", async (t) => {
    for (const [impact, broker] of [[[time("23:42:00"), time("23:44:00")], /^broker-22/], [[time("23:44:10")], /^broker-24/]]) {
      const { run } = await investigate(t, server, impact);
      assert.match((await run("request_path", { ...WHOLE, ...HEALTHY })).summary, broker);
    }
  });

  await t.test("leadership opens at the stall, or else at the worst skew during the impact", async (t) => {
    const { run, page } = await investigate(t, server);
    const { at, summary, advice, stalls } = await run("leadership", WHOLE);
    assert.ok(CONVOY.from <= at && at <= time("23:46:00"), at);
    assert.match(summary, /broker-24\S* leads 119 of 204 .* slower than its baseline/);
    assert.doesNotMatch(advice, /restore the missing brokers/);
    assertEpisodes(stalls, [["broker-24", CONVOY]], 30);
    assert.match(await page("leadership"), /This is the worst stall in the window/);

    const outage = await investigate(t, server, [time("23:40:00"), time("23:43:00")]);
    assert.match((await outage.run("leadership", WHOLE)).summary, /broker-24\S* leads 130 of 204/);
  });

  await t.test("a pinned reading does not hide a newer leadership run", async (t) => {
    const { slug, run } = await investigate(t, server);
    const { sections } = await run("leadership", between("23:38:00", "23:40:00"));
    await server.ada.send("pin", { slug, id: sections[0].evidence[0], pinned: "true" });
    assert.match((await run("leadership", between("23:47:00", "23:48:35"))).summary, /leads 128 of 204/);
  });

  await t.test("bundled evidence is named after what it holds", async (t) => {
    const { evidence } = await (await investigate(t, server)).collect("request_path", { ...HOT, ...HEALTHY });
    assert.deepEqual(evidence.map(({ title }) => title), ["Request path metrics", "Request path metrics", "Successful scrapes per broker"]);
    assert.doesNotMatch(JSON.stringify(evidence), /activecontrollercount/);
  });

  await t.test("a trap names the series that it applies to", async (t) => {
    const { call, page } = await investigate(t, server);
    const metric = "kafka_network_requestchannel_requestqueuesize";
    const { id, traps } = await call("run_query", { query: metric, ...CONVOY });
    assert.deepEqual(traps[0].warning.match(/broker-\d+/g), ["broker-21", "broker-22", "broker-23"]);
    assert.match(await page(id), /It applies to 3 of 4 series/);
    const zeroOfAnotherMetric = `${metric}{instance=~"broker-24.*"} or kafka_controller_kafkacontroller_offlinepartitionscount`;
    assert.ok(!(await call("run_query", { query: zeroOfAnotherMetric, ...CONVOY })).traps);
  });

  await t.test("consumer groups prefer a file with lag to a newer one with only states", async (t) => {
    const { call } = await investigate(t, server);
    for (const name of ["group-nightly-export-describe-baseline.txt", "groups-all-state.txt"]) {
      await call("attach_evidence", { title: name, file_name: name, base64: (await sample(`kafka/cli/${name}`)).toString("base64") });
    }
    const { evidence, warnings } = await call("analyze_consumer_groups");
    assert.deepEqual([evidence, warnings.at(-2)], ["E-1", "E-2 is newer, but has no lag."]);
    assert.match(warnings.at(-1), /^E-1: Supplied by the agent .*, unverified\.$/);
  });
});

test("the analyses on written samples", async (t) => {
  const START = Date.UTC(2024, 2, 1, 10) / 1000;
  const minute = (count) => iso(START + 60 * count);
  const minutes = (from, to) => ({ from: minute(from), to: minute(to) });
  /** One sample every 15 s for an hour. `value` takes the minute. */
  const series = (name, value) => Array.from({ length: 241 }, (_, index) => `${name} ${value(index / 4)} ${START + 15 * index}\n`);
  const during = (periods, high, low) => (at) => (periods.some(([from, to]) => from < at && at <= to) ? high : low);
  const timer = (stage, pod, request, value) =>
    series(`kafka_network_requestmetrics_${stage}timems{pod="${pod}",request="${request}",quantile="0.75"}`, value);
  const pods = Object.entries({ a: [102, [[20, 25], [45, 49]]], b: [38, [[32, 38]]], c: [30, []], d: [30, []] });
  const samples = [
    ...pods.flatMap(([pod, [led]]) => series(`kafka_server_replicamanager_leadercount{pod="${pod}"}`, () => led)),
    ...pods.flatMap(([pod, [, slow]]) => ["local", "requestqueue"].flatMap((stage) => timer(stage, pod, "Produce", during(slow, 400, 2)))),
    ...pods.flatMap(([pod]) => timer("local", pod, "FetchFollower", during(pod === "b" ? [[32, 38]] : [], 14, 2))),
    ...series('kafka_consumergroup_lag{consumergroup="billing",topic="orders",partition="0"}', during([[32, 38]], 900, 3)),
  ];
  const server = await startInquest(t, await serveSamples(`${samples.join("")}# EOF\n`));

  await t.test("timers alone show episodes, also two of one broker", async (t) => {
    const { run } = await investigate(t, server);
    const { episodes } = await run("request_path", { ...minutes(15, 60), healthy_from: minute(0), healthy_to: minute(15) });
    assertEpisodes(episodes, [["a", minutes(20, 25)], ["b", minutes(32, 38)], ["a", minutes(45, 49)]], 30);
  });

  await t.test("the headline states both the skew and a mildly elevated broker", async (t) => {
    const { summary } = await (await investigate(t, server)).run("leadership", minutes(15, 60));
    assert.match(summary, /a leads 102 of 200 partitions, 2\.04 times an even share\. .*b leads 38 of 200 partitions, 0\.76 .* slower than its baseline/);
  });

  await t.test("lag that has drained is shown at its peak", async (t) => {
    const { run, call } = await investigate(t, server);
    assert.match((await run("consumer_groups", minutes(15, 60))).summary, /Most lag: billing \(3\)\..* Peak total lag: billing \(900\) at 1 Mar 2024 10:38/);
    await call("run_query", { query: "kafka_consumergroup_lag", ...minutes(15, 60) });
    assert.match((await call("analyze_consumer_groups")).summary, /^1 Mar 2024 10:38:00 UTC.*Most lag: billing \(900\)/);
  });
});
