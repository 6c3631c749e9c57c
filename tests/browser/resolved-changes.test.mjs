// Two incidents of the recording kafka-strimzi, one after the other. The first ended with a rollout of label-printer.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { createToken, restClient } from "../support/agents.mjs";
import { until } from "./desk.mjs";
import { describeMetrics, freezeClock, listIncidents, METRICS, serveMetrics } from "./recordings.mjs";
import { startRoom } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";

const [, POISON, QUOTA] = await listIncidents("kafka-strimzi");
const BUNDLE = fileURLToPath(new URL("../samples/kafka-strimzi/repo.bundle", import.meta.url));

let prometheus, repository, server, browser, rest, earlier, later;

const readOverview = async (desk, slug) => (await desk.get(`/rpc/overview-alert?slug=${slug}`)).json();

/** Sends the incident's firing alerts with these further fields, and waits for the first look. Each incident gets its own group, so that the second reopens nothing. */
async function notify({ webhook }, fields = {}) {
  const alerts = webhook.alerts.filter(({ status }) => status === "firing").map((alert) => ({ ...alert, ...fields }));
  const { incident } = await rest.call("/webhooks/alertmanager", { ...webhook, groupKey: alerts[0].labels.alertname, status: alerts[0].status, alerts });
  await until("the end of the first look", async () => !(await readOverview(server.ada, incident)).is_running, 180_000);
  return incident;
}

before(async () => {
  repository = await mkdtemp(join(tmpdir(), "inquest-gitops-"));
  execFileSync("git", ["clone", "--quiet", BUNDLE, repository]);
  [prometheus, browser] = await Promise.all([serveMetrics("kafka-strimzi"), launchBrowser()]);
  const code = `[[source]]\nname = "code"\nkind = "git"\nurl = "${repository}"\n`;
  server = await startRoom(`[alerts]\nfirst_pass = true\n${describeMetrics(prometheus)}${code}`, METRICS, freezeClock(QUOTA.blind_cutoff));
  rest = restClient(server.address, createToken(server.data, "Alerts", { user: "Ada" }));
  earlier = await notify(POISON);
  await notify(POISON, { status: "resolved", endsAt: "2027-01-02T18:14:00Z" });
  await rest.call(`/incidents/${earlier}/status`, { status: "resolved" });
  later = await notify(QUOTA);
});
after(() => Promise.all([browser?.close(), server?.stop(), prometheus?.stop(), repository && rm(repository, { recursive: true })]));

test("a resolved incident's rollout is folded, and a later deploy is not", async () => {
  for (const path of ["", "/changes"]) {
    const { page, context } = await server.open(browser, server.ben, `/i/${later}${path}`);
    const listed = await page.getByRole("list", { name: "Latest changes" }).innerText();
    assert.match(listed, /route-optimizer/);
    assert.doesNotMatch(listed, /label-printer rolled out/);
    await page.getByText("From resolved incidents").press("Enter");
    const folded = page.getByRole("listitem").filter({ hasText: "label-printer rolled out", has: page.locator(`a[href="/i/${earlier}"]`) });
    assert.equal(await folded.count(), 1);
    assert.deepEqual(await findBarriers(page), []);
    await context.close();
  }
});

test("REST lists those changes with their incident", async () => {
  const { order } = await rest.call(`/incidents/${later}/analyses/changes`);
  const listIncidentsOf = (name) => order.changed.filter(({ service }) => service === name).map((change) => change.resolved_incident);
  assert.deepEqual(listIncidentsOf("label-printer"), [earlier]);
  assert.deepEqual(listIncidentsOf("route-optimizer"), [undefined]);
});

test("a deploy without a tag opens the commits around its time", async () => {
  const { page, context } = await server.open(browser, server.ada, `/i/${earlier}/changes`);
  const deploy = page.getByRole("list", { name: "Latest changes" }).getByRole("listitem").filter({ hasText: "1.19.1 deployed" });
  await deploy.getByRole("link", { name: "Show commits" }).click();
  const drawer = page.getByRole("dialog");
  await drawer.getByText(/1\.19\.1/).first().waitFor();
  assert.doesNotMatch(await drawer.innerText(), /0\.43\.0|not found/);
  await context.close();
});

test("a private incident labels and folds nothing for somebody who may not read it", async () => {
  await rest.call(`/incidents/${earlier}/visibility`, { private: true });
  for (const path of [`/rpc/room?slug=${later}`, `/rpc/changes?slug=${later}`]) {
    const hasLabel = async (desk) => /resolved incident/.test(await (await desk.get(path)).text());
    assert.deepEqual([await hasLabel(server.ada), await hasLabel(server.ben)], [true, false], path);
  }
});
