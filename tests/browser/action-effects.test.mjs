// Recording and measuring actions that are minutes apart, against a real Prometheus.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { connectHttp, createToken, restClient } from "../support/agents.mjs";
import { acceptDrafts } from "./overview.mjs";
import { showMoreOptions } from "./recording.mjs";
import { serveSamples } from "./prometheus.mjs";
import { startRoom } from "./stub.mjs";
import { launchBrowser, openPage } from "./support.mjs";

const now = Math.floor(Date.now() / 10_000) * 10;
const iso = (secs) => new Date(secs * 1000).toISOString().replace(".000", "");
const [ONSET, RESTART, ROLLBACK] = [now - 3000, now - 2700, now - 2610];
// A second outage, which is still going on.
const RELAPSE = now - 600;
const QUERY = "rate(errors_total[1m])";

// During an outage, the counter grows by 9 to 11 a second.
const samples = [];
for (let at = now - 9000, total = 0; at <= now + 1200; at += 10) {
  if ((at > ONSET && at <= ROLLBACK) || at > RELAPSE) total += [90, 110, 110, 90, 100, 100, 110][((at - ONSET) / 10) % 7];
  samples.push(`errors_total ${total} ${at}`);
}

let browser, prometheus, server, token;
before(async () => {
  browser = await launchBrowser();
  prometheus = await serveSamples(`${samples.join("\n")}\n# EOF\n`);
  server = await startRoom(`[[source]]\nname = "prometheus"\nkind = "prometheus"\nurl = "${prometheus.url}"\n`, "prometheus");
  token = createToken(server.data, "Script", { user: "Ada" });
});
after(() => Promise.all([browser?.close(), server?.stop(), prometheus?.stop()]));

async function openIncident(title, onset) {
  const { slug } = await restClient(server.address, token).call("/incidents", { title, solo: true, onset: onset && iso(onset) });
  const { call, send } = restClient(server.address, token, `/incidents/${slug}`);
  const expected_effect = { stream: "prometheus", query: QUERY, direction: "down" };
  const record = (text, at) => call("/actions", { text, done_at: iso(at), expected_effect });
  const effect = async (id) => (await call(`/items/${id}`)).effect;
  const postMortem = () => call("/exports/post-mortem?audience=internal&format=html");
  return { slug, call, send, record, effect, postMortem };
}

test("a restart gets no credit for the rollback after it, and every surface agrees", async () => {
  const { slug, record, effect, postMortem } = await openIncident("Two actions", ONSET);
  await record("Restart", RESTART);
  assert.deepEqual((await record("Roll back", ROLLBACK)).warnings, []);
  const [restart, rollback] = [await effect("A-1"), await effect("A-2")];
  assert.deepEqual([restart.outcome, restart.basis, rollback.outcome], ["no_effect", "measured", "improved"]);
  assert.deepEqual(restart.before.window, { from: iso(ONSET + 60), to: iso(RESTART) });
  assert.deepEqual(restart.after.window, { from: iso(RESTART), to: iso(ROLLBACK) });
  assert.ok(Math.abs(restart.after.median - 10) < 1 && rollback.after.median === 0);

  const agent = await connectHttp(server.address, createToken(server.data, "Agent", { incident: slug, role: "coordinator" }));
  assert.deepEqual((await agent.call("get_item", { id: "A-1" })).effect, restart);
  assert.equal((await agent.refuse("propose_action", { text: "Restart", done_at: iso(RESTART) })).status, 403);
  await agent.client.close();
  assert.match(await postMortem(), /id="resolution".*Roll back[^]*Measured: recovered[^]*Timeline[^]*Restart.*Measured: no effect/);
  const appendix = await (await server.ada.get(`/i/${slug}/post-mortem.html?appendices=actions`)).text();
  for (const { summary } of [restart, rollback]) assert.ok(appendix.includes(summary), summary);
  assert.match(appendix, /No effect.* (stayed at|went from) [\d.]+\/s.*Recovered.* fell from [\d.]+\/s to 0/s);
});

test("healthy time before the onset does not hide a recovery", async () => {
  const { record, effect } = await openIncident("One action", ONSET);
  await record("Roll back", ROLLBACK);
  assert.equal((await effect("A-1")).outcome, "improved");
  const undated = await openIncident("No start");
  assert.match((await undated.record("Roll back", ROLLBACK)).warnings[0], /no start time/);
});

test("an action that was just taken gets an early reading, which can be repeated", async () => {
  const { slug, call, record, effect, postMortem } = await openIncident("Early", RELAPSE);
  await record("Restart", now - 150);
  await call("/actions/A-1/measurement", {});
  const { outcome, basis, summary } = await effect("A-1");
  assert.deepEqual([outcome, basis, summary], ["no_effect", "early_reading", summary.match(/^No effect so far \(metric chosen afterwards; [23] min of 10 min measured, as of [\d:]+\)$/)?.[0]]);
  await server.ada.send("report-outcome", { slug, action: "A-1", outcome: "no_effect" });
  const document = await postMortem();
  assert.ok(/Measured: no effect.*min of .* measured/s.test(document));
  assert.doesNotMatch(document, /not measured/);
});

test("one dialog records and measures an action, whose metric then has one answer", async () => {
  const { slug, call, record, effect } = await openIncident("Dialog", ONSET);
  await record("Roll back", ROLLBACK);
  for (const query of [QUERY, `sum(${QUERY})`]) await call("/queries", { stream: "prometheus", query, from: iso(ONSET - 600), to: iso(ROLLBACK + 600) });
  const { context, page } = await openPage(browser, { javaScriptEnabled: false });
  await server.enter(context, server.ada);
  await page.goto(`${server.address}/i/${slug}`);
  await page.goto(await page.locator("a", { hasText: "Add action" }).first().evaluate((link) => link.href));
  await page.getByLabel("Describe the action").fill("Restart");
  await page.getByLabel("Already done").check();
  await page.getByLabel("Time (UTC)").fill(iso(RESTART));
  await showMoreOptions(page.getByRole("dialog"));
  await page.getByLabel("Metric to watch").selectOption("query");
  await page.getByLabel("PromQL").fill(QUERY);
  await page.getByLabel("It should").selectOption("down");
  await Promise.all([page.waitForEvent("load"), page.getByRole("button", { name: "Add action" }).click()]);
  const { outcome, change } = await effect("A-2");
  assert.equal(outcome, "no_effect");
  assert.match(change, /^(9\.\d+|10(\.\d+)?)\/s after the action, from (9\.\d+|10(\.\d+)?)\/s; normally 0/);

  await page.goto(`${server.address}/i/${slug}/A-2`);
  const [later, earlier] = change.match(/[\d.]+\/s/g);
  await page.getByText(`from ${earlier} to ${later}`).waitFor();
  assert.equal(await page.locator(".effect-charts figure").count(), 1, "only the sum is another metric");
  await context.close();
});

test("working alone, an entry becomes a measured action and a drafted status", async () => {
  const details = { title: "Entry", severity: "2", onset: iso(ONSET), description: "", labels: "", "sources[0]": "prometheus", streams: "", solo: "on" };
  const slug = await server.ada.send("start-incident", details);
  const effect = async (id) => (await restClient(server.address, token, `/incidents/${slug}`).call(`/items/${id}`)).effect;
  await server.ada.send("save-entry", { slug, text: "Rolled back", at: iso(ROLLBACK), entry_type: "change" });
  const { context, page } = await openPage(browser, { javaScriptEnabled: false });
  await server.enter(context, server.ada);
  const follow = async (path, hasText) => {
    await page.goto(`${server.address}/i/${slug}${path}`);
    await page.goto(await page.locator("a", { hasText }).first().evaluate((link) => link.href));
  };
  const measure = () => Promise.all([page.waitForEvent("load"), page.getByRole("button", { name: "Measure", exact: true }).click()]);
  await follow("/timeline", "Measure effect");
  await page.getByLabel("Metric to watch").selectOption("query");
  await page.getByLabel("PromQL").fill(QUERY);
  await page.getByLabel("It should").selectOption("down");
  await measure();
  assert.equal((await effect("A-1")).outcome, "improved");
  await page.goto(`${server.address}/i/${slug}/timeline`);
  assert.equal(await page.locator(".row.entry", { hasText: "Rolled back" }).count(), 1);

  await follow("?tab=actions", "Measure again");
  await page.getByLabel("Minutes after").fill("5");
  await measure();
  assert.deepEqual((await effect("A-1")).after.window, { from: iso(ROLLBACK), to: iso(ROLLBACK + 300) });

  await page.goto(`${server.address}/i/${slug}`);
  assert.doesNotMatch(await page.locator("body").innerText(), /Inbox|Coordinator|Thread dumps|Who is doing what/);
  const readStatuses = async () => (await (await server.ada.get(`/i/${slug}/state`)).json()).state.stand.map(({ text }) => text);
  assert.deepEqual(await readStatuses(), []);
  await Promise.all([page.waitForEvent("load"), acceptDrafts(page)]);
  const [status] = await readStatuses();
  // The counter grows by about 10 a second during the outage, and not at all after it.
  assert.match(status, /^Done: Rolled back \(M-1, A-1\)\. Recovered \(metric chosen afterwards\)\. .* fell from (9|10)\b.* to 0\b/);
  const [numbers] = await server.ada.send("check-numbers", { slug, "claims[0][text]": status });
  assert.deepEqual([...new Set(numbers.map((number) => number.status))], ["found"]);
  await page.locator(".sidebar").getByRole("link", { name: "Search" }).click();
  await page.getByRole("dialog").getByRole("link", { name: "Thread dumps" }).waitFor();
  await context.close();
});
