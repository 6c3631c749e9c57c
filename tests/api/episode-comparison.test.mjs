// Compare with episodes. The expected marks follow from how each series is generated.

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { gunzipSync } from "node:zlib";
import { signIn } from "../browser/desk.mjs";
import { startRoom, startSource } from "../browser/stub.mjs";
import { connectHttp, createToken, restClient } from "../support/agents.mjs";
import { describeSource, toTime } from "../support/alerts.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { inquest } from "../support/operator.mjs";
import { openRecurring } from "../support/recurring.mjs";

const START = Date.parse("2024-03-01T00:00:00Z") / 1000;
const hour = (count) => START + count * 3600;
/** The third is the longest. The pauses add up to 36 hours. */
const EPISODES = [[10, 11], [20, 20.5], [30, 32.5], [50, 51]].map((hours) => hours.map(hour));
const WHOLE = { from: toTime(hour(0)), to: toTime(hour(60)), step: "1m" };
const LAST = { from: toTime(hour(49)), to: toTime(hour(52)), step: "1m" };
const isIn = (at, ...numbers) => numbers.some((number) => EPISODES[number - 1][0] <= at && at < EPISODES[number - 1][1]);
const isFailing = (at) => isIn(at, 1, 2, 3, 4);
const listTimes = (start, end, step) => Array.from({ length: (end - start) / step + 1 }, (_, index) => start + index * step);
const SERIES = {
  mirror: (at) => (isFailing(at) ? 5 : 1) + Math.sin(at) / 4,
  backup: (at) => (isIn(at, 1) || (hour(35) <= at && at < hour(44)) ? 8 : 2),
  job: (at) => (isIn(at, 1, 2) ? 6 + Math.sin(at) / 4 : null),
  uneven: (at) => (isIn(at, 2) ? 900 : isFailing(at) ? 20 : 1),
  blip: (at) => (at === hour(31) ? 7 : 0),
  free: (at) => (isFailing(at) ? 10 : 90),
  '<img src="x">': () => 0.1,
};
/** It runs for three minutes of each episode, between two multiples of five minutes. */
const BRIEF = { task: (at) => Number(EPISODES.some(([start]) => start + 660 <= at && at < start + 840)) };

let requests = 0;
function answerRange(form) {
  requests += 1;
  const times = listTimes(...["start", "end", "step"].map((name) => parseFloat(form.get(name))));
  const sample = (valueAt) => times.filter((at) => valueAt(at) !== null).map((at) => [at, String(valueAt(at))]);
  const result = Object.entries(form.get("query").includes("brief") ? BRIEF : SERIES).map(([container, valueAt]) => ({ metric: { container }, values: sample(valueAt) }));
  return { status: "success", data: { resultType: "matrix", result: result.filter(({ values }) => values.length > 0) } };
}

/** Lines match in the second episode and the fourth. The index does not reach back to the first. */
function answerSearch(body) {
  const step = parseInt(JSON.parse(body || "{}").aggs?.time?.date_histogram.fixed_interval);
  const toBucket = (at) => ({ key_as_string: toTime(at), key: at * 1000, doc_count: isIn(at, 2, 4) ? 40 : 0 });
  const failed = body.includes("broken") ? 1 : 0;
  return {
    took: 1,
    timed_out: false,
    _shards: { total: 2, successful: 2 - failed, failed },
    hits: { total: { value: 720, relation: "eq" }, hits: step ? [] : [{ _index: "logs", _id: "1", _source: { "@timestamp": toTime(hour(50)), message: "timeout" } }] },
    ...(step && /timeout|broken/.test(body) && { aggregations: { time: { buckets: listTimes(hour(20), hour(51) - step, step).map(toBucket) } } }),
  };
}

const source = await startSource((request, response, body) => {
  const [path, search] = request.url.split("?");
  const answer = path.endsWith("query_range") ? answerRange(new URLSearchParams(body || search)) : path.endsWith("_search") ? answerSearch(body) : {};
  response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify(answer));
});
const sources = [
  describeSource("metrics", "prometheus", source),
  describeSource("limited", "prometheus", source, "max_window_hours = 24"),
  describeSource("stressed", "prometheus", source, "max_window_hours = 24, stressed = true"),
  `${describeSource("logs", "search", source)}index = "logs"\n`,
];
const server = await startRoom(`[alerts]\nfirst_pass = false\n${sources.join("")}`, "metrics");
const api = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }));
const slug = await openRecurring(api, "Stall", EPISODES);
const secret = createToken(server.data, "Agent", { user: "Ada", agent: true });
const { call, send } = restClient(server.address, secret, `/incidents/${slug}`);
after(async () => {
  await server.stop();
  source.close();
});

const query = async (fields) => (await call("/queries", { stream: "metrics", query: "load", ...fields })).id;
const compare = (id, fields = {}) => call(`/evidence/${id}/episodes`, fields);
const listRows = ({ data }) => data.table.rows.map((cells) => Object.fromEntries(data.table.columns.map((name, index) => [name, cells[index]])));
const findRow = (result, name) => listRows(result).find(({ series }) => series === name);
const listMarks = (result) => Object.fromEntries(listRows(result).map(({ series, marks }) => [series, marks]));
const draw = (id, site = server) => site.ada.get(`/rpc/episode-comparison?slug=${slug}&evidence=${id}&editable=true`);
const whole = await query(WHOLE);

test("each series is counted, and only an episode in which it never rose is a counter-example", async () => {
  const result = await compare(whole);
  assert.deepEqual(result.inputs, [whole]);
  assert.deepEqual(listMarks(result), { mirror: "↑↑↑↑", uneven: "↑↑↑↑", job: "↑↑??", backup: "↑–––", blip: "––~–", free: "––––", '<img src="x">': "––––" });
  const { between_percent, threshold, counter_example, counter_example_seconds } = findRow(result, "backup");
  assert.deepEqual([between_percent, threshold, counter_example_seconds].map(Number), [25, 5, 9000]);
  assert.equal(counter_example, "2024-03-02T06:00:00Z");
  assert.equal(findRow(result, "blip").counter_example, "2024-03-01T10:00:00Z");
  assert.equal(findRow(result, "job").counter_example, null);
  assert.match(result.hints.join(), /count_no_data/);

  assert.equal(listMarks(await compare(result.id, { count_no_data: true })).job, "↑↑––");
  assert.equal(listMarks(await compare(whole, { lowered: true })).free, "↓↓↓↓");
  assert.equal(listMarks(await compare(whole, { level: 100 })).uneven, "–↑––");
});

test("an episode outside the result, or shorter than its step, stays unknown even if no data counts", async () => {
  const fields = { as_stored: true, count_no_data: true };
  const short = await compare(await query(LAST), fields);
  assert.equal(listMarks(short).mirror, "???↑");
  assert.match(short.warnings.join(), /does not cover 3 of 4 episodes/);
  const coarse = await compare(await query({ ...WHOLE, step: "2h" }), fields);
  assert.equal(listMarks(coarse).backup, "????");
  assert.match(coarse.warnings.join(), /2 h, is too long for 4 of 4 episodes/);
});

test("a cause that lies between the points of a result is found by running the query again", async () => {
  for (const fields of [LAST, { ...WHOLE, step: "5m" }]) {
    const { marks, counter_example } = listRows(await compare(await query({ ...fields, query: "brief" })))[0];
    assert.deepEqual([marks, counter_example], ["~~~~", null]);
  }
});

test("points five minutes apart decide half an hour only if their ranges meet", async () => {
  const compareStored = async (text) => compare(await query({ ...WHOLE, step: "5m", query: text }), { as_stored: true });
  const gauge = await compareStored("load");
  assert.equal(listMarks(gauge).backup, "↑?––");
  assert.match(gauge.warnings.join(), /up to 5 min between two points/);
  assert.equal(listMarks(await compareStored("max_over_time(load[5m])")).backup, "↑–––");
  assert.equal(listMarks(await compareStored("last_over_time(load[5m])")).backup, "↑?––");
});

test("one call over MCP runs a short or coarse query over all episodes", async (context) => {
  const agent = await connectHttp(server.address, secret);
  context.after(() => agent.client.close());
  for (const fields of [LAST, { ...WHOLE, step: "2h" }, { ...LAST, stream: "limited" }]) {
    const result = await agent.call("compare_with_episodes", { incident: slug, id: await query(fields) });
    assert.equal(listMarks(result).backup, "↑–––");
    assert.deepEqual((await compare(result.id)).inputs, result.inputs, "the wider result is not run again");
  }
});

test("a caller who may not query, and a stressed source, get the stored result compared", async () => {
  const incident = await openRecurring(api, "Team", EPISODES);
  const connect = (name, scope) => restClient(server.address, createToken(server.data, name, { incident, ...scope }), `/incidents/${incident}`);
  const [owner, coordinator] = [connect("Owner", { stream: "metrics" }), connect("Lead", { role: "coordinator" })];
  const { id } = await owner.call("/queries", { query: "load", ...LAST });
  const stressed = await query({ ...LAST, stream: "stressed" });
  const before = requests;
  for (const result of [await coordinator.call(`/evidence/${id}/episodes`, { stream: "metrics" }), await compare(stressed, { stream: "stressed" })]) {
    assert.equal(listMarks(result).mirror, "???↑");
    assert.match(result.warnings.join(), /could not be run over all episodes/);
  }
  assert.equal(requests, before);
});

test("a log search is counted, and neither a missing index nor a failed shard is a counter-example", async () => {
  for (const [text, language, marks] of [["timeout", "lucene", "?↑–↑"], ["message: timeout", "kql", "?↑–↑"], ["broken", "lucene", "?↑?↑"]]) {
    const id = await query({ stream: "logs", query: text, language, from: LAST.from, to: LAST.to });
    assert.deepEqual(Object.values(listMarks(await compare(id))), [marks], text);
  }
});

test("calculations, tables and log files with times are compared", async () => {
  const sql = `SELECT time, container, 2 * value AS doubled FROM ${whole.replace("-", "_")} WHERE container IN ('mirror', 'backup')`;
  const expected = { mirror: "↑↑↑↑", backup: "↑–––" };
  assert.deepEqual(listMarks(await compare((await call("/calculations", { sql })).id)), expected);

  const times = listTimes(hour(9), hour(52), 150);
  const compareFile = async (name, lines) => listMarks(await compare((await call("/evidence", { title: name, file_name: name, text: lines.join("\n") })).id));
  const wide = times.map((at) => `${toTime(at)},${SERIES.mirror(at)},${SERIES.backup(at)}`);
  assert.deepEqual(await compareFile("wide.csv", ["time,mirror,backup", ...wide]), expected);
  const long = times.flatMap((at) => Object.keys(expected).map((name) => `${toTime(at)},${name},${SERIES[name](at).toFixed(2)}`));
  assert.deepEqual(await compareFile("long.csv", ["time,service,value", ...long]), expected);
  const log = listTimes(hour(9), hour(52), 300).map((at) => `${toTime(at)} ${isIn(at, 2, 3) ? "ERROR the request timed out" : "INFO the request was served"}`);
  assert.deepEqual(await compareFile("app.log", log), { error: "–↑↑–", info: "↑––↑", "All lines": "––––" });
});

test("a finding's numbers are checked, and the report shows its row", async () => {
  const result = await compare(whole);
  const record = (text, fields) => call("/findings", { text, evidence: [result.id], ...fields });
  const text = "backup was raised in 1 of 4 episodes, and for 25% of the time between them.";
  const { numbers } = await record(text, { meaning: "rules_out", hypothesis: "The backup stalls the queue." });
  assert.deepEqual([...new Set(numbers.map(({ status }) => status))], ["found"], JSON.stringify(numbers));
  assert.equal((await record("backup was raised for 61% of the time.")).numbers[0].status, "not_found");
  const typed = await record("backup reached 77.7.", { evidence: [(await compare(whole, { level: 77.7 })).id] });
  assert.notEqual(typed.numbers[0].status, "found");

  const report = await (await server.ada.get(`/i/${slug}/post-mortem.md`)).text();
  assert.match(report, /backup.*1 of 4.*25%.*Not raised in the longest episode/);
  assert.ok(findRow(await call(`/evidence/${result.id}:4`), "backup"));
});

test("only the count of raised episodes confirms such a count, whatever the episodes are called", async () => {
  const evidence = [(await compare(whole)).id];
  const check = async (count) => (await call("/findings", { text: `backup was busy in only ${count} of 4 stalls.`, evidence })).numbers.map(({ status }) => status);
  assert.deepEqual(await check(1), ["found", "found"]);
  // Its row also has 3 episodes without it, and the level 5.
  for (const count of [3, 5]) assert.equal((await check(count))[0], "not_found");
});

/** The values of one container, without its name. */
async function selectOne(container) {
  const sql = `-- Load of <${container}>\nSELECT time, value FROM ${whole.replace("-", "_")} WHERE container = '${container}'`;
  return (await call("/calculations", { sql })).id;
}

test("the headline has the count of a single series, which a finding need not name", async () => {
  const assertHeadline = async ({ id }, text) => assert.ok((await (await server.ada.get(`/i/${slug}/${id}`)).text()).includes(text), text);
  const result = await compare(await selectOne("backup"));
  await assertHeadline(result, "Raised in 1 of 4 episodes");
  await assertHeadline(await compare(await selectOne("job"), { level: 1 }), "Raised in 2 of 4 episodes, 2 unknown");
  await assertHeadline(await compare(whole), "7 series compared with 4 episodes");
  assert.match(await (await draw(result.id)).json(), /Load of &lt;backup/);

  const check = async (text) => (await call("/findings", { text, evidence: [result.id] })).numbers[0].status;
  assert.equal(await check("spark-etl ran in only 1 of 4 episodes, and not in the longest."), "found");
  for (const text of ["spark-etl ran in 3 of 4 episodes.", "It was not raised in 1 of 4 episodes."]) assert.equal(await check(text), "not_found", text);
});

test("counting no data warns of a series that exists only once", async () => {
  const warns = async (id, count_no_data) => /only one stretch/.test((await compare(id, { count_no_data, as_stored: true })).warnings?.join());
  // This window has only the second of the job's two runs.
  const late = await query({ ...WHOLE, from: toTime(hour(15)) });
  assert.deepEqual([await warns(late, true), await warns(late, false), await warns(whole, true)], [true, false, false]);
});

test("the form edits one level as new evidence, and refuses what it cannot apply", async () => {
  const first = await compare(whole);
  const edit = (series, level) => server.ada.send("compare-with-episodes", { slug, evidence: first.id, "levels[0][series]": series, "levels[0][level]": level });
  await edit("backup", "1");
  const edited = listMarks(await call(`/evidence/E-${Number(first.id.slice(2)) + 1}`));
  assert.deepEqual(edited, { ...listMarks(first), backup: "↑↑↑↑" });
  assert.deepEqual(listMarks(await call(`/evidence/${first.id}`)), listMarks(first));
  await assert.rejects(edit("backup", "high"), /is not a number/);
  await assert.rejects(edit("backup", "NaN"), /not a finite number/);
  await assert.rejects(edit("other", "1"), /has no series/);
  const { id } = await call("/calculations", { sql: "SELECT 1" });
  assert.match((await send(`/evidence/${id}/episodes`, {})).body.detail, /no values over time/);

  const markup = await (await draw(first.id)).json();
  assert.match(markup, /2 more series.*&lt;img/);
  assert.doesNotMatch(markup, /<img/);
});

test("a comparison keeps its episodes, travels in a bundle, and is redacted with its input", async (context) => {
  const { id } = await compare(whole);
  const drawn = await (await draw(id)).json();
  await openRecurring(api, "Stall", [[hour(55), hour(56)]]);
  assert.equal(listMarks(await compare(whole)).mirror, "↑↑↑↑–");
  assert.equal(await (await draw(id)).json(), drawn);

  const other = await startRoom(sources[0], "metrics");
  context.after(other.stop);
  const bundle = join(server.data, "bundle.zip");
  for (const command of [["export", slug, "--format", "json", "--out", bundle, "--data", server.data], ["import", bundle, "--data", other.data]]) {
    const { status, stderr } = inquest(command);
    assert.equal(status, 0, stderr);
  }
  assert.equal(await (await draw(id, other)).json(), drawn);

  await confirmRedaction(server.ada.send, { slug, evidence: whole, why: "It names a customer." });
  await assert.rejects(draw(id), /404/);
  assert.doesNotMatch(JSON.stringify(await call(`/evidence/${id}`)), /mirror/);
});

test("redacting a result erases the reruns that Inquest made of it, and what was computed from them", async () => {
  const cases = [{ ...WHOLE, step: "5m" }, LAST, { ...LAST, stream: "limited" }, { stream: "logs", query: "timeout", language: "lucene", from: LAST.from, to: LAST.to }];
  for (const fields of cases) {
    const [original, twin] = [await query(fields), await query(fields)];
    const [comparison, twinComparison] = [await compare(original), await compare(twin)];
    const [rerun] = comparison.inputs;
    assert.notEqual(rerun, original);
    const calculation = await call("/calculations", { sql: `SELECT * FROM ${rerun.replace("-", "_")} LIMIT 3` });
    // A rerun that somebody asks for is a result of its own.
    await call(`/evidence/${original}/comparison`, { with: "rerun" });

    const { evidence } = await confirmRedaction(server.ada.send, { slug, evidence: original, why: "It names a customer." });

    assert.deepEqual(evidence, [original, rerun, comparison.id, calculation.id]);
    await assert.rejects(draw(comparison.id), /404/);
    for (const id of evidence) assert.doesNotMatch(JSON.stringify(await call(`/evidence/${id}`)), /mirror|backup/, id);
    assert.ok((await draw(twinComparison.id)).ok);
  }
});

test("redacting a page of a search erases the rest of its lines", async () => {
  const page = await query({ stream: "logs", query: "timeout", language: "lucene", from: LAST.from, to: LAST.to, size: 1 });
  const { id } = await call(`/evidence/${page}/all-lines`, {});
  assert.deepEqual((await confirmRedaction(server.ada.send, { slug, evidence: page, why: "It names a customer." })).evidence, [page, id]);
});

test("a rerun that release 0.7.0 made is erased too, but not a person's longer query", async (context) => {
  const site = await startRoom(sources[0], "metrics");
  context.after(site.stop);
  const bundle = join(site.data, "bundle.json");
  writeFileSync(bundle, gunzipSync(readFileSync(new URL("../samples/inputs/compared-by-0.7.0.json.gz", import.meta.url))));
  const { status, stderr } = inquest(["import", bundle, "--data", site.data]);
  assert.equal(status, 0, stderr);
  assert.equal(inquest(["user", "add", "Root", "--admin", "--data", site.data], site.password).status, 0);
  const administrator = await signIn(site.address, "Root", site.password);
  const redact = async (id) => (await confirmRedaction(administrator.send, { slug: "stall-queue-q0-and-3-more", evidence: id, why: "It names a customer." })).evidence;
  // E-3 and E-8 are each followed by their rerun and its comparison. E-6 is a person's longer run of the query of E-3.
  assert.deepEqual(await redact("E-3"), ["E-3", "E-4", "E-5"]);
  assert.deepEqual(await redact("E-8"), ["E-8", "E-9", "E-10"]);
});
