// The tables that a migration or a backup must copy.

import { psql } from "./postgres.mjs";

/** Every other table of PostgreSQL must be copied row by row. */
const NOT_COPIED = {
  "rebuilt from events": ["docs", "summaries", "previews"],
  "copied as evidence": ["blobs", "blob_chunks"],
  "specific to one database": ["_sqlx_migrations", "settings", "pending_purges", "servers", "shared_values"],
};

export function listCopiedTables(database) {
  const tables = psql(database, "select tablename from pg_tables where schemaname = 'public' order by 1").split("\n");
  return tables.filter((table) => !Object.values(NOT_COPIED).flat().includes(table));
}

export const dumpRows = (database) => psql(database, listCopiedTables(database).map((table) => `select t::text from ${table} t order by 1;`).join(""));
