// Typed queries in the demo's finished incident, whose sources are simulated. Expected values are from tools/lab/README.md.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { after, test } from "node:test";
import { startDemo } from "../browser/demo.mjs";
import { ALL_APPENDICES, desk, until } from "../browser/desk.mjs";
import { connectHttp, createToken, restClient } from "../support/agents.mjs";
import { loadSite } from "../support/forms.mjs";

const slug = "lock-convoy";
const WARNING = "The data is simulated.";
const LEADERS_OF_BROKER_B = { stream: "metrics", query: "count(kafka_topic_partition_leader == 2) + 0", to: "2026-09-10T13:30:00Z", step: "instant" };

const proxied = [];
const proxy = createServer((request, response) => {
  proxied.push(request.url);
  response.writeHead(502).end();
}).listen(0, "127.0.0.1");
await once(proxy, "listening");
const proxyUrl = `http://127.0.0.1:${proxy.address().port}`;
const demo = await startDemo({ env: { HTTP_PROXY: proxyUrl, http_proxy: proxyUrl, ALL_PROXY: proxyUrl } });
after(async () => {
  await demo.stop();
  proxy.close();
});
const onCall = desk(demo.address, await demo.be("demo-metrics"));
const token = createToken(demo.data, "Visitor", { user: "Kafka on-call" });
const rest = restClient(demo.address, token, `/incidents/${slug}`);
const readPage = async (path) => (await onCall.get(path)).text();

test("a query that was never recorded is answered, past a proxy in the environment", async () => {
  const { outcome, data } = await rest.call("/queries", LEADERS_OF_BROKER_B);
  assert.equal(outcome, "value");
  assert.match(JSON.stringify(data), /\b771\b/);
  assert.deepEqual(proxied, []);
});

test("a new result is labelled as simulated in REST, MCP and its page, and a recorded one as recorded", async (context) => {
  const { id, warnings } = await rest.call("/queries", LEADERS_OF_BROKER_B);
  assert.deepEqual(warnings, [WARNING]);
  const agent = await connectHttp(demo.address, createToken(demo.data, "Agent", { incident: slug, stream: "broker-logs" }));
  context.after(() => agent.client.close());
  assert.deepEqual((await agent.call("get_evidence", { id })).warnings, [WARNING]);
  assert.match(await readPage(`/i/${slug}/${id}`), /prometheus-main \(simulated data\)/);
  const { state } = await (await onCall.get(`/i/${slug}/state`)).json();
  assert.equal(state.evidence[id].what.run.progress.answered.replayed, null);

  assert.ok(!(await rest.call("/evidence/E-55")).warnings.includes(WARNING));
  assert.match(await readPage(`/i/${slug}/E-55`), /prometheus-main \(recorded data\)/);
});

test("a calculation and an export keep the label", async () => {
  const { id } = await rest.call("/queries", LEADERS_OF_BROKER_B);
  const calculated = await rest.call("/calculations", { stream: "metrics", sql: `select count(*) from ${id.replace("-", "_")}` });
  assert.ok(calculated.warnings.includes(WARNING));
  await rest.call("/findings", { stream: "metrics", text: "Broker B leads 771 partitions.", evidence: [id] });
  assert.match(await readPage(`/i/${slug}/post-mortem.md?${ALL_APPENDICES}`), /prometheus-main \(simulated data\)/);
});

test("an analysis of simulated data says so", async () => {
  const windows = { from: "2026-09-10T13:25:00Z", to: "2026-09-10T13:40:00Z" };
  await rest.call("/analyses/queries", { analysis: "changes", stream: "metrics", ...windows });
  assert.ok((await rest.call("/analyses/changes")).warnings.includes(WARNING));
});

test("a stream says that its source is simulated, and the ticket shop's stay recorded", async () => {
  assert.match(await readPage(`/i/${slug}/s/metrics`), /Simulated data/);
  assert.match((await rest.call("/source?stream=metrics")).warnings.join(), /simulated/);
  const shop = await readPage("/i/slow-seat-maps/s/metrics");
  assert.match(shop, /Recorded demo data/);
  assert.doesNotMatch(shop, /Simulated data/);
});

test("the drill's sources are healthy before the first drill", async () => {
  const checked = await until("the health checks", async () => {
    const { sources } = await loadSite(onCall);
    const states = sources.filter(({ name }) => name.startsWith("drill-")).map(({ health }) => JSON.stringify(health));
    return states.every((state) => !/unknown/.test(state)) && states;
  });
  assert.deepEqual(checked.map((state) => /answers/.test(state)), [true, true, true], checked.join());
});

test("the publisher's logs keep their limits", async () => {
  const assistant = desk(demo.address, await demo.be("demo-application-logs"));
  const search = { slug, stream: "application-logs", language: "lucene", text: "event:batch_failed AND datacenter:dc-1", from: "2026-09-05T00:00:00Z" };
  const refused = await assistant.send("run-query", { ...search, to: "2026-09-07T00:00:00Z" });
  assert.deepEqual([refused.is, /24 h/.test(refused.reason.what)], ["not_sent", true], JSON.stringify(refused));
  const record = await assistant.run(slug, { ...search, to: "2026-09-05T01:00:00Z" });
  assert.equal(record.what.run.progress.answered.summary.outcome, "value");
});
