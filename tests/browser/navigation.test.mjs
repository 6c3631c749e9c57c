// The sidebar, the tabs and the palette of an incident.

import assert from "node:assert/strict";
import { test } from "node:test";
import { openFromPalette, openHypothesesView, openKafkaTab } from "../support/navigation.mjs";
import { hydrated } from "./demo.mjs";
import { browser, demo } from "./on-demo.mjs";
import { findBarriers } from "./support.mjs";
import { chooseFromMenu, dialog } from "./ui.mjs";

const INCIDENT = "/i/lock-convoy";

/** Opens a page of the incident as its coordinator, for the rest of the test. */
async function open(t, path) {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", `${INCIDENT}${path}`);
  t.after(async () => {
    await context.close();
    assert.deepEqual(complaints, []);
  });
  return page;
}

const findHeading = (page, name) => page.getByRole("heading", { level: 1, name });
const findPanel = (page, name) => page.getByRole("region", { name, exact: true });

test("a page can be left after its query string changed", async (t) => {
  const page = await open(t, "/post-mortem");
  await page.getByRole("link", { name: "Customer", exact: true }).click();
  await page.locator("a[aria-current]", { hasText: "Customer" }).waitFor();
  await page.getByRole("link", { name: "Kafka", exact: true }).click();
  await page.locator("a[aria-current]", { hasText: "Leadership" }).waitFor();
  await page.getByRole("link", { name: "Post-mortem", exact: true }).click();
  await page.locator(".sheet").waitFor();
});

test("the sidebar lists the pages, then each stream with the icon of its source", async (t) => {
  const page = await open(t, "/s/metrics");
  const links = page.locator(".sidebar > a.nav-item:not(.nav-search)");
  const pages = await links.and(page.locator(':not([href*="/s/"])')).allInnerTexts();
  assert.deepEqual(pages, ["Overview", "What changed", "Hypotheses", "Timeline", "Kafka", "Post-mortem", "Wall display"]);
  const readIcon = (key) => page.locator(`.sidebar a[href$="/s/${key}"] .icon`).getAttribute("class");
  assert.deepEqual(await Promise.all(["metrics", "broker-logs", "responders"].map(readIcon)), ["icon i-metric", "icon i-lines", "icon i-clip"]);
  await page.locator(".stream-owner", { hasText: "Kafka on-call" }).waitFor();
});

test("Kafka is one page whose tabs keep their addresses", async (t) => {
  const page = await open(t, "/timeline");
  const paths = { Leadership: "leadership", "Request path": "queue-map", "Consumer groups": "consumer-groups" };
  for (const [name, path] of Object.entries(paths)) {
    await openKafkaTab(page, name);
    assert.equal(new URL(page.url()).pathname, `${INCIDENT}/${path}`);
    assert.deepEqual(await page.locator("a[aria-current=page]").allInnerTexts(), ["Kafka", name]);
  }
  assert.deepEqual(await findBarriers(page), []);
});

test("the menu of Hypotheses shows a list in place of the table, and a row leads to its steps", async (t) => {
  const page = await open(t, "/hypotheses");
  await (await openHypothesesView(page, "All retractions")).getByRole("group", { name: "Retractions" }).waitFor();
  assert.deepEqual(await findBarriers(page), []);
  await page.getByRole("link", { name: "Show the table" }).click();
  await page.getByRole("article", { name: "H-4" }).getByRole("group", { name: "Next" }).getByRole("link", { name: "Show the steps" }).click();
  await findPanel(page, "Explanation").locator(".proof").first().waitFor();
  await openHypothesesView(page, "All contradictions");
  await page.getByRole("link", { name: "Playbook checks" }).click();
  await findHeading(page, "Playbook checks").waitFor();
});

test("the address of each former tab of Hypotheses shows what that tab listed", async (t) => {
  const page = await open(t, "/hypotheses?view=ruled-out");
  await findPanel(page, "Ruled out").getByRole("article", { name: "H-1" }).waitFor();
  await findPanel(page, "Ruled out").getByRole("group", { name: "Retractions" }).waitFor();
  const panels = {
    state: "All hypotheses", hunches: "All hypotheses", retractions: "All retractions",
    matrix: "All hypotheses", predictions: "Tests with an expected result", contradictions: "All contradictions",
  };
  for (const [view, name] of Object.entries(panels)) {
    await page.goto(`${demo.address}${INCIDENT}/hypotheses?view=${view}`);
    await hydrated(page);
    await findPanel(page, name).waitFor();
  }
});

test("People has one menu that invites", async (t) => {
  const page = await open(t, "/people");
  assert.equal(await page.getByRole("main").locator("a:visible, summary:visible").filter({ hasText: /invite|create link|add/i }).count(), 1);
  await chooseFromMenu(page, "Invite", "Create invite links");
  await dialog(page, "Invite people").waitFor();
});

test("the palette finds every page and view that has no link in the sidebar", async (t) => {
  const page = await open(t, "/timeline");
  const headings = ["Leadership", "Request path", "Consumer groups", "Thread dumps", "Playbook checks", "Traps", "Calculate"];
  for (const name of headings) {
    await openFromPalette(page, name);
    await findHeading(page, name).waitFor();
  }
  const panels = [
    ["ruled out", "Ruled out"], ["tests with", "Tests with an expected result"],
    ["retractions", "All retractions"], ["contradictions", "All contradictions"],
  ];
  for (const [text, name] of panels) {
    await openFromPalette(page, text);
    await findPanel(page, name).waitFor();
  }
  for (const name of ["Order by time recorded", "Group by stream", "Group by person", "Group by broker", "Order by time occurred"]) {
    await openFromPalette(page, name);
    await page.locator(".view-menu [aria-current]", { hasText: name }).waitFor({ state: "attached" });
  }
});

test("the palette finds every command that moved into a menu", async (t) => {
  const page = await open(t, "/timeline");
  const titles = {
    "longest gaps": "Longest gaps", "edit episodes": "Mark what is unrelated", "test an expected": "Test an expected result",
    "attach to metrics": "Attach to Metrics", "invite": "Invite people", "connect an agent": "Connect an agent", "add a person": "Add a person",
    "new pass": "Start a new pass",
  };
  for (const [text, title] of Object.entries(titles)) {
    await openFromPalette(page, text);
    await dialog(page, title).waitFor();
    await page.keyboard.press("Escape");
    await page.getByRole("dialog").waitFor({ state: "hidden" });
  }
});
