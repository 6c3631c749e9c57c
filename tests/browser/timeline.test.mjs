// The timeline: lanes over time, zoomed and moved, entered by the line.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { hydrated } from "./demo.mjs";
import { browser, demo } from "./on-demo.mjs";
import { findBarriers, openPage } from "./support.mjs";

const path = "/i/lock-convoy/timeline";
const marks = (page) => page.locator(".timeline svg a").evaluateAll((marks) => marks.map((mark) => mark.querySelector("title").textContent));

/** Waits for the browser's own drawing, which fits its place: it comes with the incident's state, after the page was taken over. */
const redrawn = (page) =>
  page.waitForFunction(() => {
    const [place, drawing] = [document.querySelector(".timeline"), document.querySelector(".timeline svg")];
    return drawing.getBoundingClientRect().width <= place.clientWidth;
  });

test("the day of the incident shows its moments and actions in their lanes, each named", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", `${path}?from=2026-09-10T12:00:00Z&to=2026-09-10T18:00:00Z&lanes=broker`);
  const named = await marks(page);
  const rows = await page.locator("table.moments tbody tr").allInnerTexts();
  const lanes = await page.locator(".timeline svg > text").allTextContents();
  await context.close();
  assert.ok(named.some((label) => label.startsWith("10 Sep 13:18 to 15:49, moment M-12: Broker A")), named.join("\n"));
  assert.ok(named.some((label) => /^10 Sep 2026 17:41:14, action A-2: Stop the eight/.test(label)), named.join("\n"));
  assert.ok(lanes.includes("broker A"), lanes.join());
  assert.ok(rows.some((row) => row.includes("10 Sep 15:31 to 15:49") && row.includes("E-")), rows.join("\n"));
  assert.deepEqual(complaints, []);
});

test("without scripts the drawing, its links and the rows are there", async () => {
  const context = await browser.newContext({ javaScriptEnabled: false });
  await demo.enter(context, "demo-coordinator");
  const page = await context.newPage();
  await page.goto(`${demo.address}${path}`);
  const cluster = page.locator('.timeline svg a[href*="from="]').first();
  const before = await page.locator("figure [role=status]").innerText();
  await cluster.click();
  await page.waitForURL(/from=/);
  const after_ = await page.locator("figure [role=status]").innerText();
  const rows = await page.locator("table.moments tbody tr").count();
  await context.close();
  assert.notEqual(after_, before);
  assert.ok(rows > 0);
});

test("entries are pinned one by one and unpinned, also without scripts", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", path);
  const ids = await page.getByRole("button", { name: /^Pin M-/ }).evaluateAll((keys) => keys.slice(0, 2).map((key) => key.value));
  const pin = (page, id) => page.getByRole("button", { name: `Pin ${id} to the post-mortem`, exact: true });
  const unpin = (page, id) => page.getByRole("button", { name: `${id} is pinned to the post-mortem: unpin it` });
  // The second before the first was answered.
  for (const id of ids) await pin(page, id).click();
  for (const id of ids) await unpin(page, id).waitFor();
  await unpin(page, ids[0]).click();
  await pin(page, ids[0]).waitFor();
  await context.close();

  const plain = await browser.newContext({ javaScriptEnabled: false });
  await demo.enter(plain, "demo-coordinator");
  const without = await plain.newPage();
  await without.goto(`${demo.address}${path}`);
  await unpin(without, ids[1]).click();
  await pin(without, ids[1]).waitFor();
  await plain.close();
  assert.deepEqual(complaints, []);
});

test("keys move and zoom, and the address says where", async () => {
  const { context, page } = await demo.open(browser, "demo-coordinator", `${path}?from=2026-09-10T12:00:00Z&to=2026-09-10T16:00:00Z`);
  await page.locator(".timeline").focus();
  await page.keyboard.press("+");
  await page.getByText("10 Sep 2026 13:00:00 to 15:00:00 UTC").first().waitFor();
  await page.keyboard.press("ArrowRight");
  await page.getByText("10 Sep 2026 13:30:00 to 15:30:00 UTC").first().waitFor();
  await page.waitForURL(/from=2026-09-10T13:30:00Z&to=2026-09-10T15:30:00Z/);
  await page.keyboard.press("-");
  await page.getByText("10 Sep 2026 12:30:00 to 16:30:00 UTC").first().waitFor();
  await page.keyboard.press("0");
  await page.waitForURL((url) => !url.search.includes("from"));
  // Tab goes from the drawing to its first mark, Enter opens it.
  await page.goto(`${demo.address}${path}?from=2026-09-10T13:00:00Z&to=2026-09-10T14:00:00Z`);
  await hydrated(page);
  await redrawn(page);
  await page.locator(".timeline").focus();
  await page.keyboard.press("Tab");
  const label = await page.evaluate(() => document.activeElement.querySelector("title").textContent);
  await page.keyboard.press("Enter");
  await page.waitForURL(/\/i\/lock-convoy\/[A-Z]-\d+/);
  await context.close();
  assert.match(label, /^10 Sep/);
});

test("by recorded at, the list says what was known when", async () => {
  const { context, page } = await demo.open(browser, "demo-coordinator", `${path}?by=recorded&from=2026-09-10T07:00:00Z&to=2026-09-10T13:00:00Z`);
  const named = await marks(page);
  await context.close();
  // What happened at 13:18 was not known before 13.
  assert.ok(named.length > 0 && !named.some((label) => label.includes("M-12:")), named.join("\n"));
});

test("looking back shows only what was on record then", async () => {
  const { context, page } = await demo.open(browser, "demo-coordinator", `${path}?at=2026-09-10T13:00:00Z`);
  const rows = (await page.locator("table.moments tbody tr").allInnerTexts()).join("\n");
  await context.close();
  assert.ok(rows.includes("M-11") && !rows.includes("M-12 ") && !rows.includes("M-16"), rows);
});

test("forty lines over midnight are added in one go, or none if one can't be read", async () => {
  const { context, page } = await demo.open(browser, "demo-coordinator", path);
  await page.getByText("Paste lines").click();
  const lines = Array.from({ length: 40 }, (_, n) => {
    const mins = 22 * 60 + n * 6;
    return `${String(Math.floor(mins / 60) % 24).padStart(2, "0")}:${String(mins % 60).padStart(2, "0")} line ${n}`;
  });
  await page.getByLabel("Lines of HH:MM text, oldest first").fill([...lines, "no time here"].join("\n"));
  await page.getByLabel("Day of the first line").fill("2026-09-08");
  await page.getByRole("button", { name: "Add the lines" }).click();
  await page.getByText(/line 41: "no time here" does not begin with a time/).waitFor();
  await page.getByLabel("Lines of HH:MM text, oldest first").fill(lines.join("\n"));
  await page.getByRole("button", { name: "Add the lines" }).click();
  await page.getByText("Added 40 entries, 8 Sep 22:00 to 9 Sep 01:54 UTC.").waitFor();
  const { moments } = await page.evaluate(async () => (await (await fetch("/i/lock-convoy/state")).json()).state);
  await context.close();
  const added = Object.values(moments).filter(({ text }) => /^line \d+$/.test(text));
  const first = Date.parse("2026-09-08T22:00:00Z");
  assert.deepEqual(
    added.map(({ text, occurred }) => [text, occurred.at]),
    lines.map((_, n) => [`line ${n}`, (first + n * 360_000) * 1000]),
  );
});

test("the page has no barrier and fits its window, wide and narrow", async () => {
  for (const [width, colorScheme] of [[1440, "light"], [390, "dark"]]) {
    const { context, page, complaints } = await openPage(browser, { viewport: { width, height: 900 }, colorScheme });
    await demo.enter(context, "demo-coordinator");
    await page.goto(`${demo.address}${path}`);
    await hydrated(page);
    const sideways = await page.evaluate(() => document.documentElement.scrollWidth - window.innerWidth);
    const barriers = await findBarriers(page);
    await context.close();
    assert.deepEqual({ width, complaints, barriers, sideways: Math.max(0, sideways) }, { width, complaints: [], barriers: [], sideways: 0 });
  }
});

test("the exported post-mortem holds the timeline, the leadership and the experiment as vectors", async () => {
  const cookie = await demo.be("demo-coordinator");
  const html = await (await fetch(`${demo.address}/i/lock-convoy/post-mortem.html`, { headers: { cookie } })).text();
  const figures = [...html.matchAll(/<figure>([\s\S]*?)<\/figure>/g)].map(([, figure]) => figure);
  const has = (...words) => figures.some((figure) => figure.includes("<svg") && words.every((word) => figure.includes(word)));
  assert.ok(has("class=\"tl\"", "M-12"), "the timeline");
  assert.ok(has("E-55"), "led partitions");
  assert.ok(has("A-2") || has("E-91"), "the experiment");
});

test("the window is a file: its entries as a table, its drawing as a picture for other programs", async () => {
  const { context, page } = await demo.open(browser, "demo-coordinator", `${path}?from=2026-09-10T17:00:00Z&to=2026-09-10T18:00:00Z`);
  const file = async (name) => {
    const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("link", { name, exact: true }).click()]);
    return readFile(await download.path(), "utf8");
  };
  const [table, drawing] = [await file("CSV"), await file("SVG")];
  await context.close();
  assert.match(table, /^id,kind,occurred,until,precision,text,evidence,recorded,first written by,retracted,corrected\n/);
  assert.match(table, /^A-2,action,2026-09-10T17:41:14Z,,second,"?Stop the eight/m);
  assert.ok(drawing.startsWith("<svg xmlns=") && drawing.includes("Timeline of lock-convoy, Inquest") && !drawing.includes("var(--"));
});

test("a moment is corrected on its page, marked as a milestone, and the timeline says how long it took", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", "/i/lock-convoy/M-12");
  await page.getByText("Correct it, or say when it ended").click();
  // Without a day: that of the moment.
  await page.getByLabel("When, UTC").fill("13:18");
  await page.getByLabel("Until").fill("2026-09-10 15:49");
  await page.getByRole("button", { name: "Save correction" }).click();
  await page.getByText("Before it was corrected").waitFor();
  assert.equal(await page.getByLabel("Milestone").inputValue(), "", "nothing is chosen beforehand");
  await page.getByLabel("Milestone").selectOption("detected");
  await page.getByRole("button", { name: "Set milestone" }).click();
  await page.locator("main p .st", { hasText: "detected" }).waitFor();
  await page.goto(`${demo.address}/i/lock-convoy/timeline`);
  await hydrated(page);
  const turns = await page.getByRole("table", { name: "Milestones of the incident" }).getByRole("row").allInnerTexts();
  await page.goto(`${demo.address}/i/lock-convoy/M-12`);
  await hydrated(page);
  const [clear, detected] = [page.getByRole("button", { name: 'Clear "detected"' }), page.locator("main p .st", { hasText: "detected" })];
  await clear.click();
  await detected.waitFor({ state: "detached" });
  // Once more on the same page is no repeat of the first time.
  await page.getByLabel("Milestone").selectOption("detected");
  await page.getByRole("button", { name: "Set milestone" }).click();
  await clear.click();
  await detected.waitFor({ state: "detached" });
  await context.close();
  // Onset on 2 September 17:46, blocked on 10 September 13:18: 7 days, 19 hours and 32 minutes.
  assert.match(turns.find((row) => row.startsWith("detected")), /10 Sep 13:18 M-12\s+after 7\sd 19\sh/);
  assert.match(turns.find((row) => row.startsWith("mitigated")), /M-16/);
  assert.deepEqual(complaints, []);
});

test("a chat export becomes evidence, and what is chosen of it moments that cite its lines", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", path);
  const chat = [
    { type: "message", user: "U1", text: "Broker A blocks again", ts: "1789046285.000100", user_profile: { real_name: "Mara" } },
    { type: "message", user: "U1", text: "lunch?", ts: "1789046290.000100" },
    { type: "message", user: "U2", text: "Restarted it", ts: "1789046400.000100", edited: { ts: "1789046460.000000" } },
  ];
  await page.getByText("From a chat, a table or a log").click();
  await page.getByLabel(/^File, at most/).setInputFiles({ name: "export.json", mimeType: "application/json", buffer: Buffer.from(JSON.stringify(chat)) });
  await page.getByRole("button", { name: "Add as evidence" }).click();
  await page.waitForURL(/\/E-\d+#timeline$/);
  const id = page.url().match(/E-\d+/)[0];
  await page.getByLabel(`Put ${id}:1 on the timeline`).check();
  await page.getByLabel(`Put ${id}:3 on the timeline`).check();
  // An export of Slack holds no links.
  await page.getByLabel(/^Link of the Slack channel/).fill("https://example.slack.com/archives/C012AB3CD");
  await page.getByRole("button", { name: "Put 2 on the timeline" }).click();
  await page.getByText("Added 2 entries, 10 Sep 13:18 to 13:20 UTC.").waitFor();
  const { moments } = await page.evaluate(async () => (await (await fetch("/i/lock-convoy/state")).json()).state);
  const added = Object.values(moments).filter(({ cites }) => cites.some((cite) => cite.id === id));
  assert.deepEqual(added.map(({ text, told, cites }) => [text, told.who, told.edited, told.link, cites[0].line]), [
    ["Broker A blocks again", "Mara", undefined, "https://example.slack.com/archives/C012AB3CD/p1789046285000100", 1],
    ["Restarted it", "U2", 1_789_046_460_000_000, "https://example.slack.com/archives/C012AB3CD/p1789046400000100", 3],
  ]);
  // Once more it offers only what is not there yet.
  await page.reload();
  await hydrated(page);
  await page.locator("details", { hasText: "Put entries on the timeline" }).getByRole("link", { name: added[0].id }).waitFor();
  await context.close();
  assert.deepEqual(complaints, []);
});

test("a zone stands beside UTC once it is chosen, and a local time is taken as one", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", `${path}?from=2026-09-10T12:00:00Z&to=2026-09-10T16:00:00Z`);
  await page.locator(".who > summary").click();
  // The browser of the tests stands in New York.
  assert.equal(await page.getByLabel("Local time beside UTC").inputValue(), "America/New_York");
  await page.getByLabel("Local time beside UTC").fill("Europe/Nowhere");
  await page.getByRole("button", { name: "Show it" }).click();
  await page.getByText(/there is no zone "Europe\/Nowhere"/).waitFor();
  await page.getByLabel("Local time beside UTC").fill("Europe/Berlin");
  await page.getByRole("button", { name: "Show it" }).click();
  await page.locator(".clock", { hasText: "+02:00" }).or(page.locator(".clock", { hasText: "+01:00" })).waitFor();
  await page.goto(`${demo.address}${path}?from=2026-09-10T12:00:00Z&to=2026-09-10T16:00:00Z`);
  await hydrated(page);
  const drawing = await page.locator(".timeline svg").innerHTML();
  assert.match(drawing, />14:30 \+02:00</, "below 12:30 UTC");
  await page.keyboard.press("t");
  await page.getByLabel("What happened").first().fill("By a local clock");
  await page.getByLabel(/^When, UTC; or 15:18 local, by Europe\/Berlin/).fill("2026-09-10 15:18 local");
  await page.keyboard.press("Enter");
  await page.locator("table.moments", { hasText: "By a local clock" }).waitFor();
  const row = await page.locator("table.moments tr", { hasText: "By a local clock" }).innerText();
  await context.close();
  assert.match(row, /10 Sep 13:18\s+10 Sep 15:18 \+02:00/);
  // The browser itself notes the refusal of the zone that is none.
  assert.deepEqual(complaints.filter((line) => !line.includes("422")), []);
});

test("the cursor of a timeline stands at the time of a chart's cursor in another window", async () => {
  const window = "from=2026-09-10T12:00:00Z&to=2026-09-10T20:00:00Z";
  const { context, page } = await demo.open(browser, "demo-coordinator", `${path}?${window}`);
  const cursor = page.locator(".tl-cursor");
  await cursor.waitFor({ state: "attached" });
  await redrawn(page);
  const chart = await context.newPage();
  await chart.goto(`${demo.address}/i/lock-convoy/E-109`);
  await chart.locator(".chart-host").focus();
  await chart.keyboard.press("End");
  await cursor.getByText("18:00:00").waitFor();
  const [line, drawing] = [await cursor.boundingBox(), await page.locator(".timeline svg").boundingBox()];
  await context.close();
  // Six of eight hours along an axis between the names of the lanes, 130 pixels, and a margin of 14.
  assert.ok(Math.abs(line.x - (drawing.x + 130 + 0.75 * (drawing.width - 144))) < 2, `${line.x - drawing.x}`);
});

test("on a small screen all of the window is in sight", async () => {
  const { context, page } = await demo.open(browser, "demo-coordinator", path, { viewport: { width: 390, height: 900 } });
  await redrawn(page);
  const last = (await marks(page)).some((label) => label.includes("11 Sep 08:06"));
  await context.close();
  assert.ok(last, "the newest entry stands in it");
});

test("on paper all of the window is there, drawn as wide as the page", async () => {
  const { context, page } = await demo.open(browser, "demo-coordinator", path);
  await redrawn(page);
  const width = () => Number(document.querySelector(".timeline svg").getAttribute("width"));
  const onScreen = await page.evaluate(width);
  await page.evaluate(() => addEventListener("beforeprint", () => (window.printed = document.querySelector(".timeline svg").getAttribute("width"))));
  await page.pdf({ format: "A4" });
  const onPaper = await page.evaluate(() => Number(window.printed));
  await page.waitForFunction((width) => Number(document.querySelector(".timeline svg").getAttribute("width")) === width, onScreen);
  await context.close();
  assert.equal(onPaper, 665);
});

test("a time without an entry is a question that is filed with one key", async () => {
  const { context, page } = await demo.open(browser, "demo-coordinator", `${path}?from=2026-09-10T12:00:00Z&to=2026-09-10T18:00:00Z`);
  const gaps = page.locator("section", { has: page.getByRole("heading", { name: "Gaps" }) });
  await gaps.getByLabel("Longer than, minutes").fill("30");
  await gaps.getByRole("button", { name: "Show" }).click();
  await page.waitForURL(/gap=30/);
  await hydrated(page);
  // From the last thing that is known of the first fault to the block of broker A.
  const gap = gaps.getByRole("listitem").filter({ hasText: "12:45:00 to 13:18:00" });
  await gap.getByText("Ask a stream").click();
  await gap.getByRole("button", { name: "Ask" }).click();
  await gap.getByText(/^Asked as Q-\d+/).waitFor();
  // Whoever comes later does not ask the same.
  await page.reload();
  await gap.getByText(/^Asked as Q-\d+/).waitFor();
  const again = await gap.getByText("Ask a stream").count();
  await context.close();
  assert.equal(again, 0);
});

test("with the shift key the wheel zooms about the pointer", async () => {
  const { context, page } = await demo.open(browser, "demo-coordinator", `${path}?from=2026-09-10T12:00:00Z&to=2026-09-10T16:00:00Z`);
  await redrawn(page);
  const drawing = await page.locator(".timeline svg").boundingBox();
  // The lanes begin after their names, 130 pixels, and end 14 before the edge.
  await page.mouse.move(drawing.x + 130 + 0.25 * (drawing.width - 144), drawing.y + 40);
  await page.keyboard.down("Shift");
  await page.mouse.wheel(0, -240);
  await page.keyboard.up("Shift");
  // 13:00 stays where it was, to a pixel.
  await page.getByText(/^10 Sep 2026 12:(29|30):\d\d to 14:(29|30):\d\d UTC$/).first().waitFor();
  await context.close();
});

test("the time of a moment is that of the last t, unless it was typed", async () => {
  const { context, page } = await demo.open(browser, "demo-coordinator", path);
  const time = page.locator("details[data-key=t] [name=at]");
  const press = async () => {
    await page.getByRole("heading", { name: "Timeline", exact: true }).click();
    await page.keyboard.press("t");
    return time.inputValue();
  };
  const first = await press();
  await page.waitForFunction((first) => Date.now() > Date.parse(first) + 2_000, first);
  const second = await press();
  await time.fill("13:18");
  const third = await press();
  await context.close();
  assert.ok(Date.parse(second) > Date.parse(first), `${first}, then ${second}`);
  assert.equal(third, "13:18");
});

test("below a chart stands what happened then, under the same cursor", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", "/i/lock-convoy/E-109");
  await page.getByText("What happened then").click();
  await page.locator(".timeline svg a").first().waitFor();
  await page.locator(".tl-cursor").waitFor({ state: "attached" });
  await page.locator(".chart-host").focus();
  await page.keyboard.press("End");
  await page.locator(".tl-cursor").getByText("18:00:00").waitFor();
  assert.deepEqual(await findBarriers(page), []);
  await context.close();
  assert.deepEqual(complaints, []);
});

test("a moment is added over every page with one key, and Escape leads back", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", "/i/lock-convoy/E-17");
  const dialog = page.getByRole("dialog", { name: "Add a moment" });
  const hypotheses = page.getByRole("link", { name: "Hypotheses", exact: true });
  await hypotheses.focus();
  await page.keyboard.press("t");
  // The focus is in the first field, and the time is that at which the key was pressed.
  await page.waitForFunction(() => document.activeElement?.id === "moment-text" && document.querySelector("dialog [name=at]").value);
  assert.equal(await dialog.getByLabel("Evidence", { exact: true }).inputValue(), "E-17");
  assert.deepEqual(await findBarriers(page), []);
  await page.keyboard.press("Escape");
  await dialog.waitFor({ state: "detached" });
  assert.equal(await hypotheses.evaluate((link) => document.activeElement === link), true);
  await page.keyboard.press("t");
  await dialog.getByLabel("What happened").fill("The disks are looked at.");
  await page.keyboard.press("Enter");
  await page.getByRole("status").filter({ hasText: /^M-\d+ is on record, .* UTC\.$/ }).waitFor();
  await dialog.waitFor({ state: "detached" });
  // The next one is another, however alike they are typed.
  await page.keyboard.press("t");
  await dialog.getByLabel("What happened").fill("The disks are all right.");
  await page.keyboard.press("Enter");
  await dialog.waitFor({ state: "detached" });
  const { moments } = await page.evaluate(async () => (await (await fetch("/i/lock-convoy/state")).json()).state);
  assert.equal(Object.values(moments).filter(({ text }) => text.startsWith("The disks are ")).length, 2);
  assert.ok(page.url().endsWith("/E-17"));
  await context.close();
  assert.deepEqual(complaints, []);
});

test("a moment that was added is named with its time", async () => {
  const { context, page } = await demo.open(browser, "demo-coordinator", path);
  await page.keyboard.press("t");
  await page.getByLabel("What happened").first().fill("A second dump is taken.");
  await page.getByLabel(/^When, UTC/).first().fill("10 Sep 18:20");
  await page.keyboard.press("Enter");
  await page.getByRole("status").filter({ hasText: /^M-\d+ is on record, 10 Sep 18:20 UTC\.$/ }).waitFor();
  await context.close();
});

test("pasted lines show when they were by UTC before they are sent, and whoever has a zone of their own says which clock it was", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", path);
  await context.addCookies([{ name: "inquest-zone", value: "Europe/Berlin", url: demo.address }]);
  await page.reload();
  await hydrated(page);
  await page.getByText("Paste lines").click();
  await page.getByLabel("Lines of HH:MM text, oldest first").fill("7 Sep 2026 15:18 checked the disks\n3:20 PM checked the network");
  const [zone, add] = [page.getByLabel("Times are in"), page.getByRole("button", { name: "Add the lines" })];
  await add.click();
  assert.ok(await zone.evaluate((field) => field.matches(":invalid")), "no clock is chosen beforehand");
  await zone.selectOption("Europe/Berlin");
  await page.getByText("Reads as 7 Sep 2026 13:18:00 to 13:20:00 UTC.").waitFor();
  await add.click();
  await page.getByText("Added 2 entries, 7 Sep 13:18 to 13:20 UTC; their times were read as Europe/Berlin.").waitFor();
  await context.close();
  assert.deepEqual(complaints, []);
});

test("whoever signs out leaves no zone behind for the next one at that browser", async () => {
  const cookie = `${await demo.be("demo-coordinator")}; inquest-zone=Europe/Berlin`;
  const headers = { cookie, "content-type": "application/x-www-form-urlencoded", "sec-fetch-site": "same-origin", accept: "text/html" };
  const answer = await fetch(`${demo.address}/rpc/sign-out`, { method: "POST", redirect: "manual", headers, body: "" });
  const forgotten = answer.headers.getSetCookie().filter((line) => line.includes("Max-Age=0")).map((line) => line.split(";")[0]);
  assert.deepEqual(forgotten.sort(), ["inquest-zone=", "inquest="]);
});
