// The What changed page on a made-up system of 40 services, through a real Prometheus.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { hydrated } from "./demo.mjs";
import { serveSamples } from "./prometheus.mjs";
import { describeMetrics, METRICS } from "./recordings.mjs";
import { startRoom } from "./stub.mjs";
import { findBarriers, launchBrowser, openPage } from "./support.mjs";
import { failWithPage } from "./ui.mjs";

/** That of the server's incident, in seconds. */
const ONSET = Date.parse("2026-09-10T13:00:00Z") / 1000;
const STEP = 30;
const LONG_NAME = "customer-loyalty-points-reconciliation-and-settlement-worker";
const LEAVES = Array.from({ length: 35 }, (_, index) => `leaf-${index + 10}`);

/** Each call with the share that fails after the onset. `web` branches, `cart` is in a cycle, and `search` calls 20 services. */
const CALLS = [
  ["edge", "web", 0.5],
  ["web", "cart", 0.5],
  ["web", "search", 0.5],
  ["cart", LONG_NAME, 0.5],
  [LONG_NAME, "cart", 0],
  ...LEAVES.map((leaf, index) => [index < 20 ? "search" : "leaf-29", leaf, 0]),
];
/** Each service with the share of its requests that fails. */
const SERVED = [...["edge", "web", "cart", "search", LONG_NAME].map((name) => [name, 0.5]), ...LEAVES.map((leaf) => [leaf, 0])];

/** They take 90 ms from twelve minutes before the onset, which is too little for a lead. */
const SLOWER = ["leaf-30", "leaf-31", "leaf-32"];

/** Ten requests a second, of 50 ms each, from half an hour before the onset to ten minutes after it. */
function writeRequests(metric, labels, failing, isSlower = false) {
  const lines = [];
  for (const status of [200, 500]) {
    for (const [suffix, unit] of [["count", 1], ["sum", 0.05]]) {
      for (let secs = -1800; secs <= 600; secs += STEP) {
        const failed = 10 * failing * Math.max(secs, 0);
        const count = status === 500 ? failed : 10 * (secs + 1800) - failed;
        const delay = isSlower && suffix === "sum" && status === 200 ? 10 * 0.04 * Math.max(secs + 720, 0) : 0;
        lines.push(`${metric}_${suffix}{${labels},http_response_status_code="${status}"} ${count * unit + delay} ${ONSET + secs}`);
      }
    }
  }
  return lines;
}

let prometheus, server, browser, page, complaints;

before(async () => {
  const served = SERVED.flatMap(([name, share]) => writeRequests("http_server_request_duration_seconds", `job="${name}"`, share, SLOWER.includes(name)));
  const called = CALLS.flatMap(([from, to, share]) => writeRequests("http_client_request_duration_seconds", `job="${from}",server_address="${to}"`, share));
  [prometheus, browser] = await Promise.all([serveSamples([...served, ...called, "# EOF\n"].join("\n")), launchBrowser()]);
  server = await startRoom(describeMetrics(prometheus), METRICS);
  // With a known onset, the page compares by itself.
  ({ page, complaints } = await server.open(browser, server.ada, `/i/${server.slug}/changes`));
  await findRows().first().getByRole("link", { name: "Record finding", includeHidden: true }).waitFor({ state: "attached", timeout: 120_000 });
});
after(() => Promise.all([browser?.close(), server?.stop(), prometheus?.stop()]));

const step = (name, run) => test(name, () => run().catch((error) => failWithPage(error, page, complaints)));
const findTable = (scope = page) => scope.getByRole("table", { name: "Compared with the baseline" });
const findRows = (scope = page) => findTable(scope).getByRole("row").filter({ has: scope.locator("a.fact") });
const findFailing = (name) => findRows().filter({ hasText: name }).filter({ hasText: "50%" }).first();

step("the table starts with what failed, and no service is singled out", async () => {
  assert.equal(SERVED.length, 40);
  const rows = await findRows().allInnerTexts();
  assert.equal(rows.length, 10);
  assert.deepEqual(rows.slice(0, 5).filter((text) => !text.includes("50%")), []);
  assert.doesNotMatch(await page.getByRole("main").innerText(), /stands out/);
});

step("all rows unfold by keyboard, and fit a laptop and a phone", async () => {
  await findTable().getByRole("link", { name: /^Show all \d+$/ }).press("Enter");
  for (const [name] of SERVED.filter(([, share]) => share > 0)) await findFailing(name).waitFor();
  for (const width of [390, 1440]) {
    await page.setViewportSize({ width, height: 900 });
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${width} px`);
    assert.deepEqual(await findBarriers(page), []);
  }
});

step("dragging on a small chart sets the baseline", async () => {
  const chart = page.getByRole("list", { name: "Metrics that moved" }).getByRole("img").first();
  await chart.scrollIntoViewIfNeeded();
  const { x, y, width } = await chart.boundingBox();
  const picker = page.locator(".baseline-picker > summary");
  const [, start, end] = (await picker.innerText()).match(/([\d:]{8})–([\d:]{8})/);
  await page.mouse.move(x + 0.1 * width, y + 10);
  await page.mouse.down();
  await page.mouse.move(x + 0.3 * width, y + 10, { steps: 3 });
  await page.mouse.up();
  await picker.filter({ hasNotText: start }).waitFor();
  const [, from, to] = (await picker.innerText()).match(/([\d:]{8})–([\d:]{8})/);
  assert.ok(start < from && from < to && to < end, `${from}–${to}`);
});

step("a finding is prefilled with the row's plain sentence", async () => {
  await findRows().first().locator("summary").click();
  await findRows().first().getByRole("link", { name: "Record finding" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "Record finding" }).click();
  await page.getByText("F-1 saved").waitFor();
  const { state } = await (await server.ada.get(`/i/${server.slug}/state`)).json();
  assert.match(state.findings["F-1"].text, /^[^`]*50% [^`]* fail[^`]*\(E-\d+:\d+\)[^`]*$/);
});

step("a dismissed row is struck out until that is undone", async () => {
  const row = findRows().nth(1);
  await row.locator("summary").click();
  await row.getByRole("button", { name: "Dismiss for everyone" }).click();
  await row.and(page.locator(".dismissed")).waitFor();
  await row.getByRole("button", { name: "Undo dismissal" }).first().click();
  await row.and(page.locator(":not(.dismissed)")).waitFor();
  assert.deepEqual(complaints, []);
});

step("without JavaScript, all rows unfold", async () => {
  const plain = await openPage(browser, { javaScriptEnabled: false });
  await server.enter(plain.context, server.ada);
  await plain.page.goto(`${server.address}/i/${server.slug}/changes`);
  await findTable(plain.page).getByRole("link", { name: /^Show all/ }).click();
  await findRows(plain.page).nth(10).waitFor();
  await plain.context.close();
});

step("the name of a metric opens its query", async () => {
  await findFailing("web").getByRole("link").first().click();
  await page.getByRole("article").getByText("_request_duration_seconds_count").first().waitFor({ state: "attached" });
});

step("before the fault nothing stands out, and no service is a lead", async () => {
  const windows = { window: "custom", from: "2026-09-10T12:48:00Z", to: "2026-09-10T12:58:00Z" };
  await server.ada.send("find-changes", { slug: server.slug, ...windows });
  await page.goto(`${server.address}/i/${server.slug}/changes`);
  await hydrated(page);
  await page.getByRole("heading", { name: /^Nothing stands out/ }).waitFor({ timeout: 120_000 });
  const rows = await findRows().allInnerTexts();
  assert.deepEqual(rows.filter((text) => !text.includes("within noise")), []);
  assert.deepEqual([...new Set(rows.map((text) => text.match(/leaf-\d+/)[0]))].toSorted(), SLOWER);
  assert.deepEqual(await findBarriers(page), []);
});
