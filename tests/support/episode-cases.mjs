// Generates alert rules, with a fault and an action for each. Times are in seconds.

import { createHash } from "node:crypto";

export const [MINUTE, HOUR, DAY] = [60, 3600, 86_400];
/** When the last action of every case is done. */
export const ACTION = Date.parse("2026-10-05T12:00:00Z") / 1000;
/** The ends of the names of a Deployment's pods, before and after a rollout. */
const PODS = ["7d9f8b6c5d-x2k4p", "5c6b7f9d84-q7w9z"];
/** Every fifth case has a `keep_firing_for`. Five shares no factor with the numbers of courses and kinds, so it meets them all. */
const KEPT_CASE_INTERVAL = 5;

/** Xorshift, which gives numbers from 0 to 1. */
function createRandom(seed) {
  let state = createHash("sha256").update(seed).digest().readInt32LE() | 1;
  const next = () => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) / 2 ** 32;
  };
  const between = (low, high) => low + Math.floor(next() * (high - low));
  return { next, between, pick: (...choices) => choices[between(0, choices.length)] };
}

const writeShare = (job, range) => `sum by (job) (rate(orders_total{job="${job}",code=~"5.."}[${range}])) / sum by (job) (rate(orders_total{job="${job}"}[${range}]))`;

/** The share of its peak that the traffic has. It falls to 30% at night, and so by more than the half that counts as lost. */
const followDay = (peak) => (at) => 0.65 + 0.35 * Math.cos((2 * Math.PI * (at - peak)) / DAY);

function generateOrders({ random, isFailing, findTraffic }) {
  const [rate, normal, failing] = [random.pick(10, 40, 300), random.pick(0, 0.001, 0.005), random.pick(0.3, 0.5, 0.9)];
  const count = (at, share) => findTraffic(at) * rate * share * (0.9 + 0.2 * random.next());
  return {
    'orders_total{code="200",TARGET}': (at) => count(at, 1 - (isFailing(at) ? failing : normal)),
    'orders_total{code="500",TARGET}': (at) => count(at, isFailing(at) ? failing : normal),
  };
}

/** Each returns a rule's `expr` and its `series`, in which `TARGET` stands for a pod's labels. `pauseSecs` is the time between rare events. */
const KINDS = {
  ratio(setting) {
    const rangeSecs = Math.max(4 * setting.step, setting.random.pick(60, 120, 300, 600));
    return { expr: `${writeShare(setting.job, `${rangeSecs}s`)} > ${setting.random.pick(0.02, 0.05, 0.1)}`, rangeSecs, series: generateOrders(setting) };
  },
  gauge({ job, random, isFailing }) {
    const { name, limit, normal, failing } = random.pick(
      { name: "tray_depth", limit: "> 100", normal: random.between(0, 70), failing: random.between(150, 5000) },
      { name: "tray_free_slots", limit: "< 20", normal: random.between(40, 400), failing: random.between(0, 12) },
    );
    return { expr: `${name}{job="${job}"} ${limit}`, series: { [`${name}{TARGET}`]: (at) => Math.round((isFailing(at) ? failing : normal) * (0.9 + 0.2 * random.next())) } };
  },
  "rare events"({ job, random, isFailing }) {
    const [pauseSecs, rangeSecs] = [random.between(100, 280), random.pick(900, 1800)];
    return { expr: `increase(restarts_total{job="${job}"}[${rangeSecs}s]) > 1.5`, rangeSecs, pauseSecs, series: { "restarts_total{TARGET}": (at) => (isFailing(at) ? 1 / pauseSecs : 0) } };
  },
  "burn rate"(setting) {
    const shares = Object.fromEntries(["5m", "1h"].map((range) => [`${setting.job}:errors:ratio_rate${range}`, writeShare(setting.job, range)]));
    const records = setting.random.pick(shares, undefined);
    const terms = records ? Object.keys(shares) : Object.values(shares);
    return { expr: terms.map((term) => `${term} > (14.4 * 0.001)`).join(" and "), records, rangeSecs: 300, series: generateOrders(setting) };
  },
  absent: ({ job, isFailing }) => ({ expr: `absent(worker_ready{job="${job}"})`, series: { "worker_ready{TARGET}": (at) => (isFailing(at) ? null : 1) } }),
  "a state that vanishes": ({ job, isFailing }) => ({
    expr: `pod_waiting_reason{job="${job}"} > 0`,
    hasOwnExporter: true,
    series: { 'pod_waiting_reason{reason="CrashLoopBackOff",TARGET}': (at) => (isFailing(at) ? 1 : null) },
  }),
  // The alert clears once the fault is an hour old.
  offset({ job, random, isFailing, replacesPod }) {
    const [normal, failing] = [random.pick(0.05, 0.1, 0.3), random.pick(2, 8)];
    const isSummarized = replacesPod || random.next() < 0.5;
    const [present, past] = ["", " offset 1h"].map((offset) => `${isSummarized ? "max by (job) " : ""}(latency_seconds{job="${job}"}${offset})`);
    return {
      expr: random.pick(`${present} > 3 * ${past}`, `${present} / ${past} > 3`),
      adapts: true,
      series: { "latency_seconds{TARGET}": (at) => (isFailing(at) ? failing : normal) * (0.9 + 0.2 * random.next()) },
    };
  },
};
const KINDS_WITH_TRAFFIC = ["ratio", "burn rate"];
const KINDS_WITH_FIXED_LIMIT = ["ratio", "gauge", "rare events", "burn rate", "a state that vanishes"];

/** What follows the action. A course that lists `kinds` suits only those. */
const COURSES = {
  "a fix": { isFixed: true },
  "a useless action": {},
  "a dead exporter": { losesExporter: true },
  "lost traffic": { losesTraffic: true, kinds: KINDS_WITH_TRAFFIC },
  "a relapse": { isFixed: true, relapses: true },
  "a healthy new pod": { isFixed: true, replacesPod: true },
  "a failing new pod": { replacesPod: true },
  "a fix under a silence": { isFixed: true, isSilenced: true },
  "a guard that hides the fault": { isGuarded: true, kinds: KINDS_WITH_FIXED_LIMIT },
  "a fix behind a guard": { isFixed: true, isGuarded: true, kinds: KINDS_WITH_FIXED_LIMIT },
  "a fix at night": { isFixed: true, beginsAtPeak: true, kinds: KINDS_WITH_TRAFFIC },
  "a fault that becomes its own baseline": { kinds: ["offset"] },
};

/** The series of each pod and its exporter, by their selectors. */
function placeSeries(job, { series, hasOwnExporter }, { replacesPod, losesExporter }) {
  const placed = {};
  const isUp = (at) => !losesExporter || at < ACTION;
  for (const [index, suffix] of PODS.slice(0, replacesPod ? 2 : 1).entries()) {
    const exists = (at) => !replacesPod || (index === 0 ? at < ACTION : at >= ACTION);
    const exporter = `job="${job}",instance="${job}-${hasOwnExporter ? "state" : index}.example:80"`;
    const target = `${exporter},pod="${job}-${suffix}"`;
    placed[`up{${hasOwnExporter ? exporter : target}}`] = (at) => (hasOwnExporter || exists(at) ? Number(isUp(at)) : null);
    for (const [selector, valueAt] of Object.entries(series)) placed[selector.replace("TARGET", target)] = (at) => (exists(at) && isUp(at) ? valueAt(at) : null);
  }
  return placed;
}

/** Gives the rule a guard, which applies from the action if the course `isGuarded`. Some other rules get one that never applies. */
function addGuard(kind, { job, random, isGuarded }) {
  if (!isGuarded && random.next() < 0.85) return { ...kind, guard: {} };
  const paused = `maintenance{job="${job}"}`;
  const clause = random.pick(`unless on (job) ${paused} == 1`, `and on (job) ${paused} == 0`);
  return { ...kind, expr: `${kind.expr} ${clause}`, guard: { [paused]: (at) => Number(Boolean(isGuarded) && at >= ACTION) } };
}

/** The periods in which the service fails. The longest range and `keep_firing_for` end before a relapse, and again three hours after the action. */
function generateFaults(random, { isFixed, relapses, beginsAtPeak }) {
  const length = beginsAtPeak ? random.between(9 * HOUR, 12 * HOUR) : random.between(25 * MINUTE, 50 * MINUTE);
  const first = { start: ACTION - length, end: isFixed ? ACTION : Infinity };
  if (!relapses) return [first];
  // An offset of an hour no longer reaches the first fault.
  const start = ACTION + random.between(65 * MINUTE, 100 * MINUTE);
  return [first, { start, end: start + random.pick(25 * MINUTE, DAY, Infinity) }];
}

/** Courses and kinds take turns, so that 12 cases have every course, and 84 have every pair that is allowed. */
export function generateCase(seed, index) {
  const random = createRandom(`${seed}/${index}`);
  const courses = Object.entries(COURSES);
  const [courseName, { kinds = Object.keys(KINDS), ...course }] = courses[index % courses.length];
  const turn = (index % courses.length) + Math.floor(index / courses.length) + seed;
  const kindName = kinds[turn % kinds.length];
  const [job, step] = [`shop${index}`, random.pick(15, 30, 60)];
  const faults = generateFaults(random, course);
  const onset = faults[0].start;
  const findUsualTraffic = followDay(course.beginsAtPeak ? onset : random.between(0, DAY));
  const setting = {
    ...course, job, step, random,
    isFailing: (at) => faults.some(({ start, end }) => start <= at && at < end),
    findTraffic: (at) => (course.losesTraffic && at >= ACTION ? 0 : findUsualTraffic(at)),
  };
  const kind = addGuard(KINDS[kindName](setting), setting);
  const { expr, records, rangeSecs = 0, pauseSecs = 0, adapts = false } = kind;
  const keepSecs = index % KEPT_CASE_INTERVAL === 0 ? random.pick(300, 600) : 0;
  const createGrid = (start) => ({ start: start + random.between(0, step), end: ACTION + 3 * DAY + HOUR, step });
  return {
    ...course, job, step, rangeSecs, pauseSecs, faults,
    needsConfirmation: adapts,
    canClearWhileFailing: adapts || Boolean(course.isGuarded),
    title: `case ${index} of seed ${seed}: ${kindName}, ${courseName}, scraped every ${step} s${keepSecs ? `, kept firing for ${keepSecs} s` : ""}`,
    rule: { name: `Shop${index}Fails`, expr, records, holdSecs: random.pick(0, 60, 120, 300), keepSecs, labels: { severity: "critical" } },
    series: { ...placeSeries(job, kind, course), ...kind.guard },
    scrapes: createGrid(onset - 3 * HOUR),
    evaluations: createGrid(onset - 2 * HOUR),
    // Only `ALERTS` shows for how long an alert is kept.
    keepsAlerts: keepSecs > 0 || random.next() < 0.8,
    // An earlier action is always useless.
    actions: random.next() < 0.3 ? [ACTION - random.between(7 * MINUTE, 9 * MINUTE), ACTION] : [ACTION],
  };
}
