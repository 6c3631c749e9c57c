// One empty result of each cause, on a real Prometheus. tests/lab/diagnosis.test.mjs has every case, and those of searches.

import { test } from "node:test";
import { serveSamples } from "../browser/prometheus.mjs";
import { checkCase, metricCases, openMetrics } from "../lab/diagnosis-cases.mjs";
import { connect, describeSource } from "../support/connected.mjs";

test("a diagnosis names the cause that the data was built to have", async (context) => {
  const prometheus = await serveSamples(openMetrics);
  context.after(() => prometheus.stop());
  const { rest } = await connect(context, { metrics: describeSource("prometheus", prometheus.url) });
  for (const [cause, example] of new Map(metricCases.map((example) => [example.cause, example]))) {
    await context.test(cause, () => checkCase(rest, "metrics", example));
  }
});
