// The two weeks before an alert, from noisy generated series on a real Prometheus. Times are in minutes from `FAULT`, when each alert fires.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { serveSamples } from "../browser/prometheus.mjs";
import { FAULT, buildGroup, describeSource, startAlertServer, startWatchedSource } from "../support/alerts.mjs";

const HOUR = 60;
const DAY = 24 * HOUR;
const HOLD = 15;
/** Just within Prometheus's look-back, which keeps the data small. */
const SCRAPE = 4;
const FIRST = -14 * DAY - HOUR;
const OWN = [-16, HOUR];
const STALLS = [[-9 * DAY, -9 * DAY + 40], [-5 * DAY, -5 * DAY + 5 * HOUR], [-2 * DAY, -2 * DAY + HOUR]];
const GAP = [-5 * DAY + HOUR, -5 * DAY + 4 * HOUR];
const SPIKE = [-11 * DAY, -11 * DAY + SCRAPE];
/** What `ALERTS` has of each rule. The old one was not evaluated during the second stall, and the others were added later. */
const RECORDED = { Old: [STALLS[0], STALLS[2], OWN], Recent: [STALLS[2], OWN], New: [OWN] };

const during = (at, ...periods) => periods.some(([start, end]) => start <= at && at < end);
const toMinutes = (micros) => (micros / 1e6 - FAULT) / 60;
const climb = (at, start) => 82 * Math.max(0, 1 - at / start);
/** From 0 to 1, with a peak at the alert's time of day, and less on two days of the week. */
const cycle = (at) => (0.5 + 0.5 * Math.cos((2 * Math.PI * at) / DAY)) * ([5, 6].includes(Math.round(-at / DAY) % 7) ? 0.5 : 1);

/** What each series adds to its normal level of about 20. The rules fire above 100. */
const FAULTS = {
  'stalls{cluster="a",pod="broker-0"}': (at) => (during(at, GAP) ? null : 200 * during(at, STALLS[0], OWN) + 900 * during(at, SPIKE)),
  'stalls{cluster="a",pod="broker-1"}': (at) => (during(at, GAP) ? null : 200 * during(at, STALLS[1], STALLS[2])),
  'stalls{cluster="a",pod="proxy-0"}': (at) => 200 * during(at, [-12 * DAY, -11 * DAY]),
  'stalls{cluster="b",pod="broker-0"}': (at) => 200 * during(at, [-7 * DAY, -6 * DAY]),
  climbs: (at) => climb(at, -3 * DAY),
  teeth: (at) => (at < -2 * DAY ? 0 : at < -12 * HOUR ? ((at + 2 * DAY) % (9 * HOUR)) / 9 : 1.1 * climb(at, -12 * HOUR)),
  steps: (at) => 60 * (at >= -10 * HOUR) + 40 * during(at, OWN),
  ancient: (at) => climb(at, FIRST),
  ramps: (at) => 60 * cycle(at) + 30 * during(at, OWN),
  bursts: (at) => 60 * during(at, [-4 * DAY, -4 * DAY + 6 * HOUR]) + 200 * during(at, OWN),
  young: (at) => (at < -3 * DAY ? null : 200 * during(at, OWN)),
  waiting: (at) => (during(at, ...STALLS, OWN) ? 200 : null),
};

function writeSamples() {
  let seed = 7;
  const random = () => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647;
  const lines = [];
  for (const [series, fault] of Object.entries(FAULTS)) {
    for (let at = FIRST; at < HOUR; at += SCRAPE) {
      if (fault(at) !== null) lines.push(`${series} ${(14 + 4 * cycle(at) + 8 * random() + fault(at)).toFixed(1)} ${FAULT + 60 * at}`);
    }
  }
  for (const [rule, episodes] of Object.entries(RECORDED)) {
    for (const [start, end] of episodes) {
      for (let at = start + HOLD; at < end; at += 1) lines.push(`ALERTS{alertname="${rule}",alertstate="firing",pod="broker-1"} 1 ${FAULT + 60 * at}`);
    }
  }
  return `${lines.join("\n")}\n# EOF\n`;
}

let prometheus;
let shared;
const cleanups = [];
before(async () => {
  prometheus = await serveSamples(writeSamples());
  shared = await start({ after: (cleanup) => cleanups.unshift(cleanup) });
});
after(async () => {
  for (const cleanup of cleanups) await cleanup();
  await prometheus?.stop();
});

/** `intercept` may answer a request in the place of Prometheus, given the minutes that it spans and its query. */
async function start(context, { policy, intercept } = {}) {
  const rules = Object.entries({ Stalls: "stalls", Old: "stalls", Recent: "stalls", New: "stalls", waiting: "waiting" })
    .map(([name, metric]) => ({ name, query: `${metric} > 100`, duration: 60 * HOLD }));
  const source = await startWatchedSource(context, ({ path, form }) => {
    if (path === "/api/v1/rules") return { groups: [{ rules }] };
    return intercept?.((form.get("end") - form.get("start")) / 60, form.get("query")) || fetch(`${prometheus.url}${path}?${form}`);
  });
  const server = await startAlertServer(context, describeSource("metrics", "prometheus", source, policy));
  async function open(name, expression = `${name} > 100`, labels = {}) {
    const slug = await server.notify(buildGroup(name, { expression, labels, started: FAULT }));
    const view = await server.waitForEnd(slug, 90_000);
    return { slug, view, lookback: await server.loadLookback(slug), call: (path) => server.api.call(`/incidents/${slug}${path}`) };
  }
  return { server, open, openStalls: (name) => open(name, "stalls > 100", { cluster: "a", pod: "broker-0" }) };
}

const assertNear = (found, expected, tolerance) => assert.ok(Math.abs(found - expected) <= tolerance, `${found} is not within ${tolerance} of ${expected}`);

function assertEpisodes({ episodes }, expected) {
  const edges = episodes.flatMap(({ began, cleared }) => [began, cleared].map(toMinutes));
  assert.equal(episodes.length, expected.length, String(edges));
  expected.flat().forEach((edge, position) => assertNear(edges[position], edge, 6));
}

test("the episodes of a workload are those that outlast the rule's wait, and a gap is no pause", async (context) => {
  const { slug, lookback, call } = await shared.openStalls("Stalls");
  assertEpisodes(lookback, STALLS);
  assert.deepEqual([lookback.shortfall, lookback.drift_began], [null, null]);
  assertNear(lookback.normal, 21, 2);

  await context.test("four supporting requests keep the peaks, and are not the alert's chart", async () => {
    const { run_links } = await shared.server.loadState(slug);
    assert.equal(run_links.length, 4);
    assert.match(JSON.stringify(await call(`/evidence/${lookback.chart}`)), /"max":"?9[12]\d\b/);
    assert.match((await call("/briefing")).alert.worst, /^2[12]\d\b.*up from 2\d\b/);
  });
  await context.test("the chat's summary has them", async () => {
    assert.match(await shared.server.chat.waitForReport(slug), /4 episodes since 21 Feb/);
  });
});

test("the source's own record of the alert is preferred, and costs no further query", async () => {
  const { slug, lookback } = await shared.openStalls("Old");
  assertEpisodes(lookback, [STALLS[0], STALLS[2]]);
  assert.equal((await shared.server.loadState(slug)).run_links.length, 4);
});

test("a rule that is newer than its fault does not hide the earlier episodes", async () => {
  for (const name of ["Recent", "New"]) assertEpisodes((await shared.openStalls(name)).lookback, STALLS);
});

test("the wait of a rule that the source does not list is taken from the alert's own", async () => {
  assertEpisodes((await shared.openStalls("Unlisted")).lookback, STALLS);
});

test("a series that exists only during a fault pauses by being absent", async () => {
  assertEpisodes((await shared.open("waiting")).lookback, STALLS);
});

for (const [name, began, tolerance, expression] of [
  ["climbs", -3 * DAY, 4 * HOUR],
  ["teeth", -2 * DAY, HOUR],
  ["steps", -10 * HOUR, 10],
  ["forecast", -3 * DAY, 4 * HOUR, "predict_linear(climbs[6h], 3600) > 100"],
]) {
  test(`${name}: the level and the baseline are from before the drift, and the onset stays`, async () => {
    const { slug, lookback, call } = await shared.open(name, expression);
    assertNear(toMinutes(lookback.drift_began), began, tolerance);
    assertNear(Number((await call("/briefing")).alert.worst.match(/up from ([\d.]+)/)?.[1]), 20, 2);
    const [{ baseline }] = (await call("/analyses/changes")).scans;
    assert.ok(Date.parse(baseline.to) * 1000 < lookback.drift_began, baseline.to);
    assert.ok((await shared.server.loadState(slug)).incident.onset > lookback.drift_began);
  });
}

test("a climb that is older than the data has no healthy period", async () => {
  const { lookback, view, call } = await shared.open("ancient");
  assert.deepEqual([lookback.healthy, lookback.normal], [null, null]);
  assert.doesNotMatch((await call("/briefing")).alert.worst, /from/);
  assert.match(view.headline, /No healthy period was found/);
});

test("neither a daily ramp nor an old burst is a drift", async () => {
  for (const name of ["ramps", "bursts"]) {
    const { lookback } = await shared.open(name);
    assert.deepEqual([lookback.drift_began, lookback.episodes], [null, []], name);
  }
});

test("short retention gives a shorter history", async () => {
  const { lookback } = await shared.open("young");
  assert.deepEqual([lookback.shortfall, toMinutes(lookback.window.start)], ["no_older_data", -3 * DAY]);
});

const timeOut = () => Response.json({ status: "error", errorType: "timeout", error: "query timed out in expression evaluation" }, { status: 503 });
for (const [name, settings, shortfall, days] of [
  ["max_window_hours", { policy: "max_window_hours = 72" }, "source_limit", 3],
  ["max_points", { policy: "max_points = 865" }, "source_limit", 3],
  ["a slow source", { intercept: (minutes) => minutes > 3 * DAY && timeOut() }, "slow_source", 2],
]) {
  test(`${name} gives a shorter history`, async (context) => {
    const { lookback } = await (await start(context, settings)).openStalls("Stalls");
    assert.equal(lookback.shortfall, shortfall);
    assertNear(toMinutes(lookback.window.start), -days * DAY, 5);
    assertEpisodes(lookback, [STALLS[2]]);
  });
}

test("the history of a new rule begins with its record if the expression is too slow", async (context) => {
  const intercept = (minutes, query) => minutes > 3 * DAY && query.includes("count_over_time((") && timeOut();
  const { lookback } = await (await start(context, { intercept })).openStalls("Recent");
  assert.deepEqual([lookback.shortfall, lookback.healthy], ["slow_source", null]);
  assertEpisodes(lookback, [STALLS[2]]);
  assertNear(toMinutes(lookback.window.start), STALLS[2][0], 6);
});

test("failed histories go unmentioned, and do not stop the charts and scans of later alerts", async (context) => {
  const { open } = await start(context, { intercept: (minutes) => minutes >= 2 * DAY && timeOut() });
  for (const name of ["First", "Second", "Third"]) {
    const { lookback, view } = await open(name, "bursts > 100", { cluster: name });
    assert.deepEqual([lookback, view.skipped], [undefined, []]);
  }
});
