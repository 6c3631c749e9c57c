// Files that are slow to read do not hold up query results, redactions or other searches.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { open, readdir, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { createToken, restClient } from "../support/agents.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { buildFile, download, upload } from "../support/load.mjs";
import { startPrometheusRoom } from "../browser/stub.mjs";

for (const [size, files, bytes] of [["small", 4, 1_000], ["large", 1, 1_200_000]]) {
  test(`a ${size} result is read while ${size} files occupy their queue`, { timeout: 120_000 }, async (context) => {
    const result = [{ metric: { padding: "x".repeat(bytes) }, value: [1_789_045_200, "7"] }];
    const server = await startPrometheusRoom((_, response) => {
      response.writeHead(200, { "content-type": "application/json" });
      response.end(JSON.stringify({ status: "success", data: { resultType: "vector", result } }));
    });
    const pipes = [];
    context.after(async () => {
      await Promise.all(pipes.map((pipe) => pipe.close()));
      process.kill(server.pid, "SIGKILL");
      await server.stop();
    });
    const ids = [];
    for (let index = 0; index < files; index += 1) ids.push(await upload(server, `${index}.log`, buildFile("log", bytes + 100 * index).text));

    // The server blocks on a named pipe. Opening the other end returns once it has begun to read.
    const entries = await readdir(join(server.data, "bodies"), { recursive: true, withFileTypes: true });
    const paths = entries.filter((entry) => entry.isFile() && !entry.name.endsWith(".json")).map((entry) => join(entry.parentPath, entry.name));
    assert.equal(paths.length, files);
    for (const path of paths) await rm(path);
    execFileSync("mkfifo", paths);
    for (const id of ids) download(server, `/i/${server.slug}/${id}`).catch(() => {});
    for (const path of paths) pipes.push(await open(path, "w"));

    const slug = await server.ada.send("start-incident", { title: "Other", severity: "3", onset: "", description: "", labels: "", "sources[0]": "prometheus", streams: "", solo: "on" });
    const rest = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${slug}`);
    assert.equal((await rest.call("/queries", { stream: "prometheus", query: "up" })).outcome, "value");
  });
}

test("a slow search holds up no other incident, and ends when its client leaves", { timeout: 60_000 }, async (context) => {
  const server = await startPrometheusRoom((_, response) => response.writeHead(503).end());
  let pipe;
  context.after(async () => {
    await pipe?.close();
    process.kill(server.pid, "SIGKILL");
    await server.stop();
  });
  const token = createToken(server.data, "Script", { user: "Ada" });
  const { text, rows } = buildFile("log", 1_200_000);
  const file = await upload(server, "slow.log", text);
  const names = await readdir(join(server.data, "bodies"), { recursive: true });
  const path = join(server.data, "bodies", names.find((name) => name.endsWith(".zst")));
  const rest = restClient(server.address, token, `/incidents/${server.slug}`);
  await rest.call("/logs", { file, show: "counts" });
  await rename(path, `${path}.kept`);
  execFileSync("mkfifo", [path]);
  const [search, url] = [{ file, show: "counts", query: "slow" }, `${server.address}/api/v1/incidents/${server.slug}/logs`];
  const request = { method: "POST", headers: { authorization: `Bearer ${token}` }, body: JSON.stringify(search) };
  const first = fetch(url, request).catch(() => {});
  pipe = await open(path, "w");

  const slug = await server.ada.send("start-incident", { title: "Other", severity: "3", onset: "", description: "", labels: "", "sources[0]": "prometheus", streams: "", solo: "on" });
  const other = await upload({ ...server, slug }, "other.log", text);
  const counted = await restClient(server.address, token, `/incidents/${slug}`).call("/logs", { file: other, show: "counts" });
  assert.match(JSON.stringify(counted.data), new RegExp(`\\b${rows}\\b`));
  assert.deepEqual((await confirmRedaction(server.ada.send, { slug, text: "request 0000007", why: "An ID." })).evidence, [other]);

  // An equal search waits for one that is running. The redaction cleared the cache, so start another.
  await pipe.close();
  await first;
  const client = new AbortController();
  fetch(url, { ...request, signal: client.signal }).catch(() => {});
  pipe = await open(path, "w");
  await rename(`${path}.kept`, path);
  client.abort();
  await rest.call("/logs", search);
});

test("large work that reads the same files in any order never waits for itself", { timeout: 60_000 }, async (context) => {
  const server = await startPrometheusRoom((_, response) => response.writeHead(503).end());
  context.after(async () => {
    process.kill(server.pid, "SIGKILL");
    await server.stop();
  });
  const rest = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${server.slug}`);
  const spans = Array.from({ length: 30 }, (_, index) => ({ traceId: String(index + 1), id: "1", name: "get", kind: "SERVER", localEndpoint: { serviceName: "web" }, timestamp: 1_789_045_200e6 + index, duration: 870_000 }));
  // Any gzip file is large work.
  const files = [];
  for (let index = 0; index < 4; index += 1) files.push(await upload(server, `${index}.json.gz`, gzipSync(JSON.stringify(spans) + " ".repeat(index))));

  const stream = "prometheus";
  const use = (id, other) => [
    rest.call("/calculations", { stream, sql: `SELECT count(*) FROM ${id.replace("-", "_")}, ${other.replace("-", "_")}` }).then(({ data }) => assert.match(JSON.stringify(data), /\b900\b/)),
    rest.call(`/analyses/traces?evidence=${other}&healthy=${id}`).then(({ coverage }) => assert.match(coverage, /^30 traces .* against 30 /)),
    rest.call("/findings", { stream, text: "A request took 870 ms.", evidence: [other] }),
    download(server, `/i/${server.slug}/${other}`),
    download(server, `/i/${server.slug}/post-mortem.html`),
  ];
  await Promise.all(files.flatMap((id, index) => use(id, files.at(index - 1))));
});
