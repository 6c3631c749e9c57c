// Looking back: what was believed at a time, on every page, folded in the browser, with nothing to write it over.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { before, test } from "node:test";
import { readState } from "./demo.mjs";
import { until } from "./desk.mjs";
import { browser, demo } from "./on-demo.mjs";
import { findBarriers, openPage } from "./support.mjs";

/** A retraction of a finding, and a moment a second before it, as an address names it. */
let fall;
before(async () => {
  const state = await readState(demo.address, await demo.be("demo-coordinator"));
  const retraction = Object.values(state.retractions).find(({ claim }) => claim.startsWith("F-"));
  fall = { ...retraction, before: iso(retraction.stamp.at - 1_000_000), at: iso(retraction.stamp.at) };
});

const room = "/i/lock-convoy";
const iso = (micros) => new Date(micros / 1000).toISOString();
const open = (person, path, options) => demo.open(browser, person, path, options);
const banner = (page) => page.locator(".as-of .info");
const struck = (page) => page.locator("main .retraction");

/** Opens the control by its key and waits until the log is there: the first event is then shown. */
async function lookBack(page) {
  await page.keyboard.press("[");
  await page.getByLabel("Recorded time").press("Home");
  await banner(page).waitFor();
}

/** `[shown, of]`: the last event of what is shown, and the last there is. */
async function events(page) {
  return (await banner(page).textContent()).match(/Event (\d+) of (\d+)/).slice(1).map(Number);
}

const settled = (page) => page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve))));

async function write(person, text) {
  const answer = await fetch(`${demo.address}/rpc/write-paragraph`, {
    method: "POST",
    headers: { accept: "application/json", "content-type": "application/x-www-form-urlencoded", "sec-fetch-site": "same-origin", cookie: await demo.be(person) },
    body: new URLSearchParams({ slug: "lock-convoy", command_id: randomUUID(), text }),
  });
  assert.equal(answer.status, 200);
  return answer.json();
}

test("a link to a time before a retraction shows the finding standing, and back to now shows it fallen", async () => {
  const { context, page, complaints } = await open("demo-coordinator", `${room}/${fall.claim}?at=${fall.before}`);
  await banner(page).getByText("As of").waitFor();
  assert.equal(await struck(page).count(), 0);
  assert.ok((await banner(page).textContent()).includes(fall.claim), "the banner names what fell since");
  await page.getByRole("link", { name: "Back to live" }).click();
  await struck(page).first().waitFor();
  assert.equal(await banner(page).count(), 0);
  await page.waitForURL(`${demo.address}${room}/${fall.claim}`);
  await context.close();
  assert.deepEqual(complaints, []);
});

test("the server itself shows that time, before any script", async () => {
  const cookie = await demo.be("demo-coordinator");
  const texts = [];
  for (const at of [fall.before, fall.at]) {
    const { context, page } = await openPage(browser, { javaScriptEnabled: false });
    await demo.enter(context, "demo-coordinator");
    await page.goto(`${demo.address}${room}/${fall.claim}?at=${at}`);
    texts.push([await struck(page).count() > 0, await banner(page).isVisible(), await page.locator("main form button:visible").count()]);
    await context.close();
  }
  assert.deepEqual(texts, [[false, true, 0], [true, true, 0]]);
  const gone = await fetch(`${demo.address}/i/lock-convoy/log?after=0&epoch=1`, { headers: { cookie } });
  assert.equal(gone.status, 410);
});

test("before any script, a chart of that time leaves out what was noted later", async () => {
  const cookie = await demo.be("demo-coordinator");
  const page = await (await fetch(`${demo.address}${room}/E-55?at=2026-09-10T14:00:00Z`, { headers: { cookie } })).text();
  assert.match(page, /<img[^>]*\/E-55\/chart\.svg\?alone=true/);
});

test("the browser shows of ten times what the server shows of them", async () => {
  const { context, page, complaints } = await open("demo-coordinator", room);
  await lookBack(page);
  const slider = page.locator(".history-bar input[type=range]");
  const max = Number(await slider.getAttribute("max"));
  const entries = () => {
    // Only a script adds the notices of checked numbers.
    const main = document.querySelector("main").cloneNode(true);
    for (const notice of main.querySelectorAll(".number-status")) notice.remove();
    return [...main.querySelectorAll("article.note-entry, .overview-main .row")].map((entry) => entry.textContent.replaceAll(/\s+/g, ""));
  };
  let seed = 7;
  for (let round = 0; round < 10; round += 1) {
    seed = (seed * 16_807) % 2_147_483_647;
    await slider.fill(String(Math.floor((seed / 2_147_483_647) * max)));
    await settled(page);
    const at = await page.locator(".as-of .info time").getAttribute("datetime");
    const { context: other, page: plain } = await openPage(browser, { javaScriptEnabled: false });
    await demo.enter(other, "demo-coordinator");
    await plain.goto(`${demo.address}${room}?at=${at}`);
    const served = await plain.locator("article.note-entry, .overview-main .row").evaluateAll((all) => all.map((entry) => entry.textContent.replaceAll(/\s+/g, "")));
    await other.close();
    await until(`the rows of ${at}`, async () => (await page.evaluate(entries)).length === served.length);
    assert.deepEqual(await page.evaluate(entries), served, at);
  }
  await context.close();
  assert.deepEqual(complaints, []);
});

test("by keyboard: back and on by events and hours, to the first, and to now", async () => {
  const { context, page, complaints } = await open("demo-metrics", room);
  await lookBack(page);
  const [first, of] = await events(page);
  await page.keyboard.press("ArrowRight");
  const [next] = await events(page);
  assert.ok(first < next && next < of, `${first}, ${next} of ${of}`);
  await page.keyboard.press("ArrowLeft");
  assert.deepEqual(await events(page), [first, of]);
  const time = () => page.locator(".as-of .info time").getAttribute("datetime");
  const begun = Date.parse(await time());
  await page.keyboard.press("PageUp");
  assert.equal(Date.parse(await time()) - begun, 3_600_000);
  await page.keyboard.press("End");
  await banner(page).waitFor({ state: "detached" });
  // Outside a field the brackets step, and Escape leads back.
  await page.locator("main").focus();
  await page.keyboard.press("[");
  await banner(page).waitFor();
  assert.equal((await events(page))[1] - (await events(page))[0] > 0, true);
  await page.keyboard.press("Escape");
  await banner(page).waitFor({ state: "detached" });
  await context.close();
  assert.deepEqual(complaints, []);
});

test("a typed time is exact, and one that is none says so", async () => {
  const { context, page, complaints } = await open("demo-metrics", room);
  await page.keyboard.press("b");
  const field = page.getByLabel("Time (UTC)");
  await field.fill("yesterday");
  await field.press("Enter");
  await page.locator("dialog [role=alert]", { hasText: "yesterday" }).waitFor();
  await field.fill("2026-09-10 17:00");
  await field.press("Enter");
  await page.waitForURL(`${demo.address}${room}?at=2026-09-10T17:00:00Z`);
  assert.equal(await page.locator(".as-of .info time").textContent(), "10 Sep 2026 17:00:00 UTC");
  await context.close();
  assert.deepEqual(complaints, []);
});

for (const path of [room, `${room}/hypotheses`]) {
  test(`no request is made while one steps through ${path}, once the log is there`, async () => {
    const { context, page, complaints } = await open("demo-code-review", path);
    await lookBack(page);
    await settled(page);
    const asked = [];
    // Charts and proofs are drawn from stored evidence, which only the server has. The first chart also loads its script.
    page.on("request", (request) => /\/(chart-cards|rpc\/room|rpc\/steps|hover\.js)/.test(request.url()) || asked.push(request.url()));
    for (let step = 0; step < 30; step += 1) await page.keyboard.press(step % 10 === 9 ? "PageUp" : "ArrowRight");
    await page.waitForURL(/\?at=/);
    await settled(page);
    await context.close();
    assert.deepEqual({ asked, complaints }, { asked: [], complaints: [] });
  });
}

for (const path of [room, `${room}/hypotheses`, `${room}/s/metrics`, `${room}/F-1`, `${room}/Q-4`, `${room}/E-2`, `${room}/M-1`, `${room}/timeline`]) {
  test(`nothing can be written from ${path} as it was`, async () => {
    const { context, page, complaints } = await open("demo-metrics", `${path}?at=2026-09-11T07:00:00Z`);
    const posted = [];
    page.on("request", (request) => request.method() === "POST" && posted.push(request.url()));
    for (const key of ["q", "f", "h", "n", "t", "r"]) await page.keyboard.press(key);
    await page.keyboard.press("Control+Enter");
    await settled(page);
    const writes = page.locator("form[method=post] :is(button, input, textarea, select):visible, main [href^='?dialog=retract']:visible, main [href^='?dialog=new']:visible, button[type=submit]:not(form[method=get] *):visible");
    const left = await writes.evaluateAll((all) => all.map((one) => one.outerHTML));
    await context.close();
    assert.deepEqual({ left, posted, complaints }, { left: [], posted: [], complaints: [] });
  });
}

test("what happens meanwhile is collected and does not move the screen", async () => {
  const { context, page, complaints } = await open("demo-coordinator", room);
  await lookBack(page);
  await page.keyboard.press("PageUp");
  const [shown, of] = await events(page);
  const before = await page.locator(".card.note").textContent();
  await write("demo-metrics", "Written while another reads the past.");
  await page.waitForFunction((of) => document.querySelector(".as-of .info").textContent.includes(`of ${of + 1}.`), of);
  assert.deepEqual(await events(page), [shown, of + 1]);
  assert.equal(await page.locator(".card.note").textContent(), before);
  await page.keyboard.press("Escape");
  await page.locator(".card.note", { hasText: "Written while another reads the past." }).waitFor();
  await context.close();
  assert.deepEqual(complaints, []);
});

test("links within the incident keep the time, and the browser's back button leads there again", async () => {
  const { context, page, complaints } = await open("demo-coordinator", `${room}/${fall.claim}?at=${fall.before}`);
  await page.getByRole("link", { name: "Overview", exact: true }).first().click();
  await page.waitForURL((url) => url.pathname === room && url.searchParams.get("at") !== null);
  await page.locator(".card.note").waitFor();
  assert.ok(await banner(page).isVisible());
  await page.keyboard.press("Escape");
  await banner(page).waitFor({ state: "detached" });
  await page.goBack();
  await banner(page).waitFor();
  await context.close();
  assert.deepEqual(complaints, []);
});

test("what changed since then is a list, and so is what changed between two times", async () => {
  const { context, page, complaints } = await open("demo-coordinator", `${room}?at=${fall.before}`);
  await page.getByRole("link", { name: "Activity log" }).click();
  const rows = page.locator("dialog li");
  await rows.filter({ hasText: fall.claim }).filter({ hasText: "retracted" }).first().waitFor();
  const all = await rows.count();
  await page.getByLabel("To (UTC)").first().fill(fall.at);
  await page.getByLabel("To (UTC)").first().press("Enter");
  await page.waitForFunction((all) => document.querySelectorAll("dialog li").length < all, all);
  await rows.filter({ hasText: fall.claim }).first().waitFor();
  await context.close();
  assert.deepEqual(complaints, []);
});

test("what was not there yet says so", async () => {
  const { context, page, complaints } = await open("demo-coordinator", `${room}/${fall.id}?at=${fall.before}`);
  await page.getByText(`${fall.id} did not exist yet at this time.`).waitFor();
  assert.equal(await page.locator("main").isVisible(), false);
  await page.keyboard.press("Escape");
  await page.locator("main", { hasText: fall.claim }).waitFor();
  await context.close();
  assert.deepEqual(complaints, []);
});

test("an address with a time that is none says so and shows now", async () => {
  const { context, page, complaints } = await open("demo-coordinator", `${room}?at=lunch`);
  await page.getByText('"lunch" is not a time').waitFor();
  assert.equal(await banner(page).count(), 0);
  await context.close();
  assert.deepEqual(complaints, []);
});

test("the log in chunks holds every event once", async () => {
  const cookie = await demo.be("demo-code-review");
  const { seq } = await readState(demo.address, cookie);
  const answer = await fetch(`${demo.address}${room}/log?after=10&epoch=0`, { headers: { cookie } });
  const entries = await answer.json();
  assert.deepEqual(entries.map((entry) => entry.seq), Array.from({ length: seq - 10 }, (_, place) => place + 11));
  assert.match(answer.headers.get("cache-control"), /^private/);
});

for (const [width, colorScheme] of [[1440, "light"], [390, "dark"]]) {
  for (const path of [room]) {
    test(`${path} as it was, with what changed, has no barrier at ${width} px, ${colorScheme}`, async () => {
      const { context, page, complaints } = await open("demo-coordinator", `${path}?at=2026-09-10T17:30:00Z`, { viewport: { width, height: 900 }, colorScheme });
      await page.getByRole("link", { name: "Activity log" }).click();
      await page.locator("dialog li").first().waitFor();
      const sideways = await page.evaluate(() => document.documentElement.scrollWidth - window.innerWidth);
      const barriers = await findBarriers(page);
      await context.close();
      assert.deepEqual({ complaints, sideways: Math.max(0, sideways), barriers }, { complaints: [], sideways: 0, barriers: [] });
    });
  }
}
