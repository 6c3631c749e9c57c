// The demo's overview: its layout, the running note and questions.

import assert from "node:assert/strict";
import { afterEach, test } from "node:test";
import { hydrated, readState } from "./demo.mjs";
import { browser, demo } from "./on-demo.mjs";
import { chooseFromNoteMenu, openNoteTab } from "./overview.mjs";
import { findBarriers } from "./support.mjs";
import { chooseFromMenu, dialog, submitDialog } from "./ui.mjs";

const OVERVIEW = "/i/lock-convoy";
const viewport = { width: 1440, height: 900 };
const { context, page, complaints } = await demo.open(browser, "demo-coordinator", OVERVIEW, { viewport });
const colleague = await demo.open(browser, "demo-metrics", OVERVIEW);
const composer = page.getByLabel("New note");
const findEntry = (text) => page.getByRole("article").filter({ hasText: text });
const waitForScripts = () => page.getByRole("button", { name: "Copy for chat" }).waitFor();

afterEach(() => {
  const all = [...complaints.splice(0), ...colleague.complaints.splice(0)];
  assert.deepEqual(all.filter((text) => !text.includes("ERR_INTERNET_DISCONNECTED")), []);
});

/** The controls that are in the window and not scrolled away. One that is transparent until its row is pointed at counts too. */
function listControlsInView() {
  const controls = document.querySelectorAll("main :is(a[href], button, input, select, textarea, summary, [role=button], [role=application])");
  const isInView = (control) => {
    // The marks are the content of the axis, and the note fills whatever height it has.
    const laterEntries = [...document.querySelectorAll("article.note-entry")].slice(4);
    if (!control.checkVisibility() || control.closest(".axis") || laterEntries.some((entry) => entry.contains(control))) return false;
    const [box, scroller] = [control, control.closest("[role=tabpanel]") ?? document.body].map((element) => element.getBoundingClientRect());
    return box.top < Math.min(scroller.bottom, innerHeight) && box.bottom > Math.max(scroller.top, 0);
  };
  return [...controls].filter(isInView).map((control) => control.ariaLabel ?? control.textContent.trim());
}

test("the status and the time axis fit 1440x900, with at most 35 controls and four whole entries of the note", async () => {
  await waitForScripts();
  await page.locator("main .checked").first().waitFor();
  const cards = await page.locator("main section.card").evaluateAll((all) => all.map((card) => card.ariaLabel));
  assert.deepEqual(cards, ["Summary", "Timeline", "Note and actions", "Hypotheses"]);
  assert.equal(await page.locator("html").evaluate((root) => root.scrollWidth), viewport.width);
  const axis = await page.getByRole("region", { name: "Timeline" }).boundingBox();
  assert.ok(axis.y + axis.height <= viewport.height, `the time axis ends at ${axis.y + axis.height}`);
  const controls = await page.evaluate(listControlsInView);
  assert.ok(controls.length <= 35, `${controls.length} controls: ${controls.join(" | ")}`);
  const isWhole = (entry) => !entry.querySelector(".folded") && entry.getBoundingClientRect().bottom <= entry.parentElement.getBoundingClientRect().bottom;
  const entries = (await page.getByRole("article").all()).slice(0, 4);
  assert.deepEqual(await Promise.all(entries.map((entry) => entry.evaluate(isWhole))), [true, true, true, true]);
});

test("leadership shows one chart, with the counts of the newest reading", async () => {
  const card = page.getByRole("region", { name: "Leadership per broker" });
  assert.match(await card.innerText(), /As of 10 Sep 18:00/);
  assert.equal(await card.locator("svg.axis-series").count(), 1);
  assert.equal(await page.locator('[data-broker="broker-a"]').textContent(), "981");
  assert.match(await card.innerText(), /broker-a led up to 1,690 partitions/);
});

test("a phone has the note on its first screen, with four entries and a link to the others", async (t) => {
  const phone = await demo.open(browser, "demo-metrics", OVERVIEW, { viewport: { width: 390, height: 844 } });
  t.after(() => phone.context.close());
  const entries = phone.page.getByRole("article");
  const { y, height } = await entries.first().boundingBox();
  assert.ok(y + height <= 844, `the first entry ends at ${y + height}`);
  assert.deepEqual([await entries.count(), await phone.page.locator("html").evaluate((root) => root.scrollWidth)], [4, 390]);
  assert.deepEqual(await findBarriers(phone.page), []);
  await phone.page.getByRole("link", { name: "Show the whole note" }).click();
  await entries.nth(10).waitFor();
});

test("no tab of the note has barriers in either theme", async () => {
  for (const [colorScheme, tab] of [["dark", "Open questions"], ["light", "Open questions"], ["dark", "Running note"], ["light", "Running note"]]) {
    await page.emulateMedia({ colorScheme });
    await openNoteTab(page, tab);
    assert.deepEqual(await findBarriers(page), [], `${tab}, ${colorScheme}`);
  }
});

test("an open contradiction is among the open questions", async () => {
  await openNoteTab(page, "Open questions");
  await chooseFromMenu(page.getByRole("region", { name: "Contradictions" }), "Actions for X-2", "Explain");
  await dialog(page).getByRole("textbox").first().waitFor();
  await page.keyboard.press("Escape");
  await openNoteTab(page, "Running note");
});

test("the header gives the length of the impact once the incident is mitigated", async () => {
  // The story's impact lasts from 2 September 17:46 to 10 September.
  assert.match(await page.locator(".topbar-facts").innerText(), /Impact lasted 7\sd 23\sh/);
});

test("the note expands to full width and reaches its first entry", async () => {
  await chooseFromNoteMenu(page, "Open at full width");
  await page.getByRole("region", { name: "Summary" }).waitFor({ state: "hidden" });
  assert.ok((await page.locator("#note").boundingBox()).width > 1100);
  await page.locator("#note .checked.confirmed").first().waitFor();
  const earlier = page.getByRole("link", { name: "Show earlier entries" });
  while (await earlier.count()) {
    const label = await earlier.innerText();
    await earlier.click();
    await page.getByRole("link", { name: label, exact: true }).waitFor({ state: "detached" });
  }
  await page.locator("#N-1").waitFor();
  await chooseFromNoteMenu(page, "Back to the overview");
  await page.getByRole("region", { name: "Summary" }).waitFor();
});

test("citations and mentions are completed, and the draft survives a reload", async () => {
  await composer.pressSequentially("🔥 #F-27");
  await page.keyboard.press("Enter");
  await page.keyboard.type("for @kafka");
  await page.getByRole("button", { name: "@Kafka-on-call" }).waitFor();
  assert.deepEqual(await findBarriers(page), []);
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("Enter");
  await page.goto(demo.address + OVERVIEW);
  await waitForScripts();
  assert.equal(await composer.inputValue(), "🔥 F-27 for @Kafka-on-call ");
  await composer.press("Control+Enter");
  await findEntry("🔥").getByRole("link", { name: "F-27" }).waitFor();
  await page.waitForFunction(() => document.querySelector("#note-text").value === "");
});

test("text written offline is kept, and the page catches up afterwards", async () => {
  await context.setOffline(true);
  await composer.fill("Written offline.");
  await composer.press("Control+Enter");
  await page.locator("#note").getByRole("alert").waitFor();
  await colleague.page.getByLabel("New note").fill("Written in the meantime.");
  await colleague.page.keyboard.press("Control+Enter");
  await colleague.page.getByRole("article").getByText("Written in the meantime.").waitFor();
  await context.setOffline(false);
  await findEntry("Written in the meantime.").waitFor();
  assert.equal(await composer.inputValue(), "Written offline.");
});

test("concurrent edits are both kept until someone chooses one", async () => {
  await chooseFromMenu(page.locator("#N-9"), "Actions for this note", "Edit");
  await colleague.page.goto(`${demo.address}${OVERVIEW}?edit=N-9#N-9`);
  await hydrated(colleague.page);
  const texts = ["The first edit.", "The second edit."];
  const editors = [page, colleague.page].map((each) => dialog(each, "Edit note"));
  for (const [index, editor] of editors.entries()) await editor.getByRole("textbox").fill(texts[index]);
  await submitDialog(editors[0], "Save");
  await editors[1].getByText("Someone else has edited this note").waitFor();
  await submitDialog(editors[1], "Save");
  await colleague.page.getByRole("link", { name: "Resolve conflict" }).waitFor();

  await page.getByRole("link", { name: "Resolve conflict" }).click();
  const conflict = dialog(page, "Conflicting edits");
  assert.equal(await conflict.getByLabel("Merged note").inputValue(), texts.join("\n\n"));
  await conflict.getByRole("button", { name: "Keep this version" }).first().click();
  await colleague.page.locator("#N-9").getByText(texts[0]).waitFor();
  const { versions, heads } = (await readState(demo.address, await demo.be("demo-coordinator"))).paragraphs["N-9"];
  assert.deepEqual(versions.slice(-3).map(({ text }) => text), [...texts, texts[0]]);
  assert.equal(heads.length, 1);
});

test("a pass is started, and ended with a summary", async () => {
  await chooseFromNoteMenu(page, "Start a new pass");
  await dialog(page).getByLabel("Title").fill("Recovery");
  await submitDialog(dialog(page), "Start pass");
  await page.getByRole("heading", { name: /^Pass \d+: Recovery$/ }).waitFor();
  await chooseFromNoteMenu(page, "End pass");
  await dialog(page).getByLabel("Conclusions").fill("Publishing has recovered.");
  await submitDialog(dialog(page), "End pass");
  await chooseFromNoteMenu(page, "Show pass summaries");
  await page.locator(".pass-summary", { hasText: "Publishing has recovered." }).click();
  await page.getByText("Publishing has recovered.").waitFor();
});

test("a question is asked, reassigned, and closed with what would be needed", async () => {
  await openNoteTab(page, "Open questions");
  await page.getByRole("link", { name: "Ask a question" }).click();
  await dialog(page).getByRole("textbox", { name: "Question" }).fill("Was broker-a swapping at 13:18?");
  await submitDialog(dialog(page), "Ask");
  const row = page.getByRole("listitem").filter({ hasText: "swapping" });
  const id = await row.getByRole("link", { name: "Details" }).getAttribute("data-item");
  await chooseFromMenu(row, "Actions for this question", "Reassign");
  const streams = dialog(page).getByLabel("Send to");
  await streams.selectOption(await streams.locator("option", { hasText: "Code review (" }).getAttribute("value"));
  await submitDialog(dialog(page), "Reassign");
  await row.getByText("Code review").waitFor();
  await chooseFromMenu(row, "Actions for this question", "Close question");
  await dialog(page).getByLabel("Cannot tell from this source").check();
  await dialog(page).getByLabel("Reason").fill("Needs node metrics.");
  await submitDialog(dialog(page), "Close question");
  await row.waitFor({ state: "detached" });
  const { questions } = await readState(demo.address, await demo.be("demo-coordinator"));
  assert.deepEqual(questions[id].closed.slice(1), ["could_not_look", "Needs node metrics."]);
});
