// Who owns which stream: the sidebar, a request in the coordinator's inbox, and the choice of an owner.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { createToken } from "../support/agents.mjs";
import { startTeamServer } from "../support/team.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { openDialog, submitDialog } from "./ui.mjs";

const { server, openTeam, stop } = await startTeamServer();
const browser = await launchBrowser();
after(async () => {
  await browser.close();
  await stop();
});

const waitForOwner = (page, stream, name) => page.locator(`.sidebar a[href$="/s/${stream}"]`).getByText(name, { exact: true }).waitFor();

test("giving an agent the stream that it asked for takes one click on any page", async () => {
  const { slug, agent } = await openTeam("Asked");
  const { page, complaints } = await server.open(browser, server.ada, `/i/${slug}`);
  for (const [stream, name] of Object.entries({ metrics: "Ben", logs: "Helper (agent)", code: "Unassigned" })) await waitForOwner(page, stream, name);

  const { id } = await agent.call("ask_question", { stream: "code", text: "What did release 2.8.0 change?" });
  const waiting = agent.call("wait_for_questions", { wait_secs: 50 });
  const strip = page.getByRole("region", { name: "For you" });
  await strip.getByText("To get Code, Helper gives up Logs.").waitFor();
  assert.deepEqual(await findBarriers(page), []);
  await strip.getByRole("button", { name: "Give Code to Helper" }).click();

  const { moves, questions } = await waiting;
  assert.deepEqual([moves.at(-1).given, questions.map((question) => question.id)], ["code", [id]]);
  await waitForOwner(page, "code", "Helper (agent)");
  await waitForOwner(page, "logs", "Unassigned");
  await strip.locator(".inbox-message").waitFor({ state: "detached" });
  assert.deepEqual(complaints, []);
});

test("a person asks for a stream that has an owner with one click, and gets it with another", async () => {
  const { slug, ben: script } = await openTeam("Wanted");
  await script.call("/actions", { text: "Restart the importer" });
  const ada = await server.open(browser, server.ada, `/i/${slug}/people`);
  const ben = await server.open(browser, server.ben, `/i/${slug}/s/logs`);
  await ben.page.getByRole("button", { name: "Ask for this stream" }).click();
  await ben.page.getByText("You asked Ada for this stream.").waitFor();
  await ada.page.getByRole("region", { name: "For you" }).getByRole("button", { name: "Give Logs to Ben" }).click();
  await ben.page.getByRole("button", { name: "Run", exact: true }).waitFor();
  await ada.page.getByText("Ben asks for Logs").waitFor({ state: "detached" });
  assert.deepEqual([...ada.complaints, ...ben.complaints], []);
});

test("the choice of an owner has only members who can take the stream", async () => {
  const { slug } = await openTeam("Chosen");
  createToken(server.data, "Reviewer", { incident: slug, stream: "code" });
  await server.ada.send("own-stream", { slug, stream: "code", owner: "" });
  const { page, complaints } = await server.open(browser, server.ada, `/i/${slug}/people`);
  async function choose(stream, label) {
    const dialog = await openDialog(page, "assign-stream", { stream });
    await dialog.locator("select:focus").waitFor();
    const offered = await dialog.locator("option").allTextContents();
    await dialog.getByLabel("New owner").selectOption({ label });
    await submitDialog(dialog, "Assign");
    return offered;
  }
  const helper = "Helper, who gives up Logs";
  assert.deepEqual(await choose("code", "Reviewer"), ["Ben", helper, "Reviewer", "Unassigned"]);
  assert.deepEqual(await choose("metrics", helper), [helper, "Unassigned"]);
  await waitForOwner(page, "metrics", "Helper (agent)");
  assert.deepEqual(complaints, []);
});
