// The list, search and overview with 2,000 incidents and a million events on PostgreSQL.
//
// Part of `cargo xtask bench`. To run it alone: INQUEST_BIN=target/release/inquest node tools/bench/history.mjs [INCIDENTS]

import process from "node:process";
import { setTimeout } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { desk, signIn, until } from "../../tests/browser/desk.mjs";
import { readPeakMemory } from "../../tests/support/load.mjs";
import { psql, startPostgres } from "../../tests/support/postgres.mjs";
import { PASSWORD } from "../../tests/support/released.mjs";
import { startServer } from "../../tests/browser/support.mjs";
import { GOALS, printFigure } from "./goals.mjs";
import { WORDS, nameHost, random, seedHistory } from "./history-data.mjs";

/** @typedef {import("./goals.mjs").Report} Report */
/** @typedef {ReturnType<typeof desk>} Client */
/** @typedef {Awaited<ReturnType<typeof startServer>>} Server */

const ROUNDS = 200;
const SETTINGS = { shared_buffers: "1GB", maintenance_work_mem: "512MB", max_wal_size: "4GB" };

/** @type {(client: Client, path: string, expected: string) => Promise<number>} Milliseconds to the last byte. */
async function timePage(client, path, expected) {
  const start = performance.now();
  const text = await (await client.get(path)).text();
  const elapsed = performance.now() - start;
  if (!text.includes(expected)) throw new Error(`${path} does not contain ${expected}`);
  return elapsed;
}

/** @type {(client: Client, incidents: number, report: Report) => Promise<void>} */
async function measurePages(client, incidents, report) {
  const drawWord = () => WORDS[random(WORDS.length)];
  const drawIncident = () => 1 + random(incidents);
  /** @type {[name: string, drawPath: () => string, expected: string, goal?: import("./goals.mjs").Goal][]} */
  const pages = [
    ["list", () => "/", "/i/incident-"],
    ["search for a word", () => `/search?q=${drawWord()}`, "/i/incident-"],
    ["search for two words", () => `/search?q=${drawWord()}+${drawWord()}`, "</html>"],
    ["search for one incident's host", () => `/search?q=${nameHost(drawIncident())}`, "/i/incident-"],
    ["search for an ID", () => `/search?q=F-${1 + random(30)}`, "/i/incident-"],
    ["overview of a random incident", () => `/i/incident-${drawIncident()}`, "H-1", GOALS.overviewMs],
  ];
  for (const [name, drawPath, expected, goal = GOALS.listAndSearchMs] of pages) {
    const times = [];
    for (let round = 0; round < Math.min(ROUNDS, incidents); round += 1) times.push(await timePage(client, drawPath(), expected));
    const p95 = times.toSorted((a, b) => a - b)[Math.floor(times.length * 0.95)];
    report(`${name}, p95`, p95, "ms", goal);
  }
}

/** @type {<T>(database: string, phase: string, report: Report, work: (server: Server) => Promise<T>) => Promise<T>} */
async function withServer(database, phase, report, work) {
  const server = await startServer(["serve", "--database", database]);
  try {
    const result = await work(server);
    const peak = await readPeakMemory(server);
    report(`peak memory ${phase}`, peak, "MiB");
    return result;
  } finally {
    await server.stop();
  }
}

/**
 * @param {Report} reportAll
 * @param {number} incidents
 * @returns {Promise<void>}
 */
export async function measureHistory(reportAll, incidents = 2000) {
  /** @type {Report} */
  const report = (what, ...figure) => reportAll(`${incidents} incidents on PostgreSQL: ${what}`, ...figure);
  const postgres = await startPostgres(SETTINGS);
  const database = postgres.createDatabase();
  console.time("seeding");
  await seedHistory(database, incidents, postgres.folder);
  console.timeEnd("seeding");

  const { cookie } = await withServer(database, "while building the summaries", report, async ({ address }) => {
    const ada = await signIn(address, "Ada", PASSWORD);
    const first = await timePage(ada, "/", "/i/incident-");
    report("first list after a migration or upgrade", first, "ms");
    const isSummarized = () => Number(psql(database, "select count(*) from summaries")) > incidents;
    await until("all summaries", () => setTimeout(1000).then(isSummarized), 600_000);
    return ada;
  });
  psql(database, "vacuum analyze");
  await withServer(database, "while serving", report, async ({ address }) => {
    const ada = desk(address, cookie);
    report("first list after a restart", await timePage(ada, "/", "/i/incident-"), "ms");
    await measurePages(ada, incidents, report);
  });
  report("database size", Number(psql(database, "select pg_database_size(current_database())")) / 2 ** 20, "MiB");
  await postgres.stop();
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await measureHistory(printFigure, Number(process.argv[2]) || undefined);
}
