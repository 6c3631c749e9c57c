// An uploaded image or workbook is recognized by its content, whichever route it takes.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, test } from "node:test";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { createToken, restClient } from "../support/agents.mjs";

const stream = "prometheus";
/** Inquest does not decode images, so the start of each format is enough. */
const IMAGES = {
  "image/png": Buffer.from("\x89PNG\r\n\x1a\n\0\0\0\rIHDR", "latin1"),
  "image/jpeg": Buffer.from("\xff\xd8\xff\xe0\0\x10JFIF", "latin1"),
  "image/gif": Buffer.from("GIF89a\x01\0\x01\0"),
  "image/webp": Buffer.from("RIFF\x1a\0\0\0WEBPVP8L"),
};

const server = await startPrometheusRoom((_, response) => response.writeHead(503).end());
after(() => server.stop());
const token = createToken(server.data, "Script", { user: "Ada" });
const rest = restClient(server.address, token, `/incidents/${server.slug}`);
const [, uploadToken] = (await server.ada.send("upload-token", { slug: server.slug, stream })).curl.match(/Bearer ([^']+)/);
const ROUTES = {
  REST: { path: `/api/v1/incidents/${server.slug}/streams/${stream}/files`, secret: token },
  "an upload token": { path: `/i/${server.slug}/s/${stream}/upload`, secret: uploadToken },
};

/** Sends each byte as a chunk of its own, and returns what was stored. */
async function upload({ path, secret }, content, declaredType) {
  const headers = { authorization: `Bearer ${secret}`, "content-type": declaredType };
  const body = ReadableStream.from([...content].map((byte) => Uint8Array.of(byte)));
  const receipt = await (await fetch(`${server.address}${path}?name=profile.png`, { method: "POST", headers, body, duplex: "half" })).text();
  const [id] = receipt.match(/E-\d+/) ?? assert.fail(receipt);
  const raw = await server.ada.get(`/i/${server.slug}/${id}/raw`);
  assert.deepEqual(Buffer.from(await raw.arrayBuffer()), content);
  const { state } = await (await server.ada.get(`/i/${server.slug}/state`)).json();
  return { id, servedType: raw.headers.get("content-type"), material: state.evidence[id].what.material.material };
}

for (const [name, route] of Object.entries(ROUTES)) {
  test(`an image sent through ${name} is stored as one, whatever type it declares`, async () => {
    for (const [type, content] of Object.entries(IMAGES)) {
      const { servedType, material } = await upload(route, content, "application/octet-stream");
      assert.deepEqual([servedType, material], [type, { is: "picture", shows: "profile.png" }]);
    }
  });

  test(`a file sent through ${name} that only claims to be an image stays a file`, async () => {
    for (const text of ["GIF8", "GIFT cards are down\n", "restart WEBPROXY\n", '<svg xmlns="http://www.w3.org/2000/svg"/>']) {
      const { servedType, material } = await upload(route, Buffer.from(text), "image/png");
      assert.deepEqual([servedType, material.is], ["text/plain; charset=utf-8", "file"]);
    }
  });
}

test("an uploaded workbook gets the advice to save it as CSV", async () => {
  for (const name of ["report.xlsx", "report.xls", "report.ods"]) {
    const content = await readFile(new URL(`../samples/inputs/${name}`, import.meta.url));
    const { id } = await upload(ROUTES.REST, content, "application/octet-stream");
    assert.match(await (await server.ada.get(`/i/${server.slug}/${id}`)).text(), /save it as CSV/i, name);
    assert.match(JSON.stringify(await rest.call(`/evidence/${id}`)), /save it as CSV/i, name);
  }
});

test("the post-mortem shows an image from REST as the proof of a cause", async () => {
  const { id } = await upload(ROUTES.REST, IMAGES["image/png"], "image/png");
  await rest.call("/findings", { stream, text: "The profile shows a contended lock.", evidence: [id], meaning: "cause", hypothesis: "A lock is contended" });
  const html = await rest.call("/exports/post-mortem?format=html");
  assert.ok(html.includes(`data:image/png;base64,${IMAGES["image/png"].toString("base64")}`));
});
