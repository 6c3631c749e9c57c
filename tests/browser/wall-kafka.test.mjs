// A wall that stays open while a broker is killed, restarted and elected again. tests/samples/kafka-live/README.md says what happened.

import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { toTime } from "../support/alerts.mjs";
import { RENEWAL_SECS, startReplay, toSecs } from "../support/replay.mjs";
import { assertBecomes, assertFits, readLeaderCounts } from "../support/wall.mjs";
import { serveArchive } from "./prometheus.mjs";
import { sample } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";

const locate = (name) => fileURLToPath(new URL(`../samples/kafka-live/${name}`, import.meta.url));
const at = (clock) => toSecs(`2027-01-01T${clock}Z`);

test("the wall follows a broker's crash without a reload", async (context) => {
  const [browser, metrics] = await Promise.all([launchBrowser(), serveArchive(locate("tsdb.tar.gz"), [locate("alert-rules.yml")])]);
  context.after(() => Promise.all([browser.close(), metrics.stop()]));
  const replay = await startReplay(context, metrics.url, at("07:00:00"));
  const received = String(await sample("kafka-live/webhooks.jsonl")).trim().split("\n").map((line) => JSON.parse(line));
  const incident = replay.follow(received.map(({ received_at, body }) => ({ at: Math.ceil(toSecs(received_at)), body })));
  await replay.playUntil(at("07:02:00"));
  const { page, complaints } = await replay.server.open(browser, replay.server.ada, `/i/${incident.slug()}/wall`);
  await page.evaluate(() => (window.isFirstLoad = true));

  const see = (name, hasText) => page.getByRole("region", { name, exact: true }).filter({ hasText }).waitFor();
  const expectCounts = (first, second, third) => assertBecomes(() => readLeaderCounts(page), { "kafka-1": first, "kafka-2": second, "kafka-3": third });
  async function act(text, done, seen) {
    await replay.playUntil(at(done));
    await incident.call("/actions", { text, done_at: toTime(at(done)) });
    await replay.playUntil(at(seen));
    await incident.read();
    // A reading that a jump of the clock has overtaken is renewed only if the clock moves again.
    await replay.playUntil(replay.now() + RENEWAL_SECS);
  }

  await context.test("the other brokers have taken over from the dead one", async () => {
    await see("Leadership per broker", /kafka-2 has been missing since 07:00/);
    await expectCounts(20, null, 22);
    assert.match(await page.getByRole("region", { name: "Timeline", exact: true }).innerText(), /KafkaBrokerDown.*Firing/s);
    await assertFits(page);
  });

  await context.test("the restarted broker leads nothing", async () => {
    await act("Started kafka-2", "07:04:37", "07:09:00");
    await see("Leadership per broker", /kafka-2 leads no partitions/);
    await expectCounts(20, 0, 22);
    await see("Last action", /Started kafka-2.*KafkaBrokerDown cleared/);
  });

  await context.test("the election evens the leaders out, while an alert still fires", async () => {
    // Renewals may add 48 seconds, and the recording's KafkaOffsetCommitSlow was switched off at 07:12:05.
    await act("Ran leader election", "07:10:00", "07:11:15");
    await expectCounts(14, 14, 14);
    await see("Leadership per broker", /Leadership has been even since 07:10.*kafka-2 was missing from 07:00/);
    await see("Last action", /Ran leader election.*Helped.*KafkaOffsetCommitSlow still fires/);
    const changes = await page.getByRole("group", { name: "Changes" }).getByRole("listitem").allTextContents();
    assert.match(changes.join("\n"), /07:04.*Started kafka-2[^]*07:10.*Ran leader election Helped/);
    await see("Timeline", /Impact began (about )?07:00/);
    await assertFits(page);
    assert.deepEqual(await findBarriers(page), []);
  });

  await context.test("without its source, it says how old the counts are", async () => {
    await metrics.stop();
    await replay.playUntil(replay.now() + 4 * RENEWAL_SECS);
    await see("Leadership per broker", /As of 1 Jan 07:1\d.*could not be read/);
    await assertFits(page);
  });

  await context.test("a resolved incident shows no counts of its outage if the last ones cannot be stored", async () => {
    await incident.call("/status", { status: "resolved", reason: "The broker is back." });
    await page.getByRole("region", { name: "Leadership per broker", exact: true }).waitFor({ state: "detached" });
  });

  assert.ok(await page.evaluate(() => window.isFirstLoad));
  assert.deepEqual(complaints, []);
});
