// Each calculation has a process of its own, so it can fail only itself.

import assert from "node:assert/strict";
import { copyFile, readFile, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { createToken, restClient } from "../support/agents.mjs";
import { scratchFolder } from "../support/operator.mjs";
import { startPrometheusRoom } from "./stub.mjs";
import { launchBrowser } from "./support.mjs";
import { replaceQuery } from "./ui.mjs";

const stream = "prometheus";
const COUNTER = "WITH RECURSIVE c(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM c";
const ENDLESS = `${COUNTER}) SELECT count(*) FROM c`;
const levels = Array.from({ length: 20 }, (_, level) => `t${level + 1}(x) AS (SELECT x+x+x+x FROM t${level})`);
const EXPLODING_PLAN = `WITH t0(x) AS (SELECT 1 FROM (SELECT 1 UNION SELECT 2)), ${levels} SELECT x FROM t20`;
const SLOW_ROW = `WITH t(x,y) AS MATERIALIZED (SELECT printf('%.*c',250000,'a'),'%'||printf('%.*c',990,'a')||'b')
  SELECT ${Array(200).fill("x LIKE y")} FROM t`;

async function start(t) {
  const server = await startPrometheusRoom((_, response) => response.writeHead(404).end());
  t.after(server.stop);
  const token = createToken(server.data, "Script", { user: "Ada" });
  const agent = createToken(server.data, "Agent", { incident: server.slug, stream });
  const rest = restClient(server.address, token, `/incidents/${server.slug}`);
  const post = (sql, signal) =>
    fetch(`${server.address}/api/v1/incidents/${server.slug}/calculations`, {
      method: "POST",
      headers: { authorization: `Bearer ${token}`, "content-type": "application/json" },
      body: JSON.stringify({ stream, sql }),
      signal,
    });
  const callTool = (sql, signal) =>
    fetch(`${server.address}/mcp`, {
      method: "POST",
      headers: { authorization: `Bearer ${agent}`, "content-type": "application/json", accept: "application/json, text/event-stream" },
      body: JSON.stringify({ jsonrpc: "2.0", id: 1, method: "tools/call", params: { name: "calculate", arguments: { sql } } }),
      signal,
    });
  return { server, rest, post, callTool };
}

/** The parent and the CPU time of a process, unless it has ended. */
async function inspect(pid) {
  const fields = (await readFile(`/proc/${pid}/stat`, "utf8").catch(() => ") Z")).split(") ").at(-1).split(" ");
  return fields[0] === "Z" ? undefined : { pid: Number(pid), parent: Number(fields[1]), ticks: Number(fields[11]) };
}

/** Waits until a child of the server is busy with SQL. */
async function findWorker(server, request) {
  let isAnswered = false;
  request.catch(() => {}).finally(() => (isAnswered = true));
  while (!isAnswered) {
    const processes = await Promise.all((await readdir("/proc")).filter(Number).map(inspect));
    const worker = processes.find((process) => process?.parent === server && process.ticks > 5);
    if (worker) return worker.pid;
  }
  assert.fail("the calculation had no process");
}

/** Resolves when the process ends, which must not be at its time limit. */
async function expectEarlyEnd(pid) {
  for (let state; (state = await inspect(pid)); await setImmediate()) assert.ok(state.ticks < 300, "it keeps running");
}

test("calculations that exceed a limit fail alone", async (t) => {
  const { server, rest } = await start(t);
  const calculate = async (sql) => (await rest.send("/calculations", { stream, sql })).body;
  const readPeakKib = async () => Number((await readFile(`/proc/${server.pid}/status`, "utf8")).match(/VmHWM:\s*(\d+)/)[1]);
  const initialKib = await readPeakKib();
  const wideRow = `SELECT ${Array.from({ length: 700 }, (_, column) => `hex(zeroblob(${130_000 - column}))`)}`;
  let isRunning = true;
  const results = Promise.all([SLOW_ROW, EXPLODING_PLAN, wideRow, `${COUNTER} LIMIT 500000) SELECT count(*) FROM c`].map(calculate));
  results.finally(() => (isRunning = false));
  for (let note = 0; isRunning && note < 100; note += 1) await rest.call("/timeline", { text: `Note ${note}.`, at: "2026-09-10T13:00:00Z" });

  const [slow, exploding, wide, harmless] = await results;
  assert.match(slow.detail, /time limit of 5 seconds/);
  // On a busy machine, the time runs out first.
  for (const { detail } of [exploding, wide]) assert.match(detail, /exceeded the (memory|time) limit/);
  assert.deepEqual(harmless.data.table.rows, [[500_000]]);
  assert.ok((await readPeakKib()) - initialKib < 100 * 1024);
  // More than a calculation gets at first.
  const sorted = await calculate(`${COUNTER} LIMIT 600) SELECT count(DISTINCT printf('%.*c', 100000, 'a') || x) FROM c`);
  assert.deepEqual(sorted.data.table.rows, [[600]]);
});

test("a calculation's process ends with its client or the server, and its own end is an error", async (t) => {
  const { server, rest, post, callTool } = await start(t);
  const { id } = await rest.call(`/streams/${stream}/files?name=a.csv`, "a,b\n1,2\n");
  const browser = await launchBrowser();
  t.after(() => browser.close());
  const { page } = await server.open(browser, server.ada, `/i/${server.slug}/calculate?e=${id}`);
  await replaceQuery(page, ENDLESS);
  const answer = page.waitForEvent("requestfailed", (request) => request.url().endsWith("/rpc/calculate"));
  await page.getByRole("button", { name: "Run", exact: true }).click();
  const cancelled = await findWorker(server.pid, answer);
  await page.getByRole("button", { name: "Cancel" }).press("Enter");
  await Promise.all([answer, expectEarlyEnd(cancelled), page.locator("button:focus", { hasText: "Run" }).waitFor()]);
  await page.close();

  for (const send of [post, callTool]) {
    const client = new AbortController();
    const abandoned = await findWorker(server.pid, send(ENDLESS, client.signal));
    client.abort();
    await expectEarlyEnd(abandoned);
  }

  const killed = post(ENDLESS);
  process.kill(await findWorker(server.pid, killed), "SIGKILL");
  assert.match((await (await killed).json()).detail, /its process was killed by signal 9/);

  const orphan = await findWorker(server.pid, post(SLOW_ROW));
  process.kill(server.pid, "SIGKILL");
  await expectEarlyEnd(orphan);
});

test("calculations work after an upgrade has removed the program's file", async (t) => {
  const installed = process.env.INQUEST_BIN;
  t.after(() => (process.env.INQUEST_BIN = installed));
  process.env.INQUEST_BIN = join(await scratchFolder(t), "renamed");
  await copyFile(installed, process.env.INQUEST_BIN);
  const { rest } = await start(t);
  await rm(process.env.INQUEST_BIN);
  assert.deepEqual((await rest.call("/calculations", { stream, sql: "SELECT 6 * 7" })).data.table.rows, [[42]]);
});
