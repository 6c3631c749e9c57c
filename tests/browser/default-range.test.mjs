// The time range that a stream's page starts with, in an incident that has several episodes.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { FAULT, toTime } from "../support/alerts.mjs";
import { buildAlert, startRelatedSite } from "../support/related.mjs";
import { until } from "./desk.mjs";
import { launchBrowser } from "./support.mjs";

const site = await startRelatedSite({ after }, "", { firstLook: false });
const browser = await launchBrowser();
after(() => browser.close());

/** Each episode is its start and end, in seconds after the fault. */
async function openStream(name, episodes) {
  let slug;
  for (const [started, ended] of episodes) {
    slug = await site.open(name, buildAlert(name, { started }));
    if (ended) await site.notify(name, buildAlert(name, { started, ended }));
  }
  const [rule] = (await site.ada.call(`/incidents/${slug}/briefing`)).alert.rules;
  const { page } = await site.server.open(browser, site.server.ada, `/i/${slug}/s/metrics`);
  const field = (edge) => page.locator(`.time-range input[name=${edge}]`);
  const read = async (edge) => Date.parse(await field(edge).inputValue()) / 1000 - FAULT;
  return {
    page,
    field,
    read,
    waitFor: (edge, secs) => until(`${edge} to be ${secs}`, async () => (await read(edge)) === secs),
    setAside: (secs) => site.server.ada.send("set-alerts-aside", { slug, "unrelated[]": `${rule.id} ${toTime(FAULT + secs)}` }),
  };
}

test("the default starts half an hour before the current episode", async () => {
  const { waitFor, read } = await openStream("Relapse", [[0, 600], [20_000]]);
  await waitFor("from", 18_200);
  assert.ok((await read("to")) > 20_000);
});

test("the default leaves out an episode as soon as it is set aside", async () => {
  const { waitFor, setAside } = await openStream("Flaps", [[0, 600], [800]]);
  await waitFor("from", -1800);
  await setAside(0);
  await waitFor("from", 601);
});

test("the default ends before a later episode that is set aside, and a typed range stays", async () => {
  const { page, field, waitFor, setAside } = await openStream("Later", [[0, 600], [1500, 1600], [2500, 2600]]);
  await waitFor("from", 1601);
  await setAside(2500);
  await waitFor("from", 601);
  await waitFor("to", 2499);
  await page.locator(".time-range > summary").click();
  await field("from").fill("now-3h");
  await setAside(1500);
  await page.reload();
  await until("the typed range", async () => (await field("from").inputValue()) === "now-3h");
});
