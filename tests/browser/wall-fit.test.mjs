// The wall of a cluster with 30 brokers, from its first minute to a crowded third day, and that of a recurring fault without Kafka.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { toTime } from "../support/alerts.mjs";
import { startSolo } from "../support/forms.mjs";
import { waitForIdle } from "../support/idle.mjs";
import { listNotifications, startReplay, toSecs } from "../support/replay.mjs";
import { startRuleStore } from "../support/rule-store.mjs";
import { assertBecomes, assertFits, countRows, readLeaderCounts } from "../support/wall.mjs";
import { signIn } from "./desk.mjs";
import { launchBrowser } from "./support.mjs";

const HOUR = 3600;
const FAULT = toSecs("2026-10-05T12:00:00Z");
const THIRD_DAY = FAULT + 50 * HOUR;
const BROKER_DOWN = { name: "KafkaBrokerDown", expr: 'up{job="kafka"} == 0', holdSecs: 0 };
const QUEUE_FULL = { name: "QueueFull", expr: "queue_depth > 100", holdSecs: 0 };
const LONG_TEXT = "The replicas of the audit topic fall behind whenever the nightly export runs. ".repeat(4);
/** More than any list has room for. */
const ROWS = 14;

const countTo = (length) => Array.from({ length }, (_, index) => index + 1);
const see = (page, text) => page.getByText(text).filter({ visible: true }).first().waitFor();

async function pinChart(incident, client, query) {
  await startSolo(client, incident.slug());
  const { id } = await incident.call("/queries", { stream: "metrics", query, from: toTime(FAULT - HOUR), to: toTime(FAULT + 1200) });
  await client.send("pin-chart", { slug: incident.slug(), evidence: id, pinned: "true" });
}

const browser = await launchBrowser();
after(() => browser.close());

test("thirty brokers", async (context) => {
  const store = await startRuleStore(context, [BROKER_DOWN]);
  const grid = { start: FAULT - HOUR, end: THIRD_DAY + HOUR, step: 30 };
  // kafka-17 dies, and kafka-23 takes its partitions.
  const countLed = (broker) => (broker === 17 ? null : broker === 23 ? 2400 : 1200);
  for (const broker of countTo(30)) {
    const labels = `{job="kafka",instance="kafka-${broker}:9404"}`;
    await store.scrape(`up${labels}`, grid, (at) => Number(at < FAULT || broker !== 17));
    await store.scrape(`kafka_server_replicamanager_leadercount${labels}`, grid, (at) => (at < FAULT ? 1200 : countLed(broker)));
  }
  const spells = await store.run(BROKER_DOWN, grid);
  const others = countTo(8).map((number) => ({ rule: {}, labels: { alertname: `KafkaUnderReplicatedPartitionsInRack${number}` }, fired: FAULT + HOUR, end: FAULT + 9 * HOUR }));
  const replay = await startReplay(context, store.url, FAULT + 45);
  const incident = replay.follow(listNotifications("kafka", [...spells, ...others]));
  await replay.playUntil(FAULT + 45);
  const { server } = replay;
  let { ada } = server;
  const send = (endpoint, fields) => ada.send(endpoint, { slug: incident.slug(), ...fields });
  const openWall = async () => (await server.open(browser, ada, `/i/${incident.slug()}/wall`)).page;
  let page = await openWall();

  await context.test("in the first minute, the missing broker and the one that took over stand out, and the others are folded", async () => {
    await page.getByRole("region", { name: "Leadership per broker" }).filter({ hasText: /kafka-17 has been missing.*kafka-23 leads 2,400.*28 others/s }).waitFor();
    // No controller gives the total, which must not keep the counts from being live.
    await see(page, /^Now$/);
    assert.equal(Object.keys(await readLeaderCounts(page)).length, 30);
    await assertFits(page);
  });

  await context.test("on the third day, what is left out is counted", async () => {
    await page.close();
    await replay.playUntil(THIRD_DAY);
    // The jump of the clock has ended the idle session.
    ada = await signIn(server.address, "Ada", server.password);
    for (const number of countTo(ROWS)) {
      await send("write-paragraph", { text: `Note ${number}. ${LONG_TEXT}` });
      await send("propose-hypothesis", { text: `The disks of rack ${number} are slower than those of the other racks`, observation: "They are idle", stream: "metrics" });
    }
    for (const hours of [30, 2, 1]) await incident.call("/actions", { text: `Moved the export. ${LONG_TEXT}`, done_at: toTime(THIRD_DAY - hours * HOUR) });
    for (const endpoint of ["write-impact", "set-next-step"]) await send(endpoint, { text: LONG_TEXT.slice(0, 150) });
    await send("write-stand", { text: `Still down. ${LONG_TEXT}` });
    page = await openWall();
    await see(page, "Still down.");
    await assertFits(page);
    await assertBecomes(() => countRows(page, "Hypotheses").then(({ shown, more }) => shown > 0 && more > 0 && shown + more), ROWS);
    const rules = await page.getByRole("region", { name: "Alert rules" }).innerText();
    assert.equal((await countRows(page, "Alert rules")).shown + Number(rules.match(/(\d+) more/)[1]), 9);
    await see(page, /^KafkaBrokerDown$/);
  });

  await context.test("the note shows at least its four newest entries, however long they are", async () => {
    // An action's verdict is an entry too, and must not arrive after the updates.
    await waitForIdle(server);
    for (const number of countTo(4)) await send("write-paragraph", { text: `Update ${number}. ${LONG_TEXT}` });
    await see(page, "Update 4.");
    await assertFits(page);
    const entries = await page.getByRole("region", { name: "Running note" }).getByRole("listitem").allInnerTexts();
    assert.deepEqual(entries.slice(0, 4).map((entry) => entry.match(/Update (\d)/)?.[1]), ["4", "3", "2", "1"]);
  });

  await context.test("a pinned chart leaves the alert's metric and the headline of leadership", async () => {
    await pinChart(incident, ada, "sum(up)");
    await page.reload();
    await page.getByRole("region", { name: "Key chart" }).getByText("KafkaBrokerDown").waitFor();
    await see(page, /kafka-23 leads 2,400/);
    await assertFits(page);
  });
  await page.close();
});

test("a firing alert shows the present value of its metric, and each open hypothesis while there is room", async (context) => {
  const store = await startRuleStore(context, [QUEUE_FULL]);
  const grid = { start: FAULT - HOUR, end: FAULT + HOUR, step: 30 };
  await store.scrape('queue_depth{job="mail"}', grid, (at) => (at < FAULT ? 5 : at < FAULT + 600 ? 730 : 410));
  const replay = await startReplay(context, store.url, FAULT + 120);
  const incident = replay.follow(listNotifications("mail", await store.run(QUEUE_FULL, grid)));
  await replay.playUntil(FAULT + 300);
  await incident.read();
  const { server } = replay;
  const { page } = await server.open(browser, server.ada, `/i/${incident.slug()}/wall`);
  const readValue = () => page.getByRole("region", { name: "Key chart" }).locator(".figure").allInnerTexts();
  await assertBecomes(readValue, ["730"]);
  await replay.playUntil(FAULT + 900);
  await incident.read();
  await assertBecomes(readValue, ["410"]);

  for (const text of ["The relay is down", "A campaign floods the queue", "The workers are stuck"]) {
    await server.ada.send("propose-hypothesis", { slug: incident.slug(), text, observation: "Mail leaves as fast as before", stream: "metrics" });
  }
  await see(page, "The workers are stuck");
  await assertFits(page);
  await assertBecomes(() => countRows(page, "Hypotheses"), { shown: 3, more: 0 });
  await page.close();
});

test("a recurring fault shows its three worst instances, and its quiet even after a chart is pinned", async (context) => {
  const store = await startRuleStore(context, [QUEUE_FULL]);
  const grid = { start: FAULT - 20 * HOUR, end: FAULT + HOUR, step: 30 };
  const isFailing = (at) => [0, 3, 6].map((hours) => FAULT - hours * HOUR).some((start) => start <= at && at < start + 600);
  for (const worker of countTo(5)) {
    await store.scrape(`queue_depth{job="mail",instance="mail-${worker}.example:8080"}`, grid, (at) => (isFailing(at) ? 200 + 100 * worker : worker));
  }
  const spells = await store.run(QUEUE_FULL, grid);
  const replay = await startReplay(context, store.url, FAULT + 120);
  const incident = replay.follow(listNotifications("mail", spells.slice(-5)));
  await replay.playUntil(FAULT + 610);
  await incident.read();
  const { page } = await replay.server.open(browser, replay.server.ada, `/i/${incident.slug()}/wall`);
  // This is the longest status that a lane can have.
  await page.getByRole("region", { name: "Alert rules", exact: true }).filter({ hasText: "Cleared just now" }).waitFor();
  await assertFits(page);

  await replay.playUntil(FAULT + 1200);
  await incident.read();
  const chart = page.getByRole("region", { name: "Key chart" });
  await chart.filter({ hasText: "Quiet for" }).waitFor();
  const text = await chart.innerText();
  assert.deepEqual(text.match(/mail-\d/g)?.toSorted(), ["mail-3", "mail-4", "mail-5"], text);
  assert.match(text, /2 more not drawn/);
  await assertFits(page);

  await pinChart(incident, replay.server.ada, "sum(queue_depth)");
  await page.reload();
  await chart.filter({ hasText: "mail-3" }).waitFor();
  for (const text of ["3 episodes in", "Quiet for"]) await see(page, text);
  await assertFits(page);
  await page.close();
});
