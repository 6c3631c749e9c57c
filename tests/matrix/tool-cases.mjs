// The calls to each MCP server, for tool-calls.mjs. Expected values are the back end's own answers to the same questions.

import assert from "node:assert/strict";
import { kubernetesCases } from "./kubernetes-cases.mjs";
import { readRows } from "./traces.mjs";

const RANGE = { start: "2026-12-29T03:13:00Z", end: "2026-12-29T03:17:00Z", step: "30s" };
const REQUEST_RATES = { query: "sum by (application) (rate(http_server_requests_seconds_count[1m]))", ...RANGE };
const REQUEST_COUNTS = { query: "sum by (application) (http_server_requests_seconds_count)", time: RANGE.end };
const PROBLEMS = { query: { terms: { "level.keyword": ["WARN", "ERROR"] } }, sort: ["@timestamp"] };
const ALL_LINES = { query: { match_all: {} }, sort: ["@timestamp"] };
const LINES_BY_SERVICE = { size: 0, aggs: { service: { terms: { field: "application.keyword" } } } };
const NO_LINES = { query: { term: { "level.keyword": "FATAL" } } };

const buildCall = (name, toolArguments = {}) => ({ name, arguments: toolArguments });
const buildInstantQuery = (query) => buildCall("execute_query", { query, time: RANGE.end });
const buildSearch = (dsl, options) => buildCall("SearchIndexTool", { index: "parcels", query_dsl: dsl, ...options });
const sum = (numbers) => numbers.reduce((total, number) => total + number, 0);
/** As results round fractions. */
const round = (value) => Number(Number(value).toPrecision(4));

function listPrometheusChecks({ run, checkNumbers, open, calculate }, askBackEnd) {
  const ask = async (endpoint, parameters) => (await askBackEnd(`/api/v1/${endpoint}?${new URLSearchParams(parameters)}`)).data;
  const askCounts = async () => Object.fromEntries((await ask("query", REQUEST_COUNTS)).result.map(({ metric, value }) => [metric.application, Number(value[1])]));
  const askNames = () => ask("label/__name__/values", { "match[]": '{__name__=~".*kafka.*"}' });
  const runCounts = () => run(buildCall("execute_query", REQUEST_COUNTS));
  const runRates = () => run(buildCall("execute_range_query", REQUEST_RATES));
  const runNames = () => run(buildCall("list_metrics", { filter_pattern: "kafka" }));
  return {
    async "a range is read as series"() {
      const { result } = await ask("query_range", REQUEST_RATES);
      const expected = result.map(({ metric, values }) => [metric.application, values.length, round(values[0][1]), round(values.at(-1)[1])]);
      const { series } = (await runRates()).data;
      assert.deepEqual(series.map(({ labels, points, first, last }) => [labels.application, points, first, last]).sort(), expected.sort());
    },
    async "an instant vector has a value for each series"() {
      const { series } = (await runCounts()).data;
      assert.deepEqual(Object.fromEntries(series.map(({ labels, value }) => [labels.application, value])), await askCounts());
    },
    async "a list of names has a line for each"() {
      assert.deepEqual((await runNames()).data.lines.map(({ text }) => text), await askNames());
    },
    async "a citation opens its name"() {
      const { cite } = (await runNames()).data.lines[20];
      assert.equal((await open(cite)).lines.find((line) => line.cite === cite).text, (await askNames())[20]);
    },
    async "a number is checked against its series"() {
      const counts = await askCounts();
      const { id } = await runCounts();
      const claim = (count) => checkNumbers(`scan-ingest had served ${count} requests.`, id);
      assert.deepEqual(await claim(counts["scan-ingest"]), ["found"]);
      assert.deepEqual(await claim(counts["rating-service"]), ["absent"]);
    },
    async "a calculation reads every sample"() {
      const samples = (await ask("query_range", REQUEST_RATES)).result.flatMap(({ values }) => values.map(([, value]) => Number(value)));
      const [[count, total]] = await calculate((await runRates()).id, (table) => `SELECT count(*), sum(value) FROM ${table}`);
      assert.deepEqual([count, round(total)], [samples.length, round(sum(samples))]);
    },
  };
}

function listOpenSearchChecks({ run, checkNumbers, open, calculate }, askBackEnd) {
  const search = (dsl) => {
    const body = { ...dsl, _source: ["@timestamp", "message", "level"] };
    return askBackEnd(`/parcels/_search?${new URLSearchParams({ source: JSON.stringify(body), source_content_type: "application/json" })}`);
  };
  const askProblems = async () => (await search(PROBLEMS)).hits.hits.map((hit) => hit._source);
  const askServices = async () => (await search(LINES_BY_SERVICE)).aggregations.service.buckets.map((bucket) => [bucket.key, bucket.doc_count]);
  const runServices = () => run(buildSearch(LINES_BY_SERVICE, { size: 0 }));
  const expectProblems = (options) => async () => {
    const { lines } = (await run(buildSearch(PROBLEMS, options))).data;
    const expected = (await askProblems()).map((document) => [Date.parse(document["@timestamp"]), document.message]);
    assert.deepEqual(lines.map(({ time, text }) => [Date.parse(time), text]), expected);
  };
  return {
    "hits are read as log lines": expectProblems(),
    "hits in CSV are the same lines": expectProblems({ format: "csv" }),
    async "a page of hits says how many matched"() {
      const { data } = await run(buildSearch(ALL_LINES));
      const { hits } = await search(ALL_LINES);
      assert.deepEqual([data.lines.length, data.hits], [hits.hits.length, hits.total.value]);
    },
    async "an aggregation is a table"() {
      assert.deepEqual((await runServices()).data.table.rows, await askServices());
    },
    async "a list of objects is a table"() {
      const [expected] = await askBackEnd("/_cat/indices?format=json&h=index,docs.count");
      const rows = readRows((await run(buildCall("ListIndexTool"))).data);
      assert.deepEqual(rows.map((row) => [row.index, row["docs.count"]]), [[expected.index, Number(expected["docs.count"])]]);
    },
    async "text with columns is a table"() {
      const expected = await askBackEnd("/_cat/shards/parcels?format=json&h=prirep,state");
      const rows = readRows((await run(buildCall("GetShardsTool", { index: "parcels" }))).data);
      assert.deepEqual(rows.map(({ prirep, state }) => ({ prirep, state })), expected);
    },
    async "a citation opens its line"() {
      const { cite } = (await run(buildSearch(PROBLEMS))).data.lines[3];
      assert.equal((await open(cite)).lines.find((line) => line.cite === cite).text, (await askProblems())[3].message);
    },
    async "a number is checked against the cited row"() {
      const [[, firstCount], [service, count]] = await askServices();
      const { id, data } = await runServices();
      const claim = (lines) => checkNumbers(`${service} logged ${lines} lines (${data.cites[1]}).`, id);
      assert.deepEqual(await claim(count), ["found"]);
      assert.deepEqual(await claim(firstCount), ["absent"]);
    },
    async "a calculation reads the fields of lines"() {
      const expected = (await askProblems()).filter(({ level }) => level === "WARN").length;
      const { id } = await run(buildSearch(PROBLEMS));
      assert.deepEqual(await calculate(id, (table) => `SELECT count(*) FROM ${table} WHERE level = 'WARN'`), [[expected]]);
    },
  };
}

/**
 * For each server: the allowed `tools`, a tool that it offers but that is `forbidden`, a call whose reply is the same when it is `repeated`,
 * calls whose replies are `empty`, and a `failing` one.
 */
export const toolCases = {
  "prometheus-mcp": {
    reportedName: "Prometheus MCP",
    tools: ["execute_query", "execute_range_query", "list_metrics"],
    forbidden: { call: buildCall("get_targets"), readOnlyHint: true },
    repeated: buildCall("execute_query", REQUEST_COUNTS),
    empty: {
      "a vector without series": buildInstantQuery("no_such_metric"),
      "a range without series": buildCall("execute_range_query", { query: "no_such_metric", ...RANGE }),
      "an empty list with a count of 0": buildCall("list_metrics", { filter_pattern: "no_such" }),
    },
    failing: { call: buildInstantQuery("no_such_function(up)"), message: /400 Client Error/ },
    listReplyChecks: listPrometheusChecks,
  },
  "opensearch-mcp": {
    reportedName: "opensearch-mcp-server",
    tools: ["SearchIndexTool", "ListIndexTool", "GetShardsTool"],
    forbidden: { call: buildCall("GenericOpenSearchApiTool", { path: "/parcels/_count" }) },
    repeated: buildSearch(PROBLEMS, { format: "csv" }),
    empty: {
      "a search with a total of 0": buildSearch(NO_LINES),
      "an aggregation without buckets": buildSearch({ ...NO_LINES, ...LINES_BY_SERVICE }, { size: 0 }),
    },
    failing: { call: buildSearch(ALL_LINES, { index: "absent" }), message: /no such index \[absent\]/ },
    listReplyChecks: listOpenSearchChecks,
  },
  "kubernetes-mcp": kubernetesCases,
};
