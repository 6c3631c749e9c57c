// Files of traces as evidence, and their two pages. Expected values are from tests/samples/tickets/TRUTH.md.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { gunzipSync } from "node:zlib";
import { readRows } from "../matrix/traces.mjs";
import { connectHttp, createToken, restClient } from "../support/agents.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { startIdleServer, upload } from "../support/load.mjs";
import { sample } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";

const WINDOWS = { window_from: "2026-12-26T19:03:48Z", window_to: "2026-12-26T19:07:37Z", healthy_from: "2026-12-26T18:49:28Z", healthy_to: "2026-12-26T18:55:36Z" };
const stream = "prometheus";
let server, browser, script, agent, recording, all, single;

before(async () => {
  [server, browser, recording] = await Promise.all([startIdleServer(), launchBrowser(), sample("tickets/traces.otlp.jsonl.gz")]);
  script = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${server.slug}`);
  agent = await connectHttp(server.address, createToken(server.data, "Reader", { incident: server.slug, role: "reader" }));
  all = await upload(server, "traces.jsonl.gz", recording);
  single = await upload(server, "trace.json", await sample("traces/jaeger.json"));
});
after(async () => {
  await agent?.client.close();
  await browser?.close();
  await server?.stop();
});

function assertNear(actual, expected) {
  assert.ok(Math.abs(actual - expected) <= 0.05 * expected, `${actual} is not near ${expected}`);
}

test("the first rows show callers waiting for pricing, and the voucher check's own time", async () => {
  const rows = readRows((await agent.call("analyze_traces", { evidence: all, ...WINDOWS })).tables[0]).slice(0, 3);
  assert.deepEqual(rows.map((row) => row.service), ["pricing", "pricing", "pricing"]);
  const [prices, vouchers] = ["GET /v1/prices/:eventId", "POST /v1/vouchers/check"].map((name) => rows.find((row) => row.operation === name));
  assert.deepEqual([prices.change, vouchers.change], ["more waiting", "more own time"]);
  assertNear(prices.waiting_ms, 979);
  assertNear(prices.baseline_waiting_ms, 6.3);
  assertNear(prices.callee_ms, 18.2);
  assertNear(vouchers.callee_ms, 3942);
});

test("a trace is cited, checked, calculated on and drawn", async () => {
  const { coverage, tables, warnings } = await agent.call("analyze_trace", { trace: "0b2a9123f0c731379f523ec923390099" });
  assert.equal(readRows(tables[0])[0].part, "Waiting for pricing");
  assert.match(String(warnings), /Clock skew: catalog is at least 15 ms behind/);
  const [citation] = coverage.match(/E-\d+:\d+/);
  const { numbers } = await script.call("/findings", { stream, text: `The page took 4,024 ms (${citation}).`, evidence: [single] });
  assert.deepEqual(numbers.map(({ status }) => status), ["found"]);
  assert.match(JSON.stringify(await script.call("/exports/post-mortem")), /Failed\..*storefront GET \/api\/events\/:id: 4\.0 s/);
  const { data } = await script.call("/calculations", { stream, sql: `SELECT count(*), sum(failed) FROM ${single.replace("-", "_")}` });
  assert.deepEqual(data.table.rows, [[10, 3]]);
});

test("the keyboard leads from a row of the comparison to a span", async () => {
  // The minutes around the onset are enough, and quicker to read for each page.
  const lines = String(gunzipSync(recording)).split("\n").filter((line) => /"startTimeUnixNano":"1798311(7[89]|8[0-7])/.test(line));
  const evidence = await upload(server, "onset.jsonl", lines.join("\n"));
  const { page, complaints } = await server.open(browser, server.ada, `/i/${server.slug}/analyses/traces?evidence=${evidence}&window_from=${WINDOWS.window_from}`);
  assert.deepEqual(await findBarriers(page), []);
  await page.getByRole("link", { name: "Slowest trace of pricing GET /v1/prices/:eventId" }).press("Enter");
  await page.getByRole("heading", { name: /waited .* for pricing/ }).waitFor();
  await page.getByRole("region", { name: "Waterfall" }).getByRole("link", { name: /^pricing GET/ }).press("Enter");
  await page.getByRole("region", { name: "Selected span" }).getByText("pricing-jrkgl79qwq-vrt9f").first().waitFor();
  assert.deepEqual([await findBarriers(page), complaints], [[], []]);
});

test("a redaction reaches the spans", async () => {
  await confirmRedaction(server.ada.send, { slug: server.slug, evidence: single, why: "Personal data." });
  assert.equal((await script.send(`/analyses/trace?evidence=${single}&row=1`)).status, 404);
  assert.doesNotMatch(JSON.stringify(await script.call("/exports/post-mortem")), /storefront GET \/api\/events\/:id: 4\.0 s/);
});
