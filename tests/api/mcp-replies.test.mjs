// The reply of an MCP tool as evidence: charted, cited, checked, calculated on, compared and redacted, and never complete.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { connectHttp, createToken } from "../support/agents.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { startMcpReplay } from "../support/mcp-replay.mjs";
import { startRoom } from "../browser/stub.mjs";
import { openCase } from "./proof.mjs";

const stream = "tools";
const SEARCH = { index: "parcels", query_dsl: { query: { terms: { "level.keyword": ["WARN", "ERROR"] } }, sort: ["@timestamp"] } };
const PODS = [{ pod: "web-1", restarts: 317 }, { pod: "web-2", restarts: 4 }];
/** Long before any call, so that a chart over the call's own time would be empty. */
const START_SECS = Date.parse("2026-09-10T13:00:00Z") / 1000;

/** Made-up replies, in the shapes that the source code of common servers gives them. */
const SHAPES = JSON.parse(readFileSync(new URL("mcp-shapes.json", import.meta.url), "utf8"));

/** What the tool `run` returns next. */
let result;
const replay = await startMcpReplay("opensearch-mcp", [{ name: "run", reply: () => result }]);
const server = await startRoom(`[[source]]\nname = "${stream}"\nkind = "mcp"\nurl = "${replay.url}"\ntools = ["run", "SearchIndexTool"]\n`, stream);
after(async () => {
  await server.stop();
  replay.close();
});
const token = createToken(server.data, "Script", { user: "Ada" });

const asText = (value) => ({ content: [{ type: "text", text: typeof value === "string" ? value : JSON.stringify(value) }] });

async function openIncident() {
  const incident = await openCase(server, token, stream);
  const callTool = (name, toolArguments) => incident.call("/queries", { stream, query: `${name} ${JSON.stringify(toolArguments)}` });
  return {
    ...incident,
    callTool,
    receive(next, toolArguments = {}) {
      result = next;
      return callTool("run", toolArguments);
    },
    calculate: (sql, id) => incident.call("/calculations", { stream, sql: sql.replace("REPLY", id.replace("-", "_")) }),
    download: (path) => server.ada.get(`/i/${incident.slug}/${path}`),
    redact: (text) => confirmRedaction(server.ada.send, { slug: incident.slug, text, why: "A secret." }),
  };
}

test("series are charted and summarized over the times of their samples", async () => {
  const { receive, download, prove } = await openIncident();
  const values = Array.from({ length: 30 }, (_, minute) => [START_SECS + 60 * minute, minute < 15 ? "3" : "4200"]);
  const series = ["web-1", "web-2"].map((pod) => ({ metric: { __name__: "queue_length", pod }, values }));
  const reply = await receive(asText({ resultType: "matrix", result: series }), { query: "queue_length" });
  assert.deepEqual([reply.outcome, reply.complete], ["value", false]);
  assert.match(reply.headline, /13:15/);
  assert.doesNotMatch(reply.warnings.join(), /No series has data/);
  assert.match(await (await download(`${reply.id}/chart.svg?file=true`)).text(), /13:00.*13:29.*a point every 60 s/);
  const proof = await prove("The queue grew to 4200.", reply.id);
  assert.match(proof, /queue\\_length.*may be incomplete.*4,200/is);
  assert.doesNotMatch(proof, /No samples|ended|Searched/);
});

test("recorded search hits are log lines, as JSON and as CSV", async () => {
  const { callTool, prove } = await openIncident();
  const hits = await callTool("SearchIndexTool", SEARCH);
  const csv = await callTool("SearchIndexTool", { ...SEARCH, format: "csv" });
  const listEvents = (reply) => reply.data.lines.map(({ time, text }) => `${time} ${text}`);
  assert.equal(hits.data.lines.length, 7);
  assert.deepEqual(listEvents(csv), listEvents(hits));
  assert.deepEqual([hits.complete, csv.complete], [false, false]);

  const proof = await prove(`A shipment was too heavy (${hits.data.lines[0].cite}).`, hits.id);
  assert.match(proof, /WARN.*40000 g is over the limit/);
  assert.match(proof, /may be incomplete/);
});

test("a table is cited, checked, calculated on and exported", async () => {
  const { receive, call, calculate, download, prove } = await openIncident();
  const { id, data } = await receive(asText(`Pods:\n${JSON.stringify(PODS)}`));
  assert.deepEqual(data.table, { columns: ["pod", "restarts"], rows: [["web-1", 317], ["web-2", 4]] });
  assert.deepEqual(data.cites, [`${id}:1`, `${id}:2`]);
  assert.deepEqual((await (await download(`${id}/table.csv`)).text()).trim().split(/\r?\n/), ["pod,restarts", "web-1,317", "web-2,4"]);

  const check = async (text) => (await call("/findings", { stream, text, evidence: [id] })).numbers.map(({ status }) => status);
  assert.deepEqual([await check("web-1 had 317 restarts."), await check("web-1 had 731 restarts.")], [["found"], ["not_found"]]);

  const sum = await calculate("SELECT sum(restarts) AS restarts FROM REPLY", id);
  assert.deepEqual([sum.data.table.rows, sum.complete], [[[321]], false]);
  assert.match(sum.warnings.join(), /may be incomplete/);

  const proof = await prove(`One pod keeps restarting (${id}:1).`, id);
  assert.match(proof, /web-1.*317/);
  assert.match(proof, /may be incomplete/);
  const report = await call("/exports/post-mortem?format=markdown");
  assert.match(report, /\*\*run\*\*/);
  assert.match(report, /tools, tool run, called /);
});

test("a number that the reply only repeats from the call is not confirmed", async () => {
  const { receive, call } = await openIncident();
  for (const echo of [{ limit: 4321, errors: 317 }, "Looked at up to 4321 requests\nerrors: 317"]) {
    const { id } = await receive(asText(echo), { limit: 4321 });
    const check = async (text) => (await call("/findings", { stream, text, evidence: [id] })).numbers[0].status;
    assert.deepEqual([await check("There were 4321 errors."), await check("There were 317 errors.")], ["not_found", "found"]);
  }
});

test("an agent's queries are marked as destructive, since a tool may write", async (t) => {
  const { client } = await connectHttp(server.address, createToken(server.data, "Helper", { user: "Ada", agent: true }));
  t.after(() => client.close());
  const { tools } = await client.listTools();
  const isDestructive = (name) => tools.find((tool) => tool.name === name).annotations.destructiveHint;
  assert.deepEqual(["run_query", "run_comparison", "calculate"].map(isDestructive), [true, true, false]);
});

test("a reply's page is titled by its tool", async () => {
  const { receive, download } = await openIncident();
  const { id } = await receive(asText(PODS), { namespace: "shop" });
  assert.match(await (await download(id)).text(), /Reply of the tool “run”/);
});

test("the rows are stored beside the raw reply", async () => {
  const { receive, download } = await openIncident();
  const { id } = await receive(asText("first\nsecond"));
  assert.equal(id, "E-1");
  assert.deepEqual((await (await download("E-1/raw")).json()).result, asText("first\nsecond"));
  const { lines } = (await (await download("E-2/raw")).json()).data;
  assert.deepEqual(lines.map(({ index, message }) => [index, message]), [[1, "first"], [2, "second"]]);
});

test("an empty reply is not a zero, and cannot be counted or verified", async () => {
  const { receive, call, calculate } = await openIncident();
  const noHits = { _shards: { total: 1, successful: 1 }, hits: { total: { value: 0, relation: "eq" }, hits: [] } };
  for (const empty of [{ content: [] }, asText([]), asText(noHits)]) {
    const reply = await receive(empty);
    assert.deepEqual([reply.outcome, reply.complete, reply.data?.hits], ["no_data", false, undefined]);
    assert.match(reply.hints.join(), /cannot show absence/);
    await assert.rejects(calculate("SELECT count(*) FROM REPLY", reply.id), /has no/);
    await assert.rejects(call(`/evidence/${reply.id}/control`, { from: "now-2d", to: "now-1d" }), /control/);
  }
});

test("neither a reply nor a calculation on it passes a test as not seen", async () => {
  const { receive, call, calculate } = await openIncident();
  const tests = ["A database pod restarts.", "A cache pod restarts."].map((text) => ({ stream, refuted_if: text }));
  const { hypothesis } = await call("/hypotheses", { text: "Only the web pods are affected.", tests });
  const { id } = await receive(asText(PODS));
  const count = await calculate("SELECT count(*) AS pods FROM REPLY WHERE pod LIKE 'cache%'", id);
  assert.match(count.hints.join(), /cannot show absence/);
  for (const [position, evidence] of [id, count.id].entries()) {
    const recorded = await call(`/questions/${hypothesis.tests[position].question}/test-result`, { result: "not_refuted", text: "None is listed.", evidence: [evidence] });
    assert.match(JSON.stringify(recorded), /does not count as an attempt: a tool's reply may be incomplete/);
  }
});

test("an error is a failure, and plain text may be one", async () => {
  const { receive } = await openIncident();
  const failed = await receive({ ...asText("connection refused"), isError: true });
  assert.deepEqual([failed.outcome, failed.error.source_message], ["failed", "connection refused"]);
  assert.match((await receive(asText("connection refused"))).warnings.join(), /or an error message/);
});

test("the replies of common servers are read as what they are", async () => {
  const { receive } = await openIncident();
  const expected = {
    loki_lines: "10 lines, truncated",
    loki_compact: "10 lines, truncated",
    loki_compact_many: "20 lines, truncated",
    loki_metric: "2 series",
    loki_empty: "no_data",
    loki_json: "10 lines",
    prom_range: "2 series",
    prom_instant: "1 series",
    prom_scalar: "1 series",
    prom_empty: "no_data",
    grafana_cloudwatch: "1 series",
    tempo_search: "3 rows",
    github_commits: "3 rows",
    github_issues: "3 rows, truncated",
    github_job: "9 lines, truncated",
    github_failed_jobs: "1 rows",
    pagerduty: "3 rows",
    clickhouse: "6 rows",
    clickhouse_logs: "6 lines",
    postgres_rows: "1 lines",
    postgres_error: "failed",
    postgres_empty: "no_data",
    cloudwatch_logs: "5 lines, truncated",
    cloudwatch_denied: "failed",
    cloudwatch_timeout: "failed",
    cloudwatch_metric: "1 series",
  };
  const found = {};
  for (const [name, shape] of Object.entries(SHAPES)) {
    const { outcome, data, warnings = [] } = await receive(shape);
    const [unit, items] = Object.entries({ lines: data?.lines, rows: data?.table?.rows, series: data?.series }).find(([, list]) => list) ?? [];
    found[name] = (items ? `${data.total} ${unit}` : outcome) + (warnings.some((text) => text.startsWith("the reply has ")) ? ", truncated" : "");
  }
  assert.deepEqual(found, expected);
});

test("Loki's lines have patterns and fields in each form", async () => {
  const { receive, call, calculate } = await openIncident();
  for (const name of ["loki_lines", "loki_compact", "loki_json"]) {
    const { id } = await receive(SHAPES[name]);
    const counts = await calculate("SELECT app, lower(level), count(DISTINCT time) FROM REPLY GROUP BY 1, 2", id);
    assert.deepEqual(counts.data.table.rows, [["orders", "error", 10]], name);
    const { data, warnings } = await call("/logs", { show: "patterns", file: id });
    assert.deepEqual(data.patterns.map(({ template, count }) => [template, count]), [[name === "loki_json" ? "payment failed" : "payment <*> failed", 10]]);
    assert.match(warnings.join(), /Only the lines of this reply/);
  }
  const timestamp = `"${START_SECS}000000000"`;
  const details = { labels: { app: "orders" }, structuredMetadata: { detected_level: "warn" }, parsed: { took: "41" } };
  const { id } = await receive(asText({ data: [{ timestamp, line: '{"msg":"slow","took":41,"app":"cart"}', ...details }, { timestamp, labels: null }] }));
  const first = await calculate("SELECT message, level, took, app, app_extracted FROM REPLY WHERE line = 1", id);
  assert.deepEqual(first.data.table.rows, [["slow", "warn", 41, "orders", "cart"]]);
});

test("Loki's metric queries are series", async () => {
  const { receive, call, calculate } = await openIncident();
  const instant = asText({ data: Object.entries({ mail: 45, orders: 135 }).map(([app, value]) => ({ timestamp: `${START_SECS}.000`, value, labels: { app } })) });
  for (const shape of [SHAPES.loki_metric, instant]) {
    const { id } = await receive(shape);
    assert.deepEqual((await calculate("SELECT app, sum(value) FROM REPLY GROUP BY 1 ORDER BY 1", id)).data.table.rows, [["mail", 45], ["orders", 135]]);
    await assert.rejects(call("/logs", { show: "patterns", file: id }), /no lines with a time/);
  }
});

test("the end of a long document is shown and cited", async () => {
  const { receive, download, prove } = await openIncident();
  const service = { settings: Array.from({ length: 300 }, (_, index) => `setting-${index}`), status: { unavailable: 317 } };
  const line = JSON.stringify(service, null, 2).split("\n").indexOf('    "unavailable": 317') + 1;
  const { id } = await receive(asText(service));
  assert.match(await (await download(id)).text(), /> {4}"unavailable": 317</);
  const proof = await prove(`Replicas are down (${id}:${line}).`, id);
  assert.match(proof, /"unavailable": 317/);
  assert.doesNotMatch(proof, /like it/);
});

test("a rerun is compared, and a row that it lacks is not called gone", async () => {
  const { receive, slug } = await openIncident();
  const first = await receive(asText([...PODS, { pod: "web-3", restarts: 1 }]));
  const second = await receive(asText([{ ...PODS[0], restarts: 320 }, PODS[1]]));
  const comparison = await (await server.ada.get(`/rpc/comparison?slug=${slug}&evidence=${second.id}&baseline=${first.id}`)).json();
  assert.equal(comparison.summary, "1 changed, 1 not comparable, 1 unchanged");
  await assert.rejects(server.ada.send("run-baseline", { slug, evidence: first.id, period: "day" }), /no time range/);
});

test("a redaction removes a reply and its rows, however deeply the secret is escaped", async () => {
  const { receive, call, download, redact } = await openIncident();
  const secret = 'hunter"2&otter';
  const wrap = (value, times) => (times === 0 ? value : wrap(JSON.stringify({ result: value }), times - 1));
  const replies = [
    await receive(asText(wrap(`key ${secret}`, 4))),
    await receive({ ...asText("One user."), structuredContent: { rows: [{ user: "ada", key: secret }], owner: secret } }),
  ];
  const removed = (await redact(secret)).evidence;
  assert.deepEqual(removed, ["E-1", "E-2", "E-3", "E-4"]);
  for (const id of removed) await assert.rejects(download(`${id}/raw`));
  for (const { id } of replies) assert.equal((await call(`/evidence/${id}`)).data, undefined);
  assert.doesNotMatch(JSON.stringify(await call("/exports/bundle")), /otter/);
});

test("a redaction of an argument keeps the reply", async () => {
  const { receive, call, redact } = await openIncident();
  const { id } = await receive(asText(PODS), { filter: JSON.stringify({ key: 'hunter"2&otter' }) });
  assert.deepEqual((await redact('hunter"2&otter')).evidence, []);
  assert.equal((await call(`/evidence/${id}`)).data.table.rows.length, 2);
  assert.doesNotMatch(JSON.stringify(await call("/exports/bundle")), /otter/);
});
