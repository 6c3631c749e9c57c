// Single sign-on against a provider that behaves like Zitadel, AD FS or Authentik, and has a self-signed certificate.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { generateKeyPairSync, sign } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { createServer } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { desk, until } from "../browser/desk.mjs";
import { serveSamples } from "../browser/prometheus.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { answerAsQueue, buildGroup, describeSource, isScan, startAlertServer, startWatchedSource } from "../support/alerts.mjs";
import { createClock } from "../support/clock.mjs";
import { measureAction } from "../support/forms.mjs";
import { waitForIdle } from "../support/idle.mjs";
import { startRelay } from "../support/relay.mjs";
import { listParts, loadRoom } from "../support/room.mjs";
import { startService } from "./service.mjs";

const { privateKey, publicKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
let folder, provider, issuer, service, responses;

function signToken(claims) {
  const signed = [{ alg: "RS256" }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
  return `${signed}.${sign("sha256", Buffer.from(signed), privateKey).toString("base64url")}`;
}

async function createCertificate(name) {
  const command = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=provider -addext subjectAltName=IP:127.0.0.1 -keyout ${name}.key -out ${name}.pem`;
  execFileSync("openssl", command.split(" "), { cwd: folder, stdio: "pipe" });
  return { key: await readFile(join(folder, `${name}.key`)), cert: await readFile(join(folder, `${name}.pem`)) };
}

before(async () => {
  folder = await mkdtemp(join(tmpdir(), "inquest-sso-"));
  provider = createServer(await createCertificate("provider"), (request, response) => {
    const body = responses[request.url];
    if (typeof body === "number") response.writeHead(body).end();
    else response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify(body));
  });
  await once(provider.listen(0, "127.0.0.1"), "listening");
  issuer = `https://127.0.0.1:${provider.address().port}`;
  service = await startService(folder, `[sign_in.oidc]\nissuer = "${issuer}"\nclient_id = "inquest"\nca_file = "provider.pem"\nallowed_groups = ["staff"]\n`);
});
after(async () => {
  await service?.stop();
  provider?.close();
  await rm(folder, { recursive: true, force: true });
});

/** Returns the cookie of the session, if one was opened. `overrides` maps the provider's paths to a body or a status. */
async function openSession(address, claims, overrides = {}) {
  responses = {
    "/.well-known/openid-configuration": {
      issuer, authorization_endpoint: `${issuer}/authorize`, token_endpoint: `${issuer}/token`, userinfo_endpoint: `${issuer}/userinfo`, jwks_uri: `${issuer}/keys`,
      response_types_supported: ["code"], subject_types_supported: ["public"], id_token_signing_alg_values_supported: ["RS256"],
    },
    "/keys": { keys: [publicKey.export({ format: "jwk" })] },
    ...overrides,
  };
  const started = await fetch(`${address}/sign-in/sso`, { redirect: "manual" });
  const { state, nonce } = Object.fromEntries(new URL(started.headers.get("location"), address).searchParams);
  if (!state) return undefined;
  const iat = Math.floor(Date.now() / 1000);
  const standard = { iss: issuer, sub: "ada", aud: "inquest", iat, exp: iat + 600, nonce, name: "Ada", groups: ["staff"] };
  responses["/token"] = { access_token: "access", token_type: "Bearer", id_token: signToken({ ...standard, ...claims }) };
  const cookie = started.headers.getSetCookie()[0].split(";")[0];
  const finished = await fetch(`${address}/sign-in/sso/callback?code=code&state=${state}`, { redirect: "manual", headers: { cookie } });
  return finished.headers.getSetCookie().find((line) => line.startsWith("inquest="))?.split(";")[0];
}

const signIn = async (claims, overrides) => Boolean(await openSession(service.address, claims, overrides));

test("further audiences are accepted only if the token was issued to this client", async () => {
  assert.equal(await signIn({ aud: ["inquest", "project"], azp: "inquest" }), true);
  assert.equal(await signIn({ aud: ["inquest", "project"], azp: "project" }), false);
  assert.equal(await signIn({ aud: ["inquest", "project"] }), false);
  assert.equal(await signIn({ aud: ["project"], azp: "inquest" }), false);
});

test("a failed userinfo request refuses a sign-in only if the groups were needed", async () => {
  for (const status of [401, 503]) {
    assert.equal(await signIn({ sub: "ben", name: undefined, preferred_username: "ben" }, { "/userinfo": status }), true);
    assert.equal(await signIn({ groups: undefined }, { "/userinfo": status }), false);
    await service.waitForLog(new RegExp(`single sign-on failed.*no groups.*${issuer}/userinfo: HTTP status ${status}`));
  }
});

test("every issuer needs allowed_groups, in which * stands for everybody", async (context) => {
  const own = await mkdtemp(join(folder, "everybody-"));
  const start = async (groups) => {
    const started = await startService(own, `[sign_in.oidc]\nissuer = "${issuer}"\nclient_id = "inquest"\nca_file = "../provider.pem"\n${groups}`);
    context.after(() => started.stop());
    return started;
  };
  await assert.rejects(start(""), /allowed_groups is required/);
  const { address } = await start('allowed_groups = ["*"]');
  assert.ok(await openSession(address, { groups: undefined }, { "/userinfo": 503 }));
  assert.equal(await signIn({ sub: "eve", groups: ["*"] }), false);
});

test("an empty key set is logged as a missing signing key", async () => {
  assert.equal(await signIn({}, { "/keys": {} }), false);
  await service.waitForLog(/publishes no signing key; select one/);
});

const restrictToStaff = (source) => `[sign_in.oidc]\nissuer = "${issuer}"\nclient_id = "inquest"\nca_file = "${join(folder, "provider.pem")}"\nallowed_groups = ["staff"]\nsource_groups.${source} = ["staff"]\n`;

/** An alert's incident, whose source Cleo may query and Ben may not. `member` is Cleo's cookie. */
async function openUnsharedIncident(context, ageSecs = 60, env = undefined) {
  const source = await startWatchedSource(context, answerAsQueue);
  const site = await startAlertServer(context, describeSource("metrics", "prometheus", source) + restrictToStaff("metrics"), env);
  const member = await openSession(site.address, { sub: "cleo", name: "Cleo" });
  const api = restClient(site.address, createToken(site.data, "Staff alerts", { user: "Cleo" }));
  const { incident: slug } = await api.call("/webhooks/alertmanager", buildGroup("Backlog", { started: Math.floor(Date.now() / 1000) - ageSecs }));
  await site.waitForEnd(slug);
  return { source, site, member, slug };
}

/** The same, after Cleo has had the source scanned for all readers. */
async function openRestrictedIncident(context, ageSecs = 60, env = undefined) {
  const incident = await openUnsharedIncident(context, ageSecs, env);
  const { site, member, slug } = incident;
  await desk(site.address, member).send("scan-again", { slug });
  await site.waitForEnd(slug);
  return incident;
}

/** A real Prometheus whose `depth` jumped at `started`. */
function serveBacklog(started) {
  const times = Array.from({ length: 240 }, (_, index) => started - 1_800 + 15 * index);
  return serveSamples(`${times.map((time) => `depth ${time < started ? 3 : 500} ${time}\n`).join("")}# EOF\n`);
}

test("Inquest stores no result of a restricted source until somebody with access asks for its scan", async (context) => {
  const started = Math.floor(Date.now() / 1000) - 300;
  const metrics = await serveBacklog(started);
  context.after(() => metrics.stop());
  const site = await startAlertServer(context, describeSource("metrics", "prometheus", { address: metrics.url }) + restrictToStaff("metrics"));
  const insider = desk(site.address, await openSession(site.address, { sub: "cleo", name: "Cleo" }));
  const sender = restClient(site.address, createToken(site.data, "Staff alerts", { user: "Cleo" }));
  const { incident: slug } = await sender.call("/webhooks/alertmanager", buildGroup("Backlog", { started, base: metrics.url }));
  await site.waitForEnd(slug);
  const look = (viewer) => loadRoom(viewer, slug);
  const readOffer = async (viewer) => (await look(viewer)).scan;
  await until("the live value", async () => (await look(insider)).axis.includes("now-value"));
  assert.deepEqual(await site.listRuns(slug), []);
  assert.match((await site.loadAlert(slug)).skipped.join(" "), /metrics was not scanned: only somebody with access/);
  assert.deepEqual([await readOffer(insider), await readOffer(site.ben)], ["Scan metrics for all readers", "Scan again"]);

  await site.ben.send("scan-again", { slug });
  await site.waitForEnd(slug);
  await site.ben.send("record-action", { slug, text: "Restarted", at: "now-15m" });
  await assert.rejects(measureAction(site.ben, slug, "A-1"), /restricted to these groups/);
  await insider.send("change-state", { slug, state: "mitigated", why: "" });
  await waitForIdle(site);
  assert.deepEqual(await site.listRuns(slug), []);

  await insider.send("scan-again", { slug });
  await site.waitForEnd(slug);
  assert.ok((await site.listRuns(slug)).some(isScan));
  assert.equal(await readOffer(insider), "Scan again");
  await until("the verdict", async () => (await site.loadState(slug)).actions["A-1"].measured);
});

test("the first look at a pasted alert scans a restricted source only in a private incident", async (context) => {
  const { site, member } = await openUnsharedIncident(context);
  const insider = desk(site.address, member);
  async function countScans(slug) {
    await until("the end", async () => !(await (await insider.get(`/rpc/overview-alert?slug=${slug}`)).json()).is_running);
    const { evidence } = (await (await insider.get(`/i/${slug}/state`)).json()).state;
    return Object.values(evidence).filter(({ what }) => what.run && isScan(what.run)).length;
  }
  const fields = { title: "Pasted", severity: "2", onset: "", description: "", labels: "", "sources[0]": "metrics", alert: JSON.stringify(buildGroup("Pasted")) };
  assert.equal(await countScans(await insider.send("start-incident", { ...fields, private: "true" })), 1);
  const slug = await insider.send("start-incident", fields);
  assert.equal(await countScans(slug), 0);
  await insider.send("scan-again", { slug });
  assert.equal(await countScans(slug), 1);
  assert.match((await site.loadAlert(slug)).onset, /09:55:00 UTC \(estimated from the chart/);
});

test("an alert token delivers after token_days, but no longer lends its owner's access", async (context) => {
  const clock = await createClock(context);
  const { source, site, member } = await openUnsharedIncident(context, 60, clock.env);
  const { steps } = await desk(site.address, member).send("create-alert-token", { name: "Production" });
  const sender = restClient(site.address, steps.match(/inq_alerts_\w+/)[0]);
  await clock.shift("+31d");
  const group = buildGroup("Later", { expression: "later_depth > 100", labels: { service: "later" }, started: Math.floor(Date.now() / 1000) + 31 * 86_400 - 60 });
  assert.equal((await sender.call("/webhooks/alertmanager", group)).opened, true);
  await waitForIdle(site);
  assert.deepEqual(source.requests.filter(({ query }) => query.includes("later_depth")), []);
});

test("the opener's access to a source is lent only for the incident's period", async (context) => {
  const { source, site, member, slug } = await openRestrictedIncident(context);
  const dayAgo = Date.now() / 1000 - 86_400;
  const countOldQueries = () => source.requests.filter(({ form }) => form.has("start") && form.get("start") < dayAgo).length;
  const isMeasured = async (action) => Boolean((await site.loadState(slug)).actions[action].measured);
  await site.ben.send("record-action", { slug, text: "Long ago", at: "now-9d" });
  await assert.rejects(measureAction(site.ben, slug, "A-1"), /restricted to these groups/);
  await site.ben.send("record-action", { slug, text: "Just before the alert", at: "now-15m" });
  // Inquest measures the actions of an incident in order.
  await until("the second verdict", () => isMeasured("A-2"));
  const { hint } = await site.ben.send("choose-chart", { slug, action: "A-2", chart: "query", metric: "depth", stream: "metrics", direction: "down", before_mins: "1440" });
  assert.match(hint, /A-2 was not measured.*restricted to these groups/);
  assert.equal(countOldQueries(), 0);

  await measureAction(desk(site.address, member), slug, "A-1");
  assert.ok(await isMeasured("A-1"));
});

test("lent access ends an hour after the resolution", async (context) => {
  const clock = await createClock(context);
  const { source, site, member, slug } = await openRestrictedIncident(context, 60, clock.env);
  await desk(site.address, member).send("change-state", { slug, state: "resolved", why: "" });
  const end = Date.now() / 1000 + 3_600;
  await clock.shift("+2h");
  await site.ben.send("record-action", { slug, text: "Much later", at: "now-15m" });
  await assert.rejects(measureAction(site.ben, slug, "A-1"), /restricted to these groups/);
  assert.deepEqual(source.requests.filter(({ form }) => form.get("end") > end), []);
  await measureAction(desk(site.address, member), slug, "A-1");
});

/** Each way to end an incident and to carry on two hours later. `send` posts a form as its coordinator. */
const RENEWALS = {
  "changing the status": {
    end: (send) => send("change-state", { state: "resolved", why: "" }),
    resume: (send) => send("change-state", { state: "investigating", why: "" }),
  },
  "reopening the incident": {
    end: (send) => send("close-incident", { why: "It is over." }),
    resume: (send) => send("reopen-incident", { why: "It is back." }),
  },
  "resolving the incident again": {
    end: (send) => send("change-state", { state: "resolved", why: "" }),
    resume: (send) => send("resolve-with-fixes", { summary: "It took longer.", at: "now-1m" }),
  },
};

for (const [name, { end, resume }] of Object.entries(RENEWALS)) {
  test(`an outsider does not renew lent access by ${name}`, async (context) => {
    const clock = await createClock(context);
    const { source, site, member, slug } = await openRestrictedIncident(context, 60, clock.env);
    const [sendAsInsider, sendAsOutsider] = [desk(site.address, member), site.ben].map((person) => (endpoint, fields) => person.send(endpoint, { slug, ...fields }));
    await restClient(site.address, createToken(site.data, "Script", { user: "Ben" })).call(`/incidents/${slug}/takeover`, {});
    await end(sendAsOutsider);
    const lentUntil = Date.now() / 1000 + 3_600;
    await clock.shift("+2h");
    await resume(sendAsOutsider);
    await sendAsOutsider("record-action", { text: "Much later", at: "now-15m" });
    const measure = () => measureAction(site.ben, slug, "A-1");
    await assert.rejects(measure(), /restricted to these groups/);
    await sendAsOutsider("change-state", { state: "mitigated", why: "" });
    await waitForIdle(site);
    assert.deepEqual(source.requests.filter(({ form }) => form.get("end") > lentUntil), []);

    // Somebody with access stands in for the coordinator. Resolving lends nothing, but resuming does.
    await clock.shift("+3h");
    await sendAsInsider("change-state", { state: "resolved", why: "" });
    await assert.rejects(measure(), /restricted to these groups/);
    await sendAsInsider("change-state", { state: "investigating", why: "" });
    await measure();
    assert.ok((await site.loadState(slug)).actions["A-1"].measured);
  });
}

test("the baseline of a measurement begins no earlier than the delegation", async (context) => {
  const start = Math.floor(Date.now() / 1000) - 60 - 3_600;
  const { site, slug } = await openRestrictedIncident(context);
  const outsider = restClient(site.address, createToken(site.data, "Script", { user: "Ben" }), `/incidents/${slug}`);
  await outsider.call("/timeline", { text: "It began", at: "now-20h", milestone: "onset" });
  await site.ben.send("record-action", { slug, text: "Early", at: "now-45m" });
  const [, before] = await until("the verdict", async () => (await site.loadState(slug)).actions["A-1"].measured);
  const { query } = (await site.listRuns(slug)).find(({ id }) => id === before.evidence);
  assert.ok(query.window.start / 1e6 >= start, JSON.stringify(query.window));
});

test("an onset that an outsider enters does not stretch the chart of a restricted source", async (context) => {
  // The first chart ends ten minutes after the alert began, so a later one is longer.
  const { source, site, member, slug } = await openRestrictedIncident(context, 1_200);
  const outsider = restClient(site.address, createToken(site.data, "Script", { user: "Ben" }), `/incidents/${slug}`);
  await outsider.call("/timeline", { text: "It began", at: "now-20h", milestone: "onset" });
  const earlier = source.requests.length;
  await desk(site.address, member).send("change-state", { slug, state: "mitigated", why: "" });
  const { form } = await until("the chart", () => source.requests.slice(earlier).find(({ path }) => path.endsWith("query_range")));
  assert.ok(form.get("end") - form.get("start") < 2 * 3_600, String(form));
});

test("the drawing of an alert that viewers share shows its current value only to the source's groups", async (context) => {
  const { site, member, slug } = await openRestrictedIncident(context);
  // The chart beside these facts may be the stored one, which the member's scan has shared.
  const look = async (cookie) => listParts((await loadRoom(desk(site.address, cookie), slug)).axis, "two-facts").join("");

  await until("the value", async () => (await look(member)).includes("now-value"));
  const withheld = await look(site.ben.cookie);
  assert.match(withheld, /You have no access to metrics/);
  assert.doesNotMatch(withheld, /now-value/);
  assert.match(await look(member), /now-value/);
});

test("a viewer without access to the source of a second rule does not make that rule unknown", async (context) => {
  const started = Math.floor(Date.now() / 1000) - 300;
  const metrics = await serveBacklog(started);
  const [payments, clock] = [await startRelay(metrics.url), await createClock(context)];
  context.after(() => Promise.all([payments.close(), metrics.stop()]));
  const sources = describeSource("metrics", "prometheus", { address: metrics.url }) + describeSource("payments", "prometheus", payments);
  const site = await startAlertServer(context, sources + restrictToStaff("payments"), clock.env);
  await openSession(site.address, { sub: "cleo", name: "Cleo" });
  const [member, outsider] = ["Cleo", "Ben"].map((user) => restClient(site.address, createToken(site.data, `Script of ${user}`, { user })));
  const group = buildGroup("Backlog", { started, base: metrics.url });
  group.alerts.push(...buildGroup("Payments", { started: started + 30, base: payments.address }).alerts);
  const { incident: slug } = await member.call("/webhooks/alertmanager", group);
  await site.waitForEnd(slug);
  async function readRules(client) {
    const { rules } = await until("a reading", () => client.call(`/incidents/${slug}/briefing`).then(({ alert }) => alert.now.startsWith("500") && alert));
    return rules.map(({ status, as_of }) => as_of && status);
  }
  await readRules(member);
  // After 50 seconds, a reading is too old to be shown. The readings take turns between the sources.
  for (const [round, viewer] of [member, outsider, outsider].entries()) {
    await clock.shift(`+${50 * (round + 1)}`);
    await readRules(viewer);
    assert.deepEqual(await readRules(member), ["firing", "firing"], `round ${round}`);
  }
});

test("the Kafka pages follow the present only for the source's groups", async (context) => {
  const { site, member, slug } = await openRestrictedIncident(context);
  const insider = desk(site.address, member);
  await insider.send("show-kafka-views", { slug, show: "true" });
  for (const analysis of ["leadership", "consumer_groups"]) {
    const look = async (viewer) => (await viewer.get(`/rpc/kafka-reading?slug=${slug}&analysis=${analysis}`)).json();
    assert.doesNotMatch((await look(insider)).problem, /no access/);
    assert.equal((await look(site.ben)).problem, "You have no access to metrics.");
  }
});

test("only the self-signed certificate in ca_file is trusted", async () => {
  assert.equal(await signIn({}), true);
  provider.setSecureContext(await createCertificate("another"));
  assert.equal(await signIn({}), false);
  await service.waitForLog(/invalid peer certificate/);
});
