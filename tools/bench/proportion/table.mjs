// Turns the costs of each feature at two sizes into the manual's table.

import { INTERFACES } from "./calls.mjs";

/** @typedef {{ through: import("./calls.mjs").Interface, name: string, ms: number }} Cost */
/** @typedef {{ size: number, costs: Cost[], peakMib: number }} Run */
/** @typedef {{ through: import("./calls.mjs").Interface, name: string, usualMs: number, largeMs: number, ratio: number }} Growth */
/** @typedef {{ name: string, usual: Run, large: Run }} Row */

/** Nobody notices a call below this, and the ratio of two such costs is mostly noise. */
const NOTICED_MS = 10;

/** @type {(row: Row) => Growth[]} The worst comes first. Calls that nobody notices come last, with the costliest first. */
export function listGrowth({ usual, large }) {
  const growth = large.costs.map(({ through, name, ms }, index) => ({ through, name, usualMs: usual.costs[index].ms, largeMs: ms, ratio: ms / usual.costs[index].ms }));
  const rank = (/** @type {Growth} */ { largeMs, ratio }) => (largeMs < NOTICED_MS ? largeMs - NOTICED_MS : ratio);
  return growth.toSorted((a, b) => rank(b) - rank(a));
}

/** @type {(row: Row) => Growth[]} The worst call of each interface. */
export function listCells(row) {
  const growth = listGrowth(row);
  return INTERFACES.flatMap((name) => growth.find(({ through }) => through === name) ?? []);
}

/** @type {(row: Row) => Cost} */
export const findSlowestPage = ({ large }) => large.costs.filter(({ through }) => through === "Page").reduce((a, b) => (b.ms > a.ms ? b : a));

/** @type {(value: number) => string} */
const formatNumber = (value) => value.toLocaleString("en", { maximumFractionDigits: value < NOTICED_MS ? 1 : 0 });

/** @type {(usual: number, large: number) => string} */
export const formatPair = (usual, large) => `${formatNumber(usual)}→${formatNumber(large)}`;

/** @type {(rows: Row[]) => string} */
export function formatTable(rows) {
  const header = ["Input", "Worst ratio", ...INTERFACES, "Slowest page", "Peak MiB"];
  const lines = rows
    .map((row) => ({ row, worst: Math.max(...listCells(row).map(({ ratio }) => ratio)) }))
    .toSorted((a, b) => b.worst - a.worst)
    .map(({ row, worst }) => [
      `${row.name}, ${formatPair(row.usual.size, row.large.size)}`,
      worst.toFixed(1),
      ...listCells(row).map(({ usualMs, largeMs }) => formatPair(usualMs, largeMs)),
      formatNumber(findSlowestPage(row).ms),
      formatPair(row.usual.peakMib, row.large.peakMib),
    ]);
  return [header, header.map(() => "---"), ...lines].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}
