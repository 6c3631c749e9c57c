// The log explorer on Fluent Bit's documents. Expected values are from samples/tickets/truth.json and the documents.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";
import { gunzipSync } from "node:zlib";
import { sample, startRoom } from "../../browser/stub.mjs";
import { followLinks, openExplorer } from "../explorer-links.mjs";

const STREAM = "tickets-logs";
const [leak] = JSON.parse(await sample("tickets/truth.json")).incidents;
const INCIDENT = { from: leak.onset, to: leak.blind_cutoff };
const documents = gunzipSync(await sample("tickets/logs.ndjson.gz")).toString().trim().split("\n").map((line) => JSON.parse(line));
const inIncident = documents.filter(({ "@timestamp": time }) => Date.parse(time) >= Date.parse(INCIDENT.from) && Date.parse(time) < Date.parse(INCIDENT.to));

let server, explorer;
before(async () => {
  server = await startRoom(await readFile(process.env.INQUEST_CONFIG, "utf8"), STREAM);
  explorer = await openExplorer(server, STREAM, leak.onset);
});
after(() => server?.stop());

test("every link returns what was counted, and the causes lead", async () => {
  const { patterns } = await followLinks(explorer, INCIDENT, leak.healthy_window);
  const leading = patterns.slice(0, 15);
  for (const text of ["server listening", "NOSRV", "request errored — seating unavailable"]) {
    const own = leading.filter(({ example }) => example.includes(text));
    assert.ok(own.length > 0 && own.every(({ change }) => change === "new"), `${text} in ${leading.map(({ template }) => template).join("\n")}`);
  }
  const restarts = leading.find(({ example }) => example.includes("server listening"));
  assert.equal(restarts.current.count, inIncident.filter(({ log }) => log.includes("server listening")).length);
});

test("a new pattern begins with its first line, also before the window", async () => {
  const { content } = await explorer.explore({ patterns: { baseline: "automatic" } }, { from: "2026-12-26T18:57:30Z", to: INCIDENT.to });
  const { current } = content.patterns.patterns.find(({ example }) => example.includes("request errored — seating unavailable: seating answered"));
  const first = documents.find(({ err }) => err?.message.startsWith("seating unavailable: seating answered"));
  assert.equal(current.first, Date.parse(first["@timestamp"]) * 1000);
});

test("the histogram counts errors in every form, and says that it estimates some", async () => {
  const { content, notices } = await explorer.explore("lines", INCIDENT);
  const errors = inIncident.filter(({ level, levelname, log }) => level >= 50 || levelname === "ERROR" || /^\S+ \S+ ERROR /.test(log));
  // The source also takes a line of a traceback for an error, if it has the word.
  const exceptions = inIncident.filter(({ log }) => /^[^{\d].*\berror\b/i.test(log));
  const counted = content.lines.histogram.bars.reduce((sum, { counts }) => sum + counts[0], 0);
  assert.ok(counted >= errors.length && counted <= errors.length + exceptions.length, `${counted} of ${errors.length}`);
  assert.match(notices.join(), /estimates the levels/);
});

test("a request is followed under every spelling of its ID, and in plain text", async () => {
  const ids = [/"otelTraceID": "(\w{32})"/, /\[trace_id=(\w{32})\]/].map((spelling) => inIncident.map(({ log }) => spelling.exec(log)?.[1]).find((id) => /[^0]/.test(id ?? "")));
  for (const id of ids) {
    const { content, evidence } = await explorer.explore("lines", { ...INCIDENT, text: `log:${id}` });
    for (const line of [content.lines.lines[0], content.lines.lines.at(-1)]) {
      const { total } = (await explorer.explore({ trace: { line: line.id } }, { of: evidence })).content.lines;
      assert.equal(total.of, documents.filter(({ log }) => log.includes(id)).length);
    }
  }
});
