// A redaction also removes the copies that Inquest derived from the text.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { copyFile, mkdir, readFile, readdir, rename, rmdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { onPostgres } from "../support/database.mjs";
import { ALL_APPENDICES, until } from "../browser/desk.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { databaseContains, inquest, runSql, scratchFolder } from "../support/operator.mjs";
import { startPrometheusRoom, startRoom, startSource } from "../browser/stub.mjs";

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

const countSmallBlobs = (data) => Number(runSql(data, "select count(*) from small_blobs"));

async function start(t, answer = answerSearch, settings = "") {
  const source = await startSource(answer);
  t.after(() => source.close());
  const server = await startRoom(`[[source]]\nname = "logs"\nkind = "search"\nurl = "${source.address}"\nindex = "logs-*"\ntime_field = "@timestamp"\n${settings}`, "logs");
  t.after(() => server.stop());
  const api = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${server.slug}`);
  const countBlobs = async () =>
    onPostgres
      ? Number(runSql(server.data, "select count(distinct upload_id) from blob_chunks"))
      : (await listFiles(server.data)).filter((path) => path.endsWith(".zst")).length + countSmallBlobs(server.data);
  return { ...server, api, countBlobs };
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

  const paths = ["state", "post-mortem.json", `post-mortem.html?${ALL_APPENDICES}`, `post-mortem.md?${ALL_APPENDICES}`, "timeline"];
  const read = () =>
    Promise.all([
      ...paths.map(async (path) => (await ada.get(`/i/${slug}/${path}`)).text()),
      ...["post-mortem", "note", "findings/logs", "bundle"].map(async (path) => JSON.stringify(await api.call(`/exports/${path}`))),
    ]);
  assert.ok((await read()).every(hasPart));
  assert.ok((await read())[0].includes(ADDRESS.replace("z", "Z")), "a probe changed the letter case");

  for (const text of [TOKEN, ADDRESS, NAME]) await confirmRedaction(ada.send, { slug, text, why: "Personal data." });

  for (const text of await read()) assert.ok(!hasPart(text), text.match(/.{0,200}(zqxjkv|wvbnmq).{0,50}/i)?.[0]);
  // Blobs are compressed on disk, so read them through the bundle. Only the four empty results remain.
  const { bodies } = await api.call("/exports/bundle");
  assert.deepEqual([bodies.length, await countBlobs()], [4, 4]);
  assert.ok(!bodies.some(({ bytes }) => hasPart(Buffer.from(bytes, "base64"))));
  const unpacked = await scratchFolder(t);
  const backup = join(unpacked, "backup.tar");
  assert.match(inquest(["backup", backup, "--data", data]).stdout, / and 4 blobs/);
  for (const path of [backup, ...(await listFiles(data))]) assert.ok(!hasPart((await readFile(path)).toString("latin1")), path);
  // A backup of PostgreSQL has a file for every blob, and a copy of SQLite keeps its rows.
  const files = execFileSync("tar", ["xvf", backup], { cwd: unpacked, encoding: "utf8" }).match(/\.zst$/gm) ?? [];
  assert.equal(files.length + (onPostgres ? 0 : countSmallBlobs(unpacked)), 4);
  for (const part of [...PARTS, ...NAME.split(" "), ...NAME.toUpperCase().split(" ")]) assert.equal(await databaseContains(data, part), false, part);
  assert.equal(inquest(["verify", slug, "--data", data]).status, 0);
});

test("a text that is only in an archive is not said to be absent, and goes with the whole file", async (t) => {
  const { ada, address, api, slug } = await start(t);
  const folder = await scratchFolder(t);
  await writeFile(join(folder, "app.log"), `mail to ${ADDRESS}\n`.repeat(100));
  const body = execFileSync("tar", ["czf", "-", "app.log"], { cwd: folder });
  await fetch(`${address}/i/${slug}/s/logs/upload?name=logs.tar.gz`, { method: "PUT", headers: { cookie: ada.cookie }, body });
  assert.equal((await api.call("/exports/bundle")).bodies.length, 1);

  const redact = (fields) => confirmRedaction(ada.send, { slug, why: "Personal data.", ...fields });
  await assert.rejects(redact({ text: ADDRESS }), /or text file of this incident.*cannot search archives, images or PDFs, so redact such a file whole/);
  await redact({ text: "", evidence: "E-1" });
  assert.deepEqual((await api.call("/exports/bundle")).bodies, []);
});

test("a redaction erases a small response, and spares the others", async (t) => {
  const respond = (_, response, body) => {
    const metric = { user: body.includes("logins") ? PARTS[0] : "ada" };
    const data = { resultType: "vector", result: [{ metric, value: [1_789_045_200, "1"] }] };
    response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify({ status: "success", data }));
  };
  const { ada, address, data, slug, stop } = await startPrometheusRoom(respond);
  t.after(stop);
  const api = restClient(address, createToken(data, "Script", { user: "Ada" }), `/incidents/${slug}`);
  for (const query of ["logins", "up"]) await api.call("/queries", { stream: "prometheus", query });
  const { bodies } = await api.call("/exports/bundle");
  const { salt } = bodies.find(({ bytes }) => hasPart(atob(bytes)));
  assert.ok(await databaseContains(data, salt));

  await confirmRedaction(ada.send, { slug, text: PARTS[0], why: "Personal data." });

  for (const text of [salt, PARTS[0]]) assert.equal(await databaseContains(data, text), false, text);
  assert.deepEqual((await api.call("/exports/bundle")).bodies, bodies.filter((body) => body.salt !== salt));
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

/** A search server with too many lines to read them all, which began to log `describe(n)` at 13:00. */
const answerWithPattern = (describe) => (request, response, body) => {
  const { aggs = {} } = JSON.parse(body || "{}");
  const isBaseline = !body.includes("13:10") && !body.includes(String(Date.parse(WINDOW.to)));
  const hits = Array.from({ length: 60 }, (_, n) => ({
    _index: "logs-1",
    _id: String(n),
    _source: { "@timestamp": isBaseline ? "2026-09-10T12:50:00Z" : WINDOW.from, message: isBaseline || n % 2 ? `request ${n} served` : describe(n), host: PARTS[1] },
  }));
  const buckets = Object.keys(aggs.pattern?.filters.filters ?? {}).map((id) => [id, { doc_count: isBaseline ? 0 : 3_000 }]);
  const result = {
    version: { number: "8.19.0" },
    timed_out: false,
    _shards: { total: 1, successful: 1, skipped: 0, failed: 0 },
    hits: { total: { value: 6_000, relation: "eq" }, hits: [] },
    aggregations: aggs.pattern
      ? { pattern: { buckets: Object.fromEntries(buckets) } }
      : { inquest_others: { doc_count: 6_000, slices: { buckets: [{ key: Date.parse(WINDOW.from), doc_count: 6_000, lines: { hits: { hits } } }] } } },
  };
  response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify(result));
};

/** Checks the state, the bundle's events and the database, and that the chain verifies. */
async function assertGone({ ada, api, data, slug }, texts) {
  const stored = [await (await ada.get(`/i/${slug}/state`)).text(), JSON.stringify((await api.call("/exports/bundle")).records)];
  for (const text of texts) {
    for (const place of stored) assert.ok(!place.includes(text), place.slice(Math.max(0, place.indexOf(text) - 200), place.indexOf(text) + 50));
    assert.equal(await databaseContains(data, text), false, text);
  }
  assert.equal(inquest(["verify", slug, "--data", data]).status, 0);
}

test("the phrases that a pattern keeps of a secret are removed with it", async (t) => {
  const secret = "velvet otter 4417 marble canyon";
  const server = await start(t, answerWithPattern((n) => `login retry with passphrase ${secret} for attempt ${n}`));
  const { ada, api, slug } = server;
  const { id, data } = await api.call("/logs", { stream: "logs", show: "patterns", ...WINDOW });
  assert.match(await (await ada.get(`/i/${slug}/state`)).text(), /marble canyon for attempt/);
  const template = "login retry with passphrase velvet otter <*> marble canyon for attempt <*>";
  assert.match(data.patterns[0].template, /velvet otter/);
  await api.call("/findings", { stream: "logs", text: `New: \`${template}\``, evidence: [id] });
  await ada.send("dismiss-lead", { slug, key: `pattern ${template}` });

  await confirmRedaction(ada.send, { slug, text: secret, why: "A passphrase." });

  await assertGone(server, ["velvet otter", "marble canyon"]);
  assert.match(await (await ada.get(`/i/${slug}/state`)).text(), /New: `login retry with passphrase \[redacted\]/);
});

test("a redacted result takes along the requests that quote it", async (t) => {
  const server = await start(t, answerWithPattern((n) => `notify customer ${NAME} about order ${n}`));
  const { ada, api, slug } = server;
  const { id } = await api.call("/logs", { stream: "logs", show: "patterns", ...WINDOW });
  assert.ok((await (await ada.get(`/i/${slug}/state`)).text()).includes(NAME));
  await ada.send("dismiss-lead", { slug, key: `pattern notify customer ${NAME} about order <*>` });

  const { evidence } = await confirmRedaction(ada.send, { slug, evidence: id, why: "A name." });

  assert.deepEqual(evidence, Object.keys((await (await ada.get(`/i/${slug}/state`)).json()).state.evidence));
  await assertGone(server, [NAME]);
});

test("a sample that was too large takes along the smaller one that replaced it", async (t) => {
  // Only a sample of more than ten lines for each slice exceeds the limit.
  const answer = (request, response, body) => {
    const isLarge = Number(body.match(/"top_hits":.*?"size":(\d+)/)?.[1]) > 10;
    answerWithPattern((n) => `notify customer ${NAME} about order ${n} ${"x".repeat(isLarge ? 50_000 : 0)}`)(request, response, body);
  };
  const server = await start(t, answer, "policy = { max_body_mib = 1 }\n");
  const { id: smaller } = await server.api.call("/logs", { stream: "logs", show: "patterns", ...WINDOW });
  assert.notEqual(smaller, "E-1");

  const { evidence } = await confirmRedaction(server.ada.send, { slug: server.slug, evidence: "E-1", why: "A name." });

  assert.ok(evidence.includes(smaller), evidence.join());
  await assertGone(server, [NAME]);
});

test("a redacted file takes along the headlines and timeline entries made from it", async (t) => {
  const server = await start(t);
  const { ada, api, address, slug } = server;
  const card = "4111111111119876";
  const body = `time,text,card\n2026-09-10T13:00:00Z,paid by ${NAME},${card}\n`;
  const uploaded = await fetch(`${address}/i/${slug}/s/logs/upload?name=cards.csv&timeline=moments`, { method: "PUT", headers: { cookie: ada.cookie }, body });
  assert.match(await uploaded.text(), /1 entry/);
  const { id } = await api.call("/calculations", { stream: "logs", sql: "SELECT card FROM E_1" });
  await api.call("/calculations", { stream: "logs", sql: `SELECT card + 0 FROM ${id.replace("-", "_")}` });
  await api.call("/timeline", { at: WINDOW.from, text: "Our own words about E-1:1" });
  assert.ok(await databaseContains(server.data, card));

  await confirmRedaction(ada.send, { slug, evidence: "E-1", why: "Card numbers." });

  await assertGone(server, [card, NAME]);
  assert.match(await (await ada.get(`/i/${slug}/state`)).text(), /Our own words/);
});

test("a redacted result loses the labels in its summary", async (t) => {
  const result = PARTS.map((user, index) => ({ metric: { user }, value: [1_789_045_200, String(index + 1)] }));
  const server = await startPrometheusRoom((_, response) => {
    response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify({ status: "success", data: { resultType: "vector", result } }));
  });
  t.after(server.stop);
  const api = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${server.slug}`);
  const { id } = await api.call("/queries", { stream: "prometheus", query: "logins" });
  assert.ok(await databaseContains(server.data, PARTS[0]));
  await confirmRedaction(server.ada.send, { slug: server.slug, evidence: id, why: "Names." });
  await assertGone({ ...server, api }, PARTS);
});

test("a copy that no event refers to is deleted, unless its content differs", { skip: onPostgres }, async (t) => {
  const { ada, api, data, slug } = await start(t);
  for (const text of ["password hunter2", "a private file", "harmless"]) await api.call("/streams/logs/files?name=a.log", text);
  const listBlobs = async () => (await listFiles(join(data, "bodies"))).sort();
  // As if a write had failed between storing the file and recording it.
  for (const path of await listBlobs()) await copyFile(path, path.replace(/\.\w+$/, "-stray$&"));
  const before = await listBlobs();
  await confirmRedaction(ada.send, { slug, text: "hunter2", why: "A password." });
  assert.deepEqual(await listBlobs(), before.slice(4));
  await confirmRedaction(ada.send, { slug, evidence: "E-2", why: "Private." });
  assert.deepEqual(await listBlobs(), before.slice(8));
  assert.equal(inquest(["verify", slug, "--data", data]).status, 0);
});

test("a redaction whose file cannot be deleted says so, and completes later", { skip: onPostgres }, async (t) => {
  const { ada, api, data, slug, countBlobs } = await start(t);
  await api.call("/streams/logs/files?name=a.log", "password hunter2");
  const path = (await listFiles(join(data, "bodies"))).find((name) => name.endsWith(".zst"));
  // Not even root can unlink a folder.
  await rename(path, `${path}.moved`);
  await mkdir(path);
  await assert.rejects(confirmRedaction(ada.send, { slug, evidence: "E-1", why: "A password." }), /409.*still on disk/);
  await rmdir(path);
  await until("the retry", async () => (await listFiles(join(data, "bodies"))).length === 1);
  assert.equal(await countBlobs(), 0);
});
