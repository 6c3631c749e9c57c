// What changed over REST, on a real Prometheus and search engine. Causes are from samples/shop/truth.json.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { createToken, restClient } from "../../support/agents.mjs";
import { sample, startRoom, startSource } from "../../browser/stub.mjs";

const [METRICS, LOGS] = ["prometheus-main", "shop-logs"];
const [leak, slowTenant] = JSON.parse(await sample("shop/truth.json")).incidents;
const windowsOf = ({ onset, blind_cutoff, baseline }) => ({ from: onset, to: blind_cutoff, healthy_from: baseline.start, healthy_to: baseline.end });

let proxy, server, token;
/** The form bodies that reached Prometheus. */
const received = [];
/** Called before a request is passed on. */
let intercept;

before(async () => {
  proxy = await startSource(async (request, response, body) => {
    received.push(decodeURIComponent(body));
    await intercept?.(received.at(-1));
    const headers = { "content-type": "application/x-www-form-urlencoded" };
    const answer = await fetch(process.env.LAB_PROMETHEUS + request.url, { method: request.method, headers, body: body || undefined });
    response.writeHead(answer.status, { "content-type": "application/json" }).end(await answer.text());
  });
  const config = (await readFile(process.env.INQUEST_CONFIG, "utf8")).replace(`url = "${process.env.LAB_PROMETHEUS}"`, `url = "${proxy.address}"\npolicy = { permits = 1 }`);
  server = await startRoom(config, METRICS);
  token = createToken(server.data, "Script", { user: "Ada" });
});
after(async () => {
  await server?.stop();
  proxy?.close();
});

async function openIncident(onset) {
  const slug = await server.ada.send("start-incident", { title: "Shop", severity: "1", onset, description: "", labels: "", "sources[0]": METRICS, "sources[1]": LOGS, streams: "", solo: "on" });
  const rest = restClient(server.address, token, `/incidents/${slug}`);
  const readUntil = async (isReady) => {
    for (; ; await sleep(50)) {
      const result = await rest.call("/analyses/changes");
      if (isReady(result)) return result;
    }
  };
  const scan = (stream, fields) => rest.send("/analyses/queries", { analysis: "changes", stream, ...fields });
  return { slug, rest, scan, readUntil, read: () => readUntil((result) => !result.pending) };
}

/** Holds the nth request whose body matches. Returns promises of its arrival and a function to let it go. */
function hold(pattern, nth = 1) {
  let arrive, release;
  const arrived = new Promise((resolve) => (arrive = resolve));
  const released = new Promise((resolve) => (release = resolve));
  intercept = (body) => {
    if (!pattern.test(body) || --nth !== 0) return undefined;
    arrive();
    return released;
  };
  return { arrived, release };
}
/** Matches the requests for whole metrics. */
const READ = /^query=last_over_time\(\{__name__/;

test("a scan of each source is one record, and together they show the leak within 8 kB", async () => {
  const { rest, scan, read } = await openIncident(leak.onset);
  for (const stream of [METRICS, LOGS]) assert.equal((await scan(stream, windowsOf(leak))).body.evidence.length, 1);
  const result = await read();
  assert.ok(Buffer.byteLength(JSON.stringify(result)) <= 8000);
  assert.deepEqual(result.warnings.filter((warning) => !warning.includes("Rare patterns")), []);
  const { changes } = await rest.call("/analyses/changes?max_bytes=40000");
  const deploys = changes.filter(({ kind }) => kind === "deploy").map(({ title, labels }) => [title, labels.version]);
  assert.deepEqual(deploys.sort(), [["checkout 1.3.0 deployed", ["1.2.0", "1.3.0"]], ["payments 1.2.1 deployed", ["1.2.0", "1.2.1"]]]);
  const service = result.services.slice(0, 3).find(({ name }) => name === leak.cause_service);
  assert.deepEqual([service.state, service.changes.find(({ kind }) => kind === "deploy").after], ["stands_out", "1.3.0"]);
  assert.match(JSON.stringify([service.log, result.patterns]), /timeout exceeded when trying to connect/);
  const later = await rest.call("/analyses/changes?cursor=1");
  assert.equal(later.services[0].name, result.services[1].name);
  const [lead] = result.metrics;
  assert.equal((await rest.call("/queries", { stream: METRICS, query: lead.query, from: leak.onset, to: leak.blind_cutoff })).outcome, "value");
  assert.match(JSON.stringify(await rest.call("/evidence/E-1")), new RegExp(lead.name));
});

test("the slow tenant shows in the log fields", async () => {
  const { scan, read } = await openIncident(slowTenant.onset);
  await scan(LOGS, windowsOf(slowTenant));
  const conditions = (await read()).fields.flatMap((field) => [field.condition, ...(field.with ?? [])]);
  for (const cause of ['stock_source:"live"', 'tenant:"outdoor"']) assert.ok(conditions.includes(cause), conditions.join(", "));
});

test("a scan shows early results, lets a query go first, and keeps its leads when cancelled", async () => {
  const { slug, rest, scan, read, readUntil } = await openIncident(leak.onset);
  const first = hold(READ, 3);
  const scanning = scan(METRICS, {});
  await first.arrived;
  const early = await readUntil((result) => result.metrics.length > 0);
  assert.ok(early.pending);
  assert.deepEqual(early.changes, [], "the search for changes comes after the measurements");
  assert.match(early.scans[0].progress, /^[1-9]\d* of \d+$/);
  await rest.call("/queries", { stream: METRICS, query: "vector(42)", from: leak.onset, to: leak.blind_cutoff, wait_secs: 0 });
  const second = hold(READ);
  const sent = received.length;
  first.release();
  await second.arrived;
  assert.match(received[sent], /vector\(42\)/);
  await server.ada.send("cancel-query", { slug, evidence: "E-1" });
  const stopped = await readUntil((result) => !result.pending && result.metrics.length > 0);
  assert.match(stopped.warnings[0], /stopped: it was cancelled/);
  second.release();
  await scanning;
  assert.equal(received.slice(sent).filter((body) => READ.test(body)).length, 1);
  assert.deepEqual((await read()).metrics, stopped.metrics);
});

test("bad input is refused, and a stressed source stops a scan and refuses the next", async () => {
  const { slug, scan, read } = await openIncident(leak.onset);
  for (const [fields, cause] of [[{ matchers: 'job="a"} or up{' }, /label filter/], [{ healthy_from: leak.baseline.start }, /only one end/], [{ baseline: "soon" }, /not a baseline/]]) {
    assert.match((await scan(METRICS, fields)).body.detail, cause);
  }
  const { arrived, release } = hold(READ);
  const scanning = scan(METRICS, {});
  await arrived;
  for (const source of [METRICS, LOGS]) await server.ada.send("set-source-mode", { slug, source, mode: "stressed", why: "Out of memory." });
  release();
  await scanning;
  assert.match((await read()).warnings[0], /is stressed/);
  for (const stream of [METRICS, LOGS]) assert.match((await scan(stream, {})).body.detail, /is stressed/);
});
