// A refusal appears beneath the field that it concerns, and in view.

import assert from "node:assert/strict";
import { test } from "node:test";
import { browser, demo } from "./on-demo.mjs";
import { findBarriers } from "./support.mjs";
import { dialog } from "./ui.mjs";

/** The height of a label, a hint and the gaps around them. */
const MAX_GAP_PX = 48;

/** Waits until the error is the field's description, and checks that both can be seen together. */
async function expectBeneath(page, field, text) {
  const error = page.getByRole("alert").filter({ hasText: text });
  await field.and(page.locator("[aria-describedby^=error]")).waitFor();
  assert.equal((await field.getAttribute("aria-describedby")).split(" ")[0], await error.getAttribute("id"));
  const [above, below] = [await field.boundingBox(), await error.boundingBox()];
  const gap = below.y - above.y - above.height;
  assert.ok(gap >= 0 && gap <= MAX_GAP_PX, `${gap} px apart`);
  assert.ok(above.y >= 0 && below.y + below.height <= page.viewportSize().height, "both are in view");
}

test("a finding's refusal is beneath its sentence each time, and leaves with the next success", async () => {
  const { context, page } = await demo.open(browser, "demo-metrics", "/i/lock-convoy/E-55");
  await page.setViewportSize({ width: 1280, height: 500 });
  const sentence = page.getByRole("textbox", { name: "Finding", exact: true });
  for (const missing of ["E-9998", "E-9999"]) {
    await sentence.fill(`The network was idle, as ${missing} shows.`);
    await sentence.press("Enter");
    await page.getByRole("alert").filter({ hasText: missing }).waitFor();
    await expectBeneath(page, sentence, missing);
  }
  await sentence.fill("The network was idle.");
  await sentence.press("Enter");
  await page.getByText(/F-\d+ saved/).waitFor();
  assert.equal(await page.locator(".form-error, [aria-describedby^=error]").count(), 0);
  await context.close();
});

test("a dialog's refusal is beneath the field that it quotes", async () => {
  const { context, page } = await demo.open(browser, "demo-coordinator", "/i/lock-convoy");
  await page.keyboard.press("t");
  const [text, time] = ["text", "at"].map((name) => dialog(page).locator(`[name=${name}]`));
  await text.fill("The disks are looked at.");
  await time.fill("13:99");
  await text.press("Control+Enter");
  await expectBeneath(page, time, "13:99");
  assert.deepEqual(await findBarriers(page), []);
  await context.close();
});

test("an error that concerns no field is scrolled into view", async () => {
  const { context, page } = await demo.open(browser, "demo-metrics", "/i/lock-convoy/E-55");
  await page.setViewportSize({ width: 1280, height: 400 });
  const sentence = page.getByRole("textbox", { name: "Finding", exact: true });
  await sentence.fill("The network was idle.");
  await context.setOffline(true);
  await sentence.evaluate((field) => field.scrollIntoView({ block: "end" }));
  await page.keyboard.press("Enter");
  await page.waitForFunction(() => document.querySelector(".form-error")?.getBoundingClientRect().bottom <= innerHeight);
  await context.close();
});
