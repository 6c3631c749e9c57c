// The deploys that a scan finds inside an incident are offered for its timeline. The times are those of tests/samples/parcels/TRUTH.md.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { loadServices } from "../support/order.mjs";
import { describeMetrics, listIncidents, openFromAlert, serveMetrics } from "./recordings.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";

let prometheus, server, browser;
before(async () => {
  [prometheus, browser] = await Promise.all([serveMetrics("parcels"), launchBrowser()]);
  const [incident] = await listIncidents("parcels");
  server = await openFromAlert(incident, describeMetrics(prometheus));
});
after(() => Promise.all([browser?.close(), server?.stop(), prometheus?.stop()]));

test("a rollback during the impact reaches the post-mortem with one click", async () => {
  const { page, complaints } = await server.open(browser, server.ada, `/i/${server.slug}/timeline`);
  const offer = page.getByRole("region", { name: "Detected, but not on the timeline" });
  await offer.getByText(/notification-service went back to 2\.2\.0/).waitFor();
  assert.deepEqual(await findBarriers(page), []);

  await page.getByRole("link", { name: "Post-mortem" }).first().click();
  await page.getByRole("heading", { name: "Post-mortem", level: 1 }).waitFor();
  await offer.getByText(/notification-service went back to 2\.2\.0/).waitFor();
  // The release that began the incident came before the impact, and nobody has named it as the trigger.
  assert.equal(await offer.getByRole("listitem").count(), 1);
  const report = page.getByRole("article");
  assert.doesNotMatch(await report.innerText(), /2\.2\.0|First response/);

  await offer.getByRole("button", { name: /^Add to timeline/ }).click();
  await offer.waitFor({ state: "detached" });
  await report.getByRole("row", { name: /03:16:4\d.*notification-service went back to 2\.2\.0/ }).waitFor();
  assert.deepEqual(complaints, []);
});

test("an entry that is reworded still marks its change, instead of repeating it", async () => {
  const entry = (await server.rest.call("/timeline")).items.find(({ text }) => text.includes("went back"));
  await server.ada.send("save-entry", { slug: server.slug, entry: entry.id, entry_type: "change", at: entry.occurred_at, precision: "second", text: "Rolled the notifications back." });
  const { events, services } = await loadServices(server);
  const all = [...events, ...services.flatMap((service) => service.events)];
  assert.deepEqual(all.filter((event) => event.entry === entry.id).map(({ kind }) => kind), ["deploy"]);
});
