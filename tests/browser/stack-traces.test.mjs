// An expanded log line shows the root cause and the application's frames, and folds the rest.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { sample, startPrometheusRoom } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";

let browser, server;
before(async () => {
  [browser, server] = await Promise.all([launchBrowser(), startPrometheusRoom((_, response) => response.writeHead(404).end())]);
});
after(() => Promise.all([browser?.close(), server?.stop()]));

test("the frames of libraries are folded, and open by keyboard", async () => {
  // Without its data source proxy, the trace is short enough to be listed whole.
  const trace = String(await sample("stack-traces/spring-pool.txt")).replace(/^.*dsproxy.*\n/gm, "");
  const records = ["ERROR", "INFO"].map((level, second) => ({
    "@timestamp": `2026-09-10T13:00:0${second}Z`,
    level,
    message: "Quote requested",
    stack_trace: level === "ERROR" ? trace : undefined,
  }));
  const rest = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${server.slug}`);
  const { id } = await rest.call(`/streams/prometheus/files?name=app.log`, records.map((record) => `${JSON.stringify(record)}\n`).join(""));

  const { page, complaints } = await server.open(browser, server.ada, `/i/${server.slug}/${id}`);
  await page.getByRole("button", { name: "Explore lines" }).press("Enter");
  await page.getByRole("button", { name: `Details of ${id}:1`, exact: true }).press("Enter");
  const shown = page.locator(".stack-trace");
  await shown.waitFor();
  const first = page.locator(".log-details .root-exception");
  assert.match(await first.innerText(), /^Root exception java\.sql\.SQLTransientConnectionException at com\.larkpost\.rating\.Tariffs\.baseCents .*HikariPool-1/);
  assert.ok((await first.boundingBox()).y < (await page.locator(".log-fields").boundingBox()).y);
  assert.match(await shown.locator("strong").innerText(), /^java\.sql\.SQLTransientConnectionException: HikariPool-1/);
  assert.match(await shown.innerText(), /com\.larkpost\.rating\.Tariffs\.baseCents/);
  assert.doesNotMatch(await shown.innerText(), /JdbcTemplate/);

  await shown.locator("summary", { hasText: "16 library frames" }).press("Enter");
  assert.match(await shown.innerText(), /JdbcTemplate/);
  assert.deepEqual(await findBarriers(page), []);
  assert.deepEqual(complaints, []);
});
