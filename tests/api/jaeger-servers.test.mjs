// Searches of stand-ins for Jaeger's storages and for compatible servers. The expected counts follow from the steps between their traces.

import assert from "node:assert/strict";
import { test } from "node:test";
import { ONSET, SCAN, SECOND, WINDOW, buildTraces, connectStandIns } from "../support/jaeger.mjs";
import { imitateCassandra, imitateJaeger, imitateQuickwit, imitateVictoriaTraces } from "../support/jaeger.mjs";
import { readRows } from "../matrix/traces.mjs";

/** 300 traces in the window, of which every second fails and every third takes 800 ms. The slowest ones are those of 00:40. */
const shop = buildTraces(2 * SECOND, (start) => {
  const second = Math.floor((start - ONSET) / SECOND);
  const isSlowest = -1200 <= second && second < -1000;
  const resource = { "k8s.pod.name": second % 10 === 0 ? "web-1" : "web-2" };
  const tags = { "http.route": "/cart", ...(second >= 0 && second % 4 === 0 && { error: "true" }) };
  const root = { duration: isSlowest ? 3 * SECOND : second % 6 === 0 ? 800_000 : 100_000, tags, resource };
  return [root, ...Array(5).fill({ operation: "render", kind: "internal", duration: 1000, resource })];
});

/** The spans of a result that are roots, with the time of the first and the last. */
async function describeRoots(rest, { id, stream }) {
  const sql = `select count(*) as count, min(time) as first, max(time) as last from ${id.replace("-", "_")} where parent_id is null`;
  return readRows((await rest.call("/calculations", { stream, sql })).data)[0];
}

function assertAll(result, count) {
  assert.deepEqual([result.data?.summary.traces, result.complete], [count, true], JSON.stringify([result.error, result.warnings]));
}

test("stand-ins", async (t) => {
  const { query, rest, searches } = await connectStandIns(t, {
    jaeger: imitateJaeger(shop),
    cassandra: imitateCassandra(shop),
    quickwit: imitateQuickwit(shop),
    roots: imitateQuickwit(shop, { marksRoots: true }),
    victoria: imitateVictoriaTraces(shop),
  });

  await t.test("Cassandra: a search by duration returns the traces of its own time", async () => {
    assertAll(await query("cassandra", "service=web min=500ms", WINDOW), 100);
  });

  await t.test("Cassandra: a sample by duration has no trace of another time, and says how many it left out", async () => {
    const result = await query("cassandra", "service=web min=500ms", { ...WINDOW, size: 100 });
    const { first, last } = await describeRoots(rest, result);
    assert.match(`${first} ${last}`, /^2026-03-04.01:0\d:.* 2026-03-04.01:0\d:/);
    assert.match(String(result.warnings), /Left out 10 traces that Jaeger returned from other times/);
    assert.equal(result.complete, false);
  });

  await t.test("Cassandra: a limit that applies to spans loses no traces", async () => {
    assertAll(await query("cassandra", "service=web k8s.pod.name=web-2", { ...WINDOW, size: 300 }), 240);
  });

  await t.test("Cassandra: duration and tags can be combined", async () => {
    assertAll(await query("cassandra", "service=web min=500ms error=true", WINDOW), 50);
  });

  await t.test("a server whose limit applies to traces still gives a complete result", async () => {
    assertAll(await query("jaeger", "service=web k8s.pod.name=web-2", { ...WINDOW, size: 300 }), 240);
  });

  await t.test("Quickwit: a search is accepted", async () => {
    assertAll(await query("quickwit", "service=web error=true", WINDOW), 150);
  });

  await t.test("Quickwit: a search that returns only roots is partial, also in a comparison", async () => {
    const result = await query("roots", "service=web", WINDOW);
    assert.equal(result.complete, false);
    assert.match(String((await rest.call(`/analyses/traces?evidence=${result.id}`)).warnings), /only the root span/);
  });

  for (const name of ["quickwit", "victoria"]) {
    await t.test(`${name}: each operation is sampled`, async () => {
      await query(name, "service=web", { ...WINDOW, size: 30 });
      assert.ok(searches[name].some((url) => url.searchParams.get("operation") === "GET /cart"));
    });
  }

  for (const conditions of ["k8s.pod.name=web-1", "resource_attr:k8s.pod.name=web-1", "http.route=/cart k8s.pod.name=web-1"]) {
    await t.test(`VictoriaTraces: ${conditions} finds the pod`, async () => {
      assertAll(await query("victoria", `service=web ${conditions}`, WINDOW), 60);
    });
  }

  await t.test("a pod that does not exist is no data", async () => {
    for (const name of ["jaeger", "victoria"]) {
      const { outcome, complete } = await query(name, "service=web k8s.pod.name=web-3", WINDOW);
      assert.deepEqual([outcome, complete], ["no_data", true]);
    }
  });

  await t.test("an ID that is not found may be too old", async () => {
    const { outcome, warnings } = await query("jaeger", "0b2a9123f0c731379f523ec923390099");
    assert.equal(outcome, "no_data");
    assert.match(String(warnings), /72 hours/);
  });
});

test("scans", async (t) => {
  // Each window has 1,200 traces, and each of them passes through every service.
  const passThrough = (count) => buildTraces(SECOND / 2, () => Array.from({ length: count }, (_, index) => ({ service: `service-${index}` })));
  const nearWindows = (traces) => traces.filter(({ spans }) => Math.abs(spans[0].start - ONSET) < 900 * SECOND);
  const { rest, searches } = await connectStandIns(t, { east: imitateJaeger(nearWindows(passThrough(12))), west: imitateJaeger(shop) });
  for (const stream of ["east", "west"]) await rest.call("/analyses/queries", { analysis: "changes", stream, ...SCAN });

  await t.test("services that share their traces still give most of the 300 of each window", async () => {
    const { coverage } = await rest.call("/analyses/traces?evidence=E-1");
    const [, window, baseline] = coverage.match(/^(\d+) traces of .* against (\d+) of/);
    assert.ok(Math.min(window, baseline) >= 240, coverage);
    assert.ok(searches.east.length <= 2 * 90);
  });

  await t.test("the coverage names each source", async () => {
    const { coverage } = await rest.call("/analyses/changes");
    assert.match(coverage, /east: \d+ traces of/);
    assert.match(coverage, /west: \d+ traces of/);
  });
});

test("a rare service is searched to the end of the window, beside busy ones", async (t) => {
  const last = ONSET + 599 * SECOND;
  const traces = buildTraces(SECOND, (start) => (Math.floor(start / SECOND) === last / SECOND ? [{ service: "rare" }] : [{ service: "api" }, { service: "db" }]));
  const { query, rest } = await connectStandIns(t, { traces: imitateJaeger(traces) });
  const { id, complete } = await query("traces", "*", { ...WINDOW, size: 60 });
  assert.equal(complete, false);
  const sql = `select count(*) as count from ${id.replace("-", "_")} where service = 'rare'`;
  assert.equal(Number(readRows((await rest.call("/calculations", { stream: "traces", sql })).data)[0].count), 1);
});
