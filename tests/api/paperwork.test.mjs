// What the forms spare a person: a hypothesis for the impact, a reason typed twice, a needless confirmation and a date.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";

const IMPACT = "Nobody could book";
const REASON = "The release changed only a comment";
const stream = "prometheus";

const server = await startPrometheusRoom(async (_, response) => {
  response.writeHead(200, { "content-type": "application/json" }).end(await sample("prometheus3/range.json"));
});
after(() => server.stop());
const token = createToken(server.data, "Script", { user: "Ada" });

/** An incident with the results E-1 and E-2. */
async function open(title, onset = "2026-09-10 02:00") {
  const slug = await server.ada.send("start-incident", { title, severity: "2", onset, description: "", labels: "", "sources[0]": stream, streams: "", solo: "on" });
  const { call } = restClient(server.address, token, `/incidents/${slug}`);
  for (const query of ["up", "errors"]) await call("/queries", { stream, query, from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" });
  const send = (endpoint, fields, person = server.ada) => person.send(endpoint, { slug, ...fields });
  const readPage = async (path) => (await server.ada.get(`/i/${slug}${path}`)).text();
  return {
    call,
    send,
    readPage,
    readText: async (path) => /<main.*<\/main>/s.exec(await readPage(path))[0].replaceAll(/<[^>]*>/g, ""),
    readReport: () => call("/exports/post-mortem?format=markdown"),
    record: (kind, text, fields) => send("record-finding-with-meaning", { stream, text, evidence: "E-1", "meaning[kind]": kind, ...fields }),
  };
}

test("an impact starts no hypothesis, and ends whichever explanation leads", async () => {
  const { record, send, readPage, readText, readReport } = await open("Impact first");
  assert.deepEqual((await record("impact", IMPACT)).ids, ["F-1"]);
  assert.match(await readText(""), new RegExp(`Recorded\\s*${IMPACT}`));
  assert.match(await readReport(), new RegExp(`Impact\\W+${IMPACT}`));
  assert.match(await readPage("/post-mortem?for=customer"), new RegExp(`What happened.{0,200}${IMPACT}`, "s"));

  await record("cause", "The release is slow.");
  await send("rule-out-hypothesis", { hypothesis: "H-1", refuted_by: "E-2", why: REASON });
  await record("cause", "The pool is empty.");
  assert.match(await readText("/hypotheses"), new RegExp(`The pool is empty.*Impact.*${IMPACT}`, "s"));
  assert.match(await readText("/hypotheses?view=ruled-out"), /The release is slow/);
  assert.match(await readReport(), new RegExp(`Impact\\W+${IMPACT}`));

  await send("retract-and-rule-out", { claim: "F-1", why: "It was the staging site." });
  assert.doesNotMatch(await readReport(), new RegExp(`Impact\\W+${IMPACT}|epends on a retracted`));
});

test("a finding can change between a step and the impact", async () => {
  const { call, record, send, readReport } = await open("Second thoughts");
  await record("cause", "The pool is empty.");
  await record("effect", IMPACT);
  await send("add-meaning", { finding: "F-2", "meaning[kind]": "impact" });
  assert.deepEqual((await call("/items/H-1")).steps.map(({ finding }) => finding), ["F-1"]);
  await send("add-meaning", { finding: "F-2", "meaning[kind]": "effect" });
  assert.doesNotMatch(await readReport(), new RegExp(`Impact\\W+${IMPACT}`));
});

test("conceding a dispute rules out the hypothesis with the dispute's reason and evidence", async () => {
  const { call, record, send, readPage, readText, readReport } = await open("Conceded");
  await record("cause", "The release is slow.");
  const why = `${REASON} (E-2), so F-1 is wrong.`;
  await send("note-contradiction", { sides: "F-1", text: why }, server.ben);
  const dialog = await readPage("?dialog=retract&item=F-1");
  const findInput = (name) => dialog.match(/<input[^>]*>/g).find((input) => input.includes(`name="${name}"`));
  assert.ok(findInput("why").includes(why));
  assert.match(findInput("killed_by"), /value="E-2"/);
  assert.match(findInput("hypotheses[0]"), /checked/);

  const form = { claim: "F-1", "hypotheses[0]": "H-1" };
  await assert.rejects(send("retract-and-rule-out", { ...form, why: "F-1 is wrong." }), /names no evidence/);
  assert.equal((await call("/items/F-1")).status, "active");
  await send("retract-and-rule-out", { ...form, why, killed_by: "E-2" });
  assert.equal((await call("/items/F-1")).status, "retracted");
  assert.equal((await call("/items/H-1")).status, "refuted");
  assert.doesNotMatch((await readText("/hypotheses")) + (await readReport()), /still holds|epends on a retracted/);
});

test("a retraction flags only what is still open, and a hypothesis again once it is reopened", async () => {
  const { call, record, send } = await open("Settled");
  await record("cause", "The release is slow.", { "meaning[hypothesis]": "A bad release" });
  await send("add-action", { text: "Restart, because of F-1.", status: "done" });
  await call("/actions", { text: "Roll back, because of F-1." });
  await send("rule-out-hypothesis", { hypothesis: "H-1", refuted_by: "E-2", why: REASON });
  const { dependents } = await call("/retractions", { claim: "F-1", reason: REASON });
  assert.deepEqual(dependents.map(({ id }) => id), ["A-2"]);
  await call("/retractions", { claim: "F-2", reason: "It was another release." });
  assert.deepEqual((await call("/items/H-1")).retracted_dependencies, ["F-1"]);
});

test("a status is out of date once another hypothesis leads", async () => {
  const { call, record, readText } = await open("Overtaken");
  await record("cause", "The release is slow.");
  await call("/note", { section: "summary", text: "Leading hypothesis: The release is slow (H-1)." });
  assert.doesNotMatch(await readText(""), /Out of date/);
  for (const text of ["Requests wait.", "No connection is free."]) await record("supports", text, { "meaning[hypothesis]": "The pool is empty." });
  assert.match(await readText(""), /Out of date: “The pool is empty” was in the lead/);
});

test("a trigger's bare time is the one nearest the onset, and is shown with its date", async () => {
  const { call, record, send, readText } = await open("Days later");
  await record("trigger", "A flag was set.", { "meaning[at]": "21:00" });
  assert.match(await readText("/steps/H-1"), /Trigger\s*9 Sep 21:00/);
  await record("trigger", "A job started at 02:05.");
  await record("trigger", "The traffic rose.");
  await send("mark-root-cause", { hypothesis: "H-1", conclusion: "The job could not keep up.", trigger_at: "01:30" });
  assert.deepEqual((await call("/items/H-1")).steps.map(({ at }) => at), ["2026-09-09T21:00:00Z", "2026-09-10T02:05:00Z", "2026-09-10T01:30:00Z"]);
});

test("a trigger's time that is still to come is refused, and not moved to yesterday", async () => {
  const { record } = await open("Just now", "now");
  const inTwoHours = new Date(Date.now() + 7_200_000).toISOString().slice(11, 16);
  await assert.rejects(record("trigger", "A flag was set.", { "meaning[at]": inTwoHours }), /is in the future/);
});

test("a step waits for the choice of its hypothesis, which an impact does not need", async () => {
  const { record } = await open("Unchosen");
  const unchosen = { "meaning[existing]": "unchosen" };
  await assert.rejects(record("cause", "The pool is empty.", unchosen), /no hypothesis is chosen/);
  assert.deepEqual((await record("impact", IMPACT, unchosen)).ids, ["F-1"]);
  const { ids } = await record("cause", "The pool is empty.", { ...unchosen, "meaning[hypothesis]": "A leak" });
  assert.deepEqual(ids, ["F-2", "H-1", "H-1"], "one hypothesis is noted and then proposed");
});

test("the conclusion offers the time in the cause's text, and saves it beside a chosen trigger", async () => {
  const { call, record, send, readPage, readReport } = await open("Dated cause");
  await record("cause", "From 01:59:22 the broker rejects every client.");
  assert.match(await readPage("/hypotheses?dialog=root-cause&item=H-1"), /value="10 Sep 2026 01:59:22"/);
  await send("add-moment", { at: "2026-09-10 01:30", precision: "minute", text: "Deployed the broker.", kind: "change" });
  await send("mark-root-cause", { hypothesis: "H-1", conclusion: "A certificate expired.", trigger: "M-1", cause_at: "10 Sep 2026 01:59:22" });
  assert.deepEqual((await call("/items/H-1")).steps.map(({ at }) => at), ["2026-09-10T01:30:00Z", "2026-09-10T01:59:22Z"]);
  assert.match(await readReport(), /01:59:22 · From 01:59:22 the broker rejects.*\(Cause\)/);
});

test("an undated trigger that takes the time of an entry has one row in the report", async () => {
  const { record, send, readPage, readReport } = await open("Retyped deploy");
  await record("trigger", "A timeout was lowered.");
  await send("add-moment", { at: "2026-09-10 01:30", precision: "minute", text: "Deployed the broker.", kind: "change" });
  const [, trigger] = /<option value="([^"]+)"[^>]*>Deployed the broker/.exec(await readPage("/hypotheses?dialog=root-cause&item=H-1"));
  await send("mark-root-cause", { hypothesis: "H-1", conclusion: "Sessions were killed.", trigger });
  const [timeline] = /## Timeline.*?(?=\n## |$)/s.exec(await readReport());
  assert.match(timeline, /01:30 · Deployed the broker.*\(Trigger\)/);
  assert.doesNotMatch(timeline, /Undated|timeout was lowered/);
});

test("the report's title renames the incident only on request, also once that is closed", async () => {
  const { record, send, readPage } = await open("Alert name");
  const readIncident = async () => JSON.parse(await readPage("/state")).state.incident;
  await send("edit-incident", { title: "Alert name", description: "Bookings fail." });
  await record("cause", "The pool is empty.");
  for (const path of ["/post-mortem?edit=title", "/hypotheses?dialog=root-cause&item=H-1"]) assert.match(await readPage(path), /name="renames_incident"/);
  await send("set-report-title", { title: "Only the report" });
  assert.equal((await readIncident()).title, "Alert name");
  await send("mark-root-cause", { hypothesis: "H-1", conclusion: "The pool is empty.", title: "Empty pool", renames_incident: "true" });
  assert.equal((await readIncident()).title, "Empty pool");

  await send("close-incident", { why: "It is over." });
  await send("set-report-title", { title: "A <b>leak</b>", initial_title: "Empty pool", renames_incident: "true" });
  const { title, description } = await readIncident();
  assert.deepEqual([title, description], ["A <b>leak</b>", "Bookings fail."]);
});
