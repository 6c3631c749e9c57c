// The onset and the leads of a first look, on a real Prometheus. Every fault begins at `FAULT`.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { FAULT, buildGroup, describeSource, isScan, startAlertServer, startWatchedSource } from "../support/alerts.mjs";
import { until } from "../browser/desk.mjs";
import { confirmRedaction, startSolo } from "../support/forms.mjs";
import { inquest, runSql, scratchFolder } from "../support/operator.mjs";
import { loadRoom } from "../support/room.mjs";
import { serveSamples } from "../browser/prometheus.mjs";
import { RECORDINGS, describeMetrics, listIncidents, openFromAlert, serveMetrics } from "../browser/recordings.mjs";

const STEP = 30;
const TIMES = Array.from({ length: 600 }, (_, index) => FAULT - 3 * 3600 + index * STEP);
const DURATION = "http_server_request_duration_seconds";
const latency = (range) => `rate(${DURATION}_sum[${range}]) / rate(${DURATION}_count[${range}])`;
const SLOW = `${latency("2m")} > 0.5`;

const write = (series, value) => TIMES.map((time) => `${series} ${value(time - FAULT, (time - TIMES[0]) / STEP)} ${time}\n`).join("");

function writeSamples() {
  const orders = '{job="orders",instance="orders:80",service="orders-metrics",http_response_status_code="200"}';
  const edge = '{job="edge",instance="edge:80"}';
  return [
    // 50 requests a second, which take 50 ms and then 900 ms.
    write(`${DURATION}_count${orders}`, (_, index) => 1500 * index),
    write(`${DURATION}_sum${orders}`, (secs, index) => 75 * index + 42.5 * Math.max(secs, 0)),
    write(`breaker_cx_open${edge}`, () => 0),
    write(`breaker_rq_open${edge}`, (secs) => Number(secs > 0)),
    write(`queue_depth${edge}`, (secs) => (secs > 1500 ? 90_000 : secs > 0 ? 200 : 3)),
    write('up{job="orders",instance="orders:80"}', () => 1),
    "# EOF\n",
  ].join("");
}

let prometheus;
before(async () => {
  prometheus = await serveSamples(writeSamples());
});
after(() => prometheus?.stop());

const forward = ({ path, form }) => fetch(`${prometheus.url}${path}?${form}`);

async function start(context, rules = [], env = {}) {
  const metrics = await startWatchedSource(context, (request) => (request.path === "/api/v1/rules" ? { groups: [{ rules }] } : forward(request)));
  return { metrics, server: await startAlertServer(context, describeSource("metrics", "prometheus", metrics), env) };
}

const minutes = (count) => FAULT + 60 * count;
const orders = { job: "orders", severity: "critical" };
/** `hold` is the rule's `for` in minutes, if the source lists the rule. */
const CASES = {
  "a wait of 30 minutes": { expression: SLOW, labels: orders, started: minutes(31) },
  "a wait that the first chart does not cover": { expression: SLOW, labels: orders, started: minutes(91) },
  "a long wait that the rule states": { expression: SLOW, labels: orders, started: minutes(91), hold: 90, charts: 1 },
  "a label that the rule overwrites": { expression: SLOW, labels: { ...orders, service: "orders" }, started: minutes(16) },
  "a relative generator URL": { expression: SLOW, labels: orders, started: minutes(16), base: "" },
  "the second branch of a rule": { expression: "breaker_cx_open == 1 or breaker_rq_open == 1", labels: { job: "edge" }, started: minutes(6) },
  "a range that must fill first": { expression: "min_over_time(breaker_rq_open[20m]) == 1", labels: { job: "edge" }, started: minutes(22) },
  "a long average": { expression: `${latency("1h")} > 0.5`, labels: orders, started: minutes(33), tolerance: 120 },
  "a larger step while the rule waits": { expression: "queue_depth > 100", labels: { job: "edge" }, started: minutes(31), hold: 30 },
};

test("the onset and the baseline precede the alert's wait and ranges", async (context) => {
  const stated = Object.entries(CASES).filter(([, { hold }]) => hold);
  const { server } = await start(context, stated.map(([name, { expression, hold }]) => ({ name, query: expression, duration: 60 * hold })));
  for (const [name, { charts, tolerance = 60, ...alert }] of Object.entries(CASES)) {
    await context.test(name, async () => {
      const slug = await server.notify(buildGroup(name, alert));
      const { onset, headline, skipped } = await server.waitForEnd(slug);
      const offset = (await server.loadState(slug)).incident.onset / 1e6 - FAULT;
      assert.ok(Math.abs(offset) <= tolerance && onset.includes("estimated from the chart"), `${onset} ${skipped}`);
      const [{ baseline }] = (await server.api.call(`/incidents/${slug}/analyses/changes`)).scans;
      assert.ok(Date.parse(baseline.to) / 1000 < FAULT, baseline.to);
      assert.match(headline, /orders/);
      if (charts) assert.equal((await server.listRuns(slug)).filter(({ query }) => query.ask.language === "promql_range" && !/ALERTS|^max/.test(query.ask.text)).length, charts);
    });
  }
});

test("without a change in the chart, the onset is when the rule's condition began", async (context) => {
  const expression = "vector(1) > 0";
  const { server } = await start(context, [{ name: "Flat", query: expression, duration: 1800 }]);
  const slug = await server.notify(buildGroup("Flat", { expression, started: minutes(30) }));
  const { onset, headline } = await server.waitForEnd(slug);
  assert.deepEqual([onset, /orders/.test(headline)], ["Impact began 09:55:00 UTC (when the alert's condition began)", true]);
});

async function startOnSamples(context, series) {
  const own = await serveSamples(`${series.join("")}# EOF\n`);
  context.after(() => own.stop());
  return startAlertServer(context, describeSource("metrics", "prometheus", { address: own.url }));
}

test("the onset is not later than the errors that a lead shows", async (context) => {
  // Half of the requests fail from a minute before the queue fills.
  const requests = (code) => `${DURATION}_count{job="orders",instance="orders:80",http_response_status_code="${code}"}`;
  const server = await startOnSamples(context, [
    write(requests(200), (_, index) => 1500 * index),
    write(requests(500), (secs) => 50 * Math.max(secs + 60, 0)),
    write('queue_depth{job="edge"}', (secs) => (secs > 0 ? 200 : 3)),
  ]);
  const slug = await server.notify(buildGroup("Backlog", { expression: "queue_depth > 100", labels: { job: "edge" } }));
  const { onset } = await server.waitForEnd(slug);
  const offset = (await server.loadState(slug)).incident.onset / 1e6 - FAULT;
  assert.ok(offset >= -60 && offset <= 0 && onset.includes("from the first errors"), onset);
});

for (const recording of RECORDINGS) {
  test(`the baseline of the second incident of ${recording} avoids the first`, async (context) => {
    const metrics = await serveMetrics(recording);
    context.after(() => metrics.stop());
    const [first, second] = await listIncidents(recording);
    const server = await openFromAlert(second, describeMetrics(metrics));
    context.after(() => server.stop());
    const [{ baseline }] = (await server.rest.call("/analyses/changes")).scans;
    assert.ok(baseline.to <= first.onset || baseline.from >= first.end, JSON.stringify(baseline));
  });
}

test("if nothing stands out, only What changed lists the nearest services, as within noise", async (context) => {
  // From 50 to 90 ms, which is less than the factor of three that stands out.
  const labels = '{job="orders",instance="orders:80",http_response_status_code="200"}';
  const server = await startOnSamples(context, [
    write(`${DURATION}_count${labels}`, (_, index) => 1500 * index),
    write(`${DURATION}_sum${labels}`, (secs, index) => 75 * index + 2 * Math.max(secs, 0)),
  ]);
  const slug = await server.notify(buildGroup("Slower", { expression: `${latency("2m")} > 0.08` }));
  const { headline, leads } = await server.waitForEnd(slug);
  assert.deepEqual([headline, leads], ["Nothing stands out from the baseline.", []]);
  const screen = await loadRoom(server.ada, slug);
  assert.doesNotMatch(screen.leads, /orders/);
  assert.match(await (await server.ada.get(`/i/${slug}/changes`)).text(), /orders.*within noise/s);
});

async function runPass(context) {
  const { server } = await start(context);
  const slug = await server.notify(buildGroup("Slow", { expression: SLOW, labels: orders, started: minutes(5) }));
  const alert = await server.waitForEnd(slug);
  assert.match(alert.leads[0], /^orders-metrics: .*900\sms.*50\sms/);
  return { server, slug, alert, scan: (await server.listRuns(slug)).findLast(isScan).id };
}

test("the overview shows the leads without reading any response", async (context) => {
  const { server, slug, alert } = await runPass(context);
  assert.match(await server.chat.waitForReport(slug), /first look, with leads to check\n.*Metrics that moved:\n• .*orders-metrics.*900\sms.*Leads to check, not causes\.\nAs of /s);
  runSql(server.data, "delete from small_blobs");
  await rm(join(server.data, "bodies"), { recursive: true });
  await server.restart("SIGKILL");
  assert.deepEqual(await server.loadAlert(slug), alert);
});

test("a dismissed lead leaves the overview", async (context) => {
  const { server, slug } = await runPass(context);
  const { view: { services } } = (await server.loadState(slug)).alerts.leads;
  for (const { key } of services) await server.ada.send("dismiss-lead", { slug, key });
  const { headline, leads, order } = await server.loadAlert(slug);
  assert.deepEqual([headline, leads, order], ["The services that stand out are dismissed.", [], []]);
});

test("a dismissed answer leaves the overview and the briefing", async (context) => {
  const { server, slug } = await runPass(context);
  const loadScreen = async () => (await loadRoom(server.ada, slug)).leads;
  const loadOrder = async () => (await server.api.call(`/incidents/${slug}/briefing`)).leads.order;
  assert.match(await loadScreen(), /Metrics that moved/);
  assert.equal((await loadOrder()).moved[0].service, "orders-metrics");
  const { view: { order } } = (await server.loadState(slug)).alerts.leads;
  for (const { key } of order.moved) await server.ada.send("dismiss-lead", { slug, key });
  assert.doesNotMatch(await loadScreen(), /Metrics that moved/);
  assert.equal((await loadOrder())?.moved, undefined);
});

test("a later scan outdates the leads", async (context) => {
  const { server, slug } = await runPass(context);
  await startSolo(server.ada, slug);
  await server.ada.send("own-stream", { slug, stream: "metrics", owner: (await server.loadState(slug)).incident.coordinator });
  await server.api.call(`/incidents/${slug}/analyses/queries`, { analysis: "changes", stream: "metrics" });
  const { headline, leads } = await server.loadAlert(slug);
  assert.deepEqual([headline, leads], ["The scans have changed since the first look.", []]);
});

test("redacting a scan erases the leads that came from it", async (context) => {
  const { server, slug, alert, scan } = await runPass(context);
  await confirmRedaction(server.ada.send, { slug, evidence: scan, why: "Confidential." });
  const { leads, order } = await server.loadAlert(slug);
  assert.deepEqual([leads, order], [[], []]);
  const state = JSON.stringify(await server.loadState(slug));
  assert.ok(!state.includes(alert.leads[0]));
  assert.doesNotMatch(state, /900\sms/);
  assert.equal(inquest(["verify", slug, "--data", server.data]).status, 0);
});

test("a scan that a full disk has cost is named", async (context) => {
  const folder = await scratchFolder(context);
  const [library, flag] = [join(folder, "full-disk.so"), join(folder, "full")];
  execFileSync("cc", ["-shared", "-fPIC", "-o", library, fileURLToPath(new URL("full-disk.c", import.meta.url))]);
  const { metrics, server } = await start(context, [], { LD_PRELOAD: library, DISK_FULL_FLAG: flag });
  metrics.answer = async (request) => {
    if (request.path === "/api/v1/metadata") await writeFile(flag, "");
    return forward(request);
  };
  const slug = await server.notify(buildGroup("Slow", { expression: SLOW, labels: orders, started: minutes(5) }));
  await until("the result that waits for space", async () => /unsaved\W+true/.test(await (await server.ada.get(`/i/${slug}/s/metrics`)).text()));
  await rm(flag);
  assert.match((await server.waitForEnd(slug)).skipped.join(" "), /^metrics was not scanned: the scan could not be stored \(E-\d\)\.$/);
});

test("a pass of version 0.3.0 still shows its leads", async (context) => {
  const { server } = await start(context);
  const bundle = join(await scratchFolder(context), "bundle.json");
  await writeFile(bundle, execFileSync("xz", ["-dc", fileURLToPath(new URL("../released/0.3.0/bundle.json.xz", import.meta.url))], { maxBuffer: Infinity }));
  assert.equal(inquest(["import", bundle, "--data", server.data]).status, 0);
  const { hypotheses } = await server.loadState("seat-maps-fail");
  const at = Object.values(hypotheses)[0].noted.at - 1;
  const { leads, is_running } = await (await server.ada.get(`/rpc/overview-alert?slug=seat-maps-fail&at=${at}`)).json();
  assert.deepEqual([leads.length > 0, is_running], [true, false]);
});
