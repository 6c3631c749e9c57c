// The overview after an alert. The expected values are those of tests/samples/parcels/TRUTH.md.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { answerAsQueue, buildGroup, describeSource, startAlertRoom, startWatchedSource } from "./alerts.mjs";
import { describeMetrics, listIncidents, openFromAlert, serveMetrics } from "./recordings.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { dialog, submitDialog } from "./ui.mjs";

const LAPTOP = { width: 1440, height: 900 };

let browser, metrics, room, page, complaints;
before(async () => {
  [browser, metrics] = await Promise.all([launchBrowser(), serveMetrics("parcels")]);
  const [, canary] = await listIncidents("parcels");
  room = await openFromAlert(canary, describeMetrics(metrics));
  ({ page, complaints } = await room.open(browser, room.ada, `/i/${room.slug}`));
  await page.setViewportSize(LAPTOP);
});
after(() => Promise.all([browser?.close(), room?.stop(), metrics?.stop()]));

const region = (name, scope = page) => scope.getByRole("region", { name, exact: true });
const listCards = (scope) => scope.locator("main .card:visible").evaluateAll((cards) => cards.map((card) => card.ariaLabel ?? "Chart"));

test("the faulty service and its deploy are on the first screen, beside no empty card", async () => {
  const lead = region("Leads").getByRole("listitem").first();
  const deploy = region("Alert").getByRole("listitem").filter({ hasText: /rating-service.*2\.8\.0/ });
  assert.match(await lead.innerText(), /rating-service.*rating-02.*2\.8\.0/s);
  for (const part of [lead, deploy]) {
    const { y, height } = await part.boundingBox();
    assert.ok(y + height <= LAPTOP.height, await part.innerText());
  }
  assert.deepEqual(await listCards(page), ["Alert", "Leads", "Services involved", "Note and actions"]);
  assert.deepEqual([await findBarriers(page), complaints], [[], []]);
});

test("it has no sideways scrolling on a phone", async (context) => {
  context.after(() => page.setViewportSize(LAPTOP));
  await page.setViewportSize({ width: 390, height: 844 });
  assert.equal(await page.locator("html").evaluate((root) => root.scrollWidth), 390);
});

test("a lead's text opens its row, under the same headline", async () => {
  const headline = await region("Leads").getByRole("heading", { level: 2 }).innerText();
  await region("Leads").getByRole("listitem").first().getByRole("paragraph").first().getByRole("link").click();
  await page.locator("#service-rating-service").getByRole("link", { expanded: true }).first().waitFor();
  await page.getByRole("heading", { name: headline }).waitFor();
  await page.goBack();
});

test("with a hypothesis, the alert keeps its headline on one line", async () => {
  const headline = await region("Leads").getByRole("heading", { level: 2 }).innerText();
  await region("Leads").getByRole("link", { name: "Add hypothesis" }).click();
  await dialog(page).getByLabel("Possible cause").fill("The canary leaks memory");
  await dialog(page).getByLabel("Refuted if").fill("Its heap is flat");
  await submitDialog(dialog(page), "Add hypothesis");
  await region("Alert").getByRole("link", { name: headline }).waitFor();
  const cards = await listCards(page);
  assert.deepEqual([cards.includes("Alert"), cards.includes("Chart"), cards.includes("Hypotheses")], [false, true, true]);
  assert.deepEqual(complaints, []);
});

test("a new incident without an alert has no empty card", async (context) => {
  const site = await startAlertRoom(context, describeSource("metrics", "prometheus", await startWatchedSource(context, answerAsQueue)));
  const opened = await site.open(browser, site.ada, `/i/${site.slug}`);
  assert.deepEqual(await listCards(opened.page), ["First steps", "Timeline", "Note and actions"]);
  await opened.page.getByRole("link", { name: "Add next step" }).click();
  await dialog(opened.page).getByRole("textbox").fill("Check the queue.");
  await submitDialog(dialog(opened.page), "Save");
  await region("Summary", opened.page).getByText("Check the queue.").waitFor();
  assert.deepEqual(await region("Summary", opened.page).getByRole("heading").allInnerTexts(), ["Next step"]);
});

test("an alert's labels and name stay text", async (context) => {
  const labels = { queue: "<img src=x>" };
  const source = await startWatchedSource(context, (request) => answerAsQueue(request, labels));
  const site = await startAlertRoom(context, describeSource("metrics", "prometheus", source));
  const slug = await site.notify(buildGroup("<b>Backlog</b>", { labels }));
  await site.waitForEnd(slug);
  const opened = await site.open(browser, site.ada, `/i/${slug}`);
  assert.match(await region("Alert", opened.page).innerText(), /<img src=x>.*<b>Backlog<\/b>/s);
});
