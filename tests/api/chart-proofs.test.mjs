// Charts in the post-mortem and in files. Expected values are those that the source's answer is built with.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { createToken } from "../support/agents.mjs";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { openCase } from "./proof.mjs";

const stream = "prometheus";
const [FROM, TO] = ["2026-09-10T13:00:00Z", "2026-09-10T13:30:00Z"];
const MIB = 2 ** 20;

/** One sample a minute. */
function buildSeries(metric, valueAt) {
  return { metric, values: Array.from({ length: 31 }, (_, minute) => [Date.parse(FROM) / 1000 + 60 * minute, String(valueAt(minute))]) };
}

// The heap climbs from 20 to 80 MiB between 13:10 and 13:16. The queue jumps from 3 to 4,200 at 13:20.
const result = [
  buildSeries({ __name__: "app_heap_bytes", pod: "web-1" }, (minute) => (20 + 10 * Math.min(Math.max(minute - 10, 0), 6)) * MIB),
  buildSeries({ __name__: "app_heap_bytes", pod: "web-2" }, () => 24 * MIB),
  buildSeries({ __name__: "app_queue_length", pod: "web-1" }, (minute) => (minute < 20 ? 3 : 4200)),
];
const body = JSON.stringify({ status: "success", data: { resultType: "matrix", result } });
const server = await startPrometheusRoom((_, response) => response.setHeader("content-type", "application/json").end(body));
after(() => server.stop());
const token = createToken(server.data, "Script", { user: "Ada" });

async function queryBothMetrics() {
  const incident = await openCase(server, token, stream);
  const query = '{__name__=~"app_heap_bytes|app_queue_length"}';
  const { id } = await incident.call("/queries", { stream, query, from: FROM, to: TO, step: "60s" });
  return { ...incident, id };
}

test("a proof keeps the metric that its claim names, and calls no ramp a step", async () => {
  const { id, prove } = await queryBothMetrics();
  const proof = await prove("The heap of web-1 grows to 80 MiB.", id);
  assert.match(proof, /web-1 was 20 MiB at 13:00:00 and 80 MiB at 13:30:00\./);
  assert.match(proof, /web-2 stayed at 24 MiB/);
  assert.match(proof, /1 other metric not shown/);
  assert.doesNotMatch(proof, /4,200/);
});

test("the file of a result with two metrics has an axis for each", async () => {
  const { id, slug } = await queryBothMetrics();
  const svg = await (await server.ada.get(`/i/${slug}/${id}/chart.svg?file=true`)).text();
  assert.equal(svg.match(/>0<\/text>/g).length, 2);
  for (const peak of ["83.9 MB", "4,200"]) assert.ok(svg.includes(`>${peak}</text>`), peak);
  assert.doesNotMatch(svg, /var\(--/);
});
