// Inquest investigates the drill through a relay, which puts each of its requests to a real Prometheus and to the simulator.
// So the comparison covers whatever today's Inquest sends.

import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "../../browser/desk.mjs";
import { METRICS, describeMetrics, openFromAlert } from "../../browser/recordings.mjs";
import { startSource } from "../../browser/stub.mjs";
import { buildGroup, toTime } from "../../support/alerts.mjs";
import { ACTED_AT, NOW, PAGED_AT, ask, askBoth, findDifference, hasResults } from "../../support/twins.mjs";

/** A Prometheus that was only loaded with samples has no rules or metadata, and the simulator names itself. */
const INCOMPARABLE_PATHS = ["/api/v1/rules", "/api/v1/metadata", "/api/v1/status/buildinfo"];
const WINDOW = { from: toTime(PAGED_AT - 360), to: toTime(PAGED_AT + 120) };
const HEALTHY = { healthy_from: toTime(PAGED_AT - 1200), healthy_to: toTime(PAGED_AT - 780) };

async function compare(path, form, answers) {
  const { real, simulated } = answers;
  if (INCOMPARABLE_PATHS.includes(path)) return simulated.error;
  // Prometheus lists the labels of every block that the window touches, and the simulator only those of samples in it.
  if (path.startsWith("/api/v1/label") && form.has("start") && real.data && simulated.data) {
    return findDifference({ real: { ...real, data: real.data.filter((name) => simulated.data.includes(name)) }, simulated });
  }
  const query = form.get("query") ?? "";
  // Over several steps, Prometheus chooses at random among equal values. In a single step, it does not.
  if (form.has("step") && /topk|bottomk/.test(query)) {
    const [start, end] = ["start", "end"].map((name) => Number(form.get(name)));
    const steps = await Promise.all([start, (start + end) / 2, end].map((time) => askBoth(path, { query, start: time, end: time, step: 1 })));
    return steps.map((step) => findDifference(step, query)).find(Boolean);
  }
  return findDifference(answers, query);
}

/** Passes on the simulator's answers, and lists each exchange as `{ path, form, difference, hasResults }`. */
async function startRelay(context) {
  const exchanges = [];
  const source = await startSource(async ({ url, method }, response, body) => {
    const [path, search] = url.split("?");
    const form = new URLSearchParams(body || search);
    // The real server has another clock.
    if (path === "/api/v1/query" && !form.has("time")) form.set("time", NOW);
    const answers = await askBoth(path, form, method);
    const difference = await compare(path, form, answers);
    exchanges.push({ path, form, difference, hasResults: hasResults(answers.simulated) });
    response.writeHead(answers.simulated.code, { "content-type": "application/json" }).end(answers.simulated.text);
  });
  context.after(() => source.close());
  return { url: source.address, exchanges };
}

async function buildNotification() {
  const { data } = await ask(process.env.LAB_SIMULATOR, "/api/v1/rules", {}, "GET");
  const [{ name, query, labels }] = data.groups[0].rules;
  return buildGroup(name, { expression: query, labels, started: PAGED_AT });
}

test("both servers answer alike whatever Inquest asks in a drill", async (context) => {
  const relay = await startRelay(context);
  const server = await openFromAlert({ blind_cutoff: toTime(NOW), webhook: await buildNotification() }, describeMetrics(relay));
  context.after(() => server.stop());
  const { ada, slug } = server;
  const send = (form, fields) => ada.send(form, { slug, stream: METRICS, ...fields });
  async function load(path) {
    const response = await ada.get(path);
    assert.ok(response.ok, path);
    return response.json();
  }
  const isIdle = async () => Object.values((await load(`/i/${slug}/state`)).state.evidence).every(({ what }) => !what.run || what.run.progress.answered);

  /** Checks the requests since the previous step. */
  const step = (name, act) =>
    context.test(name, async (context) => {
      await act();
      await until("all answers", isIdle, 120_000);
      const exchanges = relay.exchanges.splice(0);
      const differences = exchanges.filter(({ difference }) => difference).map(({ path, form, difference }) => `${path} ${JSON.stringify([...form])}\n  ${difference}`);
      assert.ok(differences.length === 0, differences.join("\n"));
      const answered = exchanges.filter((exchange) => exchange.hasResults).length;
      context.diagnostic(`${exchanges.length} requests, ${answered} with results`);
      assert.ok(answered > 0);
    });

  await step("the health check, and the first look with the alert's history, the scan and the playbooks", () => {});

  await step("the verdicts on the actions", async () => {
    // While the clock stands, the server takes only one reading, which must be about the last action.
    for (const at of ACTED_AT.toReversed()) await server.rest.call("/actions", { text: "An action", done_at: toTime(at) });
    for (const number of [1, 2, 3]) await until(`the verdict on A-${number}`, async () => (await server.rest.call(`/items/A-${number}`)).effect.verdict);
  });

  await step("the Kafka pages and the wall, as they follow the present", async () => {
    await send("show-kafka-views", { show: "true" });
    for (const analysis of ["leadership", "consumer_groups"]) {
      await until(`a reading of ${analysis}`, async () => (await load(`/rpc/kafka-reading?slug=${slug}&analysis=${analysis}`))?.reading);
    }
    await load(`/rpc/room?slug=${slug}`);
  });

  await step("the queries of the Kafka pages", async () => {
    for (const topics of ["*", "core.events", "group:replicator-1"]) await send("take-leadership", { topics, with_placement: "true", ...WINDOW });
    await send("take-queue-map", { ...WINDOW, ...HEALTHY });
    await send("query-consumer-groups", WINDOW);
  });

  await step("the playbooks' checks", async () => {
    await send("run-checks", WINDOW);
    await until("the end of the checks", async () => {
      const { playbooks } = (await load(`/rpc/playbooks?slug=${slug}`)).view;
      return playbooks.every(({ checks }) => checks.every(({ status }) => status !== "running"));
    });
  });

  await step("completion and the list of alerts", async () => {
    for (const route of ["metric-names", "metadata", "label-names?metric=up", "label-values?label=pod&metric=up"]) await load(`/i/${slug}/s/${METRICS}/help/${route}`);
    await load("/rpc/past-alerts");
  });
});
