// The figures that Inquest means to keep, measured on the release binary from outside, beside their goals.
//
// Run it with `cargo xtask bench`, which builds what it needs. It prints a table and writes tools/bench/results/<day>-<commit>.json.
// Every duration is in milliseconds. Ratios and differences are of pairs measured one after the other in this very run.

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { cpus, tmpdir, totalmem } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { signIn } from "../../tests/browser/desk.mjs";
import { hydrated } from "../../tests/browser/demo.mjs";
import { findChromium, launchBrowser, openPage } from "../../tests/browser/support.mjs";
import { pasteEntries } from "../../tests/support/forms.mjs";
import { findFreePort } from "../../tests/support/ports.mjs";
import { measureAlerts, measureFirstPass } from "./alerts.mjs";
import { measureChanges } from "./changes.mjs";
import { measureCluster } from "./cluster.mjs";
import { measureDemo } from "./demo.mjs";
import { measureFirstLookCpu } from "./first-look.mjs";
import { measureCompany } from "./company.mjs";
import { measureFirstScreen } from "./first-screen.mjs";
import { measureFollowing } from "./following.mjs";
import { measureGrowth } from "./growth.mjs";
import { measureLeadership } from "./leadership.mjs";
import { measureLookback } from "./lookback.mjs";
import { measureGit } from "./git.mjs";
import { GOALS, collectFigures } from "./goals.mjs";
import { measureHistory } from "./history.mjs";
import { measureMcp } from "./mcp.mjs";
import { startPainter } from "./paint.mjs";
import { measureParsing } from "./parsing.mjs";
import { measureNumbers } from "./numbers.mjs";
import { measurePatterns } from "./patterns.mjs";
import { measureProportion } from "./proportion.mjs";
import { measureReaders } from "./readers.mjs";
import { measureRecord } from "./record.mjs";
import { measureReport } from "./report.mjs";
import { measureScale } from "./scale.mjs";
import { measureTally } from "./tally.mjs";
import { measureTraces } from "./traces.mjs";
import { readMemory } from "./usage.mjs";
import { measureWrites } from "./writes.mjs";

const binary = process.env.INQUEST_BIN;
const root = fileURLToPath(new URL("../..", import.meta.url));
const password = "a password for the bench";
const slugs = { large: 10_000 };

const { figures, report: note, summarize } = collectFigures();

const quantile = (values, q) => values.toSorted((a, b) => a - b)[Math.min(values.length - 1, Math.floor(values.length * q))];

/** Starts a program and waits for a line that matches; answers what it captured, and the time it took. */
async function start(program, args, pattern) {
  const begun = performance.now();
  const child = spawn(program, args, { stdio: ["ignore", "pipe", "pipe"] });
  const captured = await new Promise((resolve, reject) => {
    for (const stream of [child.stdout, child.stderr]) {
      createInterface({ input: stream }).on("line", (line) => {
        const found = line.match(pattern);
        if (found) resolve(found[1]);
      });
    }
    child.once("exit", (code) => reject(new Error(`${program} ended with ${code}`)));
  });
  const millis = performance.now() - begun;
  return { child, captured, millis, async stop() {
    child.kill("SIGTERM");
    if (child.exitCode === null) await once(child, "exit");
  } };
}

const serve = (data, config) =>
  start(binary, ["serve", "--listen", "127.0.0.1:0", "--data", data, "--config", config, "--log", "warn"], /listening on (http:\S+?),/);

/** Follows an incident; `seen` maps each seq to the time it arrived. */
async function follow(address, cookie, slug, after, seen, onEntry = () => {}) {
  const abort = new AbortController();
  const answer = await fetch(`${address}/i/${slug}/live?after=${after}`, { headers: { cookie }, signal: abort.signal });
  const reading = (async () => {
    const decoder = new TextDecoder();
    let rest = "";
    for await (const chunk of answer.body) {
      rest += decoder.decode(chunk, { stream: true });
      const blocks = rest.split("\n\n");
      rest = blocks.pop();
      for (const block of blocks) {
        const seq = block.match(/^id: ?(\d+)$/m)?.[1];
        if (!seq) continue;
        seen.set(Number(seq), performance.now());
        onEntry(block);
      }
    }
  })().catch((error) => {
    if (error.name !== "AbortError") throw error;
  });
  return { async close() {
    abort.abort();
    await reading;
  } };
}

async function until(what, look) {
  const end = performance.now() + 60_000;
  while (!look()) {
    if (performance.now() > end) throw new Error(`waited in vain for ${what}`);
    await new Promise((resolve) => setImmediate(resolve));
  }
}

const folder = await mkdtemp(join(tmpdir(), "inquest-bench-"));
const data = join(folder, "data");
const config = join(folder, "inquest.toml");
const scrape = join(folder, "prometheus.yml");
await writeFile(scrape, "scrape_configs: []\n");
const free = await findFreePort();
const prometheus = await start(
  "prometheus",
  [`--config.file=${scrape}`, `--storage.tsdb.path=${join(folder, "tsdb")}`, `--web.listen-address=127.0.0.1:${free}`],
  /(Server is ready)/,
);
const source = `http://127.0.0.1:${free}`;
await writeFile(config, `[[source]]\nname = "prometheus"\nkind = "prometheus"\nurl = "${source}"\n`);
execFileSync(binary, ["user", "add", "Ada", "--data", data], { input: password });

// Start and idle memory.
const starts = [];
for (let round = 0; round < 10; round += 1) {
  const server = await serve(data, config);
  starts.push(server.millis);
  await server.stop();
}
note("start to ready, median of 10", quantile(starts, 0.5), "ms");
let server = await serve(data, config);
const idleMemory = await readMemory(server.child.pid);
note("idle memory", idleMemory.total, "MiB");
note("idle memory: heap", idleMemory.heap, "MiB", GOALS.idleHeapMib);
note("idle memory: part of the heap in huge pages", idleMemory.hugePages, "MiB");
note("idle memory: mapped binary and other files", idleMemory.mapped, "MiB");

// A large incident.
const ada = await signIn(server.captured, "Ada", password);
const slug = await ada.send("start-incident", {
  title: "Large", severity: "3", onset: "", description: "", labels: "", "sources[0]": "prometheus", streams: "", solo: "on",
});
let seq = 0;
const writes = [];
for (let number = 1; seq < slugs.large; number += 1) {
  const begun = performance.now();
  seq = (await ada.send("write-paragraph", { slug, text: `Paragraph ${number}: nothing new is known, the broker is watched.` })).seq;
  writes.push(performance.now() - begun);
}
const last = writes.slice(-1000);
note("append acknowledged, p99 of the last 1,000 of 10,000", quantile(last, 0.99), "ms", GOALS.writeMs);

const bytes = [];
for (let round = 0; round < 30; round += 1) {
  const begun = performance.now();
  const answer = await fetch(`${server.captured}/i/${slug}`, { headers: { cookie: ada.cookie } });
  bytes.push(performance.now() - begun);
  await answer.text();
}
note("war room of 10,000 events, first byte, median of 30", quantile(bytes, 0.5), "ms", GOALS.overviewMs);

// The timeline of an incident with 5,000 moments: its first paint, while no other browser has anything open.
const many = await ada.send("start-incident", { title: "Many moments", severity: "3", onset: "", description: "", labels: "", streams: "people", solo: "on" });
for (let day = 1; day <= 10; day += 1) {
  // One every two minutes and 48 seconds: 500 a day.
  const clock = (n) => new Date(n * 168_000).toISOString().slice(11, 19);
  const text = Array.from({ length: 500 }, (_, n) => `${clock(n)} Broker ${"ABCDEFGHIJ"[n % 10]} says ${n}`).join("\n");
  await pasteEntries(ada.send, { slug: many, day: `2026-09-${String(day).padStart(2, "0")}`, zone: "", text });
}
const timeline = `${server.captured}/i/${many}/timeline?lanes=broker`;
const paints = { timeline: [], empty: [] };
const painter = await startPainter(server.captured, ada.cookie);
for (let round = 0; round < 60; round += 1) {
  const kind = round % 2 ? "timeline" : "empty";
  // From a small page of the same site, as a link is followed: another site's would cost a new process, and a large one its own end.
  await painter.painted(`${server.captured}/healthz`);
  paints[kind].push(await painter.painted(round % 2 ? timeline : `${server.captured}/healthz?again`));
}
await painter.stop();
// A browser paints a line of plain text no sooner than this: what is beyond it is ours.
const [painted, empty] = [quantile(paints.timeline, 0.5), quantile(paints.empty, 0.5)];
note(`timeline of 5,000 moments, first paint, median of 30 (a line of text: ${empty.toFixed(0)} ms)`, painted, "ms", GOALS.timelineMs);

// Looking back: every step is the fold, the views, the page and its layout. Each begins after a frame, as browsers deliver moves.
const browser = await launchBrowser(findChromium());
const { context, page } = await openPage(browser);
const [cookieName, cookieValue] = ada.cookie.split("=");
await context.addCookies([{ name: cookieName, value: cookieValue, url: server.captured }]);
// In every page: resolves once the tasks that wait have run and, called within a frame, that frame is painted.
await context.addInitScript(() => {
  const tasks = new MessageChannel();
  window.settled = () => new Promise((resolve) => {
    tasks.port1.onmessage = resolve;
    tasks.port2.postMessage(null);
  });
});
await page.goto(`${server.captured}/i/${slug}`);
await hydrated(page);
await page.keyboard.press("[");
await page.getByLabel("Recorded time").press("Home");
await page.locator(".as-of .info").waitFor({ timeout: 60_000 });
const steps = await page.evaluate(async () => {
  const slider = document.querySelector(".history-bar input[type=range]");
  const millis = { slid: [], dragged: [], stepped: [] };
  const measure = async (kind, move) => {
    const begun = performance.now();
    move();
    await settled();
    document.body.getBoundingClientRect();
    millis[kind].push(performance.now() - begun);
    await new Promise((drawn) => requestAnimationFrame(drawn));
    await settled();
  };
  const key = (name) => slider.dispatchEvent(new KeyboardEvent("keydown", { key: name, bubbles: true, cancelable: true }));
  const slide = (share) => {
    slider.value = String(Math.floor(Number(slider.max) * share));
    slider.dispatchEvent(new Event("input", { bubbles: true }));
  };
  for (let round = 1; round <= 200; round += 1) await measure("slid", () => slide(((round * 73) % 199) / 200));
  // As a hand drags it: from pixel to pixel of an axis of a thousand.
  for (let round = 0; round < 200; round += 1) await measure("dragged", () => slide(0.6 + round / 1000));
  // The largest states, and as far from a snapshot as one gets: back and on among the last events.
  slide(0.999);
  await settled();
  for (let round = 0; round < 100; round += 1) await measure("stepped", () => key("ArrowLeft"));
  for (let round = 0; round < 100; round += 1) await measure("stepped", () => key("ArrowRight"));
  return millis;
});

// The same timeline in use.
await page.goto(timeline);
await hydrated(page);
// As it is mostly opened: by its tab, from another page of the incident.
const opened = await page.evaluate(async () => {
  const millis = [];
  const frame = () => new Promise((drawn) => requestAnimationFrame(drawn));
  // Follows a tab; answers how long it took until `shown` is painted, and waits until `last` is there and nothing is left to do.
  const follow = async (name, shown, last) => {
    const begun = performance.now();
    [...document.querySelectorAll("nav a")].find((link) => link.textContent.trim() === name).click();
    while (!document.querySelector(shown)) await frame();
    await settled();
    const took = performance.now() - begun;
    while (!document.querySelector(last)) await frame();
    await new Promise((idle) => requestIdleCallback(idle));
    return took;
  };
  for (let round = 0; round < 20; round += 1) {
    await follow("Overview", ".overview-axis", ".overview-axis");
    millis.push(await follow("Timeline", ".timeline .axis-mark", ".entries"));
  }
  return millis;
});
note("timeline of 5,000 moments, opened by its tab, median of 20", quantile(opened, 0.5), "ms", GOALS.timelineMs);
await page.goto(timeline);
await hydrated(page);
const zooms = await page.evaluate(async () => {
  const host = document.querySelector(".timeline");
  const millis = [];
  // In to the minute and out again, with moves between.
  const keys = [..."++++++", "ArrowRight", "ArrowLeft", "ArrowLeft", "ArrowRight", ..."------"];
  for (let round = 0; round < 160; round += 1) {
    const begun = performance.now();
    host.dispatchEvent(new KeyboardEvent("keydown", { key: keys[round % keys.length], bubbles: true, cancelable: true }));
    await settled();
    document.body.getBoundingClientRect();
    millis.push(performance.now() - begun);
    await new Promise((drawn) => requestAnimationFrame(drawn));
    await settled();
  }
  return millis;
});
for (const [name, q] of [["median", 0.5], ["p95", 0.95]]) {
  const value = quantile(zooms, q);
  note(`timeline of 5,000 moments, a step of zooming, ${name} of ${zooms.length}`, value, "ms");
}

// A chart of many series: each step of zooming draws all of it anew.
const sawtooth = (n) => `label_replace(vector(time() % ${60 * (n + 7)}), "n", "${n}", "", "")`;
// By halves: Prometheus compares each series of the left side with each of the right, and a chain takes it half a minute.
const either = (from, to) => {
  const middle = Math.floor((from + to) / 2);
  return to - from === 1 ? sawtooth(from) : `(${either(from, middle)} or ${either(middle, to)})`;
};
const last_minute = Math.floor(Date.now() / 60_000) * 60;
const { id: evidence } = await ada.run(slug, {
  stream: "prometheus", language: "promql", text: either(0, 200), from: String(last_minute - 1_999 * 60), to: String(last_minute), step: "60",
});
await page.goto(`${server.captured}/i/${slug}/${evidence}`);
await page.locator(".chart-host svg path").first().waitFor({ state: "attached", timeout: 60_000 }); // A level line has no height, and counts as not visible.
const drawn = await page.evaluate(async () => {
  const host = document.querySelector(".chart-host");
  const millis = [];
  const frame = () => new Promise((drawn) => requestAnimationFrame(drawn));
  for (const key of Array.from({ length: 40 }, (_, n) => "++--"[n % 4])) {
    await frame();
    const begun = performance.now();
    host.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true, cancelable: true }));
    // ECharts draws in the frame after.
    await frame();
    await new Promise((done) => setTimeout(done));
    millis.push(performance.now() - begun);
  }
  return millis;
});
note("a chart of 200 series of 2,000 points, a step of zooming with its frame, median of 40", quantile(drawn, 0.5), "ms", GOALS.chartZoomMs);
await browser.close();
for (const [kind, words] of [["slid", "to any of 10,000 events"], ["dragged", "dragged over 10,000 events"], ["stepped", "by one among the last of 10,000 events"]]) {
  for (const [name, q] of [["median", 0.5], ["p95", 0.95]]) {
    const value = quantile(steps[kind], q);
    note(`looking back in the browser ${words}, a step, ${name} of ${steps[kind].length}`, value, "ms");
  }
}

// Live readers.
const readers = [];
for (let number = 0; number < 200; number += 1) {
  const seen = new Map();
  readers.push({ seen, stream: await follow(server.captured, ada.cookie, slug, seq, seen) });
}
const late = [];
for (let round = 0; round < 50; round += 1) {
  const begun = performance.now();
  const made = await ada.send("write-paragraph", { slug, text: `Live ${round}.` });
  await until("200 readers", () => readers.every(({ seen }) => seen.has(made.seq)));
  late.push(...readers.map(({ seen }) => seen.get(made.seq) - begun));
}
note("sent to visible in 200 readers, p99", quantile(late, 0.99), "ms");
await Promise.all(readers.map(({ stream }) => stream.close()));

// A query through Inquest beside the same query straight to the source.
const small = await ada.send("start-incident", {
  title: "Small", severity: "3", onset: "", description: "", labels: "", "sources[0]": "prometheus", streams: "", solo: "on",
});
const answered = new Map();
let count = 0;
const stream = await follow(server.captured, ada.cookie, small, 0, answered, (block) => {
  if (block.includes('"query.answered"')) count += 1;
});
const through = [];
const direct = [];
const end = Math.floor(Date.now() / 1000);
for (let round = 0; round < 100; round += 1) {
  let begun = performance.now();
  const straight = await fetch(`${source}/api/v1/query_range`, {
    method: "POST",
    body: new URLSearchParams({ query: "vector(1)", start: String(end - 3600), end: String(end), step: "60" }),
  });
  await straight.arrayBuffer();
  direct.push(performance.now() - begun);
  const before = count;
  begun = performance.now();
  await ada.send("run-query", {
    slug: small, stream: "prometheus", language: "promql", text: "vector(1)", from: String(end - 3600), to: String(end), step: "60",
  });
  await until("the answer", () => count > before);
  through.push(performance.now() - begun);
}
await stream.close();
const added = quantile(through, 0.5) - quantile(direct, 0.5);
note(`a query through Inquest adds, p50 (direct ${quantile(direct, 0.5).toFixed(2)} ms)`, added, "ms");
await server.stop();
await prometheus.stop();

const parts = [
  measureCluster, measureMcp, measureWrites, measureNumbers, measureScale, measureHistory, measureReaders, measurePatterns, measureGit,
  measureChanges, measureParsing, measureAlerts, measureFirstPass, measureFirstScreen, measureFollowing, measureLeadership, measureLookback, measureTally, measureTraces,
  measureFirstLookCpu, measureCompany, measureGrowth, measureReport, measureRecord, measureDemo, measureProportion,
];
for (const measure of parts) {
  // One failure must not lose the other figures.
  await measure(note).catch((error) => {
    console.error(`${measure.name} failed:`, error);
    process.exitCode = 1;
  });
}

// The fold.
const fold = execFileSync("cargo", ["run", "--quiet", "--profile=release-lto", "--example", "fold_speed"], { cwd: root }).toString();
const rates = [...fold.matchAll(/([\d.,]+)\s*(M|million)?\s*events\/s/g)].map(([, number, million]) => Number(number.replaceAll(",", "")) * (million ? 1e6 : 1));
note("fold, slowest of the sizes measured", Math.min(...rates) / 1e6, "million events/s");

const commit = execFileSync("git", ["rev-parse", "--short", "HEAD"], { cwd: root }).toString().trim();
const machine = { processor: cpus()[0].model, cores: cpus().length, memory_gib: Math.round(totalmem() / 2 ** 30), node: process.version };
const day = new Date().toISOString().slice(0, 10);
await mkdir(join(root, "tools", "bench", "results"), { recursive: true });
await writeFile(join(root, "tools", "bench", "results", `${day}-${commit}.json`), `${JSON.stringify({ day, commit, machine, figures }, null, 2)}\n`);
await rm(folder, { recursive: true, force: true });
console.log(`\n${summarize()}; kept in tools/bench/results/${day}-${commit}.json`);
