// Deletion across servers, on a replicated database and in a bucket, and a bucket that refuses requests.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { buffer } from "node:stream/consumers";
import { after, test } from "node:test";
import { describeSource, openSoloIncident, queryFields, retry, startCluster, startCountingSource } from "./cluster.mjs";
import { psql, startPostgres } from "./postgres.mjs";
import { runCommand, startInstallation } from "./storage.mjs";

const postgres = await startPostgres({ wal_level: "logical" });
after(() => postgres.stop());

/** An S3 bucket in memory. While `failure` is set to a status and an error code, it answers with those. */
async function startBucket(t) {
  const bucket = { objects: new Map(), failure: undefined };
  const headers = { etag: '"1"', "last-modified": new Date(0).toUTCString() };
  const server = createServer(async (request, response) => {
    const [url, body] = [new URL(request.url, "http://127.0.0.1"), await buffer(request)];
    const [key, prefix] = [url.pathname.slice("/evidence/".length), url.searchParams.get("prefix")];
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
  return { bucket, env, ...(await startInstallation(t, env)) };
}

test("redaction and deletion work on a database that publishes all its tables", async (t) => {
  const database = postgres.createDatabase();
  const { ada, slug, upload } = await startInstallation(t, { INQUEST_DATABASE: database });
  psql(database, "create publication everything for all tables");
  await ada.send("write-paragraph", { slug, text: "The password is hunter2." });
  assert.ok((await upload("a file")).ok);
  await ada.send("redact", { slug, text: "hunter2", why: "A password." });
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

  assert.equal(await ada.send("open-incident", { title: "Storage fails", severity: "2", onset: "", description: "", labels: "", streams: "files" }), slug);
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
