// The list and search use stored summaries, which must never differ from the events.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { until } from "../browser/desk.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { recordFindings, startIdleServer, upload } from "../support/load.mjs";
import { databaseContains, runSql } from "../support/operator.mjs";

let server, ada;
before(async () => {
  server = await startIdleServer();
  ada = server.ada;
  await upload(server, "readings", "high");
  await recordFindings(server, 1, 3);
  await ada.send("write-stand", { slug: server.slug, text: "The key swordfish leaked, see F-2." });
  await ada.send("write-paragraph", { slug: server.slug, text: 'Reading "swordfish" \\ größer.' });
});
after(() => server?.stop());

const read = async (path) => (await ada.get(`/rpc/${path}`)).json();
const search = async (text) => (await read(`search?text=${text}`)).hits;
const readAll = async () => [(await read("incident-listing")).page.incidents, await search("reading"), await search("F-2")];

/** A server saves outdated summaries when it starts. */
async function restart() {
  await server.terminate();
  ada = await server.startAgain();
  const current = "select count(*) from summaries join ledgers using (ledger_id) where seq = last_seq and build <> 'other'";
  await until("a current summary", () => runSql(server.data, current) === "1");
}

test("after a restart, the list and search give the same results without loading the incident", async () => {
  const expected = await readAll();
  assert.deepEqual(expected.map(({ length }) => length), [1, 5, 1]);
  await restart();
  await restart();
  assert.deepEqual(await readAll(), expected);
  assert.match(await (await ada.get("/metrics")).text(), /^inquest_rooms_bytes 0$/m);
  assert.equal(await (await ada.get(`/i/${server.slug}/E-1/raw`)).text(), "high");
});

test("what another build stored is replaced", async () => {
  const expected = await readAll();
  runSql(server.data, "update summaries set build = 'other', blobs = '[]', summary = replace(summary, 'leaked', 'wrong')");
  runSql(server.data, "update previews set preview = replace(preview, 'agrees', 'wrong')");
  assert.deepEqual(await readAll(), expected);
  await restart();
  assert.deepEqual(await readAll(), expected);
  assert.equal(await (await ada.get(`/i/${server.slug}/E-1/raw`)).text(), "high");
});

test("a new event shows at once in the previews of older items", async () => {
  assert.equal((await search("F-3"))[0].chip.cited_by, 0);
  await recordFindings({ ...server, ada }, 4, 4);
  assert.equal((await search("F-3"))[0].chip.cited_by, 1);
  assert.equal((await read("incident-listing")).page.incidents[0].row.findings_live, 4);
});

test("a redaction erases the stored summary and previews", async () => {
  for (const query of ["select summary from summaries", "select preview from previews"]) assert.match(runSql(server.data, query), /swordfish/);
  await confirmRedaction(ada.send, { slug: server.slug, text: "swordfish", why: "A key." });
  assert.equal(await databaseContains(server.data, "swordfish"), false);
  assert.doesNotMatch(JSON.stringify(await readAll()), /swordfish/);
});
