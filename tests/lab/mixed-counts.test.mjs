// A count by a field that indices map differently is either whole, or marked as partial.

import assert from "node:assert/strict";
import { test } from "node:test";
import { startSource } from "../browser/stub.mjs";
import { connect, describeSource, forward } from "../support/connected.mjs";
import { at } from "./diagnosis-cases.mjs";
import { line, repeat, serveDocuments } from "./log-scan.mjs";

const WINDOW = { from: at("13:00"), to: at("13:10") };

const list = (count, fields) => repeat(count, () => line(60, "request done", fields));

/**
 * Serves one index for each type of `status`, with its lines. Returns the line of TOML that names them.
 * Their names sort in this order, which decides whether Elasticsearch drops the lines of one index or refuses the count.
 */
async function serveByType(t, linesByType) {
  const indices = [];
  for (const [type, lines] of Object.entries(linesByType)) {
    const source = await serveDocuments(t, lines, { status: { type }, took: { type: "long" } }, `scanned${indices.length}`);
    indices.push(source.match(/index = "(.+)"/)[1]);
  }
  return `index = "${indices}"`;
}

async function connectByType(t, linesByType) {
  const { rest } = await connect(t, { logs: describeSource("search", process.env.LAB_SEARCH, await serveByType(t, linesByType)) });
  return (request) => rest.call("/logs", { stream: "logs", ...WINDOW, ...request });
}

const readCounts = ({ data }) => data.table.rows.map(([value, count]) => [Number(value), count]);

test("a count that lost the lines of some indices is partial", async (t) => {
  const index = await serveByType(t, {
    long: [...list(90, { status: 500 }), ...list(10, { status: 200 }), ...list(7, {})],
    keyword: list(50, { status: "200" }),
  });
  const busy = await startSource(async (request, response, body) => {
    const refusal = { status: 429, text: '{"error":{"type":"es_rejected_execution_exception","reason":"rejected execution"},"status":429}' };
    const { status, text } = request.url.includes("fields=status") ? refusal : await forward(process.env.LAB_SEARCH + request.url, request, body);
    response.writeHead(status, { "content-type": "application/json" }).end(text);
  });
  t.after(() => busy.close());
  const { rest, query } = await connect(t, {
    direct: describeSource("search", process.env.LAB_SEARCH, index),
    batched: describeSource("search", process.env.LAB_SEARCH, index, "msearch = true"),
    busy: describeSource("search", busy.address, index),
  });
  const count = (stream, request) => rest.call("/logs", { stream, show: "counts", by: ["status"], ...WINDOW, ...request });
  const assertPartial = ({ complete, warnings }) => {
    assert.match(String(warnings), /omit 50 lines/);
    assert.equal(complete, false);
  };

  await t.test("but not if the indices can be asked separately", async () => {
    const result = await count("direct");
    assert.deepEqual([readCounts(result), result.complete], [[[500, 90], [200, 60]], true]);
  });
  await t.test("behind _msearch", async () => assertPartial(await count("batched")));
  await t.test("if the mappings cannot be listed", async () => assertPartial(await count("busy")));
  await t.test("within another field", async () => assertPartial(await count("batched", { by: ["service", "status"] })));
  await t.test("in Query DSL, whose table gains no column", async () => {
    const result = await query("direct", JSON.stringify({ size: 0, aggs: { codes: { terms: { field: "status" } } } }), WINDOW);
    assertPartial(result);
    assert.equal(result.data.table.columns.length, 2);
  });
});

test("lines without the field leave a count complete, but values that are too long for it do not", async (t) => {
  const count = await connectByType(t, { long: [...list(5, { status: 200, pod: "web-1", path: "/".repeat(300) }), ...list(3, { path: "/" })] });
  assert.equal((await count({ show: "counts", by: ["pod", "status"], over_time: true })).complete, true);
  assert.match(String((await count({ show: "counts", by: ["path"] })).warnings), /omit 5 lines/);
});

test("whole and fractional numbers are counted together, also beside a keyword", async (t) => {
  const numbers = { long: [...list(40, { status: 500 }), ...list(50, { status: 200 })], float: list(40, { status: 500 }) };
  for (const [more, expected] of [[{}, 80], [{ keyword: list(5, { status: "500" }) }, 85]]) {
    const result = await (await connectByType(t, { ...numbers, ...more }))({ show: "counts", by: ["status"] });
    assert.deepEqual([readCounts(result), result.complete], [[[500, expected], [200, 50]], true]);
  }
});

test("percentiles cover both an integer and a long", async (t) => {
  const explore = await connectByType(t, { integer: list(3, { status: 200, took: 5 }), long: list(300, { status: 200, took: 9000 }) });
  const { data, complete } = await explore({ show: "percentiles", field: "took", by: ["status"] });
  assert.deepEqual([data.table.rows.map((row) => row.at(-1)), complete], [[9000, 9000, 9000], true]);
});
