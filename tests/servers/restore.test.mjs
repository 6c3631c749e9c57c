// The main path from SQLite to PostgreSQL, into a backup and back. transfer.test.mjs has the failures and the other directions.

import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { desk, post, signIn } from "../browser/desk.mjs";
import { sample } from "../browser/stub.mjs";
import { startServer } from "../browser/support.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { createJoinLink } from "../support/forms.mjs";
import { openIncident, runSql } from "../support/operator.mjs";
import { psql, startPostgres } from "../support/postgres.mjs";
import { INCIDENTS, PASSWORD, assertFails, assertReleasedContent, assertReleasedHeads, succeed, unpackFixture } from "../support/released.mjs";
import { dumpRows, listCopiedTables } from "../support/tables.mjs";

test("released data keeps every row, hash and credential through migration, backup and restore", async (t) => {
  const postgres = await startPostgres();
  const servers = [];
  t.after(() => Promise.all(servers.map((server) => server.stop())).finally(postgres.stop));
  const [data, database] = [await unpackFixture(t, "0.1.0/data"), postgres.createDatabase()];
  const migrate = ["migrate", "--data", data, "--database", database];
  const old = await startServer(["serve"], { data });
  servers.push(old);
  const ada = await signIn(old.address, "Ada", PASSWORD);
  const slug = await openIncident(ada, "Größe");
  await ada.send("upload-token", { slug, stream: "files" });
  const link = await createJoinLink(ada.send, { slug, role: "reader", hours: "1" });
  const token = createToken(data, "Script", { user: "Ada" });
  const credential = createToken(data, "Laptop", { user: "Ada", agent: true });
  const [alertToken] = (await ada.send("create-alert-token", { name: "Alertmanager" })).steps.match(/inq_alerts_\w+/);
  const deleted = await openIncident(ada, "False alarm");
  succeed(["user", "disable", "Bob", "--data", data]);
  runSql(data, "insert into identities select actor_id, 'https://id.example', 'bob', '[]', 1 from people where name = 'Bob'");
  runSql(data, "create table _replication_tool (id)");
  assertFails(migrate, /a server or another command is using/);
  await old.stop();
  // Beside a running server, this command may have to leave the erasing to that server, and then fails.
  succeed(["incident", "delete", deleted, "--confirm", deleted, "--data", data]);

  const { stdout, stderr } = succeed(migrate);
  assert.match(stderr, /Copying events: (\d+) of \1\n/);
  for (const { head } of Object.values(INCIDENTS)) assert.ok(stdout.includes(head));
  assertReleasedHeads(["--database", database]);
  assert.equal(psql(database, "select count(*) from pg_stats where tablename = 'ledgers' and attname = 'slug'"), "0", "a redaction could not reach these samples");
  const counts = listCopiedTables(database).map((table) => `select '${table}', count(*) from ${table}`).join(" union ") + " order by 1";
  assert.equal(psql(database, counts), runSql(data, counts));
  assert.doesNotMatch(psql(database, counts), /\|0$/m, "this test must put a row into every table");

  const [archive, restored, rows] = [join(data, "backup.tar"), postgres.createDatabase(), dumpRows(database)];
  succeed(["backup", archive, "--database", database]);
  succeed(["restore", archive, "--database", restored]);
  assert.equal(dumpRows(restored), rows);

  servers.push(await startServer(["serve", "--database", restored]));
  const { address } = servers.at(-1);
  await assertReleasedContent(desk(address, ada.cookie));
  await signIn(address, "Ada", PASSWORD);
  await assert.rejects(signIn(address, "Bob", PASSWORD));
  assert.equal((await post(address, undefined, "join", { secret: link.address.split("/").pop(), name: "Gil" })).status, 200);
  for (const secret of [token, credential]) assert.equal((await restClient(address, secret).call("/incidents")).items.length, 3);
  const alerts = JSON.parse(await sample("tickets/alert-1.json"));
  assert.ok((await restClient(address, alertToken).call("/webhooks/alertmanager", alerts)).incident);
});
