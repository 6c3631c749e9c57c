// The tools of every role in OpenAI's Agents SDK and Google's SDK. Gemini's API is a stub that records the request.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { connectHttp, createToken, restClient } from "../support/agents.mjs";
import { sample, startPrometheusRoom, startSource } from "../browser/stub.mjs";
import { sdkFolder } from "./packages.mjs";

const SCRIPT = fileURLToPath(new URL("agent_sdks.py", import.meta.url));
const METRIC_NAMES = ["up", "kafka_server_replicamanager_leadercount"];
const [stream, text] = ["prometheus", "The disks are slow."];
const window = { from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" };

// Only what a call needs. The script fills in every other field.
const INVESTIGATOR_CALLS = [
  ["describe_source", {}],
  ["run_query", { query: "up", wait_secs: 50, ...window }],
  ["run_query", { query: "missing", wait_secs: 50, ...window }],
  ["attach_evidence", { title: "Output", text }],
  ["attach_evidence", { title: "Code", code: { repository: "shop", commit: "4f2a9c1", path: "main.rs" } }],
  ["record_finding", { text, evidence: ["E-1"] }],
  ["retract_claim", { claim: "F-1", reason: text, refuted_by: ["E-2"] }],
  ["save_trap", { retraction: "R-1", warning: text }],
  ["ask_question", { stream, text }],
  ["answer_question", { id: "Q-1", text, evidence: ["E-1"] }],
  ["propose_hypothesis", { text, tests: [{ refuted_if: "The disks are idle." }] }],
  ["record_test_result", { id: "Q-2", result: "not_refuted", text, evidence: ["E-1"] }],
  ["record_prediction", { subject: "The next dump", expected: text }],
  ["score_prediction", { id: "P-1", outcome: "not_decidable", reason: text }],
  ["propose_action", { text }],
  ["add_timeline_entry", { text, at: window.from }],
  ["update_item", { id: "M-1", title: "Slow disks" }],
  ["create_upload_url", { file_name: "dump.txt" }],
  ["run_comparison", { id: "E-1", with: "previous_day" }],
  ["diagnose_empty", { id: "E-2" }],
  ["run_control", { id: "E-2", from: "2026-09-09T13:00:00Z", to: "2026-09-09T13:10:00Z" }],
  ["run_analysis_queries", { analysis: "leadership", ...window }],
  ["calculate", { sql: "SELECT count(*) FROM E_1" }],
  ["compare_with_episodes", { id: "E-1" }],
  ["fetch_all_lines", { id: "E-1" }],
];
const COORDINATOR_CALLS = [
  ["start_pass", { title: text }],
  ["write_note", { text }],
  ["write_note", { text, section: "summary" }],
  ["write_steps", { id: "H-1", steps: [{ role: "trigger", text, at: window.from }] }],
  ["record_conclusion", { hypothesis: "H-1", steps: [{ role: "cause", text }], summary: text }],
  ["suggest_section", { section: "summary", text }],
  ["end_pass", { conclusion: text }],
  ["set_onset", { at: window.from }],
  ["dismiss_agents", {}],
  ["set_source_mode", { stream, mode: "normal" }],
];
const READER_CALLS = [
  ...["get_instructions", "get_briefing", "get_outline", "list_traps"].map((name) => [name, {}]),
  ...["changes", "leadership", "request_path", "consumer_groups", "playbooks", "traces", "trace"].map((name) => [`analyze_${name}`, {}]),
  ["wait_for_questions", { wait_secs: 0 }],
  ["get_evidence", { id: "E-1" }],
  ["get_evidence", { id: "E-3" }],
  ["explore_logs", { show: "patterns", file: "E-3" }],
  ["get_comparison", { id: "E-1" }],
  ["get_item", { id: "N-1" }],
  ["list_items", { kind: "paragraph" }],
  ["search", { text: "disks" }],
];

test("every tool loads in both SDKs, and works with all its fields filled in", async (context) => {
  const declarations = [];
  const gemini = await startSource((request, response, body) => {
    declarations.push(JSON.parse(body).tools.flatMap((tool) => tool.functionDeclarations));
    response.writeHead(200, { "content-type": "application/json" }).end('{"candidates": [{"content": {"parts": [{"text": "Hello"}]}}]}');
  });
  context.after(gemini.close);
  const server = await startPrometheusRoom(async (request, response, body) => {
    const result = `${request.url}${body}`.includes("missing") ? "empty-no-such-metric" : "range";
    response.writeHead(200, { "content-type": "application/json" });
    const values = JSON.stringify({ status: "success", data: request.url.includes("/label/__name__/") ? METRIC_NAMES : [] });
    response.end(request.url.includes("/label/") ? values : await sample(`prometheus3/${result}.json`));
  });
  context.after(server.stop);
  const person = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }));
  const roles = [];
  for (const style of ["null", "empty"]) {
    const { slug } = await person.call("/incidents", { title: `Kafka, ${style}` });
    await person.call(`/incidents/${slug}/streams`, { name: "Code" });
    for (const [name, scope, calls] of [
      ["Metrics", { stream }, INVESTIGATOR_CALLS],
      ["Code", { stream: "code" }, []],
      ["Lead", { role: "coordinator" }, COORDINATOR_CALLS],
      ["Reader", { role: "reader" }, READER_CALLS],
    ]) {
      roles.push({ style, calls, token: createToken(server.data, `${name} ${style}`, { incident: slug, ...scope }) });
    }
  }

  const plan = JSON.stringify({ url: `${server.address}/mcp`, gemini: gemini.address, roles });
  const { stdout } = await promisify(execFile)(`${sdkFolder}/python`, [SCRIPT, plan], { env: {} });

  const called = roles.flatMap(({ calls }) => calls.map(([name]) => name));
  for (const [index, { strict, results }] of JSON.parse(stdout).entries()) {
    const { client } = await connectHttp(server.address, roles[index].token);
    const names = (await client.listTools()).tools.map(({ name }) => name);
    await client.close();
    assert.deepEqual(strict, names);
    assert.deepEqual(declarations[index].map(({ name }) => name), names);
    assert.deepEqual(names.filter((name) => !called.includes(name)), []);
    // This refusal comes after the arguments were accepted.
    const lacksEpisodes = (result) => JSON.stringify(result).includes("this incident has no episodes");
    assert.deepEqual(results.filter((result) => result.failed && !lacksEpisodes(result)), [], roles[index].style);
  }
  const { status } = declarations[0].find(({ name }) => name === "list_items").parameters.properties;
  assert.deepEqual([status.type, status.nullable, status.enum.includes("open")], ["STRING", true, true]);
});
