// A data folder of an earlier release keeps a way back. transfer.test.mjs has the backup of an earlier PostgreSQL database.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { copyFile, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { signIn } from "../browser/desk.mjs";
import { startServer } from "../browser/support.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { databaseContains, runSql, scratchFolder } from "../support/operator.mjs";
import { PASSWORD, assertFails, assertReleasedHeads, succeed, unpackFixture } from "../support/released.mjs";

// Release 0.1.0 had three migrations.
const COPY = "inquest.db.schema-3";
const readSchema = (data) => runSql(data, "select max(version) from _sqlx_migrations");
const listCopies = async (data) => (await readdir(data)).filter((name) => name.startsWith("inquest.db."));

for (const [fixture, schema] of [["0.1.0/data", "3"], ["0.1.0-b425576/data", "9"], ["0.2.0/data", "11"]]) {
  test(`a backup leaves schema ${schema} in the folder and in the archive, which restores`, async (t) => {
    const [data, work] = [await unpackFixture(t, fixture), await scratchFolder(t)];
    const listEvents = (folder) => runSql(folder, "select hex(hash) from events order by 1");
    succeed(["backup", join(work, "backup.tar"), "--data", data]);
    execFileSync("tar", ["-xf", "backup.tar", "inquest.db"], { cwd: work });
    assert.deepEqual([readSchema(data), readSchema(work), await listCopies(data)], [schema, schema, []]);

    const restored = join(work, "restored");
    succeed(["restore", join(work, "backup.tar"), "--data", restored]);
    assert.equal(listEvents(restored), listEvents(data));
    assert.deepEqual(await listCopies(restored), []);
  });
}

test("the database of a later release is not backed up", async (t) => {
  const data = await scratchFolder(t);
  succeed(["user", "add", "Ada", "--data", data], PASSWORD);
  assert.deepEqual(await listCopies(data), []);
  runSql(data, "insert into _sqlx_migrations select max(version) + 1, 'later', installed_on, 1, checksum, 0 from _sqlx_migrations");
  assertFails(["backup", join(data, "backup.tar"), "--data", data], /was previously applied/);
});

test("a migration keeps a copy, which outlasts a restart but not a redaction", async (t) => {
  const data = await unpackFixture(t, "0.1.0/data");
  await writeFile(join(data, "inquest.db.schema-unfinished-killed"), "zeppelin");
  await (await startServer(["serve"], { data })).stop();
  const server = await startServer(["serve"], { data });
  t.after(() => server.stop());
  const ada = await signIn(server.address, "Ada", PASSWORD);

  const back = await unpackFixture(t, "0.1.0/data");
  await copyFile(join(data, COPY), join(back, "inquest.db"));
  assert.equal(readSchema(back), "3");
  assertReleasedHeads(["--data", back]);

  await confirmRedaction(ada.send, { slug: "small-incident", text: "zeppelin", why: "A name." });
  assert.deepEqual(await listCopies(data), []);
  assert.equal(await databaseContains(data, "zeppelin"), false);
});

test("a deletion removes the copy", async (t) => {
  const data = await unpackFixture(t, "0.1.0/data");
  succeed(["incident", "list", "--data", data]);
  assert.deepEqual(await listCopies(data), [COPY]);
  succeed(["incident", "delete", "small-incident", "--confirm", "small-incident", "--data", data]);
  assert.deepEqual(await listCopies(data), []);
});
