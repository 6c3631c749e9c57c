// The cause, the impact and the fix are each typed once. Every later form is sent with what it starts from, as a browser would send it.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { FAULT, toTime } from "../support/alerts.mjs";
import { buildAlert, startRelatedSite } from "../support/related.mjs";

const CAUSE = "The importer holds a transaction open";
const IMPACT = "No labels were printed";
const FIX = "Roll the importer back";
const STATUS = "The backlog grows.";
const ENTITIES = { amp: "&", lt: "<", gt: ">", quot: '"' };

const site = await startRelatedSite({ after }, "", { firstLook: false });

const decode = (html) => html.replaceAll(/&(amp|lt|gt|quot);/g, (_, name) => ENTITIES[name]);
const readAttribute = (tag, name) => tag.match(new RegExp(` ${name}="([^"]*)"`))?.[1];

/** The fields that a browser would send from the form that posts to `endpoint`. */
function readForm(html, endpoint) {
  const [form] = html.match(new RegExp(`action="/rpc/${endpoint}[?"].*?</form>`, "s"));
  const inputs = form.match(/<input [^>]*>/g).filter((tag) => !/type="(radio|checkbox)"/.test(tag) || / checked/.test(tag));
  const fields = [
    ...inputs.map((tag) => [readAttribute(tag, "name"), readAttribute(tag, "value") ?? ""]),
    ...[...form.matchAll(/(<textarea[^>]*>)([^<]*)/g)].map(([, tag, text]) => [readAttribute(tag, "name"), text]),
  ];
  return Object.fromEntries(fields.filter(([name]) => name && name !== "command_id").map(([name, value]) => [name, decode(value)]));
}

/** An incident with the hypothesis H-1, a finding F-1 that shows it, and a finding F-2 about the impact. */
async function investigate(name, { isLinked = true } = {}) {
  const slug = await site.open(name, buildAlert(name));
  const call = (path, body) => site.ada.call(`/incidents/${slug}${path}`, body);
  const send = (endpoint, fields) => site.server.ada.send(endpoint, { slug, ...fields });
  const get = (path) => site.server.ada.get(`/i/${slug}${path}`);
  const open = async (path, endpoint) => readForm(await (await get(path)).text(), endpoint);
  const submit = async (path, endpoint, changes) => send(endpoint, { ...(await open(path, endpoint)), ...changes });
  await send("note-hunch", { text: CAUSE });
  const link = isLinked && { meaning: "cause", hypothesis: "H-1" };
  await call("/findings", { stream: "metrics", text: "The last stable offset stands still.", evidence: ["E-1"], ...link });
  await send("record-finding-with-meaning", { stream: "metrics", text: IMPACT, evidence: "E-1", "meaning[kind]": "impact" });
  const loadState = async () => (await (await get("/state")).json()).state;
  return {
    send,
    open,
    submit,
    loadState,
    loadText: async (path) => decode((await (await get(path)).text()).replaceAll(/<script.*?<\/script>|<[^>]*>/gs, "")),
    loadStatus: async () => (await loadState()).stand.at(-1),
    loadSection: async (heading) => (await call("/exports/post-mortem?format=markdown")).match(new RegExp(`## ${heading}\n\n(.*?)\n#`, "s"))?.[1] ?? "",
    writeStatus: (status) => submit("?dialog=update-status", "update-summary", { status }),
    mark: () => submit("?dialog=root-cause&item=H-1", "mark-root-cause"),
    fix: (text = FIX) => call("/actions", { text, done_at: toTime(FAULT + 600) }),
    resolve: (changes) => submit("?dialog=resolve", "resolve-with-fixes", { "answers[fixes][]": "A-1", "ending[opens_report]": "false", ...changes }),
  };
}

test("each fact is typed once on the way from the hypothesis to the export", async () => {
  const incident = await investigate("Once");
  await incident.writeStatus(STATUS);
  await incident.mark();
  await incident.fix();
  await incident.resolve();

  const { hypotheses, impact, stand } = await incident.loadState();
  assert.deepEqual([Object.values(hypotheses)[0].text, impact.map(({ text }) => text)], [CAUSE, [`${IMPACT} (F-2).`]]);
  assert.deepEqual(stand.map(({ text }) => text), [STATUS, `Root cause: ${CAUSE} (H-1).`]);
  assert.equal(await incident.loadSection("(?:Summary|Status|Last status)"), "");
  for (const [heading, text] of [["Root cause", CAUSE], ["Impact", IMPACT], ["Fix", FIX]]) assert.ok((await incident.loadSection(heading)).startsWith(text), heading);
});

test("marking a cause leaves a person's status with its author and time, and offers the cause", async () => {
  const { writeStatus, mark, loadStatus, open } = await investigate("Kept");
  await writeStatus(STATUS);
  const written = await loadStatus();
  await mark();
  assert.deepEqual(await loadStatus(), written);
  assert.equal((await open("?dialog=update-status", "update-summary")).status, STATUS);
  assert.equal((await open("?dialog=update-status&start=draft", "update-summary")).status, `Root cause: ${CAUSE} (H-1).`);
});

test("no status is drafted until a cause is marked, which then becomes the status", async () => {
  const { open, mark, loadStatus } = await investigate("Drafted");
  assert.equal((await open("?dialog=update-status", "update-summary")).status, "");
  await mark();
  assert.equal((await loadStatus()).text, `Root cause: ${CAUSE} (H-1).`);
});

test("resolving shows the sentence that was marked, and the report follows its correction", async () => {
  const { submit, open, fix, resolve, loadSection } = await investigate("Same");
  await submit("?dialog=root-cause&item=H-1", "mark-root-cause", { conclusion: "An open transaction held the labels back." });
  assert.equal((await open("?dialog=resolve", "resolve-with-fixes"))["ending[conclusions][H-1]"], "An open transaction held the labels back.");
  await fix();
  await resolve({ "ending[conclusions][H-1]": "The importer never committed.", "answers[wordings][A-1]": "We rolled back" });
  assert.equal((await open("?dialog=root-cause&item=H-1", "mark-root-cause")).conclusion, "The importer never committed.");
  assert.match(await loadSection("Root cause"), /^The importer never committed/);
  assert.match(await loadSection("Fix"), /^We rolled back/);
});

test("by default, not even a status from after the fix is the final word", async () => {
  const { mark, fix, writeStatus, resolve, loadStatus, loadSection, loadText } = await investigate("Closing");
  await mark();
  await fix();
  await writeStatus("We are monitoring.");
  assert.match(await loadText("?dialog=resolve"), /Keep the status of .* as the summary: “We are monitoring\.”\s*More options/s);
  await resolve();
  assert.equal((await loadStatus()).text, `Root cause: ${CAUSE} (H-1).`);
  assert.equal(await loadSection("(?:Summary|Status|Last status)"), "");
});

test("a status that the person keeps is the summary, even if the cause is not known", async () => {
  const { fix, writeStatus, resolve, loadSection } = await investigate("Unknown");
  await fix();
  await writeStatus("All labels are out.");
  await resolve({ "ending[causes][]": "unknown", "ending[keeps_status]": "true" });
  assert.match(await loadSection("Summary"), /^All labels are out/);
});

test("neither the report nor its editor repeats the three texts as a summary", async () => {
  const { fix, resolve, open, loadSection } = await investigate("Edited");
  await fix();
  await resolve();
  assert.equal((await open("/post-mortem?edit=summary", "save-report-section")).text, "");
  assert.doesNotMatch(await loadSection("Summary"), new RegExp(`${CAUSE}|${IMPACT}|${FIX}`));
});

test("the impact gains the findings that were recorded after it", async () => {
  const { writeStatus, send, open } = await investigate("Later");
  await writeStatus(STATUS);
  await send("record-finding-with-meaning", { stream: "metrics", text: "Some rows were lost.", evidence: "E-1", "meaning[kind]": "impact" });
  assert.equal((await open("?dialog=resolve", "resolve-with-fixes"))["ending[impact]"], `${IMPACT} (F-2). Some rows were lost (F-3).`);
});

for (const [dialog, name] of [["marking", ({ mark }) => mark()], ["resolving", ({ resolve }) => resolve({ "ending[causes][]": "H-1" })]]) {
  test(`${dialog} makes the chosen findings the support of a hypothesis that has none`, async () => {
    const incident = await investigate(`Unlinked ${dialog}`, { isLinked: false });
    await incident.fix();
    await name(incident);
    const { cause, links } = (await incident.loadState()).hypotheses["H-1"];
    assert.deepEqual([Boolean(cause), links.map(({ finding }) => finding)], [true, ["F-1"]]);
    assert.match(await incident.loadSection("Root cause"), new RegExp(`^${CAUSE}(?!.*Not confirmed)`));
  });
}

test("resolving takes the sentence of a hypothesis without support, and does not mark it", async () => {
  const { send, fix, resolve, loadState, loadSection } = await investigate("Unsupported", { isLinked: false });
  await send("note-hunch", { text: "The printer is off." });
  await fix();
  await resolve({ "ending[causes][]": "H-1" });
  assert.ok((await loadSection("Root cause")).startsWith(CAUSE));
  assert.ok(!(await loadState()).hypotheses["H-1"].cause);
});

const RIVAL = "The printer queue is full";
const MARK_RIVAL = ["?dialog=root-cause&item=H-2", "mark-root-cause"];

/** H-1 is the root cause and titles the report, and F-3 supports H-2. */
async function doubtCause(name) {
  const incident = await investigate(name);
  await incident.submit("?dialog=root-cause&item=H-1", "mark-root-cause", { title: "Importer stalled" });
  await incident.send("note-hunch", { text: RIVAL });
  const meaning = { "meaning[kind]": "supports", "meaning[hypothesis]": "H-2" };
  await incident.send("record-finding-with-meaning", { stream: "metrics", text: "The queue is at its limit.", evidence: "E-1", ...meaning });
  return incident;
}

test("the dialog for a second cause starts from that hypothesis and its support", async () => {
  const { open, loadText } = await doubtCause("Second");
  const { conclusion, title, earlier } = await open(...MARK_RIVAL);
  assert.deepEqual([conclusion, title, earlier], [`${RIVAL} (F-3).`, RIVAL, undefined]);
  assert.match(await loadText(MARK_RIVAL[0]), /H-2 has not passed a test.*Marked so far: .*Only the trigger/s);
});

for (const [earlier, remark, title] of [["trigger", /1 other hypothesis was kept as a trigger/, RIVAL], ["superseded", /1 other hypothesis was superseded/, RIVAL], ["kept", new RegExp(CAUSE), "Importer stalled"]]) {
  test(`marking a second cause settles the first in the same write: ${earlier}`, async () => {
    const { submit, open, loadSection } = await doubtCause(`Earlier ${earlier}`);
    await submit(...MARK_RIVAL, { earlier });
    const section = await loadSection("Root cause");
    assert.match(section, new RegExp(`${RIVAL}.*\\[\\d`));
    assert.match(section, remark);
    assert.equal(section.includes(CAUSE), earlier === "kept");
    assert.equal((await open(...MARK_RIVAL)).title, title);
  });
}

test("another root cause outdates the status and the next step, and one click replaces the status", async () => {
  const { submit, loadText, loadStatus } = await doubtCause("Overtaken");
  await submit("?dialog=update-status", "update-summary", { status: "It was the importer.", next_step: "Find its owner." });
  assert.doesNotMatch(await loadText(""), /Out of date/);
  await submit(...MARK_RIVAL, { earlier: "trigger" });
  assert.equal((await loadText("")).match(/Out of date: “The printer queue is full” was marked as the root cause/g).length, 2);
  await submit("", "accept-drafts");
  assert.match((await loadStatus()).text, new RegExp(`^Root cause: ${RIVAL}`));
  assert.match(await loadText(""), /Next step\s*Out of date: .*Find its owner/s);
  assert.equal((await loadText("")).match(/Out of date/g).length, 1);
});

test("a later verdict outdates the status that quoted an earlier one", async () => {
  const { send, submit, mark, loadText } = await investigate("Judged");
  await mark();
  await send("record-action", { text: FIX });
  await submit("", "accept-drafts");
  assert.match(await loadText(""), /Done: .*Effect not measured/);
  assert.doesNotMatch(await loadText(""), /Out of date/);
  await send("report-outcome", { action: "A-1", outcome: "no_effect" });
  assert.match(await loadText(""), /Out of date: The verdict on “Roll the importer back” is now “No effect”/);
});

test("a finding answers a question without any typing", async () => {
  const { send, submit, loadState } = await investigate("Answered");
  const [id] = (await send("ask-question", { stream: "metrics", text: "Does the offset move?" })).ids;
  await assert.rejects(submit(`?dialog=answer&item=${id}`, "answer-question", { evidence: "H-1" }), /neither evidence nor a current finding/);
  await submit(`?dialog=answer&item=${id}`, "answer-question", { evidence: "F-1" });
  const [{ text, evidence }] = Object.values((await loadState()).questions).at(-1).answers;
  assert.deepEqual([text, evidence], ["The last stable offset stands still. (F-1)", ["E-1"]]);
});
