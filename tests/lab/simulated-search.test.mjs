// The simulator answers searches as the lab's Elasticsearch does, down to the scores and the order of hits.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { until } from "../browser/desk.mjs";
import { startSource } from "../browser/stub.mjs";
import { buildGroup, startAlertServer } from "../support/alerts.mjs";
import { checkSource, connect, describeSource } from "../support/connected.mjs";
import { at } from "./diagnosis-cases.mjs";
import { askBoth, findDifference, hasResults } from "./simulated-search/compare.mjs";
import { AGGREGATIONS, BODIES, INVALID_BODIES, QUERIES, UNSUPPORTED_BODIES } from "./simulated-search/searches.mjs";

/** Other tests add indices of their own to the real server. */
const BOTH = "app-logs-*,broker-logs-*";
const SEARCH = `/${BOTH}/_search`;

/** Fails if an answer differs, or if the real one does not satisfy `isUseful`. */
async function compareAll(context, requests, isUseful = hasResults) {
  const faults = [];
  for (const [path, request] of requests) {
    const answers = await askBoth(path, request);
    const fault = findDifference(answers) ?? (isUseful(answers.real) ? undefined : `the answer proves nothing: ${answers.real.text.slice(0, 200)}`);
    if (fault) faults.push(`${path} ${JSON.stringify(request)}\n  ${fault}`);
  }
  context.diagnostic(`${requests.length} requests`);
  assert.ok(faults.length === 0, faults.join("\n"));
}

const toSearch = (body) => [SEARCH, { body }];

test("query strings find the same lines", async (context) => {
  const lines = readFileSync(new URL("simulated-search/query-strings.txt", import.meta.url), "utf8").split("\n");
  const toRequest = (query) => ["/app-logs-2026.09.10,broker-logs-2026.09.10/_search", { body: { query: { query_string: { query } } } }];
  await compareAll(context, lines.filter((line) => line && !line.startsWith("#")).map(toRequest));
});

test("queries find the same lines", (context) => compareAll(context, QUERIES.map((query) => toSearch({ query, track_total_hits: true }))));

test("aggregations are the same", (context) => compareAll(context, AGGREGATIONS.map((result) => toSearch({ size: 0, aggs: { result } }))));

test("hits are sorted, paged and trimmed alike", (context) => compareAll(context, BODIES.map(toSearch)));

test("an invalid search fails in the same way", (context) =>
  compareAll(context, [...INVALID_BODIES.map(toSearch), ["/absent/_search", {}], ["/absent-*/_search?allow_no_indices=false", {}]], ({ status }) => status >= 400));

test("the other endpoints and the parameters answer alike", (context) => {
  const get = (path) => [path, { method: "GET" }];
  const batch = [{ index: "app-logs-*" }, { size: 1 }, { index: ["absent"] }, {}, {}, { query: { term: { level: "WARN" } } }];
  const lastHours = { index_filter: { range: { "@timestamp": { gte: at("23:00") } } } };
  const requests = [
    get("/"),
    get(`/${BOTH}/_mapping`),
    get(`/${BOTH}/_field_caps?fields=*`),
    get(`/${BOTH}/_field_caps?fields=host.name.keyword,pod,level,absent&include_unmapped=true`),
    [`/${BOTH}/_field_caps?fields=req*`, { body: lastHours }],
    get("/absent-*/_field_caps?fields=*"),
    get("/absent-*/_search"),
    get("/app-logs-*,-*.09.0*,absent/_count?ignore_unavailable=true"),
    get("/broker-logs-*/_count?q=fencing+session&df=message&default_operator=AND"),
    get("/broker-logs-*/_search?q=level:ERROR&sort=broker:desc,@timestamp&size=3&from=2&pretty"),
    ["/app-logs-*/_count", { body: { query: { term: { event: "batch_failed" } } } }],
    ["/broker-logs-*/_msearch", { type: "application/x-ndjson", body: batch.map((line) => `${JSON.stringify(line)}\n`).join("") }],
  ];
  return compareAll(context, requests, ({ status }) => status === 200);
});

test("what the simulator does not know is refused by name", async () => {
  const requests = [...UNSUPPORTED_BODIES.map(([body, name]) => [SEARCH, body, name]), [`${SEARCH}?typed_keys=true`, {}, "[typed_keys]"]];
  for (const [path, body, name] of requests) {
    const { real, simulated } = await askBoth(path, { body });
    assert.deepEqual([real.status, simulated.status], [200, 400], name);
    const { reason } = simulated.json.error;
    assert.ok(reason.startsWith("the simulated cluster does not support") && reason.includes(name), reason);
  }
});

/** Passes on the simulator's answers. `check` fails unless both servers have answered alike since its last call. */
async function startRelay(context) {
  const exchanges = [];
  const source = await startSource(async ({ url, method, headers }, response, body) => {
    const answers = await askBoth(url, { method, body, type: headers["content-type"] });
    // Neither has ES|QL, and each says so in its own way.
    const difference = url === "/_query" && answers.simulated.status === 400 ? undefined : findDifference(answers);
    exchanges.push({ request: `${method} ${url} ${body}`, difference, hasResults: hasResults(answers.real) });
    response.writeHead(answers.simulated.status, { "content-type": "application/json" }).end(answers.simulated.text);
  });
  context.after(() => source.close());
  function check(context) {
    const latest = exchanges.splice(0);
    const differences = latest.filter(({ difference }) => difference).map(({ request, difference }) => `${request}\n  ${difference}`);
    assert.ok(differences.length === 0, differences.join("\n"));
    const answered = latest.filter((exchange) => exchange.hasResults).length;
    context.diagnostic(`${latest.length} requests, ${answered} with results`);
    assert.ok(answered > 0);
  }
  const describe = (index, ...keys) => describeSource("search", source.address, `index = "${index}"`, 'allowed_indices = ["app-logs-*", "broker-logs-*"]', ...keys);
  return { describe, check };
}

test("both servers answer alike in the first look at an alert, with its scope and playbooks", async (context) => {
  const { describe, check } = await startRelay(context);
  const sources = { metrics: describeSource("prometheus", process.env.LAB_PROMETHEUS), brokers: describe("broker-logs-*"), app: describe("app-logs-*") };
  const site = await startAlertServer(context, Object.entries(sources).map(([name, keys]) => `[[source]]\nname = "${name}"\n${keys}\n`).join(""));
  const labels = { namespace: "kafka", service: "publisher", pod: "broker-a" };
  const alert = buildGroup("KafkaProduceSlow", { labels, started: Date.parse(at("12:50")) / 1000, base: process.env.LAB_PROMETHEUS });
  await site.waitForEnd(await site.notify(alert), 120_000);
  check(context);
});

test("both servers answer alike whatever a person asks through Inquest", async (context) => {
  const { describe, check } = await startRelay(context);
  const sources = { brokers: describe("broker-logs-*"), app: describe("app-logs-*", 'changes = "event:deployed"'), batched: describe("app-logs-*", "msearch = true") };
  const { ada, slug, rest, read } = await connect(context, sources);
  const window = { from: at("12:45"), to: at("14:00") };
  const load = async (path) => (await ada.get(path)).json();
  const isIdle = async () => Object.values((await load(`/i/${slug}/state`)).state.evidence).every(({ what }) => !what.run || what.run.progress.answered);

  /** Checks the requests since the previous step. */
  const step = (name, act) =>
    context.test(name, async (context) => {
      await act();
      await until("all answers", isIdle, 120_000);
      check(context);
    });

  async function explore(stream, task, { text = "", filters = [], sort = {} } = {}) {
    const [taskJson, filtersJson, sortJson] = [task, filters, sort].map((value) => JSON.stringify(value));
    const { evidence } = await ada.send("explore", { slug, stream, index: "", text, task: taskJson, filters: filtersJson, sort: sortJson, ...window });
    await ada.answered(slug, evidence);
    return (await load(`/rpc/exploration?slug=${slug}&evidence=${evidence}`)).content;
  }

  await step("the health check and completion", async () => {
    assert.equal((await checkSource(context, sources.brokers)).code, 0);
    assert.match(await read("s/brokers/help/fields"), /request\.total_ms/);
    await explore("brokers", { complete: { field: "broker", prefix: "broker-" } });
    await explore("brokers", { complete: { field: "count", prefix: "3" } });
  });

  await step("typed KQL, Lucene and Query DSL", async () => {
    const kql = ["level:ERROR and not broker:broker-a", '"in-sync replicas"', "fencing", "message:roll*", "request.*:PRODUCE", "request.total_ms > 5000 or count >= 20", "request.api:*", "NotEnough*", `@timestamp < "${at("13:00")}"`];
    for (const query of kql) await rest.call("/queries", { stream: "brokers", language: "kql", query, ...window });
    for (const stream of ["app", "batched"]) await rest.call("/queries", { stream, language: "lucene", query: "event:batch_failed AND duration_ms:[1000 TO *]", ...window });
    await rest.call("/queries", { stream: "app", language: "dsl", query: JSON.stringify({ size: 0, aggs: { pods: { terms: { field: "pod" } } } }), ...window });
  });

  await step("the diagnosis of empty results, and the traps", async () => {
    const empty = ["level:error", "levle:ERROR", "message.keyword:*Completed*", "message:fenc", 'broker:"broker-z" and level:ERROR', "count > 1000000", "message:*queued.max*"];
    for (const query of empty) await rest.call("/queries", { stream: "brokers", language: "kql", query, ...window });
    await rest.call("/queries", { stream: "brokers", language: "dsl", query: JSON.stringify({ query: { term: { message: "Fencing" } } }), ...window });
    await rest.call("/queries", { stream: "app", language: "lucene", query: "level:ERROR", from: at("13:00", "2026-08-01"), to: at("14:00", "2026-08-01") });
  });

  await step("the explorer's lines, filters and context", async () => {
    for (const stream of ["brokers", "app"]) {
      const { lines, next_offset } = (await explore(stream, "lines")).lines;
      await explore(stream, { more: { offset: next_offset } });
      await explore(stream, { surrounding: { line: lines[7].id } });
      await explore(stream, "lines", { sort: { field: "message", is_ascending: true } });
      await explore(stream, { top_values: { field: "message" } });
    }
    await explore("brokers", "indices");
    await explore("brokers", "lines", { sort: { field: "request.total_ms" } });
    for (const filter of [
      { field: "host.name", condition: "equals", value: "kafka-node-2" },
      { field: "message", condition: "contains", value: "append operation", is_negated: true },
      { field: "logger", condition: "contains", value: "request" },
      { field: "count", condition: "at_least", value: "20" },
      { field: "request.api", condition: "exists" },
    ]) {
      await explore("brokers", "lines", { filters: [filter] });
    }
  });

  await step("the explorer's patterns, counts, percentiles and fields", async () => {
    for (const [stream, field, group] of [["brokers", "request.total_ms", "broker"], ["app", "duration_ms", "pod"]]) {
      const show = (show, fields) => rest.call("/logs", { stream, show, ...window, ...fields });
      const baseline = { baseline_from: at("09:00"), baseline_to: at("12:00") };
      const { patterns } = (await show("patterns", baseline)).data;
      for (const { query } of patterns) await show("counts", { query });
      const varying = patterns.find(({ template }) => template.includes("<*>"));
      if (varying) await show("pattern_values", { query: varying.query, pattern: varying.template });
      await show("counts", { by: [group, "level"], over_time: true });
      await show("percentiles", { field, by: [group], over_time: true });
      await show("error_fields");
      await show("slow_fields", { field });
      await show("changed_fields", baseline);
    }
  });

  await step("the scan", async () => {
    for (const stream of ["brokers", "app"]) {
      await rest.call("/analyses/queries", { analysis: "changes", stream, healthy_from: at("09:00"), healthy_to: at("12:00"), ...window });
      await until("the scan", async () => !(await rest.call("/analyses/changes")).pending);
    }
  });
});
