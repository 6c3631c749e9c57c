// A real PostgreSQL server on loopback, in a temporary folder.

import { execFile, execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chownSync, existsSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { findFreePort } from "./ports.mjs";

const DEBIAN_VERSIONS = "/usr/lib/postgresql";
const SHUTDOWN_SIGNALS = { fast: "SIGINT", immediate: "SIGQUIT" };

/** `cargo xtask` names the folder. Without it, try Debian's, which are not in the search path. */
export function findProgram(name) {
  if (process.env.INQUEST_TEST_PG_BIN) return join(process.env.INQUEST_TEST_PG_BIN, name);
  const versions = existsSync(DEBIAN_VERSIONS) ? readdirSync(DEBIAN_VERSIONS).sort((a, b) => b - a) : [];
  return versions.map((version) => join(DEBIAN_VERSIONS, version, "bin", name)).find(existsSync) ?? name;
}

/** Runs SQL and returns one line per row, with "|" between columns. */
export function psql(url, sql) {
  const flags = ["--no-psqlrc", "--quiet", "--no-align", "--tuples-only", "--set=ON_ERROR_STOP=1"];
  return execFileSync(findProgram("psql"), [...flags, url], { input: sql, encoding: "utf8", maxBuffer: Infinity }).trim();
}

/**
 * Starts a server that trusts every local connection. It is removed by `stop()`, or when this process exits.
 * @param {Record<string, string | number>} settings server settings; `fsync` is off unless given
 */
export async function startPostgres(settings = {}) {
  const folder = mkdtempSync(join(tmpdir(), "inquest-postgres-"));
  const owner = chooseOwner();
  chownSync(folder, owner.uid, owner.gid);
  const options = { ...owner, cwd: folder, env: { PATH: process.env.PATH, PGDATA: folder } };
  const initFlags = ["--auth=trust", "--username=inquest", "--encoding=UTF8", "--locale=C.UTF-8", "--no-sync"];
  await promisify(execFile)(findProgram("initdb"), initFlags, options);

  const port = await findFreePort();
  const url = `postgres://inquest@127.0.0.1:${port}`;
  const allSettings = { port, listen_addresses: "127.0.0.1", unix_socket_directories: "", fsync: "off", ...settings };
  let server;
  let databases = 0;

  async function start() {
    server = await launch(allSettings, options);
  }
  /** "immediate" is a crash: the next start replays the write-ahead log. */
  async function shutDown(mode = "fast") {
    server.ref();
    if (server.kill(SHUTDOWN_SIGNALS[mode])) await once(server, "exit");
  }
  function remove() {
    spawnSync(findProgram("pg_ctl"), ["stop", "--mode=immediate"], options);
    rmSync(folder, { recursive: true, force: true });
  }

  process.once("exit", remove);
  await start();
  return {
    url,
    port,
    folder,
    start,
    shutDown,
    async restart(mode) {
      await shutDown(mode);
      await start();
    },
    /** Returns the URL of a new, empty database. */
    createDatabase(name = `inquest_${++databases}`) {
      psql(`${url}/postgres`, `create database "${name}"`);
      return `${url}/${name}`;
    },
    async stop() {
      await shutDown("immediate");
      process.off("exit", remove);
      remove();
    },
  };
}

async function launch(settings, options) {
  const flags = Object.entries(settings).map(([name, value]) => `--${name}=${value}`);
  const server = spawn(findProgram("postgres"), flags, { ...options, stdio: ["ignore", "ignore", "pipe"] });
  await new Promise((resolve, reject) => {
    const log = [];
    createInterface({ input: server.stderr }).on("line", (line) => {
      log.push(line);
      if (line.includes("ready to accept")) resolve();
    });
    server.once("error", reject);
    server.once("close", () => reject(new Error(`PostgreSQL exited before it was ready:\n${log.join("\n")}`)));
  });
  server.unref();
  server.stderr.unref();
  return server;
}

/** PostgreSQL refuses to run as root. */
function chooseOwner() {
  if (process.getuid() !== 0) return { uid: process.getuid(), gid: process.getgid() };
  const [uid, gid] = ["-u", "-g"].map((flag) => Number(execFileSync("id", [flag, "postgres"])));
  return { uid, gid };
}
