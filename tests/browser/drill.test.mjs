// Takes the demo's drill from the sign-in page to its report. The server's clock skips the minutes in which an action is measured.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { carryOut } from "../../tools/pictures/tutorial.mjs";
import { Visitor } from "../../tools/pictures/visitor.mjs";
import { PATIENCE_MS, startDrillServer } from "../support/drill.mjs";
import { hydrated } from "./demo.mjs";
import { openNoteTab } from "./overview.mjs";
import { findBarriers, launchBrowser, openPage } from "./support.mjs";
import { chooseFromMenu, failWithPage, replaceQuery, sendQuery } from "./ui.mjs";

const PARTITIONS_PER_MEMBER = "count by (consumergroup) (kafka_consumergroup_lag) / sum by (consumergroup) (kafka_consumergroup_members)";
const RETRACTION = "The writes wait inside broker-a, where follower fetches are slow too.";
const HYPOTHESES = ["The new release of the publisher sends larger batches.", "The disk of broker-a is slow."];
const CAUSE = "The replication job runs with one member in each group, and its wide fetches block broker-a.";
/** What a laptop shows without scrolling, and how many of each at least. */
const FIRST_SCREEN = [[".summary-texts", 1], [".axis-metric", 1], [".axis-lanes", 1], [".axis-events[aria-label=Changes]", 1], [".overview-leads .answer", 3], ["#note article", 3]];

async function arrive(browser, server) {
  const { page, complaints } = await openPage(browser, { viewport: { width: 1440, height: 900 } });
  page.setDefaultTimeout(PATIENCE_MS);
  await page.goto(server.address);
  await hydrated(page);
  return Object.assign(new Visitor(page, async () => {}), { complaints });
}

async function waitForDrill(you) {
  await you.page.waitForURL("**/i/drill-*");
  await hydrated(you.page);
  await you.see("Drill", you.page.locator(".topbar"));
}

/** Runs in the page. Counts the elements of each selector that can be seen whole without scrolling. */
function countInView(selectors) {
  const isInView = (element) => {
    const { top, bottom, height } = element.getBoundingClientRect();
    const frame = (element.closest("[role=tabpanel]") ?? document.body).getBoundingClientRect();
    return height > 0 && top >= Math.max(frame.top, 0) && bottom <= Math.min(frame.bottom, innerHeight) + 1;
  };
  scrollTo(0, 0);
  return selectors.map((selector) => [...document.querySelectorAll(selector)].filter(isInView).length);
}

async function assertRoomFits({ page }, phase) {
  await page.getByRole("region", { name: "Leadership per broker" }).waitFor();
  await openNoteTab(page, "Running note");
  await page.locator("#note article").first().waitFor();
  const counts = await page.evaluate(countInView, FIRST_SCREEN.map(([selector]) => selector));
  if (process.env.INQUEST_PICTURES) await page.screenshot({ path: `${process.env.INQUEST_PICTURES}/drill-${phase}.png` });
  assert.deepEqual(FIRST_SCREEN.filter(([, least], index) => counts[index] < least), [], `${phase}: ${counts}`);
}

async function openStream(you, name, search = "") {
  const path = await you.sidebar.getByRole("link", { name: new RegExp(`^${name}\\b`) }).getAttribute("href");
  await you.page.goto(new URL(path + search, you.page.url()).href);
  await hydrated(you.page);
}

/** Types a query, and waits for a text in its result. */
async function runQuery({ page }, text, expected) {
  await replaceQuery(page, text);
  const response = await sendQuery(page, () => page.keyboard.press("Control+Enter"));
  const card = page.getByRole("article", { name: `Evidence ${(await response.json()).evidence}` });
  await card.getByText(expected).filter({ visible: true }).first().waitFor();
}

async function investigate(you, engineer, server) {
  await you.page.getByRole("button", { name: "Start the drill" }).and(you.page.locator(":focus")).press("Enter");
  await waitForDrill(you);
  await you.see("Kafka on-call asks you", you.page.getByRole("region", { name: "For you" }));
  await you.see("broker-a became blocked", you.main.getByRole("region", { name: "Leads" }));
  await you.main.getByText("First look running").waitFor({ state: "detached" });
  await assertRoomFits(you, "first-look");
  assert.deepEqual(await findBarriers(you.page), []);
  await you.click("Drill", you.page.locator(".topbar"));
  await you.see("Inquest never acts on a real cluster", you.page.locator(".topbar"));

  await openStream(you, "Metrics");
  await replaceQuery(you.page, "kafka_consumergroup_mem");
  await you.page.getByRole("option", { name: "kafka_consumergroup_members" }).waitFor();
  await runQuery(you, PARTITIONS_PER_MEMBER, "replicator-1");
  await you.fill("What does this result show?", "One member of each replication group fetches 4,742 partitions.");
  await you.see("Found in the cited evidence");
  await you.recordFinding("F-3");
  await openStream(you, "Publisher logs", "?language=lucene");
  await runQuery(you, "level:ERROR", "the operation was canceled");
  await openStream(you, "Publisher logs", "?language=dsl");
  await runQuery(you, '{"query": {"term": {"event": "deployed"}}}', "2.14.1 deployed");

  await engineer.click("Bring a second person");
  await engineer.click("Join as an engineer");
  await waitForDrill(engineer);
  await openStream(engineer, "Broker logs", "?explore=1");
  await runQuery(engineer, "message: shutdown", "controlled shutdown");
  await engineer.open("Overview");

  await you.open("Overview");
  await chooseFromMenu(you.page, "Actions for F-1", "Retract");
  await you.fill("Reason", RETRACTION, you.dialog);
  await you.submit("Retract");
  await engineer.see(RETRACTION);

  const drill = await server.enter();
  for (const text of HYPOTHESES) await drill.write("propose-hypothesis", { text, observation: "broker-a blocks without it.", stream: "metrics" });
  await carryOut(you, server, "Scale the publisher out", "No effect");
  await you.see(HYPOTHESES[0], you.main.getByRole("region", { name: "Hypotheses" }));
  await you.see("No effect", you.main.getByRole("region", { name: "Last action" }));
  await assertRoomFits(you, "tried");
  await openNoteTab(you.page, "Actions");
  await carryOut(you, server, "Stop the replication job", "Recovered");
  await engineer.see(/Cleared|Recovered/, engineer.main.getByRole("region", { name: "Key chart" }));
  await you.see("Resolve incident", you.main.getByRole("region", { name: "Summary" }));
  await assertRoomFits(you, "recovered");

  await you.click("Resolve incident");
  await you.fill("What caused it?", CAUSE, you.dialog);
  await you.click("Resolve and open the report", you.dialog);
  await you.page.waitForURL("**/post-mortem");
  await hydrated(you.page);
  await you.click("Export");
  const [download] = await Promise.all([you.page.waitForEvent("download"), you.click("HTML")]);
  return readFile(await download.path(), "utf8");
}

test("a visitor queries the cluster, retracts a finding, tries a useless action, fixes it and exports the report", async (context) => {
  const browser = await launchBrowser();
  context.after(() => browser.close());
  const server = await startDrillServer(context);
  const [engineer, you] = [await arrive(browser, server), await arrive(browser, server)];

  const report = await investigate(you, engineer, server).catch((error) => failWithPage(error, you.page, you.complaints));

  for (const text of [CAUSE, RETRACTION, "(simulated", "<svg"]) assert.ok(report.includes(text), text);
  assert.match(report, /Scale the publisher out[^]*no effect/i);
  assert.match(report, /Stop the replication job[^]*recovered/i);
  assert.deepEqual([...you.complaints, ...engineer.complaints], []);
});

test("a new user rules out a hypothesis in five clicks or fields, and finds a stream's retractions in two", async (context) => {
  const browser = await launchBrowser();
  context.after(() => browser.close());
  const server = await startDrillServer(context);
  const drill = await server.enter();
  const { ids } = await drill.write("propose-hypothesis", { text: "A broker is down.", observation: "All brokers are up.", stream: "metrics" });
  const hypothesis = ids.find((id) => id.startsWith("H-"));
  const you = await arrive(browser, server);
  const { page } = you;
  await page.getByRole("button", { name: "Start the drill" }).click();
  await waitForDrill(you);
  await openStream(you, "Metrics");
  await replaceQuery(page, "up");

  // Each of the next five statements is one click or field.
  const [response] = await Promise.all([page.waitForResponse(/rpc\/run-query$/), page.getByRole("button", { name: "Run", exact: true }).click()]);
  const card = page.getByRole("article", { name: `Evidence ${(await response.json()).evidence}` });
  await card.getByPlaceholder("What does this result show?").fill("Every broker answers.");
  await card.getByRole("radio", { name: "rules out" }).check();
  await card.getByRole("combobox", { name: "Hypothesis" }).selectOption(hypothesis);
  await card.getByRole("button", { name: "Record finding" }).click();
  await page.locator(`.record-entry#ruled-out-${hypothesis}`).getByText("A broker is down.").waitFor();

  await you.open("Overview");
  await chooseFromMenu(page, "Actions for F-1", "Retract");
  await you.fill("Reason", RETRACTION, you.dialog);
  await you.submit("Retract");
  const { stream } = Object.values((await drill.loadState()).findings)[0];

  await you.sidebar.locator(`a[href$="/s/${stream}"]`).click();
  await page.getByRole("tab", { name: "Retractions 1" }).click();
  await you.see(RETRACTION, page.getByRole("tabpanel", { name: "Retractions" }));
  assert.deepEqual(you.complaints, []);
});
