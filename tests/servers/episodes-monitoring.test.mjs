// Silences, several clusters, many rules and an outage of the monitoring itself, on a real Prometheus.

import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "../browser/desk.mjs";
import { startWatchedSource } from "../support/alerts.mjs";
import { ACTION as START, HOUR } from "../support/episode-cases.mjs";
import { waitForTask } from "../support/idle.mjs";
import { assertNear, describeAlert, listNotifications, listStatuses, RENEWAL_SECS, saysRecovered, startReplay } from "../support/replay.mjs";
import { startRuleStore } from "../support/rule-store.mjs";

const GRID = { start: START - 2 * HOUR, end: START + 8 * HOUR, step: 15 };
const RESOLVED = /all alerts have resolved/;

const writeShare = (matchers, by = "service") => `sum by (${by}) (rate(orders_total{${matchers},code="500"}[2m])) / sum by (${by}) (rate(orders_total{${matchers}}[2m]))`;
const buildRule = (name, service) => ({ name, expr: `${writeShare(`service="${service}"`)} > 0.05`, holdSecs: 60, labels: { severity: "critical" } });

const RULES = {
  many: Array.from({ length: 6 }, (_, index) => buildRule(`Part${index}Errors`, `part${index}`)),
  silenced: buildRule("SilencedErrors", "silenced"),
  central: buildRule("CentralErrors", "central"),
  outage: buildRule("OutageErrors", "outage"),
  returning: buildRule("ReturningErrors", "returning"),
};

test("following alerts", async (context) => {
  const store = await startRuleStore(context, Object.values(RULES).flat());
  const source = await startWatchedSource(context, ({ path, form }) => fetch(`${store.url}${path}?${form}`).catch(() => 502));
  const replay = await startReplay(context, source.address, START, "close_untouched_after_minutes = 30");

  /** `shares` has the share of errors from each number of seconds after `onset`. */
  async function serve(labels, onset, shares, rate = 20) {
    const shareAt = (at) => Object.entries(shares).findLast(([secs]) => at > onset + Number(secs))?.[1] ?? 0;
    await store.scrape(`orders_total{${labels},code="500"}`, GRID, (at) => rate * shareAt(at));
    await store.scrape(`orders_total{${labels},code="200"}`, GRID, (at) => rate * (1 - shareAt(at)));
  }
  const runAll = async (rules) => (await Promise.all(rules.map((rule) => store.run(rule, GRID)))).flat();
  async function readAt(context, incident, at) {
    await replay.playUntil(at);
    const alert = await incident.read();
    context.diagnostic(describeAlert(alert));
    return alert;
  }
  const waitForClosing = (incident) => until("the closing", async () => (await incident.call("")).status === "closed", 60_000);

  // This comes first, so that all queries are those of one incident.
  await context.test("a reading of six rules takes at most three queries, however many look", async (context) => {
    for (const index of RULES.many.keys()) await serve(`service="part${index}"`, START, { 0: 0.4, 1200: 0 });
    const incident = replay.follow(listNotifications("many", await runAll(RULES.many)));
    await readAt(context, incident, START + 600);
    for (let round = 0; round < 3; round += 1) {
      source.requests.length = 0;
      await replay.playUntil(replay.now() + RENEWAL_SECS);
      await until("a new reading of every rule", async () => {
        const [alert] = await Promise.all(Array.from({ length: 5 }, incident.read));
        assert.deepEqual(listStatuses(alert), Array(6).fill("firing"));
        return RULES.many.every((_, index) => source.requests.some(({ query }) => query.includes(`part${index}`)));
      });
      await incident.read();
      // A request waits only a second for the reading, whose later queries would count in the next round.
      await waitForTask(replay.server, "live_reading");
      const queries = source.requests.map(({ query }) => query).filter((query) => /orders_total|ALERTS|\bup\b/.test(query));
      context.diagnostic(`${queries.length} queries`);
      assert.ok(queries.length <= 3, queries.join("\n"));
    }
  });

  await context.test("a silenced alert ends on the timeline and in the chat, and its incident closes", async (context) => {
    const onset = START + HOUR;
    await serve('service="silenced"', onset, { 0: 0.4, 600: 0 });
    const spells = await store.run(RULES.silenced, GRID);
    const incident = replay.follow(listNotifications("silenced", spells).slice(0, 1));
    await replay.playUntil(onset + 900);
    // Nobody asks for a reading, so the server must find the end by itself.
    context.diagnostic(await incident.hear(RESOLVED));
    const entry = (await incident.call("/timeline")).items.find(({ text }) => text.startsWith("Alert SilencedErrors"));
    assertNear(entry.ended_at, spells[0].end, 30, "the alert's end");
    await replay.playUntil(onset + 3000);
    await waitForClosing(incident);
  });

  await context.test("in a store of two clusters, only the alert's own counts", async (context) => {
    const onset = START + 3 * HOUR;
    await serve('service="central",cluster="eu"', onset, { 0: 0.4, 600: 0 });
    await serve('service="central",cluster="us"', onset, { 900: 0.3 }, 400);
    // Each cluster runs the rule on its own series, and adds its name afterwards.
    const spells = await store.run(RULES.central, GRID, { evaluated: `${writeShare('service="central"', "service, cluster")} > 0.05` });
    const incident = replay.follow(listNotifications("central", spells.filter(({ labels }) => labels.cluster === "eu")));
    const during = await readAt(context, incident, onset + 500);
    assert.match(during.now, /^40%/);
    assert.deepEqual(listStatuses(during), ["firing"]);
    const after = await readAt(context, incident, onset + 1500);
    assert.match(after.now, /^0%/);
    assertNear(after.recovered_at, onset + 600, 30, "the recovery");
    assert.equal(after.rules[0].episodes.length, 1);
  });

  await context.test("a resolution while the source is unreachable is neither announced nor closes the incident", async (context) => {
    const onset = START + 5 * HOUR;
    await serve('service="outage"', onset, { 0: 0.4 });
    const [spell] = await store.run(RULES.outage, GRID);
    const incident = replay.follow(listNotifications("outage", [{ ...spell, end: onset + 900 }]));
    // Alerts without an expression follow their notifications. Once these two have closed in turn, the server has had its chance.
    const blips = [1000, 2000].map((secs) => {
      const blip = { rule: {}, labels: { alertname: `Blip${secs}` }, fired: onset + 300, end: onset + secs };
      return { due: blip.end + 1900, incident: replay.follow(listNotifications(blip.labels.alertname, [blip])) };
    });
    await readAt(context, incident, onset + 600);
    source.answer = () => 502;
    await replay.playUntil(onset + 900);
    const message = await incident.hear(/resolved|last reported/);
    context.diagnostic(message);
    assert.doesNotMatch(message, RESOLVED);
    for (const blip of blips) {
      await replay.playUntil(blip.due);
      await waitForClosing(blip.incident);
    }
    assert.notEqual((await incident.call("")).status, "closed");
    const alert = await readAt(context, incident, replay.now());
    assert.ok(!saysRecovered(alert), alert.now);
    assert.deepEqual(listStatuses(alert), ["not_read"]);
    assert.doesNotMatch(incident.listMessages().join("\n"), RESOLVED);
  });

  await context.test("the chat hears when a rule that was unknown has cleared", async (context) => {
    const onset = START + 7 * HOUR;
    const relay = ({ path, form }) => fetch(`${store.url}${path}?${form}`).catch(() => 502);
    source.answer = relay;
    await serve('service="returning"', onset, { 0: 0.4, 700: 0 });
    const spells = await store.run(RULES.returning, GRID);
    const incident = replay.follow(listNotifications("returning", spells));
    await readAt(context, incident, onset + 600);
    source.answer = () => 502;
    await replay.playUntil(spells[0].end);
    await incident.hear(/last reported.*unknown/);
    source.answer = relay;
    await readAt(context, incident, onset + 1500);
    context.diagnostic(await incident.hear(/now known to be clear/));
  });
});
