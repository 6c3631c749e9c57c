// Writers and queries keep going through nginx while servers are killed and PostgreSQL restarts.
// INQUEST_CRASH_ROUNDS sets the number of failures. The default ends with the first crash of PostgreSQL.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, before, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { describeSource, loadState, openSoloIncident, queryFields, retry, startCluster, startCountingSource } from "../support/cluster.mjs";
import { inquest } from "../support/operator.mjs";

const ROUNDS = Number(process.env.INQUEST_CRASH_ROUNDS ?? 5);
/** New incidents keep the cost of a round constant. */
const ROUNDS_PER_INCIDENT = 20;
const WRITERS = 3;
const WRITES_PER_WRITER = 2;
const QUERIES_PER_ROUND = 2;
const SOURCE = "fragile";

let cluster, source;
let interrupted = 0;
before(async () => {
  source = await startCountingSource();
  cluster = await startCluster(describeSource(SOURCE, source, "stressed = true"));
});
after(async () => {
  source?.close();
  await cluster?.stop();
});

/** Repeats a form with the same command ID, as a page does. Only an outage may cause a failure. */
async function sendUntilAcknowledged(endpoint, fields) {
  const form = { ...fields, command_id: randomUUID() };
  const result = await retry(endpoint, () =>
    cluster.ada.send(endpoint, form).catch((error) => {
      interrupted += 1;
      return / 4\d\d /.test(error.message) ? error : Promise.reject(error);
    }),
  );
  if (result instanceof Error) throw result;
  return result;
}

async function causeFailure(round) {
  if (round % 5 === 4) return cluster.postgres.restart(round % 10 === 4 ? "immediate" : "fast");
  const server = cluster.servers[round % 2];
  await server.kill();
  await server.start();
}

/** The failure comes after the first acknowledgement, while the other requests are in flight. */
async function runRound(round, { slug, paragraphs, queries }) {
  let failure;
  async function write(_, writer) {
    for (let number = 0; number < WRITES_PER_WRITER; number += 1) {
      const text = `write ${round}.${writer}.${number}`;
      paragraphs.push([(await sendUntilAcknowledged("write-paragraph", { slug, text })).ids[0], text]);
      failure ??= setTimeout(round % 13).then(() => causeFailure(round));
    }
  }
  async function query(_, number) {
    const text = `sum(query_${round}_${number})`;
    queries.push([(await sendUntilAcknowledged("run-query", { slug, ...queryFields(SOURCE, text) })).evidence, text]);
  }
  await Promise.all([...Array.from({ length: QUERIES_PER_ROUND }, query), ...Array.from({ length: WRITERS }, write)]);
  await failure;
}

/** Every acknowledged write has its acknowledged ID, and there are no others. */
async function assertComplete(server, { slug, paragraphs, queries }) {
  const state = await retry("every query to end", async () => {
    const state = await loadState(server.ada, slug);
    return Object.values(state.evidence).every(({ what }) => what.run.progress !== "pending") && state;
  });
  const list = (items, pattern) => Object.entries(items).map(([id, item]) => [id, JSON.stringify(item).match(pattern)[0]]);
  assert.deepEqual(list(state.paragraphs, /write [\d.]+/).sort(), paragraphs.sort());
  assert.deepEqual(list(state.evidence, /sum\(query\w+\)/).sort(), queries.sort());
}

test(`${ROUNDS} failures lose and duplicate no write, and a stressed source sees one query at a time`, async (t) => {
  const incidents = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    if (round % ROUNDS_PER_INCIDENT === 0) {
      // Servers die faster than their permits are reclaimed, so the queue needs a pause to move.
      if (round > 0) await assertComplete(cluster, incidents.at(-1));
      const fields = { command_id: randomUUID() };
      const slug = await retry("a new incident", () => openSoloIncident(cluster.ada, `Round ${round}`, SOURCE, fields));
      incidents.push({ slug, paragraphs: [], queries: [] });
    }
    await runRound(round, incidents.at(-1));
  }
  for (const incident of incidents) await Promise.all(cluster.servers.map((server) => assertComplete(server, incident)));
  const writes = incidents.flatMap(({ paragraphs, queries }) => [...paragraphs, ...queries]).length;
  t.diagnostic(`${writes} writes acknowledged, ${interrupted} requests interrupted, ${source.queries.length} queries sent`);
  assert.ok(interrupted > 0, "no failure hit a request");
  assert.deepEqual([source.peak, new Set(source.queries).size], [1, source.queries.length]);
  for (const { slug } of incidents) {
    const { status, stdout, stderr } = inquest(["verify", slug, "--database", cluster.database]);
    assert.equal(status, 0, stdout + stderr);
  }
});
