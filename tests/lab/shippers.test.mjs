// The same seeded events, as each log shipper stores them in a real search engine and as an uploaded file.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { connect, describeSource } from "../support/connected.mjs";
import { at, callSearch } from "./diagnosis-cases.mjs";
import { WINDOW } from "./explorer-cases.mjs";
import { Generator } from "./kql-generator.mjs";

const random = new Generator(45);
const TRACEBACK = ["Traceback (most recent call last):", '  File "/app/fares.py", line 8, in find', "    return TABLE[kind]", "KeyError: 'night'"];
const printPino = ({ level, time, trace, message }) => JSON.stringify({ level: { info: 30, error: 50 }[level], time, trace_id: trace, msg: message });
const printPython = ({ level, time, trace, message }) => `${new Date(time).toISOString().replace("T", " ").replace(".", ",").slice(0, -1)} ${level.toUpperCase()} [fares] [trace_id=${trace}] ${message}`;
const printLogfmt = ({ level, trace, message }) => `level=${level} msg=${JSON.stringify(message)} traceID=${trace}`;
const printAccess = ({ trace, request: [method, path, status] }) => JSON.stringify({ method, path, response_code: status, trace_id: trace });

const KINDS = [
  { service: "desk", level: "info", template: "booked <*> seats", print: printPino },
  { service: "desk", level: "error", template: "bank answered after <*> tries", print: printPino },
  { service: "fares", level: "info", template: "priced route <*>", print: printPython },
  { service: "fares", level: "error", template: "no fare for route <*>", print: printPython, stack: TRACEBACK },
  { service: "gate", level: "warn", template: "queue has <*> cars", print: printLogfmt },
  { service: "edge", template: "GET /sailings 200", print: printAccess, request: ["GET", "/sailings", 200] },
  { service: "edge", template: "POST /book 503", print: printAccess, request: ["POST", "/book", 503] },
];
const events = Array.from({ length: 42 }, (_, n) => {
  const kind = KINDS[n] ?? random.pick(KINDS);
  const message = kind.template.replace("<*>", 1 + random.draw(900));
  const trace = random.repeat(32, 32, () => random.draw(16).toString(16)).join("");
  return { ...kind, message, trace, time: Date.parse(at("13:11")) + 700 * n, pod: `${kind.service}-7d9c6b5f4d-x2x9q` };
});

const formatTime = ({ time }) => new Date(time).toISOString();
/** A document for each line that the container printed. */
const tail = (wrap) => (event) => [event.print(event), ...(event.stack ?? [])].map((line) => wrap(event, line));
const describePod = ({ pod, service }) => ({ pod_name: pod, container_name: service });
const shipFluentBit = ({ merges, keepsLog }) =>
  tail((event, log) => {
    const merged = merges && log.startsWith("{") && JSON.parse(log);
    return { "@timestamp": formatTime(event), stream: "stdout", ...((!merged || keepsLog) && { log }), ...merged, kubernetes: describePod(event) };
  });

const SHIPPERS = {
  ECS: ({ level, message, service, pod, trace, stack, request, ...event }) => ({
    "@timestamp": formatTime(event),
    service: { name: service },
    kubernetes: { pod: { name: pod } },
    trace: { id: trace },
    ...(request ? { http: { request: { method: request[0] }, response: { status_code: request[2] } }, url: { path: request[1] } } : { log: { level }, message }),
    ...(stack && { error: { stack_trace: stack.join("\n") } }),
  }),
  "Fluent Bit with Keep_Log": shipFluentBit({ merges: true, keepsLog: true }),
  "Fluent Bit without Keep_Log": shipFluentBit({ merges: true }),
  "Fluent Bit without Merge_Log": shipFluentBit({}),
  Vector: tail((event, message) => ({ "@timestamp": formatTime(event), message, stream: "stdout", source_type: "kubernetes_logs", kubernetes: describePod(event) })),
  "OpenTelemetry's Elasticsearch exporter": tail(({ time, service, pod }, text) => ({
    "@timestamp": `${time}.0`,
    body: { text },
    attributes: { "log.iostream": "stdout" },
    resource: { attributes: { "service.name": service, "k8s.pod.name": pod } },
  })),
  "OpenTelemetry's OpenSearch exporter": ({ level, message, service, pod, trace, stack, request, ...event }) => ({
    "@timestamp": formatTime(event),
    body: request ? "" : message,
    severity: level ? { text: level.toUpperCase(), number: { info: 9, warn: 13, error: 17 }[level] } : {},
    traceId: trace,
    resource: { "service.name": service, "k8s.pod.name": pod },
    attributes: request ? { "http.request.method": request[0], "url.path": request[1], "http.response.status_code": request[2] } : { "exception.stacktrace": stack?.join("\n") },
  }),
};

function checkLines({ lines }) {
  const found = lines.toReversed().map(({ message, fields, severity, service, has_trace }) => {
    const stack = fields.find(([name]) => /stack_?trace$/.test(name))?.[1] ?? [];
    return [[message, stack].flat().join("\n"), severity, service, has_trace];
  });
  assert.deepEqual(found, events.map(({ message, stack = [], level = "other", service }) => [[message, ...stack].join("\n"), level, service, true]));
}

function checkPatterns({ patterns }) {
  const found = patterns.map(({ template, severity, services, current }) => [template, severity, services, current.count]);
  const expected = KINDS.map(({ template, level = "other", service }) => [template, level, [service], events.filter((event) => event.template === template).length]);
  assert.deepEqual(found.sort(), expected.sort());
}

test("every shipper gives the same messages, levels, services and patterns", async (t) => {
  const url = process.env.LAB_SEARCH;
  const { ada, slug, rest } = await connect(t, { logs: describeSource("search", url) });
  const load = async (parameters) => {
    const { status, content } = await (await ada.get(`/rpc/exploration?${new URLSearchParams({ slug, ...parameters })}`)).json();
    assert.equal(status, "complete");
    return content;
  };
  const check = async (explore) => {
    checkLines((await explore(JSON.stringify("lines"))).lines);
    checkPatterns((await explore(JSON.stringify({ patterns: { baseline: "omitted" } }))).patterns);
  };
  for (const [name, ship] of Object.entries(SHIPPERS)) {
    const documents = events.flatMap(ship).map((document) => `${JSON.stringify(document)}\n`);
    await t.test(`${name}, in an index`, async (t) => {
      const index = `shipper${randomUUID().slice(0, 8)}`;
      const mappings = { properties: { "@timestamp": { type: "date" } } };
      await callSearch(`${url}/${index}`, "PUT", JSON.stringify({ settings: { number_of_replicas: 0 }, mappings }));
      t.after(() => callSearch(`${url}/${index}`, "DELETE"));
      await callSearch(`${url}/${index}/_bulk?refresh=true`, "POST", documents.map((document) => `{"index":{}}\n${document}`).join(""));
      await check(async (task) => {
        const { evidence } = await ada.send("explore", { slug, stream: "logs", index, text: "", task, filters: "[]", sort: "{}", ...WINDOW });
        await ada.answered(slug, evidence);
        return load({ evidence });
      });
    });
    await t.test(`${name}, as a file`, async () => {
      const { id } = await rest.call("/streams/logs/files?name=logs.ndjson", documents.join(""));
      await check((task) => load({ evidence: id, task, query: "{}" }));
    });
  }
});

test("Data Prepper's lines without a level get it from their text", async (t) => {
  const url = process.env.LAB_SEARCH;
  const { ada, slug } = await connect(t, { logs: describeSource("search", url) });
  const index = `prepper${randomUUID().slice(0, 8)}`;
  const mappings = { properties: { "@timestamp": { type: "date" } } };
  await callSearch(`${url}/${index}`, "PUT", JSON.stringify({ settings: { number_of_replicas: 0 }, mappings }));
  t.after(() => callSearch(`${url}/${index}`, "DELETE"));
  const lines = [["", 0, "ERROR charge failed"], ["", 17, "card declined"], ["INFO", 0, "no error so far"], ["", 0, "started"]];
  const documents = lines.map(([severityText, severityNumber, body]) => ({ "@timestamp": at("13:11"), severityText, severityNumber, body }));
  await callSearch(`${url}/${index}/_bulk?refresh=true`, "POST", documents.map((document) => `{"index":{}}\n${JSON.stringify(document)}\n`).join(""));
  const { evidence } = await ada.send("explore", { slug, stream: "logs", index, text: "", task: '"lines"', filters: "[]", sort: "{}", ...WINDOW });
  await ada.answered(slug, evidence);
  const { content } = await (await ada.get(`/rpc/exploration?${new URLSearchParams({ slug, evidence })}`)).json();
  const totals = [0, 1, 2, 3].map((level) => content.lines.histogram.bars.reduce((sum, { counts }) => sum + counts[level], 0));
  assert.deepEqual(totals, [2, 0, 1, 1]); // errors, warnings, info and others
  assert.deepEqual(content.lines.lines.map(({ level }) => level.toUpperCase()).sort(), ["", "ERROR", "ERROR", "INFO"]);
});
