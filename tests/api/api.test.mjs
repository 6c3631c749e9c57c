// The conventions of the REST API, and its limits.

import assert from "node:assert/strict";
import { once } from "node:events";
import { after, before, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { inquest } from "../support/operator.mjs";
import { sample, startRoom, startSource } from "../browser/stub.mjs";

let server, source, site, script;
const stream = "prometheus";
const gate = new EventTarget();
const released = once(gate, "release");
const describeSource = () => `[[source]]\nname = "prometheus"\nkind = "prometheus"\nurl = "${source.address}"\npolicy = { timeout_secs = 600 }\n`;

before(async () => {
  source = await startSource(async (request, response, body) => {
    if (`${request.url}${body}`.includes("slow")) await released;
    response.writeHead(200, { "content-type": "application/json" }).end(await sample("prometheus3/range.json"));
  });
  server = await startRoom(describeSource(), stream);
  const token = createToken(server.data, "Script", { user: "Ada" });
  site = restClient(server.address, token);
  script = restClient(server.address, token, `/incidents/${server.slug}`);
});
after(async () => {
  source?.close();
  await server?.stop();
});

async function addAgent(name, flags = {}) {
  const { slug } = await site.call("/incidents", { title: name });
  return { slug, ...restClient(server.address, createToken(server.data, name, { incident: slug, stream, ...flags }), `/incidents/${slug}`) };
}

test("errors are problem details that say what to change", async () => {
  for (const [path, request, status, expected] of [
    ["/questions", "{", 400, /Send a JSON object/],
    ["/questions", { stream, txet: "Why?" }, 422, /unknown field `txet`; the fields are: .*text/],
    ["/questions", { stream: "logs", text: "Why?" }, 404, /one of: prometheus/],
    ["/findings", { stream, text: "Slow.", evidence: ["F-1"] }, 422, /evidence\[0\]/],
    ["/findings?limit=0", undefined, 422, /`limit` must be 1 to 1000/],
    ["/queries", { stream, query: "up", from: "yesterday-ish" }, 422, /now-3h/],
    ["/queries", { stream, query: "up", index: "logs" }, 422, /`index` does not apply to promql/],
    ["/queries", undefined, 405, /Allow/],
    ["/nothing", undefined, 404, /no such route/],
  ]) {
    const { headers, body, ...response } = await script.send(path, request);
    assert.deepEqual([response.status, body.status, headers.get("content-type")], [status, status, "application/problem+json"], path);
    assert.match(`${body.detail} ${body.hint}`, expected);
  }
});

test("a query beyond the policy is refused with one that is accepted", async () => {
  const { body } = await script.send("/queries", { stream, query: "up", from: "now-30d", step: "1s" });
  assert.equal(body.code, "query_rejected");
  assert.equal((await script.call("/queries", { stream, ...JSON.parse(body.hint.match(/\{.*/)[0]) })).outcome, "value");
});

test("an idempotency key makes a retry safe, and cannot be reused", async () => {
  const headers = { "idempotency-key": "deploy 17" };
  const write = (text) => script.send("/note", { text }, headers);
  assert.equal((await write("")).status, 422);
  const replies = await Promise.all([write("Once."), write("Once."), write("Once.")]);
  assert.deepEqual(replies.map(({ body }) => body.id), ["N-1", "N-1", "N-1"]);
  assert.match((await write("Another.")).body.detail, /different request/);
  assert.equal((await script.call("/note")).items.length, 1);
});

test("a span on the timeline can be shortened, extended and moved past its end", async () => {
  const time = (clock) => `2026-09-10T${clock}:00Z`;
  const { id } = await script.call("/timeline", { text: "The outage", at: time("13:00"), until: time("13:10") });
  for (const [fields, span, warnings] of [
    [{ at: time("13:04") }, ["13:04", "13:10"], 0],
    [{ at: time("14:00") }, ["14:00", "14:06"], 1],
    [{ until: time("14:30") }, ["14:00", "14:30"], 0],
    [{ at: time("12:00"), until: time("12:05") }, ["12:00", "12:05"], 0],
  ]) {
    const { item, ...reply } = await script.call(`/items/${id}`, fields);
    assert.deepEqual([item.occurred_at, item.ended_at, reply.warnings.length], [...span.map(time), warnings]);
  }
});

test("a list in a URL repeats its parameter, whatever its items are", async () => {
  const { id } = await script.call("/queries", { stream, query: "up", from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" });
  const { data } = await script.call(`/evidence/${id}?compare=0&compare=1`);
  assert.equal(data.table.columns.length, 3);
  assert.deepEqual((await script.call(`/evidence/${id}?compare=[0,1]`)).data, data);
  assert.match((await script.send(`/evidence/${id}?compare=0&compare=x`)).body.detail, /compare\[1\]/);
  const other = (await script.call("/evidence", { stream, title: "Output", text: "Up." })).id;
  const finding = await script.call(`/findings?evidence=${id}&evidence=${other}`, { stream, text: "Up." });
  assert.deepEqual((await script.call(`/items/${finding.id}`)).cites, [id, other]);
});

test("a new incident does not shift the pages of the list", async () => {
  for (const title of ["A", "B", "C"]) await site.call("/incidents", { title });
  const first = await site.call("/incidents?limit=2");
  await site.call("/incidents", { title: "D" });
  const second = await site.call(`/incidents?limit=2&cursor=${first.next_cursor}`);
  assert.deepEqual([...first.items, ...second.items].map(({ title }) => title), ["C", "B", "A", "Under test"]);
  assert.equal(second.next_cursor, undefined);
});

test("a burst from an agent leaves room in the queue for people", async () => {
  const agent = await addAgent("Burst");
  const query = { stream, query: "slow", wait_secs: 0 };
  const replies = await Promise.all(Array.from({ length: 70 }, () => agent.send("/queries", query)));
  const accepted = replies.filter(({ status }) => status === 200);
  // Four queries run, and 52 are the first to fill 80% of the 64 places.
  assert.equal(accepted.length, 4 + 52);
  const refused = replies.find(({ status }) => status === 429);
  assert.deepEqual([refused.body.code, refused.headers.get("retry-after")], ["source_busy", "5"]);
  const own = await script.call("/queries", query);
  assert.equal(own.outcome, "pending");

  gate.dispatchEvent(new Event("release"));
  assert.equal((await script.call(`/evidence/${own.id}`)).outcome, "value");
  for (const { body } of accepted) await agent.call(`/evidence/${body.id}`);
  assert.equal((await agent.call("/queries", { query: "up" })).outcome, "value");
});

test("the budget ends an agent's queries, and revocation ends its wait", async () => {
  const agent = await addAgent("Frugal", { budget: 1 });
  await agent.call("/queries", { query: "up" });
  assert.equal((await agent.send("/queries", { query: "up" })).body.code, "budget_exhausted");

  const waiting = agent.send("/inbox?wait_secs=50");
  assert.equal((await agent.call("/briefing")).you.queries_left, 0);
  const [id] = inquest(["token", "list", "--data", server.data]).stdout.match(/^\S+(?=.*Frugal)/m);
  assert.equal(inquest(["token", "revoke", id, "--data", server.data]).status, 0);
  await site.call(`/incidents/${agent.slug}/questions`, { stream, text: "Is this hidden?" });
  assert.equal((await waiting).status, 401);
});

test("each token has its own rate limit", async (context) => {
  const limited = await startRoom(`[api]\nrequests_per_minute = 1\n${describeSource()}`, stream);
  context.after(() => limited.stop());
  const [ada, ben] = ["Ada", "Ben"].map((user) => restClient(limited.address, createToken(limited.data, "Script", { user })));
  await ada.call("/incidents");
  const { status, headers, body } = await ada.send("/incidents");
  assert.deepEqual([status, body.code, Number(headers.get("retry-after"))], [429, "rate_limited", body.retry_after_secs]);
  await ben.call("/incidents");
});
