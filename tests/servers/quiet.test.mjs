// The chat hears that the recovery of a recurring fault is unproven, and again once it has outlasted the earlier pauses.

import { test } from "node:test";
import { ACTION, HOUR, MINUTE } from "../support/episode-cases.mjs";
import { listNotifications, startReplay } from "../support/replay.mjs";
import { startRuleStore } from "../support/rule-store.mjs";

const GRID = { start: ACTION - 30 * HOUR, end: ACTION + 14 * HOUR, step: MINUTE };
const RULE = { name: "QueueFull", expr: 'queue_size{job="mail"} > 100', holdSecs: 120 };
/** Each episode lasts half an hour, and ends so many hours from the action. The longest pause is nine hours. */
const ENDS = [-14, -4.5, 0];

test("a third recovery is announced as quiet, and later as proven", async (context) => {
  const store = await startRuleStore(context, [RULE]);
  const replay = await startReplay(context, store.url, ACTION - HOUR);
  const isFailing = (at) => ENDS.some((hours) => ACTION + (hours - 0.5) * HOUR < at && at <= ACTION + hours * HOUR);
  await store.scrape('queue_size{job="mail"}', GRID, (at) => (isFailing(at) ? 500 : 5));
  const paged = (await store.run(RULE, GRID)).slice(-1);
  const incident = replay.follow(listNotifications(RULE.name, paged), [ACTION]);

  await replay.playUntil(ACTION + 6 * HOUR + 10 * MINUTE);
  await incident.read();
  await incident.measure("A-1");
  await incident.hear(/Cannot tell \(the fault has paused as long before/);

  await replay.playUntil(ACTION + 12 * HOUR);
  await incident.read();
  await incident.hear(/\nRecovered\b/);
});
