// People call an MCP source's tools through forms made from their schemas.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { until } from "./desk.mjs";
import { startMcpReplay } from "../support/mcp-replay.mjs";
import { startRoom } from "./stub.mjs";
import { findBarriers, launchBrowser, openPage } from "./support.mjs";
import { chooseFromMenu, replaceQuery } from "./ui.mjs";

const HOSTILE = `</textarea></script><img src="/hostile" onerror="alert(1)"> [link](https://evil.example) ${"W".repeat(5000)}`;
const RANGE = { query: "sum by (application) (rate(http_server_requests_seconds_count[1m]))", start: "2026-12-29T03:13:00Z", end: "2026-12-29T03:17:00Z", step: "30s" };
const SEARCH = {
  name: "search",
  description: HOSTILE,
  inputSchema: {
    type: "object",
    required: ["query"],
    properties: {
      query: { type: "string", description: HOSTILE },
      limit: { type: "integer", default: 10 },
      level: { enum: ["error", HOSTILE] },
      question: { type: "string", default: HOSTILE },
    },
  },
  reply: ({ query }) => ({ content: query === "nothing" ? [] : [{ type: "text", text: query === "payments" ? JSON.stringify(PAYMENTS) : "first line\n  second line" }] }),
};

const PAYMENTS = [3, 2, 1].map((second) => ({ timestamp: `179850600${second}000000000`, line: `payment ${second} failed`, labels: { app: "orders" } }));

let browser, replay, server;

before(async () => {
  browser = await launchBrowser();
  replay = await startMcpReplay("prometheus-mcp", [SEARCH]);
  server = await startRoom(`[[source]]\nname = "tools"\nkind = "mcp"\nurl = "${replay.url}"\ntools = ["execute_query", "execute_range_query", "search"]\n`, "tools");
});
after(async () => {
  await browser?.close();
  await server?.stop();
  replay?.close();
});

async function open(t, search = "") {
  const { context, page, complaints } = await server.open(browser, server.ada, `/i/${server.slug}/s/tools${search}`);
  t.after(async () => {
    await context.close();
    assert.deepEqual(complaints.filter((complaint) => !complaint.includes("status of 422")), []);
  });
  return page;
}

const linkTo = (tool, toolArguments) => `?text=${encodeURIComponent(`${tool} ${JSON.stringify(toolArguments)}`)}`;
const findField = (page, name) => page.getByRole("form", { name: "Tool call" }).getByLabel(new RegExp(`^${name}\\b`));
const findTool = (page, name) => page.getByRole("navigation", { name: "Tools" }).getByRole("link", { name, exact: true });

/** Presses Enter in a field, and returns the card of the result. */
async function run(page, field) {
  const [response] = await Promise.all([page.waitForResponse(/rpc\/(call-tool|run-query)$/), field.press("Enter")]);
  const { evidence } = await response.json();
  const card = page.getByRole("article", { name: `Evidence ${evidence}` });
  await card.getByRole("textbox", { name: "Finding" }).waitFor();
  return { card, evidence };
}

test("a tool is chosen and called by keyboard, and its result offers no other time range", async (t) => {
  const page = await open(t);
  assert.deepEqual(await page.getByRole("navigation", { name: "Tools" }).getByRole("link").allInnerTexts(), ["execute_query", "execute_range_query", "search"]);
  await findTool(page, "execute_range_query").press("Enter");
  await findField(page, "step").waitFor();
  assert.equal(await page.locator("#run [name=from]").count(), 0);
  await page.keyboard.press("Tab");
  for (const value of Object.values(RANGE)) {
    await page.keyboard.press("Tab");
    await page.keyboard.insertText(value);
  }
  const { card, evidence } = await run(page, findField(page, "step"));
  assert.deepEqual(replay.calls.at(-1), { name: "execute_range_query", arguments: RANGE });
  for (const text of [/may be incomplete/, /^Called .* UTC$/, `execute_range_query ${JSON.stringify(RANGE)}`]) await card.getByText(text).last().waitFor();
  await card.getByRole("tab", { name: "Chart" }).waitFor();
  const offers = (await card.locator(".menu-item").allTextContents()).join();
  assert.match(offers, /Run again/);
  assert.doesNotMatch(offers, /Compare time ranges|Watch|Follow|curl/);
  assert.deepEqual(await findBarriers(page), []);
  await chooseFromMenu(card, `Chart options for ${evidence}`, "Show raw response");
  assert.match(await card.getByRole("group", { name: "Raw response" }).innerText(), /"jsonrpc"/);

  await findTool(page, "search").click();
  await findField(page, "limit").waitFor();
  await chooseFromMenu(card, `Actions for ${evidence}`, "Edit query");
  assert.equal(await findField(page, "step").inputValue(), RANGE.step);
});

test("a server's descriptions stay short, plain text", async (t) => {
  const page = await open(t, "?text=search");
  const form = page.getByRole("form", { name: "Tool call" });
  const description = await form.locator(".tool-description").innerText();
  assert.ok(description.startsWith(HOSTILE.slice(0, 100)) && description.length < 600, description);
  assert.equal(await form.locator("img, a[href*=evil]").count(), 0);
  await page.setViewportSize({ width: 390, height: 800 });
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
  assert.deepEqual(await findBarriers(page), []);
});

test("a refused field is named, marked and focused, and the others are kept", async (t) => {
  const page = await open(t, "?text=search");
  await findField(page, "limit").fill("many");
  await findField(page, "query").fill("timeout");
  await page.keyboard.press("Enter");
  await page.getByRole("alert").getByText('Could not read the argument limit: "many" is not a whole number.').waitFor();
  await findField(page, "limit").and(page.locator("[aria-invalid=true]:focus")).fill("5");
  const { card } = await run(page, findField(page, "limit"));
  assert.deepEqual(replay.calls.at(-1).arguments, { query: "timeout", limit: 5 });
  assert.equal(await card.getByText("second line").first().innerText(), "  second line");
});

test("the log lines of a reply have patterns", async (t) => {
  const page = await open(t, "?text=search");
  await findField(page, "query").fill("payments");
  const { card } = await run(page, findField(page, "query"));
  await card.getByRole("tab", { name: "Explore" }).click();
  await card.getByRole("tab", { name: "Patterns" }).click();
  await card.getByRole("tabpanel", { name: "Patterns" }).getByText(/payment .* failed/).first().waitFor();
});

test("a call is recorded for the question that opened the form", async (t) => {
  const { ids: [question] } = await server.ada.send("ask-question", { slug: server.slug, stream: "tools", text: "Any timeouts?" });
  const page = await open(t, `?q=${question}`);
  await findTool(page, "search").click();
  await findField(page, "question").fill("an argument");
  await findField(page, "query").fill("timeout");
  const { evidence } = await run(page, findField(page, "query"));
  assert.equal((await server.ada.answered(server.slug, evidence)).question, question);
  assert.equal(replay.calls.at(-1).arguments.question, "an argument");
});

test("an empty reply offers neither a control nor a diagnosis", async (t) => {
  const page = await open(t, linkTo("search", { query: "nothing" }));
  const { card } = await run(page, findField(page, "query"));
  await card.getByText("No data").first().waitFor();
  assert.doesNotMatch(await card.innerText(), /control|Why is this empty/i);
});

test("a call can be written as text", async (t) => {
  const page = await open(t, "?text=search");
  await page.getByRole("link", { name: "Write as text" }).click();
  await page.locator(".cm-content").waitFor();
  await replaceQuery(page, 'search {"query": "", "undeclared": true}');
  await run(page, page.locator(".cm-content"));
  assert.deepEqual(replay.calls.at(-1).arguments, { query: "", undeclared: true });
});

test("without JavaScript, a refusal keeps what was typed, and the corrected call is sent", async (t) => {
  const { context, page } = await openPage(browser, { javaScriptEnabled: false });
  t.after(() => context.close());
  await server.enter(context, server.ada);
  await page.goto(`${server.address}/i/${server.slug}/s/tools`);
  await findTool(page, "search").click();
  const query = "a & b\n100% + [c]";
  await findField(page, "query").fill(query);
  await findField(page, "level").selectOption("error");
  await findField(page, "limit").fill("many");
  await page.getByRole("button", { name: "Run", exact: true }).click();
  await page.getByRole("alert").getByText("Could not read the argument limit").waitFor();
  assert.equal(await findField(page, "limit").inputValue(), "many");
  await findField(page, "limit").fill("7");
  await page.getByRole("button", { name: "Run", exact: true }).click();
  await until("the call", () => replay.calls.at(-1)?.arguments.limit === 7);
  assert.deepEqual(replay.calls.at(-1).arguments, { query, limit: 7, level: "error" });
  assert.equal(await findField(page, "query").inputValue(), query);
});
