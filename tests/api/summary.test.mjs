// The summary's drafts and warnings, on the overview and over REST. The rules themselves are tested in `ledger`.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";

const RECORDING = { file: "prometheus2/02-leadercount-one-down.json", time: 1796072577 };
const TRIGGER = "The node was drained";
const CAUSE = "The broker has no volume elsewhere";
const ACTION =
  "Cordon the other nodes of the rack until the volume has been attached to one of them again, and then restart the broker by hand";

const server = await startPrometheusRoom(async (_, response) => {
  response.writeHead(200, { "content-type": "application/json" }).end(await sample(RECORDING.file));
});
after(() => server.stop());
const token = createToken(server.data, "Laptop", { user: "Ada" });
const stream = "prometheus";

/** The trigger F-1 starts H-1, whose cause is F-2 and whose impact is F-3. */
async function investigate(title) {
  const fields = { title, severity: "2", onset: "", description: "", labels: "", "sources[0]": stream, streams: "", solo: "on" };
  const slug = await server.ada.send("start-incident", fields);
  const { call } = restClient(server.address, token, `/incidents/${slug}`);
  await call("/queries", { stream, query: "up", from: String(RECORDING.time - 60), to: String(RECORDING.time), step: "instant" });
  const record = (text, meaning, hypothesis) => call("/findings", { stream, text, evidence: ["E-1"], meaning, hypothesis });
  await record(`${TRIGGER}.`, "trigger");
  await record(`${CAUSE}.`, "cause", "H-1");
  await record("Orders wait.", "impact", "H-1");
  const readPage = async () => (await server.ada.get(`/i/${slug}`)).text();
  const readSummary = async () => (await readPage()).match(/aria-label="Summary".*?<\/section>/s)[0];
  const readState = async () => (await (await server.ada.get(`/i/${slug}/state`)).json()).state;
  return { call, record, readState, readPage, readSummary, send: (endpoint, values) => server.ada.send(endpoint, { slug, ...values }) };
}

const listDrafts = (html) => [...html.matchAll(/name="(?:impact|status)" value="([^"]*)"/g)].map(([, text]) => text);
const stripTags = (html) => html.replaceAll(/<[^>]*>/g, "");

test("the title names the cause, and a hypothesis that only leads is no draft of the status", async () => {
  const { readPage } = await investigate("Titled");
  const page = await readPage();
  assert.deepEqual(listDrafts(page), ["Orders wait (F-3)."]);
  assert.ok(stripTags(page.slice(page.indexOf("<main"), page.indexOf("</main>"))).includes(`${CAUSE}. H-1`));
});

test("a draft that extends the status shows only what it adds", async () => {
  const { readSummary, send } = await investigate("Extended");
  await send("mark-root-cause", { hypothesis: "H-1", conclusion: "The drain left no broker." });
  await send("record-action", { text: "Attached the volume" });
  const summary = await readSummary();
  assert.match(listDrafts(summary)[1], /^Root cause: The drain left no broker \(H-1\)\. Done: Attached the volume/);
  assert.match(stripTags(summary), /Draft\s*… Done: Attached the volume/);
});

test("one form accepts every draft, with the whole action", async () => {
  const { call, readSummary, send } = await investigate("Accepted");
  await send("record-action", { text: `${ACTION}.` });
  await send("report-outcome", { action: "A-1", outcome: "no_effect" });
  const [form] = (await readSummary()).match(/action="\/rpc\/accept-drafts\?base=\d+".*?<\/form>/s);
  const fields = [...form.matchAll(/name="(impact|status)" value="([^"]*)"/g)].map(([, name, text]) => [name, text]);
  await send("accept-drafts", Object.fromEntries(fields));
  const briefing = await call("/briefing");
  assert.equal(briefing.impact, "Orders wait (F-3).");
  assert.equal(briefing.incident.summary, `Done: ${ACTION} (A-1). No effect (reported, not measured).`);
  assert.deepEqual(listDrafts(await readSummary()), []);
});

test("one form updates the summary, and saves only the texts that have changed", async () => {
  const { call, send, readState } = await investigate("Updated");
  const texts = { status: "We look.\nIt is slow.", impact: "Orders wait.", next_step: "Restart it." };
  await send("update-summary", texts);
  const { seq } = await readState();
  await send("update-summary", { ...texts, status: "We look.\r\nIt is slow." });
  assert.equal((await readState()).seq, seq);
  await send("update-summary", { ...texts, impact: "Orders fail.", next_step: "" });
  const [briefing, { stand }] = [await call("/briefing"), await readState()];
  assert.deepEqual([briefing.impact, briefing.next_step ?? "", stand.length], ["Orders fail.", "", 1]);
  await assert.rejects(send("update-summary", { ...texts, status: "" }), /the status summary is empty/);
});

test("a status whose hypothesis was ruled out says so, until it is replaced", async () => {
  const { call, record, readSummary, send } = await investigate("Stale");
  await send("write-stand", { text: "We suspect H-1." });
  await record("The volume is attached.", "rules_out", "H-1");
  const summary = await readSummary();
  assert.match(stripTags(summary), new RegExp(`Out of date: “${CAUSE}” was ruled out on `));
  const { warnings, incident } = await call("/briefing");
  assert.match(warnings[0], /^`summary`: H-1 was ruled out on /);
  assert.match(incident.summary_warning, /^H-1 was ruled out on /);
  await send("update-summary", { status: "We suspect H-1.", next_step: "Look elsewhere." });
  assert.match(await readSummary(), /Out of date/);
  await send("write-stand", { text: "We have no suspect." });
  assert.doesNotMatch(await readSummary(), /Out of date/);
});

test("the running note shows who recorded a finding, and its verdict", async () => {
  const { record, readPage } = await investigate("Noted");
  await record("The network is idle.", "rules_out", "The network is slow.");
  const [entry] = (await readPage()).match(/<article id="F-4".*?<\/article>/s);
  assert.match(stripTags(entry), /Ada.*The network is idle\..*F-4.*Rules out “The network is slow”/s);
});
