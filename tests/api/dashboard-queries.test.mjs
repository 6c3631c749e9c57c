// Queries that were copied from a dashboard: Grafana's variables, and Lucene that is typed as KQL.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startSource } from "../browser/stub.mjs";
import { connect, describeSource } from "../support/connected.mjs";

const HOUR = { from: "2026-09-10T13:00:00Z", to: "2026-09-10T14:00:00Z" };
const NO_HITS = { took: 1, timed_out: false, _shards: { total: 1, successful: 1, failed: 0 }, hits: { total: { value: 0, relation: "eq" }, hits: [] } };

/** The parameters of each PromQL request. */
const sent = [];
const source = await startSource((request, response, body) => {
  const reply = (status, content) => response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(content));
  if (!request.url.startsWith("/api/v1/")) {
    if (!body.includes("numeric")) return reply(200, NO_HITS);
    return reply(400, { error: { type: "query_shard_exception", reason: 'failed to create query: For input string: "[1 TO 5]"' }, status: 400 });
  }
  const parameters = Object.fromEntries(new URLSearchParams(body || request.url.split("?")[1]));
  sent.push(parameters);
  if (parameters.query?.includes("[$")) return reply(400, { status: "error", errorType: "bad_data", error: "parse error: missing unit character in duration" });
  return reply(200, { status: "success", data: { resultType: parameters.step ? "matrix" : "vector", result: [] } });
});
after(() => source.close());
const { ada, slug, rest, query } = await connect({ after }, {
  metrics: describeSource("prometheus", source.address),
  slow: describeSource("prometheus", source.address, "scrape_interval_secs = 60"),
  logs: describeSource("search", source.address, 'index = "app"'),
});
const file = (await rest.call("/streams/logs/files?name=app.log", "2026-09-10 13:00:01 ERROR failed status=502\n")).id;

test("Grafana's intervals and ranges are filled in, and the evidence holds what was sent", async () => {
  for (const [stream, step, typed, expected] of [
    ["metrics", "15s", "rate(a[$__rate_interval])", "rate(a[1m])"],
    ["metrics", "5m", "rate(b[${__rate_interval}]) * $__rate_interval_ms", "rate(b[5m15s]) * 315000"],
    ["slow", "15s", "rate(c[$__rate_interval]) / $__interval_ms", "rate(c[4m]) / 60000"],
    ["metrics", "1m", "max_over_time(d[$__range:[[__interval]]]) / $__range_s", "max_over_time(d[1h:1m]) / 3600"],
    ["metrics", "instant", "increase(e[${__range_s}s] @ ${__to:date:seconds}) > $__from", "increase(e[3600s] @ 1789048800) > 1789045200000"],
    ["metrics", "1m", "rate(f[$__interval]) # was $__range", "rate(f[1m]) # was $__range"],
  ]) {
    const { id } = await query(stream, typed, { ...HOUR, step });
    assert.ok(sent.some((request) => request.query === expected), `${expected} is not in ${JSON.stringify(sent)}`);
    assert.ok(JSON.stringify(await rest.call(`/evidence/${id}`)).includes(expected), typed);
  }
});

test("the interval follows the finer step that a page gives a long range", async () => {
  const range = { from: "2026-09-01 00:00", to: "2026-09-11 00:00" };
  const { evidence } = await ada.send("run-query", { slug, stream: "metrics", language: "promql", text: "increase(long[$__interval])", step: "", ...range });
  assert.match(JSON.stringify(await rest.call(`/evidence/${evidence}`)), /increase\(long\[5m\]\)/);
});

test("any other variable is sent as written, and named in the result and its diagnosis", async () => {
  for (const variable of ["$job", "${job}", "${job:regex}", "[[job]]", "[[job:pipe]]", "${__user.login}"]) {
    const text = `up{job=~"${variable}"}`;
    const result = await query("metrics", text, HOUR);
    assert.ok(sent.some((request) => request.query === text), text);
    assert.ok(JSON.stringify(result).includes(`${variable} looks like a dashboard variable`), JSON.stringify(result));
  }
  assert.match(JSON.stringify(await query("metrics", 'rate(a{b="$b"}[$window])', HOUR)), /\$b and \$window look like dashboard variables/);
  const { id } = await query("metrics", 'up{pod="$pod"}', HOUR);
  assert.match((await rest.call(`/evidence/${id}/diagnosis`, {})).explanation, /^\$pod looks like a dashboard variable/);
});

test("capture groups, anchors, character classes and comments are no variables", async () => {
  for (const text of [
    'label_replace(up, "a", "$1-${2}-$port", "instance", "(.)(.*):(?P<port>.*)$")',
    'up{a=~"^x$|^y$", b=~"[[:alpha:]]+", c=~`Outer\\$Inner`}',
    "up # by $job",
  ]) {
    assert.doesNotMatch(JSON.stringify(await query("metrics", text, HOUR)), /dashboard variable/, text);
    assert.ok(sent.some((request) => request.query === text), text);
  }
});

const describe = (pending) => pending.then(JSON.stringify, (refusal) => JSON.stringify(refusal.body ?? refusal.message));
const searches = {
  "a query": (text) => describe(query("logs", text, { ...HOUR, language: "kql" })),
  "the log explorer": (text) => describe(rest.call("/logs", { stream: "logs", query: text, show: "patterns", ...HOUR })),
  "a file": (text) => describe(rest.call("/logs", { file, query: text, show: "patterns" })),
};
for (const [name, search] of Object.entries(searches)) {
  test(`Lucene that is typed as KQL gets a hint in ${name}`, async () => {
    for (const text of ["status:[500 TO 504]", "numeric:[1 TO 5]", "took:{1 TO *}", "status:>=500", "a:1 && b:2", "-level:INFO", "_exists_:error", "message:/time.*out/", "refused~2", '"timed out"~3']) {
      assert.match(await search(text), /is Lucene syntax, but this search is KQL/, text);
    }
    for (const text of ["host:$host", 'host:"$host"', "host:${host}"]) assert.match(await search(text), /looks like a dashboard variable/, text);
  });

  test(`proper KQL gets no hint in ${name}`, async () => {
    for (const text of ['message:"[1 TO 5] && $HOME"', "path:/api/orders/", "offset:-5 and x-id:7", "status >= 500", "thread:[main]", "class:Outer$Inner"]) {
      const result = await search(text);
      assert.match(result, /"id":"E-\d+"/, text);
      assert.doesNotMatch(result, /Lucene syntax|dashboard variable/, text);
    }
  });
}
