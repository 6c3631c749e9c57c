// Screens use the manual's words, and leave out the IDs that people seldom cite.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, test } from "node:test";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";
import { createToken, restClient } from "../support/agents.mjs";

const RECORDING = { file: "prometheus2/02-leadercount-one-down.json", time: 1796072577 };
const HIDDEN_ID = /\b[QNMR]-\d+/;
const STORED_NAME = /hunch|refuter|predict/i;
const stream = "prometheus";

const server = await startPrometheusRoom(async (_, response) => {
  response.writeHead(200, { "content-type": "application/json" }).end(await sample(RECORDING.file));
});
after(() => server.stop());
const { call } = restClient(server.address, createToken(server.data, "Laptop", { user: "Ada" }), `/incidents/${server.slug}`);
const send = (name, fields) => server.ada.send(name, { slug: server.slug, ...fields });

await call("/queries", { stream, query: "up", from: String(RECORDING.time - 60), to: String(RECORDING.time), step: "instant" });
await call("/findings", { stream, text: "A broker is gone.", evidence: ["E-1"] });
await call("/questions", { stream, text: "Which broker is gone?" });
await call("/timeline", { text: "The pager fired.", at: "now" });
await call("/retractions", { claim: "F-1", reason: "One scrape does not show that.", refuted_by: ["E-1"] });
await send("write-paragraph", { text: "Support has been told." });
await send("note-hunch", { text: "DNS is slow." });
await send("propose-hypothesis", { text: "The disk is full.", stream, observation: "The disk has room." });
await send("seal-prediction", { stream, text: "The lag falls.", about: "the next hour" });

/** What a person reads on a page, or hears from a screen reader. */
async function readWords(path) {
  const response = await server.ada.get(`/i/${server.slug}${path}`);
  assert.equal(response.status, 200, path);
  const body = (await response.text()).match(/<body.*/s)[0].replaceAll(/<(script|template).*?<\/\1>|<!.*?>/gs, "");
  const labels = [...body.matchAll(/ (?:aria-label|title|placeholder)="([^"]*)"/g)].map(([, label]) => label);
  return [body.replaceAll(/<[^>]*>/g, " "), ...labels].join(" ").replaceAll(/\s+/g, " ");
}

const SCREENS = {
  "": "Support has been told.",
  "?tab=questions": "Which broker is gone?",
  [`/s/${stream}`]: "One scrape does not show that.",
  "/timeline": "The pager fired.",
  "/wall": "DNS is slow",
  "?dialog=answer&item=Q-1": "Answer the question",
  "?dialog=reassign&item=Q-1": "Reassign the question",
  "?dialog=close-question&item=Q-1": "Close the question",
  "?dialog=withdraw-question&item=Q-1": "Withdraw the question",
  "?dialog=edit-entry&item=M-1": "Edit timeline entry",
  "?dialog=milestone&item=M-1": "Set the entry as a milestone",
  "?dialog=retract&item=M-1": "Retract the timeline entry",
};

for (const [path, expected] of Object.entries(SCREENS)) {
  test(`the screen /${path.replace(/^\//, "")} has neither a stored name nor a hidden ID`, async () => {
    const words = await readWords(path);
    assert.ok(words.includes(expected), words);
    for (const pattern of [HIDDEN_ID, STORED_NAME]) assert.equal(words.match(new RegExp(`.{0,60}(${pattern.source}).{0,20}`, pattern.flags))?.[0], undefined);
  });
}

test("an item keeps its page, and a citation shows its ID", async () => {
  const headings = { "Q-1": "Question", "N-1": "Note", "M-1": "Timeline entry", "R-1": "Retraction", "P-1": "Test" };
  for (const [id, kind] of Object.entries(headings)) assert.ok((await readWords(`/${id}`)).includes(`${kind} ${id}`), id);
  await send("write-paragraph", { text: "Nobody has answered Q-1." });
  assert.match(await readWords(""), /Nobody has answered Q-1/);
});

test("a test's result without evidence is refused in plain words", async () => {
  await assert.rejects(send("look-for", { question: "Q-2", observed: "no", evidence: "" }), (error) => {
    assert.match(error.message, /Choose the evidence for this result/);
    assert.doesNotMatch(error.message, HIDDEN_ID);
    return true;
  });
});

test("the overview mentions passes only once the incident has one", async () => {
  assert.doesNotMatch(await readWords(""), /new pass|pass summar/i);
  await send("start-pass", { title: "Where is the broker?" });
  assert.match(await readWords(""), /Start a new pass/);
});

test("the page on concepts opens with at most twelve terms", async () => {
  const [opening] = (await readFile(new URL("../../docs/start/concepts.md", import.meta.url), "utf8")).split("\n## ");
  const terms = opening.match(/^\| .*/gm).slice(1);
  assert.ok(terms.length <= 12, terms.join("\n"));
});
