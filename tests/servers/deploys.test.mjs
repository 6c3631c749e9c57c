// The changes that a scan finds through a real Prometheus, and how they fit into the result for agents.

import assert from "node:assert/strict";
import { test } from "node:test";
import { connect, describeSource } from "../support/connected.mjs";
import { until } from "../browser/desk.mjs";
import { serveSamples } from "../browser/prometheus.mjs";
import { serveMetrics } from "../browser/recordings.mjs";

/** Returns a function that reads the finished scan with a query string. */
async function scan(t, prometheus, [healthyFrom, healthyTo, from, to]) {
  t.after(() => prometheus.stop());
  const { rest } = await connect(t, { metrics: describeSource("prometheus", prometheus.url) });
  await rest.call("/analyses/queries", { analysis: "changes", stream: "metrics", healthy_from: healthyFrom, healthy_to: healthyTo, from, to });
  const read = (parameters = "") => rest.call(`/analyses/changes${parameters}`);
  await until("the scan", async () => !(await read()).pending, 120_000);
  return read;
}

/** The baseline and the window of the second incident of the parcels recording, up to `end`. */
const windowsUntil = (end) => ["03:19:00", "03:22:50", "03:27:00", end].map((time) => `2026-12-29T${time}Z`);
const listInOrder = (changes) => changes.toSorted((left, right) => left.at.localeCompare(right.at)).map(({ title, detail }) => [title, detail]);

test("deploys are titled as TRUTH.md tells them, and 8 kB hold the sentences of the leading services", async (t) => {
  const read = await scan(t, await serveMetrics("parcels"), windowsUntil("03:30:10"));
  const result = await read();
  const whole = await read(`?max_bytes=${result.hint.match(/`max_bytes` (\d+)/)[1]}`);
  assert.deepEqual(listInOrder(whole.changes.filter(({ kind }) => kind !== "alert")), [
    ["notification-service 2.3.0 deployed", "notify-01"],
    ["shipment-service 4.13.0 deployed", "shipment-01, shipment-02"],
    ["notification-service went back to 2.2.0", "notify-01"],
    ["shipment-service 4.13.1 deployed", "shipment-01, shipment-02"],
    ["rating-service 2.8.0 deployed, on rating-02 only", "rating-02"],
    ["shipment-service 4.14.0 deployed", "shipment-01, shipment-02"],
    ["rating-service stopped answering scrapes, on rating-02 only", "rating-02"],
  ]);

  assert.ok(Buffer.byteLength(JSON.stringify(result)) <= 8000);
  assert.doesNotMatch(JSON.stringify(whole), /"(omitted|hint|next_cursor)"/);
  const listLeading = ({ services }) => services.filter(({ state }) => state === "stands_out").map(({ name, sentences }) => ({ name, sentences }));
  assert.deepEqual(listLeading(result), listLeading(whole));
  assert.deepEqual(listLeading(await read("?max_bytes=4000"))[0], listLeading(whole)[0]);
  assert.equal(listLeading(result)[0].sentences.length, 3);
  for (const { text, cite } of whole.services.flatMap(({ sentences, signals }) => [...sentences, ...signals])) assert.match(`${text} ${cite}`, /\w E-\d+:\d+$|\W E-\d+:\d+$/);
  assert.ok(whole.services.every(({ signals }) => signals.every(({ text }) => text.length > 0)));
  assert.deepEqual(result.within_noise, []);
});

const START = Date.parse("2026-03-04T10:00:00Z") / 1000;
const minute = (count) => new Date(1000 * (START + 60 * count)).toISOString();

/** Half an hour of scrapes. Each instance has runs `[first minute, version]`, and fails its scrapes for the first minute of a later one. */
function writeSamples(instances) {
  const families = { up: [], app_build_info: [], process_start_time_seconds: [] };
  for (const [name, runs] of Object.entries(instances)) {
    const labels = `job="${name.split("-")[0]}",instance="${name}.prod.example:8080"`;
    for (let secs = 0; secs <= 1800; secs += 10) {
      const [start, version] = runs.findLast(([first]) => 60 * first <= secs);
      const isUp = start === 0 || secs >= 60 * start + 60;
      families.up.push(`up{${labels}} ${Number(isUp)} ${START + secs}`);
      if (!isUp) continue;
      families.app_build_info.push(`app_build_info{${labels},version="${version}"} 1 ${START + secs}`);
      families.process_start_time_seconds.push(`process_start_time_seconds{${labels}} ${START + 60 * start} ${START + secs}`);
    }
  }
  return `${Object.values(families).flat().join("\n")}\n# EOF\n`;
}

test("a slow rollout is one deploy, a canary's return is a rollback, and a later crash is a restart", async (t) => {
  const prometheus = await serveSamples(
    writeSamples({
      "mail-01": [[0, "1.0"], [10, "1.1"]],
      "mail-02": [[0, "1.0"], [16, "1.1"]],
      "cart-01": [[0, "3.0"]],
      "cart-02": [[0, "3.0"], [12, "3.1"], [20, "3.0"]],
      "pay-01": [[0, "7"], [9, "8"], [24, "8"]],
    }),
  );
  const read = await scan(t, prometheus, [0, 8, 15, 30].map(minute));
  const { changes } = await read("?max_bytes=100000");
  const dated = changes.filter(({ kind }) => kind !== "target_down").map(({ at, title, detail }) => `${at.slice(11, 19)} ${title} (${detail})`);
  assert.deepEqual(dated.sort(), [
    "10:09:00 pay 8 deployed (pay-01)",
    "10:10:00 mail 1.1 deployed (mail-01, mail-02)",
    "10:12:00 cart 3.1 deployed, on cart-02 only (cart-02)",
    "10:20:00 cart went back to 3.0 (cart-02)",
    "10:24:00 pay restarted (pay-01)",
  ]);
  assert.deepEqual(changes.filter(({ kind }) => kind === "target_down").map(({ detail }) => detail), ["pay-01"]);
});

test("a quick rollback has the time of its own start, and not that of the deploy or of a crash", async (t) => {
  const prometheus = await serveSamples(
    writeSamples({
      "mail-01": [[0, "1.4"], [16, "1.5"], [18, "1.4"]],
      "cart-01": [[0, "3.0"], [16, "3.1"], [19, "3.1"], [21, "3.0"]],
    }),
  );
  const read = await scan(t, prometheus, [0, 8, 15, 30].map(minute));
  const deploys = (await read("?max_bytes=100000")).changes.filter(({ kind }) => kind === "deploy");
  assert.deepEqual(deploys.map(({ at, title }) => `${at.slice(11, 19)} ${title}`).sort(), [
    "10:16:00 cart 3.1 deployed",
    "10:16:00 mail 1.5 deployed",
    "10:18:00 mail went back to 1.4",
    "10:21:00 cart went back to 3.0",
  ]);
  for (const { labels } of deploys) assert.deepEqual(Object.keys(labels), ["version"]);
});

test("the services that came nearest in a quiet window are not among the leads", async (t) => {
  // Five requests a second take 100 ms each, and 150 ms from the fifteenth minute.
  const write = (suffix, value) =>
    Array.from({ length: 181 }, (_, n) => `http_server_requests_seconds_${suffix}{job="mail",uri="/",status="200"} ${value(10 * n)} ${START + 10 * n}\n`).join("");
  const samples = write("count", (secs) => 5 * secs) + write("sum", (secs) => 0.5 * secs + 0.25 * Math.max(0, secs - 900));
  const read = await scan(t, await serveSamples(`${samples}# EOF\n`), [2, 12, 15, 25].map(minute));
  const { services, within_noise: nearest } = await read();
  assert.deepEqual(services, []);
  assert.deepEqual(nearest.map(({ name, state }) => [name, state]), [["mail", "within_noise"]]);
});

test("failures that last until the samples end have not ended", async (t) => {
  // From the fifteenth minute, 30 of 150 requests fail in a burst every 30 seconds. The last scrape is at 10:20:00, between two bursts.
  const write = (status, value) =>
    Array.from({ length: 121 }, (_, n) => `http_server_requests_seconds_count{job="mail",uri="/",status="${status}"} ${value(10 * n)} ${START + 10 * n}\n`).join("");
  const failed = (secs) => 30 * Math.max(0, Math.floor((secs - 880) / 30));
  const samples = write(200, (secs) => 5 * secs - failed(secs)) + write(500, failed);
  const read = await scan(t, await serveSamples(`${samples}# EOF\n`), [2, 12, 15, 25].map(minute));
  const { services } = await read("?max_bytes=100000");
  assert.match(JSON.stringify(services), /% of .*fail/);
  assert.doesNotMatch(JSON.stringify(services), /until/);
});
