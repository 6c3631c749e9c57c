// The overview after an alert. The expected values are those of tests/samples/parcels/TRUTH.md.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { answerAsQueue, buildGroup, describeSource, startAlertServer, startWatchedSource } from "../support/alerts.mjs";
import { listOverlaps } from "../support/overlaps.mjs";
import { until } from "./desk.mjs";
import { showWork, updateStatus } from "./overview.mjs";
import { describeMetrics, listIncidents, METRICS, openFromAlert, serveMetrics } from "./recordings.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { dialog, failWithPage, submitDialog } from "./ui.mjs";

const LAPTOP = { width: 1440, height: 900 };

let browser, metrics, server, page, complaints;
before(async () => {
  [browser, metrics] = await Promise.all([launchBrowser(), serveMetrics("parcels")]);
  const [, canary] = await listIncidents("parcels");
  server = await openFromAlert(canary, describeMetrics(metrics));
  // The first reading of the rules can redraw the leads, which must not happen in the middle of a test.
  await until("the first reading", async () => !(await server.rest.call("/briefing")).alert?.now?.includes("Still querying"), 60_000);
  ({ page, complaints } = await server.open(browser, server.ada, `/i/${server.slug}`));
  await page.setViewportSize(LAPTOP);
});
after(() => Promise.all([browser?.close(), server?.stop(), metrics?.stop()]));

const region = (name, scope = page) => scope.getByRole("region", { name, exact: true });
const listAnswers = (group) => region("Leads").getByRole("list", { name: group, exact: true });
const listCards = (scope) => scope.locator("main .card:visible").evaluateAll((cards) => cards.map((card) => card.ariaLabel ?? "Chart"));

/** The texts of the parts that end below the screen. Parts that a reading has just replaced are measured again. */
async function listBelowFold(parts) {
  const measure = (all) => all.length > 0 && all.every((part) => part.isConnected) && all.map((part) => ({ text: part.innerText, bottom: part.getBoundingClientRect().bottom }));
  const boxes = await until("the parts to be drawn", () => parts.evaluateAll(measure));
  return boxes.filter(({ bottom }) => bottom > LAPTOP.height).map(({ text }) => text);
}

test("the faulty service and its deploy are on the first screen, beside no empty card", async () => {
  assert.match(await listAnswers("Latest changes").innerText(), /rating-service.*2\.8\.0/);
  assert.match(await listAnswers("Metrics that moved").innerText(), /rating-service/);
  assert.match(await region("Leads").innerText(), /Leads.*To check, not causes.*As of .*rating-02/s);
  assert.equal(await region("Key chart").getByText("2.8.0").count(), 0);
  assert.match(await page.getByRole("group", { name: "Changes" }).innerText(), /found by a scan.*2\.8\.0/s);
  assert.deepEqual(await listBelowFold(page.locator(".answer")), []);
  assert.deepEqual(await listCards(page), ["Summary", "Timeline", "Note and actions", "Leads"]);
  assert.deepEqual([await findBarriers(page), complaints], [[], []]);
});

test("each lead has one line, and no label covers another", async () => {
  assert.match(await listAnswers("Metrics that moved").getByRole("heading").first().innerText(), /^rating\S+: (Heap|Garbage).*% → .*%/);
  assert.deepEqual(await listOverlaps(page), []);
});

test("it has no sideways scrolling on a phone", async (context) => {
  context.after(() => page.setViewportSize(LAPTOP));
  await page.setViewportSize({ width: 390, height: 844 });
  assert.equal(await page.locator("html").evaluate((root) => root.scrollWidth), 390);
});

test("one click on a lead shows its result and starts solo mode, which can be undone", async () => {
  const isQuery = /\/rpc\/run-query$/;
  const held = new Promise((resolve) => page.route(isQuery, resolve, { times: 1 }));
  await listAnswers("Metrics that moved").getByRole("heading").getByRole("link").last().click();
  await page.waitForURL(`**/s/${METRICS}?*`);
  // Until the query is on record, no earlier result can be taken for its own.
  const query = await held;
  await page.getByText("Running the query…").waitFor();
  assert.equal(await page.getByRole("button", { name: "Record finding" }).count(), 0);
  await query.continue();
  await page.getByRole("button", { name: "Record finding" }).waitFor();
  assert.equal(await page.getByText("Solo mode").count(), 0);
  await page.getByRole("link", { name: "People", exact: true }).click();
  await page.getByRole("button", { name: "Undo" }).click();
  await page.getByText("Solo mode:").waitFor({ state: "detached" });
  await page.goBack();
  await page.goBack();
});

test("with a hypothesis, the cards keep their places and the leads move aside", async () => {
  const title = await listAnswers("Metrics that moved").getByRole("heading").first().innerText();
  await region("Leads").getByRole("link", { name: "Add hypothesis" }).click();
  await dialog(page).getByLabel("Possible cause").fill("The canary leaks memory");
  await dialog(page).getByLabel("Wrong if").fill("Its heap is flat");
  await submitDialog(dialog(page), "Add hypothesis");
  await region("Hypotheses").getByText("The canary leaks memory").waitFor();
  await region("Leads").getByRole("heading", { name: title }).waitFor();
  await (await showWork(page)).getByText("Its heap is flat").waitFor();
  assert.deepEqual(await listCards(page), ["Summary", "Timeline", "Note and actions", "Hypotheses", "Leads"]);
  assert.deepEqual(complaints, []);
});

test("one click records a change that the scan found, and fills its mark", async () => {
  const changes = page.getByRole("group", { name: "Changes" });
  const name = /rating.*2\.8\.0/;
  const found = changes.getByRole("button", { name });
  const [count, at] = [await found.count(), await found.first().getAttribute("data-at")];
  const [response] = await Promise.all([page.waitForResponse("**/rpc/record-change"), found.first().click()]);
  assert.equal(response.status(), 200, await response.text());
  await changes.getByRole("link", { name }).waitFor().catch((error) => failWithPage(error, page, complaints));
  assert.equal(await found.count(), count - 1);
  const entries = (await server.rest.call("/timeline")).items.filter(({ text }) => name.test(text));
  assert.deepEqual(entries.map((entry) => Math.floor(Date.parse(entry.occurred_at) / 1000)), [Math.floor(at / 1000)]);
  assert.deepEqual(complaints, []);
});

test("long texts, pinned charts and pending decisions leave the alert, the decisions and the questions on the first screen", async () => {
  const send = (endpoint, fields) => server.ada.send(endpoint, { slug: server.slug, ...fields });
  const long = "Quotes take several seconds in every region, and some customers give up before they see a price. ".repeat(3);
  for (const endpoint of ["write-impact", "write-stand", "set-next-step"]) await send(endpoint, { text: long });
  for (let count = 0; count < 2; count += 1) await send("add-action", { status: "proposed", text: long });
  for (const text of ["The database is overloaded", "A carrier's API is slow"]) await send("propose-hypothesis", { text, observation: long, stream: METRICS });
  for (const evidence of ["E-2", "E-3"]) await send("pin-chart", { evidence, pinned: "true" });
  await page.reload();
  await region("Decisions").waitFor();
  const rows = region("Hypotheses").getByRole("listitem");
  assert.equal(await rows.count(), 3);
  assert.deepEqual(await listBelowFold(region("Timeline").or(region("Summary")).or(region("Decisions"))), []);
  assert.deepEqual(await listBelowFold((await showWork(page)).getByRole("listitem").nth(1)), []);
});

test("a new incident without an alert has no empty card", async (context) => {
  const site = await startAlertServer(context, describeSource("metrics", "prometheus", await startWatchedSource(context, answerAsQueue)));
  const opened = await site.open(browser, site.ada, `/i/${site.slug}`);
  assert.deepEqual(await listCards(opened.page), ["Summary", "First steps", "Timeline", "Note and actions"]);
  await updateStatus(opened.page, { nextStep: "Check the queue." });
  await region("Summary", opened.page).getByText("Check the queue.").waitFor();
  assert.deepEqual(await region("Summary", opened.page).getByRole("term").allInnerTexts(), ["Next step"]);
});

test("an alert's labels and name stay text", async (context) => {
  const labels = { queue: "<img src=x>" };
  const source = await startWatchedSource(context, (request) => answerAsQueue(request, labels));
  const site = await startAlertServer(context, describeSource("metrics", "prometheus", source));
  const slug = await site.notify(buildGroup("<b>Backlog</b>", { labels }));
  await site.waitForEnd(slug);
  const opened = await site.open(browser, site.ada, `/i/${slug}`);
  assert.match(await region("Key chart", opened.page).innerText(), /<b>Backlog<\/b>/);
  assert.match(await region("Key chart", opened.page).innerText(), /<img src=x>/);
});
