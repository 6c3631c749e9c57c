// Revoking access, and the limits of a guest.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { hydrated } from "./demo.mjs";
import { desk, post, signIn } from "./desk.mjs";
import { createJoinLink, listJoinLinks, loadSite } from "../support/forms.mjs";
import { inquest, openIncident, runSql, upload } from "../support/operator.mjs";
import { startRoom, startSource } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { chooseFromMenu } from "./ui.mjs";

let browser, server, source;
before(async () => {
  browser = await launchBrowser();
  source = await startSource((_, response) => response.writeHead(503).end());
  const table = (name) => `[[source]]\nname = "${name}"\nkind = "prometheus"\nurl = "${source.address}/${name}"\n`;
  server = await startRoom(table("metrics") + table("payroll"), "metrics");
});
after(async () => {
  await browser?.close();
  await server?.stop();
  source?.close();
});

const user = (args, input) => inquest(["user", ...args, "--data", server.data], input);
const newIncident = (client = server.ada) => openIncident(client, "Access", { "sources[0]": "metrics" });
const snapshot = async (client, slug) => (await client.get(`/i/${slug}/state`)).json();
const assertSignedOut = (client, slug) => assert.rejects(snapshot(client, slug), /: 401 /);

function addAccount(name) {
  assert.equal(user(["add", name], server.password).status, 0);
  return signIn(server.address, name, server.password);
}

async function createLink(client, slug, role = "investigator", hours = "1") {
  const link = await createJoinLink(client.send, { slug, role, hours });
  return { ...link, secret: link.address.split("/").pop() };
}

async function join({ secret }, name) {
  const response = await post(server.address, undefined, "join", { secret, name });
  if (!response.ok) throw new Error(await response.text());
  return desk(server.address, response.headers.getSetCookie()[0].split(";")[0]);
}

async function createUploadHeaders(client, slug) {
  const { curl } = await client.send("upload-token", { slug, stream: "files" });
  return { authorization: curl.match(/Bearer [^']+/)[0] };
}

/** An incident whose command Ada has handed to a guest with a one-hour link. */
async function handOverToGuest() {
  const slug = await newIncident();
  const link = await createLink(server.ada, slug);
  const guest = await join(link, "Gil");
  const { me } = await loadSite(guest);
  await server.ada.send("hand-over-with-streams", { slug, to: me.actor.id });
  return { slug, link, guest };
}

/** Asserts that `revoke` ends the client's session, and that its open live connection does not deliver the next write. */
async function assertCutOff(client, slug, revoke) {
  const live = await client.get(`/i/${slug}/live`);
  await revoke();
  await server.ada.send("write-paragraph", { slug, text: "Written after the revocation." });
  let received = "";
  for await (const chunk of live.body.pipeThrough(new TextDecoderStream())) {
    received += chunk;
    assert.doesNotMatch(received, /after the revocation/);
  }
  assert.match(received, /event: reload/);
  await assertSignedOut(client, slug);
}

test("signing out ends an open live connection", async () => {
  const guest = await join(await createLink(server.ada, server.slug), "Sam");
  await assertCutOff(guest, server.slug, () => guest.send("sign-out"));
});

test("an expired link ends an open live connection", async () => {
  const slug = await newIncident();
  const guest = await join(await createLink(server.ada, slug), "Eve");
  await assertCutOff(guest, slug, () => runSql(server.data, "update links set expires_at_us = 1"));
});

test("a new password replaces the old one and ends every session", async () => {
  const [slug, pat] = [await newIncident(), await addAccount("Pat")];
  assert.match(user(["passwd", "Pat"], "short").stderr, /fewer than 10 characters/);
  await assertCutOff(pat, slug, () => assert.equal(user(["passwd", "pat"], "another password\n").status, 0));
  await assert.rejects(signIn(server.address, "Pat", server.password), /422/);
  await snapshot(await signIn(server.address, "Pat", "another password"), slug);
});

test("disabling an account revokes its sessions, tokens and links, and enabling it restores only the sign-in", async () => {
  const dee = await addAccount("Dee Dale");
  const slug = await newIncident(dee);
  const [link, token] = [await createLink(dee, slug), await createUploadHeaders(dee, slug)];
  const agent = restClient(server.address, createToken(server.data, "Agent of Dee", { user: "Dee Dale", agent: true }), `/incidents/${slug}`);
  await agent.call("/join", {});
  const guest = await join(link, "Guest of Dee");

  await assertCutOff(dee, slug, () => assert.equal(user(["disable", "Dee Dale"]).status, 0));
  await assert.rejects(signIn(server.address, "Dee Dale", server.password), /422/);
  assert.match(user(["list"]).stdout, /^active +person +Ada$[^]*^disabled +person +Dee Dale$/m);
  const { state, names } = await snapshot(server.ada, slug);
  assert.equal(names[state.incident.coordinator].name, "Dee Dale");

  assert.equal(user(["enable", "Dee Dale"]).status, 0);
  await snapshot(await signIn(server.address, "Dee Dale", server.password), slug);
  await assertSignedOut(dee, slug);
  await assertSignedOut(guest, slug);
  await assert.rejects(join(link, "Late"), /revoked/);
  assert.equal(await upload(server.address, slug, token), 401);
  assert.equal((await agent.send("")).status, 401);
});

test("account commands refuse an unknown name", () => {
  for (const command of ["passwd", "disable", "enable", "promote", "demote"]) {
    const { status, stderr } = user([command, "Nobody"], server.password);
    assert.equal(status, 1);
    assert.match(stderr, /no account has this name/);
  }
});

test("a guest's link expires with their own", async () => {
  const { slug, link, guest } = await handOverToGuest();
  assert.equal((await createLink(guest, slug, "investigator", "168")).expires, link.expires);
});

test("revoking a link also revokes the links and tokens that descend from it", async () => {
  const { slug, guest } = await handOverToGuest();
  const [{ id }] = await listJoinLinks(guest, slug);
  const childLink = await createLink(guest, slug);
  const child = await join(childLink, "Kim");
  const token = await createUploadHeaders(child, slug);
  assert.equal(await upload(server.address, slug, token), 201);

  await assertCutOff(child, slug, () => guest.send("revoke-join-link", { slug, link: id }));
  await assertSignedOut(guest, slug);
  await assert.rejects(join(childLink, "Late"), /revoked/);
  assert.equal(await upload(server.address, slug, token), 401);
});

test("removing a guest ends their session and upload tokens, but not those of the link's other guests", async () => {
  const slug = await newIncident();
  const link = await createLink(server.ada, slug);
  const [guest, other] = [await join(link, "Gil"), await join(link, "Kim")];
  const token = await createUploadHeaders(guest, slug);
  const { me } = await loadSite(guest);
  await assertCutOff(guest, slug, () => server.ada.send("remove-member-with-streams", { slug, member: me.actor.id }));
  assert.equal(await upload(server.address, slug, token), 401);
  await snapshot(other, slug);
});

test("an account that becomes a reader can no longer use its upload token", async () => {
  const slug = await newIncident();
  const token = await createUploadHeaders(server.ben, slug);
  const { me } = await loadSite(server.ben);
  await server.ada.send("set-role", { slug, member: me.actor.id, role: "reader" });
  assert.equal(await upload(server.address, slug, token), 401);
});

test("a coordinator cannot revoke the link of another incident", async () => {
  const slug = await newIncident();
  await createLink(server.ada, slug);
  const links = await listJoinLinks(server.ada, slug);
  await assert.rejects(server.ben.send("revoke-join-link", { slug: await newIncident(server.ben), link: links[0].id }), /404/);
  assert.deepEqual(await listJoinLinks(server.ada, slug), links);
});

test("a closed incident admits guests only through links created since", async () => {
  const slug = await newIncident();
  const link = await createLink(server.ada, slug);
  const early = await join(link, "Early");
  await server.ada.send("close-incident", { slug, why: "Resolved." });
  await assert.rejects(join(link, "Late"), /the incident is closed/);
  await snapshot(early, slug);
  await snapshot(await join(await createLink(server.ada, slug, "reader"), "Reviewer"), slug);
});

test("a guest sees only the incident's people and sources", async () => {
  await join(await createLink(server.ada, await newIncident()), "Elsewhere");
  const slug = await newIncident();
  const guest = await join(await createLink(server.ada, slug, "reader"), "Rae");
  const names = async () => Object.values((await snapshot(guest, slug)).names).map(({ name }) => name).sort();
  assert.deepEqual(await names(), ["Ada", "Rae"]);
  await upload(server.address, slug, await createUploadHeaders(server.ben, slug));
  assert.deepEqual(await names(), ["Ada", "Ben", "Rae"]);

  assert.deepEqual(await (await guest.get("/rpc/colleagues")).json(), []);

  const sources = async (client) => (await loadSite(client)).sources.map(({ name }) => name);
  assert.deepEqual(await sources(guest), ["metrics"]);
  assert.deepEqual(await sources(server.ben), ["metrics", "payroll"]);
  const paste = { text: `${source.address}/payroll/api/v1/query?query=up` };
  assert.equal((await server.ben.send("read-paste", paste)).query.source, "payroll");
  assert.notEqual((await guest.send("read-paste", paste)).query.source, "payroll");
});

test("a guest coordinator cannot add a source to the incident", async () => {
  const { slug, guest } = await handOverToGuest();
  await assert.rejects(guest.send("open-stream", { slug, name: "Pay", source: "payroll" }), /403.*guest cannot add a source/);
  await guest.send("open-stream", { slug, name: "More metrics", source: "metrics" });
  await guest.send("open-stream", { slug, name: "Notes", source: "" });
});

test("no join link replaces an account's session or reduces its rights", async () => {
  for (const role of ["reader", "responder", "investigator"]) {
    const slug = await newIncident();
    const { secret } = await createLink(server.ada, slug, role);
    for (const account of [server.ada, server.ben]) {
      const { headers } = await post(server.address, account.cookie, "join", { secret, name: "Ignored" });
      assert.deepEqual([headers.getSetCookie(), headers.get("location")], [[], `/i/${slug}/brief?welcome=1`]);
      await account.send("write-paragraph", { slug, text: "Still me." });
    }
    const { members } = (await snapshot(server.ada, slug)).state;
    assert.deepEqual(Object.values(members).map((member) => member.role).sort(), ["coordinator", "investigator"]);
  }
});

test("a redirect never leaves the server", async () => {
  const location = async (next) => (await post(server.address, undefined, "choose-zone", { next })).headers.get("location");
  for (const next of ["/\t/elsewhere.example", "/\n/elsewhere.example", "/\r", "/\0", "/\x7f", "//elsewhere.example", "/\\elsewhere.example"]) {
    assert.equal(await location(next), "/", JSON.stringify(next));
  }
  assert.equal(await location("/search?q=a%20b"), "/search?q=a%20b");
});

test("in a browser, an account follows a join link as itself", async () => {
  const slug = await newIncident();
  const { address } = await createLink(server.ada, slug);
  const { context, page, complaints } = await server.open(browser, server.ben, `/i/${slug}`);
  await page.goto(address);
  await page.getByRole("heading", { name: "Access" }).waitFor();
  assert.deepEqual(await findBarriers(page), []);
  await page.getByRole("button", { name: "Continue as Ben" }).click();
  await page.getByRole("region", { name: "Your first task" }).waitFor();
  await hydrated(page);
  const { state, names } = await snapshot(server.ada, slug);
  assert.deepEqual(Object.keys(state.members).map((id) => names[id].name).sort(), ["Ada", "Ben"]);
  assert.deepEqual(complaints, []);
  await context.close();
});

test("in a browser, the coordinator sees who used each link and revokes one", async () => {
  const slug = await newIncident();
  const { context, page, complaints } = await server.open(browser, server.ada, `/i/${slug}/people`);
  await chooseFromMenu(page, "Invite", "Create invite links");
  await page.getByRole("radio", { name: "Reader" }).check();
  await page.getByRole("button", { name: "Create link" }).click();
  const secret = (await page.getByRole("textbox", { name: "invite link" }).inputValue()).split("/").pop();
  await page.getByRole("button", { name: "Done" }).click();
  await page.getByText("Not used yet").waitFor();
  const guest = await server.open(browser, await join({ secret }, "<b>Val</b>"), `/i/${slug}`);
  await page.getByRole("row", { name: "<b>Val</b> Guest Reader" }).waitFor();
  assert.deepEqual(await findBarriers(page), []);

  await page.getByRole("button", { name: "Revoke Reader access. Used by <b>Val</b>" }).press("Enter");
  await page.getByText("No active links").waitFor();
  await page.locator("h2:focus", { hasText: "Invite links" }).waitFor();
  await server.ada.send("write-paragraph", { slug, text: "Written after the revocation." });
  await guest.page.getByText(/your (access|session)/i).waitFor();
  assert.deepEqual(complaints, []);
  await Promise.all([context.close(), guest.context.close()]);
});
