// The log explorer shows enough lines to read a log on a laptop, and says where each comes from.

import assert from "node:assert/strict";
import { test } from "node:test";
import { browser, demo } from "./on-demo.mjs";
import { findBarriers } from "./support.mjs";

const MIN_LINES = 15;

/** Runs on the table's rows. The service or host of each row that is wholly in view, with nothing over it. */
function listOriginsInView(rows) {
  const isInView = (row) => {
    const { left, top, bottom } = row.getBoundingClientRect();
    return [top + 1, bottom - 1].every((y) => row.contains(document.elementFromPoint(left + 100, y)));
  };
  return rows.filter(isInView).map((row) => row.querySelector(".log-service").innerText.trim());
}

for (const [who, person] of [["a reader", "demo-coordinator"], ["the stream's owner", "demo-broker-logs"]]) {
  test(`at 1440×900, ${who} sees ${MIN_LINES} lines with their host or service, and the field for a finding`, async (t) => {
    const path = "/i/lock-convoy/s/broker-logs";
    const { context, page, complaints } = await demo.open(browser, person, path, { viewport: { width: 1440, height: 900 } });
    t.after(() => context.close());
    await page.locator(".log-line").first().waitFor();
    const origins = await page.locator(".log-line").evaluateAll(listOriginsInView);
    assert.ok(origins.length >= MIN_LINES, `${origins.length} lines`);
    assert.deepEqual(origins.filter((origin) => !origin), []);
    const field = await page.getByPlaceholder("What does this result show?").boundingBox();
    assert.ok(field.y + field.height <= 900, `the field ends at ${field.y + field.height}`);
    assert.deepEqual([await findBarriers(page), complaints], [[], []]);
  });
}
