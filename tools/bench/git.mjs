// What a git query adds to the same git command, on a generated repository of 100,000 commits.
//
// Part of `cargo xtask bench`. Alone: INQUEST_BIN=$PWD/target/release/inquest node tools/bench/git.mjs

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { createToken, restClient } from "../../tests/support/agents.mjs";
import { startRoom } from "../../tests/browser/stub.mjs";
import { printFigure } from "./goals.mjs";

const COMMITS = 100_000;
const RUNS = 21;
/** Each query, and git's arguments for the same output. */
const QUERIES = [
  ["log v99..v100 -n 50", "log --name-only -n 50 v99..v100"],
  ["show v50", "show v50"],
  ["diff v99..v100 -- src/7", "diff v99..v100 -- src/7"],
  ["show v50:src/7/7.txt", "show v50:src/7/7.txt"],
  ["grep 49999 v50", "grep -n 49999 v50"],
  ["blame v100 src/7/7.txt", "blame v100 src/7/7.txt"],
];

/**
 * Each commit rewrites one of 1,000 files, and every thousandth has a tag. The branch `large` adds 50 MB.
 * @returns {string} input for `git fast-import`
 */
function generateHistory() {
  /** @type {(branch: string, index: number, path: string, text: string) => string} */
  const commit = (branch, index, path, text) =>
    `commit refs/heads/${branch}\ncommitter Bench <bench@example.org> ${1_700_000_000 + index * 60} +0000\ndata 6\nChange\n` +
    `${branch === "main" ? "" : "from refs/heads/main\n"}M 644 inline ${path}\ndata ${text.length}\n${text}\n`;
  const commands = [];
  for (let index = 1; index <= COMMITS; index++) {
    commands.push(commit("main", index, `src/${index % 25}/${index % 1000}.txt`, `${"unchanged\n".repeat(20)}${index}\n`));
    if (index % 1000 === 0) commands.push(`reset refs/tags/v${index / 1000}\nfrom refs/heads/main\n`);
  }
  const lines = Array.from({ length: 500_000 }, (_, index) => `${String(index).padEnd(99, " text")}\n`);
  return commands.join("") + commit("large", COMMITS + 1, "large.txt", lines.join(""));
}

/**
 * @param {() => unknown} run
 * @param {number} runs
 * @returns {Promise<number>} the median in milliseconds
 */
async function time(run, runs) {
  const times = [];
  while (times.length < runs) {
    const start = performance.now();
    await run();
    times.push(performance.now() - start);
  }
  return times.sort((a, b) => a - b)[runs >> 1] ?? NaN;
}

/**
 * @param {import("./goals.mjs").Report} report
 * @returns {Promise<void>}
 */
export async function measureGit(report) {
  const folder = await mkdtemp(join(tmpdir(), "inquest-git-"));
  /** @type {(command: string, input?: string) => unknown} */
  const git = (command, input) => execFileSync("git", ["-C", folder, ...command.split(" ")], { input });
  git("init --quiet --bare --initial-branch=main");
  git("fast-import --quiet", generateHistory());
  const server = await startRoom(`[[source]]\nname = "code"\nkind = "git"\nurl = "${folder}"\npolicy.timeout_secs = 50\n`, "code");
  try {
    const rest = restClient(server.address, createToken(server.data, "Bench", { user: "Ada" }), `/incidents/${server.slug}`);
    /** @type {(query: string) => Promise<{ outcome: string, error?: { cause: string } }>} */
    const run = (query) => rest.call("/queries", { stream: "code", query });
    assert.equal((await run("show v1")).outcome, "value");
    for (const [query = "", command = ""] of QUERIES) {
      const direct = await time(() => git(command), RUNS);
      const added = (await time(async () => assert.equal((await run(query)).outcome, "value"), RUNS)) - direct;
      report(`added to git ${query} (git: ${direct.toFixed(0)} ms)`, added, "ms");
    }
    const cut = await time(async () => assert.match((await run("show large")).error?.cause ?? "", /larger than/), 5);
    report("a 50 MB diff is cut off", cut, "ms");
  } finally {
    await server.stop();
    await rm(folder, { recursive: true });
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await measureGit(printFigure);
}
