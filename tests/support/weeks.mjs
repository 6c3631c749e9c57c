// Generates tests/samples/weeks, and serves it from a real Prometheus.

import { execFile } from "node:child_process";
import { cp, readFile } from "node:fs/promises";
import { join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { serveBackfill } from "../browser/prometheus.mjs";

const run = promisify(execFile);
const GENERATOR = fileURLToPath(new URL("../samples/weeks/generate.py", import.meta.url));
/** Another version may draw other random numbers. */
const NUMPY = "numpy==2.6.0";
/** A Friday, as by the estate's own clock. */
const END = "2026-12-04T06:30:00+00:00";

async function generate(folder) {
  const [python, out] = [join(folder, "python/bin/python"), join(folder, "out")];
  await run("python3", ["-m", "venv", join(folder, "python")]);
  await run(python, ["-m", "pip", "install", "--quiet", NUMPY]);
  await run(python, ["-B", GENERATOR, "a", out, "--end", END]);
  return out;
}

/** Returns `{ url, stop, cases }`. A case is that of `truth.json`, with the `notification` of its page. */
export async function serveWeeks() {
  const cases = [];
  const prometheus = await serveBackfill(async (folder) => {
    await cp(process.env.INQUEST_WEEKS ?? (await generate(folder)), folder, { recursive: true });
    const read = async (name) => JSON.parse(await readFile(join(folder, `${name}.json`), "utf8"));
    for (const truth of (await read("truth")).cases) cases.push({ ...truth, notification: await read(`alert-${truth.name}`) });
  });
  return { ...prometheus, cases };
}
