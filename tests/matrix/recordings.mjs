// Follows the explorer's links on both incidents of each recording, which takes too long for CI.

import assert from "node:assert/strict";
import { gunzipSync } from "node:zlib";
import { describeSource } from "../support/connected.mjs";
import { sample, startRoom } from "../browser/stub.mjs";
import { callSearch } from "../lab/diagnosis-cases.mjs";
import { followLinks, openExplorer } from "../lab/explorer-links.mjs";
import { searchEngines } from "./search-engines.mjs";

const BULK_LINES = 4000;
/**
 * For each incident, the lines of its TRUTH.md that are among the first ten patterns or fields. docs/reference/limits.md names those
 * that are not.
 */
const LEADS = {
  shop: [["timeout exceeded when trying to connect", "checkout did not answer"], ["stock_source=live", "tenant=outdoor"]],
  "shop-2": [["cache=miss", "Cannot read properties of null"], ["canceling statement", "timeout exceeded when trying to connect"]],
  tickets: [["<NOSRV>", "request errored"], ["req.url=/v1/vouchers/check", "request errored"]],
};

async function loadRecording(url, name) {
  const lines = String(gunzipSync(await sample(`${name}/logs.ndjson.gz`))).trim().split("\n");
  while (lines.length > 0) {
    await callSearch(`${url}/${name}/_bulk`, "POST", lines.splice(0, BULK_LINES).map((line) => `{"index":{}}\n${line}\n`).join(""));
  }
  await callSearch(`${url}/${name}/_refresh`, "POST");
}

async function checkIncident(inquest, stream, { onset, blind_cutoff, baseline, healthy_window }, expected) {
  const [explorer, range] = [await openExplorer(inquest, stream, onset), { from: onset, to: blind_cutoff }];
  const { patterns, differences } = await followLinks(explorer, range, healthy_window ?? baseline);
  const slow = (await explorer.explore({ fields: { selection: { slowest: "" } } }, range)).content.fields.differences;
  const fields = [differences, slow].flatMap((list) => list.slice(0, 10)).map(({ value: { filter } }) => `${filter.field}=${filter.value}`);
  const leads = [...patterns.slice(0, 10).map(({ template }) => template), ...fields].join("\n");
  for (const text of expected) assert.ok(leads.includes(text), `${text} is not in:\n${leads}`);
}

async function prepareRecordingChecks(t, server) {
  const [url, names] = [await server.start(t), Object.keys(LEADS)];
  for (const name of names) await loadRecording(url, name);
  const inquest = await startRoom(names.map((name) => `[[source]]\nname = "${name}"\n${describeSource("search", url, `index = "${name}"`)}\n`).join(""), names[0]);
  t.after(() => inquest.stop());
  const checks = {};
  for (const name of names) {
    const { incidents } = JSON.parse(await sample(`${name}/truth.json`));
    for (const [index, incident] of incidents.entries()) checks[`${name}, incident ${index + 1}`] = () => checkIncident(inquest, name, incident, LEADS[name][index]);
  }
  return { Explorer: checks };
}

export const recordings = { ...searchEngines.elasticsearch8, title: "Elasticsearch 8.19, recorded incidents", prepare: prepareRecordingChecks };
