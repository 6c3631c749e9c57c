// A generated Kafka cluster on a real Prometheus, and an Inquest that reads it. tests/samples/company/kafka.py tells its story.
//
// To look at its pages until you press Ctrl+C:
// INQUEST_BIN=$PWD/target/release/inquest node tools/bench/large-cluster.mjs [BROKERS] [PARTITIONS] [jmx | exporter]

import { execFile } from "node:child_process";
import { once } from "node:events";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { serveGenerated } from "../../tests/browser/prometheus.mjs";
import { startRoom } from "../../tests/browser/stub.mjs";
import { createToken, restClient } from "../../tests/support/agents.mjs";
import { buildGroup, describeSource } from "../../tests/support/alerts.mjs";
import { startCounter } from "../../tests/support/company.mjs";
import { waitForIdle } from "../../tests/support/idle.mjs";

const GENERATOR = fileURLToPath(new URL("../../tests/samples/company/kafka.py", import.meta.url));
/** The lag begins ten minutes before the cluster is generated, and its alert fires after five. */
const ALERT_AGE_SECS = 300;
const FIRST_LOOK_LIMIT_MS = 400_000;

export const LAGGING_GROUP = "reader-0";

/**
 * @param {number} brokers
 * @param {number} partitions
 * @param {string[]} exporters
 */
export async function serveLargeCluster(brokers, partitions, exporters = ["jmx", "exporter"]) {
  const now = Math.floor(Date.now() / 1000);
  const flags = [`--now=${now}`, `--brokers=${brokers}`, `--partitions=${partitions}`, "--exporters", ...exporters];
  const prometheus = await serveGenerated((/** @type {string} */ folder) => promisify(execFile)("python3", [GENERATOR, folder, ...flags]));
  const counter = await startCounter(prometheus.url);
  const config = `[api]\nrequests_per_minute = 1000000\n[alerts]\nfirst_pass = true\n${describeSource("metrics", "prometheus", counter)}`;
  const server = await startRoom(config, "metrics", undefined);
  return {
    server,
    prometheus,
    counter,
    /** Opens an incident that names no partitions, and returns its slug. */
    openByHand() {
      const fields = { title: "Kafka is skewed", severity: "2", onset: "now-10m", description: "", labels: "", "sources[0]": "metrics", streams: "", solo: "on" };
      return server.ada.send("start-incident", fields);
    },
    /** Opens an incident from the alert about the lagging group, waits for its first look, and returns its slug. */
    async openFromAlert() {
      const expression = `sum by (consumergroup) (kafka_consumergroup_lag{consumergroup="${LAGGING_GROUP}"}) > 1000`;
      const alert = buildGroup("KafkaConsumerLag", { expression, labels: { consumergroup: LAGGING_GROUP }, started: now - ALERT_AGE_SECS });
      const api = restClient(server.address, createToken(server.data, "Alerts", { user: "Ada" }));
      const { incident } = await api.call("/webhooks/alertmanager", alert);
      await waitForIdle(server, FIRST_LOOK_LIMIT_MS);
      return incident;
    },
    async stop() {
      await server.stop();
      counter.close();
      await prometheus.stop();
    },
  };
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const [brokers = "100", partitions = "3000", exporter] = process.argv.slice(2);
  const cluster = await serveLargeCluster(Number(brokers), Number(partitions), exporter ? [exporter] : undefined);
  const { address, password, ada } = cluster.server;
  for (const slug of [await cluster.openFromAlert(), await cluster.openByHand()]) console.log(`${address}/i/${slug}/leadership`);
  console.log(`Sign in as Ada with the password "${password}", or send the cookie ${ada.cookie}`);
  await Promise.race(["SIGINT", "SIGTERM"].map((signal) => once(process, signal)));
  await cluster.stop();
}
