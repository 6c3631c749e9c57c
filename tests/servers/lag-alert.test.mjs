// An alert on consumer lag says what the writes and the commits did on the partitions that lag.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { gunzipSync } from "node:zlib";
import { serveSamples } from "../browser/prometheus.mjs";
import { describeMetrics, openFromAlert } from "../browser/recordings.mjs";
import { sample } from "../browser/stub.mjs";
import { loadAnalysis } from "../support/forms.mjs";

const START = Date.UTC(2026, 9, 1, 10) / 1000;
const ONSET_MINUTE = 52;

/** One sample every 15 s for an hour. `written` and `committed` give the offsets at a minute. */
function partition(group, number, written, committed) {
  const labels = `{consumergroup="${group}",topic="${group}-jobs",partition="${number}"}`;
  const series = (name, value) => Array.from({ length: 241 }, (_, index) => `${name}${labels} ${value(index / 4)} ${START + 15 * index}\n`);
  return [...series("kafka_consumergroup_current_offset", committed), ...series("kafka_consumergroup_lag", (minute) => written(minute) - committed(minute))].join("");
}

/** An offset that grows by 4 a second, and by `perSec` from the minute `from` until `until`. */
function changing(perSec, from = ONSET_MINUTE, until = Infinity) {
  return (minute) => 240 * minute + 60 * (perSec - 4) * Math.max(0, Math.min(minute, until) - from);
}
const steady = changing(4);
const SAMPLES = [
  partition("billing", 0, steady, changing(0)),
  partition("billing", 1, steady, steady),
  // The last partition stops only a minute before the end.
  ...[52, 52, 59].map((minute, number) => partition("staggered", number, steady, changing(0, minute))),
  ...[0, 1].map((number) => partition("slowed", number, steady, changing(1))),
  ...[0, 1].map((number) => partition("burst", number, changing(20, ONSET_MINUTE, 56), changing(6))),
  partition("replayed", 0, steady, (minute) => steady(minute) - (minute < ONSET_MINUTE ? 0 : 9000)),
  partition("trailing", 0, (minute) => steady(minute) + 40, steady),
  partition("idle", 0, () => 500, () => 500),
  partition("transactional", 0, () => 501, () => 500),
  partition("recovered", 0, steady, (minute) => steady(minute > 40 && minute < 45 ? 40 : minute)),
];

let prometheus;
before(async () => (prometheus = await serveSamples(`${SAMPLES.join("")}# EOF\n`)));
after(() => prometheus?.stop());

/** Returns the first screen's `line` about the lag, the text of the `overview`, and the `summary` of Consumer groups. */
async function look(context, incident, metrics) {
  const server = await openFromAlert(incident, describeMetrics(metrics));
  context.after(() => server.stop());
  const { leads } = await server.rest.call("/briefing");
  const overview = (await (await server.ada.get(`/i/${server.slug}`)).text()).match(/<main.*<\/main>/s)[0].replaceAll(/<[^>]+>/g, "");
  const view = await loadAnalysis(server.ada, server.slug, "consumer_groups");
  return { line: leads.order.failing.find(({ page }) => page?.startsWith("consumer-groups")), overview, summary: view.snapshot.summary };
}

function lookAtGroup(context, group, rule = "sum by (consumergroup) (kafka_consumergroup_lag) > 100") {
  const alert = {
    status: "firing",
    startsAt: "2026-10-01T10:53:00Z",
    labels: { alertname: "ConsumerLag", consumergroup: group },
    generatorURL: `${prometheus.url}/graph?g0.expr=${encodeURIComponent(rule)}&g0.tab=1`,
  };
  return look(context, { blind_cutoff: "2026-10-01T11:00:00Z", webhook: { groupKey: "lag", alerts: [alert] } }, prometheus);
}

test("a partition that stopped is named, and the page leaves out the groups that are as usual", async (context) => {
  const { line, overview, summary } = await lookAtGroup(context, "billing");
  assert.equal(line.title, "Consumer group billing stopped committing on billing-jobs-0");
  assert.match(overview, /Total lag \(consumer group billing\)/);
  assert.match(summary, /On billing-jobs-0, where billing lags, writes stayed near 4\/s, and commits, normally 4\/s, have stood still since 1 Oct 2026 10:52:\d\d UTC \(E-\d+\)\./);
  assert.match(summary, /where staggered lags.* Lag has also built up in 2 more groups\./);
  assert.doesNotMatch(summary, /trailing|idle|transactional|recovered/);
});

test("a partition that stopped later counts with the others", async (context) => {
  const { line, overview } = await lookAtGroup(context, "staggered", "max by (consumergroup) (kafka_consumergroup_lag) > 100");
  assert.equal(line.title, "Consumer group staggered stopped committing on 3 partitions of staggered-jobs");
  assert.match(overview, /Lag of the worst partition \(consumer group staggered\)/);
});

test("fewer commits are told from more writes", async (context) => {
  const { line } = await lookAtGroup(context, "slowed");
  assert.equal(line.title, "Consumer group slowed slowed down on 2 partitions of slowed-jobs");
  assert.match(line.facts[0].text, /writes stayed near 8\/s, and commits fell from 8\/s to 2\/s$/);
});

test("a burst of writes that has ended still accounts for the lag", async (context) => {
  const { line } = await lookAtGroup(context, "burst");
  assert.equal(line.title, "Writes to 2 partitions of burst-jobs rose from 8/s to 40/s");
  assert.match(line.facts[0].text, /commits rose from 8\/s to 12\/s, as of the lag's peak at 10:56:\d\d UTC$/);
});

test("an offset that moved back is no fall in commits", async (context) => {
  const { line } = await lookAtGroup(context, "replayed");
  assert.equal(line.title, "Consumer group replayed moved its offsets back on replayed-jobs-0");
  assert.match(line.facts[0].text, /writes stayed near 4\/s, and commits stayed near 4\/s after moving back by 8,940 messages$/);
});

// The README of tests/samples/kafka-thanos has the expected rates.
test("the overview shows that one partition of a recorded topic receives most of the writes", async (context) => {
  const recording = await serveSamples(String(gunzipSync(await sample("kafka-thanos/consumer-groups.om.gz"))));
  context.after(() => recording.stop());
  const webhook = JSON.parse(await sample("kafka-thanos/alert-1.json"));
  const { line, overview } = await look(context, { blind_cutoff: "2027-01-04T19:07:12Z", webhook }, recording);
  const assertNear = (text, expected) => assert.ok(Math.abs(text / expected - 1) < 0.1, `${text} is not near ${expected}`);

  const [, share, usualShare] = overview.match(/shipments-1 received (\d+)% of the topic\S+ writes, normally (\d+)%/) ?? assert.fail(overview);
  assertNear(share, (100 * 17.71) / (17.71 + 1.53));
  assertNear(usualShare, (100 * 3.27) / (3.27 + 16.11));
  const rates = [...line.facts[0].text.matchAll(/([\d.]+)\/s/g)].map(([, rate]) => rate);
  assert.match(line.facts[0].text, /^On shipments-1, where label-printer lags, writes rose .*, and commits rose /);
  for (const [index, expected] of [3.27, 17.71, 3.27, 14.73].entries()) assertNear(rates[index], expected);
});
