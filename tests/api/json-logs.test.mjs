// A JSON log from upload to timeline, and gzipped input on the command line.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import process from "node:process";
import { test } from "node:test";
import { URL, URLSearchParams } from "node:url";
import { gzipSync } from "node:zlib";
import { startIdleServer } from "../support/load.mjs";

test("a JSON log is analyzed, filtered by level and imported", async (context) => {
  const server = await startIdleServer();
  context.after(() => server.stop());
  const getJson = async (path) => (await server.ada.get(path)).json();
  const query = (name, params) =>
    getJson(`/rpc/${name}?${new URLSearchParams({ slug: server.slug, evidence: "E-1", ...params })}`);

  const response = await fetch(`${server.address}/i/${server.slug}/s/prometheus/upload?name=log&timeline=moments`, {
    method: "PUT",
    headers: { cookie: server.ada.cookie, "sec-fetch-site": "same-origin" },
    body: gzipSync(readFileSync(new URL("../samples/inputs/json-log-epoch.log", import.meta.url))),
  });
  assert.match(await response.text(), /Added 4 entries, 8 Apr 09:10 to 09:13 UTC/);

  assert.match(JSON.stringify(await query("file-report")), /2 errors and 1 warning/);
  assert.equal((await query("file-text", { "filter[level]": "error" })).matches, 2);
  const { state } = await getJson(`/i/${server.slug}/state`);
  assert.deepEqual(
    Object.values(state.moments).map((moment) => moment.text),
    ["INFO Booking accepted", "WARN Payment is slow", "ERROR Payment timed out", "ERROR Booking abandoned"],
  );
});

test("inquest read prometheus unpacks a gzipped response", () => {
  const body = { status: "success", data: { resultType: "vector", result: [{ metric: {}, value: [1775639400, "3"] }] } };
  const input = gzipSync(JSON.stringify(body));
  const run = spawnSync(process.env.INQUEST_BIN, ["read", "prometheus"], { input, encoding: "utf8" });
  const { outcome, headline } = JSON.parse(run.stdout);
  assert.deepEqual([run.status, outcome, headline.text], [0, "value", "3"]);
});
