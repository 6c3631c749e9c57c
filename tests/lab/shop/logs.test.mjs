// The log stream page on a real search engine. Counts are checked against the recording's documents.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";
import { gunzipSync } from "node:zlib";
import { hydrated } from "../../browser/demo.mjs";
import { sample, startRoom } from "../../browser/stub.mjs";
import { findBarriers, launchBrowser } from "../../browser/support.mjs";
import { chooseFromMenu, failWithPage, sendQuery } from "../../browser/ui.mjs";

const STREAM = "shop-logs";
const [leak] = JSON.parse(await sample("shop/truth.json")).incidents;
const documents = gunzipSync(await sample("shop/logs.ndjson.gz")).toString().trim().split("\n").map((line) => JSON.parse(line));
const within = (from, to) => documents.filter(({ "@timestamp": time }) => Date.parse(time) >= Date.parse(from) && Date.parse(time) < Date.parse(to));
const inIncident = within(leak.onset, leak.blind_cutoff);
const isError = (document) => document.log?.level === "error";

let server, browser, slug, page, complaints;

before(async () => {
  [server, browser] = await Promise.all([startRoom(await readFile(process.env.INQUEST_CONFIG, "utf8"), STREAM), launchBrowser()]);
  slug = await server.ada.send("start-incident", { title: "Orders fail", severity: "1", onset: leak.onset, description: "", labels: "", "sources[0]": STREAM, streams: "", solo: "on" });
  ({ page, complaints } = await server.open(browser, server.ada, `/i/${slug}/s/${STREAM}`));
});
after(() => Promise.all([browser?.close(), server?.stop()]));

const step = (name, run) => test(name, () => run().catch((error) => failWithPage(error, page, complaints)));
const button = (name, scope = page) => scope.getByRole("button", { name, exact: true });
const waitForTotal = (lines, scope = page) => scope.locator(".log-summary .figure").getByText(lines.length.toLocaleString("en-US"), { exact: true }).waitFor();

async function searchIncident(target) {
  await target.locator(".time-range > summary").click();
  await target.getByLabel("From", { exact: true }).fill(leak.onset);
  await target.getByLabel("To", { exact: true }).fill(leak.blind_cutoff);
  await target.getByLabel("To", { exact: true }).press("Enter");
}

/** Zooms, and checks the new total against the window that the bar then shows. */
async function checkZoom(zoom) {
  const range = () => Promise.all(["from", "to"].map(async (name) => (await page.locator(`.log-search [name=${name}]`).inputValue()).replace(" ", "T")));
  const earlier = within(...(await range()));
  await sendQuery(page, zoom);
  const zoomed = within(...(await range()));
  assert.ok(zoomed.length < earlier.length);
  await waitForTotal(zoomed.filter(isError));
}

step("an empty query lists all lines, and a click filters them", async () => {
  await searchIncident(page);
  await page.keyboard.press("Escape");
  await waitForTotal(inIncident);
  await button("Load more").click();
  await page.getByText(/^200 of /).waitFor();
  await page.locator(".field-item summary", { hasText: "log.level" }).click();
  await page.getByText(/^Of all/).waitFor();
  await button("Filter for log.level: error").click();
  await waitForTotal(inIncident.filter(isError));
  assert.deepEqual(new Set(await page.locator("td.log-level").allTextContents()), new Set(["error"]));
});

step("the histogram zooms by dragging and by keyboard", async () => {
  const plot = page.getByRole("slider", { name: /^Lines per/ });
  const { width } = await plot.boundingBox();
  await checkZoom(() => plot.dragTo(plot, { sourcePosition: { x: width * 0.4, y: 20 }, targetPosition: { x: width * 0.9, y: 20 } }));
  await checkZoom(async () => {
    for (const key of ["End", ...Array(12).fill("Shift+ArrowLeft"), "Enter"]) await plot.press(key);
  });
});

step("a line is expanded, read in context and cited, and its citation opens the drawer", async () => {
  const toggle = page.getByRole("button", { name: /^Details of E-\d+:3$/ });
  const citation = (await toggle.getAttribute("aria-label")).split(" ").at(-1);
  await toggle.press("Enter");
  await button("Show host.name as a column", page.locator(".log-details")).click();
  await button("Surrounding lines").click();
  await button(`Cite ${citation}`, page.getByRole("group", { name: "Related lines" }).locator("[aria-current]")).click();
  assert.match(await page.locator(".log-related [aria-current] .log-extra").innerText(), /^\w+-\d/);
  assert.deepEqual(await findBarriers(page), []);
  await page.keyboard.type("shows the failure.");
  await page.keyboard.press("Enter");
  await page.getByRole("tab", { name: "Findings 1" }).click();
  await page.getByRole("list", { name: "Findings" }).getByRole("link", { name: citation }).first().click();
  await button(`Details of ${citation}`, page.locator(".drawer [aria-current]")).waitFor();
  await page.locator(".drawer").getByRole("textbox", { name: "Finding" }).fill("The failure repeats.");
  await page.keyboard.press("Enter");
  await page.locator(".drawer .toast", { hasText: "F-2 saved" }).waitFor();
  await page.keyboard.press("Escape");
});

step("the search and the columns persist, and the page fits a phone", async () => {
  await page.setViewportSize({ width: 390, height: 800 });
  await page.goto(`${server.address}/i/${slug}/s/${STREAM}`);
  await hydrated(page);
  await button("Remove filter log.level: error").waitFor();
  await button("Remove column host.name").waitFor();
  assert.equal(await page.evaluate("document.documentElement.scrollWidth"), 390);
  assert.deepEqual(await findBarriers(page), []);
  await page.setViewportSize({ width: 1440, height: 900 });
});

step("a count by field is a chart that can be pinned", async () => {
  await page.getByRole("tab", { name: "Count by" }).click();
  await button("Calculate").click();
  await chooseFromMenu(page, /^Chart options for/, "Pin to overview");
  await page.getByText("Unpin from overview").waitFor({ state: "attached" });
  assert.deepEqual(complaints, []);
});

step("a search works without JavaScript", async () => {
  const context = await browser.newContext({ javaScriptEnabled: false });
  await server.enter(context, server.ada);
  const plain = await context.newPage();
  await plain.goto(`${server.address}/i/${slug}/s/${STREAM}`);
  await plain.getByLabel("Query text").fill("service.name: gateway");
  await Promise.all([plain.waitForEvent("load"), searchIncident(plain)]);
  await server.ada.answered(slug, await plain.locator(".run-row .chip").first().getAttribute("data-item"));
  await plain.reload();
  await waitForTotal(inIncident.filter((document) => isError(document) && document.service.name === "gateway"), plain);
});

step("the bar returns to a KQL search that was run in the editor", async () => {
  // The source allows only one index, so this is the way to differ from its default.
  const index = "logs-shop-dev,logs-shop-dev";
  await server.ada.run(slug, { stream: STREAM, language: "kql", text: "log.level: warn", index, from: leak.onset, to: leak.end, step: "" });
  const html = await (await server.ada.get(`/i/${slug}/s/${STREAM}`)).text();
  for (const part of [">log.level: warn</textarea>", `value="${index}"`]) assert.ok(html.includes(part), part);
});

step("an uploaded log gets the same view", async () => {
  const text = gunzipSync(await sample("shop/raw/checkout-1.log.gz")).toString();
  const upload = await fetch(`${server.address}/i/${slug}/s/${STREAM}/upload?name=checkout-1.log`, { method: "PUT", headers: { cookie: server.ada.cookie }, body: text });
  assert.ok(upload.ok);
  await button("Explore lines").click();
  await page.getByRole("search", { name: "This log" }).locator(".cm-content").fill("level: error");
  await page.keyboard.press("Enter");
  await waitForTotal(text.split("\n").filter((line) => line.includes('"level":"error"')));
  assert.deepEqual(complaints, []);
});
