// SeaweedFS as an S3-compatible server, with every port on loopback.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { retry } from "../support/cluster.mjs";
import { findFreePort } from "../support/ports.mjs";

const CREDENTIALS = { accessKey: "inquest", secretKey: "a-secret-for-tests" };

/** Starts a server with the bucket "evidence". `env` configures a client for it. */
export async function startSeaweedFs() {
  if (!process.env.INQUEST_WEED) throw new Error("run these tests with `cargo xtask s3`");
  const folder = await mkdtemp(join(tmpdir(), "inquest-s3-"));
  const identities = [{ name: "inquest", credentials: [CREDENTIALS], actions: ["Read", "Write", "List"] }];
  await writeFile(join(folder, "s3.json"), JSON.stringify({ identities }));
  const settings = {
    dir: folder,
    ip: "127.0.0.1",
    "ip.bind": "127.0.0.1",
    "master.peers": "none",
    "master.telemetry": false,
    "master.volumeSizeLimitMB": 64,
    "volume.max": 32,
    "filer.localSocket": join(folder, "filer.sock"),
    s3: true,
    "s3.config": "s3.json",
    "s3.ip.bind": "127.0.0.1",
    "s3.localSocket": join(folder, "s3.sock"),
    "s3.port.iceberg": 0,
  };
  for (const service of ["master", "volume", "filer", "s3"]) {
    for (const port of ["port", "port.grpc"]) settings[`${service}.${port}`] = await findFreePort();
  }
  const flags = Object.entries(settings).map(([name, value]) => `-${name}=${value}`);
  const options = { cwd: folder, env: { PATH: process.env.PATH, HOME: folder, TMPDIR: folder }, stdio: "ignore" };
  const server = spawn(process.env.INQUEST_WEED, ["server", ...flags], options);
  const ended = once(server, "exit");
  async function stop() {
    server.kill("SIGKILL");
    await ended;
    await rm(folder, { recursive: true, force: true });
  }

  const port = settings["s3.port"];
  const endpoint = `http://127.0.0.1:${port}`;
  const bucket = `http://127.0.0.1:${settings["filer.port"]}/buckets/evidence`;
  try {
    await retry("the bucket", async () => (await fetch(`${bucket}/ready`, { method: "PUT", body: "yes" })).ok);
    await retry("the S3 endpoint", () => fetch(endpoint));
  } catch (error) {
    await stop();
    throw error;
  }
  const env = { AWS_ENDPOINT_URL: endpoint, AWS_ACCESS_KEY_ID: CREDENTIALS.accessKey, AWS_SECRET_ACCESS_KEY: CREDENTIALS.secretKey };
  return { env, port, stop, measure: (prefix) => measureFolder(`${bucket}/${prefix}/`) };
}

/** Sums up the stored bytes through SeaweedFS's own API, independently of the S3 client. */
async function measureFolder(url) {
  const response = await fetch(url, { headers: { accept: "application/json" } });
  if (response.status === 404) return 0;
  let bytes = 0;
  for (const entry of (await response.json()).Entries ?? []) {
    bytes += entry.FileSize || (await measureFolder(new URL(`${entry.FullPath}/`, url)));
  }
  return bytes;
}
