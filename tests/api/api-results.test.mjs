// What results say to a script, an agent or a person, apart from their data.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { createToken, restClient } from "../support/agents.mjs";
import { until } from "../browser/desk.mjs";
import { startRoom, startSource } from "../browser/stub.mjs";

const BUNDLE = fileURLToPath(new URL("../samples/shop/repo.bundle", import.meta.url));
const window = { from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" };
let server, source, script;

/** A sample of 250 lines. All but one are from web-2 in the incident, and from web-1 in the baseline. */
function sampleLines(body) {
  const [usual, rare] = body.includes("2026-09-10T13:10:00") ? ["web-2", "web-1"] : ["web-1", "web-2"];
  const hits = [rare, ...Array(249).fill(usual)].map((pod, index) => ({ _index: "logs", _id: `${index}`, _source: { message: "Started", pod } }));
  return { inquest_others: { slices: { buckets: [{ doc_count: hits.length, lines: { hits: { hits } } }] } } };
}

before(async () => {
  source = await startSource((_, response, body) => {
    const line = { _index: "logs", _id: "1", _source: { "@timestamp": window.from, message: "Started", pod: "web-1" } };
    const hits = { total: { value: 212, relation: "eq" }, hits: String(body).includes('"size":0') ? [] : [line] };
    const aggregations = body.includes("inquest_others") ? sampleLines(body) : undefined;
    response.writeHead(200, { "content-type": "application/json" });
    response.end(JSON.stringify({ took: 1, timed_out: false, _shards: { total: 1, successful: 1, failed: 0 }, hits, aggregations }));
  });
  const logs = `[[source]]\nname = "logs"\nkind = "search"\nurl = "${source.address}"\nindex = "logs"\n`;
  server = await startRoom(`${logs}[[source]]\nname = "code"\nkind = "git"\nurl = "${BUNDLE}"\n`, "logs");
  script = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${server.slug}`);
});
after(async () => {
  source?.close();
  await server?.stop();
});

const search = (fields) => script.call("/queries", { stream: "logs", query: "Started", ...window, ...fields });

test("a search that only counts says which number is the count", async () => {
  const { data, hints } = await search({ size: 0 });
  assert.equal(data.hits, 212);
  assert.match(String(hints), /The count is `hits`/);
  assert.doesNotMatch(String((await search({})).hints), /The count is/);
});

test("a line without any of the chosen fields has no `fields`", async () => {
  const readFields = async (fields) => (await search({ fields })).data.lines[0].fields;
  assert.deepEqual([await readFields(["pod"]), await readFields(["tenant"])], [{ pod: "web-1" }, undefined]);
});

test("a calculation returns all of a dozen rows", async () => {
  const { id } = await search({});
  const sql = `WITH n(i) AS (SELECT 1 FROM ${id.replace("-", "_")} UNION ALL SELECT i + 1 FROM n WHERE i < 12) SELECT i FROM n`;
  const { data, next_cursor: cursor } = await script.call("/calculations", { stream: "logs", sql });
  assert.deepEqual([data.table.rows.length, cursor], [12, undefined]);
});

test("a finding that What changed prefills does not round 99.6% to 100%", async () => {
  await script.call("/analyses/queries", { analysis: "changes", stream: "logs", ...window });
  await until("the scan", async () => !(await script.call("/analyses/changes")).pending);
  const page = await (await server.ada.get(`/i/${server.slug}/changes`)).text();
  const links = [...page.matchAll(/href="\?(dialog=kafka-finding[^"]*)"/g)];
  const findings = links.map(([, params]) => new URLSearchParams(params.replaceAll("&amp;", "&")).get("text"));
  assert.deepEqual(findings, ["`pod: web-2` is in >99% of `This window` and <1% of `Baseline`."]);
});

test("a git result names its commit without a warning, and its request can be sent again", async () => {
  await script.call("/streams", { name: "code", source: "code" });
  await script.call("/streams/code/claim", {});
  const { id, notes, warnings, request, data } = await script.call("/queries", { stream: "code", query: "show HEAD --stat" });
  assert.match(String(notes), /^HEAD is [0-9a-f]{7}/);
  assert.deepEqual(warnings, []);
  assert.deepEqual([typeof request.to, request.from], ["string", undefined]);
  const again = await script.call("/queries", { stream: "code", ...request });
  assert.equal(data.lines[1].cite, `${id}:2`);
  assert.deepEqual(again.data, { ...data, lines: data.lines.map((line) => ({ ...line, cite: `${again.id}:${line.number}` })) });
});
