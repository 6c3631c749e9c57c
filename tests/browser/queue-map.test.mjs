// The queue map: where requests spend their time, an incident window against a healthy one, made of evidence on record.

import assert from "node:assert/strict";
import { test } from "node:test";
import { hydrated } from "./demo.mjs";
import { browser, demo } from "./on-demo.mjs";
import { findBarriers, openPage } from "./support.mjs";

const path = "/i/lock-convoy/queue-map";

/** What every stage of a kind of request did, in the order of the path; then the whole, and what a quota held back. */
const stages = (page, request) =>
  page.locator("table.qmap tbody tr", { has: page.locator("th", { hasText: request }) }).first().locator(".dist").evaluateAll((cells) =>
    cells.map((cell) => cell.querySelector(".st, .oc").textContent));

test("the demo names the boundary of the account, beside what its neighbours say", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", path);
  const said = await page.locator(".pagehead").innerText();
  const produce = await stages(page, "Produce");
  const neighbours = await page.getByRole("table", { name: "Do other metrics confirm it?" }).innerText();
  const map = await page.locator("table.qmap").innerText();
  const next = await page.getByRole("row", { name: /Three thread dumps/ }).innerText();
  await context.close();
  assert.match(said, /broker-a: Requests get stuck before the handlers, and the handlers are slow too\./);
  assert.match(said, /E-110/);
  assert.match(said, /E-111/);
  // One window shows one stall: those of other times are named beside it.
  assert.match(said, /At other times: .*broker-d/);
  // The incident's onset is on record, so that nobody has to say which window was healthy.
  assert.doesNotMatch(said, /Nothing on record says/);
  assert.deepEqual(produce.slice(0, 2), ["first slow stage", "slower too"]);
  assert.match(map, /Kafka has no clock here/);
  // What was brought already is not asked for again.
  assert.match(next, /Three thread dumps of broker-a.*on record: E-61 E-62 E-63/s);
  // A broker that is a controller too shows the controller's queue, which is empty whatever this one holds.
  assert.match(map + neighbours, /controller/i);
  assert.deepEqual(complaints, []);
});

test("without a healthy window nothing is said to have moved", async () => {
  const cookie = await demo.be("demo-coordinator");
  const text = await (await fetch(`${demo.address}${path}?of=E-111`, { headers: { cookie } })).text();
  assert.ok(text.includes("There is no healthy window to compare with."));
  assert.ok(!text.includes("first slow stage"));
});

test("a question that separates what is left is filed with one key, once", async () => {
  const { context, page } = await demo.open(browser, "demo-coordinator", path);
  await page.getByRole("button", { name: /^File ?: / }).first().waitFor();
  const before = await page.getByRole("button", { name: /^File ?: / }).count();
  const text = (await page.getByRole("row").filter({ has: page.locator("[data-key=q]") }).locator("th.said").innerText()).trim();
  await page.keyboard.press("q");
  await page.getByText(/Filed as Q-\d+/).or(page.getByText("filed,")).first().waitFor();
  // The key goes on to the next question.
  await page.getByRole("row").filter({ has: page.locator("[data-key=q]") }).filter({ hasNotText: text }).waitFor();
  await page.reload();
  await page.getByText("filed,").waitFor();
  const after = await page.getByRole("button", { name: /^File ?: / }).count();
  await page.goto(`${demo.address}/i/lock-convoy`);
  await page.getByText(text).first().waitFor();
  await context.close();
  assert.equal(after, before - 1);
});

test("the owner takes both windows in one act, under the names that the source has", async () => {
  const { context, page } = await demo.open(browser, "demo-metrics", path);
  for (const [label, value] of [["Incident from", "2026-09-10 13:30"], ["Healthy from", "2026-09-02 13:30"]]) await page.getByLabel(label).fill(value);
  await page.getByLabel("to", { exact: true }).first().fill("2026-09-10 14:00");
  await page.getByLabel("to", { exact: true }).last().fill("2026-09-02 14:00");
  await page.getByRole("button", { name: "Read both windows" }).click();
  await page.waitForURL(/\?of=E-\d+&healthy=E-\d+$/);
  const healthy = new URL(page.url()).searchParams.get("healthy");
  await page.locator(".pagehead .meta", { hasText: healthy }).first().waitFor();
  await page.locator(`select[name=healthy] option[value="${healthy}"]:checked`).waitFor({ state: "attached" });
  const produce = await stages(page, "Produce");
  await context.close();
  assert.deepEqual(produce.slice(0, 2), ["first slow stage", "slower too"]);
});

test("a window that can't be read is refused before anything is asked", async () => {
  const { context, page } = await demo.open(browser, "demo-metrics", path);
  await page.getByLabel("Incident from").fill("2026-09-10 13:30");
  await page.getByLabel("to", { exact: true }).first().fill("2026-09-10 14:00");
  await page.getByLabel("Healthy from").fill("some other day");
  await page.getByLabel("to", { exact: true }).last().fill("2026-09-02 14:00");
  await page.getByRole("button", { name: "Read both windows" }).click();
  await page.getByText(/Read the window and the step/).waitFor();
  const kept = await page.getByLabel("Incident from").inputValue();
  const started = await page.getByText(/queued as/).count();
  await context.close();
  assert.deepEqual({ kept, started }, { kept: "2026-09-10 13:30", started: 0 });
});

test("what a choice can't be read says so and asks for another", async () => {
  const cookie = await demo.be("demo-coordinator");
  for (const [query, words] of [
    ["of=E-1", "has no request timers over a window"],
    ["of=nonsense", "nonsense"],
    ["of=E-110&broker=broker-z", "has no timer of"],
    ["of=E-110&client=E-1", "has no series"],
  ]) {
    const text = await (await fetch(`${demo.address}${path}?${query}`, { headers: { cookie } })).text();
    assert.ok(text.includes(words), query);
  }
});

test("the worst broker stays the choice when another window is shown", async () => {
  const { context, page } = await demo.open(browser, "demo-coordinator", path);
  await page.locator("select[name=healthy]").selectOption("E-111");
  await page.getByRole("button", { name: "Show" }).click();
  await page.waitForURL(/healthy=E-111/);
  const chosen = new URL(page.url()).searchParams.get("broker");
  const shown = await page.locator("select[name=broker] option:checked").innerText();
  await context.close();
  assert.deepEqual({ chosen, shown }, { chosen: "", shown: "the worst" });
});

test("what needs somebody's hand goes to a stream without a source", async () => {
  const { context, page } = await demo.open(browser, "demo-coordinator", `${path}?broker=broker-d`);
  const stream = (question) => page.getByRole("row", { name: question }).getByLabel("Stream").locator("option:checked").innerText();
  const streams = [await stream(/thread dumps of broker-d/), await stream(/Disk wait of broker-d/)];
  await context.close();
  assert.deepEqual(streams, ["Responders", "Metrics"]);
});

test("who has no source asks a question instead", async () => {
  const { context, page } = await demo.open(browser, "demo-coordinator", path);
  await page.getByRole("button", { name: "Ask", exact: true }).click();
  await page.getByText(/Asked as Q-\d+/).waitFor();
  await context.close();
});

test("without scripts the map is whole and another broker is an address away", async () => {
  const context = await browser.newContext({ javaScriptEnabled: false });
  await demo.enter(context, "demo-coordinator");
  const page = await context.newPage();
  await page.goto(`${demo.address}${path}`);
  await page.locator("select[name=broker]").selectOption("broker-h");
  await page.getByRole("button", { name: "Show" }).click();
  await page.waitForURL(/broker=broker-h/);
  const produce = await stages(page, "Produce");
  const chosen = new URL(page.url()).searchParams.get("broker");
  await context.close();
  assert.equal(chosen, "broker-h");
  assert.equal(produce.length, 7);
});

test("the page has no barrier and fits its window, wide and narrow", async () => {
  for (const [width, colorScheme] of [[1440, "light"], [390, "dark"]]) {
    const { context, page, complaints } = await openPage(browser, { viewport: { width, height: 900 }, colorScheme });
    await demo.enter(context, "demo-metrics");
    await page.goto(`${demo.address}${path}`);
    await hydrated(page);
    const sideways = await page.evaluate(() => document.documentElement.scrollWidth - window.innerWidth);
    const mark = await page.locator(".qmap .flag").boundingBox();
    const barriers = await findBarriers(page);
    await context.close();
    assert.deepEqual({ width, complaints, barriers, sideways: Math.max(0, sideways) }, { width, complaints: [], barriers: [], sideways: 0 });
    assert.ok(mark.x >= 0 && mark.x + mark.width <= width, `${width}: the mark stands at ${mark.x}`);
  }
});
