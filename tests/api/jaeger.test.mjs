// The checks of `cargo xtask matrix`, against the responses that it recorded from real servers.

import { test } from "node:test";
import { gunzipSync } from "node:zlib";
import { sample, startSource } from "../browser/stub.mjs";
import { listTraceChecks } from "../matrix/traces.mjs";

for (const name of ["jaeger-1.31", "jaeger-2.12"]) {
  test(name, async (t) => {
    const responses = JSON.parse(gunzipSync(await sample(`traces/${name}.json.gz`)));
    const source = await startSource((request, response) => {
      const { status, type, body } = responses[request.url] ?? { status: 418, type: "text/plain", body: `${request.url} was not recorded` };
      response.writeHead(status, { "content-type": type }).end(body);
    });
    t.after(() => source.close());
    for (const checks of Object.values(await listTraceChecks(t, source.address))) {
      for (const [title, check] of Object.entries(checks)) await t.test(title, check);
    }
  });
}
