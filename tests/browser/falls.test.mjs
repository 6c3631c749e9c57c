// Retracting, amending and disputing claims.

import assert from "node:assert/strict";
import { test } from "node:test";
import { browser, demo } from "./on-demo.mjs";
import { findBarriers } from "./support.mjs";
import { chooseFromMenu, dialog, pickItem, submitDialog } from "./ui.mjs";

const open = (person, id) => demo.open(browser, person, `/i/lock-convoy/${id}`);

test("retracting evidence flags its dependents in a second browser until they are confirmed", async () => {
  // N-10 cites F-27, which cites E-91 and six others.
  const other = await open("demo-coordinator", "N-10");
  const warning = other.page.getByText("Depends on a retracted claim:");
  assert.equal(await warning.count(), 0);
  const { context, page, complaints } = await open("demo-metrics", "E-91");
  await chooseFromMenu(page, "Actions for E-91", "Retract");
  await dialog(page).getByLabel("Reason", { exact: true }).fill("The rate counts each request twice.");
  await pickItem(dialog(page), "E-98");
  await submitDialog(dialog(page), "Retract");
  await page.getByRole("article").getByText("The rate counts each request twice.").waitFor();
  await page.getByRole("link", { name: "F-27" }).first().click();
  await dialog(page, "Finding F-27").getByText("Affects 1 of 7 citations.").waitFor();

  await warning.waitFor();
  await other.page.getByRole("link", { name: "Confirm it still holds" }).click();
  await other.page.getByLabel("Why it still holds").fill("Two other sources agree.");
  await other.page.keyboard.press("Enter");
  await warning.waitFor({ state: "detached" });
  await Promise.all([context.close(), other.context.close()]);
  assert.deepEqual([...complaints, ...other.complaints], []);
});

test("a finding is amended, fixed, disputed and then retracted by keyboard", async () => {
  const { context, page, complaints } = await open("demo-metrics", "F-29");
  await page.getByText("1 source: Metrics").waitFor();
  for (const [action, name, text, submit, choice] of [
    ["Amend", "Finding", "The queue drained at 17:43.", "Amend"],
    ["Add reasoning", "Could not check", "Two brokers were offline.", "Save"],
    ["Link a code or config fix", "Commit", "Release 4.2", "Link fix"],
    ["Verify the fix", "What you checked", "Read the diff.", "Save", "Yes"],
  ]) {
    await chooseFromMenu(page, "Actions for F-29", action);
    await dialog(page).getByRole("textbox", { name }).fill(text);
    if (choice) await dialog(page).getByLabel(choice).check();
    await submitDialog(dialog(page), submit);
    await page.getByRole("main").getByText(text).waitFor();
  }

  await chooseFromMenu(page, "Actions for F-29", "Flag a contradiction");
  await page.getByLabel("What conflicts").fill("The times differ.");
  await pickItem(dialog(page), "E-98");
  await submitDialog(dialog(page), "Flag contradiction");
  await page.locator(".toast").getByRole("link").click();
  await page.getByRole("link", { name: "Explain" }).click();
  await page.getByLabel("Explanation").fill("One is a moving average.");
  await pickItem(dialog(page, "Explain"), "E-107");
  await submitDialog(dialog(page, "Explain"), "Explain");
  await dialog(page, "Contradiction").getByText("See E-107").waitFor();
  await page.keyboard.press("Escape");
  await dialog(page).waitFor({ state: "detached" });

  await page.keyboard.press("r");
  await dialog(page).getByRole("searchbox").waitFor();
  await page.keyboard.type("It was read from the wrong hour.");
  await page.keyboard.press("Tab");
  await page.keyboard.type("E-107");
  for (const key of ["Tab", "Space", "Control+Enter"]) await page.keyboard.press(key);
  await page.locator("main .retraction", { hasText: "It was read from the wrong hour." }).waitFor();
  await context.close();
  assert.deepEqual(complaints, []);
});

test("the dialog lists what rests on a finding, and its retraction tops the note of a second browser", async () => {
  const other = await demo.open(browser, "demo-coordinator", "/i/lock-convoy");
  const { context, page, complaints } = await open("demo-metrics", "F-27");
  await chooseFromMenu(page, "Actions for F-27", "Retract");
  const resting = dialog(page).getByRole("region", { name: "What rests on F-27" });
  await resting.getByText("Status", { exact: true }).waitFor();
  assert.match(await resting.innerText(), /^Root cause.*^Post-mortem/ms);
  assert.deepEqual(await findBarriers(page), []);
  await dialog(page).getByLabel("Reason", { exact: true }).fill("The counter includes retries.");
  await submitDialog(dialog(page), "Retract");

  const newest = other.page.locator(".note-entry").first();
  await newest.getByText("The counter includes retries.").waitFor();
  assert.match(await newest.innerText(), /retracted at.*F-27.*The counter includes retries/s);
  await other.page.locator("#F-27 s").waitFor();
  assert.deepEqual(await findBarriers(other.page), []);
  await Promise.all([context.close(), other.context.close()]);
  assert.deepEqual([...complaints, ...other.complaints], []);
});
