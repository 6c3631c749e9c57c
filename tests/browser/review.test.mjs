// Review on What changed: how a scan read its source.

import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "./desk.mjs";
import { describeMetricsSource, startMetricsStub } from "../support/metrics-stub.mjs";
import { startRoom } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";

const MARKUP = "<img src=x onerror=alert(1)>";

test("Review lists the guesses as text, and copies an entry", async (t) => {
  const names = [MARKUP, "go_goroutines", "own_total", ...Array.from({ length: 7 }, (_, index) => `made_up_${index}_total`)];
  const source = await startMetricsStub(names.map((name) => ({ __name__: name, job: "mail", instance: "mail-01:9000" })));
  t.after(source.close);
  const server = await startRoom(`${describeMetricsSource(source.address)}[[metric]]\nnames = ["own_total"]\nmeaning = "messages"\n`, "metrics");
  t.after(() => server.stop());
  await server.ada.send("find-changes", { slug: server.slug });
  const path = `/i/${server.slug}/changes`;
  await until("the end of the scan", async () => (await (await server.ada.get(path)).text()).includes("Scanned 1 service, and guessed the meaning of 8 metrics"));
  const browser = await launchBrowser();
  t.after(() => browser.close());
  const { page, context, complaints } = await server.open(browser, server.ada, path);
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);

  await page.getByRole("link", { name: "Review metrics" }).click();
  const dialog = page.getByRole("dialog", { name: "How this source was read" });
  await dialog.getByText("Show 2 more").click();
  assert.deepEqual(await dialog.getByRole("heading", { level: 3 }).allInnerTexts(), ["Guessed", "Services", "Your entries", "Known"]);
  assert.equal(await dialog.locator("img").count(), 0);
  await dialog.getByRole("button", { name: `Copy entry for ${MARKUP}` }).click();
  await page.getByText("Copied").waitFor({ state: "attached" });
  assert.ok((await page.evaluate(() => navigator.clipboard.readText())).startsWith(`[[metric]]\nnames = ["${MARKUP}"]\n`));
  assert.deepEqual(await findBarriers(page), []);
  assert.deepEqual(complaints, []);
});
