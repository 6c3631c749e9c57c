// Trap warnings in the browser, on the demo incident.

import assert from "node:assert/strict";
import { test } from "node:test";
import { openFromPalette } from "../support/navigation.mjs";
import { browser, demo } from "./on-demo.mjs";
import { findBarriers } from "./support.mjs";
import { chooseFromMenu, dialog, replaceQuery, submitDialog } from "./ui.mjs";

const INCIDENT = "/i/lock-convoy";

test("the server renders the trap of both misleading queries", async () => {
  const headers = { cookie: await demo.be("demo-coordinator") };
  const load = async (id) => (await fetch(`${demo.address}${INCIDENT}/${id}`, { headers })).text();
  assert.match(await load("E-35"), /Known trap.{0,40}always reads 0 on combined/);
  assert.match(await load("E-46"), /Known trap.{0,80}longer than 256 characters/);
  assert.doesNotMatch(await load("E-88"), /Known trap/, "the same metric on a broker-only pod");
});

test("operators are offered after a closing bracket only on request", async () => {
  const { page, context } = await demo.open(browser, "demo-metrics", `${INCIDENT}/s/metrics?e=E-71`);
  const editor = page.locator(".cm-content");
  await replaceQuery(page, "su");
  await editor.press("m");
  await page.getByRole("listbox").waitFor();
  await page.clock.install();
  await editor.pressSequentially("(up)");
  // Runs the timers after which the editor completes.
  await page.clock.runFor(1000);
  assert.equal(await page.getByRole("listbox").count(), 0);
  await editor.press("Control+Space");
  await page.getByRole("option", { name: "unless" }).waitFor();
  await context.close();
});

test("the editor warns without blocking, and a result keeps its warning", async () => {
  const { page, context, complaints } = await demo.open(browser, "demo-metrics", `${INCIDENT}/s/metrics?e=E-71`);
  const form = page.getByRole("form", { name: "Query editor" });
  const editor = form.locator(".cm-content");
  await replaceQuery(page, "sum by (job) (up == 0)");
  await form.getByText("This adds up zeros").click();
  assert.ok(await form.getByRole("button", { name: "Run" }).isEnabled());
  assert.deepEqual(await findBarriers(page), []);
  await form.getByRole("button", { name: "Apply correction" }).click();
  await form.getByText("Known trap").waitFor({ state: "detached" });
  assert.equal(await editor.and(page.locator(":focus")).innerText(), "count by (job) (up == 0)");

  await Promise.all([page.waitForResponse("**/rpc/run-query"), page.getByRole("link", { name: "Run corrected query" }).click()]);
  await page.getByRole("article", { name: "Evidence E-71" }).waitFor({ state: "detached" });
  await editor.filter({ hasText: '{pod="broker-a",container!=""}' }).waitFor();
  await replaceQuery(page, 'sum by (pod) (rate(container_cpu_usage_seconds_total{pod="broker-a"}[20m]))');
  await form.getByRole("button", { name: "Run" }).click();
  await page.getByRole("article", { name: /^Evidence E-\d{3}$/ }).getByText("doubles the usage").waitFor();
  assert.deepEqual(complaints, []);
  await context.close();
});

test("a person saves a trap from a retracted finding, finds it, confirms it and mutes it", async () => {
  const { page, context, complaints } = await demo.open(browser, "demo-metrics", `${INCIDENT}/F-9`);
  await page.getByRole("link", { name: "Save as trap…" }).click();
  const form = dialog(page, "Save as trap");
  assert.equal(await form.getByLabel("Warn when a query uses").inputValue(), "kafka_network_requestchannel_requestqueuesize");
  await form.getByLabel("Warning").fill("Useless on <b>our</b> first three pods.");
  assert.deepEqual(await findBarriers(page), []);
  await submitDialog(form, "Save trap");

  await openFromPalette(page, "traps");
  await page.getByRole("link", { name: "Show all" }).click();
  await page.getByRole("article", { name: "renamed-jvm-metric" }).waitFor();
  await page.getByRole("searchbox", { name: "Search traps" }).fill("PODS useless");
  await page.getByText(/^1 of \d+ traps$/).waitFor();
  const row = page.getByRole("article").filter({ hasText: "Useless on <b>our</b>" });
  await chooseFromMenu(row, "Actions for this trap", "Confirm for every incident");
  await row.getByText("Every incident", { exact: true }).waitFor();
  await chooseFromMenu(row, "Actions for this trap", "Mute in this incident");
  await row.getByText("Muted").waitFor();
  assert.deepEqual(complaints, []);
  await context.close();
});
