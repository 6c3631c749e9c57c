// What checking its numbers adds to recording a finding that cites 1 MB of evidence.
//
// Part of `cargo xtask bench`. Alone: INQUEST_BIN=$PWD/target/release/inquest node tools/bench/numbers.mjs [ROUNDS]

import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import { createToken, restClient } from "../../tests/support/agents.mjs";
import { sample, startPrometheusRoom } from "../../tests/browser/stub.mjs";
import { GOALS, printFigure } from "./goals.mjs";

const EVIDENCE_BYTES = 1e6;
const START = 1_700_000_000;
/** Some of these numbers are in no evidence, which is the slowest case. */
const TEXT = "Latency rose from 9.9 ms at 22:14 to 2.05 s at 22:20 (206x), and 111 of 480 requests (23.1%) took 2,223 ms, with 73,519,001 rows.";

/** @returns {string} a range response with 240 distinct samples in each series */
function generateMatrix() {
  const result = [];
  for (let bytes = 0; bytes < EVIDENCE_BYTES; bytes += JSON.stringify(result.at(-1)).length) {
    const values = Array.from({ length: 240 }, (_, step) => [START + 15 * step, String(2 + 2 * Math.sin(240 * result.length + step))]);
    result.push({ metric: { instance: `web-${result.length}` }, values });
  }
  return JSON.stringify({ status: "success", data: { resultType: "matrix", result } });
}

/**
 * @param {import("./goals.mjs").Report} report
 * @param {number} rounds
 */
export async function measureNumbers(report, rounds = 21) {
  const matrix = generateMatrix();
  const log = gunzipSync(await sample("kafka/logs/broker-1-server.log.gz")).subarray(0, EVIDENCE_BYTES).toString();
  assert.ok(log.length >= 0.99 * EVIDENCE_BYTES);
  const server = await startPrometheusRoom((/** @type {unknown} */ _, /** @type {import("node:http").ServerResponse} */ response) => {
    response.writeHead(200, { "content-type": "application/json" }).end(matrix);
  });
  try {
    const token = createToken(server.data, "Bench", { incident: server.slug, stream: "prometheus", budget: 100_000 });
    const { call } = restClient(server.address, token, `/incidents/${server.slug}`);
    const kinds = {
      samples: () => call("/queries", { query: "latency_seconds", from: String(START), to: String(START + 3600), step: "15s" }),
      "a log file": () => call("/evidence", { title: "Log", file_name: "server.log", text: log }),
    };
    for (const [kind, addEvidence] of Object.entries(kinds)) {
      /** @type {number[][]} */
      const [first, later] = [[], []];
      for (let round = 0; round < rounds; round += 1) {
        const evidence = [(await addEvidence()).id];
        /** @param {string} text */
        const record = async (text) => {
          const begun = performance.now();
          const { numbers } = await call("/findings", { text, evidence });
          assert.equal(numbers.length > 0, text === TEXT);
          return performance.now() - begun;
        };
        const unchecked = await record("Latency rose.");
        first.push((await record(TEXT)) - unchecked);
        later.push((await record(TEXT)) - unchecked);
      }
      for (const [which, added] of Object.entries({ first, later })) {
        const median = added.sort((a, b) => a - b)[rounds >> 1];
        const isFirstOnLog = which === "first" && kind === "a log file";
        report(`checking numbers adds, ${which} finding on 1 MB of ${kind}, p50`, median, "ms", isFirstOnLog ? GOALS.numberCheckMs : undefined);
      }
    }
  } finally {
    await server.stop();
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await measureNumbers(printFigure, Number(process.argv[2] ?? 21));
}
