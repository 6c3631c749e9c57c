// Migration, backup and restore between SQLite and PostgreSQL, and the flags that select the database.
// restore.test.mjs has the main path.

import assert from "node:assert/strict";
import { execFile, execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cp, mkdir, readFile, readdir, rm, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, test } from "node:test";
import { promisify } from "node:util";
import { queryFields } from "../support/cluster.mjs";
import { signIn, until } from "../browser/desk.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { inquest, openIncident, runSql, scratchFolder } from "../support/operator.mjs";
import { findProgram, psql, startPostgres } from "../support/postgres.mjs";
import {
  INCIDENTS, PASSWORD, assertFails, assertReleasedContent, assertReleasedHeads, fixturePath, readFixture, succeed, unpackFixture,
} from "../support/released.mjs";
import { dumpRows } from "../support/tables.mjs";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";
import { startServer } from "../browser/support.mjs";

const TRAPS = new URL("../../crates/traps/catalog", import.meta.url);
const PLAYBOOK = new URL("../../crates/playbooks/catalog/bad-deploy.toml", import.meta.url);

const postgres = await startPostgres();
after(() => postgres.stop());

async function serve(t, flags, data) {
  const server = await startServer(["serve", ...flags], { data });
  t.after(() => server.stop());
  return server;
}

/** Starts a command and returns once it waits for a lock on `table`. `resume` releases the lock. */
async function pauseAt(t, database, table, args) {
  const holder = spawn(findProgram("psql"), ["--no-psqlrc", "--quiet", database]);
  t.after(() => holder.kill());
  holder.stdin.write(`begin; lock ${table}; select 1;\n`);
  await once(holder.stdout, "data");
  const finished = promisify(execFile)(process.env.INQUEST_BIN, args);
  await until("the command waits", () => psql(database, "select 1 from pg_locks where not granted"));
  async function resume() {
    holder.stdin.end();
    await once(holder, "exit");
  }
  return { finished, resume };
}

test("a migration refuses damaged data, and can be repeated after being killed before or after its commit", async (t) => {
  const [damaged, data, database] = [await unpackFixture(t, "0.1.0/data"), await unpackFixture(t, "0.1.0/data"), postgres.createDatabase()];
  await rm(join(damaged, "bodies"), { recursive: true });
  assertFails(["migrate", "--data", damaged, "--database", database], /is damaged: event \d+: blob .* is missing/);

  const migrate = ["migrate", "--data", data, "--database", database];
  for (const [table, hasEvents] of [["previews", "f"], ["docs", "t"]]) {
    const { finished, resume } = await pauseAt(t, database, table, migrate);
    finished.child.kill("SIGKILL");
    await assert.rejects(finished);
    await resume();
    assert.equal(psql(database, "select exists (select from events)"), hasEvents);
  }
  succeed(migrate);
  assertReleasedHeads(["--database", database]);
  assert.doesNotMatch(succeed(["reindex", "--database", database]).stdout, /: [1-9]/);
});

test("small responses survive a backup, a restore and a migration", async (t) => {
  const answer = await sample("prometheus3/range.json");
  const { ada, data, slug, stop } = await startPrometheusRoom((_, response) => response.writeHead(200, { "content-type": "application/json" }).end(answer));
  t.after(stop);
  await ada.run(slug, queryFields("prometheus", "up"));
  const [archive, restored, database] = [join(data, "backup.tar"), join(await scratchFolder(t), "restored"), postgres.createDatabase()];
  succeed(["backup", archive, "--data", data]);
  succeed(["restore", archive, "--data", restored]);
  assert.equal(runSql(restored, "select count(*) from small_blobs"), "1");
  succeed(["migrate", "--data", restored, "--database", database]);
  for (const flags of [["--data", restored], ["--database", database]]) {
    const { bodies } = JSON.parse(succeed(["export", slug, "--format", "json", ...flags]).stdout);
    assert.deepEqual(bodies.map(({ bytes }) => bytes), [answer.toString("base64")]);
  }
});

test("existing data is never overwritten", async (t) => {
  const [data, database] = [await scratchFolder(t), postgres.createDatabase()];
  for (const flags of [["--data", data], ["--database", database]]) {
    succeed(["user", "add", "Zoe", ...flags], PASSWORD);
    assertFails(["restore", fixturePath("0.1.0/backup.tar.gz"), ...flags], /already contains other data/);
    assert.match(succeed(["user", "list", ...flags]).stdout, /^STATUS.*\n.*Zoe\n$/);
  }
  const rows = dumpRows(database);
  assertFails(["migrate", "--data", data, "--database", database], /already contains other data/);
  assert.equal(dumpRows(database), rows);
  assert.equal(psql(database, "select count(*) from blobs"), "0");
});

test("a backup of a running PostgreSQL installation restores to a folder, with playbooks and traps, and without redacted text", async (t) => {
  const [data, database] = [await scratchFolder(t), postgres.createDatabase()];
  succeed(["restore", fixturePath("0.1.0/backup.tar.gz"), "--database", database]);
  await cp(PLAYBOOK, join(data, "playbooks", "own playbook.toml"));
  await cp(TRAPS, join(data, "traps"), { recursive: true });
  const ada = await signIn((await serve(t, ["--database", database], data)).address, "Ada", PASSWORD);
  const slug = await openIncident(ada, "Leak");
  await ada.send("add-paste-dated", { slug, stream: "files", title: "About swordfish", text: "swordfish" });

  const [archive, restored] = [join(data, "backup.tar"), join(data, "new", "restored")];
  const { finished, resume } = await pauseAt(t, database, "uploads", ["backup", archive, "--data", data, "--database", database]);
  const redacted = confirmRedaction(ada.send, { slug, text: "swordfish", why: "A key." }).catch((error) => assert.match(error.message, /still on disk/));
  await until("the redaction", async () => !(await (await ada.get(`/i/${slug}/state`)).text()).includes("swordfish"));
  await resume();
  await redacted;
  assert.match((await finished).stderr, /interrupted by a redaction/);
  assert.equal((await readFile(archive)).includes("swordfish"), false);

  const playbook = join(restored, "playbooks", "own playbook.toml");
  await mkdir(join(playbook, ".."), { recursive: true });
  await writeFile(playbook, "different");
  assertFails(["restore", archive, "--data", restored], /own playbook.toml already contains other data/);
  await rm(join(data, "new"), { recursive: true });
  succeed(["restore", archive, "--data", restored]);
  assert.deepEqual(await readFile(playbook), await readFile(PLAYBOOK));
  assert.deepEqual(await readdir(join(restored, "traps")), await readdir(TRAPS));
  assertReleasedHeads(["--data", restored]);
  await assertReleasedContent(await signIn((await serve(t, [], restored)).address, "Ada", PASSWORD));
  assert.deepEqual(await readdir(data), ["backup.tar", "new", "playbooks", "traps"]);
});

test("a lost blob is reported at backup time, and the archive holds the other incidents", async (t) => {
  const [data, database] = [await unpackFixture(t, "0.1.0/data"), postgres.createDatabase()];
  succeed(["migrate", "--data", data, "--database", database]);
  const ledger = psql(database, "select ledger_id from ledgers where slug = 'lock-convoy'");
  psql(database, `delete from blob_chunks where upload_id = (select min(upload_id) from blobs where ledger_id = '${ledger}' and metadata is not null)`);
  await rm(join(data, "bodies", ledger), { recursive: true });
  for (const flags of [["--data", data], ["--database", database]]) {
    const work = await scratchFolder(t);
    const { status, stderr } = inquest(["backup", join(work, "backup.tar"), ...flags]);
    assert.equal(status, 2, stderr);
    assert.match(stderr, /lock-convoy is damaged: event \d+: blob .* is missing/);
    execFileSync("tar", ["-xf", "backup.tar"], { cwd: work });
    assert.ok(succeed(["verify", "small-incident", "--data", work]).stdout.includes(INCIDENTS["small-incident"].head));
  }
});

test("a read-only database can be verified and backed up", async (t) => {
  const [work, database] = [await scratchFolder(t), postgres.createDatabase()];
  succeed(["restore", fixturePath("0.1.0/backup.tar.gz"), "--database", database]);
  psql(database, `alter database ${psql(database, "select current_database()")} set default_transaction_read_only = on`);
  assertReleasedHeads(["--database", database]);
  succeed(["export", "small-incident", "--format", "json", "--out", join(work, "bundle.json"), "--database", database]);
  succeed(["backup", join(work, "backup.tar"), "--database", database]);
  succeed(["restore", join(work, "backup.tar"), "--data", join(work, "restored")]);
  assertReleasedHeads(["--data", join(work, "restored")]);
});

test("a backup leaves the schema of an earlier release in the database and in the archive, which restores", async (t) => {
  const [work, database] = [await scratchFolder(t), postgres.createDatabase()];
  // Older versions of psql lack these two commands.
  psql(database, (await readFile(fixturePath("0.1.0-b425576/postgres.sql"), "utf8")).replace(/^\\(un)?restrict .*/gm, ""));
  const archive = join(work, "backup.tar");
  succeed(["backup", archive, "--database", database]);
  execFileSync("tar", ["-xf", archive, "inquest.db"], { cwd: work });
  const schema = "select max(version) from _sqlx_migrations";
  assert.deepEqual([psql(database, schema), runSql(work, schema)], ["9", "9"]);

  const [restored, events] = [postgres.createDatabase(), "select hash from events order by 1"];
  succeed(["restore", archive, "--database", restored, "--data", join(work, "restored")]);
  assert.equal(psql(restored, events), psql(database, events));
});

test("a backup removes the scratch folder of a killed backup, but not that of a running one", async (t) => {
  const [work, data, database] = [await scratchFolder(t), await unpackFixture(t, "0.1.0/data"), postgres.createDatabase()];
  succeed(["user", "add", "Ada", "--database", database], PASSWORD);
  const listScratch = async () => (await readdir(work)).filter((name) => name.startsWith(".inquest-scratch-"));
  const { finished, resume } = await pauseAt(t, database, "uploads", ["backup", join(work, "slow.tar"), "--database", database]);
  const running = await listScratch();
  assert.equal(running.length, 1);
  // As release 0.8.0 left it.
  await cp(data, join(work, ".inquest-scratch-AbC123"), { recursive: true });
  succeed(["backup", join(work, "first.tar"), "--data", data]);
  assert.deepEqual(await listScratch(), running);

  finished.child.kill("SIGKILL");
  await assert.rejects(finished);
  await resume();
  succeed(["backup", join(work, "second.tar"), "--data", data]);
  assert.deepEqual(await readdir(work), ["first.tar", "second.tar"]);
});

test("backup, restore and incident delete refuse --data if only the environment names the database", async (t) => {
  const [cwd, database] = [await scratchFolder(t), postgres.createDatabase()];
  const run = (...args) => spawnSync(process.env.INQUEST_BIN, args, { cwd, env: { INQUEST_DATABASE: database }, encoding: "utf8" });
  const commands = [["restore", fixturePath("0.1.0/backup.tar.gz")], ["backup", "backup.tar"], ["incident", "delete", "lock-convoy", "--confirm", "lock-convoy"]];
  for (const command of commands) {
    const refused = run(...command, "--data", "folder");
    assert.equal(refused.status, 1, command[0]);
    assert.match(refused.stderr, /--data names folder, but INQUEST_DATABASE names a database/);
    assert.equal(run(...command).status, 0, command[0]);
  }
  assert.equal(run("backup", "both.tar", "--data", "folder", "--database", database).status, 0);
  // The package's service and the container always pass --data, and so do the commands beside them.
  assert.equal(run("user", "list", "--data", "folder").status, 0);
  await (await startServer(["serve"], { env: { INQUEST_DATABASE: database } })).stop();
});

test("an unfinished import neither spoils a backup nor pauses a source, and can be completed after a restore", async (t) => {
  const [work, data, database] = [await scratchFolder(t), await unpackFixture(t, "0.1.0/data"), postgres.createDatabase()];
  const instance = await startPrometheusRoom((_, response) => response.end());
  t.after(() => instance.stop());
  const { slug } = instance;
  await instance.ada.send("set-source-mode", { slug, source: "prometheus", mode: "paused", why: "Slow." });
  await instance.ada.send("add-paste-dated", { slug, stream: "prometheus", title: "About swordfish", text: "swordfish" });
  await confirmRedaction(instance.ada.send, { slug, text: "swordfish", why: "A key." });
  const bundle = join(work, "bundle.json");
  succeed(["export", slug, "--format", "json", "--out", bundle, "--data", instance.data]);
  async function loadSourcesPage(folder, flags) {
    const server = await serve(t, [...flags, "--config", join(instance.data, "inquest.toml")], folder);
    const page = await (await (await signIn(server.address, "Ada", PASSWORD)).get("/admin/sources")).text();
    await server.stop();
    return page;
  }

  runSql(data, "create trigger interrupt before insert on events when new.kind = 'text.redacted' begin select raise(abort, 'interrupted'); end");
  const interrupted = inquest(["import", bundle, "--data", data]);
  assert.match(interrupted.stderr, /interrupted/);
  runSql(data, "drop trigger interrupt");
  succeed(["migrate", "--data", data, "--database", database]);
  for (const serveFlags of [[], ["--database", database]]) {
    const flags = ["--data", data, ...serveFlags];
    const [archive, restored] = [join(await scratchFolder(t), "backup.tar"), await scratchFolder(t)];
    assert.doesNotMatch(await loadSourcesPage(data, serveFlags), /paused/i);
    succeed(["backup", archive, ...flags]);
    succeed(["restore", archive, "--data", restored]);
    succeed(["import", bundle, "--data", restored]);
    succeed(["verify", slug, "--data", restored]);
    assert.doesNotMatch(await loadSourcesPage(restored, []), /paused/i);
  }
});

test("a damaged or unsafe archive is refused and leaves nothing behind", async (t) => {
  const [files, work, database] = [await unpackFixture(t, "0.1.0/backup"), await scratchFolder(t), postgres.createDatabase()];
  const [archive, released] = [join(work, "backup.tar"), readFixture("0.1.0/backup.tar")];
  succeed(["restore", fixturePath("0.1.0/backup.tar.gz"), "--data", join(files, "good")]);
  succeed(["backup", archive, "--data", join(files, "good")]);
  const current = await readFile(archive);
  await symlink("inquest.db", join(files, "link"));
  await writeFile(join(files, "empty"), "");
  await writeFile(join(files, "FORMAT"), "inquest backup 1\n");
  await writeFile(join(files, "newer"), "inquest backup 2\n");
  const tar = (...args) => execFileSync("tar", ["-cP", ...args], { cwd: files, maxBuffer: Infinity });
  const entry = (file, name) => tar(`--transform=s|${file}|${name}|`, file);
  const alter = (bytes, text) => Buffer.from(bytes.toString("latin1").replaceAll(text, "x".repeat(text.length)), "latin1");
  const cases = [
    ["", /truncated/],
    ["not a backup\n".repeat(100), /not a tar archive/],
    [released.subarray(0, 100_000), /truncated in "inquest.db"/],
    [current.subarray(0, current.lastIndexOf("SHA256SUMS")), /truncated/],
    [(await readFile(fixturePath("0.1.0/backup.tar.gz"))).subarray(0, -4), /truncated/],
    [alter(current, "argon2id"), /"inquest.db" is missing or does not match its checksum/],
    [alter(released, "SQLite format"), /inquest.db is damaged/],
    [alter(released, '"severity"'), /is damaged: .*event 1/],
    [tar("--transform=s|newer|FORMAT|", "newer", "empty"), /has format 2, and this version of Inquest reads up to 1/],
    [alter(current, "inquest backup"), /names no backup format/],
    [tar("FORMAT", "inquest.db", "bodies"), /has no SHA256SUMS/],
    [tar("inquest.db"), /blob .* is missing/],
    [tar("bodies"), /has no inquest.db/],
    [entry("empty", "inquest.db"), /inquest.db is damaged/],
    [entry("empty", "../outside"), /unexpected entry/],
    [entry("empty", "bodies/../outside"), /unexpected entry/],
    [entry("empty", join(work, "outside")), /unexpected entry/],
    [entry("link", "playbooks/link.toml"), /unexpected entry/],
  ];
  for (const [bytes, cause] of cases) {
    await writeFile(archive, bytes);
    for (const flags of [[], ["--database", database]]) assertFails(["restore", archive, "--data", join(work, "restored"), ...flags], cause);
    assert.deepEqual(await readdir(work), ["backup.tar"]);
  }
  assert.equal(dumpRows(database) + psql(database, "select 1 from blobs"), "");
});

test("INQUEST_DATABASE applies to every command but the demo, and creates no folder", async (t) => {
  const [cwd, database] = [await scratchFolder(t), postgres.createDatabase()];
  const options = { cwd, env: { INQUEST_DATABASE: database }, input: PASSWORD, encoding: "utf8" };
  await (await startServer(["demo"], options)).stop();
  assert.equal(inquest(["user", "list", "--database", database]).status, 1);
  assert.equal(psql(database, "select count(*) from pg_tables where schemaname = 'public'"), "0");

  await writeFile(join(cwd, "bundle.json"), readFixture("0.1.0/small-incident.bundle.json"));
  for (const line of ["user add Ada", "token list", "verify bundle.json", "import bundle.json", "verify small-incident", "incident list"]) {
    execFileSync(process.env.INQUEST_BIN, line.split(" "), options);
  }
  const server = spawn(process.env.INQUEST_BIN, ["serve", "--listen", "127.0.0.1:0"], options);
  t.after(() => server.kill("SIGKILL"));
  await once(server.stdout, "readable");
  await signIn(String(server.stdout.read()).match(/http:[^,]+/)[0], "Ada", PASSWORD);
  assert.deepEqual(await readdir(cwd), ["bundle.json"]);
});

test("help and errors never show the database password", async (t) => {
  const url = `postgres://inquest:swordfish@127.0.0.1:${postgres.port}/absent`;
  const options = { cwd: await scratchFolder(t), env: { INQUEST_DATABASE: url }, encoding: "utf8" };
  const cases = [
    ["serve --help", 0],
    ["serve --listen 127.0.0.1:0 --log debug", 1],
    ["backup out.tar", 1],
    [`user list --database ${url.replace("postgres", "mysql")}`, 1],
    [`user list --database ${url}?sslmode=wrong`, 1],
    [`user list --database ${url}?sslmode=prefer?password=swordfish`, 1],
    [`user list --database ${postgres.createDatabase()}&password=swordfish`, 1],
    [`verify ${url}`, 1],
    [`import ${url}`, 1],
    [`user list --data ${url}`, 64],
    [`migrate ${url}`, 64],
  ];
  for (const [line, expected] of cases) {
    const { status, stdout, stderr } = spawnSync(process.env.INQUEST_BIN, line.split(" "), options);
    assert.equal(status, expected, `${line}: ${stderr}`);
    assert.doesNotMatch(stdout + stderr, /swordfish/);
  }
});
