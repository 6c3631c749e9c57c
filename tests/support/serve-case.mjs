// Serves one row of the Rust tables in crates/public-api/tests/episodes from a real Prometheus, so that its answers can be recorded.
//
// The script reads the row as a line of JSON, prints `{ url, notifications }`, and runs until its input is closed. Times are in seconds.

import { createInterface } from "node:readline";
import { listNotifications } from "./replay.mjs";
import { startRuleStore } from "./rule-store.mjs";

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const { rules, series, evaluations, paging } = JSON.parse((await lines.next()).value);

const isExternal = (rule) => rule.evaluator === "external";

/** The periods in which the rule has an alert with the labels that are paged. */
async function listSpells(store, rule) {
  if (paging.firedElsewhere) return [{ rule, labels: { alertname: rule.name, ...rule.labels, ...paging.labels }, fired: paging.firedElsewhere, end: evaluations.end }];
  const grid = { ...evaluations, step: rule.intervalSecs ?? evaluations.step };
  const spells = await store.run(rule, grid, { keepsAlerts: !isExternal(rule), marksStale: rule.evaluator !== "restarting" });
  return spells.filter(({ labels }) => Object.entries(paging.labels).every(([name, value]) => labels[name] === value));
}

const cleanups = [];
try {
  const store = await startRuleStore({ after: (cleanup) => cleanups.push(cleanup) }, paging.firedElsewhere ? [] : rules.filter((rule) => !isExternal(rule)));
  for (const [selector, samples] of Object.entries(series)) await store.add(selector, samples);
  const spells = [];
  for (const rule of rules) spells.push(...(await listSpells(store, rule)));
  const [start, end] = paging.period ?? [0, Infinity];
  const notifications = listNotifications("row", spells).filter(({ at }) => start <= at && at <= end);
  console.log(JSON.stringify({ url: store.url, notifications }));
  await lines.next();
} finally {
  for (const cleanup of cleanups) await cleanup();
}
