// The lines that the post-mortem shows beneath a claim. Expected code is from `git show` and `git grep` in samples/shop/repo.bundle.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { createToken } from "../support/agents.mjs";
import { startRoom, startSource } from "../browser/stub.mjs";
import { openCase } from "./proof.mjs";

const BUNDLE = fileURLToPath(new URL("../samples/shop/repo.bundle", import.meta.url));

let answer;
const source = await startSource((_, response) => {
  response.writeHead(200, { "content-type": "application/json" });
  response.end(JSON.stringify({ timed_out: false, _shards: { total: 1, successful: 1, failed: 0 }, ...answer }));
});
const server = await startRoom(`[[source]]\nname = "logs"\nkind = "search"\nurl = "${source.address}"\n[[source]]\nname = "code"\nkind = "git"\nurl = "${BUNDLE}"\n`, "logs");
after(async () => {
  await server.stop();
  source.close();
});
const token = createToken(server.data, "Script", { user: "Ada" });

const list = (length, build) => Array.from({ length }, (_, index) => build(index));
const clock = (second) => new Date(Date.UTC(2026, 8, 10, 13, 0, second)).toISOString();
const listFenced = (proof) => (proof.match(/```\w*\n([^]*?)\n```/) ?? assert.fail(proof))[1].split("\n");
const listRows = (proof) => proof.split("\n").filter((line) => line.startsWith("|")).map((line) => line.replaceAll("**", "").split("|").slice(1, -1).map((cell) => cell.trim())).toSpliced(1, 1);

/** Forty lines, one a second. Every tenth, from the eighth on, is a timeout on web-2. */
const RECORDS = list(40, (second) => ({
  "@timestamp": clock(second),
  level_value: 40000,
  tenant: "acme",
  ...(second % 10 === 7
    ? { level: "ERROR", message: `pool timed out after ${2160 + second} ms`, "host.name": "web-2" }
    : { level: "INFO", message: "request served", "host.name": "web-1" }),
}));

let searches = 0;
async function search(incident, records, { total = records.length, aggregations } = {}) {
  const hits = records.map((_source, position) => ({ _index: "logs", _id: String(position), _source }));
  answer = { hits: { total: { value: total, relation: "eq" }, hits }, aggregations };
  searches += 1;
  const request = aggregations
    ? { language: "dsl", query: JSON.stringify({ size: 0, query: { term: { run: searches } }, aggs: { by_tenant: { terms: { field: "tenant" } } } }) }
    : { language: "lucene", query: `run${searches}` };
  return (await incident.call("/queries", { stream: "logs", index: "logs", from: "2026-09-10 13:00", to: "2026-09-10 13:01", ...request })).id;
}

async function proveWithHits(text, options) {
  const incident = await openCase(server, token, "logs");
  return incident.prove(text, await search(incident, RECORDS, options));
}

async function proveWithGit(query, text) {
  const incident = await openCase(server, token, "code");
  const { id } = await incident.call("/queries", { stream: "code", query });
  return incident.prove(text, id);
}

test("of a whole search, the line with the claim's words is shown, with those like it counted", async () => {
  const proof = await proveWithHits("The pool timed out.");
  assert.deepEqual(listFenced(proof), ["13:00:07 ERROR pool timed out after 2167 ms"]);
  assert.match(proof, /First of 4 like it, all on web-2, the latest at 13:00:37/);
});

test("the claim's number chooses among lines that are alike, in any unit", async () => {
  const proof = await proveWithHits("The pool timed out after 2.187 s.");
  assert.deepEqual(listFenced(proof), ["13:00:27 ERROR pool timed out after 2187 ms"]);
  assert.match(proof, /One of 4 like it/);
});

test("a cited entry of several lines is shown whole", async () => {
  const incident = await openCase(server, token, "logs");
  const id = await search(incident, [{ "@timestamp": clock(0), message: "# Query_time: 20.0\nUPDATE balances\n  SET cents = 0;" }]);
  assert.deepEqual(listFenced(await incident.prove(`The update waited (${id}:1).`, id)), ["13:00:00 # Query_time: 20.0 UPDATE balances SET cents = 0;"]);
});

test("only the fields that the claim quotes are shown", async () => {
  assert.deepEqual(listFenced(await proveWithHits("The pool timed out for acme.")), ["13:00:07 ERROR pool timed out after 2167 ms tenant=acme"]);
});

test("a count among the first hits is only a lower bound", async () => {
  assert.match(await proveWithHits("The pool timed out.", { total: 1200 }), /One of at least 4 like it \\?\(40 of 1,200 matches were fetched/);
});

test("a result without a matching line is given by its size, and the page asks for lines", async () => {
  const incident = await openCase(server, token, "logs");
  const proof = await incident.prove("The certificate of the gateway expired.", await search(incident, RECORDS));
  assert.match(proof, /40 lines/);
  assert.doesNotMatch(proof, /request served|timed out/);
  assert.match(await (await server.ada.get(`/i/${incident.slug}/steps/H-1`)).text(), /Pick the lines/);
});

const readLongProofs = async (incident) => (await incident.call("/exports/post-mortem?format=markdown")).split("## Appendix: long proofs")[1];

test("picked lines that would fill more than a third of a page continue in the appendix", async () => {
  const incident = await openCase(server, token, "logs");
  const picked = await search(incident, RECORDS);
  const start = await incident.prove(`The pool timed out (${picked}:1-40).`, picked);
  assert.match(start, /Continued in the appendix as long proof 1[^]*13:00:07 ERROR/);
  assert.doesNotMatch(start, /13:00:20/);
  const proof = await readLongProofs(incident);
  assert.deepEqual(listFenced(proof), RECORDS.map((record) => `${record["@timestamp"].slice(11, 19)} ${record.level} ${record.message}`));
});

test("the appendix of cited lines counts those that it leaves out", async () => {
  const incident = await openCase(server, token, "logs");
  const id = await search(incident, [...RECORDS, ...RECORDS]);
  await incident.prove(`The pool timed out (${id}:1-40, ${id}:41-72).`, id);
  const [, appendix] = (await incident.call("/exports/post-mortem?format=markdown")).split("## Appendix: cited lines");
  assert.equal(appendix.match(/^ {4}\d+: /gm).length, 60);
  assert.match(appendix, /\[12 cited lines left out for length\]/);
});

test("lines that are picked from several results are all shown", async () => {
  const incident = await openCase(server, token, "logs");
  const hits = await search(incident, RECORDS);
  const settings = await incident.paste("pool_size=4");
  const proof = await incident.prove(`The pool timed out (${hits}:8, ${settings}:1).`, hits, settings);
  const page = await (await server.ada.get(`/i/${incident.slug}/steps/H-1`)).text();
  const file = await incident.call("/exports/post-mortem?format=html");
  for (const text of [proof, page, file]) assert.match(text, /timed out after 2167 ms[^]*pool_size=4/);
});

/** A hunk that moves a commit below `length` other lines. Its first line is the fourth of the text. */
const moveCommit = (length) =>
  ["--- a/job.py", "+++ b/job.py", `@@ -1,${length + 1} +1,${length + 1} @@`, "-db.commit()", ...list(length, (index) => ` settle_payouts(batch_${index})`), "+db.commit()"].join("\n");

test("a long hunk keeps its changes and is whole in the appendix, whether one of its lines is cited or the diff", async () => {
  for (const line of [":4", ""]) {
    const incident = await openCase(server, token, "logs");
    const id = await incident.paste(moveCommit(40));
    assert.match(await incident.prove(`The job holds its locks (${id}${line}).`, id), /^- .*db\.commit[^]*…[^]*^\+ 41: db\.commit/m);
    const lines = listFenced(await readLongProofs(incident));
    assert.equal(lines.length, 42);
    assert.match(lines.at(-1), /^\+ 41: db\.commit/);
  }
});

test("a cited change comes with its old value and what the claim names, but not with its neighbours", async () => {
  const incident = await openCase(server, token, "logs");
  const changes = ["-timeout: 3", "-retries: 1", "-referrer: all", "+timeout: 1", "+retries: 6", "+referrer: none"];
  const id = await incident.paste(["--- a/web.yml", "+++ b/web.yml", "@@ -1,3 +1,3 @@", ...changes].join("\n"));
  const proof = await incident.prove(`It gives up sooner, and retries more (${id}:7).`, id);
  assert.match(proof, /2 nearby changed lines not shown[^]*timeout: 3[^]*retries: 1[^]*timeout: 1[^]*retries: 6/);
  assert.doesNotMatch(proof, /referrer/);
});

test("a hunk of several pages says where it is cut", async () => {
  const incident = await openCase(server, token, "logs");
  const id = await incident.paste(moveCommit(500));
  const proof = await incident.prove(`The job holds its locks (${id}:4).`, id);
  assert.equal(listFenced(await readLongProofs(incident)).length, 61);
  assert.match(proof, /hunk cut 60 lines from the cited ones/);
});

test("an unchanged line is not highlighted for having the claim's words", async () => {
  const incident = await openCase(server, token, "logs");
  await incident.prove("The job runs settle_payouts(batch_2) before db.commit().", await incident.paste(moveCommit(4)));
  const file = await incident.call("/exports/post-mortem?format=html");
  assert.deepEqual(file.match(/class="is-\w+ is-cited"/g), ['class="is-added is-cited"']);
});

test("a table is shown as the row with the claim's number and one to compare", async () => {
  const incident = await openCase(server, token, "logs");
  const buckets = list(12, (index) => ({ key: `shop${String.fromCharCode(97 + index)}`, doc_count: 900 - 37 * index }));
  const table = await search(incident, [], { total: 8358, aggregations: { by_tenant: { buckets } } });
  const proof = await incident.prove("Customers of shopj saw 567 errors.", table);
  assert.deepEqual(listRows(proof).slice(1), [["shopi", "604"], ["shopj", "567"]]);
  assert.match(proof, /2 of 12 rows, 8,358 matches in all · Searched 10 Sep 13:00 to 13:01/);
});

test("the first citation is the proof, even if another has the claim's words", async () => {
  const incident = await openCase(server, token, "logs");
  const rule = await incident.paste("summary: Certificate expires within 20 days");
  const proof = await incident.prove(`The certificate expires, and no rule notices (${rule}).`, await incident.paste("LIFETIME=90"));
  assert.deepEqual(listFenced(proof), ["1: LIFETIME=90"]);
  assert.doesNotMatch(proof, /20 days/);
});

test("a table of only the most frequent values says that it is truncated", async () => {
  const incident = await openCase(server, token, "logs");
  const buckets = list(10, (index) => ({ key: `shop${String.fromCharCode(97 + index)}`, doc_count: 900 - 37 * index }));
  const table = await search(incident, [], { total: 8358, aggregations: { by_tenant: { sum_other_doc_count: 1023, buckets } } });
  assert.match(await incident.prove("Customers of shopj saw 567 errors.", table), /2 of 10 rows.*truncated result/);
});

test("a count for each namespace is not taken for nanoseconds", async () => {
  const incident = await openCase(server, token, "logs");
  const file = (await incident.upload("host,pods\ndb,12\n", "pods.csv")).replace("-", "_");
  const { id } = await incident.call("/calculations", { stream: "logs", sql: `SELECT host, max(pods) AS pods_per_ns FROM ${file} GROUP BY host` });
  assert.deepEqual(listRows(await incident.prove("There were 12 pods.", id)), [["host", "pods per ns"], ["db", "12"]]);
});

test("a wide table keeps its first column and the one with the claim's number", async () => {
  const incident = await openCase(server, token, "logs");
  const { id } = await incident.call("/calculations", { stream: "logs", sql: `SELECT 'db' AS host, 1 a, 2 b, 3 c, 4 d, 5 e, 6 f, count(*) * 11 AS waits FROM ${(await search(incident, RECORDS)).replace("-", "_")}` });
  const [columns, row] = listRows(await incident.prove("There were 440 waits.", id));
  assert.deepEqual([columns.length, row[0], row.at(-1)], [5, "db", "440"]);
});

test("nanoseconds are shown as milliseconds", async () => {
  const incident = await openCase(server, token, "logs");
  const file = (await incident.upload("host,wait_ns\ndb,4001000000\n", "waits.csv")).replace("-", "_");
  const { id } = await incident.call("/calculations", { stream: "logs", sql: `SELECT host, max(wait_ns) AS wait_ns FROM ${file} GROUP BY host` });
  assert.deepEqual(listRows(await incident.prove("Callers waited 4 s.", id)), [["host", "wait"], ["db", "4,001 ms"]]);
});

test("an empty result says so", async () => {
  const incident = await openCase(server, token, "logs");
  assert.match(await incident.prove("Nothing was logged.", await search(incident, [])), /Result: (no|0) /i);
});

test("a whole log file is searched to its end", async () => {
  const incident = await openCase(server, token, "logs");
  const lines = list(3000, (second) => `${clock(second)} ${second === 2900 ? "ERROR deadlock detected" : "INFO request served"}`);
  const proof = await incident.prove("A deadlock stopped all workers.", await incident.upload(lines.join("\n")));
  assert.deepEqual(listFenced(proof), ["13:48:20 ERROR deadlock detected"]);
});

test("a short commit is quoted whole, without its header", async () => {
  const proof = await proveWithGit("show b70c870", "discountFor() now runs after BEGIN, outside the try block.");
  const lines = listFenced(proof);
  assert.match(proof, /Commit “checkout: record coupon redemptions with the order”[^]*schema\.sql[^]*index\.js/);
  assert.ok(lines.includes("+ 46:   await conn.query('BEGIN');") && lines.some((line) => /^\+ 47: .*discountFor\(conn/.test(line)), proof);
  assert.doesNotMatch(proof, /@@|b70c870/);
});

test("a commit without the claim's words is shown with the lines between its changes", async () => {
  const proof = await proveWithGit("show b70c870", "Something leaks.");
  const lines = listFenced(proof).map((line) => line.replace(/^[-+ ]*\d+: +/, ""));
  assert.ok(lines.includes("const conn = await db.connect();") && lines.includes("try {"), proof);
});

test("a file is named with its service", async () => {
  const incident = await openCase(server, token, "logs");
  const path = "services/billing/src/main/Cards.java";
  const diff = `diff --git a/${path} b/${path}\n--- a/${path}\n+++ b/${path}\n@@ -0,0 +1,1 @@\n+Map cache = new ConcurrentHashMap();\n`;
  assert.match(await incident.prove("The cache is a ConcurrentHashMap.", await incident.paste(diff)), /· billing\/…\/Cards\.java/);
});

test("a long pasted diff is quoted from the hunk that the claim is about", async () => {
  const incident = await openCase(server, token, "logs");
  const toDiff = (path, lines) => `diff --git a/${path} b/${path}\n--- a/${path}\n+++ b/${path}\n@@ -0,0 +1,${lines.length} @@\n${lines.map((line) => `+${line}\n`).join("")}`;
  const diff = toDiff("pom.xml", list(40, (index) => `<module>part${index}</module>`)) + toDiff("src/Cards.java", ["class Cards {", "  Map cache = new ConcurrentHashMap();", "}"]);
  const proof = await incident.prove("The cache is a ConcurrentHashMap.", await incident.paste(diff));
  assert.deepEqual(listFenced(proof), ["+ 1: class Cards {", "+ 2:   Map cache = new ConcurrentHashMap();", "+ 3: }"]);
  assert.match(proof, /Cards\.java, 3 of 43 changed lines/);
});

test("a whole source file is quoted where it matches", async () => {
  const proof = await proveWithGit("show checkout-v1.3.0:services/checkout/index.js", "A rejected coupon throws an HttpError with 422.");
  assert.ok(listFenced(proof).some((line) => /^37: +throw new HttpError\(422/.test(line)), proof);
});

test("a pasted listing keeps its own line numbers", async () => {
  const incident = await openCase(server, token, "logs");
  const listing = list(20, (index) => `  ${40 + index} ${index === 12 ? "pool.release();" : "work();"}`).join("\n");
  assert.ok(listFenced(await incident.prove("Only release() frees it.", await incident.paste(listing))).includes("52: pool.release();"));
});

test("the decisive match of a search is shown, although it is the last", async () => {
  const proof = await proveWithGit("grep -F conn. checkout-v1.3.0", "Only conn.release() returns a connection.");
  assert.ok(listFenced(proof).some((line) => /^59: +conn\.release\(\);/.test(line)), proof);
  assert.doesNotMatch(proof, /redis/);
});

test("a list of commits is quoted at the one that the claim names by its hash", async () => {
  const proof = await proveWithGit("log checkout-v1.0.0..checkout-v1.3.0", "The fault came with b70c870.");
  assert.match(proof, /\*\*checkout: record coupon redemptions with the order\*\*/);
  assert.equal(listRows(proof).length, 3);
});

test("a short pasted text is quoted whole, and a long one where it matches", async () => {
  const remark = "3 merchants on chat, create label spins for ages";
  const short = await openCase(server, token, "logs");
  assert.deepEqual(listFenced(await short.prove("Nobody could print.", await short.paste(remark))), [remark]);
  const long = await openCase(server, token, "logs");
  const chat = [...list(20, (index) => `Good morning, this is desk ${index}`), remark].join("\n");
  assert.deepEqual(listFenced(await long.prove("Merchants could not create labels.", await long.paste(chat))), [remark]);
});

test("a line from another day than the incident's is dated", async () => {
  assert.match(await proveWithHits("The pool timed out."), /On 10 Sep 2026/);
});

test("a key that is an amount is grouped like the values, and a year is not", async () => {
  for (const [field, key, expected] of [["duration_ms", 120000, "120,000"], ["year", 2026, "2026"]]) {
    const incident = await openCase(server, token, "logs");
    answer = { hits: { total: { value: 1850, relation: "eq" }, hits: [] }, aggregations: { [field]: { buckets: [{ key, doc_count: 1850 }] } } };
    const query = JSON.stringify({ size: 0, aggs: { [field]: { terms: { field } } } });
    const { id } = await incident.call("/queries", { stream: "logs", index: "logs", from: "2026-09-10 13:00", to: "2026-09-10 13:01", language: "dsl", query });
    assert.equal(listRows(await incident.prove("In all, 1850 batches failed.", id))[1][0], expected);
  }
});

test("the appendix does not repeat a query that its title has", async () => {
  const incident = await openCase(server, token, "logs");
  await incident.prove("The pool timed out.", await search(incident, RECORDS));
  const [row] = (await incident.call("/exports/post-mortem?format=html")).match(/<tr id="E-1">.*/);
  assert.match(row, /<b>Logs matching /);
  assert.doesNotMatch(row, /<code>/);
});
