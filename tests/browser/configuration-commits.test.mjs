// From a service to the commit that changed its configuration days before. The expected commits are from the recordings' truth.json.

import assert from "node:assert/strict";
import { test } from "node:test";
import { describeCode, describeMetrics, listIncidents, openFromAlert, serveMetrics } from "./recordings.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";

test("a service's row lists the commits to its files until the end of the scan", async (context) => {
  const [metrics, browser] = await Promise.all([serveMetrics("rides"), launchBrowser()]);
  context.after(() => Promise.all([metrics.stop(), browser.close()]));
  const drain = (await listIncidents("rides")).at(-1);
  const server = await openFromAlert(drain, describeMetrics(metrics) + describeCode("rides"));
  context.after(() => server.stop());
  const { page, complaints } = await server.open(browser, server.ada, `/i/${server.slug}/changes`);

  const row = page.locator("#service-dispatch");
  await row.getByRole("heading").getByRole("link", { name: "dispatch" }).click();
  await row.getByRole("link", { name: "Show commits" }).click();
  await row.locator(".commit-list").getByText(drain.culprit_commit.slice(0, 12)).waitFor();
  assert.doesNotMatch(await row.locator(".commit-list").innerText(), /Revert|payments/);
  assert.deepEqual([await findBarriers(page), complaints], [[], []]);
});

test("a service that no file is named after lists all recent commits", async (context) => {
  const [metrics, browser] = await Promise.all([serveMetrics("kafka-strimzi"), launchBrowser()]);
  context.after(() => Promise.all([metrics.stop(), browser.close()]));
  const [fullDisk] = await listIncidents("kafka-strimzi");
  const server = await openFromAlert(fullDisk, describeMetrics(metrics) + describeCode("kafka-strimzi"));
  context.after(() => server.stop());
  const { page, complaints } = await server.open(browser, server.ada, `/i/${server.slug}/changes`);

  const row = page.locator("#service-events-broker");
  await row.getByRole("heading").getByRole("link", { name: "events-broker" }).click();
  await row.getByRole("link", { name: "Show commits" }).click();
  await row.locator(".commit-list").getByText(fullDisk.culprit_commit.slice(0, 12)).waitFor();
  assert.deepEqual(complaints, []);
});
