// Jaeger 1 and 2. `start` loads the traces of tests/samples/tickets and returns the URL for queries.

import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { until } from "../browser/desk.mjs";
import { findFreePort } from "../support/ports.mjs";
import { buildGoProgram, createCacheFolder, runTool, startProcess } from "./processes.mjs";

const KINDS = { 2: "SERVER", 3: "CLIENT", 4: "PRODUCER", 5: "CONSUMER" };
const PORT_FLAGS = [
  "query.grpc-server.host-port", "collector.grpc-server.host-port", "collector.http-server.host-port", "admin.http.host-port", "http-server.host-port",
  "processor.jaeger-compact.server-host-port", "processor.jaeger-binary.server-host-port", "processor.zipkin-compact.server-host-port",
];

const readExports = () => String(gunzipSync(readFileSync(new URL("../samples/tickets/traces.otlp.jsonl.gz", import.meta.url)))).trim().split("\n");

async function post(url, body) {
  const response = await fetch(url, { method: "POST", headers: { "content-type": "application/json" }, body });
  assert.ok(response.ok, await response.text());
}

function convertToZipkin(line) {
  const toTags = ({ attributes = [] }) => Object.fromEntries(attributes.map(({ key, value }) => [key, String(Object.values(value)[0])]));
  const toMicros = (nanos) => Number(BigInt(nanos) / 1000n);
  return JSON.parse(line).resourceSpans.flatMap(({ resource, scopeSpans }) => {
    const { "service.name": serviceName, ...shared } = toTags(resource);
    return scopeSpans.flatMap(({ spans }) => spans).map((span) => ({
      traceId: span.traceId, id: span.spanId, parentId: span.parentSpanId || undefined, name: span.name, kind: KINDS[span.kind], localEndpoint: { serviceName },
      timestamp: toMicros(span.startTimeUnixNano), duration: toMicros(span.endTimeUnixNano) - toMicros(span.startTimeUnixNano),
      tags: { ...shared, ...toTags(span), ...(span.status?.code === 2 && { error: "true" }) },
    }));
  });
}

/** It has no OTLP receiver, and Go's module proxy cannot build it. */
async function startJaeger1(t) {
  const folder = createCacheFolder("jaeger-1.31");
  const program = join(folder, "env/bin/jaeger-all-in-one");
  if (!existsSync(program)) runTool(folder, "micromamba", ["create", "-y", "-p", join(folder, "env"), "-c", "conda-forge", "jaeger-all-in-one=1.31.0"]);
  const zipkin = `127.0.0.1:${await findFreePort()}`;
  const flags = [`--collector.zipkin.host-port=${zipkin}`, "--collector.queue-size=100000", "--collector.num-workers=1"];
  for (const flag of PORT_FLAGS) flags.push(`--${flag}=127.0.0.1:${await findFreePort()}`);
  const url = await startProcess(t, "env", (port) => ["JAEGER_DISABLED=true", program, `--query.http-server.host-port=127.0.0.1:${port}`, ...flags], "/api/services");
  let last;
  for (const spans of readExports().map(convertToZipkin)) {
    await post(`http://${zipkin}/api/v2/spans`, JSON.stringify(spans));
    last = spans.at(-1);
  }
  await until("the last span", async () => (await (await fetch(`${url}/api/traces/${last.traceId}`)).text()).includes(`"spanID":"${last.id}","operationName"`));
  return url;
}

async function startJaeger2(t) {
  const program = buildGoProgram("github.com/jaegertracing/jaeger/cmd/jaeger", "v1.75.0");
  const [grpc, otlp] = [await findFreePort(), await findFreePort()];
  const template = readFileSync(new URL("../../tools/lab/jaeger.yaml", import.meta.url), "utf8");
  const configure = (port, folder) => {
    writeFileSync(join(folder, "jaeger.yaml"), template.replace("QUERY_PORT", port).replace("GRPC_PORT", grpc).replace("OTLP_PORT", otlp));
    return [`TMPDIR=${folder}`, program, "--config", "jaeger.yaml"];
  };
  const url = await startProcess(t, "env", configure, "/api/services");
  await until("the receiver", () => fetch(`http://127.0.0.1:${otlp}`).catch(() => null));
  for (const line of readExports()) await post(`http://127.0.0.1:${otlp}/v1/traces`, line);
  return url;
}

export const jaegers = {
  "jaeger-1.31": { title: "Jaeger 1.31", recording: "jaeger-1.31", start: startJaeger1 },
  "jaeger-2.12": { title: "Jaeger 2.12", recording: "jaeger-2.12", start: startJaeger2 },
};
