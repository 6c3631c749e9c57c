// Runs both examples of every built-in trap on real servers, over data with known true values.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { startRoom } from "../browser/stub.mjs";
import { serveSamples } from "../browser/prometheus.mjs";

const END = Date.parse("2026-09-10T14:00:00Z") / 1000;
const INDEX = `traps-${process.pid}`;
const IDLE = "kafka_server_kafkarequesthandlerpool_requesthandleravgidle";
const REQUESTS = "kafka_network_requestmetrics";
const iso = (seconds) => new Date(seconds * 1000).toISOString();
const counter = (perSecond) => (minute) => 60 * perSecond * (minute + 1000);

// A constant, or the value in each of 120 minutes.
const SERIES = {
  'up{job="api",instance="api-1"}': 1,
  'up{job="api",instance="api-2"}': (minute) => (minute < 90 ? 1 : undefined),
  'up{job="db",instance="db-1"}': 0,
  'http_requests_total{job="api",code="200"}': counter(10),
  // Restarts after 90 minutes.
  'http_requests_total{job="api",code="500"}': (minute) => (minute <= 90 ? counter(1)(minute) : 60 * (minute - 90)),
  "job:http_requests:rate5m": 11,
  'rpc_duration_seconds{instance="a",quantile="0.99"}': 1,
  'rpc_duration_seconds{instance="b",quantile="0.99"}': 9,
  // Every request now takes 60 s. Before that, all were fast.
  'http_duration_seconds_bucket{job="api",le="1.0"}': 1e9,
  'http_duration_seconds_bucket{job="api",le="10.0"}': 1e9,
  'http_duration_seconds_bucket{job="api",le="+Inf"}': (minute) => 1e9 + 60 * minute,
  http_duration_seconds_count: counter(1),
  http_duration_seconds_sum: counter(60),
  batch_errors_total: 3,
  batch_runs_total: 50,
  'kafka_consumergroup_lag{consumergroup="a",partition="0"}': (minute) => 100 + 60 * (119 - minute),
  'kafka_consumergroup_lag{consumergroup="a",partition="1"}': -500,
  'kafka_consumergroup_members{consumergroup="a"}': 0,
  'kafka_network_requestchannel_requestqueuesize{pod="kafka-0"}': 0,
  'kafka_network_requestchannel_requestqueuesize{pod="kafka-3"}': 34,
  'kafka_network_processor_idle_percent{pod="main-broker-0"}': 0.9,
  [`${IDLE}_percent`]: 0.9,
  [`${IDLE}percent_count`]: counter(1e8),
  [`${IDLE}percent_total{rules="gauge"}`]: 0.9,
  [`${IDLE}percent_total{rules="counter"}`]: counter(1e8),
  [`${IDLE}percent_oneminuterate`]: 1.1,
  [`${REQUESTS}_requestqueuetimems{pod="kafka-0",request="Produce",quantile="0.99"}`]: 4000,
  [`${REQUESTS}_totaltimems{request="FetchConsumer",quantile="0.99"}`]: 502,
  [`${REQUESTS}_localtimems{request="FetchConsumer",quantile="0.99"}`]: 2,
  [`${REQUESTS}_requests_total{request="Fetch"}`]: counter(5),
  [`${REQUESTS}_requests_total{request="FetchConsumer"}`]: counter(5),
  [`${REQUESTS}_errors_total{error="NONE"}`]: counter(99),
  [`${REQUESTS}_errors_total{error="REQUEST_TIMED_OUT"}`]: counter(1),
  kafka_server_delayedoperationpurgatory_purgatorysize: 60000,
  kafka_server_delayedoperationpurgatory_numdelayedoperations: 12,
  kafka_server_brokertopicmetrics_bytesin_total: counter(7),
  'kafka_server_brokertopicmetrics_bytesin_total{topic="a"}': counter(7),
  'kafka_controller_kafkacontroller_offlinepartitionscount{pod="a"}': 14,
  'kafka_controller_kafkacontroller_offlinepartitionscount{pod="b"}': 14,
  'kafka_topic_partition_leader{partition="0"}': 101,
  'container_cpu_usage_seconds_total{pod="a"}': counter(0.25),
  'container_cpu_usage_seconds_total{pod="a",container="app"}': counter(0.25),
  'node_cpu_seconds_total{mode="user"}': counter(0.25),
  'node_cpu_seconds_total{mode="idle"}': counter(0.75),
  'kube_pod_container_status_last_terminated_reason{pod="a",reason="OOMKilled"}': 1,
  'kube_pod_container_status_restarts_total{pod="a"}': counter(1 / 60),
  'jvm_memory_used_bytes{area="heap"}': 1e6,
  'jvm_memory_max_bytes{area="heap"}': -1,
};
const DOCUMENTS = [
  ["ERROR", 5, 500, "/api/orders", "Connection refused"],
  ["ERROR", 6, 503, "/api/users", "Connection reset"],
  ["WARN", 6, 200, "/", "Login refused"],
  ["INFO", 7, 200, "/", `${"setting = 1 ".repeat(30)}queued.max.requests = 500`],
].map(([level, node, status, path, message]) => ({ "@timestamp": iso(END - 60), level, host: { name: `kafka-node-${node}` }, status, path, message }));

// What the example and the counterexample return: the sum of the series, or the number of hits.
// `null` is no series, and `undefined` is not compared.
const EXPECTED = {
  "missing-data-as-zero": [0, null],
  "vanished-target": [null, 1],
  "rate-of-gauge": [undefined, -1],
  "delta-of-counter": [undefined, 39600],
  "rate-of-sum": [undefined, 11],
  "rate-of-rate": [0, 11],
  "window-too-short": [null, 11],
  "single-point-subquery": [null, 11],
  "averaged-percentiles": [5, 9],
  "histogram-without-le": [null, 10],
  "histogram-without-rate": [0.5, 10],
  "histogram-ceiling": [10, 60],
  "scalar-of-many": [NaN, 1],
  "anchored-regex": [null, 1],
  "glob-in-regex": [null, 1],
  "regex-in-equality": [null, 1740],
  "number-label-spelling": [null, 1e9],
  "sum-of-zeros": [0, 1],
  "count-of-bool": [2, 1],
  "count-never-zero": [null, 1],
  "absent-of-several": [null, 1],
  "request-queue-reads-zero": [0, 4000],
  "handler-idle-lifetime-mean": [0.9, 0.1],
  "handler-idle-nanoseconds": [undefined, 0.1],
  "idle-percent-scale": [0.9, null],
  "topic-metrics-counted-twice": [14, 7],
  "fetches-counted-twice": [10, 5],
  "errors-include-success": [100, 1],
  "controller-gauges-summed": [28, 14],
  "leader-id-arithmetic": [101, 1],
  "negative-lag": [-400, 100],
  "strimzi-node-pools": [null, 0.9],
  "containers-counted-twice": [0.5, 0.25],
  "container-plus-node-cpu": [0.5, 0.25],
  "cpu-includes-idle": [1, 0.25],
  "termination-reason-increase": [0, 60],
  "keyword-length-limit": [0, 1],
  "negated-keyword": [4, 3],
  "name-split-by-analyzer": [4, 1],
  "any-word-matches": [3, 1],
  "implicit-or": [3, 1],
  "lowercase-operator": [3, 1],
  "mixed-and-or": [1, 2],
  "or-not": [0, 4],
  // The one hit is the INFO line, whose message contains "500".
  "comparison-without-colon": [1, 2],
  "path-as-regex": [2, 1],
  "quoted-wildcard": [0, 2],
  "term-on-text": [0, 1],
  "optional-should": [2, 1],
  "epoch-seconds": [0, 4],
  "like-with-percent": [0, 2],
  "whole-message-comparison": [0, 2],
};
const STEPS = { "step-skips-data": "30m", "histogram-ceiling": "1m" };

let prometheus, server, api;

function formatSamples() {
  const lines = Object.entries(SERIES).flatMap(([series, value]) =>
    Array.from({ length: 120 }, (_, minute) => [series, typeof value === "function" ? value(minute) : value, END - 60 * (119 - minute)]),
  );
  return `${lines.filter(([, value]) => value !== undefined).map((line) => line.join(" ")).join("\n")}\n# EOF\n`;
}

async function callIndex(method, path, body) {
  const response = await fetch(`${process.env.LAB_SEARCH}/${INDEX}${path}`, { method, headers: { "content-type": "application/json" }, body: JSON.stringify(body) });
  assert.ok(response.ok, await response.text());
}

before(async () => {
  prometheus = await serveSamples(formatSamples());
  await callIndex("PUT", "", { settings: { number_of_replicas: 0 }, mappings: { properties: { level: { type: "keyword" } } } });
  for (const document of DOCUMENTS) await callIndex("POST", "/_doc?refresh=true", document);
  const source = (name, kind, url) => `[[source]]\nname = "${name}"\nkind = "${kind}"\nurl = "${url}"\n`;
  server = await startRoom(`${source("metrics", "prometheus", prometheus.url)}${source("logs", "search", process.env.LAB_SEARCH)}index = "${INDEX}"\n`, "metrics");
  api = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${server.slug}`);
  await api.call("/streams", { name: "logs", source: "logs" });
  await api.call("/streams/logs/claim", {});
});
after(() => Promise.all([server?.stop(), prometheus?.stop(), callIndex("DELETE", "")]));

async function run({ id, language }, query) {
  const [from, to] = [iso(END - 3600), iso(END + 1)];
  const scope = language === "promql" ? { stream: "metrics", ...(STEPS[id] && { from, step: STEPS[id] }) } : { stream: "logs", from };
  const result = await api.call("/queries", { language, query: query.replace("logs-*", INDEX), to, ...scope });
  assert.equal(result.error, undefined);
  const raw = await (await server.ada.get(`/i/${server.slug}/${result.id}/raw`)).json();
  return { value: measure(raw), trap: result.traps?.find((trap) => trap.id === id) };
}

function measure({ data, hits, values }) {
  if (!data) return hits?.total.value ?? values.length;
  const total = data.result.reduce((sum, series) => sum + Number((series.value ?? series.values.at(-1))[1]), 0);
  return data.result.length === 0 ? null : Number(total.toPrecision(4));
}

test("each example misleads and raises its trap, and its counterexample does neither", async (context) => {
  const { items, next_cursor } = await api.call("/traps?limit=100&max_bytes=100000");
  assert.equal(next_cursor, undefined);
  assert.deepEqual(Object.keys(EXPECTED).filter((id) => !items.some((trap) => trap.id === id)), []);
  const lacksEsql = (await fetch(`${process.env.LAB_SEARCH}/_query`, { method: "POST" })).status === 405;
  for (const trap of items) {
    const skip = trap.language === "esql" && lacksEsql && "this server has no ES|QL";
    await context.test(trap.id, { skip }, async () => {
      const [wrong, right] = [await run(trap, trap.example), await run(trap, trap.counterexample)];
      const [wrongValue = wrong.value, rightValue = right.value] = EXPECTED[trap.id] ?? [];
      assert.deepEqual([wrong.value, right.value], [wrongValue, rightValue]);
      if (trap.id in EXPECTED) assert.notEqual(wrong.value, right.value);
      assert.deepEqual([wrong.trap?.warning.split(" It applies to ")[0], right.trap], [trap.warning, undefined]);
    });
  }
});

test("a combined pod's zero is flagged beside another pod's real queue size", async () => {
  const raises = async (pods) => {
    const query = `kafka_network_requestchannel_requestqueuesize{pod=~"kafka-[${pods}]"}`;
    return Boolean((await run({ id: "request-queue-reads-zero", language: "promql" }, query)).trap);
  };
  assert.deepEqual([await raises("03"), await raises("3")], [true, false]);
});

test("KQL is corrected as KQL", async () => {
  const trap = { id: "keyword-length-limit", language: "kql" };
  const { corrected_query } = (await run(trap, "level: INFO and message.keyword: *queued.max.requests*")).trap;
  assert.equal(corrected_query, "level: INFO and message:*queued.max.requests*");
  assert.deepEqual(await run(trap, corrected_query), { value: 1, trap: undefined });
});

test("a hyphenated name in a keyword field raises nothing", async () => {
  const trap = { id: "name-split-by-analyzer", language: "lucene" };
  assert.deepEqual(await run(trap, "host.name.keyword:kafka-node-6"), { value: 2, trap: undefined });
});

test("an idle gauge is not mistaken for the counter of the same name", async () => {
  const trap = { id: "handler-idle-nanoseconds", language: "promql" };
  assert.deepEqual(await run(trap, `${IDLE}percent_total{rules="gauge"}`), { value: 0.9, trap: undefined });
  const { corrected_query } = (await run(trap, `${IDLE}percent_total{rules="counter"}`)).trap;
  assert.deepEqual(await run(trap, corrected_query), { value: 0.1, trap: undefined });
});

test("the correction of a partial dotted name still finds the line", async () => {
  const trap = { id: "keyword-length-limit", language: "lucene" };
  const { corrected_query } = (await run(trap, "message.keyword:*queued.Max*")).trap;
  assert.deepEqual(await run(trap, corrected_query), { value: 1, trap: undefined });
});
