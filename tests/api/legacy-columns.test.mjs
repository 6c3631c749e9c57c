// Calculations accept the column names of release 0.4.0.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import { startRoom } from "../browser/stub.mjs";
import { createToken } from "../support/agents.mjs";
import { startMcpReplay } from "../support/mcp-replay.mjs";
import { openCase } from "./proof.mjs";

const stream = "tools";
const REPLIES = JSON.parse(readFileSync(new URL("legacy-columns.json", import.meta.url), "utf8"));
const NANOS = "1709287200000000000";

let nextText;
const source = await startMcpReplay("opensearch-mcp", [{ name: "run", reply: () => ({ content: [{ type: "text", text: nextText }] }) }]);
const server = await startRoom(`[[source]]\nname = "${stream}"\nkind = "mcp"\nurl = "${source.url}"\ntools = ["run"]\n`, stream);
after(async () => {
  await server.stop();
  source.close();
});
const { call, paste } = await openCase(server, createToken(server.data, "Script", { user: "Ada" }), stream);

const nameTable = (id) => id.replace("-", "_");
const calculate = (sql) => call("/calculations", { stream, sql });

/** Records a tool's reply, and returns the name of its table. */
async function receive(reply) {
  nextText = typeof reply === "string" ? reply : JSON.stringify(reply);
  return nameTable((await call("/queries", { stream, query: "run {}" })).id);
}

/** Returns the names of the columns, followed by the rows. */
async function select(sql) {
  const { columns, rows } = (await calculate(sql)).data.table;
  return [columns, ...rows];
}

test("Loki's labels, metadata and timestamps have their old names beside the new ones", async () => {
  const table = await receive(REPLIES.loki_lines);
  assert.deepEqual(await select(`SELECT "labels.app", app, t.[structuredMetadata.zone], count(DISTINCT timestamp) AS n FROM ${table} t GROUP BY 1`), [
    ["labels.app", "app", "structuredMetadata.zone", "n"],
    ["printer", "printer", "north", 3],
  ]);
});

test("an alias has the label's value, even if the line has a field of that name", async () => {
  const values = [[NANOS, JSON.stringify({ msg: "slow", app: "inner" })]];
  const table = await receive({ status: "success", data: { resultType: "streams", result: [{ stream: { app: "outer" }, values }, { stream: { job: "cron" }, values }] } });
  assert.deepEqual(await select(`SELECT ifnull("labels.app", 'none') AS label, app FROM ${table}`), [["label", "app"], ["outer", "outer"], ["none", "inner"]]);
});

test("aliases do not change SELECT *", async () => {
  const table = await receive(REPLIES.loki_lines);
  const other = await receive(REPLIES.loki_lines);
  for (const sql of [
    `SELECT * FROM ${table} WHERE "labels.app" = 'printer'`,
    `SELECT * FROM (SELECT * FROM ${table}) WHERE "labels.app" = 'printer'`,
    `SELECT * FROM (SELECT * FROM ${table} a JOIN ${table} b ON a."labels.app" = b."labels.app" AND a.line = b.line)`,
    `SELECT a.* FROM ${table} a JOIN ${other} USING ("labels.app", line)`,
    `SELECT * FROM ${table} WHERE "labels.app" = 'printer' UNION ALL SELECT * FROM ${other}`,
  ]) {
    assert.deepEqual(await select(sql), await select(sql.replaceAll("labels.", "")), sql);
  }
  const [names] = await select(`SELECT * FROM ${table}`);
  assert.doesNotMatch(names.join(), /labels|timestamp/);
  assert.deepEqual((await select(`SELECT *, "labels.app" FROM ${table}`))[0], [...names, "labels.app"]);
});

test("the labels of a series have their old names", async () => {
  const table = await receive(REPLIES.loki_metric);
  assert.deepEqual(await select(`SELECT * FROM ${table} WHERE "labels.app" = 'printer'`), await select(`SELECT * FROM ${table}`));
});

test("an uploaded aligned table keeps the columns that it had as text", async () => {
  const table = nameTable(await paste("DEPOT    STATE     LABELS\nnorth    blocked   tier=cold size=2\nsouth    open      tier=warm size=3\n"));
  assert.deepEqual(await select(`SELECT * FROM ${table} WHERE time IS NULL AND tier = 'warm'`), await select(`SELECT * FROM ${table} WHERE depot = 'south'`));
});

for (const { name, reply, sql, expected } of [
  { name: "Kubernetes objects", reply: REPLIES.events, sql: `SELECT "metadata.name" FROM REPLY WHERE reason = 'BackOff'`, expected: "printer-1.1" },
  { name: "a table with an unclear header", reply: "fruit,colour\nlime,green", sql: "SELECT colour FROM REPLY", expected: "green" },
  { name: "a list within an object", reply: { name: "web", conditions: [{ type: "Available", status: "False" }] }, sql: "SELECT type FROM REPLY", expected: "Available" },
]) {
  test(`old SQL on ${name} gets the old rows, with a warning`, async () => {
    const { data, warnings } = await calculate(sql.replace("REPLY", await receive(reply)));
    assert.deepEqual(data.table.rows, [[expected]]);
    assert.match(warnings.join(), /only release 0\.4\.0 had/);
  });
}

test("a name that no release had is still refused", async () => {
  const table = await receive(REPLIES.loki_lines);
  await assert.rejects(calculate(`SELECT "labels.app", "labels.zone" FROM ${table}`), /no such column: \W*labels\.zone/);
});
