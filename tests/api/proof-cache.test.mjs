// A proof is computed again only when something that it shows has changed.

import assert from "node:assert/strict";
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";
import { createToken } from "../support/agents.mjs";
import { openCase } from "./proof.mjs";

const stream = "prometheus";
const CULPRIT = "the pool of orders-db is exhausted";

test("an unrelated query or finding does not read a proof's evidence again", async (context) => {
  const server = await startPrometheusRoom(async (_, response) => response.setHeader("content-type", "application/json").end(await sample("prometheus3/range.json")));
  context.after(server.stop);
  const { slug, call, upload, paste, prove } = await openCase(server, createToken(server.data, "Script", { user: "Ada" }), stream);
  // With SQLite, a small file would be a row instead of a file.
  const log = await upload(`2026-09-10T13:00:00Z ERROR ${CULPRIT}\n${"2026-09-10T13:00:01Z INFO served\n".repeat(10_000)}`);
  await prove(`Connections ran out (${log}:1)`, log);
  const readPage = async () => (await (await server.ada.get(`/i/${slug}/steps/H-1`)).text()).split("</main>")[0];
  assert.ok((await readPage()).includes(CULPRIT));

  // From here on, only a cached proof can show the line.
  const bodies = join(server.data, "bodies");
  const files = (await readdir(bodies, { recursive: true })).filter((name) => name.endsWith(".zst"));
  assert.equal(files.length, 1);
  await rm(join(bodies, files[0]));
  await call("/queries", { stream, query: "up", from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" });
  await call("/findings", { stream, text: "The cache is warm", evidence: [await paste("All hits.")] });
  assert.ok((await readPage()).includes(CULPRIT), "the proof was computed again");

  await call(`/items/${log}`, { title: "The log of orders" });
  assert.ok(!(await readPage()).includes(CULPRIT), "the proof has kept its old title");
});
