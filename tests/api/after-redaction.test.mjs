// What Inquest queries, shows and stores by itself after a redaction, and a password in an alert's label.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { until } from "../browser/desk.mjs";
import { answerAsQueue, buildGroup, describeSource, startAlertServer, startWatchedSource, toTime } from "../support/alerts.mjs";
import { confirmRedaction, measureAction } from "../support/forms.mjs";
import { loadRoom, readNow } from "../support/room.mjs";

const NAME = "quillfeather";
const now = () => Math.floor(Date.now() / 1000);

/** An incident after its first look. Its metric has a series for each of `site.queues`, and has failed for 20 minutes. */
async function openIncident(context, alert = {}) {
  const [fault, queues] = [now() - 1_200, ["mail", "print"]];
  const source = await startWatchedSource(context, (request) => {
    const data = answerAsQueue(request);
    if (!data.result?.length) return data;
    for (const point of data.result[0].values ?? []) point[1] = point[0] > fault ? "500" : "3";
    return { ...data, result: queues.map((queue) => ({ ...data.result[0], metric: { queue, ...alert.labels } })) };
  });
  const site = await startAlertServer(context, describeSource("metrics", "prometheus", source));
  const group = buildGroup("Backlog", { started: fault + 30, ...alert });
  const slug = await site.notify(group);
  await site.waitForEnd(slug);
  const read = async (path) => (await site.ada.get(path)).text();
  const call = (path, body) => site.api.call(`/incidents/${slug}${path}`, body);
  /** The words beside the metric, and then everything that the wall gets with a reading. */
  const readWall = () => loadRoom(site.ada, slug).then((room) => `${readNow(room)} ${JSON.stringify(room)}`);
  return Object.assign(site, {
    source, queues, group, slug, read, call,
    waitForWall: (pattern) => until(`${pattern} on the wall`, async () => (await readWall()).match(pattern)?.input),
    /** A query also gives Ben the stream. */
    run: (text) => site.ben.send("run-query", { slug, stream: "metrics", language: "promql", text, from: "now-5m", to: "now" }),
    act: () => call("/actions", { text: "Add consumers", done_at: toTime(now() - 700) }),
    waitForVerdict: () => until("the verdict", async () => (await site.loadState(slug)).actions["A-1"].measured),
    async redactName() {
      await call("/timeline", { text: `${NAME} has called`, at: "now" });
      await confirmRedaction((await site.signInAsAdministrator()).send, { slug, text: NAME, why: "A customer." });
    },
  });
}

describe("after a redaction", { concurrency: true }, () => {
  test("a redacted query is not sent for the wall, a measurement or a person", async (context) => {
    const site = await openIncident(context, { expression: `depth{customer="${NAME}"} > 100` });
    const listSent = () => site.source.requests.map(({ query }) => query).filter((query) => query.includes("redacted"));
    await site.run('up{path="[redacted]"}');
    await until("the query for the literal mark", () => listSent().length > 0);
    await site.redactName();
    assert.match(await site.waitForWall(/query was redacted|now, normally/), /No current value/);
    await site.act();
    await assert.rejects(measureAction(site.ben, site.slug, "A-1"), /was redacted/);
    assert.match(JSON.stringify(await site.run('depth{customer="[redacted]"}')), /"code":"redacted"/);
    assert.deepEqual(listSent().filter((query) => query.includes("depth")), []);
  });

  test("a new name is neither shown nor stored, and the value stays live", async (context) => {
    const site = await openIncident(context);
    site.queues.push(NAME);
    await site.waitForWall(NAME);
    await site.redactName();
    const wall = await site.waitForWall(/500 now/);
    assert.ok(!wall.includes(NAME));
    assert.match(wall, /may contain redacted text/);
    const runCount = (await site.listRuns(site.slug)).length;
    await site.act();
    await assert.rejects(measureAction(site.ada, site.slug, "A-1"), /may contain redacted text/);
    assert.equal((await site.listRuns(site.slug)).length, runCount);
  });

  test("the chart of a watch withholds a new name", async (context) => {
    const site = await openIncident(context);
    await site.run("depth + 0");
    const chart = await until("the result", async () => (await site.listRuns(site.slug)).find(({ query, progress }) => query.ask.text === "depth + 0" && progress.answered));
    site.queues.push(NAME);
    await site.redactName();
    await site.call(`/items/${chart.id}`, { pinned: true });
    await site.ben.send("pin-watch", { slug: site.slug, evidence: chart.id, every_secs: "60" });
    const cards = await until("the live chart", async () => (await site.read(`/rpc/chart-cards?slug=${site.slug}`)).match(/Live, not stored/)?.input);
    assert.deepEqual([NAME, "print", "withheld"].map((text) => cards.includes(text)), [false, true, true]);
  });

  test("the names that it left on record are still shown and measured", async (context) => {
    const site = await openIncident(context);
    await site.redactName();
    assert.match(await site.waitForWall(/500 now/), />print</);
    await site.act();
    await site.waitForVerdict();
  });
});

describe("redacting a result", { concurrency: true }, () => {
  const runToEnd = async (site, text) => {
    const known = (await site.listRuns(site.slug)).map(({ id }) => id);
    await site.run(text);
    const isNew = ({ id, query, progress }) => !known.includes(id) && query.ask.text === text && progress.answered;
    return (await until("the result", async () => (await site.listRuns(site.slug)).find(isNew))).id;
  };
  const redact = async (site, evidence) => (await confirmRedaction((await site.signInAsAdministrator()).send, { slug: site.slug, evidence, why: "A customer." })).evidence;

  test("erases every later measurement of its metric, and the names in the verdicts", async (context) => {
    const site = await openIncident(context);
    const { chart } = (await site.loadState(site.slug)).alerts.alert.value;
    const kept = [await runToEnd(site, "depth"), await runToEnd(site, "depth + 0")];
    await site.act();
    const measured = [(await site.waitForVerdict())[1].evidence];
    // The state has only the latest measurement, and these are in a person's name.
    for (let round = 0; round < 2; round += 1) {
      await measureAction(site.ben, site.slug, "A-1");
      measured.push((await site.waitForVerdict())[1].evidence);
    }
    assert.equal(new Set(measured).size, 3);
    const readVerdict = async () => JSON.stringify((await site.loadState(site.slug)).actions["A-1"]);
    assert.match(await readVerdict(), /mail/);

    const erased = await redact(site, chart);

    assert.deepEqual([...measured, ...kept].filter((id) => erased.includes(id)), measured);
    assert.doesNotMatch(await readVerdict(), /mail|print/);
  });

  test("erases what its watch has read", async (context) => {
    const site = await openIncident(context);
    const id = await runToEnd(site, "depth + 0");
    await site.ben.send("pin-watch", { slug: site.slug, evidence: id, every_secs: "3600" });
    const readHeadline = async () => (await site.loadState(site.slug)).watch.readings[0]?.headline.text;
    assert.match(await until("the reading", readHeadline), /500/);
    await redact(site, id);
    assert.equal(await readHeadline(), "[redacted]");
  });
});

test("no report quotes the password in a query that Inquest wrote", async (context) => {
  const instance = "redis://app:hunter2x9k@cache:6379";
  const site = await openIncident(context, { expression: `depth{instance="${instance}"} > 100`, labels: { instance } });
  await site.act();
  const [, { evidence }] = await site.waitForVerdict();
  await site.call("/findings", { stream: "metrics", text: "The queue is full.", evidence: [evidence] });
  const reports = ["html", "md"].map((format) => `post-mortem.${format}?profile=internal&appendices=findings,evidence,actions,timeline`);
  for (const path of [...reports, "s/metrics/findings.md"]) {
    const text = await site.read(`/i/${site.slug}/${path}`);
    assert.equal(text.match(/.{0,80}hunter2.{0,80}/)?.[0], undefined, path);
    assert.match(text, /masked/, path);
  }
});
