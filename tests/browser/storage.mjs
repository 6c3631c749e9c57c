// Helpers for testing a server whose storage fails.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { PASSWORD } from "../support/cluster.mjs";
import { signIn } from "./desk.mjs";
import { openIncident } from "../support/operator.mjs";
import { startServer } from "./support.mjs";

/** Runs the command line with no variables but `env`. */
export const runCommand = (args, env, input = "") =>
  new Promise((resolve) => {
    const done = (error, stdout, stderr) => resolve({ ok: !error, output: stdout + stderr });
    const { stdin } = execFile(process.env.INQUEST_BIN, args, { env }, done);
    if (input) stdin.write(input);
    stdin.end();
  });

/** Starts a server with one administrator and one incident that has these `fields`, until the test `t` ends. */
export async function startInstallation(t, env, flags = [], fields = {}) {
  const added = await runCommand(["user", "add", "Ada", "--admin"], env, PASSWORD);
  assert.ok(added.ok, added.output);
  const server = await startServer(["serve", ...flags], { env });
  t.after(() => server.stop());
  const ada = await signIn(server.address, "Ada", PASSWORD);
  const slug = await openIncident(ada, "Storage fails", { solo: "on", ...fields });
  const request = (path, options) => fetch(server.address + path, { headers: { cookie: ada.cookie }, ...options });
  const upload = (body) => request(`/i/${slug}/s/files/upload?name=notes.log`, { method: "PUT", body, duplex: "half" });
  return { ada, slug, request, upload };
}

/**
 * Forwards connections to a local port. While `down` is set, requests are cut off. The next request that contains
 * `loseReplyTo` is delivered, but its reply is not.
 */
export async function startRelay(port) {
  const relay = { down: false, loseReplyTo: undefined };
  const server = createServer({ noDelay: true }, (client) => {
    const upstream = connect({ port, host: "127.0.0.1", noDelay: true });
    const close = () => [client, upstream].forEach((socket) => socket.destroy());
    for (const socket of [client, upstream]) socket.on("error", close).on("close", close);
    let isReplyLost = false;
    upstream.on("data", (bytes) => (isReplyLost ? close() : client.write(bytes)));
    client.on("data", (bytes) => {
      if (relay.down) return close();
      if (relay.loseReplyTo && bytes.includes(relay.loseReplyTo)) [isReplyLost, relay.loseReplyTo] = [true, undefined];
      upstream.write(bytes);
    });
  });
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  return Object.assign(relay, { port: server.address().port });
}
