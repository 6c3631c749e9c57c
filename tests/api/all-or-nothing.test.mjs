// A request that needs several commands saves all of them or none.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { post } from "../browser/desk.mjs";
import { openIncident } from "../support/operator.mjs";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";

const [stream, text, at] = ["prometheus", "The disks are slow.", "2026-09-10T13:00:00Z"];
const tooLong = "long ".repeat(100);
const finding = { stream, text, evidence: ["E-1"] };
const hypothesis = { text, tests: [{ stream, refuted_if: "The disks are idle." }] };
let server, script;

const readState = async (slug = server.slug) => (await server.ada.get(`/i/${slug}/state`)).json();
const countEvents = async (slug) => (await readState(slug)).state.seq;
const send = (endpoint, fields) => server.ada.send(endpoint, { slug: server.slug, ...fields });

before(async () => {
  server = await startPrometheusRoom(async (_, response) => {
    response.writeHead(200, { "content-type": "application/json" }).end(await sample("prometheus3/range.json"));
  });
  script = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${server.slug}`);
  await script.call("/queries", { stream, query: "up", from: at, to: "2026-09-10T13:10:00Z" });
  await script.call("/findings", finding);
  await script.call("/hypotheses", hypothesis);
  await script.call("/actions", { text });
  await script.call("/timeline", { text, at });
});
after(() => server?.stop());

test("an operation whose last part is refused saves nothing", async () => {
  const events = await countEvents();
  for (const [path, body] of [
    ["/items/F-1", { text: "Changed.", contributing_factor: "Only for hypotheses." }],
    ["/items/E-1", { pinned: true, title: tooLong }],
    ["/items/M-1", { text: "Changed.", merge_into: "M-99" }],
    ["/findings", { ...finding, title: tooLong }],
    ["/findings", { ...finding, reasoning: "See E-99." }],
    ["/findings", { ...finding, meaning: "rules_out", hypothesis: "H-99" }],
    ["/findings", { ...finding, meaning: "rules_out", hypothesis: "It was E-99." }],
    ["/findings", { ...finding, meaning: "supports" }],
    ["/findings", { ...finding, meaning: "cause", hypothesis: "A new one.", at: "2999-01-01T00:00:00Z" }],
    ["/items/F-1", { title: "Changed", meaning: "cause", hypothesis: "H-99" }],
    ["/hypotheses", { ...hypothesis, title: tooLong }],
    ["/hypotheses", { hypothesis: "H-1", tests: [{ stream, refuted_if: "The queue is empty." }], title: tooLong }],
    ["/actions", { text, title: tooLong }],
    ["/actions", { text, title: tooLong, done_at: at }],
    ["/timeline", { text: "Another entry.", at, title: tooLong }],
  ]) {
    const { status } = await script.send(path, body);
    assert.deepEqual([[404, 422].includes(status), await countEvents()], [true, events], `${path}: ${Object.keys(body)}`);
  }
});

test("a form whose last part is refused saves nothing", async () => {
  const events = await countEvents();
  for (const [endpoint, fields] of [
    ["edit-item", { item: "H-1", text: "Changed.", title: tooLong }],
    ["save-entry", { text: "Another entry.", title: tooLong }],
    ["save-entry", { entry: "M-1", text: "Changed.", at, title: tooLong }],
    ["record-action", { text, outcome: "splendid" }],
    ["record-action", { action: "A-1", outcome: "splendid" }],
    ["rule-out-hypothesis", { hypothesis: "H-1", why: "The cache is warm.", refuted_by: "E-1, E-99" }],
    ["record-finding-with-meaning", { stream, text, evidence: "E-1", "meaning[kind]": "supports", "meaning[hypothesis]": "H-99" }],
    ["save-follow-up", { "form[text]": "Add an alert.", "form[priority]": tooLong }],
  ]) {
    await assert.rejects(send(endpoint, fields), /: (404|422) /, endpoint);
    assert.equal(await countEvents(), events, endpoint);
  }
});

test("a scan with a wrong time neither starts solo mode nor takes streams", async () => {
  const slug = await openIncident(server.ada, "Not solo", { "sources[0]": stream });
  const events = await countEvents(slug);
  await assert.rejects(send("find-changes", { slug, how: "solo", window: "custom", from: "yesterday-ish" }), /: 422 /);
  assert.equal(await countEvents(slug), events);
});

test("the parts of concurrent requests go to their own items, and a retry adds nothing", async () => {
  const record = (name) => script.call("/findings", { ...finding, title: name, reasoning: `Reason ${name}` }, { "idempotency-key": `finding-${name}` });
  const names = ["a", "b", "c", "d"];
  const ids = (await Promise.all(names.map(record))).map(({ id }) => id);
  const items = await Promise.all(ids.map((id) => script.call(`/items/${id}`)));
  assert.deepEqual(items.map(({ title }) => title), names);
  assert.ok(items.every((item, index) => JSON.stringify(item).includes(`Reason ${names[index]}`)));
  const events = await countEvents();
  assert.deepEqual([(await record("a")).id, await countEvents()], [ids[0], events]);
});

test("a hypothesis is ruled out by a finding that the same request adds", async () => {
  const { ids: [reason] } = await send("rule-out-hypothesis", { hypothesis: "H-1", why: "The cache is warm.", refuted_by: "E-1" });
  assert.deepEqual([(await script.call("/items/H-1")).status, (await script.call(`/items/${reason}`)).text], ["refuted", "The cache is warm."]);
});

test("an incident whose creator is among the chosen members opens", async () => {
  const members = await (await server.ada.get("/rpc/colleagues")).json();
  const chosen = Object.fromEntries(members.map(({ id }, index) => [`members[${index}]`, id]));
  const fields = { command_id: crypto.randomUUID(), title: "Everyone", severity: "2", onset: "", description: "", labels: "", ...chosen };
  assert.ok((await post(server.address, server.ada.cookie, "start-incident", fields)).status < 400);
  assert.equal(Object.keys((await readState("everyone")).state.members).length, 2);
});

test("a finding is saved together with its meaning", async () => {
  const record = (text, meaning) => script.call("/findings", { ...finding, text, ...meaning });
  const { id, new_hypothesis: cause } = await record("Writes began to wait.", { meaning: "effect", at: "2026-09-10T13:02:00Z" });
  const reason = await record("E-1:1 The journal is on a slow disk.", { meaning: "cause" });
  const explained = await script.call(`/items/${cause}`);
  assert.deepEqual([explained.text, explained.rank, explained.supported_by], ["The journal is on a slow disk.", "leading", [reason.id]]);
  assert.deepEqual(explained.steps.map((step) => [step.role, step.finding, step.at]), [["cause", reason.id, undefined], ["effect", id, "2026-09-10T13:02:00Z"]]);

  const { id: against, new_hypothesis: rival } = await record("Traffic is flat.", { meaning: "rules_out", hypothesis: "A surge" });
  assert.equal((await script.call(`/items/${rival}`)).status, "refuted");
  await script.call(`/items/${against}`, { meaning: "none", hypothesis: "a surge." });
  assert.equal((await script.call(`/items/${rival}`)).status, "untested");
});
