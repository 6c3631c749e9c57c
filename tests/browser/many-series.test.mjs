// A chart of many series: their names, its outliers, the strip of an episode, and isolating a series in the legend.

import assert from "node:assert/strict";
import { test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { findFaultsInAllLayouts } from "./legibility.mjs";
import { browser, demo } from "./on-demo.mjs";
import { startPrometheusRoom } from "./stub.mjs";
import { findBarriers } from "./support.mjs";
import { chooseFromMenu } from "./ui.mjs";

const PEER = "var(--series-peer)";

const buildSeries = (metric, valueAt) => ({ metric, values: Array.from({ length: 41 }, (_, minute) => [Date.UTC(2026, 8, 10, 13, minute) / 1000, String(valueAt(minute))]) });
const buildPartitions = (count, valueAt) => Array.from({ length: count }, (_, partition) => buildSeries({ topic: "orders", partition: String(partition) }, (minute) => valueAt(partition, minute)));
const noise = (partition, minute) => 100 + ((partition * 7 + minute * 3) % 11);
/** Partition 3 climbs from 13:20, and partition 11 has one spike. */
const lag = (partition, minute) => noise(partition, minute) + (partition === 3 ? 40 * Math.max(0, minute - 20) : 0) + (partition === 11 && minute === 8 ? 400 : 0);
const RESULTS = {
  lag: buildPartitions(12, lag),
  crowd: buildPartitions(60, lag),
  few: buildPartitions(4, lag),
  shared_rise: buildPartitions(12, (partition, minute) => noise(partition, minute) + (minute > 20 ? 900 : 0)),
  spread: buildPartitions(12, (partition) => 100 * partition),
  statuses: [{ code: "200", route: "/cart" }, { code: "500", route: "/pay" }].map((labels) => buildSeries(labels, () => 5)),
  equal_values: ["1", "2"].map((id) => buildSeries({ broker: id, partition: id }, () => 5)),
};

/** Runs on a chart's host. The contrast of its first grey line with the card, by WCAG. */
function measurePeerContrast(host, peer) {
  const luminance = (colour) => {
    const [red, green, blue] = colour.match(/[\d.]+/g).map((part) => (part / 255 <= 0.04045 ? part / 255 / 12.92 : ((part / 255 + 0.055) / 1.055) ** 2.4));
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue + 0.05;
  };
  const both = [getComputedStyle(host.querySelector(`path[stroke="${peer}"]`)).stroke, getComputedStyle(host.closest(".card")).backgroundColor].map(luminance);
  return Math.max(...both) / Math.min(...both);
}

const listLines = (host) => host.locator('path[stroke^="var(--series"]:not([transform])').evaluateAll((paths) => paths.map((path) => path.getAttribute("stroke")));

test("many series", async (t) => {
  const server = await startPrometheusRoom((request, response, body) => {
    const query = new URLSearchParams(body).get("query") ?? new URL(request.url, "http://localhost").searchParams.get("query");
    response.setHeader("content-type", "application/json").end(JSON.stringify({ status: "success", data: { resultType: "matrix", result: RESULTS[query] ?? [] } }));
  });
  t.after(() => server.stop());
  const api = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${server.slug}`);
  for (const query of Object.keys(RESULTS)) await api.call("/queries", { stream: "prometheus", query, from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:40:00Z", step: "60s" });
  const pathOf = (query) => `/i/${server.slug}/E-${Object.keys(RESULTS).indexOf(query) + 1}`;
  const loadSeries = async (query) => (await (await server.ada.get(`${pathOf(query)}/chart.json`)).json()).series;

  await t.test("a number is shown with its label, and the stored name stays", async () => {
    const listNames = async (query) => (await loadSeries(query)).map(({ name, displayName }) => [name, displayName]).sort();
    assert.deepEqual(await listNames("statuses"), [["200, /cart", "code 200, /cart"], ["500, /pay", "code 500, /pay"]]);
    assert.deepEqual(await listNames("equal_values"), [["1", "broker 1, partition 1"], ["2", "broker 2, partition 2"]]);
  });

  await t.test("cards and the table of samples show a number with its label too", async () => {
    const { cards } = await (await server.ada.get(`/rpc/chart-cards?slug=${server.slug}`)).json();
    assert.match(cards[0].detail, /^latest, partition 3,/);
    assert.match(cards[0].html, /data-name="partition 11"/);
    const { page, context } = await server.open(browser, server.ada, pathOf("few"));
    await chooseFromMenu(page, "Chart options for E-3", "Show samples");
    await page.getByRole("columnheader", { name: "partition 3" }).waitFor();
    await context.close();
  });

  await t.test("only series that leave many others are outliers", async () => {
    for (const [query, expected, grey] of [["lag", ["11", "3"], 10], ["crowd", ["11", "3"], 58], ["few", [], 0], ["shared_rise", [], 0], ["spread", [], 0]]) {
      const series = await loadSeries(query);
      assert.deepEqual(series.filter(({ isOutlier }) => isOutlier).map(({ name }) => name).sort(), expected, query);
      assert.equal(series.filter(({ lineStyle }) => lineStyle.color === PEER).length, grey, query);
    }
  });

  const { page, complaints } = await server.open(browser, server.ada, pathOf("lag"));
  const host = page.locator(".chart-host");
  const entry = (partition) => page.locator(".legend").getByRole("button", { name: new RegExp(`^partition ${partition} `) });

  await t.test("outliers are labelled in the plot, and the grey lines can be seen in both themes", async () => {
    await host.getByText("partition 3", { exact: true }).waitFor();
    assert.deepEqual((await host.getByText(/^partition/).allTextContents()).sort(), ["partition 11", "partition 3"]);
    for (const colorScheme of ["dark", "light"]) {
      await page.emulateMedia({ colorScheme });
      assert.ok((await host.evaluate(measurePeerContrast, PEER)) >= 3, colorScheme);
    }
  });

  await t.test("the legend isolates a series by pointer and by keys", async () => {
    await entry(3).click();
    await host.getByText("partition 11").waitFor({ state: "detached" });
    assert.equal((await listLines(host)).length, 1);
    const { hidden_series } = JSON.parse(await page.locator(".chart").getAttribute("data-view"));
    assert.deepEqual(hidden_series.map(Number).sort((one, other) => one - other), [0, 1, 2, 4, 5, 6, 7, 8, 9, 10, 11]);
    assert.deepEqual(await findBarriers(page), []);

    await entry(5).press("Enter");
    await host.getByText("partition 3").waitFor({ state: "detached" });
    assert.deepEqual(await listLines(host), [PEER]);
    for (const key of ["Home", "ArrowDown"]) await host.press(key);
    assert.match(await page.locator(".chart-below [role=status]").innerText(), /13:00:00 UTC, partition 5: 102$/);

    await entry(3).press("Shift+Enter");
    await host.locator("svg").getByText("partition 3").waitFor();
    assert.equal((await listLines(host)).length, 2);
    for (const key of ["Space", "Space"]) await entry(3).press(key);
    await host.locator("svg").getByText("partition 11").waitFor();
    assert.equal((await listLines(host)).length, 12);
  });

  await t.test("no label overlaps another", async () => assert.deepEqual([await findFaultsInAllLayouts(page), complaints], [[], []]));
});

test("an episode is a thin strip, which stays with the marks while any series is isolated", async (t) => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", "/i/lock-convoy/E-109");
  t.after(() => context.close());
  const host = page.locator(".chart-host");
  const strips = host.locator('path[fill="var(--danger)"]');
  await strips.first().waitFor();
  assert.ok((await strips.first().boundingBox()).height <= 5);
  assert.equal(await host.locator('[fill="var(--episode)"]').count(), 0);
  const countMarks = () => Promise.all([strips, host.locator('path:is([stroke="var(--text-muted)"], [stroke="var(--text)"])')].map((marks) => marks.count()));
  const marks = await countMarks();
  assert.ok(marks[1] > 0);
  for (const entry of await page.locator(".chart-below .legend button").all()) {
    await entry.click();
    await page.evaluate(() => new Promise(requestAnimationFrame));
    assert.deepEqual([(await listLines(host)).length, await countMarks()], [1, marks]);
  }
  assert.deepEqual(complaints, []);
});
