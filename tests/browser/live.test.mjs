// An incident from its alert to its report, on a running application with a real Prometheus and Alertmanager.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { toTime } from "../support/alerts.mjs";
import { startLiveSite } from "../support/live.mjs";
import { until } from "./desk.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { updateStatus } from "./overview.mjs";
import { chooseFromMenu, dialog, openDialog, submitDialog } from "./ui.mjs";

/** A verdict needs up to 20 seconds of data, and the next reading comes within 15 more. */
const PATIENCE_MS = 90_000;
/** A step of the chart, a scrape, and a busy machine. */
const TOLERANCE_SECS = 8;

const isNear = (time, secs) => Math.abs(Date.parse(time) / 1000 - secs) <= TOLERANCE_SECS;

test("a useless fix, a real one and a relapse show on the overview, in the chat, the briefing and the report", { timeout: 600_000 }, async (context) => {
  const [site, browser] = await Promise.all([startLiveSite(context, { interval: "1s", range: "10s" }), launchBrowser()]);
  context.after(() => browser.close());
  const hear = (pattern) => until(`the message ${pattern}`, () => site.chat.messages.find((text) => pattern.test(text)), PATIENCE_MS);
  const countScrapes = async () => Number((await (await fetch(`${site.prometheus}/api/v1/query?query=count_over_time(up[1m])`)).json().catch(() => ({}))).data?.result[0]?.value[1]);
  await until("a healthy baseline", async () => (await countScrapes()) >= 20, PATIENCE_MS);

  const broken = site.shop.deploy("1.1.0", true);
  const [, slug] = (await hear(/first look/)).match(/\/i\/([\w-]+)\|/);
  const call = (path, body) => site.api.call(`/incidents/${slug}${path}`, body);
  const { page, complaints } = await site.open(browser, site.ada, `/i/${slug}`);
  const card = page.getByRole("region", { name: "Timeline", exact: true });
  const see = (pattern) => card.filter({ hasText: pattern }).waitFor({ timeout: PATIENCE_MS });
  async function recordAction(text, secs = Date.now() / 1000) {
    await openDialog(page, "log-action");
    await page.getByLabel("Describe the action").fill(text);
    await page.getByLabel("Time (UTC)").fill(toTime(Math.floor(secs)));
    await submitDialog(dialog(page), "Add action");
  }
  await see(/The metric\s*(49|50|51)(\.\d)?% over the last 10 s, normally 0% As of [\d:]+\s*The alert\s*Firing since [\d:]+/);
  assert.match((await call("/briefing")).alert.state, /^Firing since/);

  await recordAction("Clear the cache");
  await see(/Last action, at [\d:]+: Clear the cache\s*No effect.*of 10 min measured/s);
  assert.match((await call("/briefing")).alert.now, /^(49|50|51)(\.\d)?% over the last 10 s/);
  assert.doesNotMatch(await card.innerText(), /, ended/);

  const fixed = site.shop.deploy("1.0.0", false);
  await recordAction("Roll back to 1.0.0", fixed);
  await see(/Recovered.*The metric\s*0% since about [\d:]+, from .*The alert\s*Cleared at [\d:]+.*Last action, at [\d:]+: Roll back to 1\.0\.0\s*Recovered/s);
  assert.match(await hear(/the effect of A-1/), /"Clear the cache"\nNo effect(?! \(.* of 10 min)/);
  await hear(/all alerts have resolved/);
  assert.match(await hear(/the effect of A-2.*\nRecovered/), / fell from [\d.]+% to 0%, the failure stopped/);
  assert.match((await call("/briefing")).alert.now, /^0% since/);
  assert.match((await call("/briefing")).actions.latest[0].effect_summary, /^Recovered/);
  assert.deepEqual(await findBarriers(page), []);
  assert.equal((await call("")).status, "investigating", "only a person changes the status");
  await see(/, ended about [\d:]+ Edit/);
  // The dialog that resolves the incident asks for what the drafts would say.
  await page.getByRole("region", { name: "Summary" }).getByRole("link", { name: "Resolve incident" }).waitFor();
  assert.equal(await page.getByRole("button", { name: /^Accept/ }).count(), 0);
  await updateStatus(page, {});
  await chooseFromMenu(page, "Status", "Mark as mitigated");
  await submitDialog(dialog(page), "Change status");

  const wall = (await site.open(browser, site.ben, `/i/${slug}/wall`)).page;
  const wallChart = wall.getByRole("region", { name: "Timeline", exact: true });
  assert.match(await wallChart.innerText(), /Recovered.*0%\s+since/s);
  // A shorter recovery would rightly be called brief.
  await sleep(Math.max(0, (fixed + 30) * 1000 - Date.now()));
  const brokenAgain = site.shop.deploy("1.1.1", true);
  await hear(/an alert is firing again/);
  await see(/% over the last 10 s, normally 0%\. It began to fail again at.*Firing since.*OrdersFail cleared at [\d:]+, and the failure returned at/s);
  await wallChart.filter({ hasText: /% over the last.*Firing since/s }).waitFor({ timeout: PATIENCE_MS });
  assert.match((await call("/briefing")).alert.now, /It began to fail again/);
  await wall.getByText(/Out of date: “Roll back to 1\.0\.0” was followed by another outage/).waitFor({ timeout: PATIENCE_MS });
  assert.match(await (await site.ada.get("/")).text(), /Out of date: A-2 was followed by another outage/);
  assert.ok(Date.parse((await call("/briefing")).leads.as_of) / 1000 < fixed);
  await card.getByRole("link", { name: "Mark as investigating" }).click();
  await submitDialog(dialog(page), "Change status");
  const leads = page.getByRole("region", { name: "Leads" });
  const [, scanned] = (await leads.innerText()).match(/(As of [\d:]+), before the last outage began/);
  await leads.getByRole("button", { name: "Scan again" }).click();
  await leads.filter({ hasNotText: scanned }).waitFor({ timeout: PATIENCE_MS });
  assert.match(await leads.innerText(), /1\.1\.1/);

  const fixedAgain = site.shop.deploy("1.0.0", false);
  await recordAction("Roll back again", fixedAgain);
  await see(/0% since.*Last action, at [\d:]+: Roll back again\s*Recovered/s);
  await see(/, ended about [\d:]+ Edit/);
  await hear(/the effect of A-3.*\nRecovered/);
  await call("/status", { status: "resolved", reason: "The release is withdrawn." });
  const relapse = (await call("/timeline")).items.find(({ text }) => text.startsWith("The alert's metric "));
  assert.ok(isNear(relapse.occurred_at, brokenAgain), relapse.occurred_at);
  const [, ended] = (await (await site.ada.get(`/i/${slug}?dialog=impact`)).text()).match(/name="impact\[shown_ended\]" value="(.*?)"/);
  assert.ok(isNear(`${ended} UTC`, fixedAgain), ended);
  assert.ok(isNear((await call("")).onset, broken));

  const { evidence } = await site.loadState(slug);
  const charts = Object.values(evidence).filter(({ what }) => what.run?.query.ask.text.endsWith(" > 0)"));
  const fullest = charts.map(({ what }) => what.run.query.window).sort((one, other) => other.end - one.end)[0];
  assert.ok(fullest.start / 1e6 < broken && fullest.end / 1e6 > fixedAgain);
  const report = await call("/exports/post-mortem?format=markdown");
  assert.match(report, /in 2 periods/);
  assert.match(report, /## Fix\n\nRoll back again.*Not confirmed.*Measured: recovered.*The timeline has 2 other actions/s);
  assert.match(report, /· Roll back to 1\.0\.0.*Measured: helped \\?\(only for a time/);
  assert.match(report, /· Clear the cache.*Measured: no effect/);
  assert.deepEqual(complaints, []);
});
