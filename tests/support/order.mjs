// Judges the order of events on the overview against the truth of a recorded incident.
//
// The first screen is what fits 1440 × 900 pixels without scrolling or unfolding. An event is an answer to one of the three questions.

import { openFromAlert } from "../browser/recordings.mjs";
import { openPage } from "../browser/support.mjs";

const VIEWPORT = { width: 1440, height: 900 };
const QUESTIONS = ["changed", "moved", "failing"];
const MAX_CHANGES = 5;
/** Two that moved, and one that fails. */
const MAX_MEASUREMENTS = 3;
const RANKED_ROWS = 3;
/** The truth gives the start of a step, such as a drain, that a cluster reports piece by piece. */
const MAX_TRIGGER_DELAY_MS = 30_000;

export const GOALS = { incidents: 9, unconnected: 1 };

/**
 * What each TRUTH.md says only in prose: the `mechanism`, the services that the incident goes `through` besides the faulty one and its
 * victims, and the `kinds` of change that show a trigger which is no release.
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
    { mechanism: /share of the requests/i, through: [], kinds: ["drain"] },
  ],
};

/** The answers of an order of events in one list, each with its `question`. */
export function listEvents(order) {
  return QUESTIONS.flatMap((question) => order[question].map((answer) => ({ ...answer, question })));
}

/** The rows and the order of events that the page What changed gets. */
export async function loadServices(room) {
  return (await (await room.ada.get(`/rpc/changes?slug=${room.slug}`)).json()).view.services;
}

/** Runs in the page. For each title, whether some element shows all of it without scrolling. */
function findVisible(titles) {
  const isVisible = (element) => element.checkVisibility() && element.getBoundingClientRect().bottom <= innerHeight;
  const texts = [...document.querySelectorAll(".overview-leads *")].filter(isVisible).map((element) => element.innerText?.replace(/\s+/g, " ") ?? "");
  return titles.map((title) => texts.some((text) => text.includes(title)));
}

/** Opens the incident from its alert. Returns the `events` on its first screen, the ranked `rows`, and the `seconds` that the first look took. */
export async function lookAtOverview(browser, incident, sources) {
  const room = await openFromAlert(incident, sources);
  try {
    const { order, services: rows } = await loadServices(room);
    const events = listEvents(order);
    const { context, page } = await openPage(browser, { viewport: VIEWPORT });
    await room.enter(context, room.ada);
    await page.goto(`${room.address}/i/${room.slug}`);
    const visible = await page.evaluate(findVisible, events.map(({ title }) => title));
    await context.close();
    return { events: events.filter((_, index) => visible[index]), rows, seconds: room.seconds };
  } finally {
    await room.stop();
  }
}

function readTruth(truth, chain) {
  const faulty = truth.faulty_service ?? truth.cause_service;
  const services = [faulty, ...truth.loudest_service.split(" and "), ...(truth.victims ?? []), ...chain.through];
  const [version] = truth.culprit_release?.match(/\d+\.\d+\.\d+$/) ?? [];
  const triggered = Date.parse(truth.trigger.time ?? truth.trigger);
  const isConnected = (service) => services.includes(service);
  return {
    isConnected,
    isTrigger({ kind, subject, after, at }) {
      if (!chain.kinds) return kind === "deploy" && subject === faulty && after.replace(/^v/, "") === version;
      return chain.kinds.includes(kind) && isConnected(subject) && Math.abs(at / 1000 - triggered) <= MAX_TRIGGER_DELAY_MS;
    },
    isMechanism: (service, title, sentences) => isConnected(service) && [title, ...sentences.map(({ text }) => text)].some((text) => chain.mechanism.test(text)),
  };
}

/** Whether the events have the trigger and the mechanism, and the titles of the measurements that the truth does not connect with the incident. */
export function judgeEvents(events, truth, chain) {
  const { isConnected, isTrigger, isMechanism } = readTruth(truth, chain);
  const hasTrigger = events.some(({ change }) => change && isTrigger(change));
  const hasMechanism = events.some(({ change, service, title, sentences }) => !change && isMechanism(service, title, sentences));
  const measurements = events.filter(({ change }) => !change);
  const unconnected = measurements.filter(({ service }) => !isConnected(service)).map(({ title }) => title);
  const isShort = measurements.length <= MAX_MEASUREMENTS && events.length - measurements.length <= MAX_CHANGES;
  return { hasTrigger, hasMechanism, isMet: hasTrigger && hasMechanism && isShort, unconnected };
}

/** The simple alternative: whether the first ranked rows have both, in their sentences and in any of their changes. */
export function judgeRows(rows, truth, chain) {
  const { isTrigger, isMechanism } = readTruth(truth, chain);
  const first = rows.filter(({ state }) => state !== "unchanged").slice(0, RANKED_ROWS);
  return first.some(({ events }) => events.some(isTrigger)) && first.some(({ name, sentences }) => isMechanism(name, "", sentences));
}
