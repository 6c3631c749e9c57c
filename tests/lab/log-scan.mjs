// Scans invented log lines on the lab's search engine. The baseline ends at second 480, and the window is from second 600 to 1,200.

import { randomUUID } from "node:crypto";
import { connect, describeSource } from "../support/connected.mjs";
import { until } from "../browser/desk.mjs";
import { at, callSearch } from "./diagnosis-cases.mjs";

const BATCH_LINES = 4000;
const START = Date.parse(at("13:00"));
const WINDOWS = { healthy_from: at("13:00"), healthy_to: at("13:08"), from: at("13:10"), to: at("13:20") };

export const line = (seconds, message, fields) => ({
  "@timestamp": new Date(START + 1000 * seconds).toISOString(),
  level: "info",
  service: "mail",
  host: "mail-01",
  message,
  ...fields,
});
export const repeat = (count, make) => Array.from({ length: count }, (_, n) => make(n));

/** Loads the documents into an index that lasts until the test ends, and returns the TOML of its source. */
export async function serveDocuments(t, documents, properties = {}, prefix = "scanned") {
  const index = `${prefix}${randomUUID().slice(0, 8)}`;
  const url = `${process.env.LAB_SEARCH}/${index}`;
  await callSearch(url, "PUT", JSON.stringify({ settings: { number_of_replicas: 0 }, mappings: { properties } }));
  t.after(() => callSearch(url, "DELETE"));
  for (let start = 0; start < documents.length; start += BATCH_LINES) {
    const batch = documents.slice(start, start + BATCH_LINES);
    await callSearch(`${url}/_bulk?refresh=true`, "POST", batch.map((one) => `{"index":{}}\n${JSON.stringify(one)}\n`).join(""));
  }
  return describeSource("search", process.env.LAB_SEARCH, `index = "${index}"`);
}

/** Scans these lines and one ordinary line every two seconds. `keys` is further TOML for the source, and `url` may name a relay. */
export async function scan(t, lines, { properties, keys = "", url = process.env.LAB_SEARCH } = {}) {
  const source = await serveDocuments(t, [...repeat(600, (n) => line(2 * n, `delivered in ${n % 50} ms`)), ...lines], properties);
  const { rest, read, ada, slug } = await connect(t, { logs: `${source.replace(process.env.LAB_SEARCH, url)}\n${keys}` });
  await rest.call("/analyses/queries", { analysis: "changes", stream: "logs", ...WINDOWS });
  const result = await until("the scan", async () => {
    const changes = await rest.call("/analyses/changes");
    return !changes.pending && changes;
  });
  return { rest, read, ada, slug, result, titles: result.changes.map(({ title }) => title).sort() };
}
