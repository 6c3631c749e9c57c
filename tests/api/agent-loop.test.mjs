// A coordinating agent and its investigators: tests, news, corrections, uploads and dismissal.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { connectHttp, createToken, restClient } from "../support/agents.mjs";
import { inquest } from "../support/operator.mjs";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";

// The tool list measures 4.1 bytes per token with the o200k_base encoding.
const MAX_TOOL_BYTES = 8000 * 4;
const window = { from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" };
const tokens = {};
let server, slug, lead, metrics, code;

const ids = (items) => items.map(({ id }) => id);
const query = async (text = "up") => (await metrics.call("run_query", { query: text, ...window })).id;
const listTools = async (agent) => (await agent.client.listTools()).tools;
async function propose(text) {
  const { hypothesis } = await lead.call("propose_hypothesis", { text, title: text, tests: [{ stream: "prometheus", refuted_if: "The disks are idle." }] });
  return [hypothesis.id, hypothesis.tests[0].question];
}

before(async () => {
  server = await startPrometheusRoom(async (_, response) => {
    response.writeHead(200, { "content-type": "application/json" }).end(await sample("prometheus3/range.json"));
  });
  const person = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }));
  ({ slug } = await person.call("/incidents", { title: "Checkout fails" }));
  await person.call(`/incidents/${slug}/streams`, { name: "Code" });
  for (const [name, scope] of Object.entries({ lead: { role: "coordinator" }, metrics: { stream: "prometheus" }, code: { stream: "code" } })) {
    tokens[name] = createToken(server.data, name, { incident: slug, ...scope });
  }
  [lead, metrics, code] = await Promise.all(Object.values(tokens).map((token) => connectHttp(server.address, token)));
});
after(async () => {
  for (const agent of [lead, metrics, code]) await agent?.client.close();
  await server?.stop();
});

test("prompts name only offered tools, and Kafka tools wait for a Kafka incident", async () => {
  const { paths } = await restClient(server.address).call("/openapi.json");
  const operations = Object.values(paths).flatMap((methods) => Object.values(methods).map((route) => route.operationId));
  for (const show of [false, true]) {
    await server.ada.send("show-kafka-views", { slug, show: String(show) });
    for (const agent of [lead, metrics, code]) {
      const tools = await listTools(agent);
      const offered = tools.map(({ name }) => name);
      const { text } = await agent.call("get_instructions");
      assert.deepEqual(operations.filter((name) => text.includes(`\`${name}\``) && !offered.includes(name)), []);
      assert.equal(offered.includes("analyze_leadership"), show);
      assert.ok(JSON.stringify(tools).length < MAX_TOOL_BYTES, `${JSON.stringify(tools).length} bytes of tools`);
    }
  }
});

test("a test arrives with its hypothesis, and a dispute sends it back", async () => {
  const earlier = await query();
  const [hypothesis, id] = await propose("The disks are slow.");
  const [{ test: brief }] = (await metrics.call("wait_for_questions")).questions;
  assert.deepEqual([brief.hypothesis, brief.refuted_if], ["The disks are slow.", "The disks are idle."]);
  const answer = async (evidence) => (await metrics.call("record_test_result", { id, result: "not_refuted", text: "They are busy.", evidence: [evidence] })).hypothesis;
  assert.equal((await answer(earlier)).test_summary, "Fits the evidence, but has not passed a test");

  await lead.call("update_item", { id, dispute: "Look again." });
  assert.equal((await metrics.call("wait_for_questions")).questions[0].test.dispute, "Look again.");
  const retested = await answer(await query());
  await answer("E-2");
  assert.equal((await lead.call("get_item", { id })).answers.length, 2, "a corrected answer is left out");
  assert.deepEqual([retested.id, retested.test_summary, retested.tests[0].results], [hypothesis, "1 of 1 test passed", ["disputed", "not_observed"]]);
  assert.equal(retested.tests[0].result, "not_refuted");
});

test("tests of a ruled-out hypothesis are not delivered, and a short briefing keeps the leader", async () => {
  for (let round = 0; round < 6; round += 1) {
    const [hypothesis, id] = await propose(`Rival ${round}: ${"a long explanation ".repeat(9)}`);
    await lead.call("propose_hypothesis", { hypothesis, tests: [{ stream: "prometheus", refuted_if: "Something else." }] });
    await metrics.call("record_test_result", { id, result: "refuted", text: "They are idle.", evidence: ["E-2"] });
  }
  assert.deepEqual((await metrics.call("wait_for_questions", { wait_secs: 0 })).questions, []);
  const [best] = (await lead.call("get_briefing", { max_bytes: 4000 })).hypotheses.latest;
  assert.deepEqual([best.id, best.rank], ["H-1", "leading"]);
});

test("the coordinator gets everything new once, when all questions are answered", async () => {
  const { next_after: after } = await lead.call("wait_for_questions", { max_bytes: 100_000 });
  const first = await lead.call("ask_question", { stream: "prometheus", text: "Is broker 1 up?" });
  const second = await lead.call("ask_question", { stream: "prometheus", text: "Is broker 2 up?" });
  const waiting = lead.call("wait_for_questions", { after, until_all_answered: true });
  await metrics.call("record_finding", { text: "It is up.", evidence: ["E-1"], question: first.id });
  const extra = await metrics.call("record_finding", { text: "So is the rest.", title: "All up", evidence: ["E-1"] });
  await metrics.call("answer_question", { id: second.id, text: "It is up.", evidence: ["E-1"] });
  const news = await waiting;
  assert.deepEqual([ids(news.questions), ids(news.updates), news.open_questions], [[first.id, second.id], [extra.id], []]);
  assert.deepEqual([news.updates[0].title, news.hypotheses[0].status], ["All up", "surviving"]);
  const next = await lead.call("wait_for_questions", { after: news.next_after, wait_secs: 0 });
  assert.deepEqual([next.questions, next.updates], [[], []]);
});

test("agents correct, link, pin and merge what they recorded", async () => {
  const update = async (agent, fields) => (await agent.call("update_item", fields)).item;
  const amended = await update(metrics, { id: "F-1", text: "It is up (E-2:1, E-2:2)." });
  assert.deepEqual(amended.cites, ["E-1", "E-2"]);
  assert.equal((await update(metrics, { id: "E-1", title: "Targets", pinned: true })).title, "Targets");
  assert.match((await metrics.refuse("update_item", { id: "F-1", contributing_factor: "No." })).detail, /cannot be set on F-1/);

  const [factor] = await propose("Retries add load.");
  assert.equal((await update(lead, { id: factor, contributing_factor: "They doubled it." })).status, "contributing_factor");
  const action = await lead.call("propose_action", { text: "Stop the retries (F-1).", hypothesis: factor });
  assert.deepEqual((await lead.call("get_item", { id: action.id })).cites, ["F-1", factor]);
  const { dependents } = await lead.call("retract_claim", { claim: "F-1", refuted_by: [await query()], reason: "It was down." });
  assert.deepEqual(ids(dependents), [action.id]);

  const entry = { at: window.from, kind: "change" };
  const original = await metrics.call("add_timeline_entry", { ...entry, text: "gateway 1.3.0 deployed" });
  const copy = await code.call("add_timeline_entry", { ...entry, text: "gateway 1.3.0 goes out with a small change" });
  assert.deepEqual([original.likely_duplicate_of, copy.likely_duplicate_of], [undefined, original.id]);
  assert.equal((await update(code, { id: copy.id, merge_into: original.id })).status, "merged");

  await lead.call("set_onset", { at: window.from });
  assert.equal((await lead.call("get_briefing")).incident.onset, window.from);
});

test("a list of evidence cuts long queries", async () => {
  const text = Array(60).fill("up").join(" + ");
  const id = await query(text);
  const listed = (await lead.call("list_items", { kind: "evidence" })).items.at(-1);
  assert.deepEqual([listed.id, listed.text], [id, `${text.slice(0, 160)}…`]);
  assert.equal((await lead.call("get_item", { id })).text, text);
});

test("a citation in a list of evidence is refused with the place where it belongs", async () => {
  const tools = { record_finding: {}, answer_question: { id: "Q-1" }, record_test_result: { id: "Q-1", result: "refuted" }, add_timeline_entry: { at: window.from } };
  for (const [tool, fields] of Object.entries(tools)) {
    const { detail } = await metrics.refuse(tool, { ...fields, text: "It is up.", evidence: ["E-1:4-9"] });
    assert.match(detail, /"E-1:4-9" cites only a part of E-1; list E-1 here, and write the citation in `text`/, tool);
  }
  const { detail } = await metrics.refuse("record_finding", { text: "It is up.", evidence: ["F-1"] });
  assert.match(detail, /"F-1" is not a valid ID/);
});

test("a dismissed investigator stops waiting", async () => {
  const waiting = code.call("wait_for_questions", { wait_secs: 50 });
  await lead.call("dismiss_agents", { streams: ["code"] });
  assert.equal((await waiting).dismissed, true);
  assert.equal((await metrics.call("wait_for_questions", { wait_secs: 0 })).dismissed, false);
});

test("an agent uploads through a URL or `inquest add`, until its token is revoked", async () => {
  const body = "a line of a dump\n".repeat(10_000);
  const { url } = await code.call("create_upload_url", { file_name: "dump & more.txt" });
  const put = (target) => fetch(new URL(target.slice(target.indexOf("/i/")), server.address), { method: "PUT", body });
  const [id] = (await (await put(url)).text()).split("\n");
  const { text, author } = await lead.call("get_item", { id });
  assert.deepEqual([text, author], ["dump & more.txt", "code (agent)"]);
  assert.equal((await put(url.replace("/s/code/", "/s/prometheus/"))).status, 403);

  const added = inquest(["add", slug, "--stream", "code", "--server", server.address, "--token", tokens.code], body);
  assert.match(added.stdout, new RegExp(`^(E-\\d+)\\n.*/i/${slug}/\\1\\n$`), added.stderr);

  const [token] = inquest(["token", "list", "--data", server.data]).stdout.split("\n").find((line) => line.endsWith(" code")).split(" ");
  assert.equal(inquest(["token", "revoke", token, "--data", server.data]).status, 0);
  assert.equal((await put(url)).status, 401);
});
