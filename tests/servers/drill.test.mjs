// The demo's drill: one at a time, with a cluster that follows its record, and apart from all that is real.

import assert from "node:assert/strict";
import { test } from "node:test";
import { post, until } from "../browser/desk.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { answerAsQueue, buildGroup, describeSource, startChat, startWatchedSource } from "../support/alerts.mjs";
import { PATIENCE_MS, startDrillServer } from "../support/drill.mjs";
import { waitForIdle } from "../support/idle.mjs";
import { loadRoom, readLeadership } from "../support/room.mjs";

/** The brokers for which the drill's alert holds. */
const STALLED = 'max by (pod) (kafka_network_requestmetrics_totaltimems{request="Produce", quantile="0.99"}) > 1000';

const listStalled = async (drill, at) => Object.keys(await drill.readByPod(STALLED, at));
const listAlerts = (state) => Object.values(state.moments).filter(({ kind }) => kind === "alert");
const readRpc = async (user, path) => (await user.get(`/rpc/${path}`)).text();

test("the button returns to the open drill, also on a double click and after a restart", async (context) => {
  const server = await startDrillServer(context);
  const [first, second] = await Promise.all([server.enter(), server.enter()]);
  assert.equal(second.slug, first.slug);
  await server.restart();
  const engineer = await server.enter("demo-metrics");
  assert.equal(engineer.slug, first.slug);

  const state = await engineer.loadState();
  assert.deepEqual([state.incident.coordinator, state.incident.solo], ["demo-coordinator", true]);
  assert.deepEqual([state.findings, state.questions, state.actions].map((items) => Object.keys(items).length), [2, 1, 3]);
  const { what } = await engineer.run(engineer.slug, { stream: "broker-logs", language: "lucene", text: "*", from: "-15m", to: "now" });
  assert.equal(what.run.progress.answered.summary.outcome, "value");
  const stranger = await fetch(`${server.address}/sign-in/drill`, { method: "POST", body: new URLSearchParams({ person: "nobody" }) });
  assert.equal(stranger.status, 404);
});

test("the impact begins with the jump, five minutes before the page, and not with the small rise before it", async (context) => {
  const drill = await (await startDrillServer(context)).enter();
  await drill.waitForFirstLook();
  const state = await drill.loadState();
  const leadSecs = (listAlerts(state)[0].occurred.at - state.incident.onset) / 1e6;
  // The onset is the last sample before the jump.
  assert.ok(leadSecs >= 300 && leadSecs <= 330, `${leadSecs} s`);
});

test("the scope of a lag names its topic once", async (context) => {
  const drill = await (await startDrillServer(context)).enter();
  await drill.waitForFirstLook();
  const scopes = (await readRpc(drill, `changes?slug=${drill.slug}`)).match(/"scope":"replicator-\d, topic [^"]*"/g);
  for (const scope of scopes) assert.equal(scope.match(/topic /g).length, 1, scope);
});

test("the cluster follows the actions on record, whatever their wording or stated time", async (context) => {
  const server = await startDrillServer(context);
  let drill = await server.enter();
  await drill.waitForFirstLook();
  const waitForStalled = (pods) => until(`a stall of [${pods}]`, async () => String(await listStalled(drill)) === String(pods));
  const waitForWall = (headline) => until(`${headline} on the wall`, async () => headline.test(readLeadership(await loadRoom(drill, drill.slug)).headline));
  await waitForWall(/broker-a leads [^.]*\.\d\d times[^.]*, and has been blocked since/);
  await drill.write("record-action", { text: "Stop the replication job" });
  await drill.write("edit-item", { item: "A-1", text: "Stop the replication job, although its copies will fall behind" });
  await drill.write("record-action", { action: "A-1" });
  await server.skipMeasuring();
  await until("more publishers", async () => (await drill.readByPod('max(kube_deployment_status_replicas{deployment="publisher"})'))[""] === 30);
  assert.deepEqual(await listStalled(drill), ["broker-a"]);

  await drill.write("record-action", { action: "A-2", at: "-2m" });
  await server.skipMeasuring();
  await waitForStalled(["broker-d"]);
  assert.deepEqual(await listStalled(drill, "-3m"), ["broker-a"]);

  await drill.write("record-action", { action: "A-3" });
  await server.restart();
  await server.skipMeasuring();
  drill = await server.enter();
  await waitForStalled([]);
  assert.deepEqual(await listStalled(drill, "-3m"), ["broker-d"]);
  // After the restart, only the source's history can tell who was blocked.
  await waitForWall(/^Leadership has been even.*broker-a led up to.* was blocked.*broker-d was blocked/);
  await until("the end of the alert", async () => listAlerts(await drill.loadState())[0].occurred.until);
});

test("a new drill leaves the ended one as it was, even if that is taken up again", async (context) => {
  const server = await startDrillServer(context);
  const earlier = await server.enter();
  await earlier.waitForFirstLook();
  await earlier.write("record-action", { action: "A-3" });
  await server.skipMeasuring();
  await until("the verdict", async () => /Recovered/.test(await (await earlier.get(`/i/${earlier.slug}/A-3`)).text()), PATIENCE_MS);
  await server.skipMeasuring();
  await earlier.write("change-state", { state: "resolved", why: "" });

  const later = await server.enter();
  assert.notEqual(later.slug, earlier.slug);
  await later.waitForFirstLook();
  assert.deepEqual(await listStalled(later), ["broker-a"]);
  assert.ok(!(await readRpc(later, `related-incidents?slug=${later.slug}`)).includes(`/i/${earlier.slug}`));
  const before = await earlier.loadState();
  await earlier.write("change-state", { state: "investigating", why: "" });
  await server.skipMeasuring();
  assert.match(await (await earlier.get(`/i/${earlier.slug}`)).text(), /now plays a later drill/);
  await waitForIdle(server);
  const after = await earlier.loadState();
  assert.deepEqual([after.evidence, after.moments, after.field_writes.items], [before.evidence, before.moments, before.field_writes.items]);
  await assert.rejects(listStalled(earlier), /a later drill has replaced the data/);
  assert.equal((await server.enter()).slug, later.slug);
});

test("with a configuration, the drill and real incidents share no source, chat or alert", async (context) => {
  const [source, chat] = [await startWatchedSource(context, answerAsQueue), await startChat(context)];
  const server = await startDrillServer(context, chat.config + describeSource("real", "prometheus", source));
  const drill = await server.enter();
  await drill.waitForFirstLook();
  await drill.write("change-state", { state: "mitigated", why: "" });
  await assert.rejects(drill.write("open-stream", { name: "Real", source: "real" }), /only simulated sources/);
  await waitForIdle(server);
  // The check of a source's health belongs to no incident.
  assert.deepEqual(source.requests.filter(({ path, query }) => !path.includes("buildinfo") && query !== "1"), []);

  const api = restClient(server.address, createToken(server.data, "Alerts", { user: "SRE lead" }));
  const alert = buildGroup("KafkaProduceSlow", { labels: { severity: "critical" }, started: Date.now() / 1000, base: source.address });
  const { incident: slug, opened } = await api.call("/webhooks/alertmanager", { ...alert, groupKey: '{}:{alertname="KafkaProduceSlow"}' });
  assert.ok(opened);
  await chat.waitForReport(slug);
  assert.deepEqual(chat.messages.filter((text) => text.includes(drill.slug)), []);
  const { state } = await (await drill.get(`/i/${slug}/state`)).json();
  assert.deepEqual(state.streams.map((stream) => stream.source).filter((name) => name && !name.startsWith("ticketshop")), ["real"]);
  assert.doesNotMatch(await readRpc(drill, `related-incidents?slug=${slug}`), /drill/i);
  assert.ok(!(await readRpc(drill, `related-incidents?slug=${drill.slug}`)).includes(slug));
  assert.doesNotMatch(await readRpc(drill, "past-alerts"), /drill/);
  await assert.rejects(drill.write("merge-incident", { other: slug }), /is a drill/);

  // Even an incident whose opener has chosen simulated sources gets no first look at them.
  const chosen = ["real", "prometheus-main", "broker-logs", "drill-prometheus"].map((name) => ["sources[]", name]);
  const fields = [["command_id", "chosen-sources"], ["title", "Chosen"], ["severity", "2"], ["onset", ""], ["description", ""], ["labels", ""], ["solo", "true"], ["alert", JSON.stringify(alert)], ...chosen];
  const started = await post(server.address, drill.cookie, "start-incident", fields);
  assert.ok(started.status < 400, await started.text());
  await chat.waitForReport("chosen");
  const { evidence } = (await (await drill.get("/i/chosen/state")).json()).state;
  assert.deepEqual([...new Set(Object.values(evidence).flatMap(({ what }) => what.run?.source ?? []))], ["real"]);
});
