// A published version keeps its content through an upgrade, a bundle and a backup. Only a redaction changes it.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, test } from "node:test";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { createToken } from "../support/agents.mjs";
import { replaceBlob, seal } from "../support/bundles.mjs";
import { DEFAULT_APPENDICES, confirmRedaction } from "../support/forms.mjs";
import { scratchFolder } from "../support/operator.mjs";
import { succeed } from "../support/released.mjs";
import { openCase } from "./proof.mjs";

const stream = "prometheus";
const FROM = "2026-09-10T13:00:00Z";
const ADDRESS = "zqxjkv@acme.example";
/** They are published in this order. */
const AUDIENCES = ["internal", "management", "customer"];
const FORMATS = ["md", "html", "tar"];

const values = Array.from({ length: 31 }, (_, minute) => [Date.parse(FROM) / 1000 + 60 * minute, minute < 20 ? "3" : "4200"]);
const result = ["wvbnmq", "other"].map((tenant) => ({ metric: { tenant }, values }));
const body = JSON.stringify({ status: "success", data: { resultType: "matrix", result } });
const server = await startPrometheusRoom((_, response) => response.setHeader("content-type", "application/json").end(body));
after(() => server.stop());
const token = createToken(server.data, "Script", { user: "Ada" });

function connect(slug) {
  async function read(query, format = "md") {
    const response = await server.ada.get(`/i/${slug}/post-mortem.${format}?${query}`);
    assert.equal(response.status, 200);
    return response.text();
  }
  return {
    slug,
    read,
    readAll: () => Promise.all([1, 2, 3].flatMap((version) => FORMATS.map((format) => read(`version=${version}`, format)))),
    send: (endpoint, fields) => server.ada.send(endpoint, { slug, ...fields }),
    exportBundle: async () => JSON.parse(await read("", "json")),
  };
}

/** An incident with a chart (E-1), a log (E-2) whose line is on the timeline, and a version for each audience. */
async function publishAll() {
  const { slug, call } = await openCase(server, token, stream);
  const incident = connect(slug);
  await call("/queries", { stream, query: "queue_length", from: FROM, to: "2026-09-10T13:30:00Z", step: "60s" });
  const upload = { method: "PUT", headers: { cookie: server.ada.cookie }, body: "2026-09-10T13:19:00Z ERROR kjhgfd holds the lock\n" };
  assert.ok((await fetch(`${server.address}/i/${slug}/s/${stream}/upload?name=app.log&timeline=moments`, upload)).ok);
  await call("/findings", { stream, text: "The queue grew.", evidence: ["E-1"] });
  await call("/findings", { stream, text: "A lock was held (E-2:1).", evidence: ["E-2"] });
  const text = `Orders of ${ADDRESS} were late.`;
  await incident.send("write-impact", { text });
  await incident.send("accept-for-customers", { title: "Late orders", text });
  await incident.send("set-alias", { name: "acme", alias: "Client" });
  for (const profile of AUDIENCES) await incident.send("publish-version", { profile, why: "Ready.", appendices: "timeline,evidence" });
  return incident;
}

/** A copy whose versions were published by a release that printed "tardy" where this one prints "late". */
async function importFromOtherRelease(incident) {
  const bundle = await incident.exportBundle();
  bundle.ledger = randomUUID();
  bundle.slug += "-upgraded";
  for (const record of bundle.records) {
    record.ledger = bundle.ledger;
    if (JSON.parse(record.body).attribute !== "stored_version") continue;
    record.body = record.body.replace(/"release":"[^"]*"/, '"release":"0.0.1"');
    replaceBlob(bundle, record, (event) => event.value.blob, (content) => String(content).replaceAll("were late", "were tardy"));
  }
  seal(bundle);
  const file = join(server.data, "bundle.json");
  await writeFile(file, JSON.stringify(bundle));
  succeed(["import", file, "--data", server.data]);
  return connect(bundle.slug);
}

const readBlobs = (bundle) => bundle.bodies.map(({ bytes }) => Buffer.from(bytes, "base64")).join("\n");

test("after an upgrade, a version has its own content in every format, and nothing else passes for it", async () => {
  const original = await publishAll();
  assert.match(await original.read("profile=customer"), /Version 3/);
  const { read, readAll } = await importFromOtherRelease(original);
  for (const text of await readAll()) assert.match(text, /were tardy/);
  assert.match(await read("version=1", "tar"), /charts\/E-1\.svg[^]*<svg/);
  assert.match(await read("profile=customer"), /Draft[^]*were late/);
  assert.match(await read("version=1&appendices=note"), /Rebuilt from the record[^]*were late/);
});

test("a redaction removes its text, also behind an alias, and keeps the rest", async () => {
  const original = await publishAll();
  for (const [incident, word] of [[await importFromOtherRelease(original), "tardy"], [original, "late"]]) {
    assert.match(await incident.read("version=2"), /zqxjkv\\?@Client/);
    await confirmRedaction(incident.send, { text: ADDRESS, why: "An address." });
    for (const text of await incident.readAll()) assert.match(text, new RegExp(`Orders of .*redacted.* were ${word}`));
    assert.doesNotMatch(readBlobs(await incident.exportBundle()), /zqxjkv/);
    assert.match(await incident.read("version=1"), /kjhgfd holds the lock[^]*An address\./);
  }
});

test("redacted evidence leaves no chart, line or timeline entry in a version", async () => {
  const { send, read, exportBundle } = await importFromOtherRelease(await publishAll());
  await confirmRedaction(send, { text: "wvbnmq", why: "A customer." });
  assert.match(await read("version=1"), /kjhgfd/);
  await confirmRedaction(send, { evidence: "E-2", why: "A name." });
  assert.doesNotMatch(readBlobs(await exportBundle()), /wvbnmq|kjhgfd/);
  assert.match(await read("version=1"), /were tardy[^]*Removed by a redaction/);
});

test("redacting a word of the stored format does not damage a version", async () => {
  const { send, read } = await publishAll();
  const published = await read("version=2", "html");
  await send("write-paragraph", { text: "The passwords are page_one and blob." });
  for (const text of ["page_one", "blob"]) await confirmRedaction(send, { text, why: "A secret." });
  assert.equal(await read("version=2", "html"), published);
});

test("versions that are published at the same time each get their own content", async () => {
  const { send, read } = connect((await openCase(server, token, stream)).slug);
  await send("accept-for-customers", { title: "Late orders", text: "We are sorry." });
  await Promise.all(AUDIENCES.map((profile) => send("publish-version", { profile, why: "Ready.", appendices: DEFAULT_APPENDICES })));
  for (const version of [1, 2, 3]) assert.match(await read(`version=${version}`), new RegExp(`Version ${version}`));
});

test("a backup has the content of each version", async (t) => {
  const { slug, exportBundle } = await publishAll();
  const folder = await scratchFolder(t);
  const [archive, restored] = ["backup.tar", "restored"].map((name) => join(folder, name));
  succeed(["backup", archive, "--data", server.data]);
  succeed(["restore", archive, "--data", restored]);
  const { bodies } = JSON.parse(succeed(["export", slug, "--data", restored, "--format", "json"]).stdout);
  assert.equal(bodies.length, 2 + AUDIENCES.length);
  assert.deepEqual(bodies, (await exportBundle()).bodies);
});
