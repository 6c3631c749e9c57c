// Judges the list of leads on the overview against the truth of a recorded incident.
//
// The first screen is what fits 1440 × 900 pixels without scrolling or unfolding. An event is a line of the list, and only
// the text that it shows there counts. A suggested playbook is no event.

import { openFromAlert } from "../browser/recordings.mjs";
import { openPage } from "../browser/support.mjs";
import { listOverlaps } from "./overlaps.mjs";

const VIEWPORT = { width: 1440, height: 900 };
const FIELDS = ["changed", "moved", "failing"];
/** Three before the onset, and three before the first episode. */
const MAX_CHANGES = 6;
const BASELINE_CHANGES = 5;
/** Three log patterns and three metrics. */
const MAX_MEASUREMENTS = 6;
const BASELINE_PATTERNS = 3;
const BROKERS = ["kafka-1", "kafka-2", "kafka-3"];
/** The truth gives the start of a step, such as a drain, that a cluster reports piece by piece. */
const MAX_TRIGGER_DELAY_MS = 30_000;

export const GOALS = { incidents: 22, unconnected: 1 };

/**
 * What each TRUTH.md says only in prose: the `mechanism`, the services that the incident goes `through` besides the faulty one and its
 * victims, and the `kinds` of change that show a trigger which is no release.
 *
 * Where no kind of change fits, `trigger` matches a statement of the first link of the truth's `cause_chain`, and `at` tells it from others
 * like it. The mechanism is then any later link but the one that the alert states.
 */
export const CHAINS = {
  shop: [
    { mechanism: /connections|transaction|pool/i, through: ["postgresql"] },
    { mechanism: /calls to wms/i, through: ["wms"], kinds: ["setting"] },
  ],
  "shop-2": [
    { mechanism: /memory|evict/i, through: ["redis", "gateway"] },
    { mechanism: /\block|transaction/i, through: ["postgresql", "checkout", "gateway"] },
  ],
  tickets: [
    { mechanism: /memory/i, through: [] },
    { mechanism: /event loop|CPU|of its own|callers wait/i, through: [] },
  ],
  parcels: [
    { mechanism: /msgrelay|notifications.sent/i, through: [] },
    { mechanism: /heap|garbage collection/i, through: [] },
  ],
  rides: [
    { mechanism: /(\b|_)lock/i, through: ["mariadb"], kinds: ["job_start", "job_unfinished", "first_log"] },
    { mechanism: /memory|evict/i, through: ["redis", "api.maps.example"] },
    { mechanism: /share of (the )?requests|peers were idle/i, through: [], kinds: ["drain"] },
  ],
  clinic: [
    { trigger: /booking-web.*config|config.*booking-web/i, at: "2026-12-30T20:21:54Z", mechanism: /calendar|retr(y|ie)|timed? ?out|connections/i, through: [] },
    { trigger: /certificate.expired/i, mechanism: /handshake|TLS|reconnect/i, through: [] },
    { trigger: /warehouse-sync.*config|config.*warehouse-sync/i, mechanism: /space|disk ?full|\/srv\/data/i, through: ["node db-01", "postgres"] },
  ],
  homeserver: [
    { trigger: /^\S+ Commit/, at: "2027-01-04T19:03:27Z", mechanism: /Too Many Requests/, through: [] },
    { trigger: /oldest transaction/, mechanism: /waiting for \w+Lock|holding the lock/, through: ["postgresql"] },
  ],
  "kafka-live": [
    { trigger: /kafka-2.*(kill|down|unavailable|lost|dropped out)|status=9\/KILL/i, mechanism: /min.{0,6}ISR|in-sync|NOT_ENOUGH_REPLICAS|refuse/i, through: [...BROKERS, "systemd", "audit-events"] },
    { trigger: /fraud-scorer.*1\.5\.0/i, mechanism: /poll|rebalanc|failed commits|commit.*fail/i, through: ["kafka"] },
    { trigger: /kafka-3.*(stall|suspect|follower)|wait.* for kafka-3/i, mechanism: /wait.*replica|remote ?time|purgatory/i, through: BROKERS },
  ],
  "kafka-strimzi": [
    { trigger: /vehicle-telemetry/, mechanism: /events-broker-1 .*log directory/, through: ["events-broker-1", "volume data-1-events-broker-1", "driver-pings-4"] },
    { trigger: /shipment-api.*4\.12\.0/, mechanism: /shipments-3.*(deserializ|NumberFormat)/i, through: [] },
    { trigger: /quota.*8,?192|8,?192.*quota/i, mechanism: /throttl/, through: ["events-broker-0, events-broker-1 and events-broker-2"] },
    { trigger: /events-controller-3/, mechanism: /active controller/, through: ["events-controller-3"] },
  ],
  "missed-completion": [
    { trigger: /invoice-archiver.*(config|stop|off\b)|(config|stop).*invoice-archiver/i, mechanism: /purgatory|missed completion/i, through: [...BROKERS, "invoice-archiver"] },
  ],
};

/** The lines of all groups in one list. */
export function listEvents(order) {
  return FIELDS.flatMap((field) => order[field]);
}

/** What the page What changed gets. */
async function loadChanges(server) {
  return (await (await server.ada.get(`/rpc/changes?slug=${server.slug}`)).json()).view;
}

/** The rows and the list of leads. */
export async function loadServices(server) {
  return (await loadChanges(server)).services;
}

/** Runs in the page. The text of each answer that it shows without scrolling, by key. */
function readVisible() {
  const isVisible = (element) => element.checkVisibility() && element.getBoundingClientRect().bottom <= innerHeight;
  const answers = [...document.querySelectorAll(".overview-leads .answer")].filter(isVisible);
  return Object.fromEntries(answers.map((answer) => [answer.dataset.key, answer.innerText.replace(/\s+/g, " ")]));
}

/** The simple alternative, as events: the five latest changes that the scans found, and the three largest new log patterns in full. */
export function listBaseline({ services, view }) {
  const changes = [...services.services.flatMap(({ events }) => events), ...services.events].filter(({ kind }) => kind !== "alert");
  const latest = changes.sort((one, other) => other.at - one.at).slice(0, BASELINE_CHANGES);
  const patterns = view.patterns.map(({ pattern }) => pattern).filter(({ baseline }) => baseline.count === 0);
  const largest = patterns.sort((one, other) => other.current.count - one.current.count).slice(0, BASELINE_PATTERNS);
  return [
    ...latest.map((change) => ({ change, service: change.subject, at: change.at, text: change.title })),
    ...largest.map(({ services: [service], current, example, exception }) => ({ service, at: current.first, text: `${example} ${exception}` })),
  ];
}

/**
 * Opens the incident from its alert. Returns the `events` on its first screen, the titles of those that are `hidden`, the `overlaps` of
 * its labels, the events of the `baseline`, and the `seconds` that the first look took.
 */
export async function lookAtOverview(browser, incident, sources) {
  const server = await openFromAlert(incident, sources);
  try {
    const changes = await loadChanges(server);
    const { context, page } = await openPage(browser, { viewport: VIEWPORT });
    await server.enter(context, server.ada);
    await page.goto(`${server.address}/i/${server.slug}`);
    const texts = await page.evaluate(readVisible);
    const overlaps = await listOverlaps(page);
    await context.close();
    const answers = listEvents(changes.services.order).filter((event) => !event.page?.includes("playbook"));
    const shown = answers.filter((event) => texts[event.key]);
    const hidden = answers.filter((event) => !texts[event.key]).map(({ title }) => title);
    return { events: shown.map((event) => ({ ...event, text: texts[event.key] })), baseline: listBaseline(changes), hidden, overlaps, seconds: server.seconds };
  } finally {
    await server.stop();
  }
}

function readTruth(truth, chain) {
  const faulty = truth.faulty_service ?? truth.cause_service;
  const services = [faulty, ...truth.loudest_service.split(" and "), ...(truth.victims ?? []), ...chain.through];
  const [version] = truth.culprit_release?.match(/\d+\.\d+\.\d+$/) ?? [];
  const triggered = Date.parse(chain.at ?? truth.trigger.time ?? truth.trigger);
  const isConnected = (service) => services.includes(service);
  return {
    isConnected,
    isTrigger({ change, service, at, text }) {
      const isOnTime = Math.abs(at / 1000 - triggered) <= MAX_TRIGGER_DELAY_MS;
      if (chain.trigger) return chain.trigger.test(text) && (isOnTime || !chain.at);
      if (chain.kinds) return chain.kinds.includes(change?.kind) && isConnected(service) && isOnTime;
      return change?.kind === "deploy" && service === faulty && change.after.replace(/^v/, "") === version;
    },
  };
}

/** Whether the events have the trigger and the mechanism, and the texts of the metrics that the truth does not connect with the incident. Any service may have a new log line. */
export function judgeEvents(events, truth, chain) {
  const { isConnected, isTrigger } = readTruth(truth, chain);
  const measurements = events.filter(({ change }) => !change);
  const hasTrigger = events.some(isTrigger);
  const hasMechanism = measurements.some(({ service, text }) => isConnected(service) && chain.mechanism.test(text));
  const unconnected = measurements.filter(({ service, is_from_logs }) => !is_from_logs && !isConnected(service)).map(({ text }) => text);
  const isShort = measurements.length <= MAX_MEASUREMENTS && events.length - measurements.length <= MAX_CHANGES;
  return { hasTrigger, hasMechanism, isMet: hasTrigger && hasMechanism && isShort, unconnected };
}
