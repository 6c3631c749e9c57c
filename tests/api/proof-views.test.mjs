// A proof shows what its author saw, or what an editor chose. Expected values are those that the source's answer is built with.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, test } from "node:test";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { createToken } from "../support/agents.mjs";
import { seal } from "../support/bundles.mjs";
import { DEFAULT_APPENDICES, confirmRedaction } from "../support/forms.mjs";
import { succeed } from "../support/released.mjs";
import { openCase } from "./proof.mjs";

const stream = "prometheus";
const toSecs = (minute) => Date.UTC(2026, 8, 10, 13, minute) / 1000;
const buildSeries = (pod, valueAt) => ({ metric: { pod }, values: Array.from({ length: 31 }, (_, minute) => [toSecs(minute), String(valueAt(minute))]) });
const result = [buildSeries("web-1", (minute) => (minute < 20 ? 3 : 42)), buildSeries("web-2", () => 900)];
const body = JSON.stringify({ status: "success", data: { resultType: "matrix", result } });
const server = await startPrometheusRoom((_, response) => response.setHeader("content-type", "application/json").end(body));
after(() => server.stop());
const token = createToken(server.data, "Script", { user: "Ada" });

/** E-1 is a chart, and E-2 a file. */
async function start() {
  const incident = await openCase(server, token, stream);
  await incident.call("/queries", { stream, query: "queue_length", from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:30:00Z", step: "60s" });
  await incident.upload("retries: 6\ntimeout: 0.25\nreferrer: none\n", "settings.txt");
  const send = (endpoint, fields) => server.ada.send(endpoint, { slug: incident.slug, ...fields });
  const read = async (ending) => (await server.ada.get(`/i/${incident.slug}/post-mortem${ending}`)).text();
  return {
    ...incident,
    send,
    read,
    readSteps: async (query = "") => (await read(`.md?${query}`)).split(/^## /m).find((section) => section.startsWith("How it")),
    change: (fields) => send("change-figure", { section: "proof", slot: '{"generated":"F-1"}', "figure[shows]": "![](E-2)", ...fields }),
  };
}

const fillForm = (view) => ({ stream, text: "The queue of web-1 grew.", evidence: "E-1", "meaning[kind]": "trigger", "meaning[at]": "2026-09-10 13:20", "meaning[proof]": JSON.stringify(view) });

test("a chart keeps its whole range and every series that was on the screen", async () => {
  const { send, readSteps } = await start();
  await send("record-finding-with-meaning", fillForm({}));
  assert.match(await readSteps(), /web-1 was 3 at 13:00:00[^]*web-2 stayed at 900/);
});

test("the preview and the report have the zoomed range, and count a hidden series", async () => {
  const { send, readSteps } = await start();
  const form = fillForm({ from: toSecs(5) * 1e6, to: toSecs(27) * 1e6, hidden_series: ["web-2"] });
  const preview = await send("preview-finding-proof", form);
  await send("record-finding-with-meaning", form);
  for (const proof of [preview, await readSteps()]) {
    assert.match(proof, /1 other series not shown[^]*web-1 was 3 at 13:05:00/);
    assert.doesNotMatch(proof, /web-2/);
  }
});

test("a cause that is ruled out has a proof only if its author saw one", async () => {
  const { call, send, read } = await start();
  await call("/findings", { stream, text: "The timeout is 0.25.", evidence: ["E-2"], meaning: "rules_out", hypothesis: "Calls hang." });
  await send("record-finding-with-meaning", { ...fillForm({}), "meaning[kind]": "rules_out", "meaning[at]": "", "meaning[hypothesis]": "Nothing arrives." });
  const section = (await read(".md")).split(/^## /m).find((text) => text.startsWith("Ruled out"));
  assert.match(section, /Nothing arrives[^]*web-1 was 3 at 13:00:00/);
  assert.doesNotMatch(section, /retries/);
  assert.match(await read(""), /Change figure of F-2/);
  assert.doesNotMatch(await read(".md?profile=management"), /## Ruled out[^]*web-1 was 3/);
});

test("citations on both sides of a full stop share their brackets", async () => {
  const { send, read } = await start();
  await send("write-impact", { text: "Orders waited (E-1). (E-2)" });
  assert.match(await read(".md"), /Orders waited\s\[1, 2\]/);
});

test("a reworded finding keeps the line that its page offered", async () => {
  const { send, read } = await start();
  await send("record-drafted-finding", { ...fillForm({ draft: "It is short (E-2:2)." }), evidence: "E-2" });
  assert.match(await read(".html"), /is-cited"><i>2<\/i><i><\/i><code>timeout/);
});

test("an editor changes and hides a proof, but not that of a published version", async () => {
  const { prove, send, change, read, readSteps } = await start();
  await prove("The queue grew.", "E-1", "E-2");
  await send("publish-version", { profile: "internal", appendices: DEFAULT_APPENDICES });
  const published = await read(".html?version=1");
  await change({ "figure[lines]": "2", "figure[caption]": "The <new> timeout" });
  assert.match(await readSteps(), /```\n2: timeout: 0.25\n```/);
  assert.match(await read(".html"), /<b>The &lt;new&gt; timeout<\/b>/);
  await change({ remove: "true" });
  assert.doesNotMatch(await readSteps(), /timeout|web-1/);
  assert.equal(await read(".html?version=1"), published);
});

test("a redaction reaches what a view copied from its evidence, and unhides no other series", async () => {
  const { send, read, readSteps } = await start();
  await send("record-finding-with-meaning", { ...fillForm({ draft: "Velvet otter waits.", hidden_series: ["web-2"] }), evidence: "E-1 E-2" });
  await send("publish-version", { profile: "internal", appendices: DEFAULT_APPENDICES });
  const readView = async () => JSON.parse(await read(".json")).records.find((record) => record.body.includes("proof_view")).body;
  assert.match(await readView(), /Velvet/);
  assert.match(await readSteps("version=1"), /1 other series not shown/);
  await confirmRedaction(send, { evidence: "E-2", why: "A customer." });
  assert.doesNotMatch(await readView(), /Velvet/);
  assert.match(await readSteps(), /1 other series not shown/);
  await confirmRedaction(send, { evidence: "E-1", why: "A customer." });
  assert.doesNotMatch(await readView(), /web-2/);
});

test("a choice that cannot be shown is refused", async () => {
  const { prove, change } = await start();
  await prove("The queue grew.", "E-1", "E-2");
  await assert.rejects(change({ "figure[lines]": "40" }), /no such lines/);
  await assert.rejects(change({ "figure[lines]": "1-4000000000" }), /at most 200 lines/);
});

test("a version whose content was not stored keeps the result that matched its step best", async () => {
  const { prove, send, read } = await start();
  await prove("The timeout is 0.25.", "E-1", "E-2");
  await send("publish-version", { profile: "internal", appendices: DEFAULT_APPENDICES });
  assert.doesNotMatch(await read(".md?version=1"), /timeout: 0.25/);
  const bundle = { ...JSON.parse(await read(".json")), ledger: randomUUID(), slug: "unstored" };
  for (const record of bundle.records) {
    record.ledger = bundle.ledger;
    if (JSON.parse(record.body).attribute === "stored_version") record.body = record.body.replace('"version":1', '"version":9');
  }
  seal(bundle);
  const file = join(server.data, "bundle.json");
  await writeFile(file, JSON.stringify(bundle));
  succeed(["import", file, "--data", server.data]);
  assert.match(await (await server.ada.get("/i/unstored/post-mortem.md?version=1")).text(), /timeout: 0.25/);
});

test("a chart marks a fix as presumed until a person names it", async () => {
  const { call, send, read } = await start();
  await send("record-finding-with-meaning", fillForm({ hidden_series: ["web-2"] }));
  await call("/actions", { text: "Drain the queue", done_at: "2026-09-10T13:25:00Z" });
  await send("resolve-with-fixes", { summary: "It ended." });
  const listMarks = async () => [...new Set((await read(".html")).match(/[\w ]*fix(?=<\/tspan>)/gi))];
  assert.deepEqual(await listMarks(), ["Presumed fix"]);
  await send("name-fixes", { "answers[fixes][]": "A-1" });
  assert.deepEqual(await listMarks(), ["Fix"]);
});
