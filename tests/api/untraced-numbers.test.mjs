// A number that could match only by chance, or only at another time than its sentence states, is not traced.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { createToken } from "../support/agents.mjs";
import { openCase } from "./proof.mjs";

const stream = "prometheus";
const window = { from: "2026-09-10T19:50:00Z", to: "2026-09-10T20:00:00Z" };
const STEP_SECS = 30;
/** From 19:50:00. The lag is 2 at 19:50:30 and at 19:57:30, peaks at 19:56:00, and is 0 from 19:59:00. */
const LAG = [14, 2, 23, 310, 1204, 2117, 3050, 3962, 4871, 5790, 6702, 7411, 7943, 5120, 640, 2, 17, 11, 0, 0, 0];

const server = await startPrometheusRoom((_, response) => {
  const values = LAG.map((value, step) => [Date.parse(window.from) / 1000 + STEP_SECS * step, String(value)]);
  const data = { resultType: "matrix", result: [{ metric: {}, values }] };
  response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify({ status: "success", data }));
});
after(() => server.stop());
const token = createToken(server.data, "Script", { user: "Ada" });

/** An incident whose E-1 is the lag. */
async function openLag() {
  const incident = await openCase(server, token, stream);
  await incident.call("/queries", { stream, query: "sum(consumer_lag)", ...window, step: `${STEP_SECS}s` });
  return {
    ...incident,
    record: (text) => incident.call("/findings", { stream, text, evidence: ["E-1"] }),
    write: (text, section = "summary") => server.ada.send("edit-report", { slug: incident.slug, edit: JSON.stringify({ write: { section, text } }) }),
    readPoints: async () => (await incident.call("/exports/post-mortem")).split(/^## Appendix: open points/im)[1] ?? "",
  };
}

/** For each number, the time of day at which it was found, or else its status. */
const locate = ({ numbers }) => numbers.map(({ status, time }) => (status === "found" ? time.slice(11, 19) : status));

test("a number that could match by chance is no open point, unlike one that the evidence contradicts", async () => {
  const { call, paste, record, write, readPoints } = await openLag();
  const leaders = await paste("broker,partitions\n1,864\n2,771\n3,65\n");
  // 1,700 is the sum of the three rows.
  await write(`broker-a led 1,700 partitions (${leaders}). Later it led 1,234 (${leaders}). We lost 500 orders.`);
  const timings = await paste(Array.from({ length: 80 }, (_, index) => `served in ${index + 10} ms`).join("\n"));
  const finding = await call("/findings", { stream, text: "It took 41 ms.", evidence: [timings] });
  assert.equal(finding.numbers[0].reason, "ambiguous");
  await record("Lag peaked at 9,943.");
  assert.deepEqual((await readPoints()).match(/.*numbers?.*/g), ["- Finding F-2 has numbers that differ from its evidence: 9,943. “Lag peaked at 9,943.”"]);
});

for (const [text, expected] of [
  ["Lag fell from 7,943 to 2 by 19:57:38.", ["19:56:00", "19:57:30"]],
  ["Lag fell to 2 by 19:54:00.", ["not_found"]],
  ["Lag fell from 7,943 to 640 by 19:52:00.", ["19:56:00", "not_found"]],
  ["By 19:52:00 lag had reached 7,411.", ["not_found"]],
  ["At 19:52:00 lag was 1,204 and at 19:55:00 it was 6,702.", ["19:52:00", "19:55:00"]],
  ["At 19:55:00 lag was 1,204, and at 19:52:00 it was 6,702.", ["not_found", "not_found"]],
  ["Lag went from 1,204 (19:52:00) to 3,050 (19:56:00).", ["19:52:00", "not_found"]],
  ["Lag was 7,411 before 19:53:00.", ["not_found"]],
  ["Lag was 7,411 after 19:53:00.", ["19:55:30"]],
  ["Lag was 7,411 at 21:15.", ["not_found"]],
  ["Lag fell to 0 by 19:53:00.", ["not_found"]],
  ["Lag fell to 0 by 19:59:00.", ["19:59:00"]],
  ["Lag fell from 7,943 to 640 after the rollback at 19:54:00.", ["19:56:00", "19:57:00"]],
]) {
  test(`"${text}" is traced only to samples of its own times`, async () => {
    const { record } = await openLag();
    assert.deepEqual(locate(await record(text)), expected);
  });
}

test("a number of another time is not traced, and citing its sample does not help", async () => {
  const { record } = await openLag();
  const { numbers } = await record("Lag had reached 7,411 by 19:52:00.");
  assert.deepEqual(numbers[0].candidates.map(({ time }) => time), ["2026-09-10T19:55:30Z"]);
  assert.deepEqual(locate(await record("Lag had reached 7,411 by 19:52:00 (E-1 at 19:55:30).")), ["not_found"]);
});

test("a text that repeats a finding's number does not inherit its time", async () => {
  const { call, record } = await openLag();
  assert.deepEqual(locate(await record("Lag was 2 at 19:50:30, and 7,411 at 19:55:30.")), ["19:50:30", "19:55:30"]);
  assert.deepEqual(locate(await call("/note", { text: "Lag had reached 7,411 by 19:52:00 (F-1)." })), ["not_found"]);
  assert.deepEqual(locate(await call("/note", { text: "Lag was back at 2 by 19:57:38 (F-1)." })), ["19:57:30"]);
});

/** The chart beneath a claim, whose dots Markdown describes in words. */
async function drawLag(claim) {
  const { prove, write } = await openLag();
  // The chart would otherwise move from its step to the first page.
  await write("See below.", "key-chart");
  return prove(claim, "E-1");
}

test("the post-mortem's chart marks the sample at the stated time", async () => {
  const proof = await drawLag("Lag fell to 2 by 19:57:38");
  assert.match(proof, /was 2 at 19:57:30/);
  assert.doesNotMatch(proof, /was 2 at 19:50:30/);
});

test("the post-mortem's chart marks no sample of another time", async () => {
  assert.match(await drawLag("Lag had reached 7,411 by 19:55:30"), /was 7,411 at 19:55:30/);
  assert.doesNotMatch(await drawLag("Lag had reached 7,411 by 19:52:00"), /was 7,411 at/);
});
