// The Request path page on the demo incident.

import assert from "node:assert/strict";
import { test } from "node:test";
import { openQuery } from "./leadership.mjs";
import { browser, demo } from "./on-demo.mjs";
import { dialog, submitDialog } from "./ui.mjs";

const path = "/i/lock-convoy/queue-map";
const tile = (page, name) => page.locator(".tiles .card", { hasText: name });

test("without a healthy window nothing is said to have moved", async () => {
  const cookie = await demo.be("demo-coordinator");
  const text = await (await fetch(`${demo.address}${path}?of=E-111`, { headers: { cookie } })).text();
  assert.ok(text.includes("There is no healthy window to compare with."));
  assert.ok(!text.includes("First slow stage"));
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

test("the demo shows the slow stage, its evidence and what to ask next", async (t) => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", path);
  t.after(() => context.close());
  const text = await page.locator("main").innerText();
  assert.match(text, /broker-a: Requests get stuck before the handlers, and the handlers are slow too\./);
  for (const expected of [/E-110/, /E-111/, /At other times: .*broker-d/, /Not timed by Kafka/, /controller/i, /Ask for data/]) assert.match(text, expected);
  assert.doesNotMatch(text, /assumed to be/);
  assert.match(await tile(page, "Request queue").innerText(), /First slow stage/);
  assert.match(await tile(page, "Request handlers").innerText(), /Slower\s+Bottleneck/);
  assert.match(await page.getByRole("row", { name: /Three thread dumps/ }).innerText(), /Recorded E-61 E-62 E-63/);

  const [, percentile] = / (p[\d.]+): /.exec(await page.locator("main .notice").first().innerText());
  assert.ok((await tile(page, "Request queue").innerText()).includes(`, ${percentile}\n`), percentile);

  const p99 = await tile(page, "Request handlers").locator(".figure").innerText();
  await page.getByLabel("Request and percentile").selectOption("Produce, p50");
  await tile(page, "Request handlers").getByText(p99, { exact: true }).waitFor({ state: "detached" });

  const row = page.getByRole("row", { name: /Disk wait of broker-a/ });
  await row.getByRole("link", { name: "Ask" }).click();
  await submitDialog(dialog(page), "Ask");
  await row.getByRole("link", { name: "Asked" }).waitFor();
  assert.deepEqual(complaints, []);
});

test("the owner queries both windows at once, and an invalid one keeps the input", async (t) => {
  const { context, page } = await demo.open(browser, "demo-metrics", path);
  t.after(() => context.close());
  const form = await openQuery(page, "2026-09-10 13:30", "2026-09-10 14:00");
  await form.getByLabel("Baseline start").fill("some other day");
  await form.getByLabel("Baseline end").fill("2026-09-02 14:00");
  await assert.rejects(submitDialog(form, "Run query"), /some other day/);
  await form.getByLabel("Baseline start").fill("2026-09-02 13:30");
  await form.getByRole("button", { name: "Run query" }).click();
  await page.waitForURL(/\?of=E-\d+&healthy=E-\d+$/);
  await tile(page, "Request queue").getByText("First slow stage").waitFor();
});

test("without scripts another broker can be shown, and manual checks go to a stream without a source", async (t) => {
  const context = await browser.newContext({ javaScriptEnabled: false });
  t.after(() => context.close());
  await demo.enter(context, "demo-coordinator");
  const page = await context.newPage();
  await page.goto(`${demo.address}${path}`);
  await page.getByText("change broker or windows").click();
  const broker = page.getByRole("combobox", { name: "Broker" });
  assert.equal(await broker.inputValue(), "", "the default keeps following the most affected broker");
  await broker.selectOption("broker-d");
  await page.getByRole("button", { name: "Apply" }).click();
  await page.waitForURL(/broker=broker-d/);
  const stream = async (name) => new URLSearchParams(await page.getByRole("row", { name }).getByRole("link").getAttribute("href")).get("stream");
  assert.deepEqual([await stream(/thread dumps of broker-d/), await stream(/Disk wait of broker-d/)], ["responders", "metrics"]);
});
