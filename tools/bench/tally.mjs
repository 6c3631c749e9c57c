// Comparing a stored result with the episodes, from the request to the recorded reply.
//
// Part of `cargo xtask bench`. Alone: INQUEST_BIN=$PWD/target/release/inquest node tools/bench/tally.mjs

import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { startPrometheusRoom } from "../../tests/browser/stub.mjs";
import { createToken, restClient } from "../../tests/support/agents.mjs";
import { openRecurring } from "../../tests/support/recurring.mjs";
import { GOALS, printFigure } from "./goals.mjs";

const SERIES = 200;
const EPISODES = 50;
const ROUNDS = 11;
const START = 1_700_000_400;
/** Two weeks, at the step that the comparison's own query has for this many series. */
const STEP_SECS = 600;
const POINTS = 2016;
const EPISODE_SECS = 3600;
const PERIOD_SECS = 6 * 3600;

/** @returns {string} a range response in which only the last series is raised in every episode */
function generateMatrix() {
  const result = Array.from({ length: SERIES }, (_, series) => ({
    metric: { pod: `web-${series}` },
    values: Array.from({ length: POINTS }, (_, point) => {
      const isRaised = series === SERIES - 1 && (point * STEP_SECS) % PERIOD_SECS < EPISODE_SECS;
      return [START + point * STEP_SECS, String((isRaised ? 9 : 2) + Math.sin(series + point / 7))];
    }),
  }));
  return JSON.stringify({ status: "success", data: { resultType: "matrix", result } });
}

/** @param {import("./goals.mjs").Report} report */
export async function measureTally(report) {
  const matrix = generateMatrix();
  const server = await startPrometheusRoom((/** @type {unknown} */ _, /** @type {import("node:http").ServerResponse} */ response) => {
    response.writeHead(200, { "content-type": "application/json" }).end(matrix);
  });
  try {
    const api = restClient(server.address, createToken(server.data, "Bench", { user: "Ada" }));
    const starts = Array.from({ length: EPISODES }, (_, index) => START + index * PERIOD_SECS);
    const slug = await openRecurring(api, "Stall", starts.map((start) => [start, start + EPISODE_SECS]));
    const { call } = restClient(server.address, createToken(server.data, "Agent", { incident: slug, stream: "prometheus" }), `/incidents/${slug}`);
    const { id } = await call("/queries", { query: "load", from: String(START), to: String(START + POINTS * STEP_SECS), step: `${STEP_SECS}s` });
    const times = [];
    for (let round = 0; round < ROUNDS; round += 1) {
      const begun = performance.now();
      const { data } = await call(`/evidence/${id}/episodes`, {});
      times.push(performance.now() - begun);
      assert.deepEqual(data.table.rows[0].slice(0, 2).map(String), [`web-${SERIES - 1}`, String(EPISODES)]);
    }
    const median = times.sort((one, other) => one - other)[ROUNDS >> 1];
    report(`comparing ${SERIES} series of ${POINTS} points with ${EPISODES} episodes, p50`, median, "ms", GOALS.episodeComparisonMs);
  } finally {
    await server.stop();
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await measureTally(printFigure);
}
