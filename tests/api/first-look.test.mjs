// A first look has an end on record, and spares its sources.

import assert from "node:assert/strict";
import { test } from "node:test";
import { connectHttp, createToken } from "../support/agents.mjs";
import { FAULT, answerAsQueue, buildGroup, createGate, describeSource, hang, isScan, startAlertServer, startWatchedSource } from "../support/alerts.mjs";
import { readParts } from "../support/room.mjs";
import { until } from "../browser/desk.mjs";
import { confirmRedaction, startSolo } from "../support/forms.mjs";

const isOfAlert = ({ query }) => query.includes("depth");
const isOfScan = ({ path }) => path.startsWith("/api/v1/label/");
const holding = (isHeld) => (request) => (isHeld(request) ? hang() : answerAsQueue(request));

async function start(context, answer = answerAsQueue, policy = "") {
  const metrics = await startWatchedSource(context, answer);
  const server = await startAlertServer(context, describeSource("metrics", "prometheus", metrics, policy));
  return { metrics, server };
}

test("a redaction ends the pass, which does not bring the text back", async (context) => {
  const labels = { customer: "acct-ZQ77491" };
  const redaction = createGate();
  const { metrics, server } = await start(context, async (request) => {
    if (isOfAlert(request)) await redaction.promise;
    return answerAsQueue(request, labels);
  });
  const slug = await server.notify(buildGroup("Payments", { labels }));
  await until("the first query", () => metrics.requests.some(isOfAlert));
  await confirmRedaction(server.ada.send, { slug, text: labels.customer, why: "A customer." });
  redaction.resolve();
  const { skipped } = await server.waitForEnd(slug);
  assert.ok(!JSON.stringify(await server.loadState(slug)).includes(labels.customer), "the text is back");
  assert.deepEqual(skipped, ["The first look ended early: something was redacted.", "The alert was not charted.", "metrics was not scanned."]);
  assert.deepEqual((await server.listRuns(slug)).map(({ progress }) => Object.keys(progress)), [["ended"]]);
});

for (const { moment, scans } of [{ moment: "before its scan", scans: 0 }, { moment: "after its scan", scans: 1 }]) {
  test(`What changed is pending while a first look waits ${moment}`, async (context) => {
    const [held, released] = [createGate(), createGate()];
    // The alert's expression is queried for its chart before the scan, and for its history afterwards.
    const { metrics, server } = await start(context, async (request) => {
      if (isOfAlert(request) && (scans === 0 || metrics.requests.some(isOfScan))) {
        held.resolve();
        await released.promise;
      }
      return answerAsQueue(request);
    });
    const slug = await server.notify(buildGroup("Backlog"));
    const agent = await connectHttp(server.address, createToken(server.data, "Reader", { incident: slug, role: "reader" }));
    context.after(() => agent.client.close());
    const loadResults = () => Promise.all([server.api.call(`/incidents/${slug}/analyses/changes`), agent.call("analyze_changes", {})]);
    const loadPage = async () => (await server.ada.get(`/i/${slug}/changes`)).text();
    const running = /First look running|The first look is still running/;

    await held.promise;
    for (const result of await loadResults()) {
      assert.deepEqual([result.pending, result.scans.length], [true, scans]);
      assert.match(result.summary, running);
    }
    assert.match(await loadPage(), running);

    released.resolve();
    assert.doesNotMatch(JSON.stringify(await server.waitForEnd(slug)), running);
    for (const result of await loadResults()) {
      assert.deepEqual([result.pending, result.scans.length], [false, 1]);
      assert.doesNotMatch(result.summary, running);
    }
    assert.doesNotMatch(await loadPage(), running);
  });
}

test("every query of the alert's expression is on record", async (context) => {
  const { metrics, server } = await start(context);
  const slug = await server.notify(buildGroup("Backlog", { labels: { queue: "mail" } }));
  await server.waitForEnd(slug);
  const recorded = (await server.listRuns(slug)).map(({ query }) => query.ask.text).filter((text) => text.includes("depth"));
  assert.deepEqual(recorded.slice(0, 2), ["depth", 'depth{queue="mail"}']);
  assert.deepEqual(metrics.requests.filter(isOfAlert).map(({ query }) => query), recorded);
});

test("the baseline avoids an earlier incident that only other alerts show", async (context) => {
  // One alert always fires. Three more did from 8 to 3 minutes before the fault.
  const [from, to] = [FAULT - 480, FAULT - 180];
  const { server } = await start(context, (request) => {
    if (!request.query.startsWith("count(ALERTS")) return answerAsQueue(request);
    const answer = answerAsQueue({ ...request, query: "depth" }, {});
    answer.result[0].values = answer.result[0].values.map(([time]) => [time, time >= from && time <= to ? "4" : "1"]);
    return answer;
  });
  const slug = await server.notify(buildGroup("Backlog"));
  await server.waitForEnd(slug);
  const [{ baseline }] = (await server.api.call(`/incidents/${slug}/analyses/changes`)).scans;
  const [begin, end] = [baseline.from, baseline.to].map((time) => Date.parse(time) / 1000);
  assert.ok(end < from && end - begin >= 300, JSON.stringify(baseline));
});

test("the alert's figure and chart end with its data", async (context) => {
  // The data covers 10 minutes before the fault and 6 after it. For one more minute, the range yields values from too few samples.
  const { server } = await start(context, (request) => {
    const answer = answerAsQueue(request);
    if (answer.resultType !== "matrix") return answer;
    const kept = answer.result[0].values.filter(([time]) => time >= FAULT - 600 && time <= FAULT + 420);
    answer.result[0].values = kept.map(([time, value]) => [time, time > FAULT + 360 ? "9000" : value]);
    return answer;
  });
  const slug = await server.notify(buildGroup("Backlog", { expression: "avg_over_time(depth[1m]) > 100" }));
  await server.waitForEnd(slug);
  const { dashboard, room } = (await (await server.ada.get(`/rpc/overview-screen?slug=${slug}`)).json()).view;
  const [{ figure, detail, html }] = dashboard.charts.cards;
  assert.deepEqual([figure, detail], ["500", "at worst, up from 3, as of 10:01:00"]);
  assert.ok(html.includes(`data-range="${(FAULT - 600) * 1000} ${(FAULT + 360) * 1000}"`), html.slice(0, 200));
  assert.match(readParts(room.axis, "now-value"), /^Worst value 500 up from 3 As of 10:01:00/);
  assert.equal(readParts(room.axis, "axis-threshold"), "Alerts above 100");
});

test("no chart follows a query that timed out", async (context) => {
  const { metrics, server } = await start(context, (request) => (isOfAlert(request) ? 504 : answerAsQueue(request)));
  const { skipped } = await server.waitForEnd(await server.notify(buildGroup("Heavy")));
  assert.deepEqual(metrics.requests.filter(isOfAlert).map(({ path }) => path), ["/api/v1/query"]);
  assert.match(skipped[0], /^No onset was estimated: the query timed out \(E-\d\)\.$/);
});

test("a stressed source gets no request", async (context) => {
  const { metrics, server } = await start(context, answerAsQueue, "stressed = true");
  const { skipped } = await server.waitForEnd(await server.notify(buildGroup("Wide", { expression: '{__name__=~".+"} > 0', labels: { job: "web" } })));
  assert.deepEqual(metrics.requests.map(({ query }) => query), []);
  assert.deepEqual(skipped, ["No onset was estimated: metrics is stressed or paused.", "metrics was not scanned: metrics is stressed or paused."]);
});

test("deleting an incident ends its pass, and the next alert gets its turn", async (context) => {
  const { metrics, server } = await start(context, holding(({ path, query }) => path.endsWith("range") && query.includes("false")));
  const administrator = await server.signInAsAdministrator();
  const slugs = [];
  for (const name of ["One", "Two"]) slugs.push(await server.notify(buildGroup(name, { expression: "false_depth > 1" })));
  await until("both charts", () => metrics.requests.filter(({ path }) => path.endsWith("range")).length === 2);
  for (const slug of slugs) await administrator.send("delete-incident", { slug, confirmation: slug });
  assert.match((await server.waitForEnd(await server.notify(buildGroup("Real")))).onset, /09:55:00 UTC \(estimated/);
});

test("closing an incident ends its pass, whether it runs or waits", async (context) => {
  const { metrics, server } = await start(context, holding(({ query }) => query.includes("false")));
  const slugs = [];
  for (const name of ["one", "two", "waiting"]) slugs.push(await server.notify(buildGroup(name, { expression: `false_${name} > 1` })));
  await until("two queries", () => metrics.requests.filter(({ query }) => query.includes("false")).length === 2);
  for (const slug of slugs.toReversed()) {
    await server.ada.send("close-incident", { slug, why: "A false alarm." });
    assert.equal((await server.waitForEnd(slug, 20_000)).skipped[0], "The first look ended early: the incident was closed.");
  }
  const real = await server.notify(buildGroup("Real"));
  assert.deepEqual([await server.chat.waitForReport(real)], server.chat.listReports());
  assert.ok(!metrics.requests.some(({ query }) => query.includes("false_waiting")));
});

test("a source that hangs costs no alert its chart or its other scans", async (context) => {
  const [metrics, traces] = [await startWatchedSource(context, answerAsQueue), await startWatchedSource(context, hang)];
  const server = await startAlertServer(context, describeSource("metrics", "prometheus", metrics) + describeSource("traces", "jaeger", traces, "timeout_secs = 300"));
  const slugs = [];
  for (let number = 0; number < 5; number += 1) slugs.push(await server.notify(buildGroup(`Slow${number}`)));
  for (const slug of slugs) {
    const { onset, is_running } = await until(`the metrics of ${slug}`, () => server.loadAlert(slug).then((alert) => alert.headline && alert));
    assert.deepEqual([onset, is_running], ["Impact began 09:55:00 UTC (estimated from the chart)", true]);
  }
});

for (const signal of ["SIGKILL", "SIGTERM"]) {
  test(`after ${signal}, the next start runs the passes again and tells the chat`, async (context) => {
    const { metrics, server } = await start(context, holding(isOfAlert), "timeout_secs = 3");
    const slugs = [];
    for (const name of ["One", "Two", "Three"]) slugs.push(await server.notify(buildGroup(name)));
    const fields = { title: "Pasted", severity: "2", onset: "", description: "", labels: "", "sources[0]": "metrics" };
    slugs.push(await server.ada.send("start-incident", { ...fields, alert: JSON.stringify(buildGroup("Pasted")) }));
    await until("the first query", () => metrics.requests.some(isOfAlert));
    await server.restart(signal, () => (metrics.answer = answerAsQueue));
    // Nobody opens the incidents first.
    for (const slug of slugs) assert.match(await server.chat.waitForReport(slug), /Impact began 09:55:00 UTC \(estimated from the chart\)/);
    for (const slug of slugs) assert.ok((await server.listRuns(slug)).some((run) => isScan(run) && run.progress.answered));
  });
}

test("a pass runs again only once, and replaces its chart", async (context) => {
  const { metrics, server } = await start(context, holding(isOfScan), "timeout_secs = 3");
  const slug = await server.notify(buildGroup("Backlog"));
  const countScans = async () => (await server.listRuns(slug)).filter(isScan).length;
  for (const count of [1, 2]) {
    await until(`scan ${count}`, async () => (await countScans()) === count && metrics.requests.some(isOfScan));
    await server.restart("SIGKILL");
  }
  assert.match(await server.chat.waitForReport(slug), /ended early: its server stopped/);
  assert.equal(await countScans(), 2);
  assert.equal((await server.loadState(slug)).overview_pins.length, 1);
});

test("a retried notification records the alert that a crash has lost", async (context) => {
  const { server } = await start(context);
  const group = buildGroup("Lost");
  const first = await server.notify(group);
  const { labels } = (await server.loadState(first)).incident;
  // What a crash leaves: the group's latest incident, without an alert.
  const fields = { title: "Reopened", severity: "2", onset: "", description: "", "sources[0]": "metrics", streams: "Alertmanager alerts" };
  const slug = await server.ada.send("start-incident", { ...fields, labels: `alertmanager_group=${labels.alertmanager_group}` });
  assert.equal(await server.notify(group), slug);
  assert.notEqual(await server.loadAlert(slug), null);
  assert.match((await server.waitForEnd(slug)).onset, /09:55:00 UTC \(estimated/);
});

test("a scan that ended without a result is named, and the chat is promised no leads", async (context) => {
  const { metrics, server } = await start(context, holding(isOfScan));
  const slug = await server.notify(buildGroup("Backlog"));
  await until("the scan", () => metrics.requests.some(isOfScan));
  const { id } = (await server.listRuns(slug)).at(-1);
  await startSolo(server.ada, slug);
  await server.ada.send("own-stream", { slug, stream: "metrics", owner: (await server.loadState(slug)).incident.coordinator });
  await server.ada.send("cancel-query", { slug, evidence: id });
  assert.match((await server.waitForEnd(slug)).skipped.join(" "), new RegExp(`^metrics was not scanned: .* \\(${id}\\)\\.$`));
  const report = await server.chat.waitForReport(slug);
  assert.match(report, /metrics was not scanned/);
  assert.doesNotMatch(report, /leads/);
});

test("passes for about the same time share a scan, and each incident keeps its own copy", async (context) => {
  const { metrics, server } = await start(context);
  const administrator = await server.signInAsAdministrator();
  const run = async (name, options) => {
    const slug = await server.notify(buildGroup(name, options));
    await server.waitForEnd(slug);
    return slug;
  };
  const first = await run("First");
  const requestsOfOne = metrics.requests.filter(isOfScan).length;
  const second = await run("Second", { started: FAULT + 307 });
  assert.equal(metrics.requests.filter(isOfScan).length, requestsOfOne);

  await administrator.send("delete-incident", { slug: first, confirmation: first });
  const { id } = (await server.listRuns(second)).findLast(isScan);
  assert.match(await (await server.ada.get(`/i/${second}/${id}/raw`)).text(), /"request"/);
  await run("Elsewhere", { labels: { cluster: "west" } });
  assert.equal(metrics.requests.filter(isOfScan).length, 2 * requestsOfOne);
});

test("a source whose scans fail still gives charts", async (context) => {
  const { metrics, server } = await start(context, (request) => (isOfAlert(request) ? answerAsQueue(request) : 503));
  let alert;
  for (let number = 0; number < 5; number += 1) alert = await server.waitForEnd(await server.notify(buildGroup(`Backlog${number}`)));
  assert.match(alert.onset, /estimated from the chart/);
  assert.deepEqual([metrics.requests.filter(isOfScan).length, alert.skipped], [2, ["metrics was not scanned: metrics keeps failing, and is left alone."]]);
});
