// Alerts that clear into another fault of Kafka, on a real Prometheus. Times are in seconds after the action.

import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "../browser/desk.mjs";
import { toTime } from "../support/alerts.mjs";
import { ACTION, HOUR, MINUTE } from "../support/episode-cases.mjs";
import { startSolo } from "../support/forms.mjs";
import { waitForIdle } from "../support/idle.mjs";
import { assertNear, describeAlert, listNotifications, saysRecovered, startReplay } from "../support/replay.mjs";
import { startRuleStore } from "../support/rule-store.mjs";

const ONSET = -20 * MINUTE;
const LOOK = 12 * MINUTE;
const REPAIR = 20 * MINUTE;
const GRID = { start: ACTION - 2 * HOUR + 4, end: ACTION + HOUR, step: 15 };
const UNDER_REPLICATED = "kafka_server_replicamanager_underreplicatedpartitions";
const LEADERS = "kafka_server_replicamanager_leadercount";
const OFFLINE = "kafka_controller_kafkacontroller_offlinepartitionscount";
const CONTROLLER = "kafka_controller_kafkacontroller_activecontrollercount";
const DIRECTORIES = "kafka_log_logmanager_offlinelogdirectorycount";

/** `value` from one time to the other, and else `usual`. */
const during = (from, to, value, usual) => (at) => (from <= at && at < to ? value : usual);

/** Broker 1 has under-replicated partitions from the onset to the action, and is the controller. `changes` replace a broker's series. */
async function scrapeCluster(store, cluster, changes) {
  for (const broker of [1, 2, 3]) {
    const healthy = { [UNDER_REPLICATED]: during(ONSET, 0, broker === 1 ? 12 : 0, 0), [LEADERS]: () => 12, [OFFLINE]: () => 0, [CONTROLLER]: () => Number(broker === 1), [DIRECTORIES]: () => 0 };
    const { reports = () => true, ...changed } = changes[broker] ?? {};
    for (const [name, valueAt] of Object.entries({ ...healthy, ...changed })) {
      await store.scrape(`${name}{job="kafka",cluster="${cluster}",instance="${cluster}-${broker}:9404"}`, GRID, (at) => (reports(at - ACTION) ? valueAt(at - ACTION) : null));
    }
  }
}

/** Each of these faults begins at the action, and lasts until the repair. */
const FAULTS = {
  oak: { doubt: "partitions_offline", reason: "Kafka has offline partitions", changes: { 1: { [OFFLINE]: during(0, REPAIR, 12, 0) } } },
  elm: { doubt: "no_controller", reason: "Kafka has no active controller", changes: { 1: { [CONTROLLER]: during(0, REPAIR, 0, 1) } } },
  ash: { doubt: "broker_missing", reason: "a Kafka broker is missing", changes: { 3: { reports: during(0, REPAIR, false, true) } } },
  yew: { doubt: "directory_offline", reason: "a Kafka log directory is offline", changes: { 2: { [DIRECTORIES]: during(0, REPAIR, 1, 0) } } },
};
const OTHERS = {
  older: { 1: { [OFFLINE]: during(-HOUR, HOUR, 2, 0) }, 3: { reports: (at) => at < -HOUR } },
  grown: { 1: { [OFFLINE]: (at) => (at < 0 ? 2 : 14) } },
  joined: { 3: { reports: (at) => at > 5 * MINUTE } },
  later: { 3: { reports: during(8 * MINUTE, REPAIR, false, true) } },
  confirmed: FAULTS.ash.changes,
  own: FAULTS.oak.changes,
  unread: FAULTS.oak.changes,
};

test("an alert that clears into a fault of Kafka", async (context) => {
  const clusters = Object.entries({ ...Object.fromEntries(Object.entries(FAULTS).map(([name, { changes }]) => [name, changes])), ...OTHERS });
  const rules = clusters.map(([name]) => ({ name: `UnderReplicated_${name}`, expr: `${UNDER_REPLICATED}{cluster="${name}"} > 0`, holdSecs: 60 }));
  const store = await startRuleStore(context, rules);
  const replay = await startReplay(context, store.url, ACTION + ONSET);
  const incidents = {};
  for (const [index, [name, changes]] of clusters.entries()) {
    await scrapeCluster(store, name, changes);
    const notifications = listNotifications(name, await store.run(rules[index], GRID));
    // Without its expression, a rule follows its notifications.
    if (name === "unread") for (const { body } of notifications) body.alerts = body.alerts.map((alert) => ({ ...alert, generatorURL: undefined, labels: { ...alert.labels, alertname: "KafkaElsewhere" } }));
    incidents[name] = replay.follow(notifications, ["unread", "own"].includes(name) ? [] : [ACTION]);
  }
  async function look(name) {
    await incidents[name].read();
    await waitForIdle(replay.server);
    return { alert: await incidents[name].read(), effect: await incidents[name].measure("A-1") };
  }

  await replay.playUntil(ACTION + LOOK);
  for (const [name, { doubt, reason }] of Object.entries(FAULTS)) {
    await context.test(`is only cleared while ${reason}`, async () => {
      const { alert, effect } = await look(name);
      assert.ok(!saysRecovered(alert), describeAlert(alert));
      assert.deepEqual(alert.rules.map((rule) => [rule.status, rule.alert_state, rule.doubt]), [["unconfirmed", "cleared", doubt]]);
      assert.deepEqual([effect.outcome, effect.verdict.doubt], ["inconclusive", doubt]);
      assert.match(JSON.stringify(await incidents[name].loadFirstScreen()), new RegExp(`Cleared, but ${reason}`));
      await incidents[name].hear(new RegExp(`cleared.*, but ${reason}`));
      assert.doesNotMatch(incidents[name].listMessages().join("\n"), /Recovered/);
    });
  }
  for (const [name, title] of Object.entries({ older: "faults from before the incident", joined: "a broker that joins" })) {
    await context.test(`recovers in spite of ${title}`, async () => {
      const { alert, effect } = await look(name);
      assertNear(alert.recovered_at, ACTION, 30, "the recovery");
      assert.equal(effect.verdict.kind, "recovered");
    });
  }
  for (const [name, title] of Object.entries({ grown: "an older fault that has grown", later: "a fault that begins after the recovery" })) {
    await context.test(`is only cleared during ${title}`, async () => {
      const { alert, effect } = await look(name);
      assert.deepEqual([saysRecovered(alert), effect.outcome], [false, "inconclusive"]);
    });
  }
  await context.test("is only cleared even if its rule cannot be read", () => incidents.unread.hear(/cleared.*, but Kafka has offline partitions/));
  await context.test("does not let an action recover by a metric of its own", async () => {
    const expected_effect = { stream: "metrics", query: `sum(${UNDER_REPLICATED}{cluster="own"})`, direction: "down" };
    await incidents.own.read();
    await startSolo(replay.server.ada, incidents.own.slug());
    await incidents.own.call("/actions", { text: "An action", done_at: toTime(ACTION), expected_effect });
    const { effect } = await look("own");
    assert.deepEqual([effect.outcome, effect.verdict.doubt], ["inconclusive", "partitions_offline"]);
  });
  await context.test("recovers by a person's word", async () => {
    assert.ok(!saysRecovered((await look("confirmed")).alert));
    await incidents.confirmed.call("/timeline", { at: toTime(ACTION), text: "We retired that broker.", kind: "recovery" });
    assertNear((await look("confirmed")).alert.recovered_at, ACTION, 0, "the recovery");
  });

  await incidents.oak.call("/actions", { text: "Move the partitions", done_at: toTime(ACTION + LOOK) });
  await replay.playUntil(ACTION + REPAIR + 5 * MINUTE);
  for (const name of Object.keys(FAULTS)) {
    await context.test(`recovers when the fault of ${name} ends, and its action gets no credit`, async () => {
      const { alert, effect } = await look(name);
      assertNear(alert.recovered_at, ACTION + REPAIR, 30, "the recovery");
      assert.deepEqual([effect.outcome, effect.verdict.doubt], ["inconclusive", "kafka_failed_longer"]);
    });
  }
  await context.test("gives the credit to the action that ended the fault", async () => {
    await until("the verdict", async () => (await incidents.oak.loadEffect("A-2")).verdict?.kind === "recovered");
  });
  for (const name of ["later", "confirmed"]) {
    await context.test(`keeps the time of its recovery after the ${name} fault has ended`, async () => {
      assertNear((await look(name)).alert.recovered_at, ACTION, 30, "the recovery");
    });
  }
});
