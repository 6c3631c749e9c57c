// The log explorer on a real search engine. Counts are checked against the recording's documents, and causes are from samples/shop/TRUTH.md.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";
import { gunzipSync } from "node:zlib";
import { createToken, restClient } from "../../support/agents.mjs";
import { forward } from "../../support/connected.mjs";
import { sample, startRoom, startSource } from "../../browser/stub.mjs";
import { followLinks, openExplorer } from "../explorer-links.mjs";
import { isHealthCheck } from "../../support/health-check.mjs";

const STREAM = "shop-logs";
const [leak, slowTenant] = JSON.parse(await sample("shop/truth.json")).incidents;
const documents = gunzipSync(await sample("shop/logs.ndjson.gz")).toString().trim().split("\n").map((line) => JSON.parse(line));
const incident = { from: leak.onset, to: leak.blind_cutoff };
const micros = (time) => Date.parse(time) * 1000;
const within = (start, end) => documents.filter((document) => micros(document["@timestamp"]) >= start && micros(document["@timestamp"]) < end);
const matching = within(micros(incident.from), micros(incident.to));
const sum = (numbers) => numbers.reduce((total, number) => total + number, 0);
const countBy = (list, key) => list.map(key).reduce((counts, name) => ({ ...counts, [name]: (counts[name] ?? 0) + 1 }), {});
const field = (line, name) => line.fields.find(([other]) => other === name)?.[1];

let proxy, server, slug, search;
let requests = 0;
/** Requests whose body matches are answered with an error. */
let failing;

async function relay(request, response, body) {
  if (request.url !== "/" && !isHealthCheck(body)) requests += 1;
  const failure = { status: 400, text: '{"error":{"type":"aggregation_execution_exception","reason":"no"}}' };
  const { status, text } = failing?.test(body) ? failure : await forward(process.env.LAB_SEARCH + request.url, request, body);
  response.writeHead(status, { "content-type": "application/json" }).end(text);
}

before(async () => {
  proxy = await startSource(relay);
  const config = await readFile(process.env.INQUEST_CONFIG, "utf8");
  server = await startRoom(config.replace(`"${process.env.LAB_SEARCH}"`, `"${proxy.address}"`), STREAM);
  slug = await server.ada.send("start-incident", { title: "Orders fail", severity: "1", onset: leak.onset, description: "", labels: "", "sources[0]": STREAM, streams: "", solo: "on" });
  search = await explore("lines", incident);
});
after(async () => {
  await server?.stop();
  proxy?.close();
});

const get = async (path) => (await server.ada.get(path)).json();
const read = (evidence) => get(`/rpc/exploration?slug=${slug}&evidence=${evidence}`);
const start = (task, fields) => server.ada.send("explore", { slug, stream: STREAM, task: JSON.stringify(task), ...fields });

/** Runs a task, by default on the first search, and returns its result. */
async function explore(task, fields = { of: search.evidence }) {
  const started = await start(task, fields);
  assert.equal(started.is, "in_line", JSON.stringify(started));
  await server.ada.answered(slug, started.evidence);
  const result = await read(started.evidence);
  assert.equal(result.status, "complete", JSON.stringify(result.status));
  return result;
}

test("an empty query lists everything, newest first, and counts it by level", async () => {
  const { total, histogram, lines, next_offset } = search.content.lines;
  assert.deepEqual(total, { is: "exact", of: matching.length });
  const levels = countBy(matching, (document) => document.log?.level?.toLowerCase());
  const [errors, warnings, ...rest] = [0, 1, 2, 3].map((position) => sum(histogram.bars.map((bar) => bar.counts[position])));
  assert.deepEqual([errors, warnings], [levels.error, levels.warn + (levels.warning ?? 0)]);
  assert.equal(errors + warnings + sum(rest), matching.length);
  assert.ok(lines.every((line) => line.service === field(line, "service.name")));

  await explore({ more: { offset: next_offset } });
  const newest = matching.map((document) => micros(document["@timestamp"])).sort((a, b) => b - a);
  assert.deepEqual((await read(search.evidence)).content.lines.lines.map((line) => line.at), newest.slice(0, 200));
});

test("filters select whole values, whatever they contain", async () => {
  const { message } = matching.find((document) => document.message.includes('"'));
  for (const [filter, accepts] of [
    [{ field: "service.name", value: "nginx", is_negated: true }, (document) => document.service.name !== "nginx"],
    [{ field: "route", value: "/products/:sku" }, (document) => document.route === "/products/:sku"],
    [{ field: "route", value: "*" }, () => false],
    [{ field: "message", value: message }, (document) => document.message === message],
    [{ field: "http.response.status_code", condition: "at_least", value: "500" }, (document) => document.http?.response?.status_code >= 500],
  ]) {
    const { content } = await explore("lines", { ...incident, filters: JSON.stringify([{ condition: "equals", ...filter }]) });
    assert.equal(content.lines.total.of, matching.filter(accepts).length, JSON.stringify(filter));
  }
});

test("values, indices, counts and percentiles agree with the documents", async () => {
  const services = countBy(matching, (document) => document.service.name);
  const list = async (task) => Object.fromEntries((await explore(task)).content.values.values.map(({ value, count }) => [value, count]));
  assert.deepEqual(await list({ top_values: { field: "service.name" } }), services);
  assert.deepEqual(await list({ complete: { field: "service.name", prefix: "che" } }), { checkout: services.checkout });
  assert.equal((await list("indices"))[search.search.index], matching.length);

  for (const [by, over_time] of [[["service.name"], false], [["service.name"], true], [["service.name", "host.name"], false]]) {
    const { content, evidence } = await explore({ count: { by, over_time } });
    const rows = content.table.rows.filter((row) => row.some((cell) => cell.of === "checkout"));
    assert.equal(sum(rows.map((row) => Number(row.at(-1).of))), services.checkout);
    assert.ok((await get(`/i/${slug}/${evidence}/chart.json`)).series.length);
    await server.ada.send("pin-chart", { slug, evidence, pinned: "true" });
    await server.ada.send("pin-watch", { slug, evidence, every_secs: "3600" });
  }

  const durations = matching.map((document) => document.event?.duration).filter((value) => value !== undefined).sort((a, b) => a - b);
  const { content, evidence } = await explore({ percentiles: { field: "event.duration", by: [], over_time: false } });
  const { rows } = content.table;
  assert.equal((await get(`/i/${slug}/${evidence}/chart.json`)).unit, "ns");
  const median = Number(rows.find(([name]) => name.of === "p50")[1].of);
  assert.ok(median >= durations[Math.floor(durations.length * 0.4)] && median <= durations[Math.floor(durations.length * 0.6)], String(median));
});

test("a line leads to its neighbours and to its request", async () => {
  const line = search.content.lines.lines.find((line) => line.has_trace);
  const id = field(line, "http.request.id");
  const trace = (await explore({ trace: { line: line.id } })).content.lines.lines;
  assert.equal(trace.length, documents.filter((document) => document.http?.request?.id === id).length);

  const around = (await explore({ surrounding: { line: line.id } })).content.lines.lines;
  const times = documents.filter((document) => document.host.name === field(line, "host.name")).map((document) => micros(document["@timestamp"])).sort((a, b) => a - b);
  const first = times.lastIndexOf(around[0].at) - around.findLastIndex(({ at }) => at === around[0].at);
  assert.deepEqual([around.map(({ at }) => at), around[49].id], [times.slice(first, first + 100), line.id]);
  assert.equal(around.filter((other) => other.id.evidence === line.id.evidence && other.id.index === line.id.index).length, 1);
});

test("the leak's error is the first new pattern, within the request limit", async () => {
  const wide = await explore("lines", { from: leak.baseline.start, to: leak.blind_cutoff });
  const task = [{ patterns: { baseline: "automatic" } }, { of: wide.evidence }];
  requests = 0;
  const { content, evidence, window } = await explore(...task);
  const sent = requests;
  assert.ok(sent <= 12, `${sent} requests`);
  const { patterns, sample: size } = content.patterns;
  assert.match(patterns[0].template, /timeout exceeded when trying to connect/);
  assert.deepEqual([patterns[0].change, patterns[0].services], ["new", ["checkout"]]);
  assert.equal(size.total, within(window.start, window.end).length);

  assert.equal((await explore(...task)).evidence, evidence);
  assert.equal(requests, sent, "neither reading nor repeating sends anything");

  const opened = await explore("lines", { ...incident, filters: JSON.stringify(patterns[0].filters) });
  const timeouts = matching.filter(({ message, error }) => message === patterns[0].example && error.stack_trace.includes(patterns[0].frame));
  assert.equal(opened.content.lines.total.of, timeouts.length);

  const isListed = async () => JSON.stringify((await get(`/rpc/workspace?slug=${slug}&stream=${STREAM}`)).view).includes(`"${evidence}"`);
  assert.equal(await isListed(), false);
  await server.ada.send("record-finding-with-meaning", { slug, stream: STREAM, text: "Checkout cannot get connections.", evidence });
  assert.equal(await isListed(), true);
});

test("every link of a pattern or field returns what was counted", async () => {
  const { patterns } = await followLinks(await openExplorer(server, STREAM, leak.onset), incident, leak.baseline);
  assert.ok(patterns.slice(0, 10).every(({ filters }) => filters.length > 0));
});

test("two healthy windows have no new error", async () => {
  const [first, last] = [leak.baseline.start, leak.baseline.end].map(micros);
  const middle = (first + last) / 2;
  const later = { from: new Date(middle / 1000).toISOString(), to: leak.baseline.end };
  const { patterns } = (await explore({ patterns: { baseline: { window: { start: first, end: middle } } } }, later)).content.patterns;
  assert.ok(patterns.some(({ severity }) => severity === "error"));
  assert.deepEqual(patterns.filter(({ severity, change }) => severity === "error" && change.endsWith("new")), []);
});

test("slow lines share the tenant and the source of its stock", async () => {
  const { content } = await explore({ fields: { selection: { slowest: "" } } }, { from: slowTenant.onset, to: slowTenant.blind_cutoff });
  const values = content.fields.differences.slice(0, 5).flatMap(({ value, equivalent, shared }) => [value, ...equivalent, ...shared]);
  const labels = values.map(({ filter }) => `${filter.field}=${filter.value}`);
  for (const label of ["tenant=outdoor", "stock_source=live"]) assert.ok(labels.includes(label), labels.join(" "));
});

test("a failed histogram or baseline leaves the rest of the result", async (t) => {
  t.after(() => (failing = undefined));
  failing = /inquest_histogram/;
  const lines = await explore("lines", incident);
  assert.deepEqual([lines.content.lines.lines.length, lines.content.lines.histogram], [100, null]);

  failing = new RegExp(leak.baseline.start);
  const baseline = { window: { start: micros(leak.baseline.start), end: micros(leak.baseline.end) } };
  const { content, notices } = await explore({ patterns: { baseline } });
  assert.deepEqual([content.patterns.sample.total, content.patterns.baseline], [matching.length, null]);
  assert.match(notices.join(), /baseline could not be loaded/);
});

test("a calculation joins the gateway's and checkout's lines by request ID", async () => {
  const rest = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${slug}`);
  const [start, end] = [micros(leak.onset), micros(leak.onset) + 60_000_000];
  const [from, to] = [start, end].map((time) => new Date(time / 1000).toISOString());
  const fetchLines = async (service) => {
    const query = `service.name:${service} AND message:"request completed"`;
    return (await rest.call("/queries", { stream: STREAM, query, from, to, size: 1000 })).id;
  };
  const inputs = [await fetchLines("gateway"), await fetchLines("checkout")];
  const [gateway, checkout] = inputs.map((id) => id.replace("-", "_"));
  const sql = `SELECT c.route, count(*), median(g."event.duration" - c."event.duration") / 1e6
    FROM ${gateway} g JOIN ${checkout} c USING ("http.request.id") GROUP BY 1 ORDER BY 1`;
  const result = await rest.call("/calculations", { stream: STREAM, sql });

  const completed = (service) => within(start, end + 1).filter((line) => line.service?.name === service && line.message === "request completed");
  const byId = new Map(completed("checkout").map((line) => [line.http.request.id, line]));
  const pairs = completed("gateway").map((outer) => ({ outer, inner: byId.get(outer.http.request.id) })).filter(({ inner }) => inner);
  const expected = [...new Set(pairs.map(({ inner }) => inner.route))].sort().map((route) => {
    const group = pairs.filter(({ inner }) => inner.route === route);
    const overhead = group.map(({ outer, inner }) => (outer.event.duration - inner.event.duration) / 1e6).sort((a, b) => a - b);
    return [route, group.length, (overhead[(group.length - 1) >> 1] + overhead[group.length >> 1]) / 2];
  });
  assert.ok(pairs.length > 100, `${pairs.length} pairs`);
  assert.deepEqual([result.data.table.rows, result.inputs, result.complete], [expected, inputs, true]);
});

// This comes last, because the source stays stressed.
test("a stressed source only counts", async () => {
  await server.ada.send("set-source-mode", { slug, source: STREAM, mode: "stressed", why: "Slow." });
  const { content, notices, evidence } = await explore("lines", incident);
  assert.deepEqual([content.lines.total.of, content.lines.lines], [matching.length, []]);
  assert.match(notices.join(), /stressed/);
  assert.equal((await explore({ top_values: { field: "tenant" } }, { of: evidence })).content.values.total, matching.length);
  assert.equal((await start({ patterns: { baseline: "automatic" } }, { of: evidence })).is, "not_sent");
});
