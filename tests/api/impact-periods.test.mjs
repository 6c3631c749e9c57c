// An impact with several periods, its correction, and an incident that is entered afterwards.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { FAULT, toTime } from "../support/alerts.mjs";
import { openRecurring } from "../support/recurring.mjs";
import { loadRoom, readParts } from "../support/room.mjs";
import { startPrometheusRoom } from "../browser/stub.mjs";

const FIRST = { at: "2021-04-07 08:00", until: "2021-04-07 08:10", text: "No tickets are sold", milestone: "onset" };
const SECOND = { at: "2021-04-08 09:00", until: "2021-04-08 09:25", text: "Sales stop again", milestone: "onset" };

const server = await startPrometheusRoom((_, response) => response.writeHead(404).end());
after(() => server.stop());
const token = createToken(server.data, "Laptop", { user: "Ada" });

async function openIncident(title) {
  const { slug } = await restClient(server.address, token, "").call("/incidents", { title, severity: 2, solo: true });
  const { call, send } = restClient(server.address, token, `/incidents/${slug}`);
  return { slug, call, send, exportReport: () => call("/exports/post-mortem?format=markdown") };
}

test("two outages of 10 and 25 minutes last 35, and keep their own dates and summary", async () => {
  const { slug, call, exportReport } = await openIncident("Desk closed twice");
  await call("/timeline", FIRST);
  assert.match((await call("/timeline", SECOND)).warnings.join(), /M-2 starts another period of impact/);
  await call("/note", { section: "summary", text: "A stuck lock closed the desk on two mornings." });
  await call("/note", { section: "impact", text: "Nobody could buy a ticket." });
  await call("/status", { status: "resolved", reason: "The lock now expires." });

  const report = await exportReport();
  assert.match(report, /35 min in 2 periods/);
  assert.match(report, /7 Apr 2021/);
  assert.match(report, /A stuck lock closed the desk on two mornings\./);
  assert.match(report, /Sales stop again.*Impact began again/);
  assert.match(report, /\d{4} \d\d:\d\d.*Marked as resolved/);
  assert.doesNotMatch(report, /8 Apr 2021|As stated at|As of /);
  assert.match((await call("")).onset, /^2021-04-07T08:00/);

  const { view } = await (await server.ada.get(`/rpc/report-screen?slug=${slug}&profile=customer`)).json();
  const times = "began on 7 Apr 2021 at 08:00 UTC. It stopped at 08:10 UTC, and began again on 8 Apr 2021 at 09:00 UTC. It ended at 09:25 UTC.";
  assert.ok(view.preview.customer_draft.text.includes(times), view.preview.customer_draft.text);
});

test("the earlier outage may be entered second", async () => {
  const { call, exportReport } = await openIncident("Entered backwards");
  await call("/timeline", SECOND);
  await call("/timeline", FIRST);
  assert.match(await exportReport(), /35 min in 2 periods/);
  assert.match((await call("")).onset, /^2021-04-07T08:00/);
});

test("the onset in the details keeps its period when an earlier one is entered", async () => {
  const { call, exportReport } = await openIncident("Began the day before");
  await call("/onset", { at: SECOND.at });
  await call("/timeline", { at: SECOND.until, text: "Sales resume", kind: "recovery" });
  await call("/timeline", FIRST);
  assert.match(await exportReport(), /35 min in 2 periods/);
});

test("time between two recoveries is an open point until it has an onset", async () => {
  const { call, exportReport } = await openIncident("Recovered twice");
  await call("/timeline", { ...FIRST, until: undefined });
  await call("/timeline", { at: FIRST.until, text: "Sales resume", kind: "recovery" });
  await call("/timeline", { at: SECOND.until, text: "The desk is open", kind: "recovery" });
  assert.match(await exportReport(), /between the recoveries at 08:10 and 8 Apr 09:25 is counted as impact/);

  await call("/timeline", { ...SECOND, until: undefined });
  const report = await exportReport();
  assert.match(report, /35 min in 2 periods/);
  assert.doesNotMatch(report, /counted as impact/);
});

test("resolving keeps the last status with its time, or says that it is left out", async () => {
  const { call, exportReport } = await openIncident("Resolved by a script");
  await call("/note", { section: "summary", text: "The lock is stuck." });
  await call("/status", { status: "resolved" });
  assert.match(await exportReport(), /The lock is stuck\.[^#]*before the incident was marked as resolved/);

  await call("/status", { status: "investigating" });
  await call("/status", { status: "resolved" });
  const report = await exportReport();
  assert.doesNotMatch(report, /The lock is stuck/);
  assert.match(report, /The report has no summary/);
});

test("a status can be given its time", async () => {
  const { call, send, exportReport } = await openIncident("Resolved long ago");
  await call("/timeline", { ...FIRST, until: undefined });
  await call("/note", { section: "impact", text: "Nobody could buy a ticket." });
  assert.equal((await send("/status", { status: "resolved", at: "2021-04-07 07:00" })).status, 422);
  assert.equal((await send("/status", { status: "investigating", at: "2021-04-07 08:30" })).status, 422);
  await call("/status", { status: "resolved", at: "2021-04-07 08:30" });
  const report = await exportReport();
  assert.match(report, /Impact until resolved/);
  assert.match(report, /30 min/);
  assert.doesNotMatch(report, /As stated at|Marked as resolved/);
});

const HOUR = 3600;

/** Three episodes of ten minutes, an hour apart, whose impact began two minutes before the first alert. */
async function openWaves(name) {
  const api = restClient(server.address, token, "");
  const slug = await openRecurring(api, name, [0, 1, 2].map((hour) => [FAULT + hour * HOUR, FAULT + hour * HOUR + 600]));
  const setImpact = (name, secs, endpoint = "set-impact") => server.ada.send(endpoint, { slug, [`impact[${name}]`]: toTime(secs) });
  await setImpact("began", FAULT - 120);
  return { slug, setImpact, exportReport: () => api.call(`/incidents/${slug}/exports/post-mortem?format=markdown`) };
}

test("without a metric, the impact ends with its alert and says so, and its pauses do not count", async () => {
  const { setImpact, exportReport } = await openWaves("Waves");
  const report = await exportReport();
  assert.match(report, /about 32 min in 3 periods/);
  assert.match(report, /about [\d:]+ · \*\*Impact ended\*\* \\?\(when the alert cleared/);
  await setImpact("ended", FAULT + 2 * HOUR + 900);
  assert.match(await exportReport(), /about 37 min in 3 periods/);
  await setImpact("began", FAULT + HOUR - 60);
  assert.match(await exportReport(), /about 26 min in 2 periods/);
});

test("the alert's start is only a bound of the impact's", async () => {
  const slug = await openRecurring(restClient(server.address, token, ""), "Bound", [[FAULT, FAULT + 600]]);
  assert.match(readParts((await loadRoom(server.ada, slug)).axis, "axis-onset"), /^Impact began by /);
});

test("a time that cannot be right is refused", async () => {
  const { setImpact, exportReport } = await openWaves("Refused");
  await assert.rejects(setImpact("ended", FAULT - HOUR), /must end after its start/);
  await assert.rejects(setImpact("began", FAULT + 3 * HOUR), /must end after its start/);
  await assert.rejects(setImpact("ended", FAULT + HOUR), /began again/);
  await assert.rejects(setImpact("ended", Date.now() / 1000 + HOUR), /future/);
  assert.match(await exportReport(), /about 32 min in 3 periods/);
});

test("an end replaces none that was set after its dialog opened", async () => {
  const { slug, setImpact } = await openWaves("Overtaken");
  const [, endpoint] = (await (await server.ada.get(`/i/${slug}?dialog=impact`)).text()).match(/action="\/rpc\/(set-impact\?base=\d+)"/);
  await setImpact("ended", FAULT + 2 * HOUR + 900);
  await assert.rejects(setImpact("ended", FAULT + 2 * HOUR + 700, endpoint), /Ada changed the details of M-/);
});
