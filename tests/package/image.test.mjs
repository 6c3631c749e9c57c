// The runtime stage of the Containerfile, with a program that is already built. The tests share one data volume, and run in order.

import assert from "node:assert/strict";
import { mkdir, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { after, before, test } from "node:test";
import { post, signIn, until } from "../browser/desk.mjs";
import { restClient } from "../support/agents.mjs";
import { CHECKOUT, TARGET, prepareSystem, requireContainers, run, waitForTurn } from "./container.mjs";
import { buildImage, runInImage, startServer } from "./image.mjs";
import "../support/time-limits.mjs";

const FOLDER = join(TARGET, "package/image");
const DATA = ["--data", "/var/lib/inquest"];
const PASSWORD = "a password for tests";
/** Inquest itself answers the URL of the source `missing` with 404. */
const CONFIGURATION = `
[[source]]
name = "shop"
kind = "git"
url = "/srv/shop.git"

[[source]]
name = "missing"
kind = "git"
url = "http://127.0.0.1:3000/pkg/none/missing.git"
`;

let image, server, token, slug, search;

const removeFolder = () => run("rm", ["-rf", "--one-file-system", FOLDER]);
const runInquest = (...args) => runInImage(image, [...image.config.Entrypoint, ...args]);
const startWithSources = () => startServer(image, [...image.config.Cmd, "--config", "/etc/inquest.toml"]);
const callIncident = (path, body) => restClient(server.address, token, `/incidents/${slug}`).call(path, body);
const getHealthCheck = () => image.config.Healthcheck.Test.slice(1);

/** Adds the files that an operator would mount. */
async function addSources() {
  const repository = join(image.files, "srv/shop.git");
  await run("git", ["clone", "--quiet", "--bare", join(CHECKOUT, "tests/samples/shop/repo.bundle"), repository]);
  const configuration = join(image.files, "etc/inquest.toml");
  await writeFile(configuration, CONFIGURATION);
  await run("chown", ["-R", image.config.User, repository, configuration]);
}

before(async () => {
  requireContainers();
  assert.ok(process.env.INQUEST_BIN, "INQUEST_BIN names no server; run `cargo xtask test package`");
  await waitForTurn();
  const system = await prepareSystem();
  await removeFolder();
  await mkdir(FOLDER);
  image = await buildImage({ system, program: resolve(process.env.INQUEST_BIN), folder: FOLDER });
  await addSources();
});

after(async () => {
  await server?.stop();
  if (image) await removeFolder();
});

test("the entry point passes arguments to Inquest, and returns its exit code", async () => {
  assert.equal(await runInquest("--version"), await run(process.env.INQUEST_BIN, ["--version"]));
  const outside = await run(process.env.INQUEST_BIN, ["no-such-command"]).catch((error) => error.cause);
  const inside = await runInquest("no-such-command").catch((error) => error.cause);
  assert.match(inside.stderr, /unrecognized subcommand/);
  assert.equal(inside.code, outside.code);
});

test("the health check fails without a server", async () => {
  await assert.rejects(runInImage(image, getHealthCheck()), /Failed to connect/);
});

test("the default command serves as user 10001 on a read-only root", async () => {
  server = await startServer(image, image.config.Cmd);
  assert.equal((await fetch(`${server.address}/readyz`)).status, 200);
  assert.match(await run("ps", ["-o", "uid=,gid=,comm=", "--ppid", server.init]), /^10001 +10001 +inquest$/);
  await assert.rejects(server.exec("touch", "/var/tmp/file"), /Read-only file system/);
});

test("the health check passes, even if the environment names a proxy", async () => {
  await assert.doesNotReject(server.exec("http_proxy=http://127.0.0.1:1", ...getHealthCheck()));
});

test("the link in the log creates the administrator", async () => {
  const [path, secret] = await until("the setup link", () => server.readLog().match(/\/setup\/(\w+)/));
  assert.match(await (await fetch(`${server.address}${path}`)).text(), /create-admin/);
  await post(server.address, undefined, "create-admin", { secret, name: "Ada", password: PASSWORD });
  await assert.doesNotReject(signIn(server.address, "Ada", PASSWORD));
});

test("SIGTERM stops the server cleanly", async () => {
  assert.equal(await server.stop(), 0, server.readLog());
  assert.match(server.readLog(), /stopped$/m);
});

test("a subcommand in a new container finds the account in the volume", async () => {
  assert.match(await runInquest("user", "list", ...DATA), /Ada/);
});

test("git mirrors and searches a repository", async () => {
  server = await startWithSources();
  token = await server.exec("inquest", "token", "create", "--name", "Script", "--user", "Ada", ...DATA);
  ({ slug } = await restClient(server.address, token).call("/incidents", { title: "Checkout fails", solo: true, sources: ["shop", "missing"] }));
  search = await callIncident("/queries", { stream: "shop", query: "grep -F db.connect() main" });
  assert.match(JSON.stringify(search), /services\/checkout\/index\.js/);
});

test("a calculation runs in its child process", async () => {
  const file = await callIncident("/evidence", { stream: "shop", title: "errors.csv", text: "pod,errors\nweb-1,3\nweb-2,40\n" });
  const { data } = await callIncident("/calculations", { stream: "shop", sql: `SELECT sum(errors) FROM ${file.id.replace("-", "_")}` });
  assert.deepEqual(data.table.rows, [[43]]);
});

test("neither a failing git nor another orphan leaves a zombie", async () => {
  const failure = await callIncident("/queries", { stream: "missing", query: "log main" });
  assert.match(JSON.stringify(failure), /there is no repository/);
  // Not every release of git abandons its helper, but this shell always abandons its child.
  await server.exec("sh", "-c", "sleep 0.2 &");
  const listChildren = () => run("ps", ["-o", "comm=", "--ppid", server.init]);
  await until("the server to be the only child of process 1", async () => (await listChildren()) === "inquest");
});

test("a new container serves the incident and its evidence from the volume", async () => {
  assert.equal(await server.stop(), 0, server.readLog());
  server = await startWithSources();
  assert.equal((await callIncident("")).title, "Checkout fails");
  const ada = await signIn(server.address, "Ada", PASSWORD);
  assert.match(await (await ada.get(`/i/${slug}/${search.id}/raw`)).text(), /services\/checkout\/index\.js/);
});
