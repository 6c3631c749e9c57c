// An open wall follows the leadership of a large Kafka cluster on a real Prometheus. The wall is no browser, but sends its polls.
// A second cluster also has kafka_exporter, and shows what an alert's live partitions cost. proportion.mjs measures stored ones.
//
// Part of `cargo xtask bench`. Alone: INQUEST_BIN=$PWD/target/release/inquest node tools/bench/leadership.mjs

import assert from "node:assert/strict";
import process from "node:process";
import { setTimeout } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { until } from "../../tests/browser/desk.mjs";
import { serveSamples } from "../../tests/browser/prometheus.mjs";
import { startRoom } from "../../tests/browser/stub.mjs";
import { describeSource } from "../../tests/support/alerts.mjs";
import { loadLivePlacement } from "../../tests/support/placement.mjs";
import { startRelay } from "../../tests/support/relay.mjs";
import { loadRoom, readLeadership } from "../../tests/support/room.mjs";
import { GOALS, printFigure } from "./goals.mjs";
import { LAGGING_GROUP, serveLargeCluster } from "./large-cluster.mjs";
import { readCpuSeconds } from "./usage.mjs";

/** @typedef {import("./goals.mjs").Report} Report */
/** @typedef {{ query: string | null, bytes: number }} Relayed */
/** @typedef {Awaited<ReturnType<typeof serveLargeCluster>>} LargeCluster */

const BROKERS = 100;
const PARTITIONS = 200_000;
const SCRAPE_SECS = 15;
const READING_SECS = 15;
const WALL_POLL_MS = 2_000;
const HISTORY_SECS = 3_600;
/** The servers start within this time, and the wall then sees several readings before the election. */
const ELECTION_DELAY_SECS = 60;
const ZOOMED_SECS = 1_800;
const AFTERMATH_SECS = 120;
/** Only the headline of a skew that still lasts says this. */
const SKEW = "leads no partitions";
const EXPORTED_PARTITIONS = 30_000;
/** The overview is watched for this many intervals, so that one reading more or less matters little. */
const WATCHED_INTERVALS = 6;
/** The CPU clock ticks every 10 ms, so a page's cost is the mean of several loads. */
const PAGE_LOADS = 3;

/**
 * @param {number} election the time of the first scrape after it, in seconds
 * @returns {string} OpenMetrics in which the second broker leads the first one's partitions until then
 */
function generateSamples(election) {
  let text = "";
  /** @type {(series: string, before: number, after?: number) => void} */
  const add = (series, before, after = before) => {
    for (let offset = -HISTORY_SECS; offset <= AFTERMATH_SECS; offset += SCRAPE_SECS) text += `${series} ${offset < 0 ? before : after} ${election + offset}\n`;
  };
  const share = PARTITIONS / BROKERS;
  for (let broker = 0; broker < BROKERS; broker += 1) {
    const labels = `job="kafka",namespace="streaming",strimzi_io_cluster="main",pod="main-kafka-${broker}",instance="192.0.2.${broker}:9404"`;
    add(`kafka_server_replicamanager_leadercount{${labels}}`, [0, 2 * share][broker] ?? share, share);
    add(`kafka_server_replicamanager_underreplicatedpartitions{${labels}}`, 0);
    add(`kafka_network_socketserver_networkprocessoravgidlepercent{${labels}}`, 0.8);
    add(`kafka_network_requestmetrics_localtimems{${labels},request="FetchFollower",quantile="0.75"}`, 2);
  }
  add('kafka_controller_kafkacontroller_globalpartitioncount{job="kafka"}', PARTITIONS);
  return `${text}# EOF\n`;
}

/**
 * @param {Awaited<ReturnType<typeof startRoom>>} server
 * @param {Relayed[]} requests grows with each request to Prometheus
 * @param {number} election in seconds
 * @param {Report} report
 * @returns {Promise<void>}
 */
async function watchElection({ ada }, requests, election, report) {
  const slug = await ada.send("start-incident", {
    title: "Kafka is skewed", severity: "2", onset: "now-40m", description: "", labels: "", "sources[0]": "metrics", streams: "", solo: "on",
  });
  const shows = async (/** @type {string} */ text) => (await (await ada.get(`/rpc/room?slug=${slug}`)).text()).includes(text);
  // The health check of the source is sent whether or not an incident is followed.
  const countQueries = () => requests.filter(({ query }) => query?.includes("kafka")).length;
  requests.length = 0;
  const start = performance.now();
  await until("the first reading", () => shows(SKEW));
  report("the first reading, with its history", performance.now() - start, "ms", GOALS.leadershipReadingMs);
  report("its responses", requests.reduce((sum, { bytes }) => sum + bytes, 0) / 1000, "kB", GOALS.leadershipReadingKb);

  // The Timeline page shares the wall's reading, but nobody has had this range drawn yet.
  const range = `params[from]=${(election - ZOOMED_SECS) * 1e6}&params[to]=${election * 1e6}`;
  const drawingStart = performance.now();
  const { rows } = await (await ada.get(`/rpc/timeline-series?slug=${slug}&${range}`)).json();
  assert.match(rows, /class="axis-lanes".*<svg/s, "the axis has no lanes");
  report("drawing the lanes of the time axis", performance.now() - drawingStart, "ms", GOALS.leadershipDrawingMs);

  const measureDelay = () => Date.now() / 1000 - election;
  while (measureDelay() < AFTERMATH_SECS && (await shows(SKEW))) await setTimeout(WALL_POLL_MS);
  assert.ok(measureDelay() >= 0, "the wall lost its reading before the election");
  report("from the scrape of an election to the wall", measureDelay(), "s", GOALS.electionSeconds);
  const sent = countQueries();
  report("queries", sent / Math.ceil((performance.now() - start) / 1000 / READING_SECS), `every ${READING_SECS} s`, GOALS.leadershipQueries);

  await setTimeout(2 * READING_SECS * 1000);
  report("queries while nobody looks", countQueries() - sent, `in ${2 * READING_SECS} s`, GOALS.unwatchedQueries);
}

/**
 * What an open overview costs Prometheus in each interval, once its first reading has fetched the history.
 * @param {LargeCluster} cluster
 * @param {string} slug
 * @param {string} headline a part of what the overview must say
 */
async function measureOverview({ server, prometheus, counter }, slug, headline) {
  const isLive = async () => {
    const shown = readLeadership(await loadRoom(server.ada, slug)).headline;
    return shown.includes(headline) && !shown.includes("As of");
  };
  await until("the first reading", isLive, 120_000);
  const [samples, cpuSecs] = [counter.samples, await readCpuSeconds([prometheus.pid])];
  const end = Date.now() + WATCHED_INTERVALS * READING_SECS * 1000;
  for (; Date.now() < end; await setTimeout(WALL_POLL_MS)) assert.ok(await isLive(), "the overview lost its reading");
  return {
    samples: (counter.samples - samples) / WATCHED_INTERVALS,
    cpuMs: (1000 * ((await readCpuSeconds([prometheus.pid])) - cpuSecs)) / WATCHED_INTERVALS,
  };
}

/**
 * Loads the Leadership page, which must list the writes of the broker that took over.
 * @param {LargeCluster} cluster
 * @param {string} slug
 * @param {Report} report
 * @returns {Promise<void>}
 */
async function measurePage({ server }, slug, report) {
  async function measureLoads(/** @type {number} */ loads) {
    const before = await readCpuSeconds([server.pid]);
    for (let load = 0; load < loads; load += 1) {
      const page = await (await server.ada.get(`/i/${slug}/leadership`)).text();
      assert.match(page, /Partitions by leader.*main-kafka-1.*\d\/s/s, "the page lists no writes");
    }
    return (1000 * ((await readCpuSeconds([server.pid])) - before)) / loads;
  }
  report("Inquest's CPU for the first load", await measureLoads(1), "ms", GOALS.leadershipPageCpuMs);
  report("for a later load", await measureLoads(PAGE_LOADS), "ms", GOALS.leadershipPageCpuMs);
}

/** @type {(cluster: LargeCluster, report: Report) => Promise<void>} */
async function measurePartitions(cluster, report) {
  const plainSlug = await cluster.openByHand();
  const plain = await measureOverview(cluster, plainSlug, EXPORTED_PARTITIONS.toLocaleString("en"));
  const slug = await cluster.openFromAlert();
  const chosen = await measureOverview(cluster, slug, `of the group ${LAGGING_GROUP}`);
  for (const [subject, { samples, cpuMs }] of Object.entries({ "the cluster": plain, "the alert's group": chosen })) {
    report(`the overview's reading of ${subject}`, samples, `samples every ${READING_SECS} s`);
    report(`Prometheus's CPU for the overview's reading of ${subject}`, cpuMs, `ms every ${READING_SECS} s`);
  }
  report("the samples of the alert's group against those of the cluster", chosen.samples / plain.samples, "times", GOALS.chosenReadingRatio);

  await loadLivePlacement(cluster.server.ada, slug);
  await measurePage(cluster, slug, (what, ...figure) => report(`the live page of the alert's group: ${what}`, ...figure));
}

/** @type {(report: Report) => Promise<void>} */
async function measureElection(report) {
  const election = Math.floor(Date.now() / 1000) + ELECTION_DELAY_SECS;
  const prometheus = await serveSamples(generateSamples(election));
  const relay = await startRelay(prometheus.url);
  let server;
  try {
    server = await startRoom(describeSource("metrics", "prometheus", { address: relay.address }), "metrics", undefined);
    await watchElection(server, relay.requests, election, (what, ...figure) => report(`leadership of ${BROKERS} brokers: ${what}`, ...figure));
  } finally {
    await server?.stop();
    relay.close();
    await prometheus.stop();
  }
}

/** @type {(report: Report) => Promise<void>} */
export async function measureLeadership(report) {
  await measureElection(report);
  const cluster = await serveLargeCluster(BROKERS, EXPORTED_PARTITIONS);
  try {
    await measurePartitions(cluster, (what, ...figure) => report(`${BROKERS} brokers and ${EXPORTED_PARTITIONS} partitions: ${what}`, ...figure));
  } finally {
    await cluster.stop();
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await measureLeadership(printFigure);
