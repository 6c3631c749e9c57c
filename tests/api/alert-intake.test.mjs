// An accepted alert is on record, whatever its times, its token's owner, or what was merged or deleted.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { FAULT } from "../support/alerts.mjs";
import { buildAlert, startRelatedSite } from "../support/related.mjs";

const cleanups = [];
let site;
before(async () => {
  site = await startRelatedSite({ after: (cleanup) => cleanups.push(cleanup) }, "close_untouched_after_minutes = 30", { firstLook: false });
});
after(() => Promise.all(cleanups.map((cleanup) => cleanup())));

/** A time for `buildAlert` that is still in the future when the slowest run ends. */
const AHEAD = Math.ceil(Date.now() / 1000) + 3600 - FAULT;
const UNKNOWN = /alerts are not on the timeline, and may still be firing/;

const post = (group) => site.ada.call("/webhooks/alertmanager", group);
const read = async (path) => (await site.server.ada.get(path)).text();
const readTimeline = async (slug) => (await site.ada.call(`/incidents/${slug}/timeline`)).items;
const merge = (slug, other) => site.ada.call(`/incidents/${slug}/merge`, { other });
const open = (name, times) => site.open(name, buildAlert(name, times));
const resolve = (name) => site.notify(name, buildAlert(name, { ended: 600 }));
async function move(slug, name) {
  const entry = (await site.listAlerts(slug)).findLast((alert) => alert.name === name);
  return site.ada.send(`/incidents/${slug}/alerts/${entry.id}/move`, {});
}

test("an alert from a clock that is ahead has one entry, which fires, resolves and stays as it is", async () => {
  const slug = await site.open("ahead", buildAlert("Early", { started: AHEAD }), buildAlert("Punctual"));
  await site.notify("ahead", buildAlert("Early", { started: AHEAD }));
  assert.deepEqual(await site.describeAlerts(slug), ["Early fires", "Punctual fires"]);
  const resolved = [buildAlert("Early", { started: AHEAD, ended: AHEAD + 8 }), buildAlert("Punctual", { ended: AHEAD })];
  await site.notify("ahead", ...resolved);
  assert.deepEqual(await site.describeAlerts(slug), ["Early resolved", "Punctual resolved"]);
  assert.ok((await readTimeline(slug)).every(({ ended_at }) => Date.parse(ended_at) <= Date.now()));
  assert.equal((await site.notify("ahead", ...resolved.reverse())).timeline, "Nothing new. Already there: 2.");
});

test("an alert from a clock that is ahead leads its incident, and opens no other when it is repeated", async () => {
  const slug = await open("Leading", { started: AHEAD });
  await site.ada.call(`/incidents/${slug}/status`, { status: "resolved" });
  assert.equal(await open("Leading", { started: AHEAD }), slug);
  assert.match((await move(slug, "Leading")).body.detail, /began with this alert/);
});

test("an alert without a usable time or name fires and resolves", async () => {
  const alerts = [
    { ...buildAlert("Garbled"), startsAt: "soon", endsAt: null },
    { ...buildAlert("Reversed"), endsAt: "2020-01-01T00:00:00Z" },
    { ...buildAlert("Unset"), startsAt: "0001-01-01T00:00:00Z" },
    { ...buildAlert("Nameless"), labels: { job: "mail" }, fingerprint: null },
  ];
  const slug = await site.open("odd", ...alerts);
  const listFiring = async () => (await site.listAlerts(slug)).map(({ isFiring }) => isFiring);
  assert.deepEqual(await listFiring(), [true, true, true, true]);
  await site.notify("odd", ...alerts.map((alert) => ({ ...alert, status: "resolved" })));
  assert.deepEqual(await listFiring(), [false, false, false, false]);
});

test("a relapse keeps its incident open, whichever way the sender's clock has moved", async () => {
  const slugs = [];
  for (const [name, started] of Object.entries({ Forwards: AHEAD, Backwards: 100 })) {
    slugs.push(await site.open(name, buildAlert(name, { ended: 600 }), buildAlert("Steady")));
    await site.notify(name, buildAlert(name, { started }));
    await site.notify(name, buildAlert("Steady", { ended: 600 }));
  }
  await site.waitForTidying();
  assert.deepEqual(await Promise.all(slugs.map(site.getStatus)), ["investigating", "investigating"]);
});

test("an alert that a closed incident never had opens another, even if it began earlier", async () => {
  const slug = await open("Known");
  await site.server.ada.send("close-incident", { slug, why: "Noise." });
  assert.equal(await open("Known"), null);
  assert.equal((await site.notify("Known", buildAlert("Known"), buildAlert("Delayed"))).opened, true);
});

test("a group has not resolved until a notification lists all of it", async () => {
  // Alertmanager computes the status from the alerts that it has not truncated.
  const groups = { Truncated: { status: "resolved", truncatedAlerts: 8 }, Unlisted: { status: "firing" } };
  const slugs = [];
  for (const [name, fields] of Object.entries(groups)) {
    slugs.push(await open(name));
    await post({ groupKey: name, alerts: [buildAlert(name, { ended: 600 })], ...fields });
  }
  await site.waitForTidying();
  for (const slug of slugs) {
    assert.deepEqual([await site.getStatus(slug), site.listMessages(slug, "have resolved")], ["investigating", []]);
    assert.match(await read(`/rpc/room?slug=${slug}`), UNKNOWN);
  }
  await site.notify("Truncated", buildAlert("Hidden", { started: 700, ended: 800 }));
  await resolve("Unlisted");
  for (const slug of slugs) {
    await site.hear(slug, "closed");
    assert.equal(site.listMessages(slug, "all alerts have resolved").length, 1);
  }
});

test("unknown alerts follow a merge", async () => {
  const [slug, other] = [await open("Whole"), await open("Partial")];
  await post({ groupKey: "Partial", truncatedAlerts: 1, alerts: [buildAlert("Partial", { ended: AHEAD })] });
  await merge(slug, other);
  await resolve("Whole");
  assert.match(await read(`/i/${slug}?dialog=resolve`), UNKNOWN);
  await resolve("Partial");
  assert.doesNotMatch(await read(`/i/${slug}?dialog=resolve`), UNKNOWN);
});

test("a password in an alert reaches no address, title, report or chat message", async () => {
  const instance = "redis://app:hunter2x9k@cache:6379";
  const alert = buildAlert("RedisDown", { labels: { instance } });
  const slugs = [
    (await post({ groupKey: "label", alerts: [alert], commonAnnotations: { description: `${instance} is down.` } })).incident,
    // The title ends within this password.
    await site.open("summary", { ...buildAlert("Long"), annotations: { summary: `${"x".repeat(178)} ${instance}` } }),
    (await move(await site.open("moved", buildAlert("First", { started: 0 }), alert), "RedisDown")).body.slug,
  ];
  assert.equal(slugs[0], "redisdown-instance-redis-app-masked-cache-6379");
  for (const slug of slugs) {
    const report = await site.server.ada.get(`/i/${slug}/post-mortem.md?profile=management`);
    const briefing = JSON.stringify(await site.ada.call(`/incidents/${slug}/briefing`));
    for (const text of [await site.hear(slug, "opened"), briefing, report.headers.get("content-disposition"), await report.text()]) assert.doesNotMatch(text, /hunter/);
  }
  assert.equal((await site.ada.call("/incidents", { title: `Lost ${instance}` })).slug, "lost-redis-app-masked-cache-6379");
});

test("alerts arrive after the token's owner has become a reader", async () => {
  const slug = await open("Owned");
  await site.ben.call(`/incidents/${slug}/note`, { text: "I will take this." });
  const { incident, members } = JSON.parse(await read(`/i/${slug}/state`)).state;
  await site.server.ada.send("hand-over-with-streams", { slug, to: Object.keys(members).find((id) => id !== incident.coordinator) });
  await site.server.ben.send("set-role", { slug, member: incident.coordinator, role: "reader" });
  await site.notify("Owned", buildAlert("Owned", { ended: 600 }), buildAlert("Worse", { labels: { severity: "critical" } }));
  assert.deepEqual(await site.describeAlerts(slug), ["Owned resolved", "Worse fires"]);
  await open("Owned");
  assert.deepEqual(await site.describeAlerts(slug), ["Owned fires", "Worse fires"]);
  assert.equal((await site.ada.send(`/incidents/${slug}/note`, { text: "Mine." })).status, 403);
});

test("alerts follow their merges after the duplicates are deleted", async () => {
  const [kept, middle, origin] = [await open("Kept"), await open("Middle"), await open("Origin")];
  await merge(middle, origin);
  await merge(kept, middle);
  for (const slug of [middle, origin]) await site.remove(slug);
  await resolve("Origin");
  await open("Origin", { started: 700 });
  assert.deepEqual(await site.describeAlerts(kept), ["Kept fires", "Middle fires", "Origin resolved", "Origin fires"]);
});

test("a moved alert keeps its incident after the original is deleted, and takes no others there", async () => {
  const original = await site.open("pair", buildAlert("Stays"), buildAlert("Leaves", { started: 400 }));
  const host = await open("Host");
  await merge(host, (await move(original, "Leaves")).body.slug);
  await site.remove(original);
  const { incident } = await site.notify("pair", buildAlert("Stays"), buildAlert("Leaves", { started: 400, ended: 600 }));
  assert.deepEqual([await site.describeAlerts(incident), await site.describeAlerts(host)], [["Stays fires"], ["Host fires", "Leaves resolved"]]);
});

test("a moved alert counts in its group's incident again after its own is deleted", async () => {
  const alerts = [buildAlert("Waits"), buildAlert("Returns", { started: 400 })];
  const slug = await site.open("return", ...alerts);
  await site.remove((await move(slug, "Returns")).body.slug);
  await site.notify("return", ...alerts);
  assert.match(await read(`/i/${slug}?dialog=resolve`), /2 alerts may still be firing/);
});

test("an incident cannot be merged into a resolved one while it fires", async () => {
  const [slug, other] = [await open("Over"), await open("Ongoing")];
  await site.ada.call(`/incidents/${slug}/status`, { status: "resolved" });
  const { status, body } = await site.ada.send(`/incidents/${slug}/merge`, { other });
  assert.deepEqual([status, await site.getStatus(other)], [409, "investigating"]);
  assert.match(body.detail, /this incident is resolved/);
  await open("Ongoing", { ended: AHEAD });
  await merge(slug, other);
});

test("marking an incident as mitigated is not offered while its own or a merged alert fires, and its dialog warns", async () => {
  const slug = await site.open("Fixed", { ...buildAlert("Fixed", { started: AHEAD - 3660 }), generatorURL: undefined });
  const call = (path, body) => site.ada.call(`/incidents/${slug}${path}`, body);
  await call("/findings", { stream: "metrics", text: "The queue is full.", evidence: ["E-1"], meaning: "cause" });
  await site.server.ada.send("mark-root-cause", { slug, hypothesis: "H-1", conclusion: "The queue filled up." });
  await call("/actions", { text: "Drain the queue", done_at: "now" });
  const isOffered = async () => (await read(`/rpc/room?slug=${slug}`)).includes("Resolve incident");
  assert.equal(await isOffered(), false);
  await open("Fixed", { started: AHEAD - 3660, ended: AHEAD - 3610 });
  assert.equal(await isOffered(), true);
  await merge(slug, await open("Unfixed"));
  assert.equal(await isOffered(), false);
  assert.match(await read(`/i/${slug}?dialog=change-status&state=mitigated`), /The impact may not be over: [^.]*Unfixed still fires/);
  await resolve("Unfixed");
  assert.equal(await isOffered(), true);
});

test("the report says that the alerts resolved, and asks for the status and the impact", async () => {
  const notify = (ended) => site.open("Quiet", { ...buildAlert("Quiet", { started: AHEAD - 3660, ended, labels: { team: "mail" } }), annotations: { summary: "Mail waits" }, generatorURL: undefined });
  const slug = await notify();
  const readReport = () => read(`/i/${slug}/post-mortem.md?appendices=open-points`);
  const GAPS = /last alert resolved|still says|no statement of the impact/g;
  assert.equal((await readReport()).match(GAPS), null);
  await site.ada.call(`/incidents/${slug}/findings`, { stream: "metrics", text: "The queue is full.", evidence: ["E-1"], meaning: "cause" });
  await site.server.ada.send("mark-root-cause", { slug, hypothesis: "H-1", conclusion: "The queue filled up." });
  await notify(AHEAD - 3610);
  const report = await readReport();
  assert.deepEqual(report.match(GAPS), ["last alert resolved", "still says", "no statement of the impact"]);
  assert.match(report, /· Alert Quiet: Mail waits(?! \(team)/);
  await site.server.ada.send("write-impact", { slug, text: "Mail was late." });
  await site.ada.call(`/incidents/${slug}/status`, { status: "resolved" });
  assert.equal((await readReport()).match(GAPS), null);
});

for (const ending of ["resolved", "closed", "closed by itself"]) {
  test(`a repeated resolved alert stays with its incident, which is ${ending}`, async () => {
    const repeated = buildAlert("Old", { ended: 600 });
    const earlier = await site.open(ending, buildAlert("Old"));
    if (ending !== "closed by itself") await site.ada.call(`/incidents/${earlier}/status`, { status: "resolved" });
    await site.notify(ending, repeated);
    if (ending === "closed") await site.server.ada.send("close-incident", { slug: earlier, why: "It is over." });
    if (ending === "closed by itself") await site.waitForClosing(earlier);

    const later = await site.open(ending, repeated, buildAlert("New", { started: AHEAD }));
    assert.deepEqual(await site.describeAlerts(later), ["New fires"]);
    assert.match(JSON.stringify(await site.ada.call(`/incidents/${later}/evidence/E-1`)), /Old.*New/, "the notification is whole");
    await site.notify(ending, repeated, buildAlert("New", { started: AHEAD, ended: AHEAD + 5 }));
    assert.deepEqual(await site.describeAlerts(later), ["New resolved"]);
    assert.deepEqual(await site.describeAlerts(earlier), ["Old resolved"]);
    assert.equal((await site.ada.send(`/incidents/${earlier}/evidence/E-3`)).status, 404, "a repetition adds nothing to the earlier incident");
  });
}

test("an end that arrives with the next incident goes to the incident in which the alert began", async () => {
  const earlier = await open("Late");
  await site.ada.call(`/incidents/${earlier}/status`, { status: "resolved" });
  const ends = [buildAlert("Late", { ended: 600 }), buildAlert("Unseen", { ended: 500 })];
  const later = await site.open("Late", ...ends, buildAlert("New", { started: AHEAD }));
  await site.notify("Late", buildAlert("Late", { started: AHEAD, ended: AHEAD + 5 }));
  assert.deepEqual(await site.describeAlerts(earlier), ["Late resolved", "Unseen resolved"]);
  assert.deepEqual(await site.describeAlerts(later), ["Late resolved", "New fires"]);
});
