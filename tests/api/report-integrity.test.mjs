// What an author wrote and chose survives redactions and unusual markup, and never hides a retraction.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { createToken } from "../support/agents.mjs";
import { openCase } from "./proof.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { loadDraft } from "../support/report.mjs";

const stream = "prometheus";
const server = await startPrometheusRoom((_, response) => response.writeHead(404).end());
after(() => server.stop());
const token = createToken(server.data, "Script", { user: "Ada" });

/** F-1 is the cause in H-1, and rests on E-1, which E-2 refutes. */
async function start() {
  const { slug, call, paste } = await openCase(server, token, stream);
  for (const text of ["pool: exhausted", "gauge: broken"]) await paste(text);
  await call("/findings", { stream, text: "The pool ran dry.", evidence: ["E-1"], meaning: "cause", hypothesis: "The pool is too small." });
  const send = (endpoint, fields) => server.ada.send(endpoint, { slug, ...fields });
  const edit = (change) => send("edit-report", { edit: JSON.stringify(change) });
  return {
    call,
    send,
    edit,
    write: (text) => edit({ write: { section: "summary", text } }),
    read: async (ending = "md?appendices=evidence") => (await server.ada.get(`/i/${slug}/post-mortem.${ending}`)).text(),
    readDraft: () => loadDraft(server.ada, slug),
    retract: () => call("/retractions", { claim: "F-1", reason: "The gauge was broken.", refuted_by: ["E-2"] }),
  };
}

test("redacting a word that also names a section or a field keeps the author's choices", async () => {
  const { call, send, edit, write, read } = await start();
  const words = ["summary", "section", "removed", "heading", "timeline", "shown"];
  await call("/timeline", { text: "Lunch arrived", at: "now" });
  await write(words.join(" "));
  await edit({ add: { heading: "Luck", text: "It was night." } });
  await edit({ include: { section: "root-cause", is_included: false } });
  await edit({ show_row: { row: "M-1", is_shown: false } });
  for (const text of words) await confirmRedaction(send, { text, why: "A code name." });
  const report = await read();
  assert.match(report, /(\\\[redacted\\\]\s){6}[^]*## Luck\s+It was night/);
  assert.doesNotMatch(report, /Lunch|## Root cause/);
  assert.doesNotMatch(await read("md?profile=management"), /too small/);
});

test("the figure of a finding forgets its hidden series once all its evidence is redacted", async () => {
  const { call, send, write, read } = await start();
  await call("/findings", { stream, text: "Both agree.", evidence: ["E-1", "E-2"] });
  await write("![](F-1?hide=web-1)\n\n![](F-2?hide=web-2)");
  await confirmRedaction(send, { evidence: "E-1", why: "A customer." });
  assert.deepEqual((await read("json")).match(/web-\d/g), ["web-2"]);
  await confirmRedaction(send, { evidence: "E-2", why: "A customer." });
  assert.doesNotMatch(await read("json"), /web-\d/);
});

test("a caption that cites a retracted finding has a warning", async () => {
  const { write, read, retract } = await start();
  await write("![No connection was free (F-1)](E-2)");
  assert.doesNotMatch(await read(), /Caption depends/);
  await retract();
  for (const ending of ["md", "html", "md?profile=management"]) assert.match(await read(ending), /Caption depends on a retracted claim/, ending);
});

test("quoting a confirmed finding does not clear the other sentences of a section", async () => {
  const { call, send, write, read, readDraft, retract } = await start();
  await call("/findings", { stream, text: "Orders waited (F-1).", evidence: ["E-1"] });
  await write("Orders waited (F-1). No connection was free (F-1).");
  await retract();
  await send("affirm-claims", { claims: "F-2", why: "The log shows it too." });
  for (const ending of ["md", "md?profile=management"]) assert.match(await read(ending), /No connection was free.*later retracted/, ending);
  assert.equal((await readDraft()).sections.find(({ key }) => key === "summary").flagged.length, 2);
});

test("a figure follows the table, quote, heading or emphasis that it would break", async () => {
  const { write, read } = await start();
  for (const [text, expected] of [
    ["| a | b |\n|---|---|\n| x | ![Gauge](E-2) |\n| y | ![Pool](E-1) |\n\nEnd.", /\| x \| Gauge \|\n\| y \| Pool \|\s+\*\*Gauge[^#]*\*\*Pool[^#]*End\./],
    ["> See ![Gauge](E-2) here.", /> See Gauge here\.\s+\*\*Gauge/],
    ["### See ![Gauge](E-2) here", /### See Gauge here\s+\*\*Gauge/],
    ["~~See ![Gauge](E-2) here.~~", /\n~~See Gauge here\.~~\s+\*\*Gauge/],
    ["1. **One** ![Gauge](E-2)\n2. Two", /1\. \*\*One\*\*\s+\*\*Gauge[^#]*2\. Two/],
  ]) {
    await write(text);
    assert.match(await read(), expected);
  }
});

test("each paragraph of a step's reasoning stays tied to its finding once an author takes it over", async () => {
  const { call, edit, read, readDraft } = await start();
  const reasoning = "Workers waited.\n\nNone was served.\n\n```\nfree=0\n```";
  await call("/findings", { stream, text: "Orders failed.", evidence: ["E-1"], reasoning, meaning: "effect", hypothesis: "H-1" });
  const { source } = (await readDraft()).sections.find(({ key }) => key === "proof");
  assert.match(source, /free=0\n```\n/);
  await edit({ write: { section: "proof", text: source } });
  await call("/retractions", { claim: "F-2", reason: "The gauge was broken.", refuted_by: ["E-2"] });
  assert.match(await read(), /Workers waited.*later retracted.*\s+None was served.*later retracted/);
});
