// The rate of pattern mining, compared with drain3 on the same lines.
//
// Part of `cargo xtask bench`. Alone: INQUEST_BIN=$PWD/target/release/inquest node tools/bench/patterns.mjs

import { execFileSync } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { installPythonPackages } from "../../tests/browser/python.mjs";
import { GOALS, printFigure } from "./goals.mjs";
import { measureThroughput, repeatSample } from "./readers.mjs";

const FILE_BYTES = 64 * 2 ** 20;
const SAMPLES = ["kafka/logs/broker-1-server.log.gz", "kafka/logs/broker-3-gc-start2.log.gz", "shop/raw/checkout-1.log.gz"];
/** Prints lines per second. It stops after five seconds, and does not time its start. */
const DRAIN = `
import sys, time
from drain3 import TemplateMiner
from drain3.template_miner_config import TemplateMinerConfig
miner, start = TemplateMiner(config=TemplateMinerConfig()), time.perf_counter()
for count, line in enumerate(open(sys.argv[1], encoding="utf-8"), 1):
    miner.add_log_message(line)
    if count % 100 == 0 and time.perf_counter() - start > 5:
        break
print(count / (time.perf_counter() - start))
`;

/**
 * @param {import("./goals.mjs").Report} report
 * @returns {Promise<void>}
 */
export async function measurePatterns(report) {
  const python = join(await installPythonPackages({ drain3: "0.9.11" }), "python");
  const folder = await mkdtemp(join(tmpdir(), "inquest-patterns-"));
  const file = join(folder, "input");
  try {
    for (const sample of SAMPLES) {
      const content = await repeatSample(sample, FILE_BYTES);
      await writeFile(file, content);
      const lines = content.toString("latin1").split("\n").length - 1;
      const rate = 1e6 * measureThroughput([process.env.INQUEST_BIN ?? "inquest", "read", "log", file, "--pattern-ids"], lines);
      const rival = Number(execFileSync(python, ["-c", DRAIN, file], { encoding: "utf8" }));
      report(`patterns of ${sample} (${rate.toFixed(0)} lines/s, drain3 ${rival.toFixed(0)})`, rate / rival, "times faster", GOALS.patternSpeedup);
    }
  } finally {
    await rm(folder, { recursive: true });
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await measurePatterns(printFigure);
}
