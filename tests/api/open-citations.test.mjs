// Opening citations, and the compact form of results. Expected code is what git itself prints.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { connectHttp, createToken, restClient } from "../support/agents.mjs";
import { startRoom, startSource } from "../browser/stub.mjs";

const BUNDLE = fileURLToPath(new URL("../samples/tickets/repo.bundle", import.meta.url));
const COMMIT = "9449386a1e220da315ff1af334cd54ad5f7665b6";
const FILE = "services/pricing/main.js";
const window = { from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" };
const START = Date.parse(window.from) / 1000;
const FRAMES = Array.from({ length: 30 }, (_, depth) => `\tat com.shop.Cart.step${depth}(Cart.java:${depth + 1})`);
const TRACE = ["java.lang.IllegalStateException: no price", ...FRAMES].join("\n");

function answerSearch(body) {
  const hits = Array.from({ length: 20 }, (_, index) => ({
    _index: "logs",
    _id: `${index}`,
    _source: { "@timestamp": window.from, message: `order ${index + 1}`, region: "west", pod: `web-${index % 2}`, ...(index === 4 && { stack_trace: TRACE }) },
  }));
  const buckets = ["web-0", "web-1", "web-2", "web-3"].map((key, index) => ({ key, doc_count: 40 - index }));
  const aggregations = body.includes("pods") ? { pods: { doc_count_error_upper_bound: 0, sum_other_doc_count: 0, buckets } } : undefined;
  const found = { total: { value: 154, relation: "eq" }, hits: body.includes('"size":0') ? [] : hits };
  return { took: 1, timed_out: false, _shards: { total: 1, successful: 1, failed: 0 }, hits: found, aggregations };
}

/** In minute N, web-a has the value N, and web-b 100 + N. */
function answerMetrics() {
  const toSeries = (pod, base) => ({ metric: { __name__: "depth", pod }, values: Array.from({ length: 11 }, (_, minute) => [START + 60 * minute, `${base + minute}`]) });
  return { status: "success", data: { resultType: "matrix", result: [toSeries("web-a", 0), toSeries("web-b", 100)] } };
}

const source = await startSource((request, response, body) => {
  response.writeHead(200, { "content-type": "application/json" });
  response.end(JSON.stringify(request.url.startsWith("/logs") ? answerSearch(String(body)) : answerMetrics()));
});
const configure = (name, kind, url, rest = "") => `[[source]]\nname = "${name}"\nkind = "${kind}"\nurl = "${url}"\n${rest}\n`;
const sources = [configure("metrics", "prometheus", source.address), configure("logs", "search", `${source.address}/logs`, 'index = "logs"'), configure("code", "git", BUNDLE)];
const server = await startRoom(sources.join(""), "metrics");
const token = createToken(server.data, "Script", { user: "Ada" });
const { slug: incident } = await restClient(server.address, token).call("/incidents", { title: "Citations", solo: true });
const script = restClient(server.address, token, `/incidents/${incident}`);
const agent = await connectHttp(server.address, createToken(server.data, "Helper", { user: "Ada", agent: true }));
const clone = await mkdtemp(join(tmpdir(), "inquest-clone-"));
after(async () => {
  await agent.client.close();
  await server.stop();
  source.close();
  await rm(clone, { recursive: true });
});
execFileSync("git", ["clone", "--quiet", "--bare", BUNDLE, clone]);

const git = (...args) => execFileSync("git", ["-C", clone, ...args], { encoding: "utf8" }).replace(/\n$/, "").split("\n");
const query = (stream, text, fields) => agent.call("run_query", { incident, stream, query: text, ...fields });
const open = (id, fields) => agent.call("get_evidence", { incident, id, ...fields });
const refuse = (id, fields) => agent.refuse("get_evidence", { incident, id, ...fields });
const readRows = (text) => new Map(text.split("\n").map((row) => row.match(/^(\d+): (.*)$/)).map(([, number, line]) => [Number(number), line]));

async function upload(name, body) {
  const headers = { cookie: server.ada.cookie, "sec-fetch-site": "same-origin" };
  const response = await fetch(`${server.address}/i/${incident}/s/metrics/upload?name=${name}`, { method: "PUT", headers, body });
  assert.ok(response.ok);
  return (await response.text()).split("\n")[0];
}

const diff = await query("code", `show ${COMMIT}`);
const logs = await query("logs", "order", window);

test("a credential gets a diff as text, with the numbers that cite its lines in JSON", async () => {
  const isChange = (line) => /^[+-](?![+-]{2} )/.test(line);
  const rows = readRows(diff.data.text);
  assert.deepEqual([...rows.values()].filter(isChange), git("show", "--format=", COMMIT).filter(isChange));
  assert.match(rows.get(1), /^commit 9449386a1e22 /);
  assert.deepEqual([diff.data.lines, diff.next_cursor], [undefined, undefined]);
  const { data } = await script.call(`/evidence/${diff.id}`);
  assert.equal(data.text, undefined);
  for (const { number, text } of data.lines) assert.ok(rows.get(number).endsWith(text), text);
  assert.equal((await script.call(`/evidence/${diff.id}?compact=true`)).data.text, diff.data.text);
  assert.deepEqual((await open(diff.id, { compact: false, max_bytes: 100_000 })).data.lines, data.lines);
});

test("the pages of a file have each line once, under its own number", async () => {
  let page = await query("code", `show ${COMMIT}:${FILE}`, { limit: 15 });
  const texts = [page.data.text];
  while (page.next_cursor) {
    page = await open(page.id, { cursor: page.next_cursor, limit: 15 });
    texts.push(page.data.text);
  }
  assert.ok(texts.length > 1);
  assert.deepEqual(texts.join("\n").split("\n"), git("show", `${COMMIT}:${FILE}`).map((line, index) => `${index + 1}: ${line}`));
});

test("a search keeps its paths, and a blame its commits", async () => {
  const [match] = git("grep", "-n", "pbkdf2Sync(", COMMIT, "--", FILE);
  const [, path, number, ...code] = match.split(":");
  assert.equal(readRows((await query("code", `grep -F 'pbkdf2Sync(' ${COMMIT} -- ${FILE}`)).data.text).get(1), `${path}:${number}: ${code.join(":")}`);
  const blame = await query("code", `blame ${COMMIT} ${FILE}`);
  const rows = [...readRows((await open(`${blame.id}:${number}`)).data.text)];
  const [, attributed] = rows.findLast(([row, line]) => row <= Number(number) && line.startsWith("["));
  assert.ok(attributed.startsWith(`[${git("blame", "-l", "-L", `${number},${number}`, COMMIT, FILE)[0].slice(0, 12)}`), attributed);
});

test("a line of a diff opens under its commit, file and hunk", async () => {
  const all = readRows(diff.data.text);
  const [number] = [...all].findLast(([, line]) => line.startsWith("+"));
  const { data } = await open(`${diff.id}:${number}`);
  const rows = readRows(data.text);
  assert.deepEqual([data.cited, rows.get(number), rows.get(number - 3)], [`${number}`, all.get(number), all.get(number - 3)]);
  assert.match(data.text, /^1: commit .*\n\d+: file services\/[^]*\n\d+: @@ /);
  assert.ok(rows.size <= 10);
});

test("a line, a range and a list open with their neighbours, in both tools", async () => {
  const cases = [["12", [11, 12, 13]], ["1-2", [1, 2, 3]], ["2,19-20", [1, 2, 3, 18, 19, 20]], [`2, ${logs.id}:12`, [1, 2, 3, 11, 12, 13]]];
  for (const [rows, numbers] of cases) {
    const id = `${logs.id}:${rows}`;
    const opened = await script.call(`/evidence/${encodeURIComponent(id)}`);
    assert.deepEqual(opened.data.lines.map(({ cite, text }) => [cite, text]), numbers.map((number) => [`${logs.id}:${number}`, `order ${number}`]));
    assert.deepEqual([opened.complete, opened.warnings.at(-1)], [false, "The result has 20 of 154 matching lines."]);
    assert.deepEqual((await script.call(`/items/${encodeURIComponent(id)}`)).cited, opened);
  }
  assert.equal((await open(`${logs.id}:2,19-20`)).data.cited, "2, 19-20");
});

test("compact log lines have shared fields once and a trace's root cause, and a citation has the rest", async () => {
  assert.deepEqual([logs.data.common_fields, logs.data.lines[0].fields], [{ region: "west" }, { pod: "web-0" }]);
  const { cite, fields } = logs.data.lines[4];
  assert.match(fields.stack_trace, /^java.lang.IllegalStateException: no price … Root cause: .*Cart\.step0/);
  assert.equal((await open(cite)).data.lines[1].fields.stack_trace, TRACE);
  assert.deepEqual((await script.call(`/evidence/${logs.id}`)).data.lines[4].fields, { "@timestamp": window.from, region: "west", pod: "web-0", stack_trace: TRACE });
});

test("a citation means a row of an aggregation, unless the search also has documents", async () => {
  const search = (size) => query("logs", JSON.stringify({ size, aggs: { pods: { terms: { field: "pod" } } } }), window);
  const table = await search(0);
  for (const id of [`${table.id}:4`, `${table.id} \`web-3\``]) {
    const { data } = await open(id);
    assert.deepEqual([data.cited, data.cites, data.table.rows], ["4", [`${table.id}:3`, `${table.id}:4`], [["web-2", 38], ["web-3", 37]]]);
  }
  assert.equal((await open(`${(await search(20)).id}:4`)).data.lines[1].text, "order 4");
});

test("a sample opens among its neighbours", async () => {
  const { id } = await query("metrics", "depth", { ...window, step: "60s" });
  const { data } = await open(`${id} \`pod="web-b"\` at 13:05:00`);
  assert.equal(data.cited, "2026-09-10T13:05:00Z");
  assert.deepEqual(data.text.split("\n"), [2, 3, 4, 5, 6, 7, 8].map((minute) => `13:0${minute}:00Z ${100 + minute}`));
  assert.deepEqual((await open(`${id} at 13:00:00`)).data.table.rows[0], ["13:00:00Z", 0, 100]);
  assert.match((await refuse(`${id}:1`)).hint, /`series`/);
  assert.equal((await refuse(`${id} \`pod="web-c"\``)).code, "not_found");
});

test("lines far apart in a file open, and so does a span that no page lists", async () => {
  const file = await upload("notes.txt", Array.from({ length: 900 }, (_, index) => `note ${index + 1}`).join("\n"));
  const { data, warnings } = await open(`${file}:1,700,901`);
  assert.deepEqual(data.text.split("\n"), [1, 2, 3, 4, 697, 698, 699, 700, 701, 702, 703].map((number) => `${number}: note ${number}`));
  assert.deepEqual(warnings, [`${file} has no row 901.`]);

  const toSpan = (_, index) => ({ traceId: "a1", id: (index + 1).toString(16), parentId: index ? "1" : undefined, name: `step-${index + 1}`, timestamp: START * 1e6 + index, duration: 5000, localEndpoint: { serviceName: "web" } });
  const spans = await upload("traces.json", JSON.stringify(Array.from({ length: 300 }, toSpan)));
  assert.match(readRows((await open(`${spans}:250`)).data.text).get(250), /web step-250: 5/);
});

test("text in double quotes gets a hint about quotes", async () => {
  const { hint } = await agent.refuse("calculate", { incident, sql: `SELECT line FROM ${logs.id.replace("-", "_")} WHERE message LIKE "%order%"` });
  assert.match(hint, /^Put text in single quotes.* has line, /);
});

test("each refusal says what to do", async () => {
  const missing = await refuse(`${logs.id}:21`);
  assert.equal(missing.detail, `${logs.id} has no row 21`);
  assert.ok(missing.hint.includes(`get_evidence with \`id\` set to ${logs.id}`));
  assert.match((await refuse(logs.id, { series: 12 })).hint, /citation in `id`, such as E-4:26/);
  for (const id of ["E-1:0", "E-1:9-2", "E-1:", "F-1:2", "12"]) assert.match((await refuse(id)).detail, /such as E-4:26, E-4:26-30/, id);
  assert.match((await refuse("E-1:1-999999999")).detail, /at most 500 rows/);
  assert.match((await refuse("E-1:1, E-2:1")).detail, /one piece of evidence at a time/);
  assert.equal((await refuse("E-999:1")).code, "not_found");
});
