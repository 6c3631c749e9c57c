// From the shop's first incident to its code. Expected values are from samples/shop/TRUTH.md and the repository.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { connectHttp, createToken, restClient } from "../../support/agents.mjs";
import { hydrated } from "../../browser/demo.mjs";
import { sample, startRoom } from "../../browser/stub.mjs";
import { findBarriers, launchBrowser } from "../../browser/support.mjs";
import { chooseFromMenu, failWithPage, replaceQuery } from "../../browser/ui.mjs";
import { confirmRedaction } from "../../support/forms.mjs";

const [METRICS, LOGS, CODE] = ["prometheus-main", "shop-logs", "shop-code"];
const [CULPRIT, CHECKOUT] = ["b70c8706710265803a847c1bdd27c770f0b9e4fd", "services/checkout/index.js"];
const [leak] = JSON.parse(await sample("shop/truth.json")).incidents;

let server, browser, slug, page, complaints;

before(async () => {
  [server, browser] = await Promise.all([startRoom(await readFile(process.env.INQUEST_CONFIG, "utf8"), CODE), launchBrowser()]);
  // The data folder is the server's home. Git would fail if it read this file.
  await writeFile(join(server.data, ".gitconfig"), "[unclosed");
  const sources = { "sources[0]": METRICS, "sources[1]": LOGS, "sources[2]": CODE };
  slug = await server.ada.send("start-incident", { title: "Orders fail", severity: "1", onset: leak.onset, description: "", labels: "", ...sources, streams: "", solo: "on" });
  ({ page, complaints } = await server.open(browser, server.ada, `/i/${slug}/changes`));
  // Patterns take several searches, on servers that other tests share.
  page.setDefaultTimeout(120_000);
});
after(() => Promise.all([browser?.close(), server?.stop()]));

const step = (name, run) => test(name, () => run().catch((error) => failWithPage(error, page, complaints)));
const drawer = () => page.getByRole("dialog", { name: /^Evidence/ });
const markedLines = () => drawer().locator(".code-listing > [aria-current] > code");

async function visit(path) {
  await page.goto(`${server.address}/i/${slug}/${path}`);
  await hydrated(page);
}

step("four actions lead from the deploy to a finding that cites the guilty lines", async () => {
  // With a known onset, the page compares by itself.
  const row = page.getByRole("list", { name: "Latest changes" }).getByRole("listitem").filter({ hasText: "checkout 1.3.0 deployed" });
  await row.getByText("Record finding").first().waitFor({ state: "attached", timeout: 180_000 });
  await page.getByText("Early results").waitFor({ state: "detached" });

  await row.getByRole("link", { name: "Show commits" }).click();
  await drawer().getByRole("link", { name: "checkout: record coupon redemptions with the order" }).click();
  await drawer().getByRole("button", { name: /^Cite changes/ }).last().click();
  await page.keyboard.type("moves the coupon check out of the try block.");
  await page.keyboard.press("Enter");

  await page.getByText("F-1 saved").waitFor();
  assert.deepEqual(await findBarriers(page), []);
  await visit("F-1");
  await page.getByRole("link", { name: /^E-\d+:\d+-\d+$/ }).first().click();
  await markedLines().getByText("+  total -= Math.round((total * (await discountFor(conn, ctx))) / 100);").waitFor();
});

step("a stack frame opens its line at the deployed revision", async () => {
  await visit(`s/${LOGS}`);
  await page.locator(".time-range > summary").click();
  await page.getByLabel("From", { exact: true }).fill(leak.onset);
  await page.getByLabel("To", { exact: true }).fill(leak.blind_cutoff);
  await page.getByLabel("To", { exact: true }).press("Escape");
  await replaceQuery(page, "error.stack_trace: saveOrder");
  await page.keyboard.press("Enter");
  await page.getByRole("button", { name: /^Details of/ }).first().click();
  assert.equal(await page.getByRole("link", { name: /node_modules/ }).count(), 0);
  await page.getByRole("link", { name: /checkout\/index\.js:45$/ }).click();
  assert.equal(await markedLines().textContent(), "  const conn = await db.connect();");
  await drawer().getByText("checkout-v1.3.0 is 3e100a0c80").waitFor();
});

step("a dump's frame opens at the revision that the scan found for its time", async () => {
  const body = `${leak.blind_cutoff}\n"main" prio=5 tid=0x1\n java.lang.Thread.State: RUNNABLE\n\tat services.checkout.Order.save(index.js:45)\n`;
  const headers = { cookie: server.ada.cookie, "sec-fetch-site": "same-origin" };
  assert.ok((await fetch(`${server.address}/i/${slug}/s/${LOGS}/upload?name=dump.txt`, { method: "PUT", headers, body })).ok);
  await visit("thread-dumps");
  await page.locator(".stack-group > summary").click();
  const frame = page.getByRole("link", { name: "index.js:45", exact: true });
  await frame.waitFor();
  assert.deepEqual(await findBarriers(page), []);
  await frame.click();
  assert.equal(await markedLines().textContent(), "  const conn = await db.connect();");
  assert.match(await page.getByLabel("Open frames at").inputValue(), /^(3e100a0|checkout@1\.3\.0)/);
});

step("the fields write a query, and a range is cited with Shift", async () => {
  await visit(`s/${CODE}`);
  await chooseFromMenu(page, "Build a query", "Blame");
  await page.getByLabel("Revision").fill("checkout-v1.3.0");
  await page.locator('#code-revisions option[value="payments-v1.2.1"]').waitFor({ state: "attached" });
  await page.getByLabel("Path").fill("services/");
  await page.locator(`#code-paths option[value="${CHECKOUT}"]`).waitFor({ state: "attached" });
  await page.getByLabel("Path").fill(CHECKOUT);
  await page.getByLabel("Lines").fill("43-50");
  await page.keyboard.press("Enter");
  await page.getByRole("link", { name: "checkout: record coupon redemptions with the order" }).waitFor();
  await page.getByRole("button", { name: /^Cite E-\d+:47$/ }).click();
  await page.getByRole("button", { name: /^Cite E-\d+:45$/ }).click({ modifiers: ["Shift"] });
  assert.match(await page.getByLabel("Finding", { exact: true }).inputValue(), /^E-\d+:45-47 $/);
  assert.deepEqual([await findBarriers(page), complaints], [[], []]);
});

test("an agent reads code and code references, and redaction removes a result", async () => {
  const incident = await server.ada.send("start-incident", { title: "Review", severity: "3", onset: "", description: "", labels: "", "sources[0]": CODE, streams: "" });
  const token = createToken(server.data, "Reviewer", { incident, stream: CODE });
  const rest = restClient(server.address, token, `/incidents/${incident}`);
  assert.ok((await rest.call("/source")).names.includes("checkout-v1.3.0"));
  assert.match(JSON.stringify((await rest.send("/queries", { query: "checkout main" })).body), /not a supported command.*blame/);

  const mcp = await connectHttp(server.address, token);
  const result = JSON.stringify(await mcp.call("run_query", { query: `show ${CULPRIT}` }));
  await mcp.client.close();
  assert.match(result, /discountFor\(conn, ctx\)\)\)/);

  const code = { repository: "shop", commit: CULPRIT.slice(0, 7), path: CHECKOUT, first_line: 45, last_line: 46 };
  const { id } = await rest.call("/evidence", { title: "saveOrder", code });
  const { data } = await rest.call(`/evidence/${id}`);
  assert.deepEqual(data.lines.map(({ number, text }) => [number, text.trim()]), [[45, "const conn = await db.connect();"], [46, "await conn.query('BEGIN');"]]);

  const listHints = async (query) => String((await rest.call("/queries", { query })).hints);
  assert.doesNotMatch(await listHints("grep redemptions checkout-v1.2.0"), /unverified/);
  assert.match(await listHints("log --grep absent"), /unverified/);

  await confirmRedaction(server.ada.send, { slug: incident, text: "INSERT INTO redemptions", why: "Private." });
  assert.doesNotMatch(JSON.stringify(await rest.call("/evidence/E-1")), /INSERT INTO/);
  const reader = restClient(server.address, createToken(server.data, "Ben's", { user: "Ben" }), `/incidents/${incident}`);
  assert.ok(!(await reader.call(`/evidence/${id}`)).data);
});

test("git gets none of the user's environment, and is named if it is missing", () => {
  const check = (env) => spawnSync(process.env.INQUEST_BIN, ["source", "check", "--config", process.env.INQUEST_CONFIG], { env, encoding: "utf8" });
  const trace = join(server.data, "trace");
  assert.match(check({ PATH: process.env.PATH, GIT_TRACE: trace, GIT_CONFIG_PARAMETERS: "bogus" }).stdout, /shop-code\n\s+answers/);
  assert.ok(!existsSync(trace));
  assert.match(check({ PATH: server.data }).stderr, /needs the git program/);
});
