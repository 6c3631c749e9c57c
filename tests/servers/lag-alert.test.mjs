// An alert on consumer lag fills the Consumer groups page, which says whose offsets have stopped.

import assert from "node:assert/strict";
import { test } from "node:test";
import { serveSamples } from "../browser/prometheus.mjs";
import { describeMetrics, openFromAlert } from "../browser/recordings.mjs";

const START = Date.UTC(2026, 9, 1, 10) / 1000;
const STOP_MINUTE = 52;
const RULE = "sum by (consumergroup) (kafka_consumergroup_lag) > 100";

/** One sample every 15 s for an hour. `offset` and `lag` take the minute. */
function partition(group, number, offset, lag) {
  const labels = `{consumergroup="${group}",topic="orders",partition="${number}"}`;
  const series = (name, value) => Array.from({ length: 241 }, (_, index) => `${name}${labels} ${value(index / 4)} ${START + 15 * index}\n`);
  return [...series("kafka_consumergroup_current_offset", offset), ...series("kafka_consumergroup_lag", lag)];
}

const moving = (minute) => 60 * minute;
const isPaused = (minute) => minute > 20 && minute < 30;
const SAMPLES = [
  partition("billing", 0, (minute) => moving(Math.min(minute, STOP_MINUTE)), (minute) => moving(Math.max(0, minute - STOP_MINUTE))),
  partition("billing", 1, moving, () => 0),
  partition("slow", 0, moving, () => 40),
  partition("idle", 0, () => 500, () => 0),
  partition("transactional", 0, () => 500, () => 1),
  partition("recovered", 0, (minute) => moving(isPaused(minute) ? 20 : minute), (minute) => (isPaused(minute) ? 30 : 0)),
];

test("the page opens with the groups, and names only the one that has stopped", async (t) => {
  const prometheus = await serveSamples(`${SAMPLES.flat().join("")}# EOF\n`);
  t.after(() => prometheus.stop());
  const alert = {
    status: "firing",
    startsAt: "2026-10-01T10:56:00Z",
    labels: { alertname: "ConsumerLag", consumergroup: "billing" },
    generatorURL: `${prometheus.url}/graph?g0.expr=${encodeURIComponent(RULE)}&g0.tab=1`,
  };
  const server = await openFromAlert({ blind_cutoff: "2026-10-01T11:00:00Z", webhook: { groupKey: "lag", alerts: [alert] } }, describeMetrics(prometheus));
  t.after(() => server.stop());

  const { view } = await (await server.ada.get(`/rpc/consumer-groups?slug=${server.slug}`)).json();
  assert.match(view.snapshot?.summary ?? "empty", /Most lag: billing \(480\)/);
  assert.match(view.snapshot.summary, /Offsets have stopped while messages wait: billing on orders-0 since 1 Oct 2026 10:52:\d\d UTC, from E-\d+\./);
});
