// The checks for Jaeger, through both of its APIs. Counts were taken from tests/samples/tickets/traces.otlp.jsonl.gz with Python.
//
// With INQUEST_RECORD=1, the responses are saved for tests/api/jaeger.test.mjs, which runs the same checks without Jaeger.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { checkSource, connect, describeSource } from "../support/connected.mjs";
import { startSource } from "../browser/stub.mjs";

const WINDOW = { from: "2026-12-26T19:05:00Z", to: "2026-12-26T19:05:20Z" };
/** The second incident of TRUTH.md. */
const INCIDENT = { from: "2026-12-26T19:03:48Z", to: "2026-12-26T19:07:37Z", healthy_from: "2026-12-26T18:49:28Z", healthy_to: "2026-12-26T18:55:36Z" };
const VOUCHERS = "service=pricing operation='POST /v1/vouchers/check'";
const TRACE = "0b2a9123f0c731379f523ec923390099";

export const readRows = ({ table }) => table.rows.map((row) => Object.fromEntries(row.map((cell, index) => [table.columns[index], cell])));

/** Returns the checks by table column. */
export async function listTraceChecks(t, url) {
  const sources = { v1: describeSource("jaeger", url), v3: describeSource("jaeger", url, 'api = "v3"') };
  const { query, rest } = await connect(t, sources);
  const checks = { Health: {}, Outcomes: {}, Windows: {}, Languages: {}, Completion: {} };
  for (const api of Object.keys(sources)) {
    const count = (text, expected) => async () => {
      const result = await query(api, text, WINDOW);
      assert.equal(result.data.summary.traces, expected, JSON.stringify(result));
    };
    checks.Health[`${api}: the check names the API`] = async () => {
      const { code, output } = await checkSource(t, sources[api]);
      assert.ok(code === 0 && output.includes(`Jaeger API ${api}`), output);
    };
    checks.Health[`${api}: a wrong path fails the check`] = async () => {
      assert.equal((await checkSource(t, sources[api].replace(url, `${url}/wrong`))).code, 2);
    };
    checks.Outcomes[`${api}: a trace by its ID`] = async () => {
      const { id } = await query(api, TRACE);
      const { summary } = await rest.call(`/analyses/trace?evidence=${id}&trace=${TRACE}`);
      assert.equal(summary, "storefront waited 4.0 s for pricing, which started 21 s after storefront gave up.");
    };
    checks.Outcomes[`${api}: an unknown ID or service is no data`] = async () => {
      assert.equal((await query(api, TRACE.replace("0b", "1b"))).outcome, "no_data");
      const { outcome, warnings } = await query(api, "service=pricng", { ...WINDOW, size: 1 });
      assert.equal(outcome, "no_data");
      assert.match(String(warnings), /no service "pricng"/);
    };
    checks.Windows[`${api}: a full slice makes a sample`] = async () => {
      assert.match(JSON.stringify(await query(api, "service=pricing min=1ms", { ...WINDOW, size: 2 })), /This is a sample of the matching traces/);
    };
    checks.Windows[`${api}: a comparison fetches its baseline`] = async () => {
      await rest.call("/analyses/queries", { analysis: "traces", stream: api, search: VOUCHERS, ...INCIDENT });
      const [first] = readRows((await rest.call("/analyses/traces")).tables[0]);
      assert.deepEqual([first.operation, first.change, first.baseline_calls], ["POST /v1/vouchers/check", "more own time", 86]);
    };
    checks.Languages[`${api}: operation`] = count(VOUCHERS, 5);
    checks.Languages[`${api}: duration`] = count("service=pricing min=1.5s", 7);
    checks.Languages[`${api}: errors`] = count("service=booking error=true", 29);
    checks.Languages[`${api}: attribute`] = count("service=booking http.route='/v1/bookings/<ref>'", 10);
    checks.Completion[`${api}: services`] = async () => assert.match(JSON.stringify(await rest.call(`/source?stream=${api}`)), /ticket-worker/);
  }
  return checks;
}

/** A proxy that saves the responses when the test `t` ends. */
async function record(t, url, name) {
  const responses = {};
  const proxy = await startSource(async (request, response) => {
    const answer = await fetch(url + request.url);
    const saved = { status: answer.status, type: answer.headers.get("content-type") ?? "", body: await answer.text() };
    responses[request.url] = saved;
    response.writeHead(saved.status, { "content-type": saved.type }).end(saved.body);
  });
  t.after(() => {
    proxy.close();
    writeFileSync(new URL(`../samples/traces/${name}.json.gz`, import.meta.url), gzipSync(JSON.stringify(responses), { level: 9 }));
  });
  return proxy.address;
}

export async function prepareTraceChecks(t, server) {
  const url = await server.start(t);
  const checks = await listTraceChecks(t, process.env.INQUEST_RECORD ? await record(t, url, server.recording) : url);
  // Its responses are too large to keep.
  for (const api of ["v1", "v3"]) {
    checks.Windows[`${api}: a scan finds waiting for pricing and the voucher check's own time`] = async () => {
      const { rest } = await connect(t, { traces: describeSource("jaeger", url, `api = "${api}"`) });
      await rest.call("/analyses/queries", { analysis: "changes", stream: "traces", ...INCIDENT });
      const rows = readRows((await rest.call("/analyses/traces")).tables[0]).slice(0, 3);
      assert.deepEqual(rows.map((row) => `${row.service}: ${row.change}`).sort(), ["pricing: more own time", "pricing: more waiting", "pricing: more waiting"]);
      assert.equal((await rest.call("/analyses/changes")).services[0].name, "pricing");
    };
  }
  return checks;
}
