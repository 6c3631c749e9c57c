// The recorded alert rules of tests/samples/alert-rules. `cargo xtask matrix alert-rules` adds those that need Prometheus 3.

import { test } from "node:test";
import { CASES, CASES_FOR_PROMETHEUS_3, replayAlertRules } from "../support/alert-rules.mjs";

/** This one test replays all the cases, in two minutes of CPU time on cores that other test files share. */
const LIMIT = { timeout: 540_000 };

test("each recorded alert rule gets its right verdict", LIMIT, async (context) => {
  const cases = CASES.filter((name) => !CASES_FOR_PROMETHEUS_3.includes(name));
  const checks = await replayAlertRules(context, cases, "prometheus");
  for (const [name, check] of Object.entries(checks)) await context.test(name, check);
});
