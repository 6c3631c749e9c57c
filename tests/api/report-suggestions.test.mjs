// Agents and reviewers suggest text for the post-mortem, and only a person puts it into the report.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, test } from "node:test";
import { ALL_APPENDICES } from "../browser/desk.mjs";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";
import { connectHttp, createToken, restClient } from "../support/agents.mjs";
import { DEFAULT_APPENDICES, confirmRedaction, loadSite } from "../support/forms.mjs";

/** A word that nothing but a suggestion contains. */
const WORD = "zqxjkv";
const SUGGESTIONS = "/post-mortem/suggestions";

const server = await startPrometheusRoom(async (_, response) => {
  response.writeHead(200, { "content-type": "application/json" }).end(await sample("prometheus3/range.json"));
});
const personalToken = createToken(server.data, "Script", { user: "Ada" });
const credential = createToken(server.data, "Writer", { user: "Ben", agent: true });
const agent = await connectHttp(server.address, credential);
const benId = (await loadSite(server.ben)).me.actor.id;
after(async () => {
  await agent.client.close();
  await server.stop();
});

/** Opens an incident that Ada coordinates. E-1 is a table, and E-2 a chart. Ben's agent has not joined it. */
async function openIncident() {
  const { slug } = await restClient(server.address, personalToken).call("/incidents", { title: "Checkout fails", solo: true });
  const rest = restClient(server.address, personalToken, `/incidents/${slug}`);
  const send = (endpoint, fields, person = server.ada) => person.send(endpoint, { slug, ...fields });
  await send("add-paste-dated", { stream: "prometheus", title: "Errors", text: "host,errors\nweb-01,53\nweb-02,17\n" });
  await rest.call("/queries", { stream: "prometheus", query: "up", from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" });
  const read = async (path, person = server.ada) => (await person.get(`/i/${slug}/${path}`)).text();
  return {
    slug,
    rest,
    send,
    read,
    edit: (edit, person) => send("edit-report", { edit: JSON.stringify(edit) }, person),
    suggest: (fields) => agent.call("suggest_section", { incident: slug, ...fields }),
    readSection: async (section) => (await agent.call("get_outline", { incident: slug, section })).sections[0],
    /** The headings of the tasks that lead to the post-mortem. */
    async listTasks(person) {
      const tasks = (await read("people?dialog=inbox", person)).matchAll(/<li[^>]*><div class="inbox-message task">.*?<b>([^<]*).*?<\/li>/gs);
      return [...tasks].filter(([row]) => row.includes(`href="/i/${slug}/post-mortem"`)).map(([, heading]) => heading);
    },
  };
}

test("an agent drafts a section with a citation and a figure after the incident is closed, and a person accepts it", async () => {
  const { rest, suggest, readSection, edit, read } = await openIncident();
  for (const status of ["resolved", "closed"]) await rest.call("/status", { status, reason: "Done." });
  const text = "web-01 had 53 errors (E-1).\n\n![The targets stayed up](E-2)";
  const { id, section } = await suggest({ heading: "Why then", before: "timeline", text, remark: WORD });
  const offered = await readSection(section);
  assert.deepEqual([offered.status, offered.suggestions.map((open) => [open.id, open.text, open.remark])], ["suggested", [[id, text, WORD]]]);

  await edit({ accept: { suggestion: id } });
  assert.deepEqual(await readSection(section), { key: section, heading: "Why then", status: "written", for_management: false, text });
  const archive = await read("post-mortem.tar");
  assert.match(archive, /## Why then\s+web-01 had 53 errors \[\d\][^#]*!\[The targets stayed up\]\(charts\//);
  assert.ok(!archive.includes(WORD));
});

test("the reply names a wrong number, and the corrected text replaces the first one", async () => {
  const { suggest, readSection } = await openIncident();
  const wrong = await suggest({ heading: "Errors", text: "web-01 had 35 errors (E-1)." });
  assert.deepEqual([wrong.numbers.map(({ nearest }) => nearest.value), wrong.warnings.length], [[53], 1]);
  const right = await suggest({ section: wrong.section, text: "web-01 had 53 errors (E-1)." });
  assert.deepEqual([right.numbers.map(({ status }) => status), right.warnings], [["found"], []]);
  const { heading, suggestions } = await readSection(wrong.section);
  assert.deepEqual([heading, suggestions.map(({ id }) => id)], ["Errors", [right.id]]);
});

const listTexts = ({ text, suggestions = [] }) => [text, ...suggestions.map((open) => open.text)];

test("a person's second suggestion leaves their first, and their text that a conflict kept", async () => {
  const { send, edit, readSection } = await openIncident();
  await edit({ write: { section: "summary", text: "By Ada." } });
  await edit({ write: { section: "summary", text: "At once.", base: 1 } }, server.ben);
  for (const text of ["First.", "Second."]) await send("suggest-for-report", { section: "summary", text }, server.ben);
  assert.deepEqual(listTexts(await readSection("summary")), ["By Ada.", "At once.", "First.", "Second."]);
});

test("a rewording is saved although its suggestion was replaced, and the released forms of accepting still work", async () => {
  const { send, edit, suggest, readSection } = await openIncident();
  const reword = ({ id, section }, text) => send("save-report-section", { section, text, "initial[suggestion]": id, "initial[text]": "Offered." });
  const outdated = await suggest({ section: "summary", text: "Offered." });
  await suggest({ section: "summary", text: "Corrected." });
  await reword(outdated, "Reworded.");
  assert.deepEqual(listTexts(await readSection("summary")), ["Reworded.", "Corrected."]);

  const byCommand = ({ id }, text) => edit({ accept: { suggestion: id, text } });
  for (const [accept, text] of [[reword, "Offered."], [reword, "Reworded."], [byCommand, "Reworded."]]) {
    const offered = await suggest({ heading: "Luck", text: "Offered." });
    await accept(offered, text);
    const section = await readSection(offered.section);
    assert.deepEqual([section.heading, ...listTexts(section)], ["Luck", text]);
  }
});

test("a text that accepting or restoring replaces is kept and can be put back, and is nobody's task", async () => {
  const { edit, suggest, readSection, listTasks } = await openIncident();
  await edit({ write: { section: "background", text: "Typed." } });
  await edit({ accept: { suggestion: (await suggest({ section: "background", text: "Offered." })).id } }, server.ben);
  const accepted = await readSection("background");
  assert.deepEqual([listTexts(accepted), await listTasks(server.ada)], [["Offered.", "Typed."], []]);
  await edit({ accept: { suggestion: accepted.suggestions[0].id } });
  assert.deepEqual(listTexts(await readSection("background")), ["Typed.", "Offered."]);
  await edit({ restore: { section: "background" } });
  assert.deepEqual(listTexts(await readSection("background")).slice(1), ["Offered.", "Typed."]);
});

test("the second of two simultaneous headings says so, and the first can be put back", async () => {
  const { send, edit, readSection } = await openIncident();
  const rename = (seen, heading, person) => send("save-report-section", { section: "impact", heading, "initial[heading]": seen }, person);
  await rename("Impact", "Damage");
  assert.match((await rename("Impact", "Cost", server.ben)).hint, /became “Damage”/);
  await edit({ accept: { suggestion: (await readSection("impact")).suggestions[0].id } });
  await rename("Damage", "Harm");
  const { heading, suggestions } = await readSection("impact");
  assert.deepEqual([heading, suggestions.map((open) => open.heading)], ["Harm", ["Cost"]]);
});

test("open suggestions count towards the limit on figures, and accepting or correcting one needs no room", async () => {
  const { rest, edit, suggest } = await openIncident();
  const figures = (count) => "![](E-1)\n\n".repeat(count);
  await edit({ write: { section: "background", text: figures(30) } });
  await suggest({ section: "background", text: figures(29) });
  const { id } = await suggest({ section: "background", text: figures(30) });
  await assert.rejects(rest.call(SUGGESTIONS, { section: "summary", text: figures(1) }), /61 figures, at most 60/);
  await assert.rejects(edit({ write: { section: "summary", text: figures(1) } }), /61 figures, at most 60/);
  await edit({ accept: { suggestion: id } });
});

test("the outline comes in pages with whole texts, and the figures of its guide are valid", async () => {
  const { slug, rest, suggest } = await openIncident();
  for (const section of ["summary", "background", "obstacles"]) await suggest({ section, text: "The disk filled. ".repeat(200) });
  const pages = [await agent.call("get_outline", { incident: slug })];
  while (pages.at(-1).next_cursor) pages.push(await agent.call("get_outline", { incident: slug, cursor: pages.at(-1).next_cursor }));
  assert.ok(pages.length > 1);
  assert.deepEqual(pages.flatMap(({ sections }) => sections), (await rest.call("/post-mortem/outline")).sections);
  for (const figure of pages[0].guide.match(/(?<=`)!\[.*?\)(?=`)/g)) await suggest({ section: "proof", text: figure.replace(/E-\d+/, "E-2") });
});

test("no export or version prints a suggestion that is open or dismissed, but the bundle keeps both", async () => {
  const { slug, rest, suggest, edit, send, read } = await openIncident();
  await suggest({ section: "summary", text: `Open ${WORD}`, remark: `Remark ${WORD}` });
  await suggest({ heading: `Heading ${WORD}`, text: `![Caption ${WORD}](E-2)` });
  await edit({ dismiss: { suggestion: (await suggest({ section: "impact", text: `Dismissed ${WORD}` })).id } });
  await send("publish-version", { profile: "internal", why: "Ready.", appendices: DEFAULT_APPENDICES });
  for (const query of [ALL_APPENDICES, "profile=management", "profile=customer", "version=1"]) {
    for (const format of ["md", "html", "tar"]) assert.ok(!(await read(`post-mortem.${format}?${query}`)).includes(WORD), `${format}?${query}`);
  }
  const resource = await agent.client.readResource({ uri: `inquest://${slug}/post-mortem` });
  assert.ok(!JSON.stringify([resource, await rest.call("/exports/post-mortem")]).includes(WORD));
  const bundle = JSON.stringify(await rest.call("/exports/bundle"));
  for (const kind of ["Open", "Remark", "Heading", "Caption", "Dismissed"]) assert.ok(bundle.includes(`${kind} ${WORD}`), kind);
});

test("an agent cannot accept its suggestion", async () => {
  const { slug, suggest, readSection } = await openIncident();
  const { id } = await suggest({ section: "background", text: WORD });
  const response = await fetch(`${server.address}/rpc/edit-report`, {
    method: "POST",
    headers: { authorization: `Bearer ${credential}`, accept: "application/json", "sec-fetch-site": "same-origin" },
    body: new URLSearchParams({ slug, command_id: randomUUID(), edit: JSON.stringify({ accept: { suggestion: id } }) }),
  });
  assert.deepEqual([response.status, (await readSection("background")).status], [401, "empty"]);
});

test("a redaction reaches the heading, the text and the remark, and the suggestion can still be accepted", async () => {
  const { rest, suggest, send, edit, readSection } = await openIncident();
  const { id, section } = await suggest({ heading: `About ${WORD}`, text: `Orders of ${WORD} failed.`, remark: `Ask ${WORD}.` });
  await confirmRedaction(send, { text: WORD, why: "A customer." });
  assert.ok(!JSON.stringify([await rest.call("/exports/bundle"), await rest.call("/post-mortem/outline")]).includes(WORD));
  await edit({ accept: { suggestion: id } });
  assert.equal((await readSection(section)).text, "Orders of [redacted] failed.");
});

test("a suggestion without a place or content is refused, and a repeated request is saved once", async () => {
  const { rest } = await openIncident();
  for (const fields of [{ text: WORD }, { section: "summary" }, { section: "nowhere", text: WORD }, { section: "summary", text: "x".repeat(20_001) }]) {
    assert.ok([404, 422].includes((await rest.send(SUGGESTIONS, fields)).status), JSON.stringify(fields).slice(0, 60));
  }
  const request = [SUGGESTIONS, { heading: "Luck", text: WORD }, { "idempotency-key": randomUUID() }];
  const { id } = await rest.call(...request);
  assert.equal((await rest.call(...request)).id, id);
  const { sections } = await rest.call("/post-mortem/outline");
  assert.deepEqual(sections.flatMap(({ suggestions = [] }) => suggestions.map((open) => open.id)), [id]);
});

test("a review stays in the reviewer's inbox until it is finished, although the incident is closed", async () => {
  const { rest, send, edit, listTasks } = await openIncident();
  await send("set-role", { member: benId, role: "responder" });
  await edit({ ask_for_review: { reviewer: benId } });
  await rest.call("/status", { status: "closed", reason: "Done." });
  assert.deepEqual([await listTasks(server.ada), await listTasks(server.ben)], [[], ["Ada asks you to review the post-mortem"]]);
  await edit({ approve: {} }, server.ben);
  assert.deepEqual(await listTasks(server.ben), []);
});

test("a review shows its answer and what has changed since, and only a bundle has its comment", async () => {
  const { slug, send, read, edit } = await openIncident();
  const readNotices = async () => (await (await server.ada.get(`/rpc/report-screen?slug=${slug}`)).json()).view.editor.notices.replace(/<.*?>/g, "");
  await send("set-role", { member: benId, role: "responder" });
  await edit({ ask_for_review: { reviewer: benId } });
  assert.match(await readNotices(), /^Waiting for a review by Ben\. Ada asked on .* UTC\.$/);
  await assert.rejects(send("comment-on-report", { text: " " }, server.ben), /422/);
  await send("comment-on-report", { text: `Explain ${WORD}.` }, server.ben);
  assert.match(await readNotices(), new RegExp(`^Ben commented on the report on .* UTC\\.Explain ${WORD}\\.$`));
  assert.match(await read("people?dialog=inbox"), /Ben commented on the post-mortem/);
  assert.doesNotMatch(await read(`post-mortem.md?${ALL_APPENDICES}`), new RegExp(WORD));
  assert.match(await read("post-mortem.json"), new RegExp(WORD));
  await confirmRedaction(server.ada.send, { slug, text: WORD, why: "A secret." });
  assert.match(await readNotices(), /Explain \[redacted\]\.$/);

  const { seq } = await edit({ write: { section: "impact", text: "Orders failed." } });
  await assert.rejects(edit({ approve: { base: seq - 1 } }, server.ben), /409.*Impact/);
  await edit({ approve: { base: seq } }, server.ben);
  await send("publish-version", { profile: "internal", appendices: DEFAULT_APPENDICES });
  assert.match(await readNotices(), /^Ben approved the report on [^.]* UTC\.$/);
  await send("write-stand", { text: "It is back." });
  assert.match(await readNotices(), /UTC\. The incident’s record has changed since\.$/);
  await edit({ write: { section: "impact", text: "All orders failed." } });
  assert.match(await readNotices(), /UTC\. It has been edited since\.$/);
});

test("open suggestions are one task for the coordinator, the agent's owner and the authors", async () => {
  const { rest, send, suggest, edit, listTasks } = await openIncident();
  await send("set-role", { member: benId, role: "responder" });
  const open = [await rest.call(SUGGESTIONS, { section: "summary", remark: WORD })];
  for (const section of ["impact", "background"]) open.push(await suggest({ section, text: WORD }));
  for (const person of [server.ada, server.ben]) assert.deepEqual(await listTasks(person), ["The post-mortem has 2 suggestions"]);
  await edit({ write: { section: "obstacles", text: "No alert fired." } }, server.ben);
  assert.deepEqual(await listTasks(server.ben), ["The post-mortem has 3 suggestions"]);
  for (const { id } of open) await edit({ dismiss: { suggestion: id } });
  for (const person of [server.ada, server.ben]) assert.deepEqual(await listTasks(person), []);
});
