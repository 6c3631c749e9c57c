// Proposing, testing and editing hypotheses.

import assert from "node:assert/strict";
import { test } from "node:test";
import { browser, demo } from "./on-demo.mjs";
import { findBarriers, openPage } from "./support.mjs";
import { chooseFromMenu, dialog, pickItem, submitDialog } from "./ui.mjs";

const path = "/i/lock-convoy/hypotheses";
const row = (page, id) => page.getByRole("article", { name: id, exact: true });

test("a sentence becomes a row in two actions, and its test rules it out in a second browser", async () => {
  const lead = await demo.open(browser, "demo-coordinator", path);
  const field = lead.page.getByRole("textbox", { name: "New hypothesis" });
  await field.fill("The disks are slow.");
  await field.press("Enter");
  await row(lead.page, "H-7").getByRole("link", { name: "What would prove it wrong?" }).click();
  const form = dialog(lead.page, "What would prove it wrong?");
  await form.getByLabel("Wrong if").fill("A broker stalls with idle disks");
  await form.getByLabel("Tested by").selectOption("metrics");
  await submitDialog(form, "Add test");
  await row(lead.page, "H-7").getByRole("group", { name: "Next" }).getByText(/Waiting for .* \(Metrics\), since/).waitFor();
  assert.equal(await field.inputValue(), "");
  assert.deepEqual(await findBarriers(lead.page), []);

  const { context, page, complaints } = await demo.open(browser, "demo-metrics", path);
  await row(page, "H-7").getByRole("link", { name: "Record result" }).click();
  await pickItem(dialog(page), "E-72");
  const verdict = dialog(page).getByLabel("It rules the hypothesis out");
  assert.ok(await verdict.evaluate((field) => field.validity.valueMissing));
  await verdict.check();
  await submitDialog(dialog(page), "Answer");
  await row(lead.page, "H-7").getByRole("group", { name: "Against" }).getByText("Failed a test").waitFor();
  await row(lead.page, "H-7").getByText("Ruled out", { exact: true }).waitFor();
  await Promise.all([context.close(), lead.context.close()]);
  assert.deepEqual(complaints, []);
});

test("a merge gives one row the findings of another, until it is undone on the other's page", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", path);
  const moved = row(page, "H-6").getByRole("group", { name: "For" }).getByText("F-23");
  await chooseFromMenu(row(page, "H-5"), "Actions for H-5", "Merge with another hypothesis");
  await dialog(page).getByRole("radio", { name: /, H-6\)/ }).check();
  assert.deepEqual(await findBarriers(page), []);
  await submitDialog(dialog(page), "Merge");
  await row(page, "H-5").waitFor({ state: "detached" });
  await moved.waitFor();

  const other = await demo.open(browser, "demo-coordinator", "/i/lock-convoy/H-5");
  await other.page.getByRole("main").getByRole("link", { name: "Undo merge" }).click();
  await submitDialog(dialog(other.page), "Undo merge");
  await other.page.getByRole("main").getByText("Open", { exact: true }).waitFor();
  await row(page, "H-5").waitFor();
  await moved.waitFor({ state: "detached" });
  await Promise.all([context.close(), other.context.close()]);
  assert.deepEqual([...complaints, ...other.complaints], []);
});

test("a hypothesis is edited, marked as the root cause and ruled out on its own page", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", "/i/lock-convoy/H-5");
  const main = page.getByRole("main");
  await chooseFromMenu(main, "Actions for H-5", "Edit");
  await dialog(page).getByLabel("Possible cause").fill("Retries double the load.");
  await dialog(page).getByLabel("Short title").fill("Retry <storm>");
  await submitDialog(dialog(page), "Save");
  await main.getByRole("heading", { name: "Retry <storm>" }).last().waitFor();
  await main.locator("s", { hasText: "whole batches are re-sent" }).waitFor();

  await main.getByRole("link", { name: "Mark as root cause" }).click();
  await dialog(page).getByLabel("A root cause together with H-5").check();
  await submitDialog(dialog(page), "Mark as root cause");
  await main.getByText("Root cause", { exact: true }).waitFor();

  await main.getByRole("link", { name: "Rule out" }).click();
  await pickItem(dialog(page), "F-16");
  assert.deepEqual(await findBarriers(page), []);
  await submitDialog(dialog(page), "Rule out");
  await main.getByText("Ruled out", { exact: true }).waitFor();
  await context.close();
  assert.deepEqual(complaints, []);
});

test("a result is disputed, answered again from an earlier finding, and becomes a contributing factor", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", path);
  const hypothesis = row(page, "H-7");
  await chooseFromMenu(hypothesis, /^Actions for the result/, "Dispute the result");
  await dialog(page).getByLabel("Why is the result wrong or weak?").fill("E-72 shows no disks.");
  await submitDialog(dialog(page), "Dispute and reopen");
  await hypothesis.getByRole("link", { name: "Record result" }).click();
  await pickItem(dialog(page), "F-16");
  await dialog(page).getByLabel("It agrees with").check();
  await submitDialog(dialog(page), "Answer");
  await hypothesis.getByText("not a passed test").waitFor();

  await chooseFromMenu(hypothesis, "Actions for H-7", "Mark as contributing factor");
  await dialog(page).getByLabel("How did it contribute?").fill("They slowed the recovery.");
  await submitDialog(dialog(page), "Save");
  await hypothesis.getByText("Contributing factor: They slowed the recovery.").waitFor();
  assert.deepEqual(await findBarriers(page), []);
  await context.close();
  assert.deepEqual(complaints, []);
});

test("a finding in a drawer rules out a typed hypothesis, and is confirmed there", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-metrics", path);
  await page.getByRole("link", { name: "E-55" }).first().click();
  const drawer = dialog(page, "E-55");
  await drawer.getByRole("textbox", { name: "Finding" }).fill("The network was idle.");
  const picked = drawer.getByRole("combobox", { name: "Hypothesis" }).locator(":checked");
  await drawer.getByRole("radio", { name: "supports" }).check();
  await drawer.getByText("not a passed test").waitFor();
  await drawer.getByRole("radio", { name: "rules out" }).check();
  await drawer.getByRole("textbox", { name: "New hypothesis" }).fill("A saturated link");
  assert.equal(await picked.textContent(), "Choose a hypothesis");
  await drawer.getByRole("button", { name: "Record finding" }).click();
  await drawer.getByText(/F-\d+ saved: Rules out “A saturated link”/).waitFor();
  await page.keyboard.press("Escape");
  const ruledOut = page.getByRole("article").filter({ hasText: "A saturated link" });
  assert.match(await ruledOut.innerText(), /Ruled out.*A saturated link.*The network was idle\./s);
  await context.close();
  assert.deepEqual(complaints, []);
});

for (const javaScriptEnabled of [true, false]) {
  test(`the finding form warns of a ruled-out hypothesis ${javaScriptEnabled ? "with" : "without"} JavaScript`, async () => {
    const { context, page } = await openPage(browser, { javaScriptEnabled });
    await demo.enter(context, "demo-metrics");
    await page.goto(`${demo.address}/i/lock-convoy/E-55`);
    const warning = page.getByText("This hypothesis was ruled out.");
    const picker = page.getByRole("combobox", { name: "Hypothesis" });
    await page.getByRole("radio", { name: "supports" }).check();
    assert.equal(await warning.isVisible(), false);
    await picker.selectOption("H-5");
    assert.match(await picker.locator(":checked").textContent(), /^Retry <storm> \(Ruled out, H-5\)/);
    await warning.waitFor();
    await page.getByRole("radio", { name: "rules out" }).check();
    await warning.waitFor({ state: "hidden" });
    await context.close();
  });
}

test("support for a ruled-out hypothesis reaches the coordinator's overview, where it is reopened", async () => {
  const lead = await demo.open(browser, "demo-coordinator", "/i/lock-convoy");
  const { context, page } = await demo.open(browser, "demo-metrics", "/i/lock-convoy/E-55");
  await page.getByRole("textbox", { name: "Finding" }).fill("Every batch is sent twice.");
  await page.getByRole("radio", { name: "supports" }).check();
  await page.getByRole("combobox", { name: "Hypothesis" }).selectOption("H-5");
  await page.getByRole("button", { name: "Record finding" }).click();

  const conflict = lead.page.getByRole("region", { name: "Contradiction about H-5" });
  assert.match(await conflict.innerText(), /was ruled out has support.*Retries double the load.*Every batch is sent twice.*F-16/s);
  assert.deepEqual(await findBarriers(lead.page), []);
  await conflict.getByRole("link", { name: "Reopen H-5" }).click();
  await submitDialog(dialog(lead.page), "Reopen");
  await conflict.waitFor({ state: "hidden" });
  await Promise.all([context.close(), lead.context.close()]);
  assert.deepEqual(lead.complaints, []);
});

test("a bare sentence is accepted by the dialog, and by the table without JavaScript", async () => {
  const lead = await demo.open(browser, "demo-coordinator", "/i/lock-convoy/timeline");
  await lead.page.keyboard.press("h");
  await dialog(lead.page, "New hypothesis").getByLabel("Possible cause").fill("DNS is slow.");
  await submitDialog(dialog(lead.page), "Add hypothesis");

  const { context, page } = await openPage(browser, { javaScriptEnabled: false });
  await demo.enter(context, "demo-metrics");
  await page.goto(`${demo.address}${path}`);
  await page.getByRole("textbox", { name: "New hypothesis" }).fill("A clock drifted.");
  await page.keyboard.press("Enter");
  for (const name of ["A clock drifted.", "DNS is slow."]) await page.getByRole("heading", { name }).waitFor();
  await Promise.all([context.close(), lead.context.close()]);
});
