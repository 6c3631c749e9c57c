// "Add query" runs up to four metric queries over one time range, and stacks their results on one time axis.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { hydrated } from "./demo.mjs";
import { until } from "./desk.mjs";
import { startPrometheusRoom } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";

/** Their labels differ in width, and the second has data only in the later half of a range. */
const METRICS = { queue_length: { level: 3, share: 1 }, heap_bytes: { level: 734e6, share: 0.5 }, wait_seconds: { level: 0.0125, share: 1 } };

let browser, room;
const received = [];

function answer(request, response, body) {
  const url = new URL(request.url, "http://stub");
  const reply = (status, json) => response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(json));
  if (!url.pathname.endsWith("/query_range")) return reply(200, { status: "success", data: url.pathname.endsWith("/query") ? { resultType: "vector", result: [] } : [] });
  const { query, ...range } = Object.fromEntries(body ? new URLSearchParams(body) : url.searchParams);
  received.push({ query, range });
  if (!METRICS[query]) return reply(422, { status: "error", errorType: "execution", error: "found duplicate series" });
  const [start, end] = [range.start, range.end].map((time) => Number(time) || Date.parse(time) / 1000);
  const [step, { level, share }] = [parseFloat(range.step), METRICS[query]];
  const samples = Array.from({ length: Math.floor((end - start) / step) + 1 }, (_, index) => [start + index * step, String(level * (2 + Math.sin(index / 9)))]);
  const values = samples.slice(Math.floor(samples.length * (1 - share)));
  return reply(200, { status: "success", data: { resultType: "matrix", result: [{ metric: { __name__: query }, values }] } });
}

before(async () => {
  browser = await launchBrowser();
  room = await startPrometheusRoom(answer);
});
after(async () => {
  await browser?.close();
  await room?.stop();
});

const readState = async () => (await (await room.ada.get(`/i/${room.slug}/state`)).json()).state;
const findStack = (page) => page.getByRole("region", { name: "Results on one time axis" });
const findBox = (page, name) => page.locator(`.cm-content[aria-label="${name}"]`);
const listResults = (page) => new URL(page.url()).searchParams.get("together").split(",");

async function open(t, desk, path = `/i/${room.slug}/s/prometheus?from=now-6h&to=now`) {
  const { context, page, complaints } = await room.open(browser, desk, path);
  t.after(async () => {
    await context.close();
    assert.deepEqual(complaints, []);
  });
  return page;
}

/** Types the queries and runs them, with the keyboard alone. */
async function runAll(page, [first, ...added]) {
  await findBox(page, "Query text").press("ControlOrMeta+A");
  await page.keyboard.insertText(first);
  for (const [index, text] of added.entries()) {
    await page.getByRole("button", { name: "Add query" }).press("Enter");
    await findBox(page, `Query ${index + 2}`).and(page.locator(":focus")).waitFor();
    await page.keyboard.insertText(text);
  }
  await page.keyboard.press("Control+Enter");
  await page.waitForURL(/together=/);
}

/** For each chart, its range and where on the page its plot begins. */
const readAxes = (page) =>
  findStack(page).locator(".chart[data-view]").evaluateAll((charts) =>
    charts.map((chart) => {
      const { from, to } = JSON.parse(chart.dataset.view);
      const gridLine = chart.querySelector("svg path[fill=none]").getBoundingClientRect();
      return { from, to, left: Math.round(gridLine.left), right: Math.round(gridLine.right) };
    }),
  );

async function waitForOneAxis(page, count) {
  await until(`${count} charts on one axis`, async () => {
    const axes = await readAxes(page);
    const agrees = (axis) => Object.keys(axis).every((key) => Math.abs(axis[key] - axes[0][key]) <= 1);
    return axes.length === count && axes.every(agrees);
  });
  return (await readAxes(page))[0];
}

test("four queries share a range and an axis, a failure leaves the others, and a finding cites those", async (t) => {
  const page = await open(t, room.ada);
  const texts = ["queue_length", "heap_bytes", "duplicated", "wait_seconds"];
  await runAll(page, texts);
  assert.ok(await page.getByRole("button", { name: "Add query" }).isDisabled());
  const whole = await waitForOneAxis(page, 3);
  await findStack(page).getByText("found duplicate series").first().waitFor();
  assert.deepEqual(await page.locator(".panel-query").allInnerTexts(), texts.map((text, index) => `Query ${index + 1} ${text}`));
  const sent = received.filter(({ query }) => texts.includes(query));
  assert.deepEqual(sent.map(({ query }) => query).sort(), texts.toSorted());
  for (const { range } of sent) assert.deepEqual(range, sent[0].range);
  assert.deepEqual(await findBarriers(page), []);

  const cited = listResults(page).toSpliced(2, 1);
  await page.getByRole("textbox", { name: "Finding" }).fill("The queue, the heap and the wait move together.");
  await page.keyboard.press("Enter");
  await until("the finding", async () => Object.keys((await readState()).findings).length > 0);
  assert.deepEqual(Object.values((await readState()).findings)[0].cites.map(({ id }) => id), cited);

  const requests = received.length;
  await page.reload();
  await hydrated(page);
  assert.deepEqual(await waitForOneAxis(page, 3), whole);
  await findBox(page, "Query 4").waitFor();
  assert.deepEqual(await page.locator(".cm-content").allInnerTexts(), texts);
  const colleague = await open(t, room.ben, page.url().replace(room.address, ""));
  assert.equal((await waitForOneAxis(colleague, 3)).from, whole.from);
  await findStack(colleague).locator(".chart-host").last().press("+");
  assert.ok((await waitForOneAxis(colleague, 3)).from > whole.from);
  assert.equal(received.length, requests);
});

test("a query that is not sent keeps its text and its reason, and removing it leaves a single result", async (t) => {
  const page = await open(t, room.ada);
  await runAll(page, ["queue_length", "sum(heap_bytes"]);
  await page.getByRole("form", { name: "Query editor" }).getByRole("alert").waitFor();
  await waitForOneAxis(page, 1);
  assert.equal(await findBox(page, "Query 2").innerText(), "sum(heap_bytes");

  await page.getByRole("button", { name: "Remove query 2" }).press("Enter");
  await page.getByRole("button", { name: "Add query" }).and(page.locator(":focus")).waitFor();
  await page.getByRole("button", { name: "Run", exact: true }).press("Enter");
  await findStack(page).waitFor({ state: "detached" });
  await page.getByRole("article").getByRole("textbox", { name: "Finding" }).waitFor();
  assert.doesNotMatch(page.url(), /together|text2/);
});

test("the other queries run if the first is not sent", async (t) => {
  const page = await open(t, room.ada);
  await runAll(page, ["sum(heap_bytes", "queue_length", "wait_seconds"]);
  await waitForOneAxis(page, 2);
  assert.deepEqual(await page.locator(".panel-query").allInnerTexts(), ["Query 2 queue_length", "Query 3 wait_seconds"]);
  assert.deepEqual(await page.locator(".cm-content").allInnerTexts(), ["sum(heap_bytes", "queue_length", "wait_seconds"]);
});

test("a drag over any of the charts runs all queries again, and Back sends none", async (t) => {
  const page = await open(t, room.ada);
  await runAll(page, ["queue_length", "wait_seconds"]);
  await waitForOneAxis(page, 2);
  const [results, requests] = [listResults(page), received.length];
  const chart = findStack(page).locator(".chart-host").last();
  await chart.scrollIntoViewIfNeeded();
  const { x, y, width, height } = await chart.boundingBox();
  await page.mouse.move(x + width * 0.4, y + height / 2);
  await page.mouse.down();
  await page.mouse.move(x + width * 0.6, y + height / 2, { steps: 4 });
  await page.mouse.up();
  await until("new results", () => listResults(page)[0] !== results[0]);
  await waitForOneAxis(page, 2);
  const [first, second, ...others] = received.slice(requests);
  assert.deepEqual([second.range, others], [first.range, []]);

  await page.goBack();
  for (const id of results) await findStack(page).getByRole("article", { name: `Evidence ${id}` }).waitFor();
  assert.equal(received.length, requests + 2);
});
