// Sources that do not answer as they should, as people see them: in words, never as a zero.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { until } from "./desk.mjs";
import { hydrated } from "./demo.mjs";
import { startRoom, startSource } from "./stub.mjs";
import { launchBrowser, openPage } from "./support.mjs";
import { chooseFromMenu } from "./ui.mjs";

let browser;
let room;
const sources = {};
const waiting = [];
before(async () => {
  browser = await launchBrowser();
  sources.page = await startSource((request, response) => {
    response.writeHead(200, { "content-type": "text/html" }).end("<html><head><title>Node Exporter</title></head><body>metrics</body></html>");
  });
  sources.hanging = await startSource((request, response) => new Promise(() => waiting.push(response)));
  sources.dead = await startSource(() => {});
  sources.dead.close();
  const lines = ["page", "hanging", "dead"].map(
    (name) => `[[source]]\nname = "${name}"\nkind = "prometheus"\nurl = "${sources[name].address}"\npolicy = { timeout_secs = ${name === "hanging" ? 2 : 60} }\n`,
  );
  lines.push(`[[source]]\nname = "slow"\nkind = "prometheus"\nurl = "${sources.hanging.address}"\npolicy = { timeout_secs = 60 }\n`);
  room = await startRoom(lines.join(""), "page");
  const me = (await (await room.ada.get(`/i/${room.slug}/state`)).json()).state.incident.coordinator;
  for (const name of ["hanging", "dead", "slow"]) {
    await room.ada.send("open-stream", { slug: room.slug, name, source: name });
    await room.ada.send("own-stream", { slug: room.slug, stream: name, owner: me });
  }
});
after(async () => {
  await browser?.close();
  await room?.stop();
  sources.page?.close();
  sources.hanging?.close();
});

const query = { language: "promql", text: "up", from: "2026-09-10 13:00", to: "2026-09-10 13:10", step: "60" };

for (const [name, words, todo] of [
  ["page", /Query failed: .*exporter/i, /Prometheus/],
  ["hanging", /Query failed: .*(2 s|time)/i, /narrow|shorter|again/i],
  ["dead", /Query failed: /i, /again|check|running/i],
]) {
  test(`a source that is ${name} ends in words that say what to do`, async () => {
    await room.ada.run(room.slug, { stream: name, ...query });
    const { context, page, complaints } = await openPage(browser);
    await room.enter(context, room.ada);
    await page.goto(`${room.address}/i/${room.slug}/s/${name}`);
    await hydrated(page);
    const cell = page.getByRole("article");
    await cell.getByText("Query failed").waitFor();
    const text = await cell.innerText();
    assert.match(text, words);
    assert.match(text, todo);
    assert.equal(await cell.locator(".headline").count(), 0);
    await context.close();
    assert.deepEqual(complaints, []);
  });
}

test("a run is seen by everybody while it runs, and ends when it is stopped", async () => {
  const started = await room.ada.send("run-query", { slug: room.slug, stream: "slow", ...query });
  const { context, page, complaints } = await openPage(browser);
  await room.enter(context, room.ben);
  await page.goto(`${room.address}/i/${room.slug}/s/slow`);
  await hydrated(page);
  const result = page.getByRole("article", { name: started.evidence });
  await result.getByText("Running").waitFor();
  await room.ada.send("cancel-query", { slug: room.slug, evidence: started.evidence });
  await result.getByText("No result: cancelled").waitFor();
  const { state } = await (await room.ada.get(`/i/${room.slug}/state`)).json();
  assert.equal(state.evidence[started.evidence].what.run.progress.ended.how, "cancelled");
  await context.close();
  assert.deepEqual(complaints, []);
});

test("what is typed on a stream's page stays while the state of its source changes", async () => {
  const { context, page } = await room.open(browser, room.ada, `/i/${room.slug}/s/slow`);
  const running = (count) => page.getByText(`${count} running, 0 waiting`).waitFor();
  await chooseFromMenu(page, "Browse", "Import URL or curl");
  await page.getByLabel("URL or curl command").fill("half an address");
  await chooseFromMenu(page, "Stream actions", "View source limits");
  await running(0);
  const { evidence } = await room.ada.send("run-query", { slug: room.slug, stream: "slow", ...query });
  await running(1);
  await room.ada.send("cancel-query", { slug: room.slug, evidence });
  await running(0);
  const typed = await page.getByLabel("URL or curl command").inputValue();
  await context.close();
  assert.equal(typed, "half an address");
});

test("the words of a source that fails break where the window ends", async () => {
  const { context, page, complaints } = await openPage(browser, { viewport: { width: 390, height: 900 } });
  await room.enter(context, room.ada);
  const wider = [];
  for (const path of [`/i/${room.slug}`, `/i/${room.slug}/s/page`]) {
    await page.goto(`${room.address}${path}`);
    await hydrated(page);
    wider.push(await page.evaluate(() => Math.max(0, document.documentElement.scrollWidth - window.innerWidth)));
  }
  await context.close();
  assert.deepEqual({ wider, complaints }, { wider: [0, 0], complaints: [] });
});

test("a try that was never sent is kept, and is no evidence", async () => {
  const before = Object.keys((await (await room.ada.get(`/i/${room.slug}/state`)).json()).state.evidence).length;
  const refused = await room.ada.send("run-query", { slug: room.slug, stream: "page", ...query, text: "sum(up" });
  assert.equal(refused.is, "not_sent");
  const { state } = await (await room.ada.get(`/i/${room.slug}/state`)).json();
  assert.equal(Object.keys(state.evidence).length, before);
  await until("the try", () => state.tries.some((kept) => kept.query.ask.text === "sum(up"));
});
