// The server's processor time for a write to an incident with 5,000 queries, against one with 500.
//
// Part of `cargo xtask bench`. Alone: INQUEST_BIN=$PWD/target/release/inquest node tools/bench/writes.mjs [QUERIES]

import { readFileSync, readdirSync } from "node:fs";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { createToken, restClient } from "../../tests/support/agents.mjs";
import { runConcurrently } from "../../tests/support/load.mjs";
import { startPrometheusRoom } from "../../tests/browser/stub.mjs";
import { printFigure } from "./goals.mjs";

/** @typedef {Awaited<ReturnType<typeof startIncident>>} Incident */
/** @typedef {(incident: Incident) => Promise<unknown>} Write */

const BLOCKS = 11;
const WRITES_PER_BLOCK = 10;
const RESPONSE = '{"status":"success","data":{"resultType":"vector","result":[{"metric":{"job":"api"},"value":[1789045200,"7"]}]}}';

/** @type {Write} */
const runQuery = (incident) => incident.api.call("/queries", { stream: "prometheus", query: `up{instance="host-${(incident.queries += 1)}"}` });

/** @type {Record<string, Write>} */
const WRITES = {
  "a query over REST": runQuery,
  "a finding over REST": ({ api }) => api.call("/findings", { stream: "prometheus", text: "The instance is up.", evidence: ["E-1"] }),
  "a paragraph from a form": ({ server }) => server.ada.send("write-paragraph", { slug: server.slug, text: "The instance is up." }),
};

/** @type {import("node:http").RequestListener} */
function respond(_, response) {
  response.writeHead(200, { "content-type": "application/json" }).end(RESPONSE);
}

/** Starts a server with one empty incident. */
async function startIncident() {
  const server = await startPrometheusRoom(respond);
  const token = createToken(server.data, "Bench", { user: "Ada", budget: 100_000 });
  return { server, api: restClient(server.address, token, `/incidents/${server.slug}`), queries: 0 };
}

/**
 * @param {number | undefined} pid
 * @returns {Map<string, number>} the nanoseconds that each thread has run. The total of a process is too coarse.
 */
function readThreadTimes(pid) {
  const times = new Map();
  for (const thread of readdirSync(`/proc/${pid}/task`)) {
    try {
      times.set(thread, Number.parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, "utf8")));
    } catch {
      // An idle thread has just ended.
    }
  }
  return times;
}

/**
 * @param {Incident} incident
 * @param {Write} write
 * @returns {Promise<number>} the server's mean processor time per write, in milliseconds
 */
async function measureBlock(incident, write) {
  const before = readThreadTimes(incident.server.pid);
  for (let count = 0; count < WRITES_PER_BLOCK; count += 1) await write(incident);
  const nanos = [...readThreadTimes(incident.server.pid)].reduce((sum, [thread, time]) => sum + time - (before.get(thread) ?? 0), 0);
  return nanos / 1e6 / WRITES_PER_BLOCK;
}

/**
 * @param {import("./goals.mjs").Report} report
 * @param {number} [queries] in the larger incident
 * @returns {Promise<void>}
 */
export async function measureWrites(report, queries = 5000) {
  const incidents = [await startIncident(), await startIncident()];
  try {
    for (const [index, incident] of incidents.entries()) {
      await runConcurrently(4, async () => {
        while (incident.queries < queries / 10 ** index) await runQuery(incident);
      });
    }
    for (const [name, write] of Object.entries(WRITES)) {
      const blocks = incidents.map(() => new Float64Array(BLOCKS));
      for (let block = 0; block < BLOCKS; block += 1) {
        for (const [index, incident] of incidents.entries()) blocks[index][block] = await measureBlock(incident, write);
      }
      const [large, small] = blocks.map((times) => times.sort()[BLOCKS >> 1]);
      const what = `CPU for ${name} after ${queries} queries, against ${queries / 10} (${large.toFixed(2)} and ${small.toFixed(2)} ms)`;
      report(what, large / small, "times");
    }
  } finally {
    await Promise.all(incidents.map(({ server }) => server.stop()));
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await measureWrites(printFigure, ...process.argv.slice(2).map(Number));
}
