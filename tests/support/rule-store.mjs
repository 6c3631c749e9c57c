// A real Prometheus that takes generated series, and evaluates alert rules on them. Times are in seconds.
//
// The samples arrive by remote write, which alone can mark a series as stale in the way that a scrape does.

import assert from "node:assert/strict";
import { serveWritable } from "../browser/prometheus.mjs";

const STALE_MARKER = 0x7ff0000000000002n;
/** Prometheus refuses a query of over 11,000 steps. */
const MAX_STEPS = 10_000;
const MAX_SAMPLE_BYTES = 20;
/** On loopback, compressing days of steps only costs time. */
const UNCOMPRESSED = { "accept-encoding": "identity" };
/** The only form of a templated label that these rules may have. */
const LABEL_TEMPLATE = /^{{ if gt \$value (?<limit>\S+) }}(?<above>.*){{ else }}(?<otherwise>.*){{ end }}$/;

function encodeVarint(number) {
  const bytes = [];
  for (; number >= 128; number = Math.floor(number / 128)) bytes.push(128 + (number % 128));
  bytes.push(number);
  return bytes;
}

function encodeField(number, ...parts) {
  const body = Buffer.concat(parts.map((part) => Buffer.from(part)));
  return Buffer.concat([Buffer.from([(number << 3) | 2, ...encodeVarint(body.length)]), body]);
}

/** Fills one buffer, because a long run encodes millions of samples. */
function encodeSamples(samples) {
  const buffer = Buffer.alloc(samples.length * MAX_SAMPLE_BYTES);
  let end = 0;
  for (const [at, value] of samples) {
    const time = encodeVarint(at * 1000);
    buffer[end++] = 0x12;
    buffer[end++] = 10 + time.length;
    buffer[end++] = 0x09;
    end = value === null ? buffer.writeBigUInt64LE(STALE_MARKER, end) : buffer.writeDoubleLE(value, end);
    buffer[end++] = 0x10;
    for (const byte of time) buffer[end++] = byte;
  }
  return buffer.subarray(0, end);
}

/** A `WriteRequest` of one series, as a Snappy block of one literal. */
function encodeRequest(labels, samples) {
  const pairs = Object.keys(labels).sort().map((name) => encodeField(1, encodeField(1, name), encodeField(2, labels[name])));
  const request = encodeField(1, ...pairs, encodeSamples(samples));
  const length = Buffer.alloc(4);
  length.writeUInt32LE(request.length - 1);
  return Buffer.concat([Buffer.from([...encodeVarint(request.length), 0xfc]), length, request]);
}

function parseSelector(selector) {
  const pairs = [...selector.matchAll(/(\w+)="(.*?)"/g)].map((match) => match.slice(1));
  return { ...Object.fromEntries(pairs), __name__: selector.split("{")[0] };
}

/** Joins adjacent steps into periods. `end` is the first step after a period. */
function listPeriods(times, step) {
  const periods = [];
  for (const at of times) {
    if (periods.at(-1)?.end === at) periods.at(-1).end += step;
    else periods.push({ start: at, end: at + step });
  }
  return periods;
}

/** Applies the rule's `for` and `keep_firing_for` to the periods in which its expression held. */
function listSpells({ holdSecs, keepSecs = 0 }, periods, step) {
  const roundUp = (secs) => Math.ceil(secs / step) * step;
  const spells = [];
  for (const { start, end } of periods) {
    const last = spells.at(-1);
    const due = start + roundUp(holdSecs);
    if (last?.fired && start <= last.end) last.end = end + roundUp(keepSecs);
    else spells.push(due < end ? { start, fired: due, end: end + roundUp(keepSecs) } : { start, end });
  }
  return spells;
}

function expandLabel(text, value) {
  const template = text.match(LABEL_TEMPLATE)?.groups;
  if (!template) return text;
  return value > Number(template.limit) ? template.above : template.otherwise;
}

/** The alerts of one series, each with the `times` at which it held. A templated label makes several of them. */
function listAlerts({ name, labels = {} }, { metric, values }) {
  const templated = Object.keys(labels).filter((label) => LABEL_TEMPLATE.test(labels[label]));
  const alerts = new Map();
  for (const [at, value] of values) {
    const key = templated.map((label) => expandLabel(labels[label], value)).join();
    if (!alerts.has(key)) {
      const expanded = Object.fromEntries(templated.map((label) => [label, expandLabel(labels[label], value)]));
      alerts.set(key, { labels: { ...metric, ...labels, ...expanded, alertname: name }, times: [] });
    }
    alerts.get(key).times.push(at);
  }
  return [...alerts.values()];
}

/** Lists `rules`, each `{ name, expr, holdSecs, keepSecs, labels, records }`. A *grid* is `{ start, end, step }`. */
export async function startRuleStore(context, rules) {
  const listed = rules.flatMap(({ name, expr, holdSecs, keepSecs = 0, labels, records = {} }) => [
    ...Object.entries(records).map(([record, expr]) => ({ record, expr })),
    { alert: name, expr, for: `${holdSecs}s`, keep_firing_for: `${keepSecs}s`, labels },
  ]);
  const { url, stop } = await serveWritable(listed);
  context.after(stop);

  const post = async (path, fields) => (await fetch(`${url}/api/v1/${path}`, { method: "POST", headers: UNCOMPRESSED, body: new URLSearchParams(fields) })).json();

  function readResult({ data, error }) {
    assert.ok(data, error);
    return data.result;
  }

  /** Leaves out the steps at which a join has duplicates. They cost a rule one evaluation each, but fail a whole range. */
  async function queryRange(query, { start, end, step }) {
    const answer = await post("query_range", { query, start, end, step });
    if (!answer.error?.includes("duplicate series")) return readResult(answer);
    if (end < start + step) return [];
    const middle = start + Math.floor((end - start) / step / 2) * step;
    return [...(await queryRange(query, { start, end: middle, step })), ...(await queryRange(query, { start: middle + step, end, step }))];
  }

  function write(labels, { start, end, step }, valueAt, { marksStale = true } = {}) {
    const samples = [];
    for (let at = start, last = null; at <= end; at += step) {
      const value = valueAt(at) ?? null;
      if (value !== null || (last !== null && marksStale)) samples.push([at, value]);
      last = value;
    }
    return send(labels, samples);
  }

  async function send(labels, samples) {
    const response = await fetch(`${url}/api/v1/write`, { method: "POST", body: encodeRequest(labels, samples) });
    assert.ok(response.ok, await response.text());
  }

  async function evaluate(query, { start, end, step }) {
    const series = new Map();
    for (let from = start; from <= end; from += MAX_STEPS * step) {
      for (const { metric, values } of await queryRange(query, { start: from, end: Math.min(end, from + (MAX_STEPS - 1) * step), step })) {
        delete metric.__name__;
        const key = JSON.stringify(metric);
        if (!series.has(key)) series.set(key, { metric, values: new Map() });
        for (const [at, value] of values) series.get(key).values.set(at, Number(value));
      }
    }
    return [...series.values()];
  }

  return {
    url,
    holds: async (query, time) => readResult(await post("query", { query, time })).length > 0,

    /** Each sample is `[at, value]`. The value `null` marks the series as stale. */
    add: (selector, samples) => send(parseSelector(selector), samples),

    /** `valueAt` returns `null` while there is no series. For a name that ends in `_total`, it returns the rate per second. */
    scrape(selector, grid, valueAt) {
      const labels = parseSelector(selector);
      let total = 0;
      const count = (rate) => (rate === null ? null : Math.floor((total += rate * grid.step)));
      return write(labels, grid, labels.__name__.endsWith("_total") ? (at) => count(valueAt(at)) : valueAt);
    },

    /**
     * Evaluates the rule at each step, and writes its recorded series and `ALERTS`. Returns each period in which it had an alert for a series, as
     * `{ rule, labels, start, fired, end }`. `fired` is missing if the period was too short. `evaluated` replaces the rule's expression.
     * Without `marksStale`, the last sample of `ALERTS` stays visible for five minutes, as it does after a restart of Prometheus.
     */
    async run(rule, grid, { evaluated = rule.expr, keepsAlerts = true, marksStale = true } = {}) {
      for (const [name, expr] of Object.entries(rule.records ?? {})) {
        for (const { metric, values } of await evaluate(expr, grid)) await write({ ...metric, __name__: name }, grid, (at) => values.get(at));
      }
      const spells = [];
      for (const { labels, times } of (await evaluate(evaluated, grid)).flatMap((series) => listAlerts(rule, series))) {
        const own = listSpells(rule, listPeriods(times, grid.step), grid.step);
        const findState = (at) => {
          const spell = own.find(({ start, end }) => start <= at && at < end);
          return spell && (spell.fired <= at ? "firing" : "pending");
        };
        for (const alertstate of keepsAlerts ? ["pending", "firing"] : []) {
          await write({ ...labels, __name__: "ALERTS", alertstate }, grid, (at) => (findState(at) === alertstate ? 1 : null), { marksStale });
        }
        spells.push(...own.map((spell) => ({ rule, labels, ...spell })));
      }
      return spells.sort((one, other) => one.start - other.start);
    },
  };
}
