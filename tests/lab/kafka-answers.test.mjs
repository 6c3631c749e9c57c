// With logs, the first screen of a Kafka alert adds what the clients report, and no false line.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";
import { describeMetrics, serveMetrics } from "../browser/recordings.mjs";
import { sample } from "../browser/stub.mjs";
import { INCIDENTS, checkFirstScreen, openIncident } from "../support/kafka-answers.mjs";
import { callSearch } from "./diagnosis-cases.mjs";

const BATCH_LINES = 4000;
/** The counts are those of the raw lines between the onset and the cutoff. */
const LOGGED = {
  crash: ["audit-trail logged write errors: 502 lines"],
  storm: ["fraud-scorer logged poll timeouts: 33 lines", "fraud-scorer logged failed commits: 28 lines"],
  stall: [],
};

test("a cluster with three faults, and its logs", async (context) => {
  const index = `kafka${randomUUID().slice(0, 8)}`;
  const url = `${process.env.LAB_SEARCH}/${index}`;
  await callSearch(url, "PUT", JSON.stringify({ settings: { number_of_replicas: 0 } }));
  context.after(() => callSearch(url, "DELETE"));
  const documents = String(gunzipSync(await sample("kafka-live/logs.ndjson.gz"))).trim().split("\n");
  while (documents.length > 0) {
    await callSearch(`${url}/_bulk?refresh=true`, "POST", documents.splice(0, BATCH_LINES).map((line) => `{"index":{}}\n${line}\n`).join(""));
  }
  const metrics = await serveMetrics("kafka-live");
  context.after(metrics.stop);
  const logs = `[[source]]\nname = "logs"\nkind = "search"\nurl = "${process.env.LAB_SEARCH}"\nindex = "${index}"\ntime_field = "@timestamp"\n`;

  for (const [name, expected] of Object.entries(LOGGED)) {
    await context.test(`the ${name}`, async (context) => {
      const server = await openIncident(context, INCIDENTS[name], describeMetrics(metrics) + logs);
      const { lines, text } = await checkFirstScreen(server, INCIDENTS[name]);
      if (name === "crash") assert.match(text, /code=killed, status=9\/KILL” on kafka-2/);
      const logged = lines.flatMap(({ facts }) => facts).filter(({ text, detail }) => detail && /^\S+ logged /.test(text));
      assert.deepEqual(logged.map(({ text, detail }) => `${text}: ${detail.split(" (")[0]}`), expected);
    });
  }
});
