// Python packages from PyPI, installed on first use into Cargo's target folder.

import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";

const run = promisify(execFile);

/**
 * Returns the `bin` folder of an environment with these packages.
 * @param {Record<string, string>} versions by package name
 */
export async function installPythonPackages(versions) {
  const packages = Object.entries(versions);
  const folder = join(process.env.INQUEST_BIN, "../../python", packages.flat().join("-"));
  const marker = join(folder, "installed");
  if (!existsSync(marker)) {
    await run("python3", ["-m", "venv", "--clear", folder]);
    await run(join(folder, "bin/pip"), ["install", "--quiet", "--no-compile", ...packages.map((pair) => pair.join("=="))]);
    await writeFile(marker, "");
  }
  return join(folder, "bin");
}

/**
 * Returns the path of the program that has the package's name.
 * @param {string} name
 * @param {string} version
 */
export async function installPythonProgram(name, version) {
  return join(await installPythonPackages({ [name]: version }), name);
}
