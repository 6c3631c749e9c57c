// Bundles through the command line, on either database.

import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { startDemo } from "../browser/demo.mjs";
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

const refuse = (_, response) => response.writeHead(404).end();

/** Imports an incident into `target`, and checks that only the names differ there. Returns the internal report. */
async function assertSameAfterImport(slug, origin, loadOriginal, target) {
  const file = join(origin.data, "bundle.json");
  assert.match(succeed(["export", slug, "--format", "json", "--out", file, "--data", origin.data]).stderr, /no account names/);
  succeed(["import", file, "--as", "imported", "--data", target.data]);
  succeed(["verify", "imported", "--data", target.data]);
  const before = await (await loadOriginal(`/i/${slug}/state`)).json();
  const { names } = await (await target.ada.get("/i/imported/state")).json();
  for (const id of Object.keys({ ...before.state.members, ...before.state.assigned_roles })) {
    assert.match(names[id].name, /^Participant \d+/);
    assert.deepEqual({ ...names[id], name: "" }, { ...before.names[id], name: "" });
  }
  const { participants } = await (await target.ada.get("/i/imported/post-mortem.json")).json();
  assert.deepEqual(participants, JSON.parse(await readFile(file)).participants, "a second export keeps them");
  const [internal] = ["internal", "management"].map((profile) => {
    const exportReport = (name, { data }) => succeed(["export", name, "--profile", profile, "--data", data]).stdout;
    const imported = exportReport("imported", target);
    const named = Object.keys(before.state.members).reduce((text, id) => text.replaceAll(new RegExp(`${names[id].name}\\b`, "g"), before.names[id].name), imported);
    assert.equal(named, exportReport(slug, origin));
    return imported;
  });
  return internal;
}

test("the demo's report is the same after an import, apart from names", async (t) => {
  const [demo, target] = await Promise.all([startDemo(), startPrometheusRoom(refuse)]);
  t.after(() => Promise.all([demo.stop(), target.stop()]));
  const headers = { cookie: await demo.be("demo-coordinator") };
  const report = await assertSameAfterImport("lock-convoy", demo, (path) => fetch(`${demo.address}${path}`, { headers }), target);
  assert.match(report, /An agent/);
  assert.match(report, /Stated by an investigator on 10 Sep 07:25 \|/);
});

test("an import keeps a removed agent and each statement's speaker, whoever has an account there", async (t) => {
  const [origin, target] = await Promise.all([startPrometheusRoom(refuse), startPrometheusRoom(refuse)]);
  t.after(() => Promise.all([origin.stop(), target.stop()]));
  succeed(["user", "add", "Vendor", "--data", target.data], target.password);
  const [{ slug }, stream] = [origin, "prometheus"];
  const agent = restClient(origin.address, createToken(origin.data, "Scout", { incident: slug, stream }), `/incidents/${slug}`);
  await agent.call("/evidence", { title: "Queue", text: "The queue is full." });
  await agent.call("/findings", { text: "The queue is full.", evidence: ["E-1"] });
  await agent.call("/retractions", { claim: "F-1", reason: "That was another queue." });
  const { names } = await (await origin.ada.get(`/i/${slug}/state`)).json();
  await origin.ada.send("remove-member-with-streams", { slug, member: Object.keys(names).find((id) => names[id].name === "Scout") });
  for (const who of ["ada", "Ben", "Vendor"]) {
    await origin.ada.send("add-material", { slug, stream, title: "It was restarted.", is: "statement", who, first_hand: "on" });
  }
  await origin.ada.send("write-impact", { slug, text: "Orders waited (E-2, E-3, E-4)." });

  const report = await assertSameAfterImport(slug, origin, origin.ada.get, target);
  assert.match(report, /An agent/);
  assert.deepEqual(report.match(/(?<=Stated by ).*?(?= on )/g), ["the coordinator", "a participant", "Vendor"]);
});

for (const mode of ["paused", "stressed"]) {
  test(`an import leaves no source ${mode}, until somebody restricts it in the imported incident`, async (t) => {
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
