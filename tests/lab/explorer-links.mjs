// Follows every link that the explorer's patterns and fields offer for an incident of a recording.

import assert from "node:assert/strict";
import { createToken, restClient } from "../support/agents.mjs";
import { until } from "../browser/desk.mjs";

const toTime = (micros) => new Date(micros / 1000).toISOString();

/** Opens an incident. `explore(task, fields)` carries out a task as the page does, and `summarize` as an agent does. */
export async function openExplorer(server, stream, onset) {
  const slug = await server.ada.send("start-incident", { title: `Logs at ${onset}`, severity: "1", onset, description: "", labels: "", "sources[0]": stream, streams: "", solo: "on" });
  const rest = restClient(server.address, createToken(server.data, slug, { user: "Ada" }), `/incidents/${slug}`);
  async function explore(task, { filters = [], ...fields }) {
    const started = await server.ada.send("explore", { slug, stream, task: JSON.stringify(task), filters: JSON.stringify(filters), ...fields });
    assert.equal(started.is, "in_line", JSON.stringify(started));
    const result = await until(started.evidence, async () => {
      const result = await (await server.ada.get(`/rpc/exploration?slug=${slug}&evidence=${started.evidence}`)).json();
      return result.status !== "pending" && result;
    }, 120_000);
    assert.equal(result.status, "complete", JSON.stringify(result.status));
    return result;
  }
  return { explore, summarize: (fields) => rest.call("/logs", { stream, limit: 100, max_bytes: 100_000, ...fields }) };
}

/** Checks the links in both forms, as filters and as KQL, and returns the patterns and the differences. */
export async function followLinks({ explore, summarize }, { from, to }, baseline) {
  const compared = { window: { start: Date.parse(baseline.start) * 1000, end: Date.parse(baseline.end) * 1000 } };
  const ranges = [{ from, to }, { from: baseline.start, to: baseline.end }];
  const count = async (fields) => Number((await explore({ count: { by: [], over_time: false } }, fields)).content.table.rows[0][0].of);

  const { patterns } = (await explore({ patterns: { baseline: compared } }, { from, to })).content.patterns;
  const listed = (await summarize({ show: "patterns", from, to, baseline_from: baseline.start, baseline_to: baseline.end })).data.patterns;
  assert.deepEqual(listed.map((it) => [it.level, it.count]), patterns.map((it) => [it.severity, it.current.count]), "the same search gives the same patterns");
  for (const [position, { template, filters, current, baseline: before }] of patterns.entries()) {
    if (filters.length === 0) continue;
    const [range, stated] = current.count > 0 ? [ranges[0], current] : [ranges[1], before];
    const { query: text } = listed[position];
    const counts = await Promise.all([{ filters }, { text }].map((link) => count({ ...range, ...link })));
    assert.deepEqual(counts, [stated.count, stated.count], `${template}: ${text}`);
  }

  const { differences, selection } = (await explore({ fields: { selection: { window: compared } } }, { from, to })).content.fields;
  for (const { filter, selection_share: share } of differences.map(({ value }) => value)) {
    const found = (await count({ from, to, filters: [filter] })) / selection.total;
    // Four standard errors of a sample of 1,000 lines.
    assert.ok(found > 0 && Math.abs(found - share) <= 4 * Math.sqrt((found * (1 - found)) / 1000), `${JSON.stringify(filter)}: ${found}, not ${share}`);
    assert.doesNotMatch(filter.field, /(trace|span|pod|docker|container).?id$|^pid$/i);
  }
  return { patterns: patterns.map((it) => ({ ...it, began: it.current.first && toTime(it.current.first) })), differences };
}
