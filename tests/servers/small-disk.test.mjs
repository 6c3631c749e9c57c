// Freeing a full disk by deleting and redacting.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { PASSWORD, retry } from "../support/cluster.mjs";
import { signIn } from "../browser/desk.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { databaseContains, inquest, openIncident, runSql, scratchFolder } from "../support/operator.mjs";
import { runCommand } from "../browser/storage.mjs";
import { startServer } from "../browser/support.mjs";

/** A server with one large incident, whose disk has no room for another note. */
async function startFull(t) {
  const [tools, data] = [await scratchFolder(t), await scratchFolder(t)];
  const env = { LD_PRELOAD: join(tools, "small-disk.so"), DISK_SIZE_FILE: join(tools, "size"), DISK_FOLDER: data };
  execFileSync("cc", ["-shared", "-fPIC", "-o", env.LD_PRELOAD, fileURLToPath(new URL("small-disk.c", import.meta.url))]);
  inquest(["user", "add", "Ada", "--admin", "--data", data], PASSWORD);
  const server = await startServer(["serve"], { env, data });
  t.after(() => server.stop());
  const ada = await signIn(server.address, "Ada", PASSWORD);
  const [slug, other] = [await openIncident(ada, "Leak of hunter2"), await openIncident(ada, "Other")];
  const body = `${randomBytes(1_000_000).toString("hex").replace(/.{80}/g, "$&\n")}hunter2\n`;
  assert.ok((await fetch(`${server.address}/i/${slug}/s/files/upload?name=big.txt`, { method: "PUT", headers: { cookie: ada.cookie }, body })).ok);
  await retry("the reserve", () => statSync(join(data, "reserve")).size >= 8 << 20);

  function fill() {
    const files = readdirSync(data, { recursive: true }).map((name) => statSync(join(data, name)));
    writeFileSync(env.DISK_SIZE_FILE, String(files.reduce((sum, file) => sum + (file.isFile() ? file.size : 0), 0)));
  }
  const write = () => ada.send("write-paragraph", { slug: other, text: "A note." });
  fill();
  await assert.rejects(write(), /507/);
  return { server, env, data, ada, slug, fill, write };
}

test("an administrator deletes an incident on a full disk, and writing resumes", async (t) => {
  const { data, ada, slug, write } = await startFull(t);
  await ada.send("delete-incident", { slug, confirmation: slug });
  assert.equal(await databaseContains(data, "hunter2"), false);
  assert.equal(runSql(data, "select count(*) from audit_log where action = 'incident.deleted'"), "1");
  await retry("the reserve to be filled again", () => statSync(join(data, "reserve")).size >= 8 << 20);
  await write();
});

test("a redaction of a title and a file works on a full disk", async (t) => {
  const { data, ada, slug, write } = await startFull(t);
  assert.deepEqual((await confirmRedaction(ada.send, { slug, text: "hunter2", why: "A password." })).evidence, ["E-1"]);
  assert.equal(await databaseContains(data, "hunter2"), false);
  assert.equal(runSql(data, "select count(*) from audit_log where action = 'data.redacted'"), "1");
  await write();
  assert.equal(inquest(["verify", "leak-of-redacted", "--data", data]).status, 0);
});

test("the command line lists and deletes on a full disk while the server is stopped", async (t) => {
  const { server, env, data, slug, fill } = await startFull(t);
  await server.stop();
  fill();
  assert.match((await runCommand(["incident", "list", "--data", data], env)).output, /1\.\d+ MB +Leak of hunter2/);
  const deleted = await runCommand(["incident", "delete", slug, "--confirm", slug, "--data", data], env);
  assert.ok(deleted.ok, deleted.output);
  assert.equal(await databaseContains(data, "hunter2"), false);
});
