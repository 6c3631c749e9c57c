// What the overview shows of the recorded incidents from their alerts alone, at the default settings, and how soon. Part of `cargo xtask bench`.
//
// Each incident's webhook is posted with the clock at its blind cutoff, which needs libfaketime. tests/support/order.mjs says what counts as
// its trigger, as its mechanism, and as connected with it. A simple baseline is judged in the same way.
//
// Alone, on labs that it starts, or on running ones:
// INQUEST_BIN=$PWD/target/release/inquest node tools/bench/first-screen.mjs [RECORDING=CONFIG...]

import { readFile } from "node:fs/promises";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { listIncidents, openFromAlert } from "../../tests/browser/recordings.mjs";
import { launchBrowser } from "../../tests/browser/support.mjs";
import { startLab } from "../../tests/support/lab.mjs";
import { CHAINS, judgeEvents, lookAtOverview } from "../../tests/support/order.mjs";
import { GOALS, printFigure } from "./goals.mjs";

/** @typedef {import("./goals.mjs").Report} Report */
/** @typedef {{ sources: string, stop: () => Promise<void> }} Lab */
/** @typedef {{ title: string }} Truth */
/** @typedef {{ hasTrigger: boolean, hasMechanism: boolean, isMet: boolean }} Outcome */

const RECORDINGS_WITH_TRACES = ["tickets", "parcels", "rides"];
const TIMED_ROUNDS = 5;

/**
 * Each round has a new server, so only the sources are warm.
 * @param {Lab} lab
 * @param {Truth} incident
 * @returns {Promise<number>} the median, in seconds
 */
async function timeFirstPass(lab, incident) {
  const times = [];
  for (let round = 0; round < TIMED_ROUNDS; round += 1) {
    const server = await openFromAlert(incident, lab.sources);
    await server.stop();
    if (server.alert.skipped.length > 0) throw new Error(`${incident.title}: ${server.alert.skipped.join(" ")}`);
    times.push(server.seconds);
  }
  return times.toSorted((one, other) => one - other)[Math.floor(TIMED_ROUNDS / 2)] ?? NaN;
}

/**
 * @param {Report} report
 * @param {string[]} recordings
 * @param {(recording: string) => Promise<Lab>} serve
 * @returns {Promise<void>}
 */
export async function measureFirstScreen(report, recordings = Object.keys(CHAINS), serve = startLab) {
  const browser = await launchBrowser();
  /** @type {{ screen: Outcome, baseline: Outcome }[]} */
  const outcomes = [];
  /** @type {(what: string, seconds: number) => void} */
  const reportTime = (what, seconds) => report(`alert to leads with logs and traces, ${what}`, seconds, "s", GOALS.leadsSeconds);

  /** @type {(recording: string, lab: Lab) => Promise<void>} */
  const measureRecording = async (recording, lab) => {
    const isTimed = RECORDINGS_WITH_TRACES.includes(recording);
    if (isTimed && !lab.sources.includes('kind = "jaeger"')) throw new Error(`the lab of ${recording} has no traces`);
    const incidents = await listIncidents(recording);
    for (const [index, incident] of incidents.entries()) {
      const name = `${recording}, incident ${index + 1}`;
      const chain = Object.entries(CHAINS).find(([key]) => key === recording)?.[1][index];
      const { events, baseline, seconds } = await lookAtOverview(browser, incident, lab.sources);
      const { hasTrigger, hasMechanism, isMet, unconnected } = judgeEvents(events, incident, chain);
      outcomes.push({ screen: { hasTrigger, hasMechanism, isMet }, baseline: judgeEvents(baseline, incident, chain) });
      const found = `${hasTrigger ? "with" : "without"} its trigger, ${hasMechanism ? "with" : "without"} its mechanism`;
      report(`${name}: ${events.length} events, ${found}`, Number(isMet), "of 1");
      const isFocused = GOALS.unconnectedEvents.isMetBy(unconnected.length);
      report(`${name}: metrics that are not connected with it`, unconnected.length, "events", GOALS.unconnectedEvents);
      if (!isMet || !isFocused) console.log(events.map((/** @type {{ title: string }} */ { title }) => `  ${title}`).join("\n"));
      if (isTimed && index === 0) reportTime(`${name}, first run`, seconds);
      if (isTimed) reportTime(`${name}, median`, await timeFirstPass(lab, incident));
    }
  };

  try {
    for (const recording of recordings) {
      const lab = await serve(recording);
      await measureRecording(recording, lab).finally(lab.stop);
    }
  } finally {
    await browser.close();
  }
  const unit = `of ${outcomes.length} incidents`;
  for (const side of /** @type {const} */ (["screen", "baseline"])) {
    const count = (/** @type {keyof Outcome} */ part) => outcomes.filter((outcome) => outcome[side][part]).length;
    const place = side === "screen" ? "on the first screen" : "in the five latest changes and the three largest new log patterns";
    report(`trigger ${place}`, count("hasTrigger"), unit);
    report(`mechanism ${place}`, count("hasMechanism"), unit);
    report(`trigger and mechanism ${place}`, count("isMet"), unit, side === "screen" ? GOALS.explainedIncidents : undefined);
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const configs = Object.fromEntries(process.argv.slice(2).map((argument) => argument.split("=")));
  /** @type {(recording: string) => Promise<Lab>} */
  const useRunning = async (recording) => ({ sources: await readFile(configs[recording], "utf8"), stop: async () => {} });
  await (process.argv.length > 2 ? measureFirstScreen(printFigure, Object.keys(configs), useRunning) : measureFirstScreen(printFigure));
}
