// The hypothesis that the finding form uses when it names none, and the time of a step.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";

const server = await startPrometheusRoom(async (_, response) => {
  response.writeHead(200, { "content-type": "application/json" }).end(await sample("prometheus3/range.json"));
});
after(() => server.stop());
const { ada, slug } = server;
const stream = "prometheus";
const { call } = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${slug}`);

test("a step or support that answers a test belongs to the tested hypothesis", async () => {
  for (const text of ["The disks are slow.", "The network is slow."]) {
    await call("/hypotheses", { text, tests: [{ stream, refuted_if: `Nothing shows this: ${text}` }] });
  }
  await call("/queries", { stream, query: "up", from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" });
  for (const [question, kind, expected] of [
    ["Q-2", "cause", "H-2"],
    ["Q-1", "supports", "H-1"],
  ]) {
    const fields = { slug, stream, text: "Requests wait.", evidence: "E-1", question, observed: "no", "meaning[kind]": kind };
    const { ids } = await ada.send("record-finding-with-meaning", fields);
    assert.deepEqual(ids.filter((id) => id.startsWith("H-")), [], kind);
    const { state } = await (await ada.get(`/i/${slug}/state`)).json();
    assert.match(JSON.stringify(state.hypotheses[expected].links), new RegExp(ids[0]), kind);
  }
});

const readSteps = async (id) => (await call(`/items/${id}`)).steps;

test("a step joins somebody else's hypothesis only if its author names that", async () => {
  const record = async (text, fields) => (await server.ben.send("record-finding-with-meaning", { slug, stream, text, evidence: "E-1", "meaning[kind]": "cause", ...fields })).ids;
  const [first, own] = await record("The pool is empty.");
  const [second] = await record("A job holds the connections.");
  assert.deepEqual((await readSteps(own)).map(({ finding }) => finding), [first, second]);
  const [chosen] = await record("Packets are lost.", { "meaning[existing]": "H-2" });
  assert.equal((await readSteps("H-2")).at(-1).finding, chosen);
});

test("the time of a reading does not date the impact, but that of an event dates the trigger", async () => {
  const record = (meaning, text) => call("/findings", { stream, text, evidence: ["E-1"], meaning, hypothesis: "A job ran." });
  const { new_hypothesis: id } = await record("trigger", "The job started at 2026-09-10T13:01:00Z.");
  await record("impact", "Half of the calls failed at 2026-09-10T13:04:00Z.");
  assert.deepEqual((await readSteps(id)).map(({ at }) => at), ["2026-09-10T13:01:00Z", undefined]);
});

test("a finding that an analysis drafted can answer a test", async () => {
  const { hypothesis } = await call("/hypotheses", { text: "A target is down.", tests: [{ stream, refuted_if: "All targets answer." }] });
  const answer = { "meaning[question]": hypothesis.tests[0].question, "meaning[observed]": "yes" };
  await ada.send("record-drafted-finding", { slug, stream, text: "All targets answer.", evidence: "E-1", ...answer });
  assert.equal((await call(`/items/${hypothesis.id}`)).status, "refuted");
});

test("a test of a hypothesis that a finding ruled out is no longer pending", async () => {
  const { hypothesis } = await call("/hypotheses", { text: "Scrapes fail.", tests: [{ stream, refuted_if: "Scrapes succeed." }] });
  await call("/findings", { stream, text: "Scrapes succeed.", evidence: ["E-1"], meaning: "rules_out", hypothesis: hypothesis.id });
  const [markup] = (await (await ada.get(`/i/${slug}/${hypothesis.id}`)).text()).match(/<main.*<\/main>/s);
  assert.match(markup, /Not needed/);
  assert.doesNotMatch(markup, /Pending/);
});

test("a page saves a finding whose link alone is refused, and the API saves nothing", async () => {
  const countFindings = async () => Object.keys((await (await ada.get(`/i/${slug}/state`)).json()).state.findings).length;
  const before = await countFindings();
  const fields = { slug, stream, text: "The queue is short.", evidence: "E-1", "meaning[kind]": "supports", "meaning[hypothesis]": "H-99" };
  await assert.rejects(call("/findings", { stream, text: fields.text, evidence: ["E-1"], meaning: "supports", hypothesis: "H-99" }), /H-99/);
  await assert.rejects(ada.send("record-finding-with-meaning", { ...fields, evidence: "E-99" }), /E-99/);
  await assert.rejects(ada.send("record-finding-with-meaning", fields), /H-99/);
  assert.equal(await countFindings(), before);

  for (const endpoint of ["record-finding-with-meaning", "record-drafted-finding"]) {
    const { ids, hint } = await ada.send(endpoint, { ...fields, "meaning[optional]": "true" });
    assert.equal(ids.length, 1);
    assert.match(hint, new RegExp(`^${ids[0]} saved, but not linked: .*try again with “H-99”`));
  }
  assert.equal(await countFindings(), before + 2);
});
