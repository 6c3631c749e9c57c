// A finding that rests on an analysis shows that analysis's rows in the post-mortem. The findings come through REST, so
// nothing records which page they were made from. Expected values are those that each input was built with.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { upload } from "../support/load.mjs";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";

const stream = "prometheus";
const [FROM, TO] = ["2026-09-10T13:00:00Z", "2026-09-10T13:10:00Z"];

/** An incident whose source answers every query with `series`, each a pair of labels and a value. */
async function start(context, series = []) {
  const result = series.map(([metric, value]) => ({ metric, values: [[Date.parse(TO) / 1000, String(value)]] }));
  const body = JSON.stringify({ status: "success", data: { resultType: "matrix", result } });
  const server = await startPrometheusRoom((_, response) => response.setHeader("content-type", "application/json").end(body));
  context.after(() => server.stop());
  const rest = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${server.slug}`);
  /** Records a finding, and returns the post-mortem without its bold type. */
  async function prove(text, evidence) {
    await rest.call("/findings", { stream, text, evidence });
    return (await rest.call("/exports/post-mortem?format=markdown")).replaceAll("**", "");
  }
  return { server, rest, prove };
}

test("a consumer group is shown by its row, and an offset is never taken for lag", async (context) => {
  const describeGroup = (consumergroup, lag, offset) => {
    const partition = { consumergroup, topic: "orders", partition: "0" };
    return [
      [{ __name__: "kafka_consumergroup_lag", ...partition }, lag],
      [{ __name__: "kafka_consumergroup_current_offset", kind: "offset", ...partition }, offset],
      [{ __name__: "kafka_consumergroup_members", consumergroup }, 2],
    ];
  };
  const { rest, prove } = await start(context, [...describeGroup("billing", 4100, 50), ...describeGroup("mail", 3, 987654)]);
  const query = 'kafka_consumergroup_lag or kafka_consumergroup_members or label_replace(kafka_consumergroup_current_offset, "kind", "offset", "", "")';
  const { id } = await rest.call("/queries", { stream, query, from: FROM, to: TO });
  const document = await prove("billing is 4,100 messages behind.", [id]);
  assert.match(document, /\| Group \| Members \|.*Total lag/);
  assert.match(document, /\| billing \| 2 \|.* 4,100 \|.*\n\| mail \| 2 \|.* 3 \|/);
  assert.doesNotMatch(document, /987,?654|988k/);
});

test("a series of thread dumps is shown by the waiters in each", async (context) => {
  const { server, prove } = await start(context);
  const ids = [];
  for (const name of ["broker-a-1.txt", "broker-a-2.txt", "broker-a-3.txt"]) {
    ids.push(await upload(server, name, await readFile(new URL(`../../server/demo/dumps/${name}`, import.meta.url))));
  }
  const document = await prove("Request handlers queued on one lock.", ids);
  const rows = [...document.matchAll(/broker-a-(\d)\.txt \| (\d+) of 36 request handlers \| DelayedOperation\.safeTryComplete/g)];
  assert.deepEqual(rows.map(([, dump, waiters]) => [dump, waiters]), [["1", "33"], ["2", "32"], ["3", "30"]]);
});

test("a deadlock names its threads", async (context) => {
  const { server, prove } = await start(context);
  const id = await upload(server, "dump.txt", await sample("jvm/jdk17-jstack-l.txt"));
  assert.match(await prove("There is a deadlock.", [id]), /\| Deadlock of 2 threads \| (left, right|right, left) \|/);
});

/** One trace of Zipkin. Spans count from 1, and times are in milliseconds. */
function buildTrace(spans) {
  const convert = ([parent, kind, serviceName, name, start, end, tags = {}], index) => ({
    traceId: "1",
    id: (index + 1).toString(16),
    parentId: parent.toString(16),
    kind,
    name,
    timestamp: (Date.parse(FROM) + start) * 1000,
    duration: (end - start) * 1000,
    localEndpoint: { serviceName },
    tags,
  });
  return JSON.stringify(spans.map(convert));
}

test("a trace has at most six rows, with the longest wait, the deepest failure and the cited span", async (context) => {
  const { server, prove } = await start(context);
  const error = { error: "true" };
  const spans = [
    [0, "SERVER", "gateway", "POST /orders", 0, 8000, error],
    [1, "CLIENT", "gateway", "call orders", 1, 7999, error],
    [2, "SERVER", "orders", "create", 2, 7998, error],
    [3, "CLIENT", "orders", "call prices", 100, 7900, error],
    [4, "SERVER", "prices", "quote", 5400, 7900, error],
    [5, "CLIENT", "prices", "load tariffs", 5500, 7800, error],
    ...Array.from({ length: 40 }, (_, number) => [3, "CLIENT", "orders", `lookup ${number}`, 10 + number, 11 + number]),
  ];
  const id = await upload(server, "trace.json", buildTrace(spans));
  const document = await prove(`Orders time out, although lookups are quick (${id}:20).`, [id]);
  const [, rows] = document.match(/Trace of POST \/orders.* of 46 spans.*\n+```.*\n([^`]*)```/);
  assert.ok(rows.trimEnd().split("\n").length <= 6, rows);
  for (const row of ["gateway POST /orders: 8.0 s", "orders call prices: 7.8 s (Waiting 5.3 s)", "prices load tariffs: 2.3 s (Failed here)", "orders lookup 13: "]) {
    assert.ok(rows.includes(row), `${row} in ${rows}`);
  }
});
