// The wall stays open while a real broker is killed, restarted and elected again. Kafka's own tool confirms each count.

import assert from "node:assert/strict";
import { test } from "node:test";
import { launchBrowser } from "../browser/support.mjs";
import { buildGroup, describeSource, startAlertServer } from "../support/alerts.mjs";
import { SCRAPE_SECS } from "../support/kafka-settings.mjs";
import { MAX_WAIT_MS, startKafka } from "../support/kafka.mjs";
import { assertBecomes, assertFits, readLeaderCounts } from "../support/wall.mjs";

const EVEN = { "kafka-1": 4, "kafka-2": 4, "kafka-3": 4 };
const TAKEN_OVER = { "kafka-1": 6, "kafka-2": 0, "kafka-3": 6 };
/** Several scrapes and readings. The speed is only printed, because it depends on the machine. */
const MAX_DELAY_MS = 120_000;

test("the open wall follows a real cluster", async (context) => {
  const kafka = await startKafka(context);
  const site = await startAlertServer(context, describeSource("metrics", "prometheus", { address: kafka.url }));
  const browser = await launchBrowser();
  context.after(() => browser.close());
  assert.deepEqual(await kafka.countLeaders(), EVEN);
  // The first look needs some healthy samples.
  await kafka.waitFor("min(sum_over_time(up[10m])) >= 4");

  await kafka.kill("kafka-2");
  const { name, query, alerts } = await kafka.waitForAlert("KafkaBrokerDown");
  const { labels } = alerts.find((alert) => alert.state === "firing");
  const slug = await site.notify(buildGroup(name, { expression: query, labels, started: Date.now() / 1000, base: kafka.url }));
  const { page, complaints } = await site.open(browser, site.ada, `/i/${slug}/wall`);
  await page.evaluate(() => (window.isFirstLoad = true));
  await site.waitForEnd(slug, MAX_WAIT_MS);

  const leadership = page.getByRole("region", { name: "Leadership per broker", exact: true });
  async function expectWall(text, counts) {
    await leadership.filter({ hasText: text }).waitFor({ timeout: MAX_DELAY_MS });
    await assertBecomes(() => readLeaderCounts(page), counts);
  }

  await context.test("the other brokers take over from the killed one", async () => {
    await expectWall(/kafka-2 (is|has been) missing/, { ...TAKEN_OVER, "kafka-2": null });
    assert.deepEqual(await kafka.countLeaders(), TAKEN_OVER);
  });

  await context.test("the restarted broker leads nothing", async () => {
    await kafka.revive("kafka-2");
    await expectWall(/kafka-2 leads no partitions/, TAKEN_OVER);
    assert.doesNotMatch(await leadership.textContent(), /kafka-2 (is|has been) missing/);
    assert.deepEqual(await kafka.countLeaders(), TAKEN_OVER);
  });

  await context.test("the election evens the leaders out", async (step) => {
    await kafka.elect();
    const elected = performance.now();
    const measure = (waiting) => waiting.then(() => ((performance.now() - elected) / 1000).toFixed(1));
    const [scraped, shown] = await Promise.all([
      measure(kafka.waitFor("count(kafka_server_replicamanager_leadercount == 4) == 3")),
      measure(expectWall(/Leadership (is|has been) even/, EVEN)),
    ]);
    step.diagnostic(`The election showed on the wall after ${shown} s. Prometheus, which scrapes every ${SCRAPE_SECS} s, had it after ${scraped} s.`);
    assert.deepEqual(await kafka.countLeaders(), EVEN);
    await assertFits(page);
  });

  assert.ok(await page.evaluate(() => window.isFirstLoad));
  assert.deepEqual(complaints, []);
});
