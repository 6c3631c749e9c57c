// The shop's first incident, from the page to the post-mortem. Expected values are from samples/shop/TRUTH.md.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";
import { createToken, restClient } from "../../support/agents.mjs";
import { sample, startRoom } from "../../browser/stub.mjs";
import { loadFrame } from "../../support/forms.mjs";

const { incidents: [truth], log_count } = JSON.parse(await sample("shop/truth.json"));
const ERROR_RATIO = 'sum(rate(http_requests_total{job="gateway",status=~"5.."}[1m])) / sum(rate(http_requests_total{job="gateway"}[1m]))';
const [METRICS, LOGS] = ["prometheus-main", "shop-logs"];
const alert = {
  status: "firing",
  labels: { alertname: "GatewayErrorRateHigh", severity: "page" },
  annotations: { summary: "The gateway answers 504" },
  startsAt: truth.paged,
  endsAt: "0001-01-01T00:00:00Z",
};

test("an alert leads to the cause, a measured rollback and a post-mortem", { timeout: 240_000 }, async (t) => {
  const server = await startRoom(await readFile(process.env.INQUEST_CONFIG, "utf8"), METRICS);
  t.after(() => server.stop());
  const token = createToken(server.data, "Alertmanager", { user: "Ada" });
  const notification = { version: "4", status: "firing", groupKey: "{}:{}", alerts: [alert], commonLabels: alert.labels, commonAnnotations: alert.annotations };
  const { incident: slug, opened } = await restClient(server.address, token).call("/webhooks/alertmanager", notification);
  assert.ok(opened);
  const join = (name, scope) => restClient(server.address, createToken(server.data, name, { incident: slug, ...scope }), `/incidents/${slug}`);
  const [metrics, logs] = [join("Metrics", { stream: METRICS }), join("Logs", { stream: LOGS })];
  const commander = restClient(server.address, token, `/incidents/${slug}`);

  await t.test("metrics show that the connection pools are exhausted", async () => {
    const query = 'sum(db_pool_connections{job="checkout",state="in_use"})';
    const { id, data } = await metrics.call("/queries", { query, to: truth.mitigation.time });
    assert.deepEqual(data.series.map(({ value }) => Number(value)), [16]);
    await metrics.call("/findings", { text: "All 16 checkout connections are in use.", evidence: [id] });
  });

  await t.test("logs show one leaked connection for each rejected coupon", async () => {
    const query = 'message:"coupon rejected" AND service.version:"1.3.0"';
    const { id, data } = await logs.call("/queries", { query, language: "lucene", from: truth.trigger, to: truth.end });
    assert.equal(data.hits, 16);
    await logs.call("/findings", { text: "Checkout 1.3.0 rejected 16 coupons.", evidence: [id] });
  });

  await t.test("a search counts past 10,000 hits and names a mistyped field, and ES|QL is not offered", async () => {
    const { data, ...result } = await logs.call("/queries", { query: "* OR log.levle:warn", language: "lucene", from: "2026-12-25", to: "2026-12-26" });
    assert.equal(data.hits, log_count);
    assert.match(JSON.stringify(result), /has no field log\.levle/);
    const { sources } = await loadFrame(server.ada, slug);
    const { unsupported } = sources.find(({ name }) => name === LOGS);
    assert.deepEqual(unsupported.map(({ label }) => label), ["ES|QL"]);
  });

  await t.test("an uploaded JSON log is read with its levels", async () => {
    const text = gunzipSync(await sample("shop/raw/checkout-1.log.gz")).toString();
    const errors = text.split("\n").filter((line) => line.includes('"level":"error"')).length;
    const { id } = await logs.call(`/streams/${LOGS}/files?name=checkout-1.log`, text);
    assert.match(JSON.stringify(await logs.call(`/evidence/${id}`)), new RegExp(`\\b${errors} errors`));
    await logs.call("/findings", { text: `checkout-1 logged ${errors} errors.`, evidence: [id] });
  });

  await t.test("the gateway restart has no effect, and the rollback does", async () => {
    const expected_effect = { query: ERROR_RATIO, direction: "down", stream: METRICS };
    await commander.call("/actions", { text: "Restart the gateway", done_at: truth.mitigation.time, expected_effect });
    await commander.call("/actions", { text: "Roll checkout back to 1.2.0", done_at: truth.fix.time, expected_effect });
    // The commander cannot query, so the stream's owner measures.
    const measure = async (id) => {
      await metrics.call(`/actions/${id}/measurement`, {});
      return (await commander.call(`/items/${id}`)).effect;
    };
    const [restart, rollback] = [await measure("A-1"), await measure("A-2")];
    assert.deepEqual([restart.outcome, restart.basis, restart.after.window.to], ["no_effect", "measured", truth.fix.time]);
    assert.deepEqual([rollback.outcome, rollback.basis], ["improved", "measured"]);
  });

  await t.test("the post-mortem has the alert, the findings and both actions", async () => {
    await commander.call("/status", { status: "resolved" });
    const document = await commander.call("/exports/post-mortem");
    assert.match(document, /· Restart the gateway.*Measured: no effect/);
    assert.match(document, /## Fix\n\nRoll checkout back to 1\.2\.0.*Not confirmed.*\n\nMeasured: recovered/);
    for (const text of ["GatewayErrorRateHigh", "All 16 checkout connections", "rejected 16 coupons", "checkout-1 logged"]) assert.ok(document.includes(text), text);
  });
});
