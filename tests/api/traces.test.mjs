// Files of traces through REST and the server's pages. Expected values are the times that each file was built with.

import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { connect, describeSource } from "../support/connected.mjs";
import { startIdleServer, upload } from "../support/load.mjs";
import { sample, startSource } from "../browser/stub.mjs";
import { readRows } from "../matrix/traces.mjs";

const START_MS = Date.parse("2026-04-07T08:10:00Z");
const stream = "prometheus";
let server, script;

before(async () => {
  server = await startIdleServer();
  script = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${server.slug}`);
});
after(() => server?.stop());

/** A span for `toZipkin`. Spans count from 1 in their trace, and times are in milliseconds. */
const span = (parent, kind, service, name, start, end, tags = {}) => ({ parent, kind, service, name, start, end, tags });

/** Each trace starts a second after the one before. */
function toZipkin(traces) {
  const convert = (number, { parent, kind, service, name, start, end, tags }, index) => ({
    traceId: (number + 1).toString(16),
    id: (index + 1).toString(16),
    parentId: parent.toString(16),
    kind,
    name,
    timestamp: (START_MS + number * 1000 + start) * 1000,
    duration: end === null ? undefined : (end - start) * 1000,
    localEndpoint: { serviceName: service },
    tags,
  });
  return JSON.stringify(traces.flatMap((spans, number) => spans.map((one, index) => convert(number, one, index))));
}

async function open(text) {
  const id = await upload(server, "traces.json", text);
  return { id, ...(await script.call(`/analyses/traces?evidence=${id}`)) };
}
const openSample = async (name) => open(await sample(`traces/${name}.json`));

/** Compares `count` traces with as many before. `build` gets whether the trace is in the window, and its number there. */
async function compare(build, count = 40) {
  const add = (isWindow) => upload(server, "side.json", toZipkin(Array.from({ length: count }, (_, number) => build(isWindow, number))));
  const path = `/analyses/traces?healthy=${await add(false)}&evidence=${await add(true)}`;
  const result = await script.call(path);
  return { ...result, path, rows: readRows(result.tables[0]) };
}

async function fetchPage(path) {
  const response = await fetch(`${server.address}/i/${server.slug}${path}`, { headers: { cookie: server.ada.cookie } });
  assert.equal(response.status, 200);
  return response.text();
}
const readPage = async (path) => (await fetchPage(path)).match(/<main.*<\/main>/s)[0].replace(/<[^>]*>/g, " ").replaceAll("&gt;", ">").replace(/\s+/g, " ");

async function select(id, columns) {
  const { data } = await script.call("/calculations", { stream, sql: `SELECT ${columns} FROM ${id.replace("-", "_")} ORDER BY line` });
  return data.table.rows;
}

describe("a trace lasts until its last span ends", () => {
  test("after a short root", async () => {
    const { id, summary, coverage } = await openSample("short-root");
    assert.equal(summary, "The longest step, 4.1 s of 4.2 s, is a call from ferry-desk to lane-db.");
    assert.match(coverage, /took 4\.2 s/);
    assert.match(await readPage(`/analyses/traces?evidence=${id}`), /Duration 4\.2 s After the root ended 4\.2 s/);
  });

  test("with several roots", async () => {
    const { summary, warnings } = await openSample("several-roots");
    assert.equal(summary, "The longest step, 5.9 s of 6.5 s, is a call from ferry-desk to lane-db.");
    assert.match(String(warnings), /has 2 roots/);
  });

  const queue = (delay) => [span(0, "SERVER", "web", "order", 0, 20), span(1, "PRODUCER", "web", "send", 5, 10), span(2, "CONSUMER", "mail", "receive", 10 + delay, 110 + delay)];

  test("across a queue", async () => {
    assert.equal((await open(toZipkin([queue(7000)]))).summary, "The longest step, 7.0 s of 7.1 s, is in the queue before mail: receive.");
  });

  test("after a redirect, which is no clock skew", async () => {
    const { coverage, warnings } = await open(toZipkin([[span(0, "SERVER", "web", "login", 0, 90), span(1, "SERVER", "accounts", "form", 2950, 3000)]]));
    assert.match(coverage, /took 3\.0 s/);
    assert.doesNotMatch(String(warnings), /skew/);
  });

  test("but not by the clock skew of an error that its caller received", async () => {
    const status = { "http.status_code": "500" };
    const { coverage, warnings } = await open(toZipkin([[span(0, "CLIENT", "web", "GET", 5, 25, status), span(1, "SERVER", "pricing", "quote", 5005, 5020, status)]]));
    assert.match(coverage, /took 20 ms/);
    assert.match(String(warnings), /Clock skew: pricing/);
  });

  test("in a comparison and its list of the slowest", async () => {
    const { summary, path } = await compare((isWindow) => queue(isWindow ? 7000 : 15));
    assert.equal(summary, "Messages wait 7.0 s in the queue before mail (receive), against 15 ms in the baseline.");
    assert.match(await readPage(`${path}&tab=list`), /web order OK 7\.1 s Queue before mail/);
  });
});

describe("an unknown duration is not zero", () => {
  test("it blames nobody", async () => {
    const { summary, warnings } = await openSample("unfinished-span");
    assert.match(summary, /^The call from ferry-desk to bank has no recorded end/);
    assert.match(String(warnings), /own time of ferry-desk is uncertain/);
  });

  test("it is NULL in SQL, and so is the own time that depends on it", async () => {
    const { id } = await openSample("unfinished-span");
    assert.deepEqual(await select(id, "duration_ms, own_ms"), [[30000, null], [null, null]]);
  });

  test("its page and its citation show no time", async () => {
    const { id } = await openSample("unfinished-span");
    assert.match(await readPage(`/analyses/trace?evidence=${id}&row=2`), /No recorded end Duration Unknown/);
    await script.call("/findings", { stream, text: `The bank hung (${id}:2).`, evidence: [id] });
    assert.match(JSON.stringify(await script.call("/exports/post-mortem")), /charge card: No end/);
  });

  test("a consumer that never ended is not outdone by its producer", async () => {
    const hung = [span(0, "SERVER", "web", "order", 0, 10), span(1, "PRODUCER", "web", "send", 5, 9), span(2, "CONSUMER", "mail", "receive", 12, null)];
    assert.equal((await open(toZipkin([hung]))).summary, "mail receive has no recorded end, so the longest step is unknown.");
  });

  test("it shows no clock skew", async () => {
    assert.doesNotMatch(String((await openSample("false-skew")).warnings), /skew/);
  });

  test("it stays out of medians", async () => {
    const build = (isWindow, number) => [span(0, "SERVER", "web", "pay", 0, isWindow && number > 9 ? 30000 : 60), span(1, "CLIENT", "web", "charge", 5, isWindow && number > 9 ? null : 55, { "peer.service": "bank" })];
    const { rows, warnings } = await compare(build);
    const [web, bank] = ["web", "bank"].map((name) => rows.find((row) => row.service === name));
    assert.deepEqual([web.own_ms, bank.caller_ms], [10, 50]);
    assert.match(String(warnings), /No end was recorded for 30 spans/);
  });
});

describe("the reason of a failure", () => {
  const readError = ({ tables }) => readRows(tables[1])[0].error;

  test("is the text of Zipkin's tag", async () => {
    assert.equal(readError(await openSample("error-text")), "lane 4 is closed");
  });

  test("is not the status of a response that succeeded", async () => {
    assert.equal(readError(await open(toZipkin([[span(0, "CLIENT", "web", "GET", 0, 5, { error: "true", "http.status_code": "200" })]]))), null);
  });

  for (const key of ["error", "message"]) {
    test(`is the ${key} of the Jaeger log that reports an error`, async () => {
      const file = JSON.parse(await sample("traces/error-in-event.json"));
      const [failed] = file.data[0].spans;
      failed.tags.push({ key: "error", value: true });
      failed.logs = [{ fields: [{ key: "event", value: "error" }, { key, value: "no lane is free" }] }, { fields: [{ key: "message", value: "cleaning up" }] }];
      assert.equal(readError(await open(JSON.stringify(file))), "no lane is free");
    });
  }
});

describe("a connection pool is not a service", () => {
  const pool = { "jdbc.datasource.pool": "HikariPool-1" };
  const timeOut = [span(0, "SERVER", "rating", "quote", 0, 2300, { error: "" }), span(1, "CLIENT", "rating", "connection", 50, 2250, { ...pool, error: "timed out" })];
  const succeed = [span(0, "SERVER", "rating", "quote", 0, 20), span(1, "CLIENT", "rating", "connection", 2, 15, pool), span(2, "CLIENT", "rating", "query", 3, 14, { "peer.service": "tariffs" })];

  test("in one trace", async () => {
    assert.equal((await open(toZipkin([timeOut]))).summary, "The longest step, 2.2 s of 2.3 s, is a wait for a connection from the pool of rating.");
  });

  test("its failures count among all attempts", async () => {
    const { summary } = await compare((isWindow, number) => (isWindow && number < 20 ? timeOut : succeed), 200);
    assert.equal(summary, "20 of 200 attempts of rating to get a connection failed, against 0 of 200 in the baseline.");
  });

  test("a wait for it is not the database's", async () => {
    const build = (isWindow) => [span(0, "SERVER", "seating", "seats", 0, isWindow ? 910 : 12), span(1, "CLIENT", "seating", "pg-pool.connect", 5, isWindow ? 905 : 7, { "server.address": "postgres" })];
    assert.equal((await compare(build)).summary, "seating takes 900 ms to get a connection from its pool, against 2 ms in the baseline.");
  });
});

describe("a comparison", () => {
  const call = (waiting, own, tags = {}) => [span(0, "CLIENT", "web", "POST", 0, waiting + own, { "server.address": "rating-02.prod", ...tags }), span(1, "SERVER", "rating", "quote", waiting, waiting + own)];

  test("counts a host's unanswered calls with its answered ones", async () => {
    const { summary } = await compare((isWindow, number) => (isWindow && number < 20 ? call(4, 10, { error: "timeout" }).slice(0, 1) : call(4, 10)), 200);
    assert.equal(summary, "20 of 200 calls to rating (quote) failed, against 0 of 200 in the baseline.");
  });

  test("does so too if the calls name no host", async () => {
    const build = (isWindow, number) => (isWindow && number < 20 ? [span(0, "CLIENT", "web", "get", 0, 14, { error: "timeout" })] : [span(0, "CLIENT", "web", "get", 0, 14), span(1, "SERVER", "rating", "quote", 4, 14)]);
    assert.equal((await compare(build, 200)).summary, "20 of 200 calls to rating (quote) failed, against 0 of 200 in the baseline.");
  });

  test("lists a large slowdown of few traces as unconfirmed", async () => {
    const { summary, rows } = await compare((isWindow, number) => (number < 4 ? call(isWindow ? 1996 : 4, 10) : [span(0, "SERVER", "web", "health", 0, 3)]));
    assert.equal(rows[0].change, "slower, unconfirmed");
    assert.match(summary, /^Callers wait 2\.0 s .* unconfirmed: it rests on 4 traces/);
  });

  test("has a headline that shows the change, even if the medians do not", async () => {
    // 16^0.6 × 3001^0.4 − 1 = 128.8
    const { summary } = await compare((isWindow, number) => call(4, isWindow ? [3000, 3000, 15, 15, 15][number % 5] : 11));
    assert.equal(summary, "rating spends 129 ms in quote outside its traced calls, against 11 ms in the baseline (geometric means per trace).");
  });

  test("puts total failure before a small slowdown", async () => {
    const build = (isWindow, number) => [number % 2 ? span(0, "SERVER", "ads", "show", 0, isWindow ? 35 : 10) : span(0, "SERVER", "bank", "charge", 0, 10, isWindow ? { error: "" } : {})];
    assert.deepEqual((await compare(build)).rows.map((row) => row.service), ["bank", "ads"]);
  });

  test("shows a share beside its count, and never rounds it to all", async () => {
    const build = (isWindow, number) => [span(0, "SERVER", "bank", "charge", 0, 10, isWindow && number > 0 ? { error: "", "service.version": "2" } : { "service.version": "1" })];
    const page = await readPage((await compare(build, 250)).path);
    assert.match(page, /249 \(>99%\)/);
    assert.match(page, /service\.version = 2: 249 of 249 slow or failed calls, 0 of 250 in the baseline/);
  });
});

test("in a scan, failures have their count and a score by their share", async (context) => {
  const ONSET_MS = START_MS + 250_000;
  /** One request a second to each service. From the onset, ads is 3.3 times slower, and all but one of the bank's requests fail. */
  function buildTrace(service, at) {
    const [traceID, isLate] = [`${service === "ads" ? 1 : 2}${at.toString(16)}`, at >= ONSET_MS];
    const tags = [{ key: "span.kind", value: "server" }, { key: "error", value: service === "bank" && at > ONSET_MS }];
    const duration = service === "ads" && isLate ? 35_000 : 10_000;
    return { traceID, spans: [{ traceID, spanID: "1", operationName: "get", startTime: at * 1000, duration, tags, processID: "p" }], processes: { p: { serviceName: service } } };
  }
  const source = await startSource((request, response) => {
    const { pathname, searchParams: form } = new URL(request.url, "http://jaeger");
    const times = Array.from({ length: 500 }, (_, second) => START_MS + second * 1000).filter((at) => at * 1000 >= form.get("start") && at * 1000 < form.get("end"));
    const data = { "/api/services": ["ads", "bank"], "/api/traces": times.map((at) => buildTrace(form.get("service"), at)) }[pathname] ?? [];
    response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify({ data }));
  });
  context.after(() => source.close());
  const { rest } = await connect(context, { traces: describeSource("jaeger", source.address) });
  const [start, onset, end] = [START_MS, ONSET_MS, ONSET_MS + 250_000].map((at) => new Date(at).toISOString());
  await rest.call("/analyses/queries", { analysis: "changes", stream: "traces", healthy_from: start, healthy_to: onset, from: onset, to: end });
  const { services } = await rest.call("/analyses/changes");
  assert.deepEqual(services.map(({ name }) => name), ["bank", "ads"]);
  // The scan is a sample, which has the one request that succeeded.
  const [, failed, calls] = JSON.stringify(services[0]).match(/"0% \(0 of \d+\)".*">99% \((\d+) of (\d+)\)"/);
  assert.equal(calls - failed, 1);
});

test("a search for a few traces counts them, and an opened span says where it ran", async (context) => {
  const tags = [{ key: "k8s.pod.name", value: "web-7" }, { key: "service.version", value: "4.13.0" }];
  const toTrace = (traceID) => ({
    traceID,
    spans: [{ traceID, spanID: "1", operationName: "get", startTime: (START_MS + 1000) * 1000, duration: 5000, processID: "p" }],
    processes: { p: { serviceName: "web", tags } },
  });
  const source = await startSource((request, response) => {
    const data = request.url.startsWith("/api/traces") ? ["a1", "a2", "a3"].map(toTrace) : ["web"];
    response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify({ data }));
  });
  context.after(() => source.close());
  const { query, rest } = await connect(context, { traces: describeSource("jaeger", source.address) });
  const [from, to] = [START_MS, START_MS + 60_000].map((at) => new Date(at).toISOString());
  const { id, data } = await query("traces", "service=web", { from, to });
  const { lines } = (await rest.call(`/evidence/${id}:2`)).data;
  const { pod, version } = lines.find(({ number }) => number === 2).fields;
  assert.deepEqual([data.summary.headline, pod, version], ["Found 3 traces.", "web-7", "4.13.0"]);
});

test("a missing trace is explained by sampling", async () => {
  assert.match(await readPage("/analyses/trace?trace=0123456789abcdef0123456789abcdef"), /keep only a sample of their traces/);
});

describe("text that spans share is not repeated at length", () => {
  const MAX_PAGE_CHARS = 4_000_000;

  function buildOtlp(count, resource) {
    const attributes = Object.entries(resource).map(([key, value]) => ({ key, value: { stringValue: value } }));
    const spans = Array.from({ length: count }, (_, index) => ({
      traceId: "1".repeat(32),
      spanId: (index + 1).toString(16).padStart(16, "0"),
      parentSpanId: index ? "1".padStart(16, "0") : "",
      name: `step ${index}`,
      startTimeUnixNano: `${START_MS + index}000000`,
      endTimeUnixNano: `${START_MS + 5000}000000`,
    }));
    return JSON.stringify({ resourceSpans: [{ resource: { attributes }, scopeSpans: [{ spans }] }] });
  }

  test("long names are visibly shortened", async () => {
    const long = "x".repeat(20_000);
    const { id, warnings } = await open(buildOtlp(300, { "service.name": long, "k8s.pod.name": long, "service.version": long }));
    assert.deepEqual((await select(id, "length(service), substr(service, -1), length(pod), length(version)"))[0], [201, "…", 201, 201]);
    assert.match(String(warnings), /Names of over 200 characters are shortened/);
    assert.ok((await fetchPage(`/analyses/traces?evidence=${id}`)).length < MAX_PAGE_CHARS);
  });

  test("a page has only some of a process's attributes, and says so", async () => {
    const resource = Object.fromEntries(Array.from({ length: 100 }, (_, index) => [`key.${index}`, "v".repeat(3000)]));
    const { id } = await open(buildOtlp(40, { "service.name": "web", ...resource }));
    const html = await fetchPage(`/analyses/traces?evidence=${id}`);
    assert.ok(html.length < MAX_PAGE_CHARS, `${html.length} characters`);
    assert.match(html, /\d+ attributes left out/);
  });
});
