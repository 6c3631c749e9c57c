// Who may take over from an absent coordinator or stand in for one, through forms, REST and MCP. It needs libfaketime.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { startOnCallServer } from "../support/absence.mjs";
import { connectHttp, createToken, restClient } from "../support/agents.mjs";
import { buildGroup, FAULT, toTime } from "../support/alerts.mjs";
import { createClock } from "../support/clock.mjs";
import { createJoinLink, loadFrame } from "../support/forms.mjs";
import { openIncident } from "../support/operator.mjs";
import { desk, post } from "../browser/desk.mjs";

const FORBIDDEN = /: 403 /;
const text = "The queue is draining.";
const cleanups = [];
let server, clock, root, personalToken;
let serial = 0;
let elapsedMinutes = 0;

before(async () => {
  const context = { after: (cleanup) => cleanups.push(cleanup) };
  clock = await createClock(context);
  server = await startOnCallServer(context, clock.env);
  root = await server.signInAsAdministrator();
  personalToken = createToken(server.data, "Script", { user: "Ben" });
});
after(async () => {
  for (const cleanup of cleanups.reverse()) await cleanup();
});

const passMinutes = (minutes) => clock.shift(`+${(elapsedMinutes += minutes)}m`);
const openFromAlert = () => server.notify(buildGroup(`Backlog${++serial}`));
const openByHand = () => openIncident(server.ada, `Manual ${++serial}`, { "sources[0]": "metrics" });
const connectRest = (slug, token = personalToken) => restClient(server.address, token, `/incidents/${slug}`);
const identify = async (person, slug) => (await loadFrame(person, slug)).me.actor.id;
const takeOver = async (person, slug) => person.send("hand-over-with-streams", { slug, to: await identify(person, slug) });
const writeStatus = (person, slug) => person.send("write-stand", { slug, text });
const listNews = async (person, slug) => (await (await person.get(`/rpc/navigation?slug=${slug}`)).json()).messages.map(({ kind }) => kind);

/** Sends the alert of `group` as resolved, together with a more severe one. */
function worsen(group) {
  const ended = { ...group.alerts[0], status: "resolved", endsAt: toTime(FAULT + 600) };
  const { alerts } = buildGroup(`Down${++serial}`, { labels: { severity: "critical" } });
  return server.notify({ ...group, truncatedAlerts: 1, alerts: [ended, ...alerts] });
}

test("a member takes over however much the webhook has written, and the token's owner is told", async () => {
  const group = buildGroup("Noisy", { labels: { severity: "warning" } });
  const slug = await server.notify(group);
  await server.cy.send("write-paragraph", { slug, text });
  await worsen(group);
  await connectRest(slug).call("/takeover", {});
  assert.equal((await server.loadState(slug)).incident.coordinator, await identify(server.ben, slug));
  await assert.rejects(takeOver(server.cy, slug), FORBIDDEN);
  await server.ben.send("resolve-with-fixes", { slug, summary: text });
  assert.ok((await listNews(server.ada, slug)).includes("Handover"));
});

test("alerts still raise the severity after a takeover", async () => {
  const group = buildGroup("Worsening", { labels: { severity: "warning" } });
  const slug = await server.notify(group);
  await takeOver(server.ben, slug);
  await worsen(group);
  assert.equal((await server.loadState(slug)).incident.severity, 1);
});

test("a member cannot appoint someone else", async () => {
  const slug = await openFromAlert();
  await server.cy.send("write-paragraph", { slug, text });
  await assert.rejects(server.ben.send("hand-over-with-streams", { slug, to: await identify(server.cy, slug) }), FORBIDDEN);
});

test("any work of the token's owner prevents a takeover", async () => {
  const writes = {
    "write-paragraph": { text },
    "edit-incident": { title: "Mail is late" },
    "change-severity": { severity: "5", why: "" },
    "set-role": { member: await identify(server.cy, server.slug), role: "responder" },
  };
  for (const [endpoint, fields] of Object.entries(writes)) {
    const slug = await openFromAlert();
    await server.ada.send(endpoint, { slug, ...fields });
    await assert.rejects(takeOver(server.ben, slug), FORBIDDEN, endpoint);
  }
});

test("nobody takes over an incident that a person has closed, until it is reopened", async () => {
  const slug = await openFromAlert();
  await root.send("close-incident", { slug, why: text });
  await assert.rejects(takeOver(server.ben, slug), FORBIDDEN);
  assert.equal((await connectRest(slug).send("/takeover", {})).status, 403);
  await root.send("reopen-incident", { slug, why: text });
  await takeOver(server.ben, slug);
});

test("in a private incident nobody takes over, and only members stand in", async () => {
  const slug = await openFromAlert();
  await server.ben.send("write-paragraph", { slug, text });
  await connectRest(slug, createToken(server.data, "Administration", { user: "Root" })).call("/visibility", { private: true });
  await passMinutes(30);
  await assert.rejects(takeOver(server.ben, slug), FORBIDDEN);
  await assert.rejects(writeStatus(server.cy, slug), /: 404 /);
  await writeStatus(server.ben, slug);
});

test("after 30 minutes a member sets the status and resolves, and the coordinator is told", async () => {
  const slug = await openByHand();
  await passMinutes(29);
  await assert.rejects(writeStatus(server.ben, slug), /: 403 .*Ada/);
  assert.equal((await connectRest(slug).send("/status", { status: "resolved" })).status, 403);
  await passMinutes(1);
  await connectRest(slug).call("/note", { section: "summary", text });
  await connectRest(slug).call("/status", { status: "mitigated" });
  await server.cy.send("resolve-with-fixes", { slug, summary: text });
  const { incident } = await server.loadState(slug);
  assert.deepEqual([incident.state, incident.coordinator], ["resolved", await identify(server.ada, slug)]);
  assert.equal((await listNews(server.ada, slug)).filter((kind) => kind === "StandIn").length, 2);
});

test("a stand-in gains no other right", async () => {
  const slug = await openByHand();
  await passMinutes(30);
  await writeStatus(server.ben, slug);
  const writes = {
    "write-impact": { text },
    "set-next-step": { text },
    "accept-drafts": { status: text, impact: text },
    "change-severity": { severity: "1", why: "" },
    "close-incident": { why: text },
    "invite": { role: "reader", hours: "1" },
    "set-role": { member: await identify(server.cy, slug), role: "reader" },
    "hand-over-with-streams": { to: await identify(server.ben, slug) },
  };
  for (const [endpoint, fields] of Object.entries(writes)) await assert.rejects(server.ben.send(endpoint, { slug, ...fields }), FORBIDDEN, endpoint);
});

test("the 30 minutes start again with the coordinator's write or a handover, but not with an alert", async () => {
  const group = buildGroup("Attended", { labels: { severity: "warning" } });
  const slug = await server.notify(group);
  await server.cy.send("write-paragraph", { slug, text });
  const writes = { "write-paragraph": { text }, "edit-incident": { title: "Mail is slow" }, "hand-over-with-streams": { to: await identify(server.cy, slug) } };
  for (const [endpoint, fields] of Object.entries(writes)) {
    await server.ada.send(endpoint, { slug, ...fields });
    await assert.rejects(writeStatus(server.ben, slug), FORBIDDEN, endpoint);
    await passMinutes(30);
    await worsen(group);
    await writeStatus(server.ben, slug);
  }
});

test("guests, readers, removed members and agents neither take over nor stand in", async (context) => {
  for (const [open, fillIn] of [[openFromAlert, takeOver], [openByHand, writeStatus]]) {
    const slug = await open();
    const { address } = await createJoinLink(root.send, { slug, role: "investigator", hours: "2" });
    const joined = await post(server.address, undefined, "join", { secret: address.split("/").pop(), name: `Guest ${++serial}` });
    const guest = desk(server.address, joined.headers.getSetCookie()[0].split(";")[0]);
    await passMinutes(30);
    await assert.rejects(fillIn(guest, slug), FORBIDDEN);

    const member = await identify(server.cy, slug);
    await root.send("set-role", { slug, member, role: "reader" });
    await assert.rejects(fillIn(server.cy, slug), FORBIDDEN);
    await root.send("remove-member-with-streams", { slug, member });
    await assert.rejects(fillIn(server.cy, slug), FORBIDDEN);

    await server.ben.send("write-paragraph", { slug, text });
    for (const scope of [{ incident: slug, stream: "metrics" }, { user: "Ben", agent: true }]) {
      const token = createToken(server.data, `Agent ${++serial}`, scope);
      const mcp = await connectHttp(server.address, token);
      context.after(() => mcp.client.close());
      assert.equal((await mcp.refuse("write_note", { ...(scope.agent && { incident: slug }), section: "summary", text })).status, 403);
      const agent = connectRest(slug, token);
      const calls = { "/takeover": {}, "/status": { status: "resolved" }, "/note": { section: "summary", text } };
      for (const [path, body] of Object.entries(calls)) assert.equal((await agent.send(path, body)).status, 403, path);
    }
    await fillIn(server.ben, slug);
  }
});
