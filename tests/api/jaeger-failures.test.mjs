// A search that loses a request is partial or failed, and keeps what it has.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { SCAN, SECOND, WINDOW, buildTraces, connectStandIns, imitateJaeger } from "../support/jaeger.mjs";

/** This search takes ten requests, and each finds six traces. */
const SEARCH = "service=web min=1ms";
const traces = buildTraces(10 * SECOND, () => [{}]);
const jaeger = imitateJaeger(traces);
const errors = [{ code: 500, msg: "storage timed out" }];
const unavailable = { status: 503, body: "upstream is down" };

/** Connects a Jaeger whose replies to requests for traces go through `alter(reply, number)`, which `run` sets. */
async function connectFaulty(t, ...keys) {
  let alter, count;
  const answer = (url) => (url.pathname.includes("/traces") ? alter(jaeger(url), ++count) : jaeger(url));
  const { rest, query } = await connectStandIns(t, { traces: answer }, ...keys);
  const begin = (fault) => ([alter, count] = [fault, 0]);
  async function run(fault, text = SEARCH) {
    begin(fault);
    const result = await query("traces", text, WINDOW);
    return { ...result, requests: count, traces: result.data?.summary?.traces, text: JSON.stringify([result.error, result.warnings]) };
  }
  return { rest, begin, run };
}

function assertPartial(result, expected, message) {
  assert.deepEqual({ traces: result.traces, requests: result.requests, complete: result.complete }, { ...expected, complete: false }, result.text);
  assert.match(result.text, message);
}

test("faults", async (t) => {
  const { rest, begin, run } = await connectFaulty(t);
  const faults = [
    ["an error with the status 200", { status: 200, body: { data: null, errors } }, /storage timed out/],
    ["an error in the form of version 3", { status: 200, body: { error: { httpCode: 500, message: "storage timed out" } } }, /storage timed out/],
    ["an empty body", { status: 200, body: "" }, /empty/],
    ["a web page", { status: 200, body: "<html>Sign in</html>" }, /could (not )?be read/],
    ["the status 503", unavailable, /HTTP 503: upstream is down/],
  ];
  for (const [name, reply, message] of faults) {
    await t.test(`${name} fails a search after one request`, async () => {
      const { outcome, requests, text } = await run(() => reply);
      assert.deepEqual([outcome, requests], ["failed", 1]);
      assert.match(text, message);
    });
    await t.test(`${name} fails the fetch of a trace`, async () => {
      const { outcome, text } = await run(() => reply, traces[0].id);
      assert.equal(outcome, "failed");
      assert.match(text, message);
    });
    await t.test(`${name} late in a search costs only its own slice`, async () => {
      assertPartial(await run((good, number) => (number === 9 ? reply : good)), { traces: 54, requests: 10 }, message);
    });
  }

  await t.test("an error beside traces makes them partial", async () => {
    const addErrors = ({ body }) => ({ status: 200, body: { ...body, errors } });
    assertPartial(await run(addErrors), { traces: 60, requests: 10 }, /storage timed out/);
    assertPartial(await run(addErrors, traces[0].id), { traces: 1, requests: 1 }, /storage timed out/);
  });

  await t.test("a failure among slices without traces is not no data", async () => {
    const { outcome, text } = await run((good, number) => (number === 5 ? { status: 200, body: { errors } } : good), "service=web min=60s");
    assert.equal(outcome, "failed");
    assert.match(text, /storage timed out/);
  });

  await t.test("three failures stop a search", async () => {
    assertPartial(await run((good, number) => (number > 2 ? unavailable : good)), { traces: 12, requests: 5 }, /after 2 of 10 requests/);
  });

  for (const mode of ["paused", "stressed"]) {
    const restrictAt = (last) => async (good, number) => {
      if (number === last) await rest.call("/source/mode", { stream: "traces", mode, reason: "Overloaded." });
      return good;
    };
    await t.test(`a source that becomes ${mode} gets no further search`, async (t) => {
      t.after(() => rest.call("/source/mode", { stream: "traces", mode: "normal" }));
      assertPartial(await run(restrictAt(3)), { traces: 18, requests: 3 }, new RegExp(`${mode}, after 3 of 10 requests`));
    });
    await t.test(`a scan of a source that becomes ${mode} is shown as stopped`, async (t) => {
      t.after(() => rest.call("/source/mode", { stream: "traces", mode: "normal" }));
      begin(restrictAt(20));
      await rest.call("/analyses/queries", { analysis: "changes", stream: "traces", ...SCAN });
      assert.match(String((await rest.call("/analyses/changes")).warnings), new RegExp(`The scan of traces stopped: .*${mode}`));
    });
  }

  await t.test("a search that a stressed source has accepted runs to its end", async () => {
    await rest.call("/source/mode", { stream: "traces", mode: "stressed", reason: "Overloaded." });
    const { traces, complete } = await run((good) => good, "service=web min=2ms");
    assert.deepEqual([traces, complete], [60, true]);
  });
});

test("an error in the list of services fails a search", async (t) => {
  const { query } = await connectStandIns(t, { traces: () => ({ status: 200, body: { data: null, errors } }) });
  const { outcome, error } = await query("traces", "*", WINDOW);
  assert.equal(outcome, "failed");
  assert.match(error.source_message, /storage timed out/);
});

test("the requests of a search have a common deadline", async (t) => {
  const { rest, begin } = await connectFaulty(t, "policy = { timeout_secs = 1 }");
  // The 40 requests of this scan would take 6 s, three at a time.
  begin((good) => setTimeout(450, good));
  await rest.call("/analyses/queries", { analysis: "changes", stream: "traces", ...SCAN });
  const { outcome, complete, warnings } = await rest.call("/evidence/E-1");
  assert.deepEqual([outcome, complete], ["value", false]);
  assert.match(String(warnings), /time limit of 4 s, after \d+ of 40 requests/);
});
