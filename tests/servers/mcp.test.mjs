// MCP results on the recording of a real Kafka cluster. Expected values are from its INDEX.md.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";
import { gunzipSync } from "node:zlib";
import { connectBridge, connectHttp, createToken } from "../support/agents.mjs";
import { RECORDING, serveRecording } from "../browser/prometheus.mjs";
import { startRoom } from "../browser/stub.mjs";

let prometheus, server, agent;
const time = (clock) => `2026-12-24T${clock}Z`;
const WHOLE = { from: time("23:37:40"), to: time("23:48:35") };

before(async () => {
  prometheus = await serveRecording();
  server = await startRoom(`[[source]]\nname = "prometheus"\nkind = "prometheus"\nurl = "${prometheus.url}"\n`, "prometheus");
  agent = await connectHttp(server.address, createToken(server.data, "Metrics", { incident: server.slug, stream: "prometheus" }));
});
after(async () => {
  await agent?.client.close();
  await server?.stop();
  await prometheus?.stop();
});

/** Follows the cursors from a first page and collects one field of `data`. */
async function readAll(page, field, args = {}) {
  if (!page.next_cursor) return page.data[field];
  const next = await agent.call("get_evidence", { id: page.id, cursor: page.next_cursor, ...args });
  return [...page.data[field], ...(await readAll(next, field, args))];
}

async function attach(path) {
  const bytes = await readFile(`${RECORDING}/${path}`);
  return { bytes, ...(await agent.call("attach_evidence", { title: path, file_name: path.split("/")[1], base64: bytes.toString("base64") })) };
}

test("the leadership analysis shows both outages and where the partitions went", async () => {
  const { evidence } = await agent.call("run_analysis_queries", { analysis: "leadership", ...WHOLE });
  assert.deepEqual(evidence.map(({ id }) => id), ["E-1", "E-2", "E-3", "E-4"]);
  assert.match((await agent.call("get_evidence", { id: "E-4" })).request.query, /^.{400}…$/);
  const latest = await agent.call("analyze_leadership", { at: WHOLE.to });
  assert.deepEqual(latest.shifts.map(({ changes }) => changes.find((change) => / 0\b/.test(change)).split(":")[0]), [
    "broker-23 lost 27",
    "broker-23 gained 27",
    "broker-21 lost 28",
  ]);
  assert.match(latest.advice, /restore the missing brokers first/);
  assert.match(latest.sections[0].warnings.join(), /Inferred as 0 .*broker-21/);
  assert.match(latest.sections[1].summary, /elevated .* FetchFollower local time/);
  assert.deepEqual(latest.sections[1].table.rows[0].slice(1), [28, 30, 27, 119]);
  assert.doesNotMatch(JSON.stringify(latest), /Hatched/);
  const { summary, sections, shortened } = await agent.call("analyze_leadership", { at: time("23:40:55"), compare_at: time("23:40:00") });
  assert.match(summary, /Did not report: broker-23/);
  assert.equal(shortened, undefined);
  const rowsOf = (column) => sections.find(({ table }) => table?.columns.includes(column)).table.rows;
  assert.deepEqual(rowsOf("change").map((row) => row.at(-1)), [9, 7, -27, 11]);
  const complete = rowsOf("UTC").map((row) => row.slice(1)).filter((leaders) => leaders.reduce((sum, led) => sum + led) === 204);
  assert.deepEqual(complete, [[28, 30, 27, 119], [37, 37, 0, 130], [28, 30, 27, 119], [0, 43, 33, 128]]);
});

test("the pages of a large result hold the statistics of every series", async () => {
  const query = "kafka_network_requestmetrics_totaltimems";
  const parameters = new URLSearchParams({ query, start: WHOLE.from, end: WHOLE.to, step: "30s" });
  const { result } = (await (await fetch(`${prometheus.url}/api/v1/query_range?${parameters}`)).json()).data;
  const first = await agent.call("run_query", { query, step: "30s", ...WHOLE });
  assert.deepEqual([first.data.series.length, first.data.total], [10, result.length]);
  const expected = result.map(({ metric, values }) => {
    const numbers = values.map(([, value]) => Number(value));
    return [metric, numbers.length, Math.min(...numbers), Math.max(...numbers)];
  });
  const series = await readAll(first, "series");
  const firstUnchanged = series.findIndex(({ change }) => !change);
  assert.ok(firstUnchanged > 0 && firstUnchanged === series.findLastIndex(({ change }) => change) + 1);
  const found = series.toSorted((a, b) => a.index - b.index).map(({ labels, points, min, max }) => [{ ...first.data.common_labels, ...labels }, points, min, max]);
  // Values have four significant digits.
  const isClose = (a, b) => Math.abs(a - b) <= Math.abs(b) / 1_000;
  assert.deepEqual(found.map(([labels, points]) => [labels, points]), expected.map(([labels, points]) => [labels, points]));
  assert.ok(found.every(([, , min, max], index) => isClose(min, expected[index][2]) && isClose(max, expected[index][3])));
});

test("metric names that fit the size limit come on one page", async () => {
  const { names, total } = await agent.call("describe_source");
  assert.ok(total > 100);
  assert.equal(names.length, total);
});

test("a result warns only if its data ends early", async () => {
  const warningsUntil = async (to) => (await agent.call("run_query", { query: "up", from: WHOLE.from, to })).warnings.join();
  assert.match(await warningsUntil(time("23:59:00")), /No series has data after .* five minutes/);
  assert.doesNotMatch(await warningsUntil(WHOLE.to), /No series has data/);
});

test("a finding names the question that it answered", async () => {
  const { id: question } = await agent.call("ask_question", { stream: "prometheus", text: "Were the brokers up?" });
  const { id } = await agent.call("run_query", { query: "up", to: time("23:39:00") });
  const finding = await agent.call("record_finding", { text: "They were up at 23:39.", evidence: [id], question });
  assert.deepEqual(finding.answered_questions, [question]);
  assert.equal((await agent.call("get_item", { id: question })).status, "answered");
});

test("zero, no data and failure are different outcomes", async () => {
  for (const [query, outcome] of [["up * 0", "zero"], ["missing", "no_data"], ["up + on(job) up", "failed"]]) {
    assert.equal((await agent.call("run_query", { query, to: time("23:39:00") })).outcome, outcome);
  }
});

test("the query that is suggested for duplicate label sets works", async () => {
  const [selector, to] = ['{__name__=~"up|scrape_samples_scraped"}', time("23:45:00")];
  const { error } = await agent.call("run_query", { query: `rate(${selector}[5m])`, to });
  const { data } = await agent.call("run_query", { query: error.hint.match(/rate\(.*\)/)[0].replace("SELECTOR", selector), to, limit: 20 });
  assert.deepEqual(new Set(data.series.map(({ labels }) => labels.metric)), new Set(["up", "scrape_samples_scraped"]));
});

test("the request path finds the hot broker, and a playbook the stopped one", async () => {
  const windows = { from: time("23:42:20"), to: time("23:43:45"), healthy_from: time("23:38:00"), healthy_to: time("23:40:00") };
  await agent.call("run_analysis_queries", { analysis: "request_path", ...windows });
  assert.match((await agent.call("analyze_request_path")).summary, /^broker-22/);
  const before = await agent.call("analyze_playbooks");
  assert.match(before.hint, /run_analysis_queries/);
  assert.deepEqual(before.playbooks.find(({ id }) => id === "broker-loss").checks, []);
  await agent.call("run_analysis_queries", { analysis: "playbooks", from: time("23:40:45"), to: time("23:41:45") });
  const { checks } = (await agent.call("analyze_playbooks")).playbooks.find(({ id }) => id === "broker-loss");
  const { status, value } = checks.find(({ title }) => title.includes("preferred"));
  assert.deepEqual([status, value], ["matched", 27]);
});

test("an attached file is analyzed and can be searched", async () => {
  const { id, bytes } = await attach("dumps/convoy-2-broker24.txt.gz");
  const [lock] = (await agent.call("get_evidence", { id })).attachment.analysis.dumps[0].contended_locks;
  assert.deepEqual([lock.id, lock.waiters], ["0x00000000e68c3058", 9]);
  const contains = "kafka";
  const lines = await readAll(await agent.call("get_evidence", { id, contains }), "lines", { contains });
  assert.deepEqual(lines.map(({ text }) => text), String(gunzipSync(bytes)).split("\n").filter((line) => /kafka/i.test(line)));

  await attach("cli/storm-state-1.txt");
  assert.deepEqual((await agent.call("analyze_consumer_groups")).tables[0].table.rows[0].slice(0, 2), ["courier-dispatch", "Stable"]);
});

test("an oversized line is marked as shortened, and can be read whole", async () => {
  const text = "é".repeat(30_000);
  const { id } = await agent.call("attach_evidence", { title: "One line", text });
  assert.ok((await agent.call("get_evidence", { id })).shortened.fields.includes("text"));
  assert.equal((await agent.call("get_evidence", { id, max_bytes: 100_000 })).data.lines[0].text, text);
});

test("the stdio bridge reports a refused token", async () => {
  await assert.rejects(connectBridge(server.address, "inq_unknown"), /401.*expired or revoked/);
});
