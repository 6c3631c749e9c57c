// Four of the largest permitted requests at once, on a server with the documented 1 GiB of memory.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { createToken, restClient } from "../support/agents.mjs";
import { runConcurrently, upload } from "../support/load.mjs";
import { startPrometheusRoom, startRoom, startSource } from "../browser/stub.mjs";
import { watchMemory } from "./memory.mjs";

const MAX_SPANS = 500_000;
const MAX_RESPONSE_BYTES = 32 * 2 ** 20;
const START_MICROS = Date.parse("2026-09-10T12:50:00Z") * 1000;
const TIMEOUT = { timeout: 240_000 };

const list = (count, build) => Array.from({ length: count }, (_, index) => build(index));
const sendJson = (response, body) => response.writeHead(200, { "content-type": "application/json" }).end(body);

function connect(t, server) {
  t.after(server.stop);
  return restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${server.slug}`);
}

async function measure(t, server, work) {
  t.diagnostic(`${Math.round(await watchMemory(server.pid, work))} MiB at the peak`);
}

/** A gzip file of Zipkin's spans over 20 minutes, with a trace of ten on each line. `name` gives each span's operation. */
function buildTraces(spans, name = (span) => `get ${span % 10}`) {
  const buildSpan = (trace, index) =>
    `{"traceId":"${trace + 1}","id":"${index + 1}","parentId":"${index && 1}","kind":"SERVER","name":"${name(10 * trace + index)}",` +
    `"localEndpoint":{"serviceName":"s${index}"},"timestamp":${START_MICROS + Math.floor((trace * 12e9) / spans)},"duration":${900 - index}}`;
  const buildBlock = (block) => list(1_000, (trace) => `[${list(10, (index) => buildSpan(1_000 * block + trace, index))}]\n`).join("");
  return Buffer.concat(list(spans / 10_000, (block) => gzipSync(buildBlock(block), { level: 1 })));
}

async function startWithTraces(t, file) {
  const server = await startPrometheusRoom((_, response) => response.writeHead(404).end());
  const rest = connect(t, server);
  await upload(server, "traces.json.gz", file);
  return { server, rest };
}

test("four comparisons of more spans than are read", TIMEOUT, async (t) => {
  const { server, rest } = await startWithTraces(t, buildTraces(4 * MAX_SPANS));
  async function compare() {
    const { warnings } = await rest.call("/analyses/traces?evidence=E-1");
    assert.match(warnings.join(" "), /Only the first 500,000 spans were read/);
  }
  await measure(t, server, runConcurrently(4, compare));
});

test("a comparison, a calculation, a number check and an export of spans that all have different names", TIMEOUT, async (t) => {
  const { server, rest } = await startWithTraces(t, buildTraces(MAX_SPANS, (span) => `get /orders/${span}`));
  const stream = "prometheus";
  const work = [
    rest.call("/analyses/traces?evidence=E-1"),
    rest.call("/calculations", { stream, sql: "SELECT count(*) FROM E_1" }).then(({ data }) => assert.match(JSON.stringify(data), new RegExp(`\\b${MAX_SPANS}\\b`))),
    rest.call("/findings", { stream, text: "The request in E-1:7 took 41 ms.", evidence: ["E-1"] }),
    server.ada.get(`/i/${server.slug}/post-mortem.html`),
  ];
  await measure(t, server, Promise.all(work));
});

/** Runs four searches that find 10,000 hits with `fields`, and returns their results. */
async function searchFourTimes(t, fields) {
  const buildHit = (hit) => ({ _index: "logs", _id: String(hit), _source: { "@timestamp": "2026-09-10T13:00:00Z", message: `request ${hit}`, ...fields } });
  const body = JSON.stringify({ _shards: { total: 1, successful: 1 }, hits: { total: { value: 10_000, relation: "eq" }, hits: list(10_000, buildHit) } });
  assert.ok(body.length > 0.9 * MAX_RESPONSE_BYTES && body.length <= MAX_RESPONSE_BYTES, `${body.length} bytes`);
  const source = await startSource((_, response, request) => sendJson(response, request.includes("request") ? body : "{}"));
  t.after(source.close);
  const server = await startRoom(`[[source]]\nname = "logs"\nkind = "search"\nurl = "${source.address}"\nindex = "logs"\n`, "logs");
  const rest = connect(t, server);
  async function search(index) {
    let result = await rest.call("/queries", { stream: "logs", language: "lucene", query: `request ${index}` });
    while (result.outcome === "pending") result = await rest.call(`/evidence/${result.id}`);
    return result;
  }
  const results = runConcurrently(4, search);
  await measure(t, server, results);
  return results;
}

test("four searches with the largest response, and their results", TIMEOUT, async (t) => {
  const results = await searchFourTimes(t, Object.fromEntries(list(185, (field) => [`field_${field}`, 1_000])));
  for (const { outcome } of results) assert.equal(outcome, "value");
});

test("four searches whose responses have too many values are refused", TIMEOUT, async (t) => {
  const results = await searchFourTimes(t, { vector: Array(1_500).fill(0) });
  for (const { error } of results) assert.match(error.cause, /more than 2,500,000 values/);
});
