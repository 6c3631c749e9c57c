// Investigates the demo's ticket shop through its traces, logs and commits.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { investigateTicketShop } from "../../tools/pictures/ticket-shop.mjs";
import { Visitor } from "../../tools/pictures/visitor.mjs";
import { hydrated } from "./demo.mjs";
import { browser, demo } from "./on-demo.mjs";
import { openPage } from "./support.mjs";
import { failWithPage } from "./ui.mjs";

test("a visitor gets from the alert to a post-mortem with the true cause and the measured fix", async () => {
  const { page, complaints } = await openPage(browser);
  await page.goto(demo.address);
  await hydrated(page);
  const download = page.waitForEvent("download", { timeout: 0 });
  download.catch(() => {}); // If a step fails, that is the error to report.

  await investigateTicketShop(new Visitor(page, async () => {})).catch((error) => failWithPage(error, page, complaints));

  // The cause is from samples/tickets/TRUTH.md.
  const report = await readFile(await (await download).path(), "utf8");
  assert.match(report, /Root cause[^]*hashes the code once per voucher[^]*ruled out[^]*The catalog release/);
  for (const proof of ["9449386", "pbkdf2Sync", "aborted due to timeout", "POST /v1/vouchers/check", "<svg"]) assert.ok(report.includes(proof), proof);
  assert.match(report, /pricing 3\.5\.1 deployed[^]*Measured: helped/);
  assert.match(report.match(/<section id="timeline"[^]*?<\/section>/)[0], /pricing 3\.5\.0/);
  assert.doesNotMatch(report, /Not confirmed|[Pp]resumed fix|was named as the fix/);
  assert.match(report, /Seating asks pricing/);
  assert.doesNotMatch(await page.getByRole("region", { name: "Open points" }).textContent(), /differ from its evidence/);
  assert.deepEqual(complaints, []);
});
