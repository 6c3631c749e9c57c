// The overview and the post-mortem of two investigations that agents wrote and nobody tidied.

import assert from "node:assert/strict";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { gunzipSync } from "node:zlib";
import { hydrated } from "./demo.mjs";
import { signIn } from "./desk.mjs";
import { inquest } from "../support/operator.mjs";
import { showWork } from "./overview.mjs";
import { findBarriers, launchBrowser, openPage, startServer } from "./support.mjs";
import { dialog, submitDialog } from "./ui.mjs";

const password = "correct horse battery staple";
const TICKETS = "https://tracker.example/new?title={title}&body={description}";

// What each record's own texts say, and the evidence that its leading hypothesis rests on.
const RECORDS = {
  "connection-leak": {
    shown: ["705 requests to place or list orders failed", "checkout 1.3.0 leaks a database connection", "checkout 1.3.0 deployed", "release a fix", "Needs your decision 1 more"],
    chart: "E-8",
    proof: ["+ 46:   await conn.query('BEGIN');", "16 checkout backends idle in transaction", "| **checkout-2** | **1.3.0** | **8** |"],
  },
  "slow-tenant": {
    shown: ["166 searches of one tenant", "A tenant switched to live stock", "Tenant outdoor saves its settings", "Fetch stock levels in one batch", "Needs your decision 1 more"],
    chart: "E-1",
    proof: ["ctx.fields.stock_source", "166 of 166 live searches"],
  },
};

let folder, server, browser, ada, page, complaints;
const slugs = {};

before(async () => {
  folder = await mkdtemp(join(tmpdir(), "inquest-overview-"));
  await writeFile(join(folder, "inquest.toml"), `[tickets]\nurl = "${TICKETS}"\n`);
  server = await startServer(["serve", "--config", join(folder, "inquest.toml")]);
  inquest(["user", "add", "Ada", "--admin", "--data", server.data], password);
  for (const name of Object.keys(RECORDS)) {
    const bundle = gunzipSync(await readFile(new URL(`../samples/shop/records/${name}.bundle.json.gz`, import.meta.url)));
    await writeFile(join(folder, name), bundle);
    const imported = inquest(["import", join(folder, name), "--data", server.data]);
    assert.equal(imported.status, 0, imported.stderr);
    slugs[name] = JSON.parse(bundle).slug;
  }
  ada = await signIn(server.address, "Ada", password);
  browser = await launchBrowser();
  ({ page, complaints } = await openPage(browser, { viewport: { width: 1440, height: 900 } }));
  const [name, value] = ada.cookie.split("=");
  await page.context().addCookies([{ name, value, url: server.address }]);
});
after(async () => {
  await browser?.close();
  await server?.stop();
  await rm(folder, { recursive: true, force: true });
});

async function open(path) {
  await page.goto(`${server.address}/i/${path}`);
  await hydrated(page);
}

/** The text that can be read without scrolling or unfolding anything. */
const readFirstScreen = () =>
  page.evaluate(() => {
    const [walker, range] = [document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT), document.createRange()];
    let text = "";
    while (walker.nextNode()) {
      const node = walker.currentNode;
      const parent = node.parentElement;
      if (!parent.checkVisibility() || parent.closest(".sr-only")) continue;
      for (const word of node.data.matchAll(/\S+/g)) {
        range.setStart(node, word.index);
        range.setEnd(node, word.index + word[0].length);
        const { left, top, width, height } = range.getBoundingClientRect();
        const found = document.elementFromPoint(left + width / 2, top + height / 2);
        if (found && (found.contains(parent) || parent.contains(found)) && width > 0 && !found.matches("html, body, main")) text += ` ${word[0]}`;
      }
    }
    return text;
  });

/** The evidence of the chart on the time axis, and then that of each card. */
const listCharts = () => page.locator("#axis-metric, .chart-cards .card-header .chip").evaluateAll((links) => links.map((link) => link.pathname.split("/").pop()));

async function assertOnFirstScreen(selector) {
  const { x, y, width, height } = await page.locator(selector).first().boundingBox();
  assert.ok(x + width <= 1440 && y + height <= 900, `${selector} ends at ${x + width}, ${y + height}`);
}

for (const [name, { shown, chart, proof }] of Object.entries(RECORDS)) {
  test(`the first screen of ${name} has the impact, cause, proof, trigger and decisions`, async () => {
    await open(slugs[name]);
    // The marks of checked numbers are the last thing to arrive.
    await page.locator(".checked").first().waitFor();
    const text = await readFirstScreen();
    for (const phrase of shown) assert.ok(text.includes(phrase), `${phrase}: ${text}`);
    assert.doesNotMatch(text, /[0-9a-f]{8}-[0-9a-f]{4}|\|/, "an ID or a regular expression");
    assert.deepEqual(await listCharts(), [chart]);
    for (const selector of [".axis-metric", ".axis-events", ".overview-hypotheses li"]) await assertOnFirstScreen(selector);
    assert.deepEqual(complaints, []);
  });

  test(`the internal post-mortem of ${name} shows the proof of its cause`, async () => {
    const markdown = await (await ada.get(`/i/${slugs[name]}/post-mortem.md`)).text();
    const section = markdown.split("## Evidence for the leading hypothesis")[1].split("\n## ")[0];
    for (const phrase of proof) assert.ok(section.includes(phrase), `${phrase}: ${section}`);
    assert.doesNotMatch(section, /previous=1\.2\.0/, "a timeline entry that nobody linked to the cause");
    assert.match(markdown, /## Appendix: evidence[^]*index logs-shop-dev/);
    assert.match(markdown, /Version: Draft[^]*\n## Root cause[^]*Not confirmed[^]*\n## Not done yet/);
  });
}

test("the decisions keep their text until the Markdown parser has loaded", async (t) => {
  const slow = await page.context().newPage();
  t.after(() => slow.close());
  await slow.route(/split_markdown/, () => {});
  await slow.goto(`${server.address}/i/${slugs["slow-tenant"]}`);
  await hydrated(slow);
  assert.equal(await slow.locator(".decisions b").first().innerText(), "Fetch stock levels in one batch or in parallel. With 5 calls at a time, a search of 20 rows would take about 0.45 s instead of 2.2 s (F-12).");
});

test("a decision is at the top of the note until it is made, and then becomes a task", async () => {
  await open(slugs["slow-tenant"]);
  assert.deepEqual(await findBarriers(page), []);
  await page.getByRole("region", { name: "Decisions" }).getByRole("link", { name: "Approve" }).first().click();
  await submitDialog(dialog(page, "Review A-1"), "Save decision");
  await (await showWork(page)).getByText("Fetch stock levels in one batch").waitFor();
  assert.equal(await page.getByRole("region", { name: "Decisions" }).getByRole("listitem").count(), 1);
  const { hint } = await ada.send("resolve-with-fixes", { slug: slugs["slow-tenant"], summary: "The tenant switched back." });
  assert.equal(hint, "A-1 is not done yet. A-2 still awaits a decision.");
});

test("a step's time of day is on the day of a past incident", async () => {
  const slug = slugs["slow-tenant"];
  await ada.send("write-steps", { slug, hypothesis: "H-1", "steps[0][position]": "1", "steps[0][role]": "trigger", "steps[0][text]": "A setting", "steps[0][at]": "21:59:45" });
  await open(`${slug}/steps/H-1`);
  await page.getByRole("link", { name: "Edit steps" }).click();
  assert.equal(await dialog(page, "Steps of H-1").getByLabel("Time (UTC)").first().inputValue(), "25 Dec 2026 21:59:45");
});

test("written steps show their proof or say that they have none, and every pinned chart stays visible", async () => {
  const slug = slugs["connection-leak"];
  await open(`${slug}/steps/H-1`);
  await page.getByRole("link", { name: "Write steps" }).click();
  const editor = dialog(page, "Steps of H-1");
  const rows = editor.getByRole("group", { name: /^Step \d/ });
  await rows.first().waitFor();
  const last = rows.nth((await rows.count()) - 1);
  await last.getByLabel("What happened").fill("Customers retry");
  await last.getByLabel("Finding").selectOption("");
  await last.getByLabel("Position").selectOption("1");
  assert.deepEqual(await findBarriers(page), []);
  await submitDialog(editor, "Save");
  await page.getByRole("link", { name: "Edit steps" }).waitFor();

  for (const evidence of ["E-1", "E-3", "E-4", "E-5", "E-8"]) await ada.send("pin-chart", { slug, evidence, pinned: "true" });
  await open(slug);
  assert.deepEqual(await listCharts(), ["E-8", "E-1", "E-3", "E-4", "E-5"]);
  for (const selector of [".axis-metric .figure", "#note-text"]) await assertOnFirstScreen(selector);
  assert.deepEqual(await findBarriers(page), []);

  await open(`${slug}/steps/H-1`);
  const steps = page.locator(".chain > li");
  assert.match(await steps.first().innerText(), /Customers retry.*No evidence yet/s);
  assert.ok(await steps.locator(".proof svg").count());
  await ada.send("retract-and-rule-out", { slug, claim: "F-13", killed_by: "E-16", why: "It was another commit." });
  await steps.filter({ hasText: "b70c870" }).locator(".status", { hasText: /^Retracted$/ }).waitFor();
  assert.deepEqual([...(await findBarriers(page)), ...complaints], []);
});

test("a follow-up links to a prefilled ticket", async () => {
  const slug = slugs["connection-leak"];
  const text = "Alert on idle & leaked connections #2";
  await ada.send("save-follow-up", { slug, "form[text]": text });
  await open(`${slug}/U-1`);
  const { searchParams } = new URL(await page.getByRole("link", { name: "Create ticket" }).getAttribute("href"));
  assert.deepEqual([...searchParams], [["title", text], ["body", `${text}\n\nFollow-up: ${server.address}/i/${slug}/U-1`]]);
});
