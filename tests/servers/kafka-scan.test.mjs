// A scan and Consumer groups read Kafka under the names of each exporter. Each case has its own `cluster`, and its fault starts at 01:00.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { until } from "../browser/desk.mjs";
import { serveSamples } from "../browser/prometheus.mjs";
import { METRICS, describeMetrics, scanStreams } from "../browser/recordings.mjs";
import { startRoom } from "../browser/stub.mjs";
import { checkFigures } from "../support/figures.mjs";
import { loadAnalysis } from "../support/forms.mjs";

const WINDOWS = { from: "2026-12-29T01:00:00Z", to: "2026-12-29T01:10:00Z", healthy_from: "2026-12-29T00:48:00Z", healthy_to: "2026-12-29T00:58:00Z" };
const ONSET = Date.parse(WINDOWS.from) / 1000;
const CONTROLLER = "kafka_controller_kafkacontroller";

/** The metric and the labels of the meter `RequestsPerSec` or `ErrorsPerSec`. */
const METERS = {
  rules: (stem) => [`kafka_network_requestmetrics_${stem.toLowerCase()}_total`, {}],
  reporter: (stem) => [`kafka_network_requestmetrics_${stem.toLowerCase()}persec_total`, {}],
  msk: (stem) => ["kafka_network_RequestMetrics_Count", { name: `${stem}PerSec` }],
  lower: (stem) => ["kafka_network_requestmetrics_count", { name: `${stem}PerSec` }],
};
const EXPORTERS = {
  "kafka-exporter": { lag: "kafka_consumergroup_lag", offset: "kafka_consumergroup_current_offset", labels: ["consumergroup", "topic", "partition"] },
  kminion: { lag: "kminion_kafka_consumer_group_topic_partition_lag", labels: ["group_id", "topic_name", "partition_id"] },
  "msk-lag": { lag: "kafka_consumer_group_ConsumerLagMetrics_Value", bean: { name: "OffsetLag" }, labels: ["groupId", "topic", "partition"] },
  collector: { lag: "kafka_consumer_group_lag_ratio", offset: "kafka_consumer_group_offset_ratio", labels: ["group", "topic", "partition"] },
};

// A value is a function of the seconds since the onset.
const level = (usual, later) => (secs) => (secs < 0 ? usual : later);
const counter = (usual, later) => (secs) => 1800 * usual + secs * (secs < 0 ? usual : later);
const untilOnset = (value) => (secs) => (secs < 0 ? value(secs) : null);

const lines = [];
function add(name, labels, value) {
  const written = Object.entries(labels).map(([label, text]) => `${label}="${text}"`);
  for (let secs = -1200; secs <= 600; secs += 30) {
    if (value(secs) !== null) lines.push(`${name}{${written}} ${value(secs)} ${ONSET + secs}\n`);
  }
}

function addBroker(number) {
  const broker = (cluster) => ({ cluster, job: "kafka", instance: `kafka-${number}:9404`, rack: `rack-${number}` });
  function addMeter(cluster, [name, bean], labels, value) {
    add(name, { ...broker(cluster), rack: "a", request: "Produce", ...bean, ...labels }, value);
  }
  for (const [cluster, spell] of Object.entries(METERS)) {
    addMeter(cluster, spell("Requests"), {}, counter(200, 200));
    addMeter(cluster, spell("Errors"), { error: "NONE" }, counter(200, 100));
    addMeter(cluster, spell("Errors"), { error: "NOT_ENOUGH_REPLICAS" }, counter(0, 100));
  }
  addMeter("bitnami", ["kafka_network_requestmetrics_errorspersec_count"], { request: "Produce, error=NONE" }, counter(200, 1000));
  add(`${CONTROLLER}_fencedbrokercount`, broker("fenced"), level(0, 1));
  add("kafka_controller_KafkaController_Value", { ...broker("offline"), name: "OfflinePartitionsCount" }, level(0, 12));
  add("kafka_controller_KafkaController_Value", { ...broker("offline"), name: "ActiveControllerCount" }, () => Number(number === 1));
  add(`${CONTROLLER}_activecontrollercount`, broker("headless"), level(Number(number === 1), 0));

  add(`${CONTROLLER}_activecontrollercount`, broker("healthy"), level(Number(number === 1), Number(number === 2)));
  add(`${CONTROLLER}_lastappliedrecordoffset`, broker("healthy"), counter(2, 40));
  add("kafka_log_log_size", { ...broker("healthy"), topic: "orders", partition: 0 }, counter(1e3, 1e6));

  const isLost = number === 2;
  add("up", { ...broker("lost"), rack: "a" }, level(1, Number(!isLost)));
  add("kafka_server_replicamanager_underminisrpartitioncount", { ...broker("lost"), rack: "a" }, level(0, isLost ? null : 2));
  addMeter("lost", METERS.rules("Requests"), {}, isLost ? untilOnset(counter(200, 0)) : counter(200, 300));
  addMeter("lost", METERS.rules("Errors"), { error: "NOT_ENOUGH_REPLICAS" }, isLost ? level(0, null) : counter(0, 5));
}

function addGroups() {
  for (const [job, { lag, offset, labels, bean }] of Object.entries(EXPORTERS)) {
    const [group, topic, partition] = labels;
    for (const [name, consumed] of Object.entries({ billing: 0, search: 5 })) {
      for (const number of [0, 1]) {
        const own = { cluster: job, job, instance: `${job}:9308`, [group]: name, [topic]: "orders", [partition]: number };
        add(lag, { ...own, ...bean }, counter(0, 5 - consumed));
        if (bean) add(lag, { ...own, name: "EstimatedTimeLag" }, counter(0, 100));
        if (offset) add(offset, own, counter(5, consumed));
      }
    }
  }
  // Without the lost broker, the exporter gets no offsets.
  const exporter = { cluster: "lost", job: "kafka-exporter", instance: "kafka-exporter:9308" };
  const partition = { ...exporter, topic: "orders", partition: 0 };
  add("up", exporter, () => 1);
  add("kafka_topic_partition_current_offset", partition, untilOnset(counter(5, 5)));
  add("kafka_consumergroup_current_offset", { ...partition, consumergroup: "billing" }, untilOnset(counter(5, 5)));
}

let prometheus;
let server;
before(async () => {
  for (const number of [1, 2, 3]) addBroker(number);
  addGroups();
  prometheus = await serveSamples(`${lines.join("")}# EOF\n`);
  server = await startRoom(`[api]\nrequests_per_minute = 1000000\n${describeMetrics(prometheus)}`, METRICS);
});
after(async () => {
  await server?.stop();
  await prometheus?.stop();
});

/** Scans one case, and checks its figures and the headlines of the rows that stand out. */
async function scan(cluster, headlines) {
  const scanned = await scanStreams(server, [METRICS], { ...WINDOWS, matchers: `cluster="${cluster}"` });
  const leads = scanned.page.services.services.filter(({ state }) => state === "stands_out");
  assert.match(leads.map(({ headline }) => headline).join("\n"), headlines);
  if (leads.length > 0) await checkFigures(prometheus, server, scanned);
  return { ...scanned, lead: leads[0] };
}

for (const scheme of Object.keys(METERS)) {
  test(`refused writes stand out, and requests are counted once, under the names "${scheme}"`, async () => {
    const { lead } = await scan(scheme, /^kafka stands out\. Responses with an error.* rose to 300\/s, from 0\.$/);
    assert.equal(lead.overall.find((signal) => signal?.kind === "traffic").shift.after, 600);
  });
}

test("successes are no errors under the rules of Bitnami", () => scan("bitnami", /^$/));

test("what every controller reports is counted once", async () => {
  await scan("fenced", /Fenced brokers rose to 1, from 0\.$/);
  await scan("offline", /Partitions without a leader rose to 12, from 0\.$/);
});

test("a cluster without an active controller stands out", () => scan("headless", /kafka reported no active controller at 01:00/));

test("a new active controller, its offsets and a growing log are no leads", async () => {
  const { page } = await scan("healthy", /^$/);
  assert.deepEqual(page.view.metrics, []);
});

test("a lost broker is named, and offsets that go unreported have not stopped", async () => {
  const { page } = await scan("lost", /^kafka-2 stands out among the 3 instances of kafka\. kafka-2 stopped answering scrapes.*$/);
  const { order, services } = page.services;
  assert.match([...order.moved, ...order.failing].map(({ title }) => title).join("\n"), /^kafka-2: Failing scrapes.* 0 → 1\nPartitions fell below min ISR$/);
  assert.deepEqual(services.flatMap(({ signals }) => signals).filter(({ kind }) => kind === "stopped"), []);
});

for (const [job, { offset }] of Object.entries(EXPORTERS)) {
  test(`the lag from ${job} belongs to its group, in the scan and on Consumer groups`, async () => {
    const { slug, lead } = await scan(job, /^billing stands out\..*$/);
    assert.match(lead.signals.find(({ kind }) => kind === "lag").text, /^Total lag \(orders\) rose to 6,000 messages, from 0( messages)?$/);

    await server.ada.send("query-consumer-groups", { slug, stream: METRICS, from: WINDOWS.healthy_from, to: WINDOWS.to, only: `cluster="${job}"` });
    const summary = await until("the groups", async () => {
      const view = await loadAnalysis(server.ada, slug, "consumer_groups");
      const text = view.snapshot?.summary;
      return (!offset || text?.includes("where billing lags")) && text;
    });
    assert.match(summary, /Most lag: billing \(6,000\)/);
    if (offset) assert.match(summary, /On 2 partitions of orders, where billing lags, writes stayed near 10\/s, and commits, normally 10\/s, have stood still since [^.]+\.$/);
  });
}
