// A finding is a sentence, and one dialog ends an incident. tests/api/resolution.test.mjs has the rules of that write.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { recordFinding, resolveIncident } from "./recording.mjs";
import { sample, startPrometheusRoom } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { dialog, openDialog, submitDialog } from "./ui.mjs";

const room = await startPrometheusRoom(async (_, response) => {
  response.writeHead(200, { "content-type": "application/json" }).end(await sample("prometheus3/range.json"));
});
const browser = await launchBrowser();
after(() => Promise.all([browser.close(), room.stop()]));

const api = restClient(room.address, createToken(room.data, "Script", { user: "Ada" }), `/incidents/${room.slug}`);
await api.call("/queries", { stream: "prometheus", query: "leaders", from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" });

async function open(context, path) {
  const opened = await room.open(browser, room.ada, `/i/${room.slug}${path}`);
  context.after(() => opened.context.close());
  return opened;
}

test("a finding is a sentence, and asks for a hypothesis only once it supports one or rules one out", async (context) => {
  const { page, complaints } = await open(context, "/E-1");
  const form = page.locator(".finding-form");
  const listFields = () => form.locator("input:not([type=radio]):visible, select:visible").evaluateAll((fields) => fields.map(({ name }) => name));
  const countChosen = () => form.getByRole("radio", { checked: true }).count();
  assert.deepEqual([await listFields(), await countChosen()], [["text"], 0]);
  await recordFinding(form, { text: "One broker leads most partitions.", meaning: "supports", newHypothesis: "Leaders are uneven." });
  await page.getByText("F-1 saved: Supports").waitFor();
  assert.deepEqual([await listFields(), await countChosen()], [["text"], 0]);

  await form.getByRole("radio", { name: "rules out" }).check();
  await form.getByRole("combobox", { name: "Hypothesis" }).waitFor();
  assert.deepEqual(await listFields(), ["text", "meaning[existing]", "meaning[hypothesis]"]);
  assert.deepEqual(await findBarriers(page), []);
  await form.getByRole("button", { name: "Remove link" }).press("Enter");
  assert.deepEqual([await listFields(), await countChosen()], [["text"], 0]);
  assert.deepEqual(complaints, []);
});

test("a wrong number is pointed out above the button, which still records the finding", async (context) => {
  const { page } = await open(context, "/E-1");
  await page.setViewportSize({ width: 1440, height: 500 });
  const sentence = page.getByRole("textbox", { name: "Finding" });
  await sentence.evaluate((field) => field.scrollIntoView({ block: "end" }));
  await sentence.fill("Broker 1 had 8,640 leaders.");
  const button = page.getByRole("button", { name: "Record finding anyway" });
  const [below, warning] = [await button.boundingBox(), await page.getByText("differs from the cited evidence").boundingBox()];
  assert.ok(warning.y + warning.height <= below.y);
  assert.ok(below.y < page.viewportSize().height, "the warning has been scrolled into view");
  await button.click();
  await page.getByText("F-2 saved").waitFor();
});

test("the dialog that resolves the incident takes an unrecorded fix, and opens the report", async (context) => {
  const { page, complaints } = await open(context, "?dialog=resolve");
  const opened = dialog(page, "Resolve incident");
  await page.locator("dialog:modal").waitFor();
  assert.ok(await opened.getByRole("radio", { name: "Leaders are uneven" }).isChecked());
  await opened.getByRole("textbox", { name: "Fix", exact: true }).fill("Moved the leaders");
  await opened.getByLabel("Done at").and(page.locator(":invalid")).fill("now");
  assert.deepEqual(await findBarriers(page), []);
  await resolveIncident(page, { impact: "Producers waited." });

  assert.equal(new URL(page.url()).pathname, `/i/${room.slug}/post-mortem`);
  const report = await page.getByRole("main").innerText();
  assert.match(report, /Producers waited.*Leaders are uneven.*Moved the leaders/s);
  assert.doesNotMatch(report, /Not confirmed/);
  const { y, height } = await page.getByRole("link", { name: "Publish" }).boundingBox();
  assert.ok(y + height < page.viewportSize().height, "Publish is on the first screen");
  assert.deepEqual(complaints, []);
});

test("an answer whose text cites its evidence needs none picked", async (context) => {
  const { ids: [question] } = await room.ada.send("ask-question", { slug: room.slug, stream: "prometheus", text: "Who leads most?" });
  const { page } = await open(context, "");
  const opened = await openDialog(page, "answer", { item: question });
  await opened.getByRole("textbox", { name: "Answer" }).fill("The first broker does (E-1).");
  await submitDialog(opened, "Answer");
  const { state } = await (await room.ada.get(`/i/${room.slug}/state`)).json();
  assert.deepEqual(state.questions[question].answers.at(-1).evidence, ["E-1"]);
});

/** Proposes a hypothesis with an open test in the stream. */
async function propose(text, observation) {
  const { ids } = await room.ada.send("propose-hypothesis", { slug: room.slug, text, observation, stream: "prometheus" });
  return { hypothesis: ids.find((id) => id.startsWith("H-")), question: ids.find((id) => id.startsWith("Q-")) };
}

test("a finding offers to answer the open test of its hypothesis", async (context) => {
  const { hypothesis, question } = await propose("A disk is full.", "The disks have room.");
  const { page } = await open(context, "/E-1");
  const form = page.locator(".finding-form");
  assert.doesNotMatch(await form.innerText(), /open test/);
  await form.getByRole("radio", { name: "rules out" }).check();
  await form.getByRole("combobox", { name: "Hypothesis" }).selectOption(hypothesis);
  await form.getByText(/open test: .*The disks have room/).waitFor();
  await form.getByRole("button", { name: "Answer the test" }).click();
  await recordFinding(form, { text: "No disk is full.", result: "rulesOut" });
  await page.getByText(/saved: .*Rules out “A disk is full/).waitFor();
  const { state } = await (await room.ada.get(`/i/${room.slug}/state`)).json();
  assert.deepEqual(Object.values(state.findings).at(-1).answers, [question]);
});

test("Enter records a finding whose hypothesis was not chosen, and says that it has no link", async (context) => {
  const { page } = await open(context, "/E-1");
  await page.getByRole("radio", { name: "supports" }).check();
  await page.getByRole("textbox", { name: "Finding" }).fill("The leaders did not move.");
  await page.keyboard.press("Enter");
  await page.getByText(/F-\d+ saved, but not linked: no hypothesis is named/).waitFor();
});
