// Commits among the latest changes. The expected commits are those in the truth.json of the recordings homeserver and kafka-placement.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { until } from "../browser/desk.mjs";
import { describeCode, describeMetrics, listIncidents, openFromAlert, serveMetrics } from "../browser/recordings.mjs";
import { loadRoom } from "../support/room.mjs";

const [RATE_LIMIT] = await listIncidents("homeserver");
const HASH = RATE_LIMIT.culprit_commit.slice(0, 12);

const metrics = await serveMetrics("homeserver");
after(() => metrics.stop());

async function open(context, incident, code = describeCode("homeserver")) {
  const server = await openFromAlert(incident, describeMetrics(metrics) + code);
  context.after(() => server.stop());
  const { changed } = (await server.rest.call("/briefing")).leads.order;
  return { server, commits: changed.filter(({ title }) => title.startsWith("Commit")) };
}

test("a commit before the onset is a change", async (context) => {
  const { server, commits } = await open(context, RATE_LIMIT);

  await context.test("it has its time, and cites its line", async () => {
    // By `git log`, an innocent commit came 28 seconds earlier.
    assert.deepEqual(commits.map(({ at }) => at), ["2027-01-04T19:02:59Z", RATE_LIMIT.other_events[0].time]);
    const { data } = await server.rest.call(`/evidence/${commits.at(-1).cite}`);
    assert.match(JSON.stringify(data), new RegExp(`"commit":"${HASH}`));
  });
  await context.test("it opens its diff, and the fix after the cutoff is unknown", async () => {
    const { leads } = await loadRoom(server.ada, server.slug);
    assert.match(leads, new RegExp(`data-run="show ${HASH}"`));
    assert.doesNotMatch(leads, /Revert/);
  });
  await context.test("the chat gets only its hash", () => {
    assert.match(server.alert.order.join("\n"), new RegExp(`Commit ${HASH}\\.`));
    assert.doesNotMatch(JSON.stringify(server.alert), /Commit to/);
  });
  await context.test("a service's commits include a file with any ending", async () => {
    const page = await (await server.ada.get(`/i/${server.slug}/changes?all_metrics=true`)).text();
    assert.match(page, /log -- \*synapse\*"/);
  });
  await context.test("a second scan lists it once", async () => {
    await server.ada.send("scan-again", { slug: server.slug });
    const load = async () => (await server.ada.get(`/rpc/overview-alert?slug=${server.slug}`)).json();
    const { order } = await until("the scan", () => load().then((alert) => !alert.is_running && alert), 120_000);
    assert.equal(order.filter((line) => line.includes(HASH)).length, 1);
  });
});

test("a release shares its line with its commit, which leaves the culprit in sight", async (context) => {
  const [placement] = await listIncidents("kafka-placement");
  const kafka = await serveMetrics("kafka-placement");
  context.after(() => kafka.stop());
  const server = await openFromAlert(placement, describeMetrics(kafka) + describeCode("kafka-placement"));
  context.after(() => server.stop());
  const culprit = "Cut the cross-zone traffic bill for parcel-scans";

  const { changed } = (await server.rest.call("/analyses/changes?max_bytes=100000")).order;
  assert.deepEqual(changed.map(({ title }) => title).filter((title) => title.startsWith("Commit")), [`Commit to code: “${culprit}”`]);
  const releases = changed.filter(({ title }) => title.includes("5.9.0"));
  assert.deepEqual(releases.map(({ facts }) => facts[0].text), ["Commit “eta-calculator: release 5.9.0 (new traffic model for evening routes)”"]);
  assert.doesNotMatch(JSON.stringify(server.alert), /traffic (model|bill)/, "the chat gets no subject of a commit");

  const listTriggers = async () => (await server.ada.get(`/rpc/trigger-choices?slug=${server.slug}`)).json();
  const [[key]] = (await listTriggers()).filter(([, label]) => label.includes(culprit));
  await server.ada.send("record-change", { slug: server.slug, change: key });
  const labels = (await listTriggers()).map(([, label]) => label);
  for (const name of [culprit, "5.9.0"]) assert.equal(labels.filter((label) => label.includes(name)).length, 1, labels.join("\n"));
});

test("a commit that was reverted says so", async (context) => {
  const { commits } = await open(context, { ...RATE_LIMIT, blind_cutoff: RATE_LIMIT.recovered_time });
  assert.match(commits.at(-1).facts[0].text, /^Reverted at 19:09:/);
});

test("a repository that cannot be read is reported", async (context) => {
  const { server, commits } = await open(context, RATE_LIMIT, describeCode("absent"));
  assert.deepEqual(commits, []);
  assert.match(server.alert.skipped.join(" "), /The commits of code were not read: /);
});
