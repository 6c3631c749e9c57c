// Long lists come in pages, and every item can be reached.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { openIncident, recordFindings, startIdleServer, upload } from "../support/load.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { replaceQuery } from "./ui.mjs";

let server, browser;
before(async () => {
  [server, browser] = await Promise.all([startIdleServer(), launchBrowser()]);
  for (let number = 1; number <= 52; number += 1) await upload(server, `file ${number}`, "text");
  await recordFindings(server, 1, 30);
  for (let number = 1; number <= 24; number += 1) await openIncident(server, `Outage ${number}`);
  await server.ada.send("close-incident", { slug: "outage-24", why: "Resolved" });
});
after(() => Promise.all([server.stop(), browser.close()]));

const countDown = (prefix, from, to) => Array.from({ length: from - to + 1 }, (_, index) => `${prefix}${from - index}`);

async function turnPage(page, items, link, position) {
  const pager = page.getByRole("navigation", { name: `Pages of ${items}` });
  await pager.getByRole("link", { name: link }).click();
  await pager.getByText(position).waitFor();
}

test("a stream's record is paginated without losing an unsent query", async () => {
  const { page, complaints } = await server.open(browser, server.ada, `/i/${server.slug}/s/prometheus`);
  const entries = () => page.getByRole("region", { name: "Record" }).getByRole("listitem").evaluateAll((rows) => rows.map((row) => row.id));
  assert.deepEqual(await entries(), countDown("F-", 30, 11));
  await replaceQuery(page, "up == 0");
  await recordFindings(server, 31, 31);
  await turnPage(page, "entries", "Next", "21–40 of 83");
  assert.deepEqual(await entries(), [...countDown("F-", 11, 1), ...countDown("E-", 52, 44)]);
  await turnPage(page, "entries", "Next", "41–60 of 83");
  await turnPage(page, "entries", "Next", "61–80 of 83");
  await turnPage(page, "entries", "Next", "81–83 of 83");
  assert.deepEqual(await entries(), countDown("E-", 3, 1));
  assert.deepEqual(await findBarriers(page), []);
  await page.getByRole("tab", { name: "Findings 31" }).click();
  await page.getByText("1–20 of 31").waitFor();
  await turnPage(page, "entries", "Next", "21–31 of 31");
  await turnPage(page, "entries", "Previous", "1–20 of 31");
  assert.deepEqual(await entries(), countDown("F-", 31, 12));
  assert.equal(await page.getByRole("textbox", { name: "Query text" }).innerText(), "up == 0");
  assert.deepEqual(complaints, []);
});

test("incidents are paginated with the open ones first", async () => {
  const { page, complaints } = await server.open(browser, server.ada, "/");
  const titles = () => page.getByRole("link", { name: "Outage" }).allTextContents();
  assert.deepEqual(await titles(), countDown("Outage ", 23, 4));
  await turnPage(page, "incidents", "Next", "21–");
  assert.deepEqual(await titles(), [...countDown("Outage ", 3, 1), "Outage 24"]);
  assert.deepEqual(await findBarriers(page), []);
  await page.getByRole("link", { name: /^open \d+/i }).click();
  await turnPage(page, "incidents", "Next", "21–");
  assert.deepEqual(await titles(), countDown("Outage ", 3, 1));
  assert.deepEqual(complaints, []);
});

test("the search page carries only the incidents that match", async () => {
  const html = await (await server.ada.get("/search?q=F-30")).text();
  assert.ok(html.includes(`href="/i/${server.slug}/F-30"`));
  assert.ok(!html.includes("Outage"));
});
