// What could not be shown while a blob was missing or damaged is shown as soon as it is back.

import assert from "node:assert/strict";
import { cp, readdir, rm, truncate } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { scratchFolder } from "../support/operator.mjs";
import { startPrometheusRoom } from "../browser/stub.mjs";

const START_SECS = Date.parse("2026-09-10T13:00:00Z") / 1000;
/** With SQLite, a small response would be a row instead of a file. */
const PADDING = "x".repeat(200_000);

async function damage(bodies) {
  const names = await readdir(bodies, { recursive: true });
  for (const name of names.filter((name) => name.endsWith(".zst"))) await truncate(join(bodies, name), 10);
}

async function remove(bodies) {
  for (const name of await readdir(bodies)) await rm(join(bodies, name), { recursive: true });
}

for (const [condition, spoil] of [["missing", remove], ["damaged", damage]]) {
  test(`a pinned chart returns when its ${condition} blob is restored`, async (t) => {
    const values = Array.from({ length: 10 }, (_, minute) => [START_SECS + 60 * minute, String(minute + 1)]);
    const body = JSON.stringify({ status: "success", data: { resultType: "matrix", result: [{ metric: { job: "web" }, values }] }, padding: PADDING });
    const server = await startPrometheusRoom((_, response) => response.setHeader("content-type", "application/json").end(body));
    t.after(server.stop);
    const { slug } = server;
    await server.ada.run(slug, { stream: "prometheus", language: "promql", text: "queue_size", from: "2026-09-10 13:00", to: "2026-09-10 13:10", step: "60" });
    await server.ada.send("pin-chart", { slug, evidence: "E-1", pinned: "true" });
    const readCard = async () => (await (await server.ada.get(`/rpc/overview-screen?slug=${slug}`)).json()).view.dashboard.charts.cards[0];

    const [bodies, backup] = [join(server.data, "bodies"), await scratchFolder(t)];
    await cp(bodies, backup, { recursive: true });
    await spoil(bodies);
    const meanwhile = await readCard();
    await cp(backup, bodies, { recursive: true });

    assert.match((await readCard()).html, /<svg/);
    assert.deepEqual([meanwhile.html, meanwhile.warning], ["", "Evidence unavailable"]);
  });
}
