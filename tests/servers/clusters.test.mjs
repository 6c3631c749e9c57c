// Restarts of pods that keep their names, and volumes that fill up, through a real Prometheus.

import assert from "node:assert/strict";
import { test } from "node:test";
import { serveSamples } from "../browser/prometheus.mjs";
import { describeMetrics, openFromAlert } from "../browser/recordings.mjs";
import { connect, describeSource } from "../support/connected.mjs";
import { loadServices } from "../support/order.mjs";

const START = Date.parse("2026-11-04T10:00:00Z") / 1000;
const END_MINUTE = 30;
const minute = (count) => new Date(1000 * (START + 60 * count)).toISOString().replace(".000", "");

/** A pod has another address in each stay. A stay lasts `from` one minute `to` another, and its scrapes fail from `down` to `back`. */
const PODS = {
  "db-0": [{ to: 16 }, { from: 16.5 }],
  "db-1": [{ to: 18 }, { from: 18.5 }],
  "db-2": [{ to: 20 }, { from: 20.5 }],
  "cache-0": [{ to: 16 }, { from: 16.5 }],
  "cache-1": [{ to: 16 }, { from: 16.5 }],
  "queue-0": [{ to: 16 }, { from: 16.5 }],
  "queue-1": [{ to: 17 }, { from: 17.5, down: 0 }],
  "index-0": [{ down: 15, to: 20 }, { from: 20 }],
  "store-0": [{ down: 16, back: 18 }],
  "store-1": [{ down: 16 }],
};

/** Each of the `series` has a `name`, `labels` and a function that gives its `value` in a minute, if it has one. */
function writeSamples(series) {
  const times = Array.from({ length: 6 * END_MINUTE + 1 }, (_, index) => 10 * index);
  const write = ({ name, labels, value }) =>
    times.filter((secs) => value(secs / 60) !== undefined).map((secs) => `${name}{namespace="prod",${labels}} ${value(secs / 60)} ${START + secs}\n`);
  return `${series.flatMap(write).join("")}# EOF\n`;
}

async function look(context, series, labels) {
  const prometheus = await serveSamples(writeSamples(series));
  context.after(() => prometheus.stop());
  const alerts = [{ status: "firing", labels: { alertname: "Trouble", namespace: "prod", ...labels }, annotations: {}, startsAt: minute(27) }];
  const webhook = { version: "4", status: "firing", groupKey: "trouble", commonLabels: alerts[0].labels, alerts };
  const server = await openFromAlert({ webhook, blind_cutoff: minute(END_MINUTE) }, describeMetrics(prometheus));
  context.after(() => server.stop());
  return loadServices(server);
}

test("a pod that returns has restarted, and one that does not is named", async (context) => {
  const series = Object.entries(PODS).flatMap(([pod, stays], podIndex) =>
    stays.map(({ from = 0, to = Infinity, down = Infinity, back = Infinity }, stayIndex) => ({
      name: "up",
      labels: `job="pods",pod="${pod}",instance="10.0.${podIndex}.${stayIndex}:80"`,
      value: (now) => (now >= from && now < to ? Number(now < down || now >= back) : undefined),
    })),
  );
  const { services, events } = await look(context, series, {});
  const titles = [...services.flatMap((service) => service.events), ...events].map(({ title }) => title);
  assert.deepEqual(titles.sort(), [
    "cache restarted, and answered again by 10:16:30",
    "db restarted 3 instances in turn, and answered again by 10:20:30",
    "index-0 restarted, and answered again by 10:20:00",
    "index-0 stopped answering scrapes, and answered again by 10:20:00",
    "queue lost the instance queue-1",
    "queue-0 restarted, and answered again by 10:16:30",
    "store-0 stopped answering scrapes, and answered again by 10:18:00",
    "store-1 stopped answering scrapes",
  ]);
});

test("a volume that fills up is listed before the pod that then goes down", async (context) => {
  const labels = 'job="kubelet",persistentvolumeclaim="data-db-0"';
  const series = [
    { name: "up", labels: 'job="pods",pod="db-0",instance="db-0:80"', value: (now) => Number(now < 26) },
    { name: "kubelet_volume_stats_capacity_bytes", labels, value: () => 1e9 },
    { name: "kubelet_volume_stats_available_bytes", labels, value: (now) => (now < 25 ? 6e8 : 0) },
  ];
  const { order } = await look(context, series, { pod: "db-0" });
  assert.deepEqual(order.moved.map(({ service }) => service), ["volume data-db-0", "db"]);
});

test("a volume that filled up and was then emptied fell from its ceiling", async (context) => {
  const value = (now) => (now < 20 ? Math.min(100, 82 + now) : 10);
  const prometheus = await serveSamples(writeSamples([{ name: "space", labels: 'job="kubelet"', value }]));
  context.after(() => prometheus.stop());
  const { query } = await connect(context, { metrics: describeSource("prometheus", prometheus.url) });
  const reply = JSON.stringify(await query("metrics", "space", { from: minute(0), to: minute(END_MINUTE) }));
  assert.match(reply, /a high of 100 at 10:18:00, and was 10 at [\d:]+, with a step down at 10:20:00/);
  assert.match(reply, /"kind":"fell","at":"[^"]*T10:20:00Z"[^}]*"before":100,"after":10\b/);
});
