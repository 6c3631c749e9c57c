// One call settles a test with a finding, and one call records a conclusion.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";

const server = await startPrometheusRoom(async (_, response) => {
  response.writeHead(200, { "content-type": "application/json" }).end(await sample("prometheus3/range.json"));
});
after(() => server.stop());

const stream = "prometheus";
const connect = (name, scope) => restClient(server.address, createToken(server.data, name, { incident: server.slug, ...scope }), `/incidents/${server.slug}`);
const lead = connect("Lead", { role: "coordinator" });
const metrics = connect("Metrics", { stream });

const countEvents = async () => (await (await server.ada.get(`/i/${server.slug}/state`)).json()).state.seq;
const query = async () => (await metrics.call("/queries", { query: "up", from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" })).id;
const record = async (text, fields = {}) => metrics.call("/findings", { text, evidence: [await query()], ...fields });
async function propose(text) {
  const { hypothesis } = await lead.call("/hypotheses", { text, tests: [{ stream, refuted_if: `Nothing shows this: ${text}` }] });
  return { id: hypothesis.id, question: hypothesis.tests[0].question };
}

const disks = await propose("The disks are slow.");
const network = await propose("The network is slow.");
const locks = await propose("A lock is held.");
const conclusion = {
  hypothesis: disks.id,
  steps: [
    { role: "trigger", text: "A backup started.", at: "2026-09-10T13:00:00Z", inferred: true },
    { role: "cause", finding: "F-1" },
  ],
  ruled_out: [
    { hypothesis: "A bad deploy.", finding: "F-3" },
    { hypothesis: locks.id, finding: "F-3" },
    { hypothesis: "Too much traffic.", finding: "F-2" },
  ],
  action: { text: "Stop the backup.", title: "Stop backup", command: "systemctl stop backup" },
  summary: `The disks are slow (F-1). It is not a lock (${locks.id}).`,
  impact: "Checkouts wait (F-1).",
};

test("a finding settles the test that it answers", async () => {
  const passed = await record("Writes queue up.", { question: disks.question, result: "not_refuted", meaning: "supports" });
  assert.deepEqual([passed.id, passed.tested.id, passed.tested.status, passed.new_hypothesis], ["F-1", disks.id, "surviving", undefined]);
  const failed = await record("No packet is lost.", { question: network.question, result: "refuted" });
  assert.deepEqual([failed.tested.id, failed.tested.status], [network.id, "refuted"]);
  assert.equal((await lead.call(`/items/${network.question}`)).status, "answered");
  assert.equal((await record("Nothing was deployed, and no thread waits.")).tested, undefined);
});

test("a result without its test, or a test without its result, saves nothing", async () => {
  const { id: question } = await lead.call("/questions", { stream, text: "How full are the disks?" });
  const events = await countEvents();
  for (const fields of [{ result: "refuted" }, { question: locks.question }, { question, result: "refuted" }]) {
    const { status } = await metrics.send("/findings", { text: "A fact.", evidence: ["E-1"], ...fields });
    assert.deepEqual([status, await countEvents()], [422, events], JSON.stringify(fields));
  }
});

test("a conclusion with one bad part saves nothing", async () => {
  const { id: retracted } = await record("The disks are broken.");
  await metrics.call("/retractions", { claim: retracted, reason: "They are only slow." });
  const events = await countEvents();
  for (const change of [
    { hypothesis: network.id },
    { steps: [] },
    { steps: [{ role: "effect", finding: retracted }] },
    { steps: [{ role: "cause", finding: "F-99" }] },
    { ruled_out: [{ hypothesis: disks.id, finding: "F-2" }] },
    { ruled_out: [{ hypothesis: "A new one.", finding: retracted }] },
    { action: { text: "Stop it.", title: "long ".repeat(100) } },
    { summary: "See E-99." },
    { summary: " " },
  ]) {
    const { status } = await lead.send("/conclusion", { ...conclusion, ...change });
    assert.deepEqual([[404, 409, 422].includes(status), await countEvents()], [true, events], JSON.stringify(change));
  }
  assert.equal((await metrics.send("/conclusion", conclusion)).status, 403);
});

test("a conclusion records its steps, rivals, action and summary, and marks no root cause", async () => {
  const receipt = await lead.call("/conclusion", conclusion);
  assert.deepEqual([receipt.hypothesis.rank, receipt.action, receipt.warnings], ["leading", "A-1", []]);
  assert.deepEqual(receipt.ruled_out, [network.id, locks.id, "H-4", "H-5"]);
  const read = (id) => lead.call(`/items/${id}`);
  assert.deepEqual((await read(disks.id)).steps.map(({ text }) => text), ["A backup started.", "Writes queue up."]);
  const { title, status } = await read("A-1");
  assert.deepEqual([title, status], ["Stop backup", "proposed"]);

  const { state } = await (await server.ada.get(`/i/${server.slug}/state`)).json();
  assert.match(JSON.stringify(state.hypotheses["H-4"].links), /F-3/);
  assert.match(JSON.stringify(state.hypotheses["H-5"].links), /F-2/);
  const briefing = JSON.stringify(await lead.call("/briefing"));
  assert.ok(briefing.includes(conclusion.summary) && briefing.includes(conclusion.impact), briefing);
  assert.doesNotMatch(briefing, /was ruled out on/, "the summary is not out of date");
});

test("a conclusion says when another hypothesis still leads, and checks its numbers", async () => {
  const memory = await propose("Memory is short.");
  const steps = [{ role: "cause", text: "Writes take 731942 ms.", finding: "F-1" }];
  const { warnings } = await lead.call("/conclusion", { hypothesis: memory.id, steps, summary: "Memory is short." });
  assert.match(warnings.join("\n"), new RegExp(`${disks.id} still leads`));
  assert.match(warnings.join("\n"), /Not traced to the cited evidence: 731942 ms/);
});

test("an agent's summary is the draft of the person's conclusion", async () => {
  const page = await (await server.ada.get(`/i/${server.slug}/hypotheses?dialog=root-cause&item=${disks.id}`)).text();
  assert.equal(page.match(/<textarea[^>]*name="conclusion"[^>]*>([^<]*)/)[1].trim(), conclusion.summary);
});

test("one form saves the conclusion, the report's title and the time of the trigger, or nothing", async () => {
  await lead.call(`/hypotheses/${disks.id}/steps`, { steps: [{ role: "trigger", text: "A backup started." }, { role: "cause", finding: "F-1" }] });
  const form = { slug: server.slug, hypothesis: disks.id, conclusion: "The backup kept the disks busy.", title: "A backup <b>stalled</b> checkout", trigger_at: "2026-09-10T12:58:07Z" };
  const events = await countEvents();
  for (const change of [{ conclusion: "" }, { conclusion: "See F-99." }, { title: "long ".repeat(100) }, { trigger_at: "at dawn" }]) {
    await assert.rejects(server.ada.send("mark-root-cause", { ...form, ...change }), JSON.stringify(change));
  }
  assert.equal(await countEvents(), events);
  await server.ada.send("mark-root-cause", form);
  const report = await (await server.ada.get(`/i/${server.slug}/post-mortem.html`)).text();
  assert.match(report, /<h1[^>]*>A backup &lt;b&gt;stalled/);
  assert.match(report, /id="root-cause"[^]*The backup kept the disks busy[^]*id="timeline"[^]*12:58:07[^]*A backup started/);
  assert.equal((await lead.send(`/items/${disks.id}`, { title: "Another title" })).status, 403);
});
