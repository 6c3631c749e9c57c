// How a briefing starts. Expected values of the ticket shop are from samples/tickets/TRUTH.md.

import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { connectHttp, createToken, restClient } from "../support/agents.mjs";
import { answerAsQueue, buildGroup, createGate, describeSource, startAlertServer, startWatchedSource } from "../support/alerts.mjs";
import { startDemo } from "../browser/demo.mjs";
import { desk, until } from "../browser/desk.mjs";

async function connectAgent(context, site, user) {
  const agent = await connectHttp(site.address, createToken(site.data, `Agent of ${user}`, { user, agent: true }));
  context.after(() => agent.client.close());
  return agent;
}

async function startQueueServer(context, answer = answerAsQueue, policy = "") {
  const metrics = await startWatchedSource(context, answer);
  return startAlertServer(context, describeSource("metrics", "prometheus", metrics, policy));
}

describe("the ticket shop", () => {
  const incident = "slow-seat-maps";
  let demo, visitor, agent, briefing, overview;

  before(async () => {
    demo = await startDemo();
    visitor = desk(demo.address, await demo.be("demo-coordinator"));
    agent = await connectHttp(demo.address, createToken(demo.data, "Helper", { user: "SRE lead", agent: true }));
    const loadOverview = async () => (await visitor.get(`/rpc/overview-alert?slug=${incident}`)).json();
    overview = await until("the leads", () => loadOverview().then((alert) => !alert.is_running && alert.leads.length > 0 && alert), 180_000);
    ({ briefing } = await agent.call("join_incident", { incident }));
  });
  after(async () => {
    await agent?.client.close();
    await demo?.stop();
  });

  test("it starts with the alert and the overview's leads, earliest signal first", () => {
    const { alert, leads } = briefing;
    assert.deepEqual(Object.keys(briefing).slice(0, 3), ["alert", "leads", "changes"]);
    assert.equal(alert.name, "StorefrontLatencyP95High");
    assert.deepEqual([leads.first_pass, leads.summary], ["finished", overview.headline]);
    assert.deepEqual(leads.services.map(({ name }) => name), overview.leads.map((line) => line.split(":")[0]));
    const starts = leads.signals.map(({ began }) => (began ? Date.parse(began) : Number.MAX_SAFE_INTEGER));
    assert.ok(new Set(starts).size > 1);
    assert.deepEqual(starts, starts.toSorted((left, right) => left - right));
    assert.match(leads.caution, /not causes/);
    assert.match(String(leads.not_checked), /No scan covers these streams: code\./);
  });

  test("the briefing, analyze_changes and the overview have the same list of leads", async () => {
    const listEvents = ({ changed = [], moved = [], failing = [] }) => [...changed, ...moved, ...failing];
    const events = listEvents((await agent.call("analyze_changes", { incident })).order);
    assert.ok(events.some(({ service }) => service === "pricing"));
    assert.deepEqual(listEvents(briefing.leads.order).map(({ title }) => title), events.map(({ title }) => title));
    const lines = overview.order.filter((line) => line.startsWith("•"));
    assert.deepEqual(events.map(({ title }) => lines.some((line) => line.includes(title))), lines.map(() => true));
    for (const { cite } of events.flatMap((event) => [event, ...(event.facts ?? [])]).filter(({ cite }) => cite)) {
      assert.equal((await agent.call("get_evidence", { incident, id: cite })).data.cited, cite.split(":")[1], cite);
    }
  });

  test("joining lists the commits of the faulty release, once", async () => {
    const { commits } = briefing.changes.find(({ title }) => title === "pricing 3.5.0 deployed");
    const [cite] = commits.find((commit) => commit.includes(" 9449386a1e22 ")).split(" ");
    assert.doesNotMatch(String(commits), /catalog:/);
    assert.match((await agent.call("get_evidence", { incident, id: cite })).data.text, new RegExp(`^${cite.split(":")[1]}: commit 9449386a1e22 `, "m"));
    assert.deepEqual((await agent.call("join_incident", { incident })).briefing.changes, briefing.changes);
  });

  test("every citation opens, and a change's shows that change", async () => {
    for (const { cite, title } of [briefing.alert, ...briefing.leads.signals, ...briefing.changes]) {
      const { data } = await agent.call("get_evidence", { incident, id: cite });
      assert.equal(data.cited, cite.split(":")[1], cite);
      if (title) assert.ok(data.lines.find((line) => line.cite === cite).text.startsWith(title), cite);
    }
  });

  test("a small limit shortens the opening, and no released field", async () => {
    const short = await agent.call("get_briefing", { incident, max_bytes: 4000 });
    assert.deepEqual([short.shortened, short.streams, short.leads.summary], [undefined, briefing.streams, overview.headline]);
    assert.ok(short.omitted_changes > 0);
    assert.ok(short.changes.some(({ title }) => title === "pricing 3.5.0 deployed"));
  });

  test("the signals that did not fit are one small call away", async () => {
    const countSignals = ({ services }) => services.find(({ name }) => name === "pricing").signals.length;
    const one = await agent.call("analyze_changes", { incident, service: "pricing" });
    assert.deepEqual([one.services.length, one.services[0].omitted], [1, undefined]);
    assert.ok(countSignals(one) > countSignals(await agent.call("analyze_changes", { incident })));
    assert.match((await agent.refuse("analyze_changes", { incident, service: "prizing" })).hint, /`services`/);
  });

  test("the faulty release stays in a briefing that is full of work, and after a root cause", async () => {
    const listChanges = async () => (await agent.call("get_briefing", { incident })).changes.map(({ title }) => title);
    const detail = "It was measured on every instance of the service, and compared with the hour before the alert. ".repeat(4);
    let hypothesis;
    for (const suspect of ["cache", "database", "network", "release", "proxy"]) {
      const tests = [{ stream: "metrics", refuted_if: `The ${suspect} is as it was. ${detail}` }];
      ({ hypothesis } = await agent.call("propose_hypothesis", { incident, text: `The ${suspect} is at fault. ${detail}`, tests }));
      await agent.call("propose_action", { incident, text: `Replace the ${suspect}. ${detail}` });
    }
    assert.ok((await listChanges()).includes("pricing 3.5.0 deployed"));
    const evidence = [briefing.alert.cite.split(":")[0]];
    await agent.call("record_finding", { incident, text: "Seat maps are slow.", evidence, meaning: "supports", hypothesis: hypothesis.id });
    await visitor.send("mark-root-cause", { slug: incident, hypothesis: hypothesis.id, conclusion: "The proxy slowed the seat maps." });
    assert.equal((await agent.call("get_briefing", { incident })).leads, undefined);
    assert.ok((await listChanges()).includes("pricing 3.5.0 deployed"));
  });
});

test("joining lists no commits while the incident is resolved", async (context) => {
  const incident = "slow-seat-maps";
  const demo = await startDemo();
  context.after(() => demo.stop());
  const visitor = desk(demo.address, await demo.be("demo-coordinator"));
  const agent = await connectAgent(context, demo, "SRE lead");
  const loadOverview = async () => (await visitor.get(`/rpc/overview-alert?slug=${incident}`)).json();
  await until("the leads", () => loadOverview().then((alert) => !alert.is_running && alert.leads.length > 0), 180_000);
  async function countGitQueriesAfterJoining(state) {
    await visitor.send("change-state", { slug: incident, state, why: "Checked again." });
    await agent.call("join_incident", { incident });
    const { evidence } = (await (await visitor.get(`/i/${incident}/state`)).json()).state;
    return Object.values(evidence).filter(({ stream }) => stream === "code").length;
  }
  assert.equal(await countGitQueriesAfterJoining("resolved"), 0);
  assert.ok((await countGitQueriesAfterJoining("investigating")) > 0);
});

test("it says that the first look still runs, and then what it found", async (context) => {
  const gate = createGate();
  const server = await startQueueServer(context, (request) => gate.promise.then(() => answerAsQueue(request)));
  const agent = await connectAgent(context, server, "Ada");
  const incident = await server.notify(buildGroup("Backlog"));
  const early = await agent.call("get_briefing", { incident });
  assert.deepEqual([early.alert.name, early.leads.first_pass, early.changes], ["Backlog", "running", undefined]);
  assert.match(early.leads.summary, /still running/);

  const waiting = agent.call("analyze_changes", { incident });
  gate.resolve();
  const { pending, scans } = await waiting;
  assert.deepEqual([pending, scans.length], [false, 1]);
  const late = await agent.call("get_briefing", { incident });
  assert.deepEqual([late.leads.first_pass, late.alert.worst, late.alert.threshold], ["finished", "500, up from 3", "100"]);
});

test("it says when no first look ran, and what one left out", async (context) => {
  const server = await startQueueServer(context, answerAsQueue, "stressed = true");
  const { alert, leads } = await server.api.call(`/incidents/${server.slug}/briefing`);
  assert.deepEqual([alert, leads.first_pass, leads.summary], [undefined, "not_run", "No first look ran, and there is no scan."]);
  const slug = await server.notify(buildGroup("Wide", { expression: '{__name__=~".+"} > 0' }));
  await server.waitForEnd(slug);
  assert.ok((await server.api.call(`/incidents/${slug}/briefing`)).leads.not_checked.includes("metrics was not scanned: metrics is stressed or paused."));
});

test("a lone agent scans each source in one call, and learns which refused", async (context) => {
  const metrics = await startWatchedSource(context, answerAsQueue);
  const sources = [["metrics", ""], ["billing", ""], ["fragile", "stressed = true"]].map(([name, policy]) => describeSource(name, "prometheus", metrics, policy));
  const server = await startAlertServer(context, sources.join(""));
  const { slug: incident } = await server.api.call("/incidents", { title: "Slow", onset: "now-20m" });
  const agent = await connectAgent(context, server, "Ada");
  const { warnings } = await agent.call("run_analysis_queries", { incident, analysis: "changes" });
  assert.match(String(warnings), /^fragile was not scanned: /);
  assert.deepEqual((await agent.call("analyze_changes", { incident })).scans.map(({ stream }) => stream).sort(), ["billing", "metrics"]);
});

test("earlier incidents of the alert give their causes, confirmed only while they are", async (context) => {
  const server = await startQueueServer(context);
  const open = async (title, fields) => (await server.api.call("/incidents", { title, solo: true, labels: { alertname: "Backlog" }, ...fields })).slug;
  async function investigate(cause, fields) {
    const slug = await open(cause, fields);
    const call = (path, body) => server.api.call(`/incidents/${slug}${path}`, body);
    const stream = "metrics";
    for (const query of ["depth", "depth + 1"]) await call("/queries", { stream, query });
    await call("/findings", { stream, text: "The queue is deep.", evidence: ["E-1"], meaning: "cause", hypothesis: cause });
    await call("/findings", { stream, text: "It stays deep.", evidence: ["E-1"], meaning: "supports", hypothesis: "H-1" });
    await call("/findings", { stream, text: "Scrapes are answered.", evidence: ["E-2"], meaning: "rules_out", hypothesis: "The network is slow." });
    await call("/actions", { text: "Restart the worker.", hypothesis: "H-1" });
    return {
      slug,
      mark: () => server.ada.send("mark-root-cause", { slug, hypothesis: "H-1", rival: "H-2", text: "H-1 fits." }),
      retract: (claim) => call("/retractions", { claim, reason: "Misread.", refuted_by: ["E-2"] }),
    };
  }
  const first = await investigate("A worker hung.");
  const secret = await investigate("A key leaked.", { private: true });
  await investigate("A disk filled.", { labels: { alertname: "Other" } });
  const incident = await open("Again");
  const agent = await connectAgent(context, server, "Ben");
  const listEarlier = async () => (await agent.call("get_briefing", { incident })).earlier_incidents;
  const readStatuses = async () => (await listEarlier())[0].lessons.causes.map(({ status }) => status);

  const [{ slug, lessons }, ...others] = await listEarlier();
  assert.deepEqual([slug, others], [first.slug, []]);
  assert.deepEqual(lessons, { causes: [{ id: "H-1", text: "A worker hung.", status: "not_confirmed" }], actions: [{ id: "A-1", text: "Restart the worker. (H-1)", status: "Awaiting approval" }] });
  await first.mark();
  assert.deepEqual(await readStatuses(), ["confirmed"]);
  assert.deepEqual((await agent.call("get_briefing", { incident: first.slug })).lessons, (await listEarlier())[0].lessons);
  await first.retract("F-1");
  assert.deepEqual(await readStatuses(), ["depends_on_retracted_claim"]);
  await first.retract("H-1");
  assert.deepEqual(await readStatuses(), []);

  // Its owner can open a private incident, which is never offered unasked.
  await secret.mark();
  const owner = await connectAgent(context, server, "Ada");
  assert.equal((await owner.call("get_briefing", { incident: secret.slug })).lessons.causes[0].text, "A key leaked.");
  assert.doesNotMatch(JSON.stringify(await owner.call("get_briefing", { incident })), /leaked/);
  assert.equal((await agent.refuse("get_briefing", { incident: secret.slug })).code, "not_found");
  const token = restClient(server.address, createToken(server.data, "Lead", { incident, role: "coordinator" }), `/incidents/${incident}`);
  assert.equal((await token.call("/briefing")).earlier_incidents, undefined);
});
