// Many open incidents on one server, each with viewers who follow its alert on a real Prometheus.
//
// A viewer is no browser. It sends the requests of a visible overview: the page, its state, its live stream and its two polls.
//
// Part of `cargo xtask bench`. Alone: INQUEST_BIN=$PWD/target/release/inquest node tools/bench/following.mjs [INCIDENTS] [SECONDS]

import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import process from "node:process";
import { setTimeout } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { until } from "../../tests/browser/desk.mjs";
import { serveSamples } from "../../tests/browser/prometheus.mjs";
import { buildGroup, describeSource, startAlertServer } from "../../tests/support/alerts.mjs";
import { readPeakMemory } from "../../tests/support/load.mjs";
import { follow, quantile } from "./cluster.mjs";
import { GOALS, printFigure } from "./goals.mjs";

/** @typedef {import("./goals.mjs").Report} Report */
/** @typedef {Awaited<ReturnType<typeof startAlertServer>>} Site */
/** @typedef {{ slug: string, viewers: EventEmitter[] }} Incident A viewer emits the marker of each write that reaches it. */

const VIEWERS = 5;
/** Each incident has one rule for each limit. There are more than three, so that a query for each rule would miss the goal. */
const RULE_LIMITS = [0.05, 0.1, 0.2, 0.3];
const READING_SECS = 15;
/** The intervals of follow.rs and related.rs in app/src/features/overview. */
const ALERT_POLL_MS = 5_000;
const RELATED_POLL_MS = 10_000;
/** A minute then has 600 writes, which is enough for a p99. */
const WRITE_INTERVAL_MS = 100;
const DELIVERY_TIMEOUT_MS = 60_000;
/** All viewers begin to poll at once, as after a restart. The server has one interval of its readings to renew them. */
const CATCH_UP_MS = 15_000;
const SCRAPE_SECS = 15;
/** The samples reach this far to both sides of the fault, so that they cover the alert's chart and the opening of all incidents. */
const SPAN_SECS = 3600;
const FAULT_AGE_SECS = 600;
const ALERT_DELAY_SECS = 120;

/**
 * @param {number} services
 * @param {number} fault in seconds
 * @param {number} seconds for which the incidents are followed once they are open
 * @returns {string} OpenMetrics in which each service has 20 requests a second, of which half fail after `fault`
 */
function generateSamples(services, fault, seconds) {
  let text = "";
  for (let service = 0; service < services; service += 1) {
    for (const code of [200, 500]) {
      for (let offset = -SPAN_SECS; offset <= SPAN_SECS + seconds; offset += SCRAPE_SECS) {
        const failed = 10 * Math.max(0, offset);
        const count = code === 500 ? failed : 20 * (offset + SPAN_SECS) - failed;
        text += `http_requests_total{job="shop-${service}",code="${code}"} ${count} ${fault + offset}\n`;
      }
    }
  }
  return `${text}# EOF\n`;
}

/** @type {(site: Site, path: string) => Promise<string>} */
async function load(site, path) {
  const response = await site.ada.get(path);
  assert.equal(response.status, 200, path);
  return response.text();
}

/** @type {(site: Site, slug: string) => Promise<boolean>} */
async function showsPresent(site, slug) {
  // The worst value of the stored chart has the same class, but is a paragraph.
  return JSON.parse(await load(site, `/rpc/room?slug=${slug}`)).axis.includes('<dd class="now-value">');
}

/**
 * Sends a service's alerts, and waits for the end of its first look.
 * @param {Site} site
 * @param {number} service
 * @param {number} fault in seconds
 * @returns {Promise<{ slug: string, secondsToPresent: number }>}
 */
async function openFromAlert(site, service, fault) {
  const job = `shop-${service}`;
  const sumRate = (/** @type {string} */ codes) => `sum by (job) (rate(http_requests_total{job="${job}",code=~"${codes}"}[1m]))`;
  const alerts = RULE_LIMITS.flatMap((limit, tier) => {
    const expression = `${sumRate("5..")} / ${sumRate(".+")} > ${limit}`;
    return buildGroup(`OrdersFail${service}Tier${tier}`, { expression, labels: { job }, started: fault + ALERT_DELAY_SECS }).alerts;
  });
  const start = performance.now();
  const slug = await site.notify({ groupKey: job, alerts });
  await until(`the present state of ${slug}`, () => showsPresent(site, slug));
  const secondsToPresent = (performance.now() - start) / 1000;
  await site.waitForEnd(slug, undefined);
  return { slug, secondsToPresent };
}

/** @type {(site: Site, slug: string) => Promise<EventEmitter>} */
async function connectViewer(site, slug) {
  const viewer = new EventEmitter();
  await load(site, `/i/${slug}`);
  const { seq } = await site.loadState(slug);
  await follow(`${site.address}/i/${slug}/live?after=${seq}`, site.ada.cookie, (entry) => viewer.emit(entry.match(/marker\d+/)?.[0] ?? "other"));
  return viewer;
}

/**
 * Calls `send` for each incident in turn. It keeps its pace however slow the responses are, so that a stall counts in full.
 * @template Result
 * @param {Incident[]} incidents
 * @param {{ seconds: number, intervalMs: number }} pace
 * @param {(incident: Incident, turn: number) => Promise<Result>} send
 * @returns {Promise<Result[]>}
 */
function sendSteadily(incidents, { seconds, intervalMs }, send) {
  return Promise.all(Array.from({ length: Math.ceil((seconds * 1000) / intervalMs) }, async (_, turn) => {
    await setTimeout(turn * intervalMs);
    return send(incidents[turn % incidents.length], turn);
  }));
}

/**
 * @param {Site} site
 * @param {Incident} incident
 * @param {string} marker
 * @returns {Promise<number[]>} the milliseconds from sending a write to its arrival at each viewer
 */
async function timeDelivery(site, { slug, viewers }, marker) {
  const start = performance.now();
  const signal = AbortSignal.timeout(DELIVERY_TIMEOUT_MS);
  const arrivals = viewers.map((viewer) => once(viewer, marker, { signal }).then(() => performance.now() - start));
  const [delays] = await Promise.all([Promise.all(arrivals), site.ada.send("write-paragraph", { slug, text: `Orders still fail, ${marker}.` })]);
  return delays;
}

/**
 * @param {string} prometheus its address
 * @returns {Promise<{ atSeconds: number, requests: number, cpuSeconds: number }>} its own counters
 */
async function readSourceLoad(prometheus) {
  const text = await (await fetch(`${prometheus}/metrics`)).text();
  const sum = (/** @type {RegExp} */ pattern) => [...text.matchAll(pattern)].reduce((total, [, value]) => total + Number(value), 0);
  return {
    atSeconds: performance.now() / 1000,
    requests: sum(/^prometheus_http_requests_total\{.*handler="\/api\/.* (\S+)$/gm),
    cpuSeconds: sum(/^process_cpu_seconds_total (\S+)$/gm),
  };
}

/** @type {(site: Site, incidents: Incident[], seconds: number) => Promise<{ isCurrent: boolean, millis: number }[]>} */
export async function pollAsViewers(site, incidents, seconds) {
  const viewers = incidents.length * VIEWERS;
  const [polls] = await Promise.all([
    sendSteadily(incidents, { seconds, intervalMs: ALERT_POLL_MS / viewers }, async ({ slug }) => {
      const start = performance.now();
      const isCurrent = await showsPresent(site, slug);
      return { isCurrent, millis: performance.now() - start };
    }),
    sendSteadily(incidents, { seconds, intervalMs: RELATED_POLL_MS / viewers }, ({ slug }) => load(site, `/rpc/related-incidents?slug=${slug}`)),
  ]);
  return polls;
}

/** @type {(site: Site, incidents: Incident[], seconds: number, report: Report) => Promise<void>} */
async function measureViewers(site, incidents, seconds, report) {
  const viewers = incidents.length * VIEWERS;
  const [deliveries, polls] = await Promise.all([
    sendSteadily(incidents, { seconds, intervalMs: WRITE_INTERVAL_MS }, (incident, turn) => timeDelivery(site, incident, `marker${turn}`)),
    pollAsViewers(site, incidents, seconds),
  ]);
  report("a write reaches its viewers, p99", quantile(deliveries.flat(), 0.99), "ms", GOALS.deliveryMs);
  report("a poll of the present state, p99", quantile(polls.map(({ millis }) => millis), 0.99), "ms");
  report("polls without a current value", polls.filter(({ isCurrent }) => !isCurrent).length, `of ${polls.length}`);
  const later = polls.slice((viewers * CATCH_UP_MS) / ALERT_POLL_MS);
  report("polls without a current value, after catching up", later.filter(({ isCurrent }) => !isCurrent).length, `of ${later.length}`);
  report("peak memory", await readPeakMemory(site), "MiB", GOALS.followedIncidentsMib);
}

/**
 * Opens `count` incidents with their viewers, which `measure` can follow for `seconds`. Its `waits` are the seconds from each alert to its
 * present state.
 * @param {{ count: number, seconds: number }} size
 * @param {(opened: { site: Site, incidents: Incident[], prometheus: { url: string }, waits: number[] }) => Promise<void>} measure
 * @returns {Promise<void>}
 */
export async function withFollowedIncidents({ count, seconds }, measure) {
  const fault = Math.floor(Date.now() / 1000) - FAULT_AGE_SECS;
  const prometheus = await serveSamples(generateSamples(count, fault, seconds));
  const cleanups = [prometheus.stop];
  try {
    const context = { after: (/** @type {() => Promise<void>} */ cleanup) => cleanups.unshift(cleanup) };
    const site = await startAlertServer(context, describeSource("metrics", "prometheus", { address: prometheus.url }));
    const incidents = [];
    const waits = [];
    for (let service = 0; service < count; service += 1) {
      const { slug, secondsToPresent } = await openFromAlert(site, service, fault);
      waits.push(secondsToPresent);
      incidents.push({ slug, viewers: await Promise.all(Array.from({ length: VIEWERS }, () => connectViewer(site, slug))) });
    }
    assert.equal(new Set(incidents.map(({ slug }) => slug)).size, count, "each service needs an incident of its own");
    await measure({ site, incidents, prometheus, waits });
  } finally {
    for (const cleanup of cleanups) await cleanup();
  }
}

/**
 * @param {Report} reportAll
 * @param {number} count of incidents
 * @param {number} seconds for which they are followed
 * @returns {Promise<void>}
 */
export async function measureFollowing(reportAll, count = 200, seconds = 60) {
  /** @type {Report} */
  const report = (what, ...figure) => reportAll(`${count} incidents with ${VIEWERS} viewers each: ${what}`, ...figure);
  await withFollowedIncidents({ count, seconds }, async ({ site, incidents, prometheus, waits }) => {
    reportAll(`alert to present state, p95 of ${count}`, quantile(waits, 0.95), "s", GOALS.presentSeconds);

    const before = await readSourceLoad(prometheus.url);
    await measureViewers(site, incidents, seconds, report);
    const after = await readSourceLoad(prometheus.url);
    const elapsed = after.atSeconds - before.atSeconds;
    report("requests to Prometheus", (after.requests - before.requests) / elapsed, "a second");
    const queries = (after.requests - before.requests) / count / (elapsed / READING_SECS);
    report(`queries for an incident of ${RULE_LIMITS.length} rules`, queries, `every ${READING_SECS} s`, GOALS.queriesPerReading);
    report("CPU of Prometheus", (100 * (after.cpuSeconds - before.cpuSeconds)) / elapsed, "% of a core");
  });
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await measureFollowing(printFigure, ...process.argv.slice(2).map(Number));
}
