// A pasted Discover URL returns the right documents from a real Elasticsearch.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, before, test } from "node:test";
import { startRoom } from "../browser/stub.mjs";
import { Generator, mappings } from "./kql-generator.mjs";

const index = `kql-${randomUUID().slice(0, 8)}`;
const seed = Number(process.env.KQL_SEED ?? 20_260_910);
const generator = new Generator(seed);
const documents = Array.from({ length: 60 }, (_, minute) => generator.makeDocument(minute));
let server;

async function callIndex(method, path, body) {
  const response = await fetch(`${process.env.LAB_SEARCH}/${index}${path}`, { method, body, headers: { "content-type": "application/json" } });
  const result = await response.json();
  assert.ok(response.ok && !result.errors, `${body}: ${JSON.stringify(result)}`);
  return result;
}

before(async () => {
  await callIndex("PUT", "", JSON.stringify({ settings: { number_of_replicas: 0 }, mappings }));
  await callIndex("POST", "/_bulk?refresh=true", documents.map((document) => `{"index":{}}\n${JSON.stringify(document)}\n`).join(""));
  server = await startRoom(`[[source]]\nname = "logs"\nkind = "search"\nurl = "${process.env.LAB_SEARCH}"\ntime_field = "ts"\n`, "logs");
});
after(async () => {
  await server?.stop();
  await callIndex("DELETE", "");
});

async function paste({ text = "", language = "kuery", filters = "", sort = "" }) {
  const query = `(language:${language},query:'${text.replace(/[!']/g, "!$&")}')`;
  const state = encodeURIComponent(`(index:${index},filters:!(${filters}),query:${query},sort:!(${sort}))`);
  const url = `http://kibana.test/app/discover#/?_g=(time:(from:'2026-09-10T13:00:00Z',to:'2026-09-10T14:00:00Z'))&_a=${state}`;
  const pasted = await server.ada.send("read-paste", { slug: server.slug, text: url });
  assert.ok(pasted.query, JSON.stringify(pasted));
  return pasted.query.query;
}

const listHits = (response) => response.hits.hits.map((hit) => hit._source.ts);
const listNewestFirst = (matches) => documents.filter(matches).map((document) => document.ts).reverse();

async function pasteAndRun(state) {
  const { ask, window } = await paste(state);
  const evidence = await server.ada.run(server.slug, { ...ask, stream: "logs", language: "dsl", from: window.start, to: window.end });
  return listHits(await (await server.ada.get(`/i/${server.slug}/${evidence.id}/raw`)).json());
}

test(`generated KQL returns the same documents as an independent evaluator (seed ${seed})`, async () => {
  const rounds = 400;
  let selective = 0;
  for (let round = 0; round < rounds; round += 1) {
    const { text, matches } = generator.makeExpression(round % 4);
    const { ask } = await paste({ text });
    const expected = listNewestFirst(matches);
    assert.deepEqual(listHits(await callIndex("POST", "/_search", ask.text)), expected, `${text}\n${ask.text}`);
    if (expected.length > 0 && expected.length < documents.length) selective += 1;
  }
  assert.ok(selective > rounds * 0.75, `only ${selective} expressions matched some documents but not all`);
});

test("filter pills narrow both KQL and Lucene queries", async () => {
  const has = (document, field, value) => document[field]?.includes(value);
  const isA = "(meta:(key:svc),query:(match_phrase:(svc:a)))";
  const isSlow = "(meta:(type:range),query:(range:(ms:(gte:500,lt:900))))";
  const slow = (document) => document.ms >= 500 && document.ms < 900;
  for (const [filters, matches] of [
    [isSlow, slow],
    ["('$state':(store:appState),meta:(type:range),range:(ms:(gte:500,lt:900)))", slow],
    [`${isSlow},(meta:(disabled:!t),query:(match_phrase:(svc:a)))`, slow],
    ["(meta:(negate:!t),query:(exists:(field:ms)))", (document) => document.ms === undefined],
    ["(meta:(),query:(match_phrase:(labels.app/name:'x:y')))", (document) => has(document, "labels.app/name", "x:y")],
    ["(meta:(),query:(match:(svc:(query:a,type:phrase))))", (document) => has(document, "svc", "a")],
    [
      "(meta:(type:phrases),query:(bool:(minimum_should_match:1,should:!((match_phrase:(svc:a)),(match_phrase:(svc:b))))))",
      (document) => has(document, "svc", "a") || has(document, "svc", "b"),
    ],
    [`(meta:(type:combined,relation:OR,params:!(${isA},${isSlow})),query:())`, (document) => has(document, "svc", "a") || slow(document)],
  ]) {
    const expected = listNewestFirst((document) => (has(document, "level", "error") || has(document, "level", "warn")) && matches(document));
    assert.ok(expected.length > 0, filters);
    for (const language of ["kuery", "lucene"]) {
      assert.deepEqual(await pasteAndRun({ text: "level:error OR level:warn", language, filters }), expected, `${language}: ${filters}`);
    }
  }
});

test("documents come in the order that the URL gives", async () => {
  const newestFirst = listNewestFirst(() => true);
  assert.deepEqual(await pasteAndRun({ language: "lucene", sort: "!(ts,desc)" }), newestFirst);
  assert.deepEqual(await pasteAndRun({ text: "*", sort: "!(ts,asc)" }), newestFirst.toReversed());
});
