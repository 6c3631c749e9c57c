// Connecting to a real PostgreSQL server: TLS, passwords and outages.

import assert from "node:assert/strict";
import { execFile, execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { chownSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { promisify } from "node:util";
import { retry } from "../support/cluster.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { openIncident } from "../support/operator.mjs";
import { findProgram, psql, startPostgres } from "../support/postgres.mjs";
import { runCommand, startInstallation, startRelay } from "../browser/storage.mjs";

const postgres = await startPostgres();
after(() => postgres.stop());
const administer = (sql) => psql(`${postgres.url}/postgres`, sql);

function createCertificate(name, extra = "") {
  const command = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} -keyout ${name}.key -out ${name}.crt ${extra}`;
  execFileSync("openssl", command.trim().split(" "), { cwd: postgres.folder, stdio: "pipe" });
  const { uid, gid } = statSync(postgres.folder);
  chownSync(join(postgres.folder, `${name}.key`), uid, gid);
  return join(postgres.folder, `${name}.crt`);
}

test("an unprivileged role connects with TLS, and failures do not show its password", async (t) => {
  const [ca, otherCa] = [createCertificate("ca"), createCertificate("other")];
  createCertificate("server", "-CA ca.crt -CAkey ca.key -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:false");
  writeFileSync(join(postgres.folder, "pg_hba.conf"), "host all inquest 127.0.0.1/32 trust\nhostssl all app 127.0.0.1/32 scram-sha-256\n");
  administer("create user app password 'hunter2/@'; create database secure owner app; alter system set ssl = on;");
  await postgres.restart();
  const url = (query, host = "127.0.0.1") => `postgres://app:hunter2%2F%40@${host}:${postgres.port}/secure?${query}`;

  const { ada, slug, upload } = await startInstallation(t, { INQUEST_DATABASE: url(`sslmode=verify-full&sslrootcert=${ca}`) });
  assert.equal(administer("select bool_and(ssl) from pg_stat_ssl join pg_stat_activity using (pid) where usename = 'app'"), "t");
  assert.ok((await upload("a secret")).ok);
  await confirmRedaction(ada.send, { slug, text: "secret", why: "A key." });
  assert.equal(psql(`${postgres.url}/secure`, "select count(*) from blob_chunks"), "0");

  for (const [database, cause] of [
    [url("sslmode=require")],
    [url(`sslmode=verify-ca&sslrootcert=${ca}`, "localhost")],
    [url(`sslmode=verify-full&sslrootcert=${ca}`, "localhost"), /not valid for name/],
    [url(`sslmode=verify-full&sslrootcert=${otherCa}`), /UnknownIssuer/],
    [url(`sslmode=require&sslrootcert=${otherCa}`), /UnknownIssuer/],
    [url(`sslmode=verify-full&sslrootcert=${ca}.missing`), /ca\.crt\.missing/],
    [url("sslmode=disable"), /no encryption/],
    [url("password=hunter2"), /password authentication failed/],
    [url("dbname=postgres"), /no Inquest data/],
  ]) {
    await t.test(database.split("?")[1].replace(postgres.folder, ""), async () => {
      const { ok, output } = await runCommand(["reindex", "--database", database], {});
      assert.equal(ok, !cause, output);
      if (cause) assert.match(output, cause);
      assert.doesNotMatch(output, /hunter2/);
    });
  }
});

test("a failing database", async (t) => {
  // The relay needs to read the traffic.
  administer("alter system set ssl = off; select pg_reload_conf();");
  const database = postgres.createDatabase("failing");
  const relay = await startRelay(postgres.port);
  const env = { INQUEST_DATABASE: `postgres://inquest@127.0.0.1:${relay.port}/failing` };
  const { ada, slug, request } = await startInstallation(t, env);
  const unavailable = /503.*cannot use its database/;

  await t.test("a write whose reply is lost can be repeated", async () => {
    const fields = { command_id: randomUUID() };
    relay.loseReplyTo = "Only once";
    const count = () => psql(database, "select count(*) from events where position('Only once' in body) > 0");
    await assert.rejects(openIncident(ada, "Only once", fields), unavailable);
    assert.equal(count(), "1");
    await openIncident(ada, "Only once", fields);
    assert.equal(count(), "1");
  });

  await t.test("while it is down, pages, forms and the API answer 503", async () => {
    administer("alter database failing set default_transaction_read_only = on");
    await postgres.shutDown("immediate");
    const [api, ready] = await Promise.all([
      request("/api/v1/incidents", { headers: { authorization: `Bearer inq_${"0".repeat(64)}` } }),
      request("/readyz"),
      assert.rejects(ada.get(`/i/${slug}`), unavailable),
      assert.rejects(openIncident(ada, "Down"), unavailable),
    ]).finally(postgres.start);
    assert.deepEqual([ready.status, api.status, (await api.json()).code], [503, 503, "unavailable"]);
  });

  await t.test("while it is read-only, only writes fail, and the server recovers", async () => {
    await retry("a page", () => ada.get(`/i/${slug}`));
    assert.equal((await request("/readyz")).status, 503);
    await assert.rejects(openIncident(ada, "Read-only"), unavailable);
    administer("alter database failing reset default_transaction_read_only");
    await retry("readiness", async () => (await request("/readyz")).ok);
    await openIncident(ada, "Recovered");
  });

  await t.test("once it is ready again, a write succeeds although a reader kept a read-only connection busy", async () => {
    // Unlike `administer`, this lets the reader go on.
    const administerMeanwhile = (sql) => promisify(execFile)(findProgram("psql"), ["--no-psqlrc", "--command", sql, `${postgres.url}/postgres`]);
    // The reader's connection must still be busy when the write arrives, which is likely but not certain in one round.
    for (let round = 0; round < 5; round += 1) {
      administer(`alter database failing set default_transaction_read_only = on;
        select pg_terminate_backend(pid, 10000) from pg_stat_activity where datname = 'failing'`);
      await retry("a page", () => ada.get(`/i/${slug}`));
      let isReset = false;
      const reset = administerMeanwhile("alter database failing reset default_transaction_read_only").finally(() => (isReset = true));
      while (!isReset) await (await request("/rpc/incident-listing")).text();
      await reset;
      await retry("readiness", async () => (await request("/readyz")).ok);
      await openIncident(ada, `Recovered ${round}`);
    }
  });

  await t.test("another evidence store is refused", async () => {
    const bucket = { AWS_ACCESS_KEY_ID: "a", AWS_SECRET_ACCESS_KEY: "b", AWS_ENDPOINT_URL: `http://127.0.0.1:${relay.port}` };
    const { output } = await runCommand(["reindex", "--evidence-store", "s3://other"], { ...env, ...bucket });
    assert.match(output, /keeps its evidence in Postgres, not in s3:\/\/other/);
  });
});
