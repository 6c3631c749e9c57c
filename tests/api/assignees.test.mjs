// Who is to perform an action or answer a question, what the dialogs offer, and what is said when a hypothesis is ruled out.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { connectHttp, createToken, restClient } from "../support/agents.mjs";
import { answerAsQueue, buildGroup, describeSource, startAlertServer, startWatchedSource } from "../support/alerts.mjs";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";

const RECORDING = { file: "prometheus2/02-leadercount-one-down.json", time: 1796072577 };
const LONG_ACTION =
  "Turn the flag off, and then restart the consumers one at a time. Wait for each of them to rejoin its group before you go on, " +
  "because two rebalances at once would stop all of them. Last, replay the dead letters from the start of the incident.";

const server = await startPrometheusRoom(async (_, response) => {
  response.writeHead(200, { "content-type": "application/json" }).end(await sample(RECORDING.file));
});
after(() => server.stop());
const { ada, ben } = server;
const tokens = Object.fromEntries(["Ada", "Ben"].map((user) => [user, createToken(server.data, `Laptop of ${user}`, { user })]));
const stream = "prometheus";

/** Ada coordinates. Unless she is alone, Ben is an investigator. */
async function openIncident(title, { isAlone = false } = {}) {
  const fields = { title, severity: "2", onset: "", description: "", labels: "", "sources[0]": stream, streams: "", solo: "on" };
  const slug = await ada.send("start-incident", fields);
  const findId = async (name) => {
    const { names } = await (await ada.get(`/i/${slug}/state`)).json();
    return Object.keys(names).findLast((id) => names[id].name === name);
  };
  const [adaId, benId] = [await findId("Ada"), await findId("Ben")];
  if (!isAlone) await ada.send("set-role", { slug, member: benId, role: "investigator" });
  const connect = (token) => restClient(server.address, token, `/incidents/${slug}`);
  return {
    slug, adaId, benId, findId, connect,
    api: connect(tokens.Ada),
    send: (person, endpoint, values) => person.send(endpoint, { slug, ...values }),
    readPage: async (person, path) => (await person.get(`/i/${slug}${path}`)).text(),
  };
}

/** The markup from `opening` to the next `closing`. */
function findPart(html, opening, closing) {
  const start = html.indexOf(opening);
  assert.notEqual(start, -1, `no ${opening}`);
  return html.slice(start, html.indexOf(closing, start));
}
const toText = (html) => html.replaceAll(/<[^>]*>/g, "");
const readBanner = (html) => toText(findPart(html, 'aria-label="Decisions"', "</section>"));
const readDialog = (html) => toText(findPart(html, "<dialog", "</dialog>"));
const readActions = (html) => toText(findPart(html, "Added by", "</li>"));
const readChoice = (html, name) => findPart(html, `name="${name}"`, "</select>").match(/<option[^>]*value="([^"]*)"[^>]*selected/)?.[1];

test("the coordinator approves and assigns at once, and the assignee takes the action and reports it done", async () => {
  const { api, send, benId, readPage } = await openIncident("Assigned");
  await api.call("/actions", { text: "Roll back" });
  await send(ada, "review-action", { action: "A-1", approve: "true", assignee: benId });
  const read = async () => {
    const { status, assignee, taken } = await api.call("/items/A-1");
    return [status, assignee, taken];
  };
  assert.deepEqual(await read(), ["approved", "Ben", false]);
  assert.match(readActions(await readPage(ben, "?tab=actions")), /StartMark done/);
  assert.doesNotMatch(readActions(await readPage(ada, "?tab=actions")), /Take|Start/);
  assert.match(toText(findPart(await readPage(ada, ""), 'id="A-1"', "</article>")), /Ada approved at.*Roll back.*For Ben to do/s);

  await send(ben, "assign-action", { action: "A-1", assignee: benId });
  assert.deepEqual(await read(), ["approved", "Ben", true]);
  assert.match(toText(await readPage(ada, "?tab=actions")), /Ben is on it/);
  await send(ben, "record-action", { action: "A-1" });
  assert.deepEqual(await read(), ["done", "Ben", true]);
  await assert.rejects(send(ada, "assign-action", { action: "A-1", assignee: "" }), /409/);
});

test("an approval changes the assignee only if the approver changed that field", async () => {
  const { api, send, benId, readPage } = await openIncident("Taken meanwhile");
  const read = async (id) => {
    const { status, assignee } = await api.call(`/items/${id}`);
    return [status, assignee ?? null];
  };
  for (const action of ["A-1", "A-2"]) {
    await api.call("/actions", { text: `Restart node ${action.slice(2)}` });
    await send(ben, "assign-action", { action, assignee: benId });
  }
  await send(ada, "review-action", { action: "A-1", approve: "true", shown_assignee: "", assignee: "" });
  assert.deepEqual(await read("A-1"), ["approved", "Ben"]);

  const dialog = await readPage(ada, "?dialog=decide-action&item=A-2");
  assert.ok(dialog.match(/<input[^>]*name="shown_assignee"[^>]*>/)[0].includes(`value="${benId}"`));
  await send(ada, "review-action", { action: "A-2", approve: "true", shown_assignee: benId, assignee: "" });
  assert.deepEqual(await read("A-2"), ["approved", null]);
});

test("a contributor takes only what nobody has, and hands on only what is theirs", async () => {
  const { api, connect, send, adaId } = await openIncident("Taken");
  const assignAsBen = async (assignee) => (await connect(tokens.Ben).send("/items/A-1", { assignee })).status;
  await send(ada, "add-action", { text: "Roll back", status: "approved", assignee: adaId });
  assert.deepEqual([await assignAsBen("Ben"), await assignAsBen("")], [403, 403]);
  await api.call("/items/A-1", { assignee: "" });
  assert.deepEqual([await assignAsBen("Ada"), await assignAsBen("ben"), await assignAsBen("Ada")], [403, 200, 200]);
  assert.equal((await api.call("/items/A-1")).assignee, "Ada");
});

test("a contributor cannot approve by adding, and the refusal saves nothing", async () => {
  const { api, send } = await openIncident("Not approved");
  await assert.rejects(send(ben, "add-action", { text: "Roll back", status: "approved" }), /403/);
  assert.equal((await api.send("/items/A-1")).status, 404);
});

test("an agent suggests an assignee for its proposal, and is never one", async (context) => {
  const { slug, api, send, findId, benId, readPage } = await openIncident("Agent");
  const { client } = await connectHttp(server.address, createToken(server.data, "Robot", { incident: slug, role: "coordinator" }));
  context.after(() => client.close());
  const isRefused = async (name, values) => Boolean((await client.callTool({ name, arguments: values })).isError);
  assert.equal(await isRefused("propose_action", { text: "Roll back", title: "Rollback", assignee: "Ben" }), false);
  assert.equal(readChoice(await readPage(ada, "?dialog=decide-action&item=A-1"), "assignee"), benId);
  assert.equal(await isRefused("update_item", { id: "A-1", assignee: "Robot" }), true);
  await assert.rejects(send(ada, "assign-action", { action: "A-1", assignee: await findId("Robot") }), /only people change production/);

  await send(ada, "review-action", { action: "A-1", approve: "true" });
  assert.equal(await isRefused("update_item", { id: "A-1", assignee: "Ada" }), true);
  assert.equal((await api.call("/items/A-1")).assignee, "Ben");
});

test("an action is free again once its assignee is read-only or removed", async () => {
  const { api, send, benId } = await openIncident("Removed");
  const readAssignee = async () => (await api.call("/items/A-1")).assignee;
  await send(ada, "add-action", { text: "Roll back", status: "approved", assignee: benId });
  await send(ada, "set-role", { member: benId, role: "reader" });
  assert.equal(await readAssignee(), undefined);
  await assert.rejects(send(ada, "assign-action", { action: "A-1", assignee: benId }), /read-only/);
  await send(ada, "remove-member-with-streams", { member: benId });
  await assert.rejects(send(ada, "assign-action", { action: "A-1", assignee: benId }), /not a member/);
  await send(ada, "set-role", { member: benId, role: "investigator" });
  assert.equal(await readAssignee(), undefined);
});

test("a declined action cannot be taken", async () => {
  const { api, send, benId } = await openIncident("Declined");
  await api.call("/actions", { text: "Roll back" });
  await send(ada, "review-action", { action: "A-1", approve: "false", why: "It would lose data." });
  await assert.rejects(send(ben, "assign-action", { action: "A-1", assignee: benId }), /A-1 was declined/);
});

test("someone alone does not approve their own action in a second step", async () => {
  const { api, send, readPage } = await openIncident("Alone", { isAlone: true });
  assert.match(await readPage(ada, "?dialog=new-action"), /<input[^>]*value="approved"[^>]*checked/);
  await send(ada, "add-action", { text: "Roll back" });
  assert.equal((await api.call("/items/A-1")).status, "approved");
  assert.match(readActions(await readPage(ada, "?tab=actions")), /Mark done/);
});

test("a to-do that nobody reviewed is not called approved", async () => {
  const { send, readPage, adaId } = await openIncident("To do", { isAlone: true });
  await send(ada, "add-action", { text: "Roll back", assignee: adaId });
  for (const path of ["?tab=actions", "/A-1", "/post-mortem.html"]) {
    const text = toText(findPart(await readPage(ada, path), "<main", "</main>"));
    assert.match(text, path === "/A-1" ? /Added/ : /To do/, path);
    assert.doesNotMatch(text, /approved/i, path);
  }
});

test("a long decision is whole in the banner, its dialogs and the list", async () => {
  const { api, readPage } = await openIncident("Whole");
  await api.call("/actions", { text: LONG_ACTION });
  const overview = await readPage(ada, "?tab=actions");
  const texts = [readBanner(overview), toText(findPart(overview, 'aria-label="Note and actions"', "</main>"))];
  for (const dialog of ["decide-action", "log-action"]) texts.push(readDialog(await readPage(ada, `?dialog=${dialog}&item=A-1`)));
  for (const text of texts) assert.ok(text.includes(LONG_ACTION), text);
});

test("an approved action returns to the banner when its hypothesis is ruled out, until it is approved again", async () => {
  const { api, send, readPage } = await openIncident("Ruled out", { isAlone: true });
  const window = { from: String(RECORDING.time - 60), to: String(RECORDING.time), step: "instant" };
  for (const query of ["kafka_server_replicamanager_leadercount", "up"]) await api.call("/queries", { stream, query, ...window });
  await api.call("/findings", { stream, text: "A broker is gone.", evidence: ["E-1"], meaning: "cause", hypothesis: "A broker was stopped." });
  await api.call("/actions", { text: "Start the broker", hypothesis: "H-1" });
  await send(ada, "review-action", { action: "A-1", approve: "true" });
  await api.call("/findings", { stream, text: "It answers.", evidence: ["E-2"], meaning: "rules_out", hypothesis: "H-1" });
  assert.match(readBanner(await readPage(ada, "")), /To do: Start the broker \(H-1\).*“A broker was stopped” was ruled out.*Approve again/);
  assert.match(readDialog(await readPage(ada, "?dialog=decide-action&item=A-1")), /“A broker was stopped” was ruled out/);
  assert.match((await api.call("/items/A-1")).warning, /H-1 was ruled out/);
  await send(ada, "review-action", { action: "A-1", approve: "true" });
  assert.doesNotMatch(await readPage(ada, ""), /aria-label="Decisions"/);

  assert.equal(readChoice(await readPage(ada, "?dialog=new-action&item=H-1"), "hypothesis"), "H-1");
  await send(ada, "add-action", { text: "Check the host", hypothesis: "H-1" });
  assert.deepEqual((await api.call("/items/A-2")).cites, ["H-1"]);
});

test("the metric starts as the alert's chart, which needs no query and no direction", async (context) => {
  const metrics = await startWatchedSource(context, answerAsQueue);
  const alerted = await startAlertServer(context, describeSource("metrics", "prometheus", metrics));
  const slug = await alerted.notify(buildGroup("Backlog", { expression: "depth > 100" }));
  await alerted.waitForEnd(slug);
  const chart = readChoice(await (await alerted.ada.get(`/i/${slug}?dialog=new-action`)).text(), "chart");
  await alerted.ada.send("add-action", { slug, text: "Add consumers", status: "proposed", chart });
  const [, effect] = (await alerted.loadState(slug)).actions["A-1"].expects;
  assert.deepEqual([effect.ask.text, effect.direction], ["depth", "down"]);
});

test("a question goes to a person, who takes it and answers in words", async () => {
  const { api, connect, send, benId, readPage } = await openIncident("Asked by name");
  await send(ada, "ask-question", { stream: `@${benId}`, text: "How many customers have written in?" });
  const read = async () => {
    const { assignee, taken } = await api.call("/items/Q-1");
    return [assignee, taken];
  };
  assert.deepEqual(await read(), ["Ben", false]);
  assert.match(readDialog(await readPage(ben, "/people?dialog=inbox")), /Ada asks you.*Assign to me/s);
  await assert.rejects(send(ada, "take-question", { question: "Q-1" }), /403/);
  await send(ben, "take-question", { question: "Q-1" });
  assert.deepEqual(await read(), ["Ben", true]);

  await connect(tokens.Ben).call("/questions/Q-1/answer", { text: "Fourteen." });
  const [{ evidence, provenance }] = (await api.call("/items/Q-1")).answers;
  assert.deepEqual([evidence, provenance], [[], "Stated by Ben, without evidence."]);
  assert.match(toText(await readPage(ada, "/Q-1")), /Stated by Ben, without evidence/);
});

test("the API sends a question or a test to a person, and reassigns it", async () => {
  const { api } = await openIncident("Asked through the API");
  await api.call("/questions", { assignee: "ben", text: "Who is on call?" });
  await api.call("/hypotheses", { text: "The release.", tests: [{ refuted_if: "It began earlier.", stream }, { refuted_if: "It goes on.", assignee: "Ben" }] });
  const read = async (id) => (await api.call(`/items/${id}`)).assignee ?? null;
  assert.deepEqual([await read("Q-1"), await read("Q-2"), await read("Q-3")], ["Ben", null, "Ben"]);
  await api.call("/items/Q-1", { assignee: "" });
  assert.equal(await read("Q-1"), null);
});

test("a verdict in words alone does not rule a hypothesis out", async () => {
  const { api, send, benId, readPage } = await openIncident("Tested in words");
  await send(ada, "propose-hypothesis", { text: "The release.", observation: "It began earlier.", stream: `@${benId}` });
  const { hint } = await send(ben, "look-for", { question: "Q-1", observed: "yes", text: "It began on Monday." });
  assert.match(hint, /^Saved as your statement/);
  assert.notEqual((await api.call("/items/H-1")).status, "refuted");
  assert.match(toText(await readPage(ada, "/hypotheses")), /Inconclusive: It began on Monday\. \(stated by Ben, without evidence\)/);
});
