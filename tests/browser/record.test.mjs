// A stream's record: its order, its filters, its folds, and the query box above it.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { until } from "./desk.mjs";
import { sample, startPrometheusRoom } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { replaceQuery } from "./ui.mjs";

const MISSPELT = 'up{job="kafak"}';
const NO_SERIES = JSON.stringify({ status: "success", data: { resultType: "matrix", result: [] } });

/** A ramp over the range that was asked for. */
function answerRange(fields) {
  const [start, step] = [Number(fields.get("start")), parseFloat(fields.get("step"))];
  const values = Array.from({ length: 11 }, (_, index) => [start + index * step, String(10 + index)]);
  return JSON.stringify({ status: "success", data: { resultType: "matrix", result: [{ metric: { pod: "a" }, values }] } });
}

const [browser, server] = await Promise.all([
  launchBrowser(),
  startPrometheusRoom(async (request, response, body) => {
    const url = new URL(request.url, "http://source");
    const fields = new URLSearchParams(url.search || body);
    if (fields.get("query") === MISSPELT) return response.setHeader("content-type", "application/json").end(NO_SERIES);
    response.setHeader("content-type", "application/json").end(fields.has("step") ? answerRange(fields) : await sample("prometheus2/09-up.json"));
  }),
]);
after(() => Promise.all([server.stop(), browser.close()]));
const { ada, ben, slug } = server;
const stream = "prometheus";
const { call } = restClient(server.address, createToken(server.data, "Laptop", { user: "Ada" }), `/incidents/${slug}`);
const run = (text, hour) => ada.run(slug, { stream, language: "promql", text, from: `2026-09-10 ${hour}:00`, to: `2026-09-10 ${hour}:10`, step: "60" });
const record = (text, evidence, fields) => call("/findings", { stream, text, evidence: [evidence], ...fields });

await run("queue_depth", 13);
await record("The queue grows.", "E-1");
await run("disk_busy", 13);
await record("The disk is idle.", "E-2", { meaning: "rules_out", hypothesis: "The disk is slow." });
for (const hour of [13, 14, 15]) await run("heap_used", hour);
await run("open_files", 13);

async function open(context, person, path = `/s/${stream}`) {
  const opened = await server.open(browser, person, `/i/${slug}${path}`);
  context.after(() => opened.context.close());
  return opened;
}
const choose = (page, name) => page.getByRole("region", { name: "Record" }).getByRole("tab", { name }).click();
const listEntries = (page) => page.locator(".record-entry").evaluateAll((entries) => entries.map((entry) => entry.id));
async function expectEntries(page, expected) {
  await until(`the entries ${expected}`, async () => String(await listEntries(page)) === String(expected)).catch(() => {});
  assert.deepEqual(await listEntries(page), expected);
}

test("a retraction reaches a colleague's record at once, and the finding stays struck through in its place", async (context) => {
  const { page, complaints } = await open(context, ben);
  const before = ["unused-queries", "ruled-out-H-1", "H-1", "F-2", "F-1"];
  assert.deepEqual((await listEntries(page)).toSorted(), before.toSorted());
  const order = await listEntries(page);
  assert.deepEqual([order[0], order[1], order.at(-1)], ["unused-queries", "ruled-out-H-1", "F-1"]);
  await call("/retractions", { claim: "F-1", reason: "The gauge counts retries.", refuted_by: ["E-2"] });
  await expectEntries(page, ["R-1", ...order]);
  assert.match(await page.locator("#R-1").innerText(), /Retracted.*The queue grows.*Why: The gauge counts retries/s);
  assert.equal(await page.locator("#F-1 s").innerText(), "The queue grows.");
  assert.equal(await page.locator("#H-1 s").innerText(), "The disk is slow.");
  assert.deepEqual([...complaints, ...(await findBarriers(page))], []);
});

test("a stream's retractions are two clicks from the overview, and the filter survives a reload", async (context) => {
  const { page } = await open(context, ben, "");
  await page.locator(`.sidebar a[href$="/s/${stream}"]`).click();
  await choose(page, "Retractions 1");
  await expectEntries(page, ["R-1"]);
  await page.waitForURL(/list=retractions/);
  await page.reload();
  await expectEntries(page, ["R-1"]);
});

test("a finding shows its query and a sparkline of its result", async (context) => {
  const { page } = await open(context, ben, `/s/${stream}?list=findings`);
  assert.equal(await page.locator("#F-2 code").innerText(), "disk_busy");
  const picture = page.locator("#F-2 img[loading=lazy]");
  await page.locator("#F-2").scrollIntoViewIfNeeded();
  await until("the sparkline", () => picture.evaluate((image) => image.naturalHeight > 0));
  assert.match(await (await ben.get(await picture.getAttribute("src"))).text(), /<path /);
});

test("queries without a finding fold into one line, and so do the runs of one query", async (context) => {
  const { page } = await open(context, ben);
  const folded = page.locator("#unused-queries");
  assert.match(await folded.innerText(), /No finding cites this query or 1 other\./);
  await folded.getByRole("link", { name: "Show all queries" }).click();
  await expectEntries(page, ["E-6", "E-5", "E-2", "E-1"]);
  await page.getByRole("link", { name: "Show 2 earlier runs" }).click();
  await expectEntries(page, ["E-5", "E-4", "E-3"]);
});

test("a link to the open or the resolved questions selects the filter for questions", async (context) => {
  for (const [search, name] of [["list=questions", "Open questions"], ["list=resolved", "Open questions"]]) {
    const { page } = await open(context, ben, `/s/${stream}?${search}`);
    await page.getByRole("tabpanel", { name }).waitFor();
  }
});

test("the box holds the query of the result that is shown, unless it has unsent text", async (context) => {
  const { page, complaints } = await open(context, ada);
  const box = page.getByRole("textbox", { name: "Query text" });
  const expectQuery = (text) => until(`${text} in the box`, async () => (await box.innerText()) === text);
  await expectQuery("open_files");
  await run("threads", 13);
  await expectQuery("threads");
  await replaceQuery(page, "unsent");
  const { id } = await run("sockets", 13);
  await page.getByRole("article", { name: `Evidence ${id}` }).waitFor();
  assert.equal(await box.innerText(), "unsent");

  await page.locator("#F-2").getByRole("link", { name: "disk_busy" }).click();
  await page.getByRole("article", { name: "Evidence E-2" }).waitFor();
  const difference = page.locator(".shown-query");
  await difference.getByText("disk_busy").waitFor();
  assert.equal(await box.innerText(), "unsent");
  await difference.getByRole("button", { name: "Put it in the box" }).click();
  await expectQuery("disk_busy");
  await difference.waitFor({ state: "detached" });
  await page.locator("#plan").getByText("13:00:00 to 13:10:00").waitFor();
  await page.reload();
  await expectQuery("disk_busy");
  assert.deepEqual(complaints, []);
});

test("a query counts as used once a finding cites a request that was made in support of it", async (context) => {
  const { id } = await run(MISSPELT, 13);
  const { probes } = await call(`/evidence/${id}/diagnosis`, {});
  const { page } = await open(context, ben);
  const folded = page.locator("#unused-queries");
  await folded.getByText(id).first().waitFor();
  await record("The metric exists under other labels.", probes.at(-1));
  await folded.getByText("sockets").waitFor();
});

test("the entries stand beneath their day", async (context) => {
  const { page } = await open(context, ben);
  const days = await page.getByRole("region", { name: "Record" }).getByRole("heading", { level: 3 }).allInnerTexts();
  assert.match(days[0], /^\d{1,2} \w{3} \d{4}$/);
  assert.equal(await page.locator("#record h3 + ul > .record-entry").count(), (await listEntries(page)).length);
});
