// The largest permitted input of each shape, on a server with the documented 1 GiB of memory.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { ALL_APPENDICES } from "../browser/desk.mjs";
import { download, readPeakMemory } from "../support/load.mjs";
import { startRoom, startSource } from "../browser/stub.mjs";

const QUERY_CHARS = 16_000;
const NOTE_CHARS = 20_000;
const MEMORY_LIMIT_MIB = 400;
/** Markup costs most per character in a dense table and in the indentation of nested lists. */
const MAX_GROWTH = 40;

let seed = Number(process.env.PROPTEST_RNG_SEED ?? 1);

/**
 * @param {string[]} choices
 * @returns {string}
 */
function pick(choices) {
  seed = (seed * 48_271 + 1) % 2_147_483_647;
  return choices[seed % choices.length];
}

/**
 * @param {number} count
 * @param {(index: number) => string} build
 * @param {string} separator
 * @returns {string}
 */
const list = (count, build, separator) => Array.from({ length: count }, (_, index) => build(index)).join(separator);
const nest = (open, inner, close, depth) => open.repeat(depth) + inner + close.repeat(depth);
const fill = (head, part, tail, length) => head + part.repeat(Math.floor((length - head.length - tail.length) / part.length)) + tail;
const nestShould = (clauses, depth) => nest('{"bool":{"should":[', clauses, "]}}", depth);

/** Their distinct parts fit in one probe of 16,000 characters. */
const DIAGNOSED = {
  promql: {
    "long value": fill('nothing{job="', "x", '"}', QUERY_CHARS - 200),
    "500 operands": list(500, () => "a", "+"),
    "deep subqueries": nest("max_over_time((", list(450, () => "a", "+"), ")[5m:1m])", 29),
    "wide selector": `a{${list(1_700, (index) => `l${index}=""`, ",")}}`,
  },
  lucene: {
    "100 conditions": list(100, (index) => `a:${index}`, " OR "),
    "half-length value": fill("a:", "x", "", QUERY_CHARS / 2 - 1_000),
  },
  kql: { "100 values": `host:(${list(100, (index) => `h${index}`, " or ")})` },
  dsl: { "100 clauses": `{"query":${nestShould(list(100, (index) => `{"term":{"a":${index}}}`, ","), 1)}}` },
};

/** These can be run, but their parts do not fit in a probe. */
const TOO_LARGE_TO_DIAGNOSE = {
  promql: {
    "500 alternatives": list(500, (index) => `nothing{job="${index}"}`, " or "),
    "500 seeded operators": list(500, (index) => `m${index} ${pick(["or", "and", "unless", "+", ">"])}`, " ") + " m",
    "deep alternatives": nest("a or b and (", fill('c{d="', "x", '"}', 14_000), ")", 62),
  },
  lucene: {
    "long value": fill("a:", "x", "", QUERY_CHARS),
    "long field": `${"f".repeat(8_000)}:(${"a ".repeat(3_990)})`,
    deep: nest("(", "a:b", ")", 7_998),
    wide: fill("", "a ", "", QUERY_CHARS),
    "deep and wide": nest("(", "a ".repeat(4_000), ")", 4_000),
    seeded: list(2_000, () => pick(["a:b", "(c OR d)", "-e", "f:(g)", '"h i"']), " "),
  },
  kql: {
    deep: nest("(", list(300, (index) => `a:${index}`, " or "), ")", 32),
    wide: `host:(${list(450, (index) => `h${index}`, " or ")})`,
  },
  dsl: {
    "deep and wide": `{"query":${nestShould(list(650, (index) => `{"term":{"a":${index}}}`, ","), 8)}}`,
    "long options": JSON.stringify({ query: { query_string: { query: "a ".repeat(3_900), _name: "x".repeat(8_000) } } }),
  },
};

const NOTES = {
  "long word": "x".repeat(NOTE_CHARS),
  "deep quote": fill(`${">".repeat(10_000)} x\n`, "y\n", "", NOTE_CHARS),
  "deep list": fill(`${"- ".repeat(5_000)}x\n`, "y\n", "", NOTE_CHARS),
  "deep emphasis": nest("*", "x", "*", 9_999),
  "wide table": fill(`${"|a".repeat(2_500)}\n${"|-".repeat(2_500)}\n`, "x\n", "", NOTE_CHARS),
  "many tables": fill("", `${"|a".repeat(500)}\n${"|-".repeat(500)}\n${"x\n".repeat(520)}\n`, "", NOTE_CHARS),
  "dense table": fill(`${"|a".repeat(50)}\n${"|:-:".repeat(50)}\n`, `${"|x".repeat(50)}\n`, "", NOTE_CHARS),
  "repeated link": fill(`[a]: http://example.org/${"&".repeat(1_000)}\n\n`, "[a] ", "", NOTE_CHARS),
  seeded: fill(list(3_000, () => pick(["> ", "- ", "1. ", ">"]), "") + "x\n", pick(["y\n", "|y|\n", "*y*\n"]), "", NOTE_CHARS),
};

let folder, server, source, token;

/** Finds nothing. A search probe is told that only `match_all` has documents. */
function answer(request, response, body) {
  const send = (json) => response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify(json));
  if (!request.url.includes("_search")) return send({ status: "success", data: { resultType: "vector", result: [] } });
  const checks = Object.entries(JSON.parse(body).aggs ?? {}).filter(([name]) => name.startsWith("check_"));
  const counts = checks.map(([name, { filter }]) => [name, { doc_count: filter.match_all ? 1 : 0 }]);
  const hits = { total: { value: 0, relation: "eq" }, hits: [] };
  return send({ _shards: { total: 1, successful: 1 }, hits, ...(counts.length > 0 && { aggregations: Object.fromEntries(counts) }) });
}

before(async () => {
  // The cap has to apply from the start, or the allocator reserves all of it at once.
  folder = await mkdtemp(join(tmpdir(), "inquest-capped-"));
  const script = `#!/bin/sh\nulimit -c 0 && ulimit -d ${2 ** 20} && exec "${process.env.INQUEST_BIN}" "$@"\n`;
  process.env.INQUEST_BIN = join(folder, "inquest");
  await writeFile(process.env.INQUEST_BIN, script, { mode: 0o755 });
  source = await startSource(answer);
  const describe = (name, kind) => `[[source]]\nname = "${name}"\nkind = "${kind}"\nurl = "${source.address}"\n`;
  server = await startRoom(`${describe("metrics", "prometheus")}${describe("logs", "search")}index = "logs"\n`, "metrics");
  token = createToken(server.data, "Script", { user: "Ada" });
});
after(async () => {
  source?.close();
  await server?.stop();
  await rm(folder, { recursive: true, force: true });
});

async function openIncident(title, name) {
  const slug = await server.ada.send("start-incident", { title, severity: "3", onset: "", description: "", labels: "", "sources[0]": name, streams: "", solo: "on" });
  return { slug, rest: restClient(server.address, token, `/incidents/${slug}`) };
}

async function assertBoundedMemory() {
  const peak = await readPeakMemory(server);
  assert.ok(peak < MEMORY_LIMIT_MIB, `the server took ${peak} MiB`);
}

/** Runs a query that finds nothing, and returns the response to its diagnosis. */
async function diagnose(language, shape, query) {
  const stream = language === "promql" ? "metrics" : "logs";
  const { slug, rest } = await openIncident(`${language} ${shape}`, stream);
  const warnings = await server.ada.send("check-draft", { slug, language, text: query });
  assert.ok(JSON.stringify(warnings).length < 10 * QUERY_CHARS);
  await rest.call("/queries", { stream, language, query });
  const response = await rest.send("/evidence/E-1/diagnosis", {});
  // The query, four probes and a correction.
  assert.ok((await download(server, `/i/${slug}/state`)) < 10 * QUERY_CHARS);
  await assertBoundedMemory();
  return response;
}

const listCases = (queries) => Object.entries(queries).flatMap(([language, shapes]) => Object.entries(shapes).map((entry) => [language, ...entry]));

for (const [language, shape, query] of listCases(DIAGNOSED)) {
  test(`${language}, ${shape}: traps and diagnosis stay in proportion`, async () => {
    const { status, body } = await diagnose(language, shape, query);
    assert.equal(status, 200, body.hint);
    assert.ok(body.probes.length > 0);
  });
}

for (const [language, shape, query] of listCases(TOO_LARGE_TO_DIAGNOSE)) {
  test(`${language}, ${shape}: traps stay in proportion, and diagnosis is refused`, async () => {
    const { status, body } = await diagnose(language, shape, query);
    assert.match(`${status} ${body.hint}`, /^422 The query has too many parts/);
  });
}

for (const [shape, text] of Object.entries(NOTES)) {
  test(`note, ${shape}: pages and exports stay in proportion`, async () => {
    const { slug, rest } = await openIncident(`Note ${shape}`, "metrics");
    const [markdown, ...otherExports] = ["md", "html", "tar"].map((format) => `/i/${slug}/post-mortem.${format}?${ALL_APPENDICES}`);
    await server.ada.send("edit-report", { slug, edit: JSON.stringify({ include: { section: "appendix-note", is_included: true } }) });
    const preview = `/rpc/report-screen?slug=${slug}&is_preview=true`;
    const paths = [`/i/${slug}`, `/i/${slug}/post-mortem`, preview, markdown, ...otherExports];
    const measure = () => Promise.all(paths.map((path) => download(server, path)));
    const empty = await measure();
    await rest.call("/note", { text });
    const growth = (await measure()).map((bytes, index) => bytes - empty[index]);
    assert.ok(Math.max(...growth) < MAX_GROWTH * text.length, `${paths} grew by ${growth} bytes`);
    assert.ok(growth[paths.indexOf(markdown)] > text.length / 2, `the export lacks the note: ${growth}`);
    await assertBoundedMemory();
  });
}

test("a screenshot that a note repeats is not copied into the export each time", async () => {
  const { slug, rest } = await openIncident("Repeated screenshot", "metrics");
  const image = Buffer.concat([Buffer.from("89504e470d0a1a0a", "hex"), Buffer.alloc(2 ** 20)]);
  const headers = { cookie: server.ada.cookie, "sec-fetch-site": "same-origin", "content-type": "image/png" };
  assert.ok((await fetch(`${server.address}/i/${slug}/s/metrics/upload?name=a.png&kind=picture`, { method: "PUT", headers, body: image })).ok);
  await rest.call("/note", { text: fill("", "![](E-1)", "", NOTE_CHARS) });
  const bytes = await download(server, `/i/${slug}/post-mortem.html?${ALL_APPENDICES}`);
  assert.ok(bytes > image.length && bytes < 5 * image.length, `${bytes} bytes`);
  await assertBoundedMemory();
});
