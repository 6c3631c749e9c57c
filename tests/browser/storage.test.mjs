// Redaction next to backups and other database readers, and the slugs that incidents are stored under.

import assert from "node:assert/strict";
import { execFile, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, open, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { promisify } from "node:util";
import { until } from "./desk.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { databaseContains, inquest, openIncident, scratchFolder } from "../support/operator.mjs";
import { startPrometheusRoom } from "./stub.mjs";
import { launchBrowser } from "./support.mjs";

let browser, server;
before(async () => {
  browser = await launchBrowser();
  server = await startPrometheusRoom((_, response) => response.writeHead(503).end());
});
after(async () => {
  await browser?.close();
  await server?.stop();
});

const redact = (slug, text) => confirmRedaction(server.ada.send, { slug, text, why: "A password." });

async function leak(secret) {
  const slug = await openIncident(server.ada, "Storage");
  await server.ada.send("add-paste-dated", { slug, stream: "files", title: `About ${secret}`, text: secret });
  return slug;
}

/** Holds a read transaction in another process, as a backup tool does. Returns a function that ends it. */
async function holdReadTransaction(t) {
  const script = "import sqlite3, sys; db = sqlite3.connect(sys.argv[1]); db.executescript('begin; select * from events'); print(); sys.stdin.read()";
  const reader = spawn("python3", ["-uc", script, join(server.data, "inquest.db")]);
  t.after(() => reader.kill());
  await once(reader.stdout, "data");
  return () => reader.stdin.end();
}

test("a redaction that a reader delays says so, and completes when the reader leaves", async (t) => {
  const slug = await leak("delayed-secret");
  const release = await holdReadTransaction(t);
  await assert.rejects(redact(slug, "delayed-secret"), /409.*still on disk/);
  assert.ok(await databaseContains(server.data, "delayed-secret"));
  assert.doesNotMatch(await (await server.ada.get(`/i/${slug}/state`)).text(), /delayed-secret/);
  await server.ada.send("write-paragraph", { slug, text: "Writing still works." });
  release();
  await until("the secret is erased", async () => !(await databaseContains(server.data, "delayed-secret")));
});

test("a backup that a redaction interrupts is complete and free of the secret", async (t) => {
  const [slug, restored] = [await leak("backup-secret"), await scratchFolder(t)];
  // The backup opens these pipes after its database snapshot and before any real body, and waits for a writer at each.
  const pipes = join(server.data, "bodies", "0");
  await mkdir(pipes);
  execFileSync("mkfifo", ["0.zst", "1.zst"], { cwd: pipes });
  const backup = promisify(execFile)(process.env.INQUEST_BIN, ["backup", join(restored, "backup.tar"), "--data", server.data]);
  await (await open(join(pipes, "0.zst"), "w")).close();
  await redact(slug, "backup-secret").finally(async () => {
    await rename(pipes, join(restored, "pipes"));
    await (await open(join(restored, "pipes", "1.zst"), "r+")).close();
  });
  assert.match((await backup).stderr, /interrupted by a redaction/);

  execFileSync("tar", ["-xf", "backup.tar"], { cwd: restored });
  const verified = inquest(["verify", slug, "--data", restored]);
  assert.equal(verified.status, 0, verified.stdout);
  assert.equal(await databaseContains(restored, "backup-secret"), false);
});

test("redacting a title removes the text from the slug", async () => {
  for (const expected of ["leak-of-redacted", "leak-of-redacted-2"]) {
    await redact(await openIncident(server.ada, "Leak of Hunter2Pass"), "Hunter2Pass");
    for (const path of ["/rpc/incident-listing", `/i/${expected}/post-mortem.json`]) {
      assert.doesNotMatch(await (await server.ada.get(path)).text(), /hunter2pass/i);
    }
    assert.equal(await databaseContains(server.data, "hunter2pass"), false);
    assert.equal(inquest(["verify", expected, "--data", server.data]).status, 0);
  }
});

test("import refuses a slug that is unusable in a URL, from --as or from the bundle", async (t) => {
  const data = await scratchFolder(t);
  const file = join(data, "bundle.json");
  const bundle = await (await server.ada.get(`/i/${server.slug}/post-mortem.json`)).json();
  await writeFile(file, JSON.stringify({ ...bundle, slug: "a/b" }));
  for (const options of [[], ...["", "_house", 'a"b/c d', "..", "a?b", "a".repeat(201)].map((slug) => ["--as", slug])]) {
    const { status, stderr } = inquest(["import", file, "--data", data, ...options]);
    assert.equal(status, 1, options.join(" "));
    assert.match(stderr, /is not a valid slug/);
  }
  assert.equal(inquest(["import", file, "--data", data, "--as", "INC-2026_09"]).status, 0);
});

test("in a browser, an open page follows the new slug and warns until the text is off the disk", async (t) => {
  const slug = await openIncident(server.ada, "Token swordfish exposed");
  const { context, page } = await server.open(browser, server.ada, `/i/${slug}`);
  await server.ada.send("write-paragraph", { slug, text: "The page is live." });
  await page.getByText("The page is live.").first().waitFor();
  const release = await holdReadTransaction(t);
  await assert.rejects(redact(slug, "swordfish"), /still on disk/);
  await page.waitForURL("**/i/token-redacted-exposed");
  const warning = page.getByText("Redacted text may still be on the server's disk");
  await warning.waitFor();
  release();
  await warning.waitFor({ state: "detached" });
  assert.equal(await databaseContains(server.data, "swordfish"), false);
  await context.close();
});
