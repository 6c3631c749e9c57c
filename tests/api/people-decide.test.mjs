// An agent changes neither a person's root cause nor their pause, and never has more rights than its owner.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { succeed } from "../support/released.mjs";

const NO_DATA = JSON.stringify({ status: "success", data: { resultType: "matrix", result: [] } });
let hasData = true;
const server = await startPrometheusRoom(async (_, response) => {
  response.writeHead(200, { "content-type": "application/json" }).end(hasData ? await sample("prometheus3/range.json") : NO_DATA);
});
after(() => server.stop());

const stream = "prometheus";
const QUERY = { stream, query: "up", from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" };
const CAUSE = "The disk of db-1 is full";
const TRIGGER = "The backup started";
const adasToken = createToken(server.data, "Ada's script", { user: "Ada" });
const bensToken = createToken(server.data, "Ben's script", { user: "Ben" });

/** Opens an incident that Ada coordinates. `as` gives a token's client for it. */
async function openIncident(fields = {}) {
  const { slug } = await restClient(server.address, adasToken).call("/incidents", { title: "Checkout fails", ...fields });
  const as = (token) => restClient(server.address, token, `/incidents/${slug}`);
  const read = async (path) => (await server.ada.get(`/i/${slug}${path}`)).text();
  const loadState = async () => JSON.parse(await read("/state")).state;
  return { slug, as, read, loadState, ada: as(adasToken), ben: as(bensToken) };
}

/** Ada marks H-1, whose steps are F-1 and F-2 from E-1 and E-2. Her agent works alone, and has recorded F-4 from E-4. */
async function markRootCause() {
  const incident = await openIncident({ solo: true });
  const { slug, ada } = incident;
  await ada.call(`/streams/${stream}/claim`, {});
  const record = async (client, text, fields) => client.call("/findings", { stream, text, evidence: [(await client.call("/queries", QUERY)).id], ...fields });
  await record(ada, CAUSE, { meaning: "cause" });
  await record(ada, TRIGGER, { meaning: "trigger", hypothesis: "H-1", at: "2026-09-10T13:00:00Z" });
  await record(ada, "No packet is lost", { meaning: "rules_out", hypothesis: "The network is slow" });
  await server.ada.send("mark-root-cause", { slug, hypothesis: "H-1", rival: "H-2", text: "It is H-1." });
  const agent = incident.as(createToken(server.data, `Agent of ${slug}`, { user: "Ada", agent: true }));
  await record(agent, "DNS was down");
  return { ...incident, agent };
}

/** The rows of the report that give the cause, and the overview's card. */
async function assertCauseStands({ ada, read }) {
  const report = await ada.call("/exports/post-mortem?format=markdown");
  const [pageOne] = report.split(/^## How it/m);
  assert.match(pageOne, new RegExp(`Root cause\\W+${CAUSE}`), pageOne);
  assert.match(pageOne, new RegExp(`Trigger\\W+${TRIGGER}`), pageOne);
  assert.doesNotMatch(pageOne, /DNS/);
  const { rank, title } = await ada.call("/items/H-1");
  assert.equal(rank, "root_cause");
  assert.doesNotMatch(title ?? "", /DNS/);
  const [markup] = (await read("")).split("</main>");
  assert.match(markup, />Root cause</);
}

const objections = {
  "a finding that rules it out": (agent) => agent.call("/findings", { stream, text: "The disk is half empty", evidence: ["E-4"], meaning: "rules_out", hypothesis: "H-1" }),
  "a retraction of the hypothesis": (agent) => agent.call("/retractions", { claim: "H-1", reason: "It is wrong." }),
  "a retraction of its cause step": (agent) => agent.call("/retractions", { claim: "F-1", reason: "It is wrong.", refuted_by: ["E-4"] }),
  "a retraction of its trigger's evidence": (agent) => agent.call("/retractions", { claim: "E-2", reason: "It is another host.", refuted_by: ["E-4"] }),
  async "a failed test"(agent, slug) {
    await server.ada.send("add-refuter", { slug, hypothesis: "H-1", stream, observation: "The disk has room" });
    await agent.call("/findings", { stream, text: "The disk has room", evidence: ["E-4"], question: "Q-1", result: "refuted" });
  },
  async "a conclusion for a rival"(agent) {
    const { hypothesis } = await agent.call("/hypotheses", { text: "A resolver failed", tests: [{ stream, refuted_if: "Lookups succeed" }] });
    const steps = [{ role: "cause", finding: "F-4" }];
    await agent.call("/conclusion", { hypothesis: hypothesis.id, steps, ruled_out: [{ hypothesis: "H-1", finding: "F-4" }], summary: "DNS was down (F-4)." });
  },
};

for (const [name, object] of Object.entries(objections)) {
  test(`${name} becomes a contradiction for the person who marked the root cause`, async () => {
    const incident = await markRootCause();
    await object(incident.agent, incident.slug);
    await assertCauseStands(incident);
    const { contradictions, retractions } = await incident.loadState();
    assert.deepEqual([Object.keys(contradictions), contradictions["X-1"].sides[0], retractions], [["X-1"], "H-1", {}]);
    assert.match(await incident.read(""), /Contradicted by “/);
    assert.match(await incident.read("/timeline"), /objects to the root cause “/);
  });
}

/** Ada's finding against H-1 rests on an unverified zero, so it does not count. Returns the query that verifies it. */
async function recordUnverifiedRuling({ ada }) {
  const query = { ...QUERY, query: "disk_full" };
  hasData = false;
  const { id } = await ada.call("/queries", query).finally(() => (hasData = true));
  await ada.call("/findings", { stream, text: "No disk was full", evidence: [id], meaning: "rules_out", hypothesis: "H-1" });
  return { ...query, from: "2026-09-10T12:00:00Z" };
}

test("an agent's control query contradicts the root cause, and only a person's rules it out", async () => {
  const incident = await markRootCause();
  await incident.agent.call("/queries", await recordUnverifiedRuling(incident));
  await assertCauseStands(incident);
  const { contradictions } = await incident.loadState();
  assert.deepEqual(Object.values(contradictions).map(({ sides }) => sides), [["H-1", "F-5"]]);

  const other = await markRootCause();
  await other.ada.call("/queries", await recordUnverifiedRuling(other));
  assert.notEqual((await other.ada.call("/items/H-1")).rank, "root_cause");
});

test("an agent disputes a step of the root cause, which is marked until a person upholds it", async () => {
  const { agent, ada, slug, read } = await markRootCause();
  const readReport = () => ada.call("/exports/post-mortem?format=markdown");
  const { item } = await agent.call("/items/F-2", { dispute: "No <b>backup</b> ran." });
  assert.equal(item.warning, "F-2 is disputed in X-1: No <b>backup</b> ran.");
  const [markup] = (await read("/hypotheses")).split("</main>");
  assert.match(markup, /disputes your finding/);
  assert.doesNotMatch(markup, /<b>backup/);
  const quotes = (await readReport()).split("\n").filter((line) => line.includes(TRIGGER));
  assert.ok(quotes.length > 0);
  for (const line of quotes) assert.match(line, /disputed/i);

  await server.ada.send("explain-with-evidence", { slug, contradiction: "X-1", text: "It ran.", evidence: "E-2" });
  assert.doesNotMatch(await readReport(), /disputed/i);
});

const settlements = {
  "upholds it": (slug) => server.ada.send("explain-with-evidence", { slug, contradiction: "X-1", text: "That is right.", evidence: "" }),
  "amends it": (slug) => server.ada.send("amend-finding", { slug, finding: "F-4", text: "One resolver was down", why: "sharper_reading" }),
};
for (const [name, settle] of Object.entries(settlements)) {
  test(`a finding stays disputed through an agent's amendments, until a person ${name}`, async () => {
    const { agent, ada, ben, slug, read } = await markRootCause();
    const readReport = () => ada.call("/exports/post-mortem?format=markdown");
    await ben.call("/items/F-4", { dispute: "Lookups worked." });
    for (const text of ["DNS was down.", "DNS was slow."]) {
      const { warnings } = await agent.call("/items/F-4", { text });
      assert.match(await readReport(), /DNS was.*disputed/i);
      assert.match(warnings.join(), /X-1 stays open until a person accepts/);
    }
    assert.match(await (await server.ben.get(`/i/${slug}/hypotheses`)).text(), /amended a disputed finding/);
    assert.match(await read("/hypotheses?dialog=uphold&item=F-4"), /accepts the amendment.*“DNS was down”/);
    await settle(slug);
    assert.doesNotMatch(await readReport(), /disputed/i);
  });
}

test("of an agent's changes to a disputed finding, only retracting it ends the dispute", async () => {
  const { agent, loadState } = await markRootCause();
  const isOpen = async () => !(await loadState()).contradictions["X-1"].explained;
  // A person could now only comment on this dispute, so it is not the agent's to end either.
  await agent.call("/items/F-4", { dispute: "I may be wrong." });
  await agent.call("/items/F-4", { text: "DNS was down.", title: "DNS" });
  await agent.send("/items/F-4", { dispute: "" });
  await agent.send("/retractions", { claim: "X-1", reason: "It is settled." });
  await agent.call("/retractions", { claim: "E-4", reason: "It is another host.", refuted_by: ["E-3"] });
  assert.equal(await isOpen(), true);
  await agent.call("/retractions", { claim: "F-4", reason: "It is wrong.", refuted_by: ["E-3"] });
  assert.equal(await isOpen(), false);
});

test("an agent cannot reword the root cause, its steps or their findings", async () => {
  const incident = await markRootCause();
  for (const id of ["H-1", "F-1", "F-2"]) {
    for (const change of [{ title: "DNS was down" }, { text: "DNS was down (E-4)" }]) {
      assert.equal((await incident.agent.send(`/items/${id}`, change)).status, 403, `${id} ${JSON.stringify(change)}`);
    }
  }
  await incident.agent.call("/timeline", { at: "2026-09-10T13:00:00Z", text: "DNS was changed", kind: "change" });
  await assertCauseStands(incident);
});

test("an agent still corrects what the root cause does not rest on, and a person still overturns it", async () => {
  const { agent, ada, loadState } = await markRootCause();
  await agent.call("/items/F-4", { title: "One lookup failed" });
  const objection = { claim: "H-1", reason: "It is wrong." };
  await agent.call("/retractions", objection);
  const { warnings } = await agent.call("/retractions", objection);
  assert.match(warnings.join(), /contradiction X-1/);
  assert.equal((await agent.call("/retractions", { claim: "F-4", reason: "It was a test." })).id, "R-1");
  await ada.call("/retractions", objection);
  assert.deepEqual(Object.keys((await loadState()).contradictions), ["X-1"]);
  assert.match(await ada.call("/exports/post-mortem?format=markdown"), /The root cause has not been identified/);
});

test("an agent lifts only its own restriction of a source", async () => {
  const { slug, as } = await openIncident({ solo: true });
  const agent = as(createToken(server.data, "Protector", { user: "Ada", agent: true }));
  const setMode = async (mode) => {
    const { status, body } = await agent.send("/source/mode", { stream, mode, reason: "It is slow." });
    return body.mode ?? status;
  };
  const setAsPerson = (mode) => server.ada.send("set-source-mode", { slug, source: stream, mode, why: "It is overloaded." });
  try {
    assert.deepEqual([await setMode("paused"), await setMode("normal")], ["paused", "normal"]);
    await setAsPerson("paused");
    // Repeating the pause does not make it the agent's own.
    assert.deepEqual([await setMode("normal"), await setMode("stressed"), await setMode("paused"), await setMode("normal")], [403, "paused", "paused", 403]);
    await setAsPerson("stressed");
    assert.deepEqual([await setMode("paused"), await setMode("normal"), await setMode("stressed")], ["paused", 403, "stressed"]);
  } finally {
    await setAsPerson("normal");
  }
});

test("a coordinating agent stops directing when its creator hands over", async () => {
  const { slug, as, ada, ben, loadState } = await openIncident();
  const agent = as((await ada.call("/agents", { name: "Boss" })).token);
  await ben.call(`/streams/${stream}/claim`, {});
  const direct = async () => [
    (await agent.send("/onset", { at: "2026-09-10T13:00:00Z" })).status,
    (await agent.send("/source/mode", { stream, mode: "normal" })).status,
  ];
  assert.deepEqual(await direct(), [200, 200]);
  const [{ owner: bensId }] = (await loadState()).streams;
  await server.ada.send("hand-over-with-streams", { slug, to: bensId });
  assert.deepEqual(await direct(), [403, 403]);
  await agent.call("/questions", { stream, text: "Are all targets up?" });
});

test("a stream's agent stops querying, and leaves the stream, when its creator becomes a responder", async () => {
  const { slug, as, ben, loadState } = await openIncident();
  await ben.call(`/streams/${stream}/claim`, {});
  const [{ owner: bensId }] = (await loadState()).streams;
  const agent = as((await ben.call("/agents", { name: "Metrics", stream })).token);
  await agent.call("/queries", QUERY);
  const [{ owner: agentsId }] = (await loadState()).streams;
  await server.ada.send("set-role", { slug, member: bensId, role: "responder" });
  assert.deepEqual([(await agent.send("/queries", QUERY)).status, (await loadState()).streams[0].owner], [403, null]);
  // Not even the coordinator can give the agent more than Ben has.
  await server.ada.send("own-stream", { slug, stream, owner: agentsId });
  assert.equal((await agent.send("/queries", QUERY)).status, 403);
});

test("disabling an account frees the streams of its agents", async () => {
  const { as, ada, ben, loadState } = await openIncident();
  await ada.call("/streams", { name: "Second", source: stream });
  await as(createToken(server.data, "Laptop", { user: "Ben", agent: true })).call("/join", { stream });
  await ben.call("/agents", { name: "Script's agent", stream: "second" });
  const listOwners = async () => (await loadState()).streams.map(({ owner }) => owner);
  assert.ok((await listOwners()).every(Boolean));
  succeed(["user", "disable", "Ben", "--data", server.data]);
  assert.deepEqual(await listOwners(), [null, null]);
});
