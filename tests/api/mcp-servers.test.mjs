// The checks of `cargo xtask matrix`, against the replies that it recorded from real MCP servers and their back ends.

import assert from "node:assert/strict";
import { test } from "node:test";
import { readRecording, startMcpReplay } from "../support/mcp-replay.mjs";
import { listToolChecks } from "../matrix/tool-calls.mjs";
import { toolCases } from "../matrix/tool-cases.mjs";

for (const [name, cases] of Object.entries(toolCases)) {
  test(name, async (t) => {
    const { exchanges, backEnd } = await readRecording(name);
    const { url, calls, close } = await startMcpReplay(name);
    t.after(close);
    const askBackEnd = async (path) => backEnd[path] ?? assert.fail(`${path} was not recorded`);
    for (const checks of Object.values(await listToolChecks(t, cases, { url, proxy: { url, calls, exchanges }, askBackEnd }))) {
      for (const [title, check] of Object.entries(checks)) await t.test(title, check);
    }
  });
}
