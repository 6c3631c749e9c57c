// A paste shows what it will add, and a person corrects it there.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startPrometheusRoom } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { openDialog, submitDialog } from "./ui.mjs";

const [server, browser] = await Promise.all([startPrometheusRoom((_, response) => response.writeHead(404).end()), launchBrowser()]);
after(() => Promise.all([server.stop(), browser.close()]));

const NOTES = "- 23:50 Deployed </textarea><x-y>\n- 23:57 Errors rose\n- Somebody restarted it\n- 23:59 Small talk";
const CHAT = "First Author  11:57 AM\nDeploy began\nSecond Author  12:06 PM\nErrors are up";

const startIncident = () => server.ada.send("start-incident", { title: "Pasted", severity: "3", onset: "", description: "", labels: "", streams: "people", solo: "on" });
const row = (scope, line) => scope.getByRole("group", { name: `Line ${line}`, exact: true });
const field = (scope, line, name) => row(scope, line).getByRole("textbox", { name });

async function listEntries(slug) {
  const { state } = await (await server.ada.get(`/i/${slug}/state`)).json();
  return Object.values(state.moments).map(({ occurred, told, text }) => [new Date(occurred.at / 1000).toISOString().slice(5, 16), told?.who ?? "", text]);
}

async function preview(scope, text) {
  await scope.getByLabel("One entry per line").fill(text);
  await scope.getByLabel("Date of the first line").fill("2026-09-10");
  await scope.getByRole("button", { name: "Preview" }).press("Enter");
  await scope.locator("#paste-summary:focus").waitFor();
}

async function paste(t, text) {
  const slug = await startIncident();
  const { context, page } = await server.open(browser, server.ada, `/i/${slug}/timeline`);
  t.after(() => context.close());
  const form = await openDialog(page, "paste-entries");
  await preview(form, text);
  return { slug, page, form };
}

test("the preview has each entry's date, time, author and text, and saves nothing", async (t) => {
  const { slug, form } = await paste(t, CHAT);
  const values = await form.locator(".paste-row .input").evaluateAll((fields) => fields.map(({ value }) => value));
  assert.deepEqual(values, ["10 Sep 2026 11:57", "First Author", "Deploy began", "10 Sep 2026 12:06", "Second Author", "Errors are up"]);
  assert.deepEqual(await listEntries(slug), []);
});

test("a bad row is marked, and the other corrections stay", async (t) => {
  const { slug, page, form } = await paste(t, NOTES);
  await field(form, 1, "Author").fill("Ben");
  await field(form, 2, "Time").fill("lunch");
  await field(form, 3, "Time").fill("00:02");
  await field(form, 3, "Text").fill("Restarted");
  await row(form, 4).getByRole("checkbox").press("Space");
  await page.keyboard.press("Enter");
  await row(form, 2).getByText("a time such as").waitFor();
  await field(form, 2, "Time").and(page.locator(":focus")).waitFor();
  assert.equal(await field(form, 3, "Time").inputValue(), "11 Sep 2026 00:02");
  assert.deepEqual(await listEntries(slug), []);

  await field(form, 2, "Time").fill("2026-09-10 23:58");
  await submitDialog(form, "Add entries");
  assert.deepEqual(await listEntries(slug), [
    ["09-10T23:50", "Ben", "Deployed </textarea><x-y>"],
    ["09-10T23:58", "", "Errors rose"],
    ["09-11T00:02", "", "Restarted"],
  ]);
  await page.locator(".toast", { hasText: "Skipped 1 line" }).waitFor();
  assert.equal(await (await openDialog(page, "paste-entries")).getByLabel("One entry per line").inputValue(), "");
});

test("the text survives Back, and corrections return only to the same paste", async (t) => {
  const { page, form } = await paste(t, NOTES);
  await field(form, 2, "Text").fill("Errors doubled");
  await form.getByRole("button", { name: "Back" }).click();
  assert.equal(await form.getByLabel("One entry per line").inputValue(), NOTES);
  await page.keyboard.press("Escape");
  await form.waitFor({ state: "detached" });
  await preview(await openDialog(page, "paste-entries"), NOTES);
  assert.equal(await field(form, 2, "Text").inputValue(), "Errors doubled");
  await form.getByRole("button", { name: "Back" }).click();
  await preview(form, "10:00 Another\n10:05 Paste");
  assert.equal(await field(form, 2, "Text").inputValue(), "Paste");
});

test("the rows fit a phone, and have no barriers", async (t) => {
  const { page, form } = await paste(t, `${NOTES}\n- about 23:59:05-00:10:30 Slow`);
  await page.setViewportSize({ width: 390, height: 844 });
  assert.deepEqual(await findBarriers(page), []);
  const cut = await form.locator(".paste-rows, .paste-row .input").evaluateAll((all) => all.filter((box) => box.scrollWidth > box.clientWidth + 1).length);
  assert.equal(cut, 0);
});

test("the keyboard adds 500 entries without passing their fields", async (t) => {
  const lines = Array.from({ length: 501 }, (_, index) => `${new Date(index * 60_000).toISOString().slice(11, 16)} Entry ${index}`);
  const { slug, page, form } = await paste(t, lines.join("\n"));
  for (const key of ["Tab", "Space"]) await page.keyboard.press(key);
  assert.equal(await form.locator(".paste-row[role=group]:visible").count(), 1);
  for (const key of ["Tab", "Tab", "Enter"]) await page.keyboard.press(key);
  await form.waitFor({ state: "detached" });
  assert.equal((await listEntries(slug)).length, 500);
});

test("a paste is checked and corrected without JavaScript", async (t) => {
  const slug = await startIncident();
  const context = await browser.newContext({ javaScriptEnabled: false });
  t.after(() => context.close());
  await server.enter(context, server.ada);
  const page = await context.newPage();
  await page.goto(`${server.address}/i/${slug}/timeline?dialog=paste-entries`);
  await preview(page, CHAT);
  await field(page, 3, "Time").fill("12:10");
  await page.keyboard.press("Enter");
  await page.getByText("Check the date that was filled in.").waitFor();
  await page.getByRole("button", { name: "Add entries" }).press("Enter");
  await page.waitForURL(`**/i/${slug}/timeline`);
  assert.deepEqual(await listEntries(slug), [["09-10T11:57", "First Author", "Deploy began"], ["09-10T12:10", "Second Author", "Errors are up"]]);
});
