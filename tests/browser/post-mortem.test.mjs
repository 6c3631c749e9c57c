// The demo's post-mortem for each audience: its preview, its file and its printed length.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { browser, demo } from "./on-demo.mjs";
import { findBarriers, openPage } from "./support.mjs";
import { chooseFromMenu, dialog, submitDialog } from "./ui.mjs";

const PATH = "/i/lock-convoy/post-mortem";
const ID = /\b[EFHQRNMPXAU]-\d+\b/g;
/** A4 without its margins, in CSS pixels. */
const PRINTABLE = { width: 665, height: 994 };

const fetchAs = async (person, path) => fetch(`${demo.address}${path}`, { headers: { cookie: await demo.be(person) } });
const countPages = async (page) => (await page.pdf({ preferCSSPageSize: true })).toString("latin1").match(/\/Type \/Page\b/g).length;

/** The text of a document, without the labels in its charts. */
const readText = (page) =>
  page.locator(".sheet").evaluate((sheet) => {
    const copy = sheet.cloneNode(true);
    for (const chart of copy.querySelectorAll("svg")) chart.remove();
    for (const cell of copy.querySelectorAll("th, td")) cell.append(" ");
    return copy.textContent.replace(/\s+/g, " ").trim();
  });

test("each export matches its preview and opens offline", async (context) => {
  const editor = await demo.open(browser, "demo-coordinator", PATH);
  const reader = await openPage(browser, { offline: true, viewport: PRINTABLE });
  context.after(() => Promise.all([editor.context.close(), reader.context.close()]));
  const [{ page }, { page: file }] = [editor, reader];
  await file.emulateMedia({ media: "print" });

  async function exportFile() {
    await page.locator(".sheet pre:empty").first().waitFor({ state: "detached" });
    const [download] = await Promise.all([page.waitForEvent("download"), chooseFromMenu(page, "Export", "HTML")]);
    await file.setContent(await readFile(await download.path(), "utf8"));
    const text = await readText(file);
    assert.equal(text, await readText(page));
    return text;
  }

  async function chooseAudience(name) {
    await page.getByRole("link", { name, exact: true }).click();
    await page.locator(".segmented [aria-current]", { hasText: name }).waitFor();
  }

  async function assertFirstPageIsComplete() {
    const sections = await file.locator("section").evaluateAll((all) => all.slice(0, 6).map(({ id }) => id));
    assert.deepEqual(sections, ["summary", "key-figures", "impact", "root-cause", "resolution", "key-chart"]);
    const { y, height } = await file.locator("#key-chart svg").first().boundingBox();
    assert.ok(y + height <= PRINTABLE.height, `the chart ends at ${y + height} px`);
  }

  await context.test("internal: every ID has a row, and open points come last", async () => {
    const text = await exportFile();
    await assertFirstPageIsComplete();
    assert.match(text, /7 claims were retracted, after a median of 40 min/);
    assert.match(await file.locator("section").last().innerText(), /open points[^]*X-2 is not explained/);
    assert.match(await file.locator("footer").innerText(), /Exported by .* Ledger head [0-9a-f]{64}/);
    const rows = await file.locator("tr[id]").evaluateAll((all) => all.map(({ id }) => id));
    assert.deepEqual(text.match(ID).filter((id) => !rows.includes(id)), []);
  });

  await context.test("appendices can be left out", async () => {
    for (const name of ["Cited evidence", "Actions and charts", "Open points"]) await page.getByRole("checkbox", { name, exact: true }).uncheck();
    await page.locator("#open-points").waitFor({ state: "detached" });
    assert.doesNotMatch(await exportFile(), /\bE-\d/);
    assert.deepEqual(await findBarriers(file), []);
  });

  await context.test("management: two pages without IDs", async () => {
    await chooseAudience("Management");
    assert.equal((await exportFile()).match(ID), null);
    await assertFirstPageIsComplete();
    assert.doesNotMatch((await file.locator("svg text").allTextContents()).join(" "), ID);
    assert.deepEqual([await countPages(file), await countPages(page)], [2, 2]);
  });

  await context.test("customer: no IDs, links or charts", async () => {
    await chooseAudience("Customer");
    await page.getByRole("link", { name: "Review text" }).click();
    await submitDialog(dialog(page), "Accept for customers");
    await page.locator(".sheet").getByRole("heading", { name: "Summary" }).waitFor();
    assert.equal((await exportFile()).match(ID), null);
    assert.equal(await file.locator("a, svg, img").count(), 0);
  });
  assert.deepEqual([...editor.complaints, ...reader.complaints], []);
});

test("an unknown incident, stream, version or appendix is an error", async () => {
  for (const path of ["/i/other/post-mortem.html", "/i/lock-convoy/s/other/findings.md", `${PATH}.md?version=99`, `${PATH}.md?upto=0`]) {
    assert.equal((await fetchAs("demo-metrics", path)).status, 404, path);
  }
  assert.match(await (await fetchAs("demo-metrics", `${PATH}.md?appendices=notes`)).text(), /"notes" is not an appendix/);
});

test("a downloaded bundle withholds the ratings", async () => {
  const { records } = await (await fetchAs("demo-code-review", `${PATH}.json`)).json();
  const ratings = records.filter(({ kind }) => kind === "evidence.rated");
  assert.ok(ratings.length > 0 && ratings.every(({ body }) => body === null));
});
