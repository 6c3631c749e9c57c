// The wall during a broker's crash, replayed from tests/samples/kafka-live. The demo cannot show this, because the wall
// draws leadership over time only from a live source. The notes retell that recording's README.

import { fileURLToPath } from "node:url";
import { serveArchive } from "../../tests/browser/prometheus.mjs";
import { sample } from "../../tests/browser/stub.mjs";
import { toTime } from "../../tests/support/alerts.mjs";
import { RENEWAL_SECS, startReplay, toSecs } from "../../tests/support/replay.mjs";

/** @typedef {import("../../app/web/node_modules/playwright-core").Browser} Browser */
/** @typedef {Awaited<ReturnType<typeof startReplay>>} Replay */

const SCREEN = { width: 1920, height: 1080 };

/** @param {string} name */
const locate = (name) => fileURLToPath(new URL(`../../tests/samples/kafka-live/${name}`, import.meta.url));
/** @param {string} clock */
const at = (clock) => toSecs(`2027-01-01T${clock}Z`);

/**
 * @param {Browser} browser
 * @param {import("./visitor.mjs").Camera} takePicture
 * @returns {Promise<void>}
 */
export async function showWall(browser, takePicture) {
  const metrics = await serveArchive(locate("tsdb.tar.gz"), [locate("alert-rules.yml")]);
  /** @type {(() => unknown)[]} */
  const cleanups = [];
  /** @param {() => unknown} cleanup */
  const after = (cleanup) => cleanups.push(cleanup);
  try {
    const replay = await startReplay({ after }, metrics.url, at("07:00:00"));
    const slug = await playCrash(replay);
    const { page, context } = await replay.server.open(browser, replay.server.ada, `/i/${slug}/wall`);
    await page.setViewportSize(SCREEN);
    await page.getByRole("region", { name: "Partitions led", exact: true }).filter({ hasText: /Leadership has been even/ }).waitFor();
    await page.getByRole("region", { name: "Last action", exact: true }).filter({ hasText: "Better" }).waitFor();
    await takePicture("wall", page.getByRole("main"));
    await context.close();
  } finally {
    for (const cleanup of cleanups) await cleanup();
    await metrics.stop();
  }
}

/**
 * Plays the notifications and the responder's work until shortly after the leader election.
 * @param {Replay} replay
 * @returns {Promise<string>} the incident's slug
 */
async function playCrash(replay) {
  const received = String(await sample("kafka-live/webhooks.jsonl")).trim().split("\n").map((line) => JSON.parse(line));
  const incident = replay.follow(received.map(({ received_at, body }) => ({ at: Math.ceil(toSecs(received_at)), body })));
  /** @type {(clock: string, form: string, text: string) => Promise<void>} */
  const write = async (clock, form, text) => {
    await replay.playUntil(at(clock));
    await incident.read();
    await replay.server.ada.send(form, { slug: incident.slug(), text });
  };
  /** @type {(clock: string, text: string) => Promise<void>} */
  const act = async (clock, text) => {
    await replay.playUntil(at(clock));
    await incident.call("/actions", { text, done_at: toTime(at(clock)) });
  };
  await write("07:02:00", "write-paragraph", "kafka-2 is down. The other brokers have taken over its partitions.");
  await replay.server.ada.send("edit-incident", { slug: incident.slug(), title: "Broker kafka-2 crashed" });
  const tests = [{ stream: "metrics", refuted_if: "Writes still fail once kafka-2 serves again." }];
  await incident.call("/hypotheses", { text: "Without kafka-2, four partitions have too few replicas.", tests });
  await act("07:04:37", "Started kafka-2");
  await write("07:06:00", "write-paragraph", "The exporter of kafka-2 answers, but the broker does not serve yet.");
  await write("07:09:00", "write-paragraph", "kafka-2 serves again, but leads nothing. It needs a leader election.");
  await act("07:10:00", "Ran leader election");
  await write("07:11:40", "write-paragraph", "After the election, each broker leads 14 partitions.");
  await write("07:11:40", "write-impact", "Four partitions refused writes while kafka-2 was down.");
  await write("07:11:40", "write-stand", "kafka-2 is back, and leadership is even again.");
  await write("07:11:40", "set-next-step", "Find out why offset commits are still slow.");
  // A reading that a jump of the clock has overtaken is renewed only if the clock moves again.
  await replay.playUntil(replay.now() + RENEWAL_SECS);
  return incident.slug();
}
