// Records the two queries that measure the fix of the demo's incident. They are the only responses from after the blind cutoff.

import { until } from "../../browser/desk.mjs";
import { describeMetrics, listIncidents, openFromAlert } from "../../browser/recordings.mjs";
import { sample } from "../../browser/stub.mjs";

/** Measures the real fix on the Prometheus at `url`. Returns the `fix` for the coverage of `source`, and the `answers` as lines of a recording. */
export async function recordFix(url, source) {
  const [, incident] = await listIncidents("tickets");
  const { end } = JSON.parse(await sample("tickets/truth.json"));
  const server = await openFromAlert({ ...incident, blind_cutoff: end }, describeMetrics({ url }));
  try {
    const read = (path) => server.ada.get(`/i/${server.slug}/${path}`);
    const listEvidence = async () => Object.values((await (await read("state")).json()).state.evidence);
    const earlier = new Set((await listEvidence()).map(({ id }) => id));
    await server.rest.call("/actions", { text: incident.fix.what, done_at: incident.fix.time });
    await until("the verdict", async () => (await server.rest.call("/items/A-1")).effect.verdict);
    const answers = [];
    for (const { id, what } of (await listEvidence()).filter((record) => !earlier.has(record.id))) {
      const { raw, status, executed_at: recorded_at, took_us } = what.run.progress.answered;
      const body = await (await read(`${id}/raw`)).text();
      answers.push({ is: "answer", source, query: what.run.query, recorded_at, took_us, media_type: raw.media_type, status, body });
    }
    return { fix: { text: incident.fix.what, done_at: Date.parse(incident.fix.time) * 1000, window: answers[0].query.window }, answers };
  } finally {
    await server.stop();
  }
}
