// Keeps what an MCP server and its back end answer, in the format of tests/support/mcp-replay.mjs.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { findExchange, identifyMessage, replaceId } from "../support/mcp-replay.mjs";
import { startSource } from "../browser/stub.mjs";

const selectHeaders = (entries) => Object.fromEntries(entries.filter(([name]) => /^(accept$|content-type$|mcp-)/.test(name)));

/**
 * A proxy for the MCP server at `url`, until the test `t` ends. `exchanges` has the first answer to each message, and `calls` every tool call.
 * It answers `refusedMethod` itself, with an error.
 */
export async function startMcpProxy(t, url, refusedMethod) {
  const exchanges = [];
  const calls = [];
  const proxy = await startSource(async (request, response, requestBody) => {
    const message = requestBody ? identifyMessage(JSON.parse(requestBody)) : undefined;
    if (message && message.method === refusedMethod) return response.writeHead(400).end();
    if (message?.call) calls.push(message.call);
    const forwarded = { method: request.method, headers: selectHeaders(Object.entries(request.headers)), body: requestBody || undefined };
    const answer = await fetch(new URL(request.url, url), forwarded);
    const headers = selectHeaders([...answer.headers]);
    const body = await answer.text();
    if (message && request.url === "/mcp" && !findExchange(exchanges, message)) {
      exchanges.push({ ...message, status: answer.status, headers, body: replaceId(body, 0) });
    }
    return response.writeHead(answer.status, headers).end(body);
  });
  t.after(() => proxy.close());
  return { url: `${proxy.address}/mcp`, exchanges, calls };
}

/** `ask(path)` returns the back end's JSON, and keeps it in `answers`. */
export function connectBackEnd(fetchBackEnd) {
  const answers = {};
  async function ask(path) {
    const response = await fetchBackEnd(path);
    assert.ok(response.ok, `${path}: ${response.status}`);
    answers[path] = await response.json();
    return answers[path];
  }
  return { ask, answers };
}

/** Writes each exchange and each answer on its own line, so that a diff shows which ones changed. */
export function saveRecording(name, exchanges, answers) {
  const exchangeLines = exchanges.map((exchange) => JSON.stringify(exchange));
  const answerLines = Object.entries(answers).map(([path, answer]) => `${JSON.stringify(path)}:${JSON.stringify(answer)}`);
  const text = `{"exchanges":[\n${exchangeLines.join(",\n")}\n],"backEnd":{\n${answerLines.join(",\n")}\n}}\n`;
  writeFileSync(new URL(`../samples/mcp/${name}.json`, import.meta.url), text);
}
