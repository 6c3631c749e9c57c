// The proof of a finding whose stored view has `is_legacy`. excerpts.test.mjs has the proofs of other findings.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startRoom, startSource } from "../browser/stub.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { importCopy } from "../support/bundles.mjs";
import { succeed } from "../support/released.mjs";
import { openCase } from "./proof.mjs";

const stream = "logs";
const CLAIM = "Workers waited for 567 connections.";
const STORED_VIEW = { evidence: null, lines: [], from: null, to: null, hidden_series: [], draft: "", title: "", is_alone: false, is_hidden: false, is_legacy: true };

const source = await startSource((_, response) => response.end("{}"));
const server = await startRoom(`[[source]]\nname = "${stream}"\nkind = "search"\nurl = "${source.address}"\n`, stream);
after(async () => {
  await server.stop();
  source.close();
});
const token = createToken(server.data, "Script", { user: "Ada" });

/** Records a cause, and returns the slug of a copy in which its finding has the stored view in place of a title. */
async function importFinding(incident, text, evidence) {
  await incident.call("/findings", { stream, text, title: "Workers waited", evidence, meaning: "cause", hypothesis: "Something broke." });
  return importCopy(server, incident.slug, (_, record) => {
    const event = JSON.parse(record.body);
    if (event.item !== "F-1" || event.attribute !== "title") return;
    Object.assign(record, { version: 2, body: JSON.stringify({ ...event, attribute: "proof_view", value: STORED_VIEW }) });
  });
}

/** The finding rests on two pasted texts. E-1 has the claim's words as its title, and E-2 has its number. */
async function importWithTwoResults() {
  const incident = await openCase(server, token, stream);
  const { id: titled } = await incident.call("/evidence", { stream, title: CLAIM, text: "state=unknown" });
  return importFinding(incident, CLAIM, [titled, await incident.paste("count=567")]);
}

const readReport = (slug) => restClient(server.address, token, `/incidents/${slug}`).call("/exports/post-mortem");
/** The pasted texts that a report shows before its appendices. */
const listShown = (report) => report.split("## Appendix")[0].match(/state=unknown|count=567|pool_\w+=busy/g);

test("the result with the claim's number is the proof, also in an export from the command line", async () => {
  const slug = await importWithTwoResults();
  assert.deepEqual(listShown(await readReport(slug)), ["count=567"]);
  assert.deepEqual(listShown(succeed(["export", slug, "--data", server.data]).stdout), ["count=567"]);
});

test("picked lines replace a whole result, and are all printed beneath the step", async () => {
  const incident = await openCase(server, token, stream);
  const lines = Array.from({ length: 40 }, (_, index) => `pool_${index}=busy`);
  const whole = await incident.paste("pool_all=busy");
  const picked = await incident.paste(lines.join("\n"));
  const slug = await importFinding(incident, `The pools were busy (${picked}:1-40).`, [whole, picked]);
  assert.deepEqual(listShown(await readReport(slug)), lines);
});

test("an editor's figure overrides it", async () => {
  const slug = await importWithTwoResults();
  await server.ada.send("change-figure", { slug, section: "proof", slot: '{"generated":"F-1"}', "figure[shows]": "![](E-1)", "figure[lines]": "1" });
  assert.deepEqual(listShown(await readReport(slug)), ["state=unknown"]);
});
