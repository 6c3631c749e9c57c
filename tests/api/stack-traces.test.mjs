// Root causes in patterns and in the post-mortem. The expected values follow from the programs behind samples/stack-traces.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { sample, startRoom, startSource } from "../browser/stub.mjs";
import { openCase } from "./proof.mjs";

const CAUSES = {
  "java-chain": ["java.lang.NumberFormatException", "com.shop.Cart.parse"],
  "java-suppressed": ["java.lang.ArrayIndexOutOfBoundsException", "com.shop.Cart.close"],
  "spring-pool": ["java.sql.SQLTransientConnectionException", "com.larkpost.rating.Tariffs.baseCents"],
  "dotnet-aggregate": ["System.Net.Sockets.SocketException", "Shop.Prices.Load"],
  "node-chain": ["TypeError", "connect"],
  "python-chain": ["json.decoder.JSONDecodeError", "parse"],
  "go-repanic": ["panic", "main.(*Cart).Total"],
};
const LONG_MESSAGE = `The request failed ${"once more and ".repeat(20)}for good`;
const stream = "logs";
const load = async (name) => String(await sample(`stack-traces/${name}`));
/** As a logger prints it. With this prefix, an exception is an entry of its own. */
const loadLogged = async (name) => (await load(name)).replace(/^Exception in thread "\w+" /, "");
const toRecord = (trace, second = 0) => ({ "@timestamp": `2026-09-10T13:00:0${second}Z`, level: "ERROR", level_value: 40000, message: LONG_MESSAGE, stack_trace: trace });

let source, server, token, rest;
let hits = [];
before(async () => {
  source = await startSource((_, response) => {
    const found = hits.map((_source, position) => ({ _index: "logs", _id: String(position), _source }));
    response.writeHead(200, { "content-type": "application/json" });
    response.end(JSON.stringify({ timed_out: false, _shards: { total: 1, successful: 1, failed: 0 }, hits: { total: { value: found.length, relation: "eq" }, hits: found } }));
  });
  server = await startRoom(`[[source]]\nname = "logs"\nkind = "search"\nurl = "${source.address}"\n`, stream);
  token = createToken(server.data, "Script", { user: "Ada" });
  rest = restClient(server.address, token, `/incidents/${server.slug}`);
});
after(async () => {
  await server?.stop();
  source?.close();
});

const upload = async (content) => (await rest.call(`/streams/${stream}/files?name=app.log`, content)).id;

async function listCauses(content) {
  const { patterns } = (await rest.call("/logs", { file: await upload(content), show: "patterns" })).data;
  return patterns.filter(({ level }) => level === "error").map(({ exception, frame }) => [exception, frame]);
}

/** What the post-mortem shows of a cited line of a file. */
async function quoteFile(content, line) {
  const incident = await openCase(server, token, stream);
  const id = await incident.upload(content);
  return incident.prove(`It failed (${id}:${line}).`, id);
}

async function quoteHit(documents, line) {
  hits = documents;
  const incident = await openCase(server, token, stream);
  const { id } = await incident.call("/queries", { stream, language: "lucene", index: "logs", query: `failed${documents.length}`, from: "2026-09-10 13:00", to: "2026-09-10 13:01" });
  return incident.prove(`It failed (${id}:${line}).`, id);
}

for (const [name, cause] of Object.entries(CAUSES)) {
  test(`a pattern names the root cause of ${name}`, async () => {
    assert.deepEqual(await listCauses(`${JSON.stringify(toRecord(await load(`${name}.txt`)))}\n`), [cause]);
  });
}

for (const name of ["java-chain", "dotnet-aggregate", "python-chain"]) {
  test(`so does a text log with ${name}`, async () => {
    const log = `2026-09-10 13:00:01 ERROR request failed\n${await loadLogged(`${name}.txt`)}2026-09-10 13:00:02 INFO request served\n`;
    assert.deepEqual(await listCauses(log), [CAUSES[name]]);
  });
}

test("a trace without a frame of the application names none", async () => {
  const trace = "java.io.IOException: reset\n\tat io.netty.channel.Channel.read(Channel.java:1)";
  assert.deepEqual(await listCauses(`${JSON.stringify(toRecord(trace))}\n`), [["java.io.IOException", undefined]]);
});

for (const [name, exceptions] of [
  ["serilog-json.log", ["System.NullReferenceException", "System.TimeoutException"]],
  ["data-prepper.log", ["java.lang.NullPointerException", "java.net.ConnectException"]],
]) {
  test(`two exceptions under one message are two patterns in ${name}`, async () => {
    assert.deepEqual((await listCauses(await load(name))).map(([exception]) => exception).sort(), exceptions);
  });
}

test("a cited hit keeps its root cause, however long its message is", async () => {
  const excerpt = await quoteHit([toRecord(await load("spring-pool.txt"))], 1);
  assert.match(excerpt, /\nSQLTransientConnectionException: HikariPool-1.*\n +at Tariffs\.baseCents\(Tariffs\.java:25\)/);
});

test("a cited hit omits the number of its level", async () => {
  const excerpt = await quoteHit([{ ...toRecord(), message: "disk full" }, toRecord(undefined, 1)], 1);
  assert.match(excerpt, /ERROR disk full\n/);
});

test("a cited hit has the root cause of the documents that follow it", async () => {
  const lines = ["ERROR checkout failed", ...(await load("python-chain.txt")).split("\n").filter(Boolean)];
  const documents = lines.map((log, position) => ({ "@timestamp": new Date(Date.UTC(2026, 8, 10, 13, 0, 0, position)).toISOString(), log })).reverse();
  assert.match(await quoteHit(documents, documents.length), /checkout failed\nJSONDecodeError: .*\n +at parse\(cart\.py:3\)/);
});

test("a cited record of a file keeps its root cause", async () => {
  const log = `${JSON.stringify(toRecord(await load("node-chain.txt"), 2))}\n`;
  assert.match(await quoteFile(log, 1), /\nTypeError: Invalid URL\n +at connect\(cart\.js:2\)/);
});

test("a cited line of a text log has the root cause from below a page of frames", async () => {
  const frames = "\tat org.apache.catalina.Valve.invoke(Valve.java:1)\n".repeat(300);
  const trace = (await loadLogged("java-chain.txt")).replace("Caused by", `${frames}Caused by`);
  const log = `2026-09-10 13:00:01 ERROR request failed\n${trace}2026-09-10 13:00:02 ERROR other\na.OtherException\n\tat a.B.c(B.java:1)\n`;
  assert.match(await quoteFile(log, 1), /request failed\nNumberFormatException: .*\n +at Cart\.parse\(Cart\.java:5\)/);
});
