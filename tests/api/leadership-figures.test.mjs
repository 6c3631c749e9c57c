// The chart of leadership in a report and among the steps of a hypothesis. Expected values follow from the counts that the source gives.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, test } from "node:test";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { createToken } from "../support/agents.mjs";
import { seal } from "../support/bundles.mjs";
import { DEFAULT_APPENDICES } from "../support/forms.mjs";
import { succeed } from "../support/released.mjs";
import { openCase } from "./proof.mjs";

const stream = "prometheus";
const section = "background";
const LEADERS = "kafka_server_replicamanager_leadercount";
const FETCH_TIME = 'kafka_network_requestmetrics_localtimems{request="FetchFollower"}';
const at = (minute) => `2026-09-10T13:${String(minute).padStart(2, "0")}:00Z`;
const toSecs = (time) => Number(time) || Date.parse(time) / 1000;

/** Four brokers lead 120 partitions. From 13:10 to 13:20, ash leads 60 of them, which is twice the even share. */
const BROKERS = [
  { pod: "ash", skewed: 60, fetchMillis: 17 },
  { pod: "elm", skewed: 24, fetchMillis: 13 },
  { pod: "fir", skewed: 20, fetchMillis: 11 },
  { pod: "oak", skewed: 16, fetchMillis: 7 },
];

const server = await startPrometheusRoom((request, response, body) => {
  const params = new URLSearchParams(request.url.split("?")[1] ?? body);
  const isSkewed = (secs) => toSecs(at(10)) <= secs && secs < toSecs(at(20));
  const read = (broker, secs) => [secs, String(params.get("query") === FETCH_TIME ? broker.fetchMillis : isSkewed(secs) ? broker.skewed : 30)];
  const times = Array.from({ length: 41 }, (_, minute) => toSecs(at(minute)));
  const result = BROKERS.map((broker) => ({ metric: { pod: broker.pod }, values: times.map((secs) => read(broker, secs)) }));
  response.setHeader("content-type", "application/json");
  response.end(JSON.stringify({ status: "success", data: { resultType: "matrix", result } }));
});
after(() => server.stop());
const token = createToken(server.data, "Script", { user: "Ada" });

/** E-1 has the counts from 13:00 to 13:40, and E-2 the time of follower fetches. */
async function start() {
  const incident = await openCase(server, token, stream);
  for (const query of [LEADERS, FETCH_TIME]) await incident.call("/queries", { stream, query, from: at(0), to: at(40), step: "60s" });
  const send = (endpoint, fields) => server.ada.send(endpoint, { slug: incident.slug, ...fields });
  const edit = (change) => send("edit-report", { edit: JSON.stringify(change) });
  const read = async (path) => (await server.ada.get(`/i/${incident.slug}/${path}`)).text();
  const readFigure = async (query = "") => (await read(`post-mortem.html?${query}`)).split(`<section id="${section}"`)[1].match(/<figure[^]*?<\/figure>/)[0];
  async function show(text) {
    await edit({ write: { section, text } });
    return readFigure();
  }
  return { ...incident, send, edit, read, readFigure, show };
}

/** What a reader sees, without the markup. */
const toText = (html) => html.replaceAll(/<[^>]*>/g, " ");

test("every format says who led too much, how much and when", async () => {
  const { show, read } = await start();
  const figure = await show("![](E-1)");
  assert.match(figure, /class="leadership-chart/);
  const headline = /ash [^.]*\b60\b[^]*2\.00 times[^]*13:10[^]*13:20/;
  assert.match(toText(figure.split('class="leadership-chart')[0]), headline);
  assert.match(await read("post-mortem.md"), headline);
  const files = [(await read("post-mortem.tar")).match(/<svg[^\0]*/)[0], await read("E-1/chart.svg?document=true")];
  for (const file of files) assert.match(toText(file), headline);
});

test("an author's sentence replaces the headline in every format", async () => {
  const { show, read } = await start();
  const figure = await show("![; Ash was idle all the same.](E-1?sentence=own)");
  assert.match(figure, /<b>Leadership per broker<\/b>[^]*Ash was idle all the same\.[^]*class="leadership-chart/);
  for (const text of [figure, await read("post-mortem.md"), await read("post-mortem.tar")]) {
    assert.match(text, /Ash was idle all the same\./);
    assert.doesNotMatch(text, /2\.00 times/);
  }
});

test("a range limits the headline and the counts", async () => {
  const { show, read } = await start();
  assert.doesNotMatch(toText(await show(`![](E-1?from=${at(25)}&to=${at(35)})`)), /\b60\b/);
  await show(`![](E-1?from=${at(12)}&to=${at(18)})`);
  assert.match(await read("post-mortem.md"), /at 10 Sep 13:1[2-7]\. ash: 60; elm: 24; fir: 20; oak: 16; Even share 30\./);
  assert.match(await show(`![](E-1?from=${at(50)}&to=${at(55)})`), /its range lies outside the data/);
});

test("a hidden broker is named nowhere, and still counts towards the even share", async () => {
  const { show, read } = await start();
  const figure = await show(`![](E-1?hide=ash&from=${at(12)}&to=${at(18)})`);
  assert.doesNotMatch(figure, /\bash\b/);
  assert.match(figure, /1 other series not shown/);
  assert.match(await read("post-mortem.md"), /elm: 24; fir: 20; oak: 16; Even share 30\./);
  assert.match(await show("![](E-1?hide=ash&hide=elm&hide=fir&hide=oak)"), /every series with data is left out/);
});

test("only the team sees the words of a timeline entry", async () => {
  const { show, send, edit, readFigure } = await start();
  await send("add-moment", { evidence: "E-1", precision: "second", text: "Node drained", at: at(10) });
  assert.match(await show("![](E-1)"), /Node drained/);
  await edit({ show_to_management: { section, is_shown: true } });
  assert.doesNotMatch(await readFigure("profile=management"), /Node drained/);
});

test("a finding that cites a signal has its bars, and another does not", async () => {
  async function reportOn(...evidence) {
    const { prove, read } = await start();
    await prove("The busiest broker is the slowest.", ...evidence);
    return read("post-mortem.md");
  }
  const counts = /ash: 60; elm: 24; fir: 20; oak: 16/;
  const signal = /ash: 17; elm: 13; fir: 11; oak: 7/;
  const reports = [await reportOn("E-1", "E-2"), await reportOn("E-1")];
  assert.deepEqual(reports.map((report) => [counts.test(report), signal.test(report)]), [[true, true], [true, false]]);
});

test("a published version keeps its chart as it was drawn", async () => {
  const { show, send, read, readFigure } = await start();
  const drafted = await show("![](E-1)");
  await send("publish-version", { profile: "internal", appendices: DEFAULT_APPENDICES });
  assert.equal(await readFigure("version=1"), drafted);
  assert.doesNotMatch(await read("post-mortem.tar?version=1"), /<image/);
});

test("a version that was never stored is rebuilt with its words and today's chart", async () => {
  const { prove, send, read } = await start();
  await prove("One broker led half of the partitions.", "E-1");
  await send("publish-version", { profile: "internal", appendices: DEFAULT_APPENDICES });
  const bundle = JSON.parse(await read("post-mortem.json"));
  bundle.slug = bundle.ledger = randomUUID();
  // Releases up to 0.4.0 did not write these attributes.
  const records = bundle.records.filter(({ body }) => !["stored_version", "report_edition"].includes(JSON.parse(body).attribute));
  bundle.records = records.map((record, position) => ({ ...record, ledger: bundle.ledger, seq: position + 1 }));
  const published = bundle.records.at(-1);
  published.body = JSON.stringify({ ...JSON.parse(published.body), upto: published.seq - 1 });
  bundle.head.seq = published.seq;
  bundle.bodies = bundle.bodies.filter((blob) => records.some(({ body }) => body.includes(blob.body)));
  seal(bundle);
  const file = join(server.data, "bundle.json");
  await writeFile(file, JSON.stringify(bundle));
  succeed(["import", file, "--data", server.data]);
  const rebuilt = await (await server.ada.get(`/i/${bundle.slug}/post-mortem.html?version=1`)).text();
  assert.match(rebuilt, /One broker led half of the partitions/);
  assert.match(rebuilt, /Leadership per broker[^]*class="leadership-chart/);
});
