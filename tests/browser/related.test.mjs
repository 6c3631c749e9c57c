// The card Related, and the dialogs that merge an incident, set a rule aside and move an alert out.

import assert from "node:assert/strict";
import { test } from "node:test";
import { buildAlert, startRelatedSite } from "../support/related.mjs";
import { hydrated } from "./demo.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { chooseFromMenu, dialog, submitDialog } from "./ui.mjs";

test("a responder merges a related incident, its member follows, and one alert moves out again", async (context) => {
  const [site, browser] = await Promise.all([startRelatedSite(context), launchBrowser()]);
  context.after(() => browser.close());
  const { server } = site;
  const errors = await site.open("errors", buildAlert("Errors"));
  const redis = await site.open("redis", { ...buildAlert("Redis", { started: 240 }), annotations: { summary: "Redis is <b>down</b>" } });
  const [ben, ada] = await Promise.all([server.open(browser, server.ben, `/i/${errors}`), server.open(browser, server.ada, `/i/${redis}`)]);
  const card = ben.page.getByRole("region", { name: "Related" });
  assert.match(await card.innerText(), /Redis is <b>down<\/b>\s+It is open, and its alert fired 1 min earlier/);
  assert.deepEqual(await findBarriers(ben.page), []);

  await card.getByRole("link", { name: /^Merge/ }).press("Enter");
  await dialog(ben.page).getByText("The alerts of Redis is <b>down</b> move here").waitFor();
  await submitDialog(dialog(ben.page), "Merge");
  await card.getByText("It was merged into this incident.").waitFor();
  const lanes = ben.page.getByRole("region", { name: "Alert rules" }).getByRole("listitem");
  const lane = lanes.filter({ hasText: "Redis" });
  await lane.waitFor();

  // The link keeps the focus while the lanes are drawn again.
  const link = ben.page.getByRole("link", { name: "Mark what is unrelated" });
  await ben.page.locator("summary", { hasText: "Alert actions" }).click();
  await link.focus();
  await site.notify("errors", buildAlert("Errors"), buildAlert("Timeouts", { started: 400 }));
  await lanes.filter({ hasText: "Timeouts" }).waitFor();
  await ben.page.keyboard.press("Enter");
  const wholeRule = dialog(ben.page).getByRole("group", { name: /Redis/ }).getByLabel("The whole rule");
  await wholeRule.press("Space");
  assert.deepEqual(await findBarriers(ben.page), []);
  await submitDialog(dialog(ben.page), "Save");
  await lane.getByText("Set aside").waitFor();
  assert.deepEqual(await findBarriers(ben.page), []);
  await chooseFromMenu(ben.page, "Alert actions", "Mark what is unrelated");
  await wholeRule.press("Space");
  await submitDialog(dialog(ben.page), "Save");
  await lane.filter({ hasNotText: "Set aside" }).waitFor();

  await ada.page.locator(".notice", { hasText: "This incident was merged into" }).getByRole("link", { name: "Errors" }).click();
  await ada.page.waitForURL(`**/i/${errors}`);
  await ada.page.goto(`${server.address}/i/${errors}/timeline`);
  await hydrated(ada.page);
  const { id } = (await site.listAlerts(errors))[1];
  await chooseFromMenu(ada.page.locator("li.entry", { has: ada.page.locator(`[data-item="${id}"]`) }), /^Actions for/, "Move to its own incident");
  await submitDialog(dialog(ada.page), "Move");
  await card.getByText("An alert was moved there from this incident.").waitFor();
  assert.deepEqual([...ben.complaints, ...ada.complaints], []);
});

test("a page stays live after an alert whose start is too far ahead for a browser's integers", async (context) => {
  const [site, browser] = await Promise.all([startRelatedSite(context, "", { firstLook: false }), launchBrowser()]);
  context.after(() => browser.close());
  const early = { ...buildAlert("Errors"), startsAt: "9999-01-01T00:00:00Z" };
  const slug = await site.open("errors", early);
  assert.match(await (await site.server.ben.get(`/i/${slug}/state`)).text(), /"reported_start":253370764800000000\b/);
  const { page, complaints } = await site.server.open(browser, site.server.ben, `/i/${slug}/timeline`);

  await site.notify("errors", early, buildAlert("Timeouts"));

  await page.locator("li.entry", { hasText: "Timeouts" }).waitFor();
  assert.deepEqual(complaints, []);
});
