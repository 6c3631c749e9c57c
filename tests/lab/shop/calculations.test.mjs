// Calculations on a real search engine. Counts are checked against the recording's documents.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";
import { createToken, restClient } from "../../support/agents.mjs";
import { sample, startRoom } from "../../browser/stub.mjs";

const stream = "shop-logs";

test("a calculation on one page of a search offers to fetch all its lines", async (t) => {
  const server = await startRoom(await readFile(process.env.INQUEST_CONFIG, "utf8"), stream);
  t.after(server.stop);
  const { slug, ada } = server;
  const rest = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${slug}`);
  const count = (id) => rest.call("/calculations", { stream, sql: `SELECT count(*) FROM ${id.replace("-", "_")}` });

  const start = Date.parse(JSON.parse(await sample("shop/truth.json")).incidents[0].onset);
  const [from, to] = [start, start + 60_000].map((time) => new Date(time).toISOString());
  const documents = String(gunzipSync(await sample("shop/logs.ndjson.gz"))).trim().split("\n");
  const times = documents.map((line) => Date.parse(JSON.parse(line)["@timestamp"]));
  const expected = times.filter((time) => time >= start && time <= start + 60_000).length;

  const explored = await ada.send("explore", { slug, stream, task: '"lines"', from, to });
  const pages = [explored.evidence];
  for (const [language, query] of [["kql", "*"], ["lucene", "*"], ["dsl", '{"from": 30, "size": 5}']]) {
    pages.push((await rest.call("/queries", { stream, language, query, from, to })).id);
  }
  for (const id of pages) {
    await rest.call(`/evidence/${id}`); // waits for the result
    assert.match((await count(id)).hints.join(), /fetch_all_lines/);
    const whole = await count((await rest.call(`/evidence/${id}/all-lines`, {})).id);
    assert.deepEqual([whole.data.table.rows, whole.complete], [[[expected]], true]);
  }
  assert.match(await (await ada.get(`/i/${slug}/calculate?e=${pages[0]}`)).text(), /Fetch all lines/);
});
