// Which playbooks match four faults of real Kafka clusters. The READMEs of the two recordings say what happened.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import { until } from "../browser/desk.mjs";
import { serveArchive } from "../browser/prometheus.mjs";
import { sample, startRoom } from "../browser/stub.mjs";
import { describeSource } from "../support/connected.mjs";
import { loadFrame } from "../support/forms.mjs";
import { openIncident } from "../support/operator.mjs";
import { callSearch } from "./diagnosis-cases.mjs";

const between = (from, to) => ({ from: `2027-01-01T${from}Z`, to: `2027-01-01T${to}Z` });
const STORM = between("07:14:34", "07:19:12");
const STREAMS = { "sources[0]": "main", "sources[1]": "legacy", "sources[2]": "logs" };

/** Each fault has the window from its onset to its page, and a longer one. */
const FAULTS = [
  { name: "a dead broker", stream: "main", windows: [between("07:00:05", "07:01:33"), between("06:50:00", "07:11:00")], expected: ["broker-loss"] },
  { name: "a rebalance storm", stream: "main", windows: [between("07:14:34", "07:18:02"), between("07:11:00", "07:24:00")], expected: ["rebalance-storm"] },
  { name: "a slow follower", stream: "main", windows: [between("07:30:01", "07:32:32"), between("07:27:00", "07:40:00")], expected: [] },
  { name: "KAFKA-8334", stream: "legacy", windows: [between("06:53:30", "06:55:17"), between("06:45:00", "06:58:30")], expected: ["missed-completion"] },
];

async function serveMetrics(context, recording) {
  const server = await serveArchive(fileURLToPath(new URL(`../samples/${recording}/tsdb.tar.gz`, import.meta.url)));
  context.after(() => server.stop());
  return describeSource("prometheus", server.url);
}

/** Loads only the lines of brokers and clients that mention a rebalance, to save time. */
async function serveLogs(context) {
  const index = `playbooks${randomUUID().slice(0, 8)}`;
  const url = `${process.env.LAB_SEARCH}/${index}`;
  await callSearch(url, "PUT", JSON.stringify({ settings: { number_of_replicas: 0 } }));
  context.after(() => callSearch(url, "DELETE"));
  const lines = String(gunzipSync(await sample("kafka-live/logs.ndjson.gz"))).split("\n").filter((line) => /rebalanc/i.test(line));
  await callSearch(`${url}/_bulk?refresh=true`, "POST", lines.map((line) => `{"index":{}}\n${line}\n`).join(""));
  return describeSource("search", process.env.LAB_SEARCH, `index = "${index}"`);
}

/** Returns the suggested playbooks, and each check by its ID. */
async function runChecks(person, fields) {
  await person.send("run-checks", { stream: "main", ...fields });
  return until("the end of the checks", async () => {
    const { playbooks } = (await (await person.get(`/rpc/playbooks?slug=${fields.slug}`)).json()).view;
    const checks = playbooks.flatMap((playbook) => playbook.checks);
    const suggested = playbooks.filter((playbook) => playbook.suggested).map(({ id }) => id);
    return checks.every(({ status }) => status !== "running") && { suggested, ...Object.fromEntries(checks.map((check) => [check.id, check])) };
  });
}

test("playbooks on recorded faults", async (context) => {
  const [main, legacy, logs] = await Promise.all([serveMetrics(context, "kafka-live"), serveMetrics(context, "missed-completion"), serveLogs(context)]);
  const server = await startRoom(Object.entries({ main, legacy, logs }).map(([name, keys]) => `[[source]]\nname = "${name}"\n${keys}\n`).join(""), "main");
  context.after(() => server.stop());
  const slug = await openIncident(server.ada, "Alone", { ...STREAMS, solo: "on" });
  const run = (fields) => runChecks(server.ada, { slug, ...fields });

  for (const { name, stream, windows, expected } of FAULTS) {
    await context.test(`${name} suggests ${expected[0] ?? "nothing"}`, async () => {
      for (const window of windows) assert.deepEqual((await run({ stream, ...window })).suggested, expected, window.from);
    });
  }

  await context.test("slow fetches on a busy machine lack a second sign", async () => {
    const { status, detail } = (await run({ playbook: "lock-convoy", ...STORM }))["follower-fetch-time"];
    assert.equal(status, "matched");
    assert.match(detail, /no second sign/);
  });

  await context.test("a dead follower explains a commit's timeout, even if the version is unknown", async () => {
    const result = await run({ playbook: "missed-completion", matchers: 'job="kafka"', ...between("07:00:05", "07:02:43") });
    assert.deepEqual([result.suggested, result["fixed-version"].status], [[], "not_enough_data"]);
    assert.match(result["commit-time"].detail, /"Under-replicated partitions" also matched/);
  });

  await context.test("the coordinator's rebalances are counted in the connected logs", async () => {
    const { status, value, detail } = (await run({ playbook: "rebalance-storm", ...STORM }))["logged-rebalances"];
    assert.deepEqual([status, value], ["matched", 32]);
    assert.match(detail, /^fraud-scorer/);
  });

  await context.test("logs without a rebalance do not clear the check", async () => {
    const result = await run({ playbook: "rebalance-storm", ...between("07:30:00", "07:33:00") });
    assert.equal(result["logged-rebalances"].status, "not_enough_data");
  });

  await context.test("in a team, only the owner of the log stream searches it", async () => {
    const team = await openIncident(server.ada, "Team", STREAMS);
    const owner = (await loadFrame(server.ben, team)).me.actor.id;
    for (const [stream, expected] of [["main", null], ["logs", 32]]) {
      await server.ben.send("own-stream", { slug: team, stream, owner });
      const result = await runChecks(server.ben, { slug: team, playbook: "rebalance-storm", ...STORM });
      assert.equal(result["logged-rebalances"].value, expected, stream);
    }
  });
});
