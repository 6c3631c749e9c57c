// The rows of What changed, on a real Prometheus. The expected values are those of the recording's TRUTH.md, or follow from the samples below.

import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { until } from "../browser/desk.mjs";
import { serveSamples } from "../browser/prometheus.mjs";
import { METRICS, describeMetrics, listIncidents, serveMetrics } from "../browser/recordings.mjs";
import { startRoom } from "../browser/stub.mjs";

/** Starts Inquest before the tests of a group. The returned object then has `scan` and `rest`. */
function useSource(serve) {
  const session = {};
  let prometheus, server;
  before(async () => {
    prometheus = await serve();
    server = await startRoom(describeMetrics(prometheus), METRICS);
    session.rest = restClient(server.address, createToken(server.data, "Scan", { user: "Ada" }), `/incidents/${server.slug}`);
    session.scan = async (fields) => {
      await session.rest.call("/analyses/queries", { analysis: "changes", stream: METRICS, ...fields });
      return until("the scan", async () => {
        const result = await session.rest.call("/analyses/changes?max_bytes=100000");
        return !result.pending && result;
      });
    };
  });
  after(async () => {
    await server?.stop();
    await prometheus?.stop();
  });
  return session;
}

const listNames = (rows) => rows.map(({ name }) => name);

describe("the shop recording", () => {
  const source = useSource(() => serveMetrics("shop"));

  test("a baseline that includes the incident is not taken as healthy", async () => {
    // checkout fails from 21:51:39 on, and the default baseline ends at 21:53:30.
    const { summary } = await source.scan({ from: "2026-12-25T21:55:30Z", to: "2026-12-25T21:58:30Z" });
    assert.match(summary, /^Nothing stands out from the baseline\. The baseline may include the incident: the error rate of checkout reached \d\d%\.$/);
  });
});

describe("the parcels recording", () => {
  const source = useSource(() => serveMetrics("parcels"));
  const scanIncident = async (index) => {
    const { onset, blind_cutoff: cutoff, healthy_window: healthy } = (await listIncidents("parcels"))[index];
    return source.scan({ from: onset, to: cutoff, healthy_from: healthy.start, healthy_to: healthy.end });
  };

  test("a consumer that stopped sending is the headline, and its deployed callee gets a row", async () => {
    const { summary, second_line: secondLine, services } = await scanIncident(0);
    assert.equal(summary, "notification-service still handles messages, but no longer calls api.msgrelay.example.");
    assert.match(secondLine, /^shipment-service, which notification-service calls, was deployed /);
    assert.ok(listNames(services).slice(0, 3).includes("shipment-service"), listNames(services));
    assert.ok(listNames(services).includes("api.msgrelay.example"), listNames(services));
  });

  test("an instance that differs is named with its version", async () => {
    const { summary, services } = await scanIncident(1);
    assert.equal(summary, "rating-02 stands out. It is the only instance of rating-service on 2.8.0.");
    assert.deepEqual(listNames(services).slice(0, 3), ["rating-service", "shipment-service", "edge-gateway"]);
  });

  test("the numbers of a row's sentences are confirmed in a finding", async () => {
    const sentences = (await scanIncident(1)).services.slice(0, 3).flatMap((service) => service.sentences);
    const text = sentences.map((sentence) => `${sentence.text} (${sentence.cite}).`).join(" ");
    const { id } = await source.rest.call("/findings", { stream: METRICS, text, evidence: [sentences[0].cite.split(":")[0]] });
    const numbers = await until("the check of numbers", async () => {
      const { numbers } = await source.rest.call(`/items/${id}`);
      return numbers.every(({ reason }) => reason !== "unsearched") && numbers;
    });
    assert.ok(numbers.length >= sentences.length, text);
    assert.deepEqual(numbers.filter(({ status }) => status !== "found"), [], text);
  });
});

describe("six services that report gauges", () => {
  const ONSET = 1_790_000_400;
  const MINUTES = Array.from({ length: 26 }, (_, index) => index - 15);
  const USUAL_CPU = { busy: 80, a: 1, b: 1, c: 1, d: 1, e: 1 };
  /** The levels from the onset on. Any other stays as it was. */
  const CASES = {
    quiet: { a: { cpu_usage: 10 }, b: { request_latency_p99_seconds: 29 }, c: { cpu_usage: 5 }, d: { cpu_usage: 3 } },
    faulty: { a: { request_latency_seconds: 20 }, b: { request_latency_seconds: 10, cpu_usage: 70 } },
  };

  function* writeSamples() {
    for (const [name, changes] of Object.entries(CASES)) {
      for (const [job, cpu] of Object.entries(USUAL_CPU)) {
        for (const [metric, usual] of Object.entries({ cpu_usage: cpu, request_latency_seconds: 0.1, request_latency_p99_seconds: 0.2 })) {
          const level = (minute) => (minute < 0 ? usual : (changes[job]?.[metric] ?? usual));
          yield MINUTES.map((minute) => `${metric}{case="${name}",job="${job}"} ${level(minute)} ${ONSET + 60 * minute}\n`).join("");
        }
      }
    }
    yield "# EOF\n";
  }

  const source = useSource(() => serveSamples(writeSamples()));
  const [from, to] = [ONSET, ONSET + 600].map((secs) => new Date(secs * 1000).toISOString());

  test("a percentile and the CPU of idle services are within noise", async () => {
    const result = await source.scan({ from, to, matchers: 'case="quiet"' });
    assert.deepEqual([result.summary, result.services], ["Nothing stands out from the baseline.", []]);
    assert.deepEqual(listNames(result.within_noise), ["b", "a", "c"]);
  });

  test("latency and CPU together outrank a higher latency alone", async () => {
    assert.deepEqual(listNames((await source.scan({ from, to, matchers: 'case="faulty"' })).services), ["b", "a"]);
  });
});
