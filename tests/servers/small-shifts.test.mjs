// A scan tells a small change that matters from a large one that does not.

import assert from "node:assert/strict";
import { test } from "node:test";
import { serveSamples } from "../browser/prometheus.mjs";
import { METRICS, describeMetrics, listIncidents, openFromAlert, scanStreams, serveMetrics } from "../browser/recordings.mjs";
import { startRoom } from "../browser/stub.mjs";
import { loadServices } from "../support/order.mjs";

const WINDOW = { from: "2026-12-29T01:00:00Z", to: "2026-12-29T01:10:00Z" };
const ONSET = Date.parse(WINDOW.from) / 1000;
/** The requests per second, and the share of them that fails before and after the onset. */
const SERVICES = {
  busy: { rate: 100, before: 0.0002, after: 0.01 },
  modest: { rate: 20, before: 0.0002, after: 0.01 },
  quiet: { rate: 1, before: 0.0002, after: 0.01 },
  flaky: { rate: 100, before: 0.004, after: 0.01 },
  sound: { rate: 1000, before: 0.00002, after: 0.001 },
};

function* writeSamples() {
  for (const [job, { rate, before, after }] of Object.entries(SERVICES)) {
    for (const status of [200, 500]) {
      for (let secs = -1200; secs <= 600; secs += 15) {
        const failures = Math.floor(rate * (1200 * before + secs * (secs < 0 ? before : after)));
        yield `http_requests_total{job="${job}",status="${status}"} ${status === 500 ? failures : rate * (1200 + secs) - failures} ${ONSET + secs}\n`;
      }
    }
  }
  yield "# EOF\n";
}

const listLeads = (services) => services.filter(({ state }) => state === "stands_out").map(({ name }) => name).sort();

test("an error share that rises fiftyfold to 1% stands out, given enough requests", async (context) => {
  const prometheus = await serveSamples(writeSamples());
  context.after(prometheus.stop);
  const server = await startRoom(`[api]\nrequests_per_minute = 1000000\n${describeMetrics(prometheus)}`, METRICS);
  context.after(() => server.stop());
  const { page } = await scanStreams(server, [METRICS], WINDOW);
  assert.deepEqual(listLeads(page.services.services), ["busy", "modest"]);
});

test("a retry storm lists its two services and the site's probe, but not a broker's allocators", async (context) => {
  const prometheus = await serveMetrics("clinic");
  context.after(prometheus.stop);
  const [storm] = await listIncidents("clinic");
  const server = await openFromAlert(storm, describeMetrics(prometheus));
  context.after(() => server.stop());
  const { order, services } = await loadServices(server);
  assert.deepEqual(listLeads(services), ["availability", "book.clinic.example", "booking-web"]);
  assert.deepEqual(order.moved.map(({ service }) => service).sort(), listLeads(services));
});
