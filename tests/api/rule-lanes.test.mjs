// The lanes of an incident's alert rules on its screens and in its briefing, and setting them aside.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { FAULT, toTime } from "../support/alerts.mjs";
import { buildAlert, startRelatedSite } from "../support/related.mjs";
import { listParts, loadRoom, readParts, toText } from "../support/room.mjs";

const DAY_SECS = 86_400;
const site = await startRelatedSite({ after }, "", { firstLook: false });

/** No rule of this incident is read, so its lanes follow the notifications. */
async function openIncident(group, ...alerts) {
  const slug = await site.open(group, ...alerts);
  const call = (path, body) => site.ada.call(`/incidents/${slug}${path}`, body);
  const read = async (path) => (await site.server.ada.get(`/i/${slug}${path}`)).text();
  const loadScreen = () => loadRoom(site.server.ada, slug);
  return {
    slug,
    call,
    read,
    loadScreen,
    listLanes: async () => listParts((await loadScreen()).axis, "rule-lanes").flatMap((lanes) => listParts(lanes, "axis-row")).map((lane) => toText(lane).replace(/^Alert /, "")),
    findRule: async (name) => (await call("/briefing")).alert.rules.find((rule) => rule.name.includes(name)),
    setAside: (choice) => site.server.ada.send("set-alerts-aside", { slug, "unrelated[]": choice }),
    restore: (choice) => site.server.ada.send("set-alerts-aside", { slug, "earlier[]": choice }),
  };
}

test("firing rules come first, then the latest to clear, and those beyond six are counted", async () => {
  const { listLanes, loadScreen, read } = await openIncident("storm", buildAlert("First"));
  const cleared = [1, 2, 3, 4, 5, 6].map((day) => buildAlert(`Day${day}`, { started: 400, ended: day * DAY_SECS }));
  await site.notify("storm", buildAlert("First"), ...cleared, buildAlert("Last<img>", { started: 500 }));
  const lanes = await listLanes();
  assert.deepEqual(lanes.map((text) => text.match(/^\w+/)[0]), ["First", "Last", "Day6", "Day5", "Day4", "Day3"]);
  assert.equal(lanes[0], "First Firing (last known state)");
  assert.match(lanes[2], /^Day6 Cleared .* \(last known state\)$/);
  const { axis } = await loadScreen();
  assert.match(readParts(axis, "axis-ticks"), /\d+ \w{3}/);
  assert.doesNotMatch(axis, /<img|success/);
  for (const page of ["", "/wall"]) assert.match(readParts(await read(page), "rule-lanes"), /^(Alert )?First Firing \(last known state\).* 2 more: 2 cleared$/, page);
});

test("a rule that is set aside stays visible, and prevents mitigation again once it is restored", async () => {
  const noise = buildAlert("Noise", { started: 400 });
  const { slug, call, read, loadScreen, listLanes, findRule, setAside, restore } = await openIncident("noise", buildAlert("Queue"), noise);
  await call("/findings", { stream: "metrics", text: "The queue is full.", evidence: ["E-1"], meaning: "cause" });
  await site.server.ada.send("mark-root-cause", { slug, hypothesis: "H-1", conclusion: "The queue filled up." });
  await call("/actions", { text: "Drain the queue", done_at: "now" });
  await site.notify("noise", buildAlert("Queue", { ended: 600 }), noise);
  const isOffered = async () => (await loadScreen()).offers.some(({ label }) => label === "Resolve incident");
  assert.equal(await isOffered(), false);

  const choice = `${(await findRule("Noise")).id} rule`;
  await setAside(choice);
  assert.deepEqual([await isOffered(), (await listLanes())[1], (await findRule("Noise")).set_aside], [true, "Noise Set aside", true]);
  assert.match(await read("?dialog=set-aside"), new RegExp(`name="earlier\\[]" value="${choice}"`));
  await restore(choice);
  assert.equal(await isOffered(), false);
});

test("the briefing has the last ten episodes that count", async () => {
  const { findRule, setAside } = await openIncident("flaps", buildAlert("Steady"));
  for (let flap = 1; flap <= 12; flap++) await site.notify("flaps", buildAlert("Steady"), buildAlert("Flaps", { started: 1000 * flap, ended: 1000 * flap + 100 }));
  await setAside(`${(await findRule("Flaps")).id} ${toTime(FAULT + 12_000)}`);
  const rule = await findRule("Flaps");
  assert.deepEqual([rule.status, rule.episodes.length, rule.episode_count, rule.set_aside_episode_count], ["clear", 10, 11, 1]);
  const { began, cleared } = rule.episodes.at(-1);
  assert.deepEqual([began, cleared].map((time) => Date.parse(time) / 1000 - FAULT), [11_000, 11_100]);
});

test("an episode that is set aside leaves the report's timeline", async () => {
  const { call, findRule, setAside } = await openIncident("aside", buildAlert("Main"));
  for (const started of [1000, 2000]) await site.notify("aside", buildAlert("Main"), buildAlert("Twice", { started, ended: started + 100 }));
  const countRows = async () => (await call("/exports/post-mortem?format=markdown")).match(/^- .*Alert Twice/gm).length;
  assert.equal(await countRows(), 2);
  await setAside(`${(await findRule("Twice")).id} ${toTime(FAULT + 2000)}`);
  assert.equal(await countRows(), 1);
});

test("a choice that names no rule or episode is refused", async () => {
  const { setAside } = await openIncident("refusals", buildAlert("Alone"));
  await assert.rejects(setAside("rule"), /422.*does not name an alert rule/);
  await assert.rejects(setAside("M-1 sometime"), /422.*neither a rule nor the time of an episode/);
  await assert.rejects(setAside(`M-1 ${toTime(FAULT)}`), /422.*M-1 has no episode at/);
});
