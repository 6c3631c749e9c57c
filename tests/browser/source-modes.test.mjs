// Stressed and paused sources, judged by the requests that reach the source.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { connectHttp, createToken, restClient } from "../support/agents.mjs";
import { until } from "./desk.mjs";
import { openIncident } from "../support/operator.mjs";
import { addOutsiders } from "../support/outsiders.mjs";
import { sample, startPrometheusRoom } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { chooseFromMenu, dialog, submitDialog } from "./ui.mjs";

// Ada restricts the source in `server.slug`. Ben queries it in `other`.
let server, root, other, ben;
const requests = [];
/** One function for each query of the metric `held`, which lets the source answer it. */
const held = [];
const stream = "prometheus";
const window = { from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" };

before(async () => {
  server = await startPrometheusRoom(async (request, response, body) => {
    requests.push(new URLSearchParams(body).get("query") ?? request.url);
    if (body.includes("held")) await new Promise((release) => held.push(release));
    if (body.includes("failing")) return response.writeHead(504).end();
    response.writeHead(200, { "content-type": "application/json" }).end(await sample("prometheus3/range.json"));
  });
  ({ root } = await addOutsiders(server));
  other = await openIncident(server.ben, "Other", { "sources[0]": stream, solo: "on" });
  ben = restClient(server.address, createToken(server.data, "Script", { user: "Ben" }), `/incidents/${other}`);
});
after(() => server?.stop());

const setMode = (mode) => server.ada.send("set-source-mode", { slug: server.slug, source: stream, mode, why: "Out of memory." });
const run = async (query, options) => (await ben.send("/queries", { stream, query, ...window, ...options })).body;
const waitForEnd = ({ id }) =>
  until(`the end of ${id}`, async () => {
    const { progress } = (await (await server.ben.get(`/i/${other}/state`)).json()).state.evidence[id].what.run;
    return progress !== "pending" && progress;
  });

test("an agent marks a source as stressed, and another incident gets offers that pass", async (context) => {
  const agent = await connectHttp(server.address, createToken(server.data, "Lead", { incident: server.slug, role: "coordinator" }));
  context.after(() => agent.client.close());
  assert.match((await agent.refuse("set_source_mode", { stream, mode: "stressed" })).detail, /reason/);
  await agent.call("set_source_mode", { stream, mode: "stressed", reason: "Slow." });
  requests.length = 0;
  assert.deepEqual((await ben.call(`/source?stream=${stream}`)).restriction, { mode: "stressed", reasons: ["Slow."] });
  const { code, offers } = await run("rate(errors[1d])", { from: "2026-09-09T13:00:00Z" });
  assert.deepEqual([code, offers[0].arguments.from], ["query_rejected", "2026-09-10T12:10:00Z"]);
  for (const offer of offers) await ben.call("/queries", { stream, ...offer.arguments });
  assert.deepEqual(requests, ["max", "min", "sum"].map((name) => `${name}(rate(errors[1h]))`));
  await assert.rejects(server.ben.send("pin-watch", { slug: other, evidence: "E-1", every_secs: "60" }), /409/);
});

test("a stressed source gets a failed query again only with a shorter window", async () => {
  await setMode("stressed");
  assert.equal((await run("sum(failing)")).outcome, "failed");
  const [offer] = (await run("sum(failing)")).offers;
  assert.equal(offer.arguments.from, "2026-09-10T13:05:00Z");
  await ben.call("/queries", { stream, ...offer.arguments });
  assert.equal(requests.filter((query) => query === "sum(failing)").length, 2);
});

test("copies that were queued behind a failed query do not reach a stressed source", async () => {
  await setMode("stressed");
  requests.length = 0;
  const copies = await Promise.all([1, 2, 3].map(() => run("sum(held_failing)", { wait_secs: 0 })));
  await until("the first copy", () => held.length === 1);
  held.pop()();
  const ends = await Promise.all(copies.map(waitForEnd));
  assert.deepEqual(ends.map((end) => end.ended?.how ?? "answered").sort(), ["answered", "refused", "refused"]);
  assert.deepEqual(requests, ["sum(held_failing)"]);
});

test("queries that are already queued obey a new restriction", async () => {
  await setMode("normal");
  const running = await Promise.all([1, 2, 3, 4].map(() => run("held", { wait_secs: 0 })));
  await until("four running queries", () => held.length === 4);
  const queued = [];
  for (const query of ["raw", "sum(held)", "sum(held)"]) queued.push(await run(query, { wait_secs: 0 }));
  await setMode("stressed");
  requests.length = 0;
  for (const release of held.splice(0)) release();
  for (const query of running) assert.ok((await waitForEnd(query)).answered);
  await until("the next query", () => held.length > 0);
  await setMode("paused");
  for (const release of held.splice(0)) release();
  const ends = await Promise.all(queued.map(waitForEnd));
  assert.deepEqual(ends.map((end) => end.ended?.how ?? "answered").sort(), ["answered", "refused", "refused"]);
  assert.deepEqual(requests, ["sum(held)"]);
});

test("a split query stops after its current piece and is marked incomplete", async () => {
  await setMode("normal");
  const query = await run("held", { step: "60s in pieces of 4m", wait_secs: 0 });
  await until("the first piece", () => held.length === 1);
  await setMode("paused");
  held.pop()();
  assert.match(JSON.stringify(await waitForEnd(query)), /stopped after piece 1 of 3/);
  assert.equal((await ben.call(`/evidence/${query.id}`)).complete, false);
});

test("a paused source gets no request, and only its own incident can lift the pause", async () => {
  await setMode("paused");
  requests.length = 0;
  assert.equal((await ben.call("/source/mode", { stream, mode: "normal" })).mode, "paused");
  assert.equal((await run("sum(up)")).detail, "prometheus is paused");
  assert.equal((await server.ben.get(`/i/${other}/s/${stream}/help/metric-names`)).status, 204);
  await assert.rejects(server.ben.send("take-leadership", { slug: other, stream }), /paused/);
  await root.send("check-sources", {});
  assert.deepEqual(requests, []);
});

test("the stream page shows a restriction live and runs an offer with one click", async (context) => {
  await setMode("normal");
  const browser = await launchBrowser();
  context.after(() => browser.close());
  const { page, complaints } = await server.open(browser, server.ben, `/i/${other}/s/${stream}?text=clicked`);
  const notice = page.getByRole("status", { name: "Source restriction" });
  await setMode("stressed");
  await notice.getByText("Out of memory.").waitFor();
  await page.getByRole("button", { name: /^Run/ }).first().click();
  await page.getByRole("button", { name: "Run this" }).first().click();
  await until("the offered query", () => requests.includes("max(clicked)"));

  await chooseFromMenu(page, "Stream actions", "Limit or pause the source");
  await dialog(page).getByLabel("Paused").check();
  await dialog(page).getByLabel("Reason").fill("Restarting.");
  await submitDialog(dialog(page), "Apply");
  await notice.getByText("prometheus is paused").waitFor();
  assert.deepEqual(await findBarriers(page), []);

  const admin = await server.open(browser, root, "/admin/sources");
  await admin.page.getByRole("button", { name: "Lift" }).click();
  await notice.waitFor({ state: "hidden" });
  assert.deepEqual([...complaints, ...admin.complaints], []);
});

test("a pause survives a restart and ends when its incident is resolved", async () => {
  await setMode("paused");
  await server.terminate();
  requests.length = 0;
  const ada = await server.startAgain();
  const query = { slug: server.slug, stream, language: "promql", text: "up", step: "", ...window };
  assert.equal((await ada.send("run-query", query)).reason.code, "paused");
  assert.deepEqual(requests, []);
  await ada.send("resolve-with-fixes", { slug: server.slug, summary: "Fixed." });
  await ada.run(server.slug, query);
  assert.ok(requests.includes("up"));
});
