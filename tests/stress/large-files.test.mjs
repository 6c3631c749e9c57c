// Large files are viewed and downloaded whole, in bounded memory.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { readFile, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, test } from "node:test";
import { confirmRedaction } from "../support/forms.mjs";
import { MAX_FILE_BYTES, buildFile, download, readPeakMemory, runConcurrently, startIdleServer, upload } from "../support/load.mjs";

const MEMORY_LIMIT_MIB = 320;

let server;
beforeEach(async () => {
  server = await startIdleServer();
});
afterEach(() => server.stop());

const read = async (path) => (await server.ada.get(`/i/${server.slug}/${path}`)).text();

async function assertBoundedMemory(limit = MEMORY_LIMIT_MIB) {
  const peak = await readPeakMemory(server);
  assert.ok(peak < limit, `the server took ${peak} MiB`);
}

for (const format of ["csv", "json"]) {
  test(`concurrent readers see the row count of a 32 MiB ${format} file in bounded memory`, async () => {
    const { text, rows } = buildFile(format, MAX_FILE_BYTES);
    await upload(server, `large.${format}`, text);
    for (const html of await runConcurrently(2, () => read("s/prometheus"))) assert.ok(html.includes(`${rows} entries`));
    await assertBoundedMemory();
  });
}

test("a JSON file with millions of values and no entries is shown in bounded memory", async () => {
  await read(await upload(server, "dump.json", `{"samples":[${"0,".repeat(8_000_000)}0]}`));
  await assertBoundedMemory();
});

test("downloads that wait for their readers hold little memory", async () => {
  await upload(server, "large.bin", Buffer.alloc(MAX_FILE_BYTES, 0xff));
  const headers = { cookie: server.ada.cookie, "accept-encoding": "identity" };
  const start = (index) => fetch(`${server.address}/i/${server.slug}/${index % 2 ? "post-mortem.json" : "E-1/raw"}`, { headers });
  const waiting = await runConcurrently(16, start);
  assert.ok(waiting.every((response) => response.ok));
  assert.equal(await download(server, `/i/${server.slug}/E-1/raw`), MAX_FILE_BYTES);
  await Promise.all(waiting.map((response) => response.body.cancel()));
  // Streaming peaks between 250 and 340 MiB. Buffering either kind of download would add 256.
  await assertBoundedMemory(448);
});

test("downloads of several chunks are complete", async () => {
  const { text, rows } = buildFile("log", 500_000);
  const files = [text, "x".repeat(3 * 2 ** 17), "short"];
  for (const file of files) assert.equal(await read(`${await upload(server, "file", file)}/raw`), file);
  const { bodies } = JSON.parse(await read("post-mortem.json"));
  assert.deepEqual(bodies.map((body) => body.bytes), files.map((file) => Buffer.from(file).toString("base64")));
  assert.equal(await read("E-1/table.csv"), `time,fields,message\n${text.replaceAll("Z ", "Z,,")}\n`, `${rows} rows`);
});

test("the download of a damaged file fails", async () => {
  await upload(server, "file", buildFile("log", 500_000).text);
  const folder = join(server.data, "bodies");
  for (const name of (await readdir(folder, { recursive: true })).filter((name) => name.endsWith(".json"))) {
    const facts = JSON.parse(await readFile(join(folder, name), "utf8"));
    await writeFile(join(folder, name), JSON.stringify({ ...facts, sha256: "0".repeat(64) }));
  }
  await assert.rejects(read("E-1/raw"));
  await assert.rejects(read("post-mortem.json"));
});

test("a redaction removes a cached result, chart and list row", async () => {
  const { slug } = server;
  await upload(server, "describe.txt", "Topic: hunter2pass\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\n");
  await server.ada.send("write-stand", { slug, text: "hunter2pass has leaked" });
  const showsSecret = () =>
    Promise.all(["/", `/i/${slug}/E-1`].map(async (path) => (await (await server.ada.get(path)).text()).includes("hunter2pass")));
  assert.deepEqual(await showsSecret(), [true, true]);
  await read("E-1/chart.json");
  await confirmRedaction(server.ada.send, { slug, text: "hunter2pass", evidence: "", why: "A password" });
  assert.deepEqual(await showsSecret(), [false, false]);
  await assert.rejects(read("E-1/chart.json"), /404/);
});
