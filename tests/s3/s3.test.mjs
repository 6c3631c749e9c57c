// Evidence in a real S3-compatible server. Run with `cargo xtask s3`.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { after, test } from "node:test";
import { promisify } from "node:util";
import { PASSWORD, retry } from "../support/cluster.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { psql, startPostgres } from "../support/postgres.mjs";
import { assertReleasedHeads, succeed, unpackFixture } from "../support/released.mjs";
import { runCommand, startInstallation, startRelay } from "../browser/storage.mjs";
import { startSeaweedFs } from "./seaweedfs.mjs";

const postgres = await startPostgres();
const s3 = await startSeaweedFs();
after(() => Promise.all([postgres.stop(), s3.stop()]));

const configure = (prefix) => ({ ...s3.env, INQUEST_DATABASE: postgres.createDatabase(), INQUEST_EVIDENCE_STORE: `s3://evidence/${prefix}` });

test("the blob contract holds", async () => {
  const variables = Object.entries({ ...s3.env, BUCKET: "s3://evidence/contract" }).map(([name, value]) => [`INQUEST_TEST_${name}`, value]);
  const env = { ...process.env, ...Object.fromEntries(variables) };
  const { stdout } = await promisify(execFile)("cargo", ["test", "--test", "store", "--", "--ignored", "blobs_work_in_s3"], { env });
  assert.match(stdout, /ok\. 1 passed/);
});

test("an upload goes to the bucket, downloads intact, and is deleted by a redaction", async (t) => {
  const env = configure("upload");
  const { ada, slug, request, upload } = await startInstallation(t, env);
  const before = await s3.measure("upload");
  const content = `${randomBytes(2_000_000).toString("hex").replace(/.{80}/g, "$&\n")}password hunter2\n`;
  assert.ok((await upload(content)).ok);
  assert.ok((await s3.measure("upload")) > 2_000_000);
  assert.equal(psql(env.INQUEST_DATABASE, "select count(*) from blob_chunks"), "0");
  assert.ok((await (await request(`/i/${slug}/E-1/raw`)).text()) === content);

  await confirmRedaction(ada.send, { slug, text: "hunter2", why: "A password." });
  assert.equal(await s3.measure("upload"), before);
  assert.equal((await request(`/i/${slug}/E-1/raw`)).status, 404);
  assert.ok((await runCommand(["verify", slug], env)).ok);
});

test("deleting an incident removes its evidence from the bucket", async (t) => {
  const env = configure("deletion");
  const { slug, request, upload } = await startInstallation(t, env);
  const before = await s3.measure("deletion");
  assert.ok((await upload(randomBytes(100_000))).ok);
  assert.ok((await s3.measure("deletion")) > before + 100_000);

  const deleted = await runCommand(["incident", "delete", slug, "--confirm", slug], env);
  assert.ok(deleted.ok, deleted.output);
  assert.equal(await s3.measure("deletion"), before);
  assert.equal((await request(`/i/${slug}/E-1/raw`)).status, 404);
});

test("an outage of the bucket affects only evidence, and a redaction finishes afterwards", async (t) => {
  const relay = await startRelay(s3.port);
  const env = { ...configure("outage"), AWS_ENDPOINT_URL: `http://127.0.0.1:${relay.port}` };
  const { ada, slug, request, upload } = await startInstallation(t, env);
  const before = await s3.measure("outage");
  assert.ok((await upload("password hunter2")).ok);

  relay.down = true;
  assert.equal((await upload("another file")).status, 503);
  assert.equal((await request(`/i/${slug}/E-1/raw`)).status, 503);
  assert.equal((await request(`/i/${slug}`)).status, 200);
  assert.ok((await runCommand(["reindex"], env)).ok);
  const { output } = await runCommand(["verify", slug], env);
  assert.ok(output.includes("could not check") && !output.includes("not whole"), output);
  await assert.rejects(confirmRedaction(ada.send, { slug, text: "hunter2", why: "A password." }), /503/);
  await assert.rejects(confirmRedaction(ada.send, { slug, text: "", evidence: "E-1", why: "A password." }), /recorded, but/);
  relay.down = false;
  await retry("the deletion", async () => (await s3.measure("outage")) === before);
});

test("another location or wrong credentials are refused", async () => {
  const env = configure("mine");
  assert.ok((await runCommand(["user", "add", "Ada"], env, PASSWORD)).ok);
  async function assertRefused(changes, cause) {
    const { ok, output } = await runCommand(["reindex"], { ...env, ...changes });
    assert.match(output, cause);
    assert.ok(!ok && !output.includes("hunter2"));
  }
  await assertRefused({ INQUEST_EVIDENCE_STORE: undefined }, /in s3:\/\/evidence\/mine, not in Postgres/);
  await assertRefused({ INQUEST_EVIDENCE_STORE: "s3://evidence/other" }, /not in s3:\/\/evidence\/other/);
  await assertRefused({ AWS_SECRET_ACCESS_KEY: "hunter2" }, /SignatureDoesNotMatch/);
  psql(env.INQUEST_DATABASE, "update settings set value = 'another' where name = 'id'");
  await assertRefused({}, /does not belong to this database/);
});

test("released data migrates into the bucket, and a backup takes it out again", async (t) => {
  const [env, data] = [configure("migrated"), await unpackFixture(t, "0.1.0/data")];
  for (const args of [["migrate", "--data", data], ["backup", `${data}/backup.tar`]]) {
    const { ok, output } = await runCommand(args, env);
    assert.ok(ok, output);
  }
  assert.equal(psql(env.INQUEST_DATABASE, "select count(*) from blob_chunks"), "0");
  succeed(["restore", `${data}/backup.tar`, "--data", `${data}/restored`]);
  assertReleasedHeads(["--data", `${data}/restored`]);
});
