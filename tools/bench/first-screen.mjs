// What the overview shows of the recorded incidents from their alerts alone, at the default settings, and how soon. Part of `cargo xtask bench`.
//
// Each incident's webhook is posted with the clock at its blind cutoff, which needs libfaketime. The first screen is what fits 1440 × 900
// pixels without scrolling or unfolding. It has the faulty service if a lead has exactly that name, and the trigger if one line names that
// service's culprit release as deployed. Without a culprit release, a change of that service must be listed at the time of the trigger.
//
// Alone, on labs that it starts, or on running ones:
// INQUEST_BIN=$PWD/target/release/inquest node tools/bench/first-screen.mjs [RECORDING=CONFIG...]

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { RECORDINGS, listIncidents, openFromAlert } from "../../tests/browser/recordings.mjs";
import { launchBrowser, openPage } from "../../tests/browser/support.mjs";

/** @typedef {import("./scale.mjs").Report} Report */
/** @typedef {{ sources: string, stop: () => Promise<void> }} Lab */
/** @typedef {{ title: string, faulty_service?: string, cause_service?: string, culprit_release: string | null, trigger: string | { time: string } }} Truth */
/** @typedef {{ name: string, sentences: string[] }} Lead */
/** @typedef {{ leads: Lead[], changes: { text: string, time: string }[] }} Screen */

const VIEWPORT = { width: 1440, height: 900 };
const RECORDINGS_WITH_TRACES = ["tickets", "parcels"];
const TIMED_ROUNDS = 5;
const GOAL_INCIDENTS = 7;
const GOAL_SECONDS = 2;
/** The truth has whole seconds, and a service logs a change a moment later. */
const MAX_TRIGGER_DELAY_MS = 2000;

/**
 * Serves a recording as `cargo xtask lab` does.
 * @param {string} recording
 * @returns {Promise<Lab>}
 */
async function startLab(recording) {
  const folder = await mkdtemp(join(tmpdir(), "inquest-bench-lab-"));
  const cwd = fileURLToPath(new URL("../..", import.meta.url));
  const lab = spawn("cargo", ["run", "--quiet", "--bin", "lab", "--", folder, recording], { cwd, stdio: ["ignore", "pipe", "inherit"] });
  const ended = once(lab, "exit");
  await new Promise((resolve, reject) => {
    createInterface({ input: lab.stdout }).on("line", (line) => line.startsWith("Search engine:") && resolve(undefined));
    ended.then(() => reject(new Error(`the lab of ${recording} ended before it was ready`)), reject);
  });
  return {
    sources: await readFile(join(folder, "inquest.toml"), "utf8"),
    async stop() {
      lab.kill();
      await ended;
      // The servers end a moment after the lab, and write until then.
      await rm(folder, { recursive: true, force: true, maxRetries: 10 });
    },
  };
}

/**
 * Runs in the page. Rows that are only within noise are no leads.
 * @returns {Screen}
 */
function readScreen() {
  /** @type {(parent: ParentNode, selector: string) => HTMLElement[]} */
  const listVisible = (parent, selector) => {
    const elements = /** @type {HTMLElement[]} */ ([...parent.querySelectorAll(selector)]);
    return elements.filter((element) => element.checkVisibility() && element.getBoundingClientRect().bottom <= innerHeight);
  };
  const hasLeads = listVisible(document, "header p").some(({ innerText }) => innerText.includes("Leads to check"));
  const rows = hasLeads ? [...document.querySelectorAll("li.svc")] : [];
  return {
    leads: rows.map((row) => ({ name: listVisible(row, "h3 a")[0]?.innerText ?? "", sentences: listVisible(row, ".svc-text > p").map(({ innerText }) => innerText) })),
    changes: listVisible(document, "li.change-line").map((line) => ({
      text: listVisible(line, ".what")[0]?.innerText ?? "",
      time: line.querySelector("time")?.dateTime ?? "",
    })),
  };
}

/**
 * @param {Screen} screen
 * @param {Truth} truth
 * @returns {{ rank: number, hasTrigger: boolean }} the rank of the faulty service is infinite if it is no lead
 */
function judge({ leads, changes }, truth) {
  const service = truth.faulty_service ?? truth.cause_service ?? "";
  /** @type {(text: string, word: string) => boolean} */
  const hasWord = (text, word) => text.split(/[,:.]?(?:\s+|$)/).includes(word);
  const rank = leads.findIndex(({ name }) => name === service) + 1 || Infinity;
  const sentences = leads[rank - 1]?.sentences ?? [];
  // A change belongs to the service that it names, or whose lead repeats it.
  const ownChanges = changes.filter(({ text }) => hasWord(text, service) || sentences.some((sentence) => sentence.startsWith(text)));
  const [version] = truth.culprit_release?.match(/\d+\.\d+\.\d+$/) ?? [];
  if (!version) {
    const triggered = Date.parse(typeof truth.trigger === "string" ? truth.trigger : truth.trigger.time);
    return { rank, hasTrigger: ownChanges.some(({ time }) => Math.abs(Date.parse(time) - triggered) <= MAX_TRIGGER_DELAY_MS) };
  }
  const lines = [...ownChanges.map(({ text }) => text), ...sentences];
  return { rank, hasTrigger: lines.some((line) => hasWord(line, version) && hasWord(line, "deployed")) };
}

/**
 * @param {Awaited<ReturnType<typeof launchBrowser>>} browser
 * @param {Lab} lab
 * @param {Truth} incident
 * @returns {Promise<{ screen: Screen, seconds: number }>}
 */
async function lookAtOverview(browser, lab, incident) {
  const room = await openFromAlert(incident, lab.sources);
  try {
    const { context, page } = await openPage(browser, { viewport: VIEWPORT });
    await room.enter(context, room.ada);
    await page.goto(`${room.address}/i/${room.slug}`);
    const screen = await page.evaluate(readScreen);
    await context.close();
    return { screen, seconds: room.seconds };
  } finally {
    await room.stop();
  }
}

/**
 * Each round has a new server, so only the sources are warm.
 * @param {Lab} lab
 * @param {Truth} incident
 * @returns {Promise<number>} the median, in seconds
 */
async function timeFirstPass(lab, incident) {
  const times = [];
  for (let round = 0; round < TIMED_ROUNDS; round += 1) {
    const room = await openFromAlert(incident, lab.sources);
    await room.stop();
    if (room.alert.skipped.length > 0) throw new Error(`${incident.title}: ${room.alert.skipped.join(" ")}`);
    times.push(room.seconds);
  }
  return times.toSorted((one, other) => one - other)[Math.floor(TIMED_ROUNDS / 2)] ?? NaN;
}

/**
 * @param {Report} report receives each result with its goal
 * @param {string[]} recordings
 * @param {(recording: string) => Promise<Lab>} serve
 * @returns {Promise<void>}
 */
export async function measureFirstScreen(report, recordings = RECORDINGS, serve = startLab) {
  const browser = await launchBrowser();
  /** @type {boolean[]} */
  const outcomes = [];
  /** @type {(what: string, seconds: number) => void} */
  const reportTime = (what, seconds) => report(`alert to leads with logs and traces, ${what}`, seconds, "s", `<= ${GOAL_SECONDS}`, seconds <= GOAL_SECONDS);

  /** @type {(recording: string, lab: Lab) => Promise<void>} */
  const measureRecording = async (recording, lab) => {
    const isTimed = RECORDINGS_WITH_TRACES.includes(recording);
    if (isTimed && !lab.sources.includes('kind = "jaeger"')) throw new Error(`the lab of ${recording} has no traces`);
    const incidents = await listIncidents(recording);
    for (const [index, incident] of incidents.entries()) {
      const name = `${recording}, incident ${index + 1}`;
      const { screen, seconds } = await lookAtOverview(browser, lab, incident);
      const { rank, hasTrigger } = judge(screen, incident);
      const isMet = Number.isFinite(rank) && hasTrigger;
      outcomes.push(isMet);
      const found = `${Number.isFinite(rank) ? `lead ${rank}` : "no lead"}, ${hasTrigger ? "with" : "without"} its trigger`;
      report(`${name}: the faulty service is ${found}`, Number(isMet), "of 1", "1", isMet);
      if (!isMet) console.log(JSON.stringify(screen));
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
  const count = outcomes.filter(Boolean).length;
  report("faulty service and trigger on the first screen", count, `of ${outcomes.length} incidents`, `>= ${GOAL_INCIDENTS} of 8`, count >= GOAL_INCIDENTS);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  /** @type {Report} */
  const print = (what, value, unit, goal, met) => console.log(`${met ? "ok  " : "MISS"} ${what}: ${Number(value.toFixed(2))} ${unit} (goal: ${goal})`);
  const configs = Object.fromEntries(process.argv.slice(2).map((argument) => argument.split("=")));
  /** @type {(recording: string) => Promise<Lab>} */
  const useRunning = async (recording) => ({ sources: await readFile(configs[recording], "utf8"), stop: async () => {} });
  await (process.argv.length > 2 ? measureFirstScreen(print, Object.keys(configs), useRunning) : measureFirstScreen(print));
}
