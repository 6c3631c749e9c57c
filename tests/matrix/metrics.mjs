// The checks for servers with the Prometheus API.

import assert from "node:assert/strict";
import { checkSource, connect, describeSource } from "../support/connected.mjs";
import { checkCase, metricCases, openMetrics } from "../lab/diagnosis-cases.mjs";

const START = Date.parse("2026-09-10T13:00:00Z") / 1000;
const at = (secs) => new Date(1000 * (START + secs)).toISOString();
const hour = { from: at(600), to: at(4200), step: "60s" };

/** Two hours of samples, 15 s apart. */
const generate = (series, value) => Array.from({ length: 481 }, (_, index) => `${series} ${value(15 * index)} ${START + 15 * index}\n`).join("");
const samples = [
  generate('matrix_level{pod="a.1"}', () => 7),
  generate("matrix_requests_total", (secs) => 2 * secs),
  generate("matrix_errors", (secs) => (secs <= 1800 ? 1 : 0)),
  openMetrics,
].join("");

/** Starts the server and Inquest. Returns the checks by table column. */
export async function prepareMetricChecks(t, server) {
  const url = await server.start(t, samples);
  const source = (...keys) => describeSource("prometheus", url, ...keys);
  const { query, read, rest } = await connect(t, { metrics: source(), limited: source("policy.max_window_hours = 1"), traced: source('params = { stats = "all", trace = "1" }') });
  const run = (text, fields = hour) => query("metrics", text, fields);
  const dialect = Object.entries({ ...server.dialect, 'matrix_level{pod=~"\\\\Qa.1\\\\E"}': 7, "matrix_level{pod=~`[\\w-.]+\\d`}": 7 });

  return {
    Health: {
      async "the check passes and names the product"() {
        const { code, output } = await checkSource(t, source());
        assert.ok(code === 0 && output.includes(`version: ${server.reports ?? server.title}`), output);
      },
      async "a wrong path fails the check"() {
        assert.equal((await checkSource(t, describeSource("prometheus", `${url}/wrong`))).code, 2);
      },
    },
    Outcomes: Object.fromEntries(
      Object.entries({ value: "matrix_level", zero: "matrix_level - 7", no_data: "matrix_absent", failed: "no_such_function(matrix_level)" }).map(
        ([outcome, text]) => [outcome, async () => assert.equal((await run(text)).outcome, outcome)],
      ),
    ),
    Windows: {
      async "a range has every point"() {
        const [{ points, first, last }] = (await run("matrix_requests_total")).data.series;
        assert.deepEqual([points, first, last], [61, 1200, 8400]);
      },
      async "a window between steps is not moved"() {
        const { outcome, warnings } = await run("matrix_errors", { from: at(1850), to: at(5450), step: "60s" });
        assert.deepEqual([outcome, warnings], ["zero", []]);
      },
    },
    Languages: Object.fromEntries(
      dialect.map(([text, value]) => [text, async () => {
        const { data, error } = await run(text, { to: hour.to });
        assert.ok(Math.abs(data?.series[0].value - value) < 1e-9, JSON.stringify(error ?? data));
      }]),
    ),
    Completion: {
      async "label values are listed"() {
        assert.deepEqual((await rest.call("/source?stream=metrics&metric=matrix_level&label=pod")).names, ["a.1"]);
      },
      ...(server.hasUtf8Names && {
        async "UTF-8 names are accepted"() {
          const { total, warnings } = await rest.call("/source?stream=metrics&metric=http.requests&label=service.name");
          assert.deepEqual([total, warnings], [0, []]);
        },
      }),
    },
    Options: {
      async "extra parameters reach the server"() {
        const { id } = await query("traced", "matrix_level", hour);
        assert.match(await read(`${id}/raw`), /"timings"|"trace"/);
      },
      async "limits apply to the server's own dialect"() {
        const { body } = await rest.send("/queries", { ...hour, from: at(0), stream: "limited", query: dialect[0][0] });
        assert.match(body.detail, /allows at most 1 h/);
      },
    },
    Diagnosis: Object.fromEntries(metricCases.map((one) => [one.name, () => checkCase(rest, "metrics", one)])),
  };
}
