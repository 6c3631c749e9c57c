// A new user pastes what "Connect Alertmanager" shows into a real Alertmanager, on a server that has no settings for alerts.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { answerAsQueue, describeSource, startWatchedSource } from "../support/alerts.mjs";
import { listSlugs } from "../support/forms.mjs";
import { runAlertmanager } from "../support/live.mjs";
import { hydrated } from "./demo.mjs";
import { until } from "./desk.mjs";
import { startRoom } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { dialog, submitDialog } from "./ui.mjs";

/** Adds the shown configuration to one that pages by default and has a route of its own, as its comments say. */
const addToOwnConfiguration = (shown) =>
  shown
    .replace("route:\n", "route:\n  receiver: pager\n  group_by: [alertname]\n")
    .replace("    # Put this after them", "    - receiver: database\n      matchers: ['team=\"database\"']\n$&")
    .replace("receivers:\n", "receivers:\n  - name: pager\n  - name: database\n");

test("the shown configuration delivers a test alert with a first look, and leaves the other receivers their alerts", async (t) => {
  const source = await startWatchedSource(t, answerAsQueue);
  const [server, browser] = await Promise.all([startRoom(describeSource("metrics", "prometheus", source), "metrics"), launchBrowser()]);
  const folder = await mkdtemp(join(tmpdir(), "inquest-alertmanager-"));
  const amtool = async (...args) => (await promisify(execFile)("amtool", args, { cwd: folder })).stdout.trim();
  try {
    const { page, complaints } = await server.open(browser, server.ada, "/account");
    await page.getByRole("link", { name: "Connect Alertmanager" }).click();
    await page.getByRole("heading", { name: "Connect Alertmanager" }).waitFor();
    await hydrated(page);
    assert.deepEqual(await findBarriers(page), []);
    await page.getByLabel("Name").fill("production");
    await page.keyboard.press("Enter");
    const arrival = page.getByRole("region", { name: "Setup" }).getByRole("status");
    await arrival.getByText("No notification has arrived yet.").waitFor();
    const [configuration, command] = await Promise.all(["configuration", "command"].map((what) => page.getByRole("button", { name: `Copy ${what}` }).getAttribute("data-copy")));
    assert.equal(await page.getByRole("group", { name: "configuration" }).locator("pre").textContent(), configuration);

    await writeFile(join(folder, "alertmanager.yml"), addToOwnConfiguration(configuration));
    assert.match(await amtool("check-config", "alertmanager.yml"), /SUCCESS/);
    for (const [labels, receivers] of [
      ["alertname=RedisDown", "inquest,pager"],
      ["alertname=MySQLDown team=database", "inquest,database"],
      ["alertname=Watchdog", "pager"],
      ["alertname=InquestTest", "inquest"],
    ]) {
      const printed = await amtool("config", "routes", "test", "--config.file=alertmanager.yml", ...labels.split(" "));
      assert.equal(printed.split("\n").at(-1), receivers, labels);
    }

    const address = await runAlertmanager(t, folder);
    await amtool(...command.replace("http://localhost:9093", address).split(" ").slice(1));
    await arrival.getByText("Connected.").waitFor();
    await page.getByRole("region", { name: "Alert tokens" }).getByText(/Never expires · Starts a first look · The last notification arrived/).waitFor();
    await page.setViewportSize({ width: 390, height: 800 });
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
    assert.deepEqual(await findBarriers(page), []);

    const read = async (path) => (await server.ada.get(path)).json();
    const slug = (await listSlugs(server.ada)).find((slug) => slug !== server.slug);
    await until("the queries of the first look", async () => Object.values((await read(`/i/${slug}/state`)).state.evidence).some(({ what, recorded }) => what.run && recorded.by === "inquest"));

    await page.getByRole("button", { name: "Revoke production" }).click();
    await submitDialog(dialog(page), "Revoke");
    await page.getByRole("button", { name: "Revoke production" }).waitFor({ state: "detached" });
    assert.deepEqual(complaints, []);
  } finally {
    // After the hook that stops Alertmanager, which writes to the folder as it ends.
    t.after(() => rm(folder, { recursive: true, force: true }));
    await browser.close();
    await server.stop();
  }
});
