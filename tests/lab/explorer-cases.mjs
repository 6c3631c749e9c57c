// The log explorer's tasks on a generated log, for any search server or as an uploaded file. Expected values are counted from the documents.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { at, callSearch } from "./diagnosis-cases.mjs";

export const WINDOW = { from: at("13:10"), to: at("13:20") };
const BASELINE = { baseline_from: at("13:00"), baseline_to: at("13:10") };
const TENANTS = ["acme", "Acme Corp", "acme*", 'say "hi"', "back\\slash", "Łódź 東京", "a?me"];

/** Two lines a second from 13:00. At 13:10 the release changes, and one region begins to fail. */
export const documents = Array.from({ length: 2400 }, (_, n) => {
  const [isLate, isCold] = [n >= 1200, n % 25 === 3];
  const fails = isLate && n % 20 === 0;
  const [level, message] = fails ? ["error", `connection timed out after ${n} ms`] : n % 20 === 1 ? ["warn", `cache miss for key ${n}`] : ["info", `request ${n} completed`];
  return {
    "@timestamp": new Date(Date.parse(at("13:00")) + 500 * n).toISOString(),
    log: { level },
    message,
    n,
    service: { name: n % 3 ? "Checkout API" : "checkout" },
    host: { name: `web-${n % 2}` },
    trace: { id: `t${Math.floor(n / 4)}` },
    tenant: TENANTS[n % 7],
    region: fails ? "north" : "south",
    release: isLate ? "green" : "blue",
    cache: isCold ? "cold" : "warm",
    duration_ms: isCold ? 5000 + n : 10 + (n % 90),
    agent: { type: "filebeat" },
  };
});
const current = documents.slice(1200);

/** The mapping is dynamic, so every string is text with a `.keyword` form. */
export async function createLogIndex(url) {
  const index = `explorer${randomUUID().slice(0, 8)}`;
  await callSearch(`${url}/${index}`, "PUT", JSON.stringify({ settings: { number_of_replicas: 0 } }));
  await callSearch(`${url}/${index}/_bulk?refresh=true`, "POST", documents.map((one) => `{"index":{}}\n${JSON.stringify(one)}\n`).join(""));
  return { index, remove: () => callSearch(`${url}/${index}`, "DELETE") };
}

/** Two indices that disagree on the types of the time, the level, the service, the status and the note. The second has 80 lines of one millisecond. */
export async function createMixedIndices(url) {
  const prefix = `mixed${randomUUID().slice(0, 8)}`;
  const fill = async (name, properties, lines) => {
    await callSearch(`${url}/${prefix}-${name}`, "PUT", JSON.stringify({ settings: { number_of_replicas: 0 }, mappings: { properties } }));
    await callSearch(`${url}/${prefix}-${name}/_bulk?refresh=true`, "POST", lines.map((one) => `{"index":{}}\n${JSON.stringify(one)}\n`).join(""));
  };
  const list = (length, create) => Array.from({ length }, (_, n) => ({ n, ...create(n) }));
  const types = { "@timestamp": { type: "date_nanos" }, service: { type: "keyword" }, level: { type: "long" }, load: { type: "float" }, "log.level": { type: "keyword" }, note: { type: "text" } };
  await fill("a", types, list(30, (n) => ({ "@timestamp": at("13:11"), service: "cart", level: 50, load: n / 2, status: n % 3 ? 200 : 503, note: "old", msg: `disk ${n} full` })));
  await fill("b", {}, list(80, (n) => ({ "@timestamp": at("13:12"), service: "legacy", level: "WARN", status: n % 2 ? "200" : "404", note: "new", message: `step ${n} skipped` })));
  return { index: `${prefix}-*`, remove: () => Promise.all(["a", "b"].map((name) => callSearch(`${url}/${prefix}-${name}`, "DELETE"))) };
}

const sum = (numbers) => numbers.reduce((total, number) => total + number, 0);
const countBy = (key) => current.map(key).reduce((counts, name) => ({ ...counts, [name]: (counts[name] ?? 0) + 1 }), {});
const numberOf = (line) => Number(line.fields.find(([name]) => name === "n")[1]);
const numbersOf = ({ content }) => content.lines.lines.map(numberOf);
const valuesOf = ({ content }) => Object.fromEntries(content.values.values.map(({ value, count }) => [value, count]));
const conditionsOf = ({ differences }) => differences.flatMap(({ condition, equivalent = [], shared = [] }) => [condition, ...equivalent, ...shared]);

/**
 * `explore(task, search)` carries out a task on WINDOW as the page does. `summarize(fields)` calls explore_logs.
 * These checks hold for a source and for a file.
 */
export function listLogChecks({ explore, summarize }) {
  const count = async (search) => (await explore("lines", search)).content.lines.total.of;
  const show = async (show, fields) => (await summarize({ show, ...WINDOW, ...fields })).data;
  return {
    async "lines come newest first, in pages, and are counted by level"() {
      const first = await explore("lines");
      const { total, histogram, next_offset, lines } = first.content.lines;
      const newest = current.map(({ n }) => n).reverse();
      assert.deepEqual([total.of, numbersOf(first)], [1200, newest.slice(0, 100)]);
      assert.deepEqual([lines[0].level, lines[0].service, lines[0].message], ["info", "Checkout API", "request 2399 completed"]);
      assert.deepEqual([0, 1, 2, 3].map((level) => sum(histogram.bars.map(({ counts }) => counts[level]))), [60, 60, 1080, 0]);
      assert.deepEqual(numbersOf(await explore({ more: { offset: next_offset } })), newest.slice(100, 200));
    },
    async "lines are sorted by a number or by text"() {
      const slowest = current.toSorted((a, b) => b.duration_ms - a.duration_ms || b.n - a.n).map(({ n }) => n);
      assert.deepEqual(numbersOf(await explore("lines", { sort: { field: "duration_ms" } })), slowest.slice(0, 100));
      const north = current.filter(({ region }) => region === "north").map(({ n }) => n);
      assert.deepEqual(numbersOf(await explore("lines", { sort: { field: "region", is_ascending: true } })).slice(0, 60), north.reverse());
    },
    async "filters compare whole values, whatever they contain"() {
      for (const [filter, accepts] of [
        ...TENANTS.map((value) => [{ field: "tenant", value }, ({ tenant }) => tenant === value]),
        [{ field: "service.name", value: "checkout", is_negated: true }, ({ service }) => service.name !== "checkout"],
        [{ field: "message", condition: "contains", value: "cache miss" }, ({ log }) => log.level === "warn"],
        [{ field: "duration_ms", condition: "at_least", value: "99" }, ({ duration_ms }) => duration_ms >= 99],
        [{ field: "duration_ms", condition: "below", value: "11" }, ({ duration_ms }) => duration_ms < 11],
        [{ field: "absent", condition: "exists" }, () => false],
      ]) {
        assert.equal(await count({ filters: [{ condition: "equals", ...filter }] }), current.filter(accepts).length, JSON.stringify(filter));
      }
    },
    async "KQL selects lines"() {
      for (const [text, accepts] of [
        ["log.level:(ERROR or warn) and not host.name.keyword:web-1", ({ log }) => log.level === "error"],
        ['"timed out" or duration_ms > 7000', ({ log, duration_ms }) => log.level === "error" || duration_ms > 7000],
        ["message:complet*", ({ log }) => log.level === "info"],
        ["message:complet", () => false],
        ["tenant:corp", ({ tenant }) => tenant === "Acme Corp"],
        ["tenant.keyword:acme*", ({ tenant }) => tenant.startsWith("acme")],
        ["tenant.keyword:acme\\*", ({ tenant }) => tenant === "acme*"],
        [`trace.id:* and @timestamp < "${at("13:11")}"`, ({ n }) => n < 1320],
      ]) {
        assert.equal(await count({ text }), current.filter(accepts).length, text);
      }
    },
    async "values are counted and completed"() {
      const tenants = countBy(({ tenant }) => tenant);
      assert.deepEqual(valuesOf(await explore({ top_values: { field: "tenant" } })), tenants);
      assert.deepEqual(valuesOf(await explore({ complete: { field: "tenant", prefix: "ac" } })), { acme: tenants.acme, "acme*": tenants["acme*"] });
    },
    async "a line leads to the lines of its host and of its trace"() {
      const [{ id: line }] = (await explore("lines", { text: "n:1801" })).content.lines.lines;
      const around = numbersOf(await explore({ surrounding: { line } }));
      const position = around.indexOf(1801);
      assert.deepEqual(around.slice(position - 49, position + 50), Array.from({ length: 99 }, (_, step) => 1703 + 2 * step));
      assert.deepEqual(numbersOf(await explore({ trace: { line } })), [1800, 1801, 1802, 1803]);
    },
    async "counts are exact, by two fields and over time"() {
      const { table } = await show("counts", { by: ["service.name", "log.level"] });
      assert.deepEqual(table.columns, ["service.name", "log.level", "count"]);
      assert.deepEqual(Object.fromEntries(table.rows.map(([service, level, lines]) => [[service, level], lines])), countBy(({ service, log }) => [service.name, log.level]));
      assert.deepEqual((await show("counts", { query: "log.level:fatal" })).table.rows, [[0]]);
      // Ten minutes have intervals of ten seconds, each with one error.
      const { rows } = (await show("counts", { query: "log.level:error", over_time: true })).table;
      assert.deepEqual(rows.map(([time, lines]) => [Date.parse(time), lines]), Array.from({ length: 60 }, (_, step) => [Date.parse(WINDOW.from) + 10_000 * step, 1]));
    },
    async "percentiles lie near their ranks"() {
      const { rows } = (await show("percentiles", { field: "n", by: ["host.name"] })).table;
      assert.equal(rows.length, 6);
      for (const [, name, value] of rows) assert.ok(Math.abs(value - (1200 + 12 * Number(name.slice(1)))) <= 12, `${name}: ${value}`);
    },
    async "the new error is the first pattern, and its query finds its lines"() {
      const { patterns, samples, is_estimate } = await show("patterns", BASELINE);
      const [{ template, level, change, count: errors, baseline_count, query }, ...others] = patterns;
      assert.match(template, /^connection timed out after <\*>/);
      assert.deepEqual([level, change, errors, baseline_count], ["error", "new", 60, 0]);
      assert.deepEqual(others.map((other) => [other.change, other.count]).sort(), [["unchanged", 1080], ["unchanged", 60]]);
      assert.deepEqual(samples.map(({ lines }) => lines), [1200, 1200]);
      assert.equal(is_estimate, samples[0].examined < 1200);
      assert.ok(patterns.every((pattern) => !pattern.is_estimate));
      assert.deepEqual((await show("counts", { query })).table.rows, [[60]]);
    },
    async "a wildcard lists its values"() {
      const { table } = await show("pattern_values", { query: 'message:"timed out" and n < 1300', pattern: "connection timed out after <*> ms" });
      assert.deepEqual(table.rows, [1200, 1220, 1240, 1260, 1280].map((n) => [String(n), 1]));
    },
    async "the fields that differ are those that were planted"() {
      const errors = await show("error_fields", { query: "not log.level:warn" });
      assert.deepEqual(errors.samples.map(({ lines }) => lines), [60, 1080]);
      const [{ condition, share, other_share }] = errors.differences;
      assert.deepEqual([condition, share, other_share], ['region:"north"', 1, 0]);
      assert.ok(conditionsOf(await show("changed_fields", BASELINE)).includes('release:"green"'));
      assert.ok(conditionsOf(await show("slow_fields")).includes('cache:"cold"'));
    },
  };
}

/** The checks for the stream whose source has `logs` and `mixed`. Its owner is signed in as `ada`, and has the client `rest`. */
export function listSourceChecks({ ada, slug, rest }, stream, logs, mixed) {
  const index = logs;
  async function explore(task, { text = "", filters = [], sort = {}, index = logs } = {}) {
    const [taskJson, filtersJson, sortJson] = [task, filters, sort].map((value) => JSON.stringify(value));
    const started = await ada.send("explore", { slug, stream, index, text, task: taskJson, filters: filtersJson, sort: sortJson, ...WINDOW });
    assert.equal(started.is, "in_line", JSON.stringify(started));
    await ada.answered(slug, started.evidence);
    const result = await (await ada.get(`/rpc/exploration?slug=${slug}&evidence=${started.evidence}`)).json();
    const notices = filters.some(({ field }) => field === "absent") ? ["The index has no field absent, so no line has a value for it."] : [];
    assert.deepEqual([result.status, result.notices], ["complete", notices]);
    return result;
  }
  const summarize = (fields) => rest.call("/logs", { stream, index, ...fields });
  return {
    ...listLogChecks({ explore, summarize }),
    async "indices that disagree on types are sorted together, and omissions are named"() {
      const all = await explore("lines", { index: mixed });
      const { lines, histogram } = all.content.lines;
      assert.deepEqual([lines[0].service, lines.at(-1).service], ["legacy", "cart"]);
      assert.deepEqual([0, 1, 2, 3].map((level) => sum(histogram.bars.map(({ counts }) => counts[level]))), [30, 80, 0, 0]);
      assert.equal(numbersOf(await explore("lines", { index: mixed, sort: { field: "load" } }))[0], 29);
      assert.match(JSON.stringify(await summarize({ show: "counts", by: ["note"], ...WINDOW, index: mixed })), /omit 30 lines .*mixed\w+-a/);
      const { patterns } = (await explore({ patterns: { baseline: "omitted" } }, { index: mixed })).content.patterns;
      // Each status makes a pattern of its own.
      assert.deepEqual(patterns.map(({ current, filters }) => [current.count, filters[0].field]), [[40, "message"], [40, "message"], [20, "msg"], [10, "msg"]]);
    },
    async "the values of a field that indices map differently are added up"() {
      const count = async (by, fields) => (await summarize({ show: "counts", by, ...WINDOW, index: mixed, ...fields })).data.table.rows;
      assert.deepEqual(await count(["status"]), [["200", 20 + 40], ["404", 40], ["503", 10]]);
      assert.deepEqual(await count(["service", "status"]), [["legacy", "200", 40], ["legacy", "404", 40], ["cart", "200", 20], ["cart", "503", 10]]);
      const overTime = (await count(["status"], { over_time: true })).filter(([, status, lines]) => status === "200" && lines > 0);
      assert.deepEqual(overTime.map(([, , lines]) => lines), [20, 40]);
      assert.deepEqual(valuesOf(await explore({ top_values: { field: "service" } }, { index: mixed })), { legacy: 80, cart: 30 });
      assert.deepEqual(valuesOf(await explore({ complete: { field: "service", prefix: "ca" } }, { index: mixed })), { cart: 30 });
    },
    async "lines of one millisecond keep their order around a line"() {
      const [{ id: line }] = (await explore("lines", { index: mixed, text: "n:70" })).content.lines.lines;
      assert.deepEqual(numbersOf(await explore({ surrounding: { line } }, { index: mixed })), Array.from({ length: 59 }, (_, step) => 21 + step));
    },
    "indices are listed": async () => assert.equal(valuesOf(await explore("indices"))[index], 1200),
    async "a summary is evidence that is read again in pages"() {
      const { id, data, next_cursor } = await summarize({ show: "patterns", ...WINDOW, ...BASELINE, limit: 1 });
      const later = await rest.call(`/evidence/${id}?cursor=${next_cursor}`);
      assert.deepEqual([data.is_estimate, data.patterns.length, later.data.patterns.length], [true, 1, 2]);
      await rest.call("/findings", { stream, text: "Connections time out.", evidence: [id] });
    },
    async "documents omit shipper metadata unless their fields are chosen"() {
      const run = (fields) => rest.call("/queries", { stream, index, query: "n:1801", ...WINDOW, fields });
      const { id, data, hints } = await run();
      assert.deepEqual([data.lines[0].fields["agent.type"], data.lines[0].fields.n], [undefined, "1801"]);
      assert.match(String(hints), /Shipper metadata/);
      assert.equal((await rest.call(`/evidence/${id}`)).data.lines[0].fields["agent.type"], "filebeat");
      const chosen = { "host.name": "web-1", "agent.type": "filebeat" };
      assert.deepEqual((await rest.call(`/evidence/${id}?fields=host&fields=agent.*`)).data.lines[0].fields, chosen);
      const partly = await run(["n", "absent"]);
      assert.deepEqual(partly.data.lines[0].fields, { n: "1801" });
      assert.match(String(partly.hints), /none of the lines/);
    },
  };
}
