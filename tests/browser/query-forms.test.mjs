// All query forms have one layout and the same keys, and record the question that a query was run for.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { sample, startRoom, startSource } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { chooseFromMenu, replaceQuery, sendQuery } from "./ui.mjs";

const REPOSITORY = fileURLToPath(new URL("../samples/parcels/repo.bundle", import.meta.url));
const METRICS = ["request_seconds_count", "request_seconds_sum", "up"];

let browser, source, server, firstResult;

async function answer({ url }) {
  if (url.includes("/label/__name__/")) return JSON.stringify({ status: "success", data: METRICS });
  if (url.includes("/metadata")) return JSON.stringify({ status: "success", data: { request_seconds: [{ type: "summary", help: "Time", unit: "" }] } });
  if (url.includes("buildinfo")) return sample("prometheus3/buildinfo.json");
  if (url.startsWith("/metrics")) return sample("prometheus3/range.json");
  if (url.startsWith("/traces")) return JSON.stringify({ data: [] });
  return sample(/^\/logs\/?$/.test(url) ? "search/es8/root.json" : "search/es8/search_two_hits.json");
}

before(async () => {
  browser = await launchBrowser();
  source = await startSource(async (request, response) => response.writeHead(200, { "content-type": "application/json" }).end(await answer(request)));
  const describe = (name, kind, url = `${source.address}/${name}`) => `[[source]]\nname = "${name}"\nkind = "${kind}"\nurl = "${url}"\n`;
  const sources = [describe("metrics", "prometheus"), describe("traces", "jaeger"), describe("code", "git", REPOSITORY), `${describe("logs", "search")}index = "app"\n`];
  server = await startRoom(sources.join(""), "metrics");
  const { slug, ada } = server;
  const owner = (await readState()).incident.coordinator;
  for (const name of ["traces", "code", "logs"]) {
    await ada.send("open-stream", { slug, name, source: name });
    await ada.send("own-stream", { slug, stream: name, owner });
  }
  firstResult = (await ada.run(slug, { stream: "metrics", language: "promql", text: "up", from: "2026-09-10 13:00", to: "2026-09-10 13:10" })).id;
});
after(async () => {
  await browser?.close();
  await server?.stop();
  source?.close();
});

const readState = async () => (await (await server.ada.get(`/i/${server.slug}/state`)).json()).state;

async function open(t, path) {
  const { context, page, complaints } = await server.open(browser, server.ada, `/i/${server.slug}/${path}`);
  t.after(async () => {
    await context.close();
    assert.deepEqual(complaints, []);
  });
  await page.locator(".cm-content").waitFor();
  return page;
}

/** Returns the fields that `act` makes the page send as a query. */
async function capture(page, act) {
  const response = await sendQuery(page, act);
  return new URLSearchParams(response.request().postData());
}

/** Runs a query, waits for its result on screen, and returns its card and its record. */
async function run(page, text) {
  await replaceQuery(page, text);
  const response = await sendQuery(page, () => page.keyboard.press("Control+Enter"));
  const { evidence } = await response.json();
  const card = page.getByRole("article", { name: `Evidence ${evidence}` });
  await card.getByRole("textbox", { name: "Finding" }).waitFor();
  return { card, record: (await readState()).evidence[evidence] };
}

const FORMS = [
  { name: "PromQL", path: () => "s/metrics", lines: ["sum(up)", "+ sum(up)"] },
  { name: "the log explorer", path: () => "s/logs?explore=1", lines: ["level: error", "and status: 500"] },
  { name: "a query string", path: () => "s/logs?language=lucene", lines: ["level:error", "AND status:500"] },
  { name: "Query DSL", path: () => "s/logs?language=dsl", lines: ['{"size":', "1}"] },
  { name: "traces", path: () => "s/traces", lines: ["service=cart", "min=500ms"] },
  { name: "git", path: () => "s/code", lines: ["log HEAD", "-n 2"] },
  // It reads stored evidence, so it has no time range, and it leaves the page when it has run.
  { name: "a calculation", path: () => `calculate?e=${firstResult}`, lines: ["SELECT count(*)", "FROM E_1"], isCalculation: true },
];

/** Where the controls are, measured from the form's corners, and how they look. */
function measure(form) {
  const frame = form.getBoundingClientRect();
  const locate = (selector, side) => {
    const box = form.querySelector(selector).getBoundingClientRect();
    return { inset: Math.round(Math.abs(box[side] - frame[side])), top: Math.round(box.top - frame.top), height: Math.round(box.height) };
  };
  return {
    query: locate(".query-text", "left"),
    run: locate("[type=submit]", "right"),
    firstMenu: locate(".query-options > .button", "left"),
    label: form.querySelector("[type=submit]").innerText.trim(),
    hints: [...form.querySelectorAll(".query-keys, kbd")].map((hint) => hint.innerText),
    nativeLists: [...form.querySelectorAll("select")].filter((list) => list.checkVisibility()).length,
  };
}

test("every form has the same layout", async (t) => {
  let expected;
  for (const { name, path, isCalculation } of FORMS) {
    const page = await open(t, path());
    await replaceQuery(page, "x");
    await page.keyboard.press("Escape");
    const form = page.locator(".query-form");
    const layout = await form.evaluate(measure);
    expected ??= layout;
    assert.deepEqual(layout, expected, name);
    const menus = await form.locator(".menu-anchor").evaluateAll((all) => all.map((menu) => menu.ariaLabel));
    const first = isCalculation ? ["Options"] : ["Time range", "Options"];
    assert.deepEqual(menus.slice(0, first.length), first, name);
    if (!isCalculation) {
      const [range, button] = await Promise.all([".time-range", ".query-row > [type=submit]"].map((selector) => form.locator(selector).boundingBox()));
      assert.equal(range.y, button.y, name);
    }
    await form.locator(".query-options > summary").click();
    assert.deepEqual(await findBarriers(page), [], name);
    await page.setViewportSize({ width: 390, height: 800 });
    assert.equal(await page.evaluate("document.documentElement.scrollWidth"), 390, name);
    await page.close();
  }
  assert.ok(expected.query.top === expected.run.top && expected.query.top < expected.firstMenu.top);
  assert.deepEqual([expected.label, expected.hints, expected.nativeLists], ["Run", ["Enter runs · Shift+Enter new line"], 0]);
});

for (const { name, path, lines, isCalculation } of FORMS) {
  test(`in ${name}, Shift+Enter makes a new line, and Enter and Ctrl+Enter run`, async (t) => {
    let page;
    for (const key of ["Enter", "Control+Enter"]) {
      if (!page || isCalculation) page = await open(t, path());
      await replaceQuery(page, lines[0]);
      await page.keyboard.press("Shift+Enter");
      await page.keyboard.insertText(lines[1]);
      const sent = await capture(page, () => page.keyboard.press(key));
      const sentLines = (sent.get("text") ?? sent.get("sql")).split("\n").map((line) => line.trim());
      assert.deepEqual(sentLines, lines, key);
    }
  });
}

/** A list ignores keys for a moment after it opened. The selection moves only once that is over. */
async function selectSuggestion(page, label) {
  await page.getByRole("option", { name: label }).first().waitFor();
  const selected = page.getByRole("option", { name: label, selected: true });
  await page.clock.setFixedTime(Date.now() + 60_000);
  while (!(await selected.isVisible())) await page.keyboard.press("ArrowDown");
}

test("Enter accepts a selected suggestion, and runs one that is typed in full", async (t) => {
  const page = await open(t, "s/metrics");
  await replaceQuery(page, "request_seconds_su");
  await selectSuggestion(page, "request_seconds_sum");
  await page.keyboard.press("Enter");
  assert.equal(await page.locator(".cm-content").innerText(), "request_seconds_sum");

  await replaceQuery(page, "up");
  await selectSuggestion(page, /^up/);
  assert.equal((await capture(page, () => page.keyboard.press("Enter"))).get("text"), "up");
});

test("Enter runs the query as typed while no suggestion was selected", async (t) => {
  const page = await open(t, "s/metrics");
  await replaceQuery(page, "request_seconds_su");
  await page.getByRole("option", { name: "request_seconds_sum" }).first().waitFor();
  assert.equal(await page.getByRole("listbox").getByRole("option", { selected: true }).count(), 0);
  assert.equal((await capture(page, () => page.keyboard.press("Enter"))).get("text"), "request_seconds_su");
});

test("in a log search, Enter searches for a word unless a suggestion was selected", async (t) => {
  const page = await open(t, "s/logs?explore=1");
  await run(page, "");
  await page.locator(".field-item").first().waitFor();
  await replaceQuery(page, "client");
  await page.getByRole("option", { name: "client_id:" }).waitFor();
  assert.equal((await capture(page, () => page.keyboard.press("Enter"))).get("text"), "client");

  await replaceQuery(page, "a and cli");
  await selectSuggestion(page, "client_id:");
  await page.keyboard.press("Enter");
  assert.equal(await page.locator(".cm-content").innerText(), "a and client_id:");
});

for (const { stream, query, refined, unrelated } of [
  { stream: "metrics", query: "errors_total", refined: "rate(errors_total[5m])", unrelated: "queue_size" },
  { stream: "logs", query: "api: Produce", refined: "api: Produce and level: warn", unrelated: "host: b" },
]) {
  test(`in ${stream}, a query from a question is recorded for it, and a later unrelated one is not`, async (t) => {
    const { ids } = await server.ada.send("ask-question", { slug: server.slug, stream, text: "Do requests fail?" });
    const [question] = ids;
    const page = await open(t, `s/${stream}?q=${question}&explore=1`);
    const checkbox = page.getByRole("checkbox", { name: "Run for the question: Do requests fail?" });
    assert.ok(await checkbox.isChecked());
    const first = await run(page, query);
    await first.card.locator(`.result-purpose a[href$="${question}"]`).waitFor();
    const second = await run(page, refined);
    const third = await run(page, unrelated);
    assert.ok(!(await checkbox.isChecked()));
    await checkbox.check();
    const fourth = await run(page, "vector");
    assert.deepEqual([first, second, third, fourth].map(({ record }) => record.question ?? null), [question, question, null, question]);

    await page.reload();
    await page.locator(".cm-content").waitFor();
    assert.equal(await checkbox.count(), 0);
  });
}

test("the finding form is below its result, and no heading repeats a name", async (t) => {
  const page = await open(t, `s/metrics?e=${firstResult}`);
  const top = async (locator) => (await locator.boundingBox()).y;
  assert.ok((await top(page.getByRole("textbox", { name: "Finding" }))) > (await top(page.locator(".result"))));
  assert.equal((await page.locator(".stream-header").innerText()).match(/metrics/gi).length, 1);
});

test("a corrected search runs in the log explorer, with its language", async (t) => {
  const page = await open(t, "s/logs?explore=1");
  await page.locator(".query-options > summary").click();
  await page.getByLabel("Query string").check();
  await page.keyboard.press("Escape");
  const { card } = await run(page, "level:ERROR and message:refused");
  const sent = await capture(page, () => card.getByRole("link", { name: "Run corrected query" }).click());
  assert.deepEqual([sent.get("language"), sent.get("text")], ["lucene", "level:ERROR AND message:refused"]);
  await card.waitFor({ state: "detached" });
  assert.equal(await page.getByRole("search").locator(".cm-content").innerText(), "level:ERROR AND message:refused");
});

test("the metric browser reads a summary's sum as the mean", async (t) => {
  const page = await open(t, "s/metrics");
  await chooseFromMenu(page, "Browse", "Metrics");
  await page.getByRole("button", { name: "Use request_seconds_sum" }).click();
  assert.equal(await page.locator(".cm-content").innerText(), "rate(request_seconds_sum[5m]) / rate(request_seconds_count[5m])");
});

test("a match of grep opens in its file, at its line", async (t) => {
  const page = await open(t, "s/code");
  await chooseFromMenu(page, "Build a query", "Search");
  await page.getByLabel("Text", { exact: true }).fill("baseCents");
  await page.keyboard.press("Enter");
  const match = page.locator(".code-line", { hasText: "baseCents" }).first();
  const text = await match.locator("code").textContent();
  await match.getByRole("link", { name: "Open", exact: true }).click();
  assert.equal(await page.locator(".drawer .code-line[aria-current] code").textContent(), text);
  assert.ok((await page.locator(".drawer .code-line").count()) > 10);
  await page.keyboard.press("Escape");
  await page.getByRole("main").getByText("2 matching lines").first().waitFor();
  assert.equal(await page.getByRole("main").getByRole("link", { name: "Open", exact: true }).count(), 2);
});

test("a file that is shown around a line marks it, and its finding cites it", async (t) => {
  const page = await open(t, "s/code");
  const { card, record } = await run(page, "show HEAD:services/notification-service/src/main/java/com/larkpost/notification/StatusListener.java:30");
  await card.locator("#line-30[aria-current]").waitFor();
  assert.equal(await card.getByRole("textbox", { name: "Finding" }).inputValue(), `${record.id}:30 `);
});
