// The size budget. It holds only for the shipped wasm, which `cargo xtask test site` builds.

import assert from "node:assert/strict";
import { test } from "node:test";
import { listDownloads } from "../support/load.mjs";
import { browser, demo } from "../browser/on-demo.mjs";

const MAX_CODE_BYTES = 500_000;

test("the overview's scripts and wasm stay within their budget", async (context) => {
  const downloads = await listDownloads(browser, `${demo.address}/i/lock-convoy`, (profile) => demo.enter(profile, "demo-coordinator"));
  const code = downloads.filter(({ name }) => /\.(js|wasm)$/.test(name));
  assert.ok(code.some(({ name }) => name === "inquest_bg.wasm"));
  const bytes = code.reduce((sum, { wireBytes }) => sum + wireBytes, 0);
  context.diagnostic(`${bytes} bytes`);
  assert.ok(bytes <= MAX_CODE_BYTES, `${bytes} bytes`);
});
