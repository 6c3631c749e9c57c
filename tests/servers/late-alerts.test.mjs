// Alerts whose records in `ALERTS` are late or far apart, on a real Prometheus. Times are in seconds.

import assert from "node:assert/strict";
import { test } from "node:test";
import { ACTION as ONSET, HOUR, MINUTE } from "../support/episode-cases.mjs";
import { waitForIdle } from "../support/idle.mjs";
import { assertNear, describeAlert, listNotifications, listStatuses, startReplay } from "../support/replay.mjs";
import { startRuleStore } from "../support/rule-store.mjs";
import { startScanlessSource } from "../support/scanless-source.mjs";

const GRID = { start: ONSET - HOUR, end: ONSET + HOUR, step: 15 };
const FIX = ONSET + 25 * MINUTE;
const BACKLOG = { name: "Backlog", expr: "queue_size > 100", holdSecs: 0, labels: {} };
const RECORDED_BACKLOG = { ...BACKLOG, expr: "job:queue_size:max > 100", records: { "job:queue_size:max": "max by (job) (queue_size)" } };
const RECORDED = 'job:queue_size:max{job="mail"}';
const FIRING = 'ALERTS{alertname="Backlog",alertstate="firing",job="mail"}';
/** vmalert subtracts 30 seconds, and rounds down to the minute. A group that runs at second 29 is therefore the latest. */
const VMALERT_DELAY_SECS = 89;
/** VictoriaMetrics shows a sample for an eighth longer than the interval of its series. */
const VICTORIA_LOOKBACK_SECS = 67;

const sizeAt = (at) => (ONSET <= at && at < FIX ? 500 : 5);
const whileFailing = (at) => (sizeAt(at) > 100 ? 1 : null);

/** A queue that is full from the onset to the fix. `spells` are the firings that are notified, and `delaySecs` is how late their ends are. */
async function followQueue(context, rule, spells, delaySecs = 0) {
  const store = await startRuleStore(context, [rule]);
  await store.scrape('queue_size{job="mail"}', GRID, sizeAt);
  await store.scrape('up{job="mail"}', GRID, () => 1);
  const replay = await startReplay(context, await startScanlessSource(context, () => store.url), ONSET);
  const notifications = listNotifications(rule.name, spells.map((spell) => ({ rule, labels: { alertname: rule.name, job: "mail" }, ...spell })));
  const incident = replay.follow(notifications.map(({ at, body }) => ({ at: at + (body.alerts[0].endsAt ? delaySecs : 0), body })));
  async function readAt(at) {
    await replay.playUntil(at);
    await incident.read();
    await waitForIdle(replay.server);
    const alert = await incident.read();
    context.diagnostic(describeAlert(alert));
    return alert;
  }
  return { store, incident, readAt };
}

function assertFiring(alert) {
  assert.deepEqual([listStatuses(alert), alert.rules[0].episodes.length], [["firing"], 1], describeAlert(alert));
  assert.match(alert.state, /^Firing/);
}

/** Returns a function that writes what vmalert has recorded by a time. Each sample has its own series, which ends when VictoriaMetrics would stop showing it. */
function imitateVmalert(store, series) {
  let next = ONSET - 40 * MINUTE;
  return async (now) => {
    for (; next + VMALERT_DELAY_SECS <= now; next += MINUTE) {
      for (const [selector, valueAt] of Object.entries(series).filter(([, valueAt]) => valueAt(next) !== null)) {
        await store.add(selector.replace("}", `,evaluation="${next}"}`), [[next, valueAt(next)], [next + VICTORIA_LOOKBACK_SECS, null]]);
      }
    }
  };
}

const VMALERT_CASES = [
  { title: "an alert", rule: BACKLOG },
  { title: "an alert on a recorded series", rule: RECORDED_BACKLOG, recorded: { [RECORDED]: sizeAt } },
  { title: "an alert on a series that is recorded only in a fault", rule: RECORDED_BACKLOG, recorded: { [RECORDED]: (at) => whileFailing(at) && sizeAt(at) } },
];

for (const { title, rule, recorded } of VMALERT_CASES) {
  test(`${title} fires with vmalert's default timing, and then recovers`, async (context) => {
    const { store, incident, readAt } = await followQueue(context, rule, [{ fired: ONSET, end: FIX }], VMALERT_DELAY_SECS);
    const evaluateUntil = imitateVmalert(store, { [FIRING]: whileFailing, ...recorded });
    const followUntil = (at) => evaluateUntil(at).then(() => readAt(at));
    // Each of these readings comes just before an evaluation.
    for (const minutes of [5, 6, 7, 8]) assertFiring(await followUntil(ONSET + minutes * MINUTE + 20));
    assert.doesNotMatch(incident.listMessages().join("\n"), /cleared/);
    assertNear((await followUntil(FIX + 8 * MINUTE)).recovered_at, FIX, MINUTE, "the recovery");
  });
}

test("an alert whose group runs every ten minutes fires between its records", async (context) => {
  const { store, readAt } = await followQueue(context, BACKLOG, [{ fired: ONSET, end: ONSET + 30 * MINUTE }]);
  await store.scrape(FIRING, { ...GRID, step: 10 * MINUTE }, whileFailing);
  for (const minutes of [8, 12, 19]) assertFiring(await readAt(ONSET + minutes * MINUTE));
  const alert = await readAt(ONSET + 35 * MINUTE);
  assertNear(alert.recovered_at, FIX, 30, "the recovery");
  assert.equal(alert.rules[0].episodes.length, 1);
});

test("while the condition holds, only notifications end an alert without records, and begin it again", async (context) => {
  const [edited, reverted] = [ONSET + 5 * MINUTE, ONSET + 15 * MINUTE];
  const { store, readAt } = await followQueue(context, BACKLOG, [{ fired: ONSET, end: edited }, { fired: reverted, end: FIX }], 5 * MINUTE);
  await store.scrape(FIRING, GRID, (at) => (at < edited ? whileFailing(at) : null));
  assertFiring(await readAt(edited + 4 * MINUTE));

  const [{ status, doubt, episodes }] = (await readAt(edited + 6 * MINUTE)).rules;
  assert.deepEqual([status, doubt], ["unconfirmed", "still_failing"]);
  assertNear(episodes[0].alert_ended, edited, 0, "the alert's end");
  assertFiring(await readAt(reverted + 2 * MINUTE));
});
