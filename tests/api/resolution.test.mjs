// A person ends an incident with its cause, its fix and its impact, and the report has one title.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { FAULT, toTime } from "../support/alerts.mjs";
import { buildAlert, startRelatedSite } from "../support/related.mjs";
import { succeed } from "../support/released.mjs";

const HOUR = 3600;
const site = await startRelatedSite({ after }, "", { firstLook: false });

function connect(slug) {
  const call = (path, body) => site.ada.call(`/incidents/${slug}${path}`, body);
  const read = async (path) => (await site.server.ada.get(`/i/${slug}${path}`)).text();
  const loadReport = () => call("/exports/post-mortem?format=markdown");
  return {
    call,
    read,
    loadReport,
    send: (name, fields) => site.server.ada.send(name, { slug, ...fields }),
    loadFix: async () => findFix(await loadReport()),
  };
}

const findFix = (report) => report.match(/## Fix\n\n(.*?)\n#/s)?.[1] ?? "";
const openIncident = async (name) => connect(await site.open(name, buildAlert(name)));

test("the failed attempts of a three-day incident are on its timeline, and are not its fix", async () => {
  succeed(["import", fileURLToPath(new URL("../samples/inputs/three-day-incident.json", import.meta.url)), "--data", site.server.data]);
  const { loadReport, read } = connect("service-directory-is-slow");
  const report = await loadReport();
  assert.match(report, /^# Two faults in the service directory/);
  assert.match(findFix(report), /^Kept dir-1 and dir-2 from staying leader.*Not confirmed/);
  for (const attempt of ["Blocked all clients", "Slowed health checks", "Forced an election"]) {
    assert.ok(!findFix(report).includes(attempt), attempt);
    assert.match(report, new RegExp(`· ${attempt}.*helped .*only for a time`));
  }
  assert.match(await read("/steps/H-10"), /class="chain-role">.{0,200}>9 Dec /);
  assert.match(report, /## Key chart\n\n.*directory\\_write\\_seconds/);
});

test("the named fix replaces the draft until the investigation resumes", async () => {
  const { call, send, loadFix } = await openIncident("Named");
  await call("/actions", { text: "Drain the queue", done_at: toTime(FAULT + 600) });
  await call("/actions", { text: "Tell support", done_at: toTime(FAULT + 900) });
  const resolve = () => send("resolve-with-fixes", { summary: "It ended.", "answers[fixes][]": "A-1" });
  await resolve();
  assert.match(await loadFix(), /^Drain the queue.*The timeline has 1 other action\./s);
  assert.doesNotMatch(await loadFix(), /Not confirmed|Tell support/);

  await send("change-state", { state: "investigating", why: "It is back." });
  assert.equal(await loadFix(), "");
  await resolve();
  assert.match(await loadFix(), /^Drain the queue/);
  await send("name-fixes", { "answers[lists_actions]": "true" });
  assert.match(await loadFix(), /^No recorded action/);
});

const addCause = (call, text) => call("/findings", { stream: "metrics", text, evidence: ["E-1"], meaning: "cause", hypothesis: text });
const countMatches = (text, pattern) => text.match(pattern)?.length ?? 0;
const NEW_FIX = { "answers[new_fix]": "Drain the queue", "answers[new_fix_at]": toTime(FAULT + 600) };

test("one write concludes a hypothesis, records and names the fix, states the impact and resolves", async () => {
  const { call, send, read, loadReport } = await openIncident("Once");
  await addCause(call, "The queue is full.");
  await addCause(call, "The disk is slow.");
  for (const text of ["Mail waited.", "Some mail was lost."]) await send("record-finding-with-meaning", { stream: "metrics", text, evidence: "E-1", "meaning[kind]": "impact" });
  const form = await read("?dialog=resolve");
  assert.match(form, /name="ending\[conclusions\]\[H-2\]"[^>]*>The disk is slow/);
  assert.match(form, /name="ending\[impact\]"[^>]*>Mail waited \(F-3\)\. Some mail was lost \(F-4\)\./);

  const conclusions = { "ending[conclusions][H-1]": "A stuck worker filled the queue.", "ending[conclusions][H-2]": "This one is not chosen." };
  const answers = { "ending[causes][]": "H-1", ...conclusions, "ending[impact]": "Mail was an hour late.", ...NEW_FIX };
  await assert.rejects(send("resolve-with-fixes", { ...answers, at: toTime(Date.now() / 1000 + HOUR) }), /in the future/);
  assert.doesNotMatch(await loadReport(), /stuck worker|Drain the queue|an hour late/, "a refusal saves no part");

  await send("resolve-with-fixes", answers);
  assert.equal((await call("")).status, "resolved");
  const report = await loadReport();
  assert.match(report, /## Root cause\n\nA stuck worker filled the queue/);
  assert.match(report, /## Impact\n\nMail was an hour late/);
  assert.match(findFix(report), /^Drain the queue/);
  assert.doesNotMatch(report, /Not confirmed|not chosen|Root cause: /);
});

test("a cause without a hypothesis is given once, in the person's words", async () => {
  const { send, loadReport } = await openIncident("Unexplored");
  const own = { "ending[causes][]": "own", "ending[own_cause]": "A certificate expired." };
  await assert.rejects(send("resolve-with-fixes", { ...own, "ending[own_cause]": " " }), /the cause is empty/);
  await assert.rejects(send("resolve-with-fixes", { ...own, ...NEW_FIX, "answers[new_fix_at]": "" }), /the time of the fix is missing/);
  await send("resolve-with-fixes", own);
  const report = await loadReport();
  assert.match(report, /## Root cause\n\nA certificate expired/);
  assert.equal(countMatches(report, /A certificate expired/g), 1);
});

test("findings start as the support of a hypothesis only if no other is open, and the report says that it passed no test", async () => {
  const { call, send, read, loadReport } = await openIncident("Stated");
  for (const text of ["The queue is full.", "A worker is stuck."]) await call("/findings", { stream: "metrics", text, evidence: ["E-1"] });
  async function listFindings() {
    const boxes = (await read("?dialog=root-cause&item=H-1")).match(/<input [^>]*name="findings\[[^>]*>/g);
    return boxes.map((box) => [box.match(/value="(.*?)"/)[1], box.includes(" checked")]);
  }
  const mark = { hypothesis: "H-1", conclusion: "A stuck worker filled the queue." };
  await send("note-hunch", { text: mark.conclusion });
  assert.deepEqual(await listFindings(), [["F-1", true], ["F-2", true]]);
  await send("note-hunch", { text: "The disk is slow." });
  assert.deepEqual(await listFindings(), [["F-1", false], ["F-2", false]]);

  await assert.rejects(send("mark-root-cause", mark), /nothing supports H-1/);
  await send("mark-root-cause", { ...mark, "findings[]": "F-2" });
  assert.match(await loadReport(), /## Root cause\n\nA stuck worker filled the queue.*has not passed a test/s);
  assert.doesNotMatch(await loadReport(), /Not confirmed/);
});

test("an unknown cause marks no hypothesis", async () => {
  const { call, send, loadReport } = await openIncident("Unknown");
  await addCause(call, "The queue is full.");
  await send("resolve-with-fixes", { "ending[causes][]": "unknown", "ending[conclusions][H-1]": "The queue is full." });
  assert.equal((await call("")).status, "resolved");
  assert.match(await loadReport(), /The cause is not known.*## Root cause\n\nThe queue is full.*Not confirmed/s);
});

test("resolving replaces no impact that was written after its dialog opened", async () => {
  const { call, send, read } = await openIncident("Overtaken");
  const [, endpoint] = (await read("?dialog=resolve")).match(/action="\/rpc\/(resolve-with-fixes\?base=\d+)"/);
  await send("write-impact", { text: "All mail was lost." });
  await assert.rejects(send(endpoint, { "ending[causes][]": "unknown", "ending[impact]": "Mail was late." }), /changed the impact to “All mail was lost/);
  assert.equal((await call("")).status, "investigating");
});

test("a wrong answer resolves nothing", async () => {
  const { call, send } = await openIncident("Refused");
  await call("/actions", { text: "Add disks" });
  for (const [answers, reason] of [
    [{ "answers[fixes][]": "A-1" }, /not recorded as done/],
    [{ "answers[fixes][]": "H-1" }, /only an action/],
  ]) {
    await assert.rejects(send("resolve-with-fixes", { summary: "It ended.", ...answers }), reason);
  }
  assert.equal((await call("")).status, "investigating");
});

test("a title that is posted with two root causes is the report's, and names neither cause", async () => {
  const { call, send, read, loadReport } = await openIncident("Twice");
  const title = "Two faults stopped the mail";
  await addCause(call, "The queue is full.");
  await addCause(call, "The disk is slow.");
  await send("mark-root-cause", { hypothesis: "H-1", conclusion: "The queue filled up.", title });
  assert.ok((await read("?dialog=root-cause&item=H-2")).includes('value="The disk is slow"'), "the dialog offers the second cause its own words");
  await send("mark-root-cause", { hypothesis: "H-2", conclusion: "The disk slowed down.", title });
  assert.ok((await loadReport()).startsWith(`# ${title}`));
  assert.ok(!JSON.stringify([await call("/items/H-1"), await call("/items/H-2")]).includes(title));
});

test("a trigger that is dated after the impact is pointed out", async () => {
  const { call, send, loadReport } = await openIncident("Late");
  await send("edit-incident", { title: "Late", onset: toTime(FAULT) });
  await call("/findings", { stream: "metrics", text: "The release went out.", evidence: ["E-1"], meaning: "trigger" });
  await send("mark-root-cause", { hypothesis: "H-1", conclusion: "The release broke it.", trigger_at: toTime(FAULT + 120) });
  assert.match(await loadReport(), /The trigger is dated 2 min after the impact began/);
});
