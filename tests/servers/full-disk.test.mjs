// The server while its disk is full, and afterwards.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { createToken, restClient } from "../support/agents.mjs";
import { signIn } from "../browser/desk.mjs";
import { inquest, openIncident, runSql, scratchFolder, upload } from "../support/operator.mjs";
import { startServer } from "../browser/support.mjs";

async function start(t) {
  const folder = await scratchFolder(t);
  const [library, flag] = [join(folder, "full-disk.so"), join(folder, "full")];
  execFileSync("cc", ["-shared", "-fPIC", "-o", library, fileURLToPath(new URL("full-disk.c", import.meta.url))]);
  const server = await startServer(["serve"], { env: { LD_PRELOAD: library, DISK_FULL_FLAG: flag } });
  t.after(() => server.stop());
  inquest(["user", "add", "Ada", "--data", server.data], "a password for tests");
  const ada = await signIn(server.address, "Ada", "a password for tests");
  return { ...server, ada, slug: await openIncident(ada, "Disk"), fillDisk: () => writeFile(flag, ""), freeDisk: () => rm(flag) };
}

test("writing resumes without a restart each time space is freed", async (t) => {
  const { ada, slug, data, fillDisk, freeDisk } = await start(t);
  for (const round of [1, 2, 3]) {
    const write = () => ada.send("write-paragraph", { slug, command_id: `paragraph-${round}`, text: `Round ${round}.` });
    await fillDisk();
    await assert.rejects(write());
    await freeDisk();
    assert.deepEqual((await write()).ids, [`N-${round}`]);
  }
  assert.equal(inquest(["verify", slug, "--data", data]).status, 0);
});

test("a failed write names the full disk, even when it cannot be logged", async (t) => {
  const { ada, slug, address, fillDisk } = await start(t);
  await fillDisk();
  await assert.rejects(ada.send("write-paragraph", { slug, text: "A note." }), /507.*disk is full/);
  await assert.rejects(openIncident(ada, "Another"), /507.*disk is full/);
  assert.equal(await upload(address, slug, { cookie: ada.cookie }), 507);
});

test("REST reports a full disk as a server error", async (t) => {
  const { slug, address, data, fillDisk } = await start(t);
  const { send } = restClient(address, createToken(data, "Script", { user: "Ada" }), `/incidents/${slug}`);
  await fillDisk();
  for (const { status, body } of [await send("/note", { text: "A note." }), await send("/streams/files/files?name=a.log", "content")]) {
    assert.deepEqual([status, body.code], [507, "disk_full"]);
  }
});

test("reading works although the session cannot be extended", async (t) => {
  const { ada, slug, data, fillDisk } = await start(t);
  runSql(data, "update sessions set last_seen_at_us = 0");
  await fillDisk();
  assert.equal((await (await ada.get(`/i/${slug}/state`)).json()).state.incident.title, "Disk");
});

test("/readyz follows the disk, while /healthz stays up", async (t) => {
  const { ada, fillDisk, freeDisk } = await start(t);
  await fillDisk();
  await assert.rejects(ada.get("/readyz"), /503.*disk is full/);
  assert.equal((await ada.get("/healthz")).status, 200);
  await freeDisk();
  assert.equal((await ada.get("/readyz")).status, 200);
});
