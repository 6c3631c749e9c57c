// Diagnoses, comparisons and the log editor, on a real Prometheus and a real search engine.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { retry } from "../support/cluster.mjs";
import { hydrated, readState as readDemoState, startDemo } from "../browser/demo.mjs";
import { desk } from "../browser/desk.mjs";
import { serveSamples } from "../browser/prometheus.mjs";
import { startRoom } from "../browser/stub.mjs";
import { findBarriers, launchBrowser } from "../browser/support.mjs";
import { chooseFromMenu, dialog, failWithPage, replaceQuery, submitDialog } from "../browser/ui.mjs";
import { WINDOW, at, callSearch, checkCase, createIndices, listSearchCases, metricCases, openMetrics } from "./diagnosis-cases.mjs";
import { confirmRedaction } from "../support/forms.mjs";

const { index, remove } = await createIndices(process.env.LAB_SEARCH);
const cases = { metrics: metricCases, logs: listSearchCases(index) };
let prometheus, server, token, rest, slug;

async function openIncident(title) {
  const fields = { severity: "2", onset: "", description: "", labels: "", "sources[0]": "metrics", "sources[1]": "logs", streams: "", solo: "on" };
  slug = await server.ada.send("start-incident", { title, ...fields });
  rest = restClient(server.address, token, `/incidents/${slug}`);
}

before(async () => {
  prometheus = await serveSamples(openMetrics);
  const source = (name, kind, url) => `[[source]]\nname = "${name}"\nkind = "${kind}"\nurl = "${url}"\n`;
  const config = `${source("metrics", "prometheus", prometheus.url)}${source("logs", "search", process.env.LAB_SEARCH)}index = "${index}-app"\nallowed_indices = ["*"]\n`;
  server = await startRoom(config, "metrics");
  token = createToken(server.data, "Tests", { user: "Ada" });
  await openIncident("Empty results");
});
after(() => Promise.all([server?.stop(), prometheus?.stop(), remove()]));

const run = async (stream, query, options) => (await rest.call("/queries", { stream, query, ...WINDOW, ...options })).id;
const readState = async () => (await (await server.ada.get(`/i/${slug}/state`)).json()).state;
const compare = (id, body) => rest.call(`/evidence/${id}/comparison`, body);
const listRows = ({ rows }) => rows.map((row) => [row.name, row.change, row.baseline ?? null, row.value ?? null]);

for (const [stream, list] of Object.entries(cases)) {
  for (const one of list) test(`${one.name}: ${one.cause}`, () => checkCase(rest, stream, one));
}

test("a rate over fewer than two samples gets a longer range", async () => {
  const request = { ...WINDOW, query: "rate(shop_orders_total[30s])" };
  await checkCase(rest, "metrics", { request, cause: "range_too_short", fix: "rate(shop_orders_total[5m])" });
});

test("the distant history of an active source is only sampled", async () => {
  const request = { ...WINDOW, query: "zebra_crossings" };
  const { probes } = await checkCase(rest, "metrics", { request, cause: "unknown_metric", says: "spot checks" });
  const { ask } = (await readState()).evidence[probes.at(-1)].what.run.query;
  assert.ok(ask.step_secs >= 3_600 && ask.text.includes("zebra_crossings[300s]"), JSON.stringify(ask));
});

test("a time field that has no histogram does not cost the hits", async (context) => {
  const url = `${process.env.LAB_SEARCH}/keyword-${index}`;
  await callSearch(url, "PUT", JSON.stringify({ mappings: { properties: { "@timestamp": { type: "keyword" } } } }));
  context.after(() => callSearch(url, "DELETE"));
  await callSearch(`${url}/_doc?refresh=true`, "POST", JSON.stringify({ "@timestamp": at("13:45") }));
  const query = JSON.stringify({ query: { match_all: {} }, sort: ["_doc"] });
  for (const names of [`keyword-${index}`, `keyword-${index},${index}-app`]) {
    const result = await rest.call("/queries", { stream: "logs", query, index: names, ...WINDOW });
    assert.equal(result.outcome, "value", JSON.stringify(result));
    assert.doesNotMatch(JSON.stringify(result), /not supported/);
  }
});

test("a runtime field is not reported as unknown", async () => {
  const id = await run("logs", JSON.stringify({ runtime_mappings: { zone: { type: "keyword" } }, query: { term: { zone: "b" } } }));
  assert.match((await rest.send(`/evidence/${id}/diagnosis`, {})).body.hint, /runtime_mappings/);
});

test("a repeated command runs no further probes, and redaction reaches the diagnosis", async () => {
  await openIncident("Repeats");
  const evidence = await run("metrics", 'shop_queue_length{pod="hunter2"}');
  const diagnose = () => server.ada.send("diagnose-empty", { slug, evidence, command_id: "the-same-command" }).then(readState);
  assert.deepEqual(await diagnose(), await diagnose());
  assert.match((await rest.call(`/evidence/${evidence}`)).diagnosis.explanation, /hunter2/);
  await confirmRedaction(server.ada.send, { slug, text: "hunter2", why: "A password." });
  assert.doesNotMatch(JSON.stringify(await readState()), /hunter2/);
});

test("probes obey a stressed source's limits, and none reaches a paused source", async (context) => {
  await openIncident("Overload");
  const setMode = (mode) => Promise.all(["metrics", "logs"].map((source) => server.ada.send("set-source-mode", { slug, source, mode, why: "Overloaded" })));
  context.after(() => setMode("normal"));
  const long = { from: at("08:00") };
  const expected = [
    [await run("metrics", 'shop_queue_length{job="shops"}', long), "matcher"],
    [await run("metrics", "zebra_crossings"), "no_samples"],
    [await run("logs", "message.keyword:*maxRequests*", long), "ignore_above"],
    [await run("logs", "error_code:E42"), "unknown"],
  ];
  await setMode("stressed");
  for (const [id, cause] of expected) {
    const diagnosis = await rest.call(`/evidence/${id}/diagnosis`, {});
    assert.equal(diagnosis.cause, cause, diagnosis.explanation);
    const { evidence } = await readState();
    for (const { ask, window } of diagnosis.probes.map((probe) => evidence[probe].what.run.query)) {
      assert.ok(window.end - window.start <= 3_600e6 && ask.time_field !== "" && !ask.text.includes("top_hits"));
    }
  }
  await setMode("paused");
  const { seq } = await readState();
  assert.match((await rest.send("/evidence/E-1/diagnosis", {})).body.detail, /paused/);
  assert.equal((await readState()).seq, seq);
});

test("two windows are compared series by series, and missing data is not zero", async () => {
  const id = await run("metrics", "sum by (pod) (shop_queue_length)");
  const [web, old] = ['{pod="web-1"}', '{pod="old-9"}'];
  // The first ten minutes of this baseline have no samples.
  assert.deepEqual(listRows(await compare(id, { with: "custom", from: at("11:50") })), [[web, "changed", 4, 7], [old, "gone", 3, null]]);
  for (const [period, day] of [["previous_day", "2026-09-09"], ["previous_week", "2026-09-03"]]) {
    const comparison = await compare(id, { with: period });
    assert.deepEqual(comparison.baseline_window, { from: at("13:30", day), to: at("14:00", day) });
    assert.deepEqual(listRows(comparison), [[web, "added", null, 7]]);
    assert.match(comparison.warnings[0], /is empty/);
  }
  assert.equal((await compare(id, { with: "rerun" })).summary, "1 unchanged");
  const pinned = await run("logs", `@timestamp >= "${WINDOW.from}"`, { language: "kql" });
  assert.equal((await rest.send(`/evidence/${pinned}/comparison`, { with: "previous_day" })).status, 422);
});

test("a rerun shows late documents, and a failed one shows no change", async () => {
  const late = await createIndices(process.env.LAB_SEARCH);
  const options = { index: `${late.index}-app` };
  const id = await run("logs", JSON.stringify({ size: 0, aggs: { level: { terms: { field: "level" } } } }), options);
  const empty = await run("logs", "level:WARN", options);
  await callSearch(`${process.env.LAB_SEARCH}/${options.index}/_doc?refresh=true`, "POST", JSON.stringify({ "@timestamp": at("13:45"), level: "WARN" }));
  const rows = listRows(await compare(id, { with: "rerun" })).map(([name, ...others]) => [name.split(" ")[0], ...others]);
  assert.deepEqual(rows, [["Hits", "changed", 3, 4], ["WARN", "added", null, 1], ["ERROR", "unchanged", 1, 1], ["INFO", "unchanged", 2, 2]]);
  assert.equal((await rest.call(`/evidence/${empty}/diagnosis`, {})).cause, "no_longer_empty");
  await late.remove();
  const failed = await compare(id, { with: "rerun" });
  assert.equal(failed.summary, "3 not comparable");
  assert.match(failed.warnings[0], /failed/);
  assert.equal((await rest.call(`/evidence/${empty}/diagnosis`, {})).cause, "unknown");
});

test("invalid KQL is refused with its cause, and fields are completed for any index", async () => {
  const refusal = await rest.send("/queries", { stream: "logs", language: "kql", query: "level:(a or" });
  assert.match(refusal.body.detail, /KQL.*expected a value/);
  const listFields = async (name) => (await server.ada.get(`/i/${slug}/s/logs/help/fields?index=${name}`)).json();
  assert.ok(!(await listFields("")).includes("created"));
  assert.ok((await listFields(`${index}-audit`)).includes("created"));
});

test("the demo's simulated cluster answers the probes for its misleading search", async (context) => {
  const demo = await startDemo();
  context.after(() => demo.stop());
  const cookie = await demo.be("demo-broker-logs");
  await desk(demo.address, cookie).send("diagnose-empty", { slug: "lock-convoy", evidence: "E-46" });
  const { diagnoses, evidence } = await readDemoState(demo.address, cookie);
  assert.equal(diagnoses[0].cause, "ignore_above");
  assert.deepEqual(diagnoses[0].correction, evidence["E-50"].what.run.query);
});

async function diagnoseAndCompare(page) {
  const click = (name) => page.getByRole("button", { name, exact: true }).click();
  const option = page.getByRole("option", { name: "level", exact: true });
  // Completion is refused while the source is busy, so type again as a user would.
  await retry("the completion", async () => {
    await replaceQuery(page, "");
    await page.keyboard.insertText("lev");
    await option.click({ timeout: 3_000 });
    return true;
  });
  await page.keyboard.insertText(": info");
  await click("Run");
  await click("Why is this empty?");
  const verdict = page.getByRole("article", { name: "Evidence E-1" }).getByText("Different letter case");
  await verdict.waitFor();
  await page.reload();
  await hydrated(page);
  await verdict.waitFor();
  assert.equal(await page.locator(".run-row").count(), 1);
  assert.deepEqual(await findBarriers(page), []);

  await click("Run suggested query");
  const card = page.getByRole("article", { name: "Evidence E-5" });
  await card.getByRole("img", { name: "Matches per 20s, 2 in total" }).waitFor();
  await card.getByText("Show query").click();
  await card.getByText('level: "INFO"', { exact: true }).waitFor();
  assert.equal(await card.locator(".search-hit").count(), 1);

  await chooseFromMenu(card, "Actions for E-5", "Compare time ranges");
  await submitDialog(dialog(page, "Compare time ranges"), "Compare");
  await card.getByRole("img", { name: /13:30 \(E-5\) against .*13:00 \(E-6\)/ }).waitFor();
  await page.setViewportSize({ width: 390, height: 800 });
  assert.deepEqual(await findBarriers(page), []);
  await card.getByRole("tab", { name: "Differences" }).click();
  await card.getByRole("row", { name: "Hits 1 2 +1 (+100%)" }).waitFor();
  assert.equal(await page.evaluate("document.documentElement.scrollWidth"), 390);
}

test("in the browser, an empty KQL search is diagnosed, corrected, charted and compared", async (context) => {
  await openIncident("Browser");
  const browser = await launchBrowser();
  context.after(() => browser.close());
  const { page, complaints } = await server.open(browser, server.ada, `/i/${slug}/s/logs?${new URLSearchParams({ ...WINDOW, language: "kql", size: 1 })}`);
  await diagnoseAndCompare(page).catch((error) => failWithPage(error, page, complaints));
  assert.deepEqual(complaints, []);
});
