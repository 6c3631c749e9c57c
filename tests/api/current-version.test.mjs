// What later events mean for a published post-mortem: its label, its comparison with the draft, and retractions.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { until } from "../browser/desk.mjs";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { answerAsQueue, buildGroup, createGate, describeSource, startAlertServer, startWatchedSource, toTime } from "../support/alerts.mjs";
import { openCase } from "./proof.mjs";
import { importWithPart } from "../support/bundles.mjs";
import { createJoinLink, loadFrame } from "../support/forms.mjs";

const stream = "prometheus";
const UPDATED = "Version 1, with later measurements or alerts";

const server = await startPrometheusRoom((_, response) => response.writeHead(404).end());
after(() => server.stop());
const token = createToken(server.data, "Script", { user: "Ada" });

function connect({ ada }, slug) {
  const send = (endpoint, fields) => ada.send(endpoint, { slug, ...fields });
  const get = async (endpoint, query) => (await ada.get(`/rpc/${endpoint}?slug=${slug}&${query}`)).json();
  const read = async (query) => (await ada.get(`/i/${slug}/post-mortem.md?${query}`)).text();
  return {
    slug, send, get, read,
    edit: (change) => send("edit-report", { edit: JSON.stringify(change) }),
    publish: (profile) => send("publish-version", { profile, why: "Ready.", appendices: "evidence" }),
    /** The export's label without its date. The preview, which has only the appendix of evidence, must have the same. */
    async readLabel(profile, appendices = "evidence") {
      const [label] = (await read(`profile=${profile}&appendices=${appendices}`)).match(/Draft|Version \d[^:\n]*/);
      if (appendices === "evidence") assert.ok((await get("report-screen", `profile=${profile}&is_preview=true`)).view.preview.html.includes(label));
      return label;
    },
  };
}

/** F-1 is the cause, and the summary cites F-2. Nothing uses F-3, and E-4 can refute any of them. */
async function openReport() {
  const { slug, call, paste } = await openCase(server, token, stream);
  for (const text of ["lock", "queue", "weather"]) await paste(text);
  await call("/findings", { stream, text: "A lock was held.", evidence: ["E-1"], meaning: "cause", hypothesis: "Something blocks." });
  await call("/findings", { stream, text: "The queue grew.", evidence: ["E-2"] });
  await call("/findings", { stream, text: "It rained.", evidence: ["E-3"] });
  await paste("refutation");
  const report = connect(server, slug);
  await report.edit({ write: { section: "summary", text: "Orders waited (F-2).\n\nThey arrived." } });
  return { ...report, call, retract: (claim) => call("/retractions", { claim, reason: "Misread.", refuted_by: ["E-4"] }) };
}

test("a version stays current through a review and other audiences' versions, until a person changes the report", async () => {
  const { slug, call, send, edit, publish, readLabel } = await openReport();
  await publish("internal");
  await send("sign", { version: "1" });
  const { address } = await createJoinLink(send, { role: "investigator", hours: "1" });
  await server.ben.send("join", { secret: address.split("/").at(-1) });
  const { me } = await loadFrame(server.ben, slug);
  await edit({ ask_for_review: { reviewer: me.actor.id } });
  await call("/post-mortem/suggestions", { section: "summary", text: "Orders were late." });
  await send("set-alias", { name: "Orders", alias: "Requests" });
  await publish("management");
  await send("accept-for-customers", { title: "Late orders", text: "We are sorry." });
  await publish("customer");
  const readLabels = () => Promise.all(["internal", "management", "customer"].map((profile) => readLabel(profile)));
  assert.deepEqual(await readLabels(), ["Version 1", "Version 2", "Version 3"]);
  assert.equal(await readLabel("internal", "note"), "Version 1, with other appendices");

  await edit({ write: { section: "summary", text: "Orders were lost." } });
  assert.deepEqual(await readLabels(), ["Draft", "Draft", "Version 3"]);
});

test("each version names the later retractions of what it rests on, and stays as it was", async () => {
  const { publish, retract, read, get } = await openReport();
  const listLater = async () => (await get("report-screen", "profile=internal")).view.preview.later_retractions;
  await publish("internal");
  const published = await read("version=1");
  await retract("F-3");
  assert.deepEqual(await listLater(), []);
  await retract("F-2");
  await publish("management");
  await retract("F-1");
  assert.deepEqual(await listLater(), [{ version: 1, claims: ["F-2", "F-1"] }, { version: 2, claims: ["F-1"] }]);
  assert.equal(await read("version=1"), published);
});

test("the comparison with the draft has changed paragraphs, figures, headings and the order", async () => {
  const { publish, edit, get } = await openReport();
  let version = 0;
  async function compare(change) {
    await publish("internal");
    version += 1;
    await edit(change);
    return get("since", `version=${version}`);
  }
  const write = (ending) => ({ write: { section: "summary", text: `Orders waited (F-2).\n\n${ending}` } });
  assert.deepEqual(await compare(write("They were lost.")), [
    { section: "Summary", was: null, now: "They were lost." },
    { section: "Summary", was: "They arrived.", now: null },
  ]);
  await edit(write("![The queue](E-2)"));
  assert.match((await compare(write("![The backlog](E-2)")))[0].now, /The backlog/);
  assert.notDeepEqual(await compare(write("![The backlog](E-2:1)")), []);
  await edit({ write: { section: "background", text: "Orders pass a queue." } });
  assert.deepEqual(await compare({ rename: { section: "background", heading: "Basics" } }), [{ section: "Heading", was: "How this normally works", now: "Basics" }]);
  assert.match((await compare({ move: { section: "background", before: "summary" } }))[0].now, /^Basics, Summary/);
});

test("a report that is published before its fix is measured", async (context) => {
  const now = Math.floor(Date.now() / 1000);
  const [fault, fixed] = [now - 300, now - 100];
  let gate;
  const source = await startWatchedSource(context, async (request) => {
    await gate?.promise;
    const data = answerAsQueue(request);
    for (const point of data.result?.[0]?.values ?? []) point[1] = point[0] > fault && (!gate || point[0] <= fixed) ? "500" : "3";
    return data;
  });
  const site = await startAlertServer(context, describeSource("metrics", "prometheus", source));
  const group = buildGroup("Backlog", { started: fault + 30 });
  const { slug, send, read, publish, readLabel } = connect(site, await site.notify(group));
  const call = (path, body) => site.api.call(`/incidents/${slug}${path}`, body);
  await site.waitForEnd(slug);
  await call("/hypotheses", { text: "Consumers are missing.", tests: [{ stream: "metrics", refuted_if: "All of them run." }] });
  await site.ben.send("own-stream", { slug, stream: "metrics", owner: (await loadFrame(site.ben, slug)).me.actor.id });
  const ben = restClient(site.address, createToken(site.data, "Laptop", { user: "Ben" }), `/incidents/${slug}`);
  await ben.call("/findings", { stream: "metrics", text: "The queue is full.", evidence: ["E-2"], meaning: "supports", hypothesis: "H-1" });
  await send("mark-root-cause", { hypothesis: "H-1", conclusion: "Consumers are missing." });
  gate = createGate();
  await send("record-action", { text: "Add consumers (H-1)", at: toTime(fixed) });
  const overview = await (await site.ada.get(`/i/${slug}`)).text();
  const [, draft] = overview.match(/name="status" value="(Root cause: [^"]*Done: [^"]*)"/);
  await send("accept-drafts", { status: draft });
  await publish("management");
  const published = await read("version=1");

  await site.notify(group);
  await site.notify({ ...group, alerts: [{ ...group.alerts[0], status: "resolved", endsAt: toTime(fixed) }] });
  gate.resolve();
  const report = await until("the verdict", async () => (await read("profile=management")).match(/Measured: recovered/)?.input);

  await context.test("is no draft, and does not pass for the published one", async () => {
    assert.equal(await readLabel("management"), UPDATED);
    assert.equal(await read("version=1"), published);
  });
  await context.test("does not start to repeat its root cause", () => assert.doesNotMatch(report, /Root cause: Consumers/));
  await context.test("gives the recovery one time", () => assert.match(report, /fell from 500 to 3, and the failure stopped at (once|about [\d:]+)\./));
  await context.test("counts the repair in favour of its cause", () => assert.match(report, /A measured improvement followed its repair/));
  await context.test("is a draft once a person rewords the alert", async () => {
    await send("save-entry", { entry: "M-1", entry_type: "alert", text: "The queue was full.", at: toTime(fault + 30), precision: "second", evidence: "E-1" });
    assert.equal(await readLabel("management"), "Draft");
  });
  await context.test("prints only what a person has added to a drafted summary", async () => {
    const copy = connect(site, await importWithPart(site, slug, "summary", `${draft} Nothing was lost.`));
    assert.match(await copy.read("profile=management"), /^Nothing was lost/m);
  });
});
