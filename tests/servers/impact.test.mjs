// The one impact of the recording kafka-placement, whose backlog falls below its threshold a minute before it is gone.

import assert from "node:assert/strict";
import { test } from "node:test";
import { listIncidents, serveMetrics } from "../browser/recordings.mjs";
import { toTime } from "../support/alerts.mjs";
import { at } from "../support/placement.mjs";
import { assertNear, startReplay, toSecs } from "../support/replay.mjs";
import { readParts, toText } from "../support/room.mjs";

/** The lag is scraped every 15 seconds, and a reading has steps of 10. */
const SAMPLE_SECS = 25;

test("the impact ends when the backlog is gone, and every page follows a correction", async (context) => {
  const [{ webhook, blind_cutoff, recovered_time }] = await listIncidents("kafka-placement");
  const metrics = await serveMetrics("kafka-placement");
  context.after(() => metrics.stop());
  const replay = await startReplay(context, metrics.url, toSecs(blind_cutoff));
  const alerts = webhook.alerts.map((alert) => ({ ...alert, status: "resolved", endsAt: toTime(at("18:15:47")) }));
  const notifications = [{ at: toSecs(blind_cutoff), body: webhook }, { at: at("18:16:33"), body: { ...webhook, status: "resolved", alerts } }];
  const incident = replay.follow(notifications, [at("18:10:07")]);
  await replay.playUntil(at("18:19:00"));
  const [{ ada }, slug] = [replay.server, incident.slug()];
  const read = async (path) => (await ada.get(path)).text();
  const loadReport = (audience = "internal") => incident.call(`/exports/post-mortem?format=markdown&audience=${audience}`);
  const loadAxis = async () => readParts((await incident.loadFirstScreen()).axis, "axis-onset");
  async function loadFields() {
    const inputs = (await read(`/i/${slug}?dialog=impact`)).match(/<input [^>]*name="impact\[[^>]*>/g);
    return Object.fromEntries(inputs.map((input) => [input.match(/name="(.*?)"/)[1], input.match(/value="(.*?)"/)?.[1] ?? ""]));
  }

  await context.test("the estimate is the return to the usual range", async () => {
    const { recovered_at } = await incident.read();
    assertNear(recovered_at, toSecs(recovered_time), SAMPLE_SECS, "the end");
    const clock = recovered_at.slice(11, 19);
    assert.match(await loadAxis(), new RegExp(`^Impact began about 17:5[78]:\\d\\d ?, ended about ${clock} Edit$`));
    await incident.measure("A-1");
    const report = await loadReport();
    assert.match(report, new RegExp(`about ${clock} · \\*\\*Impact ended\\*\\* \\\\?\\(estimated from the chart`));
    assert.doesNotMatch(report, /the failure stopped/);
  });

  await context.test("saving the times unchanged leaves them estimates", async () => {
    const before = await loadAxis();
    await ada.send("set-impact", { slug, ...(await loadFields()) });
    assert.equal(await loadAxis(), before);
  });

  await context.test("a correction on resolving reaches every page and audience", async () => {
    const fields = { ...(await loadFields()), "impact[began]": "17:58", "impact[ended]": "18:17" };
    await ada.send("resolve-with-fixes", { slug, summary: "It ended.", "answers[fixes][]": "A-1", ...fields });
    assert.match(await loadAxis(), /^Impact began 17:58:00 ?, ended 18:17:00/);
    assert.match(toText(await read(`/i/${slug}`)), /Impact lasted 19 min/);
    assert.match(await read("/"), /impact lasted 19 min/);
    for (const report of [await loadReport(), await loadReport("management")]) {
      assert.match(report, /Impact lasted\W+19 min/);
      assert.doesNotMatch(report, /(stopped|ended) at about/);
    }
    const { view } = JSON.parse(await read(`/rpc/report-screen?slug=${slug}&profile=customer`));
    assert.match(view.preview.customer_draft.text, /began on 8 Jan 2027 at 17:58 UTC\. It ended at 18:17 UTC\./);
    assert.equal((await incident.call("")).onset, "2027-01-08T17:58:00Z");
  });
});
