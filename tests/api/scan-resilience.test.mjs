// A scan survives a brief rate limit and a failed search for changes, and the overview says what it could not read.

import assert from "node:assert/strict";
import { test } from "node:test";
import { sample } from "../browser/stub.mjs";
import { answerAsQueue, buildGroup, describeSource, startAlertServer, startWatchedSource } from "../support/alerts.mjs";

const NAMES = ["depth", "up", "process_start_time_seconds", "node_boot_time_seconds", "node_vmstat_oom_kill"];
const readsSamples = ({ query }) => query.includes('__name__=~"depth"');
const seeksChanges = ({ query }) => query.startsWith("topk(20,");

/** Runs a first look. `intercept` may answer in place of the source. */
async function look(context, intercept) {
  const answer = (request) => (request.path.includes("__name__") ? NAMES : answerAsQueue(request, { __name__: "depth", job: "mail" }));
  const metrics = await startWatchedSource(context, (request) => intercept(request) ?? answer(request));
  const server = await startAlertServer(context, describeSource("metrics", "prometheus", metrics, "permits = 1, timeout_secs = 10"));
  const slug = await server.notify(buildGroup("Backlog"));
  const { skipped } = await server.waitForEnd(slug);
  const [{ evidence }] = (await server.api.call(`/incidents/${slug}/analyses/changes`)).scans;
  const [report] = (await (await server.ada.get(`/i/${slug}/${evidence}/raw`)).text()).split("\n");
  return { skipped, report: JSON.parse(report), requests: metrics.requests };
}

for (const status of [429, 503]) {
  test(`after a ${status}, a scan waits as long as the source asks, and goes on`, async (context) => {
    const times = [];
    const { skipped, report } = await look(context, (request) => {
      const isFirstRead = readsSamples(request) && times.push(performance.now()) === 1;
      return isFirstRead ? new Response("", { status, headers: { "retry-after": "2" } }) : undefined;
    });
    assert.deepEqual([report.checked, report.stopped, skipped], [1, null, []]);
    assert.ok(times[1] - times[0] >= 2000, `the scan waited ${times[1] - times[0]} ms`);
  });
}

test("a 503 that names no pause is not repeated", async (context) => {
  const { requests } = await look(context, (request) => (readsSamples(request) ? new Response("", { status: 503 }) : undefined));
  const reads = requests.filter(readsSamples).map(({ form }) => String(form));
  assert.ok(reads.length > 0);
  assert.deepEqual(reads, [...new Set(reads)]);
});

test("a source that asks for a longer pause than its timeout gets no further request of the scan", async (context) => {
  const { report, requests } = await look(context, (request) => (readsSamples(request) ? 429 : undefined));
  assert.equal(report.stopped.code, "rate_limited");
  assert.deepEqual([requests.filter(readsSamples).length, requests.filter(seeksChanges).length], [1, 0]);
});

test("a failed search for changes keeps the measurements", async (context) => {
  const { skipped, report } = await look(context, (request) => (seeksChanges(request) ? 503 : undefined));
  assert.deepEqual([report.checked, report.leads.length, report.stopped], [1, 1, null]);
  assert.match(skipped.join(" "), /scan of metrics is incomplete/);
});

/** Adds the warnings of these recorded responses of Thanos to each read of samples. */
async function lookThroughThanos(context, ...files) {
  const recorded = await Promise.all(files.map((file) => sample(`kafka-thanos/raw/${file}.json`)));
  const warnings = recorded.flatMap((body) => JSON.parse(body).warnings);
  const warn = (request) => Response.json({ status: "success", warnings, data: answerAsQueue(request, { __name__: "depth", job: "mail" }) });
  return look(context, (request) => (readsSamples(request) ? warn(request) : undefined));
}

test("a remark that Thanos sends as a warning leaves the scan complete", async (context) => {
  const { skipped, report } = await lookThroughThanos(context, "info-as-warning");
  assert.deepEqual([report.checked, report.skipped, skipped], [1, [], []]);
});

test("such a remark does not hide that a store is down", async (context) => {
  const { skipped } = await lookThroughThanos(context, "info-as-warning", "partial-empty");
  assert.match(skipped.join(" "), /scan of metrics is incomplete.*fetch series for/);
});
