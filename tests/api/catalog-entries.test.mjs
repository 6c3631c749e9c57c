// Entries of the configuration for the catalog of instrumentation, and `inquest source describe`.

import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { describeMetricsSource, runWithConfig, startMetricsStub } from "../support/metrics-stub.mjs";
import { inquest, scratchFolder } from "../support/operator.mjs";

const MAIL = { job: "mail", instance: "mail-01:9000" };

async function start(t, series) {
  const source = await startMetricsStub(series);
  t.after(source.close);
  const config = describeMetricsSource(source.address);
  const describe = (added = "", ...flags) => runWithConfig(t, config + added, ["source", "describe", "metrics", ...flags]);
  return { source, config, describe };
}

const listEntries = (output) => output.match(/^\[\[metric\]\]\n(?:\w.*\n)+/gm) ?? [];

test("a source is described by its services, its families and its guesses", async (t) => {
  const { describe } = await start(t, [
    { __name__: "go_goroutines", ...MAIL },
    { __name__: "go_goroutines", ...MAIL, instance: "mail-02:9000" },
    { __name__: "shop_request_seconds_sum", app: "shop", code: "200" },
    { __name__: "shop_request_seconds_count", app: "shop", code: "200" },
  ]);
  const { code, output } = await describe();
  assert.equal(code, 0, output);
  assert.match(output, /metrics: Scanned 2 services, and guessed the meaning of 1 metric\./);
  assert.match(output, /mail: Named by job\. 2 instances: mail-01, mail-02\n/);
  assert.match(output, /shop: Named by app/);
  assert.match(output, /# Known\n# +Go\b/);
  assert.match(output, /shop_request_seconds: Requests served, from a histogram\. Failures are marked in code\n/);
  assert.match(listEntries(output).join(""), /^\[\[metric\]\]\nnames = \["shop_request_seconds"\]\nmeaning = "requests"\ntype = "histogram"\nfailure = \['code=~"5\.\."'/);
});

test("the entry for a hostile name is accepted, and covers only that metric", async (t) => {
  const names = ["*", "g*", 'a"b', "a'\"b", "a\\b", "a\n[[source]]\nname = 1", "a\r\nb", "a\u001b[2Jb", "größe\u202e😀", "a]#b", "a.b", "'''"];
  const { describe } = await start(t, [...names, "go_goroutines"].map((name) => ({ __name__: name, ...MAIL })));
  const { output } = await describe();
  const entries = listEntries(output);
  assert.equal(entries.length, names.length, output);
  assert.ok(!output.includes("\u001b") && !output.includes("\r"));
  for (const entry of entries) {
    const pasted = await describe(entry);
    assert.match(pasted.output, new RegExp(`the meaning of ${names.length - 1} metrics[^]*# Known\n# +Go\\b`), entry);
  }
  assert.match((await describe(output)).output, /Scanned \d+ services?(?![\w,])/);
});

test("a configured entry precedes a more specific built-in one", async (t) => {
  const { describe } = await start(t, [{ __name__: "go_goroutines", team: "billing", ...MAIL }]);
  const { output } = await describe('[[metric]]\nnames = ["go_*"]\nmeaning = "lag"\nservice = ["team"]\n');
  assert.match(output, /billing: Named by team[^]*# Your entries\n# +go_\*: Lag\n/);
  assert.doesNotMatch(output, /# Known/);
});

test("an entry that covers nothing is pointed out, unlike one that ignores a metric", async (t) => {
  const { describe } = await start(t, ["sent_total", "noise"].map((name) => ({ __name__: name, ...MAIL })));
  const { output } = await describe('[[metric]]\nnames = ["send_total"]\nmeaning = "work"\n[[metric]]\nnames = ["noise"]\nmeaning = "ignore"\n');
  assert.match(output, /send_total: Not used.*\n# +noise: Ignored\n/);
});

test("the description of a large source is cut, and says so", async (t) => {
  const { describe } = await start(t, Array.from({ length: 900 }, (_, index) => ({ __name__: `made_up_${index}_total`, job: `job${index % 250}x` })));
  const { output } = await describe();
  assert.match(output, /Scanned 250 services, and guessed the meaning of 900 metrics[^]*Not shown: 50 services/);
  assert.equal(listEntries(output).length + Number(output.match(/Not shown: (\d+) guessed metrics/)[1]), 900);
  assert.ok(output.length < 100_000, `${output.length} characters`);
});

test("a file with a byte order mark and CRLF gives the same entries", async (t) => {
  const { config } = await start(t, [{ __name__: "sent_total", ...MAIL }]);
  const text = `\ufeff${config}[[metric]]\nnames = ["sent_total"]\nmeaning = "messages"\n`.replaceAll("\n", "\r\n");
  assert.match((await runWithConfig(t, text, ["source", "describe", "metrics"])).output, /sent_total: Messages handled\n/);
});

test("a stressed source is not scanned", async (t) => {
  const { source, describe } = await start(t, [{ __name__: "sent_total", ...MAIL }]);
  const { code, output } = await describe("policy = { stressed = true }\n");
  assert.deepEqual([code, source.countRequests()], [1, 0]);
  assert.match(output, /metrics is stressed/);
});

test("a description that cannot be made says why", async (t) => {
  const { source, config, describe } = await start(t, []);
  for (const [{ code, output }, expected] of [
    [await runWithConfig(t, config, ["source", "describe", "logs"]), /Choose one of: metrics\./],
    [await describe("", "--at", "teatime"), /Write --at like/],
    [await describe("", "--matchers", 'a="b"} or up{'), /--matchers is not/],
    [await describe(), /has no series/],
  ]) {
    assert.equal(code, 1, output);
    assert.match(output, expected);
  }
  assert.ok(source.countRequests() > 0);
});

test("a mistake in an entry is named by the check and stops the server", async (t) => {
  const folder = await scratchFolder(t);
  const file = join(folder, "team.toml");
  const entry = (keys) => `[[metric]]\nnames = ["a"]\nmeaning = "work"\n\n[[metric]]\nnames = ["sent_total"]\n${keys}\n`;
  for (const [text, expected] of [
    [entry('meaning = "load"'), /line 5, \[\[metric\]\] sent_total: .*`load`.*`requests`.*`ignore`.*`meaning`/],
    [entry(""), /line 5, .*`meaning` is missing.*`requests`/],
    [entry('meaning = "work"\nunits = "bytes"'), /line 5, .*`units`.*`unit`/],
    [entry('meaning = "work"\nunit = "ms"'), /line 5, .*`ms`.*`milliseconds`.*`unit`/],
    [entry('meaning = "ready"\ntype = "counter"'), /line 5, .*`type`, expected `gauge`/],
    [entry('meaning = "calls"\ncallee = "target"'), /line 5, .*"target".*`callee`/],
    [entry('meaning = "calls"\nfailure = ["code=500"]'), /line 5, .*`code=500` is not a list of label matchers.*`failure`/],
    ['[metric]\nnames = ["a"]\n', /line 1: .*starts with `\[\[metric\]\]`/],
  ]) {
    await writeFile(file, text);
    const commands = [["source", "check"], ["serve", "--listen", "127.0.0.1:0", "--data", join(folder, "data")]];
    for (const command of commands) {
      const { status, stderr } = inquest([...command, "--config", file]);
      assert.equal(status, 1, text);
      assert.match(stderr, new RegExp(`team\\.toml: ${expected.source}`));
    }
  }
});
