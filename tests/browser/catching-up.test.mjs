// The marks on new entries of the note, and the list of incidents that updates by itself.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { hydrated } from "./demo.mjs";
import { startPrometheusRoom } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";

const [browser, server] = await Promise.all([launchBrowser(), startPrometheusRoom((_, response) => response.writeHead(503).end())]);
after(() => Promise.all([browser.close(), server.stop()]));
const OVERVIEW = `/i/${server.slug}`;
const write = (person, text) => person.send("write-paragraph", { slug: server.slug, text });

await write(server.ben, "Before the first visit.");
const { page, complaints } = await server.open(browser, server.ada, OVERVIEW);
const listMarked = () => page.locator("article:has(.unread-mark)").evaluateAll((entries) => entries.map(({ id }) => id));

async function visit(path) {
  await page.goto(server.address + path);
  await hydrated(page);
}

test("the note marks what others wrote while the reader was away, until it is marked as read", async () => {
  await page.getByRole("button", { name: "Copy for chat" }).waitFor();
  await write(server.ben, "While Ada watches.");
  await page.locator("#N-2").waitFor();
  await page.goto("about:blank");
  await write(server.ben, "While Ada is away.");
  await write(server.ada, "Her own.");
  await visit(OVERVIEW);
  await page.getByText("1 new since you left").waitFor();
  assert.deepEqual(await listMarked(), ["N-3"]);
  assert.deepEqual(await findBarriers(page), []);

  await page.locator(".unread-bar").getByRole("button", { name: "Mark as read" }).press("Enter");
  await page.locator(".unread-bar").waitFor({ state: "detached" });
  assert.equal(await page.locator(":focus").innerText(), "Running note");
  await page.goto("about:blank");
  await write(server.ben, "While she is away again.");
  await visit(OVERVIEW);
  await page.getByText("1 new since you left").waitFor();
  assert.deepEqual(await listMarked(), ["N-5"]);
});

test("the list shows a new incident and a new status by itself, and keeps the focus", async () => {
  await visit("/");
  await page.getByRole("link", { name: "Under test" }).focus();
  await server.ada.send("write-stand", { slug: server.slug, text: "We are rolling back." });
  await server.ben.send("start-incident", { title: "Mail is late", severity: "3", onset: "", description: "", labels: "", streams: "" });
  await page.getByRole("link", { name: "Mail is late" }).waitFor();
  await page.getByRole("listitem").filter({ hasText: /We are rolling back\..*Status written/s }).waitFor();
  await page.getByRole("link", { name: "Open 2" }).waitFor();
  assert.equal(await page.locator(":focus").innerText(), "Under test");
  assert.deepEqual(complaints, []);
});
