// An alert token delivers alerts for as long as its owner has access, and every other route refuses it.

import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { restClient } from "../support/agents.mjs";
import { answerAsQueue, buildGroup, describeSource, startWatchedSource } from "../support/alerts.mjs";
import { post, until } from "../browser/desk.mjs";
import { databaseContains, inquest, scratchFolder } from "../support/operator.mjs";
import { startRoom } from "../browser/stub.mjs";
import { startServer } from "../browser/support.mjs";

const WEBHOOK = "/webhooks/alertmanager";
const REFUSAL = /an alert token can only deliver alerts/;

let server;
const cleanups = [];

before(async () => {
  const source = await startWatchedSource({ after: (cleanup) => cleanups.push(cleanup) }, answerAsQueue);
  // Without `[alerts]`, only a token can ask for a first look.
  server = await startRoom(describeSource("metrics", "prometheus", source), "metrics");
});
after(async () => {
  await server?.stop();
  for (const cleanup of cleanups) cleanup();
});

async function createAlertToken(user, name, fields = {}) {
  const { token_id: id, steps } = await user.send("create-alert-token", { name, ...fields });
  const [secret] = steps.match(/inq_alerts_[0-9a-f]{64}/);
  const notify = (group, address = server.address) => restClient(address, secret).send(WEBHOOK, group);
  return { id, secret, steps, notify };
}

const read = async (user, path) => (await user.get(path)).json();
const findListed = async (id) => (await read(server.ada, "/rpc/alert-tokens")).find((token) => token.id === id);
const cli = (...args) => inquest([...args, "--data", server.data]);

test("every other route refuses the token, and says why", async () => {
  const { secret, id } = await createAlertToken(server.ada, "Sweep");
  const { paths } = await (await fetch(`${server.address}/api/v1/openapi.json`)).json();
  const fill = (path) => path.replace("{incident}", server.slug).replace(/\{\w+\}/g, "E-1");
  const documented = Object.entries(paths).flatMap(([path, methods]) => Object.keys(methods).map((method) => `${method.toUpperCase()} ${fill(path)}`));
  const others = documented.filter((route) => route !== `POST /api/v1${WEBHOOK}`);
  assert.ok(others.length > 30 && others.length === documented.length - 1, documented.join("\n"));
  const incident = `/i/${server.slug}`;
  const undocumented = ["POST /mcp", `GET ${incident}`, `GET ${incident}/live`, `GET ${incident}/state`, `PUT ${incident}/s/metrics/upload?name=a.txt`, "POST /rpc/create-alert-token"];
  for (const route of [...others, ...undocumented]) {
    const [method, path] = route.split(" ");
    const response = await fetch(server.address + path, { method, redirect: "manual", headers: { authorization: `Bearer ${secret}` }, body: method === "GET" ? undefined : "{}" });
    assert.equal(response.status, 403, route);
    assert.match(await response.text(), REFUSAL, route);
  }
  const inUrl = await fetch(`${server.address}${incident}/s/metrics/upload?name=a.txt&token=${secret}`, { method: "PUT", body: "text" });
  assert.match(await inUrl.text(), REFUSAL);
  assert.equal((await restClient(server.address, secret.replace("alerts_", "")).send("/incidents")).status, 401);
  assert.equal((await findListed(id)).last_use, "No notification has arrived yet.");
  assert.ok(!(await databaseContains(server.data, secret.slice(-64))));
});

test("the token decides whether its alerts get a first look", async () => {
  const countQueries = async (slug) => Object.values((await read(server.ada, `/i/${slug}/state`)).state.evidence).filter(({ what }) => what.run).length;
  const plain = await (await createAlertToken(server.ada, "Plain")).notify(buildGroup("Unscanned"));
  const eager = await (await createAlertToken(server.ada, "Eager", { first_pass: "true" })).notify(buildGroup("Scanned"));
  await until("the first look", () => countQueries(eager.body.incident));
  assert.equal(await countQueries(plain.body.incident), 0);
});

test("the lists show that the token never expires, and what became of its last notification", async () => {
  const { id, notify } = await createAlertToken(server.ada, "Listed");
  assert.match(cli("token", "list").stdout, new RegExp(`${id} +never .*alerts-of:Ada +Listed \\(not used yet\\)`));
  const { status } = await notify("not JSON");
  const refused = await findListed(id);
  assert.deepEqual([refused.terms, refused.is_delivering], ["Never expires", false]);
  assert.match(refused.last_use, new RegExp(`failed with status ${status}`));
  assert.equal((await notify(buildGroup("Listed"))).status, 200);
  assert.equal((await findListed(id)).is_delivering, true);
  assert.match(cli("token", "list").stdout, /Listed \(last used \d{4}-/);
  assert.deepEqual(await read(server.ben, "/rpc/alert-tokens"), []);
});

test("a name stays text in the configuration", async () => {
  const { steps } = await createAlertToken(server.ada, '<b> & "eu" #1');
  const [, sender] = steps.match(/\?sender=(\S+)/);
  assert.match(sender, /^[\w%]+$/);
  assert.equal(decodeURIComponent(sender), '<b> & "eu" #1');
});

test("its owner and the command line revoke it, and the audit log says so", async () => {
  const [own, other] = [await createAlertToken(server.ada, "Own"), await createAlertToken(server.ada, "Other")];
  assert.equal((await post(server.address, server.ben.cookie, "revoke-token", { id: own.id })).status, 404);
  await server.ada.send("revoke-token", { id: own.id });
  assert.match(cli("token", "revoke", "Other").stdout, /is revoked/);
  for (const { notify } of [own, other]) assert.equal((await notify(buildGroup("Revoked"))).status, 401);
  assert.ok(await databaseContains(server.data, `Alert token ${own.id}`));
});

test("a restored backup accepts the token", async (t) => {
  const { notify } = await createAlertToken(server.ada, "Restored");
  const folder = await scratchFolder(t);
  const [archive, data] = [join(folder, "backup.tar"), join(folder, "data")];
  for (const { status, stderr } of [cli("backup", archive), inquest(["restore", archive, "--data", data])]) assert.equal(status, 0, stderr);
  const restored = await startServer(["serve"], { data });
  try {
    assert.equal((await notify(buildGroup("Restored"), restored.address)).body.opened, true);
  } finally {
    await restored.stop();
  }
});

test("disabling the account ends the token for good", async () => {
  const { notify } = await createAlertToken(server.ben, "Ben's");
  assert.equal((await notify(buildGroup("Before"))).status, 200);
  for (const change of ["disable", "enable"]) {
    assert.equal(cli("user", change, "Ben").status, 0);
    assert.equal((await notify(buildGroup("After"))).status, 401, change);
  }
});
