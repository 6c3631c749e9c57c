// Typed text survives a colleague's save, a reload, a redaction and the loading of the page.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { confirmRedaction } from "../support/forms.mjs";
import { startRelatedSite } from "../support/related.mjs";
import { hydrated } from "./demo.mjs";
import { findBarriers, launchBrowser, openPage } from "./support.mjs";
import { dialog, openDialog, submitDialog } from "./ui.mjs";

const { server } = await startRelatedSite({ after }, "", { firstLook: false });
const { ada, ben, slug } = server;
const browser = await launchBrowser();
after(() => browser.close());
const { page, complaints } = await server.open(browser, ben, `/i/${slug}/post-mortem`);
// A dialog follows the forms of the sheet, which reopen with their drafts.
const field = (name) => page.locator(`:is(dialog, .draft-form) [name="${name}"]`).last();
const press = (name) => dialog(page).getByRole("button", { name, exact: true }).click();
const waitForValue = (name, value) => page.waitForFunction(([name, value]) => [...document.querySelectorAll(`:is(dialog, .draft-form) [name="${name}"]`)].at(-1)?.value === value, [name, value]);

async function reopen(name, params) {
  await page.reload();
  await hydrated(page);
  await openDialog(page, name, params);
}

async function reopenSection(name) {
  await page.reload();
  await hydrated(page);
  await page.getByRole("link", { name: `Edit ${name}` }).click();
}

/** Saves as Ada, and waits until Ben's page has the events. */
async function saveAsAda(endpoint, fields) {
  const { seq } = await ada.send(endpoint, { slug, ...fields });
  const title = `After event ${seq}`;
  await ada.send("edit-incident", { slug, title });
  await page.getByText(title).first().waitFor({ state: "attached" });
}

test("two authors' texts for customers are both kept", async () => {
  const [theirs, mine] = ["## Detection\n\nAn alert fired.", "## Lessons\n\nBound the queue."];
  await openDialog(page, "customer-text");
  await field("text").fill(mine);
  await saveAsAda("accept-for-customers", { title: "Late orders", text: theirs });
  await press("Accept for customers");
  await press("Use my draft");
  assert.equal(await field("text").inputValue(), mine);
  await press("Use both");
  assert.match(await dialog(page).getByRole("alert").innerText(), /Ada/);
  assert.deepEqual(await findBarriers(page), []);
  await submitDialog(dialog(page), "Accept for customers");
  const text = await (await ada.get(`/i/${slug}/post-mortem.md?profile=customer`)).text();
  assert.ok(text.includes(theirs) && text.includes(mine), text);
  assert.deepEqual(complaints.filter((line) => !line.includes("409")), []);
});

test("two authors' steps are both kept, each with its own role", async () => {
  await ada.send("propose-hypothesis", { slug, text: "The queue is full.", observation: "It is empty.", stream: "metrics" });
  await reopen("steps", { item: "H-1" });
  await field("steps[0][text]").fill("Orders failed.");
  await field("steps[0][role]").selectOption("impact");
  await saveAsAda("write-steps", { hypothesis: "H-1", "steps[0][position]": 1, "steps[0][role]": "cause", "steps[0][text]": "No limit." });
  await press("Save");
  await waitForValue("steps[1][text]", "Orders failed.");
  const values = await Promise.all(["steps[0][text]", "steps[0][role]", "steps[1][role]"].map((name) => field(name).inputValue()));
  assert.deepEqual(values, ["No limit.", "cause", "impact"]);
  await submitDialog(dialog(page), "Save");
});

test("a draft survives a colleague's save and a reload", async () => {
  await reopenSection("Summary");
  await field("text").fill("By Ben.");
  await saveAsAda("save-report-section", { section: "summary", text: "By Ada." });
  await reopenSection("Summary");
  await waitForValue("text", "By Ada.\n\nBy Ben.");
  await page.getByRole("button", { name: "Discard draft" }).click();
});

test("a redaction removes its word from every draft, and leaves the author's additions", async () => {
  const text = "Orders of quillfeather failed.";
  await ada.send("save-report-section", { slug, section: "impact", text });
  await ben.send("write-paragraph", { slug, text });
  const editors = [() => reopenSection("Impact"), () => reopen("edit-note", { item: "N-1" })];
  for (const openEditor of editors) {
    await openEditor();
    await field("text").fill(`${text} Refunds are due.`);
  }
  await Promise.all([page.waitForEvent("load"), confirmRedaction(ada.send, { slug, text: "quillfeather", why: "A customer's name" })]);
  await page.waitForFunction(() => !JSON.stringify(localStorage).includes("quillfeather"));
  for (const openEditor of editors) {
    await openEditor();
    await waitForValue("text", "Orders of [redacted] failed. Refunds are due.");
  }
});

test("a query that is typed while the page loads is kept, also in place of an older draft", async () => {
  const { context, page } = await openPage(browser);
  await server.enter(context, ada);
  for (const query of ["queue_depth", "consumer_lag"]) {
    let release;
    const typed = new Promise((resolve) => (release = resolve));
    await page.route("**/*.wasm", (route) => typed.then(() => route.continue()));
    await page.goto(`${server.address}/i/${slug}/s/metrics`, { waitUntil: "commit" });
    await page.locator("#query-text").fill(query);
    release();
    assert.equal(await page.locator(".cm-content").innerText(), query);
  }
  await context.close();
});

test("the rich copy says that it needs HTTPS", async () => {
  // Browsers trust loopback, so the test has to say that this page is insecure.
  await page.addInitScript(() => Object.defineProperty(window, "isSecureContext", { value: false }));
  await page.reload();
  await hydrated(page);
  await page.locator(".menu-anchor", { hasText: "Copy as rich text" }).locator("summary").click();
  await page.getByText("Copy as rich text").click();
  await page.getByText(/HTTPS/).waitFor();
});
