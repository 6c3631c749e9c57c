// The checks that every MCP server must pass. Those of its own tools are in tool-cases.mjs.
//
// With INQUEST_RECORD=1, the replies are saved for tests/api/mcp-servers.test.mjs, which runs the same checks without the servers.

import assert from "node:assert/strict";
import { checkSource, connect, describeSource } from "../support/connected.mjs";
import { findExchange, readResult } from "../support/mcp-replay.mjs";
import { connectBackEnd, saveRecording, startMcpProxy } from "./mcp-recorder.mjs";

const STREAM = "tools";

const describeTools = (url, tools) => describeSource("mcp", url, `tools = ${JSON.stringify(tools)}`);
const writeCall = (call) => `${call.name} ${JSON.stringify(call.arguments)}`;

/** What the cases may do in the incident. */
function buildActions({ query, rest }) {
  return {
    /** Returns the result with all its rows. */
    async run(call) {
      const { id, outcome, complete, error } = await query(STREAM, writeCall(call));
      assert.deepEqual({ outcome, complete, error }, { outcome: "value", complete: false, error: undefined });
      return rest.call(`/evidence/${id}?limit=1000&max_bytes=100000`);
    },
    /** Records a finding, and returns for each of its numbers "found", or else the reason. */
    async checkNumbers(text, id) {
      const { numbers } = await rest.call("/findings", { stream: STREAM, text, evidence: [id] });
      return numbers.map(({ status, reason }) => reason ?? status);
    },
    open: async (citation) => (await rest.call(`/evidence/${citation}`)).data,
    /** `writeSql` gets the name of the table of evidence `id`. */
    async calculate(id, writeSql) {
      const { data, complete, error } = await rest.call("/calculations", { stream: STREAM, sql: writeSql(id.replace("-", "_")) });
      assert.deepEqual({ complete, error }, { complete: false, error: undefined });
      return data.table.rows;
    },
  };
}

function listHealthChecks(t, cases, url, proxy) {
  return {
    async "the check passes and names the server"() {
      const { code, output } = await checkSource(t, describeTools(url, cases.tools));
      assert.ok(code === 0 && output.includes(cases.reportedName), output);
    },
    async "the check calls no tool"() {
      const callsBefore = proxy.calls.length;
      assert.equal((await checkSource(t, describeTools(proxy.url, cases.tools))).code, 0);
      assert.equal(proxy.calls.length, callsBefore);
    },
    async "a tool that the server lacks fails the check"() {
      const { code, output } = await checkSource(t, describeTools(url, [...cases.tools, "absent_tool"]));
      assert.ok(code === 2 && output.includes("absent_tool"), output);
    },
    async "a wrong path fails the check"() {
      assert.equal((await checkSource(t, describeTools(new URL("/wrong", url), cases.tools))).code, 2);
    },
  };
}

function listOutcomeChecks(cases, { query, read, ada, slug }) {
  const checks = {
    async "an error is a failure, with the server's message"() {
      const { outcome, error } = await query(STREAM, writeCall(cases.failing.call));
      assert.equal(outcome, "failed");
      assert.match(error.source_message, cases.failing.message);
    },
    async "a second run is new evidence with the same data"() {
      const text = writeCall(cases.repeated);
      const first = await query(STREAM, text);
      const again = await ada.run(slug, { stream: STREAM, language: "mcp", text, from: "", to: "", rerun_of: first.id });
      assert.notEqual(again.id, first.id);
      assert.equal(again.what.run.rerun_of, first.id);
      assert.equal(await read(`${again.id}/table.csv`), await read(`${first.id}/table.csv`));
    },
  };
  for (const [name, call] of Object.entries(cases.empty)) {
    checks[`${name} is no data, and not complete`] = async () => {
      const { outcome, complete } = await query(STREAM, writeCall(call));
      assert.deepEqual({ outcome, complete }, { outcome: "no_data", complete: false });
    };
  }
  return checks;
}

function listProxyChecks(cases, { query, read, rest }, proxy) {
  const findResult = (message) => readResult(findExchange(proxy.exchanges, message));
  return {
    async "the server gets the call once, and its reply is stored"() {
      const callsBefore = proxy.calls.length;
      const { id } = await query("proxied", writeCall(cases.repeated));
      assert.deepEqual(proxy.calls.slice(callsBefore), [cases.repeated]);
      assert.deepEqual(JSON.parse(await read(`${id}/raw`)).result, findResult({ method: "tools/call", call: cases.repeated }));
    },
    async "a tool that is not allowed is never called, even if the server marks it read-only"() {
      const { call, readOnlyHint } = cases.forbidden;
      await rest.call("/source?stream=proxied"); // Lets Inquest see the hints.
      const offered = findResult({ method: "tools/list" }).tools.find((tool) => tool.name === call.name);
      assert.equal(offered.annotations?.readOnlyHint, readOnlyHint);
      const { body } = await rest.send("/queries", { stream: "proxied", query: writeCall(call) });
      assert.equal(body.code, "query_rejected");
      assert.match(body.detail, /is not allowed/);
      assert.ok(proxy.calls.every(({ name }) => name !== call.name));
    },
  };
}

/**
 * Returns the checks by table column.
 * @param cases an entry of tool-cases.mjs
 * @param server `proxy` is the server at `url` again, with the `calls` and `exchanges` that it has seen
 */
export async function listToolChecks(t, cases, { url, proxy, askBackEnd }) {
  const incident = await connect(t, { [STREAM]: describeTools(url, cases.tools), proxied: describeTools(proxy.url, cases.tools) });
  return {
    Health: listHealthChecks(t, cases, url, proxy),
    Outcomes: listOutcomeChecks(cases, incident),
    Options: listProxyChecks(cases, incident, proxy),
    Replies: cases.listReplyChecks(buildActions(incident), askBackEnd),
  };
}

export async function prepareToolChecks(t, server) {
  const { url, fetchBackEnd } = await server.start(t);
  const proxy = await startMcpProxy(t, url);
  const backEnd = connectBackEnd(fetchBackEnd);
  const isRecording = Boolean(process.env.INQUEST_RECORD);
  if (isRecording) t.after(() => saveRecording(server.recording, proxy.exchanges, backEnd.answers));
  const checks = await listToolChecks(t, server.cases, { url: isRecording ? proxy.url : url, proxy, askBackEnd: backEnd.ask });

  // A recording holds one version of the protocol, so only the real server gets this check.
  checks.Options["a call works with the protocol of 2026-07-28, which has no `initialize`"] = async () => {
    const gateway = await startMcpProxy(t, url, "initialize");
    const { query } = await connect(t, { [STREAM]: describeTools(gateway.url, server.cases.tools) });
    const { outcome, error } = await query(STREAM, writeCall(server.cases.repeated));
    assert.equal(outcome, "value", JSON.stringify(error));
    assert.equal(findExchange(gateway.exchanges, { method: "server/discover" }).status, 200);
  };
  return checks;
}
