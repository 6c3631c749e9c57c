// Ctrl+C and some service managers signal a whole process group. The server's children must outlast that.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { signIn, until } from "../browser/desk.mjs";
import { inquest, openIncident, scratchFolder } from "../support/operator.mjs";
import { listProcesses } from "../stress/memory.mjs";
import { startService } from "./service.mjs";
import "../support/time-limits.mjs";

const password = "a password for tests";
const ROWS = 2_000_000;
const COUNT = `WITH RECURSIVE c(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM c LIMIT ${ROWS}) SELECT count(*) AS n FROM c`;

async function start(t, config = "", env = {}) {
  const folder = await scratchFolder(t);
  assert.equal(inquest(["user", "add", "Ada", "--data", folder], password).status, 0);
  const service = await startService(folder, config, { env, hasOwnGroup: true });
  const token = createToken(folder, "Script", { user: "Ada" });
  const ada = await signIn(service.address, "Ada", password);
  const slug = await openIncident(ada, "Stopping", { solo: "on", ...(config && { "sources[0]": "code" }) });
  return { service, folder, token, slug, rest: restClient(service.address, token, `/incidents/${slug}`) };
}

/** Starts a calculation, and waits for its process. */
async function startCalculation(t) {
  const { service, rest } = await start(t);
  const response = rest.send("/calculations", { stream: "files", sql: COUNT });
  const isWorker = (pid) => readFileSync(`/proc/${pid}/cmdline`, "utf8").includes("--calculation-worker");
  const worker = await until("the calculation's process", () => listProcesses(service.pid).find(isWorker));
  return { service, response, worker };
}

test("a calculation finishes after Ctrl+C", async (t) => {
  const { service, response } = await startCalculation(t);
  process.kill(-service.pid, "SIGINT");
  const [{ status, body }] = await Promise.all([response, service.ended]);
  assert.ok(status < 300, body.detail);
  assert.match(JSON.stringify(body.data), new RegExp(`\\b${ROWS}\\b`));
});

test("a calculation that is killed names the signal, and blames no limit", async (t) => {
  const { service, response, worker } = await startCalculation(t);
  process.kill(worker, "SIGTERM");
  const { body } = await response;
  await service.stop();
  assert.doesNotMatch(body.hint, /memory|limit/);
  assert.match(body.detail, /killed by signal 15/);
});

test("a git query finishes after SIGTERM to the process group", async (t) => {
  const [repository, programs] = [await scratchFolder(t), await scratchFolder(t)];
  const git = (...args) => execFileSync("git", ["-c", "user.name=Test", "-c", "user.email=test@example.org", ...args], { cwd: repository, stdio: "pipe" });
  await writeFile(join(repository, "a.txt"), "one line\n");
  git("init");
  git("add", ".");
  git("commit", "--message", "Add a file");
  const [started, resume] = ["started", "resume"].map((name) => join(programs, name));
  const slowGit = `#!/bin/sh
case " $* " in *" blame "*) touch "${started}"; while [ -d "${programs}" ] && [ ! -e "${resume}" ]; do sleep 0.02; done ;; esac
PATH="${process.env.PATH}" exec git "$@"\n`;
  await writeFile(join(programs, "git"), slowGit, { mode: 0o755 });
  const config = `[[source]]\nname = "code"\nkind = "git"\nurl = "${repository}"\n`;
  const { service, folder, token, slug, rest } = await start(t, config, { PATH: `${programs}:${process.env.PATH}` });

  const { id } = await rest.call("/queries", { stream: "code", query: "blame HEAD a.txt", wait_secs: 0 });
  await until("git to start", () => existsSync(started));
  process.kill(-service.pid, "SIGTERM");
  await writeFile(resume, "");
  await service.ended;

  const restarted = await startService(folder, config);
  const { body } = await restClient(restarted.address, token, `/incidents/${slug}`).send(`/evidence/${id}`);
  await restarted.stop();
  assert.equal(body.outcome, "value", JSON.stringify(body.error));
});
