// Installs the Python packages of this folder's tests. `cargo xtask test` runs it first, so that a failed download shows at once.

import { installPythonPackages, installPythonProgram } from "../browser/python.mjs";

/** The path of the API fuzzer. */
export const schemathesis = await installPythonProgram("schemathesis", "4.32.5");

/** The `bin` folder of an environment with the SDKs of agents. */
export const sdkFolder = await installPythonPackages({ "openai-agents": "0.30.0", "google-genai": "3.12.0", mcp: "2.4.1" });
