// Common forms of alert rules, and faults that repeat or are long over, on a real Prometheus.

import assert from "node:assert/strict";
import { test } from "node:test";
import { sample } from "../browser/stub.mjs";
import { ACTION, createRandom, HOUR } from "../support/episode-cases.mjs";
import { assertNear, describeAlert, describeEffect, listNotifications, listStatuses, saysRecovered, startReplay } from "../support/replay.mjs";
import { startRuleStore } from "../support/rule-store.mjs";

const NOW = ACTION + 720;
/** Two scrapes. */
const TOLERANCE_SECS = 60;

/** A series has a healthy, a failing and a fixed value. `null` is no series, a pair is a ramp, and "onset" is the time of the fault. */
const FORMS = JSON.parse(await sample("alerts/rules-and-series.json"));

function assertRecovered({ alert, effects }, at = ACTION, toleranceSecs = TOLERANCE_SECS) {
  for (const { summary, verdict } of effects) {
    assert.match(summary, /^Recovered($| \()/);
    assertNear(verdict.recovered_at, at, toleranceSecs, "the verdict's recovery");
  }
  assert.deepEqual(listStatuses(alert), ["clear"]);
  assertNear(alert.recovered_at, at, toleranceSecs, "the recovery");
  assert.equal(alert.rules[0].episodes.length, 1);
}

function assertStillBroken({ alert, effects }) {
  assert.ok(!saysRecovered(alert), alert.now);
  for (const { outcome, summary } of effects) assert.match(outcome, /^(no_effect|inconclusive)$/, summary);
  assert.deepEqual(listStatuses(alert), ["firing"]);
  assert.deepEqual(alert.rules[0].episodes.map(({ stopped }) => Boolean(stopped)), [false]);
}

/** Any other form must read as recovered at the action. */
const COURSES = {
  // This input has no `up`, so the end of its series cannot be told from a dead exporter.
  RunsTooLong: ({ effects }) => assert.equal(effects[0].verdict.kind, "no_data"),
  KeepsRestarting(seen) {
    assertStillBroken(seen);
    assert.equal(seen.effects[0].outcome, "no_effect");
  },
  // Its shortest window is a recorded average of five minutes.
  BudgetBurns: (seen) => assertRecovered(seen, ACTION + 150, 150 + TOLERANCE_SECS),
};

const WORDINGS = {
  KeepsRestarting({ alert, effects }) {
    assert.ok(Math.abs(parseFloat(alert.now) - 6) <= 1, alert.now);
    assert.doesNotMatch(effects[0].change, /^0 |from 60\b/);
  },
  BudgetBurns({ alert, effects }) {
    assert.doesNotMatch([alert.measures, alert.now, effects[0].change].join(), /alert_branch/);
    assert.ok(parseFloat(alert.now) < 1 && /^[\d.]+%/.test(alert.now), alert.now);
    assert.equal(Number(alert.threshold), 0.09);
  },
  ShareDown({ alert }) {
    assert.match(alert.worst, /^50%/);
    assert.match(alert.measures, /count\(up.* == 0\) \/ count\(up/);
  },
  SlotsRunOut: ({ alert }) => assert.match(alert.worst, /^97%.* 30%/),
  StamperGone: ({ alert }) => assert.match(alert.worst, /^(1\b|absent)/i),
  RunsTooLong: ({ alert, effects }) => assert.doesNotMatch([alert.measures, alert.worst, alert.now, effects[0].change].join(), /inverted|normally|up from/i),
  GroupBehind({ title }) {
    for (const name of [/mailer/, /letters/]) assert.match(title, name);
    assert.doesNotMatch(title, /10\.4\.0\.20|exporter/);
  },
};

function describeForm([name, { series, lasts = 1200, ...rule }]) {
  const onset = ACTION - lasts;
  const follow = ([healthy, failing, fixed]) => (at) => {
    if (at < onset || at >= ACTION) return at < onset ? healthy : fixed;
    if (Array.isArray(failing)) return failing[0] + ((failing[1] - failing[0]) * (at - onset)) / lasts;
    return failing === "onset" ? onset : failing;
  };
  return {
    title: name,
    rule: { name, holdSecs: 60, ...rule },
    grid: { start: onset - 3 * HOUR + 11, end: NOW + 900, step: 30 },
    series: Object.entries(series).map(([selector, phases]) => [selector, follow(phases)]),
    actions: [ACTION],
    check: COURSES[name] ?? assertRecovered,
  };
}

/** Its times are seconds from now. The rule covers all jobs, and the incident only its own. */
function describeFault({ job, expr, series, actions = [], ...rest }) {
  return {
    ...rest,
    job,
    rule: { name: job, expr, holdSecs: 60 },
    grid: { start: NOW - 15_000, end: NOW + 900, step: 15 },
    series: series.map(([selector, valueAt]) => [selector, (at) => valueAt(at - NOW)]),
    actions: actions.map((secs) => NOW + secs),
  };
}

function generateRestarts(job, countAt) {
  const count = (secs) => Math.max(0, Math.floor(countAt(secs)));
  return { job, expr: "increase(restarts_total[15m]) > 1", series: [[`restarts_total{job="${job}"}`, (secs) => (count(secs) - count(secs - 15)) / 15]] };
}

/** Each of the 600 requests between two scrapes fails by chance. */
function generateRequests(job, range, shareAt) {
  const drawFailures = (secs) => Array.from({ length: 600 }, createRandom(`${job}/${secs}`).next).filter((draw) => draw < shareAt(secs)).length / 15;
  return {
    job,
    expr: `sum by (job) (rate(requests_total{code=~"5.."}[${range}])) / sum by (job) (rate(requests_total[${range}])) > 0.05`,
    series: [[`requests_total{job="${job}",code="500"}`, drawFailures], [`requests_total{job="${job}",code="200"}`, (secs) => 40 - drawFailures(secs)]],
  };
}

const FAULTS = [
  { title: "a crash loop that goes on", ...generateRestarts("crashloop", (secs) => (secs + 2515) / 300), actions: [-1310, -100], check: assertStillBroken },
  {
    title: "a crash loop that is fixed",
    ...generateRestarts("cured", (secs) => (Math.min(secs, -1200) + 2470) / 120),
    actions: [-1200],
    check: (seen) => assertRecovered(seen, NOW - 1200, 120),
  },
  {
    title: "errors for one minute in six",
    ...generateRequests("bursts", "10m", (secs) => (secs >= -2345 && (secs + 2345) % 360 < 60 ? 0.9 : 0)),
    actions: [-1210, -130],
    check: assertStillBroken,
  },
  ...Object.entries({ recent: -2400, old: -9600 }).map(([job, end]) => ({
    title: `noise for ${-end / 60} minutes after a recovery`,
    ...generateRequests(job, "5m", (secs) => (end - 1200 < secs && secs < end ? 0.4 : 0.005)),
    check: (seen) => assertRecovered(seen, NOW + end),
  })),
  { title: "errors that have ended", ...generateRequests("fixed", "5m", (secs) => (-900 < secs && secs < -400 ? 0.4 : 0)), check: (seen) => assertRecovered(seen, NOW - 400) },
  { title: "errors that go on", ...generateRequests("broken", "5m", (secs) => (secs > -900 ? 0.6 : 0)), check: assertStillBroken },
];

test("rules and faults read rightly", async (context) => {
  const inputs = [...Object.entries(FORMS).map(describeForm), ...FAULTS.map(describeFault)];
  const store = await startRuleStore(context, inputs.map(({ rule }) => rule));
  const replay = await startReplay(context, store.url, NOW - 4 * HOUR);
  for (const input of inputs) {
    const { rule, grid, series, job, actions } = input;
    for (const [selector, valueAt] of series) await store.scrape(selector, grid, valueAt);
    // The rule begins once a range of ten minutes is full, and runs between the scrapes.
    const spells = await store.run(rule, { ...grid, start: grid.start + 608 });
    input.incident = replay.follow(listNotifications(rule.name, spells.filter(({ labels }) => !job || labels.job === job)), actions);
  }
  await replay.playUntil(NOW);
  for (const { title, incident, actions, check } of inputs) {
    const seen = { alert: await incident.read(), title: (await incident.call("")).title, effects: [] };
    await context.test(title, async (context) => {
      context.diagnostic(`${seen.title} | ${seen.alert.measures} | worst ${seen.alert.worst} | threshold ${seen.alert.threshold}`);
      context.diagnostic(describeAlert(seen.alert));
      for (const index of actions.keys()) seen.effects.push(await incident.measure(`A-${index + 1}`));
      for (const effect of seen.effects) context.diagnostic(describeEffect(effect));
      check(seen);
    });
    if (WORDINGS[title]) await context.test(`the words and figures of ${title}`, () => WORDINGS[title](seen));
  }
});
