// Five MCP clients investigate the lock convoy on real sources while a browser watches.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { connectBridge, connectHttp, createToken, restClient } from "../support/agents.mjs";
import { openNoteTab } from "../browser/overview.mjs";
import { startRoom } from "../browser/stub.mjs";
import { launchBrowser } from "../browser/support.mjs";

const STALL = "2026-09-10T13:30:00Z";
const TAIL = { from: "2026-09-10T15:33:00Z", to: "2026-09-10T16:48:00Z" };
const NEWEST_PROTOCOL = { versionNegotiation: { mode: { pin: "2026-07-28" } } };

async function takeQuestion(agent) {
  const { questions } = await agent.call("wait_for_questions");
  assert.equal(questions.length, 1);
  return questions[0];
}

test("a coordinator and four investigators run one investigation", { timeout: 240_000 }, async (context) => {
  const server = await startRoom(await readFile(process.env.INQUEST_CONFIG, "utf8"), "prometheus-main");
  context.after(() => server.stop());
  const api = restClient(server.address, createToken(server.data, "Setup", { user: "Ada" }));
  const { slug } = await api.call("/incidents", { title: "Publisher batches time out", onset: STALL });
  await api.call(`/incidents/${slug}/streams`, { name: "Code" });
  async function join(name, scope, connect, options) {
    const agent = await connect(server.address, createToken(server.data, name, { incident: slug, ...scope }), options);
    context.after(() => agent.client.close());
    return agent;
  }
  const lead = await join("Lead", { role: "coordinator" }, connectHttp);
  const metrics = await join("Metrics", { stream: "prometheus-main" }, connectHttp, NEWEST_PROTOCOL);
  const appLogs = await join("App logs", { stream: "app-logs" }, connectHttp);
  const brokerLogs = await join("Broker logs", { stream: "broker-logs" }, connectBridge);
  const code = await join("Code", { stream: "code" }, connectBridge, NEWEST_PROTOCOL);
  const browser = await launchBrowser();
  context.after(() => browser.close());
  const { page, complaints } = await server.open(browser, server.ada, `/i/${slug}`);
  const appears = (text) => page.getByText(text).filter({ visible: true }).first().waitFor();
  let reloads = 0;
  page.on("load", () => (reloads += 1));

  await context.test("each agent gets the prompt for its role", async () => {
    for (const [agent, name] of [[lead, "coordinator"], [metrics, "investigator"]]) {
      assert.deepEqual((await agent.client.listPrompts()).prompts.map((prompt) => prompt.name), [name]);
      assert.match((await agent.client.getPrompt({ name })).messages[0].content.text, /Cannot tell from this source/);
      const { you, commander } = await agent.call("get_briefing");
      assert.deepEqual([you.role, commander], [name, "Ada"]);
    }
    assert.ok(!(await code.client.listTools()).tools.some((tool) => tool.name === "run_query"));
  });

  await context.test("a waiting investigator gets a question and answers it from Elasticsearch", async () => {
    const waiting = takeQuestion(appLogs);
    await lead.call("start_pass", { title: "Is it the producer?" });
    await lead.call("ask_question", { stream: "app-logs", text: "After how long do batches fail?", ...TAIL });
    const { id: question, window } = await waiting;
    await openNoteTab(page, "Open questions");
    await appears("After how long do batches fail?");
    await openNoteTab(page, "Running note");
    assert.match((await appLogs.call("describe_source", { filter: "duration" })).names[0], /^duration_ms/);
    const aggs = { duration: { terms: { field: "duration_ms" }, aggs: { batches: { sum: { field: "count" } } } } };
    const query = JSON.stringify({ size: 0, query: { term: { event: "batch_failed" } }, aggs });
    const { id, data } = await appLogs.call("run_query", { query, question, ...window });
    assert.deepEqual(data.table.rows.map((row) => [Number(row[0]), row.at(-1)]), [[240_000, 22_500]]);
    await appLogs.call("record_finding", { text: "All 22,500 batches fail at 240 s.", evidence: [id], question });
    const { questions, next_after } = await lead.call("wait_for_questions");
    assert.deepEqual(questions[0].answers.map(({ author, evidence }) => [author, evidence]), [["App logs (agent)", [id]]]);
    assert.deepEqual((await lead.call("wait_for_questions", { after: next_after, wait_secs: 0 })).questions, []);
  });

  await context.test("an empty result needs a control, and log lines come in pages", async () => {
    const empty = await brokerLogs.call("run_query", { query: "level:INFO", size: 60, from: "2020-01-01", to: "2020-01-02" });
    assert.match(empty.hints.join(), /unverified.*run_control/);
    let result = await brokerLogs.call("run_control", { id: empty.id, from: "2026-09-10", to: "2026-09-11" });
    assert.match(result.hints.join(), /is verified/);
    const lines = [...result.data.lines];
    while (result.next_cursor) {
      result = await brokerLogs.call("get_evidence", { id: result.id, cursor: result.next_cursor });
      lines.push(...result.data.lines);
    }
    const raw = JSON.parse(await api.call(`/incidents/${slug}/evidence/${result.id}/raw`));
    assert.equal(lines.length, 60);
    assert.deepEqual(lines.map((line) => line.text), raw.hits.hits.map((hit) => hit._source.message));
  });

  await context.test("a stream says that it cannot tell", async () => {
    const { id } = await lead.call("ask_question", { stream: "broker-logs", text: "Which lock do the handlers wait for?" });
    await brokerLogs.call("answer_question", { id, cannot_tell: true, text: "I would need a thread dump." });
    const { status, details } = await lead.call("get_item", { id });
    assert.deepEqual([status, details], ["cannot_tell", "I would need a thread dump."]);
  });

  await context.test("Prometheus refutes a hypothesis, and its finding is retracted", async () => {
    const reference = await code.call("attach_evidence", { title: "The send loop", code: { repository: "publisher", commit: "4f2a9c1", path: "send.rs", first_line: 40 } });
    const finding = await code.call("record_finding", { text: "Only the send loop can delay a batch.", evidence: [reference.id] });
    const paragraph = await lead.call("write_note", { text: `We suspect the publisher (${finding.id}).` });
    await appears("We suspect the publisher");
    await lead.call("propose_hypothesis", { text: "The brokers are healthy.", tests: [{ stream: "prometheus-main", refuted_if: "One broker leads 30% more than average." }] });

    const { id } = await takeQuestion(metrics);
    const query = "max(kafka_server_replicamanager_leadercount) / avg(kafka_server_replicamanager_leadercount)";
    const skew = await metrics.call("run_query", { query, to: STALL, prediction: "Above 1.3" });
    assert.equal(skew.data.series[0].value.toFixed(2), "1.35");
    const answer = { id, text: "Broker A leads 35% more.", evidence: [skew.id] };
    assert.match((await metrics.refuse("answer_question", answer)).hint, /record_test_result/);
    assert.equal((await metrics.call("record_test_result", { ...answer, result: "refuted" })).hypothesis.status, "refuted");
    await appears("The brokers are healthy.");

    await code.call("retract_claim", { claim: finding.id, refuted_by: [skew.id], reason: "A broker is overloaded too." });
    assert.match((await lead.call("get_item", { id: paragraph.id })).warning, /retracted/);
    await page.getByRole("link", { name: new RegExp(`${finding.id}.*retracted`) }).first().waitFor();
  });

  await context.test("the coordinator proposes an action, and a person approves it", async () => {
    const expected_effect = { stream: "prometheus-main", query: "min(kafka_network_processor_idle_percent)", direction: "up" };
    const { id } = await lead.call("propose_action", { text: "Move leadership off broker A.", expected_effect });
    await lead.call("end_pass", { conclusion: "It is not the producer alone." });
    await lead.call("write_note", { section: "summary", text: `Broker A is overloaded; ${id} awaits approval.` });
    await appears("awaits approval");
    await server.ada.send("review-action", { slug, action: id, approve: "true" });
    assert.equal((await lead.call("get_item", { id })).status, "approved");
  });

  await context.test("the documents are resources", async () => {
    for (const [name, expected] of [["note", /We suspect/], ["findings/app-logs", /22,500/], ["post-mortem", /brokers are healthy/]]) {
      assert.match((await code.client.readResource({ uri: `inquest://${slug}/${name}` })).contents[0].text, expected);
    }
  });
  assert.deepEqual({ reloads, complaints }, { reloads: 0, complaints: [] });
});
