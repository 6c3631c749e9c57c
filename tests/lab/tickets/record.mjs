// Records the demo's ticket shop incident. It does on the lab's servers what a visitor can do, up to one click off the
// guides' path, and saves the responses that Inquest stored. `cargo xtask lab record` runs it with a folder for the two files.

import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createToken, restClient } from "../../support/agents.mjs";
import { freezeClock } from "../../browser/recordings.mjs";
import { sample, startRoom } from "../../browser/stub.mjs";
import { recordFix } from "./record-fix.mjs";

const [METRICS, LOGS, CODE, TRACES] = ["metrics", "logs", "code", "traces"].map((name) => `ticketshop-${name}`);
const SOURCES = {
  [METRICS]: { kind: "prometheus", index: "", time_field: "" },
  [TRACES]: { kind: "search", index: "", time_field: "\njaeger" },
  [LOGS]: { kind: "search", index: "logs-tickets-dev", time_field: "@timestamp" },
  [CODE]: { kind: "search", index: "", time_field: "\ngit" },
};

const [, { blind_cutoff: now, figures }] = JSON.parse(await sample("tickets/truth.json")).incidents;
const alert = await readFile(new URL("../../../server/demo/stories/tickets-alert.json", import.meta.url), "utf8");
const [{ startsAt: paged }] = JSON.parse(alert);
const minutesBefore = (time, minutes) => ({ from: new Date(Date.parse(time) - minutes * 60_000).toISOString(), to: now });

const EXAMPLES = {
  [METRICS]: [
    'histogram_quantile(0.95, sum by (job, le) (rate(http_server_request_duration_seconds_bucket[1m])))',
    "sum by (job, http_response_status_code) (rate(http_server_request_duration_seconds_count[1m]))",
    'sum by (container) (rate(container_cpu_usage_seconds_total{container!=""}[1m]))',
    ...figures.metrics.map(({ promql }) => promql).filter((text) => text.includes('"pricing"')),
  ],
  [LOGS]: ['"aborted due to timeout"', '"seating unavailable"', 'req.url: "/v1/vouchers/check"', "responseTime >= 1000", '"could not refresh exchange rates"', "KeyError"],
  [CODE]: [
    "log pricing/v3.5.0",
    "diff pricing/v3.4.0..pricing/v3.5.0",
    "diff catalog/v1.8.0..catalog/v1.9.0",
    "show pricing/v3.5.0:services/pricing/main.js",
    "blame pricing/v3.5.0 services/pricing/main.js",
    "grep voucher pricing/v3.5.0",
  ],
  [TRACES]: ["service=pricing operation='POST /v1/vouchers/check'"],
};
/** The metrics that are also recorded by their bare name, as the metric browser inserts them. */
const BARE_METRIC = /^(up$|ALERTS$|nodejs_eventloop_|kube_pod_container_status_restarts)/;
const FILTERED_FIELDS = ["kubernetes.container_name", "level"];
/** Fields with more values than this are not counted by. */
const MAX_VALUES = 6;

const config = (await readFile(process.env.INQUEST_CONFIG, "utf8")).replace('"prometheus-main"', `"${METRICS}"`).replaceAll('name = "tickets-', 'name = "ticketshop-');
// The first look ends its windows at the current time, so the server's clock stands still where the demo's recording ends.
const server = await startRoom(config, METRICS, freezeClock(now));
const streams = Object.fromEntries(Object.keys(SOURCES).map((name, index) => [`sources[${index}]`, name]));
const slug = await server.ada.send("start-incident", { title: "Recording", severity: "1", onset: paged, description: "", labels: "", solo: "on", alert, ...streams });
const rest = restClient(server.address, createToken(server.data, "Recorder", { user: "Ada" }), `/incidents/${slug}`);
const read = async (path) => (await server.ada.get(path)).json();
const micros = (time) => Date.parse(time) * 1000;

await poll(() => read(`/rpc/overview-alert?slug=${slug}`), ({ is_running }) => is_running);
const { scans } = await rest.call("/analyses/changes");
const scan = scans.find(({ stream }) => stream === METRICS);
assert.equal(Date.parse(scan.window.to), Date.parse(now), "the clock did not stop; install libfaketime");
/** The default range of a stream, and the window of the first look. */
const [WHOLE, SCANNED] = [minutesBefore(scan.window.from, 30), scan.window];

/** The lines of the recording that do not come from evidence. */
const names = [];
const addNames = (source, request, items, index = SOURCES[source].index) => names.push({ is: "names", source, request, index, items });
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
  const html = await (await server.ada.get(`/i/${slug}/${path}`)).text();
  const links = [...html.matchAll(/href="[^"?]*\/s\/([^"?/]+)\?([^"]*)"/g)];
  const queries = links.map(([, stream, search]) => ({ ...Object.fromEntries(new URLSearchParams(search.replaceAll("&amp;", "&"))), stream }));
  return queries.filter(({ text }) => text);
}

/** Runs a query as the editor does, and returns its result. */
const run = once((stream, query, { from, to }, fields) => rest.call("/queries", { stream, query, from, to, ...fields }));

/** Starts a task of the log explorer on a search or, with `of`, on its result. The latter ends before this returns. */
const start = once(async (task, fields) => {
  const started = await server.ada.send("explore", { slug, stream: LOGS, task: JSON.stringify(task), ...fields });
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

/** The first lines' context, traces and stack frames. */
async function openLines(result, count) {
  for (const { id, has_trace, service, fields } of result.content.lines.lines.slice(0, count)) {
    await start({ surrounding: { line: id } }, { of: result.evidence });
    if (has_trace) await start({ trace: { line: id } }, { of: result.evidence });
    const { trace_id: trace, "err.stack": stack = "", "kubernetes.container_image": image } = Object.fromEntries(fields);
    if (trace) await run(TRACES, trace, WHOLE);
    for (const [frame] of stack.matchAll(/\/app\/(?!node_modules)[^:]+:\d+/g)) await run(CODE, `show ${service}@${image.split(":").at(-1)}:${frame}`, WHOLE);
  }
}

/** The tabs of a search as they first open. */
async function openTabs(text, range) {
  const result = await search(text, range);
  await explore({ count: { by: [], over_time: true } }, toFields(text, range));
  for (const task of [PATTERNS, FIELDS]) await start(task, { of: result.evidence });
}

/** The field list of a search: each field's top values, and the lines of each value of a few fields. */
async function openFields(text, range) {
  const result = await search(text, range);
  const { fields, next_offset: offset } = result.content.lines;
  if (offset) await start({ more: { offset } }, { of: result.evidence });
  await openLines(result, 3);
  for (const { name: field, distinct } of fields) {
    const { content } = await explore({ top_values: { field } }, { of: result.evidence });
    if (field === "responseTime") await explore({ percentiles: { field, by: [], over_time: true } }, toFields(text, range));
    for (const over_time of distinct <= MAX_VALUES ? [true, false] : []) await explore({ count: { by: [field], over_time } }, toFields(text, range));
    for (const { value } of !text && FILTERED_FIELDS.includes(field) ? content.values.values : []) {
      await search(text, range, [{ field, condition: "equals", value, is_negated: false }]);
    }
  }
}

/** The lines of each new pattern and of each field that differs, among all lines. */
async function openComparisons(range) {
  const of = { of: (await search("", range)).evidence };
  await start("indices", of);
  const { content } = await explore(PATTERNS, of);
  for (const { filters } of content.patterns.patterns.filter(({ filters, change }) => filters.length > 0 && change === "new")) await search("", range, filters);
  for (const { value } of (await explore(FIELDS, of)).content.fields.differences) await search("", range, [value.filter]);
}

async function recordLogs(leads) {
  for (const text of ["", ...EXAMPLES[LOGS]]) await openLines(await search(text, WHOLE), 1);
  for (const text of ["", leads[0].text]) await openFields(text, SCANNED);
  await openFields("", WHOLE);
  await Promise.all([WHOLE, SCANNED].map(openComparisons));
  for (const lead of leads) await openLines(await search(lead.text, SCANNED), 1);
  await openTabs(leads[0].text, SCANNED);
  // The editor and agents send KQL in another form.
  for (const text of EXAMPLES[LOGS]) await run(LOGS, text, WHOLE, { language: "kql" });
  const { names: described } = await rest.call(`/source?stream=${LOGS}&max_bytes=100000`);
  const fields = described.map((text) => /^(?<name>\S+)(?: \((?<detail>.*)\))?$/.exec(text).groups);
  addNames(LOGS, { about: "fields" }, fields.map(({ name, detail = "" }) => ({ name, detail })));
}

async function recordMetrics(leads) {
  for (const { text, from, to, step } of leads) await run(METRICS, text, { from, to }, { step });
  for (const query of EXAMPLES[METRICS]) {
    for (const range of [WHOLE, SCANNED, minutesBefore(now, 15), minutesBefore(now, 60)]) await run(METRICS, query, range);
    await run(METRICS, query, WHOLE, { step: "instant" });
  }
  const scope = new URLSearchParams({ "match[]": '{__name__=~".+"}', start: WHOLE.from, end: now });
  const { data: series } = await (await fetch(`${process.env.LAB_PROMETHEUS}/api/v1/series?${scope}`)).json();
  const metrics = toItems(series.map((labels) => labels.__name__));
  addNames(METRICS, { about: "metric_names" }, metrics);
  for (const metric of ["", ...metrics.map(({ name }) => name)]) {
    const own = series.filter((labels) => !metric || labels.__name__ === metric);
    const labels = toItems(own.flatMap(Object.keys));
    addNames(METRICS, { about: "label_names", metric }, labels);
    for (const { name: label } of labels) addNames(METRICS, { about: "label_values", label, metric, series: "" }, toItems(own.flatMap((it) => it[label] ?? [])));
    if (BARE_METRIC.test(metric)) await run(METRICS, metric, WHOLE);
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

async function save(folder, examples) {
  const { state } = await read(`/i/${slug}/state`);
  const [lines, builds] = [new Map(), {}];
  for (const { id, what } of Object.values(state.evidence)) {
    const { source, query, progress } = what.run;
    // Stored rows are evidence too, but come from no source.
    if (!(source in SOURCES)) continue;
    const { raw, status, executed_at: recorded_at, took_us, source_build, summary } = progress.answered;
    if (summary.reason || lines.has(identify(query))) continue;
    builds[source] ??= source_build;
    const stored = Buffer.from(await (await server.ada.get(`/i/${slug}/${id}/raw`)).arrayBuffer());
    const steps = id === scan.evidence ? splitScan(stored) : [{ request: query, status: status ?? 200, body: stored.toString() }];
    const media_type = id === scan.evidence ? "application/json" : raw.media_type;
    for (const { request, ...response } of steps) {
      if (request.path) lines.set(JSON.stringify(request), { is: "list", source, ...request, ...response });
      else lines.set(identify(request), { is: "answer", source, query: request, recorded_at, took_us, media_type, ...response });
    }
  }
  const { fix, answers: afterFix } = await recordFix(process.env.LAB_PROMETHEUS, METRICS);
  const toWindow = ({ from, to }) => ({ start: micros(from), end: micros(to) });
  const describe = ([name, source]) => [
    { is: "source", name, ...source, build: builds[name] ?? "" },
    {
      is: "coverage",
      source: name,
      ends_at: micros(now),
      recorded_at: Date.now() * 1000,
      examples: examples[name].map((id) => state.evidence[id].what.run.query),
      scans: name === CODE ? [] : [[scan.baseline, scan.window].map(toWindow)],
      fix: name === METRICS ? fix : undefined,
    },
  ];
  const write = (name, list) => writeFile(join(folder, name), list.map((line) => `${JSON.stringify(line)}\n`));
  await write("tickets-head.jsonl", [{ is: "recording", format: 1 }, ...Object.entries(SOURCES).flatMap(describe)]);
  await write("tickets.jsonl", [...lines.values(), ...names, ...afterFix]);
  console.log(`${lines.size} responses of the ticket shop`);
}

try {
  const links = await listLinks("changes?all_changes=true&all_metrics=true&all_logs=true&unchanged=true");
  const leadsOf = (source) => links.filter(({ stream }) => stream === source);
  const code = [...leadsOf(CODE).map(({ text }) => text), ...EXAMPLES[CODE]];
  await Promise.all([recordMetrics(leadsOf(METRICS)), recordLogs(leadsOf(LOGS)), recordCode(code).then(recordCodeNames)]);
  const runExample = async (source, query) => (source === LOGS ? (await search(query, WHOLE)).evidence : (await run(source, query, WHOLE)).id);
  const examples = {};
  for (const [source, queries] of Object.entries(EXAMPLES)) examples[source] = await Promise.all(queries.map((query) => runExample(source, query)));
  await save(process.argv[2], examples);
} finally {
  await server.stop();
}
