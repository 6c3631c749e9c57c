// Every REST route and MCP tool, called with every kind of token and in every seat of an agent credential.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { connectHttp, createToken, restClient } from "../support/agents.mjs";
import { loadSite } from "../support/forms.mjs";
import { inquest } from "../support/operator.mjs";
import { addOutsiders } from "../support/outsiders.mjs";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";

// `stranger` is an agent of another incident, and `neighbour` of another stream. `person` is in command.
const ROLES = ["nobody", "stranger", "reader", "neighbour", "investigator", "coordinator", "person"];
const READERS = [401, 404, 200, 200, 200, 200, 200];
const WRITERS = [401, 404, 403, 200, 200, 200, 200];
const STREAM_WRITERS = [401, 404, 403, 403, 200, 200, 200];
const OWNER = [401, 404, 403, 403, 200, 403, 403];
const COORDINATORS = [401, 404, 403, 403, 403, 200, 200];
const PEOPLE = [401, 404, 403, 403, 403, 403, 200];
// A credential gets what a token in the same seat gets. `teammate` has a stream of its own, and the owner of `onlooker` only reads.
const SEATS = { teammate: "neighbour", onlooker: "reader" };

let server, slug, routes, owner, person;
const tokens = {};
const agents = {};
const stream = "prometheus";
const text = "The disks are slow.";
const evidence = ["E-1"];
const window = { from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" };
const hypothesis = { text, tests: [{ stream, refuted_if: "The disks are idle." }] };
const create = async (path, body) => (await owner.call(path, body)).id;
const alerts = [{ status: "firing", labels: { alertname: "Slow" }, startsAt: window.from }];
const collections = ["questions", "evidence", "findings", "hypotheses", "predictions", "retractions", "actions", "timeline_entries", "paragraphs", "streams"];

// The status for each of ROLES, and the arguments. A function creates fresh items for each call.
const TOOLS = {
  get_instructions: [READERS],
  get_briefing: [READERS],
  wait_for_questions: [READERS, { wait_secs: 0 }],
  list_items: [READERS, { kind: "evidence" }],
  get_item: [READERS, { id: "E-1" }],
  get_evidence: [READERS, { id: "E-1" }],
  explore_logs: [READERS, async () => ({ show: "counts", file: await create("/evidence", { title: "Log", text: `${window.from} ERROR ${text}` }) })],
  search: [READERS, { text: "disks" }],
  analyze_leadership: [READERS],
  analyze_playbooks: [READERS],
  analyze_consumer_groups: [READERS],
  analyze_changes: [READERS],
  analyze_traces: [READERS],
  analyze_trace: [READERS],
  analyze_request_path: [READERS],
  describe_source: [OWNER, { stream }],
  run_query: [OWNER, { stream, query: "up", ...window }],
  diagnose_empty: [OWNER, { id: "E-2" }],
  run_comparison: [OWNER, { id: "E-2", with: "previous_day" }],
  get_comparison: [READERS, { id: "E-2", baseline: "E-2" }],
  run_control: [OWNER, { id: "E-2", from: "2026-09-09T13:00:00Z", to: "2026-09-09T13:10:00Z" }],
  // Only the owner learns that the source has no Kafka metrics.
  run_analysis_queries: [OWNER.with(4, 422), { stream, analysis: "leadership", ...window }],
  ask_question: [WRITERS, { stream, text }],
  answer_question: [WRITERS, async () => ({ id: await create("/questions", { stream, text }), text, evidence })],
  attach_evidence: [STREAM_WRITERS, { stream, title: "Output", text }],
  calculate: [STREAM_WRITERS, { stream, sql: "SELECT count(*) FROM E_1" }],
  // The incident has no episodes.
  compare_with_episodes: [STREAM_WRITERS.map((status) => (status === 200 ? 422 : status)), { stream, id: "E-1" }],
  fetch_all_lines: [OWNER, { id: "E-1" }],
  record_finding: [STREAM_WRITERS, { stream, text, evidence }],
  retract_claim: [WRITERS, async () => ({ claim: await create("/findings", { text, evidence }), refuted_by: ["E-2"], reason: text })],
  update_item: [WRITERS, { id: "E-1", title: "Targets" }],
  create_upload_url: [OWNER.with(5, 200), { stream, file_name: "dump.txt" }],
  set_onset: [COORDINATORS, { at: window.from }],
  dismiss_agents: [COORDINATORS, { streams: ["people"] }],
  save_trap: [WRITERS, { retraction: "R-1", warning: text }],
  list_traps: [READERS],
  propose_hypothesis: [WRITERS, hypothesis],
  record_test_result: [WRITERS, async () => ({ id: (await owner.call("/hypotheses", hypothesis)).hypothesis.tests[0].question, result: "refuted", text, evidence })],
  write_steps: [COORDINATORS, async () => ({ id: (await owner.call("/hypotheses", hypothesis)).hypothesis.id, steps: [{ role: "cause", text }] })],
  record_prediction: [WRITERS, { stream, subject: "The next dump", expected: text }],
  // An agent scores only its own predictions, and this one is the investigator's.
  score_prediction: [OWNER.with(6, 200), async () => ({ id: await create("/predictions", { stream, subject: "The next dump", expected: text }), outcome: "not_decidable", reason: text })],
  propose_action: [WRITERS, { text }],
  add_timeline_entry: [WRITERS, { text, at: window.from }],
  set_source_mode: [COORDINATORS, { stream, mode: "normal" }],
  get_outline: [READERS],
  suggest_section: [WRITERS, { section: "summary", text }],
  write_note: [COORDINATORS, { text }],
  record_conclusion: [COORDINATORS, async () => ({ hypothesis: (await owner.call("/hypotheses", hypothesis)).hypothesis.id, steps: [{ role: "cause", text }], summary: text })],
  start_pass: [COORDINATORS, { title: text }],
  end_pass: [COORDINATORS, () => person.call("/passes", { title: text }).then(() => ({ conclusion: text }))],
};
// No token is offered these as tools.
const REST_ONLY = {
  ...Object.fromEntries(collections.map((name) => [`list_${name}`, [READERS]])),
  list_incidents: [READERS.with(1, 200)],
  open_incident: [PEOPLE.with(1, 403).with(6, 201), { title: text }],
  receive_alerts: [PEOPLE.with(1, 403), { groupKey: "slow", alerts }],
  join_incident: [PEOPLE.with(6, 403)],
  get_agent_team: [PEOPLE],
  connect_agent: [PEOPLE, { name: "Helper" }],
  revoke_agent: [PEOPLE.with(1, 403), async () => ({ token_id: (await person.call("/agents", { name: "Helper" })).token_id })],
  get_incident: [READERS],
  set_status: [PEOPLE, { status: "mitigated" }],
  set_severity: [PEOPLE, { severity: 1 }],
  set_visibility: [PEOPLE, { private: false }],
  take_over: [PEOPLE],
  list_related: [READERS],
  // Only a person learns that the other incident is this one, and that the entry is no alert.
  merge_incident: [PEOPLE.with(6, 422), () => ({ other: slug })],
  move_alert: [PEOPLE.with(6, 422), { id: "M-1" }],
  open_stream: [PEOPLE, { name: "Code" }],
  claim_stream: [PEOPLE, { id: "people" }],
  // Only those who may write learn that the action is not done.
  measure_action: [WRITERS.map((status) => (status === 200 ? 422 : status)), async () => ({ id: await create("/actions", { text }) })],
  update_trap: [PEOPLE, { id: "sum-of-zeros", muted: true }],
  upload_file: [STREAM_WRITERS, { stream, name: "notes.json", text }],
  download_evidence: [READERS, { id: "E-1" }],
  export_post_mortem: [READERS, { audience: "customer", format: "html" }],
  export_note: [READERS],
  export_findings: [READERS, { stream }],
  export_bundle: [READERS],
};

before(async () => {
  server = await startPrometheusRoom(async (request, response, body) => {
    const name = request.url.includes("/label/") ? "label-values" : `${request.url}${body}`.includes("missing") ? "empty-no-such-metric" : "range";
    response.writeHead(200, { "content-type": "application/json" }).end(await sample(`prometheus3/${name}.json`));
  });
  tokens.person = createToken(server.data, "Script", { user: "Ada" });
  const site = restClient(server.address, tokens.person);
  ({ slug } = await site.call("/incidents", { title: "Kafka roles" }));
  person = restClient(server.address, tokens.person, `/incidents/${slug}`);
  await person.call("/streams", { name: "Second", source: "prometheus" });
  await person.call("/streams", { name: "People" });
  tokens.stranger = createToken(server.data, "Stranger", { incident: server.slug, stream });
  const scopes = { reader: { role: "reader" }, neighbour: { stream: "second" }, investigator: { stream }, coordinator: { role: "coordinator" } };
  for (const [role, scope] of Object.entries(scopes)) {
    tokens[role] = createToken(server.data, role, { incident: slug, ...scope });
    agents[role] = await connectHttp(server.address, tokens[role]);
  }
  await person.call("/streams", { name: "Third", source: "prometheus" });
  assert.equal(inquest(["user", "add", "Rita", "--data", server.data], server.password).status, 0);
  const rita = (await (await server.ada.get("/rpc/colleagues")).json()).find(({ name }) => name === "Rita");
  await server.ada.send("set-role", { slug, member: rita.id, role: "reader" });
  for (const [seat, user] of Object.entries({ teammate: "Ben", onlooker: "Rita", alone: "Ada" })) {
    tokens[seat] = createToken(server.data, seat, { user, agent: true });
    agents[seat] = await connectHttp(server.address, tokens[seat]);
  }
  await server.ada.send("set-role", { slug, member: (await loadSite(server.ben)).me.actor.id, role: "investigator" });
  await agents.teammate.call("join_incident", { incident: slug, stream: "third" });
  owner = restClient(server.address, tokens.investigator, `/incidents/${slug}`);
  for (const query of ["up", "missing"]) await owner.call("/queries", { query, ...window });
  const { paths } = await restClient(server.address).call("/openapi.json");
  routes = Object.entries(paths).flatMap(([path, methods]) => Object.values(methods).map((route) => ({ ...route, path })));
});
after(async () => {
  for (const { client } of Object.values(agents)) await client.close();
  await server?.stop();
});

/** Puts each argument where the OpenAPI document says it belongs. */
async function callRoute(role, name, args, incident = slug) {
  const route = routes.find(({ operationId }) => operationId === name);
  const [body, query] = [{ ...args }, new URLSearchParams()];
  for (const parameter of route.parameters.filter((one) => one.name in args)) {
    if (parameter.in === "query") query.set(parameter.name, args[parameter.name]);
    delete body[parameter.name];
  }
  const path = route.path.replace("/api/v1", "").replace(/\{(\w+)\}/g, (_, key) => args[key] ?? incident);
  return restClient(server.address, tokens[role]).send(`${path}?${query}`, route.requestBody && body);
}

async function checkCredential(seat, name, prepare, expected) {
  const { status, body } = await callRoute(seat, name, await prepare());
  assert.equal(status, expected, `REST as ${seat}: ${JSON.stringify(body)}`);
  if (!(name in TOOLS || name === "join_incident")) return;
  const result = await agents[seat].client.callTool({ name, arguments: { ...(await prepare()), incident: slug } });
  assert.equal(result.isError ? result.structuredContent.status : 200, expected, `MCP as ${seat}: ${result.content[0].text}`);
}

const CASES = Object.entries({ ...TOOLS, ...REST_ONLY }).map(([name, [statuses, args = {}]]) => ({ name, statuses, prepare: typeof args === "function" ? args : () => args }));

for (const { name, statuses, prepare } of CASES) {
  test(name, async () => {
    for (const [index, role] of ROLES.entries()) {
      const { status, body } = await callRoute(role, name, await prepare());
      assert.equal(status, statuses[index], `REST as ${role}: ${JSON.stringify(body)}`);
      if (!(name in TOOLS && role in agents)) continue;
      const result = await agents[role].client.callTool({ name, arguments: await prepare() });
      assert.equal(result.isError ? result.structuredContent.status : 200, statuses[index], `MCP as ${role}: ${result.content[0].text}`);
    }
    for (const [seat, role] of Object.entries(SEATS)) {
      await checkCredential(seat, name, prepare, name === "join_incident" && seat === "teammate" ? 200 : statuses[ROLES.indexOf(role)]);
    }
  });
}

test("the tables cover every route, and each role is offered exactly the tools it may call", async () => {
  assert.deepEqual(routes.map((route) => route.operationId).sort(), Object.keys({ ...TOOLS, ...REST_ONLY }).sort());
  for (const role of ["reader", "investigator", "coordinator"]) {
    const { tools } = await agents[role].client.listTools();
    const permitted = Object.keys(TOOLS).filter((name) => (name === "score_prediction" ? WRITERS : TOOLS[name][0])[ROLES.indexOf(role)] !== 403);
    assert.deepEqual(tools.map((tool) => tool.name).sort(), permitted.sort());
    assert.doesNotMatch(JSON.stringify(tools), /\$ref|oneOf|allOf/);
  }
  for (const agent of [agents.coordinator, agents.alone]) await assert.rejects(agent.call("set_status", { status: "resolved" }), /no tool/);
});

test("an agent sees nothing of another incident", async () => {
  const { items } = await restClient(server.address, tokens.stranger).call("/incidents");
  assert.deepEqual(items.map((incident) => incident.slug), [server.slug]);
  agents.stranger = await connectHttp(server.address, tokens.stranger);
  assert.deepEqual((await agents.stranger.call("search", { text: "disks" })).items, []);
  assert.notDeepEqual((await agents.reader.call("search", { text: "disks" })).items, []);
  for (const { uri } of (await agents.reader.client.listResources()).resources) {
    await agents.reader.client.readResource({ uri });
    await assert.rejects(agents.stranger.client.readResource({ uri }), /no resource/);
  }
});

test("MCP needs an agent token, and tokens and cookies are not interchangeable", async () => {
  const post = async (path, headers) => (await fetch(`${server.address}${path}`, { method: "POST", headers })).status;
  assert.equal(await post("/mcp", { cookie: server.ada.cookie }), 401);
  assert.equal(await post("/api/v1/incidents", { cookie: server.ada.cookie }), 401);
  assert.equal(await post("/mcp", { authorization: `Bearer ${tokens.person}` }), 403);
  for (const secret of [tokens.investigator, tokens.alone]) {
    const headers = { authorization: `Bearer ${secret}` };
    assert.equal((await fetch(`${server.address}/i/${slug}/state`, { headers })).status, 401);
  }
});

test("to an outsider, a private incident is a missing one on every route and tool", async (context) => {
  const { root } = await addOutsiders(server);
  for (const user of ["Otto", "Root"]) tokens[user] = createToken(server.data, user, { user });
  // An MCP token names its incident, so an outsider can only hold one from before it became private.
  const issued = await root.send("connect-agent", { slug, name: "Early", role: "coordinator", hours: "1", query_budget: "9" });
  tokens.early = issued.secret;
  agents.early = await connectHttp(server.address, tokens.early);
  await agents.early.call("get_briefing");
  tokens.outsider = createToken(server.data, "Outsider", { user: "Otto", agent: true });
  agents.outsider = await connectHttp(server.address, tokens.outsider);
  await agents.outsider.call("get_briefing", { incident: slug });
  for (const { operationId: name } of routes.filter(({ path }) => path.includes("{incident}"))) {
    await context.test(name, async () => {
      const [statuses, args = {}] = TOOLS[name] ?? REST_ONLY[name];
      const input = typeof args === "function" ? await args() : args;
      await person.call("/visibility", { private: true });
      for (const role of ["Otto", "Root", "early", "stranger", "outsider"]) {
        const [hidden, missing] = [await callRoute(role, name, input), await callRoute(role, name, input, "missing")];
        assert.deepEqual([hidden.status, hidden.body], [404, missing.body], role);
      }
      if (name in TOOLS) await assert.rejects(agents.early.client.callTool({ name, arguments: input }), /does not exist/);
      if (name in TOOLS || name === "join_incident") {
        const refuse = (incident) => agents.outsider.refuse(name, { ...input, incident });
        assert.deepEqual(await refuse(slug), await refuse("missing"));
      }
      const member = statuses.findLastIndex((status) => status !== 403);
      if (name === "join_incident") assert.equal((await callRoute("teammate", name, input)).status, 200);
      else assert.equal((await callRoute(ROLES[member], name, input)).status, statuses[member]);
    });
  }
  for (const { client } of [agents.early, agents.outsider]) await assert.rejects(client.readResource({ uri: `inquest://${slug}/note` }), /does not exist/);
  await assert.rejects(agents.outsider.client.getPrompt({ name: "investigate", arguments: { incident: slug } }), /does not exist/);
  await agents.reader.client.readResource({ uri: `inquest://${slug}/note` });
});

test("alone, a credential may do what an investigating or a coordinating agent may, and nothing that only people may", async (context) => {
  ({ slug } = await restClient(server.address, tokens.person).call("/incidents", { title: "Kafka alone" }));
  person = restClient(server.address, tokens.person, `/incidents/${slug}`);
  owner = restClient(server.address, tokens.alone, `/incidents/${slug}`);
  await person.call("/streams", { name: "People" });
  for (const query of ["up", "missing"]) await owner.call("/queries", { query, ...window });
  // Preparing this case would connect another agent, which makes a team.
  for (const { name, statuses, prepare } of CASES.filter((one) => one.name !== "revoke_agent")) {
    const permitted = ["investigator", "coordinator"].map((role) => statuses[ROLES.indexOf(role)]).find((status) => status !== 403);
    await context.test(name, () => checkCredential("alone", name, prepare, name === "join_incident" ? 200 : (permitted ?? 403)));
  }
});
