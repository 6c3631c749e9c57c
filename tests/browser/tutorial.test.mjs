// Follows docs/start/tutorial.md in the demo's drill. Its bold words must be on the screen, and what is typed must be printed in it.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { TUTORIAL } from "../../tools/pictures/tutorial.mjs";
import { Visitor } from "../../tools/pictures/visitor.mjs";
import { PATIENCE_MS, startDrillServer } from "../support/drill.mjs";
import { hydrated } from "./demo.mjs";
import { launchBrowser, openPage } from "./support.mjs";
import { failWithPage } from "./ui.mjs";

const MANUAL_PAGE = new URL("../../docs/start/tutorial.md", import.meta.url);

test("the tutorial leads from the alert to a post-mortem with the cause, the retraction and both verdicts", async (context) => {
  const sections = [...(await readFile(MANUAL_PAGE, "utf8")).matchAll(/^## \d+\. (.+)\n([^]*?)(?=^## )/gm)];
  assert.deepEqual(sections.map(([, heading]) => heading), Object.keys(TUTORIAL));
  const browser = await launchBrowser();
  context.after(() => browser.close());
  const server = await startDrillServer(context);
  const { page, complaints } = await openPage(browser);
  page.setDefaultTimeout(PATIENCE_MS);
  await page.goto(server.address);
  await hydrated(page);
  const download = page.waitForEvent("download", { timeout: 0 });
  download.catch(() => {}); // If a step fails, that is the error to report.

  for (const [, heading, text] of sections) {
    const you = new Visitor(page, async () => {});
    await TUTORIAL[heading](you, server).catch((error) => failWithPage(error, page, complaints));
    const named = [...text.matchAll(/\*\*(.+?)\*\*/g)].map(([, name]) => name);
    assert.deepEqual(named.filter((name) => !you.seen.has(name)), [], `${heading}: named, but not found on the screen`);
    assert.deepEqual([...you.typed].filter((typed) => !text.includes(`\`${typed}\``)), [], `${heading}: typed, but not in the text`);
  }

  const report = await readFile(await (await download).path(), "utf8");
  assert.match(report, /Root cause[^]*those wide fetches block broker-a[^]*A broker is down/);
  assert.match(report, /The writes wait inside broker-a/);
  assert.match(report, /Scale the publisher out[^]*no effect/i);
  assert.match(report, /Stop the replication job[^]*recovered/i);
  assert.deepEqual(complaints, []);
});

test("a live chart of leadership follows its headline, and is recorded with its counts", async (context) => {
  const browser = await launchBrowser();
  context.after(() => browser.close());
  const server = await startDrillServer(context);
  const { page } = await openPage(browser);
  page.setDefaultTimeout(PATIENCE_MS);
  await page.goto(server.address);
  await hydrated(page);
  const you = new Visitor(page, async () => {});
  await TUTORIAL["Start the drill"](you, server);
  await you.click("Kafka", you.sidebar);
  const card = you.main.getByRole("region", { name: "Partitions led" });
  await you.see("Blocked", card);

  const [lastLine, chart] = [await card.locator("hgroup > :last-child").boundingBox(), await card.locator(".leadership-chart").boundingBox()];
  assert.ok(chart.y - (lastLine.y + lastLine.height) < 2 * lastLine.height, "there is a gap above the chart");
  await you.click("Record as a finding");
  assert.match(await you.dialog.getByRole("textbox", { name: "Finding" }).inputValue(), /broker-a leads [\d,]+ of 9,784 partitions/);
});
