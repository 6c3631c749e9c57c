// A query in the browser takes a stream that has no owner, and starts solo mode for someone who is alone.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { connectHttp, createToken, restClient } from "../support/agents.mjs";
import { answerAsQueue, buildGroup, describeSource, startAlertServer, startWatchedSource } from "../support/alerts.mjs";
import { desk, post } from "../browser/desk.mjs";
import { createJoinLink, loadFrame, loadSite } from "../support/forms.mjs";
import { openIncident } from "../support/operator.mjs";

const query = { stream: "metrics", language: "promql", text: "depth", from: "2024-03-01 09:00", to: "2024-03-01 10:00", step: "60" };
const cleanups = [];
let server, ada, ben;
let serial = 0;

before(async () => {
  const context = { after: (cleanup) => cleanups.push(cleanup) };
  const source = await startWatchedSource(context, answerAsQueue);
  server = await startAlertServer(context, describeSource("metrics", "prometheus", source) + describeSource("other", "prometheus", source, "stressed = true"));
  [ada, ben] = await Promise.all([server.ada, server.ben].map(identify));
});
after(async () => {
  for (const cleanup of cleanups.reverse()) await cleanup();
});

const identify = async (client) => (await loadSite(client)).me.actor.id;
const openAlone = () => openIncident(server.ada, `Alone ${++serial}`, { "sources[0]": "metrics", "sources[1]": "other" });

async function openFromAlert() {
  const slug = await server.notify(buildGroup(`Backlog${++serial}`));
  await server.waitForEnd(slug);
  return slug;
}

async function describeTeam(slug) {
  const { incident, streams } = await server.loadState(slug);
  const ownerOf = (key) => streams.find((stream) => stream.key === key).owner;
  return { coordinator: incident.coordinator, solo: incident.solo, metrics: ownerOf("metrics"), other: ownerOf("other") };
}

async function joinAsGuest(slug, role) {
  const { address } = await createJoinLink(server.ada.send, { slug, role, hours: "1" });
  const response = await post(server.address, undefined, "join", { secret: address.split("/").pop(), name: `Guest ${++serial}` });
  return desk(server.address, response.headers.getSetCookie()[0].split(";")[0]);
}

test("a lone coordinator's first query starts solo mode, which can be undone", async () => {
  const slug = await openAlone();
  const { id } = await server.ada.run(slug, query);
  assert.deepEqual(await describeTeam(slug), { coordinator: ada, solo: true, metrics: ada, other: null });
  await server.ada.send("undo-solo", { slug });
  assert.deepEqual(await describeTeam(slug), { coordinator: ada, solo: false, metrics: null, other: null });
  assert.ok((await server.loadState(slug)).evidence[id], "the query stays on record");
});

test("the first person in an incident that a webhook opened takes over with a query", async () => {
  const slug = await openFromAlert();
  await server.ben.run(slug, query);
  assert.deepEqual(await describeTeam(slug), { coordinator: ben, solo: true, metrics: ben, other: null });
  const { header } = await loadFrame(server.ben, slug);
  assert.deepEqual(header.members.map(([{ name }]) => name), ["Ben"]);
  await server.ben.send("undo-solo", { slug });
  assert.deepEqual(await describeTeam(slug), { coordinator: ada, solo: false, metrics: null, other: null });
});

test("someone who took over and ended solo mode can start it again", async () => {
  const slug = await openFromAlert();
  await server.ben.run(slug, query);
  await server.ben.send("end-solo-with-streams", { slug });
  assert.deepEqual(await describeTeam(slug), { coordinator: ben, solo: false, metrics: null, other: null });
  await server.ben.run(slug, query);
  assert.deepEqual(await describeTeam(slug), { coordinator: ben, solo: true, metrics: ben, other: null });
});

test("a more severe alert raises the severity after a query took over", async () => {
  const group = buildGroup("Worsening", { labels: { severity: "warning" } });
  const slug = await server.notify(group);
  await server.waitForEnd(slug);
  await server.ben.run(slug, query);
  group.alerts.push(...buildGroup("Down", { labels: { severity: "critical" } }).alerts);
  assert.equal(await server.notify(group), slug);
  const { incident } = await server.loadState(slug);
  assert.deepEqual([incident.coordinator, incident.severity], [ben, 1]);
  const script = restClient(server.address, createToken(server.data, "Lowering", { user: "Ada" }), `/incidents/${slug}`);
  assert.equal((await script.send("/severity", { severity: 4 })).status, 403);
});

test("a coordinator who has written or invited keeps coordination", async () => {
  const writes = {
    "write-impact": { text: "Mail is late." },
    "add-paste-dated": { stream: "other", title: "A log", text: "The queue is full." },
    "add-moment": { at: "2024-03-01 09:30", precision: "minute", text: "A customer called." },
    "invite": { role: "investigator", hours: "1" },
  };
  for (const [endpoint, fields] of Object.entries(writes)) {
    const slug = await openFromAlert();
    await server.ada.send(endpoint, { slug, ...fields });
    await server.ben.run(slug, query);
    assert.deepEqual(await describeTeam(slug), { coordinator: ada, solo: false, metrics: ben, other: null }, endpoint);
  }
});

test("in a team an investigator takes a free stream, and the coordinator cannot", async () => {
  const slug = await openAlone();
  const guest = await joinAsGuest(slug, "investigator");
  await assert.rejects(server.ada.run(slug, query), /403.*coordinator evaluates evidence/);
  await guest.run(slug, query);
  await assert.rejects(server.ben.run(slug, query), /403.*only the owner/);
  assert.deepEqual(await describeTeam(slug), { coordinator: ada, solo: false, metrics: await identify(guest), other: null });
});

test("readers, responders, tokens, refused queries and pages take nothing", async () => {
  const slug = await openAlone();
  const guests = [await joinAsGuest(slug, "reader"), await joinAsGuest(slug, "responder")];
  const { seq } = await server.loadState(slug);
  for (const guest of guests) await assert.rejects(guest.run(slug, query), /403/);
  const script = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${slug}`);
  assert.equal((await script.send("/queries", { stream: "metrics", query: "depth", from: query.from, to: query.to })).status, 403);
  await assert.rejects(server.ada.run(slug, { ...query, from: "yesterday-ish" }), /422/);
  await assert.rejects(server.ada.run(slug, { ...query, question: "Q-9" }), /Q-9/);
  await assert.rejects(server.ada.run(slug, { ...query, stream: "other", from: "2024-02-01 00:00" }), /not sent/);
  const page = await (await server.ada.get(`/i/${slug}/s/metrics?language=promql&text=depth`)).text();
  assert.match(page, /\/rpc\/run-query/);
  for (const path of ["changes", "s/metrics/help/metric-names"]) await server.ada.get(`/i/${slug}/${path}`);
  assert.equal((await server.loadState(slug)).seq, seq);
});

test("in solo mode, the coordinator's token and agent query a stream that was opened later", async (context) => {
  const token = createToken(server.data, "Solo script", { user: "Ada" });
  const { slug } = await restClient(server.address, token).call("/incidents", { title: "Opened later", solo: true });
  const [script, bensScript] = [token, createToken(server.data, "Ben's script", { user: "Ben" })].map((secret) => restClient(server.address, secret, `/incidents/${slug}`));
  for (const name of ["Second", "Third"]) await script.call("/streams", { name, source: "metrics" });
  const ask = (stream) => ({ stream, query: "depth", from: query.from, to: query.to });
  assert.equal((await bensScript.send("/queries", ask("second"))).status, 403);
  assert.equal((await script.call("/queries", ask("second"))).outcome, "value");
  const agent = await connectHttp(server.address, createToken(server.data, "Solo agent", { user: "Ada", agent: true }));
  context.after(() => agent.client.close());
  await agent.call("run_query", { incident: slug, ...ask("third") });
});

test("solo mode cannot be undone once a finding rests on it", async () => {
  const slug = await openAlone();
  const { id } = await server.ada.run(slug, query);
  await server.ada.send("record-finding-with-meaning", { slug, stream: "metrics", text: "The queue grows.", evidence: id });
  await assert.rejects(server.ada.send("undo-solo", { slug }), /409/);
});

test("a comparison starts solo mode like any query", async () => {
  const slug = await openIncident(server.ada, "Compared", { "sources[0]": "metrics", onset: "2024-03-01 09:55" });
  await server.ada.send("find-changes", { slug });
  assert.equal((await server.loadState(slug)).incident.solo, true);
});

test("both sides learn how to free a stream that the coordinator took while alone", async () => {
  const slug = await openAlone();
  await server.ada.run(slug, query);
  const guest = await joinAsGuest(slug, "investigator");
  assert.match(await (await guest.get(`/i/${slug}/s/metrics`)).text(), /Ada runs this stream.*Ask for this stream/s);
  assert.match(await (await server.ada.get(`/i/${slug}/people?dialog=inbox`)).text(), /Switch to a team to pass them on/);
});

test("a new coordinator who holds no stream is not asked to pass streams on", async () => {
  const slug = await openAlone();
  await server.ada.run(slug, query);
  await server.ben.send("write-paragraph", { slug, text: "I am here to help." });
  await server.ada.send("hand-over-with-streams", { slug, to: ben });
  assert.deepEqual(await describeTeam(slug), { coordinator: ben, solo: true, metrics: ada, other: null });
  assert.doesNotMatch(await (await server.ben.get(`/i/${slug}/people?dialog=inbox`)).text(), /only you can query/);
});
