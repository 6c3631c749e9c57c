// A query that needs a second request does not send it to a source that was restricted during the first.

import assert from "node:assert/strict";
import { test } from "node:test";
import { connect, describeSource } from "../support/connected.mjs";
import { startSource } from "../browser/stub.mjs";

const WINDOW = { from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" };
const repeats = [
  { name: "a query by GET after the status 405", kind: "prometheus", keys: [], status: 405, body: "" },
  {
    name: "a search without its histogram",
    kind: "search",
    keys: ['index = "logs"'],
    status: 400,
    body: JSON.stringify({ error: { reason: "Field [@timestamp] of type [keyword] is not supported for aggregation [date_histogram]" } }),
  },
];

for (const { name, kind, keys, status, body } of repeats) {
  test(name, async (t) => {
    let mode, requests;
    const source = await startSource(async (request, response, sent) => {
      if (!`${request.url}${sent}`.includes("needle")) return response.writeHead(404).end();
      if (++requests === 1) await rest.call("/source/mode", { stream: "source", mode, reason: "Overloaded." });
      response.writeHead(status, { "content-type": "application/json" }).end(body);
    });
    t.after(() => source.close());
    const { query, rest } = await connect(t, { source: describeSource(kind, source.address, ...keys) });
    async function runInto(nextMode) {
      await rest.call("/source/mode", { stream: "source", mode: "normal" });
      [mode, requests] = [nextMode, 0];
      return query("source", "needle", WINDOW);
    }

    await runInto("normal");
    assert.equal(requests, 2);
    for (const restriction of ["stressed", "paused"]) {
      const { error } = await runInto(restriction);
      assert.equal(requests, 1, restriction);
      assert.match(error.cause, new RegExp(restriction));
    }
  });
}
