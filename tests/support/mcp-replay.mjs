// An MCP server that repeats what a real one answered to `cargo xtask matrix`.

import { isDeepStrictEqual } from "node:util";
import { sample, startSource } from "../browser/stub.mjs";

const METHOD_NOT_FOUND = -32601;

/**
 * @typedef {{ name: string, arguments: object }} Call
 * @typedef {{ method: string, call?: Call, status: number, headers: Record<string, string>, body: string }} Exchange
 * @typedef {{ name: string, description?: string, inputSchema?: object, reply?: (toolArguments: object) => object }} Tool
 */

/**
 * Returns the exchanges with an MCP server, and the answers of its back end by request.
 * @param {string} name a file of tests/samples/mcp, without its extension
 * @returns {Promise<{ exchanges: Exchange[], backEnd: Record<string, unknown> }>}
 */
export async function readRecording(name) {
  return JSON.parse(await sample(`mcp/${name}.json`));
}

/** What identifies a JSON-RPC message in a recording. */
export function identifyMessage({ method, params }) {
  return { method, call: method === "tools/call" ? { name: params.name, arguments: params.arguments ?? {} } : undefined };
}

/** @param {Exchange[]} exchanges */
export function findExchange(exchanges, { method, call }) {
  return exchanges.find((exchange) => exchange.method === method && isDeepStrictEqual(exchange.call, call));
}

/** Gives the reply in a body another ID, and changes no other byte. */
export function replaceId(body, id) {
  return body.replace(/(?<=^(?:data: )?\{"jsonrpc":"2\.0","id":)\d+/m, JSON.stringify(id));
}

/** @param {Exchange} exchange */
export function readResult({ body }) {
  const lastEvent = body.match(/(?<=^data: ).*/gm)?.at(-1);
  return JSON.parse(lastEvent ?? body).result;
}

/**
 * Serves a recording until `close()`. `calls` collects every tool call. A call that was not recorded gets a JSON-RPC error.
 * @param {string} name as for `readRecording`
 * @param {Tool[]} tools are listed too, in place of recorded tools of the same name. `reply` returns a call's result, or a promise of it
 * @returns {Promise<{ url: string, calls: Call[], close(): void }>}
 */
export async function startMcpReplay(name, tools = []) {
  const { exchanges } = await readRecording(name);
  const calls = [];
  const findTool = (toolName) => tools.find((tool) => tool.name === toolName);
  const source = await startSource(async (request, response, body) => {
    if (request.url !== "/mcp") return response.writeHead(404).end("Not Found");
    if (request.method !== "POST") return response.writeHead(request.method === "DELETE" ? 200 : 405).end();
    const message = JSON.parse(body);
    const send = (fields) => response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify({ jsonrpc: "2.0", id: message.id, ...fields }));
    const { method, call } = identifyMessage(message);
    if (call) calls.push(call);

    const reply = call && findTool(call.name)?.reply;
    if (reply) return send({ result: await reply(call.arguments) });
    const recorded = findExchange(exchanges, { method, call });
    if (!recorded) return send({ error: { code: METHOD_NOT_FOUND, message: `${JSON.stringify(call ?? method)} was not recorded` } });
    if (method === "tools/list" && tools.length > 0) {
      const kept = readResult(recorded).tools.filter((tool) => !findTool(tool.name));
      return send({ result: { tools: [...kept, ...tools.map((tool) => ({ inputSchema: { type: "object" }, ...tool }))] } });
    }
    return response.writeHead(recorded.status, recorded.headers).end(replaceId(recorded.body, message.id));
  });
  return { url: `${source.address}/mcp`, calls, close: source.close };
}
