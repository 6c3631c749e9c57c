// Generated rules, faults and actions, for which a real Prometheus's own evaluation says what the alert did. What the metric
// did follows from how each case was generated.
//
// INQUEST_EPISODE_CASES sets the number of cases, and INQUEST_EPISODE_SEED gives other ones. INQUEST_EPISODE_FIRST skips to a case.

import assert from "node:assert/strict";
import { test } from "node:test";
import { ACTION, DAY, generateCase, HOUR, MINUTE } from "../support/episode-cases.mjs";
import { waitForIdle, waitForTask } from "../support/idle.mjs";
import { assertNear, describeAlert, describeEffect, listNotifications, listStatuses, saysRecovered, startReplay, toSecs } from "../support/replay.mjs";
import { startRuleStore } from "../support/rule-store.mjs";
import { startScanlessSource } from "../support/scanless-source.mjs";

function readSetting(name, fallback) {
  const text = process.env[name] ?? String(fallback);
  assert.match(text, /^\d+$/, `${name} must be a whole number`);
  return Number(text);
}

const COUNT = readSetting("INQUEST_EPISODE_CASES", 12);
const SEED = readSetting("INQUEST_EPISODE_SEED", 1);
const FIRST = readSetting("INQUEST_EPISODE_FIRST", 0);
/** Each batch has its own servers, so that several can run at once. */
const BATCH_SIZE = 25;
/** After a jump of the clock, the server may be catching up on a whole batch. */
const IDLE_LIMIT_MS = 240_000;
const AGES = { "3 minutes": 3 * MINUTE, "3 hours": 3 * HOUR, "3 days": 3 * DAY };

/** A scrape, a recording rule and an alert rule can each be one step late, and Inquest reads at steps of its own. */
const findTolerance = ({ step }) => 3 * step + 30;

/** Whether the rule cleared and held again without a relapse, as `increase` can when it extrapolates a series that has ended. */
function flickers({ spells, relapses }) {
  const separate = spells.filter(({ start }, index) => spells.slice(0, index).every(({ end }) => end < start));
  return separate.length > (relapses ? 2 : 1);
}

/** The periods for which an episode must stay open. Each lasts as long as its alert, or as a fault that the alert has stopped showing. */
function listOutages({ spells, faults, canClearWhileFailing }) {
  const findHiddenEnd = (at) => faults.find(({ start, end }) => canClearWhileFailing && start <= at && at < end)?.end;
  return spells.map((spell) => ({ ...spell, end: findHiddenEnd(spell.end) ?? spell.end }));
}

function findReasonAgainstRecovery({ holds, isKept, isHidden, isBlind }) {
  if (holds) return "the rule holds";
  if (isKept) return "its alert is kept firing";
  if (isHidden) return "the metric goes on failing";
  return isBlind ? "the data or the traffic is missing" : undefined;
}

function checkNoFalseRecovery(scenario, seen) {
  const { alert, effects } = seen;
  const reason = findReasonAgainstRecovery(seen);
  if (reason) {
    const { kind, failed_again_at } = effects.at(-1).verdict ?? {};
    assert.ok(!saysRecovered(alert) && !listStatuses(alert).includes("clear"), `the incident reads as recovered, but ${reason}`);
    assert.ok(kind !== "recovered" || failed_again_at, `the action reads as recovered, but ${reason}`);
  }
  if (flickers(scenario)) return;
  for (const useless of scenario.isFixed ? effects.slice(0, -1) : effects) assert.doesNotMatch(useless.verdict?.kind ?? "", /^recovered/, "a useless action reads as recovered");
}

function checkEpisodes(scenario, { alert, now, isBlind }) {
  assert.equal(alert.rules?.length, 1, "the rule has one lane");
  const [{ episodes }] = alert.rules;
  const tolerance = findTolerance(scenario);
  // Behind a guard, the comparison can outlast the alert by its range.
  const endTolerance = tolerance + (scenario.isGuarded ? scenario.rangeSecs : 0);
  const outages = listOutages(scenario).filter(({ start }) => start <= now + tolerance);
  const findEnd = ({ cleared }) => (cleared ? toSecs(cleared) : now);
  const overlaps = (episode, { start, end }) => toSecs(episode.began) <= end && start <= findEnd(episode);
  for (const episode of episodes) {
    const own = outages.filter((outage) => overlaps(episode, outage));
    assert.ok(own.length > 0, `no rule held in the episode from ${episode.began}`);
    assertNear(episode.began, own[0].start, scenario.rangeSecs + tolerance, "the episode's start");
    const end = Math.max(...own.map((outage) => outage.end));
    if (episode.cleared) {
      assert.ok(end <= now + tolerance, "the episode has ended before its outage");
      assertNear(episode.cleared, end, endTolerance, "the episode's end");
    } else assert.ok(isBlind || scenario.needsConfirmation || now <= end + MINUTE + endTolerance, "the episode has outlasted its outage");
  }
  for (const outage of outages.filter(({ fired }) => fired + tolerance < now)) {
    assert.ok(episodes.some((episode) => overlaps(episode, outage)), "an alert has no episode");
  }
}

function listRightStatuses({ needsConfirmation }, { holds, isKept, isHidden, isBlind }) {
  if (holds || isKept) return ["firing"];
  if (isBlind) return ["no_data", "lost_traffic"];
  return [isHidden || needsConfirmation ? "unconfirmed" : "clear"];
}

/** Without these checks, Inquest could pass by calling everything unknown. */
function checkPlainAnswers(scenario, seen) {
  const { alert, effects, now } = seen;
  const [[{ status, alert_state, doubt, episodes }], { outcome, verdict }] = [alert.rules, effects.at(-1)];
  // Only its name tells that a recorded series averages over a range.
  const tolerance = findTolerance(scenario) + scenario.pauseSecs + (scenario.rule.records ? scenario.rangeSecs : 0);
  assert.notEqual(status, "not_read");
  const isPlainAtOnce = scenario.isFixed && scenario.rangeSecs === 0 && scenario.step <= 30;
  if (now < ACTION + HOUR && !isPlainAtOnce) return;
  const statuses = listRightStatuses(scenario, seen);
  assert.ok(statuses.includes(status), `the status is ${status}, and should be ${statuses.join(" or ")}`);
  assert.equal(alert_state, status === "firing" ? "firing" : "cleared");
  if (status === "unconfirmed") assert.equal(doubt, scenario.isGuarded ? "still_failing" : "unproven");
  if (flickers(scenario)) return;
  if (alert_state === "cleared") assertNear(episodes.at(-1).alert_ended, Math.max(...scenario.spells.filter(({ fired }) => fired < now).map(({ end }) => end)), findTolerance(scenario), "the alert's end");
  if (status === "clear") assertNear(alert.recovered_at, scenario.faults.findLast(({ end }) => end < now).end, tolerance, "the recovery");
  if (scenario.isGuarded && !scenario.isFixed) assert.equal(verdict?.kind, "no_effect");
  if (!scenario.isFixed || scenario.needsConfirmation) return assert.notEqual(outcome, "improved");
  assert.deepEqual([outcome, verdict?.kind], ["improved", seen.isKept ? "improved" : "recovered"]);
  if (now < ACTION + HOUR) return;
  assertNear(verdict.recovered_at, ACTION, tolerance, "the action's recovery");
  if (scenario.relapses) assertNear(verdict.failed_again_at, scenario.faults[1].start, scenario.rangeSecs + tolerance, "the relapse");
  else assert.ok(!verdict.failed_again_at && !verdict.unproven_until, "the recovery does not read as lasting");
  assert.equal(verdict.settled, true);
  assert.equal(episodes.length, scenario.faults.length);
}

/** The server waits only a second for a renewal, and then answers with its last reading. One renewal at a time cannot overload the source. */
async function renewReadings(scenarios, server) {
  for (const { incident } of scenarios) {
    await incident.call("/briefing");
    await waitForTask(server, "live_reading", IDLE_LIMIT_MS);
  }
  await waitForIdle(server, IDLE_LIMIT_MS);
}

/** A reading that the jump of the clock overtook is renewed only now. */
async function awaitReading(incident, server) {
  const first = await incident.read();
  if (!listStatuses(first).includes("not_read")) return first;
  await waitForIdle(server, IDLE_LIMIT_MS);
  return incident.read();
}

/** What Inquest says, beside what Prometheus and the case's own making say. */
async function observe(scenario, store, replay) {
  const { incident, actions, rule, job, spells, faults } = scenario;
  const alert = await awaitReading(incident, replay.server);
  const [now, effects] = [replay.now(), []];
  // After days, the verdict on record must still be right.
  const findEffect = now < ACTION + DAY ? incident.measure : incident.loadEffect;
  for (const index of actions.keys()) effects.push(await findEffect(`A-${index + 1}`));
  const holds = await store.holds(rule.expr, now);
  return {
    alert, effects, now, holds,
    isKept: !holds && rule.keepSecs > 0 && spells.some(({ fired, end }) => fired <= now && now < end),
    isHidden: !holds && scenario.canClearWhileFailing && faults.some(({ start, end }) => start <= now && now < end),
    isBlind: scenario.losesTraffic || (await store.holds(`up{job="${job}"} == 0`, now)),
  };
}

async function testBatch(context, scenarios) {
  const store = await startRuleStore(context, scenarios.map(({ rule }) => rule));
  const replay = await startReplay(context, await startScanlessSource(context, () => store.url), Math.min(...scenarios.map(({ faults }) => faults[0].start)));
  for (const scenario of scenarios) {
    const { job, rule, series, scrapes, evaluations, keepsAlerts, isSilenced, actions } = scenario;
    await Promise.all(Object.entries(series).map(([selector, valueAt]) => store.scrape(selector, scrapes, valueAt)));
    scenario.spells = await store.run(rule, evaluations, { keepsAlerts });
    assert.ok(scenario.spells.some(({ fired, end }) => fired < actions[0] && end >= ACTION), `${scenario.title} does not fire as intended`);
    scenario.incident = replay.follow(listNotifications(job, scenario.spells).filter(({ at }) => !isSilenced || at < ACTION), actions);
  }
  for (const [age, secs] of Object.entries(AGES)) {
    await replay.playAgenda(ACTION + secs);
    // A reading that spans the jump would have the rules of before it, and count as current after it.
    await waitForTask(replay.server, "live_reading", IDLE_LIMIT_MS);
    await replay.playUntil(ACTION + secs);
    await renewReadings(scenarios, replay.server);
    for (const scenario of scenarios) {
      await context.test(`${scenario.title}, after ${age}`, async (context) => {
        const seen = await observe(scenario, store, replay);
        context.diagnostic(`${scenario.rule.expr} ${seen.holds ? "holds" : "does not hold"}`);
        for (const line of [describeAlert(seen.alert), ...seen.effects.map(describeEffect)]) context.diagnostic(line);
        for (const check of [checkNoFalseRecovery, checkEpisodes, checkPlainAnswers]) check(scenario, seen);
      });
    }
  }
}

test("Inquest agrees with Prometheus", { concurrency: 3 }, async (context) => {
  const scenarios = Array.from({ length: COUNT }, (_, index) => generateCase(SEED, FIRST + index));
  const batches = Array.from({ length: Math.ceil(COUNT / BATCH_SIZE) }, () => scenarios.splice(0, BATCH_SIZE));
  await Promise.all(batches.map((batch, index) => context.test(`batch ${index + 1}`, (context) => testBatch(context, batch))));
});
