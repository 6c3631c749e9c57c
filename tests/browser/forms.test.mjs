// Without the browser's code every form works.

import assert from "node:assert/strict";
import { test } from "node:test";
import { hydrated } from "./demo.mjs";
import { browser, demo } from "./on-demo.mjs";
import { openPage } from "./support.mjs";
import { chooseFromMenu, dialog, openDialog, submitDialog } from "./ui.mjs";

test("without scripts: sign in, ask, write, record", async () => {
  const { context, page, complaints } = await openPage(browser, { javaScriptEnabled: false });
  await page.goto(`${demo.address}/i/lock-convoy`);
  await page.getByRole("button", { name: "Explore the demo" }).click();
  await page.waitForURL(/\/i\/lock-convoy$/);
  await chooseFromMenu(page, "Add", "Ask a question");
  await page.locator("dialog [name=text]").fill("Was any batch late between 17:30 and 17:50?");
  await page.locator("dialog button[type=submit]").click();
  await page.getByRole("tab", { name: "Open questions" }).click();
  await page.getByText("Was any batch late between 17:30 and 17:50?").first().waitFor();
  await page.getByRole("tab", { name: "Running note" }).click();
  await page.locator("#note-text").first().fill("A paragraph by a plain form.");
  await page.getByRole("button", { name: "Post" }).click();
  await page.locator(".note-entry").getByText("A paragraph by a plain form.").first().waitFor();
  const cookie = await demo.be("demo-metrics");
  const [name, value] = cookie.split("=");
  await context.addCookies([{ name, value, url: demo.address }]);
  await page.goto(`${demo.address}/i/lock-convoy/E-107`);
  await page.locator(".finding-form input[name=text]").first().fill("A finding by a plain form.");
  await page.getByRole("button", { name: "Record finding" }).first().click();
  await page.goto(`${demo.address}/i/lock-convoy/s/metrics`);
  await page.getByText("A finding by a plain form.").first().waitFor();
  await context.close();
  assert.deepEqual(complaints, []);
});

test("what was typed into a form outlives a reload where the form begins alike, and is never mixed with another", async () => {
  const { context, page } = await demo.open(browser, "demo-metrics", "/i/lock-convoy/s/metrics");
  const open = (path) => page.goto(`${demo.address}${path}`).then(() => hydrated(page));
  const index = () => page.locator("input[name=step]:not([type=hidden])").inputValue();
  const begun = await index();
  await page.locator(".query-options > summary").click();
  await page.locator("input[name=step]:not([type=hidden])").fill("45");
  await open("/i/lock-convoy/s/metrics");
  const again = await index();
  await open("/i/lock-convoy/s/metrics?text=up&from=2026-09-10T13:00:00Z&to=2026-09-10T14:00:00Z");
  const linked = await index();
  await context.close();
  assert.notEqual(begun, again);
  assert.equal(again, "45");
  assert.equal(linked, "");
});

test("a typed time of a moment is kept on the device, the time at which its form was opened is not", async () => {
  const { context, page } = await demo.open(browser, "demo-coordinator", "/i/lock-convoy");
  const kept = () => page.evaluate(() => Object.values(localStorage).join(" "));
  const at = page.locator("dialog [name=at]");
  await page.keyboard.press("t");
  await page.waitForFunction(() => document.querySelector("dialog [name=at]")?.value);
  const stamped = await at.inputValue();
  await page.locator("dialog [name=text]").fill("It began");
  const before = await kept();
  await at.fill("2026-09-10 13:18");
  const after = await kept();
  await context.close();
  assert.ok(before.includes("It began") && !before.includes(stamped), before);
  assert.ok(after.includes("2026-09-10 13:18"), after);
});

test("what is to be taken out of the record is not kept on the device", async () => {
  const { context, page } = await demo.open(browser, "demo-coordinator", "/i/lock-convoy");
  await chooseFromMenu(page, "Incident actions", "Redact");
  await page.getByLabel("Exact text").fill("hunter2");
  await page.getByLabel("Reason (stays on record)").fill("A password");
  const kept = await page.evaluate(() => Object.entries(localStorage).flat().join(" "));
  await context.close();
  assert.ok(!kept.includes("hunter2"), kept);
});

test("whoever coordinates gives a stream to somebody else", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", "/i/lock-convoy/s/metrics");
  await openDialog(page, "assign-stream", { stream: "metrics" });
  const owner = page.getByLabel("New owner");
  const [id, name] = await owner.locator("option").first().evaluate((option) => [option.value, option.textContent]);
  await owner.selectOption(id);
  await submitDialog(dialog(page), "Assign");
  await page.locator(".stream-owner", { hasText: name }).waitFor();
  await context.close();
  assert.deepEqual(complaints, []);
});

test("a field with a text that can't be read is marked and has the focus, until it is changed", async () => {
  const { context, page } = await demo.open(browser, "demo-coordinator", "/i/lock-convoy");
  const field = (name) => page.locator(`dialog [name=${name}]`);
  const marked = () => page.locator("dialog [aria-invalid=true]").evaluateAll((fields) => fields.map(({ name }) => name));
  await page.keyboard.press("t");
  await field("text").fill("The disks are looked at.");
  await field("at").fill("13:99");
  await field("text").press("Control+Enter");
  await page.locator("dialog [aria-invalid=true]").waitFor();
  const wrong = await marked();
  await page.keyboard.press("End");
  await page.keyboard.press("Backspace");
  const [left, changed] = [await marked(), await field("at").inputValue()];
  await context.close();
  assert.deepEqual(wrong, ["at"]);
  assert.deepEqual(left, []);
  assert.equal(changed, "13:9");
});

test("a question is closed on its own page", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", "/i/lock-convoy");
  await page.keyboard.press("q");
  await dialog(page).locator("[name=text]").fill("Did anybody restart a broker before 13:00?");
  await page.keyboard.press("Control+Enter");
  const said = page.getByRole("status").filter({ hasText: "Question saved" });
  await said.waitFor();
  const id = await said.getByRole("link").getAttribute("data-item");
  await page.goto(`${demo.address}/i/lock-convoy/${id}`);
  await hydrated(page);
  await chooseFromMenu(page, "Actions for this question", "Close question");
  await dialog(page).locator("[value=could_not_look]").check();
  await dialog(page).getByLabel("Reason").fill("The log of that morning is gone.");
  await submitDialog(dialog(page), "Close question");
  await page.getByRole("main").getByText("The log of that morning is gone.").waitFor();
  await page.getByText("Close question…").waitFor({ state: "detached" });
  await context.close();
  assert.deepEqual(complaints, []);
});
