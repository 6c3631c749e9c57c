// Every page and tab of the demo's Kafka incident has something to show. They are found as a visitor finds them, so a new one is covered.

import assert from "node:assert/strict";
import { test } from "node:test";
import { findClippedText, findGaps } from "./blemishes.mjs";
import { hydrated, readState } from "./demo.mjs";
import { findTextFaults } from "./legibility.mjs";
import { browser, demo } from "./on-demo.mjs";
import { openPage } from "./support.mjs";

const INCIDENT = "/i/lock-convoy";
const COORDINATOR = "demo-coordinator";
const WINDOW = { width: 1440, height: 900 };
/** The story turns on this gauge being broken, so its playbook check must stay undecided. */
const BROKEN_GAUGE = /^undecided: Not enough data Request queue size Always 0/;

// One tab for all pages, because a new profile compiles the application again.
const { context, page, complaints } = await openPage(browser, { viewport: WINDOW });

const loading = new Set();
page.on("request", (request) => request.resourceType() === "fetch" && loading.add(request));
for (const event of ["requestfinished", "requestfailed"]) page.on(event, (request) => loading.delete(request));

/** Waits until the page has drawn the answers to its requests, and sent no further one. */
async function settle() {
  do {
    await Promise.all([...loading].map((request) => request.response().then(() => loading.delete(request))));
    await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
  } while (loading.size > 0);
}

async function open(path) {
  await page.goto(`${demo.address}${path}`);
  await hydrated(page);
  await settle();
}

/** The pages of the incident that these links open. Dialogs, downloads and single items are left out. */
async function listPages(links) {
  const urls = (await links.evaluateAll((all) => all.map((link) => link.href))).map((href) => new URL(href));
  const isPage = ({ pathname, searchParams }) => pathname.startsWith(INCIDENT) && !/\.|\/[A-Z]-\d+$/.test(pathname) && !searchParams.has("dialog");
  return urls.filter(isPage).map(({ pathname, search }) => pathname + search);
}

/** The pages of the sidebar and the palette. The palette lists some only once a word is typed, and every name has a vowel. */
async function discoverPages() {
  await demo.enter(context, COORDINATOR);
  await open(`${INCIDENT}?dialog=palette`);
  const paths = await listPages(page.locator("#sidebar a[href]"));
  const palette = page.getByRole("dialog");
  for (const vowel of "aeiou") {
    await palette.getByRole("searchbox").fill(vowel);
    await palette.locator(`a[href$="&q=${vowel}"]`).waitFor();
    paths.push(...(await listPages(palette.locator("a[href]"))));
  }
  return new Set(paths);
}

async function findFaults() {
  // A log shows each line in one row until the reader asks for more.
  for (const wrap of await page.getByRole("checkbox", { name: "Wrap", exact: true }).all()) await wrap.check();
  const [gaps, clipped, charts] = await Promise.all([findGaps, findClippedText, findTextFaults].map((find) => page.evaluate(find)));
  return [...gaps.filter((gap) => !BROKEN_GAUGE.test(gap)), ...clipped, ...charts.faults, ...complaints.splice(0)];
}

/** Selects each tab of the open page that is not selected at first. */
async function findFaultsInTabs() {
  const faults = [];
  for (const label of await page.getByRole("tab", { selected: false }).allInnerTexts()) {
    // A count follows some labels.
    const name = label.replace(/\s*\d+$/, "").trim();
    const tab = page.getByRole("tab", { name }).first();
    await tab.click();
    await tab.and(page.getByRole("tab", { selected: true })).waitFor();
    await settle();
    // A stream need not have entries of every kind, and a filter of its record then has no count.
    const isEmptyFilter = name === label.trim() && (await tab.evaluate((element) => element.closest("#record") !== null));
    const found = (await findFaults()).filter((fault) => !(isEmptyFilter && fault.startsWith("empty state: ")));
    faults.push(...found.map((fault) => `${name}: ${fault}`));
  }
  return faults;
}

const paths = await discoverPages();
const { streams } = await readState(demo.address, await demo.be(COORDINATOR));
const queried = streams.filter(({ source }) => source);

test("the search finds a page of each kind", () => {
  const expected = ["", "/wall", "/s/broker-logs", "/consumer-groups", "/playbooks", "/hypotheses?view=retractions"];
  assert.deepEqual(expected.filter((path) => !paths.has(INCIDENT + path)), []);
  assert.ok(queried.length > 0);
});

for (const path of paths) {
  test(`${path} and its tabs have content, and no error or clipped text`, async () => {
    await open(path);
    const faults = await findFaults();
    // A path with a query is a view of a page, whose tabs are covered already.
    if (!path.includes("?")) faults.push(...(await findFaultsInTabs()));
    assert.deepEqual(faults, []);
    const linkedTabs = await listPages(page.locator("main nav.tabs a"));
    assert.deepEqual(linkedTabs.filter((tab) => !paths.has(tab.split("?")[0])), []);
  });
}

for (const { key, owner } of queried) {
  test(`so has the stream ${key} for its owner, who can query it`, async () => {
    await demo.enter(context, owner);
    await open(`${INCIDENT}/s/${key}`);
    assert.deepEqual(await findFaults(), []);
  });
}

test("the checks notice an empty state, an error and clipped text", async () => {
  await demo.enter(context, COORDINATOR);
  await open(`${INCIDENT}/people`);
  await page.getByRole("main").evaluate((main) => {
    const add = (properties) => main.appendChild(Object.assign(document.createElement("div"), properties));
    add({ className: "empty", textContent: "Nothing yet" });
    add({ role: "alert", textContent: "It broke" });
    Object.assign(add({ textContent: "Too long for its box" }).style, { width: "40px", overflow: "hidden", whiteSpace: "nowrap" });
  });
  assert.deepEqual(await findFaults(), ["empty state: Nothing yet", "error: It broke", "clipped: Too long for its box"]);
});
