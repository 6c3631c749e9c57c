// A scan tells faults from healthy changes in the gauges of common exporters. Each case has its own `cluster`, and changes at 01:00.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { serveSamples } from "../browser/prometheus.mjs";
import { METRICS, describeMetrics, scanStreams } from "../browser/recordings.mjs";
import { startRoom } from "../browser/stub.mjs";

const WINDOWS = { from: "2026-12-29T01:00:00Z", to: "2026-12-29T01:10:00Z", healthy_from: "2026-12-29T00:48:00Z", healthy_to: "2026-12-29T00:58:00Z" };
const ONSET = Date.parse(WINDOWS.from) / 1000;

// A value is a function of the seconds since the onset.
const level = (usual, later, delay = 0) => (secs) => (secs < delay ? usual : later);
const deployment = (wanted, available) => ({
  labels: 'job="kube-state-metrics",namespace="shop",deployment="worker"',
  gauges: { kube_deployment_spec_replicas: wanted, kube_deployment_status_replicas_available: available, kube_deployment_status_replicas_unavailable: (secs) => wanted(secs) - available(secs) },
});
const mysql = (ready) => ({ labels: 'job="mysql"', gauges: { mysql_up: level(1, 1), mysql_global_status_wsrep_ready: ready } });

const CASES = [
  { name: "an unreachable Elasticsearch", isFault: true, labels: 'job="search"', gauges: { elasticsearch_clusterinfo_up: level(1, 0, 150) } },
  { name: "a Galera node without a quorum", isFault: true, ...mysql(level(1, 0)) },
  { name: "a database without Galera", isFault: false, ...mysql(level(0, 0)) },
  { name: "scaling up", isFault: false, ...deployment(level(2, 10), level(2, 10, 90)) },
  { name: "scaling up from zero", isFault: false, ...deployment(level(0, 4), level(0, 4, 90)) },
  { name: "scaling up with pods that never start", isFault: true, ...deployment(level(2, 10), level(2, 2)) },
  { name: "losing pods", isFault: true, ...deployment(level(10, 10), level(10, 2)) },
];

let prometheus;
let server;
before(async () => {
  const lines = [];
  for (const [cluster, { labels, gauges }] of CASES.entries()) {
    for (const [name, value] of Object.entries({ up: () => 1, ...gauges })) {
      for (let secs = -1200; secs <= 600; secs += 30) lines.push(`${name}{cluster="${cluster}",instance="host-1:9100",${labels}} ${value(secs)} ${ONSET + secs}\n`);
    }
  }
  prometheus = await serveSamples(`${lines.join("")}# EOF\n`);
  server = await startRoom(`[api]\nrequests_per_minute = 1000000\n${describeMetrics(prometheus)}`, METRICS);
});
after(async () => {
  await server?.stop();
  await prometheus?.stop();
});

for (const [cluster, { name, isFault }] of CASES.entries()) {
  test(`${name} ${isFault ? "stands out" : "is no lead"}`, async () => {
    const { page } = await scanStreams(server, [METRICS], { ...WINDOWS, matchers: `cluster="${cluster}"` });
    const leads = page.services.services.filter(({ state }) => state === "stands_out");
    assert.equal(leads.length, Number(isFault), leads.map(({ headline }) => headline).join("\n"));
  });
}
