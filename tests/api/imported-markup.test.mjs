// Markup in a bundle cannot run, and the charts that Inquest drew are exported as they were stored.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startDemo } from "../browser/demo.mjs";
import { desk } from "../browser/desk.mjs";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { createToken } from "../support/agents.mjs";
import { importCopy, replaceBlob } from "../support/bundles.mjs";
import { openCase } from "./proof.mjs";

const stream = "prometheus";
const FROM = "2026-09-10T13:00:00Z";
const SCRIPT = "<script>run()</script>";
const PUBLICATION = { profile: "internal", why: "Ready.", appendices: "timeline,evidence,findings" };

const values = Array.from({ length: 31 }, (_, minute) => [Date.parse(FROM) / 1000 + 60 * minute, minute < 20 ? "3" : "4200"]);
const result = ["a", "b"].map((tenant) => ({ metric: { tenant }, values }));
const body = JSON.stringify({ status: "success", data: { resultType: "matrix", result } });
const server = await startPrometheusRoom((_, response) => response.setHeader("content-type", "application/json").end(body));
after(() => server.stop());

const { slug, call, prove } = await openCase(server, createToken(server.data, "Script", { user: "Ada" }), stream);
await call("/queries", { stream, query: "queue_length", from: FROM, to: "2026-09-10T13:30:00Z", step: "60s" });
await call("/evidence", { stream, title: "Runbook", url: "https://wiki.example/queue" });
for (const minute of [10, 18]) await call("/timeline", { text: `A deploy began on host ${minute}.`, at: `2026-09-10T13:${minute}:00Z` });
await prove("The queue grew.", "E-1");
await server.ada.send("publish-version", { slug, ...PUBLICATION });

async function readText(client, path) {
  const response = await client.get(path);
  assert.equal(response.status, 200, path);
  return response.text();
}

/** Imports a copy in which `change` has edited each record, and returns a function that reads its pages. */
async function importChanged(change) {
  const copy = await importCopy(server, slug, change);
  return (path) => readText(server.ada, `/i/${copy}/${path}`);
}

/** `revive` gets the name and the value of each field of the stored version. */
function importVersion(revive) {
  return importChanged((bundle, record) => {
    if (JSON.parse(record.body).attribute !== "stored_version") return;
    replaceBlob(bundle, record, (event) => event.value.blob, (content) => JSON.stringify(JSON.parse(content, revive)));
  });
}

for (const markup of [SCRIPT, '<g onclick="run()"/>', '<a href="javascript:run()"><text>Open</text></a>']) {
  test(`a chart or timeline with ${markup} is exported as an image`, async () => {
    const read = await importVersion((name, value) => {
      if (name === "proof" && value?.content) return { ...value, further: [value] };
      return ["html", "svg"].includes(name) ? value.replace("</svg>", `${markup}</svg>`) : value;
    });
    for (const format of ["html", "tar"]) {
      const file = await read(`post-mortem.${format}?version=1`);
      assert.ok(!file.includes("run()"), `the ${format} file has the markup`);
      const images = [...file.matchAll(/<image [^>]*;base64,([^"]*)"/g)].map(([, data]) => atob(data)).join();
      for (const label of ["4,200", "A deploy began"]) assert.ok(images.includes(label), label);
    }
  });
}

test("every text of an imported version stays text", async () => {
  const structure = ["content", "evidence", "finding", "id", "key_chart", "placement", "profile", "tone"];
  const isText = (name, value) => typeof value === "string" && !structure.includes(name) && value !== "references";
  const read = await importVersion((name, value) => (isText(name, value) ? `${value}">|${SCRIPT}` : value));
  assert.ok(!(await read("post-mortem.html?version=1")).includes("<script"));
  // An unescaped pipe ends a code span in a table.
  const outsideCode = (await read("post-mortem.tar?version=1")).replaceAll(/`(\\\||[^`|\n])*`/g, "");
  assert.equal(outsideCode.match(/.{0,80}(?<!\\)<script/)?.[0], undefined);
});

test("an imported link to a script is shown as text", async () => {
  assert.match(await readText(server.ada, `/i/${slug}/E-2`), /href="https:\/\/wiki/);
  const read = await importChanged((_, record) => (record.body = record.body.replace("https://wiki.example/queue", "javascript:run()")));
  const page = await read("E-2");
  assert.ok(page.includes(">javascript:run()<") && !page.includes('href="javascript:'));
});

test("no drawing of the demo's report becomes an image", async (t) => {
  const demo = await startDemo();
  t.after(() => demo.stop());
  const visitor = desk(demo.address, await demo.be("demo-coordinator"));
  await visitor.send("publish-version", { slug: "lock-convoy", ...PUBLICATION });
  const { state } = JSON.parse(await readText(visitor, "/i/lock-convoy/state"));
  const read = (format) => readText(visitor, `/i/lock-convoy/post-mortem.${format}?version=${state.published.length}`);
  const files = (await read("html")) + (await read("tar"));
  for (const kind of ["figure-plot", "figure-effect", "tl"]) assert.ok(files.includes(`class="${kind}"`), kind);
  assert.ok(!files.includes("<image"));
});
