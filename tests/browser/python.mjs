// Python programs from PyPI, installed on first use into Cargo's target folder.

import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";

const run = promisify(execFile);

/** Returns the path of the program that has the package's name. */
export async function installPythonProgram(name, version) {
  const folder = join(process.env.INQUEST_BIN, "../../python", `${name}-${version}`);
  const program = join(folder, "bin", name);
  if (!existsSync(program)) {
    await run("virtualenv", ["--quiet", "--clear", "--no-periodic-update", folder]);
    await run(join(folder, "bin/pip"), ["install", "--quiet", "--no-compile", `${name}==${version}`]);
  }
  return program;
}
