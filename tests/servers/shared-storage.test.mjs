// Deletion and redaction across servers, on a replicated database and in a bucket, and a bucket that fails.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { after, test } from "node:test";
import { describeSource, openSoloIncident, queryFields, retry, startCluster, startCountingSource } from "../support/cluster.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { scratchFolder } from "../support/operator.mjs";
import { psql, startPostgres } from "../support/postgres.mjs";
import { runCommand, startInstallation } from "../browser/storage.mjs";

const postgres = await startPostgres({ wal_level: "logical" });
after(() => postgres.stop());

/**
 * An S3 bucket in memory. While `failure` is set to a status and an error code, it answers with those. It never answers
 * while `hangs` is set, and cuts off the requests whose key ends with `cutAt`.
 */
async function startBucket(t, ...installation) {
  const bucket = { objects: new Map(), failure: undefined, hangs: false, cutAt: undefined };
  const headers = { etag: '"1"', "last-modified": new Date(0).toUTCString() };
  const server = createServer(async (request, response) => {
    const [url, body] = [new URL(request.url, "http://127.0.0.1"), await buffer(request)];
    const [key, prefix] = [url.pathname.slice("/evidence/".length), url.searchParams.get("prefix")];
    if (bucket.hangs) return;
    if (bucket.cutAt && key.endsWith(bucket.cutAt)) return response.destroy();
    if (bucket.failure) return response.writeHead(bucket.failure[0]).end(`<Error><Code>${bucket.failure[1]}</Code></Error>`);
    if (prefix) {
      const describe = ([name, { length }]) => `<Contents><Key>${name}</Key><Size>${length}</Size><LastModified>2026-01-01T00:00:00Z</LastModified></Contents>`;
      return response.end(`<ListBucketResult>${[...bucket.objects].filter(([name]) => name.startsWith(prefix)).map(describe).join("")}</ListBucketResult>`);
    }
    if (request.method === "PUT") bucket.objects.set(key, body);
    if (request.method === "DELETE") bucket.objects.delete(key);
    if (request.method !== "GET") return response.writeHead(200, headers).end();
    const found = bucket.objects.get(key);
    return found ? response.writeHead(200, { ...headers, "content-length": found.length }).end(found) : response.writeHead(404).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  const env = {
    INQUEST_DATABASE: postgres.createDatabase(),
    INQUEST_EVIDENCE_STORE: "s3://evidence/inquest",
    AWS_ENDPOINT_URL: `http://127.0.0.1:${server.address().port}`,
    AWS_ACCESS_KEY_ID: "key",
    AWS_SECRET_ACCESS_KEY: "secret",
  };
  return { bucket, env, ...(await startInstallation(t, env, ...installation)) };
}

test("redaction and deletion work on a database that publishes all its tables", async (t) => {
  const database = postgres.createDatabase();
  const { ada, slug, upload } = await startInstallation(t, { INQUEST_DATABASE: database });
  psql(database, "create publication everything for all tables");
  await ada.send("write-paragraph", { slug, text: "The password is hunter2." });
  assert.ok((await upload("a file")).ok);
  await confirmRedaction(ada.send, { slug, text: "hunter2", why: "A password." });
  assert.equal(psql(database, "select count(*) from docs where text like '%hunter2%'"), "0");
  await ada.send("delete-incident", { slug, confirmation: slug });
  assert.equal(psql(database, "select count(*) from blob_chunks"), "0");
  const keyless = "select tablename from pg_tables where schemaname = 'public' except select indrelid::regclass::text from pg_index where indisprimary";
  assert.equal(psql(database, keyless), "");
});

test("a deletion empties the bucket, at once or after its outage", async (t) => {
  const { bucket, env, ada, slug, upload } = await startBucket(t);
  const marker = [...bucket.objects.keys()];
  assert.ok((await upload(randomBytes(2_000_000).toString("hex"))).ok);
  const stored = [...bucket.objects.values()].reduce((sum, { length }) => sum + length, 0);
  const [{ bytes }] = await (await ada.get("/rpc/stored-incidents")).json();
  assert.ok(bytes > stored && bytes < stored + 10_000, `${bytes} for ${stored} in the bucket`);
  assert.ok((await runCommand(["incident", "delete", slug, "--confirm", slug], env)).ok);
  assert.deepEqual([...bucket.objects.keys()], marker);

  assert.equal(await ada.send("start-incident", { title: "Storage fails", severity: "2", onset: "", description: "", labels: "", streams: "files" }), slug);
  assert.ok((await upload("another file")).ok);
  bucket.failure = [503, "ServiceUnavailable"];
  await assert.rejects(ada.send("delete-incident", { slug, confirmation: slug }), /409.*is deleted, but/);
  await assert.rejects(ada.get(`/i/${slug}/state`), /404/);
  bucket.failure = undefined;
  await retry("the bucket to be emptied", () => bucket.objects.size === marker.length);
});

test("a bucket that refuses requests is an error, and one that is overloaded an outage", async (t) => {
  const { bucket, env, upload } = await startBucket(t);
  for (const [status, code, isOutage, reason] of [
    [400, "ExpiredToken", false, /ExpiredToken/],
    [301, "PermanentRedirect", false, /region/],
    [403, "AccessDenied", false, /AccessDenied/],
    [400, "RequestTimeout", true],
    [429, "SlowDown", true],
    [503, "SlowDown", true],
  ]) {
    bucket.failure = [status, code];
    const { ok, output } = await runCommand(["incident", "list"], env);
    assert.equal(ok, isOutage, output);
    if (reason) assert.match(output, reason);
    assert.equal((await upload("a file")).status, isOutage ? 503 : 500, code);
  }
});

const LARGE_LOG = `password hunter2\n${"an ordinary line\n".repeat(200_000)}`;

test("a redaction deletes what a failed upload left in the bucket", async (t) => {
  const { bucket, ada, slug, upload } = await startBucket(t);
  const marker = [...bucket.objects.keys()];
  bucket.cutAt = "000002";
  assert.equal((await upload(LARGE_LOG)).status, 503);
  assert.equal(bucket.objects.size, marker.length + 2);
  bucket.cutAt = undefined;
  assert.ok((await upload(LARGE_LOG)).ok);
  await confirmRedaction(ada.send, { slug, text: "hunter2", why: "A password." });
  assert.deepEqual([...bucket.objects.keys()], marker);
});

test("a redaction deletes an upload that never finished, and its sender is told", async (t) => {
  const database = postgres.createDatabase();
  const { ada, slug, upload } = await startInstallation(t, { INQUEST_DATABASE: database });
  const countChunks = () => Number(psql(database, "select count(*) from blob_chunks"));
  // To the database, an upload that stalls is the same as one whose server was killed.
  const { readable, writable } = new TransformStream();
  const [stalled, sender] = [upload(readable), writable.getWriter()];
  await sender.write(Buffer.from(LARGE_LOG));
  try {
    await retry("the first chunks", () => countChunks() === 2);
    assert.ok((await upload(LARGE_LOG)).ok);
    await confirmRedaction(ada.send, { slug, text: "hunter2", why: "A password." });
    assert.equal(countChunks(), 0);
  } finally {
    await sender.close();
  }
  assert.match(await (await stalled).text(), /interrupted; nothing was kept/);
  assert.equal(countChunks(), 0);
});

for (const [outage, begin] of [["refuses requests", { failure: [503, "ServiceUnavailable"] }], ["hangs", { hangs: true }]]) {
  // The S3 client alone would wait 30 seconds for each request.
  test(`a bucket that ${outage} gives no wrong document, shows in monitoring, and is soon forgotten`, { timeout: 60_000 }, async (t) => {
    const source = await startCountingSource();
    t.after(() => source.close());
    const config = join(await scratchFolder(t), "inquest.toml");
    await writeFile(config, describeSource("metrics", source));
    const { bucket, env, ada, slug, request, upload } = await startBucket(t, ["--config", config], { "sources[0]": "metrics" });
    const read = async (path) => (await ada.get(path)).text();
    const readCard = async () => JSON.parse(await read(`/rpc/overview-screen?slug=${slug}`)).view.dashboard.charts.cards[0];
    assert.ok((await upload("2026-09-10T13:00:00Z the request was slow\n")).ok);
    await ada.send("record-finding-with-meaning", { slug, stream: "files", text: "It was slow, see E-1:1." });
    await ada.run(slug, queryFields("metrics", "up"));
    await ada.send("pin-chart", { slug, evidence: "E-2", pinned: "true" });

    Object.assign(bucket, begin);
    assert.equal((await readCard()).warning, "Evidence unavailable");
    for (const path of ["post-mortem.md", "post-mortem.html"]) assert.equal((await request(`/i/${slug}/${path}`)).status, 503, path);
    assert.equal((await request(`/i/${slug}/playbooks`)).status, 503);
    assert.match(await read("/metrics"), /^inquest_evidence_store_up 0$/m);
    assert.match(await read("/readyz"), /^degraded/);
    const failed = await ada.run(slug, queryFields("metrics", "down"));
    assert.match(failed.what.run.progress.answered.summary.reason.todo, /evidence store cannot be reached/);
    if (begin.failure) assert.equal((await runCommand(["export", slug, "--format", "md"], env)).ok, false);
    await readCard();

    Object.assign(bucket, { failure: undefined, hangs: false });
    await retry("readiness", async () => (await read("/readyz")) === "ready\n");
    assert.match((await readCard()).html, /<svg/);
    assert.match(await read(`/i/${slug}/post-mortem.md`), /the request was slow/);
    assert.match(await read("/metrics"), /^inquest_evidence_store_up 1$/m);
  });
}

test("the other server stops a deleted incident's query, ends its live updates and drops it from memory", async (t) => {
  const source = await startCountingSource();
  t.after(() => source.close());
  const cluster = await startCluster(describeSource("metrics", source));
  t.after(() => cluster.stop());
  const [a, b] = cluster.servers;
  const slug = await openSoloIncident(a.ada, "Everywhere", "metrics");
  await b.ada.send("run-query", { slug, ...queryFields("metrics", "held") });
  await retry("the query", () => source.held.has("held"));
  const live = await b.ada.get(`/i/${slug}/live`);
  const measureCache = async () => Number((await (await b.ada.get("/metrics")).text()).match(/^\w*rooms_bytes (\d+)/m)[1]);
  assert.ok((await measureCache()) > 0);

  await a.ada.send("delete-incident", { slug, confirmation: slug });
  await assert.rejects(b.ada.get(`/i/${slug}/state`), /404/);
  assert.match(await live.text(), /event: reload/);
  await retry("the query to be aborted", () => !source.held.has("held"));
  await retry("an empty cache", async () => (await measureCache()) === 0);
});
