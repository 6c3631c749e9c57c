// Three people work the first incident of tests/samples/parcels/TRUTH.md, with a wrong claim, a weak test and a disputed finding, up to the
// printed report. They have only their browsers, and never reload. Ada coordinates, Max queries the metrics, and Lena reads the code.
// The tests are the steps of one story.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { hydrated } from "./demo.mjs";
import { until } from "./desk.mjs";
import { openNoteTab, showWork, updateStatus } from "./overview.mjs";
import { chooseStep } from "./recording.mjs";
import { describeMetrics, listIncidents, METRICS, openFromAlert, serveMetrics } from "./recordings.mjs";
import { findBarriers, launchBrowser, openPage } from "./support.mjs";
import { chooseFromMenu, dialog, failWithPage, replaceQuery, submitDialog } from "./ui.mjs";

const REPOSITORY = fileURLToPath(new URL("../samples/parcels/repo-blind-1.bundle", import.meta.url));
const CODE = "parcels-code";
const MAX = "Max (guest)";
const LENA = "Lena (guest)";

/** Long enough for a busy machine. */
const PATIENCE_MS = 15_000;

const QUESTION = "Does notification-service still send messages?";
const WRONG_CLAIM = "notification-service has hung since its last deploy";
const RESTART = "Restart notification-service, because of F-1";
const RETRACTION = "It sent messages for minutes after that deploy";
const DECLINE = "Nothing shows that it hangs";
const RIVAL = "The consumer is stuck";
const RIVAL_TEST = "Its offsets keep rising";
const RIVAL_RESULT = "Events are consumed as fast as before";
const TRIGGER = "shipment-service 4.13.0 was rolled out";
const WEAK_TEST = "Recipient lookups still succeed";
const WEAK_RESULT = "Every lookup succeeds";
const COMMIT = "The release has a commit that renames fields";
const CAUSE = "The field optedIn is now consent, so all recipients are skipped";
const DISPUTE = "A lookup can succeed, and still return the wrong field";
const SECOND_ANSWER = "The metrics do not show what a lookup returns";
const ROLLBACK = "Roll back shipment-service to 4.12.0, on both hosts, and then send the skipped notifications again from the start of the rollout";
/** An action cites the root cause unless its author chooses otherwise. */
const ACTION = `${ROLLBACK} (H-2)`;
const WRONG_STEP = "The mail provider rejects every message";
const OBJECTION = "Skipped recipients never reach the provider";
const NOTE = "Lena disputes F-7 in X-1, so please look again";
const CONFLICT = "Contradiction: a hypothesis that was ruled out has support";
const CONCESSION = "The chart shows no rejections";
const CONCLUSION = "The release renamed optedIn to consent, so notification-service took every recipient as opted out and sent nothing";
const REPORT_TITLE = "A renamed field stopped all notifications";

let browser, metrics, server, ada, max, lena, wall;
/** Whether someone could not do their part, which all later steps need. */
let isInterrupted = false;

before(async () => {
  [browser, metrics] = await Promise.all([launchBrowser(), serveMetrics("parcels")]);
  const [incident] = await listIncidents("parcels");
  server = await openFromAlert(incident, `${describeMetrics(metrics)}[[source]]\nname = "${CODE}"\nkind = "git"\nurl = "${REPOSITORY}"\n`);
  ada = { name: "Ada", ...(await server.open(browser, server.ada, `/i/${server.slug}`)) };
  wall = { name: "The wall", ...(await server.open(browser, server.ada, `/i/${server.slug}/wall`)) };
  max = { name: "Max", ...(await openPage(browser)) };
  lena = { name: "Lena", ...(await openPage(browser)) };
  for (const { page } of [ada, max, lena]) page.setDefaultTimeout(PATIENCE_MS);
});
after(() => Promise.all([browser?.close(), server?.stop(), metrics?.stop()]));

/** One step of the story. Afterwards everyone marks their news as read. A wrong screen fails only its own step. */
function step(name, body) {
  test(name, async (t) => {
    if (isInterrupted) return t.skip("an earlier step could not be completed");
    try {
      await body();
    } catch (error) {
      isInterrupted = !(error instanceof assert.AssertionError);
      throw error;
    } finally {
      await Promise.all([ada, max, lena].map(markAsRead));
    }
  });
}

// What people do

/** Adds the person's screen to the error if they cannot do it. */
const act = ({ page, complaints }, perform) => perform(page).catch((error) => failWithPage(error, page, complaints));

const region = ({ page }, name) => page.getByRole("region", { name, exact: true });
const strip = (person) => region(person, "For you");
const follow = (scope, name) => scope.getByRole("link", { name, exact: true }).first().click();
const press = (scope, name) => scope.getByRole("button", { name, exact: true }).click();

async function markAsRead(person) {
  const button = strip(person).getByRole("button", { name: "Mark as read" });
  while (await button.isVisible()) await button.click();
}

function goTo(person, name) {
  return act(person, async (page) => {
    await page.getByRole("navigation", { name: "Incident" }).getByRole("link", { name }).click();
    await page.getByRole("heading", { name, level: 1 }).waitFor();
  });
}

function join(person, link) {
  return act(person, async (page) => {
    await page.goto(new URL(new URL(link).pathname, server.address).href);
    await hydrated(page);
    await page.getByLabel("Your name").fill(person.name);
    await press(page, "Join as a guest");
    await region(person, "Your first task").waitFor();
    await hydrated(page);
  });
}

/** Fills the open dialog, whose fields are given by their labels, and submits it. */
async function complete(page, { fill = {}, select = {}, check, submit }) {
  const form = dialog(page);
  for (const [name, value] of Object.entries(fill)) await form.getByRole("textbox", { name }).or(form.getByRole("combobox", { name })).first().fill(value);
  for (const [name, label] of Object.entries(select)) await form.getByRole("combobox", { name }).selectOption({ label });
  if (check) await form.getByRole("radio", { name: check }).check();
  await submitDialog(form, submit);
}

function add(person, item, fields) {
  return act(person, async (page) => {
    await chooseFromMenu(page, "Add", item);
    await complete(page, fields);
  });
}

/** Returns the card of the result, once it offers the finding form. */
function runQuery(person, text) {
  return act(person, async (page) => {
    await replaceQuery(page, text);
    const [response] = await Promise.all([page.waitForResponse("**/rpc/run-query"), press(page, "Run")]);
    const card = page.getByRole("article", { name: `Evidence ${(await response.json()).evidence}` });
    await card.getByRole("textbox", { name: "Finding" }).waitFor();
    return card;
  });
}

/** Starts from the question in the person's strip. */
async function queryForQuestion(person, text) {
  await act(person, async (page) => {
    await follow(strip(person), "Run a query");
    await page.getByRole("checkbox", { name: "Run for the question", checked: true }).waitFor();
  });
  return runQuery(person, text);
}

function draftFinding(person, card, { text, verdict }) {
  return act(person, async () => {
    await card.getByRole("textbox", { name: "Finding" }).fill(text);
    if (verdict) await card.getByRole("radio", { name: verdict }).check();
  });
}

function saveFinding(person, card, id) {
  return act(person, async (page) => {
    await press(card, "Record finding");
    await page.locator(`.record-entry#${id}`).waitFor();
  });
}

async function recordFinding(person, card, finding) {
  await draftFinding(person, card, finding);
  await saveFinding(person, card, finding.id);
}

/** Makes a finding in the person's stream a step. The dialog must show the `warning` before it is saved. */
function linkStep(person, id, { warning, ...step }) {
  return act(person, async (page) => {
    await chooseFromMenu(page.getByRole("region", { name: "Record" }), `Actions for ${id}`, "Link to a hypothesis");
    const opened = await chooseStep(page, step);
    if (warning) await opened.getByText(warning).waitFor();
    await submitDialog(opened, "Save");
  });
}

// What their screens say

/** Repeats `check` until it passes, because each screen learns of an event in its own time. Otherwise throws its last failure. */
async function eventually(check) {
  let failure;
  const passes = () => check().then(() => true, (error) => void (failure = error));
  await until("a screen", passes, PATIENCE_MS).catch(() => Promise.reject(failure));
}

const readText = async (locator) => (await locator.allInnerTexts()).join(" ").replaceAll(/\s+/g, " ");

/** Waits until the element has each text or pattern of `shown`, and none of `absent`. */
function expectText(locator, shown, absent = []) {
  return eventually(async () => {
    const text = await readText(locator);
    const has = (part) => (part instanceof RegExp ? part.test(text) : text.includes(part));
    for (const part of shown) assert.ok(has(part), `${locator} lacks “${part}”: ${text}`);
    for (const part of absent) assert.ok(!has(part), `${locator} has “${part}”: ${text}`);
  });
}

/** Runs in the page. Each message is its heading, its text without the ID, and its further lines. */
function readMessages(elements) {
  return elements.map((element) => {
    const [first, ...details] = element.querySelectorAll(".grow > p");
    const heading = first.querySelector("b").textContent;
    const words = [...first.childNodes].filter((node) => node.nodeType !== Node.COMMENT_NODE && !node.matches?.(".chip")).map((node) => node.textContent);
    return [heading, words.join("").slice(heading.length).trim(), ...details.map((line) => line.textContent)];
  });
}

/**
 * The strip has the first message of `inInbox`, and counts the others. The tab's title counts all of them, and the tasks that the page shows
 * itself, and starts one of them.
 */
function expectInbox(person, inInbox = [], onPage = []) {
  return eventually(async () => {
    const messages = await strip(person).locator(".inbox-message").evaluateAll(readMessages);
    assert.deepEqual({ [person.name]: messages }, { [person.name]: inInbox.slice(0, 1) });
    assert.equal(await readText(strip(person).getByRole("link", { name: /more$/ })), inInbox.length > 1 ? `and ${inInbox.length - 1} more` : "");
    const title = await person.page.title();
    const [, count = "0", start] = title.match(/^\((\d+)\) (.*?)…? · /) ?? [];
    const waiting = [...inInbox, ...onPage];
    assert.equal(Number(count), waiting.length, `${person.name}'s tab: ${title}`);
    if (start) assert.ok(waiting.some(([heading, text]) => `${heading}: ${text}`.startsWith(start)), `${person.name}'s tab: ${title}`);
  });
}

/** Checks all three people. Whoever is not named must have nothing; a stray message that comes late fails the next step. */
function expectInboxes({ forAda, forMax, forLena, onAdasPage }) {
  return Promise.all([expectInbox(ada, forAda, onAdasPage), expectInbox(max, forMax), expectInbox(lena, forLena)]);
}

const main = ({ page }) => page.getByRole("main");
const owner = ({ page }) => page.locator(".stream-owner");
const status = (person) => region(person, "Summary").locator(".summary-status");
const readChatCopy = ({ page }) => page.getByRole("button", { name: "Copy for chat" }).getAttribute("data-copy");

/** Reads the list of each person's tasks, and returns to the note. */
async function expectWork(person, shown, absent) {
  await expectText(await showWork(person.page), shown, absent).finally(() => openNoteTab(person.page, "Running note"));
}

/** The text of the report as it is printed. */
async function readPrinted(profile) {
  const page = await ada.context.newPage();
  await page.emulateMedia({ media: "print" });
  await page.setContent(await (await server.ada.get(`/i/${server.slug}/post-mortem.html?profile=${profile}`)).text());
  return readText(page.locator("body")).finally(() => page.close());
}

// The story

step("each engineer arrives at a brief with their own stream and a first task", async () => {
  const [forMetrics, forCode] = await act(ada, async (page) => {
    await follow(page, "Invite");
    await press(dialog(page), "Create links");
    const readLink = (name) => dialog(page).getByRole("group", { name, exact: true }).getByRole("textbox").inputValue();
    const links = [await readLink(METRICS), await readLink(CODE)];
    await press(dialog(page), "Done");
    return links;
  });
  await join(max, forMetrics);
  await join(lena, forCode);

  for (const engineer of [max, lena]) await expectText(main(engineer), ["NotificationsSentLow", "Coordinator: Ada"]);
  await expectText(region(max, "Your first task"), ["Look for what changed", `Open ${METRICS}`], [CODE]);
  await expectText(region(lena, "Your first task"), ["Look for what changed", `Open ${CODE}`], [METRICS]);
  await expectInboxes({});
  await goTo(max, METRICS);
  await goTo(lena, CODE);
  await expectText(owner(max), ["You"]);
  await expectText(owner(lena), ["You"]);
});

step("a question reaches only the owner of its stream", async () => {
  await add(ada, "Ask a question", { fill: { Question: QUESTION }, select: { "Send to": `${METRICS} (Max)` }, submit: "Ask" });

  await expectInboxes({ forMax: [["Ada asks you", QUESTION]] });
  await expectWork(ada, [`${MAX} ${QUESTION}`], ["Lena"]);
});

step("its answer, a wrong claim, reaches only the coordinator", async () => {
  const card = await queryForQuestion(max, "sum(rate(notifications_sent_total[1m]))");
  await recordFinding(max, card, { id: "F-1", text: WRONG_CLAIM });

  await expectInboxes({ forAda: [[`${MAX} answered`, WRONG_CLAIM, `Asked: ${QUESTION}`]] });
  await expectWork(ada, [], [QUESTION]);
});

step("an action that rests on the claim waits for the coordinator", async () => {
  await add(lena, "Add action", { fill: { "Describe the action": RESTART }, submit: "Add action" });

  await expectInboxes({ onAdasPage: [["Needs your decision", RESTART]] });
  await expectText(region(ada, "Decisions"), [RESTART], ["retracted"]);
});

step("the claim's retraction reaches everyone, the banner and the open approval dialog", async () => {
  await act(ada, async (page) => {
    await follow(region(ada, "Decisions"), "Approve");
    await dialog(page, "Review A-1").getByText(RESTART).waitFor();
  });
  await act(max, async (page) => {
    await chooseFromMenu(page, "Actions for F-1", "Retract");
    await complete(page, { fill: { Reason: RETRACTION }, submit: "Retract" });
  });

  await expectText(dialog(ada.page, "Review A-1"), [RESTART, WRONG_CLAIM, `was retracted: ${RETRACTION}`]).finally(() => ada.page.keyboard.press("Escape"));
  await expectText(region(ada, "Decisions"), [RESTART, /retracted/i]);
  // On a page without the banner, the news of the retraction does not hide the decision.
  await goTo(ada, "Hypotheses");
  await expectText(strip(ada), ["Needs your decision", "and 1 more"]).finally(() => ada.page.goBack());
  const retraction = [`Retracted by ${MAX}`, WRONG_CLAIM, `Reason: ${RETRACTION}`];
  await expectInboxes({
    forAda: [retraction],
    onAdasPage: [["Needs your decision", RESTART]],
    forLena: [["Depends on a retracted claim", RESTART], retraction],
  });
});

step("both engineers hear that the action was declined, and why", async () => {
  await act(ada, async (page) => {
    await follow(region(ada, "Decisions"), "Decline");
    await complete(page, { fill: { Reason: DECLINE }, submit: "Save decision" });
  });

  const declined = ["Declined by Ada", RESTART, `Ada: ${DECLINE}`];
  await expectInboxes({ forMax: [declined], forLena: [declined] });
  await expectText(main(ada), [], ["Needs your decision"]);
});

step("a test says what it would rule out", async () => {
  await add(ada, "Add hypothesis", { fill: { "Possible cause": RIVAL, "Wrong if": RIVAL_TEST }, select: { "Tested by": `${METRICS} (Max)` }, submit: "Add hypothesis" });

  await expectInboxes({ forMax: [["Ada asks you to test a hypothesis", `Check whether: ${RIVAL_TEST}`, `If so, it rules out: ${RIVAL}`]] });
});

step("its result reaches the others with the verdict first", async () => {
  const card = await queryForQuestion(max, 'sum(rate(kafka_consumergroup_current_offset{consumergroup="notification-service"}[1m]))');
  await recordFinding(max, card, { id: "F-2", text: RIVAL_RESULT, verdict: "It rules the hypothesis out" });

  const ruledOut = [`Ruled out by ${MAX}`, RIVAL, `Reason: ${RIVAL_RESULT} (F-2)`];
  await expectInboxes({ forAda: [ruledOut], forLena: [ruledOut] });
  await expectText(region(ada, "Hypotheses"), [`${RIVAL} H-1 Ruled out`]);
});

step("a trigger starts H-2, and the coordinator writes a status that calls it leading", async () => {
  const card = await runQuery(max, 'count(app_build_info{application="shipment-service",version="4.13.0"})');
  await recordFinding(max, card, { id: "F-3", text: TRIGGER });
  await linkStep(max, "F-3", { role: "trigger" });
  await act(ada, (page) => updateStatus(page, { status: `Leading hypothesis: ${TRIGGER} (H-2).` }));

  await expectText(status(ada), [`Leading hypothesis: ${TRIGGER}`], ["Draft", "Out of date"]);
  await expectText(status(wall), [`Leading hypothesis: ${TRIGGER}`], ["Out of date"]);
  assert.match(await readChatCopy(ada), /^Status .*: Leading hypothesis: /m);
  await expectInboxes({});
});

step("the coordinator gives H-2 a weak test", async () => {
  await goTo(ada, "Hypotheses");
  await act(ada, async (page) => {
    await follow(page.getByRole("article", { name: "H-2" }), "What would prove it wrong?");
    await complete(page, { fill: { "Wrong if": WEAK_TEST }, select: { "Tested by": `${METRICS} (Max)` }, submit: "Add test" });
  });
  await goTo(ada, "Overview");

  await expectInboxes({ forMax: [["Ada asks you to test a hypothesis", `Check whether: ${WEAK_TEST}`, `If so, it rules out: ${TRIGGER}`]] });
});

step("the test rules H-2 out, and no status still calls it leading", async () => {
  const card = await queryForQuestion(max, 'sum by (status) (rate(http_server_requests_seconds_count{uri="/internal/shipments/{number}/recipient"}[1m]))');
  await recordFinding(max, card, { id: "F-4", text: WEAK_RESULT, verdict: "It rules the hypothesis out" });

  const ruledOut = [`Ruled out by ${MAX}`, TRIGGER, `Reason: ${WEAK_RESULT} (F-4)`];
  await expectInboxes({ forAda: [ruledOut], forLena: [ruledOut] });
  await expectText(status(ada), [`Out of date: “${TRIGGER}” was ruled out`], ["Draft"]);
  await expectText(status(wall), [`Out of date: “${TRIGGER}” was ruled out`]);
  await expectText(region(wall, "Hypotheses"), [`${TRIGGER} H-2 Ruled out`]);
  const copy = await readChatCopy(ada);
  assert.match(copy, /^Status .*: Out of date\. “.*” was ruled out/m);
  assert.doesNotMatch(copy, /leading/i);
});

step("the other engineer is warned before linking a trigger and a cause to H-2", async () => {
  const findings = [
    { id: "F-5", query: "log shipment-service-4.12.0..shipment-service-4.13.0", text: COMMIT, role: "trigger" },
    { id: "F-6", query: "show 1fdc17d9b29d4de18def4d513ad089c621e63c42", text: CAUSE, role: "cause" },
  ];
  for (const { id, query, text, role } of findings) {
    const card = await runQuery(lena, query);
    await recordFinding(lena, card, { id, text });
    await linkStep(lena, id, { role, hypothesis: "H-2", warning: "This hypothesis was ruled out." });
  }

  await expectText(region(ada, "Contradiction about H-2"), [CONFLICT, /Finding by Lena/, CAUSE, WEAK_RESULT]);
  await expectText(region(wall, "Contradiction about H-2"), [CONFLICT, CAUSE]);
  await expectInboxes({ onAdasPage: [[CONFLICT, CAUSE]] });
});

step("every finding is on the Hypotheses page, with its author", async () => {
  await goTo(lena, "Hypotheses");
  await lena.page.getByText(/^\d+ other findings?$/).click();

  await expectText(lena.page.getByRole("article", { name: "H-2" }), [`${TRIGGER} F-3 Max`, `${COMMIT} F-5 Lena`, `${CAUSE} F-6 Lena`, WEAK_RESULT]);
  await expectText(main(lena), [WRONG_CLAIM, RIVAL_RESULT]);
  await expectInboxes({ onAdasPage: [[CONFLICT, CAUSE]] });
});

step("the coordinator reopens H-2, and the test returns as disputed, with the reason", async () => {
  await act(ada, async (page) => {
    await follow(region(ada, "Contradiction about H-2"), "Reopen H-2");
    await complete(page, { fill: { Reason: DISPUTE }, submit: "Reopen" });
  });

  await expectWork(ada, ["Disputed by Ada", DISPUTE], ["Not answered yet"]);
  for (const person of [ada, lena]) await expectText(main(person), [TRIGGER], ["Contradiction:"]);
  const details = [`If so, it rules out: ${TRIGGER}`, `Reason: ${DISPUTE}`, `Earlier answer (ruled the hypothesis out): ${WEAK_RESULT}`];
  await expectInboxes({
    forMax: [["Ada disputed your answer", `Check whether: ${WEAK_TEST}`, ...details]],
    forLena: [["Reopened by Ada", TRIGGER, `Reason: ${DISPUTE}`]],
  });
});

step("an inconclusive answer starts with that verdict", async () => {
  await act(max, async (page) => {
    await follow(strip(max), "Answer");
    await complete(page, { fill: { Answer: SECOND_ANSWER }, check: "inconclusive", submit: "Answer" });
  });

  await expectInboxes({ forAda: [[`Inconclusive for “${TRIGGER}”`, `${MAX}: ${SECOND_ANSWER}`, "The answer is a statement, without evidence.", `Asked: Check whether: ${WEAK_TEST}`]] });
});

step("a dispute is a task for the finding's author and the coordinator", async () => {
  const card = await runQuery(max, "sum by (channel) (rate(notifications_sent_total[1m]))");
  await recordFinding(max, card, { id: "F-7", text: WRONG_STEP });
  await linkStep(max, "F-7", { role: "effect", hypothesis: "H-2" });
  await expectText(region(ada, "Note and actions"), [WRONG_STEP], [`${WRONG_STEP} Dispute`]);
  await act(lena, async (page) => {
    await chooseFromMenu(lena.page.getByRole("article", { name: "H-2" }), "Actions for F-7", "Dispute");
    await complete(page, { fill: { Reason: OBJECTION }, submit: "Dispute" });
  });

  const dispute = [WRONG_STEP, `Reason: ${OBJECTION}`];
  await expectInboxes({ forAda: [[`${LENA} disputes a finding`, ...dispute]], forMax: [[`${LENA} disputes your finding`, ...dispute]] });
});

step("the disputed finding is marked on each screen and in print", async () => {
  for (const person of [ada, max, lena]) await expectText(main(person), [`Disputed by Lena: ${OBJECTION}`]);
  await expectText(region(ada, "Hypotheses"), [/is disputed/]);
  await expectText(ada.page.locator("#F-7"), ["Nobody has settled this dispute yet."]);
  await expectText(status(ada), [`Out of date: “${WRONG_STEP}” was disputed`]);
  await expectText(region(wall, "Hypotheses"), [`“${WRONG_STEP}” is disputed`]);
  assert.match(await readChatCopy(ada), new RegExp(`Out of date\\. “${WRONG_STEP}” was disputed`));
  assert.match(await readPrinted("internal"), new RegExp(`${WRONG_STEP}[^A-Z]*Disputed`));
  assert.match(await readPrinted("management"), /based on a disputed finding/);
  assert.deepEqual(await findBarriers(lena.page), []);
});

step("its retraction ends the dispute everywhere, and does not flag the note that asked for it", async () => {
  await server.ada.send("write-paragraph", { slug: server.slug, text: NOTE });
  await act(max, async (page) => {
    await follow(strip(max), "Retract");
    await complete(page, { fill: { Reason: CONCESSION }, submit: "Retract" });
  });

  const retraction = [`Retracted by ${MAX}`, WRONG_STEP, `Reason: ${CONCESSION}`];
  // Max caused his own task, so it waits in his inbox without being announced.
  await Promise.all([expectInbox(ada, [retraction]), expectInbox(lena, [retraction]), expectInbox(max, [], [["Depends on a retracted claim", TRIGGER]])]);
  for (const screen of [ada, max, lena, wall]) await expectText(main(screen), [], [OBJECTION, /(is|was) disputed/]);
  await expectText(region(ada, "Note and actions").locator("#N-1"), ["please look again"], ["Depends on"]);
  assert.doesNotMatch(await readChatCopy(ada), /disputed/);
});

step("the coordinator's conclusion reaches everyone", async () => {
  await goTo(ada, "Hypotheses");
  await act(ada, async (page) => {
    await follow(page.getByRole("article", { name: "H-2" }), "Mark as root cause");
    const question = "What caused it?";
    const draft = await dialog(page).getByLabel(question).inputValue();
    assert.deepEqual([TRIGGER, CAUSE, WRONG_STEP].map((text) => draft.includes(text)), [true, true, false], draft);
    await complete(page, { fill: { [question]: CONCLUSION, "Title of the report": REPORT_TITLE }, submit: "Mark as root cause" });
  });
  await goTo(ada, "Overview");

  const marked = ["Root cause, marked by Ada", CONCLUSION];
  await expectInboxes({ forMax: [marked], forLena: [marked] });
  await expectText(lena.page.getByRole("article", { name: "H-2" }), ["Root cause", CONCLUSION], ["Depends on"]);
  await expectText(region(wall, "Hypotheses"), [`${REPORT_TITLE} H-2`, CONCLUSION, "Root cause"], ["Depends on", WRONG_STEP]);
});

step("the status and the chat use the conclusion's words", async () => {
  const words = `Root cause: ${CONCLUSION}`;
  await expectText(status(ada), [words], ["Draft", "Out of date", "Leading"]);
  await expectText(main(wall), [CONCLUSION], ["Out of date"]);
  assert.ok((await readChatCopy(ada)).includes(words));
  await expectInboxes({});
});

step("a proposed rollback is shown whole", async () => {
  await add(lena, "Add action", { fill: { "Describe the action": ROLLBACK }, submit: "Add action" });

  await expectText(region(ada, "Decisions"), [ROLLBACK], ["retracted"]);
  await expectInboxes({ onAdasPage: [["Needs your decision", ACTION]] });
});

step("its approval tells everyone who is to do it", async () => {
  await act(ada, async (page) => {
    await follow(region(ada, "Decisions"), "Approve");
    await complete(page, { select: { Assignee: MAX }, submit: "Save decision" });
  });

  await expectInboxes({ forMax: [["Approved, for you to do", ACTION]], forLena: [[`Approved, for ${MAX} to do`, ACTION]] });
  await expectText(strip(lena), [], ["Take", "Start", "Mark done"]);
  await expectWork(ada, [`${MAX} ${ACTION} A-2`, "To do"]);
});

step("a page with a task in its strip has no barriers", async () => {
  await expectText(strip(max), [ACTION]);
  assert.deepEqual(await findBarriers(max.page), []);
});

step("the overview shows that the assignee has taken it", async () => {
  await act(max, () => press(strip(max), "Start"));

  await expectWork(ada, [`${MAX} ${ACTION} A-2`, "In progress"], ["To do"]);
  await expectInboxes({ forAda: [[`Approved, and ${MAX} is on it`, ACTION]], forMax: [["Approved, for you to do", ACTION]] });
});

step("the others hear that it is done", async () => {
  await act(max, () => press(strip(max), "Mark done"));

  const done = [`Done by ${MAX}`, ACTION];
  await expectInboxes({ forAda: [done], forLena: [done] });
  await expectText(region(wall, "Last action"), [ROLLBACK]);
  await expectWork(ada, [], [ROLLBACK]);
});

step("the printed report starts with the conclusion, and has the retracted step only as ruled out", async () => {
  const [internal, management] = [await readPrinted("internal"), await readPrinted("management")];
  for (const report of [internal, management]) {
    for (const part of [REPORT_TITLE, `Root cause ${CONCLUSION}`, TRIGGER, ROLLBACK]) assert.ok(report.includes(part), `“${part}” is not in: ${report}`);
    assert.doesNotMatch(report, /disputed finding|X-1|Depends on a retracted|later retracted/);
  }
  assert.ok(internal.indexOf(WRONG_STEP) > internal.indexOf("Ruled out"), internal);
  assert.ok(internal.includes(CONCESSION), internal);
  assert.ok(!management.includes(WRONG_STEP), management);
});

step("a handover leaves no stream without an owner", async () => {
  await act(ada, async (page) => {
    await chooseFromMenu(page, "Incident actions", "Hand over coordination");
    await complete(page, { select: { "New coordinator": MAX }, submit: "Hand over" });
  });

  await expectInboxes({
    forMax: [["Ada handed coordination to you", `${METRICS}: Ada. ${CODE}: ${LENA}.`, "As coordinator you ask questions, and run no queries."]],
    forLena: [[`${MAX} now coordinates`, `${METRICS}: Ada. ${CODE}: you.`]],
  });
  await expectText(owner(max), ["Ada"]);
  await goTo(lena, CODE);
  await expectText(owner(lena), ["You"]);
  await expectText(main(max), ["You coordinate, so you ask instead of querying. Ada runs this stream's queries."]);
});

test("no browser complained", () => {
  assert.deepEqual([ada, max, lena, wall].flatMap(({ name, complaints }) => complaints.map((complaint) => `${name}: ${complaint}`)), []);
});
