// A guard in its rule clears an alert while the errors go on, on a real Prometheus. Times are in seconds.

import assert from "node:assert/strict";
import { test } from "node:test";
import { toTime } from "../support/alerts.mjs";
import { ACTION, HOUR, MINUTE } from "../support/episode-cases.mjs";
import { listNotifications, startReplay, toSecs } from "../support/replay.mjs";
import { startRuleStore } from "../support/rule-store.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";

const ONSET = ACTION - 20 * MINUTE;
const NOW = ACTION + 15 * MINUTE;
const GRID = { start: ACTION - 2 * HOUR, end: NOW + HOUR, step: 15 };
const RULE = { name: "RidesFail", expr: 'error_ratio{job="rides"} > 0.05 unless on (job) maintenance == 1', holdSecs: 60 };

test("a cleared alert is no recovery until its metric agrees or a person confirms it", async (context) => {
  const [store, browser] = await Promise.all([startRuleStore(context, [RULE]), launchBrowser()]);
  context.after(() => browser.close());
  const replay = await startReplay(context, store.url, ONSET);
  await store.scrape('error_ratio{job="rides"}', GRID, (at) => (at > ONSET ? 0.41 : 0.002));
  await store.scrape('maintenance{job="rides"}', GRID, (at) => Number(at > ACTION));
  const spells = await store.run(RULE, GRID);
  const [{ end: cleared }] = spells;
  const clock = toTime(cleared).slice(11, 19);
  const incident = replay.follow(listNotifications(RULE.name, spells), [ACTION]);
  await replay.playUntil(NOW);
  await incident.read();
  await incident.measure("A-1");

  const path = `/i/${incident.slug()}`;
  const { page, complaints } = await replay.server.open(browser, replay.server.ben, path);
  const card = page.getByRole("region", { name: "Timeline", exact: true });
  const listRecoveries = async () => (await incident.call("/timeline")).items.filter(({ text }) => text === "Recovery confirmed");
  const loadReport = () => incident.call("/exports/post-mortem?format=markdown");

  await context.test("the card shows what the alert did and what its metric did", async () => {
    await card.getByText("Cleared, but the metric is still beyond its limit").waitFor();
    const [metric, alert] = await card.getByRole("definition").allInnerTexts();
    assert.equal(alert, `Cleared at ${clock}`);
    assert.match(metric, /^41%\s+now, normally 0\.2%/);
    assert.match(await card.getByRole("region", { name: "Last action" }).innerText(), /An action\s*No effect/);
    assert.doesNotMatch(await card.innerText(), /Recovered|too recently|last known state/);
    assert.equal(await card.locator(".success").count(), 0);
    assert.deepEqual(await findBarriers(page), []);
    if (process.env.INQUEST_PICTURES) await card.screenshot({ path: `${process.env.INQUEST_PICTURES}/two-facts.png` });
  });

  await context.test("the wall, the briefing and the report give no recovery either", async () => {
    const wall = await (await replay.server.ben.get(`${path}/wall`)).text();
    assert.match(wall, /Cleared, but the metric is still beyond its limit/);
    const { recovered_at, rules: [rule] } = await incident.read();
    assert.deepEqual([recovered_at ?? null, rule.status, rule.alert_state, rule.doubt], [null, "unconfirmed", "cleared", "still_failing"]);
    assert.equal(toSecs(rule.episodes[0].alert_ended), cleared);
    assert.doesNotMatch(await loadReport(), /Impact lasted|## Fix/);
  });

  await context.test("one click of a second person ends the impact when the alert ended", async () => {
    await card.getByRole("button", { name: `Confirm recovery at ${clock}` }).click();
    await card.getByText("Recovered, by a person's word", { exact: true }).waitFor();
    assert.deepEqual((await listRecoveries()).map((entry) => toSecs(entry.occurred_at)), [cleared]);
    assert.equal(await card.getByRole("button", { name: /recovery/ }).count(), 0);
    assert.equal((await incident.read()).rules[0].status, "clear");
    await incident.measure("A-1");
    const report = await loadReport();
    assert.match(report, /Impact lasted\W+about 20 min/);
    assert.doesNotMatch(report, /Measured: recovered/, "the metric has shown no recovery");
    assert.deepEqual(complaints, []);
  });
});
