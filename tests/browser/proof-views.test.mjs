// The chart that an author zoomed is previewed, reaches the report, and can be changed there.

import assert from "node:assert/strict";
import { test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { hydrated } from "./demo.mjs";
import { startPrometheusRoom } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { chooseFromMenu } from "./ui.mjs";

const buildSeries = (pod, valueAt) => ({ metric: { pod }, values: Array.from({ length: 41 }, (_, minute) => [Date.UTC(2026, 8, 10, 13, minute) / 1000, String(valueAt(minute))]) });
const result = [buildSeries("web-1", (minute) => (minute < 20 ? 3 : 42)), buildSeries("web-2", () => 9)];
/** Zooming in once leaves the middle half of the 40 minutes. */
const ZOOMED = /^(?!.*web-2).*web-1 was 3 at 13:10:00/;
const SWAPPED = /^(?!.*web-1).*web-2 stayed at 9/;

test("a finding keeps the range and the series of its chart", async (context) => {
  const body = JSON.stringify({ status: "success", data: { resultType: "matrix", result } });
  const server = await startPrometheusRoom((_, response) => response.setHeader("content-type", "application/json").end(body));
  const browser = await launchBrowser();
  context.after(() => Promise.all([browser.close(), server.stop()]));
  const api = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${server.slug}`);
  await api.call("/queries", { stream: "prometheus", query: "queue_length", from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:40:00Z", step: "60s" });

  const { page, complaints } = await server.open(browser, server.ada, `/i/${server.slug}/E-1`);
  await page.getByRole("textbox", { name: "Finding", exact: true }).fill("The queue grew.");
  await page.locator(".chart-host").waitFor();
  await chooseFromMenu(page, "Chart options for E-1", "Zoom in");
  await page.locator(".legend").getByRole("button", { name: "web-1" }).click();
  await page.locator(".proof-preview").getByRole("img", { name: ZOOMED }).waitFor();
  await page.getByRole("button", { name: "Record finding" }).click();
  await page.locator(".proof-preview figure").waitFor({ state: "detached" });

  await page.goto(`${server.address}/i/${server.slug}/post-mortem`);
  await hydrated(page);
  const proof = page.locator(".report-steps").getByRole("img", { name: ZOOMED });
  await proof.waitFor();
  await page.getByRole("link", { name: "Change figure of F-1" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByRole("img", { name: ZOOMED }).waitFor();
  assert.deepEqual(await findBarriers(page), []);
  await dialog.getByRole("checkbox", { name: "web-2" }).uncheck();
  await dialog.getByRole("checkbox", { name: "web-1" }).check();
  await dialog.getByRole("img", { name: SWAPPED }).waitFor();
  await dialog.getByLabel("Caption").fill("The other pod");
  await page.keyboard.press("Enter");
  const changed = page.locator(".report-steps figure", { hasText: "The other pod" });
  await changed.getByRole("img", { name: SWAPPED }).waitFor();

  await page.context().grantPermissions(["clipboard-read", "clipboard-write"], { origin: server.address });
  await chooseFromMenu(page, "Export", "Copy as rich text");
  await page.getByText("Copied").waitFor();
  const copy = await page.evaluate(async () => (await (await navigator.clipboard.read())[0].getType("text/html")).text());
  assert.equal(copy.match(/<img[^>]*><\/p><p><a href="([^"]*)"/)?.[1], `${server.address}/i/${server.slug}/E-1`);

  await page.getByRole("link", { name: "Change figure of F-1" }).click();
  await dialog.getByLabel("Sentence").fill("It never queued; not once.");
  await dialog.locator("figure").getByText("It never queued; not once.").waitFor();
  await dialog.getByRole("button", { name: "Save" }).click();
  await changed.getByText("It never queued; not once.").waitFor();

  await page.getByRole("link", { name: "Change figure of F-1" }).click();
  assert.equal(await dialog.getByLabel("Sentence").inputValue(), "It never queued; not once.");
  await dialog.getByRole("button", { name: "Remove" }).click();
  await changed.waitFor({ state: "detached" });
  assert.deepEqual(complaints, []);
});
