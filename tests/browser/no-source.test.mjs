// A server without a source.

import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, test } from "node:test";
import { inquest, scratchFolder } from "../support/operator.mjs";
import { hydrated } from "./demo.mjs";
import { signIn } from "./desk.mjs";
import { findBarriers, launchBrowser, openPage, startServer } from "./support.mjs";

const PASSWORD = "a long password";
const SETUP = "Connect a source";

const browser = await launchBrowser();
after(() => browser.close());

/** Starts an empty server, and opens its first page as the administrator. */
async function openEmptyServer(t) {
  const server = await startServer(["serve"]);
  const { context, page, complaints } = await openPage(browser);
  t.after(() => context.close().then(server.stop));
  assert.equal(inquest(["user", "add", "Ada", "--admin", "--data", server.data], PASSWORD).status, 0);
  const ada = await signIn(server.address, "Ada", PASSWORD);
  const [name, value] = ada.cookie.split("=");
  await context.addCookies([{ name, value, url: server.address }]);
  await page.goto(server.address);
  await hydrated(page);
  return { server, ada, page, complaints };
}

test("the first page and Sources show how to connect a source, with an example that a server accepts", async (t) => {
  const { page, complaints } = await openEmptyServer(t);
  const [command, example] = await page.getByRole("region", { name: SETUP }).locator("pre").allInnerTexts();
  assert.match(command, /^inquest serve --prometheus http/);
  assert.equal(await page.getByLabel("Filter alerts").count(), 0);
  assert.deepEqual(await findBarriers(page), []);

  await page.getByRole("link", { name: "Sources" }).click();
  await page.getByRole("heading", { name: "Sources", level: 1 }).waitFor();
  assert.ok(await page.getByRole("region", { name: SETUP }).isVisible());
  assert.deepEqual(complaints, []);

  // The server probes its sources, so the example's hosts are replaced with one that the test owns.
  const config = join(await scratchFolder(t), "inquest.toml");
  await writeFile(config, example.replaceAll(/https:[^"]+/g, new URL(page.url()).origin));
  const configured = await startServer(["serve", "--config", config], { env: { PROMETHEUS_TOKEN: "a token" } });
  await configured.stop();
});

test("an incident from the page can take a question at once", async (t) => {
  const { page, complaints } = await openEmptyServer(t);
  await page.getByLabel("Title").fill("First");
  await page.getByRole("button", { name: "Create incident" }).click();
  await page.getByRole("region", { name: "First steps" }).getByRole("link", { name: "Ask a question" }).click();
  await page.getByRole("dialog").waitFor();
  await hydrated(page);
  await page.getByRole("dialog").getByRole("textbox").first().fill("When did the errors start?");
  await page.keyboard.press("Control+Enter");
  await page.getByRole("dialog").waitFor({ state: "detached" });
  await page.getByRole("navigation").getByRole("link", { name: "Responders" }).click();
  await page.getByRole("heading", { name: "Responders", level: 1 }).waitFor();
  await page.getByRole("main").getByText("When did the errors start?").first().waitFor();
  assert.deepEqual(complaints, []);
});

test("the default stream is added only on request, and only if there is no other", async (t) => {
  const { ada } = await openEmptyServer(t);
  const listStreams = async (fields) => {
    const slug = await ada.send("start-incident", { title: "Another", severity: "2", onset: "", description: "", labels: "", ...fields });
    const { state } = await (await ada.get(`/i/${slug}/state`)).json();
    return state.streams.map(({ name }) => name);
  };
  assert.deepEqual(await listStreams({}), []);
  assert.deepEqual(await listStreams({ default_stream: "Responders", streams: " \n" }), ["Responders"]);
  assert.deepEqual(await listStreams({ default_stream: "Responders", streams: "Network" }), ["Network"]);
  assert.deepEqual(await listStreams({ default_stream: "Responders", "usual[0]": "Code review" }), ["Code review"]);
});
