// The browser holds the requests for the next page's data.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startPrometheusRoom } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";

const [browser, server] = await Promise.all([launchBrowser(), startPrometheusRoom((_, response) => response.writeHead(404).end())]);
after(() => Promise.all([browser.close(), server.stop()]));

/** Opens `path`. No later request for data is answered before `release` is called. */
async function openAndHold(t, path) {
  const { context, page, complaints } = await server.open(browser, server.ada, path);
  t.after(() => context.close());
  let release;
  const released = new Promise((resolve) => (release = resolve));
  await page.route("**/rpc/**", (route) => released.then(() => route.continue()));
  return { page, complaints, release };
}

const link = (page, name) => page.getByRole("navigation").getByRole("link", { name, exact: true });
const heading = (page, name) => page.getByRole("heading", { name, level: 1 });
const measureFrame = (page) => Promise.all(["#sidebar", ".topbar"].map((selector) => page.locator(selector).boundingBox()));

test("an incident's sidebar and header stay in place while a page loads", async (t) => {
  const { page, complaints, release } = await openAndHold(t, `/i/${server.slug}`);
  const before = await measureFrame(page);
  await link(page, "Timeline").click();
  await page.getByText("Loading…").waitFor();
  assert.deepEqual(await measureFrame(page), before);
  assert.equal(await page.locator(".topbar-title").innerText(), "Under test");
  assert.equal((await page.locator("#sidebar [aria-current]").innerText()).trim(), "Timeline");
  assert.deepEqual(await findBarriers(page), []);

  release();
  await heading(page, "Timeline").waitFor();
  assert.deepEqual(await measureFrame(page), before);
  await page.locator("main:focus").waitFor();
  assert.deepEqual(complaints, []);
});

test("another page can be chosen while one loads", async (t) => {
  const { page, complaints, release } = await openAndHold(t, `/i/${server.slug}`);
  await link(page, "Post-mortem").click();
  await page.getByText("Loading…").waitFor();
  await link(page, "Hypotheses").press("Enter");
  await page.locator("#sidebar [aria-current]", { hasText: "Hypotheses" }).waitFor();
  assert.equal(await page.locator(".topbar-title").innerText(), "Under test");

  release();
  await heading(page, "Hypotheses").waitFor();
  assert.deepEqual(complaints, []);
});

test("the site's sidebar stays while a page loads", async (t) => {
  const { page, complaints, release } = await openAndHold(t, "/search");
  await link(page, "Incidents").click();
  await page.getByText("Loading…").waitFor();
  assert.ok(await link(page, "Search").isVisible());

  release();
  await heading(page, "Incidents").waitFor();
  assert.deepEqual(complaints, []);
});
