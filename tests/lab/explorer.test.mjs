// The log explorer's requests on a real search engine. `cargo xtask matrix` runs the same checks on every supported one.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { connect, describeSource } from "../support/connected.mjs";
import { at, callSearch } from "./diagnosis-cases.mjs";
import { WINDOW, createLogIndex, createMixedIndices, listSourceChecks } from "./explorer-cases.mjs";

test("the log explorer on a search source", async (t) => {
  const { index, remove } = await createLogIndex(process.env.LAB_SEARCH);
  const mixed = await createMixedIndices(process.env.LAB_SEARCH);
  t.after(() => Promise.all([remove(), mixed.remove()]));
  const incident = await connect(t, { logs: describeSource("search", process.env.LAB_SEARCH, `index = "${index}"`, 'allowed_indices = ["*"]') });
  for (const [name, check] of Object.entries(listSourceChecks(incident, "logs", index, mixed.index))) await t.test(name, check);
});

test("a source's configuration names fields that follow no convention", async (t) => {
  const index = `roles${randomUUID().slice(0, 8)}`;
  const url = `${process.env.LAB_SEARCH}/${index}`;
  const documents = Array.from({ length: 100 }, (_, n) => {
    const fails = n >= 90;
    return { "@timestamp": at("13:11"), part: "till", sev: fails ? "error" : "info", said: fails ? "card refused" : "sale done", ref: `r${n}`, spent: fails ? 2_500_000 : 900 };
  });
  await callSearch(url, "PUT", JSON.stringify({ settings: { number_of_replicas: 0 } }));
  t.after(() => callSearch(url, "DELETE"));
  await callSearch(`${url}/_bulk?refresh=true`, "POST", documents.map((one) => `{"index":{}}\n${JSON.stringify(one)}\n`).join(""));
  const roles = 'roles = { service = "part", level = "sev", message = "said", trace_id = "ref", duration = "spent", duration_unit = "us" }';
  const { ada, slug, rest } = await connect(t, { logs: describeSource("search", process.env.LAB_SEARCH, `index = "${index}"`, roles) });
  const explore = async (task, text = "") => {
    const { evidence } = await ada.send("explore", { slug, stream: "logs", index, text, task: JSON.stringify(task), filters: "[]", sort: "{}", ...WINDOW });
    await ada.answered(slug, evidence);
    return (await (await ada.get(`/rpc/exploration?slug=${slug}&evidence=${evidence}`)).json()).content;
  };

  const { lines, histogram, level_field, service_field } = (await explore("lines", "spent > 1000")).lines;
  const [{ service, level, message, has_trace }] = lines;
  assert.deepEqual([service, level, message, has_trace, level_field, service_field], ["till", "error", "card refused", true, "sev", "part"]);
  assert.equal(histogram.bars.reduce((errors, { counts }) => errors + counts[0], 0), 10);
  assert.equal((await explore({ fields: { selection: { slowest: "" } } })).fields.selection_label, "spent ≥ 2.5 s");
  const summarize = (fields) => rest.call("/logs", { stream: "logs", ...WINDOW, ...fields });
  const { patterns } = (await summarize({ show: "patterns" })).data;
  assert.deepEqual(patterns.map(({ template, count }) => [template, count]).sort(), [["card refused", 10], ["sale done", 90]]);
  assert.match((await summarize({ show: "percentiles", field: "spent" })).headline, /(µs|\d s)\b/);
  const { data } = await rest.call("/queries", { stream: "logs", query: "sev:error", ...WINDOW });
  assert.equal(data.lines[0].text, "card refused");
});
