// A redaction also removes the copies that Inquest derived from the text.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFile, readdir } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { createToken, restClient } from "./agents.mjs";
import { onPostgres } from "./database.mjs";
import { databaseContains, inquest, runSql, scratchFolder } from "./operator.mjs";
import { startRoom, startSource } from "./stub.mjs";

// Every copy, however it is cut or split, contains one of the parts.
const PARTS = ["zqxjkv", "wvbnmq"];
const ADDRESS = "zqxjkv.wvbnmq@example.com";
const NAME = "Zqxjkv Wvbnmq";
const TOKEN = "Zqxjkv7Wvbnmq".repeat(90);
const WINDOW = { from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" };
const hasPart = (text) => PARTS.some((part) => String(text).toLowerCase().includes(part));

/** A search server with documents, none of which has a part of the marker. */
function answerSearch(request, response, body) {
  const { query, aggs = {} } = JSON.parse(body || "{}");
  const count = (clause) => (hasPart(JSON.stringify(clause)) ? 0 : 5);
  const filters = Object.entries(aggs).filter(([, { filter }]) => filter);
  const result = {
    version: { number: "8.19.0" },
    timed_out: false,
    _shards: { total: 1, successful: 1, skipped: 0, failed: 0 },
    hits: { total: { value: count(query), relation: "eq" }, hits: [] },
    ...(filters.length && { aggregations: Object.fromEntries(filters.map(([name, { filter }]) => [name, { doc_count: count(filter) }])) }),
  };
  response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify(result));
}

async function start(t) {
  const source = await startSource(answerSearch);
  t.after(() => source.close());
  const room = await startRoom(`[[source]]\nname = "logs"\nkind = "search"\nurl = "${source.address}"\nindex = "logs-*"\ntime_field = "@timestamp"\n`, "logs");
  t.after(() => room.stop());
  const api = restClient(room.address, createToken(room.data, "Script", { user: "Ada" }), `/incidents/${room.slug}`);
  const countBlobs = async () =>
    onPostgres
      ? Number(runSql(room.data, "select count(distinct upload_id) from blob_chunks"))
      : (await listFiles(join(room.data, "bodies"))).filter((path) => path.endsWith(".zst")).length;
  return { ...room, api, countBlobs };
}

async function listFiles(folder) {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  return entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
}

test("no part of a redacted marker remains, in any letter case", async (t) => {
  const { ada, api, address, data, slug, countBlobs } = await start(t);
  const log = ["started", `token ${TOKEN} refused`, `mail  to ${ADDRESS.toUpperCase()}`].map((text, second) => `2026-09-10T13:00:0${second}Z ERROR ${text}\n`).join("");
  const uploaded = await fetch(`${address}/i/${slug}/s/logs/upload?name=app.log&timeline=moments`, { method: "PUT", headers: { cookie: ada.cookie }, body: log });
  assert.match(await uploaded.text(), /3 entries/);
  await api.call("/streams/logs/files?name=again.log", log, { "idempotency-key": "retried" });
  await api.call("/streams/logs/files?name=again.log", log, { "idempotency-key": "retried" });
  for (const query of [`user.email:"${ADDRESS}"`, `user.name:(${NAME})`]) {
    const { id } = await api.call("/queries", { stream: "logs", language: "lucene", query, ...WINDOW });
    assert.ok((await api.call(`/evidence/${id}/diagnosis`, {})).probes.length > 0);
    await api.call(`/evidence/${id}/comparison`, { with: "previous_day" });
    await api.call("/findings", { stream: "logs", text: `Nothing for ${ADDRESS} or ${NAME}.`, evidence: [id] });
  }
  await api.call("/evidence", { stream: "logs", title: "Profile", url: `https://example.com/?user=${encodeURIComponent(ADDRESS)}` });
  await api.call("/hypotheses", { text: `${NAME} is locked out`, tests: [{ stream: "logs", refuted_if: `${ADDRESS} signs in` }] });
  await api.call("/note", { text: `Ask ${NAME}.` });

  const paths = ["state", "post-mortem.json", "post-mortem.html", "timeline"];
  const read = () =>
    Promise.all([
      ...paths.map(async (path) => (await ada.get(`/i/${slug}/${path}`)).text()),
      ...["post-mortem", "note", "findings/logs", "bundle"].map(async (path) => JSON.stringify(await api.call(`/exports/${path}`))),
    ]);
  assert.ok((await read()).every(hasPart));
  assert.ok((await read())[0].includes(ADDRESS.replace("z", "Z")), "a probe changed the letter case");

  for (const text of [TOKEN, ADDRESS, NAME]) await ada.send("redact", { slug, text, why: "Personal data." });

  for (const text of await read()) assert.ok(!hasPart(text), text.match(/.{0,200}(zqxjkv|wvbnmq).{0,50}/i)?.[0]);
  // Blobs are compressed on disk, so read them through the bundle. Only the four empty results remain.
  const { bodies } = await api.call("/exports/bundle");
  assert.deepEqual([bodies.length, await countBlobs()], [4, 4]);
  assert.ok(!bodies.some(({ bytes }) => hasPart(Buffer.from(bytes, "base64"))));
  const backup = join(await scratchFolder(t), "backup.tar");
  assert.equal(inquest(["backup", backup, "--data", data]).status, 0);
  for (const path of [backup, ...(await listFiles(data))]) assert.ok(!hasPart((await readFile(path)).toString("latin1")), path);
  assert.equal(execFileSync("tar", ["tf", backup], { encoding: "utf8" }).match(/\.zst$/gm).length, 4);
  for (const part of [...PARTS, ...NAME.split(" "), ...NAME.toUpperCase().split(" ")]) assert.equal(await databaseContains(data, part), false, part);
  assert.equal(inquest(["verify", slug, "--data", data]).status, 0);
});

test("a refused or repeated write leaves no blob", async (t) => {
  const { api, countBlobs } = await start(t);
  const title = "x".repeat(5_000);
  assert.equal((await api.send(`/streams/logs/files?name=a.log&title=${title}`, "content")).status, 422);
  assert.equal((await api.send("/evidence", { stream: "logs", title, file_name: "a.log", text: "content" })).status, 422);
  assert.equal(await countBlobs(), 0);
  const upload = () => api.call("/streams/logs/files?name=a.log", "content", { "idempotency-key": "once" });
  assert.deepEqual([(await upload()).id, (await upload()).id], ["E-1", "E-1"]);
  assert.equal(await countBlobs(), 1);
  assert.equal(await api.call("/evidence/E-1/raw"), "content");
});
