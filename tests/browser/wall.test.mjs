// The wall display, as a reader's screen shows it while the coordinator works. The alert is the second of tests/samples/parcels/TRUTH.md.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { loadSite } from "../support/forms.mjs";
import { assertFits } from "../support/wall.mjs";
import { hydrated } from "./demo.mjs";
import { until } from "./desk.mjs";
import { describeMetrics, listIncidents, METRICS, openFromAlert, serveMetrics } from "./recordings.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";

const ROLLBACK = "Roll back rating-service to 2.7.1, restart rating-02 once it has drained, and then tell support that <b>quotes</b> work again, but only after five minutes without a slow request";

let browser, metrics, server, context, page, complaints;
before(async () => {
  [browser, metrics] = await Promise.all([launchBrowser(), serveMetrics("parcels")]);
  const [, canary] = await listIncidents("parcels");
  server = await openFromAlert(canary, describeMetrics(metrics));
  ({ context, page, complaints } = await server.open(browser, server.ben, `/i/${server.slug}/wall`));
});
after(() => Promise.all([browser?.close(), server?.stop(), metrics?.stop()]));

const send = (endpoint, fields) => server.ada.send(endpoint, { slug: server.slug, ...fields });
const panel = (name) => page.getByRole("region", { name, exact: true });

test("right after an alert it shows the chart and the leads", async () => {
  assert.match(await panel("Leads").innerText(), /rating-service.*rating-02/s);
  assert.ok(await panel("Key chart").locator("svg").count());
  assert.match(await page.locator("main > header").innerText(), /SEV \d.*Investigating.*Since start/s);
  assert.equal(await page.locator("main section:visible:not(:has(*)), .sidebar, main :is(input, textarea, .button):visible").count(), 0);
  await assertFits(page);
});

test("it follows the status, and says when that is out of date", async () => {
  const { me } = await loadSite(server.ben);
  await server.ben.send("write-paragraph", { slug: server.slug, text: "I am here." });
  await send("set-role", { member: me.actor.id, role: "reader" });
  await panel("Running note").getByText("I am here.").waitFor();
  await send("propose-hypothesis", { text: "The database is overloaded", observation: "Its CPU stays low", stream: METRICS });
  await send("write-stand", { text: "We think that the database is overloaded (H-1)." });
  await panel("Summary").getByText("We think that the database is overloaded").waitFor();
  await panel("Hypotheses").filter({ hasText: /The database is overloaded H-1\s*Open/ }).waitFor();
  await panel("Leads").waitFor({ state: "detached" });
  await page.setViewportSize({ width: 1920, height: 1080 });
  const readFontSize = () => parseFloat(getComputedStyle(document.querySelector(".summary-status p")).fontSize);
  await until("a status of at least 32 px", async () => (await page.evaluate(readFontSize)) >= 32);

  await send("look-for", { question: "Q-1", observed: "yes", text: "Its CPU is at 12%.", evidence: "E-2" });
  await panel("Summary").getByText(/Out of date: “The database is overloaded” was ruled out/).waitFor();
  await panel("Hypotheses").filter({ hasText: /The database is overloaded H-1\s*Ruled out/ }).waitFor();
  await assertFits(page);
});

test("an action is whole, and a long text shows that it was shortened", async () => {
  await send("write-impact", { text: "Customers wait for quotes in every region. ".repeat(20) });
  await send("record-action", { text: ROLLBACK, outcome: "improved" });
  await panel("Last action").getByText(ROLLBACK).waitFor();
  assert.match(await panel("Summary").textContent(), /Impact.*Customers wait.*(…|Read more)/);
  await assertFits(page);
  for (const colorScheme of ["dark", "light"]) {
    await page.emulateMedia({ colorScheme });
    assert.deepEqual(await findBarriers(page), [], colorScheme);
  }
  assert.deepEqual(complaints, []);
});

test("any page leads to it, and Escape leads back", async () => {
  const coordinator = await server.open(browser, server.ada, `/i/${server.slug}/people`);
  await coordinator.page.getByRole("link", { name: "Wall display" }).click();
  await coordinator.page.getByRole("link", { name: "Exit wall display" }).waitFor();
  await coordinator.page.keyboard.press("Escape");
  await coordinator.page.getByRole("tab", { name: "Running note" }).waitFor();
  await until("the end of full screen", () => coordinator.page.evaluate(() => !document.fullscreenElement));

  await coordinator.page.goto(`${server.address}/i/${server.slug}/people?wall`, { waitUntil: "commit" });
  await coordinator.page.waitForURL("**/wall");
  await hydrated(coordinator.page);
  await coordinator.page.getByRole("link", { name: "Exit wall display" }).waitFor();
  await coordinator.context.close();
});

test("full screen ends even if Escape comes before it has begun", async () => {
  const coordinator = await server.open(browser, server.ada, `/i/${server.slug}/people`);
  await coordinator.page.evaluate(() => {
    const enter = () => Element.prototype.requestFullscreen.call(document.documentElement);
    const allowed = new Promise((resolve) => (window.allowFullscreen = resolve));
    document.documentElement.requestFullscreen = () => allowed.then(enter).then(() => (window.hasEntered = true));
  });
  await coordinator.page.getByRole("link", { name: "Wall display" }).click();
  await coordinator.page.getByRole("link", { name: "Exit wall display" }).waitFor();
  await coordinator.page.keyboard.press("Escape");
  await coordinator.page.getByRole("tab", { name: "Running note" }).waitFor();
  await coordinator.page.evaluate(() => window.allowFullscreen());
  await until("the end of full screen", () => coordinator.page.evaluate(() => window.hasEntered && !document.fullscreenElement));
  await coordinator.context.close();
});

test("it says when it has not been updated, until it is again", async () => {
  const warning = page.getByText("This screen has not been updated since");
  const live = page.getByText("Live", { exact: true });
  await page.route("**/rpc/room*", (route) => route.abort());
  await page.waitForEvent("requestfailed");
  await page.evaluate(() => {
    const readClock = Date.now;
    Date.now = () => readClock() + 31_000;
  });
  await warning.waitFor();
  await live.waitFor({ state: "detached" });
  await assertFits(page);
  await page.unrouteAll();
  await warning.waitFor({ state: "detached" });
  await live.waitFor();
});

test("it says when the connection is lost", async () => {
  await context.setOffline(true);
  await server.terminate();
  await page.getByText("The connection was lost").waitFor();
  await assertFits(page);
});
