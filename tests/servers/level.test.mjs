// A level on a live PromQL chart is followed like an alert rule, although no alert has fired.

import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "../browser/desk.mjs";
import { toTime } from "../support/alerts.mjs";
import { ACTION, HOUR, MINUTE } from "../support/episode-cases.mjs";
import { assertNear, RENEWAL_SECS, startReplay } from "../support/replay.mjs";
import { loadRoom } from "../support/room.mjs";
import { startRuleStore } from "../support/rule-store.mjs";

/** Each stall lasts half an hour, and ends so many hours from the action. The chart shows only the third. */
const STALLS = [{ hours: -14, secs: 5 }, { hours: -7, secs: 1 }, { hours: 0, secs: 5 }, { hours: 2, secs: 1 }];
const WAIT_MS = 90_000;
const CLAIMS_ALERT = /\bfired\b|\bfires\b|Firing since|Alerts above|>Alert<|\bto alert\b/;

test("a level gets a history and verdicts, and can be corrected", async (context) => {
  const store = await startRuleStore(context, []);
  const findStall = (at) => STALLS.find(({ hours }) => ACTION + (hours - 0.5) * HOUR < at && at <= ACTION + hours * HOUR);
  await store.scrape('wait_seconds{job="mail"}', { start: ACTION - 40 * HOUR, end: ACTION + 3 * HOUR, step: MINUTE }, (at) => findStall(at)?.secs ?? 0.1);
  const replay = await startReplay(context, store.url, ACTION - 10 * MINUTE);
  const { ada } = replay.server;
  const slug = await ada.send("start-incident", { title: "Slow mail", severity: "2", onset: "", description: "", labels: "", "sources[0]": "metrics", streams: "", solo: "on" });
  const call = (path, body) => replay.api.call(`/incidents/${slug}${path}`, body);
  const loadScreen = () => loadRoom(ada, slug);
  const { id: evidence } = await ada.run(slug, { stream: "metrics", language: "promql", text: "wait_seconds # of all jobs", from: "now-2h", to: "now", step: "60" });
  async function setLevel(level) {
    const { hint } = await ada.send("set-level", { slug, evidence, name: "Wait", side: "above", level });
    assert.equal(hint, `Wait above ${level}: 1 episode. Inquest now follows it.`);
    await until("the first look", async () => !(await loadScreen()).is_running, WAIT_MS);
  }
  /** A reading that a jump of the clock has overtaken is renewed only if the clock moves again. */
  const waitForStatus = (status) => until(`the status ${status}`, async () => {
    const { alert } = await call("/briefing");
    if (alert.now.includes("Still querying")) return false;
    return alert.rules[0].status === status ? alert : replay.playUntil(replay.now() + RENEWAL_SECS);
  }, WAIT_MS);

  await setLevel("500 ms");
  const crossed = await waitForStatus("firing");
  assert.equal(crossed.is_level, true);
  assert.match(crossed.state, /^Beyond the level since/);
  assertNear(crossed.rules[0].episodes.at(-1).began, ACTION - 30 * MINUTE, MINUTE, "the crossing");
  const screen = await loadScreen();
  assert.match(screen.history, /3 episodes since/);
  assert.doesNotMatch(JSON.stringify(screen), CLAIMS_ALERT);

  await replay.playUntil(ACTION + HOUR);
  assert.match((await waitForStatus("clear")).now, /Quiet for/);
  await call("/actions", { text: "Restart", done_at: toTime(ACTION) });
  await call("/actions/A-1/measurement", {});
  const loadVerdict = async () => (await call("/items/A-1")).effect.summary;
  assert.match(await loadVerdict(), /^Quiet, not yet proven/);

  await replay.playUntil(ACTION + 100 * MINUTE);
  await waitForStatus("firing");
  assert.match((await loadScreen()).history, /4 episodes since/);
  assert.match(await loadVerdict(), /^Only a usual pause/);
  assert.doesNotMatch(await (await ada.get(`/i/${slug}/post-mortem.md`)).text(), CLAIMS_ALERT);

  await setLevel("2 s");
  assert.deepEqual((await waitForStatus("clear")).rules.map(({ name }) => name), ["Wait above 2 s"]);
  assert.match((await loadScreen()).history, /2 episodes since/);
  assert.match(await loadVerdict(), /^Recovered \(/);

  await ada.send("retract-and-rule-out", { slug, claim: evidence, killed_by: "", why: "It is another queue." });
  const { rule_count, now } = (await call("/briefing")).alert;
  assert.ok(!rule_count && !now, "a level whose result is retracted is still read");
});
