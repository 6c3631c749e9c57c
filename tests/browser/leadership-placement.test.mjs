// The Leadership page on the recording kafka-placement. Its README gives the numbers: at 17:57:39 six leaders of parcel-scans move to
// events-broker-2, which then leads 9 of that topic's 12 partitions and 15 of the cluster's 36.

import assert from "node:assert/strict";
import { test } from "node:test";
import { openPlacement } from "../support/placement.mjs";
import { hydrated } from "./demo.mjs";
import { choosePartitions, findTable, readCounts, readRows } from "./leadership.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";

const BUSIEST = "events-broker-2";

test("the page shows which partitions a broker leads, live and from stored evidence", async (context) => {
  const browser = await launchBrowser();
  context.after(() => browser.close());
  const { server, slug, resolve } = await openPlacement(context);
  const path = `/i/${slug}/leadership`;
  const { page, complaints } = await server.open(browser, server.ada, path);
  const card = page.getByRole("region", { name: "Partitions led" });
  const list = page.getByLabel("Partitions of", { exact: true });
  const seeHeadline = (name) => card.getByRole("heading", { name }).waitFor();
  const readUrl = () => Object.fromEntries(new URL(page.url()).searchParams);
  const countEvidence = async () => Object.keys((await (await server.ada.get(`/i/${slug}/state`)).json()).state.evidence).length;

  await context.test("it opens on the alert's group, and lists the six partitions that moved", async () => {
    await seeHeadline(`${BUSIEST} leads 9 of the 12 partitions of the group eta-calculator`);
    assert.equal(await list.locator(":checked").textContent(), "the group eta-calculator");
    await findTable(page).getByRole("link", { name: "4 more" }).press("Enter");
    await findTable(page).locator("tbody").first().locator("tr").nth(9).waitFor();
    const [sums, ...partitions] = await readRows(page, "tbody:first-of-type tr");
    assert.deepEqual([sums.Leader, sums.Partition, readUrl()], [BUSIEST, "9 partitions", { leader: "2" }]);
    assert.match(sums.Moved, /^6 came by 17:5[78]/);
    assert.equal(partitions.filter(({ Moved }) => Moved.startsWith("from events-broker-")).length, 6);
    assert.deepEqual(await findBarriers(page), []);
  });

  await context.test("a leader's row opens by keyboard", async () => {
    const button = findTable(page).getByRole("button", { name: "events-broker-0" });
    await button.press("Enter");
    await findTable(page).getByRole("button", { name: "events-broker-0", expanded: true }).waitFor();
    assert.equal(await findTable(page).locator("tbody", { hasText: /^\s*events-broker-0/ }).locator("tr").count(), 2);
  });

  await context.test("the live table is a CSV file", async () => {
    const file = await (await server.ada.get(await findTable(page).getByRole("link", { name: "CSV" }).getAttribute("href"))).text();
    assert.equal(file.split("\n").filter((line) => line.includes("parcel-scans")).length, 12);
    assert.match(file, /eta-calculator/);
  });

  await context.test("the measure, the time and the choice survive each other's changes", async () => {
    await card.getByRole("group", { name: "The arrow keys show another time" }).press("Home");
    await findTable(page).getByText("3 partitions").nth(3).waitFor();
    const { minute } = readUrl();
    await card.getByRole("link", { name: "Writes" }).click();
    await seeHeadline(/written to the partitions of the group eta-calculator|writes of the group eta-calculator/);
    await choosePartitions(page, "the whole cluster");
    await seeHeadline("of the whole cluster");
    assert.deepEqual(readUrl(), { minute, sum: "writes", topics: "*" });
    await findTable(page).getByRole("link", { name: "Back to now" }).click();
    await findTable(page).getByText("15 partitions").waitFor();
    assert.deepEqual(readUrl(), { sum: "writes", topics: "*" });
  });

  await context.test("an arrow key in the list waits for Enter", async () => {
    await page.goto(`${server.address}${path}`);
    await hydrated(page);
    await list.press("ArrowDown");
    await card.getByRole("button", { name: "Show" }).waitFor();
    assert.deepEqual(readUrl(), {});
    await list.press("Enter");
    await seeHeadline("of the topic parcel-scans");
    assert.ok(await list.evaluate((element) => element === document.activeElement));
  });

  await context.test("a URL stores no query, and a choice stores what it lacks", async () => {
    await resolve();
    await page.goto(`${server.address}${path}`);
    await hydrated(page);
    await choosePartitions(page, "other topics…");
    const other = await page.locator("#partition-names option:not([value=parcel-scans])").first().getAttribute("value");
    const before = await countEvidence();
    await page.goto(`${server.address}${path}?topics=/parcel.*|${other}/`);
    await card.getByRole("button", { name: "Fetch the partitions" }).waitFor();
    assert.deepEqual([await readCounts(page), await countEvidence()], [{}, before]);

    await choosePartitions(page, "other topics…");
    await card.getByRole("combobox", { name: "Topics" }).fill(other);
    await page.keyboard.press("Enter");
    await page.waitForURL(/of=E-/);
    await seeHeadline(`of the topic ${other}`);
    assert.ok((await readRows(page)).some(({ Partition }) => Partition.startsWith(`${other}-`)));
  });

  await context.test("it fits a phone", async () => {
    await page.setViewportSize({ width: 390, height: 800 });
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
    assert.deepEqual([await findBarriers(page), complaints], [[], []]);
  });
});
