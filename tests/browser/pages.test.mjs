// Every page: it is taken over without a word in the console, fits its window, and has no barrier.

import assert from "node:assert/strict";
import { test } from "node:test";
import { hydrated, readState } from "./demo.mjs";
import { browser, demo } from "./on-demo.mjs";
import { findBarriers, openPage } from "./support.mjs";

const room = "/i/lock-convoy";
const inRoom = (paths) => paths.split(" ").map((path) => `${room}/${path}`);
const pages = {
  "demo-coordinator": ["/", "/new", "/search?q=lock", "/account", "/connect-alertmanager", "/nowhere", room, ...inRoom("changes hypotheses timeline post-mortem brief wall people s/broker-logs s/responders E-1 F-16 R-1 N-3 H-4 A-2")],
  "demo-metrics": inRoom("s/metrics leadership queue-map consumer-groups thread-dumps playbooks traps E-2 E-52 E-53 E-55 F-1 Q-4 M-1 H-2"),
};

// One tab for all pages, because a new profile compiles the application and axe again.
const tab = await openPage(browser);

for (const [person, paths] of Object.entries(pages)) {
  for (const path of paths) {
    test(`${path} as ${person}: wide and light, half width, narrow and dark`, async (t) => {
      const { context, page, complaints } = tab;
      t.after(() => page.evaluate(() => [localStorage, sessionStorage].forEach((storage) => storage.clear())));
      await demo.enter(context, person);
      await page.setViewportSize({ width: 1440, height: 900 });
      await page.emulateMedia({ colorScheme: "light" });
      page.once("framenavigated", () => complaints.splice(0));
      await page.goto(`${demo.address}${path}`);
      await hydrated(page);
      const height = await page.evaluate(() => document.documentElement.scrollHeight);
      const faults = await findBarriers(page);
      if (height > 3000 && !path.endsWith("post-mortem")) faults.push(`${height} px tall`);
      await page.emulateMedia({ colorScheme: "dark" });
      for (const width of [800, 390]) {
        await page.setViewportSize({ width, height: 900 });
        await page.waitForFunction(() => document.documentElement.scrollWidth <= innerWidth).catch(() => faults.push(`wider than ${width} px`));
      }
      faults.push(...(await findBarriers(page)));
      // Chromium logs the status of the not-found page.
      faults.push(...complaints.filter((complaint) => path !== "/nowhere" || !complaint.includes("404")));
      assert.deepEqual(faults, []);
    });
  }
}

test("on a phone the menus of the head open within the screen", async () => {
  const { context, page, complaints } = await openPage(browser, { viewport: { width: 390, height: 844 } });
  await demo.enter(context, "demo-coordinator");
  await page.goto(`${demo.address}${room}`);
  await hydrated(page);
  const outside = [];
  for (const menu of await page.locator(".topbar .menu-anchor").all()) {
    await menu.locator("summary").first().click();
    const { x, width } = await menu.locator(".menu:popover-open").boundingBox();
    if (x < 0 || x + width > 390) outside.push({ x, width });
    await page.keyboard.press("Escape");
  }
  await context.close();
  assert.deepEqual({ outside, complaints }, { outside: [], complaints: [] });
});

test("every piece of evidence opens with its query or what it is, its time and its raw body", async () => {
  const cookie = await demo.be("demo-coordinator");
  const { evidence } = await readState(demo.address, cookie);
  const wrong = [];
  for (const [id, record] of Object.entries(evidence)) {
    const answer = await fetch(`${demo.address}${room}/${id}`, { headers: { cookie } });
    const text = await answer.text();
    if (!answer.ok || !text.includes(id)) wrong.push(`${id}: ${answer.status}`);
    const { run, material } = record.what;
    if (run && !(text.includes("UTC") && /<pre[^>]*class="[^"]*code/.test(text))) wrong.push(`${id}: no query or window`);
    const body = run ? run.progress.answered?.raw : material.raw;
    if (!body) continue;
    const raw = await fetch(`${demo.address}${room}/${id}/raw`, { headers: { cookie } });
    if (!raw.ok || (await raw.arrayBuffer()).byteLength !== body.size_bytes) wrong.push(`${id}: raw body ${raw.status}`);
  }
  assert.deepEqual(wrong, []);
  assert.ok(Object.keys(evidence).length > 60);
});

test("no link of the room, its streams and their pages is dead", async () => {
  const cookie = await demo.be("demo-metrics");
  const seen = new Set();
  const queue = ["/", room];
  const dead = [];
  while (queue.length > 0) {
    const path = queue.shift();
    const answer = await fetch(`${demo.address}${path}`, { headers: { cookie }, redirect: "manual" });
    if (answer.status !== 200) dead.push(`${path}: ${answer.status}`);
    // Read to its end in any case: a connection with half an answer is closed at any later time, under the request after.
    const text = await answer.text();
    if (text.includes('aria-label="Not available"')) dead.push(`${path}: no such dialog`);
    if (!answer.headers.get("content-type")?.startsWith("text/html")) continue;
    for (const [, href] of text.matchAll(/<a [^>]*href="([^"#]+)/g)) {
      // One visit a page, by its first link: the runner's links differ in their query only.
      const { origin, pathname, search, searchParams } = new URL(href.replaceAll("&amp;", "&"), demo.address + path);
      const key = searchParams.get("dialog") ?? pathname;
      if (origin === demo.address && !seen.has(key)) {
        seen.add(key);
        queue.push(pathname + search);
      }
    }
  }
  assert.deepEqual(dead, []);
  assert.ok(seen.size > 100, `${seen.size} pages were reached`);
});
