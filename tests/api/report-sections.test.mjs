// An author types, arranges and restores the sections of the post-mortem, and the record keeps the text honest.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { importWithPart } from "../support/bundles.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { succeed } from "../support/released.mjs";
import { loadDraft } from "../support/report.mjs";
import { openCase } from "./proof.mjs";

const stream = "prometheus";
const server = await startPrometheusRoom((_, response) => response.writeHead(404).end());
after(() => server.stop());
const token = createToken(server.data, "Script", { user: "Ada" });

/** F-1 is the cause in H-1, and rests on the pasted E-1. F-2 rests on E-2, which E-3 refutes. M-1 and M-2 are on the timeline. */
async function start() {
  const { slug, call, paste } = await openCase(server, token, stream);
  for (const text of ["pool: exhausted", "queue: empty", "gauge: broken"]) await paste(text);
  const reasoning = "Every worker waited for a connection.";
  await call("/findings", { stream, text: "The pool of db-7 ran dry.", evidence: ["E-1"], reasoning, meaning: "cause", hypothesis: "The pool is too small." });
  await call("/findings", { stream, text: "The queue was empty.", evidence: ["E-2"] });
  for (const text of ["Lunch arrived", "db-7 was resized"]) await call("/timeline", { text, at: "now" });
  return connect(slug);
}

function connect(slug) {
  const { call } = restClient(server.address, token, `/incidents/${slug}`);
  const send = (endpoint, fields, person = server.ada) => person.send(endpoint, { slug, ...fields });
  const edit = (change, person) => send("edit-report", { edit: JSON.stringify(change) }, person);
  const read = async (ending = "md?appendices=evidence") => (await server.ada.get(`/i/${slug}/post-mortem.${ending}`)).text();
  const readDraft = () => loadDraft(server.ada, slug);
  return {
    slug,
    call,
    send,
    edit,
    read,
    readDraft,
    write: (section, text, fields, person) => edit({ write: { section, text, ...fields } }, person),
    retract: (claim) => call("/retractions", { claim, reason: "The gauge was broken.", refuted_by: ["E-3"] }),
    readSection: async (wanted) => (await readDraft()).sections.find(({ key }) => key === wanted),
    listHeadings: async (ending) => [...(await read(ending)).matchAll(/^## (.*)/gm)].map(([, heading]) => heading),
  };
}

const withoutHash = (report) => report.replace(/Hash of the record.*/, "");

test("a section starts from what it shows, stops following the record once it is typed, and can be restored", async () => {
  const { send, write, edit, read, readSection } = await start();
  await send("write-impact", { text: "Orders failed." });
  const { source, basis } = await readSection("impact");
  assert.equal(source, "Orders failed.");
  await write("impact", "Nobody could order.", { basis });
  assert.equal((await readSection("impact")).changedRecord, null);

  await send("write-impact", { text: "Orders and refunds failed." });
  assert.match(await read(), /## Impact\s+Nobody could order\.\s+##/);
  assert.equal((await readSection("impact")).changedRecord, "Orders and refunds failed.");
  await edit({ restore: { section: "impact" } });
  assert.match(await read(), /## Impact\s+Orders and refunds failed\.\s+##/);
});

test("a step has its reasoning, and only the reference says who pasted its evidence", async () => {
  const { write, read } = await start();
  await write("summary", "The pool ran dry (F-1), so orders failed.");
  const report = await read();
  assert.match(report, /The pool of db-7 ran dry\.\s+Every worker waited for a connection\./);
  assert.match(report, /The pool ran dry\s\[1\], so orders failed\./);
  assert.match(report, /^\| \[1\] \|.*Pasted by the coordinator/m);
});

test("sections are renamed, moved, removed and added, and undoing that gives the first report", async () => {
  const { edit, read, readDraft, listHeadings } = await start();
  const first = await read();
  await edit({ rename: { section: "root-cause", heading: "Why" } });
  await edit({ move: { section: "timeline", before: "summary" } });
  await edit({ include: { section: "proof", is_included: false } }, server.ben);
  await edit({ add: { heading: "Luck", text: "It was night.", before: "root-cause" } }, server.ben);
  assert.deepEqual(await listHeadings("md?appendices="), ["Timeline", "Luck", "Why"]);

  const added = (await readDraft()).sections.find(({ name }) => name === "Luck");
  await edit([
    { rename: { section: "root-cause", heading: "" } },
    { move: { section: "timeline" } },
    { include: { section: "proof", is_included: true } },
    { include: { section: added.key, is_included: false } },
  ]);
  assert.equal(withoutHash(await read()), withoutHash(first));
});

test("management gets only the sections that are shown to it, with aliases and without commands", async () => {
  const { call, send, edit, write, read, readSection } = await start();
  await call("/actions", { text: "Resize the pool", command: "poolctl grow", done_at: "now" });
  await send("set-alias", { name: "db-7", alias: "a database" });
  await edit({ rename: { section: "root-cause", heading: "Why db-7 failed" } });
  await write("background", "Orders live in db-7.\n\n![The pool of db-7](E-1)");
  await write("unclear", `${(await readSection("unclear")).source}\n\nThat took a minute.`);
  assert.match(await read(), /poolctl grow/);
  assert.doesNotMatch(await read("md?profile=management"), /Orders live|Lunch/);

  for (const section of ["background", "timeline", "proof"]) await edit({ show_to_management: { section, is_shown: true } });
  for (const format of ["md", "html"]) {
    const report = await read(`${format}?profile=management`);
    assert.match(report, /Why a database failed[^]*Orders live in a database[^]*a database was resized/);
    assert.doesNotMatch(report, /db-7|poolctl|exhausted/);
  }
  assert.doesNotMatch(await read("md?profile=customer"), /Orders live/);
});

test("a row that is left out is counted, and the timeline still follows the record", async () => {
  const { call, edit, write, read, readDraft } = await start();
  await edit({ show_row: { row: "M-1", is_shown: false } });
  await write("timeline", "It was a short night.");
  await call("/timeline", { text: "Orders recovered", at: "now" });
  const report = await read();
  assert.match(report, /## Timeline\s+It was a short night\.[^#]*was resized[^#]*Orders recovered[^#]*1 more entry is on record/);
  assert.doesNotMatch(report, /Lunch/);
  assert.deepEqual((await readDraft()).otherRows, ["M-1"]);
  await edit({ show_row: { row: "M-1", is_shown: true } });
  assert.match(await read(), /Lunch/);
});

test("two people write at once, and a second text for the same section is kept as a suggestion", async () => {
  const { write, edit, read, readDraft, readSection } = await start();
  const base = (await readDraft()).preview.page.document.seq;
  await write("summary", "Ada's summary.", { base });
  await write("background", "Ben's background.", { base }, server.ben);
  const { hint } = await write("summary", "Ben's summary.", { base }, server.ben);
  assert.match(hint, /kept .* as a suggestion/);
  assert.deepEqual((await read()).match(/(Ada|Ben)'s \w+/g), ["Ada's summary", "Ben's background"]);
  assert.deepEqual((await readSection("summary")).suggestions.map(({ text }) => text), ["Ben's summary."]);
  await assert.rejects(edit({ restore: { section: "summary", base } }, server.ben), /changed meanwhile/);
});

test("a retraction flags each sentence in every export, until its author settles that sentence", async () => {
  const { write, edit, read, readSection, retract } = await start();
  const sentences = ["We thought that nothing queued (F-2).", "The brokers were idle (F-2)."];
  const listFlags = async () => (await readSection("summary")).flaggedBeliefs;
  async function assertMarks(expected) {
    for (const ending of ["md?appendices=evidence", "html?appendices=", "md?profile=management", "html?profile=management"]) {
      assert.deepEqual((await read(ending)).match(/later retracted|a past belief/g), expected, ending);
    }
  }
  await write("summary", sentences.join(" "));
  await retract("F-2");
  await write("summary", `Orders failed. ${sentences.join(" ")}`);
  const flags = await listFlags();
  assert.deepEqual(flags, sentences.map((sentence) => ({ sentence, retracted: ["F-2"] })));
  await assertMarks(["later retracted", "later retracted"]);

  await edit({ keep_as_past_belief: { section: "summary", belief: flags[0] } });
  await assertMarks(["a past belief", "later retracted"]);
  await write("summary", `${sentences[0]} The gauge was broken (E-3).`);
  assert.deepEqual(await listFlags(), []);
  await assertMarks(["a past belief"]);

  await write("summary", "Nothing queued (F-2).");
  await assertMarks(["later retracted"]);
});

test("a generated sentence that an author took over is flagged when its finding is retracted", async () => {
  const { write, read, readSection, retract } = await start();
  await write("proof", (await readSection("proof")).source);
  await retract("F-1");
  const report = await read();
  assert.match(report, /The pool of db-7 ran dry.*later retracted/);
  assert.match(report, /Every worker waited.*later retracted/);
});

test("an author can remove neither a retraction nor the doubt about a cause", async () => {
  const { write, edit, read, retract } = await start();
  await retract("F-2");
  await edit({ include: { section: "ruled-out", is_included: false } });
  await write("root-cause", "It was certainly the pool.");
  const report = await read("md?appendices=");
  assert.match(report, /certainly the pool\. \*\*\(Not confirmed\)/);
  assert.match(report, /## Appendix: claims that were retracted\s+\*\*Retracted:\*\* ~~The queue was empty/);
});

test("a heading in a stored text starts a section that an author can type over", async () => {
  const { slug } = await start();
  const { write, read, readSection } = connect(await importWithPart(server, slug, "what_happened", "It broke.\n\n## Luck\nIt was night."));
  assert.equal((await readSection("own-section-1")).source, "It was night.");
  await write("own-section-1", "It was a holiday.");
  assert.match(await read(), /## Luck\s+It was a holiday\./);
});

test("a redaction reaches typed text and headings, and leaves the sections in place", async () => {
  const { send, edit, read } = await start();
  await edit({ add: { heading: "Calls from Zyxwv Ltd", text: "Zyxwv Ltd called first." } });
  await confirmRedaction(send, { text: "Zyxwv Ltd", why: "A customer." });
  assert.match(await read("html"), /Calls from \[redacted\]<\/h2>[^]*\[redacted\] called first/);
  assert.doesNotMatch(await read("json"), /Zyxwv/);
});

test("a save past a limit is refused with its reason, and changes nothing", async () => {
  const { write, edit, readSection } = await start();
  await write("summary", "Short.");
  await assert.rejects(write("summary", "a".repeat(20_001)), /20001 characters, at most 20000/);
  await assert.rejects(write("summary", "![](E-1)\n\n".repeat(61)), /61 figures, at most 60/);
  await assert.rejects(write("summary", "![](A-9)"), /A-9 is not in this incident/);
  await assert.rejects(write("nowhere", "Text."), /no section/);
  const addLong = (number) => edit({ add: { heading: `Part ${number}`, text: "a".repeat(20_000) } });
  for (let number = 1; number < 10; number++) await addLong(number);
  await assert.rejects(addLong(10), /200006 characters, at most 200000/);
  assert.equal((await readSection("summary")).source, "Short.");
});

test("the list of unused items has the finding that no section states, until one cites it", async () => {
  const { write, readDraft } = await start();
  const { unused } = await readDraft();
  assert.deepEqual(unused.map(({ id }) => id), ["F-2"]);
  await write("obstacles", unused[0].markdown);
  assert.deepEqual((await readDraft()).unused, []);
});

test("two alerts with one summary are told apart by the labels in which they differ", async () => {
  const startsAt = new Date().toISOString();
  const toAlert = (pod) => ({ status: "firing", labels: { alertname: "Behind", namespace: "kafka", pod }, annotations: { summary: "Replicas lag" }, startsAt, fingerprint: pod });
  const notification = { version: "4", status: "firing", groupKey: "behind", alerts: ["broker-0", "broker-2"].map(toAlert) };
  const { incident } = await restClient(server.address, token).call("/webhooks/alertmanager", notification);
  const report = await (await server.ada.get(`/i/${incident}/post-mortem.md?appendices=`)).text();
  assert.deepEqual(report.match(/(?<=· Alert Behind: Replicas lag )\(.*?\)/g), ["(pod broker-0)", "(pod broker-2)"]);
});

test("the text to start from has no figure for a step that shows none", async () => {
  // F-74 rests on a binary file, and F-75 on a chart.
  succeed(["import", fileURLToPath(new URL("../samples/inputs/three-day-incident.json", import.meta.url)), "--data", server.data]);
  const { sections } = await loadDraft(server.ada, "service-directory-is-slow");
  const { source } = sections.find(({ key }) => key === "proof");
  assert.deepEqual(source.match(/!\[\]\(F-7[45]\)/g), ["![](F-75)"]);
});
