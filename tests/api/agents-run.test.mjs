// `inquest agents run` with a scripted agent, and the routes behind it.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { createToken, restClient } from "../support/agents.mjs";
import { until } from "../browser/desk.mjs";
import { startSolo } from "../support/forms.mjs";
import { inquest, scratchFolder } from "../support/operator.mjs";
import { sample, startPrometheusRoom, startSource } from "../browser/stub.mjs";

const SCRIPT = fileURLToPath(new URL("scripted-agent.mjs", import.meta.url));
const query = { query: "up", from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" };
let instance, ada, ben;

before(async () => {
  instance = await startPrometheusRoom(async (_, response) => {
    response.writeHead(200, { "content-type": "application/json" }).end(await sample("prometheus3/range.json"));
  });
  ada = createToken(instance.data, "Ada's script", { user: "Ada" });
  ben = createToken(instance.data, "Ben's script", { user: "Ben" });
});
after(() => instance?.stop());

/** Ada's incident, with the streams `prometheus` and `second`. `as` gives a token's client for it. */
async function openIncident(fields = {}) {
  const { slug } = await restClient(instance.address, ada).call("/incidents", { title: "Checkout fails", ...fields });
  const as = (token) => restClient(instance.address, token, `/incidents/${slug}`);
  await as(ada).call("/streams", { name: "Second", source: "prometheus" });
  const owners = async () => (await as(ada).call("/streams")).items.map(({ owner }) => owner ?? null);
  return { slug, as, owners };
}

/** Starts the command. `plans` are those of the coordinator and the investigators in the script. */
async function startRun(t, { slug }, { plans = [], flags = [], server = instance.address, token = ada, command, launcher = [] }) {
  const folder = await scratchFolder(t);
  const program = command ?? [process.execPath, SCRIPT, folder, ...plans, "{mcp_config}", "{prompt}", "--url={mcp_url}", "$HOME; *"];
  const env = { ...process.env, INQUEST_SERVER: server, INQUEST_TOKEN: token, COPY_OF_TOKEN: `Bearer ${token}`, TMPDIR: folder };
  delete env.INQUEST_TEST_DATABASE; // The script imports helpers that would start a database of their own.
  const [executable, ...args] = [...launcher, process.env.INQUEST_BIN, "agents", "run", slug, ...flags, "--", ...program];
  const child = spawn(executable, args, { env });
  t.after(() => child.kill());
  let output = "";
  for (const pipe of [child.stdout, child.stderr]) pipe.setEncoding("utf8").on("data", (text) => (output += text));
  const list = (pattern) => readdirSync(folder).filter((name) => pattern.test(name));
  const agents = () => list(/^(?!inquest-mcp-).*\.json$/).map((name) => JSON.parse(readFileSync(join(folder, name), "utf8")));
  return {
    child,
    agents,
    configs: () => list(/^inquest-mcp-/),
    started: () => until("three agents", () => agents().length === 3),
    ended: once(child, "close").then(([code]) => ({ code, output })),
  };
}

function listTokens(...flags) {
  const { status, stdout, stderr } = inquest(["token", "list", "--data", instance.data, ...flags]);
  assert.equal(status, 0, stderr);
  return stdout.trim().split("\n").slice(1);
}

function isRunning(pid) {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

/** Waits for the exit code, and checks that no token, file or process is left. Returns the output. */
async function expectCleanEnd(incident, run, expectedCode) {
  const { code, output } = await run.ended;
  assert.equal(code, expectedCode, output);
  assert.deepEqual(listTokens("--incident", incident.slug), [], output);
  assert.deepEqual(run.configs(), []);
  for (const { token, pids } of run.agents()) {
    assert.equal((await incident.as(token).send("/briefing")).status, 401);
    await until("the agent's processes to end", () => !pids.some(isRunning));
  }
  return output;
}

/** Forwards to the server, unless `intercept(request, forward)` returns a status to answer with. */
async function startProxy(t, intercept) {
  const proxy = await startSource(async (request, response, body) => {
    const headers = Object.fromEntries(Object.entries(request.headers).filter(([name]) => ["authorization", "idempotency-key"].includes(name)));
    const forward = () => fetch(`${instance.address}${request.url}`, { method: request.method, headers, body: body || undefined });
    const status = await intercept({ url: request.url, body }, forward);
    if (status) return response.writeHead(status).end();
    const reply = await forward();
    response.writeHead(reply.status).end(await reply.text());
  });
  t.after(() => proxy.close());
  return proxy.address;
}

test("a team works through MCP, each agent with its own connection, and can be started again", async (t) => {
  const incident = await openIncident({ solo: true });
  await incident.as(ada).call("/streams/prometheus/claim", {});
  const owners = await incident.owners();
  assert.equal(owners[0], "Ada");
  const run = await startRun(t, incident, { plans: ["work", "work"] });
  const output = await expectCleanEnd(incident, run, 0);
  assert.deepEqual(await incident.owners(), owners);

  const agents = run.agents();
  assert.deepEqual(agents.map(({ env }) => `${env.INQUEST_ROLE} ${env.INQUEST_STREAM}`), ["coordinator undefined", "investigator prometheus", "investigator second"]);
  assert.equal(new Set(agents.map(({ token }) => token)).size, 3);
  assert.equal(new Set(agents.map(({ env }) => env.INQUEST_PROMPT)).size, 3);
  for (const { token, url, mode, args, env } of agents) {
    assert.deepEqual([mode, url, env.INQUEST_TOKEN], [0o600, `${instance.address}/mcp`, token]);
    assert.deepEqual(args.slice(3), [env.INQUEST_MCP_CONFIG, env.INQUEST_PROMPT, `--url=${url}`, "$HOME; *"]);
    assert.ok(!JSON.stringify(env).includes(ada), "the personal token is not inherited");
    assert.ok(!output.includes(token));
  }
  for (const label of ["prometheus", "second"]) {
    const steps = ["started", "query run E-\\d", "answered Q-\\d", "finished$"].map((step) => `^${label}: ${step}`);
    assert.match(output, new RegExp(steps.join("[^]*"), "m"));
    assert.ok(output.includes(`${label} | red \ufffdCoordinator: finished inq_…\n`), output);
    assert.ok(output.includes(`${label} | a warning\n`));
  }
  assert.match(output, /^Coordinator: question Q-1: Are the targets up\?$/m);
  assert.equal(output.match(/: token revoked$/gm).length, 3);

  // The first run dismissed these streams, which must not stop their next agents.
  const next = await incident.as(ada).call("/agents", { name: "Next", stream: "second" });
  assert.equal((await incident.as(next.token).call("/inbox?wait_secs=0")).dismissed, false);
});

test("after the coordinator crashes, investigators that ignore their dismissal are stopped", async (t) => {
  const incident = await openIncident();
  const run = await startRun(t, incident, { plans: ["crash", "hang"], flags: ["--grace", "1"] });
  const output = await expectCleanEnd(incident, run, 1);
  assert.match(output, /^Coordinator: failed with exit status: 3$/m);
  assert.match(output, /^second: stopped$/m);
});

test("after every investigator crashes, the coordinator is stopped and solo mode can still start", async (t) => {
  const incident = await openIncident();
  const run = await startRun(t, incident, { plans: ["hang", "crash"], flags: ["--grace", "0"] });
  assert.match(await expectCleanEnd(incident, run, 1), /^Coordinator: stopped$/m);
  await startSolo(instance.ada, incident.slug);
});

for (const [signal, code] of Object.entries({ SIGINT: 130, SIGTERM: 143, SIGHUP: 129 })) {
  test(`${signal} stops the agents and their descendants, although nobody reads the output`, async (t) => {
    const incident = await openIncident();
    const run = await startRun(t, incident, { plans: ["hang", "hang"] });
    run.child.stdout.destroy();
    run.child.stderr.destroy();
    await run.started();
    assert.equal(listTokens("--incident", incident.slug).length, 3);
    run.child.kill(signal);
    await expectCleanEnd(incident, run, code);
    assert.deepEqual(await incident.owners(), [null, null]);
  });
}

test("under nohup, a hang-up stops nothing", async (t) => {
  const incident = await openIncident();
  const run = await startRun(t, incident, { plans: ["hang", "hang"], launcher: ["nohup"] });
  await run.started();
  // The exit code tells which signal came first among those that it listens to.
  run.child.kill("SIGHUP");
  assert.equal(listTokens("--incident", incident.slug).length, 3);
  run.child.kill("SIGTERM");
  await expectCleanEnd(incident, run, 143);
});

test("kill -9 leaves no file with a token", async (t) => {
  const run = await startRun(t, await openIncident(), { plans: ["hang", "hang"] });
  await run.started();
  const agentPids = run.agents().flatMap(({ pids }) => pids);
  t.after(() => agentPids.filter(isRunning).forEach((pid) => process.kill(pid, "SIGKILL")));
  assert.equal(run.configs().length, 3);
  run.child.kill("SIGKILL");
  await until("the files to be removed", () => run.configs().length === 0, 10_000);
});

test("Ctrl+C while a token is being created revokes that one too", async (t) => {
  const incident = await openIncident();
  const server = await startProxy(t, ({ body }) => {
    if (body.includes("prometheus investigator")) run.child.kill("SIGINT");
  });
  const run = await startRun(t, incident, { plans: ["hang", "hang"], server });
  assert.match(await expectCleanEnd(incident, run, 130), /^prometheus: token revoked$/m);
});

test("a missing program, or a command with the personal token, gets no token", async (t) => {
  const incident = await openIncident();
  for (const [command, cause] of [[["no-such-agent"], /there is no program "no-such-agent"/], [["echo", `--token=${ada}`], /contains your personal token/]]) {
    const output = await expectCleanEnd(incident, await startRun(t, incident, { command }), 1);
    assert.match(output, cause);
    assert.doesNotMatch(output, /revoked|inq_/);
  }
});

test("the tokens of a program that cannot start are revoked", async (t) => {
  const incident = await openIncident();
  const program = join(await scratchFolder(t), "agent");
  writeFileSync(program, "#!/no/such/interpreter\n", { mode: 0o700 });
  const output = await expectCleanEnd(incident, await startRun(t, incident, { command: [program] }), 1);
  assert.match(output, /^Coordinator: could not start/m);
  assert.equal(output.match(/: token revoked$/gm).length, 3);
});

test("if a colleague takes a stream during start-up, they keep it and the earlier tokens are revoked", async (t) => {
  const incident = await openIncident();
  const server = await startProxy(t, async ({ body }) => {
    if (body.includes("second investigator")) await incident.as(ben).call("/streams/second/claim", {});
  });
  const run = await startRun(t, incident, { plans: ["hang", "hang"], server });
  const output = await expectCleanEnd(incident, run, 1);
  assert.match(output, /because: .*Ben owns the stream second/);
  assert.equal(output.match(/: token revoked$/gm).length, 2);
  assert.deepEqual([run.agents(), await incident.owners()], [[], [null, "Ben"]]);
});

test("a colleague's stream is skipped unless it is taken over, and then goes back", async (t) => {
  const incident = await openIncident();
  await incident.as(ada).call("/streams", { name: "People" });
  await incident.as(ben).call("/streams/second/claim", {});
  const runWith = async (flags, code) => expectCleanEnd(incident, await startRun(t, incident, { command: ["true"], flags }), code);
  assert.match(await runWith([], 0), /^second: skipped: Ben owns it\npeople: skipped: it has no source$/m);
  assert.match(await runWith(["--stream", "second"], 1), /Ben owns it[^]*--take-over/);
  assert.match(await runWith(["--stream", "third"], 1), /no stream "third"/);
  const output = await runWith(["--stream", "second", "--take-over"], 0);
  assert.match(output, /^second: taken over from Ben$/m);
  assert.doesNotMatch(output, /^prometheus/m);
  assert.deepEqual(await incident.owners(), [null, "Ben", null]);
});

test("a lost reply leaves no token behind, and a failed revocation is retried", async (t) => {
  const incident = await openIncident();
  const seen = new Set();
  const server = await startProxy(t, async ({ url, body }, forward) => {
    if (!body || seen.has(body)) return undefined;
    seen.add(body);
    if (url.endsWith("/agents")) await forward();
    return 502;
  });
  await expectCleanEnd(incident, await startRun(t, incident, { command: ["true"], flags: ["--stream", "second"], server }), 0);
  assert.deepEqual(await incident.owners(), [null, null]);
});

test("a token that could not be revoked is named, with a command that revokes it", async (t) => {
  const incident = await openIncident();
  let isBlocked = true;
  const server = await startProxy(t, ({ url }) => (isBlocked && url.endsWith("/revocations") ? 403 : undefined));
  const run = await startRun(t, incident, { command: ["true"], server });
  const { code, output } = await run.ended;
  assert.deepEqual([code, listTokens("--incident", incident.slug).length], [1, 3]);
  isBlocked = false;
  for (const command of output.match(/agents revoke \w+ --server [^;\s]+/g)) {
    const child = spawn(process.env.INQUEST_BIN, command.split(" "), { env: { INQUEST_TOKEN: ada }, stdio: "ignore" });
    assert.deepEqual(await once(child, "close"), [0, null]);
  }
  assert.deepEqual(listTokens("--incident", incident.slug), []);
});

test("revoking the personal token ends its agents and frees their streams", async (t) => {
  const incident = await openIncident();
  const token = createToken(instance.data, "Revoked soon", { user: "Ada" });
  const run = await startRun(t, incident, { plans: ["hang", "hang"], token });
  await run.started();
  assert.equal(inquest(["token", "revoke", "Revoked soon", "--data", instance.data]).status, 0);
  assert.match(await expectCleanEnd(incident, run, 1), /^second: stopped, because its token has expired or been revoked$/m);
  assert.deepEqual(await incident.owners(), [null, null]);
});

test("an agent's token has at most the lifetime and the budget of the personal token", async () => {
  const { as } = await openIncident();
  const person = as(createToken(instance.data, "Brief", { user: "Ada", hours: 1, budget: 1 }));
  const first = await person.call("/agents", { name: "First", stream: "prometheus", hours: 24 });
  const second = await person.call("/agents", { name: "Second", stream: "second" });
  const expiry = async (client) => (await client.call("/briefing")).you.token_expires_at;
  assert.deepEqual([first.expires_at, await expiry(as(first.token))], [await expiry(person), await expiry(person)]);
  await as(first.token).call("/queries", query);
  assert.equal((await as(second.token).send("/queries", query)).body.code, "budget_exhausted");
  assert.equal((await person.send("/agents", { name: "Lasting", hours: 25 })).status, 422);
});

test("an investigator connects an agent only to a stream that is theirs or free, and revokes only their own", async () => {
  const { as, owners } = await openIncident();
  const adas = await as(ada).call("/agents", { name: "Ada's", stream: "prometheus" });
  await as(ben).call("/streams/second/claim", {});
  for (const body of [{}, { stream: "prometheus", take_over: true }]) {
    assert.equal((await as(ben).send("/agents", { name: "Ben's", ...body })).status, 403);
  }
  const bens = await as(ben).call("/agents", { name: "Ben's", stream: "second" });
  const revoke = async ({ token_id }) => (await restClient(instance.address, ben).send("/agents/revocations", { token_id })).status;
  assert.equal(await revoke(adas), 404);
  assert.deepEqual((await as(ben).call("/agents")).active_tokens, [bens.token_id]);
  // The People page returns the stream too.
  await instance.ada.send("revoke-token", { id: bens.token_id });
  assert.deepEqual(await owners(), ["Ada's (agent)", "Ben"]);
  assert.equal(await revoke(bens), 200);
});

test("a borrowed stream returns to a person's own agent only if that can still use it", async () => {
  const meanwhile = {
    "Waiting agent": [() => {}, [null, "Waiting agent"]],
    "Moved agent": [(agent) => agent.call("/join", { stream: "prometheus" }), ["Moved agent", null]],
    "Revoked agent": [() => assert.equal(inquest(["token", "revoke", "Revoked agent", "--data", instance.data]).status, 0), [null, null]],
  };
  for (const [name, [change, expected]] of Object.entries(meanwhile)) {
    const { as, owners } = await openIncident();
    const agent = as(createToken(instance.data, name, { user: "Ben", agent: true }));
    await agent.call("/join", { stream: "second" });
    const { token_id } = await as(ada).call("/agents", { name: "Borrower", stream: "second", take_over: true });
    await change(agent);
    await restClient(instance.address, ada).call("/agents/revocations", { token_id });
    assert.deepEqual(await owners(), expected, name);
  }
});
