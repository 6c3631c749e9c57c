// Merging the incidents of one outage, with a real Alertmanager and with a crash. It also runs on PostgreSQL.

import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "../browser/desk.mjs";
import { onPostgres } from "../support/database.mjs";
import { startAlertmanager } from "../support/live.mjs";
import { runSql } from "../support/operator.mjs";
import { buildAlert, startRelatedSite } from "../support/related.mjs";

test("three groups of one outage become one incident, and a flapping alert keeps its own", async (context) => {
  const site = await startRelatedSite(context);
  const webhook = { url: `${site.server.address}/api/v1/webhooks/alertmanager`, http_config: { authorization: { credentials: site.tokens.Ada } } };
  const address = await startAlertmanager(context, site.server.data, webhook);
  const now = Date.now();
  const minutesAgo = (minutes) => new Date(now - minutes * 60_000).toISOString();
  async function send(alertname, started, ended) {
    const alert = { labels: { alertname, severity: "critical" }, startsAt: minutesAgo(started), endsAt: minutesAgo(ended ?? -60) };
    const response = await fetch(`${address}/api/v2/alerts`, { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify([alert]) });
    assert.ok(response.ok);
  }
  const listIncidents = async () => (await site.ada.call("/incidents")).items;
  const findIncident = (name) => until(`the incident of ${name}`, async () => (await listIncidents()).find(({ title }) => title === name)?.slug);
  const expectAlerts = (slug, expected) => until(`${slug} to show ${expected}`, async () => String(await site.describeAlerts(slug)) === String(expected));

  await send("StatusPage", 40);
  const flapping = await findIncident("StatusPage");
  await Promise.all([send("RedisDown", 10), send("Errors", 9), send("Healthz", 8), send("StatusPage", 40, 35)]);
  const [redis, errors, healthz] = await Promise.all(["RedisDown", "Errors", "Healthz"].map(findIncident));
  await expectAlerts(flapping, ["StatusPage resolved"]);
  await send("StatusPage", 9);
  await expectAlerts(flapping, ["StatusPage resolved", "StatusPage fires"]);
  const { nearby } = await site.listRelated(redis, site.ben);
  assert.deepEqual(nearby.map(({ slug }) => slug), [errors, healthz]);

  for (const { slug } of nearby) await site.ben.call(`/incidents/${redis}/merge`, { other: slug });
  await expectAlerts(redis, ["Errors fires", "Healthz fires", "RedisDown fires"]);
  await Promise.all([send("RedisDown", 10, 5), send("Errors", 9, 4), send("Healthz", 8, 4), send("StatusPage", 9, 3)]);
  await expectAlerts(redis, ["Errors resolved", "Healthz resolved", "RedisDown resolved"]);
  await expectAlerts(flapping, ["StatusPage resolved", "StatusPage resolved"]);
  const hear = (news) => until(news, () => site.chat.messages.some((text) => text.includes(`/i/${redis}|`) && text.includes(news)));
  await hear("all alerts have resolved");
  await send("Errors", 1);
  await expectAlerts(redis, ["Errors resolved", "Errors fires", "Healthz resolved", "RedisDown resolved"]);
  await hear("an alert is firing again");

  assert.deepEqual(await site.describeAlerts(errors), ["Errors fires"]);
  const statuses = Object.fromEntries((await listIncidents()).map(({ slug, status }) => [slug, status]));
  assert.deepEqual(statuses, { [site.server.slug]: "investigating", [flapping]: "investigating", [redis]: "investigating", [errors]: "closed", [healthz]: "closed" });
});

/** Makes every write to an incident fail, and returns the function that ends this. */
function refuseWrites(data, slug) {
  const ledger = runSql(data, `select ledger_id from ledgers where slug = '${slug}'`);
  if (onPostgres) {
    runSql(data, `alter table events add constraint refusal check (ledger_id <> '${ledger}') not valid`);
    return () => runSql(data, "alter table events drop constraint refusal");
  }
  // A violated constraint could pass for a conflict with another writer, so this overflows instead.
  runSql(data, `create trigger refusal before insert on events when new.ledger_id = '${ledger}' begin select abs(-9223372036854775807 - sign(new.seq)); end`);
  return () => runSql(data, "drop trigger refusal");
}

test("a merge that a crash interrupts between the two incidents is finished after the restart", async (context) => {
  const site = await startRelatedSite(context);
  const [errors, redis] = [await site.open("errors", buildAlert("Errors")), await site.open("redis", buildAlert("Redis"))];
  await Promise.all([errors, redis].map(site.chat.waitForReport));
  const allowWrites = refuseWrites(site.server.data, errors);
  assert.ok((await site.ada.send(`/incidents/${errors}/merge`, { other: redis })).status >= 500);
  assert.deepEqual([await site.getStatus(redis), await site.describeAlerts(errors)], ["closed", ["Errors fires"]]);
  const ended = site.server.terminate();
  process.kill(site.server.pid, "SIGKILL");
  await ended;
  allowWrites();

  site.connect((await site.server.startAgain()).address);
  await until("the link", async () => (await site.listRelated(errors)).linked.length, 60_000);
  assert.deepEqual(await site.describeAlerts(errors), ["Errors fires", "Redis fires"]);
  assert.equal((await site.notify("redis", buildAlert("Redis", { ended: 600 }))).incident, errors);
  assert.deepEqual(await site.describeAlerts(errors), ["Errors fires", "Redis resolved"]);
});
