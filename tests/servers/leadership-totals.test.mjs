// A leadership total is right or withheld. leadership-dropped-scrapes.test.mjs tries many more losses.

import assert from "node:assert/strict";
import { test } from "node:test";
import { iso, openIncident, startInquest } from "../browser/leadership.mjs";
import { serveSamples } from "../browser/prometheus.mjs";
import { CHANGE, FAULTS, simulate } from "../support/dropped-scrapes.mjs";

test("a total is shown after complete scrapes, and withheld while some brokers still have their old counts", async (context) => {
  const [fault] = FAULTS;
  const lines = Object.entries({ complete: 0, sparse: 0.9 }).flatMap(([cluster, dropped]) => simulate(cluster, { fault, dropped, hasController: true }).lines);
  const server = await startInquest(context, await serveSamples(`${lines.join("\n")}\n# EOF\n`));
  const read = async (cluster) => (await openIncident(server)).take({ to: iso(CHANGE + 130), only: `cluster="${cluster}"` });
  const [complete, sparse] = [await read("complete"), await read("sparse")];
  assert.deepEqual([complete.hasTotal, complete.leaders], [true, fault[1]]);
  assert.ok(sparse.leaders.some((count) => count > 0), sparse.said);
  assert.equal(sparse.hasTotal, false, sparse.said);
});
