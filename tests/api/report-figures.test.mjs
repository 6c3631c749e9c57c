// Any evidence can stand in the report's text. Expected values are those that the source's answer and the files are built with.

import assert from "node:assert/strict";
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { after, test } from "node:test";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { createToken } from "../support/agents.mjs";
import { DEFAULT_APPENDICES, confirmRedaction } from "../support/forms.mjs";
import { waitForIdle } from "../support/idle.mjs";
import { loadDraft } from "../support/report.mjs";
import { openCase } from "./proof.mjs";

const stream = "prometheus";
const section = "background";
const at = (minute) => `2026-09-10T13:${String(minute).padStart(2, "0")}:00Z`;
const toSecs = (time) => Number(time) || Date.parse(time) / 1000;

/** web-1 rises from 3 to 42 at 13:20, and web-2 stays at 9. */
const server = await startPrometheusRoom((request, response, body) => {
  const params = new URLSearchParams(request.url.split("?")[1] ?? body);
  response.setHeader("content-type", "application/json");
  if (params.get("query") === "broken") return response.writeHead(422).end('{"status":"error","errorType":"execution","error":"no"}');
  const times = Array.from({ length: 60 }, (_, minute) => toSecs(at(minute))).filter((secs) => toSecs(params.get("start")) <= secs && secs <= toSecs(params.get("end")));
  const buildSeries = (pod, valueAt) => ({ metric: { pod }, values: times.map((secs) => [secs, String(valueAt(secs))]) });
  const result = [buildSeries("web-1", (secs) => (secs < toSecs(at(20)) ? 3 : 42)), buildSeries("web-2", () => 9)];
  response.end(JSON.stringify({ status: "success", data: { resultType: "matrix", result } }));
});
after(() => server.stop());
const token = createToken(server.data, "Script", { user: "Ada" });

/** E-1 is a chart from 13:00 to 13:40, and E-2 a file. */
async function start() {
  const incident = await openCase(server, token, stream);
  const run = async (query, from, to) => (await incident.call("/queries", { stream, query, from: at(from), to: at(to), step: "60s" })).id;
  await run("queue_length", 0, 40);
  await incident.upload("retries=6\ntimeout=0.25\npassword=hunter2hunter2\n", "settings.txt");
  const send = (endpoint, fields) => server.ada.send(endpoint, { slug: incident.slug, ...fields });
  const edit = (change) => send("edit-report", { edit: JSON.stringify(change) });
  const read = async (ending) => (await server.ada.get(`/i/${incident.slug}/post-mortem${ending}`)).text();
  const readDraft = () => loadDraft(server.ada, incident.slug);
  const readFigures = async (query = "", key = section) => (await read(`.html?${query}`)).split(`<section id="${key}"`)[1].split("</section>")[0].match(/<figure[^]*?<\/figure>/g) ?? [];
  /** Makes `text` the section's text, and returns the HTML of its figures. */
  async function show(text, key = section) {
    await edit({ write: { section: key, text } });
    return readFigures("", key);
  }
  const mark = (text, minute) => send("add-moment", { evidence: "E-1", precision: "second", text, at: at(minute) });
  return { ...incident, run, send, edit, read, readDraft, readFigures, show, mark };
}

const listMarks = (figure) => [...new Set([...figure.matchAll(/<tspan fill="[^"]*">([^<]*)/g)].map(([, name]) => name))];
/** The positions of the vertical lines, in percent of the plot. */
const listRules = (figure) => [...figure.matchAll(/<line x1="([\d.]+)%"[^>]* y1="2"/g)].map(([, x]) => Number(x));

test("a chart has its caption as text, its range, its series, its source and no query", async () => {
  const { show, read } = await start();
  const [figure] = await show(`![2*3*4 <b>](E-1?from=${at(5)}&to=${at(27)}&hide=web-2)`);
  assert.match(figure, /<b>2\*3\*4 &lt;b&gt;<\/b>/);
  assert.doesNotMatch(figure, /web-2|>[^<]*queue.length/i);
  for (const text of [figure, await read(".md"), await read(".tar")]) {
    assert.match(text, /1 other series not shown · Source: prometheus, 10 Sep 13:05 to 13:27[^]*web-1 was 3 at 13:05:00/);
  }
});

test("chosen lines are masked, and are neither shortened nor dropped as a repetition", async () => {
  const { show, upload } = await start();
  await upload(Array.from({ length: 90 }, (_, line) => `limit_${line}=1`).join("\n"), "limits.txt");
  const figures = await show("![](E-2:2-3)\n\n![](E-2:2-3)\n\n![](E-3:1-80)");
  assert.deepEqual(figures.map((figure) => figure.split("<code>").length - 1), [2, 2, 80]);
  assert.match(figures[0], /Uploaded by[^]*timeout=0.25[^]*password=\[masked\]/);
});

test("a thread dump has the stacks of the waiters and of the holder", async () => {
  const { show, upload } = await start();
  const thread = (name, state, frame, lock) => `"${name}" #7 prio=5 tid=0x1 nid=0x2 runnable\n   java.lang.Thread.State: ${state}\n\tat shop.Cart.${frame}(Cart.java:9)\n\t- ${lock} <0x00ab> (a shop.Cart)\n\tat shop.Server.serve(Server.java:3)\n`;
  const waiters = [1, 2, 3].map((number) => thread(`worker-${number}`, "BLOCKED (on object monitor)", "add", "waiting to lock"));
  await upload(["Full thread dump OpenJDK 64-Bit Server VM:\n", ...waiters, thread("worker-4", "RUNNABLE", "price", "locked")].join("\n"), "dump.txt");
  const [, waiting, holding] = await show("![](E-3)");
  assert.match(waiting, /Cart\.add[^]*Server\.serve/);
  assert.match(holding, /Cart\.price[^]*Server\.serve/);
});

test("a diff and a trace are drawn as such", async () => {
  const { show, upload } = await start();
  await upload("--- a/app.conf\n+++ b/app.conf\n@@ -7 +7 @@\n-retries=1\n+retries=6\n", "change.diff");
  await upload(JSON.stringify([{ traceId: "1", id: "1", name: "checkout", timestamp: toSecs(at(5)) * 1e6, duration: 250_000, localEndpoint: { serviceName: "shop" } }]), "trace.json");
  const [diff, trace] = await show("![](E-3)\n![](E-4)");
  assert.match(diff, /is-removed.*retries=1.*is-added.*retries=6/);
  assert.match(trace, /proof-trace.*shop.*checkout.*250 ms/);
});

test("a marked time reaches the team's charts, and an author chooses or adds marks", async () => {
  const { show, mark, edit, readFigures } = await start();
  await show(["", "?marks=none", "?marks=none&mark=" + at(30) + ",a%20%3Cb%3E"].map((options) => `![](E-1${options})`).join("\n"));
  await mark("Cache full", 10);
  const figures = await readFigures();
  assert.deepEqual(figures.map(listMarks), [["Cache full"], [], ["a &lt;b&gt;"]]);
  assert.deepEqual(figures.map(listRules), [[25], [], [75]]);
  await show("![](E-1)\n![](E-1?marks=M-1)");
  await edit({ show_to_management: { section, is_shown: true } });
  const shared = await readFigures("profile=management");
  assert.deepEqual(shared.map(listMarks), [[], ["Cache full"]]);
  assert.doesNotMatch(shared.join(), /queue.length/i);
});

test("adjacent charts put one time at one place, unless text stands between them", async () => {
  const { show, run } = await start();
  await run("heap_bytes", 10, 50);
  await run("kafka_server_replicamanager_leadercount", 10, 30);
  const charts = ["E-1", "E-3", "E-4"].map((id) => `![](${id}?mark=${at(20)},Rise)`);
  const adjacent = await show(charts.join("\n\n"));
  assert.deepEqual(adjacent.slice(0, 2).map(listRules), [[40], [40]]);
  // The view box of leadership holds its lanes alone, and a mark's line is in pixels.
  const [, left, width, mark] = adjacent[2].match(/viewBox="(\d+) 0 (\d+) [^]*?<path d="M([\d.]+) [\d.]+V[\d.]+" stroke=/).map(Number);
  assert.equal(Math.round((100 * (mark - left)) / width), 40);
  assert.equal(new Set(adjacent.map((figure) => figure.match(/--axis:\d+/)[0])).size, 1);
  assert.deepEqual((await show(`${charts[0]}\n\nBut:\n\n${charts[1]}`)).map(listRules), [[50], [25]]);
});

test("a reference that cannot be shown says why, in every format", async () => {
  const { show, run, call, read } = await start();
  await run("broken", 0, 10);
  await call("/actions", { text: "Drain the queue", done_at: at(25) });
  await call("/findings", { stream, text: "The queue grew.", evidence: ["E-1"], meaning: "cause", hypothesis: "It is full." });
  const reasons = {
    "E-3": "the query failed",
    "A-1": "the effect of the action has not been measured",
    "E-2:40": "the evidence has no such lines",
    "H-1": "H-1 is not evidence",
    "F-1?of=E-2": "the finding does not rest on E-2",
    [`E-1?from=${at(45)}`]: "its range lies outside the data",
    "E-1?hide=web-1&hide=web-2": "every series with data is left out",
  };
  await show(Object.keys(reasons).map((destination) => `![](${destination})`).join("\n\n"));
  for (const ending of ["", ".html", ".md", ".tar"]) {
    const text = await read(ending);
    for (const reason of Object.values(reasons)) assert.ok(text.includes(`cannot be shown: ${reason}`), `${ending}: ${reason}`);
  }
});

test("an option that cannot be read is refused, except in code", async () => {
  const { show } = await start();
  const refusals = { "?colour=red": /colour=red/, "?from=now-1h": /now-1h/, ":9-4": /9-4/, "?marks=lunch": /lunch/, "?hide=a b": /%20/, [`?from=${at(9)}&to=${at(4)}`]: /must end after/ };
  for (const [options, reason] of Object.entries(refusals)) await assert.rejects(show(`![](E-1${options})`), reason);
  assert.deepEqual(await show("`![](E-1?colour=red)`"), []);
});

test("typing in a section keeps its generated figures as they are", async () => {
  const { send, show, mark, readDraft, readFigures } = await start();
  const seen = JSON.stringify({ from: toSecs(at(5)) * 1e6, to: toSecs(at(27)) * 1e6, hidden_series: ["web-2"] });
  await send("record-finding-with-meaning", { stream, text: "The queue of web-1 grew to 42.", evidence: "E-1", "meaning[kind]": "trigger", "meaning[at]": at(20), "meaning[proof]": seen });
  await mark("Cache full", 10);
  for (const key of ["key-chart", "proof"]) {
    const generated = await readFigures("", key);
    assert.deepEqual(generated.map(listMarks), [["Cache full", "Trigger"]]);
    assert.deepEqual(await show(`${(await readDraft()).sections.find((found) => found.key === key).source}\n\nSo it was.`, key), generated);
  }
});

test("the figure of a retracted finding or of retracted evidence says so", async () => {
  const { call, show, readFigures } = await start();
  await call("/findings", { stream, text: "The queue grew.", evidence: ["E-1"] });
  await show("![](F-1)\n\n![](E-2)\n\n![](E-1)");
  for (const claim of ["F-1", "E-2"]) await call("/retractions", { claim, reason: "It is another cluster.", refuted_by: ["E-1"] });
  assert.deepEqual((await readFigures()).map((figure) => figure.includes('tag-bad">Retracted')), [true, true, false]);
});

test("a measured action keeps the title of the chart that its measurement replaces", async () => {
  const { call, send, show } = await start();
  await send("set-title", { id: "E-1", title: "Waiting orders" });
  await call("/actions", { text: "Drain the queue", done_at: at(19), expected_effect: { stream, query: "queue_length", direction: "down" } });
  await waitForIdle(server);
  const [whole, part] = await show(`![](A-1)\n\nCloser:\n\n![](A-1?from=${at(17)}&to=${at(25)})`);
  assert.match(whole, /<b>Waiting orders<\/b>[^]*13:09 to 13:29[^]*3 → 42/);
  assert.doesNotMatch(whole, />[^<]*queue.length/i);
  assert.deepEqual([whole, part].map(listRules), [[50], [25]]);
});

test("a version stores each figure, and a redaction reaches captions, marks and series", async () => {
  const { show, send, run, read, readFigures } = await start();
  await run("kafka_server_replicamanager_leadercount", 10, 30);
  const drafted = await show(`![](E-1?hide=web-1)\n![](E-1?hide=web-2)\n![](E-1?marks=fix&mark=${at(9)},Velvet%20otter)\n![Velvet otter waits](E-3)`);
  await send("publish-version", { profile: "internal", appendices: DEFAULT_APPENDICES });
  assert.deepEqual(await readFigures("version=1"), drafted);
  await confirmRedaction(send, { text: "Velvet otter", why: "A customer." });
  for (const ending of [".html", ".html?version=1", ".tar?version=1", ".json"]) assert.doesNotMatch(await read(ending), /Velvet/, ending);
  assert.deepEqual((await readFigures("version=1")).map((figure) => figure.includes("<svg")), [true, true, false, true]);
  await confirmRedaction(send, { evidence: "E-1", why: "A customer." });
  assert.match((await readFigures())[0], /the evidence was redacted/);
  assert.doesNotMatch((await readFigures("version=1"))[0], /web-2/);
  assert.doesNotMatch(await read(".json"), /hide=web/);
});

test("an author's sentence stands with any figure, and can be redacted", async () => {
  const { show, send, read } = await start();
  const figures = await show("![Queue; Velvet otter waits <b>](E-1?sentence=own)\n![; It retried.](E-2?sentence=own)");
  assert.match(figures[0], /<b>Queue<\/b>[^]*Velvet otter waits &lt;b&gt;[^]*<svg/);
  assert.match(figures[1], /It retried\.[^]*retries=6/);
  const markdown = await read(".md");
  assert.match(markdown, /Velvet otter waits[^]*It retried[^]*retries=6/);
  for (const text of [figures[0], markdown]) assert.doesNotMatch(text, /web-1 was 3/);
  await send("publish-version", { profile: "internal", appendices: DEFAULT_APPENDICES });
  assert.match(await read(".html?version=1"), /Velvet otter waits/);
  await confirmRedaction(send, { text: "Velvet otter", why: "A customer." });
  for (const ending of [".html", ".html?version=1", ".tar?version=1", ".json"]) assert.doesNotMatch(await read(ending), /Velvet/, ending);
});

test("the dialog's form names the series, and refuses a figure that cannot be shown", async () => {
  const { send, prove, readFigures } = await start();
  await prove("The timeout is 0.25.", "E-2");
  assert.deepEqual((await send("preview-figure", { "figure[shows]": "![](E-1)" })).series, ["web-1", "web-2"]);
  const change = (fields) => send("change-figure", { section: "proof", slot: '{"generated":"F-1"}', ...fields });
  await assert.rejects(change({ "figure[shows]": "![](E-2)", "figure[lines]": "40" }), /no such lines/);
  await change({ "figure[shows]": "![](E-1)", "figure[from]": "13:20", "figure[mark_label]": "Peak", "figure[mark_time]": "13:25" });
  assert.deepEqual((await readFigures("", "proof")).map(listRules), [[25]]);
});

test("saving text does not read a figure's evidence again", async () => {
  const { show, upload } = await start();
  // With SQLite, a small file would be a row instead of a file.
  await upload(`${at(0)} ERROR the pool is exhausted\n${`${at(1)} INFO served\n`.repeat(10_000)}`);
  const figures = await show("![](E-3:1)");
  assert.match(figures[0], /the pool is exhausted/);
  const bodies = join(server.data, "bodies");
  const files = (await readdir(bodies, { recursive: true })).filter((name) => name.endsWith(".zst"));
  assert.ok(files.length > 0);
  for (const file of files) await rm(join(bodies, file));
  assert.deepEqual(await show("It began here.\n\n![](E-3:1)"), figures);
});
