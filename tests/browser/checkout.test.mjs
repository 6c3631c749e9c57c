// Three people run a checkout incident through the interface, from opening it to all three exports.
// Set INQUEST_TEST_OUTPUT to a folder to keep the printed PDFs.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, test } from "node:test";
import { hydrated } from "./demo.mjs";
import { signIn } from "./desk.mjs";
import { inquest } from "../support/operator.mjs";
import { openNoteTab, showWork, updateStatus } from "./overview.mjs";
import { resolveIncident, showFindingOptions, showMoreOptions } from "./recording.mjs";
import { serveSamples } from "./prometheus.mjs";
import { startRoom } from "./stub.mjs";
import { findBarriers, launchBrowser, openPage } from "./support.mjs";
import { chooseFromMenu, dialog, pickItem, replaceQuery, submitDialog } from "./ui.mjs";

const DESCRIPTION = "Customers see an error page after pressing Pay.";
const IMPACT = "About one in five payments failed for half an hour. Nobody was charged twice.";
const SUMMARY = "A faulty release made payments fail. We rolled it back and checkout recovered.";
const CAUSE = "Release 4.12 leaks payment connections";
const TEST = "500s continue after the rollback";
const COMMAND = "kubectl rollout undo deploy/checkout";
const NOTE = `## Rollback plan\n\n1. Drain 14 pods\n2. Roll back\n\n\`\`\`\n${COMMAND}\n\`\`\`\n\n| Zone | Pods |\n|---|---|\n| west | 14 |\n\n`;

const now = Math.floor(Date.now() / 60_000) * 60;
const minutesAgo = (minutes) => new Date((now - minutes * 60) * 1000).toISOString();

/** Errors run at 20 per second from 45 to 15 minutes ago. The database stays idle. */
function createSamples() {
  const series = (name, value) => Array.from({ length: 181 }, (_, minute) => `${name} ${value(minute)} ${now - (180 - minute) * 60}\n`).join("");
  const errors = series('checkout_errors_total{code="500"}', (minute) => 6 * minute + 1200 * Math.min(30, Math.max(0, minute - 135)));
  return `${errors}${series("database_cpu_percent", () => 12)}# EOF\n`;
}

const [browser, prometheus] = await Promise.all([launchBrowser(), serveSamples(createSamples())]);
const server = await startRoom(`[[source]]\nname = "metrics"\nkind = "prometheus"\nurl = "${prometheus.url}"\n`, "metrics");
after(async () => {
  await browser.close();
  await Promise.all([server.stop(), prometheus.stop()]);
});

const follow = (scope, name) => scope.getByRole("link", { name }).first().click();

async function navigate(page, name) {
  await follow(page.getByRole("navigation"), name);
  await page.getByRole("heading", { name, level: 1 }).waitFor();
}

/** Fills the open dialog's text fields by label, and submits it. */
async function submit(page, button, fields = {}) {
  for (const [name, value] of Object.entries(fields)) await dialog(page).getByRole("textbox", { name }).fill(value);
  await submitDialog(dialog(page), button);
}

/** Returns the result's card. */
async function runQuery(page, query, id) {
  await replaceQuery(page, query);
  await page.keyboard.press("Control+Enter");
  const card = page.getByRole("article", { name: `Evidence ${id}` });
  await card.getByRole("textbox", { name: "Finding" }).waitFor();
  return card;
}

async function recordFinding(card, text) {
  await card.getByRole("textbox", { name: "Finding" }).fill(text);
  await card.getByRole("button", { name: "Record finding" }).click();
  await card.page().waitForFunction((input) => input.value === "", await card.getByRole("textbox", { name: "Finding" }).elementHandle());
}

async function openIncident({ ada, ben, cleo }) {
  await follow(ada, "New incident");
  await ada.getByLabel("Title").fill("Checkout returns 500 errors");
  for (const name of ["Ben", "Cleo"]) await ada.getByRole("checkbox", { name }).check();
  await ada.getByText("More details").click();
  await ada.getByLabel("Impact began").fill(minutesAgo(45));
  await ada.getByLabel("Description").fill(DESCRIPTION);
  await ada.getByRole("button", { name: "Create incident" }).click();
  await ada.getByRole("region", { name: "Summary" }).getByText(DESCRIPTION).waitFor();
  await hydrated(ada);
  assert.equal(await ada.getByRole("link", { name: /Kafka|Leadership/ }).count(), 0);
  await follow(ada, "Add impact");
  await submit(ada, "Save", { Impact: IMPACT });
  for (const page of [ben, cleo]) {
    await page.goto(ada.url());
    await hydrated(page);
  }
  await navigate(ben, "Metrics");
  await chooseFromMenu(ben, "Stream actions", "Assign to me");
}

async function answerFirstQuestion({ ada, ben }) {
  await follow(ada, "Ask a question");
  await submit(ada, "Ask", { Question: "How many requests fail per second?" });
  const openItems = (await showWork(ada)).getByText("How many requests");
  await openItems.waitFor();
  const card = await runQuery(ben, "sum by (code) (rate(checkout_errors_total[2m]))", "E-1");
  await showFindingOptions(card);
  await card.getByLabel("Question it answers").selectOption("Q-1");
  await recordFinding(card, "Errors rose to 20 per second with release 4.12.");
  await openItems.waitFor({ state: "detached" });
  await recordFinding(card, "The errors look like database timeouts.");
  await chooseFromMenu(card, "Chart options for E-1", "Pin to overview");
  await ada.getByRole("heading", { name: /^checkout_errors_total/ }).waitFor();
}

async function ruleOutDatabase({ ada, ben }) {
  for (const [cause, observation] of [["The database is overloaded", "Database CPU stays low"], [CAUSE, TEST]]) {
    await chooseFromMenu(ada, "Add", "Hypothesis");
    await dialog(ada).getByLabel("Wrong if").fill(observation);
    await submit(ada, "Add hypothesis", { "Possible cause": cause });
  }
  await ada.getByText(`Check whether: ${TEST}`).waitFor();
  const card = await runQuery(ben, "database_cpu_percent", "E-2");
  await showFindingOptions(card);
  await card.getByLabel("Question it answers").selectOption("Q-2");
  await card.getByLabel("It rules the hypothesis out").check();
  await recordFinding(card, "Database CPU stayed at 12%.");
  await ada.getByRole("region", { name: "Hypotheses" }).getByRole("listitem").filter({ hasText: /The database is overloaded.*Ruled out/s }).waitFor();
  await openNoteTab(ada, "Running note");
  await chooseFromMenu(ada, "Actions for F-2", "Retract");
  await pickItem(dialog(ada), "F-3");
  await submit(ada, "Retract", { Reason: "The database was idle." });
  await ada.locator("#F-2").getByText("The database was idle.").waitFor();
}

async function rollBack({ ada, cleo }) {
  await updateStatus(ada, { status: "Rolling back." });
  const screenshot = [...(await cleo.getByRole("region", { name: "Key chart" }).screenshot())];
  await cleo.getByLabel("New note").fill(NOTE);
  await cleo.getByLabel("New note").evaluate((area, bytes) => {
    const clipboardData = new DataTransfer();
    clipboardData.items.add(new File([Uint8Array.from(bytes)], "image.png", { type: "image/png" }));
    area.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true }));
  }, screenshot);
  await cleo.waitForFunction(() => document.querySelector("#note-text").value.includes("![Screenshot](E-3)"));
  await cleo.getByRole("button", { name: "Post" }).click();
  for (const element of ["pre", "table", "ol", "img"]) await ada.locator(`#N-1 ${element}`).waitFor();
  assert.equal(await ada.locator("#N-1 ol").evaluate((list) => getComputedStyle(list).listStyleType), "decimal");

  await cleo.getByRole("tab", { name: "Actions" }).click();
  await cleo.getByRole("tabpanel", { name: "Actions" }).getByRole("link", { name: "Add action" }).click();
  await dialog(cleo).getByLabel("Already done").check();
  await showMoreOptions(dialog(cleo));
  await dialog(cleo).getByLabel("Outcome").selectOption("improved");
  await submit(cleo, "Add action", { "Describe the action": "Rolled back to release 4.11", Time: minutesAgo(15) });
  await cleo.getByRole("tabpanel", { name: "Actions" }).getByText(/Helped.*reported/i).waitFor();
}

async function confirmCause({ ada, ben }) {
  await navigate(ben, "Overview");
  const question = (await showWork(ben)).locator("li.question", { has: ben.locator('[data-item="Q-3"]') });
  await chooseFromMenu(question, "Actions for this question", "Answer");
  await pickItem(dialog(ben), "E-1");
  assert.equal(await dialog(ben).locator("[name=observed]:invalid").count(), 3, "a verdict is required");
  await dialog(ben).getByLabel("It agrees with").check();
  await submit(ben, "Answer", { Answer: "Errors stopped with the rollback." });
  await ada.getByRole("region", { name: "Hypotheses" }).getByText("Open", { exact: true }).first().waitFor();
  await navigate(ada, "Hypotheses");
  await chooseFromMenu(ada, "Actions for H-2", "Mark as root cause");
  await submit(ada, "Mark as root cause");
}

async function handOverAndResolve({ ada, ben }) {
  await chooseFromMenu(ada, "Incident actions", "Hand over");
  await dialog(ada).getByLabel("New coordinator").selectOption({ label: "Ben" });
  await dialog(ada).getByLabel("New owner of Metrics").selectOption({ label: "Cleo" });
  await submit(ada, "Hand over");
  await ben.getByText("Ada made you the coordinator.").waitFor();
  await navigate(ben, "Metrics");
  await ben.locator(".stream-owner").getByText("Cleo").waitFor();
  await chooseFromMenu(ben, "Status", "Resolved");
  await resolveIncident(ben, { summary: SUMMARY });
  await navigate(ben, "Timeline");
  for (const entry of ["Ada opened the incident", "Ben took over coordination", "Incident resolved"]) {
    await ben.getByRole("listitem").getByText(entry).waitFor();
  }
}

/** Downloads one version as HTML and prints it. */
async function exportFor(page, audience) {
  await follow(page.getByRole("main"), audience);
  await page.locator("main [aria-current]", { hasText: audience }).waitFor();
  if (audience === "Internal") {
    await chooseFromMenu(page, "Add section", "Appendix: Running note");
    await page.locator(".sheet").getByText(COMMAND).waitFor();
  }
  if (audience === "Customer") {
    await follow(page.getByRole("main"), "Review text");
    await submit(page, "Accept for customers");
  }
  const [download] = await Promise.all([page.waitForEvent("download"), chooseFromMenu(page, "Export", "HTML")]);
  const reader = await page.context().newPage();
  await reader.setContent(await readFile(await download.path(), "utf8"));
  const folder = process.env.INQUEST_TEST_OUTPUT;
  const pdf = await reader.pdf({ format: "A4", path: folder && `${folder}/checkout-${audience}.pdf` });
  const pages = pdf.toString("latin1").match(/\/Type \/Page\b/g).length;
  return { reader, pages, text: await reader.locator("body").innerText() };
}

async function checkExports({ ben }) {
  await navigate(ben, "Post-mortem");
  const [internal, management, customer] = [await exportFor(ben, "Internal"), await exportFor(ben, "Management"), await exportFor(ben, "Customer")];
  assert.ok(!customer.text.includes(SUMMARY), customer.text);
  for (const { text } of [internal, management, customer]) {
    for (const part of [IMPACT, "Resolved"]) assert.ok(text.includes(part), `"${part}" is missing from:\n${text}`);
    assert.doesNotMatch(text, /Rolling back\.|Kafka|broker/);
  }
  for (const { text } of [internal, management]) {
    for (const part of [SUMMARY, CAUSE, "Rolled back to release 4.11"]) assert.ok(text.includes(part), `"${part}" is missing from:\n${text}`);
  }
  for (const { text, pages } of [management, customer]) {
    assert.doesNotMatch(text, /kubectl|14 pods|database timeouts|\b[EFHQ]-\d/);
    assert.ok(pages <= 2, `${pages} pages`);
  }
  assert.ok(internal.text.includes(DESCRIPTION));
  await internal.reader.locator("pre", { hasText: COMMAND }).waitFor();
  await internal.reader.locator("img[src^='data:image/png']").first().waitFor();
}

test("a checkout incident runs from opening to all three exports", async () => {
  assert.equal(inquest(["user", "add", "Cleo", "--data", server.data], server.password).status, 0);
  const sessions = await Promise.all(
    [server.ada, server.ben, await signIn(server.address, "Cleo", server.password)].map(async (user) => {
      const session = await openPage(browser, { viewport: { width: 1440, height: 900 } });
      await server.enter(session.context, user);
      return session;
    }),
  );
  const [ada, ben, cleo] = sessions.map(({ page }) => page);
  await ada.goto(server.address);
  await hydrated(ada);
  for (const step of [openIncident, answerFirstQuestion, ruleOutDatabase, rollBack, confirmCause, handOverAndResolve, checkExports]) {
    await step({ ada, ben, cleo });
  }
  assert.deepEqual(sessions.flatMap(({ complaints }) => complaints), []);
});

test("long texts keep the overview within the screen and can be read in full", async () => {
  const text = `${"Payments time out at the gateway after the second retry. ".repeat(12)}${"x".repeat(200)}`;
  const send = (endpoint, fields) => server.ada.send(endpoint, { slug: server.slug, stream: "metrics", text, ...fields });
  await server.ada.run(server.slug, { stream: "metrics", language: "promql", text: "database_cpu_percent", from: "now-1h", to: "now" });
  for (const endpoint of ["write-impact", "write-stand", "set-next-step", "write-paragraph"]) await send(endpoint);
  for (let count = 0; count < 4; count += 1) await send("propose-hypothesis", { observation: text });
  const { page, complaints } = await server.open(browser, server.ada, `/i/${server.slug}`);
  for (const [width, maxHeight] of [[390, 3000], [1440, 1000]]) {
    await page.setViewportSize({ width, height: 900 });
    const [actualWidth, height] = await page.locator("html").evaluate((root) => [root.scrollWidth, root.scrollHeight]);
    assert.ok(actualWidth === width && height <= maxHeight, `${actualWidth}x${height} at ${width} px`);
  }
  assert.deepEqual(await findBarriers(page), []);
  await follow(page, "Read more");
  await dialog(page).getByText(text).nth(2).waitFor();
  assert.deepEqual(complaints, []);
});
