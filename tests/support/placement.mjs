// Recorded Kafka incidents on a real Prometheus, as their alerts opened them. The README beside each recording says what happened.

import { listIncidents, serveMetrics } from "../browser/recordings.mjs";
import { waitForIdle } from "./idle.mjs";
import { startReplay, toSecs } from "./replay.mjs";

/** A time of the recording kafka-placement, in seconds. */
export const at = (clock) => toSecs(`2027-01-08T${clock}Z`);

/**
 * Opens an incident from `webhook` while the clock stands at `cutoff` (in seconds), and waits for the first look. The incident is followed, so its
 * pages are live. Returns the `replay` with its `server`, the incident's `slug`, its REST `call`, and the URL of `prometheus`.
 */
export async function openRecording(context, recording, webhook, cutoff) {
  const metrics = await serveMetrics(recording);
  context.after(() => metrics.stop());
  const replay = await startReplay(context, metrics.url, cutoff);
  const incident = replay.follow([{ at: cutoff, body: webhook }]);
  await replay.playUntil(cutoff);
  const { server } = replay;
  const slug = incident.slug();
  await waitForIdle(server);
  return {
    replay,
    server,
    slug,
    prometheus: metrics.url,
    call: incident.call,
    /** Resolving stores the leadership up to the clock's time, and the pages then show that evidence. */
    async resolve() {
      await server.ada.send("change-state", { slug, state: "resolved", why: "" });
      await waitForIdle(server);
    },
  };
}

/** The incident of kafka-placement at 18:01:42, when events-broker-2 leads 9 of the 12 partitions of eta-calculator. */
export async function openPlacement(context) {
  const [{ webhook, blind_cutoff }] = await listIncidents("kafka-placement");
  return openRecording(context, "kafka-placement", webhook, toSecs(blind_cutoff));
}
