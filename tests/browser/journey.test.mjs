// By keyboard alone: from signing in over an empty incident to an exported post-mortem. The mouse is never moved and no field is filled
// but by typing.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";
import { hydrated } from "./demo.mjs";
import { sample, startPrometheusRoom } from "./stub.mjs";
import { launchBrowser, openPage } from "./support.mjs";

let browser;
let room;
before(async () => {
  browser = await launchBrowser();
  room = await startPrometheusRoom(async (request, response) => {
    const name = request.url.includes("buildinfo") ? "buildinfo" : request.url.includes("query_range") ? "range" : "ratio";
    response.writeHead(200, { "content-type": "application/json" }).end(await sample(`prometheus3/${name}.json`));
  });
});
after(async () => {
  await browser?.close();
  await room?.stop();
});

/** What a screen reader would call the element that has the focus. */
const focused = (page) =>
  page.evaluate(() => {
    const element = document.activeElement;
    const named = element.labels?.[0] ?? document.getElementById(element.getAttribute("aria-labelledby")) ?? element;
    return (element.getAttribute("aria-label") ?? named.textContent).trim().replace(/\s+/g, " ");
  });

/** Presses Tab until the focus is on something called `name`; fails after a round through the whole page. */
async function tabTo(page, name) {
  const seen = [];
  for (let presses = 0; presses < 300; presses += 1) {
    await page.keyboard.press("Tab");
    const here = await focused(page);
    // A filter of a stream's record has the same name as the page "Hypotheses".
    if (here.startsWith(name) && (await page.locator("#record [role=tab]:focus").count()) === 0) return;
    seen.push(here.slice(0, 40));
  }
  throw new Error(`Tab does not reach "${name}" on ${page.url()}, only: ${[...new Set(seen)].join(" | ")}`);
}

const type = (page, text) => page.keyboard.type(text);

/** Tabs to a field or button and types there; Enter presses it. */
async function into(page, name, text) {
  await tabTo(page, name);
  await type(page, text);
}

async function follow(page, link) {
  await tabTo(page, link);
  await page.keyboard.press("Enter");
}

/** Waits for a dialog, fills it in and submits it. */
async function inDialog(page, fill) {
  await page.locator("dialog:modal").waitFor();
  await fill();
  await page.keyboard.press("Control+Enter");
  await page.locator("dialog:modal").waitFor({ state: "detached" });
}

test("an incident is opened, investigated and exported by keyboard alone", async () => {
  const { context, page, complaints } = await openPage(browser);
  await page.goto(room.address);
  await hydrated(page);
  if (!(await focused(page)).startsWith("Name")) await tabTo(page, "Name");
  await type(page, "Ada");
  await into(page, "Password", room.password);
  await page.keyboard.press("Enter");
  await page.getByRole("link", { name: "Under test" }).waitFor();
  await hydrated(page);

  await page.keyboard.press("i");
  await page.waitForFunction(() => document.activeElement?.name === "title");
  await hydrated(page);
  await type(page, "Requests stall on one broker");
  await follow(page, "Create incident");
  await page.waitForURL("**/i/requests-stall-on-one-broker");
  await hydrated(page);

  // A reading, and what it shows.
  await follow(page, "Prometheus");
  await page.waitForURL("**/s/prometheus");
  await page.locator(".cm-content").waitFor();
  await page.keyboard.press("e");
  await type(page, "up");
  await page.keyboard.press("Escape"); // The list of names that the editor offers.
  await page.keyboard.press("Control+Enter");
  await page.getByRole("main").getByRole("textbox", { name: "Finding" }).waitFor();
  await page.keyboard.press("Escape");
  await page.keyboard.press("f");
  await type(page, "Every target answers throughout");
  await page.keyboard.press("Enter");
  await page.getByRole("link", { name: "F-1" }).first().waitFor();
  await follow(page, "Hypotheses");
  await page.getByRole("heading", { name: "Hypotheses", level: 1 }).waitFor();

  // Two explanations, each with what would refute it; both are looked for.
  for (const [index, [claim, refuter]] of [["The network drops packets", "A target that does not answer"], ["The disks are slow", "A stall with idle disks"]].entries()) {
    await page.keyboard.press("Escape");
    await page.keyboard.press("h");
    await inDialog(page, async () => {
      await type(page, claim);
      await into(page, "Wrong if", refuter);
    });
    const row = page.locator(`#H-${index + 1}`);
    await row.getByRole("link", { name: "Record result" }).waitFor();
    await follow(page, "Record result");
    await inDialog(page, async () => {
      if (!(await focused(page)).startsWith("It agrees with")) await tabTo(page, "It agrees with");
      await page.keyboard.press(index === 0 ? "ArrowDown" : "Space");
      await into(page, "Evidence", "E-1");
      await page.keyboard.press("Enter");
    });
    await row.getByRole("link", { name: "Record result" }).waitFor({ state: "hidden" });
  }
  await follow(page, "Actions for H-2");
  await follow(page, "Mark as root cause");
  await inDialog(page, () => into(page, "What caused it?", "slow disks hold the lock. "));

  await follow(page, "Post-mortem");
  await page.getByRole("heading", { name: "Post-mortem", level: 1 }).waitFor();
  for (const appendix of ["Findings", "Running note"]) {
    await follow(page, "Add section");
    await page.locator(".menu:popover-open").waitFor();
    await follow(page, `Appendix: ${appendix}`);
    await page.getByRole("link", { name: `Appendix: ${appendix}` }).waitFor();
  }
  await page.locator(".sheet").getByText("slow disks hold the lock.").first().waitFor();
  await follow(page, "Export");
  await tabTo(page, "HTML");
  const [file] = await Promise.all([page.waitForEvent("download"), page.keyboard.press("Enter")]);
  const text = await readFile(await file.path(), "utf8");
  await context.close();
  const inReport = ["slow disks hold the lock.", "The disks are slow", "A stall with idle disks", "The network drops packets"];
  const inAppendices = ["Every target answers throughout"];
  for (const part of [...inReport, ...inAppendices]) assert.ok(text.includes(part), `the file lacks: ${part}`);
  assert.deepEqual(complaints, []);
});
