// Records the actions of a recorded incident, and waits for the verdicts that Inquest reaches by itself.

import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "../browser/desk.mjs";
import { describeMetrics, listIncidents, openFromAlert, serveMetrics } from "../browser/recordings.mjs";
import { sample } from "../browser/stub.mjs";

const toSecs = (time) => Date.parse(time) / 1000;
const toTime = (secs) => new Date(secs * 1000).toISOString().replace(".000", "");
/** A verdict is due this long after the recovery, so a recording that ends sooner may leave it open. */
const DUE_SECS = 180;

/** Whether Prometheus recorded the incident's alert as firing in the minute before `secs`. */
async function firesAgain(url, incident, secs) {
  const query = `max_over_time(ALERTS{alertname="${incident.alerts?.[0].name}",alertstate="firing"}[1m])`;
  const { data } = await (await fetch(`${url}/api/v1/query?${new URLSearchParams({ query, time: secs })}`)).json();
  return data.result.length > 0;
}

/** One test for each incident. The clock stands three minutes after its recovery, and truth.json has the expected values. */
export async function testRecording(recording) {
  const { end: dataEnd } = JSON.parse(await sample(`${recording}/truth.json`));
  for (const incident of await listIncidents(recording)) {
    test(`${recording}, ${incident.id}: only the real fix reads as a recovery`, async (context) => {
      const metrics = await serveMetrics(recording);
      context.after(() => metrics.stop());
      const server = await openFromAlert({ ...incident, blind_cutoff: toTime(toSecs(incident.end) + DUE_SECS) }, describeMetrics(metrics));
      context.after(() => server.stop());
      const mitigation = incident.mitigation ?? incident.other_events?.find(({ what }) => what.startsWith("Mitigation"));
      // The fix comes first. While the clock stands, the server takes only one reading, which must be about the last action.
      const actions = [incident.fix, mitigation].filter(Boolean);
      for (const { time } of actions) await server.rest.call("/actions", { text: "An action", done_at: time });
      const waitForEffect = (index) =>
        until(`the verdict on A-${index + 1}`, async () => {
          const { effect } = await server.rest.call(`/items/A-${index + 1}`);
          return effect.verdict && effect;
        });
      const effects = await Promise.all(actions.map((_, index) => waitForEffect(index)));
      for (const { summary, change } of effects) context.diagnostic(`${summary}: ${change}`);
      const [fix, useless] = effects;
      if (useless) assert.notEqual(useless.outcome, "improved");
      if (toSecs(dataEnd) - toSecs(incident.end) < DUE_SECS && (fix.outcome === "inconclusive" || fix.summary.startsWith("Improved so far"))) return;
      if (await firesAgain(metrics.url, incident, toSecs(incident.end) + DUE_SECS)) return assert.match(fix.summary, /^Recovered (only briefly|for a time)/);
      assert.deepEqual([fix.outcome, fix.verdict.kind], ["improved", "recovered"]);
      const errorSecs = toSecs(fix.verdict.recovered_at) - toSecs(incident.end);
      context.diagnostic(`the recovery's time is off by ${errorSecs} s`);
      assert.ok(Math.abs(errorSecs) <= 30);
    });
  }
}
