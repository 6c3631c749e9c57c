// What a scan of logs makes of one-off lines about settings, and of errors with stack traces, on a real search engine.

import assert from "node:assert/strict";
import { test } from "node:test";
import { line, repeat, scan } from "./log-scan.mjs";

for (const type of ["text", "keyword"]) {
  test(`a flag that each instance logs between the windows is one change that cites its line, in a ${type} field`, async (t) => {
    const message = "Flag mail.short-links updated: 5 -> 50";
    const { rest, result } = await scan(t, [line(540, message, { host: "mail-02" }), line(547, message)], { properties: { message: { type } } });
    assert.deepEqual(result.warnings, []);
    const [{ cite, ...change }, ...others] = result.changes;
    assert.deepEqual([change, others], [{ kind: "setting", at: "2026-09-10T13:09:00Z", title: "Flag mail.short-links 5 → 50", detail: "mail-01, mail-02" }, []]);
    const [id, number] = cite.split(":");
    const cited = (await rest.call(`/evidence/${id}`)).data.lines[number - 1];
    assert.match(JSON.stringify(cited), /short-links updated.*mail-02/);
  });
}

test("settings are found behind thousands of other changes, and in fields", async (t) => {
  const { titles, result } = await scan(t, [
    line(-600, "Config cache.ttl changed from 60 to 1"),
    line(100, "audit", { action: "toggled", flag: "beta", old_value: "off", new_value: "on" }),
    line(101, "Raised the pool size from 10 to 50"),
    ...repeat(3000, (n) => line(n / 3, `order ${n} changed from paid to shipped`)),
  ]);
  assert.deepEqual(titles, ["Flag beta off → on", "Setting cache.ttl 60 → 1", "Setting pool size 10 → 50"]);
  assert.deepEqual(result.warnings.filter((warning) => !warning.startsWith("Rare patterns")), []);
});

test("periodic lines, a controller's steps and the settings listed at a start are no changes", async (t) => {
  const { titles } = await scan(t, [
    ...repeat(4, (n) => line(300 * n, "Config routes.yaml updated")),
    ...repeat(2, (n) => line(7 + 600 * n, "Flag beta set to true")),
    ...repeat(9, (n) => line(11 * n * n, `Concurrency limit changed from ${n} to ${n + 1}`)),
    ...["a", "b", "c"].map((name) => line(450, `Property ${name}.size set to 1`)),
    ...[5, 20, 50].map((share, n) => line(200 * n + 30, `Flag ramp changed to ${share}`)),
  ]);
  assert.deepEqual(titles, ["Flag ramp set to 20", "Flag ramp set to 5", "Flag ramp set to 50"]);
});

test("a starting Kafka broker replays its settings, but what follows is a change", async (t) => {
  const update = (topic, settings) => `Updating topic ${topic} with new configuration : ${settings}`;
  const { titles } = await scan(t, [
    line(100, "Updated connection-accept-rate max connection creation rate to 2147483647"),
    line(130, update("letters", "retention.ms -> 1000"), { host: "mail-02" }),
    line(170, update("letters", "max.message.bytes -> 2000")),
    line(171, update("__consumer_offsets", "compression.type -> producer,cleanup.policy -> compact,segment.bytes -> 104857600")),
    line(200, update("receipts", "min.insync.replicas -> 3")),
  ]);
  assert.deepEqual(titles, ["Topic letters reconfigured", "Topic receipts reconfigured"]);
});

test("Kafka's administrative changes are listed once with their subject, and unchanged settings never", async (t) => {
  const brokers = (seconds, message) => repeat(3, (n) => line(seconds + 0.1, `${message} (kafka.server.Logger)`, { host: `broker-${n}` }));
  const controller = (seconds, message) => line(seconds, `[QuorumController id=9] ${message}`, { host: "controller-9" });
  const record = (type, name, setting) => `Replayed ConfigRecord for ConfigResource(type=${type}, name='${name}') which set configuration ${setting}`;
  const overrides = (retention) => `Updating topic letters with new configuration : cleanup.policy -> compact,delete,retention.ms -> ${retention}`;
  const quota = "Replayed ClientQuotaRecord for ClientQuotaEntity(entries={client-id=null})";
  const acl = "StandardAcl(resourceType=TOPIC, resourceName=letters, patternType=LITERAL, principal=User:kim, host=*, operation=WRITE, permissionType=ALLOW)";
  const { titles } = await scan(t, [
    controller(-200, "Replayed a FeatureLevelRecord setting metadata.version to 4.1-IV1"),
    controller(-199, record("TOPIC", "receipts", "retention.ms to 1000")),
    controller(-198, "Replayed RemoveTopicRecord for topic old with ID abc."),
    controller(10, record("TOPIC", "letters", "retention.ms to 240000")),
    ...brokers(10, overrides(240000)),
    ...brokers(100, overrides(240000)),
    ...brokers(200, overrides(90500)),
    controller(300, `${quota} setting producer_byte_rate to 1.0E7.`),
    ...brokers(300, "Changing PRODUCE quota for default client-id to 1.0E7"),
    controller(320, `${quota} removing producer_byte_rate.`),
    ...brokers(340, "Changing Fetch quota for user kim to 512.0"),
    controller(400, record("BROKER", "1", "num.io.threads to 2")),
    controller(400, record("BROKER", "1", "plugin.password to swordfish")),
    controller(420, "Replayed RemoveTopicRecord for topic receipts with ID def."),
    controller(440, `Replayed RemoveAccessControlEntryRecord for ghi, removing ${acl}`),
    controller(460, "Successfully altered 6 out of 6 partition reassignment(s)."),
  ]);
  assert.deepEqual(titles, [
    "An ACL of topic letters was removed: ALLOW WRITE for User:kim",
    "Broker 1: num.io.threads set to 2, plugin.password changed",
    "Quota for default client-id: producer_byte_rate removed",
    "Quota for default client-id: producer_byte_rate set to 10000000",
    "Quota for user kim: consumer_byte_rate set to 512",
    "The replica assignment of 6 partitions was altered",
    "Topic letters: retention.ms 4 min → 90500",
    "Topic letters: retention.ms set to 4 min",
    "Topic receipts was deleted",
  ]);
});

test("the list of leads has a single error from just before the window, and the more telling of two equally frequent ones", async (t) => {
  const fail = (seconds, message, trace) => line(seconds, message, { level: "error", stack_trace: trace && `${trace}\n\tat com.shop.Store.read(Store.java:1)` });
  const unreadable = "com.shop.ReadException: Failed for partition letters-3 at offset 7.\n\tat com.shop.Api.get(Api.java:1)\nCaused by: java.io.EOFException: cut";
  const { result } = await scan(t, [
    ...[100, 590].map((seconds) => fail(seconds, "Peer went away", "java.net.SocketException: reset")),
    fail(598, "Could not append", "java.io.IOException: No space left on device"),
    ...repeat(60, (n) => [fail(601 + 9 * n, "A decoder has a problem"), fail(601.1 + 9 * n, "Backing off", unreadable)]).flat(),
  ]);
  const [[first], [failure]] = result.order.moved.map(({ facts }) => facts);
  assert.match(first.text, /No space left on device/);
  assert.equal(first.detail, "1 line");
  assert.match(failure.text, /letters-3 at offset 7: EOFException: cut/);
});

test("a flag that is ramped up and rolled back keeps every step, and a setting that a program tunes is counted", async (t) => {
  const { titles, result } = await scan(t, [
    ...[1, 5, 25, 50, 100, 0].map((share, n) => line(100 * n, `Flag ramp changed to ${share}`)),
    ...repeat(9, (n) => line(11 * n * n, `Concurrency limit changed from ${n} to ${n + 1}`)),
  ]);
  assert.deepEqual(titles, [1, 5, 25, 50, 100, 0].map((share) => `Flag ramp set to ${share}`).sort());
  assert.deepEqual(result.warnings, ["Left out 1 setting whose values are logged often or on a schedule."]);
});

const EVENT_FORMS = {
  "the API's form": ({ kind, name, reason, message }) => ({ involvedObject: { kind, name }, reason, message, source: { host: "n1" } }),
  "Metricbeat's form": ({ kind, name, reason, message }) => ({
    kubernetes: { event: { involved_object: { kind, name }, reason, message, source: { host: "n1" } } },
  }),
  "an unparsed line": (event) => ({ kubernetes: { pod_name: "events-0" }, message: JSON.stringify(EVENT_FORMS["the API's form"](event)) }),
};
for (const [form, write] of Object.entries(EVENT_FORMS)) {
  test(`a drain names the service that lost its pod, from Kubernetes events in ${form}`, async (t) => {
    const { result } = await scan(t, [
      line(580, undefined, write({ kind: "Node", name: "n1", reason: "NodeNotSchedulable", message: "Node n1 status is now: NodeNotSchedulable" })),
      line(582, undefined, write({ kind: "Pod", name: "mail-1", reason: "Killing", message: "Stopping container mail" })),
    ]);
    assert.match(JSON.stringify(result), /Node n1 was drained, and mail lost 1 pod/);
  });
}

test("a workload that logs for the first time is a change", async (t) => {
  const { result } = await scan(t, [line(610, "export started", { service: "export", host: "batch-01" })]);
  assert.match(JSON.stringify(result), /export logged for the first time in at least 10 min/);
});

test("the value of a secret is neither in the result nor on the page", async (t) => {
  const { titles, result, read } = await scan(t, [line(540, "Setting smtp.password changed from swordfish to haddock")]);
  assert.deepEqual(titles, ["Setting smtp.password changed"]);
  assert.doesNotMatch(JSON.stringify(result) + (await read("changes")), /swordfish|haddock/);
});

test("errors with one message and frame are told apart by their root exceptions", async (t) => {
  const fail = (cause, period) => (n) =>
    line(610 + period * n, "Servlet threw an exception while it was handling a request that some client had sent to it", {
      level: "error",
      stack_trace: `java.lang.IllegalStateException: failed\n\tat com.shop.Api.get(Api.java:1)\nCaused by: ${cause}\n\tat com.shop.Prices.load(Prices.java:2)`,
    });
  const { result, ada, slug, rest } = await scan(t, [...repeat(60, fail("java.net.SocketTimeoutException: Read timed out", 9)), ...repeat(30, fail("java.io.EOFException: closed", 18))]);
  const [sentence] = result.services[0].sentences;
  assert.deepEqual(sentence, { text: "New error SocketTimeoutException: Read timed out, in Prices.load", detail: "60 lines", cite: result.patterns[0].cite });

  const dismiss = async (key) => {
    await ada.send("dismiss-lead", { slug, key });
    return (await rest.call("/analyses/changes")).patterns.map(({ exception }) => exception);
  };
  const { frame, template } = result.patterns[0];
  assert.deepEqual(await dismiss(`pattern java.io.EOFException ${frame} ${template}`), ["java.net.SocketTimeoutException"]);
  // The key that release 0.3.0 stored.
  assert.deepEqual(await dismiss(`pattern ${frame} ${template}`), []);
});

test("an error whose traceback was shipped line by line names its exception", async (t) => {
  const fail = (n) => [
    line(610 + 9 * n, `Exception on /v1/mails/${n} [POST]`, { level: "error" }),
    ...["Traceback (most recent call last):", '  File "/app/mail.py", line 3, in send', "KeyError: 'to'"].map((text) => line(610 + 9 * n, text, { level: undefined })),
  ];
  const { result } = await scan(t, repeat(60, fail).flat());
  assert.equal(result.services[0].sentences[0].text, "New error KeyError: 'to'");
});

const listSentences = (result) => result.services.flatMap(({ name, sentences }) => sentences.map(({ text, detail }) => `${name}: ${text}; ${detail}`)).sort();

test("each service's lead has the text of its own error field, and its own lines", async (t) => {
  const fail = (service, error) => (n) => line(610 + 25 * n, "finished call", { level: "error", service, "rpc.error": `rpc error: code = Internal desc = ${error}` });
  const { result } = await scan(t, [...repeat(20, fail("web", "deadline exceeded")), ...repeat(15, fail("mail", "disk full"))]);
  assert.deepEqual(listSentences(result), ["mail: New error “finished call: disk full”; 15 lines", "web: New error “finished call: deadline exceeded”; 20 lines"]);
});

test("a panic of Go's HTTP server is an error without a level", async (t) => {
  const panic = (n) => line(610 + 9 * n, `2026/09/10 13:10:00 http: panic serving 127.0.0.6:${38000 + n}: runtime error: index out of range`, { level: undefined });
  const { result } = await scan(t, repeat(60, panic));
  assert.match(listSentences(result).join(), /^mail: New error .*index out of range/);
});

for (const [place, message, fields] of [
  ["message", "cannot reach postgres://mail:swordfish@db/mail", {}],
  ["error field", "query failed", { error: "cannot reach postgres://mail:swordfish@db/mail" }],
  ["exception", "query failed", { stack_trace: "java.sql.SQLException: cannot reach postgres://mail:swordfish@db/mail\n\tat com.shop.Api.get(Api.java:1)" }],
]) {
  test(`a secret in a line's ${place} is masked in its lead`, async (t) => {
    const { result, read } = await scan(t, repeat(60, (n) => line(610 + 9 * n, message, { level: "error", ...fields })));
    assert.match(result.services[0].sentences[0].text, /cannot reach/);
    assert.doesNotMatch(JSON.stringify(result) + (await read("changes")), /swordfish/);
  });
}
