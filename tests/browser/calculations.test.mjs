// A calculation is evidence: it keeps its SQL and inputs, can be run again, and follows what happens to those inputs.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { hydrated } from "./demo.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { scratchFolder } from "../support/operator.mjs";
import { succeed } from "../support/released.mjs";
import { sample, startPrometheusRoom } from "./stub.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";
import { chooseFromMenu, replaceQuery } from "./ui.mjs";

const stream = "prometheus";
const STALLS = "pod,stall_ms\nkafka-0,900\nkafka-1,500\nkafka-2,600\nkafka-7,100\n";

let server, rest, leaders, stalls;
const upload = async (name, content) => (await rest.call(`/streams/${stream}/files?name=${name}`, content)).id;
const calculate = (sql) => rest.call("/calculations", { stream, sql });
const table = (id) => id.replace("-", "_");
const rowsOf = (result) => result.data.table.rows;

before(async () => {
  server = await startPrometheusRoom(async (_, response) => response.writeHead(200, { "content-type": "application/json" }).end(await sample("prometheus3/range.json")));
  rest = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }), `/incidents/${server.slug}`);
  leaders = (await rest.call("/queries", { stream, query: "partitions_led", from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" })).id;
  stalls = await upload("stalls.csv", STALLS);
});
after(() => server?.stop());

test("a result is calculated, edited, run again and compared in the browser", async (t) => {
  const browser = await launchBrowser();
  t.after(() => browser.close());
  const { page, complaints } = await server.open(browser, server.ada, `/i/${server.slug}/${leaders}`);
  const open = async (act, url) => {
    await Promise.all([page.waitForEvent("load"), act()]);
    await hydrated(page);
    return page.url().match(url)[0];
  };
  const press = (name) => open(() => page.getByRole("button", { name, exact: true }).click(), /E-\d+/);

  await chooseFromMenu(page, `Actions for ${leaders}`, "Calculate");
  assert.match(await page.getByRole("list", { name: "Columns of E_1" }).innerText(), /time.*value.*metric.*broker.*pod/s);
  await page.getByRole("link", { name: "Percentiles of value" }).click();
  await page.locator(".cm-content", { hasText: "percentile(value, 99)" }).waitFor();
  await press("Run");
  await page.getByRole("cell", { name: "706.5" }).waitFor(); // between the middle brokers, 674 and 739

  await page.getByRole("link", { name: "Edit SQL" }).last().click();
  await replaceQuery(page, "SELECT max(value) AS most FROM E_1");
  const edited = await press("Run");
  const repeated = await open(() => chooseFromMenu(page, `Actions for ${edited}`, "Run again"), /E-\d+/);
  assert.notEqual(repeated, edited);
  assert.deepEqual(rowsOf(await rest.call(`/evidence/${repeated}`)), [[864]]);

  await page.goto(`${server.address}/i/${server.slug}/calculate?e=${leaders}&with=${stalls}`);
  await hydrated(page);
  assert.deepEqual(await findBarriers(page), []);
  await press("Compare");
  await page.getByText("Rank correlation 0.8, n = 4").first().waitFor();
  await page.locator(".result svg text", { hasText: "kafka-7" }).first().waitFor();
  assert.deepEqual(complaints, []);
});

test("a calculation that fails says why, and records nothing", async () => {
  const count = async () => Object.keys((await (await server.ada.get(`/i/${server.slug}/state`)).json()).state.evidence).length;
  const before = await count();
  const endless = "WITH RECURSIVE c(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM c)";
  for (const [sql, expected] of [
    ["SELECT broker_id FROM E_1", /no such column: broker_id.*E_1 has time, value, metric, broker, pod/s],
    ["SELECT * FROM E_999", /E-999 is not in this incident/],
    ["SELECT * FROM events", /no such table: events/],
    ["DELETE FROM E_1", /only one SELECT/],
    [`${endless} SELECT x, zeroblob(100000) FROM c ORDER BY -x`, /memory limit of 256 MiB/],
  ]) {
    const { status, body } = await rest.send("/calculations", { stream, sql });
    assert.equal(status, 422, sql);
    assert.match(JSON.stringify(body), expected);
  }
  assert.equal(await count(), before);
});

test("a finding is flagged when an input of its calculation is retracted", async () => {
  const input = await upload("wrong.csv", "host,ms\na,1\nb,2\n");
  const { id } = await calculate(`SELECT sum(ms) FROM ${table(input)}`);
  const finding = await rest.call("/findings", { stream, text: "Both hosts together take 3 ms.", evidence: [id] });
  const retraction = await rest.call("/retractions", { claim: input, refuted_by: [leaders], reason: "It is from another cluster." });
  assert.match(JSON.stringify(retraction), new RegExp(finding.id));
  assert.equal((await rest.send("/calculations", { stream, sql: `SELECT * FROM ${table(input)}` })).status, 422);
});

test("redaction reaches calculations, and the others survive export and import", async (t) => {
  const input = await upload("users.csv", "user,logins\nada@example.com,1\nben@example.com,2\n");
  const encoded = await calculate(`SELECT hex(user) AS user FROM ${table(input)}`);
  const derived = await calculate(`SELECT lower(user) FROM ${table(encoded.id)}`);
  const kept = await calculate(`SELECT sum(stall_ms) FROM ${table(stalls)}`);
  const scope = await confirmRedaction(server.ada.send, { slug: server.slug, text: "ada@example.com", why: "Personal data." });
  assert.deepEqual(scope.evidence, [input, encoded.id, derived.id]);
  assert.equal((await rest.call(`/evidence/${derived.id}`)).data, undefined);
  assert.match((await rest.send("/calculations", { stream, sql: encoded.request.query })).body.detail, /redacted/);

  const data = await scratchFolder(t);
  const [first, second] = ["first.json", "second.json"].map((name) => join(data, name));
  succeed(["export", server.slug, "--format", "json", "--out", first, "--data", server.data]);
  succeed(["import", first, "--data", data]);
  succeed(["export", server.slug, "--format", "json", "--out", second, "--data", data]);
  const [exported, imported] = await Promise.all([first, second].map(async (file) => JSON.parse(await readFile(file))));
  assert.deepEqual([imported.records, new Set(imported.bodies)], [exported.records, new Set(exported.bodies)]);
  assert.deepEqual([kept.inputs, rowsOf(await rest.call(`/evidence/${kept.id}`))], [[stalls], [[2100]]]);
});
