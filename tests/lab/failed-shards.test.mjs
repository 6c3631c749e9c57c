// A scan of logs that some shards did not answer says so where its leads are shown.

import assert from "node:assert/strict";
import { test } from "node:test";
import { startSource } from "../browser/stub.mjs";
import { line, repeat, scan } from "./log-scan.mjs";

test("failed shards make the scan incomplete, and are not taken for a redaction", async (t) => {
  const relay = await startSource(async ({ url, method }, response, body) => {
    const answer = await fetch(process.env.LAB_SEARCH + url, { method, body: body || undefined, headers: { "content-type": "application/json" } });
    const json = await answer.json();
    if (json._shards) json._shards = { total: 112, successful: 110, skipped: 0, failed: 2 };
    response.writeHead(answer.status, { "content-type": "application/json" }).end(JSON.stringify(json));
  });
  t.after(() => relay.close());
  const { result, read } = await scan(t, repeat(60, (n) => line(601 + n, "sending failed", { level: "error" })), { url: relay.address });
  assert.match(await read("changes"), /The scan of logs is incomplete\. 2 of 112 shards did not respond\./);
  assert.doesNotMatch(result.warnings.join(" "), /redacted/);
});
