// First looks leave a failing source alone. tests/servers/alert-storms.test.mjs shows this with 200 alerts at once.

import assert from "node:assert/strict";
import { test } from "node:test";
import { buildGroup, describeSource, startAlertServer, startWatchedSource } from "../support/alerts.mjs";

test("after three charts have failed, the next first look sends no query and says what it skipped", async (context) => {
  const metrics = await startWatchedSource(context, () => 500);
  const server = await startAlertServer(context, describeSource("metrics", "prometheus", metrics));
  async function look(metric) {
    const slug = await server.notify(buildGroup(metric, { expression: `${metric} > 100` }));
    const { skipped } = await server.waitForEnd(slug);
    return { skipped, runs: await server.listRuns(slug), wasSent: metrics.requests.some(({ query }) => query.includes(metric)) };
  }
  for (const metric of ["first_depth", "second_depth", "third_depth"]) assert.ok((await look(metric)).wasSent, metric);
  const { skipped, runs, wasSent } = await look("fourth_depth");
  assert.deepEqual([runs, wasSent], [[], false]);
  assert.match(skipped.join(" "), /^No onset was estimated: .*metrics was not scanned: /);
});
