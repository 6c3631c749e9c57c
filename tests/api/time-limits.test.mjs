// A test or hook that hangs fails by itself, in every test file.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import "../support/time-limits.mjs";

const TESTS = new URL("../", import.meta.url);
const LIMITS = new URL("support/time-limits.mjs", TESTS);

/** Runs `source` as a test file with a limit of 50 ms, and returns its output. */
function runFile(context, source) {
  const folder = mkdtempSync(join(tmpdir(), "inquest-limits-"));
  context.after(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "hanging.test.mjs");
  writeFileSync(
    file,
    `import { after, afterEach, before, beforeEach, describe, test } from "node:test";
    import "${LIMITS}";
    // Without a limit, this succeeds.
    const hang = () => new Promise((resolve) => setTimeout(resolve, 200));
    ${source}`,
  );
  const env = { ...process.env, NODE_TEST_CONTEXT: undefined, INQUEST_TEST_TIMEOUT_SECS: "0.05" };
  return spawnSync(process.execPath, ["--test-reporter=tap", file], { env, encoding: "utf8", timeout: 60_000 });
}

const HANGS = {
  "a test": `test("case", hang);`,
  "a test in a suite": `describe("suite", () => { test("case", hang); });`,
  "a test's own after hook": `test("case", (context) => context.after(hang));`,
  "a before hook": `before(hang); test("case", () => {});`,
  "a beforeEach hook": `beforeEach(hang); test("case", () => {});`,
  "an afterEach hook": `afterEach(hang); test("case", () => {});`,
  "an after hook": `after(hang); test("case", () => {});`,
};

for (const [name, source] of Object.entries(HANGS)) {
  test(`${name} that hangs fails at the limit`, (context) => {
    const { stdout } = runFile(context, source);
    assert.match(stdout, /testTimeoutFailure|hookFailed/);
    assert.match(stdout, /^not ok /m);
  });
}

test("a test keeps its own limit, and the next test still runs", (context) => {
  const { stdout } = runFile(context, `test("slow", { timeout: 100 }, hang); test("next", () => {});`);
  assert.match(stdout, /timed out after 100ms/);
  assert.match(stdout, /^ok 2 - next$/m);
});

/** Whether the module at `url` imports the limits, directly or through other modules. */
function importsLimits(url, visited = new Set()) {
  if (url.href === LIMITS.href) return true;
  if (visited.has(url.href) || !existsSync(url)) return false;
  visited.add(url.href);
  const imports = readFileSync(url, "utf8").matchAll(/^import [^";]*"(\.[^"]+)";/gm);
  return [...imports].some(([, path]) => importsLimits(new URL(path, url), visited));
}

test("every test file imports tests/support/time-limits.mjs", () => {
  const files = readdirSync(TESTS, { recursive: true }).filter((file) => file.endsWith(".test.mjs"));
  assert.ok(files.includes("api/time-limits.test.mjs"));
  const unlimited = [...files, "matrix/run.mjs"].filter((file) => !importsLimits(new URL(file, TESTS)));
  assert.deepEqual(unlimited, []);
});
