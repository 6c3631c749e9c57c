// One lasting credential over MCP: choosing an incident, a whole investigation alone, and a seat in a team.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { connectBridge, connectHttp, createToken, restClient } from "../support/agents.mjs";
import { isHealthCheck } from "../support/health-check.mjs";
import { inquest } from "../support/operator.mjs";
import { sample, startRoom, startSource } from "../browser/stub.mjs";

// A fifth of the 150 kB in which an agent should solve an incident.
const MAX_TOOL_BYTES = 30 * 1024;
const window = { from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" };
const lines = { took: 1, timed_out: false, _shards: { total: 1, successful: 1, failed: 0 }, hits: { total: { value: 1, relation: "eq" }, hits: [{ _index: "logs", _id: "1", _source: { "@timestamp": window.from, message: "disk queue is full" } }] } };

const queried = [];
const source = await startSource(async (request, response, sent) => {
  const [, name] = request.url.split("/");
  if (/query_range|_search/.test(request.url) && !isHealthCheck(sent)) queried.push(name);
  const body = name === "logs" ? JSON.stringify(lines) : await sample(`prometheus3/${request.url.includes("/label/") ? "label-values" : "range"}.json`);
  response.writeHead(200, { "content-type": "application/json" }).end(body);
});
const configure = (name, kind, rest = "") => `[[source]]\nname = "${name}"\nkind = "${kind}"\nurl = "${source.address}/${name}"\n${rest}\n`;
const sources = [
  configure("metrics", "prometheus", 'notes = "Disks are named after racks."'),
  configure("billing", "prometheus"),
  configure("logs", "search", 'index = "logs"'),
  configure("traces", "jaeger"),
];
const server = await startRoom(sources.join(""), "metrics");
const secret = createToken(server.data, "Helper", { user: "Ada", agent: true });
const agent = await connectHttp(server.address, secret);
const ada = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }));
after(async () => {
  await agent.client.close();
  await server.stop();
  source.close();
});

const open = async (title, streams) => (await ada.call("/incidents", { title, sources: streams, onset: window.from })).slug;
const close = (slug) => ada.call(`/incidents/${slug}/status`, { status: "closed", reason: "Done." });
/** The agent's calls, each with the incident. */
const workIn = (incident) => ({ call: (name, args) => agent.call(name, { incident, ...args }), refuse: (name, args) => agent.refuse(name, { incident, ...args }) });
const loadState = async (slug) => (await (await server.ada.get(`/i/${slug}/state`)).json()).state;

test("the field that Gemini CLI adds to every tool is ignored, unlike other unknown fields", async (context) => {
  const reader = await connectHttp(server.address, createToken(server.data, "Gemini", { incident: server.slug, role: "reader" }));
  context.after(() => reader.client.close());
  for (const [caller, tool] of [[agent, "list_incidents"], [agent, "get_instructions"], [agent, "get_briefing"], [reader, "get_briefing"]]) {
    for (const wait_for_previous of [true, false]) await caller.call(tool, { wait_for_previous });
    assert.match((await caller.refuse(tool, { wait_for_next: true })).detail, /wait_for_next/);
  }
});

test("the tool list is small, and the instructions need no incident and name only listed tools", async () => {
  const { tools } = await agent.client.listTools();
  const listed = JSON.stringify(tools);
  assert.ok(listed.length <= MAX_TOOL_BYTES, `${listed.length} bytes of tools`);
  assert.doesNotMatch(listed, /\$ref|oneOf|allOf|"null"/);
  const withoutIncident = tools.filter(({ inputSchema }) => !inputSchema.properties.incident || inputSchema.required.includes("incident"));
  assert.deepEqual(withoutIncident.map(({ name }) => name), ["list_incidents"]);

  const join = tools.find(({ name }) => name === "join_incident");
  assert.match(join.description, /query git.*solo mode/);
  assert.notEqual(join.annotations.openWorldHint, false);

  const { text } = await agent.call("get_instructions");
  for (const heading of ["Working alone", "Queries", "Logs", "Kafka", "Source: jaeger", "Working rules"]) assert.equal(text.split(`## ${heading}\n`).length, 2, heading);
  const { paths } = await restClient(server.address).call("/openapi.json");
  const operations = Object.values(paths).flatMap((methods) => Object.values(methods).map((route) => route.operationId));
  const unlisted = operations.filter((name) => name.includes("_") && !tools.some((tool) => tool.name === name));
  assert.deepEqual(unlisted.filter((name) => `${text}${listed}`.includes(name)), []);
});

test("a call without an incident never goes to one that the agent did not choose", async () => {
  const query = { query: "up", stream: "metrics", ...window };
  const untouched = (await loadState(server.slug)).seq;
  assert.equal((await agent.call("get_briefing")).incident.slug, server.slug);
  assert.match((await agent.refuse("run_query", query)).detail, /`incident` is missing/);
  assert.equal((await agent.call("get_briefing")).you.name, "Helper (agent)");
  assert.match((await agent.refuse("describe_source", { incident: server.slug })).hint, new RegExp(`join_incident .*${server.slug}`));
  assert.equal((await loadState(server.slug)).seq, untouched);

  assert.deepEqual((await agent.call("join_incident")).hints.filter((hint) => hint.includes("`incident`")), []);
  assert.equal((await agent.call("run_query", { ...query, incident: null })).id, "E-1");

  const other = await open("Another", ["metrics"]);
  const opened = (await loadState(other)).seq;
  for (const name of ["run_query", "join_incident"]) assert.match((await agent.refuse(name, name === "run_query" ? query : {})).hint, new RegExp(`${other}, ${server.slug}`));
  await close(server.slug);
  assert.match((await agent.refuse("run_query", query)).detail, /`incident` is missing/);
  assert.match((await agent.refuse("get_evidence", { id: "E-1" })).detail, /`incident` is missing/);
  assert.match((await agent.refuse("join_incident", { stream: "billing" })).detail, /`incident` is missing/);
  assert.equal((await loadState(other)).seq, opened);

  assert.equal((await agent.call("run_query", { ...query, incident: other })).id, "E-1", "naming the incident joins it");
  // The call may come from a conversation about the closed incident.
  assert.match((await agent.refuse("run_query", query)).detail, /`incident` is missing/);
  await close(other);
  assert.match((await agent.refuse("join_incident")).hint, /No incident is open/);
});

test("alone, an agent goes from the briefing to a conclusion, and its streams are inferred", async () => {
  const slug = await open("Checkout is slow", ["metrics", "logs"]);
  const seat = workIn(slug);
  const joined = await agent.call("join_incident");
  assert.match(joined.hints.join(), /Pass `incident`: "checkout-is-slow"/);
  assert.deepEqual([joined.briefing.you.role, joined.briefing.incident.slug, joined.source_notes], ["solo", slug, { metrics: "Disks are named after racks." }]);
  const propose = async (text, stream) => {
    const { hypothesis } = await seat.call("propose_hypothesis", { text, tests: [{ stream, refuted_if: `Nothing shows this: ${text}` }] });
    return { id: hypothesis.id, question: hypothesis.tests[0].question };
  };
  const disks = await propose("The disks are slow.", "logs");
  const network = await propose("The network is slow.", "metrics");

  queried.length = 0;
  assert.match((await seat.refuse("run_query", { query: "up", ...window })).hint, /metrics, logs/);
  const series = await seat.call("run_query", { query: "up", language: "promql", ...window });
  const search = await seat.call("run_query", { query: "queue", language: "lucene", ...window });
  assert.deepEqual([series.stream, search.stream, [...new Set(queried)]], ["metrics", "logs", ["metrics", "logs"]]);
  const sum = await seat.call("calculate", { sql: `SELECT count(*) FROM ${search.id.replace("-", "_")}` });
  const pasted = await seat.call("attach_evidence", { title: "iostat", text: "sda busy", question: disks.question });
  assert.deepEqual([sum.stream, (await seat.call("get_item", { id: pasted.id })).stream], ["logs", "logs"]);

  const cause = await seat.call("record_finding", { text: "The disk queue is full.", evidence: [search.id], question: disks.question, result: "not_refuted" });
  const rival = await seat.call("record_finding", { text: "No packet is lost.", evidence: [series.id], question: network.question, result: "refuted" });
  assert.deepEqual([cause.tested.status, rival.tested.status], ["surviving", "refuted"]);
  const conclusion = await seat.call("record_conclusion", {
    hypothesis: disks.id,
    steps: [{ role: "cause", finding: cause.id }],
    action: { text: "Stop the backup.", expected_effect: { query: "up", direction: "up" } },
    summary: `The disks are slow (${cause.id}).`,
  });
  assert.deepEqual([conclusion.ruled_out, conclusion.action], [[network.id], "A-1"]);

  const finding = await ada.call(`/incidents/${slug}/items/${cause.id}`);
  assert.equal(finding.stream, "logs");
  assert.match(JSON.stringify(finding), /Helper \(agent\)/);
  assert.equal((await loadState(slug)).incident.solo, true);
  assert.equal((await ada.call(`/incidents/${slug}/items/A-1`)).status, "proposed");
  assert.equal((await seat.refuse("propose_action", { text: "Restarted.", done_at: "now" })).code, "forbidden");

  assert.equal((await seat.call("run_query", { query: "up", stream: "billing", ...window })).stream, "billing", "a source without a stream gets one");
  assert.match((await seat.refuse("run_query", { query: "up", language: "promql", ...window })).hint, /metrics, billing\./);
  await close(slug);
});

test("a search finds earlier incidents with their causes and actions, also over REST", async () => {
  const found = await agent.call("list_incidents", { text: "disk queue" });
  assert.deepEqual(found.items.map(({ slug }) => slug), ["checkout-is-slow"]);
  const [{ matches, lessons }] = found.items;
  assert.ok(matches.some(({ id }) => id === "F-1"));
  assert.deepEqual([lessons.causes[0].id, lessons.actions[0].id], ["H-1", "A-1"]);
  assert.deepEqual((await restClient(server.address, secret).call("/incidents?text=disk+queue")).items[0].matches, matches);
  const first = await agent.call("list_incidents", { limit: 2 });
  const rest = await agent.call("list_incidents", { cursor: first.next_cursor });
  assert.deepEqual([...first.items, ...rest.items].map(({ slug }) => slug), ["checkout-is-slow", "another", server.slug]);
});

test("when a team forms, the agent takes one stream and no longer coordinates", async () => {
  const slug = await open("Team", ["metrics", "logs", "billing"]);
  const seat = workIn(slug);
  await seat.call("join_incident");
  const ben = restClient(server.address, createToken(server.data, "Script", { user: "Ben" }), `/incidents/${slug}`);
  await ben.call("/streams/logs/claim", {});

  const query = { query: "up", ...window };
  assert.match((await seat.refuse("run_query", query)).hint, /join_incident .* metrics, billing\./);
  await seat.refuse("join_incident", { stream: "logs" });
  const joined = await seat.call("join_incident", { stream: "metrics" });
  assert.deepEqual([joined.briefing.you.role, joined.briefing.you.stream], ["investigator", "metrics"]);
  assert.match((await seat.call("get_instructions")).text, /You own one stream/);

  const { id: question } = await ada.call(`/incidents/${slug}/questions`, { stream: "metrics", text: "Are all targets up?" });
  assert.deepEqual((await seat.call("wait_for_questions")).questions.map(({ id }) => id), [question]);
  queried.length = 0;
  const { id } = await seat.call("run_query", query);
  assert.deepEqual((await seat.call("record_finding", { text: "All are up.", evidence: [id], question })).answered_questions, [question]);
  assert.equal((await seat.refuse("run_query", { ...query, stream: "billing" })).code, "forbidden");
  assert.equal((await seat.refuse("set_onset", { at: window.from })).code, "forbidden");
  assert.deepEqual([...new Set(queried)], ["metrics"]);
});

test("the bridge serves a credential's tools, prompt and resources", async (context) => {
  const { client, call } = await connectBridge(server.address, secret);
  context.after(() => client.close());
  assert.deepEqual((await client.listPrompts()).prompts.map(({ name }) => name), ["investigate"]);
  const { messages } = await client.getPrompt({ name: "investigate", arguments: { incident: "team" } });
  assert.equal(messages[0].content.text, `Investigate the incident \`team\`.\n\n${(await call("get_instructions", { incident: "team" })).text}`);
  assert.deepEqual((await client.listResources()).resources.map(({ uri }) => uri), ["inquest://team/note", "inquest://team/post-mortem"]);
  assert.match((await client.readResource({ uri: "inquest://checkout-is-slow/findings/logs" })).contents[0].text, /The disk queue is full/);
});

test("a credential ends with its owner's account", async () => {
  assert.equal(inquest(["user", "disable", "Ada", "--data", server.data]).status, 0);
  await assert.rejects(agent.call("list_incidents"), /401|revoked|nauthorized/);
  assert.equal((await restClient(server.address, secret).send("/incidents")).status, 401);
});
