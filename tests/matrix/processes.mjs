// Builds servers into the user's cache, and runs them on loopback.

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { homedir, tmpdir } from "node:os";
import { basename, join } from "node:path";
import { setInterval } from "node:timers/promises";
import { findFreePort } from "../support/ports.mjs";

const START_TIMEOUT_MS = 300_000;

export function createCacheFolder(name) {
  const folder = join(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "inquest-lab/matrix", name);
  mkdirSync(folder, { recursive: true });
  return folder;
}

export function runTool(cwd, program, args, env = {}) {
  try {
    execFileSync(program, args, { cwd, stdio: "inherit", env: { ...process.env, ...env } });
  } catch (error) {
    throw error.code === "ENOENT" ? new Error(`${program} is required to build this server; install it`) : error;
  }
}

/** Leaves out optimization and service discovery, which take most of the build time. */
export function buildGoProgram(path, version, linkerFlags = "") {
  const folder = createCacheFolder(`${basename(path)}-${version}`);
  const program = join(folder, basename(path));
  if (!existsSync(program)) {
    const go = (...args) => runTool(folder, "go", args, { CGO_ENABLED: "0" });
    writeFileSync(join(folder, "go.mod"), "module matrix\n");
    go("get", `${path}@${version}`);
    go("build", "-mod=mod", "-tags=remove_all_sd", "-gcflags=all=-N -l -dwarf=false", `-ldflags=-s -w ${linkerFlags}`, "-o", program, path);
  }
  return program;
}

/** Runs a server until the test `t` ends. Returns its URL once `probe` succeeds, which is a path or a function that fetches one. */
export async function startProcess(t, program, buildArguments, probe) {
  const [port, folder] = [await findFreePort(), await mkdtemp(join(tmpdir(), "inquest-matrix-"))];
  const server = spawn(program, buildArguments(port, folder), { cwd: folder });
  const ended = once(server, "exit");
  t.after(async () => {
    server.kill("SIGKILL");
    await ended;
    await rm(folder, { recursive: true });
  });
  let log = "";
  for (const stream of [server.stdout, server.stderr]) stream.on("data", (text) => (log += text));
  for await (const url of setInterval(250, `http://127.0.0.1:${port}`, { signal: AbortSignal.timeout(START_TIMEOUT_MS) })) {
    if (server.exitCode !== null || server.signalCode) throw new Error(`${program} exited:\n${log}`);
    const response = typeof probe === "string" ? fetch(url + probe) : probe();
    if ((await response.catch(() => null))?.ok) return url;
  }
}
