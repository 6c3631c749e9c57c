// The People, account and admin pages, the incident list, and `inquest token`.

import assert from "node:assert/strict";
import { after, afterEach, before, test } from "node:test";
import { restClient } from "../support/agents.mjs";
import { hydrated } from "./demo.mjs";
import { signIn } from "./desk.mjs";
import { databaseContains, inquest, openIncident } from "../support/operator.mjs";
import { sample, startPrometheusRoom } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { chooseFromMenu, dialog, submitDialog } from "./ui.mjs";

let browser, server, page, complaints;
let isSourceDown = false;

before(async () => {
  browser = await launchBrowser();
  server = await startPrometheusRoom(async (request, response, body) => {
    if (`${request.url}${body}`.includes("never_answered")) return;
    response.writeHead(isSourceDown ? 503 : 200, { "content-type": "application/json" });
    response.end(isSourceDown ? "" : await sample(`prometheus3/${request.url.includes("buildinfo") ? "buildinfo" : "range"}.json`));
  });
  assert.equal(cli("user", "promote", "Ada").status, 0);
  ({ page, complaints } = await server.open(browser, server.ada, "/new"));
});
afterEach(() => assert.deepEqual(complaints.splice(0), []));
after(async () => {
  await browser?.close();
  await server?.stop();
});

const cli = (...args) => inquest([...args, "--data", server.data]);
const row = (name) => page.getByRole("row", { name });
const loadState = async (slug) => (await (await server.ben.get(`/i/${slug}/state`)).json()).state;
const statusWith = async (token) => (await fetch(`${server.address}/api/v1/incidents`, { redirect: "manual", headers: { authorization: `Bearer ${token}` } })).status;

async function visit(path) {
  await page.goto(`${server.address}${path}`);
  await hydrated(page);
}

/** Chooses an action from a row's menu, optionally fills in its dialog, and submits it. */
async function act(name, action, button, fill) {
  await chooseFromMenu(page, `Actions for ${name}`, action);
  await fill?.(dialog(page));
  await submitDialog(dialog(page), button);
}

test("a new incident takes its fields from an alert, and selecting an investigator ends solo mode", async () => {
  const alert = { startsAt: "2026-09-10T13:20:00Z", annotations: { summary: "Checkout" }, labels: { alertname: "Checkout", team: "shop" } };
  await page.getByText("Paste an alert").click();
  await page.getByLabel("Alertmanager JSON").fill(JSON.stringify({ version: "4", status: "firing", alerts: [alert] }));
  await page.getByRole("button", { name: "Fill in the form" }).click();
  await page.getByText("Filled in.").waitFor();
  await page.getByLabel("Ben").check();
  await page.getByRole("button", { name: "Create incident" }).click();
  await page.waitForURL("**/i/checkout");
  await hydrated(page);
  const { incident, members, streams } = await loadState("checkout");
  assert.deepEqual([incident.solo, incident.labels.team, incident.onset], [false, "shop", Date.parse(alert.startsAt) * 1000]);
  assert.deepEqual(Object.values(members).map(({ role }) => role).sort(), ["coordinator", "investigator"]);
  assert.deepEqual(streams.map(({ source }) => source), ["prometheus"]);
});

test("the coordinator changes a role, removes a member and adds them again", async () => {
  await visit("/i/checkout/people");
  await act("Ben", "Change role", "Change role", (form) => form.getByLabel("Reader").check());
  await row("Ben Person Reader").waitFor();
  await assert.rejects(server.ben.send("write-paragraph", { slug: "checkout", text: "Hello." }), /403/);
  await act("Ben", "Remove from incident", "Remove");
  await row("Ben").waitFor({ state: "detached" });
  await chooseFromMenu(page, "Invite", "Add a person");
  await submitDialog(dialog(page), "Add person");
  await act("Ben", "Assign a stream", "Assign");
  await row("Ben Person Investigator Prometheus").waitFor();
  await assert.rejects(server.ada.send("set-role", { slug: "checkout", member: "nobody", role: "reader" }), /unknown or disabled/);
});

test("a handover swaps the successor's stream, and an administrator can take command back", async () => {
  await act("Ben", "Make coordinator", "Hand over");
  await row("Ben Person Coordinator").waitFor();
  await row("Ada (you) Person Investigator Prometheus").waitFor();
  await page.getByRole("link", { name: "Change coordinator" }).click();
  await submitDialog(dialog(page), "Hand over");
  await row("Ada (you) Person Coordinator –").waitFor();
  await row("Ben Person Investigator Prometheus").waitFor();
});

test("an agent connects with the configuration shown, until its token is revoked", async () => {
  await chooseFromMenu(page, "Invite", "Connect an agent");
  await dialog(page).getByLabel("Name").fill("<i>Robot</i>");
  await page.getByLabel("Query budget").fill("25");
  await page.getByRole("button", { name: "Create token" }).click();
  const { url, headers } = JSON.parse(await page.getByRole("textbox", { name: "configuration" }).inputValue()).mcpServers.inquest;
  await page.getByRole("tab", { name: "VS Code" }).click();
  const forEditor = await page.getByRole("tabpanel", { name: "VS Code" }).getByRole("textbox").inputValue();
  assert.deepEqual(JSON.parse(forEditor), { servers: { inquest: { type: "http", url, headers } } });
  assert.deepEqual(await findBarriers(page), []);
  await page.getByRole("button", { name: "Done" }).click();
  await row(/<i>Robot<\/i>.*0 of 25 queries used Agent Investigator Prometheus/).waitFor();

  const params = { protocolVersion: "2025-06-18", capabilities: {}, clientInfo: { name: "test", version: "1" } };
  const request = {
    method: "POST",
    headers: { ...headers, "content-type": "application/json", accept: "application/json, text/event-stream" },
    body: JSON.stringify({ jsonrpc: "2.0", id: 1, method: "initialize", params }),
  };
  assert.equal((await fetch(url, request)).status, 200);
  await act("<i>Robot</i>", "Revoke token", "Revoke");
  await row("Agent Disconnected –").waitFor();
  assert.equal((await fetch(url, request)).status, 401);
});

test("the incident list marks a retracted citation and stops the clock of a resolved incident", async () => {
  const slug = await openIncident(server.ben, "Disks");
  const send = (endpoint, fields) => server.ben.send(endpoint, { slug, ...fields });
  for (const text of ["slow", "fast"]) await send("add-paste-dated", { stream: "files", title: text, text });
  await send("record-finding-with-meaning", { stream: "files", text: "The disks are slow.", evidence: "E-1" });
  await send("write-stand", { text: "The cause is F-1." });
  await send("retract-and-rule-out", { claim: "F-1", killed_by: "E-2", why: "Measured again." });
  await send("change-state", { state: "resolved", why: "" });
  await visit("/");
  const ended = page.getByRole("region", { name: "Resolved or closed" });
  assert.match(await ended.innerText(), /Disks.*Depends on a retracted claim.*declared over after.*Ben.*Updated/s);
  assert.equal(await ended.getByRole("link", { name: "F-1 (retracted)" }).getAttribute("href"), "/i/disks/F-1");
  await page.getByRole("link", { name: "Open 2" }).click();
  await ended.waitFor({ state: "detached" });
});

test("an administrator creates, promotes, resets and disables an account", async () => {
  await page.getByRole("link", { name: "Users", exact: true }).click();
  await page.getByRole("button", { name: "Add user" }).click();
  await dialog(page).getByLabel("Name").fill("Cy");
  await dialog(page).getByLabel("Password").fill("the first password");
  await submitDialog(dialog(page), "Add user");
  const cy = await signIn(server.address, "Cy", "the first password");
  await assert.rejects(cy.get("/rpc/accounts"), /403/);

  await act("Cy", "Make administrator", "Make administrator");
  await row("Cy Administrator Active").waitFor();
  const account = (await (await cy.get("/rpc/accounts")).json()).find(({ name }) => name === "Cy").id;
  await assert.rejects(cy.send("change-account", { account, change: "disable" }), /your own/);
  await assert.rejects(cy.send("create-account", { name: "ADA", password: server.password }), /is taken/);

  await act("Cy", "Reset password", "Reset password", (form) => form.getByLabel("New password").fill("the second password"));
  await assert.rejects(cy.get("/rpc/accounts"), /401/);
  const again = await signIn(server.address, "Cy", "the second password");
  await act("Cy", "Disable account", "Disable account");
  await row("Cy Administrator Disabled").waitFor();
  await assert.rejects(again.get("/rpc/accounts"), /401/);
  assert.deepEqual(await findBarriers(page), []);
});

test("the sources page shows a source failing and recovering", async () => {
  await page.getByRole("link", { name: "Sources", exact: true }).click();
  for (const health of ["Failing", "Healthy"]) {
    isSourceDown = health === "Failing";
    await page.getByRole("button", { name: "Check now" }).click();
    await page.getByText(health, { exact: true }).waitFor();
    assert.deepEqual(await findBarriers(page), []);
  }
});

test("the command line manages tokens beside a running server and leaves its queries alone", async () => {
  const query = { slug: server.slug, stream: "prometheus", language: "promql", text: "never_answered", from: "-10m", to: "now", step: "60" };
  const { evidence } = await server.ada.send("run-query", query);
  const { stdout } = cli("token", "create", "--incident", server.slug, "--name", "Metrics agent", "--stream", "prometheus", "--budget", "7");
  assert.match(stdout, /^inq_[0-9a-f]{64}\n$/);
  const token = stdout.trim();
  assert.equal(await statusWith(token), 200);
  for (const secret of [token.slice(4), Buffer.from(token.slice(4), "hex")]) assert.equal(await databaseContains(server.data, secret), false);
  assert.equal((await loadState(server.slug)).evidence[evidence].what.run.progress, "pending");
  await server.ada.send("cancel-query", { slug: server.slug, evidence });

  const [, id] = cli("token", "list").stdout.match(/^(\w+) .* 0\/7 +under-test\/prometheus +Metrics agent$/m);
  assert.equal(cli("token", "revoke", id).status, 0);
  assert.equal(await statusWith(token), 401);
  const { streams, incident } = await loadState(server.slug);
  assert.equal(streams[0].owner, incident.coordinator);
});

test("the command line names the cause when it cannot create a token", () => {
  for (const [flags, status, cause] of [
    ["--incident nowhere --role reader", 1, /no such incident/],
    ["--incident checkout --stream logs", 1, /no stream "logs".*prometheus/s],
    ["--incident checkout --role reader --hours 0", 1, /1 to 8760 hours/],
    ["--user Nobody", 1, /no account has this name/],
    ["--incident checkout", 64, /--stream/],
  ]) {
    const result = cli("token", "create", "--name", "Robot", ...flags.split(" "));
    assert.deepEqual([result.status, result.stdout], [status, ""]);
    assert.match(result.stderr, cause);
  }
});

test("a user changes their password, stays signed in and manages a personal token", async () => {
  await visit("/account");
  await page.getByLabel("Current password").fill(server.password);
  for (const field of await page.getByLabel("new password").all()) await field.fill("a better password");
  await page.getByRole("button", { name: "Change password" }).click();
  await page.locator(".toast").waitFor();
  await assert.rejects(server.ada.get("/rpc/incident-listing"), /401/);
  await signIn(server.address, "Ada", "a better password");

  await page.getByRole("button", { name: "New token" }).click();
  await dialog(page).getByLabel("Name").fill("Deploys");
  await page.getByRole("button", { name: "Create token" }).click();
  const token = await page.getByRole("textbox", { name: "token" }).inputValue();
  assert.equal(await statusWith(token), 200);
  assert.deepEqual(await (await server.ben.get("/rpc/personal-tokens")).json(), []);
  await page.getByRole("button", { name: "Done" }).click();
  await page.getByRole("button", { name: "Revoke Deploys" }).click();
  await submitDialog(dialog(page), "Revoke");
  assert.equal(await statusWith(token), 401);
  assert.deepEqual(await findBarriers(page), []);
});

test("a user connects their own agent once, sees it among an incident's people, and revokes it", async () => {
  await visit("/account");
  await page.getByRole("button", { name: "Connect your agent" }).click();
  await page.getByRole("button", { name: "Create credential" }).click();
  await dialog(page).getByRole("tab", { name: "Claude Code" }).click();
  const line = await dialog(page).getByRole("textbox", { name: "configuration" }).inputValue();
  const [, secret] = line.match(/^claude mcp add .*Bearer (inq_\w+)'$/);
  for (const [name, start] of Object.entries({ Codex: /^\[mcp_servers\.inquest\]/, "Gemini CLI": /^\{\s+"mcpServers"/, opencode: /^\{\s+"mcp"/ })) {
    await dialog(page).getByRole("tab", { name }).click();
    const configuration = await dialog(page).getByRole("tabpanel", { name }).getByRole("textbox").inputValue();
    assert.match(configuration, start);
    assert.ok(configuration.includes(`"${server.address}/mcp"`) && configuration.includes(`"Bearer ${secret}"`), configuration);
  }
  assert.deepEqual(await findBarriers(page), []);
  assert.deepEqual(await (await server.ben.get("/rpc/agent-credentials")).json(), []);
  assert.match(cli("token", "list").stdout, /agent-of:Ada +Ada's agent/);

  await restClient(server.address, secret).call(`/incidents/${server.slug}/join`, {});
  await visit(`/i/${server.slug}/people`);
  assert.match(await row("Ada's agent").innerText(), /Works for Ada/);
  assert.doesNotMatch(await row("Ada's agent").innerText(), /Disconnected/);

  await visit("/account");
  await page.getByRole("button", { name: "Revoke Ada's agent" }).click();
  await submitDialog(dialog(page), "Revoke");
  assert.equal(await statusWith(secret), 401);
  await visit(`/i/${server.slug}/people`);
  assert.match(await row("Ada's agent").innerText(), /Disconnected/);
  // A live page would report the restart of the server in a later test.
  await visit("/account");
});

test("`inquest token` creates and revokes an agent credential, which needs an account", async () => {
  assert.equal(cli("token", "create", "--agent", "--incident", "checkout", "--role", "reader").status, 64);
  const secret = cli("token", "create", "--user", "Ben", "--agent").stdout.trim();
  assert.equal(await statusWith(secret), 200);
  assert.match(cli("token", "revoke", "Ben's agent").stdout, /is revoked/);
  assert.equal(await statusWith(secret), 401);
});

test("a token can be created while no server runs", async () => {
  await server.terminate();
  assert.match(cli("token", "create", "--incident", "checkout", "--name", "Planner", "--role", "coordinator").stdout, /^inq_/);
  assert.match(cli("token", "create", "--user", "ben", "--name", "Script").stdout, /^inq_/);
  assert.match(cli("token", "list").stdout, /checkout:coordinator +Planner\n.*user:Ben +Script\n$/);
});
