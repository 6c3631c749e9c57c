// Submits the forms of the demo's `analyses.story` to a server on the lab, and saves the queries that they sent and the responses.
// `cargo xtask lab record` runs it with a folder for the two files.

import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { startRoom } from "../../browser/stub.mjs";
import { createToken, restClient } from "../../support/agents.mjs";
import { loadFrame } from "../../support/forms.mjs";
import { waitForIdle } from "../../support/idle.mjs";

/** @typedef {{ id: string, stream: string, source: string, name: string, lines: string[] }} Form */

/** The source of each stream that the story uses. */
const SOURCES = ["prometheus-main", "broker-logs", "app-logs"];
/** With more points, a check would repeat each of the lab's scrapes. */
const MAX_POINTS = 100;
const EVIDENCE_ID = /\bE-\d+\b/g;

/** @param {string} name */
const readStory = (name) => readFile(new URL(`../../../server/demo/stories/${name}.story`, import.meta.url), "utf8");

/**
 * @param {string} story
 * @returns {Form[]}
 */
function parseForms(story) {
  const forms = [];
  let author = { stream: "", source: "" };
  for (const [, header, body] of story.matchAll(/^(\w.*)\n((?: {4}.*\n)*)/gm)) {
    const [first, second, third, , name] = header.split(" ");
    if (second === "queries") author = { stream: first, source: third };
    if (second === "submit") forms.push({ ...author, id: third, name, lines: body.trim().split("\n").map((line) => line.trim()) });
  }
  return forms;
}

const config = await readFile(String(process.env.INQUEST_CONFIG), "utf8");
const server = await startRoom(config.replace('kind = "prometheus"', `$&\npolicy = { max_points = ${MAX_POINTS} }`), SOURCES[0]);
try {
  const [, onset] = /** @type {string[]} */ (/ open .*onset (\S+)/.exec(await readStory("coordinator")));
  const streams = Object.fromEntries(SOURCES.map((name, index) => [`sources[${index}]`, name]));
  const slug = await server.ada.send("start-incident", { title: "Recording", severity: "1", onset, description: "", labels: "", streams: "", ...streams });
  const forms = parseForms(await readStory("analyses"));
  /** The ID that each query of this server gets in the demo. */
  const demoIds = new Map();
  const [queries, responses] = [[], []];
  let nextNumber = Number(forms[0].id.slice("E-".length));

  for (const form of forms) {
    assert.equal(form.id, `E-${nextNumber}`, `the form ${form.name} declares another ID than it creates`);
    const state = await submit(slug, form, demoIds);
    // Stored rows are evidence too, but come from no source.
    const sent = Object.values(state.evidence).filter(({ id, what }) => what.run.source === form.source && !demoIds.has(id));
    assert.ok(sent.length > 0, `${form.id} sent no query`);
    for (const { id } of sent) demoIds.set(id, `E-${nextNumber++}`);
    for (const { id, what } of sent) {
      const { source, query, progress } = what.run;
      const link = Object.fromEntries(state.run_links ?? [])[id];
      const { analysis_run, check, description } = state.evidence_facts?.details?.[id] ?? {};
      const recorded = { evidence: id, query, link, analysis_run, check, description, title: state.titles?.[id]?.text };
      const renamed = JSON.parse(JSON.stringify(recorded).replace(EVIDENCE_ID, (own) => demoIds.get(own)));
      queries.push({ form: [form.name, ...form.lines].join("\n"), stream: form.stream, source, ...renamed });
      const { raw, status, executed_at: recorded_at, took_us, summary } = progress.answered;
      assert.ok(!summary.reason, `a query of ${form.id} failed: ${JSON.stringify(summary.reason)}`);
      const body = await (await server.ada.get(`/i/${slug}/${id}/raw`)).text();
      responses.push({ is: "answer", source, query: renamed.query, recorded_at, took_us, status: status ?? 200, media_type: raw.media_type, body });
    }
  }
  responses.push(...(await listFields(slug)));
  await writeLines("forms.jsonl", queries);
  await writeLines("responses.jsonl", responses);
  console.log(`${queries.length} queries of ${forms.length} forms`);
} finally {
  await server.stop();
}

/**
 * Returns the incident's state once the form's queries have ended.
 * @param {string} slug
 * @param {Form} form
 * @param {Map<string, string>} demoIds
 */
async function submit(slug, { name, source, lines }, demoIds) {
  const ownIds = new Map([...demoIds].map(([own, inDemo]) => [inDemo, own]));
  const fields = lines.map((line) => line.replace(EVIDENCE_ID, (id) => String(ownIds.get(id))).split(/ (.*)/, 2));
  // As in the story, the author owns no other stream, which a form might query too.
  await takeStream(slug, source);
  await server.ben.send(name, { slug, stream: source, ...Object.fromEntries(fields) });
  await waitForIdle(server);
  await server.ben.send("own-stream", { slug, stream: source, owner: "" });
  return (await (await server.ada.get(`/i/${slug}/state`)).json()).state;
}

/**
 * @param {string} slug
 * @param {string} stream
 */
async function takeStream(slug, stream) {
  const { me } = await loadFrame(server.ben, slug);
  await server.ben.send("own-stream", { slug, stream, owner: me.actor.id });
}

/**
 * The fields of the logs, from which the log explorer plans the same requests again.
 * @param {string} slug
 */
function listFields(slug) {
  const rest = restClient(server.address, createToken(server.data, "Recorder", { user: "Ben" }), `/incidents/${slug}`);
  return Promise.all(
    SOURCES.slice(1).map(async (source) => {
      await takeStream(slug, source);
      const { names } = await rest.call(`/source?stream=${source}&max_bytes=100000`);
      const items = names.map((/** @type {string} */ text) => ({ detail: "", .../^(?<name>\S+) \((?<detail>.*)\)$/.exec(text)?.groups }));
      return { is: "names", source, request: { about: "fields" }, index: `${source}-*`, items };
    }),
  );
}

/**
 * @param {string} name
 * @param {object[]} values
 */
function writeLines(name, values) {
  return writeFile(join(process.argv[2], name), values.map((value) => `${JSON.stringify(value)}\n`));
}
