// Incidents opened from a real Prometheus that holds little but ALERTS, and no rule.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { serveSamples } from "../browser/prometheus.mjs";
import { startRoom } from "../browser/stub.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { describeSource, toTime } from "../support/alerts.mjs";
import { investigate, loadPastAlerts } from "../support/past-alerts.mjs";

const [DAY, INTERVAL] = [86_400, 15];
const NOW = Math.floor(Date.now() / 1000);
const [BLIP, CUT, DISK, STORM, OUTAGE, RELAPSE, PAGED] = [13, 11, 9, 6, 5, 4, 2].map((days) => NOW - days * DAY - 1234);
/** More than the list keeps apart. */
const STORM_ALERTS = 2000;

function writeSamples() {
  const lines = [];
  function fire(labels, start, evaluations) {
    for (let index = 0; index < evaluations; index++) lines.push(`ALERTS{alertstate="firing",${labels}} 1 ${start + index * INTERVAL}\n`);
  }
  fire('alertname="Blip"', BLIP, 1);
  for (const start of [DISK, DISK + DAY]) fire('alertname="DiskFull",env="prod",node="db-1",severity="critical"', start, 20);
  fire('alertname="WritesFail",env="prod",service="orders",severity="warning"', DISK + 45, 8);
  for (let pod = 0; pod < STORM_ALERTS; pod++) fire(`alertname="TargetDown",cluster="eu",pod="web-${pod}"`, STORM + (pod % 7) * INTERVAL, 4);
  fire('alertname="Crash"', CUT, 4);
  for (let index = -20; index < 4; index++) lines.push(`up{job="shop"} 1 ${CUT + index * INTERVAL}\n`);
  // Both alerts pause for eight minutes, but only around the first do the scrapes pause too.
  for (const [name, start] of [["Interrupted", OUTAGE], ["Relapsed", RELAPSE]]) {
    for (const index of [0, 52]) fire(`alertname="${name}"`, start + index * INTERVAL, 20);
    for (let index = 0; index < 90; index++) {
      if (start === RELAPSE || index < 20 || index >= 48) lines.push(`up{job="shop"} 1 ${start + index * INTERVAL}\n`);
    }
  }
  fire('alertname="QueueFull",queue="mail"', PAGED, 10);
  lines.push(`ALERTS{alertstate="pending",alertname="NeverFired"} 1 ${PAGED}\n`);
  return `${lines.join("")}# EOF\n`;
}

let prometheus, server;
before(async () => {
  prometheus = await serveSamples(writeSamples());
  server = await startRoom(describeSource("metrics", "prometheus", { address: prometheus.url }), "metrics");
});
after(() => Promise.all([server?.stop(), prometheus?.stop()]));

const toSecs = (micros) => micros / 1e6;

test("every alert that fired is listed, also for a single evaluation", async () => {
  const { buttons, rows } = await loadPastAlerts(server.ada);
  assert.deepEqual(buttons.map(({ label }) => label.split(" ")[0]), ["QueueFull", "Relapsed", "Relapsed", "Interrupted", "TargetDown", "DiskFull", "DiskFull", "Crash", "Blip"]);
  assert.match(rows, /1 earlier time.*With WritesFail on service orders/);
  assert.equal(toSecs((await investigate(server.ada, /^Blip/)).alert.at), BLIP);
});

test("an earlier time of an alert opens with its own start, end and shared labels", async () => {
  const { buttons } = await loadPastAlerts(server.ada);
  const earlier = buttons.findLast(({ label }) => label.startsWith("DiskFull"));
  const { state, alert } = await investigate(server.ada, new RegExp(earlier.label));
  assert.deepEqual([alert.at, alert.until].map(toSecs), [DISK, DISK + 20 * INTERVAL]);
  assert.deepEqual([state.incident.labels, state.incident.severity], [{ env: "prod" }, 1]);
});

test("an alert that ends with the scrapes is not called resolved", async () => {
  const { alert } = await investigate(server.ada, /^Crash/);
  assert.deepEqual([toSecs(alert.at), alert.until ?? null], [CUT, null]);
});

test("an alert goes on across an outage of its source", async () => {
  const { alert } = await investigate(server.ada, /^Interrupted/);
  assert.deepEqual([alert.at, alert.until].map(toSecs), [OUTAGE, OUTAGE + 72 * INTERVAL]);
});

test("a storm opens with the exact start, and only the labels that its alerts share", async () => {
  const { state, alert } = await investigate(server.ada, /^TargetDown/);
  assert.equal(toSecs(alert.at), STORM);
  const resolved = STORM + (6 + 4) * INTERVAL;
  assert.ok(Math.abs(toSecs(alert.until) - resolved) <= INTERVAL, toTime(toSecs(alert.until)));
  assert.deepEqual(state.incident.labels, { alertname: "TargetDown", cluster: "eu" });
});

test("clicks at the same time lead to one incident, unless it is hidden from the user", async () => {
  const [first, second] = await Promise.all([server.ada, server.ada].map((client) => investigate(client, /^DiskFull/)));
  assert.deepEqual([second.slug, toSecs(first.alert.at)], [first.slug, DISK + DAY]);
  assert.equal((await investigate(server.ben, /^DiskFull/)).slug, first.slug);
  await server.ada.send("set-visibility", { slug: first.slug, private: "true" });
  assert.notEqual((await investigate(server.ben, /^DiskFull/)).slug, first.slug);
});

test("an alert that Alertmanager has delivered leads to its incident", async () => {
  const alerts = [{ status: "firing", labels: { alertname: "QueueFull", queue: "mail", region: "external" }, startsAt: toTime(PAGED) }];
  const api = restClient(server.address, createToken(server.data, "Alerts", { user: "Ada" }));
  const { incident } = await api.call("/webhooks/alertmanager", { groupKey: "queues", alerts });
  assert.equal((await investigate(server.ben, /^QueueFull/)).slug, incident);
});
