// A retraction reaches the root cause and the actions that rest on the claim, on pages, over REST and in exports.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { listParts, loadRoom, toText } from "../support/room.mjs";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";

const RECORDING = { file: "prometheus2/02-leadercount-one-down.json", time: 1796072577 };
const REASON = "One scrape does not show that.";

const server = await startPrometheusRoom(async (_, response) => {
  response.writeHead(200, { "content-type": "application/json" }).end(await sample(RECORDING.file));
});
after(() => server.stop());
const { ada } = server;
const token = createToken(server.data, "Laptop", { user: "Ada" });
const stream = "prometheus";

/** F-1 and F-2 support the root cause H-1, whose text cites neither. N-1 proposes it. A-1 cites F-1, and A-2 only H-1. */
async function investigate(title) {
  const fields = { title, severity: "2", onset: "", description: "", labels: "", "sources[0]": stream, streams: "", solo: "on" };
  const slug = await ada.send("start-incident", fields);
  const { call } = restClient(server.address, token, `/incidents/${slug}`);
  const window = { from: String(RECORDING.time - 60), to: String(RECORDING.time), step: "instant" };
  for (const query of ["kafka_server_replicamanager_leadercount", "up"]) await call("/queries", { stream, query, ...window });
  await call("/findings", { stream, text: "A broker is gone for good.", evidence: ["E-1"], meaning: "cause", hypothesis: "A broker was stopped." });
  await call("/findings", { stream, text: "The others took over.", evidence: ["E-1"], meaning: "supports", hypothesis: "H-1" });
  await call("/findings", { stream, text: "The scrapes were answered.", evidence: ["E-2"], meaning: "rules_out", hypothesis: "The network is slow." });
  await ada.send("mark-root-cause", { slug, hypothesis: "H-1", rival: "H-2", text: "H-1 fits." });
  await call("/actions", { text: "Restart the broker (based on F-1)." });
  await call("/actions", { text: "Move the partitions", hypothesis: "H-1" });
  return {
    slug,
    call,
    send: (endpoint, values) => ada.send(endpoint, { slug, ...values }),
    retract: (claim = "F-1") => call("/retractions", { claim, reason: REASON, refuted_by: ["E-2"] }),
    readPage: async (path) => (await ada.get(`/i/${slug}${path}`)).text(),
    exportAs: (profile) => call(`/exports/post-mortem?audience=${profile}&format=markdown`),
  };
}

/** The text of the first element that starts with `opening` and ends with `closing`. */
function readPart(html, opening, closing) {
  const start = html.indexOf(opening);
  assert.notEqual(start, -1, `no ${opening}`);
  return html.slice(start, html.indexOf(closing, start)).replaceAll(/<[^>]*>/g, "");
}
const readBanner = (html) => readPart(html, 'aria-label="Decisions"', "</section>");
const readDialog = (html) => readPart(html, "<dialog", "</dialog>");
const countWarnings = (text) => text.split("Depends on a retracted claim: “A broker is gone for good”").length - 1;

const retracted = await investigate("Retracted");
const { dependents } = await retracted.retract();

test("the root cause and both actions depend on a finding that was only a step", async () => {
  assert.deepEqual(dependents.map(({ id }) => id).sort(), ["A-1", "A-2", "H-1", "N-1"]);
  const { hypotheses, actions } = await retracted.call("/briefing");
  const items = [hypotheses.latest[0], ...actions.latest, await retracted.call("/items/A-2")];
  for (const { id, warning, retracted_dependencies: claims } of items) {
    assert.deepEqual([warning, claims], ["Depends on a retracted claim.", ["F-1"]], id);
  }
});

test("the banner, the badge of the root cause, the Actions tab and the draft carry the warning", async () => {
  const overview = await retracted.readPage("?tab=actions");
  assert.match(readBanner(overview), /1 more.*Restart the broker/s);
  assert.equal(countWarnings(readBanner(overview)), 1);
  assert.match(readPart(overview, 'aria-label="Hypotheses"', "</li>"), /A broker was stopped.*Depends on a retracted claim: “A broker.*Root cause/);
  assert.equal(countWarnings(readPart(overview, 'role="tabpanel"', "</section>")), 2);
  const summary = readPart(overview, 'aria-label="Summary"', "</section>");
  assert.match(summary, /Root cause: A broker was stopped \(H-1\)\. Depends on a retracted claim: F-1/);
});

test("the inbox warns, and the dialogs that approve or log the action say what was retracted and why", async () => {
  assert.equal(countWarnings(readDialog(await retracted.readPage("?dialog=inbox"))), 2);
  for (const dialog of ["decide-action", "log-action"]) {
    const text = readDialog(await retracted.readPage(`?dialog=${dialog}&item=A-2`));
    assert.ok(text.includes(`F-1, “A broker is gone for good.”, was retracted: ${REASON}`), text);
  }
});

test("exports say that the finding was retracted, not the action", async () => {
  const management = await retracted.exportAs("management");
  assert.match(management, /^Restart the broker \(based on F-1 \(retracted\)\)\. \*\*\(Awaiting approval\)\*\*$/m);
  assert.match(management, /^Move the partitions \(based in part on a finding that was later retracted\) \*\*\(Awaiting approval\)\*\*$/m);
  assert.match(management, /^A broker was stopped \(based in part on a finding that was later retracted\)\./m);
  const internal = await retracted.exportAs("internal");
  const caution = "(based in part on a finding, “A broker is gone for good”, that was later retracted)";
  for (const claim of ["Move the partitions", "A broker was stopped"]) assert.ok(internal.includes(`\n${claim} ${caution}`), internal);
});

test("an action that was approved before the retraction returns to the banner until it is confirmed", async () => {
  const { send, retract, readPage } = await investigate("Approved first");
  for (const action of ["A-1", "A-2"]) await send("review-action", { action, approve: "true", why: "" });
  await send("set-next-step", { text: "Ben does A-1." });
  assert.doesNotMatch(await readPage(""), /aria-label="Decisions"/);
  await retract();
  const overview = await readPage("");
  assert.match(readBanner(overview), /To do: Restart the broker.*Depends on a retracted claim: “A broker/);
  assert.match(readPart(overview, 'aria-label="Summary"', "</section>"), /Next step\s*Out of date: Depends on a retracted claim.*Ben does/s);
  await send("affirm-claims", { claims: "A-1 H-1", why: "The broker is still down." });
  assert.doesNotMatch(await readPage(""), /aria-label="Decisions"/);
});

test("an approval that crosses the retraction is answered with the warning", async () => {
  const { send, retract } = await investigate("Approved late");
  await retract();
  const { hint } = await send("review-action", { action: "A-1", approve: "true", why: "" });
  assert.equal(hint, "A-1 is approved. Depends on a retracted claim: F-1.");
});

test("unlinking the retracted finding clears the hypothesis and the action that cites only it", async () => {
  const { call, retract } = await investigate("Unlinked");
  assert.deepEqual((await retract("F-2")).dependents.map(({ id }) => id).sort(), ["A-2", "H-1", "N-1"]);
  await call("/items/F-2", { meaning: "none", hypothesis: "H-1" });
  assert.equal((await call("/items/A-2")).warning, undefined);
});

test("an overstatement is retracted without refuting evidence", async () => {
  const { call, send, readPage } = await investigate("Overstated");
  const [field] = (await readPage("?dialog=retract&item=F-1")).match(/<input[^>]*name="killed_by"[^>]*>/);
  assert.doesNotMatch(field, /required/);
  await send("retract-and-rule-out", { claim: "F-1", killed_by: "", why: REASON });
  await call("/retractions", { claim: "F-2", reason: REASON });
  assert.deepEqual((await call("/findings")).items.map(({ status }) => status), ["retracted", "retracted", "active"]);
});

const listNoteEntries = (html) => [...html.matchAll(/<article[^>]*>/g)].filter(([tag]) => tag.includes("note-entry")).map(([tag]) => tag.match(/id="([^"]+)"/)[1]);

test("a retraction and a ruling are entries of the note at their own time, also at an earlier time", async () => {
  const { send, retract, readPage } = await investigate("News");
  const before = ["root-cause-H-1", "N-1", "ruled-out-H-2", "F-3", "F-2", "F-1"];
  assert.deepEqual(listNoteEntries(await readPage("")), before);
  await retract();
  await send("write-paragraph", { text: "We look again." });
  const overview = await readPage("");
  assert.deepEqual(listNoteEntries(overview), ["N-2", "R-1", ...before]);
  assert.match(readPart(overview, 'id="R-1"', "</article>"), /Ada retracted at.*A broker is gone for good\..*F-1.*One scrape does not show that\..*E-2.*the 4 items/s);
  assert.match(readPart(overview, 'id="ruled-out-H-2"', "</article>"), /Ada ruled out at.*The network is slow\..*The scrapes were answered\..*F-3/s);
  assert.match(readPart(overview.slice(overview.indexOf('id="F-1"')), "<s>", "</s>"), /A broker is gone for good/);
  assert.deepEqual(listNoteEntries(await readPage("?notes=2")), ["N-2", "R-1"]);

  const readAt = async (id) => readPage(`?at=${overview.slice(overview.indexOf(`id="${id}"`)).match(/datetime="([^"]+)"/)[1]}`);
  assert.deepEqual(listNoteEntries(await readAt("R-1")), ["R-1", ...before]);
  assert.deepEqual(listNoteEntries(await readAt("N-1")), before);
});

test("the wall's note starts with the retraction, and keeps the finding in its place", async () => {
  const note = readPart(await retracted.readPage("/wall"), 'aria-label="Running note"', "</section>");
  assert.match(note, /^[^.]*Ada retracted at[^.]*A broker is gone for good\..*One scrape.*Ada ruled out at.*The network is slow\..*The scrapes.*The others took over.*gone for good\.[^.]*Retracted/s);
});

test("the preview of a retraction lists what is flagged afterwards", async () => {
  const { slug, send, retract, readPage } = await investigate("Previewed");
  await send("write-stand", { text: "A broker was stopped (H-1)." });
  await send("set-next-step", { text: "Read the scrapes (F-3)." });
  await send("edit-report", { edit: JSON.stringify({ add: { heading: "Luck", text: "Only one broker went (F-1)." } }) });
  const preview = async (claim) => (await ada.get(`/rpc/retraction-preview?slug=${slug}&claim=${claim}`)).json();

  const items = await preview("F-1");
  assert.deepEqual(items.slice(0, 3).map(({ label }) => label), ["Status", "Root cause", "Post-mortem"]);
  assert.match(items[2].text, /Luck/);
  assert.ok(items.every(({ label }) => label !== "Next step"));
  assert.ok((await preview("F-3")).some(({ label, id }) => label === "Ruling out" && id === "H-2"));
  assert.match(await readPage("?dialog=retract&item=F-1"), /What rests on F-1/);
  const { dependents } = await retract();
  assert.deepEqual(items.flatMap(({ id }) => id ?? []).sort(), dependents.map(({ id }) => id).sort());
});

test("an edited update keeps its author and its flag, and is retracted over REST", async () => {
  const { slug, call, send, retract, readPage } = await investigate("Edited");
  await send("write-paragraph", { text: "Restart it because of F-1" });
  await retract();
  const { version } = await call("/items/N-2");
  await server.ben.send("revise-paragraph", { slug, paragraph: "N-2", bases: String(version), text: "Restart it, because of F-1" });
  const { author, edited_by: editors, retracted_dependencies: claims } = await call("/items/N-2");
  assert.deepEqual([author, editors, claims], ["Ada", ["Ben"], ["F-1"]]);
  assert.match(readPart(await readPage(""), 'id="N-2"', "</article>"), /Ada at \d\d:\d\d, edited by Ben.*Depends on a retracted claim/s);

  await send("write-paragraph", { text: "We wait for the restart (N-2)." });
  assert.deepEqual((await retract("N-2")).dependents.map(({ id }) => id), ["N-3"]);
  assert.equal((await call("/items/N-2")).status, "retracted");
  assert.match(await (await ada.get(`/i/${slug}/N-2`)).text(), /<s>.*Restart it, because of.*<\/s>/s);
});

test("editing one text of the summary leaves the flag on another, which saving it unchanged confirms", async () => {
  const { send, retract, readPage } = await investigate("Summary");
  const texts = { status: "It is gone (F-1).", impact: "Orders fail.", next_step: "Wait." };
  await send("update-summary", texts);
  await retract();
  const isFlagged = async () => /Depends on a retracted claim/.test(readDialog(await readPage("?dialog=summary")));
  await send("update-summary", { ...texts, impact: "All orders fail." });
  assert.equal(await isFlagged(), true);
  await send("update-summary", { ...texts, impact: "All orders fail." });
  assert.equal(await isFlagged(), false);
});

test("a hypothesis that is marked as only a trigger is an entry of the note", async () => {
  const { send, readPage } = await investigate("Demoted");
  await send("demote-hypothesis", { hypothesis: "H-1", why: "The stop only set it off (F-2)." });
  const overview = await readPage("");
  assert.equal(listNoteEntries(overview)[0], "ruled-out-H-1");
  assert.match(readPart(overview, 'id="ruled-out-H-1"', "</article>"), /Ada marked as only a trigger at.*The stop only set it off/s);
});

test("a search flags the texts that rest on a retracted root cause, on its page and over REST", async () => {
  const { slug, call, send, retract } = await investigate("Searched");
  await send("write-stand", { text: "The zeppelin broker was stopped (H-1)." });
  await send("write-impact", { text: "Quokka orders waited for the stopped broker." });
  const listWarnings = async (text) => (await call(`/search?text=${text}`)).items.map(({ warning }) => warning);
  assert.deepEqual(await listWarnings("zeppelin"), [undefined]);
  await retract("H-1");
  assert.deepEqual(await listWarnings("zeppelin"), ["Depends on a retracted claim."]);
  assert.deepEqual(await listWarnings("quokka"), ["Written before the root cause was retracted."]);
  assert.match(readPart(await (await ada.get("/search?q=zeppelin")).text(), 'aria-label="Results"', "</ol>"), /Depends on a retracted claim/);
  const { items } = await restClient(server.address, token, "").call("/incidents?text=zeppelin");
  assert.deepEqual(items.map((found) => [found.slug, found.summary_warning, found.matches[0].warning]), [[slug, "Depends on a retracted claim: H-1.", "Depends on a retracted claim."]]);
});

test("the timeline flags an entry that rests on a retracted finding, and cites it once", async () => {
  const { send, retract, readPage } = await investigate("Throttled");
  await send("save-entry", { at: "", text: "Throttling began (F-1)" });
  await retract();
  const [row] = (await readPage("/timeline")).match(/<li class="row entry">(?:(?!<\/li>).)*Throttling began.*?<\/li>/s);
  assert.equal(row.match(/data-item="F-1"/g).length, 1);
  assert.match(row, /Depends on a retracted claim/);
});

test("the time axis flags an entry that rests on a retracted finding, and no other", async () => {
  const { slug, send, retract, readPage } = await investigate("Flagged on the axis");
  await send("save-entry", { at: "now-10m", text: "Throttling began (F-1)" });
  await send("save-entry", { at: "now-5m", text: "Scrapes went on (F-3)" });
  const listFlagged = (markup) => listParts(markup, "axis-mark").filter((mark) => /data-item="M-/.test(mark)).map(toText).filter((text) => text.includes("Basis retracted"));
  assert.deepEqual(listFlagged((await loadRoom(ada, slug)).axis), []);
  await retract();
  for (const page of ["", "/wall", "/timeline"]) {
    const html = await readPage(page);
    assert.match(html, /class="axis-label">Scrapes went on</, page);
    assert.deepEqual(listFlagged(html).map((text) => text.split(": ").at(-1)), ["Throttling began Basis retracted"], page);
  }
});

test("without scripts, the dialog of a merge chooses nothing, and says which choice rules a hypothesis out", async () => {
  const { send, readPage } = await investigate("Merged");
  await send("note-hunch", { text: "It is DNS." });
  const html = await readPage("/hypotheses?dialog=merge-hypothesis&item=H-2");
  assert.doesNotMatch(html.match(/<dialog.*?<\/dialog>/s)[0], /\b(checked|selected)\b/);
  assert.deepEqual(readDialog(html).match(/Merging rules out H-\d/g), ["Merging rules out H-3"]);
});
