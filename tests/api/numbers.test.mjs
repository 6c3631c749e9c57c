// What REST and MCP say about the numbers of a claim. The matching itself is tested in `analysis`.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { connectHttp, createToken, restClient } from "../support/agents.mjs";
import { startRoom, startSource } from "../browser/stub.mjs";

const BUNDLE = fileURLToPath(new URL("../samples/shop/repo.bundle", import.meta.url));
const window = { from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" };
const START_SECS = Date.parse(window.from) / 1000;
/** What the source answers to a query that contains the key: a sample each minute. */
const SERIES = {
  duration_seconds: [0.089, 0.088, 0.09, 0.089, 0.45, 2.9, 8.01, 8.01],
  gc_pause: [0, 0, 0.01, 0.12, 0.49, 0.71, 0.8, 0.78],
  heap_bytes: [21.04, 34.2, 57.13, 85.38],
  // Each level is the median of many different samples.
  calls_total: [6.8, 6.1, 7.5, 6.3, 7.3, 6.8, 6.5, 7.1, 6.2, 7.4, 6.8, 41.2, 40.1, 42.3, 41.2, 40.6, 41.9, 41.2],
  failed_total: [0, 0, 0, 0, 0.31, 0.71, 0.45, 0.52, 0.63, 0.38, 0.85],
  vector: [731942, 731942],
};
let server, source, person, agent;

before(async () => {
  source = await startSource((request, response, body) => {
    const [, samples = []] = Object.entries(SERIES).find(([key]) => (request.url + body).includes(key)) ?? [];
    const result = [{ metric: {}, values: samples.map((value, minute) => [START_SECS + 60 * minute, String(value)]) }];
    response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify({ status: "success", data: { resultType: "matrix", result } }));
  });
  const metrics = `[[source]]\nname = "metrics"\nkind = "prometheus"\nurl = "${source.address}"\n`;
  server = await startRoom(`${metrics}[[source]]\nname = "code"\nkind = "git"\nurl = "${BUNDLE}"\n`, "metrics");
  person = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${server.slug}`);
  agent = await connectHttp(server.address, createToken(server.data, "Agent", { incident: server.slug, stream: "metrics" }));
});
after(async () => {
  await agent?.client.close();
  source?.close();
  await server?.stop();
});

const outcomes = ({ numbers }) => numbers.map(({ text, status, reason }) => `${text} ${reason ?? status}`);
const query = async (text) => (await agent.call("run_query", { query: text, ...window, step: "60s" })).id;
const claim = (text, ...evidence) => agent.call("record_finding", { text, evidence });
const pasteAsAgent = async (text) => (await agent.call("attach_evidence", { title: "Output", text })).id;
const pasteAsPerson = async (text) => (await server.ada.send("add-paste-dated", { slug: server.slug, stream: "metrics", title: "Output", text })).ids[0];

test("each kind of misquote is named, and accused only if the evidence has another value", async () => {
  const latency = await query("histogram_quantile(0.9, sum by (le) (rate(duration_seconds_bucket[1m])))");
  const gc = await query("sum(rate(gc_pause_seconds_sum[1m]))");
  const hosts = await pasteAsPerson("host,errors\nshipment-01,53\nshipment-02,52\nrating-02,35\n");
  for (const [text, evidence, number, nearest] of [
    ["Booking p90 was 801 ms after the deploy.", latency, "801 ms"],
    ["Latency rose 9x.", latency, "9x"],
    ["The hosts logged 150 errors.", hosts, "150"],
    ["rating-02 logged 53 errors.", hosts, "53", "35"],
    ["Time in GC peaked at 49% after the deploy.", gc, "49%", "80%"],
  ]) {
    const reply = await claim(text, evidence);
    assert.deepEqual(outcomes(reply), [`${number} absent`], text);
    const expected = nearest ? `Differs from the cited evidence: ${number} (nearest: ${nearest})` : `Not traced to the cited evidence: ${number}`;
    assert.ok(reply.warnings.some((warning) => warning.startsWith(expected)), `${text} ${reply.warnings}`);
  }
  const right = await claim("Booking p90 was 8.01 s after the deploy, and GC peaked at 80%.", latency, gc);
  assert.deepEqual([outcomes(right), right.warnings], [["8.01 s found", "80% found"], []]);
});

test("a note and a corrected finding are warned too", async () => {
  const gc = await query("sum(rate(gc_pause_seconds_sum[1m]))");
  assert.match(String((await person.call("/note", { text: `GC peaked at 95% (${gc}).` })).warnings), /95% \(nearest: 80%\)/);
  const { id } = await claim("GC peaked at 80%.", gc);
  assert.match(String((await agent.call("update_item", { id, text: "GC peaked at 95%." })).warnings), /Differs from the cited evidence: 95%/);
});

test("mebibytes from a query that divides bytes are confirmed", async () => {
  const reply = await claim("The heap grew from 21 MiB to 85.4 MiB.", await query("sum(heap_bytes) / 1048576"));
  assert.deepEqual(outcomes(reply), ["21 MiB found", "85.4 MiB found"]);
});

test("a number that only an agent typed is reported, whatever is made of it", async () => {
  const typed = await pasteAsAgent("class,instances\nRateCard,731942\nQuote,1204\n");
  const finding = await claim("RateCard has 731,942 instances and Quote has 1,204, which is 730,738 fewer.", typed);
  assert.deepEqual(outcomes(finding), ["731,942 reported", "1,204 reported", "730,738 reported"]);
  const [{ status, candidates }] = finding.numbers;
  assert.deepEqual([status, candidates[0].evidence, candidates[0].line], ["not_found", typed, 2]);
  assert.match(String(finding.warnings), /Reported, not verified: 731,942/);

  const note = await person.call("/note", { text: `RateCard has 731,942 instances (${finding.id}).` });
  assert.deepEqual(outcomes(note), ["731,942 reported"]);
  const sum = await agent.call("calculate", { sql: `SELECT sum(instances) AS instances FROM ${typed.replace("-", "_")}` });
  assert.deepEqual(outcomes(await claim("There are 733,146 instances.", sum.id)), ["733,146 reported"]);
  assert.deepEqual(outcomes(await claim("RateCard has 931,942 instances.", typed)), ["931,942 absent"]);
});

test("a constant in an agent's query is reported", async () => {
  assert.deepEqual(outcomes(await claim("There are 731,942 instances.", await query("vector(731941) + 1"))), ["731,942 reported"], "PromQL");
  const heap = await query("sum(heap_bytes) / 1048576");
  const { id } = await agent.call("calculate", { sql: `SELECT 731942 AS instances FROM ${heap.replace("-", "_")} LIMIT 1` });
  assert.deepEqual(outcomes(await claim("There are 731,942 instances.", id)), ["731,942 reported"], "SQL");
  const copy = await agent.call("calculate", { sql: `SELECT value FROM ${(await query("vector(731941) + 1")).replace("-", "_")} LIMIT 1` });
  assert.deepEqual(outcomes(await claim("There are 731,942 instances.", copy.id)), ["731,942 reported"], "a calculation on it");
});

test("typed arithmetic beside a real sum is reported, and the sum is confirmed", async () => {
  const table = (await pasteAsPerson("outcome,requests\nok,323\nfailed,105\n")).replace("-", "_");
  const calculate = async (sql) => (await agent.call("calculate", { sql })).id;
  const id = await calculate(`SELECT (SELECT sum(requests) FROM ${table}) total, round(100.0*105/428,1) pct`);
  assert.deepEqual(outcomes(await claim("The total was 428. The share was 24.5%.", id)), ["428 found", "24.5% reported"]);
  const copy = await calculate(`SELECT pct FROM ${id.replace("-", "_")}`);
  assert.deepEqual(outcomes(await claim("The share was 24.5%.", copy)), ["24.5% ambiguous"]);
  const forced = await calculate(`SELECT max(requests, 731942) AS instances FROM ${table} LIMIT 1`);
  assert.deepEqual(outcomes(await claim("There are 731,942 instances.", forced)), ["731,942 ambiguous"]);
});

test("citing a calculation's row confirms its number, and no other row's", async () => {
  const pasted = await pasteAsPerson(`host,jobs\n${Array.from({ length: 80 }, (_, index) => `host${index},${index + 10}\n`).join("")}`);
  const { id, data } = await agent.call("calculate", { sql: `SELECT host, jobs FROM ${pasted.replace("-", "_")} ORDER BY jobs` });
  const cite = data.cites[data.table.rows.findIndex(([, jobs]) => jobs === 41)];
  const { numbers, warnings } = await claim("It was 41. Then it was 57.", id);
  assert.deepEqual([numbers[0].reason, numbers[0].candidates[0].citation, warnings], ["ambiguous", undefined, []]);
  assert.deepEqual(numbers.map(({ hint }) => /cite its line or row/.test(hint)), [true, false]);
  assert.deepEqual(outcomes(await claim(`It was 41 (${cite}). Then it was 57.`, id)), ["41 found", "57 ambiguous"]);
});

test("a calculation's row is found by its name, and no other row's value is", async () => {
  const pasted = await pasteAsPerson("route,took\n/pay,1400\n/pay,1500\n/pay,1900\n/cart,110\n/cart,120\n/cart,170\n/home,40\n");
  const { id } = await agent.call("calculate", { sql: `SELECT route, median(took) AS median FROM ${pasted.replace("-", "_")} GROUP BY route` });
  const check = async (pay, cart) => outcomes(await claim(`The median of /pay is ${pay} ms and that of /cart is ${cart} ms`, id));
  assert.deepEqual(await check("1,500", "120"), ["1,500 ms found", "120 ms found"]);
  assert.deepEqual(await check("120", "1,500"), ["120 ms absent", "1,500 ms absent"]);
});

test("every line of a cited range counts as cited", async () => {
  const id = await pasteAsPerson("cache:\n-  ttl: 30s\n+  ttl: 0s\n");
  assert.deepEqual(outcomes(await claim(`It is now 0s (${id}:1-3).`, id)), ["0s found"]);
});

test("of the candidates of a bound, the exact one is first", async () => {
  const toLines = (name, first, step) => Array.from({ length: 40 }, (_, index) => `${name}=${first + step * index}\n`).join("");
  const evidence = [await pasteAsPerson(toLines("events", 301, 2)), await pasteAsPerson(toLines("other", 300, 2))];
  const [{ reason, nearest, candidates }] = (await claim("At least 320 events were skipped.", ...evidence)).numbers;
  assert.deepEqual([reason, nearest.value, candidates[0].value], ["ambiguous", 320, 320]);
});

test("an agent's text does not spoil a number that other evidence confirms", async () => {
  const [typed, pasted] = [await pasteAsAgent("waiting=4012\n"), await pasteAsPerson("waiting=4012\n")];
  const [{ status, evidence }] = (await claim("4,012 requests were waiting.", typed, pasted)).numbers;
  assert.deepEqual([status, evidence], ["found", pasted]);
});

test("the counts in the heading of a git result are confirmed", async () => {
  await person.call("/streams", { name: "code", source: "code" });
  await person.call("/streams/code/claim", {});
  const record = async (git, text) => {
    const { id } = await person.call("/queries", { stream: "code", query: git });
    return outcomes(await person.call("/findings", { stream: "code", text, evidence: [id] }));
  };
  assert.deepEqual(await record("log HEAD~2..HEAD", "The release has 2 commits."), ["2 found"]);
  assert.deepEqual(await record("log HEAD~2..HEAD", "The release has 27 commits."), ["27 absent"]);
});

test("a copy of a finding confirms only what the finding does", async () => {
  const text = "Broker 1 led 864 partitions, and broker 22 led 864 partitions";
  const finding = await claim(`${text}.`, await pasteAsPerson("broker,partitions\n1,864\n22,311\n"));
  const copy = await person.call("/note", { text: `${text} (${finding.id}).` });
  assert.deepEqual([outcomes(finding), outcomes(copy)], [["864 found", "864 absent"], ["864 found", "864 absent"]]);
});

test("the drafted impact keeps the numbers of its finding confirmed", async () => {
  const record = async (text, meaning, pasted, hypothesis) =>
    person.call("/findings", { stream: "metrics", text, evidence: [await pasteAsPerson(pasted)], meaning, hypothesis });
  const cause = await record("The cache holds 4,170 cards.", "cause", "cards=4170\n");
  await record("In all, 323 bookings failed.", "impact", "failed=323\n", cause.new_hypothesis);
  const page = await (await server.ada.get(`/i/${server.slug}`)).text();
  const drafts = [...page.matchAll(/name="impact" value="([^"]*)"/g)].map(([, text]) => text);
  const checked = [];
  for (const text of drafts) checked.push(...outcomes(await person.call("/note", { text })));
  assert.deepEqual(checked, ["323 found"]);
});

test("the levels in a chart's headline are found, unlike the samples around them", async () => {
  const { id, headline } = await agent.call("run_query", { query: "sum(rate(calls_total[1m]))", ...window, to: "2026-09-10T13:17:00Z", step: "60s" });
  assert.match(headline, /was 6\.8\/s at 13:00:00, had a high of 42\.3\/s at 13:13:00, and was 41\.2\/s at 13:17:00/);
  assert.deepEqual(outcomes(await claim("Calls went from 6.8/s to 41.2/s.", id)), ["6.8/s found", "41.2/s found"]);
  assert.deepEqual(outcomes(await claim("Calls started from 6.5/s.", id)), ["6.5/s ambiguous"]);
});

test("citing a sample takes nothing from the other numbers, and its time is not printed", async () => {
  const id = await query("sum(rate(failed_total[1m])) / sum(rate(all_total[1m]))");
  const text = "Failures rose from 0% to 71% after the 13:01:00 deploy";
  assert.deepEqual(outcomes(await claim(text, id)), ["0% found", "71% ambiguous"]);
  for (const citation of [`${id} at 13:05:00`, `(${id} at 13:05:00)`]) {
    assert.deepEqual(outcomes(await claim(`${text} ${citation}`, id)), ["0% found", "71% found"]);
  }
  await server.ada.send("save-report-section", { slug: server.slug, section: "summary", text: `${text} (${id} at 13:05:00) (${id} \`job="web"\` at 13:00:00).` });
  assert.match(await person.call("/exports/post-mortem?appendices=evidence"), /13:01:00 deploy\.? \\?\[1\\?\]\.?\n/);
});

test("a shipper's own fields match no number", async () => {
  const id = await pasteAsPerson("file,log.offset,bytes\nreferrals,10765,11014\n");
  assert.deepEqual(outcomes(await claim("The export had 11,014 bytes.", id)), ["11,014 bytes found"]);
  assert.deepEqual(outcomes(await claim("We counted 10,765.", id)), ["10,765 absent"]);
});
