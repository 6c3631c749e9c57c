// What traces add to "What changed". Expected values are the times and counts that each scene was built with.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { ONSET, SCAN, SECOND, buildTraces, connectStandIns, imitateJaeger } from "../support/jaeger.mjs";
import { readRows } from "../matrix/traces.mjs";

const MS = 1000;
/** Gives 120 traces in each window. A scan fetches them all unless a slice has too many. */
const STEP = 5 * SECOND;

/** `parent` is an index into the spans of the trace. */
const span = (parent, kind, service, operation, ms, tags = {}, resource = {}) => ({ parent, kind, service, operation, duration: ms * MS, tags, resource });
const failed = { error: "true" };

/** Each scene gets whether a trace is after the onset, and its number. */
const scenes = {
  // One of ten hosts takes 999 ms instead of 9 ms.
  canary(isLate, number) {
    const host = `rating-${number % 10}`;
    return [span(0, "server", "rating", "quote", isLate && host === "rating-3" ? 999 : 9, {}, { "host.name": `${host}.prod.example` })];
  },
  allHosts: (isLate, number) => [span(0, "server", "rating", "quote", isLate ? 999 : 9, {}, { "host.name": `rating-${number % 2}` })],
  // A third of the calls go to a new host, which never answers.
  deadHost(isLate, number) {
    const isLost = isLate && number % 3 === 0;
    const host = isLost ? "quote-03" : `quote-0${1 + (number % 2)}`;
    const status = isLost ? failed : {};
    const spans = [span(0, "server", "web", "book", 20, status), span(0, "client", "web", "http post", 15, { "http.url": `http://${host}.prod.example:8080/quotes`, ...status })];
    return isLost ? spans : [...spans, span(1, "server", "rating", "quote", 10, {}, { "host.name": host })];
  },
  databases: (isLate) => [
    span(0, "server", "rating", "quote", isLate ? 820 : 24),
    span(0, "client", "rating", "query", isLate ? 800 : 4, { "jdbc.query[0]": "select 1", "peer.service": "rating" }),
  ],
  probes(isLate, number) {
    const status = isLate ? failed : {};
    const kinds = [
      [span(0, "server", "web", "GET /cart", 9)],
      [span(0, "server", "web", "http get /actuator/prometheus", isLate ? 900 : 9)],
      [span(0, "server", "web", "GET", 9, { "user_agent.original": "kube-probe/1.31", ...status }), span(0, "client", "web", "SELECT", 5, { "db.system": "mysql", ...status })],
      [span(0, "server", "web", "GET /health/records", 9), span(0, "client", "web", "GET", 5, { "url.full": "http://bank.example/healthz", ...status })],
    ];
    return kinds[number % kinds.length];
  },
  kafka: (isLate, number) => [
    span(0, "server", "ingest", "scan", 9),
    span(0, "producer", "ingest", "parcel.scans send", 2, { "messaging.destination.name": "parcel.scans" }),
    span(1, "consumer", "tracking", "parcel.scans receive", 5, { "messaging.source.name": "parcel.scans", ...(isLate && number % 2 === 0 && failed) }),
  ],
  istio: (isLate) => [
    span(0, "client", "web.shop", "pricing.shop.svc.cluster.local:80/*", isLate ? 904 : 13, { "istio.namespace": "shop" }),
    span(0, "server", "pricing.shop", "quote", isLate ? 900 : 9, { "istio.namespace": "shop" }),
  ],
  stopped: (isLate) => [span(0, "server", "mail", "notify", 9), ...(isLate ? [] : [span(0, "client", "mail", "POST", 5, { "server.address": "relay.example" })])],
  rare: (isLate, number) => [number % 30 === 0 ? span(0, "server", "export", "run", isLate ? 1996 : 4) : span(0, "server", "web", "GET /", 9)],
  // The failures of `rating` begin in calls to ten hosts, too few each to confirm.
  scattered(isLate, number) {
    const status = isLate && number % 4 === 0 ? failed : {};
    return [
      span(0, "server", "gateway", "book", 20, status),
      span(0, "client", "gateway", "POST", 18, status),
      span(1, "server", "rating", "quote", 16, status),
      span(2, "client", "rating", "GET", 5, { "server.address": `carrier-${Math.floor(number / 4) % 10}.example`, ...status }),
    ];
  },
};

function serve(scene) {
  const traces = buildTraces(STEP, (start) => scene(start >= ONSET, Math.floor(start / STEP)));
  return imitateJaeger(traces.filter(({ spans }) => Math.abs(spans[0].start - ONSET) < 900 * SECOND));
}

test("signals", async (t) => {
  let jaeger = serve(scenes.canary);
  const { rest, query } = await connectStandIns(t, { traces: (url) => jaeger(url) });

  /** Replaces the previous scan. */
  async function scan(scene) {
    jaeger = serve(scene);
    await rest.call("/analyses/queries", { analysis: "changes", stream: "traces", ...SCAN });
    const result = await rest.call("/analyses/changes?max_bytes=60000");
    const leads = (result.services ?? []).filter((service) => service.state === "stands_out");
    return { ...result, leads: leads.map((service) => service.name), json: JSON.stringify(result) };
  }
  const assertSays = ({ json }, sentence) => assert.ok(json.includes(sentence), json);

  await t.test("one slow host among ten is named", async () => {
    const result = await scan(scenes.canary);
    assert.deepEqual(result.leads, ["rating"]);
    assertSays(result, "rating spends 999 ms in quote outside its traced calls, up from 9 ms, on rating-3 (median in traces)");
    assert.match((await rest.call("/analyses/traces")).summary, /on rating-3/);
  });

  await t.test("no host is named if all are slow", async () => {
    const result = await scan(scenes.allHosts);
    assertSays(result, "rating spends 999 ms in quote outside its traced calls, up from 9 ms (median in traces)");
    assert.doesNotMatch(result.json, /on rating-/);
  });

  await t.test("a host that never answered is an instance of its service", async () => {
    const result = await scan(scenes.deadHost);
    assert.deepEqual(result.leads, ["rating", "web"]);
    assert.match(result.json, /100% \((\d+) of \1\) of traced calls to rating \(quote\) fail, up from 0% \(0 of 120\), on quote-03/);
  });

  await t.test("a database is not the service that shares its name", async () => {
    const result = await scan(scenes.databases);
    assert.equal(result.leads[0], "rating database");
    assertSays(result, "Calls to rating database (query) take 800 ms, up from 4 ms");
  });

  await t.test("health checks and scrapes never count, unless one is asked for", async () => {
    const result = await scan(scenes.probes);
    assert.deepEqual(result.leads, []);
    assert.match(result.coverage, /Left out \d+ traces of health checks and scrapes/);
    const listOperations = async () => readRows((await rest.call("/analyses/traces")).tables[0]).map((row) => row.operation);
    assert.deepEqual((await listOperations()).sort(), ["GET /cart", "GET /health/records"]);
    await rest.call("/analyses/queries", { analysis: "traces", stream: "traces", search: "service=web operation='http get /actuator/prometheus'", ...SCAN });
    assert.deepEqual(await listOperations(), ["http get /actuator/prometheus"]);
  });

  await t.test("a consumer's failures are those of its topic's messages", async () => {
    const result = await scan(scenes.kafka);
    assert.deepEqual(result.leads, ["tracking"]);
    assertSays(result, "50% (60 of 120) of traced messages from parcel.scans in tracking fail, up from 0% (0 of 120)");
  });

  await t.test("Istio's services lose their namespace", async () => {
    assert.deepEqual((await scan(scenes.istio)).leads, ["pricing", "web"]);
  });

  await t.test("a call that stopped is a lead", async () => {
    const result = await scan(scenes.stopped);
    assert.ok(result.leads.includes("mail"), result.json);
    assertSays(result, "0 of 120 traces of mail call relay.example (POST), down from 120 of 120");
  });

  await t.test("a large slowdown of few calls is listed as unconfirmed", async () => {
    const result = await scan(scenes.rare);
    assert.deepEqual(result.leads, []);
    assertSays(result, "export spends 2.0 s in run outside its traced calls, up from 4 ms (unconfirmed: 4 traces against 4)");
  });

  await t.test("failures point to the deepest operation that has them", async () => {
    await scan(scenes.scattered);
    assert.match((await rest.call("/analyses/traces")).summary, /^30 of 120 calls to rating \(quote\) failed/);
  });

  await t.test("a trace that was not sampled is no failed comparison", async () => {
    const { data } = await query("traces", "trace=0123456789abcdef0123456789abcdef");
    assert.match(JSON.stringify(data.summary), /keep only a sample/);
  });
});

test("a rare operation is sampled although the server lists too many to search each", async (t) => {
  // Each window has 1,200 traces, of which 12 are exports.
  const traces = buildTraces(SECOND / 2, (start) => {
    const isExport = Math.floor(start / (SECOND / 2)) % 100 === 0;
    return [isExport ? span(0, "server", "web", "export", start >= ONSET ? 4000 : 2) : span(0, "server", "web", "GET /", 9)];
  });
  const jaeger = imitateJaeger(traces);
  const operations = { status: 200, body: { data: Array.from({ length: 40 }, (_, number) => ({ name: `step ${number}` })) } };
  const { rest } = await connectStandIns(t, { traces: (url) => (url.pathname === "/api/operations" ? operations : jaeger(url)) });
  await rest.call("/analyses/queries", { analysis: "changes", stream: "traces", ...SCAN });
  const [first] = readRows((await rest.call("/analyses/traces")).tables[0]);
  assert.deepEqual([first.operation, first.change, first.baseline_calls], ["export", "more own time", 12]);
});

for (const [permits, expected] of [[4, 3], [2, 1]]) {
  test(`with ${permits} permits, a scan sends ${expected} at a time`, async (t) => {
    const jaeger = serve(scenes.rare);
    let running = 0;
    let most = 0;
    async function answer(url) {
      if (!url.pathname.endsWith("/traces")) return jaeger(url);
      running += 1;
      most = Math.max(most, running);
      // Lets a request that was sent with this one arrive.
      for (let turn = 0; turn < 200; turn += 1) await setImmediate();
      running -= 1;
      return jaeger(url);
    }
    const { rest } = await connectStandIns(t, { traces: answer }, `policy = { permits = ${permits} }`);
    await rest.call("/analyses/queries", { analysis: "changes", stream: "traces", ...SCAN });
    assert.equal(most, expected);
  });
}
