// Agent programs from npm. They would contact their makers, so each check runs in a network namespace that has only loopback.
// `configure` adds the scripted model to the text that Connect shows, and returns the program's `settings` and `variables`.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { createCacheFolder, runTool } from "./processes.mjs";

const CHECK = fileURLToPath(new URL("agent-check.mjs", import.meta.url));
/** A check that takes this long has hung, even on a busy machine. */
const CHECK_TIMEOUT_MS = 300_000;
/** The namespace of process IDs ends whatever a program leaves running. */
const NAMESPACES = ["--map-root-user", "--net", "--pid", "--mount-proc", "--kill-child"];

const mergeJson = (text, settings) => JSON.stringify({ ...JSON.parse(text), ...settings });

function configureCodex(connection, modelUrl) {
  const settings = `model_provider = "scripted"
model = "scripted"
model_providers.scripted = { name = "scripted", base_url = "${modelUrl}/v1", wire_api = "responses" }
check_for_update_on_startup = false
analytics.enabled = false
feedback.enabled = false
features = { plugins = false, apps = false }
${connection}`;
  return { settings, variables: {} };
}

function configureGemini(connection, modelUrl) {
  const settings = mergeJson(connection, {
    model: { name: "gemini-2.5-pro" },
    security: { auth: { selectedType: "gemini-api-key" } },
    general: { enableAutoUpdate: false, enableAutoUpdateNotification: false },
    privacy: { usageStatisticsEnabled: false },
    telemetry: { enabled: false },
  });
  return { settings, variables: { GEMINI_API_KEY: "unused", GOOGLE_GEMINI_BASE_URL: modelUrl, GEMINI_CLI_TRUST_WORKSPACE: "true" } };
}

function configureOpencode(connection, modelUrl) {
  const settings = mergeJson(connection, {
    model: "scripted/model",
    enabled_providers: ["scripted"],
    provider: { scripted: { npm: "@ai-sdk/openai-compatible", options: { baseURL: `${modelUrl}/v1` }, models: { model: {} } } },
    autoupdate: false,
    share: "disabled",
  });
  const disabled = ["AUTOUPDATE", "MODELS_FETCH", "DEFAULT_PLUGINS", "LSP_DOWNLOAD", "CLAUDE_CODE"].map((name) => [`OPENCODE_DISABLE_${name}`, "1"]);
  return { settings, variables: { npm_config_offline: "true", ...Object.fromEntries(disabled) } };
}

/** Returns the path of the program. */
function install({ npmPackage, version, executable }) {
  const folder = createCacheFolder(`${basename(npmPackage)}-${version}`);
  const path = join(folder, "node_modules", executable);
  if (!existsSync(path)) runTool(folder, "npm", ["install", "--prefix=.", "--ignore-scripts", `${npmPackage}@${version}`]);
  return path;
}

async function runIsolated(args) {
  const command = ["sh", "-c", 'PATH="$PATH:/usr/sbin" ip link set lo up && "$@"', "sh", process.execPath, CHECK, ...args];
  const check = spawn("unshare", [...NAMESPACES, ...command], { stdio: ["ignore", "inherit", "inherit"], timeout: CHECK_TIMEOUT_MS, killSignal: "SIGKILL" });
  const [code, signal] = await once(check, "exit");
  assert.equal(code, 0, `the check ended with ${signal ?? code}; its output is above`);
}

function describeProgram(key, program) {
  function prepare() {
    const path = install(program);
    return { Agents: Object.fromEntries(program.modes.map((mode) => [`works ${mode}`, () => runIsolated([key, path, mode])])) };
  }
  return { ...program, title: `${program.name} ${program.version}`, prepare };
}

const PROGRAMS = {
  codex: {
    name: "Codex",
    npmPackage: "@openai/codex",
    version: "0.177.4",
    executable: ".bin/codex",
    template: "codex.toml",
    settingsFile: ".codex/config.toml",
    configure: configureCodex,
    modes: ["alone", "in a team"],
  },
  "gemini-cli": {
    name: "Gemini CLI",
    npmPackage: "@google/gemini-cli",
    version: "0.72.0",
    executable: ".bin/gemini",
    template: "http.json",
    settingsFile: ".gemini/settings.json",
    configure: configureGemini,
    modes: ["alone"],
  },
  opencode: {
    name: "opencode",
    npmPackage: "opencode-ai",
    version: "1.19.5",
    // The package's own launcher needs its installation script.
    executable: `opencode-linux-${process.arch}/bin/opencode`,
    template: "opencode.json",
    settingsFile: ".config/opencode/opencode.json",
    configure: configureOpencode,
    modes: ["alone"],
  },
};

export const agentPrograms = Object.fromEntries(Object.entries(PROGRAMS).map(([key, program]) => [key, describeProgram(key, program)]));
