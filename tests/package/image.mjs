// Builds the container image with buildah, and runs it under systemd-nspawn as its metadata prescribes. The container has a read-only
// root, a temporary /tmp, and no network but its own loopback.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { until } from "../browser/desk.mjs";
import { CHECKOUT, ISOLATED, run } from "./container.mjs";

const START_LIMIT_MS = 60_000;

/**
 * Packs `program` on top of the folder `system`, and unpacks the image in `folder`. Like a new named volume, each of the image's volumes
 * starts as a copy of the image's folder, and outlasts the containers.
 */
export async function buildImage({ system, program, folder }) {
  await run("unshare", [...ISOLATED, "sh", "-e", "tests/package/build-image.sh", system, program, folder], { cwd: CHECKOUT });
  const { config } = JSON.parse(await readFile(join(folder, "image.json"), "utf8")).Docker;
  const files = join(folder, "files");
  const volumes = Object.keys(config.Volumes).map((inside, index) => ({ inside, outside: join(folder, `volume-${index}`) }));
  for (const { inside, outside } of volumes) await run("cp", ["-a", join(files, inside), outside]);
  return { config, files, volumes };
}

/** The arguments of systemd-nspawn that start `command` as process 1. */
function listArguments({ config, files, volumes }, command) {
  return [
    ...["--quiet", "--register=no", "--keep-unit", "--private-network", "--read-only", "--link-journal=no", "--console=pipe"],
    ...[`--directory=${files}`, `--user=${config.User.split(":")[0]}`, `--chdir=${config.WorkingDir}`],
    ...config.Env.map((variable) => `--setenv=${variable}`),
    ...volumes.map(({ inside, outside }) => `--bind=${outside}:${inside}`),
    ...["--", ...command],
  ];
}

/** Runs a command in a new container, and returns its output. */
export const runInImage = (image, command) => run("systemd-nspawn", listArguments(image, command));

/** Listens on this machine's loopback, and relays each connection to a port in the network of the process `init`. */
async function publishPort(init, port) {
  // Like a published port, this address does not reach a server that listens only on 127.0.0.1.
  const script = `process.stdin.pipe(net.connect(${port}, "127.0.0.2")).on("close", () => process.exit()).pipe(process.stdout)`;
  const relay = createServer((client) => {
    const bridge = spawn("nsenter", [`--target=${init}`, "--net", process.execPath, "--eval", script]);
    pipeline(client, bridge.stdin, () => {});
    pipeline(bridge.stdout, client, () => {});
  });
  await once(relay.listen(0, "127.0.0.1"), "listening");
  return relay;
}

/** Starts the entry point with `args` in a new container, and waits until the server listens. End it with `stop()`. */
export async function startServer(image, args) {
  const { config } = image;
  const supervisor = spawn("systemd-nspawn", listArguments(image, [...config.Entrypoint, ...args]));
  const ended = once(supervisor, "close");
  const isRunning = () => supervisor.exitCode === null && supervisor.signalCode === null;
  let log = "";
  for (const stream of [supervisor.stdout, supervisor.stderr]) stream.on("data", (text) => (log += text));
  process.once("exit", () => supervisor.kill());

  function isListening() {
    if (!isRunning()) throw new Error(`systemd-nspawn ended with ${supervisor.exitCode}`);
    return log.includes("listening on");
  }

  try {
    await until("the server to listen", isListening, START_LIMIT_MS);
  } catch (error) {
    supervisor.kill();
    await ended;
    throw new Error(`${error.message}\n${log}`, { cause: error });
  }
  const init = Number(await run("ps", ["-o", "pid=", "--ppid", supervisor.pid]));
  const relay = await publishPort(init, parseInt(Object.keys(config.ExposedPorts)[0]));

  /** Runs a command in the container as the image's user, and returns its output. */
  function exec(...command) {
    const [user, group] = config.User.split(":");
    return run("nsenter", [`--target=${init}`, "--all", "--wd", `--setuid=${user}`, `--setgid=${group}`, "env", "-i", ...config.Env, ...command]);
  }

  /** Sends SIGTERM to process 1, and returns the container's exit code. */
  async function stop() {
    relay.close();
    if (isRunning()) process.kill(init, "SIGTERM");
    await ended;
    return supervisor.exitCode;
  }

  return { address: `http://127.0.0.1:${relay.address().port}`, init, readLog: () => log, exec, stop };
}
