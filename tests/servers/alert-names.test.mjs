// What an incident says about its alert: the subject, an unknown onset, and an outage that is over. A real Prometheus has the series.

import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { until } from "../browser/desk.mjs";
import { serveSamples } from "../browser/prometheus.mjs";
import { sample } from "../browser/stub.mjs";
import { buildGroup, describeSource, startAlertServer, toTime } from "../support/alerts.mjs";
import { loadRoom, readNow, readParts } from "../support/room.mjs";

/** Every fault begins at 08:00. */
const ONSET = Date.parse("2026-04-07T08:00:00Z") / 1000;
const TIMES = Array.from({ length: 600 }, (_, index) => -4 * 3600 + index * 30);
const write = (series, value) => TIMES.filter((secs) => value(secs) !== null).map((secs) => `${series} ${value(secs)} ${ONSET + secs}\n`).join("");
const condition = (node) => `kube_node_status_condition{job="kube-state-metrics",instance="10.9.0.4:8080",node="${node}",condition="Ready",status="true"}`;

const cleanups = [];
let site;
before(async () => {
  const prometheus = await serveSamples([
    write(condition("quay-a"), () => 1),
    write(condition("quay-b"), (secs) => Number(secs < 0)),
    write('node_filesystem_avail_bytes{job="node",instance="quay-c",mountpoint="/"}', (secs) => 80e9 - 9e6 * Math.max(secs, 0)),
    // The queue is full until 08:25.
    write('depth{queue="mail"}', (secs) => (secs > 0 && secs <= 1500 ? 500 : 3)),
    write('up{job="stamper",instance="a:80"}', (secs) => (secs < -300 ? 1 : null)),
    write('up{job="franker",instance="b:80"}', (secs) => Number(secs < 0)),
    write('up{job="franker",instance="c:80"}', () => 1),
    write("round_start_time_seconds", () => ONSET - 4 * 3600),
    // The fault moves to another pod at 08:08.
    write('backlog{pod="spool-0"}', (secs) => (secs > 0 && secs < 480 ? 200 : 3)),
    write('backlog{pod="spool-1"}', (secs) => (secs < 480 ? 2 : 700)),
    // An earlier episode lasts until 07:45.
    write("commit_wait", (secs) => (secs > 0 ? 5000 : secs > -900 ? 300 : 5100)),
    // This series exists only from 08:02.
    write("refused_labels", (secs) => (secs < 120 ? null : Math.min(secs / 30 - 3, 4))),
    "# EOF\n",
  ].join(""));
  cleanups.push(() => prometheus.stop());
  site = await startAlertServer({ after: (cleanup) => cleanups.push(cleanup) }, describeSource("metrics", "prometheus", { address: prometheus.url }));
});
after(async () => {
  for (const cleanup of cleanups.toReversed()) await cleanup();
});

const read = async (path) => (await site.ada.get(path)).text();
const loadScreen = (slug) => loadRoom(site.ada, slug);
const loadSample = async (name) => JSON.parse(await sample(`alerts/${name}.json`));

async function open(group) {
  const slug = await site.notify(group);
  const view = await site.waitForEnd(slug);
  return { slug, view, incident: (await site.loadState(slug)).incident, briefing: await site.api.call(`/incidents/${slug}/briefing`) };
}

/** In the form that Grafana's manual gives for its webhook contact point. */
function buildGrafanaGroup(name, annotations) {
  const alert = {
    status: "firing",
    labels: { alertname: name, grafana_folder: "Mail", queue: "mail" },
    annotations,
    startsAt: "2026-04-07T10:05:00.157076+02:00",
    endsAt: "0001-01-01T00:00:00Z",
    generatorURL: "https://grafana.example/alerting/grafana/a1b2/view",
    fingerprint: "5b0c7e1d2a3f4968",
    silenceURL: "https://grafana.example/alerting/silence/new",
    dashboardURL: "",
    panelURL: "",
    values: { B: 500, C: 1 },
  };
  const common = { groupLabels: {}, commonLabels: alert.labels, commonAnnotations: annotations, externalURL: "https://grafana.example/" };
  return { receiver: "Inquest", status: "firing", orgId: 1, alerts: [alert], ...common, version: "1", groupKey: name, truncatedAlerts: 0, title: `[FIRING:1] ${name}`, state: "alerting", message: "**Firing**" };
}

describe("an incident from a notification", () => {
  test("the most severe firing alert gives the title, the onset and the first look", async () => {
    const group = await loadSample("alert-mixed-group");
    group.alerts.unshift({ status: "firing", labels: { alertname: "Slow", severity: "warning" }, startsAt: "2026-04-06T00:00:00Z" });
    const { incident, briefing } = await open(group);
    assert.deepEqual([incident.title, incident.onset / 1e6, briefing.alert.name], ["No tickets are sold (namespace harbour) and 1 other alert", ONSET + 300, "DeskDown"]);
  });

  test("the title and the chart name the node, and Alertmanager opened the incident", async () => {
    const { slug, incident, briefing } = await open(await loadSample("alert-without-subject"));
    assert.deepEqual([incident.title, briefing.alert.measures], ["A node has left the cluster (node quay-b)", "kube_node_status_condition (node quay-b)"]);
    const timeline = await read(`/i/${slug}/timeline`);
    assert.ok(timeline.includes("Alertmanager opened the incident") && !timeline.includes("Ada opened"));
  });

  test("a forecast keeps its function and its unit", async () => {
    const { alert } = (await open(await loadSample("alert-forecast"))).briefing;
    assert.match(alert.measures, /^node_filesystem_avail_bytes, predict_linear \(mount point \/, instance quay-c\b/);
    assert.match(alert.worst, /^-\d+ GB, down from 80 GB$/);
  });

  for (const [name, expression, labels, measures, worst] of [
    ["Gone", 'absent(up{job="stamper"})', { job: "stamper" }, "up, absent (job stamper)", /^1, up from 0$/],
    ["ShareDown", '100 * count(up{job="franker"} == 0) / count(up{job="franker"}) > 20', {}, "Calculated from up (job=franker, == 0)", /^50%/],
    ["RunsTooLong", "time() - round_start_time_seconds > 14400", {}, "Calculated from round_start_time_seconds", /^4\.\d+ h$/],
    ["Appears", "refused_labels > 0", {}, "refused_labels", /^4$/],
    ["AppearsLow", "refused_labels > 3", {}, "refused_labels", /^4$/],
    ["Moves", "backlog > 100", { pod: "spool-0" }, "backlog (pod spool-*)", /^700, up from 3$/],
  ]) {
    test(`the caption and the worst value of ${expression}`, async () => {
      const { alert } = (await open(buildGroup(name, { expression, labels, started: ONSET + 300 }))).briefing;
      assert.match(alert.worst, worst);
      assert.equal(alert.measures, measures);
    });
  }

  test("the onset does not lie in an earlier episode", async () => {
    const { view } = await open(buildGroup("SlowAgain", { expression: "commit_wait > 4000", started: ONSET + 300 }));
    assert.match(view.onset, /^Impact began 08:00:\d\d UTC \(estimated from the chart\)$/);
  });

  test("an annotation gives Grafana's alert a chart, and its dump of values is no status", async () => {
    const description = "Mail waits.\n  VALUE = 500\n  LABELS = map[queue:mail]";
    const { incident, view } = await open(buildGrafanaGroup("Charted", { summary: "500 messages wait", description, expression: "depth > 100" }));
    assert.deepEqual([incident.title, incident.description], ["Charted (queue mail)", "Mail waits."]);
    assert.match(view.onset, /^Impact began 08:00:\d\d UTC \(estimated from the chart\)$/);
    assert.doesNotMatch(view.headline, /may hold the fault/);
  });

  test("without an expression, the leads say that their baseline may hold the fault", async () => {
    const { slug, briefing } = await open(buildGrafanaGroup("Uncharted", {}));
    for (const text of [(await loadScreen(slug)).leads, briefing.leads.summary, await site.chat.waitForReport(slug)]) {
      assert.match(text, /The onset is unknown, so the baseline may hold the fault\./);
    }
  });
});

test("a past alert shows its outage and its end", async () => {
  const generatorURL = `/graph?g0.expr=${encodeURIComponent("depth > 100")}`;
  const past = { status: "resolved", labels: { alertname: "Backlog", queue: "mail" }, startsAt: toTime(ONSET + 300), endsAt: toTime(ONSET + 1560), generatorURL };
  const fields = { title: "Last week", severity: "2", onset: "", description: "", labels: "", "sources[0]": "metrics", private: "false" };
  const slug = await site.ada.send("start-incident", { ...fields, alert: JSON.stringify([past]) });
  await site.waitForEnd(slug);
  const call = (path) => site.api.call(`/incidents/${slug}${path}`);
  assert.deepEqual((await call("/timeline")).items.map((entry) => [entry.occurred_at, entry.ended_at]), [["2026-04-07T08:05:00Z", "2026-04-07T08:26:00Z"]]);

  const hasEnd = (found) => /ended about 08:25:\d\d Edit/.test(readParts(found.axis, "axis-onset"));
  const screen = await until("the end of the impact", () => loadScreen(slug).then((found) => hasEnd(found) && found));
  assert.match(readNow(screen), /Cleared at 7 Apr 08:26:\d\d/);
  assert.doesNotMatch(readNow(screen), /Firing|No current value/);
  const { alert } = await call("/briefing");
  assert.ok(alert.worst === "500, up from 3" && alert.worst_until >= "2026-04-07T08:35:00Z" && !alert.now, JSON.stringify(alert));
});
