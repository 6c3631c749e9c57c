// What the overview, the briefing, the chat and the report say about the days before an alert.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { assertNear, listNotifications, startReplay, toSecs } from "../support/replay.mjs";
import { listParts, readParts } from "../support/room.mjs";
import { startRuleStore } from "../support/rule-store.mjs";

const HOUR = 3600;
const DAY = 24 * HOUR;
const ONSET = toSecs("2026-09-10T13:00:00Z");
/** The store refuses samples that are four and a half days older than its newest. */
const GRID = { start: ONSET - 4.25 * DAY, end: ONSET + 3 * HOUR, step: 60 };
const STALLS = [ONSET - 3 * DAY, ONSET - 30 * HOUR, ONSET];
const FALL = ONSET - 2 * DAY;

const stallAt = (starts) => (at) => (starts.some((start) => start <= at && at < start + HOUR / 2) ? 500 : 6);
const RULES = [
  { name: "Stalls", expr: "stalls > 100", valueAt: stallAt(STALLS) },
  { name: "Once", expr: "once > 100", valueAt: stallAt([ONSET]) },
  { name: "Chronic", expr: "chronic > 100", valueAt: () => 500 },
  { name: "Space", expr: "space < 20", valueAt: (at) => 80 - (30 * Math.max(0, at - FALL)) / DAY },
].map((rule) => ({ ...rule, holdSecs: 120 }));

const store = await startRuleStore({ after }, RULES);
const replay = await startReplay({ after }, store.url, ONSET + 600);
const incidents = {};
for (const rule of RULES) {
  await store.scrape(`${rule.name.toLowerCase()}{job="queue"}`, GRID, rule.valueAt);
  const spells = await store.run(rule, GRID);
  incidents[rule.name] = replay.follow(listNotifications(rule.name, [{ ...spells.at(-1), fired: Math.max(spells.at(-1).fired, ONSET) }]));
}
await replay.playUntil(ONSET + 600);

const { ada } = replay.server;
const read = async (incident, path = "") => (await ada.get(`/i/${incident.slug()}${path}`)).text();
const loadHistory = async (incident) => (await incident.call("/briefing")).history;

async function assertSaidEverywhere(incident, pattern) {
  const texts = [read(incident), read(incident, "/post-mortem.md"), incident.hear(/first look/), loadHistory(incident).then(JSON.stringify)];
  for (const text of await Promise.all(texts)) assert.match(text, pattern);
}

test("a third episode is counted everywhere, and a short history says so", async () => {
  await assertSaidEverywhere(incidents.Stalls, /3 episodes since 7 Sep/);
  await assertSaidEverywhere(incidents.Stalls, /The history covers only 4 d[^,]*, because the source has no older data/);
  const { episodes } = await loadHistory(incidents.Stalls);
  for (const [index, start] of STALLS.entries()) assertNear(episodes[index].began, start, 600, "an episode's start");
});

test("the strip replaces the rule's lane, links its evidence, and outlasts the first hypothesis", async () => {
  await incidents.Stalls.call("/findings", { stream: "metrics", text: "The queue is full.", evidence: ["E-1"], meaning: "cause" });
  const screen = await incidents.Stalls.loadFirstScreen();
  assert.equal(screen.is_first_screen, false);
  assert.deepEqual(screen.axis.match(/(?<=data-episode=")\w+/g), ["cleared", "cleared", "firing"]);
  assert.match(listParts(screen.axis, "episode-strip")[0], /role="img" aria-label="3 episodes. First: 7 Sep 2026/);
  assert.ok(screen.history.includes(`/${(await loadHistory(incidents.Stalls)).cite[0]}"`), screen.history);
});

test("an episode from before the incident can be set aside and restored", async () => {
  const choices = (await read(incidents.Stalls, "?dialog=set-aside")).match(/(?<=value=")M-\d+ 2026[^"]+/g);
  assert.equal(choices.length, 3);
  for (const [field, count] of [["unrelated[]", /2 episodes since 9 Sep/], ["earlier[]", /3 episodes since 7 Sep/]]) {
    await ada.send("set-alerts-aside", { slug: incidents.Stalls.slug(), [field]: choices[0] });
    assert.match((await incidents.Stalls.loadFirstScreen()).history, count);
  }
});

test("a slow fall is charted, with its start beside the onset", async () => {
  await assertSaidEverywhere(incidents.Space, /Began to fall around 8 Sep/);
  assertNear((await loadHistory(incidents.Space)).drift_began, FALL, 2 * HOUR, "the start of the fall");
  assert.match(listParts((await incidents.Space.loadFirstScreen()).axis, "alert-plot")[0], />Began to fall<.*>Impact</);
});

test("a fault that is older than the history is given no start", async () => {
  await assertSaidEverywhere(incidents.Chronic, /The fault may be older/);
  await assertSaidEverywhere(incidents.Chronic, /Already failing on 6 Sep/);
});

test("a first episode without a drift adds nothing to the screen or the report", async () => {
  const screen = await incidents.Once.loadFirstScreen();
  assert.deepEqual([screen.history, listParts(screen.axis, "episode-strip"), listParts(screen.axis, "alert-plot")], ["", [], []]);
  assert.doesNotMatch(await read(incidents.Once, "/post-mortem.md"), /History/);
});

test("the axis still gives the onset hours later", async () => {
  await replay.playUntil(GRID.end);
  await incidents.Once.read();
  assert.match(readParts((await incidents.Once.loadFirstScreen()).axis, "axis-onset"), /^Impact began about (10 Sep )?(12:59|13:00)/);
});
