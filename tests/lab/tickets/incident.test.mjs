// The ticket shop's second incident, from the alert to the post-mortem. Expected values are from samples/tickets/truth.json,
// and from the recording's documents and repository.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";
import { gunzipSync } from "node:zlib";
import { createToken, restClient } from "../../support/agents.mjs";
import { until } from "../../browser/desk.mjs";
import { sample, startRoom } from "../../browser/stub.mjs";
import { launchBrowser } from "../../browser/support.mjs";
import { dialog, failWithPage, replaceQuery } from "../../browser/ui.mjs";

const [MAX_ACTIONS, MAX_PAGES] = [50, 3];
const [METRICS, LOGS, CODE] = ["prometheus-main", "tickets-logs", "tickets-code"];
const [, truth] = JSON.parse(await sample("tickets/truth.json")).incidents;
const alert = truth.alerts.find(({ name }) => name === "Ingress5xxRatioHigh");
const findMetric = (text) => truth.figures.metrics.find(({ promql }) => promql.includes(text));
const [checks, loop] = [findMetric("vouchers/check"), findMetric("eventloop")];
// The longest stall shows in a single scrape, which falls between two steps of the plain query.
const LOOP_PEAKS = `max_over_time(${loop.promql}[1m:10s])`;

const CONCLUSION = "A release made each voucher check hash for seconds, which kept pricing from serving seat maps";
const STEPS = {
  cause: "Pricing hashes the entered code against each voucher of its campaign",
  trigger: "From 19:03:48 voucher checks took seconds, probably for a large campaign",
  effect: `The event loop stalled for up to ${loop.incident.max} s`,
  impact: "Customers could not open seat maps",
};
const ALTERNATIVES = [
  ["A surge of traffic", "The storefront had as many requests as before", 'sum(rate(http_server_request_duration_seconds_count{job="storefront"}[1m]))'],
  ["The catalog deploy", "Catalog answered as fast as before", 'histogram_quantile(0.5, sum by (le) (rate(http_server_request_duration_seconds_bucket{job="catalog"}[1m])))'],
];

let server, browser, slug, script;
before(async () => {
  server = await startRoom(`[alerts]\nfirst_pass = true\n\n${await readFile(process.env.INQUEST_CONFIG, "utf8")}`, METRICS);
  const token = createToken(server.data, "Alertmanager", { user: "Ada" });
  const [, expression] = new RegExp(`${alert.name}\\s+expr: (.*)`).exec(await sample("tickets/alert-rules.yml"));
  const generatorURL = `${process.env.LAB_PROMETHEUS}/graph?${new URLSearchParams({ "g0.expr": expression })}`;
  const alerts = [{ status: "firing", labels: { alertname: alert.name, ...alert.labels }, startsAt: alert.time, generatorURL }];
  ({ incident: slug } = await restClient(server.address, token).call("/webhooks/alertmanager", { groupKey: "{}:{}", alerts }));
  script = restClient(server.address, token, `/incidents/${slug}`);
  browser = await launchBrowser();
});
after(() => Promise.all([browser?.close(), server?.stop()]));

test("the first look finds the onset, and names the faulty service", async () => {
  const load = async () => (await server.ada.get(`/rpc/overview-alert?slug=${slug}`)).json();
  await until("the end of the first look", async () => !(await load()).is_running, 120_000);
  const { onset, leads, skipped } = await load();
  const [, time] = onset.match(/(\S+) UTC \(estimated/);
  // The alert itself fired more than a minute after the onset.
  assert.ok(Math.abs(Date.parse(`${truth.onset.slice(0, 11)}${time}Z`) - Date.parse(truth.onset)) <= 30_000, onset);
  assert.ok(leads.some((lead) => lead.startsWith(`${truth.faulty_service}:`)), leads.join("\n"));
  assert.deepEqual(skipped, []);
});

/** Does the responder's work, and returns the exported file. Every click, field and submit goes through `act`. */
async function investigate(page, act) {
  const main = page.getByRole("main");
  const press = (name, scope = main) => act(scope.getByRole("button", { name, exact: true }), "click");
  const follow = (name, scope = main) => act(scope.getByRole("link", { name }).first(), "click");
  async function open(name) {
    await follow(name, page.getByRole("navigation"));
    await main.getByRole("heading", { level: 1, name }).waitFor();
  }
  async function run(query) {
    await act({ replaceQuery }, "replaceQuery", page, query);
    const [response] = await Promise.all([page.waitForResponse(/rpc\/run-query/), press("Run")]);
    const [id] = /E-\d+/.exec(await response.text());
    return main.getByRole("article", { name: `Evidence ${id}`, exact: true });
  }
  async function record(card, text, { cite, verdict, hypothesis } = {}) {
    await act(card.getByRole("textbox", { name: "Finding", exact: true }), "fill", text);
    if (cite) await act(cite, "click");
    if (verdict) await act(card.getByRole("radio", { name: verdict }), "check");
    if (hypothesis) await act(card.getByRole("textbox", { name: "New hypothesis" }), "fill", hypothesis);
    const [response] = await Promise.all([page.waitForResponse(/record-finding/), press("Record finding", card)]);
    assert.ok(response.ok(), await response.text());
    return (await response.json()).ids[0];
  }
  async function submit(name) {
    await press(name, dialog(page));
    await page.getByRole("dialog").waitFor({ state: "hidden" });
  }

  await page.getByRole("region", { name: "Leads" }).getByRole("listitem").filter({ hasText: truth.faulty_service }).first().waitFor();
  await page.getByText("First look running").waitFor({ state: "detached" });

  await open(CODE);
  const commit = await run(`show ${truth.culprit_commit}`);
  const cite = commit.getByRole("button", { name: /^Cite changes/ }).last();
  const cause = await record(commit, STEPS.cause, { cite });

  await open(METRICS);
  const trigger = await record(await run(checks.promql), STEPS.trigger);
  const effect = await record(await run(LOOP_PEAKS), STEPS.effect);
  for (const [hypothesis, reason, query] of ALTERNATIVES) await record(await run(query), reason, { verdict: "rules out", hypothesis });

  await open(LOGS);
  await press("Run");
  await act(main.getByRole("tab", { name: "Patterns" }), "click");
  // A pattern can be cited once the counts are final.
  const timeouts = main.locator("li.pattern", { hasText: "aborted due to timeout" }).getByRole("button", { name: /^Cite/ }).first();
  await timeouts.waitFor();
  const impact = await record(main, STEPS.impact, { cite: timeouts });

  await open("What changed");
  await act(main.getByRole("list", { name: "Changes" }).locator("summary", { hasText: /pricing 3\.5\.1 deployed/ }), "click");
  await follow("Measure effect");
  await submit("Measure");

  await open("Hypotheses");
  await act(main.getByRole("textbox", { name: "New hypothesis" }), "fill", CONCLUSION);
  await press("Add hypothesis");
  await follow("Mark as root cause");
  await submit("Mark as root cause");
  await follow("Write steps");
  for (const [index, [role, finding]] of Object.entries({ cause, trigger, effect, impact }).entries()) {
    const row = dialog(page).getByRole("group", { name: `Step ${index + 1}`, exact: true });
    const [roles, findings] = ["Role", "Finding"].map((name) => row.getByRole("combobox", { name }));
    assert.equal(await findings.inputValue(), finding);
    if ((await roles.inputValue()) !== role) await act(roles, "selectOption", role);
  }
  await submit("Save");
  // The steps are only read here, which the report does not need.
  await main.getByRole("link", { name: "Show the steps" }).click();
  const explanation = main.getByRole("region", { name: "Explanation" });
  await explanation.locator(".is-added", { hasText: "pbkdf2Sync" }).waitFor();

  await open("Post-mortem");
  const menu = main.locator(".menu-anchor[aria-label=Export]");
  await act(menu.locator("summary"), "click");
  const [download] = await Promise.all([page.waitForEvent("download"), follow("HTML", menu)]);
  return readFile(await download.path(), "utf8");
}

test("a responder gets from the alert to a short post-mortem in few actions", async (t) => {
  const { page, complaints } = await server.open(browser, server.ada, `/i/${slug}`);
  // The first look and the patterns take several searches, on servers that other tests share.
  page.setDefaultTimeout(120_000);
  let actions = 0;
  const act = (control, verb, ...values) => (actions++, control[verb](...values));
  const html = await investigate(page, act).catch((error) => failWithPage(error, page, complaints));
  assert.ok(actions <= MAX_ACTIONS, `${actions} actions`);
  assert.deepEqual(complaints, []);

  const file = await page.context().newPage();
  await file.setContent(html);
  await file.locator(".appendix, .appendix ~ *, footer").evaluateAll((appendix) => appendix.forEach((part) => part.remove()));
  const folder = process.env.INQUEST_TEST_OUTPUT;
  const pdf = await file.pdf({ preferCSSPageSize: true, path: folder && `${folder}/tickets.pdf` });
  const pages = pdf.toString("latin1").match(/\/Type \/Page\b/g).length;
  t.diagnostic(`${actions} actions, ${pages} pages`);
  assert.ok(pages <= MAX_PAGES, `${pages} pages`);

  const read = (selector) => file.locator(selector).innerText();
  const body = await read("main");
  for (const text of [CONCLUSION, STEPS.cause, STEPS.effect, "pbkdf2Sync"]) assert.equal(body.split(text).length - 1, 1, `${text} in ${body}`);
  for (const text of Object.values(STEPS)) assert.ok((await read("#proof")).includes(text), text);
  assert.ok((await read("#trigger")).includes(STEPS.trigger));
  assert.doesNotMatch(body.replace(await read("#resolution"), ""), /Not confirmed|No evidence/);
  assert.match(await read("#root-cause"), /has not passed a test/);
  assert.equal(await file.locator("#proof .report-steps > li").count(), 4);
  for (const [hypothesis, reason] of ALTERNATIVES) assert.match(await read("#ruled-out"), new RegExp(`${hypothesis}[^]*${reason}`));
  assert.match(await read("#timeline"), new RegExp(`${alert.time.slice(11, 19)}\\s+.*${alert.name}.*Detected`));

  assert.match(await read("#proof"), /stop reading voucher codes in clear text.*main\.js/);
  assert.match((await file.locator("#proof .is-added").allTextContents()).join("\n"), /^25\+ *return rows\.find/m);
  assert.match(await read("#proof"), /like it[^]*aborted due to timeout/);
  assert.doesNotMatch(await read("#proof"), /All logs/);
  // The recording ends before the rule has been clear for long enough.
  assert.match(await read("#resolution"), /pricing 3\.5\.1 deployed, replacing.*3\.5\.0[^]*Not confirmed[^]*Measured: helped/);
  assert.match(await read("#timeline"), /pricing 3\.5\.1 deployed[^]*[\d.]+% → [^]*Means/);
});

test("a calculation checks a finding, and the post-mortem flags only a wrong number", async () => {
  const [from, to] = [truth.onset, truth.blind_cutoff];
  const query = 'kubernetes.container_name:pricing AND msg:"request completed" AND req.url:vouchers';
  const lines = await script.call("/queries", { stream: LOGS, query, language: "lucene", size: 1000, from, to });
  const sql = `SELECT count(*) AS checks, median(responseTime) AS median_ms FROM ${lines.id.replace("-", "_")}`;
  const { id, data, complete } = await script.call("/calculations", { stream: LOGS, sql });

  const documents = gunzipSync(await sample("tickets/logs.ndjson.gz")).toString().split("\n").filter((line) => line.includes('"container_name":"pricing"')).map((line) => JSON.parse(line));
  const isInRange = (time) => Date.parse(time) >= Date.parse(from) && Date.parse(time) <= Date.parse(to);
  const requests = documents.filter((line) => isInRange(line["@timestamp"]) && line.msg === "request completed" && line.req.url.includes("/vouchers"));
  const times = requests.map((line) => line.responseTime).sort((a, b) => a - b);
  const median = (times[(times.length - 1) >> 1] + times[times.length >> 1]) / 2;
  assert.deepEqual([data.table.rows, complete], [[[times.length, median]], true]);

  const record = (time) => script.call("/findings", { stream: LOGS, text: `A typical voucher check takes ${time}.`, evidence: [id] });
  const [right, wrong] = [await record(`${median} ms`), await record("908 ms")];
  assert.deepEqual([right, wrong].map(({ numbers }) => numbers[0].status), ["found", "not_found"]);
  // Neither finding is a step, so the calculation is shown only once it is added to the post-mortem.
  await server.ada.send("pin", { slug, id, pinned: "true" });
  const document = await script.call("/exports/post-mortem");
  assert.ok(document.includes(`| checks | median ms |\n| --- | --- |\n| ${times.length} | ${median.toLocaleString("en-US")} |`), document);
  assert.ok(document.includes(`takes ${median} ms.`) && document.includes("takes 908 ms **(differs from the cited evidence)**."), document);
  const flagged = [...document.matchAll(/(F-\d+) has numbers that (.*?)\. “/g)].map(([, id, fault]) => [id, fault]);
  assert.deepEqual(flagged, [[wrong.id, "differ from its evidence: 908 ms"]]);
});
