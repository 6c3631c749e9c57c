// A fix of two steps, on a real Prometheus. Times are in seconds.

import assert from "node:assert/strict";
import { test } from "node:test";
import { toTime } from "../support/alerts.mjs";
import { ACTION, HOUR, MINUTE } from "../support/episode-cases.mjs";
import { listNotifications, startReplay } from "../support/replay.mjs";
import { startRuleStore } from "../support/rule-store.mjs";

const ONSET = ACTION - 20 * MINUTE;
const NOW = ACTION + 15 * MINUTE;
/** A useless attempt, and then the two steps. */
const ACTIONS = [ACTION - 10 * MINUTE, ACTION - 27, ACTION];
const GRID = { start: ACTION - 2 * HOUR, end: NOW + HOUR, step: 15 };
const RULE = { name: "RidesFail", expr: 'error_ratio{job="rides"} > 0.05', holdSecs: 60 };

test("two close actions are offered, judged and reported together", async (context) => {
  const store = await startRuleStore(context, [RULE]);
  const replay = await startReplay(context, store.url, ONSET);
  await store.scrape('error_ratio{job="rides"}', GRID, (at) => (at > ONSET && at <= ACTION ? 0.41 : 0.002));
  const incident = replay.follow(listNotifications(RULE.name, await store.run(RULE, GRID)), ACTIONS);
  await replay.playUntil(NOW);
  await incident.read();
  for (const action of ["A-1", "A-2", "A-3"]) await incident.measure(action);
  const [{ ada }, slug] = [replay.server, incident.slug()];
  const read = async (path) => (await (await ada.get(path)).text()).replaceAll(/<!--.*?-->|<!>/g, "");

  await context.test("the dialog selects both steps, and leaves each its own verdict", async () => {
    const [fixes] = (await read(`/i/${slug}?dialog=resolve`)).match(/What fixed it\?.*?<\/fieldset>/s);
    const chosen = fixes.match(/<input [^>]*>/g).filter((box) => box.includes(" checked"));
    assert.deepEqual(chosen.map((box) => box.match(/value="(.*?)"/)[1]), ["A-3", "A-2"]);
    assert.doesNotMatch(fixes, /tell apart/);
    assert.equal((await incident.loadEffect("A-2")).outcome, "inconclusive");
  });

  await context.test("the impact lasts until the metric recovered, and not until the click", async () => {
    await ada.send("resolve-with-fixes", { slug, summary: "It ended.", "answers[fixes][0]": "A-2", "answers[fixes][1]": "A-3" });
    assert.match(await read(`/i/${slug}`), /Impact lasted <\/span>about 20 min/);
  });

  await context.test("named as the fix, they share one verdict", async () => {
    const report = await incident.call("/exports/post-mortem?format=markdown");
    const [, fix] = report.match(/## Fix\n\n(.*?)\n#/s);
    assert.equal(fix.match(/Measured: recovered together/g).length, 2);
    assert.equal(fix.match(/fell from 41%/g).length, 1);
    assert.doesNotMatch(report, /cannot tell|"mitigated" has no time/i);
  });

  await context.test("the header, the list and the report give one length of impact", async () => {
    await incident.call("/timeline", { at: toTime(ACTION), text: "The errors stopped.", kind: "recovery" });
    assert.match(await incident.call("/exports/post-mortem?format=markdown"), /Impact lasted\W+about 20 min/);
    assert.match(await read(`/i/${slug}`), /Impact lasted <\/span>about 20 min/);
    assert.match(await read("/"), /impact lasted about 20 min/);
  });
});
