// Every figure of the table of partitions by leader equals a computation from the raw samples, live and from stored evidence.
// The README of each recording says what happened at these times.

import assert from "node:assert/strict";
import { test } from "node:test";
import { sample } from "../browser/stub.mjs";
import { toTime } from "../support/alerts.mjs";
import { startDrillServer } from "../support/drill.mjs";
import { loadAnalysis } from "../support/forms.mjs";
import { fetchPartitions, loadLivePlacement, openRecording } from "../support/placement.mjs";
import { askPrometheus, assertTable } from "../support/raw-partitions.mjs";
import { toSecs } from "../support/replay.mjs";

const RECORDINGS = {
  "kafka-placement": {
    day: "2027-01-08",
    alert: "alert-1.json",
    choices: [{ group: "eta-calculator" }, { topic: "parcel-scans" }, {}],
    // The last is the present. They lie before and just after the election, at the peak of the lag, and after the way back.
    clocks: ["17:55:00", "17:58:00", "18:09:45", "18:10:30", "18:12:00"],
    from: "17:45:00",
  },
  "kafka-strimzi": {
    day: "2027-01-02",
    alert: "alert-1.json",
    choices: [{ topic: "driver-pings" }, { group: "label-printer" }, {}],
    // A log directory is offline and a partition has no leader. Its broker is then down, and comes back.
    clocks: ["17:54:00", "17:57:00", "17:59:00", "17:59:30", "18:01:30"],
    from: "17:48:00",
  },
  "kafka-thanos": {
    day: "2027-01-04",
    alert: "alert-2.json",
    cluster: 'cluster="prod"',
    choices: [{ topic: "vehicle-telemetry" }, { group: "label-printer" }, {}],
    // One partition has most of the writes while staging lags too. A reassignment then adds replicas, and moves leaders when it ends.
    clocks: ["19:07:00", "19:16:00", "19:22:30"],
    from: "19:00:00",
  },
};
/** These recordings are short and small enough for such steps. */
const RECORDED_STEP_SECS = 60;
/** The drill's groups have so many partitions that their history gets longer steps. */
const DRILL_STEP_SECS = 120;

const toTopics = ({ group, topic }) => (group ? `group:${group}` : (topic ?? "*"));

/** Checks the table that `load(params)` returns at each of the `times`, with each leader's row opened in turn. Returns all the partitions. */
async function assertTimes(load, times, check) {
  const partitions = [];
  for (const time of times) {
    const minute = toTime(time);
    const { leaders } = (await load({ minute })).placement.table;
    for (const { id } of [leaders[0], ...leaders.slice(1).filter(({ folded }) => folded > 0)]) {
      partitions.push(...(await check((await load({ minute, leader: id })).placement.table)));
    }
  }
  return partitions;
}

for (const [recording, { day, alert, cluster, choices, clocks, from }] of Object.entries(RECORDINGS)) {
  test(recording, async (context) => {
    const [start, ...times] = [from, ...clocks].map((clock) => toSecs(`${day}T${clock}Z`));
    const now = times.at(-1);
    const { server, slug, prometheus } = await openRecording(context, recording, JSON.parse(await sample(`${recording}/${alert}`)), now);
    // Her first query gives Ada the stream, and with it the right to choose any partitions.
    await server.ada.run(slug, { stream: "metrics", language: "promql", text: "up", from: "now", to: "now", step: "instant" });
    const seen = [];

    for (const choice of choices) {
      const topics = toTopics(choice);
      const check = (table) => assertTable(table, askPrometheus(prometheus), { ...choice, cluster }, RECORDED_STEP_SECS);

      await context.test(`${topics}, live`, async () => {
        seen.push(...(await assertTimes((params) => loadLivePlacement(server.ada, slug, { topics, ...params }), times, check)));
      });

      await context.test(`${topics}, stored`, async () => {
        const stored = await fetchPartitions(server.ada, slug, { topics }, { from: toTime(start), to: toTime(now) });
        await assertTimes((params) => loadAnalysis(server.ada, slug, "leadership", { ...stored, ...params }), times, check);
      });
    }
    assert.ok(seen.some(({ move }) => move), "no leader changed");
  });
}

test("the drill", async (context) => {
  const drill = await (await startDrillServer(context)).enter();
  const { slug } = drill;
  await drill.waitForFirstLook();
  async function ask(text, time) {
    const { id } = await drill.run(slug, { stream: "metrics", language: "promql", text, from: toTime(time), to: toTime(time), step: "instant" });
    return (await (await drill.get(`/i/${slug}/${id}/raw`)).json()).data.result;
  }
  // The alert is pending for five minutes. The node was drained four minutes before that, and its brokers were down from a minute later.
  const pagedAt = (await drill.readByPod("ALERTS_FOR_STATE"))[""] + 300;
  const [beforeDrain, duringOutage] = [pagedAt - 600, pagedAt - 420];
  const window = { from: toTime(pagedAt - 720), to: toTime(pagedAt) };

  for (const group of ["search-indexer", "replicator-1"]) {
    await context.test(group, async () => {
      const topics = toTopics({ group });
      const stored = await fetchPartitions(drill, slug, { topics }, window);
      const check = async (time) => {
        const { placement } = await loadAnalysis(drill, slug, "leadership", { ...stored, minute: toTime(time), leader: "1" });
        return assertTable(placement.table, ask, { group }, DRILL_STEP_SECS);
      };
      assert.ok((await check(beforeDrain)).every(({ move, inSync }) => !move && inSync === 3));
      assert.ok((await check(duringOutage)).some(({ move, inSync }) => move && inSync === 2));
      await check(pagedAt);
    });
  }

  await context.test("search-indexer, live", async () => {
    const { placement } = await loadLivePlacement(drill, slug, { topics: "group:search-indexer" });
    await assertTable(placement.table, ask, { group: "search-indexer" }, DRILL_STEP_SECS);
  });
});
