// Incidents from a real Alertmanager, and notifications to a chat webhook.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { after, before, test } from "node:test";
import { createToken, restClient } from "./agents.mjs";
import { until } from "./desk.mjs";
import { startRoom, startSource } from "./stub.mjs";

let room, chat, token, api;
const messages = [];

before(async () => {
  let attempts = 0;
  chat = await startSource((request, response, body) => {
    // The first notification fails, and must be sent again.
    if (request.url !== "/hook" || ++attempts === 1) return response.writeHead(503).end();
    messages.push(JSON.parse(body).text);
    response.end("ok");
  });
  room = await startRoom(`[api]\nrequests_per_minute = 1000000\n[webhook]\nurl = "${chat.address}/hook"\n[[source]]\nname = "metrics"\nkind = "prometheus"\nurl = "${chat.address}"\n`, "metrics");
  token = createToken(room.data, "Alerts", { user: "Ada" });
  api = restClient(room.address, token);
});
after(async () => {
  await room?.stop();
  chat?.close();
});

async function startAlertmanager(context) {
  const webhook = { url: `${room.address}/api/v1/webhooks/alertmanager`, http_config: { authorization: { credentials: token } } };
  const route = { receiver: "inquest", group_by: ["alertname"], group_wait: "0s", group_interval: "1s" };
  await writeFile(join(room.data, "alertmanager.yml"), JSON.stringify({ route, receivers: [{ name: "inquest", webhook_configs: [webhook] }] }));
  const flags = ["--config.file=alertmanager.yml", "--storage.path=alerts", "--web.listen-address=127.0.0.1:0", "--cluster.listen-address="];
  const server = spawn("prometheus-alertmanager", flags, { cwd: room.data, stdio: ["ignore", "ignore", "pipe"] });
  const ended = once(server, "exit");
  context.after(() => server.kill() && ended);
  for await (const line of createInterface({ input: server.stderr })) {
    const address = line.match(/address=(127\.0\.0\.1:[1-9]\d*)/);
    if (address) return `http://${address[1]}`;
  }
  throw new Error("Alertmanager exited before it listened");
}

test("status changes and retractions reach the chat in order, as plain text", async () => {
  const { call } = restClient(room.address, token, `/incidents/${room.slug}`);
  for (const text of ["full", "empty"]) await call("/evidence", { stream: "metrics", title: "df", text });
  await call("/findings", { stream: "metrics", text: "The disk is full.", evidence: ["E-1"] });
  await call("/retractions", { claim: "F-1", refuted_by: ["E-2"], reason: "Wrong host, <!channel> & all." });
  await call("/status", { status: "mitigated" });
  await until("three messages", () => messages.length >= 3);
  const news = ["opened as SEV2", 'F-1 was retracted: "The disk is full."\nWrong host, &lt;!channel&gt; &amp; all.', "status changed to mitigated"];
  assert.deepEqual(messages, news.map((text) => `<${room.address}/i/${room.slug}|Under test>: ${text}`));
});

test("a real Alertmanager opens an incident and ends the alert on its timeline", async (context) => {
  const address = await startAlertmanager(context);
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
  assert.equal((await api.call("/incidents/lag/evidence")).items.length, 1);
  await api.call("/incidents/lag/status", { status: "resolved" });
  assert.equal((await notify("firing")).incident, "lag");
  assert.equal((await notify("firing", new Date().toISOString())).incident, "lag-2");
});
