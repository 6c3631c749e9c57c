// From a new installation to the leads of last week's outage. The expected values are those of tests/samples/rides/truth.json.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { scratchFolder } from "../support/operator.mjs";
import { hydrated } from "./demo.mjs";
import { serveArchive } from "./prometheus.mjs";
import { freezeClock, listIncidents } from "./recordings.mjs";
import { findBarriers, launchBrowser, openPage } from "./support.mjs";

const A_WEEK_LATER = "2027-01-06T09:00:00Z";
const locate = (name) => fileURLToPath(new URL(`../samples/rides/${name}`, import.meta.url));

let browser;
before(async () => (browser = await launchBrowser()));
after(() => browser?.close());

/** Starts `inquest serve --prometheus URL` and creates the first account. Returns the page on which that lands. */
async function install(context, ruleFiles) {
  const prometheus = await serveArchive(locate("tsdb.tar.gz"), ruleFiles);
  const options = { cwd: await scratchFolder(context), env: { ...process.env, ...freezeClock(A_WEEK_LATER) }, stdio: ["ignore", "pipe", "ignore"] };
  const server = spawn(process.env.INQUEST_BIN, ["serve", "--listen", "127.0.0.1:0", "--prometheus", prometheus.url], options);
  const ended = once(server, "exit");
  const opened = await openPage(browser);
  const stop = () => opened.context.close().then(() => [server.kill(), prometheus.stop(), ended]).then((all) => Promise.all(all));
  try {
    let link;
    for await (const line of createInterface({ input: server.stdout })) {
      if ((link = line.match(/http:\S+\/setup\/\w+/)?.[0])) break;
    }
    const { page } = opened;
    await page.goto(link);
    await hydrated(page);
    await page.getByLabel("Name").fill("Ada");
    await page.getByLabel("Password").fill("a long password");
    await page.keyboard.press("Enter");
    await page.getByText(/^From prometheus, at 09:00 UTC$/i).waitFor();
    await hydrated(page);
    return { ...opened, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

const region = (page, name) => page.getByRole("region", { name, exact: true });
const investigateBookings = (page) => page.getByRole("button", { name: /^Investigate BookingFailureRateHigh/ });

async function waitForLeads(page, { victims }) {
  await region(page, "Leads").getByRole("listitem").filter({ hasText: new RegExp(victims.join("|")) }).first().waitFor({ timeout: 90_000 });
}

test("one click after creating the account shows a past outage's leads and its recovery", async (context) => {
  const [bookings] = await listIncidents("rides");
  const { page, complaints, stop } = await install(context, [locate("alert-rules.yml")]);
  try {
    const rows = await region(page, "Alerts of the last two weeks").getByRole("listitem").allInnerTexts();
    assert.equal(rows.length, 3);
    assert.match(rows[0], /^ApiLatencyHigh.*\/v1\/nearby.*With HAProxyBackend5xxHigh on .*map.*30 Dec 19:02/s);
    assert.match(rows[1], /^HAProxyBackend5xxHigh.*quotes.*30 Dec 18:56/s);
    assert.match(rows[2], /^BookingFailureRateHigh.*\/v1\/trips.*With HAProxyBackend5xxHigh on .*trips.*30 Dec 18:48/s);
    assert.deepEqual(await findBarriers(page), []);
    await page.setViewportSize({ width: 390, height: 844 });
    assert.equal(await page.locator("html").evaluate((root) => root.scrollWidth), 390);
    await page.setViewportSize({ width: 1440, height: 900 });

    await page.getByRole("searchbox", { name: "Filter alerts" }).fill("booking");
    await page.getByRole("button", { name: /^Investigate ApiLatencyHigh/ }).waitFor({ state: "detached" });
    await investigateBookings(page).press("Enter");
    await page.waitForURL("**/i/*");
    await waitForLeads(page, bookings);
    const recovery = await region(page, "Timeline").getByText(/, ended/).innerText();
    const minute = Date.parse(`2026-12-30T${recovery.match(/ended about (\d\d:\d\d)/)[1]}Z`);
    // The rule's rate lags by up to its range of a minute, and the seconds are left out.
    assert.ok(Math.abs(minute - Date.parse(bookings.end)) <= 90_000, recovery);

    const incident = page.url();
    await page.goto(new URL("/new", incident).href);
    await hydrated(page);
    await investigateBookings(page).click();
    await page.waitForURL(incident);
    assert.deepEqual(complaints, []);
  } finally {
    await stop();
  }
});

test("an alert whose rule is gone still gets its leads and its end", async (context) => {
  const [bookings] = await listIncidents("rides");
  const { page, stop } = await install(context, []);
  try {
    await investigateBookings(page).click();
    await page.waitForURL("**/i/*");
    await waitForLeads(page, bookings);
    await region(page, "Timeline").getByText(/Cleared at 30 Dec 18:50/).waitFor();
  } finally {
    await stop();
  }
});
