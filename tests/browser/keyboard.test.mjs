// Shortcuts, focus and the shell's widgets, operated by keyboard.

import assert from "node:assert/strict";
import { afterEach, test } from "node:test";
import { hydrated } from "./demo.mjs";
import { browser, demo } from "./on-demo.mjs";
import { findBarriers } from "./support.mjs";
import { dialog } from "./ui.mjs";

const overview = "/i/lock-convoy";
const { context, page, complaints } = await demo.open(browser, "demo-coordinator", overview);
afterEach(() => assert.deepEqual(complaints.splice(0), []));

const press = (key) => page.keyboard.press(key);
const expectFocus = (selector) => page.locator(`:is(${selector}):focus`).waitFor();

async function visit(path) {
  await page.goto(demo.address + path);
  await hydrated(page);
}

async function closeDialog() {
  await press("Escape");
  await page.locator("dialog").waitFor({ state: "detached" });
}

async function runInPalette(text) {
  await press("Control+k");
  await expectFocus(".palette input");
  await page.keyboard.type(text);
  await press("Enter");
}

test("the first Tab reaches the skip link, and Tab then reaches the note", async () => {
  await press("Tab");
  await expectFocus(".skip-link");
  await press("Enter");
  await expectFocus("#main");
  for (let presses = 0; presses < 100 && !(await page.locator("#note-text:focus").count()); presses += 1) await press("Tab");
  await expectFocus("#note-text");
  await press("Escape");
});

for (const [key, title] of [["q", /question/], ["t", /timeline/], ["h", /hypothesis/], ["a", /action/]]) {
  test(`${key} opens its dialog, and Escape returns the focus`, async () => {
    await page.locator(".nav-search").focus();
    await press(key);
    assert.equal(await dialog(page, title).locator("[name=text]:focus").inputValue(), "");
    assert.deepEqual(await findBarriers(page), []);
    await closeDialog();
    await expectFocus(".nav-search");
  });
}

test("shortcuts are plain letters in a field, and Ctrl-Enter submits it", async () => {
  await press("n");
  await page.keyboard.type("q n t ? f");
  assert.equal(await page.locator("#note-text").inputValue(), "q n t ? f");
  await press("Control+Enter");
  await page.locator(".toast", { hasText: "Note saved" }).waitFor();
  await press("Escape");
});

test("arrow keys move through menus and tabs", async () => {
  await page.locator("[aria-label=Add] summary").press("Enter");
  await press("ArrowDown");
  await expectFocus("[href='?dialog=ask']");
  await press("Escape");
  await expectFocus("[aria-label=Add]:not([open]) summary");
  await page.getByRole("tab", { name: "Running note" }).press("ArrowRight");
  await page.getByRole("tabpanel", { name: "Open questions" }).waitFor();
});

test("an ID previews on focus and opens the drawer", async () => {
  const chip = page.locator("main a.chip[data-item^=F]").first();
  await chip.focus();
  await page.getByRole("tooltip").getByText("Finding").waitFor();
  await press("Enter");
  await dialog(page, await chip.getAttribute("data-item")).waitFor();
  assert.deepEqual(await findBarriers(page), []);
  await closeDialog();
});

test("the palette runs commands and finds pages and IDs", async () => {
  await runInPalette("ask a q");
  await dialog(page, "Ask a question").waitFor();
  await closeDialog();
  await runInPalette("wall display");
  await page.getByRole("link", { name: "Exit wall display" }).press("Enter");
  await page.locator(".sidebar").waitFor();
  await runInPalette("hypotheses");
  await page.getByRole("heading", { name: "Hypotheses", level: 1 }).waitFor();
  await expectFocus("#main");
  await runInPalette("f-1");
  await page.waitForURL("**/F-1");
});

test("i starts a new incident at its title", async () => {
  await visit("/");
  await press("i");
  await expectFocus("[name=title]");
});

test("on a stream, e and f reach the query and the finding", async () => {
  await demo.enter(context, "demo-metrics");
  await visit(`${overview}/s/metrics`);
  await page.locator(".cm-content").waitFor();
  await press("e");
  await expectFocus(".cm-content");
  await press("Escape");
  await press("f");
  await expectFocus("[data-key=f]");
});

test("a row's command is confirmed, and the focus stays on the page", async () => {
  await page.getByRole("tab", { name: "Open questions" }).press("Enter");
  await page.locator("li.question").getByRole("button", { name: "Assign to me" }).first().press("Enter");
  await page.locator(".toast", { hasText: "Done" }).waitFor();
  await expectFocus("main *");
});

test("single-key shortcuts stay off after a reload", async () => {
  await press("?");
  await page.getByLabel("Use single-key shortcuts").uncheck();
  await visit(overview);
  await press("n");
  assert.equal(await page.locator("#note-text:focus").count(), 0);
});
