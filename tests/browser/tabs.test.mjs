// Many tabs of one browser, which has six connections to a host for all of them.

import assert from "node:assert/strict";
import { test } from "node:test";
import { hydrated } from "./demo.mjs";
import { browser, demo } from "./on-demo.mjs";
import { openPage } from "./support.mjs";

/** Opens the war room in six tabs in the background, then one in front, and follows a link there. */
async function openSeven(permissions) {
  const { context, page, complaints } = await openPage(browser, { permissions });
  await demo.enter(context, "demo-coordinator");
  const behind = [];
  for (let number = 0; number < 6; number += 1) {
    const tab = await context.newPage();
    // A browser under test calls every tab visible.
    await tab.addInitScript(() => Object.defineProperty(document, "visibilityState", { get: () => (window.isShown ? "visible" : "hidden") }));
    await tab.goto(`${demo.address}/i/lock-convoy`);
    await hydrated(tab);
    behind.push(tab);
  }
  await page.goto(`${demo.address}/i/lock-convoy`);
  await hydrated(page);
  await page.getByRole("link", { name: "Kafka", exact: true }).click();
  await page.getByRole("heading", { name: "Leadership", level: 1 }).waitFor();
  return { context, page, behind, complaints };
}

test("tabs that were opened in the background leave the connections to the one in front, and catch up when they are shown", async () => {
  const { context, page, behind: [tab], complaints } = await openSeven([]);
  await page.getByRole("link", { name: "Overview", exact: true }).click();
  await page.getByRole("textbox", { name: "New note" }).fill("Written while the others were hidden.");
  await page.getByRole("button", { name: "Post" }).click();
  await page.getByText("Written while the others were hidden.").first().waitFor();
  await tab.evaluate(() => {
    window.isShown = true;
    document.dispatchEvent(new Event("visibilitychange", { bubbles: true }));
  });
  await tab.getByText("Written while the others were hidden.").first().waitFor();
  await context.close();
  assert.deepEqual(complaints, []);
});

test("of the hidden tabs that may notify, one listens for all, and the next one when it goes", async () => {
  const { context, behind } = await openSeven(["notifications"]);
  const last = behind.at(-1);
  const wait = (others) =>
    last.waitForFunction(async (others) => {
      const { held, pending } = await navigator.locks.query();
      return held.length === 1 && pending.length === others;
    }, others);
  await wait(5);
  await behind[0].close();
  await wait(4);
  await context.close();
});
