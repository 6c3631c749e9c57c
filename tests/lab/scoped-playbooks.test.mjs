// The playbooks of a Kafka client, whose brokers run in another namespace and share their index with staging.

import assert from "node:assert/strict";
import { test } from "node:test";
import { serveSamples } from "../browser/prometheus.mjs";
import { buildGroup, startAlertServer } from "../support/alerts.mjs";
import { describeSource } from "../support/connected.mjs";
import { at } from "./diagnosis-cases.mjs";
import { line, repeat, serveDocuments } from "./log-scan.mjs";

const START = Date.parse(at("13:00")) / 1000;
const [FAULT, END] = [1200, 1800];
const GROUPS = {
  own: { namespace: "mq", env: "prod" },
  stagingCluster: { namespace: "mq", env: "staging" },
  otherTeam: { namespace: "team1", env: "prod" },
};

function writeSamples() {
  const write = (series, value) => repeat(END / 30, (n) => `${series} ${value(30 * n)} ${START + 30 * n}\n`).join("");
  const targets = [["shop", "cart"], ["mq", "kafka"], ...repeat(110, (n) => [`team${n}`, `app${n}`])];
  const labels = targets.map(([namespace, job], n) => `{namespace="${namespace}",job="${job}",instance="10.0.0.${n}:80"}`);
  const [client, broker] = labels;
  return [
    ...labels.map((own) => write(`up${own}`, () => 1)),
    write(`depth${client}`, (secs) => (secs < FAULT ? 3 : 500)),
    write(`kafka_server_replicamanager_leadercount${broker}`, () => 30),
    write(`kafka_server_replicamanager_underreplicatedpartitions${broker}`, () => 0),
    "# EOF\n",
  ].join("");
}

test("only the rebalances of the scope's brokers count", async (context) => {
  const prometheus = await serveSamples(writeSamples());
  context.after(() => prometheus.stop());
  const lines = Object.entries(GROUPS).map(([group, { namespace, env }]) => {
    const message = `Preparing to rebalance group ${group} in state PreparingRebalance with old generation 7`;
    return line(FAULT + 60, message, { service: "kafka", kubernetes: { namespace }, env });
  });
  const sources = { metrics: describeSource("prometheus", prometheus.url), logs: await serveDocuments(context, lines) };
  const site = await startAlertServer(context, Object.entries(sources).map(([name, keys]) => `[[source]]\nname = "${name}"\n${keys}\n`).join(""));
  const labels = { env: "prod", namespace: "shop", job: "cart" };
  const slug = await site.notify(buildGroup("KafkaClientBacklog", { labels, started: START + FAULT + 120, base: prometheus.url }));
  await site.waitForEnd(slug, 90_000);

  const { state } = await (await site.ada.get(`/i/${slug}/state`)).json();
  const [id] = Object.entries(state.evidence).find(([, record]) => /multi_match.*Preparing to rebalance/.test(JSON.stringify(record)));
  const { data } = await site.api.call(`/incidents/${slug}/evidence/${id}`);
  assert.deepEqual(data.lines.map((found) => JSON.stringify(found).match(/group (\w+)/)[1]), ["own"]);
});
