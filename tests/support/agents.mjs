// Tokens, a REST client, and MCP clients built on the official SDK.

import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { inquest } from "./operator.mjs";

const require = createRequire(new URL("../../app/web/package.json", import.meta.url));
/** The SDK is slow to load, and most test files need only REST. */
const loadSdk = () => ({ ...require("@modelcontextprotocol/client"), ...require("@modelcontextprotocol/client/stdio") });

/** Runs `inquest token create` with one flag for each entry of `flags`. A flag that is `true` takes no value. */
export function createToken(data, name, flags) {
  const args = Object.entries({ data, name, ...flags }).flatMap(([flag, value]) => (value === true ? [`--${flag}`] : [`--${flag}`, String(value)]));
  const { status, stdout, stderr } = inquest(["token", "create", ...args]);
  assert.equal(status, 0, stderr);
  return stdout.trim();
}

/** Sends a POST if there is a body, otherwise a GET. `send` returns any response; `call` expects success. */
export function restClient(address, token, prefix = "") {
  async function send(path, body, headers = {}) {
    const response = await fetch(`${address}/api/v1${prefix}${path}`, {
      method: body ? "POST" : "GET",
      headers: { ...(token && { authorization: `Bearer ${token}` }), ...headers },
      body: typeof body === "object" ? JSON.stringify(body) : body,
    });
    const isJson = response.headers.get("content-type")?.includes("json");
    return { status: response.status, headers: response.headers, body: await (isJson ? response.json() : response.text()) };
  }
  async function call(...request) {
    const { status, body } = await send(...request);
    assert.ok(status < 300, `${request[0]}: ${JSON.stringify(body)}`);
    return body;
  }
  return { send, call };
}

export function connectHttp(address, token, options = {}) {
  const { StreamableHTTPClientTransport } = loadSdk();
  const requestInit = { headers: { authorization: `Bearer ${token}` } };
  return connect(new StreamableHTTPClientTransport(new URL("/mcp", address), { requestInit }), options);
}

export function connectStdio(command, args, env, options = {}) {
  const { StdioClientTransport } = loadSdk();
  return connect(new StdioClientTransport({ command, args, env, stderr: "ignore" }), options);
}

export function connectBridge(address, token, options = {}) {
  return connectStdio(process.env.INQUEST_BIN, ["mcp", "--server", address], { INQUEST_TOKEN: token }, options);
}

/** `call` expects a result and `refuse` an error. Both check the default size limit. */
async function connect(transport, options) {
  const { Client } = loadSdk();
  const client = new Client({ name: "inquest-tests", version: "1" }, options);
  await client.connect(transport);
  const expecting = (isError) => async (name, args = {}) => {
    const result = await client.callTool({ name, arguments: args });
    const [{ text }] = result.content;
    assert.equal(result.isError, isError, `${name}: ${text}`);
    assert.ok(Buffer.byteLength(text) <= (args.max_bytes ?? 8000), `${name} returned ${text.length} characters`);
    return result.structuredContent;
  };
  return { client, call: expecting(false), refuse: expecting(true) };
}
