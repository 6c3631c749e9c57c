// With INQUEST_TEST_DATABASE=postgres, a test file runs on PostgreSQL: INQUEST_BIN becomes a wrapper
// that adds --database to every command with --data, and each data folder gets its own database.

import { createHash } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { findProgram, startPostgres } from "./postgres.mjs";

const choice = process.env.INQUEST_TEST_DATABASE ?? "sqlite";
if (!["sqlite", "postgres"].includes(choice)) throw new Error(`INQUEST_TEST_DATABASE must be sqlite or postgres, not ${choice}`);

export const onPostgres = choice === "postgres";
const postgres = onPostgres ? await startPostgres() : undefined;
if (onPostgres) process.env.INQUEST_BIN = await writeWrapper(process.env.INQUEST_BIN);

/** The URL of the database that replaces a data folder. */
export const databaseUrl = (data) => `${postgres.url}/${createHash("sha1").update(data).digest("hex")}`;

async function writeWrapper(binary) {
  const path = join(postgres.folder, "inquest");
  const script = `#!/bin/sh
set -e
for argument; do
  [ "$previous" != --data ] || name=$(printf %s "$argument" | sha1sum | cut -c-40)
  previous=$argument
done
[ -n "$name" ] || exec '${binary}' "$@"
if mkdir "$0.$name" 2>/dev/null; then
  '${findProgram("createdb")}' --maintenance-db=${postgres.url}/postgres "$name"
fi
exec '${binary}' "$@" --database "${postgres.url}/$name"
`;
  await writeFile(path, script, { mode: 0o755 });
  return path;
}
