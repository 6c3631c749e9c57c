// Changes a bundle into one that another release could have written.

import assert from "node:assert/strict";
import { createHash, randomUUID } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { succeed } from "./released.mjs";

const hash = (...parts) => createHash("sha256").update(Buffer.concat(parts.map((part) => Buffer.from(part)))).digest("hex");
const fromHex = (text) => Buffer.from(text, "hex");
const encodeInteger = (value, bytes) => fromHex(BigInt(value).toString(16).padStart(2 * bytes, "0"));

/** Computes the chain again, as STORAGE.md describes it. */
export function seal(bundle) {
  let previous = bundle.records[0].prev_hash;
  for (const record of bundle.records) {
    if (record.nonce) record.body_digest = hash(fromHex(record.nonce), record.body);
    const integers = [record.seq, record.at, record.wall].map((value) => encodeInteger(value, 8));
    const fields = [fromHex(previous), record.ledger, ...integers, record.actor, record.command, record.kind, encodeInteger(record.version, 2), fromHex(record.body_digest)];
    record.prev_hash = previous;
    record.hash = previous = hash("inquest ledger record 1", ...fields.flatMap((field) => [encodeInteger(Buffer.byteLength(field), 8), field]));
  }
  bundle.head.hash = previous;
}

/** Imports a copy of an incident in which `change` has edited each record, and returns the copy's slug. */
export async function importCopy(server, slug, change) {
  const response = await server.ada.get(`/i/${slug}/post-mortem.json`);
  assert.equal(response.status, 200);
  const bundle = await response.json();
  bundle.slug = bundle.ledger = randomUUID();
  for (const record of bundle.records) {
    record.ledger = bundle.ledger;
    change(bundle, record);
  }
  seal(bundle);
  const file = join(server.data, "bundle.json");
  await writeFile(file, JSON.stringify(bundle));
  succeed(["import", file, "--data", server.data]);
  return bundle.slug;
}

/** Replaces a blob with what `change` makes of it. `findReference` takes the body of `record`, and returns its reference to the blob. */
export function replaceBlob(bundle, record, findReference, change) {
  const event = JSON.parse(record.body);
  const reference = findReference(event);
  const blob = bundle.bodies.find(({ body }) => body === reference.body);
  const content = Buffer.from(change(Buffer.from(blob.bytes, "base64")));
  blob.bytes = content.toString("base64");
  Object.assign(reference, { digest: hash(fromHex(blob.salt), content), size_bytes: content.length });
  record.body = JSON.stringify(event);
}

/** Imports a copy of an incident that ends with an event which no page writes. Returns the copy's slug. */
export function importWithEvent(server, slug, kind, event) {
  const command = randomUUID();
  return importCopy(server, slug, ({ head, records }, record) => {
    if (record.seq !== head.seq || record.command === command) return;
    head.seq += 1;
    records.push({ ...record, seq: head.seq, command, kind, version: 1, body: JSON.stringify(event) });
  });
}

/** The same, for the stored text of a whole part of the post-mortem. */
export function importWithPart(server, slug, part, text) {
  const cites = [...new Set(text.match(/\b[A-Z]-\d+/g))].map((id) => ({ id, how: "rests_on" }));
  return importWithEvent(server, slug, "part.written", { part, text, cites });
}
