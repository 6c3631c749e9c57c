// The recorded alert rules of tests/samples/alert-rules. `cargo xtask matrix alert-rules` adds those that need Prometheus 3.

import { test } from "node:test";
import { CASES, CASES_FOR_PROMETHEUS_3, replayAlertRules } from "../support/alert-rules.mjs";

test("each recorded alert rule gets its right verdict", async (context) => {
  const cases = CASES.filter((name) => !CASES_FOR_PROMETHEUS_3.includes(name));
  const checks = await replayAlertRules(context, cases, "prometheus");
  for (const [name, check] of Object.entries(checks)) await context.test(name, check);
});
