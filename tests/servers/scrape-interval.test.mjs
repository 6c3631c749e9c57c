// Grafana's `$__rate_interval` on a real Prometheus whose jobs have different scrape intervals, none of which is configured.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { FAULT as END, toTime } from "../support/alerts.mjs";
import { connect, describeSource } from "../support/connected.mjs";
import { startRuleStore } from "../support/rule-store.mjs";

const HOUR = { from: toTime(END - 3_600), to: toTime(END) };
const store = await startRuleStore({ after }, [{ name: "Unused", expr: "up < 0", holdSecs: 0 }]);
for (const [job, step, secs] of [["fast", 15, 7_200], ["usual", 60, 7_200], ["slow", 300, 7_200], ["young", 15, 180]]) {
  await store.scrape(`errors_total{job="${job}"}`, { start: END - secs + 7, end: END, step }, () => 5);
}
const { ada, slug, rest, query, paste } = await connect({ after }, { metrics: describeSource("prometheus", store.url) });

const writeRate = (jobs, range = "$__rate_interval") => `sum(rate(errors_total{job=~"${jobs}"}[${range}]))`;
const assertHas = (result, text) => assert.ok(JSON.stringify(result).includes(JSON.stringify(text)), `${text} is not in ${JSON.stringify(result)}`);

test("a rate covers four scrapes of the slowest job that it reads", async () => {
  for (const [jobs, range] of [["fast", "1m"], ["young", "1m"], ["usual", "4m"], ["fast|usual", "4m"], ["slow", "20m"]]) {
    for (const step of ["15s", "instant"]) {
      const { id, outcome } = await query("metrics", writeRate(jobs), { ...HOUR, step });
      assert.equal(outcome, "value", `${jobs} at ${step}`);
      assertHas(await rest.call(`/evidence/${id}`), writeRate(jobs, range));
    }
  }
});

test("so does a rate from a page", async () => {
  const { evidence } = await ada.send("run-query", { slug, stream: "metrics", language: "promql", text: writeRate("usual"), step: "", ...HOUR });
  assertHas(await rest.call(`/evidence/${evidence}`), writeRate("usual", "4m"));
});

test("so does a rate from a pasted link", async () => {
  const left = JSON.stringify([`${(END - 3_600) * 1000}`, `${END * 1000}`, "metrics", { expr: writeRate("usual") }]);
  const { ask } = (await paste(`http://grafana.test/explore?left=${encodeURIComponent(left)}`)).query.query;
  assert.deepEqual([ask.text, ask.step_secs], [writeRate("usual", "4m"), 60]);
});
