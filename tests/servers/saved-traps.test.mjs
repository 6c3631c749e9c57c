// The life of a saved trap across two incidents, on a real Prometheus. The tests run in order.

import assert from "node:assert/strict";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { connectHttp, createToken, restClient } from "../support/agents.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { inquest } from "../support/operator.mjs";
import { serveSamples } from "../browser/prometheus.mjs";
import { startRoom } from "../browser/stub.mjs";

const to = "2026-09-10T13:00:00Z";
const trap = { retraction: "R-1", warning: "Always 0 for tenant Zanzibar.", replacement: "backlog", only_if_empty: true };
let prometheus, server, home, other;

async function openIncident(token, title) {
  const { slug } = await restClient(server.address, token).call("/incidents", { title });
  const agent = await connectHttp(server.address, createToken(server.data, title, { incident: slug, stream: "prometheus" }));
  const run = (query = 'max(depth{tenant="z"})') => agent.call("run_query", { query, to });
  const send = (endpoint, fields) => server.ada.send(endpoint, { slug, ...fields });
  return { slug, agent, run, send, person: restClient(server.address, token, `/incidents/${slug}`) };
}

before(async () => {
  const samples = ['depth{tenant="z"} 0', 'depth{tenant="y"} 3', 'backlog{tenant="z"} 70'];
  prometheus = await serveSamples(`${samples.map((sample) => `${sample} ${Date.parse(to) / 1000}\n`).join("")}# EOF\n`);
  server = await startRoom(`[[source]]\nname = "prometheus"\nkind = "prometheus"\nurl = "${prometheus.url}"\n`, "prometheus");
  const token = createToken(server.data, "Script", { user: "Ada" });
  [home, other] = [await openIncident(token, "Home"), await openIncident(token, "Other")];
  for (const query of ['depth{tenant="z"}', "backlog"]) await home.run(query);
  await home.agent.call("record_finding", { text: "The queue is empty.", evidence: ["E-1"] });
  await home.agent.call("retract_claim", { claim: "F-1", refuted_by: ["E-2"], reason: "The gauge is broken." });
});
after(async () => {
  for (const incident of [home, other]) await incident?.agent.client.close();
  await Promise.all([server?.stop(), prometheus?.stop()]);
});

test("a pattern must match the query that misled", async () => {
  const { status, body } = await home.person.send("/traps", { ...trap, pattern: "dept" });
  assert.equal(status, 422);
  assert.match(body.detail, /matches none of the queries/);
});

test("an agent's trap applies at once, but only to its incident", async () => {
  await home.agent.call("save_trap", trap);
  assert.deepEqual((await home.run()).traps, [{ id: "R-1", warning: trap.warning, corrected_query: 'max(backlog{tenant="z"})' }]);
  assert.equal((await home.run('depth{tenant="y"}')).traps, undefined);
  assert.equal((await other.run()).traps, undefined);
  assert.deepEqual((await home.agent.call("search", { text: "Zanzibar" })).items.map(({ id }) => id).sort(), ["E-3", "R-1"]);
});

test("a confirmed trap applies everywhere, and an agent cannot reword it", async () => {
  await home.person.call("/traps/R-1", { shared: true });
  await home.agent.refuse("save_trap", { ...trap, warning: "Something else." });
  assert.equal((await other.run()).traps[0].warning, trap.warning);
});

test("muting affects one incident and keeps its stored warnings", async () => {
  const { id, traps: [raised] } = await other.run();
  await other.person.call(`/traps/${raised.id}`, { muted: true });
  assert.equal((await other.run()).traps, undefined);
  assert.deepEqual((await other.agent.call("get_evidence", { id })).traps, [raised]);
  assert.equal((await home.run()).traps.length, 1);
  await other.person.call(`/traps/${raised.id}`, { muted: false });
});

test("a private incident's traps stay inside it", async () => {
  await home.send("set-visibility", { private: "true" });
  assert.equal((await other.run()).traps, undefined);
  assert.deepEqual((await other.agent.call("list_traps", { text: "Zanzibar" })).items, []);
  assert.doesNotMatch(JSON.stringify(await other.agent.call("get_evidence", { id: "E-2" })), /Zanzibar|backlog/);
  assert.equal((await home.person.send("/traps/R-1", { shared: true })).status, 409);
  assert.equal((await home.run()).traps.length, 1);
  await home.send("set-visibility", { private: "false" });
});

test("a redaction reaches the warnings of every incident", async () => {
  const readWarning = async ({ agent }, id) => (await agent.call("get_evidence", { id })).traps[0].warning;
  assert.equal(await readWarning(other, "E-2"), trap.warning);
  await confirmRedaction(home.send, { text: "Zanzibar", why: "A customer's name." });
  for (const [incident, id] of [[home, "E-3"], [other, "E-2"]]) {
    assert.equal(await readWarning(incident, id), "Always 0 for tenant [redacted].");
    assert.doesNotMatch(await (await server.ada.get(`/i/${incident.slug}/state`)).text(), /Zanzibar/);
  }
});

test("a restart keeps confirmed traps and loads trap files", async () => {
  const file = join(server.data, "traps", "team.toml");
  await mkdir(join(file, ".."));
  await writeFile(file, '[[trap]]\nid = "team"\nwarning = "Zanzibar only."\nexplanation = ""\nexample = "depth"\ncounterexample = "up"\nrule = [{ match.metric = "depth" }]\n');
  assert.equal(inquest(["trap", "check", file]).status, 0);
  const found = inquest(["trap", "find", "--file", file, "up", "max(depth)"]);
  assert.deepEqual([found.status, found.stdout], [2, "max(depth)\n  team: Zanzibar only.\n"]);
  await server.terminate();
  const ada = await server.startAgain();
  const { traps } = (await (await ada.get(`/rpc/traps?slug=${other.slug}`)).json()).view;
  assert.deepEqual(traps.slice(0, 2).map(({ warning }) => warning), ["Always 0 for tenant [redacted].", "Zanzibar only."]);
});
