// Predictions, control queries and contradictions.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { openHypothesesView } from "../support/navigation.mjs";
import { until } from "./desk.mjs";
import { serveSamples } from "./prometheus.mjs";
import { startRoom } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { chooseFromMenu, dialog, pickItem, replaceQuery, submitDialog } from "./ui.mjs";

// Seven errors from 09:00, and none from noon.
const nine = Date.UTC(2026, 8, 10, 9) / 1000;
const samples = Array.from({ length: 300 }, (_, minute) => `errors ${minute < 180 ? 7 : 0} ${nine + 60 * minute}`);

let browser;
let prometheus;
let room;
before(async () => {
  browser = await launchBrowser();
  prometheus = await serveSamples(`${samples.join("\n")}\n# EOF\n`);
  room = await startRoom(`[[source]]\nname = "prometheus"\nkind = "prometheus"\nurl = "${prometheus.url}"\n`, "prometheus");
});
after(() => Promise.all([browser?.close(), room?.stop(), prometheus?.stop()]));

const open = (path) => room.open(browser, room.ada, `/i/${room.slug}${path}`);
const send = (endpoint, fields) => room.ada.send(endpoint, { slug: room.slug, ...fields });
const query = (text, hour) => ({ stream: "prometheus", language: "promql", text, from: `2026-09-10 ${hour}:00`, to: `2026-09-10 ${hour}:10`, step: "60" });

test("a zero is unverified until a control of the same shape finds a known event", async () => {
  const { id } = await room.ada.run(room.slug, query("sum(errors)", "13"));
  await assert.rejects(send("run-query", { ...query("sum(other)", "09"), control_of: id }), /component/);
  const { context, page, complaints } = await open(`/${id}`);
  await page.getByText("Unverified zero.").first().waitFor();
  await page.getByRole("link", { name: /^Run a control/ }).click();
  await dialog(page).getByLabel("From (UTC)").fill("2026-09-10 09:00");
  await dialog(page).getByLabel("To (UTC)").fill("2026-09-10 09:10");
  await dialog(page).getByRole("button", { name: "Run control" }).click();
  await page.getByText(/^Verified zero/).first().waitFor();
  assert.equal(await page.getByText("Unverified zero", { exact: true }).count(), 0);
  await context.close();
  assert.deepEqual(complaints, []);
});

test("a prediction is submitted with its query and scored beside the result", async () => {
  const { context, page, complaints } = await open("/s/prometheus");
  await replaceQuery(page, "vector(6)");
  await page.locator(".query-options > summary").click();
  const prediction = page.getByLabel("Expected result (optional)");
  await prediction.fill("above five");
  await prediction.press("Control+Enter");
  await until("the field to be cleared", async () => (await prediction.inputValue()) === "");
  await page.getByRole("link", { name: "Record outcome" }).click();
  await dialog(page).getByLabel("Matched").check();
  await submitDialog(dialog(page), "Record outcome");
  await page.getByText("Test: matched").first().waitFor();

  await page.getByRole("link", { name: /^Hypotheses/ }).click();
  await openHypothesesView(page, "Tests with an expected result");
  await page.getByText("Matched: 1 of 1").waitFor();
  await page.getByRole("main").getByRole("link", { name: "P-1" }).click();
  await dialog(page, "P-1").getByText("vector(6)").waitFor();
  assert.deepEqual(await findBarriers(page), []);
  await context.close();
  assert.deepEqual(complaints, []);
});

test("a contradiction stays on the overview until it is explained", async () => {
  const { context, page, complaints } = await open("/hypotheses?view=contradictions");
  await page.getByRole("link", { name: "Flag a contradiction" }).click();
  await dialog(page).getByLabel("What conflicts").fill("Errors at nine, none at one.");
  for (const id of ["E-1", "E-2"]) await pickItem(dialog(page), id);
  await submitDialog(dialog(page), "Flag contradiction");
  const overview = await open("?tab=questions");
  const listed = overview.page.getByRole("region", { name: "Contradictions" }).getByText("Errors at nine");
  await listed.waitFor();

  await chooseFromMenu(page, "Actions for X-1", "Explain");
  await dialog(page).getByLabel("Explanation").fill("The load stopped at noon: E-1.");
  await submitDialog(dialog(page), "Explain");
  await page.getByText("Explained", { exact: true }).waitFor();
  await listed.waitFor({ state: "detached" });
  assert.deepEqual(await findBarriers(page), []);
  await Promise.all([context.close(), overview.context.close()]);
  assert.deepEqual([...complaints, ...overview.complaints], []);
});
