// Related incidents, merging, moving an alert out, and closing an incident that nobody needed.

import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "../browser/desk.mjs";
import { FAULT, toTime } from "../support/alerts.mjs";
import { buildAlert, startRelatedSite } from "../support/related.mjs";

const listSlugs = (incidents) => incidents.map(({ slug }) => slug);

test("an incident lists the open ones that began near it in its environment", async (context) => {
  const site = await startRelatedSite(context);
  const open = (name, started, labels) => site.open(name, buildAlert(name, { started, labels }));
  const own = await open("Own", 300, { env: "production", namespace: "shop" });
  const later = await open("Later", 420, { env: "production", namespace: "cache" });
  const earlier = await open("Earlier", 240);
  await open("Staging", 300, { env: "staging" });
  await open("Distant", 300 + 16 * 60);
  const resolved = await open("Resolved", 300);
  await site.ada.call(`/incidents/${resolved}/status`, { status: "resolved" });
  const { slug: reported } = await site.ben.call("/incidents", { title: "Support has calls", onset: toTime(FAULT + 600) });
  const { slug: hidden } = await site.ben.call("/incidents", { title: "Secret", onset: toTime(FAULT + 300), private: true });

  const { nearby } = await site.listRelated(own);
  assert.deepEqual(nearby.map(({ slug, offset_secs, can_merge }) => [slug, offset_secs, can_merge]), [[earlier, -60, true], [later, 120, true], [reported, 300, false]]);
  const seenByBen = (await site.listRelated(own, site.ben)).nearby;
  assert.deepEqual(seenByBen.map(({ slug, can_merge }) => [slug, can_merge]), [[hidden, false], [earlier, true], [later, true], [reported, true]]);
  assert.deepEqual((await site.listRelated(resolved)).nearby, []);
});

test("a merge can be repeated, and later notifications follow it through a second one", async (context) => {
  const site = await startRelatedSite(context);
  const errors = await site.open("errors", buildAlert("Errors", { labels: { severity: "warning" } }));
  const redis = await site.open("redis", buildAlert("Redis", { labels: { severity: "critical" } }), buildAlert("Replica", { ended: 400 }));
  const merge = () => site.ben.call(`/incidents/${errors}/merge`, { other: redis });
  const [first, second] = await Promise.all([merge(), merge()]);
  assert.deepEqual(first, second);
  assert.deepEqual(first.linked.map(({ slug, link }) => [slug, link]), [[redis, "merged_from"]]);
  assert.deepEqual((await site.listRelated(redis)).linked.map(({ slug, link }) => [slug, link]), [[errors, "merged_into"]]);
  assert.deepEqual(await site.describeAlerts(errors), ["Errors fires", "Redis fires", "Replica resolved"]);
  assert.deepEqual(await site.describeAlerts(redis), ["Redis fires", "Replica resolved"]);
  assert.deepEqual([await site.getStatus(redis), (await site.ada.call(`/incidents/${errors}`)).severity], ["closed", 1]);
  await until("the message", () => site.chat.messages.some((text) => text.includes(`/i/${redis}|`) && text.endsWith(`merged into ${site.server.address}/i/${errors}`)));
  assert.equal((await site.ada.send(`/incidents/${redis}/merge`, { other: errors })).status, 409);
  assert.equal((await site.ada.send(`/incidents/${errors}/merge`, { other: errors })).status, 422);

  const { slug: manual } = await site.ben.call("/incidents", { title: "The shop is down", solo: true });
  await site.ben.call(`/incidents/${manual}/merge`, { other: errors });
  const receipt = await site.notify("redis", buildAlert("Redis", { ended: 900, labels: { severity: "critical" } }));
  assert.deepEqual([receipt.incident, receipt.opened], [manual, false]);
  assert.deepEqual(await site.describeAlerts(manual), ["Errors fires", "Redis resolved", "Replica resolved"]);
  const { members } = (await (await site.server.ben.get(`/i/${manual}/state`)).json()).state;
  assert.equal(Object.keys(members).length, 1, "the token's owner has not joined");

  await site.ben.call(`/incidents/${manual}/status`, { status: "resolved" });
  assert.equal((await site.notify("redis", buildAlert("Redis", { started: Math.ceil(Date.now() / 1000) + 1 - FAULT }))).opened, true);
});

test("a merge needs the other's coordinator once it has one, and reveals no private incident", async (context) => {
  const site = await startRelatedSite(context);
  const [errors, redis] = [await site.open("errors", buildAlert("Errors")), await site.open("redis", buildAlert("Redis"))];
  await site.ada.call(`/incidents/${redis}/note`, { text: "I am looking." });
  assert.equal((await site.ben.send(`/incidents/${errors}/merge`, { other: redis })).status, 403);

  const { slug: secret } = await site.ada.call("/incidents", { title: "Zebra", private: true });
  for (const [target, other] of [[secret, redis], [redis, secret]]) {
    assert.match((await site.ada.send(`/incidents/${target}/merge`, { other })).body.detail, /not visible to the same people/);
  }
  const tryAsBen = async (other) => (await site.ben.send(`/incidents/${errors}/merge`, { other })).body;
  assert.deepEqual(await tryAsBen(secret), await tryAsBen("no-such-incident"));

  await site.ada.call(`/incidents/${errors}/merge`, { other: redis });
  await site.ada.call(`/incidents/${errors}/visibility`, { private: true });
  assert.deepEqual((await site.listRelated(redis, site.ben)).linked, []);
  for (const path of [`/i/${redis}`, `/i/${redis}/state`]) assert.ok(!(await (await site.server.ben.get(path)).text()).includes(`/i/${errors}`));
});

test("one alert moves to its own incident, takes its notifications along, and can be merged back", async (context) => {
  const site = await startRelatedSite(context);
  const backup = (times) => buildAlert("Backup", { started: 400, labels: { severity: "info" }, ...times });
  const errors = (times) => buildAlert("Errors", { labels: { severity: "critical" }, ...times });
  const slug = await site.open("shop", errors(), backup());
  const [backupEntry, errorsEntry] = await site.listAlerts(slug);
  const move = ({ id }) => site.ada.send(`/incidents/${slug}/alerts/${id}/move`, {});
  assert.match((await move(errorsEntry)).body.detail, /began with this alert/);
  const { body: own } = await move(backupEntry);
  assert.deepEqual([own.title, own.severity, own.onset], ["Backup", 4, toTime(FAULT + 400).replace(".000", "")]);
  assert.equal((await move(backupEntry)).body.slug, own.slug);
  assert.deepEqual((await site.listRelated(own.slug)).linked.map(({ slug, link }) => [slug, link]), [[slug, "alert_moved_from"]]);
  await site.chat.waitForReport(own.slug);

  await site.notify("shop", errors({ ended: 600 }), backup());
  await until("the message", () => site.chat.messages.some((text) => text.includes(`/i/${slug}|`) && text.includes("all alerts have resolved")));
  await site.notify("shop", backup({ ended: 700 }));
  await site.notify("shop", backup({ started: 800 }));
  assert.deepEqual(await site.describeAlerts(own.slug), ["Backup resolved", "Backup fires"]);
  assert.equal((await site.listAlerts(slug)).length, 2);

  await site.ada.call(`/incidents/${slug}/merge`, { other: own.slug });
  assert.equal((await site.notify("shop", backup({ started: 800, ended: 900 }))).incident, slug);
  assert.deepEqual((await site.describeAlerts(slug)).slice(1), ["Backup resolved", "Errors resolved"]);
});

test("an alert that leaves a private incident stays private", async (context) => {
  const site = await startRelatedSite(context);
  const slug = await site.open("shop", buildAlert("Errors"), buildAlert("Backup", { started: 400 }));
  await site.ada.call(`/incidents/${slug}/visibility`, { private: true });
  const own = await site.ada.call(`/incidents/${slug}/alerts/${(await site.listAlerts(slug))[0].id}/move`, {});
  assert.equal(own.private, true);
  assert.deepEqual(listSlugs((await site.ben.call("/incidents")).items), [site.server.slug]);
});

test("only an untouched incident closes by itself, and only with the key", async (context) => {
  const [site, plain] = await Promise.all([startRelatedSite(context, "close_untouched_after_minutes = 30"), startRelatedSite(context)]);
  const now = Math.floor(Date.now() / 1000) - FAULT;
  const touches = {
    Note: (slug) => site.ben.call(`/incidents/${slug}/note`, { text: "Seen." }),
    Severity: (slug) => site.ada.call(`/incidents/${slug}/severity`, { severity: 5 }),
    Title: (slug) => site.server.ada.send("edit-incident", { slug, title: "Another title" }),
  };
  await site.open("Firing", buildAlert("Firing"), buildAlert("Over", { ended: 400 }));
  for (const [name, touch] of Object.entries({ ...touches, Recent: () => {} })) {
    await touch(await site.open(name, buildAlert(name)));
    await site.notify(name, buildAlert(name, { ended: name === "Recent" ? now - 25 * 60 : 600 }));
  }
  async function flap(server) {
    const slug = await server.open("Blip", buildAlert("Blip"));
    await server.chat.waitForReport(slug);
    await server.notify("Blip", buildAlert("Blip", { ended: 600 }), buildAlert("Worse", { ended: 600, labels: { severity: "critical" } }));
    return slug;
  }
  const [withoutKey, blip] = [await flap(plain), await flap(site)];
  const listClosed = async (server) => listSlugs((await server.ada.call("/incidents")).items.filter(({ status }) => status === "closed"));
  await until("the closing", async () => (await listClosed(plain), await listClosed(site)).length);
  assert.deepEqual([await listClosed(site), await plain.getStatus(withoutKey)], [[blip], "investigating"]);
  await until("the reason", () => site.chat.messages.some((text) => /closed\nAll alerts resolved on 1 Mar 2024 10:05:00 UTC, and nobody had worked on the incident 30 min later/.test(text)));
  // Its notification was still on its way when the incident closed.
  assert.equal((await site.notify("Blip", buildAlert("Blip", { started: now - 60 }))).opened, true);
});
