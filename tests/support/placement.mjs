// Recorded Kafka incidents on a real Prometheus, as their alerts opened them. The README beside each recording says what happened.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { post, until } from "../browser/desk.mjs";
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

/** The live Leadership page for the `params` of its URL, once it lists partitions. */
export function loadLivePlacement(viewer, slug, params = {}) {
  const query = new URLSearchParams([["slug", slug], ["analysis", "leadership"], ...Object.entries(params).map(([name, value]) => [`params[${name}]`, value])]);
  let page;
  const findReading = async () => (page = await (await viewer.get(`/rpc/kafka-reading?${query}`)).json())?.reading?.placement?.table.has_only_counts === false && page.reading;
  return until("the live partitions", findReading, 60_000).catch((cause) => {
    throw new Error(`the page has no partitions: ${page?.problem ?? page?.reading?.headline}`, { cause });
  });
}

/** Selects "Fetch the partitions" on the page with `params`, and returns the parameters of the page that opens. `fields` has `from` and `to`. */
export async function fetchPartitions(viewer, slug, params, fields) {
  const named = Object.fromEntries(Object.entries(params).map(([name, value]) => [`params[${name}]`, value]));
  const response = await post(viewer.address, viewer.cookie, "fetch-partitions", { slug, command_id: randomUUID(), stream: "metrics", ...named, ...fields });
  const location = response.headers.get("location") ?? assert.fail(await response.text());
  return Object.fromEntries(new URL(location, viewer.address).searchParams);
}
