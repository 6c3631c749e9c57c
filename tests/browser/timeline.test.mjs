// The timeline: its chart, entries, milestones, imports and downloads.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { hydrated, readState } from "./demo.mjs";
import { post } from "./desk.mjs";
import { browser, demo } from "./on-demo.mjs";
import { findBarriers, openPage } from "./support.mjs";
import { chooseFromMenu, dialog, openDialog, submitDialog } from "./ui.mjs";

const path = "/i/lock-convoy/timeline";
const cookie = await demo.be("demo-coordinator");
const hours = (from, to) => `from=2026-09-10T${from}:00:00Z&to=2026-09-10T${to}:00:00Z`;
const get = async (url) => (await fetch(`${demo.address}${url}`, { headers: { cookie } })).text();
const storedEntries = async () => Object.values((await readState(demo.address, cookie)).moments);
const rows = (page, name, hasText) => page.getByRole("region", { name, exact: true }).getByRole("listitem").filter({ hasText });
const entry = (page, text) => rows(page, "Entries", text);
const marks = (page) => page.locator(".timeline .axis-mark > :first-child").allTextContents();
const waitForRange = (page, name) => page.getByRole("region", { name: "Timeline chart" }).getByRole("heading", { name }).waitFor();
const pin = (page, id, pressed) => page.getByRole("button", { name: /^Include the entry of .* in post-mortem$/, pressed }).and(page.locator(`[value="${id}"]`));

/** Opens the timeline for the rest of the test. Only refused forms may log an error. */
async function open(t, query = "") {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", `${path}?${query}`, { viewport: { width: 1400, height: 900 } });
  t.after(async () => {
    await context.close();
    assert.deepEqual(complaints.filter((line) => !line.includes("422")), []);
  });
  return page;
}

/** The page position of a fraction of the time axis, on its row of times. */
async function pointAt(page, fraction) {
  // The row may be drawn again at any time, so it is found and measured in one call.
  const { x, y, width } = await page.evaluate(() => {
    const row = document.querySelector(".timeline [data-axis]");
    row.scrollIntoView({ block: "nearest" });
    return row.getBoundingClientRect().toJSON();
  });
  return [x + fraction * width, y + 10];
}

test("entries are listed, grouped, filtered and downloaded", async (t) => {
  const page = await open(t, `${hours(12, 18)}&lanes=broker`);
  const names = (await marks(page)).join("\n");
  assert.match(names, /^10 Sep 13:18 to 15:49, impact: broker-a blocked/m);
  assert.match(names, /^10 Sep 17:41:14, mitigation A-2: Stop replication Helped/m);
  assert.ok((await page.locator(".timeline .axis-events .axis-name > b").allTextContents()).includes("broker A"));
  assert.match(await entry(page, "We restored the node").innerText(), /15:31–15:49\s+Mitigation.*E-75/s);
  await entry(page, /17:56.*mitigated.*added automatically/is).waitFor();

  const download = async (name) => {
    const [file] = await Promise.all([page.waitForEvent("download"), chooseFromMenu(page, "Import and export", name)]);
    return readFile(await file.path(), "utf8");
  };
  const [csv, svg] = [await download("Download CSV"), await download("Download SVG")];
  assert.match(csv, /^id,kind,occurred,until,precision,text,evidence,recorded,first written by,retracted,corrected\n/);
  assert.match(csv, /^A-2,action,2026-09-10T17:41:14Z,,second,Stop the 8/m);
  assert.ok(svg.startsWith("<svg xmlns=") && svg.includes("Timeline of lock-convoy") && !svg.includes("var(--"));

  await chooseFromMenu(page, "Filter by stream", "Application logs");
  await entry(page, "We restored the node").waitFor({ state: "detached" });
  await entry(page, "A batch failed for the last time").waitFor();
});

test("earlier views show only the entries recorded by then", async () => {
  for (const query of [`by=recorded&${hours("07", 13)}`, "at=2026-09-10T13:00:00Z"]) {
    const html = await get(`${path}?${query}`);
    assert.deepEqual(["M-11", "M-12", "M-16"].map((id) => html.includes(`data-item="${id}"`)), [true, false, false], query);
  }
});

test("keys, the wheel and dragging change the range and the URL", async (t) => {
  const page = await open(t, hours(12, 16));
  for (const [key, range] of [["+", "13:00 to 15:00"], ["ArrowRight", "13:30 to 15:30"], ["-", "12:30 to 16:30"]]) {
    await page.locator(".timeline").press(key);
    await waitForRange(page, range);
  }
  await page.waitForURL(/from=2026-09-10T12:30:00Z&to=2026-09-10T16:30:00Z/);
  await page.mouse.move(...(await pointAt(page, 0.25)));
  await page.keyboard.down("Shift");
  await page.mouse.wheel(0, -240);
  await page.keyboard.up("Shift");
  await waitForRange(page, /(12:59|13:00) to (14:59|15:00)/);
  await page.mouse.down();
  await page.mouse.move(...(await pointAt(page, 0.75)));
  await page.mouse.up();
  await waitForRange(page, /13:(29|30) to 14:(29|30)/);

  await page.locator(".timeline").press("Tab");
  assert.equal(await page.locator(".timeline a:focus").count(), 1);
  await page.locator('.timeline a[data-item^="M-"]').first().press("Enter");
  await dialog(page, "Timeline entry").getByRole("button", { name: "Close" }).click();
  await page.locator(".timeline").press("0");
  await page.waitForURL((url) => !url.search.includes("from"));
});

test("a click on the axis, or Enter, offers to add an entry at that time", async (t) => {
  const page = await open(t, hours(12, 16));
  async function readOfferedTime() {
    await page.getByRole("link", { name: "Add an entry at this time" }).click();
    const time = await dialog(page, "Add timeline entry").getByLabel("Time (UTC)").inputValue();
    await dialog(page).getByRole("button", { name: "Close" }).click();
    return time;
  }
  await page.mouse.click(...(await pointAt(page, 0.25)));
  // One pixel is less than half a minute.
  assert.match(await readOfferedTime(), /^10 Sep 2026 (12:59:[3-5]|13:00:[0-2])\d$/);
  await page.locator(".timeline").press("Enter");
  assert.equal(await readOfferedTime(), "10 Sep 2026 14:00:00");
  assert.deepEqual(await findBarriers(page), []);
});

test("each hypothesis has a lane", async (t) => {
  const page = await open(t);
  const { hypotheses } = await readState(demo.address, cookie);
  const lanes = page.getByRole("region", { name: "What we believed" }).getByRole("group");
  assert.deepEqual(await lanes.evaluateAll((all) => all.map((lane) => lane.ariaLabel)), Object.keys(hypotheses));
  for (const text of await lanes.allInnerTexts()) assert.match(text, /^H-\d+[^]*\n(Open|Root cause|Ruled out)/);
});

test("the table of values opens by keyboard", async (t) => {
  const page = await open(t, hours(12, 18));
  const broker = page.getByRole("region", { name: "Timeline chart" }).getByRole("row", { name: /^broker-a / });
  assert.equal(await broker.count(), 0);
  await page.getByText("Table of values").press("Enter");
  assert.equal(await broker.getByRole("cell").first().innerText(), "981");
  assert.deepEqual(await findBarriers(page), []);
});

test("the chart fits paper and phones, and its labels never overlap", async (t) => {
  const page = await open(t, hours(12, 18));
  for (const [width, media] of [[1400, "screen"], [800, "screen"], [390, "screen"], [665, "print"]]) {
    await page.setViewportSize({ width, height: 900 });
    await page.emulateMedia({ media });
    assert.equal(await page.locator("html").evaluate((root) => root.scrollWidth), width);
    const boxes = await page.locator(".timeline a").evaluateAll((links) => links.map((link) => link.getBoundingClientRect().toJSON()));
    const overlap = (a, b) => a !== b && a.left + 2 < b.right && b.left + 2 < a.right && a.top < b.bottom && b.top < a.bottom;
    assert.ok(boxes.length > 5);
    assert.deepEqual(boxes.filter((a) => boxes.some((b) => overlap(a, b))), [], `${width} px`);
  }
});

test("a chart's cursor moves the timeline below it and the one in another tab", async (t) => {
  const page = await open(t, hours(12, 20));
  await page.locator(".tl-cursor").waitFor({ state: "attached" });
  const chart = await page.context().newPage();
  await chart.goto(`${demo.address}/i/lock-convoy/E-109`);
  await hydrated(chart);
  await chart.getByText("Timeline for this range").click();
  await chart.locator(".timeline a").first().waitFor();
  await chart.locator(".tl-cursor").waitFor({ state: "attached" });
  await chart.locator(".chart-host").press("End");
  for (const tab of [chart, page]) await tab.locator(".tl-cursor").getByText("18:00:00").waitFor();
  const [x] = await pointAt(page, 0.75);
  assert.ok(Math.abs((await page.locator(".tl-cursor").boundingBox()).x - x) < 2);

  await chart.getByText("Timeline for this range").press("t");
  assert.equal(await dialog(chart).locator("[name=evidence]").inputValue(), "E-109");
  assert.deepEqual(await findBarriers(chart), []);
  await chart.keyboard.press("Escape");
  await chart.locator("summary:focus").waitFor();
});

test("pins and clusters also work without JavaScript", async (t) => {
  const page = await open(t);
  for (const id of ["M-8", "M-9"]) await pin(page, id, false).click();
  await pin(page, "M-9", true).waitFor();
  await pin(page, "M-8", true).press("Enter");
  await pin(page, "M-8", false).and(page.locator(":focus")).waitFor();

  const plain = await openPage(browser, { javaScriptEnabled: false });
  await demo.enter(plain.context, "demo-coordinator");
  await plain.page.goto(`${demo.address}${path}`);
  await pin(plain.page, "M-9", true).click();
  await pin(plain.page, "M-9", false).waitFor();
  // Over several months, the marks of one day fold into counts.
  await plain.page.goto(`${demo.address}${path}?from=2026-06-01T00:00:00Z&to=2026-12-01T00:00:00Z&lanes=broker`);
  await entry(plain.page, "We upgraded the cluster").waitFor();
  await plain.page.getByRole("link", { name: /^\+\d+ ?: zoom in on \d+ marks from 10 Sep/ }).first().click();
  await plain.page.waitForURL(/from=2026-09-/);
  await entry(plain.page, "We upgraded the cluster").waitFor({ state: "detached" });
  await plain.context.close();
});

test("one menu holds the order and the grouping, and marks the current choices", async (t) => {
  const page = await open(t);
  await chooseFromMenu(page, "View", "Order by time recorded");
  await page.waitForURL(/by=recorded/);
  await chooseFromMenu(page, "View", "Group by stream");
  await page.waitForURL(/by=recorded&lanes=stream/);
  await page.locator(".view-menu [aria-current]", { hasText: "Group by stream" }).waitFor({ state: "attached" });
  assert.deepEqual(await page.locator(".view-menu [aria-current]").allTextContents(), ["Order by time recorded", "Group by stream"]);
});

test("an entry's menu appears on hover or focus, and always on a touchscreen", async (t) => {
  const findMenu = (page) => entry(page, "").first().locator(".menu-anchor");
  const readOpacity = (page) => findMenu(page).evaluate((menu) => getComputedStyle(menu).opacity);
  const page = await open(t);
  assert.equal(await readOpacity(page), "0");
  await findMenu(page).locator("summary").focus();
  assert.equal(await readOpacity(page), "1");
  await page.getByLabel("Timeline entry").focus();
  await entry(page, "").first().hover();
  assert.equal(await readOpacity(page), "1");

  const touch = await demo.open(browser, "demo-coordinator", path, { hasTouch: true, isMobile: true });
  t.after(() => touch.context.close());
  assert.equal(await readOpacity(touch.page), "1");
});

test("a gap is sent to a stream as a question, once", async (t) => {
  const page = await open(t, hours(12, 14));
  const gap = dialog(page, "Longest gaps").getByRole("listitem").filter({ hasText: "12:45 to 13:18" });
  const showGaps = async () => {
    await chooseFromMenu(page, "View", "Longest gaps");
    await chooseFromMenu(page, "Gap length", "30 minutes");
  };
  await showGaps();
  await gap.getByRole("link", { name: "Ask a stream" }).click();
  await submitDialog(dialog(page), "Ask");
  await showGaps();
  await gap.getByRole("link", { name: "Asked" }).waitFor();
  assert.equal(await gap.getByText("Ask a stream").count(), 0);
});

test("an entry is added, edited, made a milestone and merged", async (t) => {
  const page = await open(t);
  await page.getByLabel("Time (UTC)").fill("10 Sep 13:10");
  await page.getByLabel("Type", { exact: true }).selectOption("Alert");
  await page.getByLabel("Timeline entry").fill("Pager fired");
  await page.keyboard.press("Enter");
  await entry(page, /13:10.*Alert.*Pager fired/s).waitFor();
  const choose = (item) => chooseFromMenu(entry(page, "Pager fired").first(), /^Actions for the entry of/, item);
  await choose("Edit");
  await dialog(page).getByLabel("Time (UTC)").fill("13:18");
  await dialog(page).getByLabel("End (optional)").fill("13:40");
  await dialog(page).getByLabel("Type").selectOption("Impact");
  await submitDialog(dialog(page), "Save");
  await entry(page, /13:18–13:40.*Impact.*edited/s).waitFor();

  // The second round must not be discarded as a repeated command.
  for (let round = 0; round < 2; round += 1) {
    await choose("Set as milestone");
    await dialog(page).getByLabel("Detected").check();
    await submitDialog(dialog(page), "Set milestone");
    // The onset is 2 September, 17:46.
    await rows(page, "Milestones", /Detected\s+(about )?7\s?d\s19\s?h later.*10 Sep 13:18/s).waitFor();
    await choose("Clear “Detected”");
    await rows(page, "Milestones", /Detected.*Set time/s).waitFor();
  }
  await entry(page, "Pager fired").getByRole("link", { name: "Details" }).click();
  await dialog(page, "Timeline entry").getByText("10 Sep 13:10: Pager fired").waitFor();

  await page.keyboard.press("Escape");
  await page.getByLabel("Time (UTC)").fill("10 Sep 13:18");
  await page.getByLabel("Timeline entry").fill("The pager fired again");
  await page.keyboard.press("Enter");
  await page.getByText("It may duplicate “Pager fired”").waitFor();
  await chooseFromMenu(entry(page, "The pager fired again"), /^Actions for the entry of/, "Merge into another entry");
  assert.ok(await dialog(page).getByLabel(/· Pager fired/).isChecked());
  await submitDialog(dialog(page), "Merge");
  await entry(page, "The pager fired again").waitFor({ state: "detached" });
});

test("a new entry defaults to the demo's clock, which continues from the story", async (t) => {
  const page = await open(t);
  for (const text of ["Checking the disks", "The disks are fine"]) {
    await page.keyboard.press("t");
    assert.match(await dialog(page).getByLabel("Time (UTC)").inputValue(), /^26 Dec 2026 (19|20):/);
    await dialog(page).getByLabel("What happened?").fill(text);
    await submitDialog(dialog(page), "Add entry");
    await entry(page, text).waitFor();
  }
});

test("selected messages of a chat export become entries that cite their lines", async (t) => {
  const page = await open(t);
  const channel = "https://example.slack.com/archives/C012AB3CD";
  const chat = [
    { type: "message", user: "U1", text: "Blocked again", ts: "1789046285.000100", user_profile: { real_name: "Mara" } },
    { type: "message", user: "U1", text: "lunch?", ts: "1789046290.000100" },
    { type: "message", user: "U2", text: "Restarted it", ts: "1789046400.000100", edited: { ts: "1789046460.000000" } },
  ];
  await chooseFromMenu(page, "Import and export", "Import a chat");
  await dialog(page).getByLabel("Choose files").setInputFiles({ name: "export.json", mimeType: "application/json", buffer: Buffer.from(JSON.stringify(chat)) });
  const form = dialog(page, "Add entries to the timeline");
  for (const line of [1, 3]) await form.getByLabel(`Line ${line}`).check();
  await form.getByLabel("Slack channel link").fill(channel);
  await submitDialog(form, "Add selected");
  await page.getByText("Added 2 entries, 10 Sep 13:18 to 13:20 UTC.").waitFor();
  const added = (await storedEntries()).filter(({ told }) => told?.link);
  assert.deepEqual(added.map(({ text, told, cites }) => [text, told.who, told.edited, told.link, cites[0].line]), [
    ["Blocked again", "Mara", undefined, `${channel}/p1789046285000100`, 1],
    ["Restarted it", "U2", 1_789_046_460_000_000, `${channel}/p1789046400000100`, 3],
  ]);
  await openDialog(page, "import-entries", { item: added[0].cites[0].id });
  await form.locator(`a[data-item="${added[0].id}"]`).waitFor();
  assert.equal(await form.getByRole("checkbox").count(), 1);
});

test("a local zone is shown beside UTC and applies to typed and pasted times", async (t) => {
  const page = await open(t, hours(12, 16));
  const form = await openDialog(page, "time-zone");
  assert.equal(await form.getByRole("textbox").inputValue(), "America/New_York");
  await form.getByRole("textbox").fill("Europe/Nowhere");
  await assert.rejects(submitDialog(form, "Save"), /Europe\/Nowhere/);
  await form.getByRole("textbox").fill("Europe/Berlin");
  await form.getByRole("button", { name: "Save" }).click();
  await page.locator(".timeline").getByText(/14:00 \+02:00/).waitFor();
  await hydrated(page);
  await page.getByLabel("Time (UTC)").fill("2026-09-10 15:18 local");
  await page.getByLabel("Timeline entry").fill("In local time");
  await page.keyboard.press("Enter");
  assert.match(await entry(page, "In local time").innerText(), /^13:18\s+10 Sep 15:18 \+02:00/);

  await chooseFromMenu(page, "Import and export", "Paste entries");
  await form.getByLabel("One entry per line").fill("7 Sep 2026 15:18 M-99 replaced\n3:20 PM checked the network");
  const zone = form.getByRole("radio", { name: "Europe/Berlin" });
  assert.ok(await zone.evaluate((field) => field.validity.valueMissing));
  await zone.check();
  await form.getByRole("button", { name: "Preview" }).click();
  await form.getByText("2 entries, 7 Sep 2026 13:18:00 to 13:20:00 UTC").waitFor();
  await submitDialog(form, "Add entries");
  const pasted = (await storedEntries()).filter(({ told }) => told?.zone === "Europe/Berlin");
  assert.deepEqual(pasted.map(({ text, cites }) => [text, cites]), [["`M-99` replaced", []], ["checked the network", []]]);
});

test("forty pasted lines across midnight are added together", async (t) => {
  const page = await open(t);
  const times = Array.from({ length: 40 }, (_, index) => Date.parse("2026-09-08T22:00:00Z") + index * 360_000);
  const lines = times.map((at, index) => `${new Date(at).toISOString().slice(11, 16)} line ${index}`).join("\n");
  const form = await openDialog(page, "paste-entries");
  await form.getByLabel("One entry per line").fill(lines);
  await form.getByLabel("Date of the first line").fill("2026-09-08");
  await form.getByRole("button", { name: "Preview" }).click();
  await submitDialog(form, "Add entries");
  const added = (await storedEntries()).filter(({ text }) => /^line \d+$/.test(text));
  assert.deepEqual(added.map(({ occurred }) => occurred.at / 1000), times);
  await page.getByRole("button", { name: "Show earlier entries" }).click();
  await entry(page, "We upgraded the cluster").waitFor();
});

test("the post-mortem's timeline appendix contains the chart", async () => {
  assert.match(await get("/i/lock-convoy/post-mortem.html?appendices=timeline"), /<svg[^>]* class="tl"/);
});

test("signing out clears the time zone", async () => {
  const response = await post(demo.address, `${await demo.be("demo-coordinator")}; inquest-zone=Europe/Berlin`, "sign-out", {});
  const cleared = response.headers.getSetCookie().filter((line) => line.includes("Max-Age=0")).map((line) => line.split(";")[0]);
  assert.deepEqual(cleared.sort(), ["inquest-zone=", "inquest="]);
});
