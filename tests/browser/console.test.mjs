// A stream's console keeps what was typed and chosen while its result changes.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { openIncident } from "../support/operator.mjs";
import { hydrated } from "./demo.mjs";
import { until } from "./desk.mjs";
import { sample, startRoom, startSource } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { dragOverChart, replaceQuery } from "./ui.mjs";

const RANGE = { from: "2026-09-10 12:00", to: "2026-09-10 16:00" };
const PODS = ["web-1", "web-2", "web-3"];
const WITH_VARIABLE = "rate(queue[$__rate_interval])";
const LUCENE_RANGE = "http.response.status_code:[500 TO 504]";

let browser, source, server;
/** The path and text of each query for `queue`. */
const requests = [];

function answerMetrics(url, body) {
  const fields = new URLSearchParams(url.split("?")[1] ?? body);
  if (!fields.get("query")?.includes("queue")) return { status: "success", data: [] };
  requests.push({ path: url.split("?")[0], text: fields.get("query") });
  const [start, end, step, time] = ["start", "end", "step", "time"].map((name) => Number.parseFloat(fields.get(name)));
  const result = PODS.map((pod, index) => {
    if (!step) return { metric: { pod }, value: [time, String(index + 1)] };
    const values = Array.from({ length: Math.floor((end - start) / step) + 1 }, (_, place) => [start + place * step, String(index + 1)]);
    return { metric: { pod }, values };
  });
  return { status: "success", data: { resultType: step ? "matrix" : "vector", result } };
}

function answerSearch(body) {
  if (body.includes("500 TO 504")) {
    const cause = { type: "number_format_exception", reason: 'For input string: "[500 TO 504]"' };
    return { status: 400, error: { type: "search_phase_execution_exception", reason: "all shards failed", root_cause: [cause], caused_by: cause } };
  }
  const hits = ["cart", "pay"].map((service, index) => {
    const at = Date.now() - 60_000 - index;
    return { _index: "app", _id: service, _source: { "@timestamp": new Date(at).toISOString(), message: `${service} timed out`, service }, sort: [at] };
  });
  return { took: 1, timed_out: false, _shards: { total: 1, successful: 1, skipped: 0, failed: 0 }, hits: { total: { value: 2, relation: "eq" }, hits } };
}

before(async () => {
  browser = await launchBrowser();
  source = await startSource(async ({ url }, response, body) => {
    response.setHeader("content-type", "application/json");
    if (/^\/logs\/?$/.test(url)) return response.end(await sample("search/es8/root.json"));
    if (url.includes("buildinfo")) return response.end(await sample("prometheus3/buildinfo.json"));
    const answer = url.startsWith("/logs") ? answerSearch(body) : answerMetrics(url, body);
    response.writeHead("error" in answer ? 400 : 200).end(JSON.stringify(answer));
  });
  const describe = (name, kind, more) => `[[source]]\nname = "${name}"\nkind = "${kind}"\nurl = "${source.address}/${name}"\n${more}\n`;
  const metrics = ["metrics", "other"].map((name) => describe(name, "prometheus", "scrape_interval_secs = 15"));
  server = await startRoom([...metrics, describe("logs", "search", 'index = "app"')].join(""), "metrics");
});
after(async () => {
  await browser?.close();
  await server?.stop();
  source?.close();
});

const startIncident = () => openIncident(server.ada, "Queue", { "sources[0]": "metrics", "sources[1]": "other", "sources[2]": "logs", solo: "on" });
const runMetrics = (slug, text, stream = "metrics") => server.ada.run(slug, { stream, language: "promql", text, step: "300", ...RANGE });

async function open(t, path) {
  const { context, page, complaints } = await server.open(browser, server.ada, `/i/${path}`);
  t.after(async () => {
    await context.close();
    assert.deepEqual(complaints, []);
  });
  return page;
}

/** Opens the stream of a new incident, which shows the result E-1. */
async function openMetrics(t, text = "queue") {
  const slug = await startIncident();
  await runMetrics(slug, text);
  return { slug, page: await open(t, `${slug}/s/metrics?e=E-1`) };
}

/** Opens the log explorer of a new incident, and searches. */
async function openLogs(t, text) {
  const slug = await startIncident();
  const page = await open(t, `${slug}/s/logs`);
  await run(page, text);
  await result(page, "E-1").waitFor();
  return { slug, page };
}

async function run(page, text) {
  await replaceQuery(page, text);
  await page.getByRole("button", { name: "Run", exact: true }).click();
}

const result = (page, id) => page.getByRole("main").getByRole("article", { name: `Evidence ${id}`, exact: true });
const sentence = (scope) => scope.getByRole("textbox", { name: "Finding", exact: true });
const chartOf = (page, id) => page.locator(`.chart[data-spec*="/${id}/"] .chart-host svg`);
const readFindings = async (slug) => Object.values((await (await server.ada.get(`/i/${slug}/state`)).json()).state.findings);

async function expectValue(read, expected) {
  await until(String(expected), async () => (await read()) === expected).catch(() => {});
  assert.equal(await read(), expected);
}
const expectSentence = (page, id, text) => expectValue(() => sentence(result(page, id)).inputValue(), text);

async function zoom(page, id) {
  await dragOverChart(page, "14:00", "15:00");
  await chartOf(page, id).waitFor();
}

const expand = (page, line) => page.getByRole("button", { name: `Details of ${line}` }).click();

async function cite(page, line) {
  await expand(page, line);
  await page.getByRole("button", { name: `Cite ${line}` }).click();
}

async function filterForCart(page) {
  await expand(page, "E-1:1");
  await page.locator(".log-details").getByRole("button", { name: /^Filter for service.*cart/ }).click();
  await result(page, "E-2").waitFor();
}

test("a half-written finding and its verdict survive a zoom, Back and another query, until it is recorded", async (t) => {
  const { slug, page } = await openMetrics(t);
  await sentence(page).fill("The queue is");
  await page.getByRole("radio", { name: "supports" }).check();
  await page.getByRole("textbox", { name: "New hypothesis" }).fill("A consumer is stuck.");
  await zoom(page, "E-2");
  await expectSentence(page, "E-2", "The queue is");
  await sentence(page).fill("The queue is flat");
  await page.goBack();
  await expectSentence(page, "E-1", "The queue is flat");
  await run(page, "queue_age");
  await expectSentence(page, "E-3", "The queue is flat");
  await page.getByRole("radio", { name: "supports", checked: true }).waitFor();
  await page.getByRole("button", { name: "Record finding" }).click();
  await page.getByText(/F-1 saved: Supports “A consumer is stuck/).waitFor();
  assert.deepEqual((await readFindings(slug)).map(({ text }) => text), ["The queue is flat"]);
  await run(page, "queue_size");
  await expectSentence(page, "E-4", "");
  assert.equal(await page.getByRole("radio", { name: "supports" }).isChecked(), false);
});

test("a finding that is saved after its result has been replaced leaves no draft", async (t) => {
  const { page } = await openMetrics(t);
  const { promise: isReleased, resolve: release } = Promise.withResolvers();
  await page.route("**/rpc/record-finding-with-meaning", (route) => isReleased.then(() => route.continue()));
  await sentence(page).fill("The queue is flat.");
  await sentence(page).press("Enter");
  await run(page, "queue_age");
  await expectSentence(page, "E-2", "The queue is flat.");
  release();
  await expectSentence(page, "E-2", "");
  await run(page, "queue_size");
  await expectSentence(page, "E-3", "");
});

test("a draft reaches no other stream, incident or user of the same browser", async (t) => {
  const { slug, page } = await openMetrics(t);
  const otherSlug = await startIncident();
  await runMetrics(slug, "queue", "other");
  await runMetrics(otherSlug, "queue");
  const visit = async (path) => {
    await page.goto(`${server.address}/i/${path}`);
    await hydrated(page);
  };
  await sentence(page).fill("Only for Ada");
  await page.locator('.sidebar a[href$="/s/other"]').click();
  await expectSentence(page, "E-2", "");
  await sentence(page).fill("For the other stream");
  await page.goBack();
  await expectSentence(page, "E-1", "Only for Ada");
  await visit(`${otherSlug}/s/metrics`);
  await expectSentence(page, "E-1", "");
  await server.enter(page.context(), server.ben);
  await visit(`${slug}/s/metrics`);
  await expectSentence(page, "E-1", "");
  await server.enter(page.context(), server.ada);
  await visit(`${slug}/s/metrics`);
  await expectSentence(page, "E-1", "Only for Ada");
});

test("a filter keeps the citations of a finding, and Back and Forward undo and repeat the filter", async (t) => {
  const { slug, page } = await openLogs(t, "timed");
  const chip = page.getByRole("button", { name: /^Remove filter service/ });
  await cite(page, "E-1:2");
  await filterForCart(page);
  await expectSentence(page, "E-2", "E-1:2 ");
  await sentence(page).fill("E-1:2 comes before");
  await cite(page, "E-2:1");
  await page.waitForURL(/e=E-2/);
  await page.goBack();
  await expectSentence(page, "E-1", "E-1:2 comes before E-2:1 ");
  await chip.waitFor({ state: "detached" });
  await page.goForward();
  await result(page, "E-2").waitFor();
  await chip.click();
  await result(page, "E-3").waitFor();
  await page.waitForURL(/e=E-3/);
  await page.goBack();
  await chip.waitFor();
  await expectSentence(page, "E-2", "E-1:2 comes before E-2:1 ");
  await sentence(page).press("Enter");
  await page.getByText("F-1 saved").waitFor();
  const [{ cites }] = await readFindings(slug);
  assert.deepEqual(cites.filter(({ line }) => line).map(({ id, line }) => `${id}:${line}`).sort(), ["E-1:2", "E-2:1"]);
});

test("the record shows a search as it was typed, and a long query on one line", async (t) => {
  const { slug, page } = await openLogs(t, "log.level: error");
  await filterForCart(page);
  await sentence(result(page, "E-2")).fill("The cart fails.");
  await page.keyboard.press("Enter");
  assert.equal(await page.locator("#F-1 code").innerText(), "Logs matching log.level: error, service: cart");
  const { height } = await page.locator("#F-1 code").boundingBox();

  const { id } = await runMetrics(slug, Array.from({ length: 100 }, (_, index) => `queue_${index}`).join("\n  or "));
  await page.goto(`${server.address}/i/${slug}/s/metrics?e=${id}`);
  await hydrated(page);
  await sentence(page).fill("The queues are flat.");
  await page.keyboard.press("Enter");
  assert.match(await page.locator("#F-2 code").innerText(), /^queue_0 or queue_1 or /);
  assert.equal((await page.locator("#F-2 code").boundingBox()).height, height);
});

test("a Lucene range that a numeric field rejects is spelled out in KQL", async (t) => {
  const { page } = await openLogs(t, LUCENE_RANGE);
  await result(page, "E-1").getByText("Write it as http.response.status_code >= 500 and http.response.status_code <= 504.").waitFor();
});

test("Grafana's variables stay in the box over a run, a zoom, Back and a reload", async (t) => {
  const { page } = await openMetrics(t);
  const difference = page.locator(".shown-query");
  async function expectVariable(id) {
    await chartOf(page, id).waitFor();
    await difference.waitFor({ state: "detached" });
    assert.equal(await page.locator("#run [name=text]").inputValue(), WITH_VARIABLE);
  }
  await run(page, WITH_VARIABLE);
  await expectVariable("E-2");
  assert.equal(requests.at(-1).text, "rate(queue[5m15s])");
  await zoom(page, "E-3");
  await expectVariable("E-3");
  assert.equal(requests.at(-1).text, "rate(queue[1m])");
  await page.goBack();
  await expectVariable("E-2");
  await page.reload();
  await hydrated(page);
  await expectVariable("E-2");
  await replaceQuery(page, "queue_age");
  await difference.getByRole("button", { name: "Put it in the box" }).click();
  await expectVariable("E-2");
});

test("an isolated series stays isolated over a zoom and Back, but not in another query", async (t) => {
  const { page } = await openMetrics(t);
  const shown = page.locator(".legend [aria-pressed=true] span");
  const expectShown = async (id, pods) => {
    await chartOf(page, id).waitFor();
    await expectValue(async () => (await shown.allInnerTexts()).join().match(/web-\d/g)?.sort().join(), pods.join());
  };
  await page.locator(".legend").getByRole("button", { name: "web-2" }).click();
  await zoom(page, "E-2");
  await expectShown("E-2", ["web-2"]);
  await page.goBack();
  await expectShown("E-1", ["web-2"]);
  await run(page, "queue_age");
  await expectShown("E-3", PODS);
});

test("Instant, beside the time range, asks for one value per series", async (t) => {
  const { page } = await openMetrics(t);
  const instant = page.getByRole("checkbox", { name: "Instant" });
  await page.locator(".time-range > summary").focus();
  await page.keyboard.press("Tab");
  await page.keyboard.press("Space");
  await page.locator("#plan").getByText("16:00:00 UTC, one point").waitFor();
  assert.deepEqual(await findBarriers(page), []);
  await run(page, "queue");
  await sentence(result(page, "E-2")).waitFor();
  assert.equal(requests.at(-1).path, "/metrics/api/v1/query");
  await page.reload();
  await hydrated(page);
  assert.ok(await instant.isChecked());
  await instant.uncheck();
  await run(page, "queue");
  await chartOf(page, "E-3").waitFor();
  assert.equal(requests.at(-1).path, "/metrics/api/v1/query_range");
});
