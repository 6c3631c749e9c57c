// Two people write, review and publish a post-mortem in place. Each test builds on the report of those before it.

import assert from "node:assert/strict";
import { after, afterEach, test } from "node:test";
import { loadDraft } from "../support/report.mjs";
import { sample, startPrometheusRoom } from "./stub.mjs";
import { findBarriers, launchBrowser, openPage } from "./support.mjs";
import { chooseFromMenu, dialog, submitDialog } from "./ui.mjs";

const browser = await launchBrowser();
const server = await startPrometheusRoom(async (request, response) => {
  const name = request.url.includes("buildinfo") ? "buildinfo" : "range";
  response.writeHead(200, { "content-type": "application/json" }).end(await sample(`prometheus3/${name}.json`));
});
after(() => Promise.all([browser.close(), server.stop()]));
const { slug } = server;
const path = `/i/${slug}/post-mortem`;
const send = (endpoint, fields, sender = server.ada) => sender.send(endpoint, { slug, ...fields });

await server.ada.run(slug, { stream: "prometheus", language: "promql", text: "up", from: "2026-09-10 13:00", to: "2026-09-10 13:10", step: "60" });
for (const text of ["The queue was empty.", "The disks were idle."]) await send("record-finding-with-meaning", { stream: "prometheus", text, evidence: "E-1" });
await send("add-moment", { at: "2026-09-10 13:05", precision: "minute", text: "A dump was taken", evidence: "E-1" });
await send("write-impact", { text: "Orders were late." });
const sessions = [await server.open(browser, server.ada, path), await server.open(browser, server.ben, path)];
const [ada, ben] = sessions.map(({ page }) => page);
for (const page of [ada, ben]) await page.locator(".draft.is-ready").waitFor();
// Chromium logs the status of a refused save.
afterEach(() => assert.deepEqual(sessions.flatMap(({ complaints }) => complaints.splice(0)).filter((line) => !line.includes("422")), []));

const section = (page, name) => page.getByRole("article").getByRole("group", { name, exact: true }).and(page.locator(".draft-section"));
const link = (scope, name) => scope.getByRole("link", { name, exact: true });
const button = (scope, name) => scope.getByRole("button", { name, exact: true });
const textField = (page) => page.getByRole("textbox", { name: "Text", exact: true });
const waitForFocus = (control) => control.and(control.page().locator(":focus")).waitFor();
const waitUntilGone = (control) => control.waitFor({ state: "hidden" });
const exportReport = async (query = "") => (await server.ada.get(`${path}.md?appendices=&${query}`)).text();

async function readSection(key) {
  const { sections } = await loadDraft(server.ada, slug);
  return sections.find((found) => found.key === key);
}

async function startWriting(page, name, text) {
  await link(page, `Edit ${name}`).press("Enter");
  await waitForFocus(textField(page));
  await textField(page).fill(text);
}

async function save(page) {
  await page.keyboard.press("Control+Enter");
  await waitUntilGone(page.locator(".draft-form"));
}

test("a click opens the text that is shown, and saving it unchanged leaves it to the record", async () => {
  await section(ada, "Impact").getByText("Orders were late.").click();
  await waitForFocus(textField(ada));
  assert.equal(await textField(ada).inputValue(), "Orders were late.");
  await save(ada);
  await waitForFocus(link(ada, "Edit Impact"));
  assert.equal((await readSection("impact")).is_written, false);
});

test("the keyboard cites a finding and places a chart", async () => {
  await startWriting(ada, "How this normally works", "Nothing was waiting #F-1");
  await button(ada, "Show as figure: F-1").waitFor();
  await ada.keyboard.press("Enter");
  await ada.keyboard.insertText(". #E-1");
  await button(ada, "Show as figure: E-1").waitFor();
  for (const key of ["ArrowDown", "ArrowDown", "Enter"]) await ada.keyboard.press(key);
  await save(ada);
  assert.equal((await readSection("background")).source, "Nothing was waiting (F-1).\n\n![](E-1)");
  await link(section(ben, "How this normally works"), "Change figure of E-1").waitFor();
});

test("a finding that the report has lost is found, and inserted into the section last edited", async () => {
  await chooseFromMenu(ada, "Actions for What is known", "Remove section");
  await button(ada, "Insert F-2").waitFor();
  await ada.getByRole("searchbox").fill("network");
  await waitUntilGone(button(ada, "Insert F-2"));
  await ada.getByRole("searchbox").fill("idle disks");
  await button(ada, "Insert F-2").click();
  await section(ada, "How this normally works").locator("textarea:focus").waitFor();
  await ada.waitForFunction(() => document.querySelector("textarea").value.includes("F-2"));
  await save(ada);
  assert.match((await readSection("background")).source, /\(E-1\)\n\nThe disks were idle \(F-2\)\.$/);
});

test("a colleague's changes leave an open form alone, and both texts of one section are kept", async () => {
  await startWriting(ben, "Summary", "By Ben");
  await chooseFromMenu(ada, "Actions for Summary", "Move down");
  await ada.locator("#draft-impact ~ #draft-summary").waitFor();
  await startWriting(ada, "Summary", "By Ada.");
  await save(ada);
  await section(ben, "Summary").locator(".notice.warning").waitFor();
  await ben.keyboard.type(".");
  await save(ben);
  const { source, suggestions } = await readSection("summary");
  assert.deepEqual([source, ...suggestions.map(({ text }) => text)], ["By Ada.", "By Ben."]);

  await link(section(ada, "Summary"), "Edit").click();
  await waitForFocus(textField(ada));
  await textField(ada).fill("By both.");
  await save(ada);
  await button(section(ada, "Summary"), "Dismiss").click();
  await waitUntilGone(button(ada, "Put back"));
  assert.match(await exportReport(), /Orders were late\.[^]*By both\./);
});

test("a section says who last wrote it, and who has it open until they close its form", async () => {
  await section(ben, "Summary").getByText("Last written by Ada").waitFor();
  await link(ada, "Edit Summary").press("Enter");
  const presence = "Ada has “Summary” open.";
  for (const place of [section(ben, "Summary"), ben.getByRole("region", { name: "Outline" })]) await place.getByText(presence).waitFor();
  await button(ada, "Cancel").click();
  await waitUntilGone(section(ben, "Summary").getByText(presence));
});

test("a refused save keeps the text and names the limit", async () => {
  const tooLong = "word ".repeat(4001);
  await startWriting(ada, "Impact", tooLong);
  await button(ada, "Done").click();
  assert.match(await section(ada, "Impact").getByRole("alert").innerText(), /20,?000/);
  assert.equal(await textField(ada).inputValue(), tooLong);
  await textField(ada).fill("Some orders were late.");
  await save(ada);
});

test("a change of the record is shown beside typed text, which can be kept or restored", async () => {
  await send("write-impact", { text: "Every order was lost." });
  await section(ada, "Impact").getByText("Every order was lost.").waitFor();
  await button(ada, "Keep my text").click();
  await waitUntilGone(button(ada, "Keep my text"));
  assert.match(await exportReport(), /Some orders were late/);
  await chooseFromMenu(ada, "Actions for Impact", "Restore the generated text");
  await submitDialog(dialog(ada), "Restore");
  assert.match(await exportReport(), /Every order was lost/);
});

test("a row is left out and brought back", async () => {
  const row = ada.getByRole("row", { name: /A dump was taken/ });
  await row.getByRole("button", { name: "Leave out" }).click();
  await waitUntilGone(row);
  assert.doesNotMatch(await exportReport(), /## Timeline[^]*A dump was taken/);
  await ada.getByText("Choose rows").click();
  await ada.getByRole("button", { name: "Add: A dump was taken" }).click();
  await row.waitFor();
});

test("the title, a heading and an audience are changed", async () => {
  await ada.locator(".sheet-title").click();
  await waitForFocus(ada.getByRole("textbox", { name: "Title" }));
  await ada.keyboard.insertText("A lock stalled the orders");
  await save(ada);
  await chooseFromMenu(ada, "Actions for How this normally works", "Rename");
  await waitForFocus(ada.getByRole("textbox", { name: "Heading" }));
  await ada.keyboard.insertText("Background");
  await save(ada);
  await chooseFromMenu(ada, "Actions for Background", "Show to management");
  await section(ada, "Background").getByText("Hide from management").waitFor({ state: "attached" });
  assert.match(await exportReport("profile=management"), /^# .*A lock stalled the orders[^]*## Background/);
});

test("a reviewer makes a remark, comments and approves, and the author sees each state", async () => {
  await link(ada, "Ask for review").click();
  await submitDialog(dialog(ada), "Ask");
  await ada.getByText("Waiting for a review by Ben.").waitFor();
  // The request does not cover a later instruction.
  await send("write-paragraph", { text: "@Ben please leave the impact alone." });
  await ben.getByRole("region", { name: "For you" }).getByText("please leave the impact alone.").waitFor();
  await chooseFromMenu(ben, "Actions for Summary", "Suggest a change");
  await ben.getByRole("textbox", { name: "Remark" }).fill("Say why.");
  await save(ben);
  const [suggestion] = (await readSection("summary")).suggestions;
  assert.deepEqual([suggestion.text, suggestion.remark], ["", "Say why."]);
  await link(ben, "Comment").click();
  await dialog(ben).getByRole("textbox", { name: "Comment" }).fill("The <b>impact</b> is vague.");
  await submitDialog(dialog(ben), "Send");
  await ada.getByRole("main").getByText(/Ben commented on the report.*The <b>impact<\/b> is vague\./).waitFor();
  await button(ben, "Approve").click();
  await ada.locator(".notice.success").getByText("Ben approved the report").waitFor();
  await waitUntilGone(button(ben, "Approve"));
});

test("a suggested draft is accepted and published in three actions", async () => {
  await send("suggest-for-report", { section: "obstacles", text: "No metric showed the lock." }, server.ben);
  for (const heading of ["Luck", "Lessons"]) await send("suggest-for-report", { heading, text: "There was little." }, server.ben);
  await section(ada, "Lessons").waitFor();
  await button(ada, "Accept all").click();
  await waitUntilGone(button(ada, "Accept all"));
  await link(ada, "Publish").click();
  await submitDialog(dialog(ada), "Publish");
  const published = await (await server.ada.get(`${path}.md?version=1`)).text();
  assert.match(published, /No metric showed the lock[^]*## Luck[^]*## Lessons/);
  assert.doesNotMatch(published, /Say why|open points/i);
});

test("a later retraction marks the version", async () => {
  await ada.locator(".page-header .badge.success").waitFor();
  await send("retract-and-rule-out", { claim: "F-1", killed_by: "E-1", why: "That gauge is always zero." });
  await link(ada.getByRole("region", { name: "Versions" }), "F-1").waitFor();
  await ada.locator(".page-header .badge.warning").waitFor();
});

test("a sheet with a form, a flag and a suggestion has no barriers in either theme", async () => {
  await send("suggest-for-report", { section: "impact", text: "Unaccepted words." }, server.ben);
  await button(ada, "Accept").waitFor();
  await startWriting(ada, "Summary", "Unsaved words.");
  for (const [colorScheme, width] of [["dark", 390], ["light", 1440]]) {
    await ada.emulateMedia({ colorScheme });
    await ada.setViewportSize({ width, height: 900 });
    assert.deepEqual(await findBarriers(ada), []);
  }
});

test("that sheet prints and copies the text of the preview", async () => {
  const readWords = async (page) => (await page.getByRole("main").innerText()).split(/\s+/);
  await link(ben, "Preview").click();
  await waitUntilGone(ben.locator(".draft"));
  for (const page of [ada, ben]) await page.emulateMedia({ media: "print" });
  assert.deepEqual(await readWords(ada), await readWords(ben));
  for (const page of [ada, ben]) await page.emulateMedia({ media: null });

  await ada.context().grantPermissions(["clipboard-read", "clipboard-write"], { origin: server.address });
  await chooseFromMenu(ada, "Export", "Copy as rich text");
  await ada.getByText("Copied").waitFor();
  for (const type of ["text/html", "text/plain"]) {
    const copied = await ada.evaluate(async (type) => (await (await navigator.clipboard.read())[0].getType(type)).text(), type);
    assert.match(copied, /By both\./);
    assert.doesNotMatch(copied, /Unaccepted|Unsaved|Say why|Reword|Leave out|Change figure|Actions for|Last written|Ben approved|happening again/);
  }
});

test("back from the preview, a flagged sentence is kept as a past belief", async () => {
  await link(ben, "Edit").click();
  await button(ben, "Keep as a past belief").click();
  await waitUntilGone(link(ben, "Reword"));
  assert.deepEqual((await readSection("background")).flagged, []);
});

test("an earlier time shows the preview, and an open form returns with its text", async () => {
  await ada.getByRole("main").press("[");
  await ada.locator(".sheet:not(.draft)").waitFor();
  await ada.keyboard.press("Escape");
  await ada.waitForFunction(() => document.querySelector("textarea")?.value === "Unsaved words.");
});

test("a section is written and removed without JavaScript", async () => {
  const { context, page } = await openPage(browser, { javaScriptEnabled: false });
  await server.enter(context, server.ada);
  await page.goto(server.address + path);
  await link(page, "Edit Lessons").click();
  await textField(page).fill("Bound the queue.");
  await button(page, "Done").click();
  await section(page, "Lessons").getByRole("paragraph").getByText("Bound the queue.").waitFor();
  await chooseFromMenu(page, "Actions for Lessons", "Remove section");
  await waitUntilGone(section(page, "Lessons"));
  assert.doesNotMatch(await exportReport(), /Bound the queue/);
});
