// A scan of metrics uses the spare permits of a healthy source, and holds up nobody.

import assert from "node:assert/strict";
import { test } from "node:test";
import { FAULT, answerAsQueue, buildGroup, createGate, describeSource, hang, startAlertServer, startWatchedSource, toTime } from "../support/alerts.mjs";
import { listParts, loadRoom } from "../support/room.mjs";
import { until } from "../browser/desk.mjs";

const NAMES = ["up", "process_start_time_seconds", "node_boot_time_seconds", "node_vmstat_oom_kill"];
const isForEvents = ({ query }) => query.startsWith("topk(20,");

/** `intercept` may answer in place of the source. `load.peak` is the most searches for events that ran at once. */
async function start(context, permits, intercept = () => undefined) {
  const load = { running: 0, peak: 0 };
  const gate = createGate();
  const metrics = await startWatchedSource(context, async (request) => {
    const answer = await intercept(request);
    if (isForEvents(request)) {
      load.running += 1;
      load.peak = Math.max(load.peak, load.running);
      await gate.promise;
      load.running -= 1;
    }
    return answer ?? (request.path.includes("__name__") ? NAMES : answerAsQueue(request));
  });
  const server = await startAlertServer(context, describeSource("metrics", "prometheus", metrics, `permits = ${permits}`));
  /** The source answers no search until `expected` have arrived, so a slow machine cannot lower the peak. */
  const runPass = async (expected) => {
    const slug = await server.notify(buildGroup("Backlog"));
    await until("the searches", () => load.running >= expected);
    // Any surplus search was sent together with these, and so before this write.
    await server.api.call(`/incidents/${server.slug}/status`, { status: "mitigated" });
    gate.resolve();
    await server.waitForEnd(slug);
    return slug;
  };
  return { metrics, server, load, runPass };
}

test("a first look leaves a permit for people and one for readings, and its record does not depend on their number", async (context) => {
  const records = [];
  for (const [permits, expected] of [[4, 2], [1, 1]]) {
    const { server, load, runPass } = await start(context, permits);
    const slug = await runPass(expected);
    assert.equal(load.peak, expected);
    const [{ evidence }] = (await server.api.call(`/incidents/${slug}/analyses/changes`)).scans;
    records.push(await (await server.ada.get(`/i/${slug}/${evidence}/raw`)).text());
  }
  assert.match(records[0], /node_boot_time_seconds/);
  assert.equal(records[0], records[1]);
});

test("after a server error, a scan sends one request at a time", async (context) => {
  const { load, runPass } = await start(context, 4, ({ path }) => (path.endsWith("/metadata") ? 503 : undefined));
  await runPass(1);
  assert.equal(load.peak, 1);
});

test("running queries count against a scan's permits", async (context) => {
  const isSlow = ({ query }) => query.startsWith("slow");
  const { metrics, server, load, runPass } = await start(context, 4, (request) => (isSlow(request) ? hang() : undefined));
  for (const query of ["slow_a", "slow_b"]) {
    await server.api.call(`/incidents/${server.slug}/queries`, { stream: "metrics", query, from: toTime(FAULT), to: toTime(FAULT + 60), wait_secs: 0 });
  }
  await until("both queries", () => metrics.requests.filter(isSlow).length === 2);
  await runPass(1);
  assert.equal(load.peak, 1);
});

test("the present state does not wait for a scan", async (context) => {
  const { metrics, server } = await start(context, 4, (request) => (isForEvents(request) ? hang() : undefined));
  const slug = await server.notify(buildGroup("Backlog", { started: Math.floor(Date.now() / 1000) - 60 }));
  await until("the scan", () => metrics.requests.filter(isForEvents).length > 1);
  const hasReading = ({ axis }) => listParts(axis, "two-facts").some((facts) => facts.includes("now-value"));
  const room = await until("the present", () => loadRoom(server.ada, slug).then((shown) => hasReading(shown) && shown));
  assert.ok(room.is_running);
});
