// Two servers on one PostgreSQL database, behind nginx with the documented configuration.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import { desk, post } from "../browser/desk.mjs";
import { openIncident } from "./operator.mjs";
import { startPostgres } from "./postgres.mjs";
import { sample, startSource } from "../browser/stub.mjs";
import { findFreePort } from "./ports.mjs";

export const PASSWORD = "a password for tests";
const POLL_MS = 25;
const PATIENCE_MS = 60_000;
/** Long enough for two queries to overlap if nothing prevents it. */
const QUERY_MS = 15;

/** Repeats `attempt` until it returns a true value. Errors count as false, since servers come and go. */
export async function retry(what, attempt) {
  let cause;
  for (const end = Date.now() + PATIENCE_MS; Date.now() < end; await setTimeout(POLL_MS)) {
    try {
      const result = await attempt();
      if (result) return result;
    } catch (error) {
      cause = error;
    }
  }
  throw new Error(`timed out waiting for ${what}`, { cause });
}

export const loadState = async (client, slug) => (await (await client.get(`/i/${slug}/state`)).json()).state;
export const openSoloIncident = (client, title, source, fields = {}) => openIncident(client, title, { "sources[0]": source, solo: "on", ...fields });
export const queryFields = (stream, text) => ({ stream, text, language: "promql", from: "2026-09-10 13:00", to: "2026-09-10 13:10", step: "60" });
export const describeSource = (name, { address }, policy = "") => `[[source]]\nname = "${name}"\nkind = "prometheus"\nurl = "${address}"\npolicy = { ${policy} }\n`;
export const readCookie = (response) => response.headers.getSetCookie().find((line) => line.startsWith("inquest=")).split(";")[0];

export async function uploadText(server, slug, body) {
  const headers = { cookie: server.ada.cookie, "sec-fetch-site": "same-origin" };
  const response = await fetch(`${server.address}/i/${slug}/s/files/upload?name=notes.log`, { method: "PUT", headers, body });
  assert.ok(response.ok, await response.text());
}

/** Reads a live stream until it matches. */
export async function readUntil(response, pattern) {
  let text = "";
  for await (const chunk of response.body.pipeThrough(new TextDecoderStream(), { signal: AbortSignal.timeout(60_000) })) {
    text += chunk;
    if (pattern.test(text)) return text;
  }
  assert.fail(`the stream ended without ${pattern}: ${text}`);
}

/** A Prometheus that counts concurrent requests. A query that contains "held" waits in `held` until its entry is called. */
export async function startCountingSource() {
  const answer = await sample("prometheus3/range.json");
  const open = new Set();
  const source = { peak: 0, queries: [], held: new Map() };
  const server = await startSource(async (request, response, body) => {
    const query = new URLSearchParams(body || request.url.split("?")[1]).get("query") ?? "";
    source.queries.push(query);
    source.peak = Math.max(source.peak, open.add(response).size);
    response.once("close", () => {
      open.delete(response);
      source.held.delete(query);
    });
    await (query.includes("held") ? new Promise((release) => source.held.set(query, release)) : setTimeout(QUERY_MS));
    open.delete(response);
    response.writeHead(200, { "content-type": "application/json" }).end(answer);
  });
  return Object.assign(source, server);
}

/** The administrator `ada` goes through nginx, and `servers[n].ada` to one server. `env` is the servers' further environment. */
export async function startCluster(config = "", postgresSettings = {}, env = {}) {
  const folder = await mkdtemp(join(tmpdir(), "inquest-cluster-"));
  const postgres = await startPostgres(postgresSettings);
  const database = postgres.createDatabase();
  const address = `http://127.0.0.1:${await findFreePort()}`;
  await writeFile(join(folder, "inquest.toml"), `[server]\npublic_url = "${address}"\n${config}`);
  const servers = [new Server(folder, database, env), new Server(folder, database, env)];
  let nginx;
  function killAll() {
    nginx?.kill("SIGKILL");
    return Promise.all(servers.map((server) => server.kill()));
  }
  process.once("exit", killAll);
  async function stop() {
    await killAll();
    await postgres.stop();
    await rm(folder, { recursive: true, force: true });
  }
  try {
    await Promise.all(servers.map((server) => server.start()));
    nginx = await startNginx(folder, address, servers);
    await retry("nginx", () => fetch(`${address}/healthz`));
    const cookie = await createAdministrator(servers);
    for (const server of servers) server.ada = desk(server.address, cookie);
    return { address, database, postgres, servers, ada: desk(address, cookie), stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

/** Uses the link that one server printed on the other. */
async function createAdministrator([first, second]) {
  const [, secret] = await retry("the setup link", () => first.log.join("\n").match(/\/setup\/(\w+)/));
  const response = await post(second.address, undefined, "create-admin", { secret, name: "Ada", password: PASSWORD });
  assert.ok(response.status < 400, await response.text());
  return readCookie(response);
}

/** Keeps its port across restarts. */
class Server {
  host = "127.0.0.1:0";
  /** @type {import("node:child_process").ChildProcess | undefined} */
  process;

  constructor(folder, database, env) {
    Object.assign(this, { folder, database, env });
  }

  get address() {
    return `http://${this.host}`;
  }

  async start() {
    const args = ["serve", "--listen", this.host, "--database", this.database, "--config", "inquest.toml", "--log", "warn"];
    this.process = spawn(process.env.INQUEST_BIN, args, { cwd: this.folder, env: { PATH: process.env.PATH, ...this.env } });
    this.ended = once(this.process, "close");
    this.log = [];
    this.host = await new Promise((resolve, reject) => {
      for (const input of [this.process.stdout, this.process.stderr]) {
        createInterface({ input }).on("line", (line) => {
          this.log.push(line);
          const found = line.match(/listening on http:\/\/([\d.:]+)/);
          if (found) resolve(found[1]);
        });
      }
      this.ended.then(() => reject(new Error(`the server exited:\n${this.log.join("\n")}`)), reject);
    });
  }

  /** Returns the exit code. */
  async kill(signal = "SIGKILL") {
    this.process.kill(signal);
    return (await this.ended)[0];
  }

  async readiness() {
    return (await fetch(`${this.address}/readyz`, { method: "HEAD" })).status;
  }
}

/** Changes only the addresses, and leaves out TLS, which proxy.test.mjs covers. */
async function startNginx(folder, address, servers) {
  const site = (await readFile(new URL("../../docs/nginx-cluster.conf", import.meta.url), "utf8"))
    .replace(/server \S+:3000/g, (line) => `server ${servers[line.includes("-1.") ? 0 : 1].host}`)
    .replace(/listen .*;/, `listen ${new URL(address).host};`)
    .replace(/ssl_.*/g, "");
  const paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path ${name};`).join(" ");
  const main = "daemon off; master_process off; pid nginx.pid; error_log stderr crit; events {}";
  await writeFile(join(folder, "nginx.conf"), `${main} http { access_log off; ${paths}\n${site} }`);
  const options = { env: { PATH: `${process.env.PATH}:/usr/sbin` }, stdio: ["ignore", "ignore", "inherit"] };
  return spawn("nginx", ["-p", folder, "-c", "nginx.conf", "-e", "stderr"], options);
}
