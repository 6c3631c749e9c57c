// Rounds and scales chart values, with the units of crates/evidence/src/display/value.rs. The server's
// JavaScript engine has no Intl.

/** @typedef {[size: number, suffix: string][]} Scale largest first */

/** @type {Scale} */
const BYTES = [[1e12, " TB"], [1e9, " GB"], [1e6, " MB"], [1e3, " kB"], [1, " B"]];
/** @type {Scale} */
const MULTIPLES = [[1e12, "T"], [1e9, "B"], [1e6, "M"], [1e3, "k"], [1, ""]];
/** @type {Record<string, Scale>} */
const SCALES = {
  s: [[1, " s"], [1e-3, " ms"], [1e-6, " µs"]],
  ms: [[1e3, " s"], [1, " ms"]],
  "µs": [[1e6, " s"], [1e3, " ms"], [1, " µs"]],
  ns: [[1e9, " s"], [1e6, " ms"], [1e3, " µs"], [1, " ns"]],
  ratio: [[0.01, "%"]],
  "%": [[1, "%"]],
  "/s": MULTIPLES.map(([size, suffix]) => [size, `${suffix}/s`]),
  bytes: BYTES,
  "bytes/s": BYTES.map(([size, suffix]) => [size, `${suffix}/s`]),
};

/**
 * Whether axis labels show this unit themselves.
 * @param {string} unit
 */
export const isScaled = (unit) => Object.hasOwn(SCALES, unit);

/**
 * @param {number} value
 * @param {number} digits significant digits; those before the point are always kept
 */
function round(value, digits) {
  const rounded = Math.abs(value) >= 10 ** digits ? Math.round(value) : Number(value.toPrecision(digits));
  return String(rounded).replace(/\d+/, (whole) => whole.replace(/\B(?=(\d{3})+$)/g, ","));
}

/**
 * @param {number} value
 * @param {Scale} units
 * @param {number} digits
 */
function scale(value, units, digits) {
  const [size, suffix] = units.find(([size]) => Math.abs(value) >= size) ?? units[units.length - 1];
  return round(value / size, digits) + suffix;
}

/**
 * @param {unknown} value
 * @param {string} [unit]
 */
export function formatValue(value, unit = "") {
  if (typeof value !== "number" || Number.isNaN(value)) return "no data";
  if (unit === "ratio") return formatValue(100 * value, "%");
  // Only all is 100%, as in crates/evidence/src/display/share.rs.
  const shortfall = 100 - Math.abs(value);
  if (unit === "%" && shortfall > 1e-9 && shortfall <= 0.05) return `${round(value, 2 + Math.ceil(-Math.log10(shortfall)))}%`;
  if (isScaled(unit) && unit !== "/s" && value !== 0) return scale(value, SCALES[unit], 3);
  const number = Math.abs(value) < 1e6 ? round(value, 3) : scale(value, MULTIPLES, 3);
  return /^\w/.test(unit) ? `${number} ${unit}` : number + unit;
}

/**
 * Ticks are round already, and keep enough digits to differ on a nearly flat chart.
 * @param {number} value
 * @param {string} unit
 */
export const formatTick = (value, unit) => (value === 0 ? "0" : scale(value, isScaled(unit) ? SCALES[unit] : MULTIPLES, 12));

const DAY_MS = 86_400_000;

/**
 * `13:30:00` in UTC, or `10 Sep 13:30:00` unless the range starts on that day and is shorter than a day.
 * @param {number} at
 * @param {number} [start]
 * @param {number} [end]
 */
export function formatTime(at, start = at, end = at) {
  const [, day, month, , clock] = new Date(at).toUTCString().split(" ");
  const isShownDay = end - start < DAY_MS && Math.floor(at / DAY_MS) === Math.floor(start / DAY_MS);
  return isShownDay ? clock : `${Number(day)} ${month} ${clock}`;
}
