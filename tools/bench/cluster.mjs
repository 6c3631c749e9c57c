// Two servers on PostgreSQL: write latency beside a bare commit, and delivery to many readers.
//
// Part of `cargo xtask bench`. Alone: INQUEST_BIN=$PWD/target/release/inquest node tools/bench/cluster.mjs [READERS] [WRITES]
// With 0 readers, it measures only the write latency.

import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { EventEmitter, once } from "node:events";
import { request } from "node:http";
import process from "node:process";
import { text } from "node:stream/consumers";
import { setTimeout } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { loadState, startCluster } from "../../tests/support/cluster.mjs";
import { readPeakMemory } from "../../tests/support/load.mjs";
import { openIncident } from "../../tests/support/operator.mjs";
import { findProgram, psql } from "../../tests/support/postgres.mjs";
import { GOALS, printFigure } from "./goals.mjs";

/** @typedef {Awaited<ReturnType<typeof startCluster>>} Cluster */

const PAUSE_MS = 100;
const BLOCKS = 11;
const WRITES_PER_BLOCK = 50;

/** @type {(values: number[], share: number) => number} */
export const quantile = (values, share) => values.toSorted((a, b) => a - b)[Math.ceil(values.length * share) - 1];

/**
 * Uses node:http, because `fetch` takes longer than a commit.
 * @param {Cluster} cluster
 * @param {string} slug
 * @returns {Promise<number>} the milliseconds until the first server acknowledged a paragraph
 */
async function write({ servers, ada }, slug) {
  const headers = { cookie: ada.cookie, accept: "application/json", "content-type": "application/x-www-form-urlencoded", "sec-fetch-site": "same-origin" };
  const form = new URLSearchParams({ slug, command_id: randomUUID(), text: "Broker 24 is slow." });
  const start = performance.now();
  const [response] = await once(request(`${servers[0].address}/rpc/write-paragraph`, { method: "POST", headers }).end(String(form)), "response");
  const body = await text(response);
  if (response.statusCode !== 200) throw new Error(body);
  return performance.now() - start;
}

/**
 * @param {string} database
 * @param {number} count
 * @returns {number} the mean milliseconds of a transaction that inserts one row
 */
function measureBareCommit(database, count) {
  const input = "insert into bare (body) values (repeat('x', 300));";
  const flags = ["--no-vacuum", "--protocol=prepared", `--transactions=${count}`, "--file=-", database];
  return Number(execFileSync(findProgram("pgbench"), flags, { input, encoding: "utf8" }).match(/latency average = ([\d.]+)/)?.[1]);
}

/**
 * Alternates blocks of writes and of bare commits, so that a change in the disk's speed affects both.
 * @param {Cluster} cluster
 * @param {string} slug
 * @returns {Promise<number[]>} the median of the blocks' mean milliseconds, for a write and for a bare commit
 */
async function compareWithBareCommit(cluster, slug) {
  psql(cluster.database, "create table bare (id bigserial primary key, body text)");
  const [writes, commits] = [new Array(BLOCKS).fill(0), new Array(BLOCKS).fill(0)];
  for (let block = 0; block < BLOCKS; block += 1) {
    for (let count = 0; count < WRITES_PER_BLOCK; count += 1) writes[block] += (await write(cluster, slug)) / WRITES_PER_BLOCK;
    commits[block] = measureBareCommit(cluster.database, WRITES_PER_BLOCK);
  }
  return [quantile(writes, 0.5), quantile(commits, 0.5)];
}

/**
 * Gives each reader an account and a session, without the cost of hashing passwords.
 * @param {string} database
 * @param {number} count
 * @returns {string[]} their cookies
 */
function createReaders(database, count) {
  const secrets = psql(database, `
    create temporary table readers as
      select 'reader-' || n as id, sha256(n::text::bytea) as secret from generate_series(1, ${count}) as n;
    insert into people (actor_id, name, name_key, password_hash, admin, agent, created_at_us)
      select id, id, id, '!', false, false, 0 from readers;
    insert into sessions (token_sha256, actor_id, created_at_us, expires_at_us, last_seen_at_us)
      select sha256(secret), id, created_at_us, expires_at_us, last_seen_at_us from readers, sessions;
    analyze people, sessions;
    select encode(secret, 'hex') from readers`);
  return secrets.split("\n").map((secret) => `inquest=${secret}`);
}

/**
 * @param {string} url a live stream, which ends with its server
 * @param {string} cookie
 * @param {(entry: string) => void} onEntry
 * @returns {Promise<void>}
 */
export async function follow(url, cookie, onEntry) {
  const [response] = await once(request(url, { headers: { cookie }, agent: false }).on("error", () => {}).end(), "response");
  if (response.statusCode !== 200) throw new Error(await text(response));
  let rest = "";
  response.setEncoding("utf8").on("data", (/** @type {string} */ chunk) => {
    const events = (rest + chunk).split("\n\n");
    rest = events.pop() ?? "";
    events.filter((event) => event.startsWith("event: entry")).forEach(onEntry);
  });
}

/**
 * @param {Cluster} cluster
 * @param {string} slug
 * @param {number} readers
 * @param {number} writes
 * @returns {Promise<number[]>} the milliseconds from sending each write to its arrival at each reader
 */
async function measureDelivery(cluster, slug, readers, writes) {
  const { seq } = await loadState(cluster.ada, slug);
  const progress = new EventEmitter();
  /** @type {number[]} */
  const delays = [];
  let sent = 0;
  for (const [index, cookie] of createReaders(cluster.database, readers).entries()) {
    await follow(`${cluster.servers[index % 2].address}/i/${slug}/live?after=${seq}`, cookie, () => {
      if (delays.push(performance.now() - sent) % readers === 0) progress.emit("delivered");
    });
  }
  for (let round = 0; round < writes; round += 1) {
    await setTimeout(PAUSE_MS);
    sent = performance.now();
    await Promise.all([once(progress, "delivered", { signal: AbortSignal.timeout(30_000) }), write(cluster, slug)]);
  }
  return delays;
}

/**
 * @param {import("./goals.mjs").Report} report
 * @param {number} [readers]
 * @param {number} [writes]
 * @returns {Promise<void>}
 */
export async function measureCluster(report, readers = 1000, writes = 300) {
  const cluster = await startCluster("", { fsync: "on" });
  try {
    const slug = await openIncident(cluster.ada, "Benchmark");
    const [mean, bare] = await compareWithBareCommit(cluster, slug);
    report(`a write over HTTP on Postgres (${mean.toFixed(2)} ms) beside a bare commit (${bare.toFixed(2)} ms), mean`, mean / bare, "times");
    if (readers === 0) return;
    const p99 = quantile(await measureDelivery(cluster, slug, readers, writes), 0.99);
    report(`a write reaches ${readers} readers on two servers, p99`, p99, "ms", GOALS.deliveryMs);
    const peak = await readPeakMemory({ pid: cluster.servers[0].process?.pid });
    report(`peak memory of a server with ${readers / 2} readers`, peak, "MiB");
  } finally {
    await cluster.stop();
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await measureCluster(printFigure, ...process.argv.slice(2).map(Number));
}
