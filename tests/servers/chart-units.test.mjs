// A result has one unit, in its headline as on its chart. No browser is involved.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { serveSamples } from "../browser/prometheus.mjs";
import { startRoom } from "../browser/stub.mjs";

const START = Date.UTC(2026, 8, 10, 13) / 1000;
const gauge = (name, value) => Array.from({ length: 61 }, (_, minute) => `${name} ${value(minute)} ${START + 60 * minute}\n`).join("");
const samples = gauge("disk_used_bytes", (minute) => (minute < 30 ? 40 : 298)) + gauge("disk_size_bytes", () => 1000);
const source = await serveSamples(`${samples}# EOF\n`);
const server = await startRoom(`[[source]]\nname = "prometheus"\nkind = "prometheus"\nurl = "${source.url}"\n`, "prometheus");
const { ada, slug } = server;
after(() => Promise.all([server.stop(), source.stop()]));

async function run(text, from = "13:00", to = "14:00") {
  const times = { from: `2026-09-10 ${from}`, to: `2026-09-10 ${to}`, step: "60" };
  return (await ada.run(slug, { stream: "prometheus", language: "promql", text, ...times })).id;
}

/** The numbers of the headline, and the highest label of the value axis. */
async function read(id) {
  const [page, drawing] = await Promise.all([id, `${id}/chart.svg`].map(async (path) => (await ada.get(`/i/${slug}/${path}`)).text()));
  const [, first, last] = /class="outcome">the value was (\S+) at 13:00:00 and (\S+) at 14:00:00/.exec(page);
  const [, tick] = [...drawing.matchAll(/text-anchor="end"[^>]*>([^<]+)</g)].at(-1);
  return [first, last, tick];
}

test("a share is a percentage, and a quotient above 1 is not", async () => {
  assert.deepEqual(await read(await run("disk_used_bytes / disk_size_bytes")), ["4%", "29.8%", "30%"]);
  assert.deepEqual(await read(await run("100 * disk_used_bytes / disk_size_bytes")), ["4%", "29.8%", "30%"]);
  assert.deepEqual(await read(await run("disk_size_bytes / disk_used_bytes")), ["25", "3.36", "25"]);
});

test("the headline follows the unit that is set", async () => {
  const evidence = await run("disk_used_bytes / 1000");
  await ada.send("set-unit", { slug, evidence, unit: "ratio" });
  assert.deepEqual(await read(evidence), ["4%", "29.8%", "30%"]);
  const share = await run("max(disk_used_bytes / disk_size_bytes)");
  await ada.send("set-unit", { slug, evidence: share, unit: "none" });
  assert.deepEqual(await read(share), ["0.04", "0.298", "0.3"]);
});

test("shares differ by percentage points", async () => {
  const query = "min(disk_used_bytes / disk_size_bytes)";
  const [baseline, evidence] = [await run(query, "13:00", "13:20"), await run(query, "13:40", "14:00")];
  const { figures } = await (await ada.get(`/rpc/comparison?${new URLSearchParams({ slug, evidence, baseline })}`)).json();
  assert.match(figures[0].caption, /\+25\.8 percentage points \(\+645%\)$/);
});
