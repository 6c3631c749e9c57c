// The checks for Elasticsearch and OpenSearch.

import assert from "node:assert/strict";
import { checkSource, connect, describeSource, forward } from "../support/connected.mjs";
import { startSource } from "../browser/stub.mjs";
import { checkCase, createIndices, listSearchCases } from "../lab/diagnosis-cases.mjs";
import { createLogIndex, createMixedIndices, listSourceChecks } from "../lab/explorer-cases.mjs";

const GRAFANA_PATH = "/api/datasources/proxy/uid/logs";
const hour = { from: "2026-09-10T13:00:00Z", to: "2026-09-10T14:00:00Z" };
const at = (minute) => `2026-09-10T13:${minute}:00Z`;
const documents = {
  app: [
    { "@timestamp": at(10), level: "error", svc: "a", ms: 900, codes: [1, 2] },
    { "@timestamp": at(20), level: "error", svc: "b", ms: 10 },
    { "@timestamp": at(30), level: "info", svc: "a", ms: 20 },
    { "@timestamp": at(40), level: "info", svc: "b", ms: 700 },
  ],
  legacy: [{ ts: at(15), message: "boom", service: "a" }],
  late: [{ ts: at(15), "@timestamp": "2026-09-10T20:30:00Z", body: { text: "boom" } }],
  many: Array(10_001).fill({ "@timestamp": at(10) }),
};

async function loadDocuments(url) {
  const lines = Object.entries(documents).flatMap(([_index, list]) => list.flatMap((document, _id) => [{ index: { _index, _id } }, document]));
  const body = lines.map((line) => `${JSON.stringify(line)}\n`).join("");
  const response = await fetch(`${url}/_bulk?refresh=true`, { method: "POST", headers: { "content-type": "application/x-ndjson" }, body });
  assert.equal((await response.json()).errors, false);
}

/** Forwards the requests that `allows` accepts, and answers the others with 403. */
async function startGateway(t, url, prefix, allows) {
  const gateway = await startSource(async (request, response, body) => {
    const path = request.url.slice(prefix.length);
    if (!allows(request.method, path)) return response.writeHead(403).end();
    const { status, text } = await forward(url + path, request, body).catch(() => ({ status: 502 }));
    response.writeHead(status).end(text);
  });
  t.after(() => gateway.close());
  return gateway.address + prefix;
}

const listEsqlChecks = (run) => ({
  async "ES|QL counts within the window"() {
    const { data, warnings } = await run("FROM app | STATS SUM(ms)", { from: at(25) });
    assert.deepEqual([data.table.rows, warnings], [[[720]], []]);
  },
  async "ES|QL's row limits are reported"() {
    assert.match(String((await run("FROM many")).warnings), /at least 1000 rows/);
    assert.match(String((await run("FROM many | LIMIT 20000")).warnings), /at least 10000 rows/);
    assert.equal((await run("FROM many | LIMIT 1000")).complete, true);
  },
  async "ES|QL's evaluation warnings are kept"() {
    const { outcome, warnings } = await run("FROM app | WHERE codes + 0 == 1 | STATS COUNT(*)");
    assert.equal(outcome, "zero");
    assert.match(String(warnings), /multi-value/);
  },
  async "ES|QL over an index without the time field is partial"() {
    assert.match(String((await run("FROM app, legacy | STATS COUNT(*)")).warnings), /@timestamp does not exist in legacy/);
  },
});

/** Starts the server and Inquest. Returns the checks by table column. */
export async function prepareSearchChecks(t, server) {
  const url = await server.start(t);
  await loadDocuments(url);
  const diagnosisCases = listSearchCases((await createIndices(url)).index);
  const grafana = await startGateway(t, url, GRAFANA_PATH, (method, path) => method === "GET" || path === "/_msearch");
  const readOnly = await startGateway(t, url, "", (_, path) => /^\/app\/_(search|field_caps)/.test(path));
  const source = (base, ...keys) => describeSource("search", base, 'index = "app"', 'allowed_indices = ["*"]', ...keys);
  const lenient = 'params.ignore_unavailable = "true"';
  const incident = await connect(t, {
    logs: source(url),
    lenient: source(url, lenient),
    grafana: source(grafana, lenient),
    restricted: describeSource("search", url, 'allowed_indices = ["app*"]'),
  });
  const { query, rest } = incident;
  const run = (text, fields) => query("logs", text, { ...hour, ...fields });
  const count = async (text, fields) => (await run(text, fields)).data?.hits;
  const expectHealth = (config, code, expected) => async () => {
    const result = await checkSource(t, config);
    assert.ok(result.code === code && result.output.includes(expected), result.output);
  };

  return {
    Health: {
      "the check passes and names the product": expectHealth(source(url), 0, `version: ${server.title}`),
      "no default index is needed": expectHealth(describeSource("search", url), 0, "answers"),
      "the right to read one index is enough": expectHealth(source(readOnly), 0, "answers"),
      "the check passes through Grafana's proxy rules": expectHealth(source(grafana), 0, "answers"),
      "a wrong time field fails the check": expectHealth(source(url, 'time_field = "ts"'), 2, "time field ts does not exist"),
      "a wrong pattern fails the check": expectHealth(describeSource("search", url, 'index = "absent-*"'), 2, "absent-*"),
    },
    Outcomes: {
      value: async () => assert.equal(await count("level:error"), 2),
      async zero() {
        const { outcome, complete } = await run("level:fatal");
        assert.deepEqual([outcome, complete], ["zero", true]);
      },
      async failed() {
        for (const [text, index] of [["level:(", "app"], ["*", "absent"], ["*", "absent-*"]]) assert.equal((await run(text, { index })).outcome, "failed");
      },
      async "a capped total is a lower bound"() {
        const { data } = await run("*", { index: "many", size: 0 });
        assert.deepEqual([data.hits, data.hits_is_lower_bound], [10_000, true]);
      },
    },
    Windows: {
      "both ends are included": async () => assert.equal(await count("*", { from: at(20), to: at(30) }), 2),
      async "an index without the time field makes the result partial"() {
        for (const [index, hits] of [["legacy", 0], ["app,legacy", 4]]) {
          const { data, complete, warnings } = await run("{}", { index });
          assert.deepEqual([data.hits, complete], [hits, false]);
          assert.match(String(warnings), /@timestamp does not exist in legacy,/);
        }
      },
      async "lines are dated by the time field"() {
        const [{ time, text }] = (await run("{}", { index: "late", time_field: "ts" })).data.lines;
        assert.deepEqual([time, text], [at(15), "boom"]);
      },
    },
    Languages: {
      "query string": async () => assert.equal(await count("ms:>500 AND svc:a"), 1),
      KQL: async () => assert.equal(await count("level:error or not svc:a", { language: "kql" }), 3),
      async "Query DSL"() {
        const { data } = await run('{"size":0,"aggs":{"svc":{"terms":{"field":"svc.keyword"},"aggs":{"ms":{"sum":{"field":"ms"}}}}}}');
        assert.deepEqual(data.table.rows, [["a", 2, 920], ["b", 2, 710]]);
      },
      ...(server.hasEsql && listEsqlChecks((text, fields) => run(text, { language: "esql", ...fields }))),
    },
    Completion: {
      async "only the fields of allowed indices are listed"() {
        const { names } = await rest.call("/source?stream=restricted");
        assert.deepEqual([names.includes("ms (long)"), names.includes("ts (date)")], [true, false]);
      },
    },
    Options: {
      "extra parameters reach the server": async () => assert.equal(await count("*", { stream: "lenient", index: "app,absent" }), 4),
      async "_msearch returns hits and errors"() {
        assert.equal(await count("level:error", { stream: "grafana", index: "app,<absent-{now/d}>" }), 2);
        assert.equal((await run("level:(", { stream: "grafana" })).error.cause, "the query is not valid");
      },
      async "the allow-list refuses searches that would read another index"() {
        assert.equal(await count("*", { stream: "restricted", index: "app*,-apple*" }), 4);
        const lookup = JSON.stringify({ terms: { svc: { index: "legacy", id: "0", path: "service" } } });
        for (const text of [`{"query":${lookup}}`, `{"query":{"wrapper":{"query":"${btoa(lookup)}"}}}`]) {
          assert.equal(await count(text), 2);
          assert.equal((await rest.send("/queries", { ...hour, stream: "restricted", query: text })).body.code, "query_rejected");
        }
      },
    },
    Diagnosis: Object.fromEntries(diagnosisCases.map((one) => [one.name, () => checkCase(rest, "logs", one)])),
    Explorer: listSourceChecks(incident, "logs", (await createLogIndex(url)).index, (await createMixedIndices(url)).index),
  };
}
