// The queries and citations that explore_logs offers, followed as an agent would on a real search engine.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { connect, describeSource } from "../support/connected.mjs";
import { until } from "../browser/desk.mjs";
import { at, callSearch } from "./diagnosis-cases.mjs";

const WINDOW = { from: at("13:10"), to: at("13:20") };
const BASELINE = { baseline_from: at("13:00"), baseline_to: at("13:10") };

/** One line every two seconds from 13:00. From 13:10, every fifth fails, is slow, and comes from `cart`. */
const documents = Array.from({ length: 600 }, (_, n) => {
  const fails = n >= 300 && n % 5 === 0;
  return {
    "@timestamp": new Date(Date.parse(at("13:00")) + 2000 * n).toISOString(),
    level: fails ? "error" : "info",
    message: fails ? `payment (card) failed after ${n} ms` : `payment accepted after ${n} ms`,
    service: fails ? "cart" : "cart web",
    "x-zone": fails ? "north" : "south",
    tenant: n % 2 ? "odd" : "even",
    release: n >= 300 ? "green" : "blue",
    duration_ms: fails ? 5000 + n : 10 + (n % 50),
  };
});
const current = documents.slice(300);

async function start(t, properties = {}) {
  const index = `offers${randomUUID().slice(0, 8)}`;
  const url = `${process.env.LAB_SEARCH}/${index}`;
  await callSearch(url, "PUT", JSON.stringify({ settings: { number_of_replicas: 0 }, mappings: { properties } }));
  t.after(() => callSearch(url, "DELETE"));
  await callSearch(`${url}/_bulk?refresh=true`, "POST", documents.map((one) => `{"index":{}}\n${JSON.stringify(one)}\n`).join(""));
  const { rest, read } = await connect(t, { logs: describeSource("search", process.env.LAB_SEARCH, `index = "${index}"`) });
  const explore = (show, fields) => rest.call("/logs", { stream: "logs", show, ...WINDOW, ...fields });
  /** The numbers of lines that run_query and explore_logs find. */
  const count = async (query) => [
    (await rest.call("/queries", { stream: "logs", query, ...WINDOW })).data?.hits,
    (await explore("counts", { query })).data.table.rows[0][0],
  ];
  return { rest, read, explore, count };
}

for (const type of ["text", "keyword"]) {
  test(`a pattern's query finds its lines in a ${type} field, also within a search`, async (t) => {
    const { explore, count } = await start(t, { message: { type } });
    for (const [query, accepts] of [["", () => true], ["tenant:odd or tenant:none", ({ tenant }) => tenant === "odd"]]) {
      const { patterns } = (await explore("patterns", { query, ...BASELINE })).data;
      assert.equal(patterns.length, 2);
      for (const pattern of patterns) {
        const expected = current.filter((line) => accepts(line) && line.level === pattern.level).length;
        assert.deepEqual([pattern.count, ...(await count(pattern.query))], [expected, expected, expected], pattern.query);
      }
    }
  });
}

test("a difference's conditions and query find its lines", async (t) => {
  const { explore, count } = await start(t);
  const { differences } = (await explore("error_fields")).data;
  const conditions = differences.flatMap(({ condition, equivalent = [], shared = [] }) => [condition, ...equivalent, ...shared]);
  for (const name of ["x-zone", "duration_ms"]) {
    const condition = conditions.find((text) => text.includes(name));
    const [byQuery, byExplorer] = await count(condition);
    assert.ok(byQuery > 0 && byQuery === byExplorer, `${condition}: ${byQuery} and ${byExplorer}`);
  }
  assert.deepEqual(await count(differences[0].query), [60, 60], differences[0].query);
});

test("each citation quotes the row that carries it", async (t) => {
  const { rest, read, explore } = await start(t);
  const { differences } = (await explore("changed_fields", BASELINE)).data;
  const { patterns } = (await explore("patterns", BASELINE)).data;
  const { lines } = (await rest.call("/queries", { stream: "logs", query: "level:error", ...WINDOW })).data;
  const byTenant = JSON.stringify({ size: 0, aggs: { tenants: { terms: { field: "tenant.keyword" } } } });
  const { table, cites } = (await rest.call("/queries", { stream: "logs", query: byTenant, ...WINDOW })).data;
  const nameField = (condition) => /[\w-]+/.exec(condition)[0];
  const grouped = differences.find(({ equivalent }) => equivalent);
  const rows = [
    ...differences.map(({ cite, condition }) => [cite, nameField(condition)]),
    [grouped.equivalent_cites?.at(-1), nameField(grouped.equivalent.at(-1))],
    [patterns[1].cite, "payment accepted"],
    [lines[1].cite, "failed after 305 ms"],
    [cites?.[1], table.rows[1][0]],
  ];
  for (const [position, [cite, expected]] of rows.entries()) {
    assert.match(String(cite), /^E-\d+:\d+$/, expected);
    const hypothesis = position === 0 ? "Payments fail" : "H-1";
    // Without a cause the hypothesis would not lead, and the report would not show its steps.
    const meaning = position === 0 ? "cause" : "effect";
    await rest.call("/findings", { stream: "logs", text: `Step ${position} is in ${cite}.`, evidence: [cite.split(":")[0]], meaning, hypothesis });
  }
  const parts = (await read("post-mortem.md")).replaceAll("\\", "").split(/^#+ /m);
  const findStep = (position) => parts.find((part) => new RegExp(`^(Step )?\\d+\\b.*\\s+Step ${position} is in`).test(part));
  for (const [position, [cite, expected]] of rows.entries()) assert.ok(findStep(position).includes(expected), `${cite} ${expected}: ${findStep(position)}`);
  // The other row of the table is there only to compare.
  const last = findStep(rows.length - 1);
  assert.ok(last.includes(`**${table.rows[1][0]}**`) && !last.includes(`**${table.rows[0][0]}**`), last);
});

test("exploring leaves the shared scan in place", async (t) => {
  const { rest, explore } = await start(t);
  const healthy = { healthy_from: BASELINE.baseline_from, healthy_to: BASELINE.baseline_to };
  await rest.call("/analyses/queries", { analysis: "changes", stream: "logs", ...WINDOW, ...healthy });
  const scanned = await until("the scan", async () => {
    const result = await rest.call("/analyses/changes");
    return !result.pending && result;
  });
  await explore("patterns", { from: at("13:15"), ...BASELINE });
  assert.deepEqual(await rest.call("/analyses/changes"), scanned);
  assert.ok(scanned.fields.length > 0 && scanned.patterns.length > 0);
  for (const { cite } of [...scanned.fields, ...scanned.patterns]) assert.match(cite, /^E-\d+:\d+$/);
});
