// Incidents from a real Alertmanager, and notifications to a chat webhook.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { startAlertmanager } from "../support/live.mjs";
import { until } from "../browser/desk.mjs";
import { startRoom, startSource } from "../browser/stub.mjs";

let server, chat, token, api;
const [messages, requested] = [[], []];

/** A queue that fills at 09:55, and whose alert fires five minutes later. */
const FILLED = Date.parse("2024-03-01T09:55:00Z") / 1000;
const firing = { state: "firing", labels: { alertname: "Backlog", queue: "mail", severity: "page" }, annotations: { runbook_url: "https://wiki.example/backlog" }, activeAt: "2024-03-01T09:56:00Z" };
function answerAsPrometheus(url, form) {
  if (url.startsWith("/api/v1/rules")) return { groups: [{ rules: [{ name: "Backlog", query: "depth > 100", duration: 240, labels: { severity: "page" }, alerts: [firing] }] }] };
  if (!form.get("query")?.startsWith("depth")) return undefined;
  const [start, end, step] = ["start", "end", "step"].map((name) => Number(form.get(name)));
  if (!step) return { resultType: "vector", result: ["mail", "print"].map((queue) => ({ metric: { queue }, value: [FILLED + 300, "500"] })) };
  const times = Array.from({ length: (end - start) / step + 1 }, (_, index) => start + index * step);
  return { resultType: "matrix", result: [{ metric: { queue: "mail" }, values: times.map((time) => [time, time > FILLED ? "500" : "3"]) }] };
}

before(async () => {
  let attempts = 0;
  chat = await startSource((request, response, body) => {
    requested.push(request.url);
    const data = answerAsPrometheus(request.url, new URLSearchParams(body || request.url.split("?")[1]));
    if (data) return response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify({ status: "success", data }));
    // The first notification fails, and must be sent again.
    if (request.url !== "/hook" || ++attempts === 1) return response.writeHead(503).end();
    messages.push(JSON.parse(body).text);
    response.end("ok");
  });
  server = await startRoom(`[api]\nrequests_per_minute = 1000000\n[alerts]\nfirst_pass = true\n[webhook]\nurl = "${chat.address}/hook"\n[[source]]\nname = "metrics"\nkind = "prometheus"\nnotes = "Queues are named after teams."\nurl = "${chat.address}"\n`, "metrics");
  token = createToken(server.data, "Alerts", { user: "Ada" });
  api = restClient(server.address, token);
});
after(async () => {
  await server?.stop();
  chat?.close();
});

test("status changes and retractions reach the chat in order, as plain text", async () => {
  const { call } = restClient(server.address, token, `/incidents/${server.slug}`);
  for (const text of ["full", "empty"]) await call("/evidence", { stream: "metrics", title: "df", text });
  await call("/findings", { stream: "metrics", text: "The disk is full.", evidence: ["E-1"] });
  await call("/retractions", { claim: "F-1", refuted_by: ["E-2"], reason: "Wrong host, <!channel> & all." });
  await call("/status", { status: "mitigated" });
  await until("three messages", () => messages.length >= 3);
  const news = ["opened as SEV2", 'F-1 was retracted: "The disk is full."\nWrong host, &lt;!channel&gt; &amp; all.', "status changed to mitigated"];
  assert.deepEqual(messages, news.map((text) => `<${server.address}/i/${server.slug}|Under test>: ${text}`));
});

test("a conclusion reaches the chat in its author's words", async () => {
  await api.call(`/incidents/${server.slug}/findings`, { stream: "metrics", text: "The disk is empty.", evidence: ["E-2"], meaning: "cause" });
  await server.ada.send("mark-root-cause", { slug: server.slug, hypothesis: "H-1", conclusion: "A cleanup removed the queue." });
  await until("the conclusion", () => messages.some((text) => text.endsWith(": root cause: A cleanup removed the queue.")));
});

test("a real Alertmanager opens an incident and ends the alert on its timeline", async (context) => {
  const webhook = { url: `${server.address}/api/v1/webhooks/alertmanager`, http_config: { authorization: { credentials: token } } };
  const address = await startAlertmanager(context, server.data, webhook);
  const alert = { labels: { alertname: "Errors", severity: "critical" }, annotations: { summary: "Checkout fails" }, startsAt: "2024-03-01T10:00:00Z" };
  const send = (body) => fetch(`${address}/api/v2/alerts`, { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify([body]) });
  const listIncidents = async () => (await api.call("/incidents")).items.filter(({ title }) => title === "Checkout fails");
  await send(alert);
  const incident = await until("the incident", async () => (await listIncidents())[0]);
  assert.deepEqual([incident.severity, incident.onset], [1, alert.startsAt]);

  const endsAt = "2024-03-01T10:20:00Z";
  await send({ ...alert, endsAt });
  const listEntries = async () => (await api.call(`/incidents/${incident.slug}/timeline`)).items;
  await until("the end of the alert", async () => (await listEntries())[0]?.ended_at);
  assert.deepEqual((await listEntries()).map((entry) => [entry.occurred_at, entry.ended_at]), [[alert.startsAt, endsAt]]);
  assert.deepEqual((await listIncidents()).map(({ status }) => status), ["investigating"]);
});

test("only an alert that begins after the resolution opens another incident", async () => {
  const notify = (status, startsAt = "2024-03-01T10:00:00Z") =>
    api.call("/webhooks/alertmanager", { groupKey: "lag", alerts: [{ status, startsAt, labels: { alertname: "Lag" } }] });
  assert.equal((await notify("resolved")).incident, null);
  const duplicates = await Promise.all([notify("firing"), notify("firing")]);
  assert.deepEqual(duplicates.map(({ incident }) => incident), ["lag", "lag"]);
  assert.equal((await api.call("/incidents/lag/evidence")).items.filter(({ stream }) => stream !== "metrics").length, 1);
  await api.call("/incidents/lag/status", { status: "resolved" });
  assert.equal((await notify("firing")).incident, "lag");
  assert.equal((await notify("firing", new Date().toISOString())).incident, "lag-2");
});

const read = async (path) => (await server.ada.get(path)).text();
const findReport = (slug) => until("the first look", () => messages.find((text) => text.includes(`/i/${slug}|`) && text.includes("first look")));

test("a storm of notifications gets one first look, with the rule from the source", async () => {
  const alerts = [{ ...firing, status: "firing", startsAt: "2024-03-01T10:00:00Z", generatorURL: `${chat.address}/from-the-alert` }];
  await Promise.all([1, 2, 3].map(() => api.call("/webhooks/alertmanager", { groupKey: "backlog", alerts })));
  assert.match(await findReport("backlog-queue-mail"), /Impact began 09:55:00 UTC \(estimated from the chart\)/);
  const { state } = JSON.parse(await read("/i/backlog-queue-mail/state"));
  const charts = Object.values(state.evidence).filter(({ what }) => what.run?.query.ask.language === "promql_range" && !what.run.query.ask.text.includes("ALERTS"));
  assert.deepEqual(charts.map(({ what, recorded }) => [what.run.query.ask.text, recorded.by]), [['depth{queue="mail"}', "inquest"]]);
  assert.deepEqual([state.incident.onset, Object.keys(state.milestones), Object.keys(state.members).length], [FILLED * 1e6, ["detected"], 1]);
  assert.match(await read("/i/backlog-queue-mail"), /href="https:\/\/wiki\.example\/backlog"/);
  assert.ok(!requested.includes("/from-the-alert"));
});

test("without an expression the onset is the alert's start, and a script is no runbook", async () => {
  const alerts = [{ status: "firing", labels: { alertname: "Managed" }, annotations: { runbook_url: "javascript:alert(1)" }, startsAt: "2024-03-01T10:00:00Z" }];
  await api.call("/webhooks/alertmanager", { groupKey: "managed", alerts });
  assert.match(await findReport("managed"), /10:00:00 UTC \(the alert's start\).*No onset was estimated: the alert's expression was not found/s);
  assert.doesNotMatch(await read("/i/managed"), /href="javascript/);
});

test("a person who pastes a firing alert gets the same pass", async () => {
  const generatorURL = `${chat.address}/graph?g0.expr=${encodeURIComponent("depth > 100")}&g0.tab=1`;
  const alert = JSON.stringify([{ labels: firing.labels, annotations: firing.annotations, startsAt: "2024-03-01T10:00:00Z", generatorURL }]);
  const slug = await server.ada.send("start-incident", { title: "Picked", severity: "2", onset: "", description: "", labels: "", "sources[0]": "metrics", private: "false", alert });
  assert.match(await findReport(slug), /Impact began 09:55:00 UTC/);
});

test("a source's notes are on its page and in its agent's instructions", async () => {
  assert.match(await read(`/i/${server.slug}/s/metrics`), /<p class="meta">Queues are named after teams/);
  const agent = restClient(server.address, createToken(server.data, "Agent", { incident: "managed", stream: "metrics" }), "/incidents/managed");
  assert.match(JSON.stringify(await agent.call("/instructions")), /Queues are named after teams/);
});
