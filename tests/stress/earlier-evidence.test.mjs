// Evidence that release 0.3.0 stored opens whole, although it exceeds today's limits on new evidence.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { signIn } from "../browser/desk.mjs";
import { startServer } from "../browser/support.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { replaceBlob, seal } from "../support/bundles.mjs";
import { scratchFolder } from "../support/operator.mjs";
import { PASSWORD, fixturePath, succeed } from "../support/released.mjs";

/** Each of these is just above its limit. */
const SPANS = 510_000;
const JSON_VALUES = 2_600_000;
/** In the bundle of 0.3.0, these are a search of logs and a file of traces. */
const SEARCH = "E-17";
const TRACES = "E-38";
const UNPACK_XZ = "import lzma, sys; sys.stdout.buffer.write(lzma.open(sys.argv[1]).read())";

/** Replaces the content of a piece of evidence with what `change` makes of it. */
function replaceContent(bundle, id, change) {
  const record = bundle.records.find(({ body }) => body && JSON.parse(body).evidence === id && JSON.parse(body).raw);
  replaceBlob(bundle, record, (event) => event.raw, change);
}

function buildTraces() {
  const buildSpan = (index) => ({
    traceId: (1 + Math.floor(index / 10)).toString(16).padStart(32, "0"),
    spanId: (1 + index).toString(16).padStart(16, "0"),
    name: index === SPANS - 1 ? "the last span" : "GET /seats",
    startTimeUnixNano: "1798311000000000000",
    endTimeUnixNano: "1798311001000000000",
  });
  const resource = { attributes: [{ key: "service.name", value: { stringValue: "seating" } }] };
  const buildLine = (line) => JSON.stringify({ resourceSpans: [{ resource, scopeSpans: [{ spans: Array.from({ length: 1000 }, (_, index) => buildSpan(1000 * line + index)) }] }] });
  return gzipSync(Array.from({ length: SPANS / 1000 }, (_, line) => `${buildLine(line)}\n`).join(""));
}

test("a search and a file of traces from 0.3.0 open whole, and the same file is cut if it is new", async (context) => {
  const bundle = JSON.parse(execFileSync("python3", ["-c", UNPACK_XZ, fixturePath("0.3.0/bundle.json.xz")], { maxBuffer: Infinity }));
  const traces = buildTraces();
  replaceContent(bundle, TRACES, () => traces);
  replaceContent(bundle, SEARCH, (content) => JSON.stringify({ ...JSON.parse(content), padding: Array(JSON_VALUES).fill(0) }));
  seal(bundle);
  const [data, folder] = [await scratchFolder(context), await scratchFolder(context)];
  await writeFile(join(folder, "bundle.json"), JSON.stringify(bundle));
  succeed(["user", "add", "Ada", "--data", data], PASSWORD);
  succeed(["import", join(folder, "bundle.json"), "--data", data]);
  const server = await startServer(["serve"], { data });
  try {
    const ada = await signIn(server.address, "Ada", PASSWORD);
    const { call } = restClient(server.address, createToken(data, "Script", { user: "Ada" }), `/incidents/${bundle.slug}`);
    await context.test("the search", async () => {
      assert.match(JSON.stringify(await call(`/evidence/${SEARCH}:1`)), /storefront/);
    });
    await context.test("the traces", async () => {
      assert.match(JSON.stringify(await call(`/evidence/${TRACES}:${SPANS}`)), /the last span/);
      const response = await fetch(`${server.address}/i/${bundle.slug}/s/traces/upload?name=new.jsonl.gz`, { method: "PUT", headers: { cookie: ada.cookie, "sec-fetch-site": "same-origin" }, body: traces });
      const [id] = (await response.text()).match(/E-\d+/);
      assert.match(await (await ada.get(`/i/${bundle.slug}/${id}`)).text(), /Only the first 500,000 spans were read/);
    });
  } finally {
    await server.stop();
  }
});
