// The seven faults of tests/samples/weeks, as a responder meets them. The data is synthetic, so this is no measure of accuracy.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { describeEffect, startReplay, toSecs } from "../support/replay.mjs";
import { serveWeeks } from "../support/weeks.mjs";

const NOTIFICATION_DELAY_SECS = 30;
/** By then, a rule that clears with an action has done so. */
const VERDICT_DELAY_SECS = 1_500;

const weeks = await serveWeeks();
after(() => weeks.stop());

/** The level after `words`. A percentage becomes a share, unless the rule itself has multiplied by 100. */
function readLevel(text, words, expression) {
  const [, number, unit] = text.match(new RegExp(`${words} ([\\d.]+)\\s?(%|ms)?`)) ?? [];
  return number / ({ "%": expression.includes("* 100") ? 1 : 100, ms: 1000 }[unit] ?? 1);
}

for (const { name, notification, page, expr, onsets, normal, cause, recurs, fixes } of weeks.cases) {
  test(name, async (context) => {
    const paged = toSecs(page.start) + NOTIFICATION_DELAY_SECS;
    const replay = await startReplay(context, weeks.url, paged);
    const incident = replay.follow([{ at: paged, body: notification }], fixes.map(({ at }) => toSecs(at)));
    await replay.playUntil(paged);
    const { now, worst, onset } = await incident.read();
    const { history } = await incident.call("/briefing");
    const screen = (await incident.loadFirstScreen()).leads.replace(/<[^>]*>/g, " ").replace(/\s+/g, " ");
    context.diagnostic([history?.summary, now, worst, screen].join(" | "));

    await context.test("the start is that of the fault", () => {
      const start = history?.drift_began ?? history?.first_began ?? `${page.start.slice(0, 11)}${onset.match(/\d\d:\d\d:\d\d/)}Z`;
      const [[earliest, latest]] = onsets;
      assert.ok(toSecs(earliest) <= toSecs(start) && toSecs(start) <= toSecs(latest), `${start} is not from ${earliest} to ${latest}`);
      assert.equal(history?.total_episode_count > 1, Boolean(recurs));
    });
    await context.test("the normal level is from before the fault", () => {
      for (const level of [readLevel(now, "normally", expr), readLevel(worst, "from", expr)]) {
        assert.ok(normal[0] <= level && level <= normal[1], `${now}; ${worst}`);
      }
    });
    await context.test("the cause is listed", () => {
      const pattern = cause.kind === "deploy" ? `${cause.service}.{1,40}${cause.version}` : cause.named;
      assert.match(screen, new RegExp(pattern));
    });
    if (name === "episodes") {
      await context.test("the mirror moved before the broker", () => {
        assert.match(screen, /Metrics that moved((?!kafka).)*mirror.*kafka-2/);
      });
    }
    for (const [position, fix] of [...fixes.entries()].filter(([, { real }]) => !real)) {
      await context.test(`"${fix.text}" is no plain recovery`, async () => {
        await replay.playUntil(toSecs(fix.at) + VERDICT_DELAY_SECS);
        await incident.read();
        const effect = await incident.measure(`A-${position + 1}`);
        context.diagnostic(describeEffect(effect));
        assert.doesNotMatch(effect.summary, /^Recovered(?!, but)/, describeEffect(effect));
      });
    }
  });
}
