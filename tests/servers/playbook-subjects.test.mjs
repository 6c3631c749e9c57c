// A playbook is suggested only for matches that belong together. Runs against a real Prometheus.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { until } from "../browser/desk.mjs";
import { iso, startInquest } from "../browser/leadership.mjs";
import { RECORDING, serveRecording, serveSamples } from "../browser/prometheus.mjs";

/**
 * Runs one playbook. Returns whether it is suggested, and each check by its ID.
 * @param {any} server
 * @param {Record<string, string>} fields
 */
async function runPlaybook({ ada, slug }, fields) {
  await ada.send("run-checks", { slug, stream: "prometheus", ...fields });
  const read = async () => (await (await ada.get(`/rpc/playbooks?slug=${slug}`)).json()).view.playbooks.find(({ id }) => id === fields.playbook);
  await until("the checks have finished", async () => (await read()).checks.every(({ status }) => status !== "running"));
  const { suggested, checks } = await read();
  return { suggested, ...Object.fromEntries(checks.map((check) => [check.id, check])) };
}

test("subjects on the Kafka recording", async (context) => {
  const server = await startInquest(context, await serveRecording());
  const between = (from, to) => ({ playbook: "lock-convoy", from: `2026-12-24T${from}Z`, to: `2026-12-24T${to}Z` });

  await context.test("slow fetches just after broker 23 restarts are not a convoy", async () => {
    const result = await runPlaybook(server, between("23:41:30", "23:42:15"));
    assert.equal(result.suggested, false);
    assert.match(result["follower-fetch-time"].detail, /Not counted: .*broker-23.*since the broker started/);
  });

  await context.test("the dumps of broker 22 say nothing about a convoy on 24", async () => {
    const body = await readFile(join(RECORDING, "dumps/hot-3-broker22.txt.gz"));
    const headers = { cookie: server.ada.cookie, origin: server.address };
    await fetch(`${server.address}/i/${server.slug}/s/prometheus/upload?name=dump.gz`, { method: "PUT", headers, body });
    const result = await runPlaybook(server, between("23:43:00", "23:46:30"));
    assert.equal(result.suggested, true);
    assert.match(result["follower-fetch-time"].detail, /^broker-24/);
    assert.equal(result["lock-waiters"].status, "not_enough_data");
    assert.match(result["lock-waiters"].detail, /different subject/);
  });
});

test("subjects, times and versions in invented metrics", async (context) => {
  const start = Date.parse("2026-09-10T13:00:00Z") / 1000;
  const series = (name, value) => Array.from({ length: 121 }, (_, index) => `${name} ${value(index)} ${start + 30 * index}\n`).join("");
  const startsAt = (at) => (index) => (index < at ? start - 86_400 : start + 30 * at);
  // In each case, checkout fails from minute 45. `restarts` gives the sample at which a service starts.
  const shop = (env, restarts) => [
    series(`http_requests_total{env="${env}",job="checkout",status_code="200"}`, (index) => 90 * index),
    series(`http_requests_total{env="${env}",job="checkout",status_code="500"}`, (index) => 90 * Math.max(0, index - 90)),
    ...["checkout", "search"].map((job) => series(`process_start_time_seconds{env="${env}",job="${job}"}`, startsAt(restarts[job] ?? 999))),
  ];
  const coordinator = "kafka_server_group_coordinator_metrics";
  const commitTime = (env) => series(`kafka_network_requestmetrics_remotetimems{env="${env}",instance="b1",request="OffsetCommit",quantile="0.999"}`, () => 5_000);
  const samples = [
    ...shop("same", { checkout: 89 }),
    ...shop("other", { search: 89 }),
    ...shop("earlier", { checkout: 20 }),
    series('prometheus_http_requests_total{env="own",job="prometheus",code="200"}', (index) => index),
    series('process_start_time_seconds{env="own",job="prometheus"}', () => start),
    series(`${coordinator}_group_completed_rebalance_count{env="new",instance="b1"}`, () => 0),
    series(`${coordinator}_consumer_group_rebalance_count{env="new",instance="b1"}`, (index) => 6 * index),
    series('kafka_consumergroup_members{env="new",consumergroup="billing"}', () => 0),
    commitTime("new"),
    commitTime("old"),
    series('kafka_server_app_info{env="new",instance="b1",version="3.9.1"}', () => 1),
    series('kafka_server_app_info{env="old",instance="b1",version="2.6.3"}', () => 1),
  ];
  const server = await startInquest(context, await serveSamples(`${samples.join("")}# EOF\n`));
  const run = (playbook, env) => runPlaybook(server, { playbook, matchers: `env="${env}"`, from: iso(start + 600), to: iso(start + 3_600) });

  await context.test("errors suggest a bad deploy only after a start of the same service", async () => {
    for (const [env, expected] of Object.entries({ same: true, other: false, earlier: false })) {
      const result = await run("bad-deploy", env);
      assert.deepEqual([result.suggested, result["server-errors"].status], [expected, "matched"], env);
    }
  });

  await context.test("Prometheus's own requests do not clear the check for errors", async () => {
    assert.equal((await run("bad-deploy", "own"))["server-errors"].status, "not_enough_data");
  });

  await context.test("a storm under the consumer protocol is counted", async () => {
    const result = await run("rebalance-storm", "new");
    assert.deepEqual([result.suggested, result["completed-rebalances"].value, result["membership-changes"].status], [true, 60, "not_enough_data"]);
  });

  await context.test("a bug that Kafka 2.7 fixed is not suggested for 3.9", async () => {
    assert.equal((await run("missed-completion", "old")).suggested, true);
    assert.equal((await run("missed-completion", "new")).suggested, false);
  });
});
