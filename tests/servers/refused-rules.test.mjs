// Rules that share a query with one that the source refuses, on a real Prometheus. Times are in seconds.

import assert from "node:assert/strict";
import { test } from "node:test";
import { startWatchedSource } from "../support/alerts.mjs";
import { ACTION as ONSET, HOUR, MINUTE } from "../support/episode-cases.mjs";
import { waitForIdle } from "../support/idle.mjs";
import { listNotifications, listStatuses, startReplay } from "../support/replay.mjs";
import { startRuleStore } from "../support/rule-store.mjs";

const GRID = { start: ONSET - HOUR, end: ONSET + HOUR, step: 15 };
const FIX = ONSET + 10 * MINUTE;
const RULES = ["a", "b", "c", "d", "e", "f"].map((queue) => ({ name: `Backlog_${queue}`, expr: `queue_${queue} > 100`, holdSecs: 0, labels: {} }));
const REFUSAL = { status: "error", errorType: "execution", error: "query processing would load too many samples into memory in query execution" };

test("a rule that the source refuses leaves the others readable", async (context) => {
  const store = await startRuleStore(context, RULES);
  const spells = [];
  for (const rule of RULES) {
    await store.scrape(`${rule.expr.split(" ")[0]}{job="mail"}`, GRID, (at) => (ONSET <= at && at < FIX ? 500 : 5));
    spells.push(...(await store.run(rule, GRID)));
  }
  let refused;
  const source = await startWatchedSource(context, ({ path, form, query }) => {
    if (path.endsWith("/__name__/values")) return [];
    return refused?.test(query) ? Response.json(REFUSAL, { status: 422 }) : fetch(`${store.url}${path}?${form}`).catch(() => 502);
  });
  const replay = await startReplay(context, source.address, ONSET);
  const incident = replay.follow(listNotifications("queues", spells).slice(0, 1));
  /** Returns the status of each rule, and how many queries about rules the reading took. */
  async function readAt(at) {
    await waitForIdle(replay.server);
    source.requests.length = 0;
    await replay.playUntil(at);
    await incident.call("/briefing");
    await waitForIdle(replay.server);
    const { alert } = await incident.call("/briefing");
    return { statuses: listStatuses(alert), queryCount: source.requests.filter(({ query }) => query.includes("ALERTS")).length };
  }
  await replay.playAgenda(ONSET);
  assert.deepEqual((await readAt(ONSET + 3 * MINUTE)).statuses, Array(6).fill("firing"));

  refused = /queue_a/;
  assert.deepEqual((await readAt(ONSET + 4 * MINUTE)).statuses, ["not_read", ...Array(5).fill("firing")]);
  assert.deepEqual(await readAt(ONSET + 5 * MINUTE), { statuses: ["not_read", ...Array(5).fill("firing")], queryCount: 2 });

  // Several failures in a row look like an outage, so the last rules have to wait for a later reading.
  refused = /queue_[abcd]/;
  assert.equal((await readAt(ONSET + 6 * MINUTE)).queryCount, 3);
  await readAt(ONSET + 7 * MINUTE);
  assert.deepEqual((await readAt(FIX + 3 * MINUTE)).statuses, [...Array(4).fill("not_read"), "clear", "clear"]);

  refused = undefined;
  assert.deepEqual((await readAt(FIX + 4 * MINUTE)).statuses, Array(6).fill("clear"));
});
