// Alerts on recorded series, which are judged by the expressions behind them, on a real Prometheus. Times are in seconds.

import assert from "node:assert/strict";
import { test } from "node:test";
import { ACTION as ONSET, HOUR, MINUTE } from "../support/episode-cases.mjs";
import { waitForIdle } from "../support/idle.mjs";
import { assertNear, describeAlert, listNotifications, saysRecovered, startReplay } from "../support/replay.mjs";
import { startRuleStore } from "../support/rule-store.mjs";
import { startScanlessSource } from "../support/scanless-source.mjs";

const GRID = { start: ONSET - 2 * HOUR, end: ONSET + HOUR, step: 15 };
const END = ONSET + 30 * MINUTE;
const GROWTH = "lasting_seconds / (lasting_seconds offset 30m)";

const phases = (healthy, failing, afterwards) => (at) => (at < ONSET ? healthy : at < END ? failing : afterwards);
const SERIES = {
  'lasting_seconds{job="web"}': phases(0.1, 1, 1),
  'fixed_seconds{job="web"}': phases(0.1, 1, 0.1),
  'wanted{job="scaled"}': phases(4, 4, 1),
  'ready{job="scaled"}': phases(4, 1, 1),
  'wanted{job="healed"}': phases(4, 4, 4),
  'ready{job="healed"}': phases(4, 1, 4),
  'load{job="web",instance="a"}': phases(1, 10, 10),
  'load{job="web",instance="b"}': phases(1, 1, 10),
  'load{job="web",instance="c"}': phases(1, 1, 10),
};
/** Each alert clears at the same time. `unlisted` has the recording rules that run elsewhere. */
const UNPROVEN = {
  "a ratio to the past": { expr: "job:lasting:growth > 3", records: { "job:lasting:growth": GROWTH } },
  "a name without a colon": { expr: "lasting_growth > 3", records: { lasting_growth: GROWTH } },
  "nested rules": {
    expr: "max_over_time(job:nested:percent[30s]) > 300",
    records: { "job:nested:before": "lasting_seconds offset 30m", "job:nested:growth": "lasting_seconds / job:nested:before", "job:nested:percent": "100 * job:nested:growth" },
  },
  "a name that the source does not list": { expr: "job:unlisted:growth > 3", unlisted: { "job:unlisted:growth": GROWTH } },
  "a share of fewer wanted replicas": { expr: 'job:scaled:share{job="scaled"} < 0.5', records: { "job:scaled:share": "ready / wanted" } },
  "a recorded comparison with peers": { expr: "instance:load:relative > 2", records: { "instance:load:relative": "load / on (job) group_left avg by (job) (load)" } },
  "a written comparison with peers": { expr: "load / on (job) group_left avg by (job) (load) > 2" },
};
const PROVEN = {
  "nested present values": { expr: "job:fixed:millis > 500", records: { "job:fixed:max": "max by (job) (fixed_seconds)", "job:fixed:millis": "1000 * job:fixed:max" } },
  "a share of replicas that become ready": { expr: 'job:healed:share{job="healed"} < 0.5', records: { "job:healed:share": "ready / wanted" } },
};

test("a recorded name is judged by its expression", async (context) => {
  const rules = Object.entries({ ...UNPROVEN, ...PROVEN }).map(([title, rule], index) => ({ ...rule, title, name: `Rule${index}`, holdSecs: 0, labels: {} }));
  const store = await startRuleStore(context, rules);
  for (const [selector, valueAt] of Object.entries(SERIES)) await store.scrape(selector, GRID, valueAt);
  const replay = await startReplay(context, await startScanlessSource(context, () => store.url), ONSET);
  const incidents = new Map();
  for (const rule of rules) incidents.set(rule, replay.follow(listNotifications(rule.name, await store.run({ ...rule, records: rule.records ?? rule.unlisted }, GRID))));
  await replay.playAgenda(END + 10 * MINUTE);
  await waitForIdle(replay.server);
  await replay.playUntil(END + 10 * MINUTE);
  for (const incident of incidents.values()) await incident.read();
  await waitForIdle(replay.server);

  for (const [{ title }, incident] of incidents) {
    await context.test(title, async () => {
      const alert = await incident.read();
      if (title in PROVEN) return assertNear(alert.recovered_at, END, 30, "the recovery");
      assert.deepEqual([alert.rules[0].doubt, saysRecovered(alert)], ["unproven", false], describeAlert(alert));
    });
  }
});
