// What a page costs to load.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { brotliDecompressSync } from "node:zlib";
import { hydrated } from "./demo.mjs";
import { listDownloads, measureOpeningData, runQueries, startQueryRoom } from "../support/load.mjs";
import { browser, demo } from "./on-demo.mjs";
import { openPage } from "./support.mjs";

test("the overview opens with one script and one wasm module", async () => {
  const downloads = await listDownloads(browser, `${demo.address}/i/lock-convoy`, (context) => demo.enter(context, "demo-coordinator"));
  const code = downloads.filter(({ name }) => /\.(js|wasm)$/.test(name));
  // These two are small, and follow once the page is interactive.
  const first = code.filter(({ name }) => !["hover.js", "numbers.js"].includes(name));
  assert.deepEqual(first.map(({ name, encoding }) => [name, encoding]).sort(), [["inquest.js", "br"], ["inquest_bg.wasm", "br"]]);
});

test("a client without Brotli gets the same file, and gzip costs it less than a third more", async () => {
  const stored = await readFile(new URL("../../app/web/dist/inquest.css.br", import.meta.url));
  const expected = brotliDecompressSync(stored);
  for (const [accepted, encoding] of [["gzip, deflate", "gzip"], ["gzip, br", "br"], ["identity", null], ["gzip", "gzip"]]) {
    const response = await fetch(`${demo.address}/pkg/any/inquest.css`, { headers: { "accept-encoding": accepted } });
    assert.equal(response.headers.get("content-encoding"), encoding);
    assert.ok(expected.equals(Buffer.from(await response.arrayBuffer())), accepted);
    if (encoding) assert.ok(Number(response.headers.get("content-length")) < (stored.length * 4) / 3, accepted);
  }
});

test("more queries add nothing to the data that opens an incident, and its page still follows them", async (t) => {
  const room = await startQueryRoom();
  t.after(() => room.stop());
  await runQueries(room, 1, 25);
  const before = await measureOpeningData(browser, room);
  await runQueries(room, 26, 75);
  const after = await measureOpeningData(browser, room);
  assert.ok(after < 1.05 * before, `${before} bytes, then ${after}`);

  const { context, page, complaints } = await room.open(browser, room.ada, `/i/${room.slug}?tab=actions`);
  await runQueries(room, 76, 76);
  await room.ada.send("add-action", { slug: room.slug, text: "Restart it.", status: "proposed" });
  await page.locator("#note").getByText("Restart it").first().waitFor();
  // The note is rendered for the first time, with the parser that came with the state.
  await room.ada.send("write-paragraph", { slug: room.slug, text: "It is **up** in E-1." });
  await page.getByRole("tab", { name: "Running note" }).click();
  await page.getByRole("article").locator("b", { hasText: "up" }).waitFor();
  await context.close();
  assert.deepEqual(complaints, []);
});

test("the overview renders Markdown and previews an item before any event has arrived", async () => {
  const { context, page, complaints } = await demo.open(browser, "demo-coordinator", "/i/lock-convoy?tab=actions");
  await page.getByRole("tab", { name: "Running note" }).click();
  await page.locator("#note .prose a.chip:visible").first().hover();
  await page.getByRole("tooltip").waitFor();
  await context.close();
  assert.deepEqual(complaints, []);
});

test("a page whose code does not come leads to its whole address at the server", async () => {
  const { context, page } = await openPage(browser);
  await demo.enter(context, "demo-coordinator");
  await context.route(/split_site/, (route) => route.abort());
  await page.goto(`${demo.address}/i/lock-convoy`);
  await hydrated(page);
  await page.getByRole("link", { name: "Search", exact: true }).click();
  await page.getByRole("link", { name: "Search all incidents" }).click();
  await page.getByText("Could not load this page").waitFor();
  const address = await page.getByRole("link", { name: "Reload" }).getAttribute("href");
  await context.close();
  assert.equal(address, "/search?into=lock-convoy&q=");
});

test("a page whose code does not come stays as the server made it; one that was to be made here says so", async () => {
  const { context, page, complaints } = await openPage(browser);
  await demo.enter(context, "demo-coordinator");
  await context.route(/split_investigation/, (route) => route.abort());
  const hasGivenUp = page.waitForEvent("console", (message) => message.text().includes("Failed to fetch"));
  await page.goto(`${demo.address}/i/lock-convoy/hypotheses`);
  await hasGivenUp;
  const whole = await page.locator("main article.theory").count();
  // Its links are the browser's.
  await page.getByRole("link", { name: "Timeline", exact: true }).click();
  await page.getByRole("heading", { name: "Timeline", level: 1 }).waitFor();
  // The war room needs none of it.
  await page.goto(`${demo.address}/i/lock-convoy`);
  await hydrated(page);
  await page.getByRole("navigation", { name: "Incident" }).getByRole("link", { name: "Hypotheses", exact: true }).click();
  await page.getByText("Could not load this page").waitFor();
  await context.unroute(/split_investigation/);
  await page.getByRole("link", { name: "Reload" }).click();
  await page.getByRole("heading", { name: "Hypotheses", level: 1 }).waitFor();
  await hydrated(page);
  await context.close();
  assert.ok(whole > 0);
  assert.deepEqual(complaints.filter((complaint) => /panicked|unreachable/.test(complaint)), []);
});
