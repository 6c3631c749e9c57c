// What each feature costs through each interface, at its usual size and at ten times that size.
//
// Part of `cargo xtask bench`. Alone, where --scale multiplies both sizes and --calls lists every call:
// INQUEST_BIN=$PWD/target/release/inquest node tools/bench/proportion.mjs [--scale 0.5] [--calls] [FEATURE...]

import assert from "node:assert/strict";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { desk } from "../../tests/browser/desk.mjs";
import { startRoom, startSource } from "../../tests/browser/stub.mjs";
import { startServer } from "../../tests/browser/support.mjs";
import { connectHttp, createToken, restClient } from "../../tests/support/agents.mjs";
import { answerAsQueue, describeSource, toTime } from "../../tests/support/alerts.mjs";
import { waitForIdle } from "../../tests/support/idle.mjs";
import { openIncident } from "../../tests/support/operator.mjs";
import { GOALS, printFigure } from "./goals.mjs";
import { COMMON_CALLS, IDLE_LIMIT_MS, write } from "./proportion/calls.mjs";
import { FEATURES, ONSET } from "./proportion/features.mjs";
import { findSlowestPage, formatPair, formatTable, listCells, listGrowth } from "./proportion/table.mjs";
import { readPeakMib } from "./usage.mjs";

/** @typedef {import("./proportion/calls.mjs").Site} Site */
/** @typedef {import("./proportion/features.mjs").Feature} Feature */
/** @typedef {import("./proportion/table.mjs").Cost} Cost */

const GROWTH = 10;
/** The cost of one more item is the median of this many last ones. */
const TIMED_ADDITIONS = 7;
const ADDITION = "one more";

/** Starts a server whose source has one series, which wanders between 0 and 1,000. */
async function serveStub() {
  const source = await startSource((/** @type {import("node:http").IncomingMessage} */ request, /** @type {import("node:http").ServerResponse} */ response, /** @type {string} */ body) => {
    const [path, search] = String(request.url).split("?");
    const form = new URLSearchParams(body || search);
    /** @type {any} */
    const data = answerAsQueue({ path, form, query: form.get("query") ?? "" });
    for (const sample of data.result?.[0]?.values ?? []) sample[1] = String(Math.round(500 + 300 * Math.sin(sample[0] / 700) + 200 * Math.sin(sample[0] / 90)));
    response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify({ status: "success", data }));
  });
  const server = await startRoom(`[api]\nrequests_per_minute = 1000000\n${describeSource("metrics", "prometheus", source)}`, "metrics", undefined);
  return { server, stop: () => server.stop().finally(source.close) };
}

/** @type {(server: Site["server"], access: { cookie: string, token: string, agentToken: string, slug: string }) => Promise<Site & AsyncDisposable>} */
async function connect(server, { cookie, token, agentToken, slug }) {
  const api = restClient(server.address, token).call;
  const { client, call } = await connectHttp(server.address, agentToken);
  /** @type {Site & AsyncDisposable} */
  const site = {
    server,
    slug,
    person: desk(server.address, cookie),
    api,
    rest: (path, body) => api(`/incidents/${site.slug}${path}`, body),
    mcp: call,
    [Symbol.asyncDispose]: () => client.close(),
  };
  return site;
}

/** @type {(site: Site, feature: Feature, size: number) => Promise<Cost[]>} Generates the input, and times its last writes. */
async function fill(site, { prepare, add, writes }, size) {
  await prepare?.(site, size);
  /** @type {Cost[]} */
  const costs = [];
  if (add) {
    const times = [];
    for (let index = 0; index < size; index += 1) {
      const send = () => add(site, index, size);
      if (index < size - TIMED_ADDITIONS) await send();
      else times.push(await write("REST", ADDITION, send).measure(site));
    }
    costs.push({ through: "REST", name: ADDITION, ms: times.toSorted((a, b) => a - b)[times.length >> 1] });
  }
  for (const { through, name, measure } of writes?.(size) ?? []) costs.push({ through, name, ms: await measure(site) });
  await waitForIdle(site.server, IDLE_LIMIT_MS);
  return costs;
}

/**
 * The reads go to a restarted server, so the writes have warmed no cache and count toward no peak of memory.
 * @type {(feature: Feature, size: number) => Promise<import("./proportion/table.mjs").Run>}
 */
async function measureSize(feature, size) {
  await using cleanup = new AsyncDisposableStack();
  const { server: room, stop } = await (feature.serve ?? serveStub)(size);
  cleanup.defer(stop);
  const slug = await openIncident(room.ada, feature.name, { onset: toTime(ONSET), "sources[0]": "metrics", streams: "", solo: "on" });
  const token = createToken(room.data, "Script", { user: "Ada", budget: 100_000 });
  const access = { cookie: room.ada.cookie, token, agentToken: createToken(room.data, "Agent", { user: "Ada", agent: true }), slug };
  const writer = cleanup.use(await connect({ ...room, pid: Number(room.pid) }, access));
  const costs = await fill(writer, feature, size);
  await room.terminate();

  const server = await startServer(["serve", "--config", join(room.data, "inquest.toml")], { data: room.data });
  cleanup.defer(server.stop);
  const reader = cleanup.use(await connect({ ...server, pid: Number(server.pid) }, { ...access, slug: writer.slug }));
  for (const { through, name, measure } of [...COMMON_CALLS, ...(feature.reads ?? [])]) {
    costs.push({ through, name, ms: await measure(reader) });
    // Each command is a new process, so a repeat would cost the same.
    if (through !== "Command line") costs.push({ through, name: `${name}, again`, ms: await measure(reader) });
  }
  return { size, costs, peakMib: await readPeakMib(server.pid) };
}

/**
 * @param {import("./goals.mjs").Report} report
 * @param {{ keys?: string[], scale?: number, listsCalls?: boolean }} options
 * @returns {Promise<void>}
 */
export async function measureProportion(report, { keys = Object.keys(FEATURES), scale = 1, listsCalls = false } = {}) {
  const rows = [];
  for (const key of keys) {
    const feature = FEATURES[key] ?? assert.fail(`there is no feature "${key}"; choose from ${Object.keys(FEATURES).join(", ")}`);
    const size = Math.ceil(feature.usual * scale);
    const row = { name: feature.name, usual: await measureSize(feature, size), large: await measureSize(feature, GROWTH * size) };
    rows.push(row);
    const subject = `${feature.name}, ${formatPair(size, GROWTH * size)}`;
    for (const { through, name, usualMs, largeMs, ratio } of listsCalls ? listGrowth(row) : listCells(row)) {
      report(`${subject}: ${through}, ${name}, ${formatPair(usualMs, largeMs)} ms of CPU`, ratio, "times", GOALS.tenfoldCostRatio);
    }
    const slowest = findSlowestPage(row);
    report(`${subject}: the slowest page, ${slowest.name}`, slowest.ms, "ms of CPU", GOALS.tenfoldPageCpuMs);
    report(`${subject}: peak memory`, row.large.peakMib, "MiB");
    const addition = listGrowth(row).find(({ name }) => name === ADDITION);
    if (addition) report(`${subject}: ${ADDITION}`, addition.ratio, "times", key === "notifications" ? GOALS.lateNotificationRatio : undefined);
  }
  console.log(`\n${formatTable(rows)}\n`);
}

if (import.meta.main) {
  const { values, positionals } = parseArgs({ options: { scale: { type: "string", default: "1" }, calls: { type: "boolean" } }, allowPositionals: true });
  await measureProportion(printFigure, { keys: positionals.length > 0 ? positionals : undefined, scale: Number(values.scale), listsCalls: values.calls });
}
