// A model that makes a fixed list of tool calls. It speaks OpenAI's Responses and Chat Completions APIs, and Google's Gemini API.
// Each protocol lists the tools and the results in a request, and builds the events of a reply that makes a call or ends the turn.

import { startSource } from "../browser/stub.mjs";

const LAST_WORDS = "The script has ended.";

const responses = {
  listTools(request) {
    const entries = [request, ...request.input].flatMap(({ tools = [] }) => tools);
    return entries.flatMap((entry) => entry.tools?.map(({ name }) => ({ name, namespace: entry.name })) ?? [{ name: entry.name }]);
  },
  listResults: ({ input }) => input.filter(({ type }) => type === "function_call_output").map(({ output }) => output),
  buildEvents(call) {
    const item = call
      ? { type: "function_call", call_id: call.id, ...call.tool, arguments: JSON.stringify(call.input) }
      : { type: "message", role: "assistant", id: "message", content: [{ type: "output_text", text: LAST_WORDS }] };
    const response = { id: "response" };
    return [{ type: "response.created", response }, { type: "response.output_item.done", item }, { type: "response.completed", response }];
  },
};

const chatCompletions = {
  listTools: ({ tools = [] }) => tools.map((tool) => tool.function),
  listResults: ({ messages }) => messages.filter(({ role }) => role === "tool").map(({ content }) => content),
  buildEvents(call) {
    const delta = call
      ? { tool_calls: [{ index: 0, id: call.id, type: "function", function: { name: call.tool.name, arguments: JSON.stringify(call.input) } }] }
      : { content: LAST_WORDS };
    const choices = [{ delta: { role: "assistant", ...delta } }, { delta: {}, finish_reason: call ? "tool_calls" : "stop" }];
    return choices.map((choice) => ({ choices: [{ index: 0, ...choice }] }));
  },
};

const gemini = {
  listTools: ({ tools = [] }) => tools.flatMap(({ functionDeclarations = [] }) => functionDeclarations),
  listResults: ({ contents }) => contents.flatMap(({ parts }) => parts).flatMap((part) => part.functionResponse?.response ?? []),
  buildEvents(call) {
    // Gemini CLI tells its model to set this field on a call that depends on an earlier one.
    const part = call ? { functionCall: { name: call.tool.name, args: { ...call.input, wait_for_previous: true } } } : { text: LAST_WORDS };
    return [{ candidates: [{ content: { role: "model", parts: [part] }, finishReason: "STOP" }], usageMetadata: { promptTokenCount: 1, totalTokenCount: 2 } }];
  },
};

function detectProtocol(request) {
  if (request.input) return responses;
  return request.messages ? chatCompletions : gemini;
}

/**
 * Makes the calls of `script`, and ends a conversation early if it is not offered the next tool.
 * It keeps the names of all tools in `offered`, and the results of the longest conversation as JSON in `results`.
 * @param {{ name: string, input: object }[]} script
 */
export async function startScriptedModel(script) {
  const model = { offered: new Set(), results: [] };
  const server = await startSource(({ method }, response, body) => {
    if (method !== "POST") return response.writeHead(404).end();
    const request = JSON.parse(body);
    const protocol = detectProtocol(request);
    const [tools, results] = [protocol.listTools(request).filter(({ name }) => name), protocol.listResults(request)];
    for (const { name } of tools) model.offered.add(name);
    if (results.length > model.results.length) model.results = results.map((result) => JSON.stringify(result));

    const step = script[results.length];
    // Each program puts its own prefix before a tool's name.
    const tool = step && tools.find(({ name }) => name.endsWith(step.name));
    const events = protocol.buildEvents(tool && { id: `call_${results.length}`, tool, input: step.input });
    response.writeHead(200, { "content-type": "text/event-stream" }).end(events.map((event) => `data: ${JSON.stringify(event)}\n\n`).join(""));
  });
  return Object.assign(model, server);
}
