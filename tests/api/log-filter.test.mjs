// The server logs what `--log` selects.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { startSource } from "../browser/stub.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { scratchFolder } from "../support/operator.mjs";
import { PASSWORD, succeed } from "../support/released.mjs";
import "../support/time-limits.mjs";

const NO_SERIES = JSON.stringify({ status: "success", data: { resultType: "matrix", result: [] } });

for (const [filter, isLogged] of [["server=debug,sources=warn", false], ["server=debug", false], ["server=off,sources=info", true]]) {
  test(`--log ${filter} ${isLogged ? "logs" : "does not log"} a query`, async (t) => {
    const source = await startSource((_, response) => response.writeHead(200, { "content-type": "application/json" }).end(NO_SERIES));
    t.after(() => source.close());
    const data = await scratchFolder(t);
    succeed(["user", "add", "Ada", "--data", data], PASSWORD);
    const server = spawn(process.env.INQUEST_BIN, ["serve", "--listen", "127.0.0.1:0", "--prometheus", source.address, "--log", filter, "--data", data]);
    t.after(() => server.kill("SIGKILL"));
    const log = text(server.stderr);
    const [address] = String(await once(server.stdout, "data")).match(/http:[^,]+/);
    const rest = restClient(address, createToken(data, "Script", { user: "Ada" }));
    const { slug } = await rest.call("/incidents", { title: "Checkout fails", solo: true, sources: ["prometheus"] });
    await rest.call(`/incidents/${slug}/queries`, { stream: "prometheus", query: "up" });
    server.kill();
    assert.equal(/INFO sources::outcomes/.test(await log), isLogged);
  });
}
