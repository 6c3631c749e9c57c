// Gives a time limit to every test and hook that has no `timeout` option. A test file only has to import this module, and most do so
// through tests/browser/support.mjs.
//
// Node's `--test-timeout` must be given on each command line, and cannot depend on the folder. So this module supplies the default
// of a field that Node does not document. tests/api/time-limits.test.mjs fails on a version of Node that ignores it.

import { createHook } from "node:async_hooks";
import { basename, dirname } from "node:path";

/** On two busy cores, the slowest ordinary test takes about two minutes. */
const USUAL_LIMIT_MINUTES = 5;
/** The tests of these folders install programs, build them from source, or apply minutes of load. */
const LIMIT_MINUTES_BY_FOLDER = { clients: 15, counts: 15, kafka: 15, package: 15, s3: 15, stress: 15, matrix: 60 };

/**
 * @param {string} folder the name of the running file's folder
 * @returns {number}
 */
function chooseLimitSecs(folder) {
  const chosen = process.env.INQUEST_TEST_TIMEOUT_SECS;
  if (!chosen) return 60 * (LIMIT_MINUTES_BY_FOLDER[folder] ?? USUAL_LIMIT_MINUTES);
  if (Number(chosen) > 0) return Number(chosen);
  throw new Error(`INQUEST_TEST_TIMEOUT_SECS must be a positive number, not ${chosen}`);
}

/**
 * Node announces each test, suite and hook as an asynchronous resource, before it assigns the `timeout`.
 * @param {number} defaultMs
 */
function limitTests(defaultMs) {
  createHook({
    init(_id, type, _triggerId, resource) {
      if (type !== "Test") return;
      let ownMs;
      Object.defineProperty(resource, "timeout", {
        configurable: true,
        get: () => ownMs ?? defaultMs,
        set(ms) {
          ownMs = ms;
        },
      });
    },
  }).enable();
}

const mainFile = process.argv[1] ?? "";
const folder = basename(dirname(mainFile));
// The benchmarks share the tests' helpers, and watching every asynchronous resource would slow them down.
if (mainFile.endsWith(".test.mjs") || folder === "matrix") limitTests(1000 * chooseLimitSecs(folder));
