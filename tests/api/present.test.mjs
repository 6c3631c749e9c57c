// What following an incident costs a source, who may make Inquest query, and what the chat hears.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { until } from "../browser/desk.mjs";
import { answerAsQueue, buildGroup, describeSource, hang, startAlertServer, startWatchedSource, toTime } from "../support/alerts.mjs";
import { confirmRedaction, loadFrame } from "../support/forms.mjs";
import { listOpenWork, waitForIdle } from "../support/idle.mjs";
import { listParts, loadRoom } from "../support/room.mjs";

const now = () => Math.floor(Date.now() / 1000);

/** A queue that has been full for five minutes, and empties at `site.fixed`. Its incident has had its first look. */
async function openIncident(context) {
  const fault = now() - 300;
  const source = await startWatchedSource(context, (request) => {
    const data = answerAsQueue(request);
    for (const point of data.result?.[0]?.values ?? []) point[1] = point[0] > fault && point[0] <= site.fixed ? "500" : "3";
    return data;
  });
  const site = await startAlertServer(context, describeSource("metrics", "prometheus", source));
  const group = buildGroup("Backlog", { started: fault + 30 });
  Object.assign(site, { source, group, fixed: Infinity });
  site.slug = await site.notify(group);
  await site.waitForEnd(site.slug);
  site.look = async (client = site.ada) => listParts((await loadRoom(client, site.slug)).axis, "two-facts").join();
  site.call = (path, body) => site.api.call(`/incidents/${site.slug}${path}`, body);
  return site;
}

describe("an incident that goes on", { concurrency: true }, () => {
  test("many viewers cost three queries, and none cost nothing", async (context) => {
    const site = await openIncident(context);
    const count = () => site.source.requests.filter(({ query }) => query.includes("depth")).length;
    const before = count();
    await waitForIdle(site);
    assert.equal(count(), before);
    await Promise.all(Array.from({ length: 20 }, (_, index) => site.look(index % 2 ? site.ada : site.ben)));
    assert.match(await until("the value", async () => (await site.look()).match(/>500<.* now, normally 3 /)?.input), /Firing since/);
    assert.equal(count(), before + 3);
    assert.match((await site.call("/briefing")).alert.now, /^500 now, normally 3 \(as of /);
    assert.equal(count(), before + 3);
  });

  for (const [name, answer, expected] of [["fails", () => 500, /could not be read/], ["hangs", hang, /Still querying/]]) {
    test(`a source that ${name} gives no value`, async (context) => {
      const site = await openIncident(context);
      site.source.answer = answer;
      const shown = await until("the problem", async () => (await site.look()).match(expected)?.input);
      assert.match(shown, /No current value/);
      assert.doesNotMatch(shown, /class="figure"/);
      assert.doesNotMatch((await loadRoom(site.ada, site.slug)).axis, /success| now, normally/);
    });
  }

  test("the metrics show an action's check until its verdict is on record", async (context) => {
    const site = await openIncident(context);
    const { answer } = site.source;
    let release;
    const released = new Promise((resolve) => (release = resolve));
    await waitForIdle(site);
    site.source.answer = (request) => released.then(() => answer(request));
    await site.ada.send("record-action", { slug: site.slug, text: "Restart", at: toTime(now() - 100) });
    assert.match((await listOpenWork(site)).join(), /task="following(_schedule)?"/);
    await until("the check to start", async () => (await listOpenWork(site)).includes('running{task="following"}'));
    release();
    await waitForIdle(site);
    assert.ok((await site.loadState(site.slug)).actions["A-1"].measured);
  });

  test("a paused source is not read", async (context) => {
    const site = await openIncident(context);
    await site.call("/source/mode", { stream: "metrics", mode: "paused", reason: "Overloaded" });
    const before = site.source.requests.length;
    assert.match(await site.look(), /metrics is stressed or paused/);
    assert.deepEqual(site.source.requests.slice(before).filter(({ query }) => query.includes("depth")), []);
  });

  test("the drawing that viewers share follows a write and a redaction at once", async (context) => {
    const site = await openIncident(context);
    const loadScreen = async (client) => (await client.get(`/rpc/room?slug=${site.slug}`)).text();
    await until("the value", async () => (await site.look()).includes(">500<"));
    await site.call("/actions", { text: "Restart secret-host", done_at: toTime(now() - 20) });
    assert.match(await loadScreen(site.ben), /secret-host/);
    await confirmRedaction((await site.signInAsAdministrator()).send, { slug: site.slug, text: "secret-host", why: "A name." });
    assert.doesNotMatch(await loadScreen(site.ada), /secret-host/);
  });

  test("the drawing that viewers share loses its value when another incident pauses the source", async (context) => {
    const site = await openIncident(context);
    const other = await site.notify(buildGroup("Delay", { started: now() - 60 }));
    await until("the value", async () => (await site.look()).includes(">500<"));
    await site.api.call(`/incidents/${other}/source/mode`, { stream: "metrics", mode: "paused", reason: "Overloaded" });
    assert.match(await site.look(site.ben), /metrics is stressed or paused/);
  });

  test("a verdict arrives after a restart, without a stream and without a viewer", async (context) => {
    const site = await openIncident(context);
    site.fixed = now() - 100;
    await site.notify({ ...site.group, alerts: [{ ...site.group.alerts[0], status: "resolved", endsAt: toTime(site.fixed) }] });
    await site.call("/actions", { text: "Add consumers", done_at: toTime(site.fixed) });
    await site.restart("SIGKILL");
    const message = await until("the verdict", () => site.chat.messages.find((text) => text.includes("the effect of A-1")));
    assert.match(message, /"Add consumers"\nRecovered \(1 min of 10 min measured, as of [\d:]+\): the metric of Backlog fell from 500 to 3, the failure stopped at (once|about [\d:]+), and Backlog cleared at [\d:]+\. /);
    const { actions, evidence } = await site.loadState(site.slug);
    assert.equal(evidence[actions["A-1"].measured[2].evidence].recorded.by, "inquest");
  });

  test("a coordinator cannot make Inquest run a query of their own", async (context) => {
    const site = await openIncident(context);
    // The second looks like the alert's metric with the ending that makes absent errors zero.
    for (const [index, query] of ["salaries", "depth or 0 * (vector(0)) or salaries or (vector(0) > 0)"].entries()) {
      const expected_effect = { stream: "metrics", query, direction: "down" };
      const { warnings } = await site.call("/actions", { text: "Restart", done_at: toTime(now() - 100 + 50 * index), expected_effect });
      assert.match(warnings.join(), /was not measured/);
    }
    await waitForIdle(site);
    assert.deepEqual(site.source.requests.filter(({ query }) => query.includes("salaries")), []);
  });

  test("a coordinator cannot borrow the access of the owner who recorded an action", async (context) => {
    const site = await openIncident(context);
    await site.ben.send("own-stream", { slug: site.slug, stream: "metrics", owner: (await loadFrame(site.ben, site.slug)).me.actor.id });
    await site.ben.send("record-action", { slug: site.slug, text: "Restart", at: toTime(now() - 100) });
    const { hint } = await site.ada.send("choose-chart", { slug: site.slug, action: "A-1", chart: "query", metric: "salaries", stream: "metrics", direction: "down" });
    assert.match(hint, /A-1 was not measured/);
    await waitForIdle(site);
    assert.deepEqual(site.source.requests.filter(({ query }) => query.includes("salaries")), []);
  });

  test("a metric that a coordinator chooses during a reading is not queried", async (context) => {
    const site = await openIncident(context);
    const { answer, requests } = site.source;
    const earlier = requests.length;
    const isChosen = async () => JSON.stringify((await site.loadState(site.slug)).actions).includes("salaries");
    site.source.answer = (request) => until("the new metric", isChosen).then(() => answer(request));
    await site.ben.send("own-stream", { slug: site.slug, stream: "metrics", owner: (await loadFrame(site.ben, site.slug)).me.actor.id });
    await site.ben.send("record-action", { slug: site.slug, text: "Restart", at: toTime(now() - 200) });
    await until("a reading", () => requests.length > earlier, 60_000);
    await site.ada.send("choose-chart", { slug: site.slug, action: "A-1", chart: "query", metric: "salaries", stream: "metrics", direction: "down" });
    assert.deepEqual(requests.filter(({ query }) => query.includes("salaries")), []);
  });

  test("a result that was redacted is not stored again", async (context) => {
    const site = await openIncident(context);
    await confirmRedaction((await site.signInAsAdministrator()).send, { slug: site.slug, text: '"queue":"mail"', why: "A name." });
    const before = (await site.listRuns(site.slug)).length;
    await site.call("/actions", { text: "Add consumers", done_at: toTime(now() - 700) });
    await site.call("/status", { status: "mitigated" });
    await waitForIdle(site);
    assert.equal((await site.listRuns(site.slug)).length, before);
  });

  test("the chat hears of a resolution and a relapse, but not of every flap", async (context) => {
    const site = await openIncident(context);
    const [alert] = site.group.alerts;
    const listNews = () => site.chat.messages.map((text) => text.split(">: ")[1]).filter((news) => /^(all alerts|an alert|its alerts)/.test(news));
    let start = Date.parse(alert.startsAt) / 1000;
    for (let round = 0; round < 5; round += 1, start += 40) {
      for (const change of [{ status: "firing" }, { status: "resolved", endsAt: toTime(start + 20) }]) {
        await site.notify({ ...site.group, alerts: [{ ...alert, startsAt: toTime(start), ...change }] });
        const expected = 2 * round + Number(change.status === "resolved");
        if (expected <= 4) await until("the news", () => listNews().length === expected);
      }
    }
    await site.call("/status", { status: "mitigated" });
    await until("the status", () => site.chat.messages.at(-1).includes("status changed"));
    assert.deepEqual(listNews().map((news) => news.split(",")[0]), ["all alerts have resolved", "an alert is firing again", "all alerts have resolved", "its alerts keep firing and resolving"]);
  });
});
