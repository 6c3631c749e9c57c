// Client-side navigation between the pages of an incident.

import assert from "node:assert/strict";
import { test } from "node:test";
import { startDemo } from "./demo.mjs";
import { launchBrowser } from "./support.mjs";

test("a page can be left after its query string changed", async (t) => {
  const [demo, browser] = await Promise.all([startDemo(), launchBrowser()]);
  t.after(() => Promise.all([browser.close(), demo.stop()]));
  const { page, complaints } = await demo.open(browser, "demo-coordinator", "/i/lock-convoy/post-mortem");
  await page.getByRole("link", { name: "Customer", exact: true }).click();
  await page.locator("a[aria-current]", { hasText: "Customer" }).waitFor();
  await page.getByRole("link", { name: "Leadership", exact: true }).click();
  await page.locator("a[aria-current]", { hasText: "Leadership" }).waitFor();
  await page.getByRole("link", { name: "Post-mortem", exact: true }).click();
  await page.locator(".sheet").waitFor();
  assert.deepEqual(complaints, []);
});
