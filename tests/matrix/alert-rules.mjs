// Replays all the recorded alert rules on Prometheus 3, which four of them need.

import { CASES, replayAlertRules } from "../support/alert-rules.mjs";
import { buildPrometheus3 } from "./metric-stores.mjs";

export const alertRules = {
  "alert-rules": {
    title: "Recorded alert rules on Prometheus 3.16",
    prepare: async (context) => ({ Alerts: await replayAlertRules(context, CASES, buildPrometheus3()) }),
  },
};
