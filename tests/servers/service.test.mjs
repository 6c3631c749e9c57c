// Running as a service: the packaged files, open connections, metrics and logs.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { get } from "node:http";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { signIn, until } from "../browser/desk.mjs";
import { inquest, openIncident } from "../support/operator.mjs";
import { sample, startSource } from "../browser/stub.mjs";
import { startService } from "./service.mjs";

const require = createRequire(new URL("../../app/web/package.json", import.meta.url));
const { Client, StreamableHTTPClientTransport } = require("@modelcontextprotocol/client");

const password = "a password for tests";
const readPackaged = (name) => readFile(new URL(`../../tools/xtask/packaging/${name}`, import.meta.url), "utf8");

async function start(t, config, options) {
  const folder = await mkdtemp(join(tmpdir(), "inquest-service-"));
  assert.equal(inquest(["user", "add", "Ada", "--data", folder], password).status, 0);
  const service = await startService(folder, config, options);
  t.after(() => service.stop().then(() => rm(folder, { recursive: true })));
  return service;
}

test("the packaged configuration starts as it is, and with each example enabled", async (t) => {
  const source = await startSource((_, response) => response.writeHead(503).end());
  t.after(source.close);
  // Health checks must reach only this test's source.
  const packaged = (await readPackaged("inquest.toml")).replace(/^((?:# )?url = )".*"/gm, `$1"${source.address}"`);
  const enable = (text) => text.replace(/^# (?=\[|[\w.]+ = )/gm, "");
  const examples = packaged.split("\n\n").filter((block) => enable(block) !== block);
  assert.ok(examples.length >= 2);
  const env = Object.fromEntries([...packaged.matchAll(/_env = "(\w+)"/g)].map(([, name]) => [name, "secret"]));
  for (const config of [packaged, ...examples.map((block) => packaged.replace(block, enable(block))), enable(packaged)]) {
    const { address } = await start(t, config, { env });
    assert.equal((await fetch(`${address}/readyz`)).status, 200);
  }
});

test("the packaged unit waits for the database, and never stops restarting", async () => {
  const [unit, service] = (await readPackaged("inquest.service")).split("[Service]");
  assert.match(unit, /^After=.*network-online\.target.*postgresql\.service/m);
  assert.match(unit, /^StartLimitIntervalSec=0$/m);
  assert.match(service, /^RestartSec=[1-9]/m);
});

test("the packaged unit signals only the server, so that its children can finish", async () => {
  assert.match(await readPackaged("inquest.service"), /^KillMode=mixed$/m);
});

test("more live streams connect than the soft limit on open files allows", { timeout: 60_000 }, async (t) => {
  const openFiles = 100;
  const { address } = await start(t, "", { openFiles });
  const ada = await signIn(address, "Ada", password);
  const url = `${address}/i/${await openIncident(ada, "Many readers")}/live`;
  const streams = Array.from({ length: openFiles + 20 }, () => get(url, { headers: { cookie: ada.cookie }, agent: false }));
  const responses = await Promise.all(streams.map((stream) => once(stream, "response")));
  assert.ok(responses.every(([response]) => response.statusCode === 200));
  assert.equal((await fetch(`${address}/healthz`)).status, 200);
  for (const stream of streams) stream.destroy();
});

test("the server uses no huge pages, which would make its memory grow", async (t) => {
  const { pid } = await start(t, "");
  assert.match(await readFile(`/proc/${pid}/status`, "utf8"), /^THP_enabled:\s+0$/m);
});

test("an MCP client with OAuth support is told that its token is the problem", async (t) => {
  const { address } = await start(t, "");
  for (const name of ["oauth-protected-resource/mcp", "oauth-authorization-server", "openid-configuration"]) {
    assert.equal((await fetch(`${address}/.well-known/${name}`, { redirect: "manual" })).status, 404);
  }
  const authProvider = {
    redirectUrl: `${address}/callback`,
    clientMetadata: { redirect_uris: [`${address}/callback`] },
    tokens: () => ({ access_token: `inq_${"0".repeat(64)}`, token_type: "Bearer" }),
    clientInformation() {},
    saveClientInformation() {},
  };
  const transport = new StreamableHTTPClientTransport(new URL(`${address}/mcp`), { authProvider });
  await assert.rejects(new Client({ name: "test", version: "1" }).connect(transport), /wrong, expired or revoked/);
});

test("metrics and logs show failing sources and webhooks", async (t) => {
  const range = await sample("prometheus3/range.json");
  let isDown = false;
  const stub = await startSource((request, response, body) => {
    if (request.url === "/hook") return response.writeHead(body.includes("Unwelcome") ? 400 : 200).end();
    if (isDown || request.url.startsWith("/dead")) return response.destroy();
    return response.writeHead(200, { "content-type": "application/json" }).end(range);
  });
  t.after(stub.close);
  const source = (name, path) => `[[source]]\nname = '${name}'\nkind = "prometheus"\nurl = "${stub.address}${path}"\n`;
  const service = await start(t, `[webhook]\nurl = "${stub.address}/hook"\n${source("metrics", "")}${source('the "dead" one', "/dead")}`);
  const readMetrics = async () => (await fetch(`${service.address}/metrics`)).text();
  const waitForMetric = (line) => until(line, async () => (await readMetrics()).split("\n").includes(line));
  await waitForMetric('inquest_source_up{source="metrics"} 1');
  await waitForMetric('inquest_source_up{source="the \\"dead\\" one"} 0');
  await service.waitForLog(/WARN.*failed its health check.*dead.*cause="\w/);
  await waitForMetric('inquest_queries_total{source="metrics",outcome="failed"} 0');

  const ada = await signIn(service.address, "Ada", password);
  const slug = await openIncident(ada, "Welcome", { "sources[0]": "metrics", streams: "", solo: "on" });
  const run = (text) => ada.run(slug, { stream: "metrics", language: "promql", text, from: "2026-09-10 13:00", to: "2026-09-10 13:10", step: "60" });
  await run("up");
  isDown = true;
  await run("first");
  await run("second");
  await waitForMetric('inquest_queries_total{source="metrics",outcome="value"} 1');
  await waitForMetric('inquest_queries_total{source="metrics",outcome="failed"} 2');
  await service.waitForLog(/WARN.*query failed source="metrics".*cause="[^"]*connection/);

  await openIncident(ada, "Unwelcome");
  await waitForMetric('inquest_webhook_deliveries_total{outcome="failed"} 1');
  await waitForMetric('inquest_webhook_deliveries_total{outcome="delivered"} 1');
  await waitForMetric("inquest_database_up 1");
  const { stderr } = spawnSync("promtool", ["check", "metrics"], { input: await readMetrics(), encoding: "utf8" });
  assert.doesNotMatch(stderr, /parsing error/);
  assert.ok(!service.log.join().includes("\u001b"), "the log contains colour codes");
});
