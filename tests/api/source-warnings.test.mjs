// Which warnings of a Prometheus-compatible source make its result partial. The texts are those of Prometheus's
// util/annotations, Thanos and M3.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startWatchedSource } from "../support/alerts.mjs";
import { connect, describeSource } from "../support/connected.mjs";

const data = { resultType: "vector", result: [{ metric: { job: "web" }, value: [1_789_047_000, "3"] }] };
const source = await startWatchedSource({ after }, () => data);
const { query } = await connect({ after }, { metrics: describeSource("prometheus", source.address) });

async function isComplete(warning) {
  source.answer = () => Response.json({ status: "success", warnings: [warning], data });
  const result = await query("metrics", "sum by (job) (rate(errors[5m]))", { step: "instant" });
  assert.ok(JSON.stringify(result).includes(JSON.stringify(warning).slice(1, -1)), `${warning} is not shown`);
  return result.complete;
}

test("a warning makes a result partial, even in unknown words", async () => {
  for (const warning of [
    "No StoreAPIs matched for this query",
    "m3db exceeded query limit: results not exhaustive",
    'PromQL warning: encountered a mix of histograms and floats for metric name "errors" (1:20)',
    'PromQL warning: bucket label "le" is missing or has a malformed value of "" (1:25)',
    "PromQL warning: vector contains a mix of classic and native histograms (1:25)",
    "3 more warning annotations omitted",
  ]) {
    assert.equal(await isComplete(warning), false, warning);
  }
});

test("a remark that drops nothing leaves a result complete", async () => {
  for (const warning of [
    'PromQL info: metric might not be a counter, name does not end in _total/_sum/_count/_bucket: "lines_truncated" (1:20)',
    "PromQL warning: quantile value should be between 0 and 1, got 1.5 (1:10)",
    "PromQL warning: sort is ineffective for range queries since results are always ordered by labels",
  ]) {
    assert.equal(await isComplete(warning), true, warning);
  }
});
