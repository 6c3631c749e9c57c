// The log explorer on uploaded files, through the page's endpoint, REST and MCP. No browser and no source are involved.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { connectHttp, createToken, restClient } from "../support/agents.mjs";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { WINDOW, documents, listLogChecks } from "../lab/explorer-cases.mjs";
import { confirmRedaction } from "../support/forms.mjs";

const TEXT_LOG = `Starting the shop

2026-09-10 13:00:01 INFO [main] order accepted tenant=acme took_ms=10
2026-09-10 13:00:02 ERROR [pool-1] order failed tenant="Acme Corp" took_ms=900
java.lang.IllegalStateException: no stock
\tat com.shop.Stock.reserve(Stock.java:17)
ts=2026-09-10T13:00:03Z level=warn msg="slow order" tenant=acme took_ms=30
2026-09-10 13:00:04 INFO [main] order accepted tenant=acme took_ms=20
`;

let server, rest, reader, json, text;
const upload = async (name, content) => (await rest.call(`/streams/prometheus/files?name=${name}`, content)).id;

before(async () => {
  server = await startPrometheusRoom((_, response) => response.writeHead(503).end());
  rest = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${server.slug}`);
  reader = await connectHttp(server.address, createToken(server.data, "Reader", { incident: server.slug, role: "reader" }));
  json = await upload("shop.ndjson", documents.map((document) => `${JSON.stringify(document)}\n`).join(""));
  text = await upload("shop.log", TEXT_LOG);
});
after(async () => {
  await reader?.client.close();
  await server?.stop();
});

async function explore(evidence, task, query = {}) {
  const parameters = new URLSearchParams({ slug: server.slug, evidence, task: JSON.stringify(task), query: JSON.stringify(query) });
  return (await server.ada.get(`/rpc/exploration?${parameters}`)).json();
}

const checks = listLogChecks({
  explore: (task, search = {}) => explore(json, task, { search, ...WINDOW }),
  summarize: (fields) => reader.call("explore_logs", { file: json, ...fields }),
});
for (const [name, check] of Object.entries(checks)) test(name, check);

test("a text log has entries with fields, numbered by their first line", async () => {
  const list = async (kql) => (await explore(text, "lines", { search: { text: kql, sort: { is_ascending: true } } })).content.lines.lines;
  const summary = (await list("")).map(({ id, severity, message }) => [id.index, severity, message.split("\n")[0]]);
  assert.deepEqual(summary, [
    [1, "other", "Starting the shop"],
    [3, "info", "order accepted tenant=acme took_ms=10"],
    [4, "error", 'order failed tenant="Acme Corp" took_ms=900'],
    [7, "warn", "slow order"],
    [8, "info", "order accepted tenant=acme took_ms=20"],
  ]);
  for (const [kql, numbers] of [["IllegalStateException", [4]], ["pool-1", [4]], ["tenant:acme and took_ms < 30", [3, 8]]]) {
    assert.deepEqual((await list(kql)).map(({ id }) => id.index), numbers, kql);
  }
  assert.deepEqual((await rest.call(`/evidence/${text}?contains=slow`)).data.lines.map(({ number }) => number), [7]);

  const { patterns } = (await rest.call("/logs", { file: text, show: "patterns" })).data;
  assert.deepEqual(patterns.map(({ count }) => count), [2, 1, 1, 1]);
  assert.match(patterns.find(({ level }) => level === "error").exception, /IllegalStateException/);
  const { table } = (await rest.call("/logs", { file: text, show: "percentiles", field: "took_ms" })).data;
  assert.deepEqual(table.rows, [["p50", 25], ["p95", 769.5], ["p99", 873.9]]); // interpolated, as in a calculation
});

test("a file's summary is exact, cites the file, and has pages", async () => {
  const request = { file: json, show: "patterns", from: WINDOW.from, limit: 2 };
  const { id, data, next_cursor: cursor } = await reader.call("explore_logs", request);
  assert.deepEqual([id, data.is_estimate, data.patterns[0].change], [json, false, "new"]);
  assert.equal((await reader.call("explore_logs", { ...request, cursor })).data.patterns.length, 1);
  const many = await reader.call("explore_logs", { file: json, show: "counts", by: ["n"] });
  assert.match(String(many.warnings), /only the 100 most frequent/);
});

test("a request that cannot be carried out says why", async () => {
  for (const [fields, reason] of [
    [{ show: "counts", query: "level:(" }, /KQL cannot be read/],
    [{ show: "counts", query: "items:{ sku:1 }" }, /needs a search source/],
    [{ show: "counts", by: ["a", "b", "c"] }, /two fields/],
    [{ show: "patterns", by: ["tenant"] }, /`by` does not apply/],
    [{ show: "percentiles" }, /`field` is missing/],
    [{ show: "changed_fields" }, /baseline is outside the file/],
    [{ show: "counts", file: null, stream: "prometheus" }, /read-only/],
  ]) {
    assert.match((await reader.refuse("explore_logs", { file: json, ...fields })).detail, reason);
  }
});

test("a redacted file can no longer be explored", async () => {
  const request = { file: await upload("secret.log", "2026-09-10 13:00:01 INFO the password is swordfish\n"), show: "patterns" };
  assert.match((await rest.call("/logs", request)).data.patterns[0].template, /swordfish/);
  await confirmRedaction(server.ada.send, { slug: server.slug, evidence: request.file, why: "A secret." });
  assert.equal((await rest.send("/logs", request)).status, 404);
});

test("every value of an array is counted, or a warning says otherwise", async () => {
  const tags = Array.from({ length: 40 }, (_, index) => `t${index}`);
  const toLine = (second) => `${JSON.stringify({ "@timestamp": `2026-09-10T13:00:0${second}Z`, message: "sold", shop: "north", tags })}\n`;
  const file = await upload("tags.ndjson", [0, 1].map(toLine).join(""));
  const single = await rest.call("/logs", { file, show: "counts", by: ["tags"] });
  assert.deepEqual([single.data.table.rows.length, single.warnings], [40, []]);
  const combined = await rest.call("/logs", { file, show: "counts", by: ["shop", "tags"] });
  assert.match(String(combined.warnings), /only 32 values of each array/);
});

test("an empty table says what the lines lack", async () => {
  const file = await upload("untimed.log", "sold shop=north\nsold shop=south\n");
  for (const [task, notice] of [
    [{ count: { by: ["city"], over_time: false } }, "No matching line has the requested fields."],
    [{ count: { by: ["shop"], over_time: true } }, "No matching line has a time."],
    [{ percentiles: { field: "shop", by: [], over_time: false } }, "No matching line has a number in shop."],
  ]) {
    assert.deepEqual((await explore(file, task)).notices, [notice]);
  }
});

test("a file's layout is decided again once its zone is corrected", async () => {
  const evidence = await upload("clocks.log", "2026-09-10 15:00:01 web-1 2026-09-10 13:00:01 INFO sold\n".repeat(3));
  const readNotices = async () => String((await explore(evidence, "lines")).notices);
  assert.match(await readNotices(), /two times that differ by 2 hours/);
  await server.ada.send("correct-file", { slug: server.slug, evidence, zone: "+02:00" });
  assert.doesNotMatch(await readNotices(), /two times/);
});

test("the time that a file's layout quotes is not shown after its redaction", async () => {
  const evidence = await upload("times.log", "2026-09-10 19:47:53 web-1 2026-09-10 17:47:53 INFO sold\n".repeat(3));
  assert.match(String((await explore(evidence, "lines")).notices), /Times such as 19:47/);
  await confirmRedaction(server.ada.send, { slug: server.slug, text: "19:47:53", why: "A private time." });
  await assert.rejects(explore(evidence, "lines"), /: 404 /);
});

test("a file that was recognized as a listing is not taken for a thread dump, nor offered after its redaction", async () => {
  const toLine = (partition) => `\tTopic: seats\tPartition: ${partition}\tLeader: 1\tReplicas: 1\tIsr: 1\n`;
  const listing = await upload("topics.txt", [0, 1].map(toLine).join(""));
  const readPage = async () => (await (await server.ada.get(`/rpc/leadership?slug=${server.slug}`)).json()).view;
  const { readings, dumps } = await readPage();
  assert.deepEqual([readings.map(({ id }) => id), dumps], [[listing], []]);
  await confirmRedaction(server.ada.send, { slug: server.slug, evidence: listing, why: "A name." });
  assert.deepEqual((await readPage()).readings, []);
});
