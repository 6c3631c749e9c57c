// Throughput of the file readers beside a plain line scan, and the server's memory for the largest file.
//
// Part of `cargo xtask bench`. To run it alone: INQUEST_BIN=target/release/inquest node tools/bench/readers.mjs [MIB]

import { Buffer } from "node:buffer";
import { execFileSync } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import { download, readPeakMemory, startIdleServer, upload } from "../../tests/support/load.mjs";
import { GOALS, printFigure } from "./goals.mjs";

const ROUNDS = 3;
const SAMPLES = {
  "thread-dump": "kafka-recording/dumps/convoy-2-broker24.txt.gz",
  "broker-log": "kafka/logs/broker-1-server.log.gz",
  "gc-log": "kafka/logs/broker-3-gc-start2.log.gz",
  "request-log": "kafka/logs/request-log.txt",
};

/**
 * @param {string} name a sample
 * @param {number} bytes
 * @returns {Promise<Buffer>} as many whole copies as fit
 */
export async function repeatSample(name, bytes) {
  const stored = await readFile(new URL(`../../tests/samples/${name}`, import.meta.url));
  const sample = name.endsWith(".gz") ? gunzipSync(stored) : stored;
  return Buffer.alloc(bytes - (bytes % sample.length), sample);
}

/**
 * @param {string[]} command
 * @param {number} bytes the size of its input
 * @returns {number} the median throughput of the whole process in MB/s
 */
export function measureThroughput([program, ...args], bytes) {
  const rates = Array.from({ length: ROUNDS }, () => {
    const start = performance.now();
    execFileSync(program, args, { stdio: "ignore" });
    return bytes / 1000 / (performance.now() - start);
  });
  return rates.sort((a, b) => a - b)[Math.floor(ROUNDS / 2)];
}

/**
 * @param {Buffer} content
 * @returns {Promise<number>} the peak memory in MiB of a new server that stores, analyzes and searches it
 */
async function measureMemory(content) {
  const server = await startIdleServer();
  try {
    const query = `slug=${server.slug}&evidence=${await upload(server, "large", content)}`;
    await download(server, `/rpc/file-report?${query}`);
    await download(server, `/rpc/file-text?${query}&filter[search]=lock`);
    return await readPeakMemory(server);
  } finally {
    await server.stop();
  }
}

/**
 * @param {import("./goals.mjs").Report} report
 * @param {number} [mib] the size of each file
 * @returns {Promise<void>}
 */
export async function measureReaders(report, mib = 256) {
  const folder = await mkdtemp(join(tmpdir(), "inquest-readers-"));
  const file = join(folder, "input");
  try {
    for (const [kind, sample] of Object.entries(SAMPLES)) {
      const content = await repeatSample(sample, mib * 2 ** 20);
      await writeFile(file, content);
      const scan = measureThroughput(["wc", "-l", file], content.length);
      const rate = measureThroughput([process.env.INQUEST_BIN ?? "inquest", "read", kind, file], content.length);
      report(`read a ${mib} MiB ${kind} (wc -l: ${scan.toFixed(0)} MB/s)`, rate, "MB/s", GOALS.readingMbPerSecond);
      const peak = await measureMemory(content);
      report(`peak memory for a ${mib} MiB ${kind}`, peak, "MiB");
    }
  } finally {
    await rm(folder, { recursive: true });
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await measureReaders(printFigure, Number(process.argv[2] ?? 256));
}
