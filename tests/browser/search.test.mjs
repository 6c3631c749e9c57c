// Searching across incidents, and access to the demo.

import assert from "node:assert/strict";
import { afterEach, test } from "node:test";
import { hydrated } from "./demo.mjs";
import { browser, demo } from "./on-demo.mjs";
import { inquest } from "../support/operator.mjs";
import { findBarriers, openPage } from "./support.mjs";

const { page, complaints } = await openPage(browser);
const results = page.getByRole("list", { name: "Results" }).getByRole("listitem");
afterEach(() => assert.deepEqual(complaints.splice(0), []));

async function visit(path) {
  await page.goto(`${demo.address}${path}`);
  await hydrated(page);
}

test("the demo opens with one click", async () => {
  await visit("/");
  await page.getByRole("button", { name: "Explore the demo" }).click();
  await page.waitForURL("**/i/lock-convoy");
  await hydrated(page);
});

test("part of a metric's name finds its queries, by keyboard alone", async () => {
  await visit("/search");
  await page.keyboard.type("RequestHandlerAvgIdle");
  await page.keyboard.press("Enter");
  await results.first().waitFor();
  await hydrated(page);
  assert.deepEqual(await findBarriers(page), []);
});

test("a query is shown with its result and the search words highlighted", async () => {
  await visit("/search?q=partition_leader+count");
  const hit = results.filter({ has: page.getByRole("link", { name: / E-55$/ }) });
  const marked = await hit.locator("mark").allInnerTexts();
  assert.deepEqual(new Set(marked.map((word) => word.toLowerCase())), new Set(["partition_leader", "count"]));
  assert.match(await hit.innerText(), /8 series, 77 to 864/);
});

test("a retracted claim is struck through and labelled", async () => {
  await visit("/search?q=never+logged");
  await results.filter({ hasText: "Retracted" }).locator("s").first().waitFor();
});

test("a phrase in the post-mortem is highlighted whole, and leads to its section", async () => {
  const edit = JSON.stringify({ write: { section: "not-known", text: "Nobody kept the zeppelin logs." } });
  const form = { command_id: "search-section", slug: "lock-convoy", edit };
  await page.request.post(`${demo.address}/rpc/edit-report`, { form, headers: { "sec-fetch-site": "same-origin" } });
  await visit('/search?q="zeppelin logs"');
  assert.deepEqual(await results.locator("mark").allInnerTexts(), ["zeppelin logs"]);
  await results.getByRole("link", { name: / Post-mortem$/ }).click();
  await page.waitForFunction(() => {
    const top = document.getElementById("not-known")?.getBoundingClientRect().top;
    return top >= 0 && top < innerHeight;
  });
});

test("a search term that is too short says so", async () => {
  await visit("/search?q=ab");
  await page.getByText("at least three characters").waitFor();
});

test("an ID in any case leads to its item", async () => {
  await visit("/search?q=e-55");
  await results.getByRole("link", { name: / E-55$/ }).click();
  await page.waitForURL("**/i/lock-convoy/E-55");
});

test("a claim of another incident is copied as a hypothesis", async () => {
  const form = { command_id: "search-test", title: "Again", severity: 2, onset: "", description: "", labels: "" };
  await page.request.post(`${demo.address}/rpc/start-incident`, { form, headers: { "sec-fetch-site": "same-origin" } });
  await visit("/search?q=F-21&into=again");
  await page.getByRole("button", { name: "Add as a hypothesis" }).first().click();
  await page.getByText("H-1 saved").waitFor();
  const { state } = await (await page.request.get(`${demo.address}/i/again/state`)).json();
  assert.match(state.hypotheses["H-1"].text, /^As in `lock-convoy\/[FH]-\d+`/);
  assert.deepEqual(state.findings, {});
});

test("a search from an incident always renders the same forms, or it could not hydrate", async () => {
  const counts = new Set();
  for (let round = 0; round < 30; round += 1) {
    const html = await (await page.request.get(`${demo.address}/search?q=F-21&into=again`)).text();
    counts.add(html.match(/name="slug"/g).length);
  }
  assert.equal(counts.size, 1, [...counts].join(", "));
});

test("a token from the command line keeps the demo at the time of its story", async () => {
  const { stdout } = inquest(["token", "create", "--data", demo.data, "--incident", "lock-convoy", "--name", "Robot", "--stream", "metrics"]);
  const response = await fetch(`${demo.address}/api/v1/incidents`, { redirect: "manual", headers: { authorization: `Bearer ${stdout.trim()}` } });
  assert.equal(response.status, 200);
  const { state } = await (await page.request.get(`${demo.address}/i/lock-convoy/state`)).json();
  assert.match(new Date(state.at / 1000).toISOString(), /^2026-12-26/);
});
