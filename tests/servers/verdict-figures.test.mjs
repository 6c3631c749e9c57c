// What a verdict may claim and quote, on a real Prometheus. Times are in seconds after the action.

import assert from "node:assert/strict";
import { test } from "node:test";
import { toTime } from "../support/alerts.mjs";
import { ACTION, HOUR, MINUTE } from "../support/episode-cases.mjs";
import { waitForIdle } from "../support/idle.mjs";
import { describeEffect, listNotifications, startReplay } from "../support/replay.mjs";
import { startRuleStore } from "../support/rule-store.mjs";

const ONSET = -40 * MINUTE;
const GRID = { start: ACTION - 2 * HOUR + 4, end: ACTION + HOUR, step: 15 };

/** Healthy until the onset, failing until `end`, and then `last`. */
const phases = (healthy, failing, last, end = 0) => (at) => (at < ONSET ? healthy : at < end ? failing : last);

/** Each case has the test of its rule, the values of its series, and the times of its actions. */
const CASES = {
  doubled: { limit: "!= 1", series: [phases(1, 0, 2)] },
  overshot: { limit: "!= 30", series: [phases(30, 10, 31)] },
  dropped: { limit: "!= 3", series: [phases(3, 6, 2)] },
  beside: { limit: "!= 1", series: [phases(1, 0, 2), () => 1] },
  nearer: { limit: "!= 30", series: [phases(30, 10, 25)] },
  emptied: { limit: "> 100", series: [phases(50, 500, 0)] },
  interrupted: { limit: "> 100", series: [phases(5, 500, 500)], actions: [0, 20] },
  late: { limit: "> 100", series: [phases(5, 500, 7, -26 * MINUTE)], actions: [] },
  soon: { limit: "> 100", series: [phases(5, 500, 7, -40)], actions: [] },
  unchanged: { limit: "> 100", series: [phases(5, 500, 500)] },
};

test("the verdict on an action", async (context) => {
  const rules = Object.entries(CASES).map(([name, { limit }]) => ({ name, expr: `level{job="${name}"} ${limit}`, holdSecs: 60 }));
  const store = await startRuleStore(context, rules);
  const replay = await startReplay(context, store.url, ACTION + ONSET);
  const incidents = {};
  for (const rule of rules) {
    const { series, actions = [0] } = CASES[rule.name];
    for (const [index, valueAt] of series.entries()) await store.scrape(`level{job="${rule.name}",pod="store-${index}"}`, GRID, (at) => valueAt(at - ACTION));
    incidents[rule.name] = replay.follow(listNotifications(rule.name, await store.run(rule, GRID)), actions.map((at) => ACTION + at));
  }
  const measure = (name) => incidents[name].read().then(() => incidents[name].measure("A-1"));

  await context.test("is as current in the briefing as on the overview", async () => {
    const { unchanged } = incidents;
    await replay.playUntil(ACTION + 3 * MINUTE);
    await measure("unchanged");
    await replay.playUntil(ACTION + 7 * MINUTE);
    await unchanged.read();
    await waitForIdle(replay.server);
    assert.match(JSON.stringify(await unchanged.loadFirstScreen()), /7 min of 10 min measured/);
    assert.match((await unchanged.call("/briefing")).actions.latest[0].effect_summary, /^No effect so far \(7 min of 10 min measured/);
  });

  await replay.playUntil(ACTION + 12 * MINUTE);
  for (const name of ["doubled", "overshot", "dropped", "beside"]) {
    await context.test(`is not Helped for a value that has moved past normal: ${name}`, async () => {
      const effect = await measure(name);
      assert.deepEqual([effect.outcome, effect.verdict.kind], ["inconclusive", "past_normal"], describeEffect(effect));
    });
  }
  await context.test("is Helped for a value that is only nearer to normal", async () => {
    assert.equal((await measure("nearer")).outcome, "improved");
  });
  await context.test("is Recovered for a value past normal at which the rule clears", async () => {
    assert.equal((await measure("emptied")).verdict.kind, "recovered");
  });
  await context.test("settles if the next action has cut it short, and says so", async () => {
    const { summary, verdict } = await measure("interrupted");
    assert.deepEqual([verdict.kind, verdict.settled], ["cut_short", true]);
    assert.match(summary, /^Cut short by the next action/);
  });
  for (const name of ["late", "soon"]) {
    await context.test(`quotes no fall from before the action: ${name}`, async () => {
      // An action that is recorded at its own time may have been done a little earlier.
      await incidents[name].call("/actions", { text: "An action", done_at: toTime(ACTION) });
      const { change, verdict } = await measure(name);
      assert.deepEqual([verdict.kind, verdict.before, verdict.after], ["already_recovering", 7, 7]);
      assert.match(change, /^7 after the action, from 7/);
      assert.match(await incidents[name].call("/exports/post-mortem?format=markdown"), /stayed at 7/);
    });
  }
});
