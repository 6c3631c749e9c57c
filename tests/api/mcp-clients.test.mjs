// What MCP clients rely on: instructions, annotations, cancellation and timeouts.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { after, before, test } from "node:test";
import { connectBridge, connectHttp, createToken, restClient } from "../support/agents.mjs";
import { until } from "../browser/desk.mjs";
import { startRoom, startSource } from "../browser/stub.mjs";

let releaseLookups;
const lookupsReleased = new Promise((resolve) => (releaseLookups = resolve));
const [tokens, agents] = [{}, {}];
let source, server;

before(async () => {
  source = await startSource(async (request, response) => {
    const isLookup = request.url.includes("/label/");
    if (isLookup) await lookupsReleased;
    const data = isLookup ? ["kafka_server_replicamanager_leadercount"] : { resultType: "matrix", result: [] };
    response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify({ status: "success", data }));
  });
  server = await startRoom(`[[source]]\nname = "metrics"\nkind = "prometheus"\nurl = "${source.address}"\npolicy = { timeout_secs = 600 }\n`, "metrics");
  for (const [role, scope] of Object.entries({ investigator: { stream: "metrics" }, coordinator: { role: "coordinator" }, reader: { role: "reader" } })) {
    tokens[role] = createToken(server.data, role, { incident: server.slug, ...scope });
    agents[role] = await connectHttp(server.address, tokens[role]);
  }
});
after(async () => {
  releaseLookups();
  for (const { client } of Object.values(agents)) await client.close();
  await server?.stop();
  source?.close();
});

test("a tool returns the prompt of the caller's role", async () => {
  for (const name of ["investigator", "coordinator"]) {
    const { messages } = await agents[name].client.getPrompt({ name });
    assert.equal((await agents[name].call("get_instructions")).text, messages[0].content.text);
  }
  assert.match((await agents.reader.call("get_instructions")).text, /^## Working rules/);
});

test("a client that lists neither resources nor prompts can still find them", async () => {
  const { client, call } = agents.coordinator;
  const { post_mortem_uri: uri } = await call("get_briefing");
  assert.match((await client.readResource({ uri })).contents[0].text, /Under test/);
  await assert.rejects(client.readResource({ uri: "inquest://postmortem" }), (error) => error.message.includes(uri));
  await assert.rejects(client.getPrompt({ name: "lead" }), /the prompts are: coordinator, investigator/);
});

test("tools that replace or withdraw something are marked as destructive", async () => {
  const { tools } = await agents.coordinator.client.listTools();
  const destructive = tools.filter(({ annotations }) => annotations.destructiveHint).map(({ name }) => name);
  assert.deepEqual(destructive.sort(), ["record_conclusion", "retract_claim", "set_onset", "set_source_mode", "update_item", "write_note", "write_steps"]);
});

test("optional fields have a plain type, unless the URL asks for nullable ones", async () => {
  for (const { client } of Object.values(agents)) {
    assert.doesNotMatch(JSON.stringify((await client.listTools()).tools), /"type":\[|"null"|"anyOf"|"oneOf"/);
  }
  await agents.reader.call("list_items", { kind: "finding", status: null });

  const { client } = await connectBridge(`${server.address}/?schemas=nullable`, tokens.reader);
  const { tools } = await client.listTools();
  await client.close();
  const { id, fields } = tools.find(({ name }) => name === "get_evidence").inputSchema.properties;
  assert.deepEqual([id.type, fields.type], ["string", ["array", "null"]]);
  const refused = await fetch(`${server.address}/mcp?schemas=strict`, { method: "POST", headers: { authorization: `Bearer ${tokens.reader}` } });
  assert.match((await refused.json()).detail, /`plain` or `nullable`/);
});

test("unknown fields and half-filled objects are still refused", async () => {
  const refuse = async (args) => (await agents.coordinator.refuse("write_note", { text: "Text.", ...args })).detail;
  assert.match(await refuse({ colour: "red" }), /unknown field `colour`/);
  assert.match(await refuse({ revises: { id: "N-1", version: 1, colour: "red" } }), /unknown field `colour`/);
  assert.match(await refuse({ revises: { id: "N-1" } }), /missing field `version`/);
  assert.match(await refuse({ revises: { version: 3 } }), /missing field `id`/);
});

test("a request with a million values is refused before it is parsed", async () => {
  const body = `{"text": [${"[],".repeat(1_000_000)}[]]}`;
  const headers = { authorization: `Bearer ${tokens.coordinator}`, "content-type": "application/json" };
  assert.equal((await fetch(`${server.address}/mcp`, { method: "POST", headers, body })).status, 413);
  assert.equal((await restClient(server.address, tokens.coordinator).send(`/incidents/${server.slug}/note`, body)).status, 413);
});

test("the bridge does not answer a cancelled request", async () => {
  const bridge = spawn(process.env.INQUEST_BIN, ["mcp", "--server", server.address], { env: { INQUEST_TOKEN: tokens.reader } });
  const messages = [
    { id: 1, method: "tools/call", params: { name: "wait_for_questions", arguments: {} } },
    { id: "1", method: "tools/call", params: { name: "get_briefing", arguments: {} } },
    { method: "notifications/cancelled", params: { requestId: 1 } },
  ];
  bridge.stdin.end(messages.map((message) => `${JSON.stringify({ jsonrpc: "2.0", ...message })}\n`).join(""));
  const replies = Buffer.concat(await bridge.stdout.toArray()).toString().trim().split("\n");
  assert.deepEqual(replies.map((line) => JSON.parse(line).id), ["1"]);
});

// The client gives up after 60 seconds.
test("calls return in time while the source is slow, and the analysis is queued afterwards", async () => {
  const [analysis, description] = await Promise.all([
    agents.investigator.call("run_analysis_queries", { analysis: "leadership", from: "now-10m" }),
    agents.investigator.call("describe_source"),
  ]);
  assert.match(analysis.hint, /source is slow/);
  assert.match(description.warnings.join(), /has not answered yet/);
  releaseLookups();
  await until("the queries", async () => (await agents.investigator.call("list_items", { kind: "evidence" })).items.length > 0);
});
