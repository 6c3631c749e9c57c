// MCP servers from PyPI and npm, each in front of a real back end. Prometheus and OpenSearch have the data of tests/samples/parcels.
// `start` returns the URL of the MCP endpoint, and a function that fetches a path of the back end.

import { existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import { serveArchive } from "../browser/prometheus.mjs";
import { installPythonPackages } from "../browser/python.mjs";
import { sample } from "../browser/stub.mjs";
import { callSearch } from "../lab/diagnosis-cases.mjs";
import { startCluster } from "./kubernetes-cluster.mjs";
import { createCacheFolder, runTool, startProcess } from "./processes.mjs";
import { searchEngines } from "./search-engines.mjs";
import { prepareToolChecks } from "./tool-calls.mjs";
import { toolCases } from "./tool-cases.mjs";

/** The SDK decides which protocol versions a server speaks, so it is pinned too. */
const SDK = { mcp: "2.4.1" };
const KUBERNETES_SERVER_VERSION = "0.0.67";
/** One minute of the first incident has enough errors, and loads quickly. */
const LOGGED_MINUTE = "2026-12-29T03:16";
/** At startup, this server builds four more tools from files that it downloads from GitHub. It has no setting to prevent that. */
const START_OPENSEARCH_SERVER_OFFLINE = `
import mcp_server_opensearch, tools.tool_generator
tools.tool_generator.SPEC_FILES.clear()
mcp_server_opensearch.main()`;

/** The arguments of `env` that give a server only these variables, and none of the user's credentials. */
const isolate = (home, variables) => ["-i", `HOME=${home}`, ...Object.entries(variables).map(([name, value]) => `${name}=${value}`)];

async function startPrometheusServer(t) {
  const programs = await installPythonPackages({ "prometheus-mcp-server": "1.6.2", fastmcp: "4.2.12", ...SDK });
  const prometheus = await serveArchive(fileURLToPath(new URL("../samples/parcels/tsdb.tar.gz", import.meta.url)));
  t.after(prometheus.stop);
  const buildArguments = (port, folder) => [
    ...isolate(folder, {
      PROMETHEUS_URL: prometheus.url,
      PROMETHEUS_MCP_SERVER_TRANSPORT: "http",
      PROMETHEUS_MCP_BIND_HOST: "127.0.0.1",
      PROMETHEUS_MCP_BIND_PORT: port,
      FASTMCP_CHECK_FOR_UPDATES: "off",
      FASTMCP_TELEMETRY_MODE: "off",
    }),
    join(programs, "prometheus-mcp-server"),
  ];
  return { url: `${await startProcess(t, "env", buildArguments, "/health")}/mcp`, fetchBackEnd: (path) => fetch(prometheus.url + path) };
}

async function startOpenSearchServer(t) {
  const programs = await installPythonPackages({ "opensearch-mcp-server-py": "0.12.0", ...SDK });
  const backEndUrl = await searchEngines.opensearch.start(t);
  const lines = String(gunzipSync(await sample("parcels/logs.ndjson.gz"))).trim().split("\n");
  const documents = lines.filter((line) => JSON.parse(line)["@timestamp"].startsWith(LOGGED_MINUTE));
  await callSearch(`${backEndUrl}/parcels/_bulk?refresh=true`, "POST", documents.map((line, index) => `{"index":{"_id":"${index}"}}\n${line}\n`).join(""));
  const buildArguments = (port, folder) => [
    ...isolate(folder, { OPENSEARCH_URL: backEndUrl, OPENSEARCH_NO_AUTH: "true", AWS_EC2_METADATA_DISABLED: "true" }),
    ...[join(programs, "python"), "-c", START_OPENSEARCH_SERVER_OFFLINE, "--transport=stream", "--host=127.0.0.1", `--port=${port}`],
  ];
  return { url: `${await startProcess(t, "env", buildArguments, "/health")}/mcp`, fetchBackEnd: (path) => fetch(backEndUrl + path) };
}

/** Returns the native program, because killing the package's launcher would leave that running. */
function installKubernetesServer() {
  const folder = createCacheFolder(`kubernetes-mcp-server-${KUBERNETES_SERVER_VERSION}`);
  const name = `kubernetes-mcp-server-${process.platform}-${process.arch.replace("x64", "amd64")}`;
  const program = join(folder, "node_modules", name, "bin", name);
  if (!existsSync(program)) runTool(folder, "npm", ["install", "--prefix=.", "--ignore-scripts", `kubernetes-mcp-server@${KUBERNETES_SERVER_VERSION}`]);
  return program;
}

async function startKubernetesServer(t) {
  const program = installKubernetesServer();
  const { kubeconfig, fetchBackEnd } = await startCluster(t);
  const buildArguments = (port, folder) => [
    ...isolate(folder, {}),
    ...[program, "--bind-address=127.0.0.1", `--port=${port}`, `--kubeconfig=${kubeconfig}`, "--toolsets=core", "--read-only", "--stateless"],
  ];
  return { url: `${await startProcess(t, "env", buildArguments, "/healthz")}/mcp`, fetchBackEnd };
}

const describeServer = (recording, title, start) => ({ title, start, recording, cases: toolCases[recording], prepare: prepareToolChecks });

export const mcpServers = {
  "prometheus-mcp": describeServer("prometheus-mcp", "prometheus-mcp-server 1.6.2", startPrometheusServer),
  "opensearch-mcp": describeServer("opensearch-mcp", "opensearch-mcp-server-py 0.12.0", startOpenSearchServer),
  "kubernetes-mcp": describeServer("kubernetes-mcp", `kubernetes-mcp-server ${KUBERNETES_SERVER_VERSION}`, startKubernetesServer),
};
