// Time and memory to parse a 32 MiB range response, beside `serde_json::Value`. Part of `cargo xtask bench`.

import { execFileSync } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

const ROUNDS = 9;
const BYTES = 32 * 2 ** 20;
const POINTS = 720;

/**
 * @param {number} index
 * @returns {string} a series; in turn a small gauge, a large counter and a rate with full precision
 */
function buildSeries(index) {
  const values = Array.from({ length: POINTS }, (_, step) => {
    const rate = 50 + 50 * Math.sin(index + step);
    return [1_790_000_000 + 15 * step, String([Math.round(rate), 1e9 + index * step, rate][index % 3])];
  });
  return JSON.stringify({ metric: { __name__: "requests", job: "api", instance: `host-${index}:9100` }, values });
}

/** @returns {string} */
function buildResponse() {
  const series = [];
  for (let size = 0; size < BYTES; size += series[series.length - 1].length) series.push(buildSeries(series.length));
  return `{"status":"success","data":{"resultType":"matrix","result":[${series}]}}`;
}

/**
 * @param {"inquest" | "value"} parser
 * @param {string} file
 * @returns {{ ms: number, mib: number }} medians, with a new process for each round
 */
function measureParser(parser, file) {
  const command = ["run", "--quiet", "--profile=release-lto", "--example", "parse_speed", parser, file];
  const rounds = Array.from({ length: ROUNDS }, () => execFileSync("cargo", command).toString().split(" ").map(Number));
  const [ms, kib] = [0, 1].map((column) => rounds.map((round) => round[column]).sort((a, b) => a - b)[ROUNDS >> 1]);
  return { ms, mib: kib / 1024 };
}

/**
 * @param {import("./goals.mjs").Report} report
 * @returns {Promise<void>}
 */
export async function measureParsing(report) {
  const folder = await mkdtemp(join(tmpdir(), "inquest-parsing-"));
  const file = join(folder, "response.json");
  try {
    await writeFile(file, buildResponse());
    const [ours, baseline] = [measureParser("inquest", file), measureParser("value", file)];
    report(`parse a 32 MiB range response (Value: ${baseline.ms.toFixed(0)} ms)`, ours.ms, "ms");
    report(`memory for that response (Value: ${baseline.mib.toFixed(0)} MiB)`, ours.mib, "MiB");
  } finally {
    await rm(folder, { recursive: true });
  }
}
