// The lines about the scope, and the dialog that changes it.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startSharedSite } from "../support/scope.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";

const site = await startSharedSite({ after });
const browser = await launchBrowser();
after(() => browser.close());

test("one person looks elsewhere while another has the dialog open, and both see both changes", async () => {
  const slug = await site.fire("Deep");
  // New counts would rightly draw the line again, and close it.
  await site.waitForEnd(slug, 60_000);
  await site.settle(slug);
  const ada = await site.open(browser, site.ada, `/i/${slug}/changes`);
  const ben = await site.open(browser, site.ben, `/i/${slug}`);
  const findLines = ({ page }) => page.getByRole("region", { name: "Scope" });

  await findLines(ben).locator("summary").click();
  await site.api.call(`/incidents/${slug}/actions`, { text: "Drain the queue" });
  await ben.page.getByText("Drain the queue").first().waitFor({ state: "attached" });
  assert.equal(await findLines(ben).locator("details[open] > summary:focus").count(), 1);
  assert.deepEqual(await findBarriers(ben.page), []);
  await findLines(ada).getByRole("link", { name: "Change" }).click();
  const dialog = ada.page.getByRole("dialog", { name: "Where Inquest looks" });
  await dialog.getByRole("searchbox").fill("mail");
  await dialog.getByRole("checkbox", { name: "billing" }).waitFor({ state: "hidden" });
  await dialog.getByRole("checkbox", { name: "<i>mail" }).check();
  assert.deepEqual(await findBarriers(ada.page), []);

  await findLines(ben).getByRole("button", { name: "Look there too: billing" }).click();
  await findLines(ben).getByText("shop, data and billing").waitFor();
  await dialog.getByRole("button", { name: "Search these" }).click();
  for (const person of [ada, ben]) {
    await findLines(person).getByText("looked at shop, data, billing and <i>mail").waitFor();
    assert.deepEqual(person.complaints, []);
  }
});

test("a dialog whose filter a colleague has changed keeps the input, and can then be saved", async () => {
  const slug = await site.fire("Filtered");
  await site.waitForEnd(slug, 60_000);
  const { page } = await site.open(browser, site.ada, `/i/${slug}?dialog=scope`);
  const dialog = page.getByRole("dialog", { name: "Where Inquest looks" });
  await dialog.getByRole("checkbox", { name: "billing" }).check();
  await dialog.getByLabel("Label filter").fill('job!="ada"');
  await site.ben.send("change-scope", { slug, labels: 'job!="ben"', namespace: "team-1" });

  await dialog.getByRole("button", { name: "Search these" }).click();
  await dialog.getByRole("button", { name: "Use the current version" }).waitFor();
  await dialog.getByRole("button", { name: "Search these" }).click();
  await dialog.waitFor({ state: "hidden" });
  const { names, label_filter } = await site.loadScope(slug);
  assert.deepEqual([names, label_filter], [["billing", "data", "shop", "team-1"], 'job!="ada"']);
});
