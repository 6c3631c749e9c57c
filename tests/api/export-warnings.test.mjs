// An export keeps its warnings and its audience, whatever its author types.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { importWithPart } from "../support/bundles.mjs";
import { succeed } from "../support/released.mjs";
import { loadDraft } from "../support/report.mjs";
import { openCase } from "./proof.mjs";

const stream = "prometheus";
const server = await startPrometheusRoom((_, response) => response.writeHead(404).end());
after(() => server.stop());
const token = createToken(server.data, "Script", { user: "Ada" });

const AUDIENCES = ["internal", "management", "customer"];
const FORMATS = ["md", "html", "tar"];
const OWN_WORDS = "Too few connections made requests queue";
const OBJECTION = "Somebody misread the gauge";

/** H-1 is the marked root cause. It rests on F-1 and E-1, which E-2 refutes. */
async function start() {
  const { slug, call, paste } = await openCase(server, token, stream);
  for (const text of ["pool: exhausted", "gauge: broken"]) await paste(text);
  const send = (endpoint, fields) => server.ada.send(endpoint, { slug, ...fields });
  const edit = (change) => send("edit-report", { edit: JSON.stringify(change) });
  const readPage = async (path) => (await server.ada.get(`/i/${slug}/${path}`)).text();
  const readDraft = () => loadDraft(server.ada, slug);
  async function markCause(hypothesis, conclusion, finding, evidence) {
    await call("/findings", { stream, text: finding, evidence: [evidence], meaning: "cause", hypothesis: conclusion });
    await send("mark-root-cause", { hypothesis, conclusion });
  }
  await markCause("H-1", "The pool was too small.", "The pool ran dry.", "E-1");
  return {
    slug,
    call,
    send,
    edit,
    readPage,
    readDraft,
    write: (section, text, basis) => edit({ write: { section, text, basis } }),
    read: (profile, format = "md") => readPage(`post-mortem.${format}?profile=${profile}`),
    readSection: async (wanted) => (await readDraft()).sections.find(({ key }) => key === wanted),
    retract: (claim) => call("/retractions", { claim, reason: "The gauge was broken.", refuted_by: ["E-2"] }),
    markOtherCause: () => markCause("H-2", "A broken gauge shed the load.", "The gauge was stuck.", "E-2"),
    accept: (text) => send("accept-for-customers", { title: "Slow orders", text }),
  };
}

test("editing the fix leaves its command out of the text and of the report for management", async () => {
  const { call, send, write, read, readSection, readDraft, edit } = await start();
  await call("/actions", { text: "Flush the cache", command: "cachectl flush", done_at: "now" });
  await call("/actions", { text: "Restart the vault", command: "ssh vault-7 restart\nssh vault-8 restart", done_at: "now" });
  await send("resolve-with-fixes", { summary: "It ended.", "answers[fixes][]": "A-2" });
  assert.match(await read("internal"), /vault-8 restart`\s+The timeline has 1 other action/);
  for (const { key, source } of (await readDraft()).sections) assert.doesNotMatch(source, /ssh|cachectl/, key);

  await write("resolution", `${(await readSection("resolution")).source}\n\nIt worked.`);
  await edit({ show_to_management: { section: "timeline", is_shown: true } });
  for (const format of FORMATS) assert.doesNotMatch(await read("management", format), /ssh vault|cachectl/, format);
  assert.match(await read("internal"), /It worked\.\s+`ssh vault-7 restart`/);

  await write("resolution", "We ran `ssh vault-7 restart`.");
  assert.match(await read("management"), /We ran `ssh vault-7 restart`\./);
});

const wordings = {
  "follows the record": () => {},
  "is in the author's own words": ({ write }) => write("root-cause", `${OWN_WORDS}.`),
  "is cited in the label of a link": ({ write }) => write("root-cause", `[${OWN_WORDS} (H-1)](https://example.com).`),
  async "is only in the summary"({ write, edit }) {
    await write("summary", `${OWN_WORDS}.`);
    await edit({ include: { section: "root-cause", is_included: false } });
  },
};
for (const [name, word] of Object.entries(wordings)) {
  test(`every export says that the root cause was retracted, if it ${name}`, async () => {
    const incident = await start();
    await word(incident);
    await incident.accept(`${OWN_WORDS}.`);
    for (const profile of AUDIENCES) assert.doesNotMatch(await incident.read(profile), /retracted/, profile);
    await incident.retract("H-1");
    for (const profile of AUDIENCES) {
      for (const format of FORMATS) assert.match(await incident.read(profile, format), /The root cause was retracted\./, `${profile} ${format}`);
    }
  });
}

test("the command line and REST say that the root cause was ruled out", async () => {
  const { slug, call, write } = await start();
  await write("root-cause", `${OWN_WORDS}.`);
  await call("/findings", { stream, text: "The pool had room.", evidence: ["E-2"], meaning: "rules_out", hypothesis: "H-1" });
  const printed = succeed(["export", slug, "--data", server.data, "--format", "md", "--profile", "management"]).stdout;
  for (const report of [printed, await call("/exports/post-mortem?format=markdown")]) {
    assert.match(report, /The root cause was ruled out\.[^]*requests queue\. .*a cause that was ruled out/);
  }
});

test("a cause in the author's own words is tagged until they have kept it for another cause", async () => {
  const { write, read, readSection, retract, accept, markOtherCause } = await start();
  const tagged = /requests queue\. .*May give a cause that was retracted/;
  const save = async (text) => write("root-cause", text, (await readSection("root-cause")).basis);
  await save(`${OWN_WORDS}.`);
  await accept(`${OWN_WORDS}.`);
  await retract("H-1");
  assert.match(await read("management"), tagged);
  await save(`Sadly: ${OWN_WORDS}.`);
  await markOtherCause();
  assert.match(await read("management"), tagged);
  assert.match(await read("customer"), /An earlier root cause was retracted/);

  await save(`Sadly: ${OWN_WORDS}.`);
  await accept("A faulty sensor slowed orders.");
  assert.doesNotMatch(await read("management"), tagged);
  assert.match(await read("management"), /An earlier root cause was retracted/);
  assert.doesNotMatch(await read("customer"), /retracted/);
});

test("a cause in the author's own words is tagged when the finding behind it is retracted", async () => {
  const { slug, write, edit, read, retract } = await start();
  await write("root-cause", `${OWN_WORDS}.`);
  await retract("F-1");
  assert.match(await read("management"), /requests queue\. .*Depends on a retracted claim/);
  await edit({ restore: { section: "root-cause" } });
  const copy = await importWithPart(server, slug, "hypotheses", `${OWN_WORDS}.`);
  await restClient(server.address, token).call(`/incidents/${copy}/retractions`, { claim: "H-1", reason: "The gauge was broken.", refuted_by: ["E-2"] });
  const report = await (await server.ada.get(`/i/${copy}/post-mortem.md?profile=management`)).text();
  assert.match(report, /requests queue\. .*May give a cause that was retracted/);
});

test("a retracted claim in the label of a link is flagged like any other citation", async () => {
  const { write, edit, read, readSection, retract } = await start();
  await write("summary", "[No connection was **free (F-1)**](https://example.com/a). See https://example.com/?id=F-1 too.");
  await retract("F-1");
  for (const profile of ["internal", "management"]) {
    assert.match(await read(profile), /\(F-1\)\*\*\]\(<https:\/\/example\.com\/a>\) \(based on a finding.* later retracted\)\. See \S+ too\./, profile);
  }
  const { flaggedBeliefs } = await readSection("summary");
  assert.deepEqual(flaggedBeliefs, [{ sentence: "No connection was free (F-1).", retracted: ["F-1"] }]);
  await edit({ keep_as_past_belief: { section: "summary", belief: flaggedBeliefs[0] } });
  assert.match(await read("management"), /example\.com\/a>\) \(a past belief/);
});

test("a published version stays as it is, while its page and the dialog of Publish warn", async () => {
  const { send, write, readPage, retract } = await start();
  const publish = () => send("publish-version", { profile: "management", why: "For the board.", appendices: "" });
  const readVersion = (version) => readPage(`post-mortem.html?version=${version}`);
  const readDialog = async () => (await readPage("post-mortem?dialog=publish")).match(/<dialog[^]*?Publish a version[^]*?<\/dialog>/)[0];
  const warning = /Version 1 was published before its root cause was retracted/;
  await write("root-cause", `${OWN_WORDS}.`);
  await publish();
  const published = await readVersion(1);
  assert.doesNotMatch(await readDialog(), /retracted/);

  await retract("H-1");
  assert.equal(await readVersion(1), published);
  assert.match(await readPage("post-mortem"), warning);
  assert.match(await readDialog(), /The root cause was retracted/);

  await publish();
  assert.match(await readVersion(2), /The root cause was retracted/);
  assert.doesNotMatch(await readPage("post-mortem"), warning);
});

test("a disputed finding is marked in the author's own words, in a figure and as a reason to rule out a cause", async () => {
  const { call, write, read } = await start();
  await call("/findings", { stream, text: "No packet was lost.", evidence: ["E-2"], meaning: "rules_out", hypothesis: "The network was slow." });
  await write("root-cause", `${OWN_WORDS}.`);
  await write("summary", "![The pool](F-1)\n\n![The network held (F-2)](E-2)");
  for (const finding of ["F-1", "F-2"]) await call(`/items/${finding}`, { dispute: OBJECTION });
  for (const profile of ["internal", "management"]) {
    const report = await read(profile);
    assert.match(report, /requests queue\. .*Based on a disputed finding/, profile);
    assert.match(report, /No packet was lost.*based on a disputed finding/, profile);
    assert.match(report, /Disputed finding[^]*Caption depends on a disputed finding/, profile);
  }
});

test("only the internal export quotes a dispute, even if management gets every section", async () => {
  const { call, send, edit, write, read, readDraft, accept } = await start();
  await send("add-refuter", { hypothesis: "H-1", stream, observation: "The pool has room" });
  await call("/findings", { stream, text: "The pool had no room.", evidence: ["E-1"], question: "Q-1", result: "not_refuted" });
  await call("/items/Q-1", { dispute: `${OBJECTION} in the test.` });
  await call("/items/F-1", { dispute: `${OBJECTION} at first.` });
  await accept("The pool ran dry (F-1).");
  assert.match(await read("customer"), /disputed/);

  const sections = (await readDraft()).sections.filter(({ is_appendix }) => !is_appendix);
  for (const { key } of sections) await edit({ show_to_management: { section: key, is_shown: true } });
  async function assertAudiences() {
    for (const format of FORMATS) {
      for (const ending of ["at first", "in the test"]) assert.match(await read("internal", format), new RegExp(`${OBJECTION} ${ending}`), format);
      for (const profile of ["management", "customer"]) assert.doesNotMatch(await read(profile, format), new RegExp(OBJECTION), `${profile} ${format}`);
    }
  }
  await assertAudiences();
  for (const { key, source } of sections) if (source) await write(key, source);
  await assertAudiences();
});
