// Schemathesis against the OpenAPI document. INQUEST_FUZZ_SECS=600 repeats it with further seeds for ten minutes.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { createToken, restClient } from "../support/agents.mjs";
import { serveRecording } from "../browser/prometheus.mjs";
import { startRoom } from "../browser/stub.mjs";
import { schemathesis } from "./packages.mjs";

const CHECKS = "not_a_server_error,status_code_conformance,content_type_conformance,response_schema_conformance";
const HOOKS = fileURLToPath(new URL("api_fuzz_hooks.py", import.meta.url));
const seconds = Number(process.env.INQUEST_FUZZ_SECS ?? 0);

/** Creates the items that the hooks refer to. */
async function openIncident(address, token) {
  const { slug } = await restClient(address, token).call("/incidents", { title: "Fuzz", solo: true });
  const { call } = restClient(address, token, `/incidents/${slug}`);
  const scope = { stream: "prometheus", from: "2026-12-24T23:40:00Z", to: "2026-12-24T23:41:00Z" };
  for (const query of ["up", "missing"]) await call("/queries", { query, ...scope });
  await call("/evidence", { stream: scope.stream, title: "Log", text: "2026-12-24 23:40:00 ERROR Disk full\n" });
  for (const analysis of ["leadership", "request_path"]) await call("/analyses/queries", { analysis, ...scope });
  await call("/questions", { text: "Is it up?", ...scope });
  await call("/hypotheses", { text: "It is down.", tests: [{ refuted_if: "It is up.", ...scope }] });
  await call("/findings", { stream: scope.stream, text: "It is up.", evidence: ["E-1"] });
  return slug;
}

test("no request causes a server error or a response outside the schema", async (context) => {
  const prometheus = await serveRecording();
  context.after(() => prometheus.stop());
  const config = `[api]\nrequests_per_minute = 1000000\n[[source]]\nname = "prometheus"\nkind = "prometheus"\nurl = "${prometheus.url}"\n`;
  const server = await startRoom(config, "prometheus");
  context.after(() => server.stop());
  const token = createToken(server.data, "Fuzzer", { user: "Ada", budget: 100_000 });

  const deadline = Date.now() + seconds * 1000;
  for (let seed = 1; seed === 1 || Date.now() < deadline; seed += 1) {
    const effort = seconds ? ["--phases=coverage,fuzzing", "--max-examples=50"] : ["--phases=fuzzing", "--max-examples=6"];
    const args = ["run", `${server.address}/api/v1/openapi.json`, `--header=Authorization: Bearer ${token}`, `--checks=${CHECKS}`, `--seed=${seed}`, ...effort];
    const env = { SCHEMATHESIS_HOOKS: HOOKS, INCIDENT: await openIncident(server.address, token), PYTHONPYCACHEPREFIX: `${schemathesis}.cache`, NO_COLOR: "1" };
    const options = ["--suppress-health-check=all", "--generation-database=none", "--request-timeout=60"];
    const run = promisify(execFile)(schemathesis, [...args, ...options], { cwd: server.data, env });
    const { stdout } = await run.catch((error) => assert.fail(`seed ${seed}:\n${error.stdout}${error.stderr}`));
    context.diagnostic(`seed ${seed}: ${stdout.match(/[1-9]\d* generated.*/)[0]}`);
  }
});
