// Consumer groups names the leaders of partitions, and says how many seconds a group is behind. Every expected figure is computed from the
// raw samples of the recording.

import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "../browser/desk.mjs";
import { at, openPlacement } from "../support/placement.mjs";
import { loadRoom, toText } from "../support/room.mjs";

const GROUP = "eta-calculator";
const CUTOFF = at("18:01:42");
/** The recording's scrape interval, which limits how exactly an age is known. */
const SCRAPE_SECS = 15;

/** The results of an instant query, by partition. */
async function query(prometheus, text, time) {
  const { data } = await (await fetch(`${prometheus}/api/v1/query?${new URLSearchParams({ query: text, time })}`)).json();
  return new Map(data.result.map((one) => [`${one.metric.topic}-${one.metric.partition}`, one.values ?? Number(one.value[1])]));
}

/** The seconds from the first scrape at which a partition had the oldest uncommitted message to the last scrape before `time`. */
async function findAge(prometheus, time) {
  const commits = await query(prometheus, `kafka_consumergroup_current_offset{consumergroup="${GROUP}"}`, time);
  const ends = await query(prometheus, 'kafka_topic_partition_current_offset{topic="parcel-scans"}[30m]', time);
  const measure = ([name, committed]) => {
    const samples = ends.get(name);
    return samples.at(-1)[0] - (samples.find(([, end]) => Number(end) > committed) ?? samples.at(-1))[0];
  };
  return Math.max(...[...commits].map(measure));
}

/** Compares what `text` says about the leader and the delay with the raw samples. */
async function checkText(prometheus, text, time) {
  const lags = await query(prometheus, `kafka_consumergroup_lag{consumergroup="${GROUP}"}`, time);
  const leaders = await query(prometheus, "kafka_topic_partition_leader", time);
  const sum = (entries) => entries.reduce((total, [, lag]) => total + lag, 0).toLocaleString("en-US");
  const own = [...lags].filter(([name]) => leaders.get(name) === 2);
  assert.match(text, new RegExp(`All 9 lagging partitions are led by events-broker-2, with ${sum(own)} of ${sum([...lags])} lagging messages and 7\\d% of the writes`));

  const [, secs, change] = text.match(/eta-calculator is about (\d+) s behind.*? that rose by (\d+) s a minute/) ?? assert.fail(text);
  const [age, earlier] = await Promise.all([time, time - 120].map((time) => findAge(prometheus, time)));
  assert.ok(Math.abs(secs - age) <= SCRAPE_SECS, `${secs} s is not near ${age} s`);
  assert.ok(Math.abs(change - (age - earlier) / 2) <= SCRAPE_SECS, `${change} s a minute does not lead from ${earlier} s to ${age} s`);
}

test("a group lags on the partitions of one leader", async (context) => {
  const { server, slug, call, replay, prometheus } = await openPlacement(context);
  const loadText = async (path) => (await server.ada.get(`/i/${slug}${path}`)).text();
  async function readLive(clock) {
    await replay.playUntil(at(clock));
    const load = async () => {
      const html = await loadText("/consumer-groups");
      return html.includes(`read at ${clock}`) && html.match(/<main.*<\/main>/s)[0];
    };
    return until(`the reading of ${clock}`, load);
  }

  await context.test("the overview's lead says so", async () => {
    const { leads } = await loadRoom(server.ada, slug);
    assert.match(toText(leads), /eta-calculator slowed down on 9 partitions of parcel-scans All 9 lagging partitions are led by events-broker-2, with/);
  });

  await context.test("stored evidence has the leaders and the delay", async () => {
    const { summary, tables, evidence } = await call("/analyses/consumer-groups");
    await checkText(prometheus, summary, CUTOFF);
    const leaders = await query(prometheus, "kafka_topic_partition_leader", CUTOFF);
    const { columns, rows } = tables.find(({ title }) => title === `Partitions of ${GROUP}`).table;
    assert.deepEqual(columns, ["Partition", "Committed offset", "End offset", "Lag", "Leader"]);
    assert.equal(rows.length, 12);
    for (const row of rows) assert.equal(row.at(-1), `events-broker-${leaders.get(row[0])}`);
    assert.deepEqual(tables[0].table.columns.slice(-2), ["Seconds behind", "Change, s a minute"]);
    assert.match(await loadText(`/${evidence}/table.csv`), /leader.*events-broker-2/s);
    assert.match(await loadText(`/consumer-groups?of=${evidence}&group=scan-archiver`), /leadership\?topics=group%3Ascan-archiver"/);
  });

  await context.test("the live page has them too", async () => {
    const html = await readLive("18:09:00");
    await checkText(prometheus, html, at("18:09:00"));
    assert.match(html, /leadership\?topics=group%3Aeta-calculator"/);
  });

  await context.test("after the fix, the lag that remains belongs to no leader", async () => {
    const html = await readLive("18:14:00");
    assert.match(html, /s behind.*that fell by \d+ s a minute/);
    assert.doesNotMatch(html, /are led by/);
  });
});
