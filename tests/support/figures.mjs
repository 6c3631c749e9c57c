// Compares each figure of a scan of metrics with what its query returns from a real Prometheus.
//
// The figures are defined as follows. A query is evaluated at each step from the start of a window, and times without a value are left
// out. The baseline's figure is the median. The window's is the worst value, or the median if nothing moved. Of an even number of values, the
// lower of the middle two counts. For example, 20, 21, 22 and 25 ms and then 30, 4,000 and 3,500 ms read as "4 s, up from 21 ms".

import assert from "node:assert/strict";

/** The score from which a signal stands out: a ratio of three, in doublings. */
const STANDS_OUT = 1.584;
const STORED_DIGITS = 5;
const SHOWN_DIGITS = 2;
const ABSENT = "No series";
const SECONDS = { d: 86_400, h: 3600, min: 60, s: 1, ms: 1e-3, µs: 1e-6 };
const MULTIPLES = { " kB": 1e3, " MB": 1e6, " GB": 1e9, " TB": 1e12, k: 1e3, M: 1e6, B: 1e9, T: 1e12 };

const findMedian = (values) => values.toSorted((one, other) => one - other)[Math.floor((values.length - 1) / 2)];

/** Whether `rounded` is `exact` with this many significant digits. */
function isRounded(rounded, exact, digits) {
  if (exact === 0) return rounded === 0;
  const lastDigit = 10 ** (Math.floor(Math.log10(Math.abs(exact))) + 1 - digits);
  // A value on a tie may go either way, since the same sum can differ in its last bits.
  return Math.abs(rounded - exact) <= 0.500_001 * lastDigit;
}

/** The seconds in one unit of a query's times, according to the name of its first metric. */
function findTimeUnit(query) {
  const [, metric] = query.match(/([\w:]+)[{[]/);
  if (/nanos|_ns(_|$)/i.test(metric)) return 1e-9;
  if (/micros/i.test(metric)) return 1e-6;
  // PostgreSQL's statistics count times in milliseconds, and their names do not say so.
  if (/^pg_stat_.*_time(_total)?$/.test(metric)) return 1e-3;
  // So do InnoDB, and the Collector's span metrics where the store adds no unit.
  if (/innodb_row_lock_time$|^traces_span_metrics_duration_(sum|count)$/.test(metric)) return 1e-3;
  return /millis|(time|_)ms(_|$)/i.test(metric) ? 1e-3 : 1;
}

/** Whether a text such as `21 ms` shows `value`, which is in the unit of `query`. */
function isShown(text, value, query) {
  if (value === null) return text === ABSENT;
  if (text === "<0.1%") return value > 0 && value < 0.001;
  if (text === ">99%") return value > 0.99 && value < 1;
  const [, digits, unit] = text.match(/^(-?[\d,.]+)(.*)$/) ?? [];
  if (!digits) return false;
  const number = Number(digits.replaceAll(",", ""));
  const [, time] = unit.match(/^ (d|h|min|s|ms|µs)(?!\w)/) ?? [];
  const [multiple] = unit.match(/^( [kMGT]B|[kMBT])/) ?? [];
  if (time) return isRounded(number, (value * findTimeUnit(query)) / SECONDS[time], SHOWN_DIGITS);
  if (unit === "%") return isRounded(number, 100 * value, SHOWN_DIGITS) || (query.includes("percent") && isRounded(number, value, SHOWN_DIGITS));
  return isRounded(number, value / (MULTIPLES[multiple] ?? 1), SHOWN_DIGITS);
}

/** The values of a query by time in seconds. A figure needs a query that returns one series. */
async function evaluate(prometheus, query, { start, end }, step) {
  const body = new URLSearchParams({ query, start, end, step });
  const { data, error } = await (await fetch(`${prometheus.url}/api/v1/query_range`, { method: "POST", body })).json();
  assert.ok(data?.result.length <= 1, `${query}: ${error ?? "several series"}`);
  const values = (data.result[0]?.values ?? []).map(([time, value]) => [time, Number(value)]);
  return new Map(values.filter(([, value]) => Number.isFinite(value)));
}

/** The values that may be the window's figure. Only a signal that does not stand out can be too steady for its worst value. */
function listAllowed({ shift, role }, before, values) {
  if (values.length === 0) return [null];
  const [lowest, typical, highest] = [Math.min(...values), findMedian(values), Math.max(...values)];
  if (role === "peers") return [typical];
  if (role === "stopped") return [lowest];
  if (role !== "lead" && shift.score < STANDS_OUT) return [lowest, typical, highest];
  return [shift.after < (before ?? 0) ? lowest : highest];
}

/** Describes each way in which a figure differs from what Prometheus returns. */
async function listMismatches(prometheus, { baseline, window, step }, figure) {
  const { shift, text } = figure;
  const old = await evaluate(prometheus, shift.query, baseline, step);
  const recent = await evaluate(prometheus, shift.query, window, step);
  const before = findMedian([...old.values()]) ?? null;
  const allowed = listAllowed(figure, before, [...recent.values()]);
  // A series that vanishes has no figure for the window.
  if (!recent.has(window.end - ((window.end - window.start) % step))) allowed.push(null);

  const isStored = (stored, exact) => (stored === null || exact === null ? stored === exact : isRounded(stored, exact, STORED_DIGITS));
  const mismatches = [];
  for (const [part, expected] of Object.entries({ before: [before], after: allowed })) {
    const shown = shift[`${part}_text`];
    const isRight = expected.some((value) => isStored(shift[part], value)) && isShown(shown, shift[part], shift.query);
    if (!isRight) mismatches.push(`${part} is ${shift[part]}, shown as "${shown}", instead of ${expected.map(String).join(" or ")}`);
  }

  const known = new Map([...old, ...recent]);
  for (const [micros, value] of shift.points) {
    const time = micros / 1e6;
    if (!known.has(time)) for (const entry of await evaluate(prometheus, shift.query, { start: time, end: window.end }, step)) known.set(...entry);
    if (!isStored(value, known.get(time) ?? null)) {
      mismatches.push(`the chart has ${value} at ${time}, instead of ${known.get(time)}`);
      break;
    }
  }

  if (text !== undefined && !holdsFigures(text, shift)) mismatches.push(`"${text}" lacks ${shift.before_text} → ${shift.after_text}`);
  return mismatches.map((mismatch) => `${shift.title} (${shift.scope}): ${mismatch}\n    ${shift.query}`);
}

/** Whether `text` has the figure as words of its own, so that `14 s` does not pass for `4 s`. */
const hasFigure = (text, figure) => ` ${text.replaceAll(/[,;:]( |$)/g, " ")} `.includes(` ${figure} `);

/** A sentence gives the window's figure, unless that is nothing or an event with a time. Any baseline that it gives is the baseline's figure. */
function holdsFigures(text, shift) {
  const [, baseline] = text.match(/, (?:up |down )?from ([<>-]?\d.*)/) ?? [];
  if (baseline && !hasFigure(baseline, shift.before_text)) return false;
  const isNothing = !shift.after && /^No |stopped|no data/.test(text);
  return isNothing || / at \d\d:\d\d/.test(text) || hasFigure(text, shift.after_text);
}

/** The figures of the rows, with their totals and peers, and of the single series. Those of logs and traces have no query. */
function listFigures({ view, services }) {
  const figures = [];
  for (const service of services.services) {
    const signals = [...service.signals, ...service.overall.filter(Boolean)];
    for (const { shift, kind, text, peers } of signals) {
      figures.push({ shift, text, role: kind === "stopped" ? "stopped" : "signal" });
      if (peers) figures.push({ shift: peers, role: "peers" });
    }
    for (const { key, text } of service.sentences) {
      const signal = signals.find(({ shift }) => shift.key === key);
      if (signal) figures.push({ shift: signal.shift, text, role: "signal" });
    }
  }
  for (const { shift, similar } of view.metrics) figures.push({ shift, role: "lead" }, ...similar.map((other) => ({ shift: other, role: "signal" })));
  figures.push(...view.weaker.map((shift) => ({ shift, role: "signal" })));
  return [...new Map(figures.map((figure) => [JSON.stringify(figure), figure])).values()];
}

/** Asserts that all figures of a page with one complete scan are right, and returns them. */
export async function checkFigures(prometheus, server, { slug, page }) {
  const [{ evidence, status, windows: scanned }] = page.view.scans;
  assert.equal(status, "complete");
  const [report] = (await (await server.ada.get(`/i/${slug}/${evidence}/raw`)).text()).split("\n", 1);
  const toSeconds = ({ start, end }) => ({ start: start / 1e6, end: end / 1e6 });
  const grid = { baseline: toSeconds(scanned.baseline), window: toSeconds(scanned.incident), step: JSON.parse(report).step_secs };
  const figures = listFigures(page);
  const mismatches = [];
  for (const figure of figures) mismatches.push(...(await listMismatches(prometheus, grid, figure)));
  assert.ok(mismatches.length === 0, [...new Set(mismatches)].join("\n"));
  return figures;
}
