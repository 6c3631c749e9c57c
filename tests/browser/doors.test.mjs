// Every door and everybody who may stand before it: what the server answers, not what a page shows.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFile, readdir } from "node:fs/promises";
import { after, before, test } from "node:test";
import { signIn } from "./desk.mjs";
import { DEFAULT_APPENDICES, createJoinLink, listJoinLinks, loadFrame } from "../support/forms.mjs";
import { addOutsiders, assertHidden } from "../support/outsiders.mjs";
import { sample, startPrometheusRoom } from "./stub.mjs";

let room;
/** Who stands before the door, with the cookie or token they hold. */
const people = {};
/** Opens another session for each role, so that signing out leaves `people` signed in. */
const newSession = {};
let ownerId;

before(async () => {
  room = await startPrometheusRoom(async (request, response, body) => {
    if (`${request.url}${body}`.includes("never_answered")) return;
    const name = request.url.includes("buildinfo") ? "buildinfo" : request.url.includes("/label/") ? "label-values" : `${request.url}${body}`.includes("absent_metric") ? "empty-no-such-metric" : "range";
    response.writeHead(200, { "content-type": "application/json" }).end(await sample(`prometheus3/${name}.json`));
  });
  // A room of several: Ada coordinates and gives the stream to Ben, so the rule of the solo room does not hold.
  people.coordinator = room.ada.cookie;
  people.owner = room.ben.cookie;
  room.slug = await room.ada.send("start-incident", {
    title: "A room of several", severity: "2", onset: "", description: "", labels: "", "sources[0]": "prometheus", streams: "people",
  });
  ownerId = await me(room.ben);
  await room.ben.send("own-stream", { slug: room.slug, stream: "prometheus", owner: ownerId });
  // Who leads, so that the leadership page has a chart and a table.
  const leaders = "\tTopic: orders\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\n\tTopic: orders\tPartition: 1\tLeader: 2\tReplicas: 2\tIsr: 2\n";
  await room.ada.send("add-paste-dated", { slug: room.slug, stream: "people", title: "kafka-topics --describe", text: leaders });
  const link = async (desk, slug, role) => {
    const { address } = await createJoinLink(desk.send, { slug, role, hours: "2" });
    const answer = await form("join", { secret: address.split("/").pop(), name: `A ${role} ${++serial}` });
    return answer.headers.getSetCookie()[0].split(";")[0];
  };
  newSession.member = () => link(room.ada, room.slug, "investigator");
  newSession.reader = () => link(room.ada, room.slug, "reader");
  newSession.responder = () => link(room.ada, room.slug, "responder");
  const other = await room.ben.send("start-incident", { title: "Elsewhere", severity: "3", onset: "", description: "", labels: "", streams: "people", solo: "on" });
  newSession.stranger = () => link(room.ben, other, "investigator");
  newSession.nobody = () => undefined;
  for (const [person, open] of Object.entries(newSession)) people[person] = await open();
  newSession.owner = async () => (await signIn(room.address, "Ben", room.password)).cookie;
  newSession.coordinator = async () => (await signIn(room.address, "Ada", room.password)).cookie;
  assert.equal(await runQuery(), "E-2");
  assert.equal(await addLog(), "E-3");
  await send("publish-version", { profile: "internal", why: "First version.", appendices: DEFAULT_APPENDICES });
  await send("retract-and-rule-out", { claim: await addFinding(), killed_by: "E-1", why });
  await addEntry();
  await send("note-hunch", { text });
});
after(async () => {
  await room?.stop();
});

/** The actor id behind a desk: whoever opens an incident coordinates it. */
async function me(desk) {
  const slug = await desk.send("start-incident", { title: "Who am I", severity: "5", onset: "", description: "", labels: "", streams: "", solo: "on" });
  return (await (await desk.get(`/i/${slug}/state`)).json()).state.incident.coordinator;
}

function form(endpoint, fields, cookie) {
  const headers = { accept: "application/json", "content-type": "application/x-www-form-urlencoded", "sec-fetch-site": "same-origin" };
  if (cookie) headers.cookie = cookie;
  const body = new URLSearchParams({ command_id: randomUUID(), ...fields });
  return fetch(`${room.address}/rpc/${endpoint}`, { method: "POST", redirect: "manual", headers, body });
}

// nobody, stranger (a guest of another incident), reader, responder, member, owner of the stream, coordinator
const columns = ["nobody", "stranger", "reader", "responder", "member", "owner", "coordinator"];
const run = { stream: "prometheus", language: "promql", text: "up", from: "2026-09-10 13:00", to: "2026-09-10 13:10", step: "60" };

const CONTRIBUTORS = [401, 404, 403, 200, 200, 200, 200];
const COORDINATOR = [401, 404, 403, 403, 403, 403, 200];
const OWNER = [401, 404, 403, 403, 403, 200, 403];
const OWNER_OR_COORDINATOR = [401, 404, 403, 403, 403, 200, 200];
const MEMBERS = [401, 404, 200, 200, 200, 200, 200];
const MEMBERS_PAGE = [303, 404, 200, 200, 200, 200, 200];
const ACCOUNTS = [401, 403, 403, 403, 403, 200, 200];
// None of the columns is an administrator; people.test.mjs makes these requests as one.
const ADMINS = [401, 403, 403, 403, 403, 403, 403];
const SIGNED_IN = [401, 200, 200, 200, 200, 200, 200];
const SIGNED_IN_PAGE = [303, 200, 200, 200, 200, 200, 200];
const everyone = (status) => columns.map(() => status);

let serial = 0;
const text = "The disks are slow, see E-2.";
const why = "Shown by E-2.";
const refuter = { observation: "A stall while the disks are idle.", stream: "people" };
const effect = { metric: "up", stream: "prometheus", direction: "up", before_mins: "10", settle_mins: "0", after_mins: "10" };
const entry = { at: "2026-09-10 13:05", precision: "minute", text };

const send = (endpoint, fields) => room.ada.send(endpoint, { slug: room.slug, ...fields });
const create = async (endpoint, fields) => (await send(endpoint, fields)).ids[0];
const loadState = async () => (await (await room.ada.get(`/i/${room.slug}/state`)).json()).state;
const runQuery = async (fields) => (await room.ben.run(room.slug, { ...run, ...fields })).id;
const addLog = () => create("add-paste-dated", { stream: "people", title: "A log", text: "time (UTC),what\n2026-09-10 13:01,Start\n2026-09-10 13:02,Stop\n" });
const addEntry = () => create("add-moment", entry);
const addQuestion = () => create("ask-question", { stream: "prometheus", text: "Is it even?" });
const addFinding = () => create("record-finding-with-meaning", { stream: "people", text, evidence: "E-2" });
const addHypothesis = () => create("propose-hypothesis", { text, ...refuter });
const addAction = () => create("add-action", { text, status: "proposed" });
// Recorded by another guest, because nobody may confirm their own record.
const addDoneAction = async () =>
  (await (await form("record-action", { slug: room.slug, text, by: "The storage team", at: "2026-09-10 13:10" }, await newSession.responder())).json()).ids[0];
const addFollowUp = () => create("record-follow-up", { text });
const addParagraph = () => create("write-paragraph", { text });
const addLink = async () => (await createJoinLink(send, { role: "reader", hours: "1" })).address.split("/").pop();
const newestLink = () => addLink().then(async () => (await listJoinLinks(room.ada, room.slug))[0].id);

const token = { name: "Robot", hours: "1", query_budget: "10" };
const addAgent = async () => (await send("connect-agent", { ...token, role: "reader" })).info;

async function addStream() {
  const name = `extra-${++serial}`;
  await send("open-stream", { name, source: "" });
  return name;
}

let endlessQuery;
async function startEndlessQuery() {
  endlessQuery ??= await room.ben.send("run-query", { slug: room.slug, ...run, text: "never_answered" });
  return endlessQuery.evidence;
}

async function addRefuter() {
  const question = await addQuestion();
  return { question, hypothesis: await create("propose-hypothesis", { text, asked: question, stream: "prometheus" }) };
}

async function prepareCause() {
  const tested = [await addRefuter(), await addRefuter()];
  for (const { question } of tested) await send("look-for", { question, observed: "no", evidence: "E-2" });
  const [hypothesis, rival] = tested.map((one) => one.hypothesis);
  return { hypothesis, rival, text: `The cause is ${hypothesis}.` };
}

async function prepareConflict() {
  const hypothesis = await addHypothesis();
  const link = async (kind) => {
    const finding = await addFinding();
    await send("add-meaning", { finding, "meaning[kind]": kind, "meaning[existing]": hypothesis });
    return finding;
  };
  await link("rules_out");
  return { hypothesis, findings: await link("supports"), why };
}

async function addFixedFinding() {
  const finding = await addFinding();
  await send("mend-finding", { finding, by: "a commit" });
  return finding;
}

async function prepareRevision() {
  const paragraph = await addParagraph();
  return { paragraph, bases: (await loadState()).paragraphs[paragraph].heads.join(), text: "Revised." };
}

// Shared by all roles: a second import of the same entries would add nothing, and so create no feed.
let feed;
async function addFeed() {
  const evidence = await runQuery({ from: "now-20m", to: "now-10m" });
  const { rows } = await (await room.ada.get(`/rpc/timed?slug=${room.slug}&evidence=${evidence}`)).json();
  await send("take-over", { evidence, lines: rows.map((row) => row.index).join(), stream: "prometheus" });
  return evidence;
}

// Endpoint, fields, and the status for each of `columns`. A function, for one field or for all, creates fresh items for each request.
const writes = [
  ["run-query", run, OWNER],
  // The owner gets as far as hearing that the source has no such tool.
  ["call-tool", { stream: "prometheus", tool: "execute_query" }, OWNER.with(5, 422)],
  ["run-baseline", { evidence: "E-2", period: "day" }, OWNER],
  // Only the owner learns that the result is not empty.
  ["diagnose-empty", { evidence: "E-2" }, OWNER.with(5, 422)],
  // The owner gets as far as hearing that the source has none of the names.
  ["query-consumer-groups", { stream: "prometheus" }, [401, 404, 403, 403, 403, 422, 403]],
  ["run-analysis", { name: "consumer_groups", stream: "prometheus" }, [401, 404, 403, 403, 403, 422, 403]],
  ["find-changes", { window: "recent" }, OWNER],
  ["dismiss-lead", { key: "up" }, CONTRIBUTORS],
  // The owner gets as far as hearing that the source has no logs.
  ["explore", { stream: "prometheus" }, OWNER.with(5, 422)],
  ["take-leadership", { stream: "prometheus" }, [401, 404, 403, 403, 403, 422, 403]],
  ["fetch-partitions", { stream: "prometheus", "params[topics]": "orders" }, [401, 404, 403, 403, 403, 422, 403]],
  ["store-kafka-reading", { stream: "prometheus", analysis: "leadership", at: "1789045200000000" }, [401, 404, 403, 403, 403, 422, 403]],
  ["take-queue-map", { stream: "prometheus", from: "2026-09-10 13:00", to: "2026-09-10 13:10" }, [401, 404, 403, 403, 403, 422, 403]],
  ["check-numbers", { "claims[0][text]": "It was 12 (E-2)." }, MEMBERS],
  ["ask-question", { stream: "prometheus", text: "Is it even?" }, CONTRIBUTORS],
  ["calculate", { stream: "prometheus", sql: "SELECT count(*) FROM E_2" }, CONTRIBUTORS],
  ["compare-by-label", { stream: "prometheus", evidence: "E-2", with: "E-2" }, CONTRIBUTORS],
  // The incident has no episodes.
  ["compare-with-episodes", { evidence: "E-2" }, CONTRIBUTORS.map((status) => (status === 200 ? 422 : status))],
  ["fetch-all-lines", { evidence: "E-2" }, OWNER],
  ["ask-question", { stream: () => `@${ownerId}`, text: "Is it even?" }, CONTRIBUTORS],
  // No scan has found a change, which every member can see on the overview.
  ["record-change", { change: "none" }, MEMBERS.map((status) => (status === 200 ? 422 : status))],
  ["write-paragraph", { text: "Nothing new." }, CONTRIBUTORS],
  ["save-entry", { ...entry, entry: addEntry, text: "Corrected." }, CONTRIBUTORS],
  ["add-moment", { at: "2026-09-10 13:05", precision: "minute", text: "It began." }, CONTRIBUTORS],
  ["paste-entries", { text: "13:05 It began.", day: "2026-09-10" }, CONTRIBUTORS],
  ["paste-entries", { "rows[0][add]": "true", "rows[0][time]": "2026-09-10 13:05", "rows[0][text]": text }, CONTRIBUTORS],
  ["add-paste-dated", { stream: "people", title: "A text", text: "one line", taken_at: "now-1h" }, CONTRIBUTORS],
  ["add-material", { stream: "people", title: "A link", is: "link", url: "http://example.test/x" }, CONTRIBUTORS],
  ["upload-token", { stream: "people", hours: "720" }, CONTRIBUTORS],
  ["end-upload-tokens", { stream: "people" }, CONTRIBUTORS],
  ["note-hunch", { text: "Something with the disks." }, CONTRIBUTORS],
  ["propose-hypothesis", { text: "It is the disks.", observation: "A block while they are idle.", stream: "people" }, CONTRIBUTORS],
  ["seal-prediction", { stream: "people", text: "864", about: "the next dump" }, CONTRIBUTORS],
  ["write-impact", { text: "Nobody is hurt." }, COORDINATOR],
  ["write-stand", { text: "We look." }, COORDINATOR],
  ["set-next-step", { text: "Roll back." }, COORDINATOR],
  ["accept-drafts", { status: "We still look." }, COORDINATOR],
  ["update-summary", { status: "We still look.", impact: "Nobody is hurt." }, COORDINATOR],
  ["show-kafka-views", { show: "true" }, COORDINATOR],
  ["edit-incident", { title: "" }, [401, 404, 403, 403, 403, 403, 422]],
  ["resolve-with-fixes", { summary: "" }, [401, 404, 403, 403, 403, 403, 422]],
  ["name-fixes", { "answers[lists_actions]": "true" }, CONTRIBUTORS],
  ["set-impact", { "impact[began]": "2026-01-02 00:00", "impact[ended]": "2026-01-01 00:00" }, CONTRIBUTORS.map((status) => (status === 200 ? 422 : status))],
  ["end-solo-with-streams", {}, COORDINATOR],
  ["undo-solo", {}, COORDINATOR.with(6, 409)],
  ["invite", { role: "investigator", hours: "1", "streams[0]": "people" }, COORDINATOR],
  // Nobody of that name takes part: only whoever coordinates gets as far as hearing that.
  ["hand-over-with-streams", { to: "nobody-here" }, COORDINATOR.with(6, 404)],
  ["hand-over-with-streams", { to: "nobody-here", access_until: () => `${Date.now() + 3_600_000}000` }, COORDINATOR.with(6, 422)],
  ["remove-member-with-streams", { member: async () => (await addAgent()).actor }, COORDINATOR],
  ["set-source-mode", { source: "prometheus", mode: "normal" }, COORDINATOR],
  ["lift-restrictions", { source: "prometheus" }, ADMINS],
  ["set-visibility", { private: "false" }, COORDINATOR],
  ["correct-file", { evidence: "E-1" }, CONTRIBUTORS],
  ["set-unit", { evidence: "E-1", unit: "ratio" }, CONTRIBUTORS],
  ["set-title", { id: "E-1", title: "Request rate" }, CONTRIBUTORS],
  ["pin-chart", { evidence: "E-1", pinned: "false" }, CONTRIBUTORS],
  ["set-update-due", { at: "" }, COORDINATOR],
  ["start-pass", { title: "The next" }, COORDINATOR],
  ["end-pass", { believed: "It is even." }, COORDINATOR],
  ["set-alias", { name: "broker-1", alias: "one server" }, COORDINATOR],
  ["end-watch", {}, COORDINATOR],
  ["edit-report", { edit: '{"rename":{"section":"timeline","heading":"Events"}}' }, CONTRIBUTORS],
  ["save-report-section", { section: "background", text }, CONTRIBUTORS],
  ["add-report-section", { heading: "Lessons", text }, CONTRIBUTORS],
  ["suggest-for-report", { section: "summary", text }, CONTRIBUTORS],
  ["comment-on-report", { text }, CONTRIBUTORS],
  ["share-open-sections", { tab: "1", sections: "summary" }, CONTRIBUTORS],
  ["set-report-title", { title: "Slow disks", owner: "Storage" }, CONTRIBUTORS],
  ["preview-figure", { "figure[shows]": "![](E-2)" }, MEMBERS],
  ["change-figure", { section: "key-chart", slot: '{"generated":"E-2"}', "figure[shows]": "![](E-2)", remove: "true" }, CONTRIBUTORS],
  ["accept-for-customers", { title: "Failed orders", text: "We are sorry." }, CONTRIBUTORS],
  ["save-follow-up", { "form[id]": addFollowUp, "form[owner]": "a team" }, CONTRIBUTORS],
  ["save-follow-up", { "form[text]": "Add an alert.", "form[priority]": "P1" }, CONTRIBUTORS],
  ["run-checks", { stream: "prometheus", playbook: "lock-convoy" }, [401, 404, 403, 403, 403, 422, 403]],
  ["file-playbook", { playbook: "bad-deploy" }, CONTRIBUTORS],
  ["record-follow-up", { text: "Bound the sessions." }, CONTRIBUTORS],
  ["publish-version", { profile: "internal", why: "With evidence.", appendices: "evidence" }, CONTRIBUTORS],
  ["look-for-text", { text: "a text that nothing holds" }, [401, 404, 403, 403, 403, 403, 422]],
  ["confirm-redaction", { text: "a text that nothing holds", why: "A name." }, [401, 404, 403, 403, 403, 403, 422]],
  // The incident has no alert to scan for.
  ["scan-origin", {}, CONTRIBUTORS.map((status) => (status === 200 ? 422 : status))],
  ["scan-again", {}, CONTRIBUTORS.map((status) => (status === 200 ? 422 : status))],
  ["forget-scope", {}, COORDINATOR.with(6, 422)],
  // The label filter is no list of matchers.
  ["change-scope", { labels: "team" }, CONTRIBUTORS.map((status) => (status === 200 ? 422 : status))],
  // The level is no number.
  ["set-level", { evidence: "E-1", name: "Depth", side: "above", level: "high" }, CONTRIBUTORS.map((status) => (status === 200 ? 422 : status))],
  // The entry is no alert, and the other incident is this one.
  ["move-alert", { entry: "M-1" }, COORDINATOR.with(6, 422)],
  ["set-alerts-aside", { "unrelated[]": "M-1 rule" }, CONTRIBUTORS.map((status) => (status === 200 ? 422 : status))],
  ["merge-incident", { other: () => room.slug }, MEMBERS.map((status) => (status === 200 ? 422 : status))],
  ["change-state", { state: "mitigated", why: "" }, COORDINATOR],
  ["change-severity", { severity: "3", why: "" }, COORDINATOR],
  ["open-stream", { name: "more", source: "" }, OWNER_OR_COORDINATOR],
  ["own-stream", { stream: "prometheus", owner: () => ownerId }, OWNER_OR_COORDINATOR],
  ["request-stream", { stream: "prometheus" }, CONTRIBUTORS.with(3, 422).with(6, 422)],
  ["decline-stream-request", { stream: "prometheus", owner: "nobody-here" }, COORDINATOR.with(6, 409)],
  ["revoke-join-link", { link: newestLink }, COORDINATOR],
  ["set-role", { member: () => ownerId, role: "investigator" }, COORDINATOR],
  ["connect-agent", { ...token, role: "coordinator" }, COORDINATOR],
  ["connect-agent", async () => ({ ...token, role: `stream:${await addStream()}` }), OWNER_OR_COORDINATOR],
  ["revoke-token", { id: async () => (await addAgent()).id }, COORDINATOR],
  ["create-personal-token", token, ACCOUNTS],
  ["create-agent-credential", { hours: "1" }, ACCOUNTS],
  ["create-alert-token", { name: "Alerts" }, ACCOUNTS],
  ["revoke-agent-credential", { id: "3f9c01d2a47b" }, [401, 403, 403, 403, 403, 404, 404]],
  ["change-password", { current: "incorrect", password: "a new password", confirmation: "a new password" }, [401, 403, 403, 403, 403, 422, 422]],
  ["create-account", { name: "Cy", password: "a new password" }, ADMINS],
  ["change-account", { account: () => ownerId, change: "promote" }, ADMINS],
  ["reset-password", { account: () => ownerId, password: "a new password" }, ADMINS],
  ["check-sources", {}, ADMINS],
  ["delete-incident", { confirmation: () => room.slug }, ADMINS],
  ["end-sessions", { id: "unknown" }, ACCOUNTS],
  ["open-past-alert", { alert: "none" }, ACCOUNTS.map((status) => (status === 200 ? 422 : status))],
  ["start-incident", { title: "Another", severity: "3", onset: "", description: "", labels: "" }, ACCOUNTS],
  ["preview-invitation", { secret: addLink }, everyone(200)],
  ["joining-name", { secret: addLink }, everyone(200)],
  ["see-question", { question: addQuestion }, OWNER],
  ["take-question", { question: addQuestion }, CONTRIBUTORS],
  ["reassign-question", { question: addQuestion, stream: "people" }, COORDINATOR],
  ["reassign-question", { question: addQuestion, stream: () => `@${ownerId}` }, OWNER_OR_COORDINATOR],
  ["answer-question", { question: addQuestion, text: "It is even." }, CONTRIBUTORS],
  ["answer-question", { question: addQuestion, evidence: "E-2", text }, CONTRIBUTORS],
  ["close-question", { question: addQuestion, how: "could_not_look", why }, OWNER_OR_COORDINATOR],
  ["cancel-query", { evidence: startEndlessQuery }, OWNER],
  ["pin-watch", { evidence: "E-2", every_secs: "60" }, OWNER],
  ["end-watch", {}, OWNER_OR_COORDINATOR], // The owner started this watch.
  ["record-finding-with-meaning", { stream: "people", text, evidence: "E-2", "meaning[kind]": "supports", "meaning[hypothesis]": addHypothesis }, CONTRIBUTORS],
  ["record-drafted-finding", { stream: "people", text, evidence: "E-2", analysis: "leadership", "settings[signal]": "idle" }, CONTRIBUTORS],
  ["preview-finding-proof", { text, evidence: "E-2" }, MEMBERS],
  ["add-meaning", { finding: addFinding, "meaning[kind]": "rules_out", "meaning[hypothesis]": addHypothesis }, CONTRIBUTORS],
  ["complete-finding", { finding: addFinding, reasoning: text, ruled_out: "", could_not_check: "" }, CONTRIBUTORS],
  ["amend-finding", { finding: addFinding, text: "One disk is slow, see E-2.", why: "slip" }, CONTRIBUTORS],
  ["mend-finding", { finding: addFinding, by: "a commit" }, CONTRIBUTORS],
  ["check-mend", { finding: addFixedFinding, holds: "true", why }, CONTRIBUTORS],
  ["rule-out-hypothesis", { hypothesis: addHypothesis, refuted_by: "E-2", why }, CONTRIBUTORS],
  ["retract-and-rule-out", { claim: addFinding, killed_by: "E-1", why, "hypotheses[0]": addHypothesis }, CONTRIBUTORS],
  ["save-trap", { retraction: "R-1", kind: "prometheus", pattern: run.text, warning: text }, CONTRIBUTORS],
  ["share-trap", { retraction: "R-1", shared: "false" }, [401, 404, 403, 403, 403, 200, 200]],
  ["mute-trap", { trap: "R-1", muted: "true" }, CONTRIBUTORS],
  ["check-draft", { language: "promql", text: "up" }, MEMBERS],
  ["affirm-claims", { claims: addFinding, why }, CONTRIBUTORS],
  ["add-refuter", { hypothesis: addHypothesis, ...refuter }, CONTRIBUTORS],
  ["look-for", { question: async () => (await addRefuter()).question, observed: "no", evidence: "E-2" }, CONTRIBUTORS],
  ["relate-hypothesis", { hypothesis: addHypothesis, relation: "rival_of", other: addHypothesis }, CONTRIBUTORS],
  ["demote-hypothesis", { hypothesis: addHypothesis, why }, CONTRIBUTORS],
  ["mark-root-cause", prepareCause, CONTRIBUTORS],
  ["expect-answer", { question: addQuestion, hypothesis: addHypothesis, answer: "Yes" }, CONTRIBUTORS],
  ["excuse-absence", { evidence: () => runQuery({ text: "absent_metric" }), why }, CONTRIBUTORS],
  ["score-prediction", { prediction: () => create("seal-prediction", { stream: "people", text, about: "a dump" }), score: "not_decidable", why }, CONTRIBUTORS],
  ["note-contradiction", { text, sides: "E-1 E-2" }, CONTRIBUTORS],
  ["explain-with-evidence", { contradiction: () => create("note-contradiction", { text, sides: "E-1 E-2" }), text, evidence: "E-2" }, CONTRIBUTORS],
  ["keep-dismissed", prepareConflict, CONTRIBUTORS],
  ["confirm-action", { action: addDoneAction }, CONTRIBUTORS],
  ["correct-action", { action: addDoneAction, at: "2026-09-10 13:21" }, CONTRIBUTORS],
  ["record-action", { text, outcome: "improved" }, CONTRIBUTORS],
  ["add-action", { text, status: "proposed" }, CONTRIBUTORS],
  ["review-action", { action: addAction, approve: "true" }, COORDINATOR],
  ["assign-action", { action: addAction, assignee: "" }, COORDINATOR],
  ["choose-chart", { action: addAction, chart: "query", ...effect }, CONTRIBUTORS],
  ["report-outcome", { action: addDoneAction, outcome: "worse" }, CONTRIBUTORS],
  ["edit-item", { item: addHypothesis, text: "Edited." }, CONTRIBUTORS],
  ["annotate-item", { item: addHypothesis, attribute: "contributing_factor", value: text }, CONTRIBUTORS],
  ["write-steps", { hypothesis: addHypothesis, "steps[0][position]": "1", "steps[0][role]": "cause", "steps[0][text]": text }, CONTRIBUTORS],
  ["save-entry", { ...entry, entry_type: "impact" }, CONTRIBUTORS],
  ["name-milestone", { moment: addEntry, milestone: "detected" }, CONTRIBUTORS],
  ["take-over", { evidence: addLog, lines: "2", stream: "people" }, CONTRIBUTORS],
  ["feed-timeline", { evidence: () => (feed ??= addFeed()) }, OWNER],
  ["revise-paragraph", prepareRevision, CONTRIBUTORS],
  ["comment", { on: addParagraph, text }, CONTRIBUTORS],
  ["pin", { id: addEntry, pinned: "true" }, CONTRIBUTORS],
  ["sign", { version: "1" }, CONTRIBUTORS],
  ["close-follow-up", { follow_up: addFollowUp, done: "true" }, CONTRIBUTORS],
  ["read-paste", { text: "up" }, MEMBERS],
  ["close-incident", { why }, COORDINATOR],
  ["reopen-incident", { why }, COORDINATOR],
  ["sign-in", { name: "Ada", password: () => room.password }, everyone(200)],
  ["sign-out", {}, everyone(200)],
  ["choose-zone", { zone: "Europe/Berlin" }, everyone(200)],
  ["join", { secret: addLink, name: () => `Guest ${++serial}` }, everyone(200)],
  // This server is not a demo, and it already has accounts.
  ["become", { person: () => ownerId }, everyone(404)],
  ["create-admin", { secret: "expired", name: "Cy", password: () => room.password }, everyone(422)],
];
// Server functions called with GET: endpoint, query string and statuses.
const queries = [
  ...["brief", "leadership"].map((name) => [name, "", MEMBERS]),
  ["kafka-reading", "analysis=leadership", MEMBERS],
  ...["chart-cards", "room", "kafka-stream", "partition-choices"].map((name) => [name, "", MEMBERS]),
  ["source-restriction", "stream=prometheus", MEMBERS],
  ["item", "id=E-2", MEMBERS],
  ["workspace", "stream=people", MEMBERS],
  ["result", "evidence=E-2", MEMBERS],
  ["histogram", "evidence=E-2", MEMBERS],
  ["changes", "", MEMBERS],
  ["detected-changes", "", MEMBERS],
  ["check-defaults", "", MEMBERS],
  ["metrics", "stream=prometheus", OWNER],
  ["tool-form", "stream=prometheus&text=execute_query", OWNER],
  ["comparison", "evidence=E-2&baseline=E-2", MEMBERS],
  ...["overview-screen", "overview-alert", "related-incidents", "incident-title", "trigger-choices", "ticket-template"].map((name) => [name, "", MEMBERS]),
  ["scope-lines", "", MEMBERS],
  ["scope-form", "", CONTRIBUTORS],
  ["cause-times", "id=H-1", MEMBERS],
  ["steps-of-explanation", "", MEMBERS],
  ["hypothesis-reviews", "", MEMBERS],
  ["hypothesis-table", "", MEMBERS],
  ["other-findings", "", MEMBERS],
  ["timeline-view", "", MEMBERS],
  ["timeline-series", "", MEMBERS],
  ["file-report", "evidence=E-1", MEMBERS],
  ["file-links", "evidence=E-1", MEMBERS],
  ["file-text", "evidence=E-1", MEMBERS],
  ["exploration", "evidence=E-1", MEMBERS],
  ["explorer-scope", "stream=prometheus", MEMBERS],
  ["episode-comparison", "evidence=E-2", MEMBERS.map((status) => (status === 200 ? 422 : status))],
  ["calculation", "evidence=E-2", MEMBERS],
  ["thread-dumps", "", MEMBERS],
  ["timed", "evidence=E-3", MEMBERS],
  ["moved", "evidence=E-2&before[start]=0&before[end]=1&after[start]=1&after[end]=2", MEMBERS],
  ...["report-screen", "playbooks"].map((name) => [name, "", MEMBERS]),
  ["traps", "", MEMBERS],
  ["trap-warnings", "evidence=E-2", MEMBERS],
  ["suggest-trap", "retraction=R-1", MEMBERS],
  ["retraction-preview", "claim=F-1", MEMBERS],
  ["interpretation", "evidence=E-2", MEMBERS],
  ["since", "version=1", MEMBERS],
  ["navigation", "", MEMBERS],
  ["analysis", "name=leadership", MEMBERS],
  ["people", "", MEMBERS],
  ["colleagues", "", SIGNED_IN],
  ["alert-tokens", "", ACCOUNTS],
  ["past-alerts", "", ACCOUNTS],
  ["personal-tokens", "", ACCOUNTS],
  ["agent-credentials", "", ACCOUNTS],
  ["member-agents", "", MEMBERS],
  ["eligibility", "", MEMBERS],
  ["accounts", "", ADMINS],
  ["audit-log", "", ADMINS],
  ["account-access", "", ACCOUNTS],
  ["sign-in-methods", "", everyone(200)],
  ["source-statuses", "", ADMINS],
  ["stored-incidents", "", ADMINS],
  ["incident-listing", "", SIGNED_IN],
  ["search", "text=disks", SIGNED_IN],
  ["demo-people", "", everyone(200)],
];
// Routes outside an incident.
const siteRoutes = [
  ...["/api/v1/docs", "/api/v1/openapi.json"].map((path) => [path, everyone(200)]),
  // These accept only API tokens, whatever the session.
  ...["/mcp", "/api/v1/incidents"].map((path) => [path, everyone(401)]),
  // MCP clients look for OAuth here.
  ["/.well-known/oauth-authorization-server", everyone(404)],
  ["/register", everyone(405)],
  ["/account", ACCOUNTS.with(0, 303)],
  ["/connect-alertmanager", ACCOUNTS.with(0, 303)],
  // This server has no identity provider; sso.test.mjs has one.
  ...["/sign-in/sso", "/sign-in/sso/callback"].map((path) => [path, everyone(404)]),
  // Only the demo has a drill, and a form enters it; drill.test.mjs does that.
  ["/sign-in/drill", everyone(405)],
  ...["/admin/users", "/admin/audit", "/admin/sources", "/admin/storage"].map((path) => [path, ADMINS.with(0, 303)]),
  ...["/", "/new", "/search"].map((path) => [path, SIGNED_IN_PAGE]),
  ...["/sign-in", "/join/secret", "/setup/secret", "/healthz", "/readyz", "/metrics", "/pkg/BUILD/inquest.css"].map((path) => [path, everyone(200)]),
];
const uploadPath = "/s/people/upload?name=dump.txt";
const reads = [
  ["/live", MEMBERS],
  ["/E-2", MEMBERS_PAGE],
  ["/E-2/raw", MEMBERS],
  ["/E-2/table.csv", MEMBERS_PAGE],
  ["/E-2/chart.json", MEMBERS],
  ["/E-2/chart.svg", MEMBERS],
  ["/timeline.svg", MEMBERS_PAGE],
  ["/state", MEMBERS],
  ["/log?after=0&epoch=0", MEMBERS],
  ["/log?after=0&epoch=1", [401, 404, 410, 410, 410, 410, 410]],
  ["/log?after=0&epoch=0&build=another", [401, 404, 410, 410, 410, 410, 410]],
  ["?at=2026-09-10T13:00:00Z", MEMBERS_PAGE],
  ["/s/prometheus/help/metric-names", OWNER],
  ["", MEMBERS_PAGE],
  ["/changes", MEMBERS_PAGE],
  ["/hypotheses", MEMBERS_PAGE],
  ["/s/prometheus", MEMBERS_PAGE],
  ["/timeline", MEMBERS_PAGE],
  ["/calculate", MEMBERS_PAGE],
  ["/thread-dumps", MEMBERS_PAGE],
  ["/queue-map", MEMBERS_PAGE],
  ["/consumer-groups", MEMBERS_PAGE],
  ["/analyses/request-path", MEMBERS_PAGE],
  ["/leadership", MEMBERS_PAGE],
  // The room has no scrapes to draw. Only a member gets as far as hearing that the evidence is no ID.
  ["/leadership/chart.json?part=scrapes&of=none-such", [401, 404, 422, 422, 422, 422, 422]],
  ["/leadership/chart.svg?part=ranking&of=E-1", MEMBERS],
  ["/leadership/table.csv?of=E-1&part=partitions", MEMBERS_PAGE],
  // Members get as far as hearing that the source has no leader counts.
  ["/leadership/partitions.csv", MEMBERS_PAGE.map((status) => (status === 200 ? 422 : status))],
  ["/people", MEMBERS_PAGE],
  ["/traps", MEMBERS_PAGE],
  ["/playbooks", MEMBERS_PAGE],
  ["/playbooks/rules.yml", MEMBERS_PAGE],
  ["/s/prometheus/findings.md", MEMBERS_PAGE],
  ["/brief", MEMBERS_PAGE],
  ["/wall", MEMBERS_PAGE],
  ["/steps/H-1", MEMBERS_PAGE],
  ["/post-mortem?for=customer", MEMBERS_PAGE],
  ["/post-mortem.html?profile=management", MEMBERS_PAGE],
  ["/post-mortem", MEMBERS_PAGE],
  ["/post-mortem.md", MEMBERS_PAGE],
  ["/timeline.csv", MEMBERS_PAGE],
  ["/post-mortem.tar", MEMBERS_PAGE],
  ["/post-mortem.html", MEMBERS_PAGE],
  ["/post-mortem.json", MEMBERS_PAGE],
];

function testRoles(name, expected, request) {
  test(name, async () => {
    const mismatches = [];
    for (const [index, person] of columns.entries()) {
      const response = await request(person);
      const endless = response.headers.get("content-type")?.startsWith("text/event-stream");
      const body = await (endless ? response.body.cancel() : response.text());
      if (response.status !== expected[index]) mismatches.push(`${person}: ${response.status}, expected ${expected[index]}: ${body?.slice(0, 250)}`);
    }
    assert.deepEqual(mismatches, []);
  });
}

function fetchAs(person, path, options) {
  return fetch(`${room.address}${path}`, { headers: people[person] ? { cookie: people[person] } : {}, redirect: "manual", ...options });
}

const evaluate = (value) => (typeof value === "function" ? value() : value);

for (const [path, expected] of reads) {
  testRoles(`GET /i/…${path}`, expected, (person) => fetchAs(person, `/i/${room.slug}${path}`));
}

for (const [endpoint, query, expected] of queries) {
  testRoles(`GET /rpc/${endpoint}`, expected, (person) => fetchAs(person, `/rpc/${endpoint}?slug=${room.slug}&${query}`));
}

for (const [path, expected] of siteRoutes) {
  testRoles(`GET ${path}`, expected, async (person) => {
    const { build } = await loadFrame(room.ada, room.slug);
    return fetchAs(person, path.replace("BUILD", build));
  });
}

for (const method of ["PUT", "POST"]) {
  testRoles(`${method} /i/…${uploadPath}`, [401, 404, 403, 201, 201, 201, 201], (person) =>
    fetchAs(person, `/i/${room.slug}${uploadPath}`, { method, body: "a dump" }),
  );
}

for (const [endpoint, fields, expected] of writes) {
  testRoles(`POST /rpc/${endpoint}`, expected, async (person) => {
    const values = { slug: room.slug };
    for (const [name, value] of Object.entries(await evaluate(fields))) values[name] = await evaluate(value);
    return form(endpoint, values, endpoint === "sign-out" ? await newSession[person]() : people[person]);
  });
}

test("a guest lists and searches only their own incident", async () => {
  const load = async (person, path) => (await fetchAs(person, path)).json();
  assert.deepEqual((await load("stranger", "/rpc/incident-listing")).page.incidents.map(({ row }) => row.slug), ["elsewhere"]);
  assert.deepEqual((await load("stranger", "/rpc/search?text=disks")).hits, []);
  assert.notDeepEqual((await load("reader", "/rpc/search?text=disks")).hits, []);
});

test("a missing incident and a forbidden one give the same answer", async () => {
  const headers = { cookie: people.stranger };
  const [forbidden, missing] = await Promise.all(
    [room.slug, "no-such-incident"].map(async (slug) => {
      const answer = await fetch(`${room.address}/i/${slug}/state`, { headers });
      return [answer.status, await answer.text()];
    }),
  );
  assert.deepEqual(forbidden, missing);
});

test("a form that another site sends is refused", async () => {
  const headers = { "content-type": "application/x-www-form-urlencoded", "sec-fetch-site": "cross-site", cookie: people.coordinator };
  const body = new URLSearchParams({ command_id: randomUUID(), slug: room.slug, text: "Not mine." });
  const answer = await fetch(`${room.address}/rpc/write-impact`, { method: "POST", headers, body });
  assert.equal(answer.status, 403);
});

test("an upload token adds a file to its stream and opens no other door", async () => {
  const { curl } = await room.ada.send("upload-token", { slug: room.slug, stream: "people" });
  const authorization = curl.match(/Bearer [^']+/)[0];
  const put = (path) => fetch(`${room.address}${path}`, { method: "PUT", headers: { authorization, "content-type": "text/plain" }, body: "a dump" });
  assert.equal((await put(`/i/${room.slug}/s/people/upload?name=dump.txt`)).status, 201);
  assert.equal((await put(`/i/${room.slug}/s/prometheus/upload?name=dump.txt`)).status, 403);
  assert.equal((await fetch(`${room.address}/i/${room.slug}/state`, { headers: { authorization } })).status, 401);
  assert.equal(await room.ada.send("end-upload-tokens", { slug: room.slug, stream: "people" }), 1);
  assert.equal((await put(`/i/${room.slug}/s/people/upload?name=dump.txt`)).status, 401);
});

test("a script that deploys puts the change on the timeline with one POST", async () => {
  const { change } = await room.ada.send("upload-token", { slug: room.slug, stream: "people" });
  const [, authorization] = change.match(/'Authorization: (Bearer [^']+)'/);
  const post = (query, body) => fetch(`${room.address}/i/${room.slug}/s/people/upload?${query}`, { method: "POST", headers: { authorization }, body });
  const said = await (await post("name=change&timeline=changes", "Deployed broker image 3.9.1")).text();
  const [id] = said.split("\n");
  assert.match(said, /^E-\d+\n.*\nAdded 1 entry, .* UTC\.\n$/);
  const table = "time (UTC),what\n2026-09-10 13:18,Broker A blocks\n2026-09-10 15:49,Broker A is back\n";
  assert.match(await (await post("name=list.csv&timeline=moments", table)).text(), /Added 2 entries, 10 Sep 13:18 to 15:49 UTC\./);
  assert.match(await (await post("name=list.csv&timeline=moments", table)).text(), /Nothing new\. Already there: 2\./);
  assert.match(await (await post("name=dump&timeline=moments", "two\nlines")).text(), /Nothing went on the timeline/);
  const { moments } = (await (await room.ada.get(`/i/${room.slug}/state`)).json()).state;
  const changes = Object.values(moments).filter((moment) => moment.kind === "change");
  assert.deepEqual(changes.map(({ text, stream, cites }) => [text, stream, cites[0].id]), [["Deployed broker image 3.9.1", "people", id]]);
  assert.equal(Object.values(moments).filter(({ text }) => text === "Broker A blocks").length, 1);
  // What Alertmanager posts, as it posts it.
  const alert = { startsAt: "2026-09-10T13:20:00Z", endsAt: "2026-09-10T15:50:00Z", annotations: { summary: "Batches fail" }, labels: { alertname: "A" } };
  const webhook = JSON.stringify({ version: "4", status: "resolved", alerts: [alert] });
  const posted = await (await post("name=alerts.json&timeline=alerts", webhook)).text();
  assert.match(posted, /Added 1 entry, 10 Sep 13:20 UTC\./);
  // It posts again until it hears a yes: that is no other evidence.
  const again = await (await post("name=alerts.json&timeline=alerts", webhook)).text();
  assert.deepEqual([again.split("\n")[0], /Nothing new/.test(again)], [posted.split("\n")[0], true]);
  const after = (await (await room.ada.get(`/i/${room.slug}/state`)).json()).state;
  const alerts = Object.values(after.moments).filter((moment) => moment.kind === "alert");
  assert.deepEqual(alerts.map(({ occurred }) => [occurred.at, occurred.until]), [[alert.startsAt, alert.endsAt].map((at) => Date.parse(at) * 1000)]);
});

test("a command that is sent twice is carried out once", async () => {
  const fields = { command_id: randomUUID(), slug: room.slug, text: "Only once." };
  const first = await (await form("write-paragraph", fields, people.coordinator)).json();
  const second = await (await form("write-paragraph", fields, people.coordinator)).json();
  assert.deepEqual(second.ids, first.ids);
});

test("to an outsider, a private incident is a missing one on every route and server function", async (context) => {
  const { otto, root } = await addOutsiders(room);
  Object.assign(people, { otto: otto.cookie, root: root.cookie });
  // private.test.mjs covers the rows that address no incident.
  const addressesIncident = (row) => row.at(-1)[0] !== 404 && row.at(-1)[1] === 404;
  const check = (name, expected, request, fields = {}) =>
    context.test(name, async () => {
      const values = {};
      for (const [field, value] of Object.entries(await evaluate(fields))) values[field] = await evaluate(value);
      await send("set-visibility", { private: "true" });
      const member = columns.findLast((_, index) => expected[index] !== 403);
      await assertHidden((person, slug) => request(person, slug, values), room.slug, ["otto", "root", "stranger"], member);
    });
  for (const [path, expected] of reads) {
    await check(`GET /i/…${path}`, expected, (person, slug) => fetchAs(person, `/i/${slug}${path}`));
  }
  for (const method of ["PUT", "POST"]) {
    await check(`${method} upload`, CONTRIBUTORS, (person, slug) => fetchAs(person, `/i/${slug}${uploadPath}`, { method, body: "a dump" }));
  }
  for (const [endpoint, query, expected] of queries.filter(addressesIncident)) {
    await check(endpoint, expected, (person, slug) => fetchAs(person, `/rpc/${endpoint}?slug=${slug}&${query}`));
  }
  for (const [endpoint, fields, expected] of writes.filter(addressesIncident)) {
    await check(endpoint, expected, (person, slug, values) => form(endpoint, { slug, ...values }, people[person]), fields);
  }
});

test("every server function is in this table", async () => {
  const folder = new URL("../../app/src/", import.meta.url);
  const files = (await readdir(folder, { recursive: true })).filter((name) => name.endsWith(".rs"));
  const sources = await Promise.all(files.map((name) => readFile(new URL(name, folder), "utf8")));
  const all = sources.flatMap((text) => [...text.matchAll(/endpoint = "([a-z-]+)"/g)].map(([, endpoint]) => endpoint));
  const listed = new Set([...writes, ...queries].map(([endpoint]) => endpoint));
  assert.deepEqual(all.filter((endpoint) => !listed.has(endpoint)), []);
});

test("every route and page is in this table", async () => {
  const sources = await Promise.all(["server/src/http/mod.rs", "app/src/routes.rs"].map((file) => readFile(new URL(`../../${file}`, import.meta.url), "utf8")));
  const routes = [...sources.join().matchAll(/(?:\.route|path!)\(\s*"([^"]+)"/g)].map(([, route]) => route);
  assert.ok(routes.includes("/healthz") && routes.includes("/sign-in"));
  const paths = [...[...reads, [uploadPath]].map(([path]) => `/i/slug${path}`), ...siteRoutes.map(([path]) => path)];
  const toPattern = (route) => new RegExp(`^${route.replace(/\{id\}|:id/, "E-2").replace(/\{[^}]+\}|:\w+/g, "[^/]+")}(\\?|$)`);
  assert.deepEqual(routes.filter((route) => !paths.some((path) => toPattern(route).test(path))), []);
});
