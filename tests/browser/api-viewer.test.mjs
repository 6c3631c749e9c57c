// The page that documents the REST API.

import assert from "node:assert/strict";
import { test } from "node:test";
import { findBarriers, launchBrowser, openPage, startServer } from "./support.mjs";

test("the viewer needs no sign-in and no other host", async (context) => {
  const server = await startServer(["serve"]);
  context.after(() => server.stop());
  const browser = await launchBrowser();
  context.after(() => browser.close());
  const { page, complaints } = await openPage(browser);
  await page.goto(`${server.address}/api/v1/docs`);
  const route = page.getByText("run query", { exact: true });
  await route.waitFor();
  assert.deepEqual(await findBarriers(page), []);
  await route.click();
  await page.getByText("Idempotency-Key").waitFor();
  assert.deepEqual(complaints, []);
});
