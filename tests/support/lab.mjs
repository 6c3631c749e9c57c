// Starts the lab for the benchmark and the pictures.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

/**
 * Serves a recording as `cargo xtask lab` does.
 * @param {string} recording
 * @returns {Promise<{ sources: string, searchUrl: string, pid?: number, stop: () => Promise<void> }>}
 */
export async function startLab(recording) {
  const folder = await mkdtemp(join(tmpdir(), "inquest-lab-"));
  const cwd = fileURLToPath(new URL("../..", import.meta.url));
  const lab = spawn("cargo", ["run", "--quiet", "--bin", "lab", "--", folder, recording], { cwd, stdio: ["ignore", "pipe", "inherit"] });
  const ended = once(lab, "exit");
  const searchUrl = await new Promise((resolve, reject) => {
    createInterface({ input: lab.stdout }).on("line", (line) => line.startsWith("Search engine:") && resolve(line.split(" ").at(-1)));
    ended.then(() => reject(new Error(`the lab of ${recording} ended before it was ready`)), reject);
  });
  return {
    sources: await readFile(join(folder, "inquest.toml"), "utf8"),
    searchUrl,
    pid: lab.pid,
    async stop() {
      lab.kill();
      await ended;
      // The servers end a moment after the lab, and write until then.
      await rm(folder, { recursive: true, force: true, maxRetries: 10 });
    },
  };
}
