// From an empty incident to an exported post-mortem; its parts, profiles, versions and follow-ups; the end of a pass and the brief.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";
import { sample, startPrometheusRoom } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";

let browser;
let room;
before(async () => {
  browser = await launchBrowser();
  room = await startPrometheusRoom(async (request, response) => {
    const name = request.url.includes("buildinfo") ? "buildinfo" : "range";
    response.writeHead(200, { "content-type": "application/json" }).end(await sample(`prometheus3/${name}.json`));
  });
  const query = { stream: "prometheus", language: "promql", text: "up", from: "2026-09-10 13:00", to: "2026-09-10 13:10", step: "60" };
  await room.ada.run(room.slug, query);
  await room.ada.send("record-finding", { slug: room.slug, stream: "prometheus", text: "broker-1 waits longest: E-1", evidence: "E-1" });
  await room.ada.send("add-moment", { slug: room.slug, at: "2026-09-10 13:05", precision: "minute", text: "broker-1 stalls", evidence: "E-1" });
  await room.ada.send("add-moment", { slug: room.slug, at: "2026-09-10 13:06", precision: "minute", text: "a dump is taken", evidence: "E-1" });
});
after(async () => {
  await browser?.close();
  await room?.stop();
});

const path = () => `/i/${room.slug}/post-mortem`;

test("prose by hand takes the place of the record, and its uncited number is an open point", async () => {
  const { context, page, complaints } = await room.open(browser, room.ada, path());
  await page.getByText("Summary", { exact: true }).last().click();
  await page.locator("details[open] textarea[name=text]").fill("It took 54 s.");
  await page.locator("details[open]").getByRole("button", { name: "Save" }).click();
  await page.locator(".pm-doc").getByText("It took 54 s.", { exact: true }).waitFor();
  await page.locator(".pm-lint").getByText(/states a number and cites nothing: "It took 54 s\."/).waitFor();
  assert.deepEqual(await findBarriers(page), []);
  await context.close();
  assert.deepEqual(complaints, []);
});

test("a follow-up lacks what nobody said, and is closed with a word", async () => {
  const { context, page } = await room.open(browser, room.ada, path());
  await page.getByText("Record a follow-up").click();
  await page.getByLabel("What needs to be done").fill("Bound the fetch sessions.");
  await page.getByRole("button", { name: "Record it" }).click();
  await page.locator(".pm-lint").getByText(/^U-1 .*no owner, no due date, no ticket, no claim that it addresses|has no owner/).first().waitFor();
  await page.goto(`${room.address}/i/${room.slug}/U-1`);
  await page.getByText("Owner and due date").click();
  await page.getByLabel("Owner: a team or a role").fill("platform team");
  await page.getByLabel("Due, UTC").fill("2026-12-24 12:00");
  await page.getByLabel("Ticket").fill("https://tickets.example.org/7");
  await page.getByRole("button", { name: "Save" }).click();
  await page.getByText("platform team, due 24 Dec 2026").waitFor();
  assert.deepEqual(await findBarriers(page), []);
  await context.close();
});

test("a pinned moment stands alone in the timeline, and the file for customers has aliases and no evidence table", async () => {
  const moment = await room.open(browser, room.ada, `/i/${room.slug}/M-1`);
  await moment.page.getByRole("button", { name: "Pin to the post-mortem" }).click();
  await moment.page.getByRole("button", { name: "Unpin from the post-mortem" }).waitFor();
  await moment.context.close();
  const { context, page } = await room.open(browser, room.ada, `${path()}?for=customer`);
  await page.getByText("Set an alias").click();
  await page.getByLabel("Name, as written in the texts").fill("broker-1");
  await page.getByLabel("Alias (empty to show the name again)").fill("one server");
  await page.getByRole("button", { name: "Set", exact: true }).last().click();
  await page.locator(".pm-doc").getByText("one server stalls").waitFor();
  const [file] = await Promise.all([page.waitForEvent("download"), page.getByRole("link", { name: "Markdown", exact: true }).click()]);
  const text = await readFile(await file.path(), "utf8");
  assert.ok(text.includes("one server stalls") && !text.includes("broker-1") && !text.includes("a dump is taken"), text);
  assert.ok(text.includes("## Timeline") && !text.includes("## Evidence"), text);
  await context.close();
});

test("a version is published and signed, and says what changed since", async () => {
  const { context, page } = await room.open(browser, room.ada, path());
  await page.getByText("Publish a version").click();
  await page.getByRole("button", { name: "Publish", exact: true }).click();
  await page.getByRole("button", { name: "Sign version 1" }).click();
  await page.getByText(/Version 1, internal, .*signed by Ada/).waitFor();
  await room.ada.send("record-finding", { slug: room.slug, stream: "prometheus", text: "broker-2 waits as long: E-1", evidence: "E-1" });
  await page.getByRole("button", { name: "Changes since version 1" }).click();
  await page.locator("ins").getByText(/broker-2 waits as long/).first().waitFor();
  await context.close();
});

test("rich text goes to the clipboard with its headings and tables, and without classes", async () => {
  const { context, page } = await room.open(browser, room.ada, path());
  await context.grantPermissions(["clipboard-read", "clipboard-write"], { origin: room.address });
  await page.getByRole("button", { name: "Copy as rich text" }).click();
  await page.getByText("Copied.").waitFor();
  const html = await page.evaluate(async () => {
    const [item] = await navigator.clipboard.read();
    return (await item.getType("text/html")).text();
  });
  assert.ok(html.includes("<h3") && html.includes("<table") && !html.includes("class="), html.slice(0, 400));
  await context.close();
});

test("a pass ends with what the record says, and the brief has it", async () => {
  await room.ada.send("start-pass", { slug: room.slug, title: "Where does the time go?" });
  await room.ada.send("ask-question", { slug: room.slug, stream: "prometheus", text: "How many wait?" });
  const { context, page, complaints } = await room.open(browser, room.ada, `/i/${room.slug}`);
  await page.getByText("End the pass").first().click();
  const form = page.locator("details[open]", { has: page.getByLabel("What is believed now") });
  assert.equal(await form.getByLabel("What is next").inputValue(), "- Q-1 How many wait?");
  await form.getByLabel("What is believed now").fill("The lock (F-1).");
  await form.getByRole("button", { name: "End the pass" }).click();
  await page.getByText("The lock (F-1).").first().waitFor();
  await page.goto(`${room.address}/i/${room.slug}/brief`);
  await page.getByRole("heading", { name: "Open questions" }).waitFor();
  await page.locator(".pm-doc").getByText("How many wait?").first().waitFor();
  assert.deepEqual(await findBarriers(page), []);
  await context.close();
  assert.deepEqual(complaints, []);
});

test("a comment hangs on its paragraph; a fix is checked against its finding; one source is called one source", async () => {
  await room.ada.send("write-paragraph", { slug: room.slug, text: "Here." });
  const { context, page } = await room.open(browser, room.ada, `/i/${room.slug}/N-1`);
  await page.getByLabel("Add a comment").fill("Where?");
  await page.getByRole("button", { name: "Comment" }).click();
  await page.getByText("Where?").waitFor();
  await page.goto(`${room.address}/i/${room.slug}/F-1`);
  await page.getByText("Rests on one source").waitFor();
  await page.getByText("Record a fix for F-1").click();
  await page.getByLabel("The fix: a commit, a setting, a release").fill("commit 4f2c");
  await page.getByRole("button", { name: "Record the fix" }).click();
  await page.getByLabel("Does the fix address the finding?").selectOption("false");
  await page.getByLabel("What you saw").fill("The second caller still blocks.");
  await page.getByRole("button", { name: "Record the check" }).click();
  await page.getByText("the fix does not address it").waitFor();
  assert.deepEqual(await findBarriers(page), []);
  await context.close();
});
