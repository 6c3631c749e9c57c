// Single sign-on against a real OpenID provider, with group mapping, own sign-ins and the audit log.

import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { restClient } from "../support/agents.mjs";
import { hydrated } from "./demo.mjs";
import { desk, post, signIn, until } from "./desk.mjs";
import { clientSecret, startIdentityProvider } from "./identity-provider.mjs";
import { confirmRedaction, createJoinLink, loadSite } from "../support/forms.mjs";
import { inquest, openIncident } from "../support/operator.mjs";
import { sample, startSource } from "./stub.mjs";
import { findBarriers, launchBrowser, openPage, startServer } from "./support.mjs";
import { replaceQuery } from "./ui.mjs";

const password = "a password for tests";
const user = (name, ...groups) => ({ name, email: `${name.toLowerCase()}@example.test`, realm: { groups } });
const users = {
  ada: user("Ada", "admins"),
  sam: user("Sam", "staff", "sre"),
  dan: user("Dan", "staff"),
  pat: user("Patricia", "staff"),
  namesake: user("Pat", "staff"),
  visitor: user("Visitor", "sales"),
};
const query = { stream: "metrics", language: "promql", text: "up", from: "2026-09-10 13:00", to: "2026-09-10 13:10", step: "60" };
const newToken = { name: "Robot", hours: "1", query_budget: "10" };
const sourceRequests = [];
let folder, provider, source, server, browser, page, complaints, scripted;

async function serve(settings = "") {
  const config = join(folder, "inquest.toml");
  await writeFile(config, `${settings}
    [sign_in.oidc]
    name = "Acme"
    issuer = "${provider.issuer}"
    client_id = "inquest"
    client_secret_env = "SECRET"
    ca_file = "ca.pem"
    groups_claim = "realm.groups"
    allowed_groups = ["staff"]
    admin_groups = ["admins"]
    source_groups.metrics = ["sre"]
    [[source]]
    name = "metrics"
    kind = "prometheus"
    url = "${source.address}"`);
  return startServer(["serve", "--config", config], { env: { SECRET: clientSecret } });
}

function runCommand(...args) {
  const { status, stderr } = inquest([...args, "--data", server.data], password);
  assert.equal(status, 0, stderr);
}

before(async () => {
  folder = await mkdtemp(join(tmpdir(), "inquest-sso-"));
  provider = await startIdentityProvider(folder, users);
  source = await startSource(async (request, response) => {
    const name = request.url.includes("buildinfo") ? "buildinfo" : "range";
    if (/query_range|label|series/.test(request.url)) sourceRequests.push(request.url);
    response.writeHead(200, { "content-type": "application/json" }).end(await sample(`prometheus3/${name}.json`));
  });
  browser = await launchBrowser();
  server = await serve();
  ({ page, complaints } = await openPage(browser, { ignoreHTTPSErrors: true, baseURL: server.address }));
  scripted = await browser.newContext({ ignoreHTTPSErrors: true, baseURL: server.address });
});
after(async () => {
  await Promise.all([browser?.close(), server?.stop()]);
  provider?.close();
  source?.close();
  await rm(folder, { recursive: true, force: true });
});

/** Returns the target of a redirect. */
const follow = async (url) => (await scripted.request.get(url, { maxRedirects: 0 })).headers().location;

/** Signs in at the provider over HTTP, and returns the callback URL without opening it. */
async function authorize(subject, { next = "/", overrides = {} } = {}) {
  await scripted.clearCookies();
  const request = new URL(await follow(`/sign-in/sso?${new URLSearchParams({ next })}`));
  for (const [name, value] of Object.entries(overrides)) request.searchParams.set(name, value);
  return follow(await follow(`${provider.issuer}${await follow(request.href)}?user=${subject}`));
}

async function clientOf(context, address = server.address) {
  return desk(address, `inquest=${(await context.cookies()).find(({ name }) => name === "inquest").value}`);
}

async function signInAs(subject, address = server.address) {
  assert.equal(await follow((await authorize(subject)).replace(server.address, address)), "/");
  return clientOf(scripted, address);
}

async function continueAtProvider(link, subject) {
  await page.getByRole("link", { name: link }).click();
  await page.getByLabel("User").fill(subject);
  await page.getByRole("button", { name: "Continue" }).click();
  await page.waitForURL(`${server.address}/**`);
}

async function signInWithBrowser(subject, path = "/") {
  await page.context().clearCookies();
  await page.goto(path);
  await continueAtProvider("Sign in with Acme", subject);
}

async function assertAccessible() {
  await hydrated(page);
  await page.setViewportSize({ width: 390, height: 800 });
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
  await page.setViewportSize({ width: 1280, height: 800 });
  assert.deepEqual(await findBarriers(page), []);
  assert.deepEqual(complaints.filter((complaint) => !/request to localhost|abort|Failed to fetch/i.test(complaint)), []);
}

const read = async (client, endpoint) => (await client.get(`/rpc/${endpoint}`)).json();
const readName = async (client) => (await loadSite(client)).me.name.name;
const readAlert = () => page.getByRole("alert").textContent();
const openSolo = (client, title) => openIncident(client, title, { "sources[0]": "metrics", solo: "on" });

async function readAuditLog(client, filter) {
  const params = new URLSearchParams(Object.entries(filter).map(([name, value]) => [`filter[${name}]`, value]));
  const { entries } = await read(client, `audit-log?${params}`);
  return entries.reverse().map(({ actor, token, action, target, detail }) => [actor, token && "token", action, target, detail].filter(Boolean).join(" | "));
}

test("the server starts without its provider, and signs in once that is back", async () => {
  await page.goto("/search?q=100%25+%26+more");
  await page.getByRole("link", { name: "Sign in with Acme" }).click();
  assert.match(await readAlert(), /provider is unavailable/);
  await assertAccessible();
  provider.configure(server.address);
  await continueAtProvider("Sign in with Acme", "ada");
  assert.equal(page.url(), `${server.address}/search?q=100%25+%26+more`);
  await page.getByRole("link", { name: "Audit log" }).click();
  await page.getByRole("row", { name: /Ada Administrator added/ }).waitFor();
  await assertAccessible();
  await page.getByLabel("Event").selectOption("Sign-in failed");
  await page.getByRole("button", { name: "Filter" }).click();
  await page.waitForURL(/action=/);
  assert.match(await page.locator("tbody tr").textContent(), /Anonymous.*provider is unavailable/);
});

test("a refused user sees the reason and gets no session", async () => {
  const dan = await signInAs("dan");
  runCommand("user", "disable", "Dan");
  await assert.rejects(loadSite(dan), /401/);
  for (const [subject, reason] of [["dan", /disabled in Inquest/], ["visitor", /not in a group/], ["removed", /provider refused/]]) {
    await signInWithBrowser(subject);
    assert.match(await readAlert(), reason);
    assert.deepEqual((await page.context().cookies(`${server.address}/sign-in/sso`)).map(({ name }) => name), ["inquest-refused"]);
  }
  runCommand("user", "enable", "Dan");
  const log = await readAuditLog(await signInAs("ada"), {});
  assert.deepEqual(log.filter((line) => line.includes("Dan")), [
    "Dan | Account created | Single sign-on",
    "Dan | Signed in | Single sign-on",
    "Command line | Account disabled | Dan",
    "Anonymous | Sign-in failed | Dan | The account is disabled in Inquest",
    "Command line | Account enabled | Dan",
  ]);
});

test("a refused user can choose another account, and is then not asked again", async () => {
  await signInWithBrowser("visitor");
  await continueAtProvider("Sign in with Acme", "ada");
  assert.equal(new URL(page.url()).pathname, "/");
  const { location } = (await page.request.get("/sign-in/sso", { maxRedirects: 0 })).headers();
  assert.equal(new URL(location).searchParams.get("prompt"), null);
});

test("a callback needs its browser, nonce and PKCE verifier, works once, and returns to this server", async () => {
  const callback = await authorize("dan");
  assert.match((await fetch(callback, { redirect: "manual" })).headers.get("location"), /error=expired/);
  assert.match(await follow(callback.replace("state=", "state=x")), /error=expired/);
  assert.equal(await follow(callback), "/");
  assert.match(await follow(callback), /error=expired/);
  for (const overrides of [{ nonce: "another" }, { code_challenge: "a".repeat(43) }]) {
    assert.match(await follow(await authorize("dan", { overrides })), /error=incomplete/);
  }
  const { host } = new URL(source.address);
  for (const next of [source.address, `//${host}`, `/\\${host}`, `/\t/${host}`]) {
    assert.equal(await follow(await authorize("dan", { next })), "/");
  }
});

test("a wrong signature is refused; a rotated key and groups in the ID token work", async () => {
  provider.configure(server.address, { publishWrongKey: true });
  assert.match(await follow(await authorize("sam")), /error=incomplete/);
  provider.configure(server.address, { userinfo: false });
  assert.deepEqual((await read(await signInAs("sam"), "account-access")).groups, ["staff", "sre"]);
});

test("choosing a range sends nothing to a source that is restricted to groups, until Run", async (t) => {
  const sam = await signInAs("sam");
  const slug = await openSolo(sam, "Range");
  await sam.run(slug, query);
  const own = await openPage(browser, { baseURL: server.address });
  t.after(() => own.context.close());
  await own.context.addCookies([{ name: "inquest", value: sam.cookie.split("=")[1], url: server.address }]);
  await own.page.goto(`/i/${slug}/s/metrics`);
  await hydrated(own.page);
  await replaceQuery(own.page, "up");
  sourceRequests.length = 0;
  await own.page.locator(".time-range > summary").click();
  await own.page.getByRole("button", { name: "Last 15 minutes" }).click();
  await own.page.waitForTimeout(1000);
  const countQueries = () => sourceRequests.filter((url) => url.includes("query_range")).length;
  assert.equal(countQueries(), 0);
  await own.page.getByRole("button", { name: "Run", exact: true }).click();
  await until("the query", () => countQueries() > 0);
});

test("leaving a group ends source access for the user and their tokens, agents and guests", async () => {
  const sam = await signInAs("sam");
  const [slug, shared] = [await openSolo(sam, "Restricted"), await openIncident(sam, "Shared", { "sources[0]": "metrics" })];
  const { id } = await sam.run(slug, query);
  const personal = restClient(server.address, (await sam.send("create-personal-token", newToken)).secret, `/incidents/${slug}`);
  const agent = restClient(server.address, (await sam.send("connect-agent", { slug: shared, ...newToken, role: "stream:metrics" })).secret, `/incidents/${shared}`);
  const lasting = restClient(server.address, (await sam.send("create-agent-credential", { hours: "1" })).secret, `/incidents/${slug}`);
  const { address } = await createJoinLink(sam.send, { slug: shared, role: "investigator", hours: "1" });
  const joined = await post(server.address, undefined, "join", { secret: address.split("/").pop(), name: "Gus" });
  const guest = desk(server.address, joined.headers.getSetCookie()[0].split(";")[0]);
  await sam.send("open-stream", { slug: shared, name: "second", source: "metrics" });
  await sam.send("own-stream", { slug: shared, stream: "second", owner: (await loadSite(guest)).me.actor.id });
  const body = { stream: "metrics", query: "up", from: query.from, to: query.to };
  const delegated = [() => personal.call("/queries", body), () => agent.call("/queries", body), () => lasting.call("/queries", body), () => guest.run(shared, { ...query, stream: "second" })];
  for (const request of delegated) await request();

  users.sam = user("Sam", "staff");
  await signInAs("sam");
  sourceRequests.length = 0;
  const forms = Object.entries({
    "run-query": { ...query, rerun_of: id },
    "pin-watch": { evidence: id, every_secs: "60" },
    "run-checks": { playbook: "lock-convoy" },
    "query-consumer-groups": {},
    "run-baseline": { evidence: id, period: "day" },
    "diagnose-empty": { evidence: id },
    "take-leadership": {},
    "fetch-partitions": { "params[topics]": "orders" },
    "take-queue-map": { from: query.from, to: query.to },
  }).map(([endpoint, fields]) => () => sam.send(endpoint, { slug, stream: "metrics", ...fields }));
  for (const request of [...delegated, ...forms, () => sam.get(`/i/${slug}/s/metrics/help/metric-names`)]) {
    await assert.rejects(request, /restricted to these groups: sre/);
  }
  await assert.rejects(lasting.call("/source?stream=metrics"), /restricted to these groups: sre/);
  assert.match((await personal.call("/agents")).streams[0].refusal, /not permitted to query its source/);
  await assert.rejects(personal.call("/agents", { name: "Robot", stream: "metrics" }), /restricted to these groups: sre/);
  assert.equal(await read(sam, `kafka-stream?slug=${slug}`), null);
  assert.deepEqual(await read(sam, `partition-choices?slug=${slug}`), { topics: [], groups: [] });
  assert.deepEqual(sourceRequests, []);

  users.sam = user("Sam");
  assert.match(await follow(await authorize("sam")), /error=not-allowed/);
  for (const client of [sam, guest]) await assert.rejects(loadSite(client), /401/);
  for (const client of [personal, agent, lasting]) assert.equal((await client.send("")).status, 401);
});

test("neither a query, a link nor a handover gives a restricted stream to someone outside its groups", async () => {
  const dan = await signInAs("dan");
  const alone = await openIncident(dan, "Outside", { "sources[0]": "metrics" });
  const loadState = async (slug) => (await (await dan.get(`/i/${slug}/state`)).json()).state;
  await assert.rejects(dan.run(alone, query), /restricted to these groups: sre/);
  const { incident } = await loadState(alone);
  assert.equal(incident.solo, false);
  const { links } = await dan.send("invite", { slug: alone, role: "investigator", hours: "1", "streams[0]": "metrics" });
  const joined = await post(server.address, undefined, "join", { secret: links[0].link.address.split("/").pop(), name: "Hal" });
  const guest = desk(server.address, joined.headers.getSetCookie()[0].split(";")[0]);
  assert.match(await (await guest.get(joined.headers.get("location"))).text(), /you have no access to its source/);
  const handover = { slug: alone, to: (await loadSite(guest)).me.actor.id, "owners[0]": `metrics:${incident.coordinator}` };
  await assert.rejects(dan.send("hand-over-with-streams", handover), /has no access to the source/);
  assert.equal((await loadState(alone)).streams[0].owner, null);
});

test("a password account is linked by its owner, never by its name, and can end its other sign-ins", async () => {
  runCommand("user", "add", "Pat");
  assert.equal(await readName(await signInAs("namesake")), "pat@example.test");
  const withPassword = await signIn(server.address, "Pat", password);
  assert.match((await withPassword.get("/sign-in/sso?link=guessed")).url, /error=stale-session/);
  await page.context().clearCookies();
  await page.context().addCookies([{ name: "inquest", value: withPassword.cookie.split("=")[1], url: server.address }]);
  await page.goto("/account");
  await continueAtProvider("Link to Acme", "pat");
  await page.getByText("Linked to Acme").waitFor();
  await assert.rejects(signIn(server.address, "Pat", password), /only single sign-on/);

  const [other, dan] = [await signInAs("pat"), await signInAs("dan")];
  const { id } = (await read(other, "account-access")).sessions.find((session) => session.is_current);
  await dan.send("end-sessions", { id });
  assert.equal(await readName(other), "Pat");
  const live = await other.get(`/i/${await openIncident(other, "Live")}/live`);
  const third = await signInAs("pat");
  await page.reload();
  await assertAccessible();
  await page.getByRole("button", { name: /Sign out Chrome on/ }).last().click();
  await live.text();
  await assert.rejects(loadSite(other), /401/);
  assert.equal(await readName(third), "Pat");
  const endAll = page.getByRole("button", { name: "Sign out all others" });
  await endAll.click();
  await endAll.waitFor({ state: "detached" });
  await assert.rejects(loadSite(third), /401/);
  assert.equal(await readName(await clientOf(page.context())), "Pat");
});

test("an operator can move an identity to an existing account", async () => {
  const duplicate = await signInAs("namesake");
  runCommand("user", "add", "Patrick");
  runCommand("user", "unlink", "pat@example.test");
  runCommand("user", "link", "Patrick", "--issuer", provider.issuer, "--subject", "namesake");
  await assert.rejects(loadSite(duplicate), /401/);
  assert.equal(await readName(await signInAs("namesake")), "Patrick");
});

test("the audit log covers the browser, REST and the command line, without redacted or private data", async () => {
  const [ada, dan] = [await signInAs("ada"), await signInAs("dan")];
  const slug = await openIncident(dan, "Leak of swordfish");
  const { secret, info } = await dan.send("connect-agent", { slug, ...newToken, role: "reader" });
  for (const file of ["post-mortem.md?profile=customer", "post-mortem.json", "timeline.csv", "s/files/findings.md"]) {
    await (await dan.get(`/i/${slug}/${file}`)).text();
  }
  await restClient(server.address, secret).call(`/incidents/${slug}/exports/note`);
  runCommand("export", slug, "--format", "json");
  runCommand("token", "revoke", info.id);
  await confirmRedaction(dan.send, { slug, text: "swordfish", why: "A password." });
  const everything = await read(ada, "audit-log");
  assert.doesNotMatch(JSON.stringify(everything), /swordfish/);
  const { incident } = everything.entries[0];
  assert.deepEqual(await readAuditLog(ada, { incident }), [
    "Dan | Incident role changed | Dan | Coordinator",
    "Robot (agent) | token | Incident role changed | Robot (agent) | Reader",
    `Dan | Token created | Robot (agent) | ${info.id}`,
    "Dan | Exported | Post-mortem (Customer)",
    "Dan | Exported | Bundle",
    "Dan | Exported | Timeline table",
    "Dan | Exported | Findings",
    "Robot (agent) | token | Exported | Running note",
    "Command line | Exported | Bundle",
    `Command line | Token revoked | Robot (agent) | ${info.id}`,
    "Dan | Redacted | Events: 1, files: 0",
  ]);
  await dan.send("set-visibility", { slug: incident, private: "true" });
  assert.deepEqual(await readAuditLog(ada, { incident }), []);
  assert.equal((await readAuditLog(ada, {})).at(-1), "Dan | Signed in | Single sign-on");
});

test("the audit log is paged, and filtered by user and day", async () => {
  await signInWithBrowser("ada", "/admin/users");
  await page.getByRole("row", { name: /Dan.*SSO/ }).waitFor();
  await assertAccessible();
  const ada = await clientOf(page.context());
  for (let count = 0; count < 51; count++) await ada.send("create-personal-token", newToken);
  const filter = { action: "token.created", user: (await loadSite(ada)).me.actor.id, until: new Date().toISOString().slice(0, 10) };
  await page.goto(`/admin/audit?${new URLSearchParams(filter)}`);
  await hydrated(page);
  assert.equal(await page.locator("tbody tr").count(), 50);
  await page.getByRole("link", { name: "Older" }).click();
  await page.getByRole("link", { name: "Newest" }).waitFor();
  assert.equal(await page.locator("tbody tr").count(), 1);
  assert.deepEqual(await readAuditLog(ada, { until: "2020-01-01" }), []);
  await assert.rejects(readAuditLog(ada, { until: "yesterday" }), /422.*is not a date/);
});

test("a second server finishes the sign-in, and with passwords off offers no other way in", async (t) => {
  const settings = `[server]\npublic_url = "${server.address}"\n[sign_in]\npasswords = false`;
  const strict = await serve(settings);
  t.after(() => strict.stop());
  inquest(["user", "add", "Pat", "--data", strict.data], password);
  const ada = await signInAs("ada", strict.address);
  const account = (await read(ada, "accounts")).find(({ name }) => name === "Pat").id;
  const link = await createJoinLink(ada.send, { slug: await openIncident(ada, "Strict"), role: "reader", hours: "1" });
  const secret = link.address.split("/").pop();
  const nobody = desk(strict.address, "");
  const fields = { name: "Pat", password, current: password, confirmation: password, account, secret };
  for (const endpoint of ["sign-in", "create-admin", "join"]) await assert.rejects(nobody.send(endpoint, fields), /403.*only single sign-on/);
  for (const endpoint of ["create-account", "reset-password", "change-password"]) await assert.rejects(ada.send(endpoint, fields), /403.*only single sign-on/);
  const invitation = await (await nobody.get(`/join/${secret}`)).text();
  assert.match(invitation, /Sign in with Acme/);
  assert.doesNotMatch(invitation, /type="password"/);
});
