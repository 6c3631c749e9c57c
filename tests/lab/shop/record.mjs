// Records the demo's shop incident. It does on the lab's servers what a visitor can do, up to one click off the tutorial's
// path, and saves the responses that Inquest stored. `cargo xtask lab record` runs it with a folder for the two files.

import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createToken, restClient } from "../../browser/agents.mjs";
import { sample, startRoom } from "../../browser/stub.mjs";

const [METRICS, LOGS, CODE] = ["prometheus-main", "shop-logs", "shop-code"];
const INDEX = "logs-shop-dev";
/** By their names in the lab. */
const SOURCES = {
  [METRICS]: { name: "webshop-metrics", kind: "prometheus", index: "", time_field: "" },
  [LOGS]: { name: "webshop-logs", kind: "search", index: INDEX, time_field: "@timestamp" },
  [CODE]: { name: "webshop-code", kind: "search", index: "", time_field: "\ngit" },
};

const [{ onset, paged }] = JSON.parse(await sample("shop/truth.json")).incidents;
const minutesBefore = (time, minutes) => ({ from: new Date(Date.parse(time) - minutes * 60_000).toISOString(), to: paged });
/** The default range of a stream, and the default window of What changed. */
const [WHOLE, SCANNED] = [minutesBefore(onset, 30), minutesBefore(paged, 2)];

const EXAMPLES = {
  [METRICS]: [
    'sum(rate(http_requests_total{job="gateway",status=~"5.."}[1m])) / sum(rate(http_requests_total{job="gateway"}[1m]))',
    'sum(db_pool_connections{job="checkout",state="in_use"})',
    'sum(db_pool_waiting_requests{job="checkout"})',
    'sum(pg_backends_count{usename="checkout",state="idle in transaction"})',
    'max(pg_backends_max_xact_seconds{usename="checkout"})',
    "sum by (job, status) (rate(http_requests_total[1m]))",
    "histogram_quantile(0.95, sum by (job, le) (rate(http_request_duration_seconds_bucket[1m])))",
  ],
  [LOGS]: [
    "log.level: error",
    '"coupon rejected"',
    '"coupon rejected" and service.version: 1.3.0',
    "service.name: checkout",
    "service.name: deployer",
    '"timeout exceeded"',
    "error.stack_trace: saveOrder",
    "http.response.status_code >= 500",
  ],
  [CODE]: [
    "log HEAD",
    "log checkout-v1.2.0..checkout-v1.3.0",
    "diff checkout-v1.2.0..checkout-v1.3.0",
    "log payments-v1.2.0..payments-v1.2.1",
    "diff payments-v1.2.0..payments-v1.2.1",
    "show checkout-v1.3.0:services/checkout/index.js",
    "blame checkout-v1.3.0 services/checkout/index.js",
    "grep coupon checkout-v1.3.0",
  ],
};
/** The metrics that are also recorded by their bare name, as the metric browser inserts them. */
const SHOP_METRIC = /^(up$|ALERTS$|db_|shop_|nginx_|pg_backends_|pg_locks_|http_.*_total$)/;
/** Filtering out a value of a field with more values than this changes too little to record. */
const MAX_EXCLUDED_VALUES = 10;

const room = await startRoom(await readFile(process.env.INQUEST_CONFIG, "utf8"), METRICS);
const streams = Object.fromEntries(Object.keys(SOURCES).map((name, index) => [`sources[${index}]`, name]));
const slug = await room.ada.send("open-incident", { title: "Recording", severity: "1", onset, description: "", labels: "", streams: "", solo: "on", ...streams });
const rest = restClient(room.address, createToken(room.data, "Recorder", { user: "Ada" }), `/incidents/${slug}`);
const read = async (path) => (await room.ada.get(path)).json();
const micros = (time) => Date.parse(time) * 1000;
const formatTime = (at) => new Date(at / 1000).toISOString().replace(".000Z", "Z");
const toRange = ({ start, end }) => ({ from: new Date(start / 1000).toISOString(), to: new Date(end / 1000).toISOString() });

/** The lines of the recording that do not come from evidence. */
const names = [];
const addNames = (source, request, items, index = SOURCES[source].index) => names.push({ is: "names", source: SOURCES[source].name, request, index, items });
const toItems = (list) => [...new Set(list)].sort().map((name) => ({ name, detail: "" }));

/** Wraps an async function so that equal arguments share one call. */
function once(run) {
  const results = new Map();
  return (...args) => {
    const key = JSON.stringify(args);
    if (!results.has(key)) results.set(key, run(...args));
    return results.get(key);
  };
}

async function poll(load, isPending) {
  for (; ; await sleep(150)) {
    const result = await load();
    if (!isPending(result)) return result;
  }
}

/** The queries that a page links to. */
async function listLinks(path) {
  const html = await (await room.ada.get(`/i/${slug}/${path}`)).text();
  const links = [...html.matchAll(/href="[^"?]*\/s\/([^"?/]+)\?([^"]*)"/g)];
  const queries = links.map(([, stream, search]) => ({ ...Object.fromEntries(new URLSearchParams(search.replaceAll("&amp;", "&"))), stream }));
  return queries.filter(({ text }) => text);
}

/** Runs a query as the editor does, and returns its result. */
const run = once((stream, query, { from, to }, fields) => rest.call("/queries", { stream, query, from, to, ...fields }));

/** Starts a task of the log explorer on a search or, with `of`, on its result. The latter ends before this returns. */
const start = once(async (task, fields) => {
  const started = await room.ada.send("explore", { slug, stream: LOGS, task: JSON.stringify(task), ...fields });
  assert.equal(started.is, "in_line", JSON.stringify(started));
  return started.evidence;
});
/** Like `start`, and returns the result. */
const explore = once(async (task, fields) => {
  const evidence = await start(task, fields);
  return poll(() => read(`/rpc/exploration?slug=${slug}&evidence=${evidence}`), ({ status }) => status === "pending");
});
const [PATTERNS, FIELDS] = [{ patterns: { baseline: "automatic" } }, { fields: { selection: { window: "automatic" } } }];
const toFields = (text, { from, to }, filters = []) => ({ text, from, to, filters: JSON.stringify(filters) });
const search = (...args) => explore("lines", toFields(...args));
const negate = (filter) => ({ ...filter, is_negated: true });

/** Stack frames, as the queries that their links run. */
const frames = new Set();

/** The first lines' context and stack frames. */
async function openLines(result, count) {
  const { lines } = result.content.lines;
  for (const { id, has_trace } of lines.slice(0, count)) {
    await start({ surrounding: { line: id } }, { of: result.evidence });
    if (has_trace) await start({ trace: { line: id } }, { of: result.evidence });
  }
  for (const line of lines) {
    const { "error.stack_trace": trace = "", "service.version": version } = Object.fromEntries(line.fields);
    for (const [location] of trace.matchAll(/\/srv\/shop\/(?!node_modules)[^:]+:\d+/g)) frames.add(`show ${line.service}@${version}:${location}`);
  }
}

/** The tabs of a search as they first open. */
async function openTabs(text, range) {
  const result = await search(text, range);
  await openLines(result, 1);
  await explore({ count: { by: ["service.name"], over_time: true } }, toFields(text, range));
  for (const task of [PATTERNS, FIELDS]) await start(task, { of: result.evidence });
}

/** The field list of a search: each field's top values and counts, and with `filters` the lines of each value. */
async function openFields(text, range, { filters }) {
  const result = await search(text, range);
  const { fields, next_offset: offset } = result.content.lines;
  if (offset) await start({ more: { offset } }, { of: result.evidence });
  await openLines(result, 3);
  for (const { name: field, distinct, is_numeric } of fields) {
    const { content } = await explore({ top_values: { field } }, { of: result.evidence });
    if (is_numeric) await explore({ percentiles: { field, by: ["service.name"], over_time: true } }, toFields(text, range));
    const hasFewValues = distinct <= MAX_EXCLUDED_VALUES;
    for (const over_time of hasFewValues ? [true, false] : []) await explore({ count: { by: [field], over_time } }, toFields(text, range));
    for (const { value } of filters ? (content.values?.values ?? []) : []) {
      const filter = { field, condition: "equals", value, is_negated: false };
      await openLines(await search(text, range, [filter]), 0);
      if (hasFewValues) await search(text, range, [negate(filter)]);
    }
  }
}

/** Every row of the Patterns and Fields tabs of all lines. */
async function openComparisons(range) {
  await openTabs("", range);
  const of = { of: (await search("", range)).evidence };
  const { window, content } = await explore(PATTERNS, of);
  await start("indices", of);
  for (const { filters, current, change, template } of content.patterns.patterns.filter(({ filters }) => filters.length > 0)) {
    // As on the page, filters limit the range to the time in which the pattern was counted.
    const { start: first, end: last } = current.count > 0 ? window : content.patterns.baseline[0];
    const isInside = micros(range.from) <= first && last <= micros(range.to);
    const ends = isInside ? [["at_least", first, range.from], ["below", last, range.to]] : [];
    const bounds = ends.filter(([, own, outer]) => own !== micros(outer)).map(([condition, at]) => ({ field: "@timestamp", condition, value: formatTime(at), is_negated: false }));
    const lines = await search("", isInside ? range : toRange({ start: first, end: last }), [...filters, ...bounds]);
    await openLines(lines, change === "new" ? 1 : 0);
    for (let wildcard = 1; isInside && wildcard < template.split("<*>").length; wildcard += 1) {
      const { values } = (await explore({ pattern_values: { template, wildcard, filters: [...filters, ...bounds] } }, of)).content.values;
      if (change === "new" && values.length > 0) await search(JSON.stringify(values[0].value), range);
    }
    await search("", range, [negate(filters[0])]);
  }
  for (const task of [FIELDS, { fields: { selection: { slowest: "" } } }, { fields: { selection: "severe" } }]) {
    const { differences } = (await explore(task, of)).content.fields;
    for (const { filter } of differences.flatMap(({ value, equivalent }) => [value, ...equivalent])) {
      for (const either of [filter, negate(filter)]) await search("", range, [either]);
    }
  }
}

async function recordLogs(leads) {
  async function recordRange(range) {
    await openComparisons(range);
    await openFields("", range, { filters: true });
    for (const text of [leads[0].text, '"coupon rejected" and service.version: 1.3.0']) await openFields(text, range, { filters: false });
    for (const text of [...EXAMPLES[LOGS], leads[0].text]) await openTabs(text, range);
  }
  await Promise.all([WHOLE, SCANNED].map(recordRange));
  for (const { text } of leads) await openTabs(text, SCANNED);
  // The editor and agents send KQL in another form.
  for (const text of EXAMPLES[LOGS]) await run(LOGS, text, WHOLE, { language: "kql" });
  const { names: described } = await rest.call(`/source?stream=${LOGS}&max_bytes=100000`);
  const fields = described.map((text) => /^(?<name>\S+)(?: \((?<detail>.*)\))?$/.exec(text).groups);
  addNames(LOGS, { about: "fields" }, fields.map(({ name, detail = "" }) => ({ name, detail })));
}

async function recordMetrics(leads) {
  for (const lead of leads) {
    for (const range of [lead, WHOLE]) await run(METRICS, lead.text, { from: range.from, to: range.to });
  }
  for (const query of EXAMPLES[METRICS]) {
    for (const range of [WHOLE, SCANNED, minutesBefore(paged, 15), minutesBefore(paged, 60)]) await run(METRICS, query, range);
    await run(METRICS, query, WHOLE, { step: "instant" });
  }
  const scope = new URLSearchParams({ "match[]": '{__name__=~".+"}', start: WHOLE.from, end: paged });
  const { data: series } = await (await fetch(`${process.env.LAB_PROMETHEUS}/api/v1/series?${scope}`)).json();
  const metrics = toItems(series.map((labels) => labels.__name__));
  addNames(METRICS, { about: "metric_names" }, metrics);
  for (const metric of ["", ...metrics.map(({ name }) => name)]) {
    const own = series.filter((labels) => !metric || labels.__name__ === metric);
    const labels = toItems(own.flatMap(Object.keys));
    addNames(METRICS, { about: "label_names", metric }, labels);
    for (const { name: label } of labels) addNames(METRICS, { about: "label_values", label, metric, series: "" }, toItems(own.flatMap((it) => it[label] ?? [])));
    if (SHOP_METRIC.test(metric)) await run(METRICS, metric, WHOLE);
  }
}

/** Runs the queries, and then those that their results link to: commits, and the files that they change. */
async function recordCode(queries) {
  const pending = new Set(queries);
  for (const query of pending) {
    const { data } = await run(CODE, query, WHOLE, { max_bytes: 100_000 });
    let commit;
    for (const { fields = {} } of data?.lines ?? []) {
      commit = fields.commit ?? commit;
      if (fields.commit) pending.add(`show ${commit.slice(0, 12)}`).add(`show ${commit}`);
      if (fields.path && /^show \w+$/.test(query)) pending.add(`show ${commit.slice(0, 12)}:${fields.path}`);
    }
  }
}

async function recordCodeNames() {
  const folders = new Set(["", "/"]);
  for (const index of folders) {
    const list = await read(`/i/${slug}/s/${CODE}/help/fields?index=${index}`);
    addNames(CODE, { about: "fields" }, list.map((name) => ({ name, detail: "" })), index);
    for (const path of index ? list : []) folders.add(`/${path.slice(0, path.lastIndexOf("/") + 1)}`);
  }
}

/** A stored scan is its report, then for each request a line of JSON and the response. */
function* splitScan(stored) {
  for (let start = stored.indexOf("\n") + 1; start < stored.length; ) {
    const end = stored.indexOf("\n", start) + 1;
    const { request, status, bytes } = JSON.parse(stored.subarray(start, end));
    yield { request, status, body: stored.subarray(end, end + bytes).toString() };
    start = end + bytes + 1;
  }
}

/** What a query sends, so that each response is saved once. */
function identify({ ask, window }) {
  return JSON.stringify([{ ...ask, explore: undefined }, window]);
}

async function save(folder, examples, scan) {
  const { state } = await read(`/i/${slug}/state`);
  const [lines, builds] = [new Map(), {}];
  for (const { id, what } of Object.values(state.evidence)) {
    const { source: lab, query, progress } = what.run;
    // Stored rows are evidence too, but come from no source.
    if (!(lab in SOURCES)) continue;
    const { raw, status, executed_at: recorded_at, took_us, source_build, summary } = progress.answered;
    if (summary.reason || lines.has(identify(query))) continue;
    builds[lab] ??= source_build;
    const stored = Buffer.from(await (await room.ada.get(`/i/${slug}/${id}/raw`)).arrayBuffer());
    const source = SOURCES[lab].name;
    const steps = id === scan.evidence ? splitScan(stored) : [{ request: query, status: status ?? 200, body: stored.toString() }];
    const media_type = id === scan.evidence ? "application/json" : raw.media_type;
    for (const { request, ...response } of steps) {
      if (request.path) lines.set(JSON.stringify(request), { is: "list", source, ...request, ...response });
      else lines.set(identify(request), { is: "answer", source, query: request, recorded_at, took_us, media_type, ...response });
    }
  }
  const toWindow = ({ from, to }) => ({ start: micros(from), end: micros(to) });
  const describe = ([lab, source]) => [
    { is: "source", ...source, build: builds[lab] ?? "" },
    {
      is: "coverage",
      source: source.name,
      ends_at: micros(paged),
      recorded_at: state.at,
      examples: examples[lab].map((id) => state.evidence[id].what.run.query),
      scans: lab === CODE ? [] : [[scan.baseline, scan.window].map(toWindow)],
    },
  ];
  const write = (name, list) => writeFile(join(folder, name), list.map((line) => `${JSON.stringify(line)}\n`));
  await write("shop-head.jsonl", [{ is: "recording", format: 1 }, ...Object.entries(SOURCES).flatMap(describe)]);
  await write("shop.jsonl", [...lines.values(), ...names]);
  console.log(`${lines.size} responses of the shop`);
}

try {
  await room.ada.send("find-changes", { slug, window: "custom", ...SCANNED });
  const { scans } = await poll(() => sleep(500).then(() => rest.call("/analyses/changes")), ({ pending }) => pending);
  const links = await listLinks("changes?all_metrics=true&all_logs=true&unchanged=true");
  const leadsOf = (source) => links.filter(({ stream }) => stream === source);
  const code = [...leadsOf(CODE).map(({ text }) => text), ...EXAMPLES[CODE], "log"];
  await Promise.all([recordMetrics(leadsOf(METRICS)), recordLogs(leadsOf(LOGS)), recordCode(code).then(recordCodeNames)]);
  await recordCode(frames);
  const examples = {
    [METRICS]: await Promise.all(EXAMPLES[METRICS].map(async (query) => (await run(METRICS, query, WHOLE)).id)),
    [LOGS]: await Promise.all(EXAMPLES[LOGS].map(async (text) => (await search(text, WHOLE)).evidence)),
    [CODE]: await Promise.all(EXAMPLES[CODE].map(async (query) => (await run(CODE, query, WHOLE, { max_bytes: 100_000 })).id)),
  };
  await save(process.argv[2], examples, scans.find(({ stream }) => stream === METRICS));
} finally {
  await room.stop();
}
