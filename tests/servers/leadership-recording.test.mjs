// Leadership on the recording of a real cluster with failed scrapes. Expected values are from its INDEX.md and scrapes.tsv.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { iso, openIncident, startInquest } from "../browser/leadership.mjs";
import { RECORDING, serveRecording } from "../browser/prometheus.mjs";
import { readLeadership } from "../support/room.mjs";

const secs = (clock) => Date.parse(`2026-12-24T${clock}Z`) / 1000;
const time = (clock) => iso(secs(clock));
const WHOLE = { from: time("23:37:40"), to: time("23:48:35") };
const BROKERS = ["21", "22", "23", "24"];
const SCRAPE_SECS = 5;
const STATES = [
  ["23:37:00", [28, 30, 27, 119]],
  ["23:40:39", [37, 37, 0, 130]],
  ["23:41:50.5", [28, 30, 27, 119]],
  ["23:47:57", [0, 43, 33, 128]],
];
const SCRAPED = `(up or label_replace(scrape_duration_seconds, "unit", "seconds", "", "")) and on (job) (group by (job) (last_over_time(kafka_server_replicamanager_leadercount[1h])))`;
const countScrapes = (how, name) => `label_replace(${how}_over_time(up[30s]), "scrapes", "${name}", "", "")`;
/** The query for scrape health that earlier releases stored. */
const SCRAPES_QUERY = `${SCRAPED} or (${countScrapes("count", "total")} or ${countScrapes("sum", "succeeded")}) and on (job) (${SCRAPED})`;
const leadersAt = (at) => STATES.findLast(([since]) => secs(since) <= at)[1];
const scrapes = (await readFile(`${RECORDING}/scrapes.tsv`, "utf8")).trim().split("\n").slice(1).map((line) => line.split("\t"));

/** Whether every leader answered its latest scrape, and leadership has not changed since. */
function hasFullData(at) {
  return leadersAt(at) === leadersAt(at - SCRAPE_SECS) && BROKERS.every((broker, index) => leadersAt(at)[index] === 0 || hasAnswered(broker, at));
}

function hasAnswered(broker, at) {
  return scrapes.findLast(([clock, id]) => id === broker && secs(clock) <= at)?.[2] === "1";
}

function assertRightOrWithheld(page, at) {
  const message = `${iso(at)}: ${page.said}`;
  if (page.hasTotal) {
    const expected = leadersAt(secs(page.ask.at.slice(11, 19)));
    assert.deepEqual(page.leaders, expected, message);
    // A broker that is down has no share, unlike one that is back and leads nothing.
    const isDown = (index) => expected[index] === 0 && page.said.includes(`broker-${BROKERS[index]} is missing`);
    const share = 204 / BROKERS.filter((_, index) => !isDown(index)).length;
    assert.deepEqual(page.ratios, expected.map((led, index) => (isDown(index) ? null : Number((led / share).toFixed(2)))), message);
    assert.match(page.said, new RegExp(`broker-24\\S* leads ${expected[3]} of 204 partitions`));
  } else {
    assert.ok(!hasFullData(at), message);
    assert.match(page.said, /Not enough data|no leader data/);
    assert.doesNotMatch(`${page.said} ${page.sheets[0]?.said}`, /even share|balanced|have a leader|Most:/);
  }
}

test("leadership on the Kafka recording", async (context) => {
  const server = await startInquest(context, await serveRecording());

  await context.test("every 15 s, an instant and a window reading are right or withheld", async () => {
    const [instants, window] = [await openIncident(server), await openIncident(server)];
    await window.take(WHOLE);
    for (let at = secs("23:37:45"); at <= secs("23:48:30"); at += 15) {
      assertRightOrWithheld(await instants.take({ to: iso(at) }), at);
      assertRightOrWithheld(await window.show({ at: iso(at) }), at);
    }
    const failover = await window.show({ at: time("23:48:00") });
    assert.deepEqual(failover.leaders, [null, 43, 27, 119]);
    assert.match(failover.advice, /nearest complete time is 24 Dec 2026 23:4(7:55|8:05)/);
  });

  await context.test("the headline gives coverage, replica counts and the remedy", async () => {
    const { take } = await openIncident(server);
    assert.match((await take({ to: time("23:45:30") })).said, /1 of 4 brokers reported; the oldest sample used is 13 s old/);
    assert.match((await take({ to: time("23:40:53") })).advice, /Under-replicated: 145\. Not on the preferred leader: 27\. Do not rebalance yet/);
    assert.match((await take({ to: time("23:48:07") })).advice, /Under-replicated: 146\. Not on the preferred leader: 28\./);
  });

  await context.test("a reading without samples is no data and replaces the earlier chart", async () => {
    const { slug, take } = await openIncident(server);
    await take({ to: time("23:39:00") });
    const page = await take({ to: time("23:45:00") });
    const [, id] = page.said.match(/^(E-\d+) has no leader data for 24 Dec 2026 23:45:00 UTC\.$/) ?? assert.fail(page.said);
    assert.deepEqual(page.sheets, []);
    assert.equal((await server.ada.answered(slug, id)).what.run.progress.answered.summary.outcome, "no_data");
  });

  await context.test("the overview's card withholds the even share and labels missing brokers", async () => {
    const { slug, take } = await openIncident(server);
    const cardAt = async (clock) => {
      await take({ to: time(clock) });
      return (await (await server.ada.get(`/rpc/chart-cards?slug=${slug}`)).json()).cards.find(({ links }) => links.page.startsWith("leadership"));
    };
    const [complete, partial] = [await cardAt("23:39:00"), await cardAt("23:48:00")];
    assert.equal(complete.detail, "broker-24 leads 119 of 204 partitions, 2.33 times an even share.");
    assert.deepEqual([partial.detail, partial.warning], ["broker-21 is not reporting.", "3 of 4 reporting"]);
    assert.match(partial.html, /data-broker="broker-21">Not reporting/);
    assert.doesNotMatch(partial.html, /Even share \d/);
    assert.equal(await cardAt("23:45:00"), undefined);
  });

  await context.test("the overview's page gets no chart that the lanes replace, and the released route keeps it", async () => {
    const { slug, take } = await openIncident(server);
    const { of } = (await take({ to: time("23:39:00") })).ask;
    async function listCharts(parameters) {
      const { view } = await (await server.ada.get(`/rpc/overview-screen?slug=${slug}${parameters}`)).json();
      assert.match(readLeadership(view.room).lanes, /broker-24/);
      return view.dashboard.charts.cards.map(({ links }) => links.pin.evidence).filter((id) => id === of);
    }
    assert.deepEqual([await listCharts(""), await listCharts("&only_shown=true")], [[of], []]);
    await server.ada.send("pin-chart", { slug, evidence: of, pinned: "true" });
    assert.deepEqual(await listCharts("&only_shown=true"), [of]);
  });

  await context.test("failed scrapes are counted per broker, also with a step longer than their interval", async () => {
    const { slug, take, show } = await openIncident(server);
    await take(WHOLE);
    await server.ada.run(slug, { stream: "prometheus", language: "promql", text: SCRAPES_QUERY, from: time("22:00:00"), to: time("23:59:00"), step: "30" });
    const { sheets } = await show();
    assert.deepEqual(sheets.at(-1).table.rows.map((row) => row[1].of), [35, 16, 21, 19].map((failed) => `${failed} of 133 scrapes failed`));
  });

  await context.test("a hand-written query gives no total for the brokers that happened to answer", async () => {
    const { slug, show } = await openIncident(server);
    const text = "kafka_server_replicamanager_leadercount";
    await server.ada.run(slug, { stream: "prometheus", language: "promql", text, from: "", to: time("23:42:50"), step: "instant" });
    const page = await show();
    assert.deepEqual([page.leaders, page.hasTotal], [[30, 27], false]);
  });

  await context.test("a restart is not a stall, and the convoy's broker is named only during the convoy", async () => {
    const { take, show } = await openIncident(server);
    await take(WHOLE);
    const at = (clock) => show({ at: time(clock) });
    assert.match((await at("23:39:00")).said, /even share\. No stall shows/);
    // Its BrokerState already says that it runs, but its signals are still those of a cold start.
    for (const clock of ["23:41:30", "23:41:55"]) assert.equal((await at(clock)).stateOf("broker-23"), "no baseline");
    const convoy = await at("23:45:25");
    assert.match(convoy.said, /broker-24\S* leads 119 of 204 .* slower than its baseline/);
    assert.match(convoy.sheets[1].said, /^broker-24\S* was elevated 24 Dec 23:44 to 23:46/);
    assert.match(convoy.sheets[1].said, /shifted at 24 Dec 23:40, at 24 Dec 23:41, at 24 Dec 23:48 UTC/);
    assert.doesNotMatch(JSON.stringify(convoy), /lock convoy|was blocked/);
    assert.equal((await at("23:47:00")).stateOf("broker-24"), "recovering");
  });

  await context.test("an instant reading carries its own baseline, uptime and trend", async () => {
    for (const [clock, broker, state] of [["23:41:55", "23", "no baseline"], ["23:45:25", "24", "elevated"], ["23:47:00", "24", "recovering"]]) {
      const { take } = await openIncident(server);
      assert.equal((await take({ to: time(clock) })).stateOf(`broker-${broker}`), state);
    }
  });

  await context.test("the post-mortem draws an even share only where the total is known", async () => {
    for (const [clock, expected] of [["23:39:00", ["Even share 51"]], ["23:48:00", null]]) {
      const { slug, take } = await openIncident(server);
      const { ask } = await take({ to: time(clock) });
      await server.ada.send("pin", { slug, id: ask.of, pinned: "true" });
      const html = await (await server.ada.get(`/i/${slug}/post-mortem.html`)).text();
      assert.match(html, /<svg[^]*broker-24/);
      assert.deepEqual(html.match(/Even share \d+/g)?.slice(0, 1) ?? null, expected);
    }
  });

  await context.test("describe output is dated by when it was taken, and may be large", async () => {
    const { slug, show } = await openIncident(server);
    const text = await readFile(`${RECORDING}/cli/topics-describe-1-broker23-stopped.txt`, "utf8");
    await server.ada.send("add-paste-dated", { slug, stream: "prometheus", title: "Describe", text, taken_at: "2024-03-01 10:00" });
    assert.match((await show()).said, /^1 Mar 2024 10:00:00 UTC: Not in any ISR: broker 23\. broker 23 is missing.* broker 24 leads 130 of 204/);

    const lines = Array.from({ length: 130_000 }, (_, n) => `\tTopic: parcel-events\tPartition: ${n}\tLeader: ${n % 2}\tReplicas: 0,1\tIsr: 0,1\n`);
    const body = `Topic: parcel-events\tPartitionCount: 130000\n${lines.join("")}`;
    assert.ok(body.length > 8 << 20);
    const headers = { cookie: server.ada.cookie, "sec-fetch-site": "same-origin", "content-type": "text/plain" };
    await fetch(`${server.address}/i/${slug}/s/prometheus/upload?name=describe.txt&taken_at=2024-03-01T11:00:00Z`, { method: "PUT", headers, body });
    assert.match((await show()).said, /^1 Mar 2024 11:00:00 UTC: Leadership is even: each broker leads 65,000 of 130,000/);
  });
});
