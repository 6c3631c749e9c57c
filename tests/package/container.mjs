// Boots a minimal system with systemd-nspawn, to install the Debian package in. The container has no network but its own loopback,
// and its changes are kept only in memory.

import { execFile, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdir, readFile, rename } from "node:fs/promises";
import { connect, createServer } from "node:net";
import { join, resolve } from "node:path";
import { pipeline } from "node:stream";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { until } from "../browser/desk.mjs";

export const CHECKOUT = fileURLToPath(new URL("../..", import.meta.url));
export const TARGET = resolve(process.env.CARGO_TARGET_DIR ?? join(CHECKOUT, "target"));

/** The init system, what the package depends on or recommends, and the servers that the tests connect Inquest to. */
const PACKAGES = "systemd,systemd-sysv,dbus,ca-certificates,git,openssh-server,nginx,dnsmasq-base,postgresql";
const HOST_PROGRAMS = ["apt-get", "debootstrap", "systemd-nspawn", "nsenter", "buildah"];
const SYSTEM_PATH = "/usr/sbin:/usr/bin:/sbin:/bin";
const BOOT_LIMIT_MS = 180_000;
/** The other test may have to build the system first. `cargo xtask test` ends a job of this group after 30 minutes. */
const TURN_LIMIT_MS = 25 * 60_000;

/** Arguments of `unshare`. In namespaces of its own, an interrupted program leaves no mount or process behind. */
export const ISOLATED = ["--mount-proc", "--pid", "--kill-child"];

/** Runs a program on this machine and returns its output. The error of a failure includes all that the program printed. */
export async function run(program, args, options = {}) {
  try {
    return (await promisify(execFile)(program, args, options)).stdout.trim();
  } catch (error) {
    throw new Error(`${error.message}\n${error.stdout ?? ""}`, { cause: error });
  }
}

/** Throws unless this machine can boot a container. */
export function requireContainers() {
  if (process.getuid() !== 0) throw new Error("only root can boot a container; run this test as root");
  const missing = HOST_PROGRAMS.filter((name) => !process.env.PATH.split(":").some((folder) => existsSync(join(folder, name))));
  if (missing.length) throw new Error(`not in the search path: ${missing.join(", ")}; run \`cargo xtask setup\` on Debian`);
}

/**
 * Waits until no other test process uses containers, and keeps the others waiting until this process ends. The tests share the cached
 * system, and containers that start in one control group would share their units' groups.
 */
export async function waitForTurn() {
  // The lock is an abstract socket, which the kernel releases even if the process is killed.
  async function tryLock() {
    try {
      await once(createServer().unref().listen("\0inquest-package-tests"), "listening");
      return true;
    } catch (error) {
      if (error.code !== "EADDRINUSE") throw error;
      return false;
    }
  }
  await until("the other container test to end", tryLock, TURN_LIMIT_MS);
}

/** Builds the system on the first call. It is this machine's release, because the package needs this machine's glibc. */
export async function prepareSystem() {
  const release = await run("sh", ["-c", '. /etc/os-release; echo "$VERSION_CODENAME"']);
  const system = join(TARGET, "package", `${release}-${createHash("sha256").update(PACKAGES).digest("hex").slice(0, 8)}`);
  if (existsSync(system)) return system;

  const origin = await run("sh", ["-c", '. /etc/os-release; echo "${NAME%% *}"']);
  const filters = [`Origin: ${origin}`, `Codename: ${release}`, "Component: main"];
  const [mirror] = (await run("apt-get", ["indextargets", "--format=$(REPO_URI)", ...filters])).split("\n");
  if (!mirror) throw new Error(`apt knows no mirror of ${origin} ${release}; run \`apt-get update\``);
  const unfinished = `${system}.unfinished`;
  // Other users must not reach the system's setuid programs, which get no updates.
  await mkdir(join(TARGET, "package"), { recursive: true, mode: 0o700 });
  await run("rm", ["-rf", "--one-file-system", unfinished]);
  await run("unshare", [...ISOLATED, "debootstrap", "--variant=minbase", `--include=${PACKAGES}`, release, unfinished, mirror]);
  await rename(unfinished, system);
  return system;
}

/** The path by which this machine reaches a file of the container whose init process is `init`. */
const locateInside = (init, path) => `/proc/${init}/root${path}`;

/** The ID, on this machine, of the container's init process, once that accepts commands. */
async function findInit(supervisor) {
  const children = await run("ps", ["-o", "pid=", "--ppid", supervisor.pid]).catch(() => "");
  for (const id of children.match(/\d+/g) ?? []) {
    const name = await readFile(`/proc/${id}/comm`, "utf8").catch(() => "");
    if (name === "systemd\n" && existsSync(locateInside(id, "/run/dbus/system_bus_socket"))) return id;
  }
}

/**
 * Boots a container. End it with `stop()`.
 * @param {Record<string, string>} mounts for each path in the container, the file or folder of this machine that appears there, read-only
 */
export async function bootContainer(mounts) {
  requireContainers();
  const supervisor = spawn("systemd-nspawn", [
    ...["--boot", "--register=no", "--keep-unit", "--private-network", "--volatile=overlay", "--link-journal=no", "--console=read-only"],
    `--directory=${await prepareSystem()}`,
    ...Object.entries(mounts).map(([inside, outside]) => `--bind-ro=${outside}:${inside}`),
  ]);
  const ended = once(supervisor, "exit");
  const relays = [];
  let bootLog = "";
  let init;
  for (const stream of [supervisor.stdout, supervisor.stderr]) stream.on("data", (text) => (bootLog += text));
  process.once("exit", () => supervisor.kill());

  /** Runs a script as root in the container, with `args` as $1 and so on, and returns its output. */
  const shell = (script, ...args) => run("nsenter", [`--target=${init}`, "--all", "sh", "-ec", script, "sh", ...args], { env: { PATH: SYSTEM_PATH } });
  const write = (path, text) => shell('mkdir -p "${1%/*}"; printf %s "$2" > "$1"', path, text);

  /** Returns a URL on this machine's loopback that leads to a port of the container's. A Unix socket joins the two networks. */
  async function forward(port) {
    const socket = `/run/forward-${port}.socket`;
    await shell(`systemd-run --socket-property=ListenStream=${socket} /lib/systemd/systemd-socket-proxyd 127.0.0.1:${port}`);
    const relay = createServer((client) => pipeline(client, connect(locateInside(init, socket)), client, () => {}));
    relays.push(relay);
    await once(relay.listen(0, "127.0.0.1"), "listening");
    return `http://127.0.0.1:${relay.address().port}`;
  }

  async function stop() {
    for (const relay of relays) relay.close();
    supervisor.kill();
    await ended;
  }

  async function hasBooted() {
    if (supervisor.exitCode !== null) throw new Error(`systemd-nspawn ended with ${supervisor.exitCode}`);
    init ??= await findInit(supervisor);
    return init && /running|degraded/.test(await shell("systemctl is-system-running || true"));
  }

  try {
    await until("the container to boot", hasBooted, BOOT_LIMIT_MS);
  } catch (error) {
    await stop();
    throw new Error(`${error.message}\n${bootLog}`, { cause: error });
  }
  return { shell, write, forward, stop };
}
