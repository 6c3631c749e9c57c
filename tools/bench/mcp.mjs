// Queries through MCP, compared with prometheus-mcp-server over the same transport and with direct requests.
//
// Part of `cargo xtask bench`. Alone: INQUEST_BIN=$PWD/target/release/inquest node tools/bench/mcp.mjs [ROUNDS]

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { fileURLToPath } from "node:url";
import { connectBridge, connectHttp, connectStdio, createToken } from "../../tests/support/agents.mjs";
import { until } from "../../tests/browser/desk.mjs";
import { serveSamples } from "../../tests/browser/prometheus.mjs";
import { installPythonProgram } from "../../tests/browser/python.mjs";
import { startRoom } from "../../tests/browser/stub.mjs";
import { findFreePort } from "../../tests/support/ports.mjs";
import { GOALS, printFigure } from "./goals.mjs";

/** @typedef {import("./goals.mjs").Report} Reporter */
/** @typedef {() => Promise<unknown>} Call */

const METRIC = "kafka_topic_partition_leader";
const START = 1_700_000_000;
const [start, end] = [String(START), String(START + 3600)];
/** `share` is the part of the rounds that a query gets. */
const QUERIES = [
  {
    name: "instant query",
    goal: GOALS.instantQueryRatio,
    share: 1,
    inquest: { query: `count(${METRIC})`, to: end },
    tool: "execute_query",
    endpoint: "query",
    parameters: new URLSearchParams({ query: `count(${METRIC})`, time: end }),
  },
  {
    name: "300-series range query",
    goal: GOALS.rangeQueryRatio,
    share: 0.1,
    inquest: { query: METRIC, from: start, to: end, step: "60s" },
    tool: "execute_range_query",
    endpoint: "query_range",
    parameters: new URLSearchParams({ query: METRIC, start, end, step: "60s" }),
  },
];

/** @returns {string} the leaders of 300 partitions over an hour, as OpenMetrics */
function generateSamples() {
  let text = "";
  for (let index = 0; index < 300; index += 1) {
    const series = `${METRIC}{topic="orders-${index % 10}",partition="${Math.floor(index / 10)}"}`;
    for (let minute = 0; minute <= 60; minute += 1) text += `${series} ${index % (minute < 30 ? 8 : 7)} ${START + 60 * minute}\n`;
  }
  return `${text}# EOF\n`;
}

/**
 * Interleaves the calls, so that noise affects all alike. A tenth as many rounds warm them up.
 * @param {Call[]} calls
 * @param {number} rounds
 * @returns {Promise<{ millis: number, bytes: number }[]>} the median duration and the response size of each call
 */
async function measure(calls, rounds) {
  const results = calls.map((call) => ({ call, durations: new Float64Array(rounds), bytes: 0 }));
  for (let round = -Math.ceil(rounds / 10); round < rounds; round += 1) {
    for (const result of results) {
      const begun = performance.now();
      const response = await result.call();
      if (round >= 0) result.durations[round] = performance.now() - begun;
      const text = JSON.stringify(response);
      assert.match(text, /resultType\\?":\s?\\?"(vector|matrix)|"outcome":"value"/);
      result.bytes = Buffer.byteLength(text);
    }
  }
  return results.map(({ durations, bytes }) => ({ millis: durations.sort()[rounds >> 1], bytes }));
}

/**
 * @param {Reporter} note
 * @param {number} rounds
 */
export async function measureMcp(note, rounds = 300) {
  const program = await installPythonProgram("prometheus-mcp-server", "1.6.2");
  /** @type {Call[]} */
  const cleanups = [];
  try {
    const prometheus = await serveSamples(generateSamples());
    cleanups.unshift(prometheus.stop);
    const server = await startRoom(`[[source]]\nname = "prometheus"\nkind = "prometheus"\nurl = "${prometheus.url}"\n`, "prometheus");
    cleanups.unshift(server.stop);
    const token = createToken(server.data, "Bench", { incident: server.slug, stream: "prometheus", budget: 100_000 });
    const settings = { PROMETHEUS_URL: prometheus.url, FASTMCP_CHECK_FOR_UPDATES: "off" };
    const port = String(await findFreePort());
    const listening = { PROMETHEUS_MCP_SERVER_TRANSPORT: "http", PROMETHEUS_MCP_BIND_HOST: "127.0.0.1", PROMETHEUS_MCP_BIND_PORT: port };
    const relay = spawn(program, { env: { ...process.env, ...settings, ...listening }, stdio: "ignore" });
    cleanups.unshift(async () => relay.kill());
    const relayed = await until("prometheus-mcp-server", () => connectHttp(`http://127.0.0.1:${port}`, "unused").catch(() => null));
    const own = [await connectHttp(server.address, token), await connectBridge(server.address, token)];
    const others = [relayed, await connectStdio(program, [], settings)];
    cleanups.unshift(...[...own, ...others].map(({ client }) => () => client.close()));

    for (const { name, goal, share, inquest, tool, endpoint, parameters } of QUERIES) {
      const calls = [
        async () => (await fetch(`${prometheus.url}/api/v1/${endpoint}?${parameters}`)).text(),
        ...others.map(({ client }) => () => client.callTool({ name: tool, arguments: Object.fromEntries(parameters) })),
        ...own.map(({ client }) => () => client.callTool({ name: "run_query", arguments: inquest })),
      ];
      const [direct, rival, rivalStdio, http, stdio] = await measure(calls, Math.ceil(rounds * share));
      for (const [transport, pair] of Object.entries({ HTTP: [http, rival], stdio: [stdio, rivalStdio] })) {
        const [ours, theirs] = pair.map(({ millis }) => millis - direct.millis);
        const times = `${ours.toFixed(2)} against ${theirs.toFixed(2)} ms, direct ${direct.millis.toFixed(2)} ms`;
        note(`MCP over ${transport} adds, ${name}, p50, against prometheus-mcp-server (${times})`, ours / theirs, "times", goal);
      }
      const ratio = rival.bytes / http.bytes;
      if (endpoint === "query_range") note(`MCP response, ${name} (${http.bytes} bytes against ${rival.bytes})`, ratio, "times smaller");
    }
  } finally {
    for (const cleanup of cleanups) await cleanup();
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await measureMcp(printFigure, ...process.argv.slice(2).map(Number));
}
