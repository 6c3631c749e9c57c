// An MCP source calls only its allowed tools, once and on request, within the limits of any source.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { checkSource, connect, describeSource } from "../support/connected.mjs";
import { until } from "../browser/desk.mjs";
import { runWithConfig } from "../support/metrics-stub.mjs";
import { scratchFolder } from "../support/operator.mjs";
import { SESSIONLESS_VERSION, buildResult, formatEvent, startMcpServer, startStream } from "./mcp-stub.mjs";

const allow = (server, names, ...keys) => describeSource("mcp", server.url, `tools = ${JSON.stringify(names)}`, ...keys);
const greet = ({ id, send }) => send(buildResult(id, "hello"));
/** Skips sessions that were never used: after a handshake times out, the client does not know the ID. */
const waitForClose = ({ log, sessions }) => until("closed sessions", () => log.every(({ headers }) => !sessions.has(headers["mcp-session-id"])));
const describeError = (result) => JSON.stringify(result.error);

/** Writes `text` until the client hangs up. */
function flood(response, text) {
  // A write can finish at once, so each waits a turn. Otherwise the event loop would never see the hang-up.
  const write = () => response.destroyed || response.write(text.repeat(1000), () => setImmediate(write));
  write();
}

test("servers of every version and style", async (t) => {
  const styles = {
    json: {},
    stream: { streams: true },
    stateless: { hasSessions: false, streams: true },
    oldest: { version: "2025-03-26" },
    newest: { version: SESSIONLESS_VERSION },
    "newest-stream": { version: SESSIONLESS_VERSION, streams: true },
  };
  // Encoding it again would change its spaces, its escape and its number.
  const write = (id) => `{ "result": {"content":[{"type":"text","text":"caf\\u00e9"}], "x": 1.50}, "id": ${id}, "jsonrpc": "2.0" }`;
  const servers = {};
  for (const [name, style] of Object.entries(styles)) {
    servers[name] = await startMcpServer(t, { drop: greet, find: ({ id, send }) => send(write(id)) }, style);
  }
  const keys = ['params = { toolsets = "core" }', 'headers = { X-Tenant = "shop" }'];
  const { query, read, rest } = await connect(t, Object.fromEntries(Object.entries(servers).map(([name, server]) => [name, allow(server, ["find"], ...keys)])));

  for (const [name, server] of Object.entries(servers)) {
    await t.test(name, async () => {
      const result = await query(name, 'find { "region": "eu" }');
      assert.equal(result.outcome, "value", describeError(result));
      const [call, ...repeats] = server.listCalls();
      assert.deepEqual([call.params.name, call.params.arguments, repeats], ["find", { region: "eu" }, []]);
      assert.equal(await read(`${result.id}/raw`), write(call.id));
      if (name.startsWith("newest")) assert.deepEqual([call.headers["mcp-name"], call.headers["mcp-param-region"]], ["find", "eu"]);

      const { tools } = await rest.call(`/source?stream=${name}`);
      assert.deepEqual(tools.map((tool) => [tool.name, tool.description]), [["find", "Describes find."]]);
      await waitForClose(server);
      for (const { verb, url, headers, params } of server.log) {
        assert.notEqual(verb, "GET");
        assert.deepEqual([url, headers["x-tenant"]], ["/mcp/?toolsets=core", "shop"]);
        assert.deepEqual(params?.capabilities ?? params?._meta?.["io.modelcontextprotocol/clientCapabilities"] ?? {}, {});
      }
    });
  }
});

test("only allowed tools are called, and only on request", async (t) => {
  const server = await startMcpServer(t, { find: greet, drop: greet, find_all: greet });
  const { ada, slug, rest, query } = await connect(t, { tools: allow(server, ["find"]) });
  for (const text of ["drop", "Find {}", "find_all", "fin", "find* {}", "find\u200b", 'drop {"name":"find"}']) {
    const { status, body } = await rest.send("/queries", { stream: "tools", query: text });
    assert.ok(status >= 400, text);
    assert.match(JSON.stringify(body), /is not allowed/);
    assert.match(JSON.stringify(await ada.send("run-query", { slug, stream: "tools", language: "mcp", text, from: "now-1h", to: "now" })), /tool_not_allowed/);
  }
  for (const text of ["find [1]", "find {} drop {}", '{"name":"drop"}']) {
    assert.ok((await rest.send("/queries", { stream: "tools", query: text })).status >= 400, text);
  }
  await rest.send("/analyses/queries", { analysis: "changes", stream: "tools" });
  assert.deepEqual(server.listCalls(), []);

  const { id } = await query("tools", 'find {"name":"drop"}');
  await assert.rejects(ada.send("pin-watch", { slug, evidence: id, every_secs: 60 }), /never called automatically/);
  assert.ok((await rest.send(`/evidence/${id}/comparison`, { with: "previous_day" })).status >= 400);
  assert.deepEqual(server.listCalls().map((call) => call.params.name), ["find"]);
});

test("faults", async (t) => {
  const notification = formatEvent({ jsonrpc: "2.0", method: "notifications/progress", params: { progressToken: 0, progress: 1 } });
  const elsewhere = await startMcpServer(t, { greet });
  const faults = {
    expired: [({ response }) => response.writeHead(404).end(), /no longer knows the session/],
    broken: [({ response }) => startStream(response).write("id: 1\nretry: 1\ndata:\n\n", () => response.destroy()), /closed the connection/],
    unanswered: [({ response }) => startStream(response).end("id: 1\nretry: 1\ndata:\n\n"), /without a reply/],
    accepted: [({ response }) => response.writeHead(202).end(), /no reply/],
    misaddressed: [({ send }) => send(buildResult(999, "for another request")), /no reply/],
    redirected: [({ response }) => response.writeHead(307, { location: elsewhere.url }).end(), /redirect was not followed/],
    large: [({ id, send }) => send(buildResult(id, "x".repeat(2 ** 20))), /larger than 1 MiB/],
    notifications: [({ response }) => flood(startStream(response), notification), /larger than 1 MiB/],
    endless_event: [({ response }) => flood(startStream(response), "data: more and more"), /larger than 1 MiB/],
    requests: [({ response }) => flood(startStream(response), formatEvent({ jsonrpc: "2.0", id: 1, method: "ping" })), /more than 16 requests/],
    input: [({ id, send }) => send({ jsonrpc: "2.0", id, result: { resultType: "input_required", requestState: "again" } }), /input/],
  };
  const tools = Object.fromEntries(Object.entries(faults).map(([name, [tool]]) => [name, tool]));
  const requests = ["sampling/createMessage", "elicitation/create", "roots/list"];
  const listAnswers = () => server.log.filter(({ id, method }) => requests.includes(id) && !method);
  tools.ask = async ({ id, response }) => {
    startStream(response).write(requests.map((method) => formatEvent({ jsonrpc: "2.0", id: method, method, params: {} })).join(""));
    await until("answers", () => listAnswers().length === requests.length);
    response.end(formatEvent(buildResult(id, "done without them")));
  };
  tools.link = ({ id, send }) => send({ jsonrpc: "2.0", id, result: { content: [{ type: "resource_link", name: "more", uri: elsewhere.url }] } });
  tools.hang = ({ response }) => startStream(response).write(notification);
  const server = await startMcpServer(t, tools);
  const { ada, slug, rest, query } = await connect(t, {
    tools: allow(server, Object.keys(tools), "policy = { max_body_mib = 1 }"),
    hasty: allow(server, ["hang"], "policy = { timeout_secs = 1 }"),
  });

  for (const [name, [, message]] of Object.entries(faults)) {
    await t.test(`${name} fails after one call`, async () => {
      const result = await query("tools", name);
      assert.equal(result.outcome, "failed");
      assert.match(describeError(result), message);
      await waitForClose(server);
      assert.equal(server.listCalls(name).length, 1);
    });
  }

  await t.test("the server's requests are declined", async () => {
    assert.equal((await query("tools", "ask")).outcome, "value");
    assert.deepEqual(listAnswers().map(({ error, result }) => [error.code, result]), requests.map(() => [-32601, undefined]));
  });

  await t.test("a cancelled call is cancelled at the server", async () => {
    const { id } = await query("tools", "hang", { wait_secs: 0 });
    const call = await until("the call", () => server.listCalls("hang")[0]);
    await ada.send("cancel-query", { slug, evidence: id });
    await waitForClose(server);
    const [cancellation, deletion] = server.log.filter(({ headers }) => headers["mcp-session-id"] === call.headers["mcp-session-id"]).slice(-2);
    assert.deepEqual([cancellation.method, cancellation.params.requestId, deletion.verb], ["notifications/cancelled", call.id, "DELETE"]);
  });

  await t.test("a stream without an end hits the time limit", async () => {
    assert.match(describeError(await query("hasty", "hang")), /did not respond within 1 s/);
    await waitForClose(server);
  });

  await t.test("nothing is resumed or followed", async () => {
    await query("tools", "link");
    assert.deepEqual(server.log.filter(({ verb, method }) => verb === "GET" || method?.startsWith("resources/")), []);
    assert.deepEqual(elsewhere.log, []);
  });

  await t.test("a stressed source takes calls, but no repeat of a failed one", async () => {
    await rest.call("/source/mode", { stream: "tools", mode: "stressed", reason: "Overloaded." });
    assert.notEqual((await query("tools", "link")).outcome, "failed");
    assert.match(JSON.stringify((await rest.send("/queries", { stream: "tools", query: "input" })).body), /accepts no retries/);
    assert.equal(server.listCalls("input").length, 1);
  });
});

test("a pause during the handshake keeps the call from being sent", async (t) => {
  let pause;
  const intercept = ({ method }, response) => method === "notifications/initialized" && pause?.().then(() => response.writeHead(202).end());
  const server = await startMcpServer(t, { greet }, { intercept });
  const { rest, query } = await connect(t, { tools: allow(server, ["greet"]) });
  await until("the health check", () => server.log.some(({ verb }) => verb === "DELETE"));
  pause = () => rest.call("/source/mode", { stream: "tools", mode: "paused", reason: "Overloaded." });
  assert.match(describeError(await query("tools", "greet")), /paused/);
  await waitForClose(server);
  assert.deepEqual(server.listCalls(), []);
});

test("credentials are sent, rotated and never stored", async (t) => {
  const file = join(await scratchFolder(t), "token");
  await writeFile(file, "first-token-0123456789");
  const echo = ({ id, request, send }) => send(buildResult(id, JSON.stringify({ sent: request.headers.authorization })));
  const complain = ({ id, request, send }) => send(buildResult(id, `bad login ${atob(request.headers.authorization.slice(6))}`, { isError: true }));
  const cut = ({ request, response }) => startStream(response).end(`: ${request.headers.authorization}\n\n`);
  const server = await startMcpServer(t, { echo, complain, cut }, { streams: true });
  const sources = {
    bearer: allow(server, ["echo", "cut"], `auth = { bearer_file = "${file}" }`),
    basic: allow(server, ["complain"], 'auth = { basic = { user = "ada", password_env = "PASSWORD" } }'),
    signed: allow(server, ["echo"], 'auth = { sigv4 = { region = "eu-west-1", service = "es", access_key_env = "KEY", secret_key_env = "PASSWORD" } }'),
  };
  const { query, read } = await connect(t, sources, { PASSWORD: "hunter2", KEY: "AKID" });
  async function assertRedacted(stream, tool, secret) {
    const result = await query(stream, tool);
    const raw = await read(`${result.id}/raw`);
    assert.match(raw, /\[redacted\]/);
    assert.doesNotMatch(raw + JSON.stringify(result), secret);
  }
  await assertRedacted("bearer", "echo", /0123456789/);
  await writeFile(file, 'second-"token"-0123456789');
  await assertRedacted("bearer", "echo", /0123456789/);
  await assertRedacted("bearer", "cut", /0123456789/);
  await assertRedacted("basic", "complain", /hunter2/);
  await query("signed", "echo");
  const [first, second, signed] = server.listCalls("echo").map((call) => call.headers.authorization);
  assert.deepEqual([first, second], ["Bearer first-token-0123456789", 'Bearer second-"token"-0123456789']);
  assert.match(signed, /^AWS4-HMAC-SHA256 Credential=AKID\/.*mcp-session-id/);
});

test("a credential is removed in every encoding that a reply may have", async (t) => {
  const token = "Zk9+q7Lm/Xw2Rt8Yv4Bn6Hc1Jd3==";
  const repeat = (encode, more) => ({ id, request, send }) => send(JSON.stringify(buildResult(id, "sent HEADER", more)).replace("HEADER", encode(request.headers.authorization)));
  const tools = {
    plus: repeat((header) => header.replace("+", "\\u002B"), { isError: true }),
    equals: repeat((header) => header.replaceAll("=", "\\u003d")),
    nested: repeat((header) => header.replace("/", "\\\\u002f")),
    percent: repeat(encodeURIComponent),
  };
  const server = await startMcpServer(t, tools);
  const { query, read } = await connect(t, { tools: allow(server, Object.keys(tools), 'auth = { bearer_env = "TOKEN" }') }, { TOKEN: token });
  for (const tool of Object.keys(tools)) {
    const result = await query("tools", tool);
    const stored = (await read(`${result.id}/raw`)) + JSON.stringify(result);
    assert.match(stored, /\[redacted\]/, tool);
    assert.doesNotMatch(stored, /Xw2Rt8Yv4/, tool);
  }
});

test("a source that has no tools yet lists the server's, and calls none", async (t) => {
  const server = await startMcpServer(t, { drop: greet, find: greet });
  const config = `[[source]]\nname = "warehouse"\nkind = "mcp"\nurl = "${server.url}"\n`;
  for (const keys of ["", "tools = []\n"]) {
    const { code, output } = await runWithConfig(t, config + keys, ["source", "describe", "warehouse"]);
    assert.equal(code, 0, output);
    assert.match(output, /^drop: not allowed\nfind: not allowed\nNo tool is allowed yet\./);
  }
  assert.deepEqual(server.listCalls(), []);
});

test("the command line checks and describes a source without calling a tool", async (t) => {
  const server = await startMcpServer(t, { drop: greet, find: greet });
  const healthy = await checkSource(t, allow(server, ["find"]));
  assert.equal(healthy.code, 0, healthy.output);
  assert.match(healthy.output, /version: stub 1\.2.*allowed tools: find/s);
  assert.doesNotMatch(healthy.output, /longest window|points per series/);

  const folder = await scratchFolder(t);
  const lacking = await checkSource(t, allow(server, ["find", "fnid"]), { folder });
  assert.equal(lacking.code, 2);
  assert.match(lacking.output, /has no tool named fnid\n/);
  const { stdout } = await promisify(execFile)(process.env.INQUEST_BIN, ["source", "describe", "source", "--config", join(folder, "inquest.toml")]);
  assert.match(stdout, /^find: allowed\n {2}Describes find\.\n {2}Arguments: \{.*\}\nfnid: allowed, but the server does not have it\ndrop: not allowed\n$/);
  assert.deepEqual([server.listCalls(), server.sessions.size], [[], 0]);

  const sendJson = (response, message) => response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify(message));
  const faults = [
    [(_, response) => response.writeHead(401).end("no token"), /credentials/],
    [(_, response) => response.writeHead(200).end("<html>Sign in</html>"), /check failed/],
    [({ id, method }, response) => method === "tools/list" && sendJson(response, { jsonrpc: "2.0", id, result: { tools: [], nextCursor: "1" } }), /more than 100 pages/],
  ];
  for (const [intercept, message] of faults) {
    const { code, output } = await checkSource(t, allow(await startMcpServer(t, { find: greet }, { intercept }), ["find"]));
    assert.equal(code, 2, output);
    assert.match(output, message);
  }
});

test("mistakes in the configuration are explained", async (t) => {
  const server = await startMcpServer(t, { find: greet });
  const mistakes = [
    [describeSource("mcp", server.url), /tools must name the tools/],
    [allow(server, []), /tools must name the tools/],
    [allow(server, ["list_*"]), /wildcards are not supported/],
    [allow(server, ["find "]), /not a tool's name/],
    ['kind = "mcp"\ncommand = "server"\ntools = ["find"]', /command is not supported.*Streamable HTTP/],
    [allow(server, ["find"], 'oauth = { client_id = "inquest" }'), /oauth is not supported/],
    [allow(server, ["find"], 'auth = { oauth = { client_id = "inquest" } }'), /OAuth is not supported/],
  ];
  for (const [source, message] of mistakes) {
    const { code, output } = await checkSource(t, source);
    assert.equal(code, 1, output);
    assert.match(output, message);
  }
  assert.deepEqual(server.log, []);
});
