// The simulator answers typed queries as a real Prometheus does. The queries are in the text files of this folder.

import "../../support/time-limits.mjs";
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { NOW, PAGED_AT, ask, askBoth, findDifference, hasResults } from "../../support/twins.mjs";

const INSTANT = "/api/v1/query";
const RANGE = "/api/v1/query_range";

/** Each query is asked at a scrape, between two, after the clock, and over a range with a short step and one with a long step. */
const MOMENTS = [
  [INSTANT, { time: PAGED_AT }],
  [INSTANT, { time: PAGED_AT + 492.25 }],
  [INSTANT, { time: NOW + 100 }],
  [RANGE, { start: PAGED_AT - 660, end: PAGED_AT - 60, step: 20 }],
  [RANGE, { start: PAGED_AT - 1500.5, end: NOW + 600, step: "6m7s" }],
];

/** A file has a query on each line, apart from comments. */
function readQueries(name) {
  const lines = readFileSync(new URL(name, import.meta.url), "utf8").split("\n");
  return lines.filter((line) => line && !line.startsWith("#"));
}

/** Fails if any answer differs. Returns the queries that never had a result. */
async function compareAll(queries) {
  const [differences, empty] = [[], []];
  for (const query of queries) {
    const answers = await Promise.all(MOMENTS.map(([path, times]) => askBoth(path, { query, ...times })));
    const found = answers.map((pair) => findDifference(pair, query));
    const first = found.findIndex(Boolean);
    if (first >= 0) differences.push(`${query}\n  at ${JSON.stringify(MOMENTS[first][1])}\n  ${found[first]}`);
    if (!answers.some(({ real }) => hasResults(real))) empty.push(query);
  }
  assert.ok(differences.length === 0, differences.join("\n"));
  return empty;
}

test("every operator, aggregation and function gives the same results", async (context) => {
  const queries = readQueries("language.txt");
  context.diagnostic(`${queries.length} queries`);
  assert.deepEqual(await compareAll(queries), []);
});

test("the lock convoy's detection queries and the demo's recorded ones give the same results", async (context) => {
  const queries = readQueries("convoy.txt");
  const empty = await compareAll(queries);
  context.diagnostic(`${queries.length} queries, of which these have no result in the drill:\n${empty.join("\n")}`);
  assert.ok(empty.length < queries.length / 10);
});

test("a query that selects nothing is empty on both", async () => {
  const queries = readQueries("empty.txt");
  assert.deepEqual(await compareAll(queries), queries);
});

test("an invalid query fails in the same way", async () => {
  const differences = [];
  for (const query of readQueries("invalid.txt")) {
    const { real, simulated } = await askBoth(INSTANT, { query, time: PAGED_AT });
    // The parsers have their own words, but Inquest recognizes a failure by these.
    const readCause = ({ error }) => error?.match(/parse error|many-to-many/)?.[0] ?? error;
    const [expected, found] = [real, simulated].map((answer) => `${answer.code} ${answer.errorType} ${readCause(answer)}`);
    if (real.status !== "error" || expected !== found) differences.push(`${query}\n  ${expected} became ${found}`);
  }
  assert.ok(differences.length === 0, differences.join("\n"));
});

test("what the simulator cannot answer alike is refused by name", async () => {
  for (const [query, name] of [
    ["predict_linear(up[5m] @ end(), 60)", "@ in this call of predict_linear"],
    ["topk(time() % 3, up @ end())", "@ in topk"],
    ["timestamp(up @ end() offset 1m)", "timestamp with both @ and offset"],
    ["year(vector(NaN))", "NaN as a date"],
    ['up{job=~"\\\\153afka"}', "back references and octal escapes"],
    [`${"(".repeat(300)}up${")".repeat(300)}`, "a query nested more than 256 deep"],
  ]) {
    const { real, simulated } = await askBoth(RANGE, { query, start: PAGED_AT, end: NOW, step: 60 });
    assert.equal(real.status, "success", query);
    assert.ok(simulated.error.startsWith(`the simulated Prometheus does not support ${name}`), simulated.error);
  }
});

test("a query ends at its timeout", async () => {
  const params = { query: "count_over_time((vector(1) > 2)[10h:1ms])", timeout: "1ms" };
  const { code, errorType } = await ask(process.env.LAB_SIMULATOR, INSTANT, params);
  assert.deepEqual([code, errorType], [503, "timeout"]);
});

test("parameters are read alike, and their errors have the same words", async () => {
  const range = { query: "up", start: PAGED_AT, end: NOW, step: 60 };
  for (const [path, params] of [
    [INSTANT, { query: "up", time: "2026-12-01T13:00:07.5+01:00" }],
    [INSTANT, { query: "time()", time: -1.5 }],
    [INSTANT, { query: "up", time: PAGED_AT, timeout: "20s" }],
    [INSTANT, { query: "up", timeout: "soon" }],
    [RANGE, { ...range, step: 7.25 }],
    [RANGE, { ...range, end: PAGED_AT }],
    [RANGE, { ...range, query: "max(kafka_network_requestmetrics_totaltimems)", start: PAGED_AT - 9 * 86_400, step: "30m" }],
    [RANGE, { ...range, query: "1", end: PAGED_AT + 11_000, step: 1 }],
    [RANGE, { ...range, end: PAGED_AT + 11_001, step: 1 }],
    [RANGE, { ...range, end: PAGED_AT - 1 }],
    [RANGE, { ...range, start: "noon" }],
    [RANGE, { ...range, step: 0 }],
    [RANGE, { ...range, step: "1s1m" }],
    [RANGE, { ...range, query: "up[5m]" }],
    [RANGE, { ...range, query: '"text"' }],
    [RANGE, { query: "up" }],
    ["/api/v1/series", {}],
  ]) {
    for (const method of ["GET", "POST"]) {
      const answers = await askBoth(path, params, method);
      assert.equal(findDifference(answers), undefined, JSON.stringify(params));
      assert.equal(answers.simulated.error, answers.real.error);
    }
  }
});

test("series, labels and their values are listed alike", async () => {
  const match = (...selectors) => selectors.map((selector) => ["match[]", selector]);
  for (const [path, params] of [
    ["/api/v1/labels", []],
    ["/api/v1/labels", match("kafka_consumergroup_lag", "up")],
    ["/api/v1/label/__name__/values", []],
    ["/api/v1/label/__name__/values", match('{__name__=~"(?i:.*KAFKA.*)"}')],
    ["/api/v1/label/topic/values", []],
    ["/api/v1/label/pod/values", match('kube_pod_container_info{image=~".+"}', 'up{pod!="broker-a"}')],
    ["/api/v1/series", match("up", '{job="kafka", pod="broker-a", request=""}')],
    ["/api/v1/series", [...match("ALERTS"), ["start", PAGED_AT - 200], ["end", PAGED_AT - 100]]],
  ]) {
    const answers = await askBoth(path, params, "GET");
    assert.equal(findDifference(answers), undefined, `${path} ${params}`);
    assert.ok(hasResults(answers.real), `${path} ${params}`);
  }
});

test("the targets are those that `up` reports", async () => {
  const { data: up } = await ask(process.env.LAB_PROMETHEUS, INSTANT, { query: "up", time: NOW });
  const { data } = await ask(process.env.LAB_SIMULATOR, "/api/v1/targets", {}, "GET");
  const expected = up.result.map(({ metric, value }) => ({ labels: metric, health: value[1] === "1" ? "up" : "down" }));
  assert.ok(expected.length > 0);
  assert.deepEqual(data.activeTargets.map(({ labels, health }) => ({ labels: { __name__: "up", ...labels }, health })), expected);
});

test("the build has Prometheus's fields and version, and says that it is simulated", async () => {
  const { real, simulated } = await askBoth("/api/v1/status/buildinfo", {}, "GET");
  const { application, ...build } = simulated.data;
  assert.equal(application, "Simulated Prometheus");
  assert.deepEqual(Object.keys(build), Object.keys(real.data));
  assert.ok(real.data.version.startsWith(build.version), `the simulator follows Prometheus ${build.version}, but the lab has ${real.data.version}`);
});
