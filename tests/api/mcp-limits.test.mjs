// No reply, list of tools or schema of an MCP source takes much memory, or makes a large page.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { until } from "../browser/desk.mjs";
import { startRoom } from "../browser/stub.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { startMcpReplay } from "../support/mcp-replay.mjs";

const stream = "tools";
const MAX_PAGE_BYTES = 2_000_000;
/**
 * Four requests must fit in what a server with 1 GiB has left when it is idle, which gives each 200 MiB. Of those, 65 are for the
 * freed memory that the allocator normally keeps.
 */
const MAX_GROWTH_MIB = 135;
/**
 * By default the allocator keeps freed memory for a second, and takes huge pages when the kernel has some. The peak would then
 * depend on the machine's speed and load. With these settings, it follows the memory that the server has in use.
 */
const EXACT_ALLOCATOR = { MIMALLOC_PURGE_DELAY: "0", MIMALLOC_ALLOW_THP: "0" };

const listOf = (length, build) => Array.from({ length }, (_, index) => build(index));
const objectOf = (length, build) => Object.fromEntries(listOf(length, build));
const buildRecord = (fields) => ({ time: "2026-09-10T13:00:00Z", level: "error", message: "Failed", ...fields });
const replyWith = (value) => () => ({ content: [{ type: "text", text: typeof value === "string" ? value : JSON.stringify(value) }] });

/** Starts a server of its own, so that its peak memory is this test's. */
async function start(context, tool) {
  const replay = await startMcpReplay("opensearch-mcp", [{ name: "run", ...tool }]);
  context.after(() => replay.close());
  const server = await startRoom(`[[source]]\nname = "${stream}"\nkind = "mcp"\nurl = "${replay.url}"\ntools = ["run"]\n`, stream, EXACT_ALLOCATOR);
  context.after(() => server.stop());
  const readPeakMib = () => Number(readFileSync(`/proc/${server.pid}/status`, "utf8").match(/VmHWM:\s+(\d+)/)[1]) / 1024;
  await (await server.ada.get(`/i/${server.slug}`)).text();
  const idleMib = readPeakMib();
  return {
    server,
    rest: restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${server.slug}`),
    async assertSmall(...pages) {
      for (const page of pages) {
        const { byteLength } = await (await server.ada.get(`/i/${server.slug}/${page}`)).arrayBuffer();
        assert.ok(byteLength <= MAX_PAGE_BYTES, `${page} has ${byteLength} bytes`);
      }
      const growthMib = readPeakMib() - idleMib;
      context.diagnostic(`the server grew by ${Math.round(growthMib)} MiB`);
      assert.ok(growthMib <= MAX_GROWTH_MIB, `the server grew by ${growthMib} MiB`);
    },
  };
}

const csvNames = ["time", "level", "message", ...listOf(7, (index) => `n${index}`.padEnd(96, "n"))];
const replies = {
  "a long key over many numbers": () => ({ ["k".repeat(2500)]: listOf(100_000, (index) => index % 10) }),
  "log records with long keys over many members": () => listOf(100, () => buildRecord({ ["k".repeat(25_000)]: objectOf(100, (index) => [`m${index}`, 1]) })),
  "a CSV log with long names": () => `${csvNames}\n${"2026-09-10T13:00:00Z,error,Failed,a,b,c,d,e,f,g\n".repeat(60_000)}`,
  "log records with long fields": () => listOf(100, () => buildRecord({ body: "text ".repeat(8_000) })),
  "log records with many fields": () => listOf(200, () => buildRecord(objectOf(500, (index) => [`f${index}`, "x"]))),
  "a table with long cells": () => listOf(2, (index) => ({ id: index, body: "<&>".repeat(600_000) })),
};

for (const [name, build] of Object.entries(replies)) {
  test(`a reply that is ${name}`, async (context) => {
    const { rest, assertSmall } = await start(context, { reply: replyWith(build()) });
    const { id, outcome } = await rest.call("/queries", { stream, query: "run {}" });
    assert.equal(outcome, "value");
    await assertSmall(id, `s/${stream}`);
  });
}

test("a list of tools with too many values is refused with its limit", async (context) => {
  const inputSchema = { type: "object", examples: listOf(1_500_000, () => 0) };
  const { server, assertSmall } = await start(context, { inputSchema });
  const loadObstacle = async () => (await (await server.ada.get(`/rpc/tool-form?${new URLSearchParams({ slug: server.slug, stream, text: "run" })}`)).json()).obstacle;
  const obstacle = await until("the list of tools", async () => {
    const current = String(await loadObstacle());
    return !/not listed its tools yet|busy/.test(current) && current;
  });
  assert.match(obstacle, /list of tools is too large/);
  await assertSmall(`s/${stream}`);
});

test("a schema that would make a huge form is called as text", async (context) => {
  const properties = objectOf(150, (index) => [`p${index}`, { $ref: "#/$defs/Choice" }]);
  const inputSchema = { type: "object", properties, $defs: { Choice: { enum: listOf(2000, (index) => `v${index}`) } } };
  const { server, rest, assertSmall } = await start(context, { inputSchema, reply: replyWith("done") });
  await until("the list of tools", async () => /too many arguments or options|v1999/.test(await (await server.ada.get(`/i/${server.slug}/s/${stream}`)).text()));
  await assertSmall(`s/${stream}`);
  assert.equal((await rest.call("/queries", { stream, query: 'run {"p0": "v1"}' })).outcome, "value");
});

test("half an emoji is read as a replacement character", async (context) => {
  const { server, rest } = await start(context, { description: "Cut \ud83d", reply: replyWith("line one a\ud83db") });
  const result = await rest.call("/queries", { stream, query: "run {}" });
  assert.match(JSON.stringify(result), /line one a\ufffdb/);
  await until("the tool's description", async () => (await (await server.ada.get(`/i/${server.slug}/s/${stream}`)).text()).includes("Cut \ufffd"));
});
