// The five actions on a real Kafka cluster, with Alertmanager's notifications. tests/samples/kafka-live/README.md says what happened.

import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { serveArchive } from "../browser/prometheus.mjs";
import { sample } from "../browser/stub.mjs";
import { assertNear, describeAlert, describeEffect, saysRecovered, startReplay, toSecs } from "../support/replay.mjs";

const locate = (name) => fileURLToPath(new URL(`../samples/kafka-live/${name}`, import.meta.url));
const at = (clock) => toSecs(`2027-01-01T${clock}Z`);
const findStatus = (alert, rule) => alert.rules?.find(({ name }) => name === rule)?.status;

test("the actions on a Kafka cluster", async (context) => {
  const metrics = await serveArchive(locate("tsdb.tar.gz"), [locate("alert-rules.yml")]);
  context.after(metrics.stop);
  const replay = await startReplay(context, metrics.url, at("07:00:00"));
  const received = String(await sample("kafka-live/webhooks.jsonl")).trim().split("\n").map((line) => JSON.parse(line));

  /** Each incident gets a group of its own, as if the one before it had been closed. */
  function follow(from, to, actions) {
    const notifications = received.map(({ received_at, body }) => ({ at: Math.ceil(toSecs(received_at)), body: { ...body, groupKey: from } }));
    return replay.follow(notifications.filter((sent) => at(from) <= sent.at && sent.at < at(to)), actions.map(at));
  }

  function check(title, clock, incident, action, verify) {
    return context.test(`${clock}: ${title}`, async (context) => {
      await replay.playUntil(at(clock));
      const [alert, effect] = [await incident.read(), await incident.measure(action)];
      for (const line of [describeAlert(alert), describeEffect(effect)]) context.diagnostic(line);
      await verify(alert, effect);
    });
  }

  const crash = follow("07:00:00", "07:15:00", ["07:04:37", "07:10:00"]);
  const storm = follow("07:15:00", "07:30:00", ["07:19:16", "07:22:22"]);
  const stall = follow("07:30:00", "07:43:00", ["07:34:02"]);

  await check("a broker's exporter is back, but writes are still refused", "07:06:40", crash, "A-1", (alert, effect) => {
    assert.ok(!saysRecovered(alert), alert.now);
    assert.doesNotMatch(effect.summary, /Recovered|Worse/);
    assert.deepEqual(["KafkaBrokerDown", "KafkaUnderMinIsr"].map((rule) => findStatus(alert, rule)), ["unconfirmed", "firing"]);
    assert.match(alert.now, /KafkaBrokerDown has cleared, but a Kafka broker is missing/);
  });
  await check("the restart has restored the writes, but not the leaders", "07:09:55", crash, "A-1", (alert, effect) => {
    assert.deepEqual([effect.outcome, effect.verdict.kind], ["improved", "still_failing"]);
    assert.deepEqual(["KafkaUnderMinIsr", "KafkaLeaderImbalance"].map((rule) => findStatus(alert, rule)), ["clear", "firing"]);
  });
  await check("the election has cleared its own alert", "07:11:55", crash, "A-2", (alert, effect) => {
    assert.equal(effect.outcome, "improved");
    assert.match(String(effect.verdict.details), /KafkaLeaderImbalance cleared.*KafkaOffsetCommitSlow still fires/);
    assert.ok(!saysRecovered(alert), alert.now);
    assert.doesNotMatch([effect.summary, ...crash.listMessages()].join("\n"), /Recovered/);
  });
  await check("more consumers have not helped", "07:22:15", storm, "A-1", (alert, effect) => {
    assert.match(effect.outcome, /^(no_effect|worse)$/);
    assert.equal(findStatus(alert, "KafkaConsumerGroupLag"), "firing");
  });
  await check("smaller batches have ended the lag", "07:27:00", storm, "A-2", async (alert, effect) => {
    assert.equal(effect.verdict.kind, "recovered");
    assert.match((await storm.measure("A-1")).outcome, /^(no_effect|worse)$/);
    assertNear(alert.recovered_at, at("07:24:12"), 45, "the recovery");
  });
  for (const clock of ["07:36:30", "07:38:30"]) {
    await check("the stalls have ended, and the percentile lags", clock, stall, "A-1", (alert, effect) => {
      assert.doesNotMatch(describeEffect(effect), /Worse|Mixed|Recovered|kafka-3/);
      assert.match(String(effect.verdict.details), /lag/);
      assert.ok(!effect.verdict.settled);
      assert.equal(findStatus(alert, "KafkaProduceLatencyHigh"), "firing");
    });
  }
  await check("the percentile has followed, and the chat hears only that", "07:42:30", stall, "A-1", async (alert, effect) => {
    assert.equal(effect.verdict.kind, "recovered");
    assertNear(alert.recovered_at, at("07:39:47"), 45, "the recovery");
    // This rule had already fired twice during the crash, and then paused for longer.
    await stall.hear(/Cannot tell \(the fault has paused as long before/);
    assert.equal(stall.listMessages().filter((text) => text.includes("the effect of")).length, 1);
    const messages = [crash, storm].flatMap((incident) => incident.listMessages());
    assert.doesNotMatch(messages.filter((text) => text.includes("the effect of")).join("\n"), /so far/);
  });
});
