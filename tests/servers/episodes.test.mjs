// Generated rules, faults and actions, for which a real Prometheus's own evaluation says what is true.
//
// INQUEST_EPISODE_CASES sets the number of cases, and INQUEST_EPISODE_SEED gives other ones. INQUEST_EPISODE_FIRST skips to a case.

import assert from "node:assert/strict";
import { test } from "node:test";
import { ACTION, DAY, generateCase, HOUR, MINUTE } from "../support/episode-cases.mjs";
import { waitForIdle } from "../support/idle.mjs";
import { assertNear, describeAlert, describeEffect, listNotifications, listStatuses, saysRecovered, startReplay, toSecs } from "../support/replay.mjs";
import { startRuleStore } from "../support/rule-store.mjs";

function readSetting(name, fallback) {
  const text = process.env[name] ?? String(fallback);
  assert.match(text, /^\d+$/, `${name} must be a whole number`);
  return Number(text);
}

const COUNT = readSetting("INQUEST_EPISODE_CASES", 12);
const SEED = readSetting("INQUEST_EPISODE_SEED", 1);
const FIRST = readSetting("INQUEST_EPISODE_FIRST", 0);
/** A first look scans every series of its source, so a large batch would cost more than a further server. */
const BATCH_SIZE = 25;
const AGES = { "3 minutes": 3 * MINUTE, "3 hours": 3 * HOUR, "3 days": 3 * DAY };

/** A scrape, a recording rule and an alert rule can each be one step late, and Inquest reads at steps of its own. */
const findTolerance = ({ step }) => 3 * step + 30;

/** Whether the rule cleared and held again without a relapse, as `increase` can when it extrapolates a series that has ended. */
function flickers({ spells, relapses }) {
  const separate = spells.filter(({ start }, index) => spells.slice(0, index).every(({ end }) => end < start));
  return separate.length > (relapses ? 2 : 1);
}

function checkNoFalseRecovery(scenario, { alert, effects, holds, isBlind }) {
  const effect = effects.at(-1);
  if (holds || isBlind) {
    const reason = holds ? "the rule holds" : "the data or the traffic is missing";
    assert.ok(!saysRecovered(alert) && !listStatuses(alert).includes("clear"), `the incident reads as recovered, but ${reason}`);
    assert.doesNotMatch(effect.summary, /^Recovered(?! for a time| only briefly)/, `the action reads as recovered, but ${reason}`);
  }
  if (flickers(scenario)) return;
  for (const useless of scenario.isFixed ? effects.slice(0, -1) : effects) assert.doesNotMatch(useless.summary, /^Recovered/, "a useless action reads as recovered");
}

function checkEpisodes(scenario, { alert, now, isBlind }) {
  assert.equal(alert.rules?.length, 1, "the rule has one lane");
  const [{ episodes }] = alert.rules;
  const tolerance = findTolerance(scenario);
  const spells = scenario.spells.filter(({ start }) => start <= now + tolerance);
  const findEnd = ({ cleared }) => (cleared ? toSecs(cleared) : now);
  const overlaps = (episode, { start, end }) => toSecs(episode.began) <= end && start <= findEnd(episode);
  for (const episode of episodes) {
    const own = spells.filter((spell) => overlaps(episode, spell));
    assert.ok(own.length > 0, `no rule held in the episode from ${episode.began}`);
    assertNear(episode.began, own[0].start, scenario.rangeSecs + tolerance, "the episode's start");
    const end = Math.max(...own.map((spell) => spell.end));
    if (episode.cleared) assertNear(episode.cleared, end, tolerance, "the episode's end");
    else assert.ok(isBlind || now <= end + MINUTE + tolerance, "the episode has outlasted its rule");
  }
  for (const spell of spells.filter(({ fired }) => fired + tolerance < now)) {
    assert.ok(episodes.some((episode) => overlaps(episode, spell)), "an alert has no episode");
  }
}

/** Without these checks, Inquest could pass by calling everything unknown. */
function checkPlainAnswers(scenario, { alert, effects, now, holds, isBlind }) {
  const [[status], effect] = [listStatuses(alert), effects.at(-1)];
  const tolerance = findTolerance(scenario) + scenario.pauseSecs;
  assert.notEqual(status, "not_read");
  const isPlainAtOnce = scenario.isFixed && scenario.rangeSecs === 0 && scenario.step <= 30;
  if (now < ACTION + HOUR && !isPlainAtOnce) return;
  if (holds) assert.equal(status, "firing");
  else assert.match(status, isBlind ? /^(no_data|lost_traffic)$/ : /^clear$/);
  if (flickers(scenario)) return;
  if (status === "clear") {
    // Only its name tells that a recorded series averages over a range.
    const lagSecs = scenario.rule.records ? scenario.rangeSecs : 0;
    assertNear(alert.recovered_at, scenario.relapseEnd < now ? scenario.relapseEnd : ACTION, tolerance + lagSecs, "the recovery");
  }
  if (!scenario.isFixed) return assert.notEqual(effect.outcome, "improved");
  assert.deepEqual([effect.outcome, effect.verdict?.kind], ["improved", "recovered"]);
  if (now < ACTION + HOUR) return;
  assert.match(effect.summary, scenario.relapses ? /^Recovered for a time \(\w+ cleared at .*failed again at/ : /^Recovered \(\w+ cleared at/);
  assert.equal(effect.verdict.settled, true);
  assert.equal(alert.rules[0].episodes.length, scenario.relapses ? 2 : 1);
}

/** The server waits only a second for a renewal, and then answers with its last reading. After a jump of the clock, a whole batch is due. */
async function awaitReading(incident, server) {
  const first = await incident.read();
  if (!listStatuses(first).includes("not_read")) return first;
  await waitForIdle(server);
  return incident.read();
}

async function observe({ incident, actions, rule, job, losesTraffic }, store, replay) {
  const alert = await awaitReading(incident, replay.server);
  const [now, effects] = [replay.now(), []];
  // After days, the verdict on record must still be right.
  const findEffect = now < ACTION + DAY ? incident.measure : incident.loadEffect;
  for (const index of actions.keys()) effects.push(await findEffect(`A-${index + 1}`));
  return { alert, effects, now, holds: await store.holds(rule.expr, now), isBlind: losesTraffic || (await store.holds(`up{job="${job}"} == 0`, now)) };
}

async function testBatch(context, scenarios) {
  const store = await startRuleStore(context, scenarios.map(({ rule }) => rule));
  const replay = await startReplay(context, store.url, ACTION - HOUR);
  for (const scenario of scenarios) {
    const { job, rule, series, scrapes, evaluations, keepsAlerts, isSilenced, actions } = scenario;
    await Promise.all(Object.entries(series).map(([selector, valueAt]) => store.scrape(selector, scrapes, valueAt)));
    scenario.spells = await store.run(rule, evaluations, { keepsAlerts });
    assert.ok(scenario.spells.some(({ fired, end }) => fired < actions[0] && end >= ACTION), `${scenario.title} does not fire as intended`);
    scenario.incident = replay.follow(listNotifications(job, scenario.spells).filter(({ at }) => !isSilenced || at < ACTION), actions);
  }
  for (const [age, secs] of Object.entries(AGES)) {
    await replay.playUntil(ACTION + secs);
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
