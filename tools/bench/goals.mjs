// The benchmark's goals. A figure has one only if a user would notice a miss, and the others are just recorded.

import { GOALS as FIRST_SCREEN } from "../../tests/support/order.mjs";

/** @typedef {{ text: string, isMetBy: (value: number) => boolean }} Goal */
/** @typedef {{ what: string, value: number, unit: string, goal?: string, met?: boolean }} Figure */
/** @typedef {(what: string, value: number, unit: string, goal?: Goal) => void} Report */

/** @type {(limit: number) => Goal} */
const under = (limit) => ({ text: `< ${limit}`, isMetBy: (value) => value < limit });
/** @type {(limit: number) => Goal} */
const atMost = (limit) => ({ text: `<= ${limit}`, isMetBy: (value) => value <= limit });
/** @type {(limit: number) => Goal} */
const atLeast = (limit) => ({ text: `>= ${limit}`, isMetBy: (value) => value >= limit });

/** A goal that several figures share, such as one for each recording, is met only if all of them meet it. */
export const GOALS = {
  leadsSeconds: atMost(2),
  presentSeconds: atMost(1),
  explainedIncidents: atLeast(FIRST_SCREEN.incidents),
  unconnectedEvents: atMost(FIRST_SCREEN.unconnected),
  scanSeconds: atMost(3),
  largeScanSeconds: atMost(10),
  sharedSamplesRatio: atMost(5),
  sharedCpuRatio: atMost(3),
  sharedSecondsRatio: atMost(3),
  sharedSamplesGrowth: atMost(2),
  sharedMib: under(300),
  lostOrForeignLeads: atMost(0),
  tenTeamsSeconds: atMost(60),
  lookbackQueries: atMost(4),
  lookbackSeconds: atMost(3),
  largeLookbackMib: atMost(200),

  overviewMs: under(50),
  overviewCodeKb: under(500),
  liveStateKb: under(500),
  listAndSearchMs: under(50),
  longStreamRatio: atMost(2),
  timelineMs: under(100),
  chartZoomMs: under(100),
  reportSaveMs: atMost(300),
  reportExportMs: under(3000),

  tenfoldCostRatio: atMost(12),
  tenfoldPageCpuMs: atMost(400),
  lateNotificationRatio: atMost(1.5),

  writeMs: under(10),
  deliveryMs: atMost(100),
  // An idle server once fitted in this much with its binary, so its heap alone must.
  idleHeapMib: atMost(42),
  followedIncidentsMib: atMost(500),
  queriesPerReading: atMost(3),
  readingSamples: under(100_000),
  flapGrowth: atMost(2),
  flappingWallKb: under(50),
  electionSeconds: atMost(15),
  leadershipQueries: atMost(2),
  unwatchedQueries: atMost(0),
  leadershipReadingMs: under(500),
  leadershipReadingKb: under(100),
  leadershipDrawingMs: under(150),
  leadershipPageCpuMs: under(300),
  chosenReadingRatio: atMost(2),
  largeInputMib: under(512),

  instantQueryRatio: under(0.5),
  rangeQueryRatio: under(0.15),
  episodeComparisonMs: under(300),
  numberCheckMs: atMost(40),

  readingMbPerSecond: atLeast(200),
  patternSpeedup: atLeast(10),
  traceComparisonMs: under(500),
  largeTraceMs: under(1000),

  drillFirstLookMs: atMost(2000),
  simulatedQueryMs: under(100),
  simulatorMib: under(100),
};

/** The goal of demo.mjs when it runs alone, and is given an earlier binary to compare with. */
export const DEMO_START_DELAY_MS = atMost(1000);

/** The goal of steady-memory.mjs, which runs alone. It leaves room for an allocator that takes and returns several MiB at once. */
export const HEAP_GROWTH_PERCENT = atMost(5);

/** @type {Report} */
export function printFigure(what, value, unit, goal) {
  const line = `${what}: ${Number(value.toFixed(2))} ${unit}`;
  console.log(goal ? `${goal.isMetBy(value) ? "ok  " : "MISS"} ${line} (goal: ${goal.text})` : `     ${line}`);
}

/**
 * Prints and keeps the figures of a whole run. A goal without a figure does not count as met.
 * @returns {{ figures: Figure[], report: Report, summarize: () => string }}
 */
export function collectFigures() {
  /** @type {Figure[]} */
  const figures = [];
  /** @type {Map<Goal, boolean>} */
  const outcomes = new Map();
  return {
    figures,
    report(what, value, unit, goal) {
      printFigure(what, value, unit, goal);
      figures.push({ what, value: Number(value.toFixed(3)), unit, goal: goal?.text, met: goal?.isMetBy(value) });
      if (goal) outcomes.set(goal, goal.isMetBy(value) && (outcomes.get(goal) ?? true));
    },
    summarize: () => `${[...outcomes.values()].filter(Boolean).length} of ${Object.keys(GOALS).length} goals met`,
  };
}
