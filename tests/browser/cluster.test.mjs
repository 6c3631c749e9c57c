// What one server does must hold on the other. tests/servers/cluster.test.mjs has the main cases.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { restClient } from "../support/agents.mjs";
import { describeSource, loadState, openSoloIncident, queryFields, readUntil, retry, startCluster, startCountingSource, uploadText } from "../support/cluster.mjs";
import { hydrated } from "./demo.mjs";
import { signIn } from "./desk.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { inquest } from "../support/operator.mjs";
import { psql } from "../support/postgres.mjs";
import { startSource } from "./stub.mjs";
import { launchBrowser, openPage } from "./support.mjs";

const REQUESTS_PER_MINUTE = 10;
const messages = [];
let cluster, a, b, metrics, fragile, chat;

before(async () => {
  [metrics, fragile] = [await startCountingSource(), await startCountingSource()];
  chat = await startSource((request, response, body) => {
    messages.push(JSON.parse(body).text);
    response.end();
  });
  const sources = describeSource("metrics", metrics) + describeSource("fragile", fragile, "stressed = true, timeout_secs = 600");
  cluster = await startCluster(`[api]\nrequests_per_minute = ${REQUESTS_PER_MINUTE}\n[webhook]\nurl = "${chat.address}"\n${sources}`);
  [a, b] = cluster.servers;
});
after(async () => {
  for (const source of [metrics, fragile, chat]) source?.close();
  await cluster?.stop();
});

const range = (length) => Array.from({ length }, (_, index) => index);
const onBoth = (work) => Promise.all(cluster.servers.map(work));
const waitForReadiness = (status) => onBoth((server) => retry(`readiness ${status}`, async () => (await server.readiness()) === status));
const startQuery = async (server, slug, text, stream = "fragile") => (await server.ada.send("run-query", { slug, ...queryFields(stream, text) })).evidence;
const waitUntilHeld = (source, query) => retry(`${query} at the source`, () => source.held.get(query));

async function readOutcome(server, slug, evidence) {
  const { progress } = (await loadState(server.ada, slug)).evidence[evidence].what.run;
  return progress.answered?.summary.outcome ?? progress.ended?.how;
}
const waitForOutcome = (server, slug, evidence) => retry(`the outcome of ${evidence}`, () => readOutcome(server, slug, evidence));

/** Returns one REST client for each server, with the same new token. */
function createClients(name, flags, prefix = "") {
  const { status, stdout, stderr } = inquest(["token", "create", "--database", cluster.database, "--name", name, ...flags]);
  assert.equal(status, 0, stderr);
  return cluster.servers.map(({ address }) => restClient(address, stdout.trim(), prefix));
}
const createAgent = (name, slug, ...flags) => createClients(name, ["--incident", slug, "--stream", "metrics", ...flags], `/incidents/${slug}`);

test("concurrent writes on both servers all succeed, and each is visible on the other at once", async () => {
  const slug = await openSoloIncident(a.ada, "Writes", "metrics");
  await Promise.all(range(40).map(async (index) => {
    const [writer, reader] = index % 2 ? [a, b] : [b, a];
    const { ids } = await writer.ada.send("write-paragraph", { slug, text: `Paragraph ${index}` });
    assert.ok(ids[0] in (await loadState(reader.ada, slug)).paragraphs);
  }));
  assert.equal(Object.keys((await loadState(a.ada, slug)).paragraphs).length, 40);
});

test("concurrent redactions on both servers keep each other's changes", async () => {
  const slug = await openSoloIncident(a.ada, "Two leaks", "metrics");
  await a.ada.send("write-paragraph", { slug, text: "Keys: secret0 and secret1." });
  await onBoth(({ ada }, index) => Promise.all([
    confirmRedaction(ada.send, { slug, text: `secret${index}`, why: "A key." }),
    ...range(5).map((number) => ada.send("write-paragraph", { slug, text: `Meanwhile ${number}` })),
  ]));
  await onBoth(async ({ ada }) => assert.doesNotMatch(JSON.stringify(await loadState(ada, slug)), /secret\d/));
});

test("a server shows and cancels the other's queries", async () => {
  const slug = await openSoloIncident(a.ada, "Queue", "fragile");
  const running = await startQuery(a, slug, "held_cancel");
  await waitUntilHeld(fragile, "held_cancel");
  const queued = await startQuery(a, slug, "up");
  await readUntil(await b.ada.get(`/i/${slug}/live`), /"evidence":"E-1"[^}]*"place":0.*"evidence":"E-2"[^}]*"place":1/);
  await b.ada.send("cancel-query", { slug, evidence: running });
  assert.deepEqual([await waitForOutcome(b, slug, running), await waitForOutcome(b, slug, queued)], ["cancelled", "value"]);
  await retry("the request to be aborted", () => !fragile.held.has("held_cancel"));
});

test("a query keeps its permit through a database crash, and only a killed server's queries end", async () => {
  fragile.peak = 0;
  const slug = await openSoloIncident(a.ada, "Orphans", "fragile");
  const survivor = await startQuery(a, slug, "held_survivor");
  const release = await waitUntilHeld(fragile, "held_survivor");
  const orphan = await startQuery(b, slug, "never_sent");
  await cluster.postgres.restart("immediate");
  await waitForReadiness(200);
  await b.kill();
  await b.start();
  const next = await startQuery(b, slug, "held_next");
  assert.deepEqual([await waitForOutcome(b, slug, orphan), await readOutcome(b, slug, survivor)], ["server_stopped", undefined]);
  release();
  assert.equal(await waitForOutcome(b, slug, survivor), "value");

  await waitUntilHeld(fragile, "held_next");
  const last = await startQuery(a, slug, "up");
  await b.kill();
  assert.deepEqual([await waitForOutcome(a, slug, next), await waitForOutcome(a, slug, last)], ["server_stopped", "value"]);
  await b.start();
  assert.deepEqual([fragile.peak, fragile.queries.includes("never_sent")], [1, false]);
});

test("a source that is marked as stressed sees one query at a time from 20 users and agents", async () => {
  const clients = [];
  for (const index of range(20)) {
    const slug = await openSoloIncident(cluster.ada, `Load ${index}`, "metrics");
    const [agent] = index < 10 ? createAgent(`Agent ${index}`, slug).slice(index % 2) : [];
    clients.push(async () => {
      if (agent) return (await agent.call("/queries", { query: "sum(up)" })).outcome;
      const completion = cluster.ada.get(`/i/${slug}/s/metrics/help/metric-names`).catch(() => {});
      const [evidence] = await Promise.all([startQuery(cluster, slug, "sum(up)", "metrics"), completion, cluster.ada.send("check-sources")]);
      return waitForOutcome(cluster, slug, evidence);
    });
  }
  const slug = await openSoloIncident(a.ada, "Stress", "metrics");
  const setMode = (mode) => a.ada.send("set-source-mode", { slug, source: "metrics", mode, why: "A test." });
  // Four requests fill the normal limit. Those queued behind them must follow the new one.
  const early = await Promise.all(range(4).map((index) => startQuery(b, slug, `sum(held_${index})`, "metrics")));
  const releases = await Promise.all(range(4).map((index) => waitUntilHeld(metrics, `sum(held_${index})`)));
  early.push(...(await Promise.all(range(4).map(() => startQuery(b, slug, "sum(up)", "metrics")))));
  await setMode("stressed");
  assert.equal(metrics.peak, 4);
  metrics.peak = 0;
  for (const release of releases) release();
  for (const evidence of early) assert.equal(await waitForOutcome(a, slug, evidence), "value");

  const outcomes = await Promise.all(clients.map(async (run) => [await run(), await run()]));
  assert.deepEqual([metrics.peak, outcomes.flat()], [1, Array(40).fill("value")]);
  await setMode("normal");
});

test("an agent waits for the other server's query, and has one budget", async () => {
  const [first, second] = createAgent("Frugal", await openSoloIncident(a.ada, "Budget", "metrics"), "--budget", "1");
  const { id } = await first.call("/queries", { query: "sum(held_agent)", wait_secs: 0 });
  const waiting = second.call(`/evidence/${id}`);
  assert.match((await second.send("/queries", { query: "sum(up)" })).body.detail, /budget is used up/);
  (await waitUntilHeld(metrics, "sum(held_agent)"))();
  assert.equal((await waiting).outcome, "value");
});

test("idempotency keys and rate limits count both servers", async () => {
  const slug = await openSoloIncident(a.ada, "Keys", "metrics");
  const clients = createClients("Script", ["--user", "Ada"], `/incidents/${slug}`);
  const write = (client, text, key) => client.send("/note", { text }, { "idempotency-key": key });
  const replies = await Promise.all(clients.map((client) => write(client, "Once.", "first")));
  assert.deepEqual(replies.map(({ body }) => body.id), ["N-1", "N-1"]);
  await write(clients[0], "One text.", "second");
  assert.match((await write(clients[1], "Another text.", "second")).body.detail, /different request/);
  // With these, each server has seen exactly the limit.
  const reads = await Promise.all(clients.flatMap((client) => range(REQUESTS_PER_MINUTE - 2).map(() => client.send("/note"))));
  assert.deepEqual(new Set(reads.map(({ status }) => status)), new Set([200, 429]));
});

test("an incident that is opened on both servers at once is created once", async () => {
  for (const round of range(8)) {
    const fields = { title: `Twice ${round}`, severity: "2", onset: "", description: "", labels: "", streams: "", command_id: `open-twice-${round}` };
    assert.deepEqual(await onBoth(({ ada }) => ada.send("start-incident", fields)), [`twice-${round}`, `twice-${round}`]);
  }
});

test("wrong passwords on both servers add to one count", async () => {
  await onBoth(({ address }) => assert.rejects(signIn(address, "Nobody", "a wrong password")));
  assert.equal(psql(cluster.database, "select value::json->>'count' from shared_values where key like 'sign-in/%'"), "2");
});

test("the same alert or import on both servers is recorded once", async () => {
  const alerts = [{ status: "firing", startsAt: "2026-09-10T13:00:00Z", labels: { alertname: "Lag" } }];
  const clients = createClients("Alertmanager", ["--user", "Ada"]);
  const receipts = await Promise.all(clients.map((client, index) => client.call("/webhooks/alertmanager", { groupKey: "lag", alerts, receiver: `${index}` })));
  assert.deepEqual(receipts.map(({ opened }) => opened).sort(), [false, true]);

  const slug = await openSoloIncident(a.ada, "Import", "metrics");
  await uploadText(a, slug, "2026-09-10 13:18:00 blocked\n2026-09-10 13:19:00 paged\n");
  const form = { slug, evidence: "E-1", lines: "0,1,2", stream: "files" };
  await Promise.allSettled([a, b, a, b].map(({ ada }) => ada.send("take-over", form)));
  assert.deepEqual(Object.keys((await loadState(b.ada, slug)).moments), ["M-1", "M-2"]);
});

test("a watch runs on one server at a time, and moves when that server dies", async () => {
  const slug = await openSoloIncident(a.ada, "Watch", "metrics");
  const query = "sum(held_watch)";
  const evidence = await startQuery(a, slug, query, "metrics");
  (await waitUntilHeld(metrics, query))();
  await waitForOutcome(a, slug, evidence);
  await b.kill("SIGTERM");
  await a.ada.send("pin-watch", { slug, evidence, every_secs: "300" });
  const abandoned = await waitUntilHeld(metrics, query);
  await b.start();
  await a.kill();
  await a.start();
  (await retry("a takeover", () => metrics.held.get(query) !== abandoned && metrics.held.get(query)))();
  await onBoth(({ ada }) => retry("the reading", async () => (await loadState(ada, slug)).watch.readings.length === 1));
  await retry("both servers to finish", () => psql(cluster.database, "select 1 from shared_values where key like 'lease/watch/%'") === "");
  // The original run, the abandoned reading and its replacement.
  assert.equal(metrics.queries.filter((sent) => sent === query).length, 3);
});

test("each change is posted to the webhook once, whichever server dies", async () => {
  const slug = await openSoloIncident(a.ada, "Notified", "metrics");
  const listPosts = () => messages.filter((text) => text.includes("|Notified>")).map((text) => text.match(/SEV\d/)[0]);
  const position = `select value from shared_values join ledgers on key = 'changes/' || ledger_id where slug = '${slug}'`;
  for (const [severity, victim] of [["3"], ["4", a], ["5", b]]) {
    await victim?.kill();
    const { seq } = await (victim === a ? b : a).ada.send("change-severity", { slug, severity, why: "" });
    await retry("the post", () => listPosts().includes(`SEV${severity}`) && Number(psql(cluster.database, position)) === seq);
    await victim?.start();
  }
  assert.deepEqual(listPosts(), ["SEV2", "SEV3", "SEV4", "SEV5"]);
});

test("servers are not ready while the database is read-only, and recover", async () => {
  const configure = (change) => psql(cluster.database, `alter system ${change}; select pg_reload_conf()`);
  configure("set default_transaction_read_only = on");
  await waitForReadiness(503).finally(() => configure("reset all"));
  await waitForReadiness(200);
});

test("a browser catches up after an outage without a reload, and drops text redacted meanwhile", async (t) => {
  const slug = await openSoloIncident(a.ada, "Browser", "metrics");
  const browser = await launchBrowser();
  t.after(() => browser.close());
  const { context, page } = await openPage(browser);
  const [name, value] = cluster.ada.cookie.split("=");
  await context.addCookies([{ name, value, url: cluster.address }]);
  await Promise.all([page.waitForResponse(/\/live\?/), page.goto(`${cluster.address}/i/${slug}`)]);
  await hydrated(page);
  let loads = 0;
  page.on("load", () => (loads += 1));
  async function assertArrives(text) {
    await b.ada.send("write-paragraph", { slug, text });
    await page.getByText(text).first().waitFor();
  }
  async function killBoth() {
    await Promise.all([page.waitForResponse((response) => response.status() === 502), onBoth((server) => server.kill())]);
    await onBoth((server) => server.start());
  }

  await cluster.postgres.shutDown("immediate");
  await waitForReadiness(503).finally(() => cluster.postgres.start());
  await waitForReadiness(200);
  await assertArrives("The database is back.");
  await Promise.all([page.waitForResponse((response) => response.ok() && response.url().includes("/live?")), killBoth()]);
  await assertArrives("The servers are back, says hunter2.");
  assert.equal(loads, 0);

  await killBoth();
  await Promise.all([page.waitForEvent("load"), confirmRedaction(a.ada.send, { slug, text: "hunter2", why: "A password." })]);
  assert.doesNotMatch(await page.content(), /hunter2/);
});

test("SIGTERM drains the queue, and records what did not finish in time", async () => {
  const slug = await openSoloIncident(a.ada, "Shutdown", "fragile");
  const queries = [];
  for (const text of ["held_first", "up", "held_forever", "too_late"]) queries.push(await startQuery(a, slug, text));
  const release = await waitUntilHeld(fragile, "held_first");
  const stopped = a.kill("SIGTERM");
  await retry("the port to close", () => a.readiness().then(() => false, () => true));
  release();
  assert.equal(await stopped, 0);
  const outcomes = await Promise.all(queries.map((evidence) => readOutcome(b, slug, evidence)));
  assert.deepEqual(outcomes, ["value", "value", "server_stopped", "server_stopped"]);
  assert.equal(await waitForOutcome(b, slug, await startQuery(cluster, slug, "up")), "value");
});
