// Runs `inquest read auto` on every dump, log and CLI file of the two recorded Kafka clusters.
// Expected values were noted during the recordings, or are counted here in the raw text.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, readdirSync } from "node:fs";
import process from "node:process";
import { test } from "node:test";
import { URL, fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import "../support/time-limits.mjs";

const SAMPLES = fileURLToPath(new URL("../samples/", import.meta.url));

/** The most contended lock: its ID, its waiters and, where noted, the handler that holds it. */
const LOCKS = {
  "d3-dump1-broker2-print-l": ["db237558", 7, 3],
  "d3-dump2-broker2-jstack": ["db237558", 4, 5],
  "d3-dump2-broker2-print-l": ["db237558", 6, 3],
  "d3-dump3-broker2-jstack": ["db237558", 6, 4],
  "d3-dump3-broker2-print-l": ["db237558", 7, 5],
  "d5-dump1-broker2-print-l": ["fa500bb8", 7],
  "d5-dump2-broker2-jstack": ["fdd00d90", 4],
  "d5-dump2-broker2-print-l": ["fdf3e3a0", 5, 1],
  "d5-dump3-broker2-print-l": ["f3e00b60", 4],
  "hot-1-broker22": ["d21cf340", 3, 9],
  "hot-2-broker22": ["d21cf340", 8, 4],
  "hot-3-broker22": ["d21cf340", 9, 0],
  "convoy-2-broker24": ["e68c3058", 9, 7],
};

const BROKER_STARTS = {
  "broker-2-server": "2026-11-30T21:04:25.879Z",
  "broker-3-server": "2026-11-30T21:09:53.369Z",
};

/** The first pattern that matches a path gives its kind and its check. */
const CASES = [
  [/unsupported|topics-unavailable/, "text", checkText],
  [/dumps\//, "thread-dump", checkDump],
  [/-gc-/, "gc-log", checkGcLog],
  [/request/, "request-log", checkRequestLog],
  [/(server|controller|state-change)\.log/, "broker-log", checkBrokerLog],
  [/stdout/, "log", checkEntries(/^\w{3} \d+, \d{4} /gm)],
  [/kafka_exporter/, "log", checkEntries(/^[IWE]\d{4} /gm)],
  [/clients-/, "log", checkEntries(/^\[?\d{4}-\d\d-\d\d/gm)],
  [/times\.tsv/, "entries", checkEntries(/\.txt\t/g)],
  [/topics-/, "topics", checkTopics],
  [/leader-election/, "leader-election", checkElection],
  [/group|storm-/, "groups", checkGroups],
];

/** Samples of other origins that share the folders. */
const NOT_RECORDED = ["request-log.txt", "rpk-partitions-table-only.txt"];

const capture = (text, pattern) => [...text.matchAll(pattern)].map((match) => match[1]);
const count = (text, pattern) => capture(text, pattern).length;
const sum = (values) => values.reduce((total, value) => total + value, 0);
const countBy = (items, key, field) =>
  Object.fromEntries(items.filter((it) => it[field] > 0).map((it) => [it[key], it[field]]));

function tally(values) {
  const counts = {};
  for (const value of values) counts[value] = (counts[value] ?? 0) + 1;
  return counts;
}

function checkText(result, text) {
  assert.equal(result.input.lines, count(text, /\n/g));
}

function checkEntries(pattern) {
  return (result, text) => assert.equal(result.entries, count(text, pattern));
}

function checkDump({ dumps }, text, name) {
  assert.equal(dumps.length, 1);
  const [{ states, deadlocks, contended_locks: locks }] = dumps;
  assert.deepEqual(states, tally(capture(text, /Thread\.State: (\w+)/g)));
  assert.deepEqual(deadlocks, []);
  // A thread that takes its queue's lock back after polling for work is idle.
  const busy = text.split("\n\n").filter((it) => !it.includes("ConditionObject.await")).join("\n");
  const awaited = [
    ...capture(text, /waiting to lock <(\w+)>/g),
    ...capture(busy, /parking to wait for +<(\w+)> \(a [\w.]+\.Reentrant/g),
  ];
  assert.deepEqual(Object.fromEntries(locks.map((it) => [it.id, it.waiters])), tally(awaited));
  if (!LOCKS[name]) return;
  const [id, waiters, owner] = LOCKS[name];
  assert.deepEqual([locks[0].id, locks[0].waiters], [`0x00000000${id}`, waiters]);
  if (owner !== undefined) assert.equal(locks[0].owner, `data-plane-kafka-request-handler-${owner}`);
}

function checkGcLog(result, text) {
  const pauses = capture(text, /GC\(\d+\) Pause .* ([\d.]+)ms$/gm).map(Number);
  assert.equal(result.pauses, pauses.length);
  assert.equal(result.longest[0].duration_ms, Math.max(...pauses));
}

function checkRequestLog(result, text) {
  const totals = capture(text, /"totalTimeMs":([\d.]+)/g).map(Number);
  assert.equal(result.requests, 900);
  assert.equal(result.slowest[0].total_ms, Math.max(...totals));
}

function checkBrokerLog({ entries, groups, broker_starts: starts }, text, name) {
  assert.equal(entries, count(text, /^\[\d{4}-/gm));
  const begun = capture(text, /Preparing to rebalance group (\S+)/g);
  // Under KIP-848, a new group epoch starts a rebalance and a new target assignment ends it.
  begun.push(...capture(text, /\[GroupId (\S+)\] Bumped group epoch/g));
  assert.deepEqual(countBy(groups, "group", "rebalances"), tally(begun));
  const stabilized = capture(text, /Stabilized group (\S+)/g);
  stabilized.push(...capture(text, /\[GroupId (\S+)\] Computed a new target assignment/g));
  assert.deepEqual(countBy(groups, "group", "stabilized"), tally(stabilized));
  assert.equal(starts.length, count(text, /Kafka Server started/g));
  if (BROKER_STARTS[name]) assert.equal(starts.at(-1).at, BROKER_STARTS[name]);
}

function checkTopics(result, text, name) {
  const rows = [...text.matchAll(/Leader: (\d+)\tReplicas: (\S+)\tIsr: (\S+)/g)].map(
    ([, leader, replicas, isr]) => ({ leader, replicas: replicas.split(","), isr: isr.split(",") }),
  );
  assert.equal(result.partitions, rows.length);
  assert.equal(result.partial, name.startsWith("topics-under"));
  assert.deepEqual(countBy(result.brokers, "id", "leaders"), tally(rows.map((it) => it.leader)));
  assert.equal(result.under_replicated, rows.filter((it) => it.isr.length < it.replicas.length).length);
  assert.equal(result.non_preferred, rows.filter((it) => it.leader !== it.replicas[0]).length);
}

function checkElection(result, text) {
  const elected = capture(text, /^Successfully .* partitions (.*)/gm).flatMap((it) => it.split(","));
  assert.equal(result.elected, elected.length);
  assert.equal(result.failed, count(text, /^Error completing leader election/gm));
}

/** Returns the rows of all tables, each cut at the offsets of its column names. */
function parseRows(text) {
  return capture(text, /^(GROUP .*(?:\n.+)*)/gm).flatMap((table) => {
    const [header, ...lines] = table.split("\n");
    const columns = [...header.matchAll(/\S+/g)];
    return lines.map((line) =>
      Object.fromEntries(columns.map((it) => [it[0], line.slice(it.index).split(" ")[0]])),
    );
  });
}

function checkGroups({ groups, errors }, text) {
  assert.deepEqual(errors, capture(text, /^Error: .*Exception: (.*)/gm));
  const rows = parseRows(text);
  const names = [...rows.map((row) => row.GROUP), ...capture(text, /Consumer group '(.+?)'/g)];
  assert.deepEqual(new Set(groups.map((it) => it.name)), new Set(names));
  for (const group of groups) {
    if (text.includes(`'${group.name}' has no active members`)) assert.equal(group.member_count, 0);
    checkGroup(group, rows.filter((row) => row.GROUP === group.name));
  }
}

function checkGroup(group, rows) {
  const column = (name) => rows.map((row) => row[name]).filter((cell) => cell && cell !== "-");
  const lags = column("LAG").map(Number);
  assert.equal(group.partitions.length, column("PARTITION").length);
  assert.equal(sum(group.partitions.map((it) => it.lag ?? 0)), sum(lags));
  assert.equal(group.negative_lag, lags.filter((lag) => lag < 0).length);
  assert.equal(group.missing_commits, column("PARTITION").length - column("CURRENT-OFFSET").length);
  assert.deepEqual(new Set(group.members.map((it) => it.id)), new Set(column("CONSUMER-ID")));
  for (const state of column("STATE")) assert.equal(group.state, state);
  for (const type of column("TYPE")) assert.equal(group.protocol, type);
  for (const members of column("#MEMBERS")) assert.equal(group.member_count, Number(members));
  for (const row of rows.filter((it) => it["#PARTITIONS"])) {
    const member = group.members.find((it) => it.id === row["CONSUMER-ID"]);
    assert.equal(member.partitions, Number(row["#PARTITIONS"]));
  }
}

function checkFile(path, name) {
  const [, kind, check] = CASES.find(([pattern]) => pattern.test(path));
  const run = spawnSync(process.env.INQUEST_BIN, ["read", "auto", SAMPLES + path], { encoding: "utf8" });
  assert.equal(run.status === 0, kind !== "text", run.error ?? run.stderr);
  const result = JSON.parse(run.stdout);
  const bytes = readFileSync(SAMPLES + path);
  check(result, String(path.endsWith(".gz") ? gunzipSync(bytes) : bytes), name);
  assert.equal(result.kind, kind);
}

for (const cluster of ["kafka", "kafka-recording"]) {
  for (const folder of ["dumps", "logs", "cli"].map((it) => `${cluster}/${it}/`)) {
    for (const file of readdirSync(SAMPLES + folder).filter((it) => !NOT_RECORDED.includes(it))) {
      test(`reads ${folder}${file}`, () => checkFile(folder + file, file.split(".")[0]));
    }
  }
}
