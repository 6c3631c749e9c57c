// An open wall follows the leadership of a large Kafka cluster on a real Prometheus. The wall is no browser, but sends its polls.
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
import { startRelay } from "../../tests/support/relay.mjs";
import { GOALS, printFigure } from "./goals.mjs";

/** @typedef {import("./goals.mjs").Report} Report */
/** @typedef {{ query: string | null, bytes: number }} Relayed */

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

/** @type {(report: Report) => Promise<void>} */
export async function measureLeadership(report) {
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

if (process.argv[1] === fileURLToPath(import.meta.url)) await measureLeadership(printFigure);
