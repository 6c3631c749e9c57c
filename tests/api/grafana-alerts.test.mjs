// Alerts without an expression, which follow their notifications.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, test } from "node:test";
import { until } from "../browser/desk.mjs";
import { startRelatedSite } from "../support/related.mjs";

const site = await startRelatedSite({ after });

/** Delivers the notifications of a sample, and waits for the first look after each. */
async function deliver(name) {
  let slug;
  for (const notification of JSON.parse(await readFile(new URL(`../samples/inputs/${name}.json`, import.meta.url), "utf8"))) {
    slug = (await site.ada.call("/webhooks/alertmanager", notification)).incident;
    await until("the first look", async () => !(await (await site.server.ada.get(`/rpc/overview-alert?slug=${slug}`)).json()).is_running);
  }
  const call = (path, body) => site.ada.call(`/incidents/${slug}${path}`, body);
  const loadAlert = async () => (await call("/briefing")).alert;
  return { slug, call, loadAlert, listStatuses: async () => (await loadAlert()).rules.map(({ status, doubt }) => [status, doubt]) };
}

test("a rule fires while any of its alerts does", async () => {
  const { loadAlert } = await deliver("group-partly-resolved");
  await until("the rule's state", async () => (await loadAlert()).state.startsWith("Firing since"));
});

test("a missing series is no recovery, until a person confirms one", async () => {
  const { slug, call, listStatuses } = await deliver("grafana-missing-series");
  assert.deepEqual(await listStatuses(), [["unconfirmed", "data_missing"]]);
  assert.match(await (await site.server.ada.get(`/i/${slug}`)).text(), /Cleared, but the metric.{1,6}s data is missing/);

  await call("/timeline", { text: "The belt runs again.", at: "2026-09-10T13:15:00Z", kind: "recovery" });
  assert.deepEqual(await listStatuses(), [["clear", undefined]]);
});

test("a rule without data is not its failure", async () => {
  const { call, listStatuses } = await deliver("grafana-no-data");
  assert.equal((await call("")).title, "An alert rule has no data (rule Cold room temperature)");
  assert.deepEqual(await listStatuses(), [["no_data", undefined]]);
});
