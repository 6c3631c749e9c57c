// Runs an agent program with the configuration that Connect shows, and with the command that docs/reference/agents.md gives.
// agent-programs.mjs starts this file in a network namespace, with the program's key, its path and the mode as arguments.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdir, readFile, symlink, writeFile } from "node:fs/promises";
import { request as sendRequest } from "node:http";
import { networkInterfaces } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import { promisify } from "node:util";
import { sample, startPrometheusRoom, startSource } from "../browser/stub.mjs";
import { connectHttp, createToken } from "../support/agents.mjs";
import { agentPrograms } from "./agent-programs.mjs";
import { startScriptedModel } from "./scripted-model.mjs";

assert.deepEqual(Object.keys(networkInterfaces()), ["lo"], "agent programs may run only where there is no network but loopback");

/** A handshake then takes longer than the second for which Codex waits for an optional server. */
const LATENCY_MS = 700;
const FINDING = "The targets are up.";

const [key, executable, mode] = process.argv.slice(2);
const program = agentPrograms[key];
const readSource = (path) => readFile(new URL(`../../${path}`, import.meta.url), "utf8");
const manual = await readSource("docs/reference/agents.md");
const findCommand = (pattern) => manual.match(new RegExp(`^${pattern} .*`, "m"))?.[0] ?? assert.fail(`the manual has no command ${pattern}`);

/** Makes Inquest answer as late as a distant server would. */
function startSlowProxy(address) {
  return startSource(async ({ url, method, headers }, response, body) => {
    await setTimeout(LATENCY_MS);
    const forwarded = sendRequest(address + url, { method, headers }, (reply) => reply.pipe(response.writeHead(reply.statusCode, reply.headers)));
    forwarded.on("error", () => response.destroy()).end(body);
  });
}

/** Each step has the pattern that its result must match when it reaches the model. The last step is refused. */
function buildScript(slug) {
  const scope = mode === "alone" ? { incident: slug } : {};
  return [
    { name: "get_instructions", input: {}, expected: /Working rules/ },
    { name: mode === "alone" ? "join_incident" : "get_briefing", input: scope, expected: /Under test/ },
    { name: "run_query", input: { ...scope, query: "up", from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" }, expected: /outcome\W+value/ },
    { name: "record_finding", input: { ...scope, text: FINDING, evidence: ["E-1"] }, expected: /F-1/ },
    { name: "get_evidence", input: { ...scope, id: "E-999" }, expected: /not_found/ },
  ];
}

/** Runs a shell command in an empty home folder, without any of the user's variables or credentials. */
async function runCommand(command, { settings, variables }, ownVariables) {
  const home = join(server.data, "agent");
  const settingsFile = join(home, program.settingsFile);
  await mkdir(dirname(settingsFile), { recursive: true });
  await writeFile(settingsFile, settings);
  await symlink(resolve(process.env.INQUEST_BIN), join(home, "inquest"));
  const env = { HOME: home, PATH: [home, dirname(executable), process.env.PATH].join(":"), ...variables, ...ownVariables };
  await promisify(execFile)("sh", ["-c", `${command} </dev/null`], { cwd: home, env });
}

async function workAlone() {
  const template = await readSource(`app/src/features/people/connection/${program.template}`);
  const fill = (url, secret) => template.replace("{url}", url).replace("{secret}", secret);
  const removeSpaces = (text) => text.replace(/\s/g, "");
  assert.ok(removeSpaces(manual).includes(removeSpaces(fill("http://127.0.0.1:3000", "inq_…"))), "the manual differs from Connect");

  const secret = createToken(server.data, program.name, { user: "Ada", agent: true });
  const PROMPT = manual.match(/tell the agent: "(.*?)"/)[1].replace("checkout-errors", server.slug);
  await runCommand(findCommand(basename(executable)), program.configure(fill(proxy.address, secret), model.address), { PROMPT });

  const { client } = await connectHttp(server.address, secret);
  const { tools } = await client.listTools().finally(() => client.close());
  const missing = tools.map(({ name }) => name).filter((name) => ![...model.offered].some((offered) => offered.endsWith(name)));
  assert.deepEqual(missing, [], "the model was not offered every tool");
}

/** The coordinator is not offered `run_query`, so only the investigator reaches the end of the script. */
async function workInTeam() {
  const command = findCommand(`inquest agents run checkout-errors -- ${basename(executable)}`).replace("checkout-errors", server.slug);
  const variables = { INQUEST_SERVER: proxy.address, INQUEST_TOKEN: createToken(server.data, "Script", { user: "Ada" }) };
  await runCommand(command, program.configure("", model.address), variables);
}

const answer = await sample("prometheus3/range.json");
const server = await startPrometheusRoom((_, response) => response.writeHead(200, { "content-type": "application/json" }).end(answer));
const script = buildScript(server.slug);
const [proxy, model] = [await startSlowProxy(server.address), await startScriptedModel(script)];
try {
  await (mode === "alone" ? workAlone() : workInTeam());
  for (const [index, { name, expected }] of script.entries()) assert.match(model.results[index] ?? `${name} was not called`, expected);
  const { state } = await (await server.ada.get(`/i/${server.slug}/state`)).json();
  assert.ok(JSON.stringify(state.findings).includes(FINDING), "the finding is not on record");
} finally {
  proxy.close();
  model.close();
  await server.stop();
}
