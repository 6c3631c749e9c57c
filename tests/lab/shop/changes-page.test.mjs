// The What changed page and the metric browser on the shop's first incident. Expected values are from samples/shop/truth.json.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";
import { createToken, restClient } from "../../support/agents.mjs";
import { hydrated } from "../../browser/demo.mjs";
import { sample, startRoom } from "../../browser/stub.mjs";
import { findBarriers, launchBrowser } from "../../browser/support.mjs";
import { chooseFromMenu, failWithPage } from "../../browser/ui.mjs";

const [METRICS, LOGS] = ["prometheus-main", "shop-logs"];
const [leak] = JSON.parse(await sample("shop/truth.json")).incidents;

let server, browser, slug, page, complaints;

const openIncident = (title) =>
  server.ada.send("start-incident", { title, severity: "1", onset: leak.onset, description: "", labels: "", "sources[0]": METRICS, "sources[1]": LOGS, streams: "" });

before(async () => {
  [server, browser] = await Promise.all([startRoom(await readFile(process.env.INQUEST_CONFIG, "utf8"), METRICS), launchBrowser()]);
  slug = await openIncident("Orders fail");
  ({ page, complaints } = await server.open(browser, server.ada, `/i/${slug}`));
  // Patterns take several searches, on servers that other tests share.
  page.setDefaultTimeout(120_000);
});
after(() => Promise.all([browser?.close(), server?.stop()]));

const step = (name, run) => test(name, () => run().catch((error) => failWithPage(error, page, complaints)));
const list = (name, scope = page) => scope.getByRole("list", { name, exact: true });
const seriesRows = (scope = page) => scope.getByRole("rowgroup", { name: "Metrics" }).getByRole("row").filter({ has: scope.locator("a.fact") });
const faultyRow = () => seriesRows().filter({ hasText: leak.cause_service }).first();
const findDeploy = () => list("Latest changes").getByRole("listitem").filter({ hasText: `${leak.cause_service} 1.3.0 deployed` });

async function waitForLeads() {
  await faultyRow().waitFor({ timeout: 180_000 });
  await page.getByText("Early results").waitFor({ state: "detached", timeout: 180_000 });
}

step("a new incident has its first leads after two clicks", async () => {
  await page.getByRole("region", { name: "First steps" }).getByRole("link", { name: "What changed" }).click();
  await page.getByRole("button", { name: "Compare", exact: true }).click();
  await page.getByRole("rowgroup", { name: "Logs" }).getByText("timeout exceeded when trying to connect").first().waitFor({ state: "attached", timeout: 180_000 });
  await waitForLeads();
  assert.match(await list("Metrics that moved").innerText(), new RegExp(leak.cause_service));
  await findDeploy().waitFor();
  assert.deepEqual(await findBarriers(page), []);
});

step("a deploy goes to the timeline, and a metric becomes a finding that cites its row", async () => {
  await findDeploy().locator("summary").click();
  await findDeploy().getByRole("button", { name: "Add to timeline" }).click();
  await findDeploy().locator('a[data-item^="M-"]').waitFor();

  await list("Metrics that moved").locator("summary").first().click();
  await list("Metrics that moved").getByRole("link", { name: "Record finding" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "Record finding" }).click();
  await page.getByText("F-1 saved").waitFor();
  const { state } = await (await server.ada.get(`/i/${slug}/state`)).json();
  assert.match(state.findings["F-1"].text, /from .* \(E-\d+:\d+\)/);
});

step("a lead is dismissed for everyone, and restored", async () => {
  const other = await server.open(browser, server.ben, `/i/${slug}/changes?all_metrics=true`);
  const count = await seriesRows(other.page).count();
  await seriesRows().first().locator("summary").click();
  await seriesRows().first().getByRole("button", { name: /^Dismiss/ }).click();
  await other.page.locator("tr.dismissed").waitFor();
  await other.page.reload();
  await hydrated(other.page);
  assert.equal(await seriesRows(other.page).count(), count - 1);
  await seriesRows().first().getByRole("button", { name: "Undo dismissal" }).first().click();
  await seriesRows(other.page).nth(count - 1).waitFor();
  await other.context.close();
});

step("a lead opens as a query, and the metric browser finds another", async () => {
  await seriesRows().filter({ hasText: /wait/i }).locator("a.fact[data-run]").first().click();
  await page.locator(".result > .headline").getByText(/was .+ at 21:\d\d:\d\d.* at 2[12]:\d\d:\d\d/).waitFor();

  await chooseFromMenu(page, "Browse", "Metrics");
  await page.getByLabel("Search metrics").fill("waiting pool");
  const browse = page.getByRole("region", { name: "Metric browser" });
  await browse.getByRole("button", { name: "db_pool_waiting_requests", exact: true }).click();
  await browse.getByRole("button", { name: "checkout", exact: true }).first().click();
  await page.locator(".cm-content").getByText('db_pool_waiting_requests{job="checkout"}').waitFor();
  assert.deepEqual(complaints, []);
});

step("a coordinator asks with one click, and sees what an agent finds", async () => {
  const team = await openIncident("Orders fail for a team");
  const agent = restClient(server.address, createToken(server.data, "Metrics", { incident: team, stream: METRICS }), `/incidents/${team}`);
  const count = async (from, to) => (await agent.call(`/source?${new URLSearchParams({ filter: "db_pool", from, to })}`)).total;
  assert.ok((await count(leak.onset, leak.end)) > 0);
  assert.equal(await count("2020-01-01T00:00:00Z", "2020-01-01T01:00:00Z"), 0);

  await page.goto(`${server.address}/i/${team}/changes`);
  await hydrated(page);
  await page.getByRole("button", { name: "Ask for a comparison" }).click();
  await page.getByText("was asked for a comparison").first().waitFor();
  assert.match(JSON.stringify(await agent.call("/items/Q-1")), /What changed\?/);
  await agent.call("/analyses/queries", { analysis: "changes" });
  await waitForLeads();
});
