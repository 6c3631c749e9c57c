// The steps of docs/start/tutorial.md, by heading. The browser test and the pictures both follow them.

import { chooseFromMenu, replaceQuery, sendQuery } from "../../tests/browser/ui.mjs";

/** @typedef {import("./visitor.mjs").Visitor} Visitor */
/** @typedef {{ skipMeasuring(): Promise<void> }} Clock skips the minutes in which an action is measured */

const FINDING = "What does this result show?";

/** @type {Record<string, (you: Visitor, clock: Clock) => Promise<void>>} */
export const TUTORIAL = {
  async "Start the drill"(you) {
    await you.click("Start the drill");
    await you.page.waitForURL("**/i/drill-*");
    await waitForScript(you);
    const leads = you.main.getByRole("region", { name: "Leads" });
    await you.see("Leads");
    await you.see("broker-a became blocked", leads);
    await you.main.getByText("First look running").waitFor({ state: "detached" });
    await you.see("Running note");
    for (const stream of ["Metrics", "Publisher logs", "Broker logs"]) await you.see(stream, you.sidebar);
    await you.takePicture("drill", you.page.locator("body"), leads);
  },

  async "Read the leadership chart"(you) {
    await you.open("Kafka");
    const card = you.main.getByRole("region", { name: "Partitions led" });
    await you.see("Blocked", card);
    await you.choose("Partitions of", "another consumer group", card);
    await you.fill("Consumer group", "replicator-1", card);
    await you.click("Show", card);
    await you.see("4,742 partitions of the group replicator-1", card);
    await you.see("Partitions by leader");
    await you.see("from broker-", you.main.getByRole("region", { name: "Partitions by leader" }));
    await you.click("Record as a finding");
    await you.recordFinding("F-3", you.dialog);
  },

  async "Query the metrics"(you) {
    await you.open("Metrics");
    const result = await runQuery(you, "kafka_consumergroup_members");
    await you.fill(FINDING, "search-indexer has 51 members, but each replication group has only one.", result);
    await you.see("51 differs from the cited evidence", result);
    await you.fill(FINDING, "search-indexer has 15 members, but each replication group has only one.", result);
    await you.see("Found in the cited evidence", result);
    await you.takePicture("evidence", you.main, result);
    await you.check("supports", result);
    await you.fill("New hypothesis", "The wide fetches of the replication job block broker-a.", result);
    await you.recordFinding("F-4", result);
  },

  async "Search the logs"(you) {
    await you.open("Publisher logs");
    const errors = await runQuery(you, "level:ERROR");
    await you.see("the operation was canceled", errors);
    await you.fill(FINDING, "The publisher's batches fail because they are canceled.", errors);
    await you.recordFinding("F-5", errors);
    await you.click("Options");
    await you.click("Write Query DSL");
    await you.main.getByRole("form", { name: "Query editor" }).waitFor();
    await you.see("2.14.1 deployed", await runQuery(you, '{"query": {"term": {"event": "deployed"}}}'));
  },

  async "Rule out a hypothesis"(you) {
    await you.open("Hypotheses");
    await you.fill("New hypothesis", "A broker is down.");
    await you.click("Add hypothesis");
    await you.main.getByRole("heading", { name: "A broker is down." }).waitFor();
    await you.open("Metrics");
    const result = await runQuery(you, "up");
    await you.fill(FINDING, "Every broker answers again.", result);
    await you.check("rules out", result);
    await you.choose("Hypothesis", "A broker is down", result);
    await you.recordFinding("F-6", result);
    await you.open("Hypotheses");
    await you.see("Ruled out");
  },

  async "Retract a wrong claim"(you) {
    await you.open("Overview");
    await you.fill("Add an update", "We could roll the publisher back, because of F-1.");
    await you.click("Post");
    const note = you.main.getByRole("region", { name: "Note and actions" });
    await note.getByRole("article").filter({ hasText: "We could roll" }).waitFor();
    await chooseFromMenu(you.page, "Actions for F-1", "Retract");
    await you.fill("Reason", "The writes wait inside broker-a, where follower fetches are slow too.", you.dialog);
    await you.submit("Retract");
    await you.see("Depends on a retracted claim", note);
    await note.getByRole("textbox", { name: "New note" }).scrollIntoViewIfNeeded();
    await you.takePicture("retraction", note, note.getByRole("article").filter({ hasText: "We could roll" }));
    await you.open("Wall display");
    await you.see("has been blocked", you.page.locator(".wall-display").getByRole("region", { name: "Leadership per broker" }));
    await you.takePicture("wall", you.main);
    await you.page.keyboard.press("Escape");
  },

  async "Try an action"(you, clock) {
    await you.open("Overview");
    await you.see("Needs your decision");
    await carryOut(you, clock, "Scale the publisher out", "No effect");
  },

  async "Fix it"(you, clock) {
    await carryOut(you, clock, "Stop the replication job", "Recovered");
    const timeline = you.main.getByRole("region", { name: "Timeline", exact: true });
    await you.see(", ended", timeline);
    await you.see("Recovered", timeline.getByRole("region", { name: "Last action" }));
    await you.takePicture("measured-fix", timeline);
  },

  async "Export the post-mortem"(you) {
    await you.click("Resolve incident");
    const conclusion = "One member of each replication group fetches 4,742 partitions, and those wide fetches block broker-a.";
    await you.fill("What caused it?", conclusion, you.dialog);
    await you.see("What fixed it?", you.dialog);
    await you.click("Resolve and open the report", you.dialog);
    await you.page.waitForURL("**/post-mortem");
    await waitForScript(you);
    await you.see("Open points");
    await you.takePicture("post-mortem", you.main, you.main.getByRole("figure").first());
    await you.click("Export");
    await you.click("HTML");
  },
};

/** @param {Visitor} you */
function waitForScript(you) {
  return you.page.locator("html[data-hydrated]").waitFor({ state: "attached" });
}

/**
 * Returns the card of the result.
 * @param {Visitor} you
 * @param {string} query
 */
async function runQuery(you, query) {
  you.typed.add(query);
  await replaceQuery(you.page, query);
  const run = you.main.locator(".query-form, search").first();
  const response = await sendQuery(you.page, () => you.click("Run", run));
  return you.main.getByRole("article", { name: `Evidence ${(await response.json()).evidence}` });
}

/**
 * Approves a proposed action, marks it as done and waits for its verdict.
 * @param {Visitor} you
 * @param {Clock} clock
 * @param {string} action
 * @param {string} verdict
 */
export async function carryOut(you, clock, action, verdict) {
  const decisions = you.main.getByRole("region", { name: "Decisions" });
  const actions = you.main.getByRole("tabpanel", { name: "Actions" });
  // Only the oldest proposal stands above the note, and the open tab has the others.
  const proposals = decisions.or(actions);
  await you.see(action, proposals);
  await you.click("Approve", proposals.getByRole("listitem").filter({ hasText: action }));
  await you.submit("Save decision");
  await you.click("Actions", you.main.getByRole("tablist"));
  await Promise.all([you.page.waitForResponse(/rpc\/record-action$/), you.click("Mark done", actions)]);
  await clock.skipMeasuring();
  await you.see(verdict, actions);
}
