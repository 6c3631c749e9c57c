// Certificates, URLs and poolers in front of a real PostgreSQL server. psql is the reference for what to trust.

import assert from "node:assert/strict";
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chownSync, copyFileSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { after, test } from "node:test";
import { retry } from "../support/cluster.mjs";
import { openIncident, scratchFolder } from "../support/operator.mjs";
import { findProgram, psql, startPostgres } from "../support/postgres.mjs";
import { runCommand, startInstallation } from "../browser/storage.mjs";
import { findFreePort } from "../support/ports.mjs";

const postgres = await startPostgres();
after(() => postgres.stop());
const owner = statSync(postgres.folder);
const file = (name) => join(postgres.folder, name);
const openssl = (command) => execFileSync("openssl", command.trim().split(" "), { cwd: postgres.folder, stdio: "pipe" });
const KEY = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";
const SIGNED = "-CA ca.crt -CAkey ca.key -addext basicConstraints=CA:false";
const create = (name, subject, flags = "") => openssl(`req -x509 ${KEY} -subj /CN=${subject} -keyout ${name}.key -out ${name}.crt ${flags}`);
create("ca", "ca");
create("other", "other");
create("issued", "database", `${SIGNED} -addext subjectAltName=IP:127.0.0.1`);

async function presentCertificate(name) {
  for (const extension of ["crt", "key"]) copyFileSync(file(`${name}.${extension}`), file(`server.${extension}`));
  chownSync(file("server.key"), owner.uid, owner.gid);
  psql(`${postgres.url}/postgres`, "alter system set ssl = on; alter system set ssl_ca_file = 'ca.crt'");
  await postgres.restart();
}

const database = postgres.createDatabase();
assert.ok((await runCommand(["user", "add", "Ada", "--database", database], {}, "a password for tests")).ok);
const connect = (query, env = {}) => runCommand(["user", "list", "--database", `${database}?${query}`], env);
const psqlConnects = (query, env) => spawnSync(findProgram("psql"), [`${database}?${query}`, "--command=select"], { env }).status === 0;

async function assertConnects(query, env) {
  const { ok, output } = await connect(query, env);
  assert.ok(ok, output);
}

async function assertRefused(query, cause, env) {
  const { ok, output } = await connect(query, env);
  assert.equal(ok, false, query);
  assert.match(output, cause);
}

test("sslrootcert replaces the system's authorities", async () => {
  await presentCertificate("issued");
  const system = { SSL_CERT_FILE: file("ca.crt") };
  for (const mode of ["require", "verify-ca", "verify-full"]) {
    for (const [query, env] of [
      [`sslmode=${mode}&sslrootcert=${file("other.crt")}`, system],
      [`sslmode=${mode}`, { ...system, PGSSLROOTCERT: file("other.crt") }],
    ]) {
      assert.equal(psqlConnects(query, env), false);
      await assertRefused(query, /UnknownIssuer[^]*Set sslrootcert/, env);
    }
    await assertConnects(`sslmode=${mode}&sslrootcert=${file("ca.crt")}`, { SSL_CERT_FILE: file("other.crt") });
  }
});

test("sslrootcert=system verifies with the system's authorities", async () => {
  await presentCertificate("issued");
  const system = { SSL_CERT_FILE: file("ca.crt") };
  await assertConnects("sslrootcert=system", system);
  await assertConnects("sslrootcert=system&sslmode=verify-full", system);
  await assertRefused("sslrootcert=system", /UnknownIssuer/, { SSL_CERT_FILE: file("other.crt") });
  await assertRefused("sslrootcert=system&sslmode=verify-ca", /needs sslmode=verify-full/, system);
});

test("a self-signed certificate is trusted if sslrootcert is that certificate", async () => {
  create("self", "database", "-addext subjectAltName=IP:127.0.0.1");
  await presentCertificate("self");
  await assertConnects(`sslmode=verify-full&sslrootcert=${file("self.crt")}`);
  await assertRefused(`sslmode=verify-full&sslrootcert=${file("self.crt")}&host=localhost`, /not valid for name/);
  await assertRefused(`sslmode=verify-ca&sslrootcert=${file("ca.crt")}`, /UnknownIssuer/);
});

test("a certificate with only a common name passes verify-ca, and verify-full says what it lacks", async () => {
  create("common", "localhost");
  await presentCertificate("common");
  await assertConnects(`sslmode=verify-ca&sslrootcert=${file("common.crt")}`);
  await assertRefused(`sslmode=verify-full&sslrootcert=${file("common.crt")}&host=localhost`, /subjectAltName.*Reissue/);
});

test("a version 1 certificate is refused with advice to reissue it", async () => {
  openssl(`req -new ${KEY} -subj /CN=localhost -keyout old.key -out old.csr`);
  // From 3.2, OpenSSL writes version 1 only on request.
  const isRecent = spawnSync("openssl", ["req", "-help"], { encoding: "utf8" }).stderr.includes("-x509v1");
  openssl(`${isRecent ? "req -x509v1" : "x509 -req"} -in old.csr -CA ca.crt -CAkey ca.key -out old.crt`);
  await presentCertificate("old");
  for (const query of ["", `sslmode=verify-ca&sslrootcert=${file("ca.crt")}`]) await assertRefused(query, /version 1.*Reissue/);
});

test("a client certificate is presented, and no socket is left behind", async (t) => {
  create("client", "inquest", SIGNED);
  writeFileSync(file("pg_hba.conf"), "host postgres all 127.0.0.1/32 trust\nhostssl all all 127.0.0.1/32 cert\n");
  t.after(() => writeFileSync(file("pg_hba.conf"), "host all all 127.0.0.1/32 trust\n"));
  await presentCertificate("issued");
  const [query, TMPDIR] = [`sslmode=verify-full&sslrootcert=${file("ca.crt")}`, await scratchFolder(t)];
  await assertConnects(`${query}&sslcert=${file("client.crt")}&sslkey=${file("client.key")}`, { TMPDIR });
  await assertRefused(query, /requires a valid client certificate/, { TMPDIR });
  assert.deepEqual(readdirSync(TMPDIR), []);
});

test("a server with sslrootcert reports an outage and recovers from it", async (t) => {
  await presentCertificate("issued");
  const { ada, request } = await startInstallation(t, { INQUEST_DATABASE: `${postgres.createDatabase()}?sslmode=verify-full&sslrootcert=${file("ca.crt")}` });
  const readMetrics = async () => (await request("/metrics")).text();
  assert.match(await readMetrics(), /^inquest_database_up 1$/m);
  await postgres.shutDown("immediate");
  const [metrics] = await Promise.all([readMetrics(), assert.rejects(openIncident(ada, "Down"), /503/)]).finally(postgres.start);
  assert.match(metrics, /^inquest_database_up 0$/m);
  await retry("readiness", async () => (await request("/readyz")).ok);
  await openIncident(ada, "Recovered");
});

test("a list of hosts is refused as such", async () => {
  const host = `127.0.0.1:${postgres.port}`;
  for (const address of [`${host},${host}/db`, `127.0.0.1,${host}/db`, `${host}/db?host=127.0.0.1,127.0.0.1`]) {
    const { output } = await runCommand(["user", "list", "--database", `postgres://ada:hunter2@${address}`], {});
    assert.match(output, /only one host is supported/);
    assert.doesNotMatch(output, /hunter2/);
  }
  await assertConnects("password=a,b");
});

async function startPgBouncer(t, mode) {
  const port = await findFreePort();
  writeFileSync(file("users.txt"), '"inquest" ""\n');
  const settings = { listen_addr: "127.0.0.1", listen_port: port, unix_socket_dir: "", auth_type: "trust", auth_file: "users.txt", pool_mode: mode, ignore_startup_parameters: "extra_float_digits" };
  const lines = Object.entries(settings).map((pair) => pair.join(" = "));
  writeFileSync(file("pgbouncer.ini"), ["[databases]", `* = host=127.0.0.1 port=${postgres.port}`, "[pgbouncer]", ...lines, ""].join("\n"));
  const env = { PATH: `${process.env.PATH}:/usr/sbin` };
  const pooler = spawn("pgbouncer", ["pgbouncer.ini"], { cwd: postgres.folder, env, uid: owner.uid, gid: owner.gid, stdio: ["ignore", "ignore", "pipe"] });
  const ended = once(pooler, "exit");
  t.after(() => pooler.kill("SIGQUIT") && ended);
  await new Promise((resolve, reject) => {
    createInterface({ input: pooler.stderr }).on("line", (line) => line.includes("process up") && resolve());
    ended.then(() => reject(new Error("PgBouncer exited")), reject);
  });
  return port;
}

test("PgBouncer works with session pooling, and transaction pooling is named as the cause", async (t) => {
  await assertConnects(`port=${await startPgBouncer(t, "session")}`);
  await assertRefused(`port=${await startPgBouncer(t, "transaction")}`, /connection pooler[^]*pool_mode = session/);
});
