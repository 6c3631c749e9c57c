// Property: whichever scrapes are dropped, a leadership total is right or withheld.

import assert from "node:assert/strict";
import { test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { iso, openIncident, startInquest } from "../browser/leadership.mjs";
import { serveSamples } from "../browser/prometheus.mjs";
import { CHANGE, DEGRADED, FAULTS, START, random, simulate } from "../support/dropped-scrapes.mjs";

test("with 0-90% of scrapes dropped a total is right or withheld, and up to 30% it is right nine times in ten", async (context) => {
  const cases = [0, 0.15, 0.3, 0.6, 0.9].flatMap((dropped) => FAULTS.flatMap((fault) => [true, false].map((hasController) => ({ fault, dropped, hasController }))));
  const trials = cases.map((settings, index) => ({ ...settings, ...simulate(`c${index}`, settings) }));
  const server = await startInquest(context, await serveSamples(`${trials.flatMap(({ lines }) => lines).join("\n")}\n# EOF\n`));
  const answers = [];
  for (const { cluster, dropped, hasController, layoutAt, newest } of trials) {
    const { take } = await openIncident(server);
    const check = async (at) => {
      const page = await take({ to: iso(at), only: `cluster="${cluster}"` });
      if (page.hasTotal) assert.deepEqual(page.leaders, layoutAt(newest(at)), `${cluster}, ${at - CHANGE} s after the change: ${page.said}`);
      return page.hasTotal && isDeepStrictEqual(page.leaders, layoutAt(at));
    };
    for (const delay of [7, 40, 130]) await check(CHANGE + delay);
    for (let round = 0; round < 4; round += 1) {
      const at = START + 300 + Math.floor(1500 * random());
      const isRight = await check(at);
      // Without the controller's count, a dead broker cannot be told from a failed scrape.
      if (dropped <= 0.3 && (hasController || layoutAt(at) !== DEGRADED)) answers.push(isRight);
    }
  }
  const right = answers.filter(Boolean).length;
  context.diagnostic(`${right} of ${answers.length} right`);
  assert.ok(right >= 0.9 * answers.length);
});
