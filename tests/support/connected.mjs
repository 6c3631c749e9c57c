// Inquest with configured sources, used through REST and `inquest source check`.

import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createToken, restClient } from "./agents.mjs";
import { signIn } from "../browser/desk.mjs";
import { inquest, openIncident, scratchFolder } from "./operator.mjs";
import { startServer } from "../browser/support.mjs";

const password = "a password for tests";

/** The TOML of one source, without its name. */
export const describeSource = (kind, url, ...keys) => [`kind = "${kind}"`, `url = "${url}"`, ...keys].join("\n");

async function writeConfig(folder, sources) {
  const file = join(folder, "inquest.toml");
  await writeFile(file, Object.entries(sources).map(([name, keys]) => `[[source]]\nname = "${name}"\n${keys}\n`).join(""));
  return file;
}

/** Runs `inquest source check` on one source. Its paths are relative to `folder`. */
export async function checkSource(t, source, { folder, env = {} } = {}) {
  const config = await writeConfig(folder ?? (await scratchFolder(t)), { source });
  return new Promise((resolve) => {
    execFile(process.env.INQUEST_BIN, ["source", "check", "--config", config], { env }, (error, stdout, stderr) =>
      resolve({ code: error ? error.code : 0, output: stdout + stderr }),
    );
  });
}

/** Serves an incident with a stream for each entry of `sources`, until the test `t` ends. */
export async function connect(t, sources, env = {}) {
  const server = await startServer(["serve", "--config", await writeConfig(await scratchFolder(t), sources)], { env });
  t.after(() => server.stop());
  inquest(["user", "add", "Ada", "--data", server.data], password);
  const ada = await signIn(server.address, "Ada", password);
  const streams = Object.fromEntries(Object.keys(sources).map((name, index) => [`sources[${index}]`, name]));
  const slug = await openIncident(ada, "Sources", { ...streams, solo: "on" });
  const rest = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${slug}`);
  return {
    ada,
    slug,
    rest,
    query: (stream, query, fields) => rest.call("/queries", { stream, query, ...fields }),
    read: async (path) => (await ada.get(`/i/${slug}/${path}`)).text(),
    paste: (text) => ada.send("read-paste", { slug, text }),
  };
}

/** Repeats a request that a stub received at `url`. */
export async function forward(url, request, body) {
  const headers = { "content-type": request.headers["content-type"] ?? "application/json" };
  const response = await fetch(url, { method: request.method, headers, body: body || undefined });
  return { status: response.status, text: await response.text() };
}
