// What the list of past alerts costs a source, and what it says when it cannot be complete.

import assert from "node:assert/strict";
import { test } from "node:test";
import { startRoom } from "../browser/stub.mjs";
import { createGate, describeSource, startWatchedSource } from "../support/alerts.mjs";
import { loadPastAlerts } from "../support/past-alerts.mjs";

const HOUR = 3600;
const FIRED = Math.floor(Date.now() / 1000) - 50 * HOUR;
/** Of the rule `Storm`, all the time. */
const STORM_ALERTS = 100_000;
const MARKUP = "<img src=x>";

const vector = (result) => ({ resultType: "vector", result });
const listAlertQueries = (source) => source.requests.filter(({ query }) => query.includes("ALERTS"));
const readRange = (query) => Number(query.match(/\[(\d+)s\]/)?.[1]);

/** A Prometheus with a storm, and with one alert that fired for a single evaluation. It refuses to list the storm's series. */
function answerWithStorm({ query, form }) {
  const time = Number(form.get("time"));
  const hasBlip = time - readRange(query) < FIRED && FIRED <= time;
  const toSample = (alertname, value) => ({ metric: { alertname }, value: [time, String(value)] });
  if (query.startsWith("bottomk(")) return vector([toSample("Storm", STORM_ALERTS * 110), ...(hasBlip ? [toSample("Blip", 101)] : [])]);
  if (query.startsWith("ALERTS")) {
    if (query.includes("Storm")) return 413;
    return { resultType: "matrix", result: [{ metric: { alertname: "Blip", alertstate: "firing", pod: MARKUP }, values: [[FIRED, "1"]] }] };
  }
  if (!query.startsWith("count by (alertname)")) return vector([]);
  if (!form.has("step")) return vector([toSample("Storm", STORM_ALERTS)]);
  const [start, end, step] = ["start", "end", "step"].map((name) => Number(form.get(name)));
  const values = Array.from({ length: (end - start) / step + 1 }, (_, index) => [start + index * step, String(STORM_ALERTS)]);
  return { resultType: "matrix", result: [{ metric: { alertname: "Storm" }, values }] };
}

/** `answers` has a function for each source, the first of which is called "metrics". */
async function startSite(context, answers, policy) {
  const sources = {};
  for (const [name, answer] of Object.entries(answers)) sources[name] = await startWatchedSource(context, answer);
  const config = Object.entries(sources).map(([name, source]) => describeSource(name, "prometheus", source, policy));
  const server = await startRoom(config.join(""), "metrics");
  context.after(() => server.stop());
  return { ...server, sources };
}

test("100,000 alerts are summed up by the source, once for all users, and hide no single evaluation", async (context) => {
  let [running, mostRunning] = [0, 0];
  async function metrics(request) {
    if (!request.query.includes("ALERTS")) return vector([]);
    mostRunning = Math.max(mostRunning, (running += 1));
    await new Promise(setImmediate);
    running -= 1;
    return answerWithStorm(request);
  }
  const { ada, ben, sources } = await startSite(context, { metrics });
  const [list, other] = await Promise.all([ada, ben, ada, ben].map(loadPastAlerts));
  assert.deepEqual(other, list);
  assert.deepEqual(list.buttons.map(({ label }) => label.split(" ")[0]), ["Blip"]);
  assert.match(list.rows, /1 always firing.*Storm/);
  assert.match(list.notes, /Storm on metrics are too many to list one by one/);
  assert.ok(!list.rows.includes(MARKUP) && list.rows.includes("&lt;img src=x&gt;"));

  // Two weeks are 14 days and a few shorter pieces, each with at most three queries.
  const count = listAlertQueries(sources.metrics).length;
  assert.ok(count <= 3 * 18, `${count} queries`);
  await loadPastAlerts(ben);
  assert.deepEqual([listAlertQueries(sources.metrics).length, mostRunning], [count, 1]);
});

test("no query is longer than the source's policy allows", async (context) => {
  const { ada, sources } = await startSite(context, { metrics: answerWithStorm }, "max_window_hours = 12");
  assert.equal((await loadPastAlerts(ada)).buttons.length, 1);
  const measure = ({ query, form }) => (form.has("step") ? form.get("end") - form.get("start") : readRange(query) || 0);
  assert.equal(Math.max(...listAlertQueries(sources.metrics).map(measure)), 12 * HOUR);
});

test("a failure, a partial response and an early end never read as no alerts", async (context) => {
  const isOld = ({ form }) => form.has("time") && form.get("time") < FIRED - 24 * HOUR;
  const { ada } = await startSite(context, {
    metrics: () => vector([]),
    broken: () => 500,
    partial: () => Response.json({ status: "success", isPartial: true, data: vector([]) }),
    shallow: (request) => (isOld(request) ? 500 : answerWithStorm(request)),
  });
  const { notes, buttons } = await loadPastAlerts(ada);
  assert.deepEqual(notes.match(/\w+(?= has no alerts)/g), ["metrics"]);
  assert.match(notes, /Could not read the alerts of broken: /);
  assert.match(notes, /Alerts of partial may be missing/);
  assert.match(notes, /Could not read all alerts of shallow: .*listed only for/);
  assert.equal(buttons.length, 1);
});

test("a paused source gets no query", async (context) => {
  const { ada, slug, sources } = await startSite(context, { metrics: answerWithStorm });
  await ada.send("set-source-mode", { slug, source: "metrics", mode: "paused", why: "Out of memory." });
  assert.match((await loadPastAlerts(ada)).notes, /metrics is stressed or paused/);
  assert.deepEqual(listAlertQueries(sources.metrics), []);
});

test("the form is served while the source does not answer", async (context) => {
  const gate = createGate();
  const { ada } = await startSite(context, { metrics: () => gate.promise });
  const page = await (await ada.get("/new")).text();
  gate.resolve(vector([]));
  assert.ok(page.includes("Create incident") && page.includes("Reading metrics…"));
});
