// Fills PostgreSQL with years of incidents. Each has the structure and evidence of the recorded demo
// incident, its own text and a valid hash chain. Rows go in through COPY, because a million requests take too long.

import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { findProgram, psql } from "../../tests/support/postgres.mjs";
import { PASSWORD, readFixture, succeed } from "../../tests/support/released.mjs";

/** @typedef {{ seq: number, at: number, actor: string, kind: string, version: number, body: string | null }} StoredEvent */

const BUNDLE = readFixture("0.1.0/lock-convoy.bundle.json");
/** @type {{ ledger: string, records: StoredEvent[] }} */
const TEMPLATE = JSON.parse(BUNDLE.toString());
const EVENTS = TEMPLATE.records.filter(({ body }) => body);
const NOTE = { ...EVENTS[EVENTS.length - 1], kind: "stand.written", body: '{"text":"The publisher has recovered and consumers are catching up.","cites":[]}' };
const EVENTS_PER_INCIDENT = 500;
const PROSE = /(?<="(?:text|title|why|description|reasoning)":")[A-Z][^"\\]*/g;
const WORD = /\b[a-z]{4,}\b/g;
const SERVICES = ["checkout", "billing", "gateway", "ledger", "catalog", "ingest", "mailer", "session", "pricing", "export"];

/** With repetitions, so that common words are drawn more often. */
export const WORDS = EVENTS.flatMap(({ body }) => body?.match(PROSE) ?? []).flatMap((text) => text.match(WORD) ?? []);

let seed = 1;
/** @type {(limit: number) => number} A reproducible integer from 0 to below `limit`. */
export const random = (limit) => (seed = (seed * 48_271) % 2_147_483_647) % limit;

/** @type {(...parts: Buffer[]) => Buffer} */
const sha256 = (...parts) => createHash("sha256").update(Buffer.concat(parts)).digest();

/** @type {(incident: number) => string} A host that only one incident mentions. */
export const nameHost = (incident) => `${SERVICES[incident % SERVICES.length]}-${sha256(Buffer.from(String(incident))).toString("hex", 0, 4)}`;

/** @type {(value: number) => Buffer} */
function encodeInteger(value) {
  const bytes = Buffer.allocUnsafe(8);
  bytes.writeBigInt64BE(BigInt(value));
  return bytes;
}

/** @type {(body: string, host: string) => string} Replaces about half of the words. */
function varyText(body, host) {
  return body.replace(PROSE, (text) => text.replace(WORD, (word) => {
    const roll = random(100);
    if (roll < 2) return host;
    if (roll < 4) return random(2 ** 30).toString(36);
    return roll < 50 ? WORDS[random(WORDS.length)] : word;
  }));
}

/** @type {(incident: number) => string} The incident's rows of `events`, hashed as in crates/ledger-format/src/record.rs. */
function buildRows(incident) {
  const [ledger, host, domain] = [`incident-${incident}`, nameHost(incident), Buffer.from("inquest ledger record 1")];
  /** @type {Buffer} */
  let previous = Buffer.alloc(32);
  let rows = "";
  for (let seq = 1; seq <= EVENTS_PER_INCIDENT; seq += 1) {
    const { at, actor, kind, version, body: original } = EVENTS[seq - 1] ?? NOTE;
    const [body, nonce, command] = [Buffer.from(varyText(String(original), host)), previous, `command-${seq}`];
    const digest = sha256(nonce, body);
    const texts = [actor, command, kind].map((text) => Buffer.from(text));
    const fields = [previous, Buffer.from(ledger), ...[seq, at, at].map(encodeInteger), ...texts, Buffer.of(0, version), digest];
    const hash = sha256(domain, ...fields.flatMap((field) => [encodeInteger(field.length), field]));
    const binary = [nonce, digest, body, previous, hash].map((bytes) => `\\x${bytes.toString("hex")}`);
    rows += `${[ledger, seq, at, at, actor, kind, version, ...binary, command].join(",")}\n`;
    previous = hash;
  }
  return rows;
}

/** @type {(database: string, count: number) => Promise<void>} */
async function copyEvents(database, count) {
  const copy = spawn(findProgram("psql"), ["-Xq", "-c", "copy events from stdin csv", database], { stdio: ["pipe", "inherit", "inherit"] });
  const ended = once(copy, "exit");
  await pipeline(function* () {
    for (let incident = 1; incident <= count; incident += 1) yield buildRows(incident);
  }, copy.stdin);
  if ((await ended)[0] !== 0) throw new Error("could not copy the events");
}

/**
 * Creates the account Ada, the template, and the incidents `incident-1` to `incident-COUNT`.
 * @param {string} database
 * @param {number} count
 * @param {string} folder for temporary files
 * @returns {Promise<void>}
 */
export async function seedHistory(database, count, folder) {
  const bundle = join(folder, "template.json");
  await writeFile(bundle, BUNDLE);
  succeed(["import", bundle, "--database", database]);
  succeed(["user", "add", "Ada", "--database", database], PASSWORD);
  const numbers = `generate_series(1, ${count}) n`;
  psql(database, `
    insert into ledgers (ledger_id, kind, slug, created_at_us) select 'incident-' || n, 'incident', 'incident-' || n, n from ${numbers};
    insert into blobs select n || '-' || upload_id, 'incident-' || n, body_id, started_at, metadata from ${numbers}, blobs;
    insert into blob_chunks select n || '-' || upload_id, number, bytes from ${numbers}, blob_chunks;`);
  await copyEvents(database, count);
  // Building the trigram index once is much faster than updating it.
  const createIndex = psql(database, "select pg_get_indexdef('docs_by_trigram'::regclass)");
  psql(database, "drop index docs_by_trigram; analyze events");
  succeed(["reindex", "--database", database]);
  psql(database, `${createIndex}; alter index docs_by_trigram alter 1 set statistics 0`);
  succeed(["verify", `incident-${count}`, "--database", database]);
}
