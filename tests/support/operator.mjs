// What an operator does next to a running server: the command line, SQL, and a look at the files.

import { execFileSync, spawnSync } from "node:child_process";
import { mkdtemp, readFile, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { databaseUrl, onPostgres } from "./database.mjs";
import { findProgram, psql } from "./postgres.mjs";

/** Runs the command line and returns its `status`, `stdout` and `stderr`. */
export const inquest = (args, input) => spawnSync(process.env.INQUEST_BIN, args, { input, encoding: "utf8" });

/** Runs one SQL statement on a data folder's database from another process. Returns the rows as `psql` does. */
export function runSql(data, sql) {
  if (onPostgres) return psql(databaseUrl(data), sql);
  const script = "import sqlite3, sys\nfor row in sqlite3.connect(sys.argv[1], isolation_level=None).execute(sys.argv[2]): print(*row, sep='|')";
  return execFileSync("python3", ["-c", script, join(data, "inquest.db"), sql], { encoding: "utf8" }).trim();
}

/** Whether the database or its write-ahead log contains a text. On PostgreSQL, whether any row does. */
export async function databaseContains(data, text) {
  if (onPostgres) {
    const dump = execFileSync(findProgram("pg_dump"), ["--data-only", databaseUrl(data)], { maxBuffer: Infinity });
    return dump.includes(text) || dump.includes(Buffer.from(text).toString("hex"));
  }
  const names = (await readdir(data)).filter((name) => name.startsWith("inquest.db"));
  const files = await Promise.all(names.map((name) => readFile(join(data, name))));
  return files.some((bytes) => bytes.includes(text));
}

/** Creates a folder that is removed when the test `t` ends. */
export async function scratchFolder(t) {
  const folder = await mkdtemp(join(tmpdir(), "inquest-scratch-"));
  t.after(() => rm(folder, { recursive: true, force: true }));
  return folder;
}

/** Opens an incident with a stream called "files" and returns its slug. */
export const openIncident = (client, title, fields = {}) =>
  client.send("start-incident", { title, severity: "2", onset: "", description: "", labels: "", streams: "files", ...fields });

/** Uploads a file to the stream "files" and returns the HTTP status. */
export async function upload(address, slug, headers) {
  const response = await fetch(`${address}/i/${slug}/s/files/upload?name=dump.txt`, { method: "PUT", headers, body: "a thread dump" });
  await response.text();
  return response.status;
}
