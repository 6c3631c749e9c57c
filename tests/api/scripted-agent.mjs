// An agent program for `inquest agents run`. It records what it was given in FOLDER, and works through MCP.
//
//   node scripted-agent.mjs FOLDER COORDINATOR_PLAN INVESTIGATOR_PLAN MCP_CONFIG PROMPT

import { spawn } from "node:child_process";
import { readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { connectHttp } from "../support/agents.mjs";

const [folder, coordinatorPlan, investigatorPlan, configPath] = process.argv.slice(2);
const { INQUEST_ROLE: role, INQUEST_STREAM: stream } = process.env;
const server = JSON.parse(readFileSync(configPath, "utf8")).mcpServers.inquest;
const token = server.headers.Authorization.replace("Bearer ", "");

function record(descendants = []) {
  const file = join(folder, stream ?? role);
  const given = { token, url: server.url, mode: statSync(configPath).mode & 0o777, args: process.argv.slice(2), env: process.env };
  writeFileSync(file, JSON.stringify({ ...given, pids: [process.pid, ...descendants] }));
  renameSync(file, `${file}.json`);
}

async function coordinate(agent) {
  const { streams } = await agent.call("get_briefing");
  for (const { key, owner } of streams) {
    if (owner?.endsWith("investigator (agent)")) await agent.call("ask_question", { stream: key, text: "Are the targets up?" });
  }
  let inbox;
  do inbox = await agent.call("wait_for_questions", { until_all_answered: true });
  while (inbox.open_questions.length > 0);
  await agent.call("write_note", { text: "Every stream has answered." });
}

async function investigate(agent) {
  for (;;) {
    const { questions, dismissed } = await agent.call("wait_for_questions");
    if (dismissed) return;
    for (const { id: question } of questions) {
      const { id } = await agent.call("run_query", { query: "up", from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" });
      await agent.call("answer_question", { id: question, text: "They are up.", evidence: [id] });
    }
  }
}

const plans = {
  async work() {
    record();
    const agent = await connectHttp(server.url, token);
    await agent.call("get_instructions");
    console.log(`\x1b[31mred\x1b[0m \x1b[2J\rCoordinator: finished ${token}`);
    console.error("a warning");
    await (role === "coordinator" ? coordinate(agent) : investigate(agent));
    await agent.client.close();
  },
  crash() {
    record();
    process.exit(3);
  },
  /** Never ends, and has two descendants that ignore SIGTERM: one in its process group, and one outside. */
  hang() {
    const start = (detached) => spawn("sh", ["-c", "trap '' TERM; exec sleep 600"], { detached, stdio: "ignore" }).pid;
    record(process.platform === "linux" ? [start(false), start(true)] : [start(false)]);
    setInterval(() => console.log("waiting"), 200);
  },
};
await plans[role === "coordinator" ? coordinatorPlan : investigatorPlan]();
