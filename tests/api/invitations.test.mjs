// Invite links that name streams, the brief that newcomers land on, and the owners after a handover.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { desk, post } from "../browser/desk.mjs";
import { listJoinLinks } from "../support/forms.mjs";
import { openIncident } from "../support/operator.mjs";
import { startPrometheusRoom } from "../browser/stub.mjs";

let server;
let serial = 0;

before(async () => {
  server = await startPrometheusRoom((_, response) => response.writeHead(503).end());
});
after(() => server?.stop());

/** An incident with the streams `prometheus` and `second`, which Ada holds if it is `solo`. */
async function openWithStreams(fields) {
  const slug = await openIncident(server.ada, `Team ${++serial}`, { "sources[0]": "prometheus", ...fields });
  await server.ada.send("open-stream", { slug, name: "Second", source: "prometheus" });
  return slug;
}

async function invite(slug, streams, fields) {
  const named = Object.fromEntries(streams.map((key, index) => [`streams[${index}]`, key]));
  const { links } = await server.ada.send("invite", { slug, role: "investigator", hours: "1", ...named, ...fields });
  return links.map(({ link }) => link.address.split("/").pop());
}

async function joinAsGuest(secret, name) {
  const response = await post(server.address, undefined, "join", { secret, name });
  const guest = desk(server.address, response.headers.getSetCookie()[0].split(";")[0]);
  return { ...guest, landing: response.headers.get("location") };
}

const load = async (slug) => (await server.ada.get(`/i/${slug}/state`)).json();
const findId = async (slug, name) => Object.entries((await load(slug)).names).findLast(([, known]) => known.name === name)[0];
const readBrief = async (client, slug) => (await client.get(`/i/${slug}/brief?welcome=1`)).text();

async function listOwners(slug) {
  const { state, names } = await load(slug);
  return state.streams.filter(({ source }) => source).map(({ owner }) => names[owner]?.name ?? null);
}

test("one request makes a link for each stream, and each joiner lands on a brief with theirs", async () => {
  const slug = await openWithStreams({ solo: "on" });
  await server.ada.send("write-impact", { slug, text: "No parcel gets a label." });
  const [first, second] = await invite(slug, ["prometheus", "second"]);
  const guest = await joinAsGuest(first, "Gus");
  await post(server.address, server.ben.cookie, "join", { secret: second });
  assert.deepEqual(await listOwners(slug), ["Gus", "Ben"]);
  assert.equal(guest.landing, `/i/${slug}/brief?welcome=1`);
  assert.match(await readBrief(guest, slug), /Your first task.*Open Prometheus.*Coordinator: Ada.*Impact by Ada.*No parcel gets a label/s);
});

test("one request gives each person one link for all their streams", async () => {
  const slug = await openWithStreams();
  for (const name of ["Third", "Fourth"]) await server.ada.send("open-stream", { slug, name, source: "prometheus" });
  const choose = (...choices) => invite(slug, [], Object.fromEntries(choices.map((choice, index) => [`invitees[${index}]`, choice])));
  const secrets = await choose("prometheus:1", "second:2", "third:1", "fourth:");
  assert.equal(secrets.length, 2);
  await joinAsGuest(secrets[0], "Ida");
  await joinAsGuest(secrets[1], "Jon");
  assert.deepEqual(await listOwners(slug), ["Ida", "Jon", "Ida", null]);
  await assert.rejects(choose("fourth"), /is not STREAM:PERSON/);
  await assert.rejects(choose("fifth:1"), /there is no stream fifth/);
});

test("a link takes no stream from an investigator, and the brief says so", async () => {
  const slug = await openWithStreams();
  await server.ben.send("own-stream", { slug, stream: "second", owner: await findId(slug, "Ben") });
  const [secret] = await invite(slug, ["prometheus", "second"], { together: "true" });
  const guest = await joinAsGuest(secret, "Hal");
  assert.deepEqual(await listOwners(slug), ["Hal", "Ben"]);
  assert.match(await readBrief(guest, slug), /You were invited to Second, but Ben owns it\./);
});

test("a link gives nothing to a reader, or to the coordinator who tries it", async () => {
  const slug = await openWithStreams();
  await server.ada.send("set-role", { slug, member: await findId(slug, "Ben"), role: "reader" });
  const [secret] = await invite(slug, ["prometheus"]);
  for (const { cookie } of [server.ada, server.ben]) await post(server.address, cookie, "join", { secret });
  assert.deepEqual(await listOwners(slug), [null, null]);
  assert.match(await readBrief(server.ben, slug), /You were invited to Prometheus, but your role/);
});

test("a guest who follows a second link stays one member, with the streams of both", async () => {
  const slug = await openWithStreams();
  const [first, second] = await invite(slug, ["prometheus", "second"]);
  const cleo = await joinAsGuest(first, "Cleo");
  const listMembers = async () => Object.keys((await load(slug)).state.members);
  const members = await listMembers();
  assert.match(await (await cleo.get(`/join/${second}`)).text(), /Continue as (<!>)?Cleo/);
  const response = await post(server.address, cleo.cookie, "join", { secret: second });
  assert.equal(response.headers.get("location"), `/i/${slug}/brief?welcome=1`);
  assert.deepEqual(response.headers.getSetCookie(), []);
  assert.deepEqual(await listMembers(), members);
  assert.deepEqual(await listOwners(slug), ["Cleo", "Cleo"]);
});

test("a second link does not raise a guest's role", async () => {
  const slug = await openWithStreams();
  const [forReaders] = await invite(slug, [], { role: "reader" });
  const guest = await joinAsGuest(forReaders, "Kim");
  const [secret] = await invite(slug, ["prometheus"]);
  await post(server.address, guest.cookie, "join", { secret });
  assert.deepEqual(await listOwners(slug), [null, null]);
  assert.match(await readBrief(guest, slug), /You were invited to Prometheus, but your role/);
  await assert.rejects(guest.send("write-paragraph", { slug, text: "Hello." }), /403/);
});

test("a revoked second link gives nothing, and a guest's access ends with their first link", async () => {
  const slug = await openWithStreams();
  const findNewestLink = async () => (await listJoinLinks(server.ada, slug))[0].id;
  const guest = await joinAsGuest((await invite(slug, []))[0], "Lou");
  const firstLink = await findNewestLink();
  const [revoked] = await invite(slug, ["prometheus"]);
  await server.ada.send("revoke-join-link", { slug, link: await findNewestLink() });
  await assert.rejects(guest.send("join", { secret: revoked }), /unknown, expired or revoked/);
  await post(server.address, guest.cookie, "join", { secret: (await invite(slug, ["second"]))[0] });
  assert.deepEqual(await listOwners(slug), [null, "Lou"]);
  await server.ada.send("revoke-join-link", { slug, link: firstLink });
  await assert.rejects(guest.get("/rpc/incident-listing"), /401/);
});

test("a guest of another incident joins as a new guest", async () => {
  const guest = await joinAsGuest((await invite(await openWithStreams(), []))[0], "Mia");
  const slug = await openWithStreams();
  const [secret] = await invite(slug, ["prometheus"]);
  assert.match(await (await guest.get(`/join/${secret}`)).text(), /Join as a guest/);
  await post(server.address, guest.cookie, "join", { secret, name: "Mia K" });
  assert.deepEqual(await listOwners(slug), ["Mia K", null]);
});

test("an unknown stream, or a stream for a reader, creates no link", async () => {
  const slug = await openWithStreams();
  await assert.rejects(invite(slug, ["prometheus", "nowhere"]), /422.*no stream nowhere/);
  await assert.rejects(invite(slug, ["prometheus"], { role: "reader" }), /422.*only an investigator/);
  assert.deepEqual(await listJoinLinks(server.ada, slug), []);
});

/** Submits a dialog with the owners that it proposes. */
async function acceptProposal(slug, dialog, endpoint, fields) {
  const html = await (await server.ada.get(`/i/${slug}/people?dialog=${dialog}`)).text();
  const proposed = [...html.matchAll(/<option value="([\w-]+:[^"]*)" selected/g)].map(([, value], index) => [`owners[${index}]`, value]);
  await server.ada.send(endpoint, { slug, ...Object.fromEntries(proposed), ...fields });
  return html;
}

test("a handover gives the successor's stream and its questions to the outgoing coordinator", async () => {
  const slug = await openWithStreams();
  const ben = await findId(slug, "Ben");
  await server.ben.send("own-stream", { slug, stream: "prometheus", owner: ben });
  await server.ada.send("ask-question", { slug, stream: "prometheus", text: "Did errors on web-1 rise after 13:00?", from: "", to: "", component: "", metric: "" });
  const html = await acceptProposal(slug, "hand-over", "hand-over-with-streams", { to: ben });
  assert.match(html, /The new owner gets its 1 open question\./);
  assert.deepEqual(await listOwners(slug), ["Ada", null]);
  const page = await (await server.ben.get(`/i/${slug}/s/prometheus?text=up`)).text();
  assert.match(page, /You coordinate, so you ask instead of querying\. Ada runs this stream.*Ask Ada to run this query/s);
});

test("a handover to somebody other than the preselected person leaves that person's stream alone", async () => {
  const slug = await openWithStreams();
  const [first, second] = await invite(slug, ["prometheus", "second"]);
  await joinAsGuest(first, "Ivy");
  await joinAsGuest(second, "Jo");
  const html = await acceptProposal(slug, "hand-over", "hand-over-with-streams", { to: await findId(slug, "Jo") });
  assert.match(html, /As coordinator, Ivy/);
  assert.deepEqual(await listOwners(slug), ["Ivy", null]);
});

for (const endpoint of ["end-solo-with-streams", "remove-member-with-streams"]) {
  test(`${endpoint} leaves a stream alone that changed hands while the form was open`, async () => {
    const slug = await openWithStreams({ solo: "on" });
    const [secret] = await invite(slug, []);
    for (const name of ["Ivy", "Jo"]) await joinAsGuest(secret, name);
    await server.ada.send("own-stream", { slug, stream: "second", owner: await findId(slug, "Ivy") });
    const { hint } = await server.ada.send(endpoint, { slug, member: await findId(slug, "Jo"), "owners[0]": "second:" });
    assert.equal((await listOwners(slug))[1], "Ivy");
    assert.match(hint, /^Second keeps its owner\./);
  });
}

test("ending solo mode or removing a member proposes only an owner who asked for the stream", async () => {
  const slug = await openWithStreams({ solo: "on" });
  await server.ada.send("own-stream", { slug, stream: "second", owner: await findId(slug, "Ada") });
  const [secret] = await invite(slug, []);
  const ivy = await joinAsGuest(secret, "Ivy");
  const jo = await joinAsGuest(secret, "Jo");
  await ivy.send("request-stream", { slug, stream: "second" });
  await acceptProposal(slug, "end-solo", "end-solo-with-streams");
  assert.deepEqual(await listOwners(slug), [null, "Ivy"]);
  await jo.send("request-stream", { slug, stream: "second" });
  const member = await findId(slug, "Ivy");
  await acceptProposal(slug, `remove-member&member=${member}`, "remove-member-with-streams", { member });
  assert.deepEqual(await listOwners(slug), [null, "Jo"]);
  await assert.rejects(ivy.get("/rpc/incident-listing"), /401/);
});

const join = (cookie, secret) => post(server.address, cookie, "join", { secret, name: `Guest ${++serial}` });
const readRemovalDialog = async (slug, member) => (await server.ada.get(`/i/${slug}/people?dialog=remove-member&member=${member}`)).text();

for (const visibility of ["open", "private"]) {
  for (const name of ["Ben", "Gus"]) {
    test(`the link by which ${name} joined an incident that is ${visibility} admits no new guest after his removal`, async () => {
      const fields = { title: `Team ${++serial}`, severity: "2", onset: "", description: "", labels: "", private: String(visibility === "private") };
      const slug = await server.ada.send("start-incident", fields);
      const [[used], [other]] = [await invite(slug, []), await invite(slug, [])];
      const colleague = await joinAsGuest(used, "Ida");
      await (name === "Ben" ? join(server.ben.cookie, used) : joinAsGuest(used, name));
      const member = await findId(slug, name);
      const dialog = await readRemovalDialog(slug, member);
      await server.ada.send("remove-member-with-streams", { slug, member });

      assert.match(await (await join(undefined, used)).text(), /admits no new guests/);
      assert.match(await (await fetch(`${server.address}/join/${used}`)).text(), /admits no new guests/);
      assert.match(dialog, /link by which they joined will admit no new guests/);
      assert.ok((await join(colleague.cookie, used)).status < 400);
      assert.ok((await join(undefined, other)).status < 400);
    });
  }
}

test("a second link that a removed guest has followed admits no new guest either", async () => {
  const slug = await openWithStreams();
  const [first, second] = await invite(slug, ["prometheus", "second"]);
  await join((await joinAsGuest(first, "Gus")).cookie, second);
  await server.ada.send("remove-member-with-streams", { slug, member: await findId(slug, "Gus") });
  assert.match(await (await join(undefined, second)).text(), /admits no new guests/);
});

test("a guest who enters a member's name is told so, and neither joins nor takes a stream", async () => {
  const slug = await openWithStreams({ solo: "on" });
  const [secret] = await invite(slug, ["prometheus"]);
  await joinAsGuest(secret, "Nia Roy");
  await server.ada.send("hand-over-with-streams", { slug, to: await findId(slug, "Nia Roy") });
  const tryName = async (name) => (await post(server.address, undefined, "join", { secret, name })).text();
  assert.match(await tryName(" nia  ROY "), /Nia Roy is already a member.*browser in which you joined/);
  assert.match(await tryName("ada"), /Ada is already a member.*sign in/);
  assert.equal(Object.keys((await load(slug)).state.members).length, 2);

  const phone = await joinAsGuest(secret, "Nia on her phone");
  assert.equal((await listOwners(slug))[0], "Nia Roy");
  assert.match(await readBrief(phone, slug), /You were invited to Prometheus, but Nia Roy \(guest\) owns it\./);
});

const HOUR_US = 3_600_000_000;
const readAccess = async (client, slug, guest) => (await (await client.get(`/rpc/eligibility?slug=${slug}`)).json()).guests[guest];

test("a handover to a guest says when their access ends, and extends it", async () => {
  const slug = await openWithStreams();
  const [secret] = await invite(slug, []);
  const guest = await joinAsGuest(secret, "Oli");
  await joinAsGuest(secret, "Pam");
  const to = await findId(slug, "Oli");
  const html = await (await server.ada.get(`/i/${slug}/people?dialog=hand-over`)).text();
  assert.match(html, /The access of Oli \(guest\) ends on .*Extend their access.*invite link, and so to Pam/s);

  const { ends, extensions } = await readAccess(server.ada, slug, to);
  assert.deepEqual(extensions.map((until) => Math.round((until - ends) / HOUR_US)), [7, 23, 71, 167]);
  await server.ada.send("hand-over-with-streams", { slug, to, access_until: String(extensions[1]) });
  const extended = await readAccess(guest, slug, to);
  assert.deepEqual([extended.ends, extended.extensions], [extensions[1], []]);
});

test("an extension is limited to seven days and to whoever may invite, and a revoked guest cannot take over", async () => {
  const slug = await openWithStreams();
  const guest = await joinAsGuest((await invite(slug, []))[0], "Quin");
  const to = await findId(slug, "Quin");
  const { ends } = await readAccess(server.ada, slug, to);
  const handOver = (client, hours) => client.send("hand-over-with-streams", { slug, to, access_until: String(ends + hours * HOUR_US) });
  await assert.rejects(handOver(server.ada, 168), /at the latest/);
  await assert.rejects(handOver(guest, 1), /403/);
  assert.equal((await readAccess(server.ada, slug, to)).ends, ends);

  await server.ada.send("revoke-join-link", { slug, link: (await listJoinLinks(server.ada, slug))[0].id });
  await assert.rejects(handOver(server.ada, 1), /it has ended/);
  await assert.rejects(server.ada.send("hand-over-with-streams", { slug, to }), /access has ended/);
});
