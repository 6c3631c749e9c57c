// A chart's title is the author's, the catalog's or its card's. Only the internal version has queries.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { createToken } from "../support/agents.mjs";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { openCase } from "./proof.mjs";

const stream = "prometheus";
const [FROM, TO] = ["2026-09-10T13:00:00Z", "2026-09-10T13:30:00Z"];
const RATIO = "sum(rate(failures[1m])) / sum(rate(calls[1m]))";

const values = Array.from({ length: 31 }, (_, minute) => [Date.parse(FROM) / 1000 + 60 * minute, minute < 20 ? "0.1" : "0.6"]);
const body = JSON.stringify({ status: "success", data: { resultType: "matrix", result: [{ metric: {}, values }] } });
const server = await startPrometheusRoom((_, response) => response.setHeader("content-type", "application/json").end(body));
after(() => server.stop());
const token = createToken(server.data, "Script", { user: "Ada" });

/** Opens an incident whose key chart is the result of `query`. */
async function pinChart(query) {
  const { slug, call } = await openCase(server, token, stream);
  const { id } = await call("/queries", { stream, query, from: FROM, to: TO, step: "60s" });
  const send = (endpoint, fields) => server.ada.send(endpoint, { slug, ...fields });
  await send("pin-chart", { evidence: id, pinned: "true" });
  const { title } = await call(`/items/${id}`);
  return { id, title, send, read: async (ending) => (await server.ada.get(`/i/${slug}/post-mortem${ending}`)).text() };
}

test("a ratio is titled like its card, but only in a report that lists its evidence", async () => {
  const { title, send, read } = await pinChart(RATIO);
  assert.ok((await read(".html")).includes(`<span><b>${title}</b>`), title);
  assert.ok((await read(".html")).includes(`<td><b>${title}</b>`), "the appendix has the same title");
  await send("publish", { profile: "management" });
  for (const ending of [".html?appendices=", ".html?profile=management", ".md?profile=management", ".tar?profile=management", ".html?version=1", ".tar?version=1"]) {
    const text = await read(ending);
    assert.match(text, /The measured metric/, ending);
    assert.doesNotMatch(text, /failures/, ending);
  }
});

test("the preview for management asks for a title until it has one", async () => {
  const { id, send, read } = await pinChart(RATIO);
  assert.match(await read("?for=management"), /Give it a title/);
  await send("set-title", { id, title: "Share of failed calls" });
  const page = await read("?for=management");
  assert.match(page, /<b>Share of failed calls<\/b>/);
  assert.doesNotMatch(page, /Give it a title/);
});

test("management gets the catalog's title for a listed gauge", async () => {
  const { read } = await pinChart("redis_connected_clients");
  assert.match(await read(".html?profile=management"), /<b>Connected clients \(Redis metric\)<\/b>/);
});

test("beneath a typed title, the axis says what is measured", async () => {
  const { id, send, read } = await pinChart("redis_connected_clients");
  assert.doesNotMatch(await read(".html"), />↑ /);
  await send("set-title", { id, title: "RedisIsLonely" });
  for (const profile of ["internal", "management"]) assert.match(await read(`.html?profile=${profile}`), />↑ Connected clients/);
});

test("a secret in a title is masked in the text and in the chart's file", async () => {
  for (const metric of ["probes", "probe_duration_seconds"]) {
    const { read } = await pinChart(`${metric}{target="https://app:hunter2hunter2@db"}`);
    // The appendix has the query as it was typed, and the preview warns of that.
    const archive = (await read(".tar")).replace(/^\| \[1\] \|.*/m, "");
    assert.match(archive, /app:\[masked\]@db/);
    assert.doesNotMatch(archive, /hunter2/);
  }
});
