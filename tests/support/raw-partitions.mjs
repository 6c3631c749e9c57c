// Works out the table of partitions by leader from kafka_exporter's raw samples, without any function or operator of PromQL.
// Times are in seconds.

import assert from "node:assert/strict";

const LOOKBACK_SECS = 300;
const WRITES_SECS = 120;
const NO_LEADER = -1;
const METRICS = { leader: "leader", inSync: "in_sync_replica", replicas: "replicas", offset: "current_offset" };

const sum = (values) => (values.some((value) => value !== null) ? values.reduce((total, value) => total + (value ?? 0), 0) : null);
const toClock = (secs) => new Date(secs * 1000).toISOString().slice(11, 19);

/** Returns a function that evaluates an instant query on the Prometheus at `url`. */
export function askPrometheus(url) {
  return async (query, time) => (await (await fetch(`${url}/api/v1/query`, { method: "POST", body: new URLSearchParams({ query, time }) })).json()).data.result;
}

/**
 * Reads the samples from `from` to `to` of the partitions that a `group` reads, of a `topic`, or else of all.
 * `cluster` holds the matchers of one cluster.
 */
async function readSamples(ask, { group, topic, cluster = "" }, from, to) {
  async function read(name, matcher, start) {
    const result = await ask(`${name}{${[cluster, matcher].filter(Boolean)}}[${Math.ceil(to - start) + LOOKBACK_SECS}s]`, to);
    return result.map(({ metric, values }) => ({ labels: metric, samples: values.map(([at, value]) => ({ at, value: Number(value) })) }));
  }
  const ofTopic = topic && `topic="${topic}"`;
  const partitions = new Map();
  function add(key, series) {
    const name = `${series.labels.topic}-${series.labels.partition}`;
    if (!partitions.has(name)) partitions.set(name, { name, topic: series.labels.topic, leader: [], inSync: [], replicas: [], offset: [], lag: [] });
    partitions.get(name)[key].push(series);
  }
  for (const [key, name] of Object.entries(METRICS)) {
    for (const series of await read(`kafka_topic_partition_${name}`, ofTopic, ["leader", "replicas"].includes(key) ? from : to)) add(key, series);
  }
  for (const series of await read("kafka_consumergroup_lag", group ? `consumergroup="${group}"` : ofTopic, to)) add("lag", series);
  const scrapes = new Map((await read("up", "", from)).map(({ labels, samples }) => [labels.instance, samples]));
  const brokers = await read("kafka_broker_info", "", from);
  return {
    group,
    partitions: [...partitions.values()],
    names: new Map(brokers.map(({ labels }) => [labels.id, labels.address.split(/[.:]/)[0]])),
    /** A sample holds until its target is scraped again. */
    findValue({ labels, samples }, at) {
      const [sample, scrape] = [samples, scrapes.get(labels.instance)].map((list) => list.findLast((one) => one.at <= at));
      return sample && sample.at >= scrape.at ? sample.value : null;
    },
  };
}

/** The mean over two minutes. As in Prometheus, nothing counts as written from half an interval into a gap at either end. */
function computeWrites({ samples }, at) {
  const recent = samples.filter((sample) => at - WRITES_SECS <= sample.at && sample.at <= at);
  const [first, last] = [recent[0], recent.at(-1)];
  if (recent.length < 2) return null;
  const sampledSecs = last.at - first.at;
  const interval = sampledSecs / (recent.length - 1);
  const edges = [first.at - (at - WRITES_SECS), at - last.at].map((secs) => (secs < 1.1 * interval ? secs : interval / 2));
  return (Math.max(0, last.value - first.value) / sampledSecs) * ((sampledSecs + sum(edges)) / WRITES_SECS);
}

/** The leader at each scrape. Of an offline partition, the exporter reports only the replicas. */
function listLeaders({ leader, replicas }) {
  const offline = replicas.flatMap(({ samples }) => samples.map(({ at }) => [at, NO_LEADER]));
  const led = leader.flatMap(({ samples }) => samples.map(({ at, value }) => [at, value]));
  return [...new Map([...offline, ...led])].map(([at, value]) => ({ at, value })).sort((one, other) => one.at - other.at);
}

/** The last broker that led the partition since `since` before the present `leader`, and the first sample of that `leader` afterwards. */
function findMove(samples, leader, since, at) {
  const start = Math.max(0, samples.findLastIndex((sample) => sample.at <= since));
  const seen = samples.slice(start).filter((sample) => sample.at <= at);
  const former = seen.findLast(({ value }) => value !== leader && value !== NO_LEADER);
  return former && { from: String(former.value), at: seen.find((sample) => sample.at > former.at && sample.value === leader).at };
}

/** Each chosen partition that the exporter reports at `at`, with its last `move` since `since`. */
function computePartitions({ group, partitions, findValue }, at, since) {
  const findCurrent = (list) => list.map((series) => findValue(series, at)).find((value) => value !== null) ?? null;
  const findLeader = ({ leader, replicas }) => findCurrent(leader) ?? (findCurrent(replicas) && NO_LEADER);
  const hasLag = ({ lag }) => findCurrent(lag) !== null;
  // An offline partition has no lag, so only its topic tells whether the group reads it.
  const topics = new Set(partitions.filter(hasLag).map(({ topic }) => topic));
  const isChosen = (partition) => !group || (findLeader(partition) === NO_LEADER ? topics.has(partition.topic) : hasLag(partition));
  const reported = partitions.filter((partition) => findLeader(partition) !== null && isChosen(partition));
  return reported.map(({ name, leader, inSync, replicas, offset, lag }) => ({
    name,
    leader: String(findLeader({ leader, replicas })),
    move: findMove(listLeaders({ leader, replicas }), findLeader({ leader, replicas }), since, at),
    inSync: findCurrent(inSync),
    replicas: findCurrent(replicas),
    writes: offset.length > 0 ? computeWrites(offset[0], at) : null,
    // The exporter reports -1 where a group has no commit.
    lag: sum(lag.map((series) => findValue(series, at)).map((value) => (value === null || value === -1 ? null : Math.max(0, value)))),
  }));
}

export function assertClose(found, expected, what) {
  const isClose = found === null || expected === null ? found === expected : Math.abs(found - expected) <= 0.001 + 1e-6 * expected;
  assert.ok(isClose, `${what} is ${found}, and should be ${expected}`);
}

/** A move is dated by the first step of the query after it. */
function assertDated(clock, movedAt, stepSecs, what) {
  const shown = clock.padEnd(8, ":00");
  assert.ok(toClock(movedAt) <= shown && shown <= toClock(movedAt + stepSecs), `${what} is dated ${clock}, and was first scraped at ${toClock(movedAt)}`);
}

function assertPartition(row, expected, { names }, stepSecs) {
  const { name, move, inSync, replicas } = expected;
  assert.equal(row.in_sync, inSync === null ? "" : `${inSync} of ${replicas}`, name);
  assertClose(row.writes, expected.writes, `the writes of ${name}`);
  assertClose(row.lag, expected.lag, `the lag of ${name}`);
  const [, origin, clock] = row.moved.match(/^from (.+) by ([\d:]+)$/) ?? [];
  assert.equal(origin ?? row.moved, move ? names.get(move.from) : "", `the origin of ${name}`);
  if (move) assertDated(clock, move.at, stepSecs, name);
}

/** Where only some partitions were fetched, a leader's moves are its net change. */
function assertMoves(row, partitions, earlier, stepSecs) {
  const own = partitions.filter(({ leader }) => leader === row.id);
  const [, change, direction] = row.moved.replaceAll(",", "").match(/^(\d+) (more|fewer) than at/) ?? [];
  if (change) {
    const before = earlier.filter(({ leader }) => leader === row.id);
    return assert.equal(Number(change) * (direction === "more" ? 1 : -1), own.length - before.length, row.name);
  }
  const moves = { came: own.filter(({ move }) => move), left: partitions.filter(({ move }) => move?.from === row.id) };
  for (const [verb, moved] of Object.entries(moves)) {
    const [, count = 0, clock] = row.moved.match(new RegExp(`(\\d+) ${verb} by ([\\d:]+)`)) ?? [];
    assert.equal(Number(count), moved.length, `${row.name}: ${row.moved || "no moves"}`);
    if (clock) assertDated(clock, Math.max(...moved.map(({ move }) => move.at)), stepSecs, `what ${verb} at ${row.name}`);
  }
}

/** Checks every figure of a page's `table`, whose query has steps of at most `stepSecs`. Returns the partitions as they were computed. */
export async function assertTable(table, ask, choice, stepSecs) {
  const [at, since] = [table.at / 1e6, (table.since ?? table.at) / 1e6];
  const samples = await readSamples(ask, choice, since, at);
  const partitions = computePartitions(samples, at, since);
  const earlier = computePartitions(await readSamples(ask, choice, since, since), since, since);
  assert.ok(partitions.length > 0, `the exporter has no partitions at ${toClock(at)}`);
  assert.deepEqual(partitions.filter(({ leader }) => !table.leaders.some(({ id }) => id === leader)), [], "a leader is missing");
  for (const row of table.leaders) {
    const own = partitions.filter(({ leader }) => leader === row.id);
    const what = `${row.name} at ${toClock(at)}`;
    assert.equal(row.name, row.id === String(NO_LEADER) ? "No leader" : samples.names.get(row.id));
    assert.equal(row.partitions, own.length, what);
    assert.equal(row.rows.length + row.folded + row.unfetched, own.length, what);
    for (const figure of row.id === String(NO_LEADER) ? [] : ["writes", "lag"]) {
      assertClose(row[figure], own.length > 0 ? sum(own.map((partition) => partition[figure])) : 0, `the ${figure} of ${what}`);
    }
    assertMoves(row, partitions, earlier, stepSecs);
    for (const listed of row.rows) {
      assertPartition(listed, own.find(({ name }) => name === listed.name) ?? assert.fail(`${listed.name} is not led by ${what}`), samples, stepSecs);
    }
  }
  return partitions;
}
