// Typical faults of a stock estate give their right leads from a real Prometheus, and each figure is what its query returns.
// The scripts in samples/estate make the series. The expected values follow from the numbers in them.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import { text as readText } from "node:stream/consumers";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { serveSamples } from "../browser/prometheus.mjs";
import { METRICS, describeMetrics, scanStreams } from "../browser/recordings.mjs";
import { startRoom } from "../browser/stub.mjs";
import { checkFigures } from "../support/figures.mjs";

const WINDOWS = { from: "2026-12-29T01:00:00Z", to: "2026-12-29T01:10:00Z", healthy_from: "2026-12-29T00:48:00Z", healthy_to: "2026-12-29T00:58:00Z" };
/** The scripts add up to 3% of noise to each series. */
const TOLERANCE = 0.07;
const STANDS_OUT = 1.584;
const LIMITED = "limited";
const MAX_METRICS_PER_QUERY = 2;

const full = (after, text) => ({ kind: "saturation", after, text });
const failing = (after, text) => ({ kind: "errors", after, text });
const slow = (after) => ({ kind: "latency", after });
const down = (text) => ({ kind: "down", text });

/** By `cluster` or by filter: all services that stand out, each with a signal that it must have. */
const LEADS = {
  "disk-full": { "node worker-1": full(1, /\/data is 100% full/) },
  "disk-full-victim": { "node worker-1": full(1), orders: failing(0.2) },
  "node-memory": { "node worker-1": full(1 - 0.1 / 16) },
  "node-cpu": { "node worker-1": full(1, /busy 100% of the time/) },
  "disk-busy": { "node worker-1": full(0.97, /sdb/) },
  conntrack: { "node worker-1": full(1) },
  "pvc-full": { "volume data-db-0": full(1) },
  throttled: { orders: full(0.96) },
  pending: { orders: full(3, /cannot be scheduled/) },
  runner: {},
  "no-id": { orders: { kind: "cpu", after: 1 } },
  "no-id-control": { orders: { kind: "cpu", after: 1 } },
  "ksm-exported": { orders: { kind: "restarts" } },
  "ksm-exported-control": { orders: { kind: "restarts" } },
  small: { orders: full(0.98, /of the limit/), mail: down() },
  large: { orders: full(0.98, /of the limit/), mail: down() },
  "pg-server": { postgres: full(0.99) },
  "pg-server-control": { postgres: full(0.99) },
  "pg-many": { postgres: full(1) },
  blackbox: { "shop.example": down(/^shop.example began to fail its probe/) },
  "mysql-connections": { mysql: full(1) },
  "mysql-replica": { mysql: down(/stopped applying/) },
  rabbitmq: { rabbitmq: full(1, /Memory alarms/) },
  elasticsearch: { elasticsearch: full(1, /status red/) },
  coredns: { coredns: failing(0.3) },
  apiserver: { kubernetes: slow(0.8) },
  celery: { celery: failing(4, /^celery_task_failed_total/) },
  nginx: { nginx: { kind: "gauge", after: 1024 } },
  rails: { rails: full(1, /Threads in use/) },
  dotnet: { cart: failing(0.4) },
  cloudwatch: { yace: { kind: "gauge", after: 900 } },
  "no-suffix-errors": { checkout: failing(0.4) },
  "no-suffix-latency": { checkout: slow(240) },
  "no-suffix-jvm": { orders: full(0.98) },
  "no-suffix-control-errors": { checkout: failing(0.4) },
  "no-suffix-control-latency": { checkout: slow(240) },
  "no-suffix-control-jvm": { orders: full(0.98) },
  "slow-scrape": { orders: failing(0.5) },
  "slow-scrape-60": { orders: failing(0.5) },
  replicas: { orders: failing(0.5) },
  rules: { orders: { kind: "cpu", after: 1 } },
  "rules-rate": { orders: failing(0.2) },
  "rules-sloth": { orders: failing(0.2) },
  otlp: { orders: failing(0.4) },
  "istio-dc": { search: failing(0.16) },
  application: { orders: failing(1) },
  "application-control": { orders: failing(1) },
  "traefik-grpc": { traefik: failing(0.5), stock: failing(0.5) },
  "traefik-grpc-control": { traefik: failing(0.5), stock: failing(0.5) },
  websocket: { "ingress-nginx-controller": slow(0.9), web: slow(0.9) },
  "websocket-control": { "ingress-nginx-controller": slow(0.9), web: slow(0.9) },
  "websocket-healthy": {},
  "no-word": { router: failing(0.8) },
  "only-failures": { shed: failing(10, /^shed_request_aborts_total/) },
  spool: { mail: full(1, /mail_spool_free_bytes/) },
  idle: {},
  flask: { web: failing(1 / 3) },
  dead: { redis: down(/^redis became/), postgres: down(/^postgres became/), mysql: down(/^mysql became/), orders: down(/healthz began to fail its probe/) },
  'job="office"': { office: full(1, /D: is 100% full/) },
  'job="names"': { names: failing(25 / 60) },
  'job="gate"': { gate: failing(0.8, /gate_logins_total/) },
  'job="desk"': { desk: failing(0.2, /^desk_panics_total/) },
  'job="kube-state-metrics",cluster=""': { "node quay-b": down() },
  'job="node"': {},
};

let prometheus;
let limited;
let inquest;

function generate(name) {
  const script = fileURLToPath(new URL(`../samples/estate/${name}.py`, import.meta.url));
  return execFileSync("python3", [script], { encoding: "utf8", maxBuffer: Infinity }).replace("# EOF\n", "");
}

/** Passes requests on to Prometheus, but refuses those for many metrics as VictoriaMetrics does those for many series. */
async function startLimitedSource() {
  const server = createServer(async (request, response) => {
    const body = await readText(request);
    const query = new URLSearchParams(body || request.url.split("?")[1]).get("query") ?? "";
    const names = query.match(/__name__=~"([^"]*)"/)?.[1].split("|") ?? [];
    if (names.length > MAX_METRICS_PER_QUERY) {
      const refusal = { status: "error", errorType: "422", error: "the number of matching timeseries exceeds 150" };
      return response.writeHead(422).end(JSON.stringify(refusal));
    }
    const headers = { "content-type": "application/x-www-form-urlencoded" };
    const reply = await fetch(prometheus.url + request.url, { method: request.method, headers, body: body || undefined });
    response.writeHead(reply.status).end(await reply.text());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return server;
}

before(async () => {
  prometheus = await serveSamples(`${["jobs", "exporters", "clusters"].map(generate).join("")}# EOF\n`);
  limited = await startLimitedSource();
  const second = `[[source]]\nname = "${LIMITED}"\nkind = "prometheus"\nurl = "http://127.0.0.1:${limited.address().port}"\n`;
  inquest = await startRoom(`[api]\nrequests_per_minute = 1000000\n${describeMetrics(prometheus)}${second}`, METRICS);
});

after(async () => {
  await inquest?.stop();
  limited?.close();
  limited?.closeAllConnections();
  await prometheus?.stop();
});

/** Scans one case and checks its figures. Returns the rows and the single series. */
async function scan(name, { source = METRICS, windows = WINDOWS } = {}) {
  const scanned = await scanStreams(inquest, [source], { ...windows, matchers: name.includes("=") ? name : `cluster="${name}"` });
  await checkFigures(prometheus, inquest, scanned);
  return { rows: scanned.page.services.services, series: scanned.page.view.metrics };
}

const listSignals = (row) => [...row.signals, ...row.overall.filter(Boolean)];
const listLeads = (rows) => rows.filter(({ state }) => state === "stands_out");

function assertLeads(rows, expected) {
  const leads = listLeads(rows);
  const shown = leads.map((row) => `${row.name}: ${listSignals(row).map(({ kind, text }) => `${text} [${kind}]`).join("; ")}`).join("\n");
  assert.deepEqual(leads.map(({ name }) => name).sort(), Object.keys(expected).sort(), shown || "no lead");
  for (const row of leads) {
    const { kind, after: value, text = /./ } = expected[row.name];
    const isNear = (figure) => value === undefined || Math.abs(figure - value) <= TOLERANCE * value;
    const fits = (signal) => signal.kind === kind && signal.shift.score >= STANDS_OUT && isNear(signal.shift.after) && text.test(signal.text);
    assert.ok(listSignals(row).some(fits), shown);
  }
}

for (const [name, expected] of Object.entries(LEADS)) {
  test(`${name} leads to ${Object.keys(expected).join(" and ") || "nothing"}`, async () => assertLeads((await scan(name)).rows, expected));
}

test("a source that refuses large queries gives the same lead", async () => {
  assertLeads((await scan("rabbitmq", { source: LIMITED })).rows, LEADS.rabbitmq);
});

test("the monitoring stack gives no lead and no single series", async () => {
  const { rows, series } = await scan("monitoring");
  assert.deepEqual([...listLeads(rows), ...series], []);
});

test("a counter without a type that last moved before the window is not shown", async () => {
  const windows = { ...WINDOWS, healthy_from: "2026-12-29T00:31:00Z", healthy_to: "2026-12-29T00:41:00Z" };
  const { rows, series } = await scan("leftover", { windows });
  assert.deepEqual([...listLeads(rows), ...series], []);
});

test("versions that run as separate Deployments are one service", async () => {
  const { rows } = await scan("canary");
  assert.deepEqual(listLeads(rows).map(({ name }) => name), ["cart"]);
  assert.deepEqual(rows[0].events.filter(({ kind }) => kind === "deploy").map(({ after: version }) => version), ["v2"]);
});

test("the labels of a mesh stay out of a sentence", async () => {
  const { rows } = await scan("mesh-calls");
  assert.equal(rows.find(({ name }) => name === "checkout").sentences[0].text, "Calls to cart take 120 ms, up from 8 ms");
});

test("a baseline that ends just after the first samples is refused, and not called unchanged", async () => {
  const windows = { ...WINDOWS, healthy_from: "2026-12-29T00:20:30Z", healthy_to: "2026-12-29T00:30:30Z" };
  const { page } = await scanStreams(inquest, [METRICS], { ...windows, matchers: 'cluster="replicas"' });
  assert.match(JSON.stringify(page.view.scans[0].status), /the baseline has too few samples/);
});

test("a service with hardly any baseline shows failures that began late in the window", async () => {
  assertLeads((await scan("young")).rows, { orders: failing(0.5) });
});

test("a backend of HAProxy is a route, unless it is named after a service", async () => {
  const { rows } = await scan("backends");
  assert.ok(!rows.some(({ name }) => name === "quotes"));
  const texts = rows.flatMap(listSignals).map(({ text }) => text).join("\n");
  assert.match(texts, /of requests \(quotes\) fail/);
  assert.match(texts, /of calls to stock fail/);
});

for (const [name, figures] of Object.entries({ brokers: [3, 1], "haproxy-servers": [10, 1] })) {
  test(`the fall of ${name} is among the single series`, async () => {
    const { series } = await scan(name);
    assert.deepEqual(series.map(({ shift }) => [shift.before, shift.after]), [figures]);
  });
}
