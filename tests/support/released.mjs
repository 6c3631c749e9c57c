// The data that earlier releases wrote, and the digests that 0.1.0 gave its incidents. See tests/released/README.md.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import { inquest, scratchFolder } from "./operator.mjs";

export const PASSWORD = "throw-away-password";
export const fixturePath = (name) => fileURLToPath(new URL(`../released/${name}`, import.meta.url));
export const readFixture = (name) => gunzipSync(readFileSync(fixturePath(`${name}.gz`)));
export const INCIDENTS = JSON.parse(readFileSync(new URL("released-digests.json", import.meta.url), "utf8"));

/** Unpacks an archive into a folder that is removed when the test `t` ends. */
export async function unpackFixture(t, name) {
  const folder = await scratchFolder(t);
  execFileSync("tar", ["-xzf", fixturePath(`${name}.tar.gz`), "-C", folder]);
  return folder;
}

export function succeed(args, input) {
  const result = inquest(args, input);
  assert.equal(result.status, 0, result.stderr + result.stdout);
  return result;
}

export function assertFails(args, cause) {
  const { status, stderr } = inquest(args);
  assert.equal(status, 1, stderr);
  assert.match(stderr, cause);
}

/** `flags` name a data folder or a database. */
export function assertReleasedHeads(flags) {
  for (const [slug, { head }] of Object.entries(INCIDENTS)) assert.match(succeed(["verify", slug, ...flags]).stdout, new RegExp(head));
}

export async function assertReleasedContent(client) {
  for (const [id, digest] of Object.entries(INCIDENTS["small-incident"].raw)) {
    const body = await (await client.get(`/i/small-incident/${id}/raw`)).arrayBuffer();
    assert.equal(createHash("sha256").update(Buffer.from(body)).digest("hex"), digest, id);
  }
  assert.match(await (await client.get("/rpc/search?text=zeppelin")).text(), /small-incident/);
}
