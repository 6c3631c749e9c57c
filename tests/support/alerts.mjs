// A server that runs first looks, with a chat and sources whose requests a test can see, hold and fail.

import assert from "node:assert/strict";
import { createToken, restClient } from "./agents.mjs";
import { signIn, until } from "../browser/desk.mjs";
import { inquest } from "./operator.mjs";
import { startRoom, startSource } from "../browser/stub.mjs";

/** When the faults of the stubs begin, in seconds. */
export const FAULT = Date.parse("2024-03-01T09:55:00Z") / 1000;

export const toTime = (secs) => new Date(secs * 1000).toISOString();
/** Whether a run on a Prometheus is a scan, as opposed to a query of the alert. */
export const isScan = ({ query }) => !query.ask.language.startsWith("promql");
export const hang = () => new Promise(() => {});

/** A `promise` that is pending until `resolve()` is called. */
export function createGate() {
  const gate = {};
  gate.promise = new Promise((resolve) => Object.assign(gate, { resolve }));
  return gate;
}

/** Alertmanager's notification of one alert. */
export function buildGroup(name, { expression = "depth > 100", labels = {}, started = FAULT + 300, base = "http://prometheus.example" } = {}) {
  const generatorURL = `${base}/graph?g0.expr=${encodeURIComponent(expression)}&g0.tab=1`;
  return { groupKey: name, alerts: [{ status: "firing", labels: { alertname: name, ...labels }, startsAt: toTime(started), generatorURL }] };
}

/** A Prometheus whose `depth` jumps at `FAULT`, and in which a scan finds nothing. */
export function answerAsQueue({ path, query, form }, labels = { queue: "mail" }) {
  if (path === "/api/v1/rules") return { groups: [] };
  if (path === "/api/v1/metadata") return {};
  if (!query) return [];
  if (!query.includes("depth")) return { resultType: "vector", result: [] };
  const [start, end, step] = ["start", "end", "step"].map((name) => Number(form.get(name)));
  if (!step) return { resultType: "vector", result: [{ metric: labels, value: [Number(form.get("time")), "500"] }] };
  const times = Array.from({ length: (end - start) / step + 1 }, (_, index) => start + index * step);
  return { resultType: "matrix", result: [{ metric: labels, values: times.map((time) => [time, time > FAULT ? "500" : "3"]) }] };
}

/** The other headers of a fetched response describe its compressed body. */
const keepRetryHeader = ({ headers }) => Object.fromEntries([...headers].filter(([name]) => name === "retry-after"));

/** A source that lists its `requests`. Its `answer`, which a test may replace, returns Prometheus's `data`, a status or a `Response`. */
export async function startWatchedSource(context, answer) {
  const source = { answer, requests: [] };
  const server = await startSource(async (request, response, body) => {
    const [path, search = ""] = request.url.split("?");
    const form = new URLSearchParams(body || search);
    const seen = { path, form, query: form.get("query") ?? "" };
    source.requests.push(seen);
    const result = await source.answer(seen);
    const headers = { "content-type": "application/json" };
    if (typeof result === "number") response.writeHead(result, { "retry-after": "60" }).end();
    else if (result instanceof Response) response.writeHead(result.status, { ...keepRetryHeader(result), ...headers }).end(await result.text());
    else response.writeHead(200, headers).end(JSON.stringify({ status: "success", data: result }));
  });
  context.after(() => server.close());
  return Object.assign(source, server);
}

export const describeSource = (name, kind, { address }, policy = "") => `[[source]]\nname = "${name}"\nkind = "${kind}"\nurl = "${address}"\npolicy = { ${policy} }\n`;

/** A chat that keeps its `messages`, and the configuration that posts to it and enables first looks. */
export async function startChat(context) {
  const messages = [];
  const server = await startSource((_, response, body) => {
    messages.push(JSON.parse(body).text);
    response.end("ok");
  });
  context.after(() => server.close());
  const listReports = () => messages.filter((text) => text.includes(">: first look"));
  return {
    config: `[api]\nrequests_per_minute = 1000000\n[alerts]\nfirst_pass = true\n[webhook]\nurl = "${server.address}/hook"\n`,
    messages,
    listReports,
    waitForReport: (slug) => until(`the message about ${slug}`, () => listReports().find((text) => text.includes(`/i/${slug}|`)), 90_000),
  };
}

/** A server with `sources` (TOML), of which one is called "metrics". `ada` sends the alerts. */
export async function startAlertServer(context, sources, env) {
  const chat = await startChat(context);
  const server = await startRoom(`${chat.config}${sources}`, "metrics", env);
  let isRestarted = false;
  context.after(() => {
    // Otherwise it would wait for the requests that a test holds.
    if (!isRestarted) process.kill(server.pid, "SIGKILL");
    return server.stop();
  });
  const api = restClient(server.address, createToken(server.data, "Alerts", { user: "Ada" }));
  const site = {
    ...server,
    chat,
    api,
    notify: async (group) => (await api.call("/webhooks/alertmanager", group)).incident,
    loadState: async (slug) => (await (await site.ada.get(`/i/${slug}/state`)).json()).state,
    loadAlert: async (slug) => (await site.ada.get(`/rpc/overview-alert?slug=${slug}`)).json(),
    /** The recorded history of the alert, if it has one. */
    async loadLookback(slug) {
      return (await site.loadState(slug)).alerts?.lookback?.value;
    },
    waitForEnd: (slug, limitMs) => until(`the end of the pass of ${slug}`, () => site.loadAlert(slug).then((alert) => !alert.is_running && alert), limitMs),
    /** The queries on record, with their `id`. */
    async listRuns(slug) {
      const records = Object.values((await site.loadState(slug)).evidence).filter(({ what }) => what.run);
      return records.map(({ id, what }) => ({ id, ...what.run }));
    },
    async restart(signal, whileStopped = () => {}) {
      isRestarted = true;
      await server.terminate(signal);
      whileStopped();
      site.ada = await server.startAgain();
    },
    signInAsAdministrator() {
      assert.equal(inquest(["user", "add", "Root", "--admin", "--data", server.data], server.password).status, 0);
      return signIn(server.address, "Root", server.password);
    },
  };
  return site;
}
