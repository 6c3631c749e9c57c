// An upload is never acknowledged and discarded because its idempotency key has been used.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import "../support/time-limits.mjs";

const server = await startPrometheusRoom((_, response) => response.writeHead(404).end());
after(() => server.stop());
const { ada, slug } = server;
const token = createToken(server.data, "Script", { user: "Ada" });
let rest = restClient(server.address, token, `/incidents/${slug}`);
const upload = (key, body, query = "") => rest.send(`/streams/prometheus/files?name=dump.txt${query}`, body, { "idempotency-key": key });

test("of two files that arrive together under one key, one is refused", async () => {
  const bodies = ["dump one", "dump two"];
  const replies = await Promise.all(bodies.map((body) => upload("race", body)));
  assert.deepEqual(replies.map(({ status }) => status).sort(), [200, 422]);
  const winner = replies.findIndex(({ status }) => status === 200);
  assert.equal(await rest.call(`/evidence/${replies[winner].body.id}/raw`), bodies[winner]);
});

test("a used key is refused for alerts that the stream already has", async () => {
  const first = String(await sample("tickets/alert-1.json"));
  const send = async (key, body) => (await upload(key, body, "&timeline=alerts")).status;
  assert.deepEqual([await send("one", first), await send("two", `${first}\n`), await send("two", first), await send("one", first)], [200, 200, 422, 200]);
});

test("a retry neither restores a redacted file nor confirms a guess at it", async () => {
  await upload("secret", "swordfish");
  await confirmRedaction(ada.send, { slug, text: "swordfish", why: "A key." });
  for (const guess of ["swordfish", "jellyfish"]) assert.match((await upload("secret", guess)).body.detail, /has been redacted/);
});

test("a key stays tied to its file after a restart", async () => {
  const { id } = (await upload("dump", "dump A")).body;
  assert.equal((await upload("dump", "dump B")).status, 422);
  await server.terminate();
  rest = restClient((await server.startAgain()).address, token, `/incidents/${slug}`);
  assert.equal((await upload("dump", "dump C")).status, 422);
  assert.equal((await upload("dump", "dump A")).body.id, id);
});
