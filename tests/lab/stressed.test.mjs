// The queries that a stressed source offers, run on a real Prometheus and a real search engine.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { serveSamples } from "../browser/prometheus.mjs";
import { startRoom } from "../browser/stub.mjs";
import { at, createIndices, openMetrics } from "./diagnosis-cases.mjs";

const { index, remove } = await createIndices(process.env.LAB_SEARCH);
let prometheus, server, rest, slug;

before(async () => {
  prometheus = await serveSamples(openMetrics);
  const source = (name, kind, url) => `[[source]]\nname = "${name}"\nkind = "${kind}"\nurl = "${url}"\n`;
  server = await startRoom(`${source("metrics", "prometheus", prometheus.url)}${source("logs", "search", process.env.LAB_SEARCH)}index = "${index}-app"\n`, "metrics");
  const token = createToken(server.data, "Tests", { user: "Ada" });
  ({ slug } = await restClient(server.address, token).call("/incidents", { title: "Overload", solo: true }));
  rest = restClient(server.address, token, `/incidents/${slug}`);
  for (const stream of ["metrics", "logs"]) await rest.call("/source/mode", { stream, mode: "stressed", reason: "Slow." });
});
after(() => Promise.all([server?.stop(), prometheus?.stop(), remove()]));

for (const [stream, query, options] of [
  ["metrics", 'rate(shop_orders_total{job=~"\\\\w*"}[1d] offset 1m) + 1 # orders'],
  ["metrics", "max_over_time((shop_queue_length + 1)[7d:1h])"],
  ["metrics", "shop_orders_total[2h]", { from: undefined }],
  ["logs", "level:INFO", { time_field: "-" }],
  ["logs", "level: INFO", { language: "kql" }],
  ["logs", JSON.stringify({ from: 1, sort: "@timestamp", collapse: { field: "level" }, aggs: { levels: { terms: { field: "level" } } } })],
]) {
  test(`every offer for ${query} returns a value`, async () => {
    const { body } = await rest.send("/queries", { stream, query, from: at("08:00"), to: at("13:55"), ...options });
    assert.ok(body.offers?.length, JSON.stringify(body));
    for (const offer of body.offers) {
      const result = await rest.call("/queries", { stream, ...offer.arguments });
      assert.equal(result.outcome, "value", JSON.stringify(result));
    }
  });
}

test("the first line with a term is found over days, without a histogram", async () => {
  const result = await rest.call("/queries", { stream: "logs", query: "level:INFO", size: 1, from: at("08:00", "2026-09-01"), to: at("13:55") });
  assert.equal(result.data.lines.length, 1, JSON.stringify(result));
  const raw = await (await server.ada.get(`/i/${slug}/${result.id}/raw`)).json();
  assert.equal(raw.aggregations, undefined);
});
