// The changes before the first episode of an alert that recurs, and the scan of that episode.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { until } from "../browser/desk.mjs";
import { assertNear, listNotifications, startReplay, toSecs } from "../support/replay.mjs";
import { startRuleStore } from "../support/rule-store.mjs";

const HOUR = 3600;
const ONSET = toSecs("2026-09-10T13:00:00Z");
const FIRST = ONSET - 36 * HOUR;
const GRID = { start: ONSET - 90 * HOUR, end: ONSET + HOUR, step: 60 };
const RULE = { name: "Stalls", expr: "queue_depth > 100", holdSecs: 120 };
const RESIZED = FIRST - 9 * HOUR;
const DEPLOYS = { search: FIRST - 5 * HOUR, "<i>mail": FIRST - 2 * HOUR, ads: ONSET - 7 * HOUR, login: ONSET - 5 * HOUR, web: ONSET - 3 * HOUR };
const JOB_RUNS = [["backup", GRID.start], ["backup", FIRST - 120], ["export", FIRST - HOUR]];
const LIMIT = "cart changed hikaricp_connections_max (main) from 30 to 8";

const store = await startRuleStore({ after }, [RULE]);
const report = (selector, value, start = GRID.start, end = Infinity) => store.scrape(selector, GRID, (at) => (start <= at && at < end ? value : null));
await report('up{job="cart"}', 1);
await store.scrape('queue_depth{job="cart"}', GRID, (at) => ([FIRST, ONSET].some((start) => start <= at && at < start + HOUR / 2) ? 500 : 6));
await store.scrape('concurrency_limit{job="cart"}', GRID, (at) => 20 + (Math.floor(at / HOUR) % 7));
await report('hikaricp_connections_active{job="cart",pool="main"}', 4);
await report('hikaricp_connections_max{job="cart",pod="cart-7d9c6b5f4d-x2x9q",instance="10.0.0.1:80",pool="main"}', 30, GRID.start, RESIZED);
await report('hikaricp_connections_max{job="cart",pod="cart-5f4d7d9c6b-q9x2x",instance="10.0.0.2:80",pool="main"}', 8, RESIZED);
for (const [job, at] of Object.entries(DEPLOYS)) {
  await report(`app_build_info{job="${job}",version="1.0"}`, 1, GRID.start, at);
  await report(`app_build_info{job="${job}",version="1.1"}`, 1, at);
}
for (const [job, at] of JOB_RUNS) await report(`kube_job_status_start_time{job_name="${job}-${at / 60}"}`, at, at);
// Each run has two pods, and another job has a similar name.
for (const [job, at] of [["export", FIRST - HOUR], ["export", FIRST + HOUR], ["export-mail", FIRST]]) {
  await store.scrape(`kube_job_status_active{job_name="${job}-${at / 60}"}`, { ...GRID, start: at }, (time) => (time < at + 600 ? 2 : 0));
}

const replay = await startReplay({ after }, store.url, ONSET + 600);
const incident = replay.follow(listNotifications(RULE.name, (await store.run(RULE, GRID)).slice(-1)));
await replay.playUntil(ONSET + 600);

const { ada } = replay.server;
const slug = incident.slug();
const loadScreen = incident.loadFirstScreen;
const loadOrder = async () => (await incident.call("/briefing")).leads.order;

/** Returns the windows of the scan, in seconds. */
async function scan(endpoint) {
  await ada.send(endpoint, { slug });
  await until("the scan", async () => !(await loadScreen()).is_running, 60_000);
  const [{ windows }] = (await (await ada.get(`/rpc/changes?slug=${slug}`)).json()).view.view.scans;
  return { start: windows.incident.start / 1e6, baselineEnd: windows.baseline.end / 1e6 };
}

test("the list has a changed limit and a new job, but neither a regular job nor a limit that adapts", async () => {
  const { changed, other_changes } = await loadOrder();
  assert.deepEqual(changed.map(({ title }) => title), [LIMIT, "<i>mail 1.1 deployed", "Job export started", "ads 1.1 deployed", "login 1.1 deployed", "web 1.1 deployed"]);
  assert.deepEqual([changed[0].timing, changed[5].timing, other_changes], ["9 h before the first episode", "3 h before this episode", 1]);
  assertNear(changed[0].at, RESIZED, changed[0].uncertainty_secs, "the change of the limit");
});

test("each change cites its row of stored evidence", async () => {
  for (const { cite, title } of (await loadOrder()).changed) {
    const { data } = await incident.call(`/evidence/${cite}`);
    assert.ok(data.lines.find((line) => line.cite === cite).text.startsWith(title), cite);
  }
});

test("a job's query shows all of its runs as one series", async () => {
  const { cite } = (await loadOrder()).changed.find(({ title }) => title === "Job export started");
  const { query } = (await incident.call(`/evidence/${cite}`)).data.lines.find((line) => line.cite === cite).fields;
  const fields = new URLSearchParams({ query, start: FIRST - HOUR, end: FIRST + HOUR, step: HOUR });
  const { data } = await (await fetch(`${store.url}/api/v1/query_range?${fields}`)).json();
  assert.deepEqual(data.result, [{ metric: { job_name: "export" }, values: [[FIRST - HOUR, "1"], [FIRST, "0"], [FIRST + HOUR, "1"]] }]);
});

test("the pages and the chat date the earlier changes, and names stay text", async () => {
  const pages = [(await loadScreen()).leads, await (await ada.get(`/i/${slug}/changes`)).text()];
  for (const text of [...pages, await incident.hear(/first look/)]) assert.match(text, /8 Sep 16:.*from 30 to 8.*9 h before the first episode/s);
  for (const html of pages) assert.ok(html.includes("&lt;i&gt;mail") && !html.includes("<i>mail"));
});

test("one click scans the first episode against the time before it, and another returns", async () => {
  assert.equal((await loadScreen()).origin_scan, "Scan the first episode");
  const { start, baselineEnd } = await scan("scan-origin");
  assert.ok(Math.abs(start - FIRST) <= 600 && baselineEnd < FIRST, `${start}, ${baselineEnd}`);
  const screen = await loadScreen();
  assert.equal(screen.origin_scan, "");
  assert.match(screen.leads, /from 30 to 8/);
  assert.ok(Math.abs((await scan("scan-again")).start - ONSET) <= 120);
});
