// The whole loop on real input: question, query, evidence, finding, note, retraction; live in a second browser, and there again after
// a restart. The same run against sources whose answers are altered on the way must fail.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { once } from "node:events";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { launchBrowser, openPage, startServer } from "../browser/support.mjs";
import { readCounts } from "../browser/leadership.mjs";
import { signIn } from "../browser/desk.mjs";

const password = "a password of the lab";
const at = { from: "2026-09-10 12:30:00Z", to: "2026-09-10 13:30:00Z", step: "instant" };
const idle = "min by (pod, listener) (kafka_network_processor_idle_percent) < 0.2";
const leaders = "max(kafka_server_replicamanager_leadercount) / avg(kafka_server_replicamanager_leadercount) > 1.3";
// The 75 minutes after the release of broker A, in which batches fail at exactly 240 s and the brokers say nothing.
const tail = JSON.stringify({
  size: 0,
  track_total_hits: true,
  query: { bool: { filter: [{ term: { event: "batch_failed" } }, { range: { "@timestamp": { gte: "2026-09-10T15:33:00Z", lte: "2026-09-10T16:48:00Z" } } }] } },
  // The lab keeps one document for a hundred batches, which says so in its field `count`.
  aggs: { by_duration: { terms: { field: "duration_ms" }, aggs: { batches: { sum: { field: "count" } } } } },
});

let browser;
before(async () => {
  browser = await launchBrowser();
});
after(() => browser?.close());

/** A server on its own data folder with one account, asking the sources of a configuration. Both go with the test, however it ends. */
async function room(context, config) {
  const data = await mkdtemp(join(tmpdir(), "inquest-lab-"));
  const added = spawnSync(process.env.INQUEST_BIN, ["user", "add", "Ada", "--data", data], { input: password });
  assert.equal(added.status, 0, String(added.stderr));
  let server;
  context.after(async () => {
    await server?.stop();
    await rm(data, { recursive: true, force: true });
  });
  return {
    async start() {
      await server?.stop();
      server = await startServer(["serve", "--config", config], { data });
      return server;
    },
  };
}

/** From an empty server to a finding in the note. Throws where a source does not say what it must. */
async function investigate(address) {
  const ada = await signIn(address, "Ada", password);
  const slug = await ada.send("start-incident", {
    title: "Publisher batches fail at their time budget", severity: "1", onset: "2026-09-02 17:46", description: "", labels: "",
    "sources[0]": "prometheus-main", "sources[1]": "app-logs", streams: "", solo: "on",
  });
  const asked = await ada.send("ask-question", { slug, stream: "prometheus-main", text: "Is exactly one listener starved at 13:30?" });
  const question = asked.ids[0];
  const starved = await ada.run(slug, { stream: "prometheus-main", language: "promql", text: idle, ...at, question });
  assert.deepEqual(
    { outcome: starved.what.run.progress.answered.summary.outcome, headline: starved.what.run.progress.answered.summary.headline.text, series: starved.what.run.progress.answered.summary.series },
    { outcome: "zero", headline: "0", series: 1 },
    "one listener of one broker reads 0",
  );
  const uneven = await ada.run(slug, { stream: "prometheus-main", language: "promql", text: leaders, ...at });
  assert.equal(Number(uneven.what.run.progress.answered.summary.headline.text).toFixed(2), "1.35", "broker A leads 35 % more than the average");
  const failed = await ada.run(slug, {
    stream: "app-logs", language: "dsl", text: tail, index: "app-logs-2026.09.10", from: "2026-09-10 15:33:00Z", to: "2026-09-10 16:48:00Z",
  });
  const raw = await (await ada.get(`/i/${slug}/${failed.id}/raw`)).json();
  assert.deepEqual(
    raw.aggregations.by_duration.buckets.map(({ key, batches }) => [key, batches.value]),
    [[240_000, 22_500]],
    "every batch of the tail fails at exactly 240 s",
  );
  const finding = "On broker A exactly one listener is starved: its processors are idle 0.00.";
  const recorded = await ada.send("record-finding-with-meaning", { slug, stream: "prometheus-main", text: finding, evidence: starved.id, question });
  await ada.send("write-paragraph", { slug, text: `The stall follows leadership: ${uneven.id} reads 1.35. See ${recorded.ids[0]}.` });
  return { ada, slug, finding, id: recorded.ids[0], killer: uneven.id };
}

test("an investigation of the lock convoy on real sources", { timeout: 240_000 }, async (context) => {
  const here = await room(context, process.env.INQUEST_CONFIG);
  let server = await here.start();
  const { ada, slug, finding, id, killer } = await investigate(server.address);

  const [name, value] = ada.cookie.split("=");
  const second = await openPage(browser);
  await second.context.addCookies([{ name, value, url: server.address }]);
  await second.page.goto(`${server.address}/i/${slug}`);
  await second.page.getByText(finding).first().waitFor();

  // Live: what is written now appears without a reload, the retraction beside what it retracts.
  const late = "Written while the second browser looks on.";
  await ada.send("write-paragraph", { slug, text: late });
  await second.page.getByText(late).first().waitFor();
  const why = "Read again: the client listener of broker A was at 0.2 before.";
  await ada.send("retract-and-rule-out", { slug, claim: id, killed_by: killer, why });
  await second.page.getByText(why).first().waitFor();
  await second.page.locator("s", { hasText: finding }).first().waitFor();
  assert.deepEqual(second.complaints, []);

  // Restarted: all of it again.
  await second.context.close();
  server = await here.start();
  const third = await openPage(browser);
  await third.context.addCookies([{ name, value, url: server.address }]);
  await third.page.goto(`${server.address}/i/${slug}`);
  for (const text of [late, why, finding]) await third.page.getByText(text).first().waitFor();
  assert.deepEqual(third.complaints, []);
  await third.context.close();
});

/** A configuration like the lab's, with something between one source and the server that alters its answers. */
async function altered(source, from, to) {
  const between = createServer(async (request, response) => {
    const body = [];
    for await (const chunk of request) body.push(chunk);
    const headers = { ...request.headers, "accept-encoding": "identity" };
    delete headers.host;
    delete headers["content-length"];
    const answer = await fetch(new URL(request.url, source), { method: request.method, headers, body: body.length ? Buffer.concat(body) : undefined });
    const text = (await answer.text()).replaceAll(from, to);
    response.writeHead(answer.status, { "content-type": answer.headers.get("content-type") ?? "text/plain" }).end(text);
  });
  between.listen(0, "127.0.0.1");
  await once(between, "listening");
  const address = `http://127.0.0.1:${between.address().port}`;
  const folder = await mkdtemp(join(tmpdir(), "inquest-altered-"));
  const config = join(folder, "inquest.toml");
  await writeFile(config, (await readFile(process.env.INQUEST_CONFIG, "utf8")).replaceAll(source, address));
  return { config, async close() {
    between.close();
    between.closeAllConnections();
    await rm(folder, { recursive: true, force: true });
  } };
}

for (const [what, source, from, to] of [
  ["Prometheus' answer", process.env.LAB_PROMETHEUS, /"1\.35\d*"/g, '"1.34"'],
  ["the search engine's answer", process.env.LAB_SEARCH, /"value":22500/g, '"value":22499'],
]) {
  test(`${what} altered on the way is noticed`, { timeout: 120_000 }, async (context) => {
    const between = await altered(source, from, to);
    context.after(() => between.close());
    const here = await room(context, between.config);
    const server = await here.start();
    await assert.rejects(investigate(server.address), { name: "AssertionError" });
  });
}

test("leadership of the convoy, taken from the real Prometheus", { timeout: 240_000 }, async (context) => {
  const here = await room(context, process.env.INQUEST_CONFIG);
  const server = await here.start();
  const ada = await signIn(server.address, "Ada", password);
  const slug = await ada.send("start-incident", {
    title: "Who leads most?", severity: "1", onset: "2026-09-02 17:46", description: "", labels: "", "sources[0]": "prometheus-main", streams: "", solo: "on",
  });
  /** Takes a reading and waits for its answer. */
  const take = async (fields) => {
    const started = await ada.send("take-leadership", { slug, stream: "prometheus-main", from: "", to: "2026-09-10 13:30:00Z", ...fields });
    return (await ada.answered(slug, started.evidence)).id;
  };
  // The subscription of one of the eight groups is the set that the account counts.
  const leaders = await take({ topics: "group:replicator-1" });
  const { context: opened, page, complaints } = await openPage(browser);
  const [name, value] = ada.cookie.split("=");
  await opened.addCookies([{ name, value, url: server.address }]);
  await page.goto(`${server.address}/i/${slug}/leadership?of=${leaders}`);
  const counts = Object.values(await readCounts(page));
  const text = await page.locator("main").textContent();
  await opened.close();
  const expected = [864, 771, 756, 739, 674, 603, 258, 77];
  assert.equal(expected.reduce((sum, led) => sum + led), 4742);
  assert.deepEqual(counts.filter(Boolean), expected);
  assert.match(text, /leads 864 of the 4,742 partitions of the group replicator-1/);
  assert.match(text, /Same rank order as partitions led/);
  // The lab's exporter covers only the replicated topics, which does not contradict the brokers' own counts.
  const brokers = await take({ to: "2026-09-10 15:50:00Z" });
  const exporter = `E-${brokers.slice(2) - 1}`;
  await ada.answered(slug, exporter);
  const html = await (await ada.get(`/i/${slug}/leadership`)).text();
  assert.match(html, /broker-d leads 978 of 9,784 partitions, 1\.00 times an even share, and is blocked/);
  assert.doesNotMatch(html, /disagree about/);
  assert.deepEqual(complaints, []);
});

/** Reads one broker of the queue map: the stage that moved first, and what every stage of a request did, the whole and a quota. */
async function queueMap(page, address, slug, { of, healthy, broker }) {
  await page.goto(`${address}/i/${slug}/queue-map?of=${of}&healthy=${healthy}&broker=${broker}`);
  const rows = {};
  const cells = await page.getByLabel("All request types").locator("tbody tr").evaluateAll((rows) => rows.map((row) => [...row.children].map((cell) => cell.textContent)));
  for (const [request, , , state] of cells) (rows[request] ??= []).push(state);
  const marked = await page.locator(".tiles .card:has(.badge) h2").allTextContents();
  return { marked, said: await page.locator("main .notice b").first().innerText(), rows };
}

test("the queue map finds the boundary of the convoy, of three other faults, and none between healthy windows", { timeout: 240_000 }, async (context) => {
  const here = await room(context, process.env.INQUEST_CONFIG);
  const server = await here.start();
  const ada = await signIn(server.address, "Ada", password);
  const slug = await ada.send("start-incident", {
    title: "Where do requests wait?", severity: "1", onset: "2026-09-02 17:46", description: "", labels: "", "sources[0]": "prometheus-main", streams: "", solo: "on",
  });
  const take = async (window, against) => {
    const time = (at) => (at ? `${at}Z` : "");
    const taken = await ada.send("take-queue-map", {
      slug, stream: "prometheus-main", from: time(window[0]), to: time(window[1]), healthy_from: time(against?.[0]), healthy_to: time(against?.[1]),
    });
    const ids = taken.said.map((line) => /E-\d+/.exec(line)[0]);
    for (const id of ids) await ada.answered(slug, id);
    return ids;
  };
  const [convoy, before] = await take(["2026-09-10 13:30", "2026-09-10 14:00"], ["2026-09-02 13:30", "2026-09-02 14:00"]);
  const [disk, healthy] = await take(["2026-09-01 10:02", "2026-09-01 10:28"], ["2026-09-01 09:00", "2026-09-01 09:28"]);
  const [follower] = await take(["2026-09-01 10:32", "2026-09-01 10:58"]);
  const [starved] = await take(["2026-09-01 11:02", "2026-09-01 11:28"]);
  const [alsoHealthy] = await take(["2026-09-01 09:30", "2026-09-01 09:58"]);

  const { context: opened, page, complaints } = await openPage(browser);
  const [name, value] = ada.cookie.split("=");
  await opened.addCookies([{ name, value, url: server.address }]);
  const look = (fields) => queueMap(page, server.address, slug, fields);
  const [queue, local, remote, responses] = [0, 1, 2, 3];

  // The account: requests enter the queue of a blocked broker and are not taken out of it.
  const blocked = await look({ of: convoy, healthy: before, broker: "broker-a" });
  assert.deepEqual(blocked.marked, ["4. Request handlers"]);
  assert.equal(blocked.said, "broker-a: Requests get stuck before the handlers, and the handlers are slow too.");
  assert.deepEqual([blocked.rows.Produce[queue], blocked.rows.Produce[local]], ["First slow stage", "Slower"]);

  for (const [what, of, broker, request, stage, marked] of [
    ["a slow disk", disk, "broker-b", "Produce", local, "4. Request handlers"],
    ["a slow disk", disk, "broker-b", "FetchFollower", local, "4. Request handlers"],
    ["a slow follower", follower, "broker-c", "Produce", remote, "5. Purgatory"],
    ["starved processors", starved, "broker-d", "Produce", responses, "7. Response send"],
  ]) {
    const map = await look({ of, healthy, broker });
    assert.equal(map.rows[request][stage], "First slow stage", `${what}: ${JSON.stringify(map)}`);
    assert.deepEqual(map.marked, [marked], what);
  }
  for (const broker of ["broker-a", "broker-b", "broker-c", "broker-d", "broker-h"]) {
    const map = await look({ of: alsoHealthy, healthy, broker });
    assert.deepEqual(map.marked, [], `${broker}: ${JSON.stringify(map)}`);
    assert.equal(map.said, `${broker}: No stage is clearly slower than in the healthy window.`);
  }
  // Which broker to look at is chosen by what moved, not by its name.
  for (const [of, broker] of [[convoy, "broker-a"], [disk, "broker-b"], [follower, "broker-c"], [starved, "broker-d"]]) {
    await page.goto(`${server.address}/i/${slug}/queue-map?of=${of}&healthy=${healthy}`);
    const said = await page.locator("main .notice b").first().innerText();
    assert.ok(said.startsWith(`${broker}: `), said);
  }
  // Nothing chosen: the newest run with its own baseline. The later single windows lie before the onset.
  await page.goto(`${server.address}/i/${slug}/queue-map`);
  const chosen = await Promise.all(["of", "healthy"].map((name) => page.locator(`select[name=${name}]`).inputValue()));
  assert.deepEqual(chosen, [disk, healthy]);
  await opened.close();
  assert.deepEqual(complaints, []);
});
