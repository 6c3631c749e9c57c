// Incidents that nobody works on close, stop querying and are deleted. It needs Prometheus, PostgreSQL, nginx and libfaketime.

import assert from "node:assert/strict";
import { test } from "node:test";
import { signIn, until } from "../browser/desk.mjs";
import { startRoom } from "../browser/stub.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { answerAsQueue, describeSource, startWatchedSource, toTime } from "../support/alerts.mjs";
import { createClock } from "../support/clock.mjs";
import { loadState, PASSWORD, startCluster } from "../support/cluster.mjs";
import { ACTION as START, HOUR } from "../support/episode-cases.mjs";
import { listSlugs } from "../support/forms.mjs";
import { waitForIdle, waitForTask } from "../support/idle.mjs";
import { inquest } from "../support/operator.mjs";
import { listNotifications, listStatuses, RENEWAL_SECS, startReplay } from "../support/replay.mjs";
import { startRuleStore } from "../support/rule-store.mjs";

const DAY = 24 * HOUR;
const CLOSING = "close_untouched_after_minutes = 30";
const WAIT_MS = 60_000;

const listStatusesBySlug = async (api) => Object.fromEntries((await api.call("/incidents")).items.map(({ slug, status }) => [slug, status]));
const listDeletions = async (administrator) => (await (await administrator.get("/rpc/audit-log")).json()).entries.filter(({ action }) => action === "Incident deleted");

/** Sends an alert without an expression that resolved long enough before `now` to close. `work` runs while it fires. */
async function sendBlip(api, name, now, work = () => {}) {
  const alert = { labels: { alertname: name }, startsAt: toTime(now - 2_100) };
  const notify = (state) => api.call("/webhooks/alertmanager", { groupKey: name, alerts: [{ ...alert, ...state }] });
  const { incident } = await notify({ status: "firing" });
  await work(incident);
  await notify({ status: "resolved", endsAt: toTime(now - 2_000) });
  return incident;
}

const waitForClosing = (api, slug) => until(`${slug} to close`, async () => (await listStatusesBySlug(api))[slug] === "closed", WAIT_MS);

test("incidents whose alerts resolved without a recovery", async (context) => {
  const grid = { start: START - 2 * HOUR, end: START + 2 * HOUR, step: 15 };
  const [vanishing, holding] = ["vanishing", "holding"].map((name) => ({ name, expr: `${name}_depth > 100`, holdSecs: 60 }));
  const store = await startRuleStore(context, [vanishing, holding]);
  const relay = ({ path, form }) => fetch(`${store.url}${path}?${form}`).catch(() => 502);
  const source = await startWatchedSource(context, relay);
  const replay = await startReplay(context, source.address, START, CLOSING);
  const resolved = START + 900;
  await store.scrape('vanishing_depth{pod="worker-0"}', grid, (at) => (at < START ? 5 : at < resolved ? 500 : null));
  await store.scrape('holding_depth{pod="mailer-0"}', grid, (at) => (at < START ? 5 : 500));
  const gone = replay.follow(listNotifications("gone", await store.run(vanishing, grid)));
  const [spell] = await store.run(holding, grid);
  const unreachable = replay.follow(listNotifications("unreachable", [{ ...spell, end: resolved }]));

  await replay.playUntil(START + 600);
  for (const incident of [gone, unreachable]) assert.deepEqual(listStatuses(await incident.read()), ["firing"]);
  source.answer = (request) => (request.query.includes("holding_depth") ? 400 : relay(request));
  await replay.playUntil(resolved + 600);
  assert.deepEqual([listStatuses(await gone.read()), listStatuses(await unreachable.read())], [["no_data"], ["not_read"]]);

  /** Moves the clock, and waits until a newer incident has closed, so that the server has had its chance with the others. */
  async function tidyAt(at) {
    await replay.playUntil(at);
    await waitForClosing(replay.api, await sendBlip(replay.api, `Blip${at}`, at));
    await waitForTask(replay.server, "alert_tidying");
  }
  /** How many of six moments, each too late for the last reading, bring a new reading of the vanished pod's rule. */
  async function countReadings() {
    let count = 0;
    for (let round = 0; round < 6; round += 1) {
      source.requests.length = 0;
      await tidyAt(replay.now() + RENEWAL_SECS);
      count += source.requests.some(({ query }) => query.includes("vanishing_depth") && query.includes("inquest_rule"));
    }
    return count;
  }

  await context.test("the wait for the closing does not read the rules beside their schedule", async () => {
    for (const hours of [1, 3]) await tidyAt(resolved + hours * HOUR);
    const started = performance.now();
    const count = await countReadings();
    // The schedule reads once a minute of real time.
    assert.ok(count <= 1 + Math.ceil((performance.now() - started) / 60_000), `${count} readings`);
  });

  await context.test("an incident whose pod has gone closes as not confirmed after a day, and is read no more", async () => {
    await tidyAt(resolved + DAY - 600);
    assert.equal((await gone.call("")).status, "investigating");
    await tidyAt(resolved + DAY + 600);
    assert.equal((await gone.call("")).status, "closed");
    assert.match(await gone.hear(/closed/), /Recovery not confirmed: vanishing is unknown, because its data is missing\. All alerts resolved on/);
    assert.equal(await countReadings(), 0);
  });

  await context.test("an incident whose rule was last read as holding stays open", async () => {
    await tidyAt(resolved + 3 * DAY);
    assert.equal((await unreachable.call("")).status, "investigating");
  });
});

/** A server without first looks, whose `keys` are the lines of `[alerts]`. */
async function startSite(context, keys) {
  let server;
  // The server must end before its clock is removed.
  context.after(() => server?.stop());
  const [clock, source] = [await createClock(context), await startWatchedSource(context, answerAsQueue)];
  server = await startRoom(`[alerts]\n${keys}\n${describeSource("metrics", "prometheus", source)}`, "metrics", clock.env);
  assert.equal(inquest(["user", "add", "Root", "--admin", "--data", server.data], server.password).status, 0);
  const [ada, ben] = ["Ada", "Ben"].map((user) => restClient(server.address, createToken(server.data, user, { user })));
  let offsetSecs = 0;
  return {
    server,
    ada,
    ben,
    shift: (secs) => clock.shift(`+${(offsetSecs = secs)}`),
    async openAndClose(name, work) {
      const slug = await sendBlip(ada, name, Math.floor(Date.now() / 1000) + offsetSecs, work);
      await waitForClosing(ada, slug);
      return slug;
    },
  };
}

test("a responder reopens an incident that Inquest closed", async (context) => {
  const site = await startSite(context, CLOSING);
  const slug = await site.openAndClose("Blip");
  await site.ben.call(`/incidents/${slug}/takeover`, {});
  await site.ben.call(`/incidents/${slug}/status`, { status: "investigating", reason: "It is back." });
  assert.equal((await listStatusesBySlug(site.ben))[slug], "investigating");
});

test("only incidents that Inquest closed and nobody worked on are deleted, and only with the key", async (context) => {
  const [site, plain] = await Promise.all([startSite(context, `${CLOSING}\ndelete_untouched_after_days = 7`), startSite(context, CLOSING)]);
  const { server } = site;
  let root = await signIn(server.address, "Root", server.password);
  const laterWork = {
    Takeover: (slug) => site.ben.call(`/incidents/${slug}/takeover`, {}),
    Title: (slug) => server.ada.send("edit-incident", { slug, title: "Another title" }),
    Reopening: (slug) => server.ada.send("reopen-incident", { slug, why: "It is back." }),
    Agent: (slug) => createToken(server.data, "Robot", { incident: slug, stream: "metrics" }),
  };
  const kept = [server.slug];
  for (const [name, work] of Object.entries(laterWork)) {
    kept.push(await site.openAndClose(name));
    await work(kept.at(-1));
  }
  const scanned = await sendBlip(site.ada, "Scanned", Math.floor(Date.now() / 1000), (slug) => server.ben.send("scan-again", { slug }).then(() => waitForIdle(server)));
  kept.push(scanned);
  kept.push(await site.openAndClose("ClosedByHand", (slug) => root.send("close-incident", { slug, why: "It is noise." })));
  const [old, withoutKey] = await Promise.all([site.openAndClose("Old"), plain.openAndClose("Old")]);
  await site.ben.call(`/incidents/${old}/briefing`);
  await site.shift(2 * HOUR);
  const recent = await site.openAndClose("Recent");

  // The next start must find the incidents by itself.
  await server.terminate();
  await Promise.all([site, plain].map(({ shift }) => shift(7 * DAY + HOUR)));
  const { address } = await server.startAgain();
  root = await signIn(address, "Root", server.password);
  await until("the deletion", async () => (await listDeletions(root)).length, WAIT_MS);
  await waitForTask({ address }, "retention");
  const api = restClient(address, createToken(server.data, "Listing", { user: "Ada" }));
  assert.deepEqual(Object.keys(await listStatusesBySlug(api)).sort(), [...kept, recent].sort());
  assert.deepEqual((await listDeletions(root)).map(({ actor }) => actor), ["Inquest (automatic)"]);
  assert.equal((await listStatusesBySlug(api))[scanned], "investigating");
  assert.equal((await listStatusesBySlug(plain.ada))[withoutKey], "closed");
});

test("two servers delete each incident once", async (context) => {
  let cluster;
  context.after(() => cluster?.stop());
  const clock = await createClock(context);
  cluster = await startCluster(`[alerts]\n${CLOSING}\ndelete_untouched_after_days = 1\n`, {}, clock.env);
  const { steps } = await cluster.ada.send("create-alert-token", { name: "Alertmanager" });
  const webhook = restClient(cluster.address, steps.match(/inq_alerts_\w+/)[0]);
  const slugs = [];
  for (let index = 0; index < 6; index += 1) slugs.push(await sendBlip(webhook, `Blip${index}`, Math.floor(Date.now() / 1000)));
  for (const slug of slugs) {
    await until(`${slug} to close`, async () => (await cluster.ada.get("/rpc/incident-listing"), await loadState(cluster.ada, slug)).incident.closed, WAIT_MS);
  }

  await Promise.all(cluster.servers.map((server) => server.kill("SIGTERM")));
  await clock.shift("+25h");
  await Promise.all(cluster.servers.map((server) => server.start()));
  const ada = await signIn(cluster.servers[0].address, "Ada", PASSWORD);
  await until("the deletions", async () => (await listSlugs(ada)).length === 0, WAIT_MS);
  for (const server of cluster.servers) await waitForTask(server, "retention");
  assert.equal((await listDeletions(ada)).length, slugs.length);
});
