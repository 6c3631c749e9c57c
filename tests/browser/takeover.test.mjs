// Two ordinary accounts take an incident from Alertmanager's webhook to a published report, while the token's owner is absent.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { startOnCallServer } from "../support/absence.mjs";
import { buildGroup } from "../support/alerts.mjs";
import { createClock } from "../support/clock.mjs";
import { hydrated } from "./demo.mjs";
import { resolveIncident } from "./recording.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { chooseFromMenu, dialog, submitDialog } from "./ui.mjs";

const TAKE_OVER = "Take over as coordinator";
const STATUS = "The mail queue is draining.";
const cleanups = [];
let browser, server, clock;

before(async () => {
  const context = { after: (cleanup) => cleanups.push(cleanup) };
  clock = await createClock(context);
  server = await startOnCallServer(context, clock.env);
  browser = await launchBrowser();
});
after(async () => {
  await browser?.close();
  for (const cleanup of cleanups.reverse()) await cleanup();
});

const link = (page, name) => page.getByRole("link", { name, exact: true });

async function visit(context, person, path) {
  const opened = await server.open(browser, person, path);
  context.after(() => opened.context.close());
  return opened.page;
}

async function arriveWithNote(context, person, slug) {
  const page = await visit(context, person, `/i/${slug}`);
  const note = page.getByRole("region", { name: "Note and actions" });
  await note.locator("textarea").fill("I was paged, and am looking.");
  await note.locator("textarea").press("ControlOrMeta+Enter");
  await note.locator("#N-1").waitFor();
  return page;
}

async function arriveWithQuery(context, person, slug) {
  const page = await visit(context, person, `/i/${slug}/s/metrics?language=promql&text=depth&from=now-1h&to=now`);
  const [response] = await Promise.all([page.waitForResponse("**/rpc/run-query"), page.getByRole("button", { name: "Run", exact: true }).click()]);
  assert.ok(response.ok());
  await page.goto(`${server.address}/i/${slug}`);
  await hydrated(page);
  return page;
}

async function writeStatusAndResolve(page) {
  await link(page, /^(Write a status|Update)$/).click();
  await dialog(page).getByRole("textbox", { name: "Current status" }).fill(STATUS);
  await submitDialog(dialog(page), "Save");
  await page.getByRole("region", { name: "Summary" }).getByText(STATUS).waitFor();
  await chooseFromMenu(page, "Status", "Mark as resolved");
  await resolveIncident(page, { cause: "A consumer was stuck." });
}

async function publish(page, slug) {
  await page.goto(`${server.address}/i/${slug}/post-mortem`);
  await hydrated(page);
  await link(page, "Publish").click();
  await submitDialog(dialog(page), "Publish");
  const { incident, published } = await server.loadState(slug);
  assert.deepEqual([incident.state, published.length], ["resolved", 1]);
}

test("when the note comes first, a member takes over and passes on their stream", async (context) => {
  const slug = await server.notify(buildGroup("NoteFirst"));
  const ben = await arriveWithNote(context, server.ben, slug);
  const cy = await arriveWithQuery(context, server.cy, slug);
  await link(ben, TAKE_OVER).waitFor();
  await link(cy, TAKE_OVER).click();
  await dialog(cy, TAKE_OVER).waitFor();
  assert.deepEqual(await findBarriers(cy), []);
  await dialog(cy).getByLabel(/^New owner of/).selectOption({ label: "Ben" });
  await submitDialog(dialog(cy), "Take over");
  await link(ben, TAKE_OVER).waitFor({ state: "detached" });
  const { streams, paragraphs } = await server.loadState(slug);
  assert.equal(streams.find(({ key }) => key === "metrics").owner, paragraphs["N-1"].written.by);
  await writeStatusAndResolve(cy);
  await publish(ben, slug);
});

test("when the query comes first, its author coordinates and the other member sees that", async (context) => {
  const slug = await server.notify(buildGroup("QueryFirst"));
  const cy = await arriveWithQuery(context, server.cy, slug);
  const ben = await arriveWithNote(context, server.ben, slug);
  assert.equal(await link(ben, TAKE_OVER).count(), 0);
  await chooseFromMenu(ben, "Status", "Cy");
  await dialog(ben, "Who sets the status").waitFor();
  await ben.keyboard.press("Escape");
  await writeStatusAndResolve(cy);
  await publish(ben, slug);
});

test("a member has the status controls only while the coordinator is away", async (context) => {
  const { slug } = server;
  await clock.shift("+30m");
  const ben = await visit(context, server.ben, `/i/${slug}`);
  assert.equal(await link(ben, /^(Take over|Add impact)/).count(), 0);
  assert.equal(await link(ben, "Write a status").getAttribute("href"), "?dialog=edit-status");
  await writeStatusAndResolve(ben);
  await ben.goto(`${server.address}/i/${slug}`);
  await hydrated(ben);
  await link(ben, /^Update$/).waitFor();
  const ada = await arriveWithNote(context, server.ada, slug);
  await link(ben, /^Update$/).waitFor({ state: "detached" });
  await link(ada, /^Inbox/).click();
  await dialog(ada).getByText("Ben set the status").waitFor();
});
