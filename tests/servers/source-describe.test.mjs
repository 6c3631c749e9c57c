// On each recording, the entries that Review offers give the same reading as the guesses that they replace.
// A Prometheus that has only just started can be described too.

import assert from "node:assert/strict";
import { test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { until } from "../browser/desk.mjs";
import { runWithConfig } from "../support/metrics-stub.mjs";
import { METRICS, RECORDINGS, describeMetrics, freezeClock, listIncidents, serveMetrics } from "../browser/recordings.mjs";
import { inquest } from "../support/operator.mjs";
import { serveSamples } from "../browser/prometheus.mjs";
import { startRoom } from "../browser/stub.mjs";

/** Scans the five minutes before `end` on a server with this configuration. */
async function scan(config, end) {
  const server = await startRoom(config, METRICS, freezeClock(end));
  try {
    const rest = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${server.slug}`);
    await rest.call("/analyses/queries", { analysis: "changes", stream: METRICS, from: "now-5m", to: "now" });
    const read = async (path) => (await server.ada.get(`/rpc/${path}slug=${server.slug}`)).json();
    const { services } = await until("the end of the scan", async () => {
      const { view } = await read("changes?");
      return view.view.scans[0].status === "complete" && view;
    });
    const interpretation = await read(`interpretation?evidence=${services.interpretations[0].evidence}&`);
    return { services: services.services, interpretation };
  } finally {
    await server.stop();
  }
}

/** All that was measured, without the marks of guesses. It is sorted, since a row puts a guessed gauge after a symptom. */
function listReadings(services) {
  const describe = ({ kind, callee, shift }) => `${kind} ${callee} ${shift.title} (${shift.scope}): ${shift.before} to ${shift.after}, score ${shift.score}`;
  return Object.fromEntries(services.map(({ name, state, signals, overall }) => [name, [state, ...[...overall.filter(Boolean), ...signals].map(describe).sort()]]));
}

test("a Prometheus with ten minutes of data, or less, is described without a configuration file", async (t) => {
  const started = Date.parse("2024-03-01T10:00:00Z") / 1000;
  const write = (name, value) => Array.from({ length: 41 }, (_, scrape) => `${name}{job="mailer",instance="mailer-1:80"} ${value(scrape)} ${started + 15 * scrape}\n`).join("");
  const prometheus = await serveSamples(`${write("up", () => 1)}${write("mail_sent_total", (scrape) => 7 * scrape)}# EOF\n`);
  t.after(() => prometheus.stop());
  const describe = (ageSecs) => inquest(["source", "describe", "--prometheus", prometheus.url, "--at", new Date((started + ageSecs) * 1000).toISOString()]);
  for (const ageSecs of [600, 180, 120, 75]) {
    const { status, stdout, stderr } = describe(ageSecs);
    assert.equal(status, 0, `${ageSecs} s: ${stderr}`);
    assert.match(stdout, /mailer: Named by job[^]*mail_sent_total: Work done, from a counter/, `${ageSecs} s`);
  }
  assert.match(describe(5).stderr, /too few samples[^]*Wait until/);
});

for (const recording of RECORDINGS) {
  test(`${recording}: pasting the offered entries changes no reading`, async (t) => {
    const prometheus = await serveMetrics(recording);
    t.after(() => prometheus.stop());
    const config = describeMetrics(prometheus);
    const [{ blind_cutoff: end }] = await listIncidents(recording);
    const guessed = await scan(config, end);
    const { guesses, guess_count: count } = guessed.interpretation;
    assert.ok(count > 0 && count === guesses.length, `${guesses.length} of ${count}`);

    const pasted = await scan(config + guesses.map(({ entry }) => entry).join("\n"), end);
    assert.equal(pasted.interpretation.guess_count, 0);
    assert.deepEqual(listReadings(pasted.services), listReadings(guessed.services));
    assert.deepEqual(pasted.interpretation.services, guessed.interpretation.services);

    const { code, output } = await runWithConfig(t, config, ["source", "describe", METRICS, "--at", end]);
    assert.equal(code, 0, output);
    for (const { name } of guessed.interpretation.services) assert.ok(output.includes(`#   ${name}: `), name);
  });
}
