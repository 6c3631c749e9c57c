// Patterns and fields in the browser, with no typed query. Causes are from samples/shop/TRUTH.md.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";
import { gunzipSync } from "node:zlib";
import { createToken, restClient } from "../../support/agents.mjs";
import { hydrated } from "../../browser/demo.mjs";
import { sample, startRoom } from "../../browser/stub.mjs";
import { findBarriers, launchBrowser, openPage } from "../../browser/support.mjs";
import { chooseFromMenu, sendQuery } from "../../browser/ui.mjs";

const STREAM = "shop-logs";
const TIMEOUT = /timeout exceeded when trying to connect/;
const [leak, slowTenant] = JSON.parse(await sample("shop/truth.json")).incidents;

let server, browser;
before(async () => {
  server = await startRoom(await readFile(process.env.INQUEST_CONFIG, "utf8"), STREAM);
  browser = await launchBrowser();
});
after(async () => {
  await browser?.close();
  await server?.stop();
});

/** Opens the stream of a new incident. `act` presses a control by keyboard, and counts the action. */
async function openStream({ onset, blind_cutoff }) {
  const slug = await server.ada.send("start-incident", { title: `Shop at ${onset}`, severity: "1", onset, description: "", labels: "", "sources[0]": STREAM, streams: "", solo: "on" });
  const { page, context, complaints } = await openPage(browser, { viewport: { width: 1440, height: 900 } });
  // Patterns take several searches, on servers that other tests share.
  page.setDefaultTimeout(120_000);
  await server.enter(context, server.ada);
  // The default range as responders had it: from half an hour before the onset until their "now".
  const range = `${new Date(Date.parse(onset) - 1_800_000).toISOString()}|${blind_cutoff}`;
  await context.addInitScript(([key, value]) => localStorage.setItem(key, value), [`inquest:range:${slug}`, range]);
  await page.goto(`${server.address}/i/${slug}/s/${STREAM}`);
  await hydrated(page);
  const actions = [];
  async function act(role, name) {
    actions.push(name);
    await page.getByRole(role, { name, exact: true }).press("Enter");
  }
  return { slug, page, complaints, actions, act };
}

/** Cites a row with one sentence, and returns the finding's citation of it. */
async function recordFinding({ page, slug }, row, sentence) {
  await row.getByRole("button", { name: /^Cite/ }).press("Enter");
  await page.locator("input[name=text]:focus").waitFor();
  await page.keyboard.type(sentence);
  await Promise.all([page.waitForResponse(/record-finding/), page.keyboard.press("Enter")]);
  await page.goto(`${server.address}/i/${slug}/F-1`);
  await hydrated(page);
  return page.locator("main a[data-line]").first();
}

test("the leak's error is the top pattern within three actions, and becomes a finding", async () => {
  const stream = await openStream(leak);
  const { page, act } = stream;
  await act("button", "Run");
  await act("tab", "Patterns");
  const top = page.locator("li.pattern").first();
  assert.match(await top.innerText(), TIMEOUT);
  assert.match(await top.innerText(), /^New\b.*checkout/s);
  assert.ok(stream.actions.length <= 3);
  await page.locator(".pair").first().waitFor();
  assert.deepEqual(await findBarriers(page), []);

  const search = page.url();
  const citation = await recordFinding(stream, top, "Checkout cannot get a connection.");
  await citation.click();
  assert.match(await page.locator(".drawer li.pattern[aria-current]").innerText(), TIMEOUT);
  assert.deepEqual(await findBarriers(page), []);

  const reader = await server.open(browser, server.ben, search.slice(server.address.length));
  await reader.page.getByRole("tab", { name: "Patterns" }).click();
  assert.match(await reader.page.locator("li.pattern").first().innerText(), TIMEOUT, "someone who cannot query sees the same result");
  assert.equal(await reader.page.locator("[aria-label=Baseline]").count(), 0);
  await reader.context.close();

  await page.goto(search);
  await hydrated(page);
  await act("tab", "Patterns");
  await chooseFromMenu(page, "Baseline", "No comparison");
  await page.locator(".patterns:not(.compared) li.pattern code", { hasText: TIMEOUT }).first().click();
  const documents = gunzipSync(await sample("shop/logs.ndjson.gz")).toString().split("\n").filter((line) => new RegExp(leak.cause_logs[0].regex).test(line));
  // The same message from recentOrders is another pattern.
  const { length } = documents.filter((line) => line.includes("saveOrder") && Date.parse(JSON.parse(line)["@timestamp"]) < Date.parse(leak.blind_cutoff));
  await page.locator(".log-summary").getByText(String(length), { exact: true }).first().waitFor();
  assert.deepEqual(stream.complaints, []);
});

test("a pattern keeps the time range and is removed at once, and a wildcard leads to its values", async () => {
  const { page, act, complaints } = await openStream(leak);
  await act("button", "Run");
  await act("tab", "Patterns");
  const [top, chips] = [page.locator("li.pattern").first(), page.locator(".filter")];
  const count = /[\d,]+/.exec(await top.locator(".now").innerText())[0];
  const readRange = async () => Date.parse((await page.locator(".log-search [name=from]").inputValue()).replace(" ", "T"));
  const from = await readRange();
  await top.locator("code").click({ position: { x: 5, y: 5 } });
  await page.locator(".log-summary").getByText(count, { exact: true }).first().waitFor();
  assert.equal(await readRange(), from);
  await sendQuery(page, () => page.getByRole("button", { name: /^Remove filter Pattern:/ }).press("Enter"));
  assert.equal(await chips.count(), 0);

  await page.locator(".log-summary").getByText(count, { exact: true }).first().waitFor({ state: "detached" });
  await act("tab", "Patterns");
  await page.getByRole("button", { name: /^Values of/ }).first().press("Enter");
  const value = page.getByRole("list", { name: "Values" }).getByRole("button").first();
  const text = await value.innerText();
  assert.deepEqual(await findBarriers(page), []);
  await value.press("Enter");
  assert.equal(JSON.parse(await page.locator(".log-search [name=text]").inputValue()), text);
  assert.deepEqual(complaints, []);
});

test("the slow tenant and its stock source are found within six actions, and become a finding", async () => {
  const stream = await openStream(slowTenant);
  const { page, act } = stream;
  await act("button", "Run");
  await act("tab", "Fields");
  await act("button", "Slowest lines");
  await page.locator(".differences .legend", { hasText: "Other lines" }).waitFor();
  const leading = (text) => page.locator(".difference:nth-of-type(-n + 6) .pair", { hasText: text }).first();
  await leading("tenant outdoor").waitFor();
  await leading("stock_source live").getByRole("button", { name: "Filter for" }).waitFor();
  assert.ok(stream.actions.length <= 6);
  await page.setViewportSize({ width: 390, height: 844 });
  await page.emulateMedia({ colorScheme: "dark" });
  assert.deepEqual(await findBarriers(page), []);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);

  const citation = await recordFinding(stream, leading("stock_source live"), "Slow searches read live stock.");
  await page.goto(server.address + (await citation.getAttribute("href")));
  assert.match(await page.locator(".pair[aria-current]").innerText(), /stock_source\s+live/);
  assert.deepEqual(stream.complaints, []);
});

test("the time after the logs end is not examined", async () => {
  const { page, act } = await openStream({ ...leak, blind_cutoff: new Date(Date.parse(leak.end) + 6 * 3_600_000).toISOString() });
  await act("button", "Run");
  await act("tab", "Patterns");
  assert.match(await page.locator("li.pattern").first().innerText(), /^New\b.*Error/s);
});

test("an uploaded log has patterns too", async () => {
  const { slug, page, act } = await openStream(leak);
  const client = restClient(server.address, createToken(server.data, "Uploader", { user: "Ada" }), `/incidents/${slug}`);
  const text = gunzipSync(await sample("shop/raw/checkout-1.log.gz")).toString();
  const { id } = await client.call(`/streams/${STREAM}/files?name=checkout-1.log`, text);
  await page.goto(`${server.address}/i/${slug}/${id}`);
  await hydrated(page);
  await page.getByText("Explore lines").click();
  await act("tab", "Patterns");
  assert.match(await page.locator("li.pattern").first().innerText(), TIMEOUT);
});
