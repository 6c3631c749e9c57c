// A finding is a sentence and a meaning, and one dialog ends an incident. tests/api/resolution.test.mjs has the rules of that write.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { recordFinding, resolveIncident, showFindingOptions } from "./recording.mjs";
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

test("a finding asks for a sentence and a meaning, and says what its folded fields hold", async (context) => {
  const { page, complaints } = await open(context, "/E-1");
  const form = page.locator(".finding-form");
  const defaults = form.locator(".finding-defaults [aria-live]");
  const listFields = () => form.locator("input:visible, select:visible").evaluateAll((fields) => fields.map(({ name }) => name));
  await form.getByLabel("Meaning").selectOption("cause");
  await defaults.getByText("This starts a new hypothesis as a cause.").waitFor();
  assert.deepEqual(await listFields(), ["text", "meaning[kind]"]);
  await recordFinding(form, { text: "Leaders are uneven." });
  await page.getByText("F-1 saved").waitFor();

  await form.getByLabel("Meaning").selectOption("effect");
  await showFindingOptions(form);
  await form.getByLabel("Time (UTC)").fill("13:05");
  await defaults.getByText("This joins “Leaders are uneven” as an effect at 13:05.").waitFor();
  await form.getByRole("button", { name: "Change" }).click();
  await form.getByLabel("Meaning").selectOption("rules_out");
  await form.getByRole("combobox", { name: "Hypothesis" }).waitFor();
  assert.deepEqual(await listFields(), ["text", "meaning[kind]", "meaning[existing]", "meaning[hypothesis]"]);
  assert.deepEqual(await findBarriers(page), []);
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
