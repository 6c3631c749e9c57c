// Leadership from several exporters, clusters, naming schemes and servers.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";
import { until } from "../browser/desk.mjs";
import { iso, openIncident, startInquest } from "../browser/leadership.mjs";
import { serveSamples } from "../browser/prometheus.mjs";
import { sample, startSource } from "../browser/stub.mjs";

const START = Date.UTC(2024, 2, 1, 10) / 1000;
const COUNT = "kafka_server_replicamanager_leadercount";
const serve = (lines) => serveSamples(`${lines.flat(2).join("\n")}\n# EOF\n`);
const counts = (metric, labels, leaders, at = START) =>
  leaders.flatMap((led, index) => (led === null ? [] : `${metric}{pod="kafka-${index + 1}",${labels}} ${led} ${at}`));
const partitions = (labels, leaders) =>
  leaders.map((leader, index) => `kafka_topic_partition_leader{topic="orders",partition="${index}",${labels}} ${leader} ${START}`);

async function exporterPage(name, at) {
  const page = String(gunzipSync(await sample(`kafka/metrics/kafka_exporter-${name}.txt.gz`)));
  return page.split("\n").filter((line) => /^kafka_(broker_info|topic_partition_(leader|under))/.test(line)).map((line) => `${line} ${at}`);
}

// The counts are those of the describe output recorded with the exporter pages.
test("one reading compares kafka_exporter with the brokers and falls back to either", async (context) => {
  const [healthy, failedOver] = [[63, 145, 87], [154, null, 141]];
  const [agree, stale, noExporter, noBrokers, fewBrokers] = [0, 1, 2, 3, 4].map((step) => START + 600 * step);
  const brokers = (leaders, at) => [counts(COUNT, 'job="kafka"', leaders, at), `kafka_controller_kafkacontroller_globalpartitioncount 295 ${at}`];
  const server = await startInquest(context, await serve([
    await exporterPage("0-baseline", agree), brokers(healthy, agree),
    await exporterPage("0-baseline", stale), brokers(failedOver, stale),
    brokers(failedOver, noExporter),
    await exporterPage("1-broker2-down", noBrokers),
    await exporterPage("1-broker2-down", fewBrokers), brokers([154], fewBrokers),
  ]));
  const { take } = await openIncident(server);
  // All three brokers advertise the same host, so only the id identifies them.
  assert.equal((await take({ to: iso(agree) })).said, "1 Mar 2024 10:00:00 UTC: 3 of 3 brokers reported. broker 2 leads 145 of 295 partitions, 1.47 times an even share.");
  for (const [at, headline] of [
    [stale, /^E-4 and E-3 disagree about broker 1 and broker 2 and broker 3 .* stale metadata/],
    [noExporter, /^E-5 has no leader data/],
    [noBrokers, /^E-8 has no leader data .* Showing E-7, from the Kafka exporter.* Not in the cluster: broker 2\./],
    [fewBrokers, /^E-10 is incomplete\. Showing E-9/],
  ]) {
    const page = await take({ to: iso(at) });
    assert.match(page.said, headline);
    assert.deepEqual(page.leaders, [154, 0, 141]);
  }
});

test("clusters are never merged", async (context) => {
  const labels = ["job", "namespace", "env", "instance"];
  const server = await startInquest(context, await serve(labels.map((label) => [
    partitions(`case="${label}",${label}="prod"`, [1, 1, 1, 1, 2, 3]),
    partitions(`case="${label}",${label}="stage"`, [1, 1, 2, 3, 2, 3]),
  ])));
  const { take } = await openIncident(server);
  for (const label of labels) {
    const both = take({ to: iso(START), only: `case="${label}"` });
    if (label === "instance") assert.match((await both).said, /Not enough data.* several clusters/);
    else await assert.rejects(both, new RegExp(`${label} is prod, stage`));
    assert.match((await take({ to: iso(START), only: `case="${label}",${label}="prod"` })).said, /broker 1 leads 4 of 6/);
  }
});

test("each cluster is read under its own metric names, on a stressed source too", async (context) => {
  const server = await startInquest(context, await serve([
    counts(COUNT, 'job="own"', [1, 2]),
    counts("kafka_server_ReplicaManager_Value", 'job="msk",name="LeaderCount"', [3, 4]),
    counts("kafka_server_replicamanager_total_leadercount_value", 'job="bitnami"', [5, 6]),
    counts("kafka_server_replicamanager_total_underreplicatedpartitions_value", 'job="bitnami"', [2, 1]),
  ]), "policy = { stressed = true }");
  const { take, show } = await openIncident(server);
  await assert.rejects(take({ to: iso(START) }), /job is bitnami, msk, own/);
  for (const [job, leaders] of [["own", [1, 2]], ["msk", [3, 4]], ["bitnami", [5, 6]]]) {
    assert.deepEqual((await take({ to: iso(START), only: `job="${job}"` })).leaders, leaders);
  }
  assert.match((await show()).advice, /Under-replicated: 3\./);
});

test("a source that rejects regular expressions on metric names can be read", async (context) => {
  const prometheus = await serve([counts(COUNT, 'job="kafka"', [1, 2])]);
  context.after(() => prometheus.stop());
  const proxy = await startSource(async (request, response, body) => {
    response.setHeader("content-type", "application/json");
    if (decodeURIComponent(request.url + body).includes("__name__=~")) {
      return response.writeHead(400).end(JSON.stringify({ status: "error", errorType: "bad_data", error: "unsupported matcher" }));
    }
    response.end(await (await fetch(`${prometheus.url}${request.url}${body && `?${body}`}`)).text());
  });
  const server = await startInquest(context, { url: proxy.address, stop: proxy.close });
  const { take } = await openIncident(server);
  assert.deepEqual((await take({ to: iso(START) })).leaders, [1, 2]);
});

async function startVictoriaMetrics() {
  const folder = await mkdtemp(join(tmpdir(), "inquest-victoria-"));
  // It does not report a port of its own choosing, so a free one is found for it.
  const { address: url, close } = await startSource(() => {});
  close();
  const server = spawn("victoria-metrics", [`-storageDataPath=${folder}`, "-retentionPeriod=100y", `-httpListenAddr=${new URL(url).host}`], { stdio: "ignore" });
  await once(server, "spawn");
  const ended = once(server, "exit");
  return {
    url,
    async stop() {
      server.kill();
      await ended;
      await rm(folder, { recursive: true, force: true });
    },
  };
}

test("a dead broker stays in the reading on VictoriaMetrics", async (context) => {
  const victoria = await startVictoriaMetrics();
  const { take } = await openIncident(await startInquest(context, victoria));
  const minutes = Array.from({ length: 61 }, (_, minute) => {
    const millis = 1000 * (START + 60 * minute);
    return [counts(COUNT, 'job="kafka"', minute < 20 ? [10, 10, 10] : [15, 15], millis), `kafka_controller_kafkacontroller_globalpartitioncount 30 ${millis}`];
  });
  await until("VictoriaMetrics", () => fetch(`${victoria.url}/health`).catch(() => false));
  await fetch(`${victoria.url}/api/v1/import/prometheus`, { method: "POST", body: `${minutes.flat(2).join("\n")}\n` });
  await until("the samples", async () => {
    await fetch(`${victoria.url}/internal/force_flush`);
    return (await (await fetch(`${victoria.url}/api/v1/export?match[]=${COUNT}&start=${START}`)).text()).includes("kafka-3");
  });
  assert.match((await take({ to: iso(START + 3600) })).said, /2 of 3 brokers reported.* Did not report: kafka-3\. kafka-3 is missing\. The other brokers lead 30 partitions\.$/);
});
