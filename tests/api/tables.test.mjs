// A dashboard's export, from its upload to a calculation and a citation.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";
import { createToken, restClient } from "../support/agents.mjs";

let server, rest;

before(async () => {
  server = await startPrometheusRoom((_, response) => response.writeHead(404).end());
  rest = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${server.slug}`);
});
after(() => server?.stop());

/** @param {string} name A file among the sample inputs. */
const upload = async (name) => rest.call(`/streams/prometheus/files?name=${name}`, String(await sample(`inputs/${name}`)));

test("a table whose time column has an unusual name is a table, and is cited by line", async () => {
  const { id } = await upload("histogram.csv");
  assert.match(JSON.stringify(await rest.call(`/evidence/${id}`)), /2 entries \(CSV\)/);
  const { data } = await rest.call(`/evidence/${id}:3`);
  assert.match(JSON.stringify(data), /2026-12-14 10:00/);
});

test("a calculation says that it read Unix times as times", async () => {
  const { id } = await upload("panel-epoch.csv");
  const result = await rest.call("/calculations", { stream: "prometheus", sql: `SELECT max(time) FROM ${id.replace("-", "_")}` });
  assert.deepEqual(result.data.table.rows, [["2026-12-14T09:01:00Z"]]);
  assert.match(JSON.stringify(result), /holds Unix times/);
});
