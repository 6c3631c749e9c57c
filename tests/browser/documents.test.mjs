// Editing, publishing and exporting the post-mortem of a small incident, and its handover brief.

import assert from "node:assert/strict";
import { after, afterEach, before, test } from "node:test";
import { hydrated } from "./demo.mjs";
import { sample, startPrometheusRoom } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { chooseFromMenu, dialog, openDialog, submitDialog } from "./ui.mjs";

let browser, room, page, complaints, sheet;

const send = (name, fields) => room.ada.send(name, { slug: room.slug, ...fields });
const download = async (file) => (await room.ada.get(`/i/${room.slug}/${file}`)).text();
const follow = (name) => page.getByRole("link", { name, exact: true }).click();
const openPoints = () => page.getByRole("region", { name: "Open points" });

/** Fills in the open dialog by its labels and submits it. */
async function complete(button, fields = {}) {
  for (const [label, value] of Object.entries(fields)) await dialog(page).getByLabel(label).first().fill(value);
  await submitDialog(dialog(page), button);
}

/** Replaces the text in the form that is open on the sheet, and saves it. */
async function write(text) {
  await sheet.getByLabel("Text", { exact: true }).fill(text);
  await sheet.getByRole("button", { name: "Done" }).click();
  await sheet.locator(".draft-form").waitFor({ state: "detached" });
}

before(async () => {
  browser = await launchBrowser();
  room = await startPrometheusRoom(async (request, response) => {
    const name = request.url.includes("buildinfo") ? "buildinfo" : "range";
    response.writeHead(200, { "content-type": "application/json" }).end(await sample(`prometheus3/${name}.json`));
  });
  await room.ada.run(room.slug, { stream: "prometheus", language: "promql", text: "up", from: "2026-09-10 13:00", to: "2026-09-10 13:10", step: "60" });
  await send("record-finding-with-meaning", { stream: "prometheus", text: "broker-1 waits longest: E-1", evidence: "E-1" });
  await send("add-moment", { at: "2026-09-10 13:05", precision: "minute", text: "broker-1 stalls", evidence: "E-1" });
  await send("add-moment", { at: "2026-09-10 13:06", precision: "minute", text: "a dump is taken", evidence: "E-1" });
  ({ page, complaints } = await room.open(browser, room.ada, `/i/${room.slug}/post-mortem`));
  sheet = page.getByRole("article");
});
afterEach(() => assert.deepEqual(complaints.splice(0), []));
after(async () => {
  await browser?.close();
  await room?.stop();
});

test("written sections replace the generated ones, and a relative time is an open point", async () => {
  await follow("Edit Root cause");
  await write("A lock was held today.");
  await sheet.getByText("A lock was held today.", { exact: true }).waitFor();
  await chooseFromMenu(page, "Add section", "Key figures");
  await write("1,240 | Failed orders");
  await sheet.getByRole("definition").getByText("1,240").waitFor();
  await openPoints().getByText("Numbers and times in written sections").click();
  await openPoints().getByRole("link", { name: /says "today"/ }).waitFor();
  assert.deepEqual(await findBarriers(page), []);
});

test("code, screenshots and pasted texts reach the preview and the internal export", async () => {
  const image = await page.screenshot({ clip: { x: 0, y: 0, width: 40, height: 20 } });
  const headers = { cookie: room.ada.cookie, origin: room.address, "content-type": "image/png" };
  await fetch(`${room.address}/i/${room.slug}/s/prometheus/upload?name=a.png&kind=picture`, { method: "PUT", headers, body: image });
  await send("add-paste-dated", { stream: "prometheus", title: "Stack trace", text: "NullPointerException\n\tat Cart.<init>" });
  await send("save-report-section", { section: "background", text: "It crashed (E-3).\n```sh\nundo <now>\n```\n![Dashboard](E-2)" });
  await sheet.getByText("at Cart.<init>").waitFor();
  await sheet.getByRole("img", { name: "Dashboard" }).evaluate((element) => element.decode());
  const html = await download("post-mortem.html");
  for (const expected of [image.toString("base64"), "<pre><code>undo &lt;now&gt;</code></pre>", "\tat Cart.&lt;init&gt;"]) assert.ok(html.includes(expected), expected);
  assert.match(await download("post-mortem.tar"), /```sh\nundo <now>\n```\n\n\*\*Dashboard\*\* · Uploaded by the coordinator .*\n\n!\[Dashboard\]\(images\/E-2\.png\)[^]*images\/E-2\.png\0/);
  assert.doesNotMatch(await download("post-mortem.html?profile=customer"), /<img|NullPointer/);
});

test("a follow-up is added, assigned and completed", async () => {
  await follow("Add follow-up");
  await complete("Add", { Task: "Limit the fetch sessions." });
  await openPoints().getByText("Incomplete follow-ups").click();
  await openPoints().getByText("“Limit the fetch sessions” has no owner, no due date, no ticket").waitFor();
  await sheet.getByText("Manage follow-ups").click();
  await chooseFromMenu(page, "Actions for U-1", "Edit");
  await dialog(page).getByLabel("Priority").selectOption("P1");
  await complete("Save", { Owner: "Platform", Due: "2027-03-24", "Ticket URL": "https://tickets.example.org/7" });
  await sheet.getByRole("row", { name: /Ticket P1 Platform 24 Mar 2027 To do/ }).waitFor();
  await chooseFromMenu(page, "Actions for U-1", "Mark as done");
  await sheet.getByRole("cell", { name: "Done" }).waitFor();
});

test("the default sections are asked for, and only the answered one is printed", async () => {
  assert.match(await page.getByLabel("Add section").textContent(), /How it was detected.*What went well.*What to improve/);
  await chooseFromMenu(page, "Add section", "What to improve");
  await write("Alert on the lock.");
  await sheet.getByRole("heading", { name: "What to improve" }).waitFor();
  assert.doesNotMatch(await sheet.innerText(), /How it was detected|What went well/);
});

/** Runs in the browser. Gives the shares of white and of coloured pixels in each image. */
function measureImages(html) {
  const measure = async ([, src]) => {
    const image = Object.assign(new Image(), { src });
    await image.decode();
    const canvas = new OffscreenCanvas(image.width, image.height).getContext("2d");
    canvas.drawImage(image, 0, 0);
    const { data } = canvas.getImageData(0, 0, image.width, image.height);
    const share = (matches) => (4 * data.filter((red, at) => at % 4 === 0 && matches(red, data[at + 2])).length) / data.length;
    return { width: image.width, white: share((red) => red > 230), coloured: share((red, blue) => Math.abs(red - blue) > 80) };
  };
  return Promise.all([...html.matchAll(/src="(data:image\/png[^"]+)"/g)].map(measure));
}

test("rich text keeps headings and tables, and has every chart as a light PNG", async () => {
  await page.emulateMedia({ colorScheme: "dark" });
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"], { origin: room.address });
  await chooseFromMenu(page, "Export", "Copy as rich text");
  await page.getByText("Copied").waitFor();
  const html = await page.evaluate(async () => (await (await navigator.clipboard.read())[0].getType("text/html")).text());
  assert.ok(html.includes("<h3") && html.includes("<table") && !/class=|<svg/.test(html), html);
  const images = await page.evaluate(measureImages, html);
  assert.equal(images.length, await sheet.locator(".figure-plot, img").count());
  const charts = images.filter(({ width }) => width > 800);
  assert.ok(charts.length > 0 && charts.every(({ white, coloured }) => white > 0.5 && coloured > 0), JSON.stringify(images));
  await page.emulateMedia({ colorScheme: "light" });
});

test("the customer draft is shown at once, cannot be exported, and is accepted in one step", async () => {
  await send("write-impact", { text: "Orders on broker-1 were late (F-1)." });
  await follow("Customer");
  await sheet.getByText("Orders on broker-1 were late.").waitFor();
  await page.getByText("Not accepted.").waitFor();
  assert.doesNotMatch(await sheet.innerText(), /Under test|SEV|lock|stalls|fetch sessions/);
  assert.equal(await page.getByLabel("Export", { exact: true }).count(), 0);
  await page.emulateMedia({ media: "print" });
  assert.equal(await sheet.isVisible(), false);
  await page.emulateMedia({ media: null });
  assert.doesNotMatch(await download("post-mortem.md?profile=customer"), /Orders/);
  assert.deepEqual(await findBarriers(page), []);

  await page.getByRole("button", { name: "Accept for customers" }).click();
  await page.getByText("Not accepted.").waitFor({ state: "detached" });
  await follow("Add alias");
  await complete("Add", { "Internal name": "broker-1", "Replace with": "one server" });
  await sheet.getByText("Orders on one server were late.").waitFor();
  const text = await download("post-mortem.md?profile=customer");
  assert.match(text, /## What happened\s+Orders on one server were late\./);
  assert.doesNotMatch(text, /broker-1|a dump is taken|## Evidence|tickets\.example/);
});

test("an accepted text stays, and a new draft is offered, when the impact changes", async () => {
  await send("write-impact", { text: "Orders on broker-1 were lost." });
  await follow("Review a new draft");
  assert.match(await dialog(page).getByRole("textbox", { name: /^Text / }).inputValue(), /were lost/);
  await page.keyboard.press("Escape");
  await sheet.getByText("Orders on one server were late.").waitFor();
});

test("a published version can be signed and compared, and later edits do not change it", async () => {
  await follow("Publish");
  await complete("Publish");
  const published = await download("post-mortem.md?version=1");
  assert.match(published, /Version 1[^]*one server were late/);
  await chooseFromMenu(page, "Actions for version 1", "Sign off");
  await page.getByText("Signed by Ada").waitFor();
  await send("accept-for-customers", { title: "Under test", text: "A disk failed." });
  await chooseFromMenu(page, "Actions for version 1", "Compare");
  await page.getByRole("insertion").getByText("A disk failed.").waitFor();
  await page.keyboard.press("Escape");
  assert.equal(await download("post-mortem.md?version=1"), published);
});

test("a version is published with the appendices that the preview shows", async () => {
  await follow("Internal");
  await chooseFromMenu(page, "Add section", "Appendix: Open points");
  await sheet.locator("#open-points").waitFor();
  await follow("Publish");
  await complete("Publish", { "What changed": "For the team." });
  const published = await download("post-mortem.md?version=2");
  assert.match(published, /Appendix: evidence[^]*Appendix: open points/i);
  assert.doesNotMatch(published, /Appendix: findings/i);
});

test("the brief has the summary of the last pass, the open questions and the owners", async () => {
  await send("start-pass", { title: "Where does the time go?" });
  await send("ask-question", { stream: "prometheus", text: "How many wait?" });
  await page.goto(`${room.address}/i/${room.slug}/brief`);
  await hydrated(page);
  const form = await openDialog(page, "end-pass");
  assert.equal(await form.getByLabel("Next").inputValue(), "- Q-1 How many wait?");
  await complete("End pass", { Conclusions: "The lock (F-1)." });
  await sheet.getByText("The lock (F-1).").waitFor();
  await sheet.getByRole("row", { name: /How many wait\?.*Not answered yet/ }).waitFor();
  await sheet.locator("#streams").getByRole("cell", { name: "Ada" }).first().waitFor();
});

test("the findings file has each finding with its fix and its exact query", async () => {
  await send("mend-finding", { finding: "F-1", by: "commit 4f2c" });
  await send("check-mend", { finding: "F-1", holds: "false", why: "The second caller still blocks." });
  const file = await download("s/prometheus/findings.md");
  assert.match(file, /### F-1[^]*broker-1 waits longest[^]*commit 4f2c; the fix does not address it/);
  assert.match(file, /10 Sep 2026 13:00:00 to 13:10:00 UTC[^]*```\nup\n```/);
});
