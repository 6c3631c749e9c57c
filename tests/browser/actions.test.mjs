// Proposing, logging and measuring actions against a real Prometheus.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { measureAction } from "../support/forms.mjs";
import { waitForIdle } from "../support/idle.mjs";
import { serveSamples } from "./prometheus.mjs";
import { showMoreOptions } from "./recording.mjs";
import { startRoom } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { chooseFromMenu, dialog, openDialog, submitDialog } from "./ui.mjs";

const DONE = "2026-09-10 17:41";
const doneSecs = Date.parse(`${DONE}Z`) / 1000;
const times = Array.from({ length: 61 }, (_, index) => doneSecs + 30 * (index - 30));
// kafka-d alternates between 11,870 and 12,160 until the action and then jumps. kafka-e is flat.
const samples = [
  ...times.map((at) => `requests{pod="kafka-d"} ${at > doneSecs ? 33_100 : 11_870 + (at % 60 ? 290 : 0)} ${at}`),
  ...times.map((at) => `requests{pod="kafka-e"} 500 ${at}`),
];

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
const loadState = async () => (await (await room.ada.get(`/i/${room.slug}/state`)).json()).state;

test("an action is added, done and measured", async () => {
  const { context, page, complaints } = await open("");
  await page.keyboard.press("a");
  await dialog(page).getByLabel("Describe the action").fill("Stop the consumers");
  await dialog(page).getByLabel("Metric to watch").selectOption("Another query…");
  await dialog(page).getByLabel("PromQL").fill("max(requests)");
  await dialog(page).getByLabel("It should").selectOption("up");
  await submitDialog(dialog(page), "Add action");
  await page.getByRole("tab", { name: "Actions" }).click();
  const list = page.getByRole("tabpanel", { name: "Actions" });
  const choose = (item) => chooseFromMenu(list, "Actions for A-1", item);
  await list.getByText("To do").waitFor();
  await choose("Mark done, with details");
  await dialog(page).getByLabel("Done by").fill("Ops");
  await submitDialog(dialog(page), "Mark done");
  await list.getByText("Effect not measured").waitFor();
  await assert.rejects(measureAction(room.ada, room.slug, "A-1"), /the first reading of A-1 is possible at|no data in either window/);
  // The form accepts an early request, because the server measures by itself as soon as it can.
  await choose("Measure effect");
  await submitDialog(dialog(page), "Measure");

  await choose("Correct the time");
  await dialog(page).getByLabel("Time (UTC)").fill(DONE);
  await submitDialog(dialog(page), "Save");
  await list.getByText("17:41").waitFor();
  await list.getByText("Helped (metric chosen afterwards)").waitFor();
  // Ben cannot query, so his request keeps the final verdict.
  const measured = await loadState();
  await measureAction(room.ben, room.slug, "A-1");
  const { actions, evidence } = await loadState();
  assert.deepEqual([actions, evidence], [measured.actions, measured.evidence]);

  await list.getByRole("link", { name: "A-1" }).click();
  const drawer = dialog(page, "A-1");
  await drawer.getByText("Not yet").waitFor();
  const cells = (name) => drawer.getByRole("row", { name }).getByRole("cell").allInnerTexts();
  assert.deepEqual(await cells(/^Before/), ["10 Sep 2026 17:40:00 to 17:41:00 UTC", "12,015"]);
  assert.equal((await cells(/^After/)).at(-1), "33,100");
  assert.equal(await drawer.locator("s time").count(), 1, "the earlier time is kept");

  await drawer.getByRole("link", { name: "Compare another metric" }).click();
  await dialog(page, "Compare another metric").getByLabel("Metric").fill("sum(requests)");
  await page.keyboard.press("Enter");
  await page.getByText(/rose from 12,370.* to 33,600/).waitFor();
  await context.close();
  assert.deepEqual(complaints, []);
});

test("an action logged afterwards has a reported outcome until a measurement overrides it", async () => {
  const { context, page, complaints } = await open("/timeline");
  const form = await openDialog(page, "new-action");
  await form.getByLabel("Describe the action").fill("Roled back");
  assert.equal(await form.getByLabel("Time (UTC)").isVisible(), false);
  await form.getByLabel("Already done").check();
  await form.getByLabel("Time (UTC)").fill(DONE);
  await showMoreOptions(form);
  await form.getByLabel("Outcome").selectOption("No effect");
  await submitDialog(form, "Add action");
  await page.getByRole("region", { name: "Entries" }).getByRole("link", { name: "A-2" }).click();
  const drawer = page.locator("dialog.drawer");
  await drawer.getByText("No effect (reported, not measured)").waitFor();
  await chooseFromMenu(drawer, "Actions for A-2", "Edit");
  await form.getByRole("textbox", { name: "Action" }).fill("Rolled back");
  await submitDialog(form, "Save");
  await drawer.getByText("Rolled back").waitFor();

  const typo = await send("choose-chart", { action: "A-2", chart: "query", metric: "reqests", stream: "prometheus", direction: "up" });
  assert.match(typo.hint, /no data in either window/);
  await drawer.getByText("reqests").waitFor();
  await drawer.getByRole("link", { name: "Measure effect" }).click();
  await form.getByLabel("PromQL").fill("requests");
  await submitDialog(form, "Measure");
  await drawer.getByText("Helped (metric chosen afterwards; reported: No effect)", { exact: true }).waitFor();
  await drawer.getByText('The metric for {pod="kafka-d"} rose from 12,015 to 33,100').first().waitFor();
  assert.deepEqual(await drawer.locator(".effect-table td.number").allInnerTexts(), ["12,015", "33,100"]);

  // Only the series that changed gets its own chart, with its own earlier range.
  assert.deepEqual(await drawer.locator(".effect-charts figcaption code").allInnerTexts(), ['{pod="kafka-d"}']);
  const spec = await drawer.locator(".effect-charts [data-spec]").first().getAttribute("data-spec");
  const { series } = await (await room.ada.get(spec)).json();
  assert.deepEqual(series[0].markArea.data[0].map(({ yAxis }) => yAxis), [11_870, 12_160]);
  assert.deepEqual(await findBarriers(page), []);
  await context.close();
  assert.deepEqual(complaints, []);
});

test("an action that nobody has is taken with one click, and reported done with another", async () => {
  await room.ben.send("add-action", { status: "proposed", slug: room.slug, text: "Drain the node" });
  const ada = await open("?tab=actions");
  const ben = await room.open(browser, room.ben, `/i/${room.slug}?tab=actions`);
  const findRow = ({ page }) => page.getByRole("tabpanel", { name: "Actions" }).getByRole("listitem").filter({ hasText: "Drain the node" });
  await ada.page.getByRole("region", { name: "Decisions" }).getByRole("link", { name: "Approve" }).click();
  await submitDialog(dialog(ada.page), "Save decision");
  await findRow(ben).getByRole("button", { name: "Take" }).click();
  await findRow(ada).getByText("Ben is on it").waitFor();
  await findRow(ben).getByRole("button", { name: "Mark done" }).click();
  await findRow(ada).getByText(/Effect not measured.*Ben/).waitFor();
  for (const { context, complaints } of [ada, ben]) {
    await context.close();
    assert.deepEqual(complaints, []);
  }
});

test("somebody who cannot query is refused a measurement if there is no result to reuse", async () => {
  const sendAsBen = (endpoint, fields) => room.ben.send(endpoint, { slug: room.slug, ...fields });
  // The stream's owner has not chosen this metric, so the server never measures it by itself.
  const { ids: [action] } = await sendAsBen("record-action", { text: "Add brokers", at: DONE, metric: "min(requests)", stream: "prometheus", direction: "up" });
  await waitForIdle(room);
  await assert.rejects(measureAction(room.ben, room.slug, action), /: 403 /);
  assert.doesNotMatch(JSON.stringify((await loadState()).evidence), /min\(requests\)/);
});
