// Bundles through the command line, on either database.

import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { scratchFolder } from "../support/operator.mjs";
import { INCIDENTS, readFixture, succeed } from "../support/released.mjs";
import "../support/time-limits.mjs";

test("an imported bundle is indexed, verifies and is exported unchanged", async (t) => {
  const [slug, data] = ["small-incident", await scratchFolder(t)];
  const run = (...args) => succeed([...args, "--data", data]).stdout;
  const files = ["in.json", "out.json"].map((name) => join(data, name));
  await writeFile(files[0], readFixture(`0.1.0/${slug}.bundle.json`));

  run("import", files[0]);
  assert.match(run("import", files[0]), /already up to date/);
  assert.match(run("reindex"), /small-incident: 0 index entries repaired/);
  assert.match(run("verify", slug), new RegExp(INCIDENTS[slug].head));
  assert.match(run("export", slug), /zeppelin/);
  run("export", slug, "--format", "json", "--out", files[1]);
  const [before, after] = await Promise.all(files.map(async (file) => JSON.parse(await readFile(file))));
  assert.deepEqual([after.records, new Set(after.bodies)], [before.records, new Set(before.bodies)]);
});

for (const mode of ["paused", "stressed"]) {
  test(`an import leaves no source ${mode}, until somebody restricts it in the imported incident`, async (t) => {
    const refuse = (_, response) => response.writeHead(404).end();
    const [origin, target] = await Promise.all([startPrometheusRoom(refuse), startPrometheusRoom(refuse)]);
    t.after(() => Promise.all([origin.stop(), target.stop()]));
    const restrict = (room, slug) => room.ada.send("set-source-mode", { slug, source: "prometheus", mode, why: "Slow." });
    await restrict(origin, origin.slug);
    const bundle = join(origin.data, "bundle.json");
    succeed(["export", origin.slug, "--format", "json", "--out", bundle, "--data", origin.data]);
    succeed(["import", bundle, "--as", "imported", "--data", target.data]);

    const rest = restClient(target.address, createToken(target.data, "Script", { user: "Ada" }), `/incidents/${target.slug}`);
    const readMode = async () => (await rest.call("/source/mode", { stream: "prometheus", mode: "normal" })).mode;
    assert.equal(await readMode(), "normal");
    succeed(["incident", "recover", "imported", "--to", "Ada", "--data", target.data]);
    await restrict(target, "imported");
    assert.equal(await readMode(), mode);
  });
}
