// A scan quotes Kafka's health signals that have left their normal value. Each case has its own `cluster`, and its fault starts at 01:00.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { serveSamples } from "../browser/prometheus.mjs";
import { METRICS, describeMetrics, scanStreams } from "../browser/recordings.mjs";
import { startRoom } from "../browser/stub.mjs";

const WINDOWS = { from: "2026-12-29T01:00:00Z", to: "2026-12-29T01:05:00Z", healthy_from: "2026-12-29T00:45:00Z", healthy_to: "2026-12-29T00:55:00Z" };
const ONSET = Date.parse(WINDOWS.from) / 1000;
const CONTROLLER = "kafka_controller_kafkacontroller_activecontrollercount";
const DIRECTORIES = "kafka_log_logmanager_offlinelogdirectorycount";
const THROTTLE = "kafka_network_requestmetrics_throttletimems";
const PRODUCE = { request: "Produce", quantile: "0.999" };

// A value is a function of the seconds since the onset.
const level = (usual, later) => (secs) => (secs < 0 ? usual : later);
const between = (from, to) => (secs) => Number(secs >= from && secs <= to);
const series = (broker, name, value, labels = {}) => ({ broker, name, value, labels });
const partition = (number) => ({ topic: "orders", partition: number });

const OFFLINE = "kafka_controller_kafkacontroller_offlinepartitionscount";
const BELOW_MIN_ISR = "kafka_server_replicamanager_underminisrpartitioncount";
const POOL = "kafka_server_kafkarequesthandlerpool_";

/** Of 240 partitions, `usual` are under-replicated before the onset, and `later` after it. */
const underReplicate = (usual, later) =>
  Array.from({ length: 240 }, (_, number) => series(1, "kafka_topic_partition_under_replicated_partition", level(Number(number < usual), Number(number < later)), partition(number)));

// The handlers' idle share falls from 90% to 2%.
const idleNanos = (secs) => 1e9 * (0.9 * (864000 + Math.min(secs, 0)) + 0.02 * Math.max(secs, 0));
const busyHandlers = (...own) => ({ series: own, lines: { "The request handlers of mq-1 had little idle time": 0.02 }, text: "2%, normally at least 30%" });

/** `lines` has the last figure of each expected line, by its title. `text` is how a line quotes it, if that is not just the figure. */
const CASES = {
  "a full disk": {
    series: [
      series(2, DIRECTORIES, level(0, 1)),
      series(1, "kafka_server_replicamanager_underreplicatedpartitions", level(0, 9)),
      ...[0, 1].map((number) => series(1, "kafka_topic_partition_replicas", () => 1, partition(number))),
      series(1, "kafka_topic_partition_leader", () => 0, partition(0)),
      series(1, "kafka_topic_partition_leader", level(2, null), partition(1)),
    ],
    lines: { "mq-2 took a log directory offline": 1, "orders-1 went offline": 1 },
  },
  "the names of MSK": {
    series: [
      series(1, "kafka_server_ReplicaManager_Value", level(0, 4), { name: "ReassigningPartitions" }),
      series(2, "kafka_server_ReplicaManager_Value", level(0, 3), { name: "ReassigningPartitions" }),
      series(1, "kafka_server_ReplicaManager_Value", level(0, 50), { name: "ProducerIdCount" }),
    ],
    lines: { "A reassignment of partitions began": 7 },
  },
  "a quota on two brokers": {
    series: [series(1, THROTTLE, level(0, 700), PRODUCE), series(2, THROTTLE, () => 0, PRODUCE), series(3, THROTTLE, level(0, 900), PRODUCE)],
    lines: { "mq-1 and mq-3 throttled Produce requests": 900 },
  },
  "large batches": {
    series: [{}, { topic: "orders" }].map((labels) => series(1, "kafka_server_brokertopicmetrics_bytesrejected_total", (secs) => 9e4 + 500 * Math.max(secs + 30, 0), labels)),
    lines: { "Batches for orders were rejected as too large": 500 },
  },
  "a dead controller": { series: [series(3, CONTROLLER, level(1, null))], lines: { "mq-3 stopped reporting as the active controller": 0 } },
  "an old fault beside a new one": { series: [series(1, DIRECTORIES, () => 2), series(3, DIRECTORIES, level(0, 1))], lines: { "mq-3 took a log directory offline": 3 }, text: "3, normally 2" },
  "a broker's old fault that grows": {
    series: [series(1, BELOW_MIN_ISR, level(1, 300)), series(2, BELOW_MIN_ISR, level(0, 4))],
    lines: { "Partitions fell below min ISR": 304 },
    text: "304, normally 1",
  },
  "a cluster's old fault that grows": { series: [series(1, OFFLINE, level(1, 300))], lines: { "Partitions went offline": 300 }, text: "300, normally 1" },
  "a fault that has shrunk": { series: [series(1, OFFLINE, (secs) => (secs > 180 ? 2 : 300 * (secs >= 0)))], lines: { "Partitions went offline": 2 }, text: "300 at its peak, then 2, normally 0" },
  "a fault that shrank and ended": {
    series: [series(1, OFFLINE, (secs) => 300 * between(0, 120)(secs) + 2 * between(150, 180)(secs))],
    lines: { "Partitions went offline": 0 },
    text: "300 at its peak, normally 0, last seen at 01:03",
  },
  "too many partitions to name": { series: underReplicate(0, 210), lines: { "Under-replicated partitions rose": 210 }, text: "210, normally 0" },
  "too many partitions to name in the baseline too": { series: underReplicate(205, 240), lines: { "Under-replicated partitions rose": 240 }, text: "240, normally 205" },
  "too many partitions to name that do not change": { series: underReplicate(210, 210), lines: {} },
  "a count that varies as it did before": { series: [series(1, BELOW_MIN_ISR, (secs) => (secs < 0 ? 1 + 4 * (secs % 60 === 0) : 6))], lines: {} },
  "the idle time under Strimzi's rules": busyHandlers(series(1, `${POOL}requesthandleravgidlepercent_count_total`, idleNanos), series(1, `${POOL}requesthandleravgidle_percent`, () => 0.9)),
  "the idle time of Strimzi's reporter": busyHandlers(series(1, `${POOL}requesthandleravgidlepercent_total`, idleNanos)),
  "an average idle time with the same name": busyHandlers(series(1, `${POOL}requesthandleravgidlepercent_total`, level(0.9, 0.02))),
  "the idle time under Bitnami's rules": busyHandlers(series(1, `${POOL}total_requesthandleravgidlepercent_count`, idleNanos)),
  "the idle time on MSK": busyHandlers(series(1, "kafka_server_KafkaRequestHandlerPool_Count", idleNanos, { name: "RequestHandlerAvgIdlePercent" })),
  "an idle broker that restarts": {
    series: [series(1, `${POOL}requesthandleravgidlepercent_count_total`, (secs) => (secs < 0 ? idleNanos(secs) : secs < 90 ? null : 0.9e9 * (secs - 85)))],
    lines: {},
  },
  "a quota under the JMX exporter's example rules": {
    series: [series(1, "kafka_server_quota_throttle_time", level(0, 390), { resource: "Produce", clientId: "checkout" })],
    lines: { "mq-1 throttled the writes of checkout": 390 },
  },
  "a failover, an earlier restart, one odd sample and habitual throttling": {
    series: [
      series(1, CONTROLLER, level(1, null)),
      series(2, CONTROLLER, (secs) => Number(secs > 30)),
      series(2, "kafka_controller_kafkacontroller_fencedbrokercount", between(-150, 0)),
      series(2, "kafka_server_replicamanager_underreplicatedpartitions", between(120, 120)),
      series(1, THROTTLE, level(20, 400), PRODUCE),
      series(2, THROTTLE, level(0, 400), PRODUCE),
    ],
    lines: {},
  },
  "a failover to a member that the filter leaves out": {
    series: [series(1, CONTROLLER, level(1, 0)), series(2, CONTROLLER, level(0, 1))],
    filter: ',instance="mq-1:9404"',
    lines: {},
  },
  "a retired broker that the next controller reports": {
    series: [level(1, null), level(null, 1)].map((value, index) => series(index + 1, "kafka_controller_kafkacontroller_fencedbrokercount", value)),
    lines: {},
  },
  "the end of all data": { series: [series(3, CONTROLLER, () => 1)], lastSecs: 60, lines: {} },
};

function writeSamples([cluster, { series: own, lastSecs = 300 }]) {
  const steady = [1, 2, 3].flatMap((broker) => [series(broker, "up", () => 1), series(broker, "kafka_server_replicamanager_partitioncount", () => 9)]);
  let text = "";
  for (const { broker, name, value, labels } of [...steady, ...own]) {
    const written = Object.entries({ cluster, job: "kafka", instance: `mq-${broker}:9404`, ...labels }).map(([label, content]) => `${label}="${content}"`);
    for (let secs = -1200; secs <= lastSecs; secs += 30) {
      if (value(secs) !== null) text += `${name}{${written}} ${value(secs)} ${ONSET + secs}\n`;
    }
  }
  return text;
}

let prometheus;
let server;
before(async () => {
  prometheus = await serveSamples(`${Object.entries(CASES).map(writeSamples).join("")}# EOF\n`);
  server = await startRoom(`[api]\nrequests_per_minute = 1000000\n${describeMetrics(prometheus)}`, METRICS);
});
after(async () => {
  await server?.stop();
  await prometheus?.stop();
});

async function evaluate(query) {
  const response = await fetch(`${prometheus.url}/api/v1/query?${new URLSearchParams({ query, time: WINDOWS.to })}`);
  return (await response.json()).data.result.map(({ value }) => Number(Number(value[1]).toFixed(2)));
}

for (const [cluster, { lines, text: quote, filter = "" }] of Object.entries(CASES)) {
  test(`the health lines of ${cluster}`, async () => {
    const { page, rest } = await scanStreams(server, [METRICS], { ...WINDOWS, matchers: `cluster="${cluster}"${filter}` });
    const { moved, failing } = page.services.order;
    const quoted = [...moved, ...failing].filter((answer) => answer.page);
    assert.deepEqual(quoted.map(({ title }) => title), Object.keys(lines));
    for (const { title, at, sentences: [{ text, target }] } of quoted) {
      assert.ok([ONSET, ONSET + 30].includes(at / 1e6), `${title} began at ${at}`);
      if (quote) assert.ok(text.includes(`: ${quote}`), text);
      else assert.equal(Number.parseFloat(text.split(": ")[1]), lines[title]);
      assert.deepEqual(await evaluate(target.query.text), [lines[title]]);
      assert.ok((await rest.call("/analyses/changes")).summary.includes(title));
    }
  });
}
