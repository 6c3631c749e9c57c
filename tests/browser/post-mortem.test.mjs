// The demo's post-mortem for each audience: its preview, its file and its printed length.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { browser, demo } from "./on-demo.mjs";
import { findBarriers, openPage } from "./support.mjs";
import { chooseFromMenu } from "./ui.mjs";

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
    for (const chart of copy.querySelectorAll("svg, .screen-only")) chart.remove();
    for (const cell of copy.querySelectorAll("th, td, section, header")) cell.append(" ");
    return copy.textContent.replace(/\s+/g, " ").trim();
  });

test("each export matches its preview and opens offline", async (context) => {
  const editor = await demo.open(browser, "demo-coordinator", PATH);
  const reader = await openPage(browser, { offline: true, viewport: PRINTABLE });
  context.after(() => Promise.all([editor.context.close(), reader.context.close()]));
  const [{ page }, { page: file }] = [editor, reader];
  await file.emulateMedia({ media: "print" });

  async function exportFile() {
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
    const rows = await file.locator(".summary-rows > div").evaluateAll((all) => all.map(({ id }) => id));
    for (const row of ["impact", "root-cause", "resolution"]) assert.ok(rows.includes(row), `${row} is not among ${rows}`);
    const { y, height } = await file.locator("figure.key-chart").boundingBox();
    assert.ok(y + height <= PRINTABLE.height, `the chart ends at ${y + height} px`);
  }

  await context.test("internal: only the evidence is appended, and IDs stay out of the rest", async () => {
    const text = await exportFile();
    await assertFirstPageIsComplete();
    assert.equal(text.slice(0, text.indexOf("Appendix: ")).match(ID), null);
    assert.equal(await file.locator("#open-points").count(), 0);
    assert.match(await file.locator("footer").innerText(), /[0-9a-f]{64}/);
  });

  await context.test("appendices can be added and left out", async () => {
    for (const name of ["Hypotheses and retractions", "Open points"]) {
      await chooseFromMenu(page, "Add section", `Appendix: ${name}`);
      await page.getByRole("link", { name: `Appendix: ${name}` }).waitFor();
    }
    assert.match(await exportFile(), /7 claims were retracted/);
    assert.match(await file.locator("section").last().innerText(), /open points[^]*is not explained/i);
    assert.match(await file.locator("footer").innerText(), /Exported by /);
    for (const name of ["Hypotheses and retractions", "Cited evidence", "Open points"]) {
      await chooseFromMenu(page, `Actions for Appendix: ${name}`, "Remove section");
      await page.getByRole("link", { name: `Appendix: ${name}` }).waitFor({ state: "detached" });
    }
    assert.doesNotMatch(await exportFile(), /\bE-\d/);
    assert.deepEqual(await findBarriers(file), []);
  });

  await context.test("management: at most two pages, without IDs", async () => {
    await chooseAudience("Management");
    assert.equal((await exportFile()).match(ID), null);
    await assertFirstPageIsComplete();
    assert.doesNotMatch((await file.locator("svg text").allTextContents()).join(" "), ID);
    for (const printed of [file, page]) assert.ok((await countPages(printed)) <= 2);
  });

  await context.test("customer: no IDs, links or charts", async () => {
    await chooseAudience("Customer");
    await page.getByRole("button", { name: "Accept for customers" }).click();
    await page.getByText("Not accepted.").waitFor({ state: "detached" });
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
