// Two weeks of a queue that stalls nine times, for ten minutes each.

import assert from "node:assert/strict";
import { test } from "node:test";
import { connectHttp, createToken } from "../support/agents.mjs";
import { FAULT, answerAsQueue, buildGroup, describeSource, startAlertServer, startWatchedSource, toTime } from "../support/alerts.mjs";

const DAY = 86_400;
const STALL_SECS = 600;
/** They are at no round time, and at no multiple of a step from each other. */
const STALLS = Array.from({ length: 9 }, (_, index) => FAULT - (9 - index) * 100_003);
const WEEKS = { from: toTime(FAULT - 14 * DAY + 17), to: toTime(FAULT + 17) };
const WARNING = /The step of (\w+) can hide a spike/;

const findStall = (at) => STALLS.findIndex((start) => start <= at && at < start + STALL_SECS);

/** The source counts 1,000 series of `wide_queue`, and cannot count those of `odd_queue`. */
function answer(request) {
  const { query, form } = request;
  if (!query.includes("queue")) return answerAsQueue(request);
  if (query.startsWith("count(odd")) return 400;
  const [start, end, step] = ["start", "end", "step"].map((name) => Number(form.get(name)));
  const count = query.includes("wide") ? "1000" : "1";
  const measure = (at) => (findStall(at) < 0 ? "6" : "500");
  const times = Array.from({ length: (end - start) / step + 1 }, (_, index) => start + index * step);
  return { resultType: "matrix", result: [{ metric: {}, values: times.map((at) => [at, query.startsWith("count(") ? count : measure(at)]) }] };
}

test("long ranges", async (context) => {
  const source = await startWatchedSource(context, answer);
  const site = await startAlertServer(context, describeSource("metrics", "prometheus", source));
  const { ada, api } = site;
  const loadText = async (path) => (await ada.get(path)).text();
  const loadChart = async (slug, id) => JSON.parse(await loadText(`/i/${slug}/${id}/chart.json`));

  /** Runs a query as the page does, and returns what the source was asked for. */
  async function run(text, fields = {}, slug = site.slug) {
    const { id, what } = await ada.run(slug, { stream: "metrics", language: "promql", text, ...WEEKS, ...fields });
    const { form } = source.requests.findLast(({ query }) => query === text);
    return { id, start: Number(form.get("start")), step: Number(form.get("step")), warnedStep: JSON.stringify(what).match(WARNING)?.[1] };
  }

  await context.test("the thinned chart of a page shows every stall", async () => {
    const { id, step, warnedStep } = await run("queue");
    const chart = await loadChart(site.slug, id);
    const shown = chart.series[0].data.filter(([, value]) => value === 500).map(([at]) => findStall(at / 1000));
    assert.deepEqual([step, warnedStep, chart.thinned], [300, undefined, true]);
    assert.deepEqual([...new Set(shown)], [...STALLS.keys()]);
  });

  await context.test("results that start at different times join", async () => {
    const results = [await run("queue"), await run("other_queue", { from: toTime(FAULT - 7 * DAY + 101) })];
    const [one, other] = results.map(({ id }) => id.replace("-", "_"));
    const sql = `SELECT count(*) AS points FROM ${one} JOIN ${other} USING (time)`;
    const { data } = await api.call(`/incidents/${site.slug}/calculations`, { stream: "metrics", sql });
    assert.equal(Number(data.table.rows[0].at(-1)), (7 * DAY) / 300);
  });

  await context.test("a typed step is aligned only if the start is relative", async () => {
    assert.equal((await run("queue", { from: "now-2d", to: "now", step: "5m" })).start % 300, 0);
    assert.equal((await run("queue", { step: "5m" })).start % 300, 17);
  });

  await context.test("a short range keeps its step and start, and is not counted", async () => {
    const { start, step } = await run("short_queue", { from: toTime(FAULT - 10_783) });
    assert.deepEqual([start, step], [FAULT - 10_783, 60]);
    assert.equal(source.requests.filter(({ query }) => query.includes("short_queue")).length, 1);
  });

  await context.test("many series get a longer step, and the page says so", async () => {
    const { id, start, step } = await run("wide_queue");
    assert.deepEqual([step, start % step], [1800, 0]);
    assert.match(await loadText(`/i/${site.slug}/${id}`), /Warning: .{0,40}The step of 30m can hide/);
  });

  await context.test("a query that cannot be counted still runs", async () => {
    assert.equal((await run("odd_queue")).step, 300);
  });

  await context.test("only a query that skips samples is warned of", async () => {
    assert.equal((await run("max_over_time(queue[2h])", { step: "2h" })).warnedStep, undefined);
    assert.equal((await run("queue / avg_over_time(queue[1d])", { step: "2h" })).warnedStep, "2h");
  });

  await context.test("REST and MCP keep their default step, and warn of it", async (context) => {
    const query = { stream: "metrics", query: "queue", ...WEEKS };
    const mcp = await connectHttp(site.address, createToken(site.data, "Agent", { user: "Ada", agent: true }));
    context.after(() => mcp.client.close());
    const results = [await api.call(`/incidents/${site.slug}/queries`, query)];
    await ada.send("own-stream", { slug: site.slug, stream: "metrics", owner: "" });
    await mcp.call("join_incident", { incident: site.slug, stream: "metrics" });
    results.push(await mcp.call("run_query", { incident: site.slug, ...query }));
    assert.deepEqual(results.map(({ warnings }) => String(warnings).match(WARNING)?.[1]), ["2h", "2h"]);
  });

  await context.test("charts mark the episodes, and follow a new one", async () => {
    async function reportStall(started) {
      const group = buildGroup("Stall", { started });
      delete group.alerts[0].generatorURL;
      await site.notify(group);
      Object.assign(group.alerts[0], { status: "resolved", endsAt: toTime(started + STALL_SECS) });
      return site.notify(group);
    }
    const slug = await reportStall(STALLS[0]);
    await site.waitForEnd(slug);
    const { id } = await run("queue", {}, slug);
    const loadCards = () => loadText(`/rpc/chart-cards?slug=${slug}`);
    assert.match(await loadCards(), /Red strip: episode 1\b/);

    await reportStall(STALLS[1]);
    assert.match(await loadCards(), /Red strip: episodes 1 and 2\b/);
    const { series, caption } = await loadChart(slug, id);
    const shades = series[0].markArea.data.map((ends) => ends.map(({ xAxis }) => xAxis / 1000));
    assert.deepEqual(shades, STALLS.slice(0, 2).map((start) => [start, start + STALL_SECS]));
    assert.match(caption, /red strip: episodes 1 and 2\b/);
  });
});
