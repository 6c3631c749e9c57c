// How long a post-mortem of 10,000 words and 30 figures takes to save and to export.
//
// Part of `cargo xtask bench`. Alone: INQUEST_BIN=$PWD/target/release/inquest node tools/bench/report.mjs [ROUNDS]

import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { createToken, restClient } from "../../tests/support/agents.mjs";
import { startPrometheusRoom } from "../../tests/browser/stub.mjs";
import { GOALS, printFigure } from "./goals.mjs";
import { readCpuSeconds } from "./usage.mjs";

const WORDS = 10_000;
const SECTIONS = 10;
const FIGURES_PER_SECTION = 3;
const START = 1_700_000_000;
const FILLER = "Each handler waited for the same lock, so the queue in front of them grew and the producers sent their batches again.";

/** @returns {string} a range response with five series of 240 samples, whose highest is 8.01 */
function generateMatrix() {
  const result = Array.from({ length: 5 }, (_, series) => ({
    metric: { instance: `web-${series}` },
    values: Array.from({ length: 240 }, (_, step) => [START + 15 * step, String(series === 0 && step === 200 ? 8.01 : 2 + Math.sin(240 * series + step))]),
  }));
  return JSON.stringify({ status: "success", data: { resultType: "matrix", result } });
}

/**
 * Each paragraph has a number that is in the evidence and one that is not, which is the slowest case.
 * @param {string} evidence
 * @param {string} finding
 */
function writePassage(evidence, finding) {
  const paragraph = `Latency peaked at 8.01 s, and 73,519 requests failed (${finding}). ${FILLER} ${FILLER} ${FILLER}\n\n`;
  const count = Math.ceil(WORDS / SECTIONS / FIGURES_PER_SECTION / paragraph.split(" ").length);
  return `${paragraph.repeat(count)}![Latency peaked at 8.01 s](${evidence})\n\n`;
}

/**
 * @param {import("./goals.mjs").Report} report
 * @param {number} rounds
 */
export async function measureReport(report, rounds = 21) {
  const matrix = generateMatrix();
  const server = await startPrometheusRoom((/** @type {unknown} */ _, /** @type {import("node:http").ServerResponse} */ response) => {
    response.writeHead(200, { "content-type": "application/json" }).end(matrix);
  });
  const { ada, slug } = server;
  /** @param {object} change */
  const edit = (change) => ada.send("edit-report", { slug, edit: JSON.stringify(change) });
  /** @type {(path: string) => Promise<string>} */
  async function read(path) {
    const response = await ada.get(path);
    assert.equal(response.status, 200);
    return response.text();
  }
  const readDraft = () => read(`/rpc/report-screen?slug=${slug}&profile=internal`);
  /** @type {(what: string, count: number, work: (round: number) => Promise<unknown>, goal?: import("./goals.mjs").Goal) => Promise<void>} */
  async function measure(what, count, work, goal) {
    const cpuBefore = await readCpuSeconds([server.pid]);
    const millis = [];
    for (let round = 0; round < count; round += 1) {
      const begun = performance.now();
      await work(round);
      millis.push(performance.now() - begun);
    }
    report(`long post-mortem, ${what}${count > 1 ? ", p50" : ""}`, millis.sort((a, b) => a - b)[count >> 1], "ms", goal);
    report(`long post-mortem, ${what}, server's CPU time`, (1000 * ((await readCpuSeconds([server.pid])) - cpuBefore)) / count, "ms");
  }
  try {
    const token = createToken(server.data, "Bench", { incident: slug, stream: "prometheus", budget: 100_000 });
    const { call } = restClient(server.address, token, `/incidents/${slug}`);
    for (let section = 0; section < SECTIONS; section += 1) {
      let text = "";
      for (let figure = 0; figure < FIGURES_PER_SECTION; figure += 1) {
        const query = `latency_seconds{route="r${section}${figure}"}`;
        const { id } = await call("/queries", { query, from: String(START), to: String(START + 3600), step: "15s" });
        text += writePassage(id, (await call("/findings", { text: "Latency peaked at 8.01 s.", evidence: [id] })).id);
      }
      await edit({ add: { heading: `Part ${section + 1}`, text } });
    }

    // The first export finds nothing checked or drawn, and the first archive no chart's file.
    for (const format of ["html", "md", "tar"]) {
      await measure(`first export as ${format}`, 1, () => read(`/i/${slug}/post-mortem.${format}`), GOALS.reportExportMs);
    }
    /** @type {{ key: string, start: { text: string }, text: string, is_written: boolean }[]} */
    const sections = JSON.parse(await readDraft()).view.editor.sections;
    const written = sections.filter((section) => section.is_written);
    assert.ok(written.flatMap(({ start }) => start.text.split(/\s+/)).length >= WORDS);
    assert.equal(written.flatMap(({ text }) => text.match(/<figure/g) ?? []).length, SECTIONS * FIGURES_PER_SECTION);

    /** @param {number} round */
    async function saveAndRead(round) {
      const { key, start } = written[round % SECTIONS];
      const sentence = `This is revision r${round}.`;
      await edit({ write: { section: key, text: `${sentence} ${start.text}` } });
      assert.ok((await readDraft()).includes(sentence));
    }
    await measure("from a save to the received draft", rounds, saveAndRead, GOALS.reportSaveMs);
  } finally {
    await server.stop();
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await measureReport(printFigure, Number(process.argv[2] ?? 21));
}
