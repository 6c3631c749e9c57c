// A recovery of a recurring fault proves nothing until it outlasts the earlier pauses.

import assert from "node:assert/strict";
import { test } from "node:test";
import { ACTION, HOUR, MINUTE } from "../support/episode-cases.mjs";
import { listNotifications, startReplay } from "../support/replay.mjs";
import { startRuleStore } from "../support/rule-store.mjs";

const GRID = { start: ACTION - 30 * HOUR, end: ACTION + 14 * HOUR, step: MINUTE };
const QUIET = /^Quiet, not yet proven \(.*earlier pauses lasted up to (8 h 5\d min|9 h)/;

/** Each episode lasts half an hour, and `ends` are in hours from the action. The longest pause before the action is nine hours. */
const CASES = [
  { name: "Fixed", ends: [-14, -4.5, 0], early: QUIET, late: /^Recovered \(/ },
  { name: "Returns", ends: [-14, -4.5, 0, 8], early: QUIET, late: /^Recovered for a time/ },
  { name: "GoesBlind", ends: [-14, -4.5, 0], dataEnd: ACTION + 7 * HOUR, early: QUIET, late: QUIET },
  { name: "OnlyTwice", ends: [-9.5, 0], early: /^Recovered \(/, late: /^Recovered \(/ },
].map((scenario) => ({ ...scenario, rule: { name: scenario.name, expr: `queue_size{job="${scenario.name}"} > 100`, holdSecs: 120 } }));

test("from the third episode, a recovery is only quiet", async (context) => {
  const store = await startRuleStore(context, CASES.map(({ rule }) => rule));
  const replay = await startReplay(context, store.url, ACTION - HOUR);
  for (const scenario of CASES) {
    const { name, rule, ends, dataEnd = GRID.end } = scenario;
    const isFailing = (at) => ends.some((hours) => ACTION + (hours - 0.5) * HOUR < at && at <= ACTION + hours * HOUR);
    await store.scrape(`queue_size{job="${name}"}`, { ...GRID, end: dataEnd }, (at) => (isFailing(at) ? 500 : 5));
    const paged = (await store.run(rule, GRID)).filter(({ start }) => Math.abs(start - ACTION) < HOUR);
    scenario.incident = replay.follow(listNotifications(name, paged), [ACTION]);
  }

  await replay.playUntil(ACTION + 6 * HOUR + 10 * MINUTE);
  for (const { name, incident, early } of CASES) {
    const { now } = await incident.read();
    assert.equal(/Quiet for 6 h \d+ min; earlier pauses/.test(now), early === QUIET, `${name}: ${now}`);
    const { summary, verdict } = await incident.measure("A-1");
    assert.match(summary, early);
    assert.equal(Boolean(verdict.unproven_until), early === QUIET, name);
  }
  const [fixed] = CASES;
  await fixed.incident.hear(/Quiet, not yet proven/);

  await replay.playUntil(ACTION + 12 * HOUR);
  for (const { incident, late } of CASES) {
    await incident.read();
    assert.match((await incident.loadEffect("A-1")).summary, late);
  }
  assert.doesNotMatch((await fixed.incident.read()).now, /Quiet/);
  await fixed.incident.hear(/Recovered \(/);
});
