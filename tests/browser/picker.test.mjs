// The item picker, while somebody else writes.

import assert from "node:assert/strict";
import { test } from "node:test";
import { browser, demo } from "./on-demo.mjs";
import { openDialog } from "./ui.mjs";

test("a new item moves no row, and a tick stays on its item", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", "/i/lock-convoy/hypotheses");
  const form = await openDialog(page, "rule-out", { item: "H-5" });
  const boxes = form.locator(".picker-options input");
  const listValues = (inputs) => inputs.evaluateAll((all) => all.map(({ value }) => value));
  await boxes.nth(1).check();
  const before = await listValues(boxes);
  const aimedAt = await boxes.nth(2).elementHandle();

  const writer = await demo.open(browser, "demo-metrics", "/i/lock-convoy/E-107");
  await writer.page.locator(".finding-form [name=text]").first().fill("Written during a choice.");
  await writer.page.getByRole("button", { name: "Record finding" }).first().click();
  await form.getByText("Written during a choice.").waitFor();

  assert.deepEqual((await listValues(boxes)).slice(0, before.length), before);
  assert.deepEqual(await listValues(form.locator(".picker-options :checked")), [before[1]]);
  assert.equal(await form.locator("[name=refuted_by]").inputValue(), before[1]);
  await aimedAt.click();
  await form.getByRole("button", { name: `Remove ${before[2]}` }).waitFor();
  assert.deepEqual(await listValues(form.locator(".picker-options :checked")), [before[2]]);
  assert.equal(await form.locator("[name=refuted_by]").inputValue(), before[2]);

  await form.getByRole("searchbox").fill("during a choice");
  await boxes.nth(1).waitFor({ state: "detached" });
  assert.equal(await boxes.isChecked(), false, "a search does not move the tick to another item");
  await Promise.all([context.close(), writer.context.close()]);
  assert.deepEqual(complaints, []);
});
