// From a service to the commit that changed its configuration days before. The expected commits are from the recordings' truth.json.

import assert from "node:assert/strict";
import { test } from "node:test";
import { describeCode, describeMetrics, listIncidents, openFromAlert, serveMetrics } from "./recordings.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";

/** Opens the commits from the menu of the service's first metric, and returns the drawer. */
async function showCommits(page, service) {
  const row = page.getByRole("rowgroup", { name: "Metrics" }).getByRole("row").filter({ has: page.locator(`a[title="log -- *${service}*"]`) }).first();
  await row.locator("summary").click();
  await row.getByRole("link", { name: "Show commits" }).click();
  return page.getByRole("dialog");
}

test("a service's metric lists the commits to its files until the end of the scan", async (context) => {
  const [metrics, browser] = await Promise.all([serveMetrics("rides"), launchBrowser()]);
  context.after(() => Promise.all([metrics.stop(), browser.close()]));
  const drain = (await listIncidents("rides")).at(-1);
  const server = await openFromAlert(drain, describeMetrics(metrics) + describeCode("rides"));
  context.after(() => server.stop());
  const { page, complaints } = await server.open(browser, server.ada, `/i/${server.slug}/changes?all_metrics=true`);

  const drawer = await showCommits(page, "dispatch");
  await drawer.getByText(drain.culprit_commit.slice(0, 7)).first().waitFor();
  assert.doesNotMatch(await drawer.innerText(), /Revert|payments/);
  assert.deepEqual([await findBarriers(page), complaints], [[], []]);
});

test("a service that no file is named after lists all recent commits", async (context) => {
  const [metrics, browser] = await Promise.all([serveMetrics("kafka-strimzi"), launchBrowser()]);
  context.after(() => Promise.all([metrics.stop(), browser.close()]));
  const [fullDisk] = await listIncidents("kafka-strimzi");
  const server = await openFromAlert(fullDisk, describeMetrics(metrics) + describeCode("kafka-strimzi"));
  context.after(() => server.stop());
  const { page, complaints } = await server.open(browser, server.ada, `/i/${server.slug}/changes?all_metrics=true`);

  const drawer = await showCommits(page, "events-broker");
  await drawer.getByText(fullDisk.culprit_commit.slice(0, 7)).first().waitFor();
  assert.deepEqual(complaints, []);
});
