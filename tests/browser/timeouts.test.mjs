// A proxy holds one request of a poll open, and passes all others.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { hydrated } from "./demo.mjs";
import { startPrometheusRoom } from "./stub.mjs";
import { launchBrowser, openPage } from "./support.mjs";

const FIRST_LIMIT_MS = 15_000;

const [browser, server] = await Promise.all([launchBrowser(), startPrometheusRoom((_, response) => response.writeHead(404).end())]);
after(() => Promise.all([browser.close(), server.stop()]));

/** Opens `path`, and returns once the page waits for a request to `endpoint` that gets no answer. */
async function holdPoll(t, path, endpoint) {
  const { context, page } = await openPage(browser);
  t.after(() => context.close());
  await server.enter(context, server.ada);
  await page.clock.install();
  await page.goto(`${server.address}${path}`);
  await hydrated(page);
  let isHolding = false;
  const held = await new Promise((resolve) => {
    page.route(`**/rpc/${endpoint}*`, (route) => {
      if (isHolding) return route.continue();
      isHolding = true;
      resolve(route.request());
    });
  });
  return { page, held };
}

test("the wall aborts an unanswered request, and shows what was written meanwhile", async (t) => {
  const { page, held } = await holdPoll(t, `/i/${server.slug}/wall`, "room");
  await server.ada.send("add-moment", { slug: server.slug, at: "now", precision: "minute", text: "The disk is full." });
  await page.clock.fastForward(FIRST_LIMIT_MS);
  await page.getByRole("region", { name: "Timeline" }).getByText("The disk is full.").waitFor();
  assert.match(held.failure().errorText, /ABORTED/);
});

test("the page that waits for a test alert asks again", async (t) => {
  await server.ada.send("create-alert-token", { name: "Production" });
  const { page } = await holdPoll(t, "/connect-alertmanager", "alert-tokens");
  const [response] = await Promise.all([page.waitForResponse("**/rpc/alert-tokens*"), page.clock.fastForward(FIRST_LIMIT_MS)]);
  assert.equal(response.status(), 200);
});
