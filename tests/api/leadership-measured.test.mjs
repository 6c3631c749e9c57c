// The chart of leadership says what was measured. The times are those of kafka-placement's TRUTH.md.

import assert from "node:assert/strict";
import { test } from "node:test";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { createToken } from "../support/agents.mjs";
import { at, openPlacement } from "../support/placement.mjs";
import { openCase } from "./proof.mjs";

const readPage = async (server, path) => (await server.ada.get(path)).text();

/** The count and the remarks of a broker in the chart's table of values. */
function readValues(html, broker) {
  const [, led, remarks] = html.match(new RegExp(`data-broker="${broker}[^"]*">([^<]*)</td><td>([^<]*)`));
  return { led, remarks };
}

test("a broker that throttles has a bar until the lag is gone, and no sample is taken for a gap", async (context) => {
  const { server, slug, replay, resolve } = await openPlacement(context);
  const live = await readPage(server, `/i/${slug}/leadership`);
  assert.match(live, /events-broker-2 leads 9 of the 12 partitions of the group eta-calculator, 3\.00 times an even share, and has led more than its share since 17:5[78]\./);
  assert.match(readValues(live, "events-broker-2").remarks, /Throttles clients from 17:58\S* on\./);
  assert.doesNotMatch(readValues(live, "events-broker-0").remarks, /Throttles/);
  assert.doesNotMatch(live, /overloaded/);

  await replay.playUntil(at("18:25:00"));
  await resolve();
  const stored = await readPage(server, `/i/${slug}/leadership?topics=*`);
  // The consumer had caught up at 18:16:10, while Kafka's percentiles stay high until 18:21.
  assert.match(readValues(stored, "events-broker-2").remarks, /Throttles clients from 17:58\S* to 18:1[56]\S*\.$/);
  // Every scrape of the recording succeeded.
  assert.doesNotMatch(stored, /Not reporting|overloaded/);
});

test("a broker that a partial response left out is unknown, and no lane is coloured by share", async (context) => {
  const [from, to] = ["2026-09-10T13:30:00Z", "2026-09-10T13:35:00Z"];
  const times = Array.from({ length: 6 }, (_, minute) => Date.parse(from) / 1000 + 60 * minute);
  const line = (metric, value) => ({ metric, values: times.map((time) => [time, value]) });
  const addresses = ["ash", "elm", "fir"].map((host, id) => line({ id: `${id}`, address: `${host}:9092` }, "1"));
  const result = [line({ broker: "1" }, "2"), line({ broker: "2" }, "2"), ...addresses];
  const server = await startPrometheusRoom((_, response) => {
    response.setHeader("content-type", "application/json");
    response.end(JSON.stringify({ status: "success", warnings: ["receive series from store: timeout"], data: { resultType: "matrix", result } }));
  });
  context.after(() => server.stop());
  const { call, slug } = await openCase(server, createToken(server.data, "Script", { user: "Ada" }), "prometheus");
  await call("/queries", { stream: "prometheus", query: 'count_values("broker", kafka_topic_partition_leader{topic=~"pings"})', from, to, step: "60" });

  const html = await readPage(server, `/i/${slug}/leadership?of=E-1`);
  assert.match(html, /The response is partial, and has no count of ash\./);
  assert.deepEqual(readValues(html, "ash"), { led: "Unknown", remarks: "Unknown from 13:30 on." });
  assert.doesNotMatch(html, /(Over|Under) \S+ times the even share|Near the even share/);
  assert.match(await readPage(server, `/i/${slug}/s/prometheus`), /Partitions led per broker \(topic pings\)/);
});
