// What the chat hears of an alert that flaps all day.

import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "../browser/desk.mjs";
import { FAULT, answerAsQueue, describeSource, startAlertServer, startWatchedSource, toTime } from "../support/alerts.mjs";

const GAP_SECS = 900;
/** Seven changes are each posted. The eighth is announced as flapping, and each summary comes six hours after the last. */
const POSTED_CHANGES = [1, 2, 3, 4, 5, 6, 7, 8, 32];

test("an alert that flaps every half hour is announced once, and then summarised", async (context) => {
  const site = await startAlertServer(context, describeSource("metrics", "prometheus", await startWatchedSource(context, answerAsQueue)));
  const listNews = () => site.chat.messages.map((text) => text.split(">: ")[1]).filter((news) => /^(all alerts|an alert|its alerts)/.test(news));
  let slug;
  for (let change = 0; change <= 33; change += 1) {
    const startsAt = toTime(FAULT + (change - (change % 2)) * GAP_SECS);
    const state = change % 2 ? { status: "resolved", endsAt: toTime(FAULT + change * GAP_SECS) } : { status: "firing" };
    slug = await site.notify({ groupKey: "Backlog", alerts: [{ labels: { alertname: "Backlog" }, startsAt, ...state }] });
    if (POSTED_CHANGES.includes(change)) await until("the news", () => listNews().length === POSTED_CHANGES.indexOf(change) + 1);
    // A change that a later one overtakes is no news, so the change before the summary must be read first.
    if (change === 31) await hearStatus("mitigated");
  }
  await hearStatus("investigating");

  async function hearStatus(status) {
    await site.api.call(`/incidents/${slug}/status`, { status });
    await until("the status", () => site.chat.messages.some((text) => text.includes(`status changed to ${status}`)));
  }
  const [notice, summary, ...others] = listNews().slice(7);
  assert.deepEqual(others, []);
  assert.match(notice, /^its alerts keep firing and resolving.*again 4 times.*steady for 30 minutes/s);
  assert.match(summary, /^its alerts keep firing and resolving.*again 16 times/s);
});
