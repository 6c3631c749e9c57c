// Prometheus and VictoriaMetrics. `start` loads OpenMetrics text and returns the server's URL.

import assert from "node:assert/strict";
import { until } from "../browser/desk.mjs";
import { serveSamples } from "../browser/prometheus.mjs";
import { buildGoProgram, startProcess } from "./processes.mjs";

async function startPrometheus(t, samples, program) {
  const { url, stop } = await serveSamples(samples, program);
  t.after(stop);
  return url;
}

export const buildVictoriaProgram = (name) => buildGoProgram(`github.com/VictoriaMetrics/VictoriaMetrics/app/${name}`, "v1.151.0");

async function startVictoriaMetrics(t, history) {
  // VictoriaMetrics completes only the names of current series.
  const samples = `matrix_level{pod="a.1"} 7\n${history}`;
  const program = buildVictoriaProgram("victoria-metrics");
  const url = await startProcess(t, program, (port) => ["-retentionPeriod=100y", `-httpListenAddr=127.0.0.1:${port}`], "/health");
  assert.ok((await fetch(`${url}/api/v1/import/prometheus`, { method: "POST", body: samples })).ok);
  const count = samples.match(/^[^#\n]/gm).length;
  await until("the samples", async () => {
    await fetch(`${url}/internal/force_flush`);
    const rows = await (await fetch(`${url}/api/v1/export/csv?format=__timestamp__:unix_s&match[]={__name__!=""}`)).text();
    return rows.match(/^\d/gm)?.length === count;
  });
  return url;
}

export const buildPrometheus3 = () =>
  buildGoProgram("github.com/prometheus/prometheus/cmd/prometheus", "v0.316.0", "-X github.com/prometheus/common/version.Version=3.16.0");

/** `dialect` has queries that are specific to a server, with their values for the samples in metrics.mjs. */
export const metricStores = {
  prometheus2: {
    title: "Prometheus 2",
    reports: "Prometheus 2.",
    start: startPrometheus,
    dialect: { "holt_winters(matrix_level[5m], 0.5, 0.5)": 7 },
  },
  prometheus3: {
    title: "Prometheus 3.16",
    start: (t, samples) => startPrometheus(t, samples, buildPrometheus3()),
    dialect: { "rate(matrix_requests_total[5m*2])": 2, "matrix_level offset (1h/2)": 7, "matrix_level + 1_000": 1007 },
    hasUtf8Names: true,
  },
  victoriametrics: {
    title: "VictoriaMetrics 1.151",
    reports: "Prometheus-compatible",
    start: startVictoriaMetrics,
    dialect: { "rate(matrix_requests_total)": 2, "matrix_absent default 3": 3, "topk_max(3, matrix_level)": 7, "WITH (x = matrix_level) x * x": 49 },
    hasUtf8Names: true,
  },
};
