// The verdict on an action, for series whose story is known because it is written here. A real Prometheus serves them.

import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { until } from "../browser/desk.mjs";
import { serveSamples } from "../browser/prometheus.mjs";
import { freezeClock } from "../browser/recordings.mjs";
import { startRoom } from "../browser/stub.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { buildGroup, toTime } from "../support/alerts.mjs";

/** All times are seconds from the action. */
const ACTION = Date.parse("2026-10-01T10:00:00Z") / 1000;
const [START, ONSET, END, SCRAPE] = [-4200, -420, 1500, 15];

let seed = 20_240_301;
const random = () => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647;
const countHits = (trials, share) => Array.from({ length: trials }).filter(() => random() < share).length;
const listScrapes = () => Array.from({ length: (END - START) / SCRAPE + 1 }, (_, index) => START + 4 + index * SCRAPE);
const between = (at, from, to, first, last) => first + (last - first) * Math.min(1, Math.max(0, (at - from) / (to - from)));

/** A service's counters. Like a client library, it has no 500 series until the first error since its start. */
function serve({ share, rate = () => 20, restart = Infinity, death = Infinity, pod = () => "a" }) {
  return (job) => {
    const lines = [];
    let [good, bad] = [0, 0];
    for (const at of listScrapes().filter((time) => time < death)) {
      if (at > restart && at - SCRAPE <= restart) [good, bad] = [0, 0];
      const requests = Math.round(rate(at) * SCRAPE * (0.9 + 0.2 * random()));
      const failed = countHits(requests, at < ONSET ? 0 : share(at));
      [good, bad] = [good + requests - failed, bad + failed];
      lines.push([`requests_total{job="${job}",pod="${pod(at)}",code="200"}`, good, at]);
      if (bad) lines.push([`requests_total{job="${job}",pod="${pod(at)}",code="500"}`, bad, at]);
    }
    return lines;
  };
}
const gauge = (value) => (job) => listScrapes().map((at) => [`level{job="${job}"}`, value(at), at]);
const failUntil = (end, share) => (at) => (at < end ? share : 0);

const shareRule = (range) => `sum by (job) (rate(requests_total{code=~"5.."}[${range}])) / sum by (job) (rate(requests_total[${range}])) > 0.05`;
const SHARE = shareRule("1m");
const COUNT = 'sum by (job) (rate(requests_total{code=~"5.."}[1m])) > 2';
const QUANTITY = "level > 1000";
const backlog = (at) => between(at, ONSET, 0, 20, 9000);

/** `at` is when the metric really recovers. `early` is the verdict while the rule still fires. */
const CASES = {
  "a restart that removes the error series": { rule: SHARE, series: serve({ share: failUntil(10, 0.18), restart: 10 }), verdict: "recovered", at: 10 },
  "a new pod without an error series": { rule: SHARE, series: serve({ share: failUntil(20, 0.4), restart: 20, pod: (at) => (at > 20 ? "b" : "a") }), verdict: "recovered", at: 20 },
  "a fix under a long range": { rule: shareRule("10m"), series: serve({ share: failUntil(5, 0.45) }), early: "improved", verdict: "recovered", at: 5 },
  "a restart under a long range": { rule: shareRule("10m"), series: serve({ share: failUntil(5, 0.45), restart: 5 }), early: "improved", verdict: "recovered", at: 5 },
  "a fix with few requests": { rule: SHARE, series: serve({ share: failUntil(0, 0.5), rate: () => 0.5 }), verdict: "recovered", at: 0 },
  "errors that stop while requests go on": { rule: COUNT, series: serve({ share: failUntil(10, 0.35), restart: 10 }), verdict: "recovered", at: 10 },
  "a database that comes back": { rule: "level == 0", series: gauge((at) => Number(at < ONSET || at > 10)), verdict: "recovered", at: 10 },
  "a backlog that empties": { rule: QUANTITY, series: gauge((at) => (at < 0 ? backlog(at) : between(at, 0, 60, 9000, 20))), verdict: "recovered", at: 57 },
  "a backlog that drains slowly": { rule: QUANTITY, series: gauge((at) => (at < 0 ? backlog(at) : 9000 - 10 * at)), early: "still_failing", verdict: "recovered", at: 800 },
  "a backlog that goes on growing": { rule: QUANTITY, series: gauge((at) => 20 + Math.max(0, at - ONSET) * 21), verdict: "no_effect" },
  "a dip that stays above the threshold": { rule: SHARE, series: serve({ share: (at) => (at < 0 ? 0.7 : 0.55) }), verdict: "still_failing" },
  "a useless action": { rule: SHARE, series: serve({ share: () => 0.3 }), verdict: "no_effect" },
  "a useless restart": { rule: SHARE, series: serve({ share: () => 0.3, restart: 5 }), verdict: "no_effect" },
  "a useless action with few requests": { rule: SHARE, series: serve({ share: () => 0.3, rate: () => 0.5 }), verdict: "no_effect" },
  "a useless action in a crash loop": { rule: SHARE, series: serve({ share: (at) => ((at + 4200) % 90 < 45 ? 0.9 : 0) }), verdict: "no_effect" },
  "an action that does harm": { rule: SHARE, series: serve({ share: (at) => (at < 0 ? 0.2 : 0.6) }), verdict: "worse" },
  "a recovery that was under way": { rule: SHARE, series: serve({ share: (at) => between(at, -180, 60, 0.36, 0) }), verdict: "already_recovering" },
  "a recovery before the action": { rule: SHARE, series: serve({ share: failUntil(-90, 0.36) }), verdict: "already_recovering" },
  "a pause too short for the rule to clear": { rule: SHARE, series: serve({ share: (at) => (at > 0 && at < 70 ? 0 : 0.4) }), verdict: "no_effect" },
  "a recovery that lasts a minute": { rule: "level == 0", series: gauge((at) => Number(at < ONSET || (at > 0 && at < 75))), verdict: "recovered_briefly" },
  "requests that stop": { rule: COUNT, series: serve({ share: () => 0.35, rate: (at) => (at < 5 ? 20 : 0) }), verdict: "lost_traffic" },
  "requests that stop, under a share": { rule: SHARE, series: serve({ share: () => 0.35, rate: (at) => (at < 5 ? 20 : 0) }), verdict: "lost_traffic" },
  "a service that dies": { rule: COUNT, series: serve({ share: () => 0.35, death: 5 }), verdict: "no_data" },
  "a service that dies, under a long range": { rule: shareRule("10m"), series: serve({ share: () => 0.35, death: 5 }), verdict: "no_data" },
};
const SECOND_OUTAGE = serve({ share: (at) => (at < -200 ? 0.3 : at < 20 ? 0 : 0.6), restart: -200 });
const FIXED_RELAPSE = serve({ share: (at) => (at < -210 || (at > -100 && at < 5) ? 0.5 : 0), restart: 5 });
const nameJob = (title) => title.replace(/\W+/g, "-");

let prometheus;
before(async () => {
  const all = [...Object.entries(CASES).flatMap(([title, { series }]) => series(nameJob(title))), ...SECOND_OUTAGE("twice"), ...FIXED_RELAPSE("relapse")];
  all.sort(([one, , first], [other, , second]) => one.localeCompare(other) || first - second);
  prometheus = await serveSamples(`${all.map(([name, value, at]) => `${name} ${value} ${ACTION + at}`).join("\n")}\n# EOF\n`);
});
after(() => prometheus?.stop());

/** A server whose clock stands at `now`. Its `open` posts an alert, and waits for the first look. */
async function startSite(now) {
  const config = `[api]\nrequests_per_minute = 1000000\n[alerts]\nfirst_pass = true\n[[source]]\nname = "metrics"\nkind = "prometheus"\nurl = "${prometheus.url}"\n`;
  const toClock = (secs) => freezeClock(toTime(ACTION + secs).replace(".000", ""));
  const clock = toClock(now);
  const server = await startRoom(config, "metrics", clock);
  const token = createToken(server.data, "Alerts", { user: "Ada" });
  async function open(job, expression, started) {
    const group = buildGroup(job, { expression, labels: { job }, started: ACTION + started, base: prometheus.url });
    const { incident: slug } = await restClient(server.address, token).call("/webhooks/alertmanager", group);
    await until("the first look", async () => !(await (await server.ada.get(`/rpc/overview-alert?slug=${slug}`)).json()).is_running, 120_000);
    return { ...restClient(server.address, token, `/incidents/${slug}`), slug };
  }
  /** Returns a client of the incident on the restarted server. */
  async function restartAt(later, slug) {
    await server.terminate();
    Object.assign(clock, toClock(later));
    return restClient((await server.startAgain()).address, token, `/incidents/${slug}`);
  }
  return { open, restartAt, stop: server.stop };
}

for (const [stage, now] of Object.entries({ early: 170, final: 900 })) {
  describe(`the ${stage} verdict`, { concurrency: 6 }, () => {
    let site;
    before(async () => (site = await startSite(now)));
    after(() => site?.stop());

    for (const [title, { rule, at, ...expected }] of Object.entries(CASES)) {
      const verdict = expected[stage] ?? expected.verdict;
      test(`on ${title} is ${verdict}`, async () => {
        const { call } = await site.open(nameJob(title), rule, ONSET + 120);
        await call("/actions", { text: "An action", done_at: toTime(ACTION) });
        await call("/actions/A-1/measurement", {});
        const { effect } = await call("/items/A-1");
        assert.equal(effect.verdict.kind, verdict, JSON.stringify(effect));
        assert.equal(effect.basis, stage === "early" ? "early_reading" : "measured");
        if (verdict === "improved") assert.match(effect.summary, /errors stopped at about 10:00:[0-3]\d; \S+ still fires, as it looks back 10 min/);
        else if (verdict === "recovered") assert.ok(Math.abs(Date.parse(effect.verdict.recovered_at) / 1000 - ACTION - at) <= 30, effect.change);
      });
    }
  });
}

test("half a minute is too early, and a second outage has its own onset", async (context) => {
  const site = await startSite(30);
  context.after(() => site.stop());
  const { call } = await site.open(nameJob("a fix under a long range"), shareRule("10m"), ONSET + 120);
  await call("/actions", { text: "An action", done_at: toTime(ACTION) });
  await call("/actions/A-1/measurement", {});
  const { effect } = await call("/items/A-1");
  assert.deepEqual([effect.outcome, effect.verdict.kind], ["inconclusive", "too_early"]);
  assert.doesNotMatch(effect.change, /after the action/);

  const later = await startSite(200);
  context.after(() => later.stop());
  const { onset } = await (await later.open("twice", SHARE, 120)).call("");
  assert.ok(Math.abs(Date.parse(onset) / 1000 - ACTION - 20) <= 30, onset);
});

test("errors whose series is new began before their first scrape, and a failing value is as of its own", async (context) => {
  const site = await startSite(ONSET + 130);
  context.after(() => site.stop());
  const { call } = await site.open(nameJob("a useless action"), SHARE, ONSET + 120);
  const firstScrape = listScrapes().find((at) => at >= ONSET);
  const onset = Date.parse((await call("")).onset) / 1000 - ACTION;
  assert.ok(firstScrape - SCRAPE <= onset && onset <= firstScrape, `${onset}`);
  const lastScrape = toTime(ACTION + listScrapes().findLast((at) => at <= ONSET + 130)).slice(11, 19);
  assert.equal(await until("a reading", async () => (await call("/briefing")).alert.now?.match(/as of ([\d:]+)/)?.[1]), lastScrape);
});

test("an action that is recorded without its time may have come just before the recovery", async (context) => {
  const site = await startSite(40);
  context.after(() => site.stop());
  const job = nameJob("a fix under a long range");
  const { call, slug } = await site.open(job, shareRule("10m"), ONSET + 120);
  await call("/actions", { text: "An action", done_at: "now" });
  const later = await site.restartAt(700, slug);
  await later.call("/actions/A-1/measurement", {});
  const { effect } = await later.call("/items/A-1");
  assert.equal(effect.verdict.kind, "recovered");
  assert.match(effect.summary, /the recovery began before the action was recorded/);
});

test("the fix of a relapse is not still failing while its recovery is awaited", async (context) => {
  const site = await startSite(65);
  context.after(() => site.stop());
  const { call } = await site.open("relapse", SHARE, ONSET + 120);
  await call("/actions", { text: "An action", done_at: toTime(ACTION + 6) });
  await call("/actions/A-1/measurement", {});
  const { effect } = await call("/items/A-1");
  assert.equal(effect.verdict.kind, "improved", effect.change);
  assert.match(effect.change, /^0% after the action/);
});

test("a stop at the time of an action does not count for the action just before it", async (context) => {
  const site = await startSite(300);
  context.after(() => site.stop());
  const { call } = await site.open(nameJob("a database that comes back"), "level == 0", ONSET + 120);
  for (const secs of [-35, 10]) await call("/actions", { text: "An action", done_at: toTime(ACTION + secs) });
  const measure = (id) => call(`/actions/${id}/measurement`, {}).then(async () => (await call(`/items/${id}`)).effect);
  assert.notEqual((await measure("A-1")).outcome, "improved");
  assert.equal((await measure("A-2")).verdict.kind, "recovered");
});
