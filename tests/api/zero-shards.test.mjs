// OpenSearch Serverless reports zero shards for every search, as other servers do for a missing index.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startSource } from "../browser/stub.mjs";
import { connect, describeSource } from "../support/connected.mjs";

const HOUR = { from: "2026-09-10T13:00:00Z", to: "2026-09-10T14:00:00Z" };
const NO_SHARDS = { timed_out: false, _shards: { total: 0, successful: 0, skipped: 0, failed: 0 }, hits: { total: { value: 0, relation: "eq" }, hits: [] } };
const FIELDS = { "@timestamp": { date: { type: "date", searchable: true, aggregatable: true } } };

const source = await startSource((request, response) => {
  const reply = (status, content) => response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(content));
  if (!request.url.includes("_field_caps")) return reply(200, NO_SHARDS);
  if (request.url.startsWith("/logs-busy/")) return reply(429, { error: { type: "rejected_execution_exception", reason: "busy" }, status: 429 });
  return reply(200, request.url.startsWith("/logs-web/") ? { indices: ["logs-web"], fields: FIELDS } : { indices: [], fields: {} });
});
after(() => source.close());
const { query, rest, read } = await connect({ after }, { logs: describeSource("search", source.address, 'index = "logs-*"') });

test("no match in an index that exists is a zero", async () => {
  const searched = await query("logs", "timeout", { index: "logs-web", ...HOUR });
  const counted = await rest.call("/logs", { stream: "logs", index: "logs-web", show: "counts", ...HOUR });
  for (const { outcome, complete, error } of [searched, counted]) assert.deepEqual([outcome, complete, error], ["zero", true, undefined]);
  assert.doesNotMatch(await read(searched.id), /no such index/);
});

test("it is a failure unless the source confirms the index", async () => {
  for (const index of ["logs-absent*", "logs-busy"]) {
    const { outcome, error } = await query("logs", "timeout", { index, ...HOUR });
    assert.deepEqual([outcome, JSON.stringify(error).includes("no such index")], ["failed", true]);
  }
});
