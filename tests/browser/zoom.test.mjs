// Dragging over a chart and choosing a range, judged by the requests that reach the source.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { isHealthCheck } from "../support/health-check.mjs";
import { openIncident } from "../support/operator.mjs";
import { until } from "./desk.mjs";
import { sample, startRoom, startSource } from "./stub.mjs";
import { launchBrowser } from "./support.mjs";
import { dragOverChart, replaceQuery } from "./ui.mjs";

const START = Date.UTC(2026, 8, 10, 12) / 1000;
const HOUR = 3600;
const QUERY = { stream: "metrics", language: "promql", text: "sum(queue)", from: "2026-09-10 12:00", to: "2026-09-10 16:00" };
/** Far longer than a page takes to send a query that it means to send. */
const QUIET_MS = 1000;

let browser, source, server;
/** The parameters of each range query for `queue`, and the body of each search. */
const [requests, searches] = [[], []];

/** A spike of 800 in the first half hour, and values from 5 to 8 at all other times. */
function answerRange({ start, end, step }) {
  const values = [];
  for (let at = start; at <= end; at += step) values.push([at, String(at - START < HOUR / 2 ? 800 : 5 + (Math.floor(at / 600) % 4))]);
  return JSON.stringify({ status: "success", data: { resultType: "matrix", result: [{ metric: {}, values }] } });
}

function answer(url, body) {
  if (url.startsWith("/logs")) {
    if (url.includes("_search") && !isHealthCheck(body)) searches.push(body);
    return sample(/^\/logs\/?$/.test(url) ? "search/es8/root.json" : "search/es8/search_two_hits.json");
  }
  if (url.includes("buildinfo")) return sample("prometheus3/buildinfo.json");
  if (!url.includes("query_range")) return JSON.stringify({ status: "success", data: [] });
  const fields = new URLSearchParams(body);
  const [start, end, step] = ["start", "end", "step"].map((name) => Number.parseFloat(fields.get(name)));
  if (fields.get("query").includes("queue")) requests.push({ text: fields.get("query"), start, end, step });
  return answerRange({ start, end, step });
}

before(async () => {
  browser = await launchBrowser();
  source = await startSource(async ({ url }, response, body) => response.writeHead(200, { "content-type": "application/json" }).end(await answer(url, body)));
  const describe = (name, kind) => `[[source]]\nname = "${name}"\nkind = "${kind}"\nurl = "${source.address}/${name}"\n`;
  server = await startRoom(`${describe("metrics", "prometheus")}${describe("logs", "search")}index = "app"\n`, "metrics");
});
after(async () => {
  await browser?.close();
  await server?.stop();
  source?.close();
});

/** Opens an incident in which Ada owns the stream and has run a query. Returns its slug. */
async function prepare(fields) {
  const slug = await openIncident(server.ada, "Queue", { "sources[0]": "metrics", solo: "on" });
  await server.ada.run(slug, { ...QUERY, ...fields });
  return slug;
}

async function open(t, desk, path) {
  const { context, page, complaints } = await server.open(browser, desk, `/i/${path}`);
  t.after(async () => {
    await context.close();
    assert.deepEqual(complaints, []);
  });
  requests.length = 0;
  return page;
}

const tick = (page, text) => page.locator(".chart-host svg").getByText(text, { exact: true });
/** The top of the axis of values while the spike is in sight. */
const spike = (page) => tick(page, "800");
const chartOf = (page, id) => page.locator(`.chart[data-spec*="/${id}/"] .chart-host svg`);

async function chooseRange(page, name) {
  await page.locator(".time-range > summary").click();
  await page.getByRole("button", { name, exact: true }).click();
}

async function assertRequests(page, count) {
  await page.waitForTimeout(QUIET_MS);
  assert.equal(requests.length, count, JSON.stringify(requests));
}

/** Drags from 14:00 to 15:00, and checks that the chart zooms and rescales without a query. */
async function assertZoomsLocally(page) {
  await spike(page).waitFor();
  await dragOverChart(page, "14:00", "15:00");
  await spike(page).waitFor({ state: "detached" });
  await tick(page, "14:30").waitFor();
  await assertRequests(page, 0);
}

test("each of the owner's drags sends one finer query, and Back and Forward send none", async (t) => {
  const page = await open(t, server.ada, `${await prepare({ step: "300" })}/s/metrics`);
  await dragOverChart(page, "13:00", "16:00");
  await chartOf(page, "E-2").waitFor();
  await dragOverChart(page, "14:00", "15:00");
  await chartOf(page, "E-3").waitFor();
  await assertRequests(page, 2);
  for (const [index, [from, to]] of [[1, 4], [2, 3]].entries()) {
    const { text, start, end } = requests[index];
    assert.equal(text, QUERY.text);
    // A pixel is about twenty seconds.
    assert.ok(Math.abs(start - START - from * HOUR) < 60 && Math.abs(end - START - to * HOUR) < 60, JSON.stringify(requests));
  }
  assert.ok(requests[1].step < requests[0].step && requests[0].step < 300, JSON.stringify(requests));

  await page.goBack();
  await chartOf(page, "E-2").waitFor();
  await page.goBack();
  await chartOf(page, "E-1").waitFor();
  await spike(page).waitFor();
  assert.equal(await page.locator("#run [name=from]").inputValue(), "2026-09-10 12:00:00Z");
  assert.equal(await page.locator("#run [name=text]").inputValue(), QUERY.text);
  await page.goForward();
  await chartOf(page, "E-2").waitFor();
  await page.goForward();
  await chartOf(page, "E-3").waitFor();
  await assertRequests(page, 2);
});

test("choosing a range by keyboard sends one query, and Back sends none", async (t) => {
  const page = await open(t, server.ada, `${await prepare()}/s/metrics`);
  await replaceQuery(page, QUERY.text);
  await page.locator(".time-range > summary").press("Enter");
  await page.getByRole("button", { name: "Last 15 minutes" }).press("Enter");
  await chartOf(page, "E-2").waitFor();
  await page.goBack();
  await chartOf(page, "E-1").waitFor();
  await assertRequests(page, 1);
  assert.equal(Math.round(requests[0].end - requests[0].start), 900);
});

test("keys zoom and rescale without a query", async (t) => {
  const page = await open(t, server.ada, `${await prepare()}/s/metrics`);
  await spike(page).waitFor();
  await page.locator(".chart-host").press("+");
  await spike(page).waitFor({ state: "detached" });
  await page.locator(".chart-host").press("0");
  await spike(page).waitFor();
  await assertRequests(page, 0);
});

test("a drag sends nothing if the result is fine enough, and Back undoes it", async (t) => {
  const page = await open(t, server.ada, `${await prepare({ step: "15" })}/s/metrics`);
  await assertZoomsLocally(page);
  await page.goBack();
  await spike(page).waitFor();
  await assertRequests(page, 0);
});

test("a drag neither sends nor overwrites an unfinished query", async (t) => {
  const page = await open(t, server.ada, `${await prepare()}/s/metrics`);
  await replaceQuery(page, "queue_len");
  await assertZoomsLocally(page);
  assert.equal(await page.locator("#run [name=text]").inputValue(), "queue_len");
});

test("a drag sends nothing from another person or another page", async (t) => {
  const slug = await prepare();
  await assertZoomsLocally(await open(t, server.ben, `${slug}/s/metrics`));
  await assertZoomsLocally(await open(t, server.ada, `${slug}/E-1`));
});

test("neither a drag nor a range claims a stream that has no owner", async (t) => {
  const slug = await prepare();
  await server.ada.send("own-stream", { slug, stream: "metrics", owner: "" });
  const page = await open(t, server.ada, `${slug}/s/metrics`);
  await replaceQuery(page, QUERY.text);
  await assertZoomsLocally(page);
  await chooseRange(page, "Last hour");
  await assertRequests(page, 0);
  const { state } = await (await server.ada.get(`/i/${slug}/state`)).json();
  assert.equal(state.streams[0].owner, null);
});

test("choosing a range repeats a search of logs, and Back returns to the earlier one", async (t) => {
  const slug = await openIncident(server.ada, "Logs", { "sources[0]": "logs", solo: "on" });
  const page = await open(t, server.ada, `${slug}/s/logs`);
  await page.getByRole("button", { name: "Run", exact: true }).click();
  const result = (id) => page.getByRole("button", { name: `Actions for ${id}`, exact: true }).or(page.getByLabel(`Actions for ${id}`, { exact: true })).first();
  await result("E-1").waitFor();
  await until("the first search", () => searches.length > 0);
  await page.waitForTimeout(QUIET_MS);
  searches.length = 0;
  await chooseRange(page, "Last 15 minutes");
  await page.waitForURL((url) => /^E-/.test(url.searchParams.get("e")) && url.searchParams.get("e") !== "E-1");
  await page.goBack();
  await result("E-1").waitFor();
  await page.waitForTimeout(QUIET_MS);
  assert.equal(searches.length, 1);
});

test("a stressed source gets nothing from a drag or a range", async (t) => {
  const slug = await prepare();
  const page = await open(t, server.ada, `${slug}/s/metrics`);
  const setMode = (mode) => server.ada.send("set-source-mode", { slug, source: "metrics", mode, why: "Out of memory." });
  await setMode("stressed");
  t.after(() => setMode("normal"));
  await page.getByText("metrics is stressed.").first().waitFor();
  await replaceQuery(page, QUERY.text);
  await assertZoomsLocally(page);
  await chooseRange(page, "Last 15 minutes");
  await assertRequests(page, 0);
});
