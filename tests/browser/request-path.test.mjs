// The queue map on the recording of a real cluster with failed scrapes. Expected values come from the recording's INDEX.md.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { loadAnalysis } from "../support/forms.mjs";
import { openKafkaTab } from "../support/navigation.mjs";
import { hydrated } from "./demo.mjs";
import { openQuery } from "./leadership.mjs";
import { openIncident } from "../support/operator.mjs";
import { serveRecording } from "./prometheus.mjs";
import { startRoom } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { dialog, submitDialog } from "./ui.mjs";

const at = (clock) => Date.parse(`2026-12-24T${clock}Z`);
const iso = (ms) => new Date(ms).toISOString();
const between = (start, end) => [at(start), at(end)];
const broker = (id) => `broker-${id}.parcels.example:7071`;

const HEALTHY = between("23:37:38", "23:40:38");
const HOT_PARTITION = between("23:42:16", "23:43:46");
const CONVOY = between("23:44:17", "23:45:52");
const SHIFTS_MS = [-60, -45, -30, -15, 0, 15, 30, 45, 60].map((secs) => secs * 1000);
/** Within this distance of the true edges, the verdict is required. */
const NEAR_MS = 15_000;
const isNear = (...shifts) => shifts.every((shift) => Math.abs(shift) <= NEAR_MS);
/** Distant windows are moved, widened or narrowed evenly, unless INQUEST_ALL_WINDOWS asks for every pair of shifts. */
const isChecked = (one, other) => isNear(one, other) || Math.abs(one) === Math.abs(other) || "INQUEST_ALL_WINDOWS" in process.env;

let prometheus;
let server;
before(async () => {
  prometheus = await serveRecording();
  server = await startRoom(`[[source]]\nname = "prometheus"\nkind = "prometheus"\nurl = "${prometheus.url}"\n`, "prometheus");
});
after(async () => {
  await server?.stop();
  await prometheus?.stop();
});

/** Opens an incident and reads its healthy window. Returns a function that compares another window with it. */
async function compareWith(baseline, { streams = "" } = {}) {
  const { ada } = server;
  const fields = { severity: "2", onset: "", description: "", labels: "", "sources[0]": "prometheus", streams, solo: "on" };
  const slug = await ada.send("start-incident", { title: `Comparison ${crypto.randomUUID()}`, ...fields });
  async function take([start, end]) {
    const { of } = await ada.send("take-queue-map", { slug, stream: "prometheus", from: iso(start), to: iso(end) });
    const scrapes = `E-${Number(of.slice(2)) + 1}`;
    for (const id of [of, scrapes]) await ada.answered(slug, id);
    return of;
  }
  const healthy = await take(baseline);
  return async (window, shown = "") => {
    return loadAnalysis(ada, slug, "request_path", { of: await take(window), healthy, broker: shown });
  };
}

/** Both faults hold a lock in the request handlers, so requests queue in front of slow handlers. */
function assertSlowHandlers(map, id, window) {
  const message = `${window.map(iso).join(" to ")}: ${map.broker}: ${map.said} ${map.advice}`;
  assert.deepEqual([map.broker, map.conclusion.kind, map.first], [broker(id), "confirmed", "request_queue"], message);
  assert.match(map.said, /the handlers are slow too/, message);
}

for (const [fault, [start, end], id] of [["hot partition", HOT_PARTITION, 22], ["convoy", CONVOY, 24]]) {
  test(`moving the edges of the ${fault} by up to a minute names its handlers or withholds the verdict`, async (context) => {
    const counts = { named: 0, withheld: 0 };
    for (const startShift of SHIFTS_MS) {
      const compare = await compareWith(HEALTHY);
      for (const endShift of SHIFTS_MS.filter((shift) => end + shift > start + startShift && isChecked(startShift, shift))) {
        const window = [start + startShift, end + endShift];
        const { map } = await compare(window);
        const isWithheld = !isNear(startShift, endShift) && map.conclusion.kind === "not_enough_data";
        if (isWithheld) assert.equal(map.first, null);
        else if (map.broker !== broker(id) && window[0] < HOT_PARTITION[1] && window[1] > CONVOY[0]) {
          // The window holds parts of both faults, so the other one may be the main episode.
          assertSlowHandlers(map, id === 22 ? 24 : 22, window);
          assert.ok(map.advice.includes(broker(id)), map.advice);
        } else assertSlowHandlers(map, id, window);
        counts[isWithheld ? "withheld" : "named"] += 1;
      }
    }
    context.diagnostic(JSON.stringify(counts));
    assert.ok(counts.named > counts.withheld);
  });
}

test("neither half of the healthy window flags anything against the other", async () => {
  const halves = [between("23:37:38", "23:39:08"), between("23:39:08", "23:40:38")];
  for (const [baseline, window] of [halves, [...halves].reverse()]) {
    const { map } = await (await compareWith(baseline))(window);
    assert.equal(map.conclusion.kind, "no_slow_stage", `${map.said} ${map.advice}`);
    // 90 seconds at one scrape every 5 seconds.
    assert.deepEqual(map.coverage.map((samples) => [samples.incident, samples.shortfall]), Array(4).fill([18, null]));
  }
});

test("the convoy shows its real sample counts, queue peak and request rate, and suggests the dumps stream", async () => {
  const { map, people } = await (await compareWith(HEALTHY, { streams: "Broker logs\nThread dumps" }))(CONVOY);
  const query = new URLSearchParams({ query: "sum_over_time(up[95s])", time: iso(CONVOY[1]) });
  const { data } = await (await fetch(`${prometheus.url}/api/v1/query?${query}`)).json();
  assert.deepEqual(
    Object.fromEntries(map.coverage.map((samples) => [samples.broker, [samples.incident, samples.expected]])),
    Object.fromEntries(data.result.map(({ metric, value }) => [metric.instance, [Number(value[1]), 19]])),
  );
  assert.deepEqual(map.states[1].figures[1], ["38", "at peak"]);
  const [healthyRate, incidentRate] = map.rows[0].work.match(/\d+/g).map(Number);
  assert.ok(incidentRate > 100 * healthyRate, map.rows[0].work);
  assert.equal(map.peers[0].broker, broker(24));
  assert.equal(people, "thread-dumps");
});

test("percentiles that stay high after the load has ended blame nobody", async () => {
  const compare = await compareWith(HEALTHY);
  const storm = between("23:46:17", "23:47:27");
  for (const [window, shown] of [[CONVOY, broker(22)], [storm, broker(24)], [storm, ""], [between("23:46:01", "23:46:41"), ""]]) {
    const { map } = await compare(window, shown);
    assert.deepEqual([map.conclusion.kind, map.first], ["left_over", null], `${map.broker}: ${map.said} ${map.advice}`);
  }
});

test("a restart in or just before the window is not a stall", async () => {
  const compare = await compareWith(HEALTHY);
  for (const window of [between("23:40:20", "23:42:15"), between("23:41:30", "23:42:15")]) {
    const { map } = await compare(window);
    assert.deepEqual([map.broker, map.conclusion.kind], [broker(23), "restarted"], `${map.said} ${map.advice}`);
  }
});

test("a window without enough data suggests one that gives the verdict", async () => {
  const compare = await compareWith(HEALTHY);
  for (const window of [between("23:44:55", "23:45:01"), between("23:44:40", "23:45:15")]) {
    const { conclusion, said } = (await compare(window)).map;
    assert.equal(said, "Not enough data.");
    const nearest = [conclusion.nearest.start / 1000, conclusion.nearest.end / 1000];
    assertSlowHandlers((await compare(nearest)).map, 24, nearest);
  }
});

test("a new incident leads through leadership and the queue map to a finding in the exported post-mortem", async (context) => {
  const browser = await launchBrowser();
  context.after(() => browser.close());
  const slug = await openIncident(server.ada, "Slow telemetry writes", { onset: "2026-12-24 23:44", "sources[0]": "prometheus", solo: "on" });
  await server.ada.send("resolve-with-fixes", { slug, summary: "The load ended.", at: "2026-12-24 23:49" });
  const { page, complaints } = await server.open(browser, server.ada, `/i/${slug}`);
  await page.getByRole("button", { name: "Chart Kafka leadership" }).click();
  const count = page.getByRole("region", { name: "Timeline" }).locator('[data-broker^="broker-24"]');
  assert.match(await count.textContent(), /^1(19|28)$/);

  await openKafkaTab(page, "Request path");
  const form = await openQuery(page, ...CONVOY.map(iso));
  await form.getByLabel("Baseline start").fill(iso(HEALTHY[0]));
  await form.getByLabel("Baseline end").fill(iso(HEALTHY[1]));
  await form.getByRole("button", { name: "Run query" }).click();
  await page.waitForURL(/\?of=E-\d+&healthy=E-\d+$/);
  await hydrated(page);
  const headline = `${broker(24)}: Requests get stuck before the handlers, and the handlers are slow too.`;
  await page.getByText(headline).waitFor();
  await page.getByText("4 of 4 brokers reported").waitFor();
  await page.getByRole("link", { name: "Record as a finding" }).click();
  await submitDialog(dialog(page), "Record finding");
  await server.ada.send("pin", { slug, id: "F-1", pinned: "true" });
  assert.deepEqual(await findBarriers(page), []);

  // The reading mixes many metrics, so it must not be mistaken for the latency that brokers are ranked by.
  const reading = new URL(page.url()).searchParams.get("of");
  const { view } = await (await server.ada.get(`/rpc/leadership?slug=${slug}`)).json();
  assert.notEqual(view.ask.signal, reading);

  const exported = await (await server.ada.get(`/i/${slug}/post-mortem.html`)).text();
  for (const text of [headline, "Produce request queue time p75", "of about 19 in the incident window", `Time of Produce requests on ${broker(24)}, by stage`, "During p75"]) assert.ok(exported.includes(text), text);
  assert.deepEqual(complaints, []);
});
