// Measures what following one alert costs its source, the store and the wall. Tests and the benchmark share it.

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { signIn } from "../browser/desk.mjs";
import { serveArchivedFolder } from "../browser/prometheus.mjs";
import { startWatchedSource, toTime } from "./alerts.mjs";
import { waitForIdle } from "./idle.mjs";
import { RENEWAL_SECS, listNotifications, startReplay, toSecs } from "./replay.mjs";
import { startRuleStore } from "./rule-store.mjs";

/** @typedef {{ after: (cleanup: () => unknown) => void }} Context */

const SAMPLES = fileURLToPath(new URL("../samples/alert-rules", import.meta.url));
/** The fault of the case `fleet` is then 22 minutes old. */
const FLEET_START = toSecs("2027-01-02T17:50:00Z");
/** The first reading fetches its whole window, and so does the second for the rules. */
const WARM_UP_READINGS = 2;
/** These meet the steps and the scrapes at different offsets. */
const MEASURED_READINGS = 6;

const FIRST_FLAP = toSecs("2026-09-10T13:00:00Z");
/** The store takes samples that are up to 30 days apart, and 2,000 such flaps need 28. */
const FLAP_SECS = 1200;
/** One reading can catch up on the week that these take. */
const FLAPS_PER_BATCH = 500;
const QUEUE_RULE = { name: "Backlog", expr: "queue_size > 100", holdSecs: 0, labels: {} };
const QUEUE_LABELS = { alertname: QUEUE_RULE.name, job: "mail" };

/**
 * Follows the case `fleet`, whose rule reads 102 series.
 * @param {Context} context
 * @returns {Promise<number[]>} the samples that Prometheus counts for each of several readings
 */
export async function countReadingSamples(context) {
  const { groups } = JSON.parse(await readFile(join(SAMPLES, "rules.yml"), "utf8"));
  const listed = groups.filter((/** @type {{ name: string }} */ { name }) => name === "fleet");
  const prometheus = await serveArchivedFolder(join(SAMPLES, "tsdb.tar.gz"), "tsdb", listed);
  context.after(prometheus.stop);
  let samples = 0;
  const source = await startWatchedSource(context, async (/** @type {{ path: string, form: URLSearchParams }} */ { path, form }) => {
    const response = await fetch(`${prometheus.url}${path}?${form}&stats=all`).catch(() => undefined);
    if (!response?.ok) return response ?? 502;
    const { data } = await response.json();
    samples += data?.stats?.samples.totalQueryableSamples ?? 0;
    delete data?.stats;
    return data;
  });
  const replay = await startReplay(context, source.address, FLEET_START);
  const [firing] = (await readFile(join(SAMPLES, "webhooks/fleet.jsonl"), "utf8")).split("\n");
  const incident = replay.follow([{ at: FLEET_START, body: JSON.parse(firing).body }]);
  await replay.playUntil(FLEET_START);
  const counts = [];
  for (let reading = 0; reading < WARM_UP_READINGS + MEASURED_READINGS; reading += 1) {
    await waitForIdle(replay.server);
    samples = 0;
    await replay.playUntil(replay.now() + RENEWAL_SECS);
    await incident.read();
    await waitForIdle(replay.server);
    counts.push(samples);
  }
  return counts.slice(WARM_UP_READINGS);
}

/**
 * Lets a rule flap `count` times. All but the first two flaps and the last are notified in batches, once they are over.
 * @param {Context} context
 * @param {number} count
 * @returns {Promise<{ secondBytes: number, lastBytes: number, wallBytes: number }>} the events of two flaps, and a poll of the wall
 */
export async function measureFlapping(context, count) {
  const spells = Array.from({ length: count }, (_, flap) => {
    const fired = FIRST_FLAP + flap * FLAP_SECS;
    return { rule: QUEUE_RULE, labels: QUEUE_LABELS, fired, end: fired + FLAP_SECS / 2 };
  });
  const store = await startRuleStore(context, [QUEUE_RULE]);
  const grid = { start: FIRST_FLAP - 7200, end: FIRST_FLAP + count * FLAP_SECS, step: 60 };
  const isFailing = (/** @type {number} */ at) => FIRST_FLAP <= at && at < grid.end && (at - FIRST_FLAP) % FLAP_SECS < FLAP_SECS / 2;
  await store.scrape('queue_size{job="mail"}', grid, (/** @type {number} */ at) => (isFailing(at) ? 500 : 5));
  await store.scrape('ALERTS{alertname="Backlog",alertstate="firing",job="mail"}', grid, (/** @type {number} */ at) => (isFailing(at) ? 1 : null));

  const replay = await startReplay(context, store.url, FIRST_FLAP);
  const batches = [];
  for (let first = 2; first < count - 1; first += FLAPS_PER_BATCH) {
    const own = spells.slice(first, Math.min(first + FLAPS_PER_BATCH, count - 1));
    const alerts = own.map(({ labels, fired, end }) => ({ labels, status: "resolved", startsAt: toTime(fired), endsAt: toTime(end) }));
    batches.push({ at: own[own.length - 1].end, body: { groupKey: QUEUE_RULE.name, alerts } });
  }
  const singles = [spells[0], spells[1], spells[count - 1]];
  const incident = replay.follow([...listNotifications(QUEUE_RULE.name, singles), ...batches]);

  /** @type {(at: number) => Promise<void>} */
  async function readAt(at) {
    await replay.playUntil(at);
    await incident.read();
    await waitForIdle(replay.server);
  }
  /** @type {() => Promise<number>} */
  async function measureEvents() {
    const { records } = await incident.call("/exports/bundle");
    return records.reduce((/** @type {number} */ sum, /** @type {{ body: string }} */ { body }) => sum + Buffer.byteLength(body), 0);
  }
  /** @type {(spell: { fired: number, end: number }) => Promise<number>} */
  async function measureFlap({ fired, end }) {
    const before = await measureEvents();
    for (const at of [fired + 120, end + 60, end + 300]) await readAt(at);
    return (await measureEvents()) - before;
  }

  await readAt(spells[0].fired + 120);
  await readAt(spells[0].end + 300);
  const secondBytes = await measureFlap(spells[1]);
  for (const { at } of batches) await readAt(at + 300);
  const lastBytes = await measureFlap(spells[count - 1]);
  // The first session has expired meanwhile.
  const viewer = await signIn(replay.server.address, "Ada", replay.server.password);
  const wall = await viewer.get(`/rpc/room?slug=${incident.slug()}`);
  return { secondBytes, lastBytes, wallBytes: (await wall.arrayBuffer()).byteLength };
}
