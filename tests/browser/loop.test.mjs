// The core workflow on the stream page: question, query, result, finding.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { sample, startRoom, startSource } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { chooseFromMenu, dialog, replaceQuery, submitDialog } from "./ui.mjs";

let browser;
let prometheus;
let search;
let room;
before(async () => {
  browser = await launchBrowser();
  prometheus = await startSource(async (request, response) => {
    const name = request.url.includes("buildinfo") ? "prometheus3/buildinfo.json" : request.url.includes("query_range") ? "prometheus3/range.json" : "prometheus3/ratio.json";
    response.writeHead(200, { "content-type": "application/json" }).end(await sample(name));
  });
  search = await startSource(async (request, response) => {
    const name = request.url === "/" ? "search/es8/root.json" : "search/es8/search_two_hits.json";
    response.writeHead(200, { "content-type": "application/json" }).end(await sample(name));
  });
  room = await startRoom(
    `[[source]]\nname = "prometheus"\nkind = "prometheus"\nurl = "${prometheus.address}"\n[[source]]\nname = "logs"\nkind = "search"\nurl = "${search.address}"\nui_url = "http://kibana.test:5601"\nindex = "kafka-requests-*"\n`,
    "prometheus",
  );
  await room.ada.send("open-stream", { slug: room.slug, name: "logs", source: "logs" });
  const me = (await (await room.ada.get(`/i/${room.slug}/state`)).json()).state.incident.coordinator;
  await room.ada.send("own-stream", { slug: room.slug, stream: "logs", owner: me });
});
after(async () => {
  await browser?.close();
  await room?.stop();
  prometheus?.close();
  search?.close();
});

const open = (desk, path) => room.open(browser, desk, path);

test("from a result on screen to the finding in the note of a second browser: one text, two keys", async () => {
  await room.ada.run(room.slug, { stream: "prometheus", language: "promql", text: "up", from: "2026-09-10 13:00", to: "2026-09-10 13:10", step: "60" });
  const writer = await open(room.ada, `/i/${room.slug}/s/prometheus`);
  const reader = await open(room.ben, `/i/${room.slug}`);
  const text = "Leadership is uneven from the first sample on.";
  await writer.page.keyboard.press("f");
  await writer.page.keyboard.type(text);
  await writer.page.keyboard.press("Enter");
  await reader.page.getByRole("main").getByText(text).first().waitFor();
  assert.deepEqual([...writer.complaints, ...reader.complaints], []);
  await writer.context.close();
  await reader.context.close();
});

const grafana = (address) => {
  const panes = { a: { datasource: "prometheus", queries: [{ refId: "A", expr: "sum(up)", datasource: { type: "prometheus" } }], range: { from: "1789045200000", to: "1789045800000" } } };
  return `${address}/explore?schemaVersion=1&panes=${encodeURIComponent(JSON.stringify(panes))}&orgId=1`;
};
const kibana =
  "http://kibana.test:5601/app/discover#/?_g=(time:(from:'2026-09-10T13:00:00.000Z',to:'2026-09-10T13:10:00.000Z'))&_a=(query:(language:lucene,query:'api:Produce'),index:'kafka-requests-*')";

for (const [what, stream, address, expected] of [
  ["a Prometheus graph address", "prometheus", () => `${prometheus.address}/graph?g0.expr=sum(up)&g0.tab=0&g0.end_input=2026-09-10%2013%3A10%3A00&g0.range_input=10m`, "sum(up)"],
  ["a Grafana Explore address", "prometheus", () => grafana("http://grafana.test:3000"), "sum(up)"],
  ["a Kibana Discover address", "logs", () => kibana, "api:Produce"],
]) {
  test(`from ${what} to the result: two keys`, async () => {
    const { context, page, complaints } = await open(room.ada, `/i/${room.slug}/s/${stream}`);
    await chooseFromMenu(page, "Browse", "Import URL or curl");
    await page.getByLabel("URL or curl command").fill(address());
    await page.keyboard.press("Enter");
    await page.getByRole("button", { name: "Run", exact: true }).and(page.locator(":focus")).waitFor();
    const result = await runWithKey(page, "Enter");
    await result.getByText("Show query").click();
    await result.getByText(expected, { exact: true }).last().waitFor();
    await result.getByRole("tablist", { name: "Result view" }).waitFor();
    await context.close();
    assert.deepEqual(complaints, []);
  });
}

async function runWithKey(page, key) {
  const [response] = await Promise.all([page.waitForResponse("**/rpc/run-query"), page.keyboard.press(key)]);
  return page.getByRole("article", { name: `Evidence ${(await response.json()).evidence}` });
}

const readState = async () => (await (await room.ada.get(`/i/${room.slug}/state`)).json()).state;

test("a finding answers the question being worked on, and a test requires a verdict", async () => {
  const { slug, ada } = room;
  await ada.send("ask-question", { slug, stream: "prometheus", text: "Is broker 1 up?" });
  await ada.send("propose-hypothesis", { slug, text: "A broker is down.", observation: "All brokers are up.", stream: "prometheus" });
  await ada.send("take-question", { slug, question: "Q-2" });
  const { context, page, complaints } = await open(ada, `/i/${slug}/s/prometheus?q=Q-2`);
  await replaceQuery(page, "up%3600");
  const result = await runWithKey(page, "Control+Enter");
  await result.getByLabel("Finding", { exact: true }).fill("All eight are up.");
  assert.equal(await result.getByLabel("Question it answers").inputValue(), "Q-2");
  const verdict = result.getByRole("group", { name: /What is the result of the test/ }).getByLabel("It rules the hypothesis out");
  assert.ok(await verdict.evaluate((radio) => radio.validity.valueMissing));
  assert.deepEqual(await findBarriers(page), []);

  // Another user's evidence does not replace the result in use.
  await room.ben.send("add-paste-dated", { slug, stream: "prometheus", title: "Pod list", text: "kafka-0" });
  await page.getByRole("link", { name: "Pod list" }).waitFor();
  await verdict.check();
  await result.getByRole("button", { name: "Record finding" }).click();
  await page.getByRole("tab", { name: "Findings" }).click();
  await page.getByRole("list", { name: "Findings" }).getByText("All eight are up.").waitFor();
  assert.deepEqual(Object.values((await readState()).findings).at(-1).answers, ["Q-2"]);
  assert.match(await (await ada.get(`/i/${slug}/H-1`)).text(), /Ruled out/);
  await page.getByRole("tab", { name: "Everything" }).click();
  await page.getByRole("link", { name: "Pod list" }).click();
  await page.getByRole("heading", { name: "Pod list" }).waitFor();
  assert.equal(await page.getByRole("article").count(), 1);
  await page.reload();
  assert.equal(await page.locator(".cm-content").innerText(), "up%3600");
  await context.close();
  assert.deepEqual(complaints, []);
});

test("a log line is cited with one click, and each kind of attachment has a dialog", async () => {
  const { id } = await room.ada.run(room.slug, { stream: "logs", language: "lucene", text: "*", from: "", to: "" });
  const { context, page, complaints } = await open(room.ada, `/i/${room.slug}/s/logs`);
  await page.getByRole("button", { name: `Cite ${id}:2` }).click();
  assert.equal(await page.getByLabel("Finding", { exact: true }).inputValue(), `${id}:2 `);
  for (const [kind, fields] of Object.entries({
    "Text or tool output": { Title: "Uptime", Text: "up 3 days" },
    Link: { Title: "Runbook", URL: "https://wiki.example/runbook" },
    "Code reference": { Title: "Retry loop", Repository: "shop", Commit: "0a1b2c3", Path: "src/retry.rs" },
    Statement: { "What was said": "Nobody deployed", "Who said it": "Kim" },
  })) {
    await chooseFromMenu(page, "Attach", kind);
    for (const [name, value] of Object.entries(fields)) await dialog(page).getByRole("textbox", { name }).fill(value);
    await submitDialog(dialog(page), "Add evidence");
    await page.getByRole("heading", { name: Object.values(fields)[0] }).waitFor();
  }
  await context.close();
  assert.deepEqual(complaints, []);
});
