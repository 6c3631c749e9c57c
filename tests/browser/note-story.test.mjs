// An update that a colleague edits, and that its author then retracts.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startPrometheusRoom } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { chooseFromMenu, dialog, submitDialog } from "./ui.mjs";

const [browser, server] = await Promise.all([launchBrowser(), startPrometheusRoom((_, response) => response.writeHead(503).end())]);
after(() => Promise.all([browser.close(), server.stop()]));
await server.ada.send("write-paragraph", { slug: server.slug, text: "I call the custmer." });
const ada = await server.open(browser, server.ada, `/i/${server.slug}`);
const ben = await server.open(browser, server.ben, `/i/${server.slug}`);

test("an edited update keeps its author and names its editor", async () => {
  await chooseFromMenu(ben.page.locator("#N-1"), "Actions for this note", "Edit");
  await dialog(ben.page, "Edit note").getByRole("textbox").fill("I call the customer.");
  await submitDialog(dialog(ben.page, "Edit note"), "Save");
  await ada.page.locator("#N-1").getByText("I call the customer.").waitFor();
  assert.match(await ada.page.locator("#N-1 > header > p").innerText(), /^Ada at \d\d:\d\d, edited by Ben$/);
});

test("a retracted update is struck through, with its reason", async () => {
  await chooseFromMenu(ada.page.locator("#N-1"), "Actions for this note", "Retract");
  await dialog(ada.page).getByLabel("Reason", { exact: true }).fill("Support calls them.");
  await submitDialog(dialog(ada.page), "Retract");
  await ben.page.locator("#R-1").getByText("Support calls them.").waitFor();
  assert.equal(await ben.page.locator("#N-1 s").innerText(), "I call the customer.");
  assert.deepEqual(await findBarriers(ben.page), []);
  assert.deepEqual([...ada.complaints, ...ben.complaints], []);
});
