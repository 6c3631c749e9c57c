// Going from one stream to another stays within one route, so the router itself replaces nothing.

import assert from "node:assert/strict";
import { test } from "node:test";
import { browser, demo } from "./on-demo.mjs";

const STREAMS = "/i/lock-convoy/s";

test("a stream that is slow to load neither leaves the previous one in view nor holds up the next", async (t) => {
  const { context, page, complaints } = await demo.open(browser, "demo-broker-logs", `${STREAMS}/broker-logs`);
  t.after(() => context.close());
  const choose = (stream) => page.locator(`#sidebar a[href="${STREAMS}/${stream}"]`).click();
  const heading = (name) => page.getByRole("heading", { name, level: 1 });
  await page.locator(".log-line").first().waitFor();
  const isForMetrics = (url) => url.pathname.startsWith("/rpc/") && url.searchParams.get("stream") === "metrics";
  let release;
  const released = new Promise((resolve) => (release = resolve));
  await page.route(isForMetrics, (route) => released.then(() => route.continue()));

  await choose("metrics");
  await page.waitForURL(`**${STREAMS}/metrics`);
  await heading("Broker logs").waitFor({ state: "detached" });
  await page.getByText("Loading…").waitFor();

  await choose("broker-logs");
  await heading("Broker logs").waitFor();
  await page.locator(".log-line").first().waitFor();

  release();
  await choose("metrics");
  await heading(/metrics/i).waitFor();
  await page.locator("main:focus").waitFor();
  assert.deepEqual(complaints, []);
});
