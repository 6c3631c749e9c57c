// A search source reads only what its `index` selects, unless `allowed_indices` says otherwise.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startSource } from "../browser/stub.mjs";
import { connect, describeSource } from "../support/connected.mjs";

const HOUR = { from: "2026-09-10T13:00:00Z", to: "2026-09-10T14:00:00Z" };
const NO_HITS = { timed_out: false, _shards: { total: 1, successful: 1, failed: 0 }, hits: { total: { value: 0, relation: "eq" }, hits: [] } };

/** The decoded URL and the body of each request. */
const sent = [];
const source = await startSource((request, response, body) => {
  sent.push(`${decodeURIComponent(request.url)} ${body}`);
  response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify(NO_HITS));
});
after(() => source.close());
const describe = (...keys) => describeSource("search", source.address, ...keys);
const { ada, slug, rest } = await connect({ after }, {
  logs: describe('index = "logs-*"'),
  several: describe('index = "logs-*, -logs-payroll*,eu:app-*,eu:-app-payroll,<audit-{now/d}>"'),
  listed: describe('index = "logs-*"', 'allowed_indices = ["logs-*", "audit"]'),
  everything: describe('index = "logs-*"', 'allowed_indices = ["*"]'),
});

async function isAllowed(stream, fields) {
  const { body } = await rest.send("/queries", { stream, language: "lucene", query: "*", ...HOUR, ...fields });
  return !/not allowed on this source|cannot be checked against the allowed/.test(JSON.stringify(body));
}

async function assertVerdicts(stream, { allowed, refused }) {
  for (const index of allowed) assert.ok(await isAllowed(stream, { index }), index);
  for (const index of refused) assert.ok(!(await isAllowed(stream, { index })), index);
}

test("no language and no listing reaches beyond the source's index", async () => {
  const lookup = JSON.stringify({ query: { terms: { user: { index: "payroll", id: "1", path: "users" } } } });
  for (const fields of [
    { index: "payroll" },
    { index: "payroll", language: "kql", query: "level:error" },
    { index: "logs-*,payroll", language: "dsl", query: "{}" },
    { language: "dsl", query: lookup },
    { language: "esql", query: "FROM payroll" },
    { language: "esql", query: "FROM logs-* | LOOKUP JOIN payroll ON user" },
  ]) {
    assert.ok(!(await isAllowed("logs", fields)), JSON.stringify(fields));
  }
  await rest.send("/logs", { stream: "logs", show: "counts", by: ["user"], index: "payroll", ...HOUR });
  await ada.get(`/i/${slug}/s/logs/help/fields?index=payroll`);
  const listing = { slug, stream: "logs", index: "", text: "", task: '"indices"', filters: "[]", sort: "{}", ...HOUR };
  await rest.call(`/evidence/${(await ada.send("explore", listing)).evidence}`);
  assert.deepEqual(sent.filter((request) => /[^-]payroll|^\/(\*|_all)\//.test(request)), []);
  await assertVerdicts("logs", { allowed: ["", "logs-web", "logs-web-*"], refused: ["*", "_all", "logs*", "eu:logs-*"] });
});

test("the exclusions, clusters and dates of the index hold", async () => {
  await assertVerdicts("several", {
    allowed: ["", "logs-web", "logs-w*", "logs-*,-logs-payroll*", "logs-*,-logs-p*", "eu:app-web", "eu:app-*,eu:-app-payroll", "<audit-{now/d}>"],
    refused: ["logs-payroll", "logs-*", "logs-*-2026", "logs-*,-logs-payroll", "logs-*, -logs-payroll*", "logs-payroll,-logs-payroll*", "logs-*,-logs-payroll*,logs-p*", "eu:app-*", "audit-payroll"],
  });
});

test("an explicit list wins, and a lone star allows everything", async () => {
  await assertVerdicts("listed", { allowed: ["", "audit"], refused: ["payroll"] });
  await assertVerdicts("everything", { allowed: ["", "payroll", "*", "eu:payroll"], refused: [] });
  assert.ok(await isAllowed("everything", { language: "dsl", query: '{"query":{"wrapper":{"query":"e30="}}}' }));
});
