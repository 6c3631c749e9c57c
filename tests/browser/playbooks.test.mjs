// Playbooks against a real Prometheus. Expected values are from the recording's INDEX.md.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdir, readFile, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { until } from "./desk.mjs";
import { iso, startInquest } from "./leadership.mjs";
import { inquest } from "../support/operator.mjs";
import { RECORDING, serveRecording, serveSamples } from "./prometheus.mjs";
import { findBarriers, launchBrowser } from "./support.mjs";

const between = (from, to) => ({ from: `2026-12-24T${from}Z`, to: `2026-12-24T${to}Z` });
const BASELINE = between("23:37:38", "23:40:38");
const CONVOY = between("23:44:17", "23:45:52");
const STORM = between("23:46:17", "23:47:27");

/** Returns the suggested playbooks, and each check by its ID. */
async function readReport({ ada, slug }, query = "") {
  const { playbooks } = (await (await ada.get(`/rpc/playbooks?slug=${slug}${query}`)).json()).view;
  const checks = playbooks.flatMap((playbook) => playbook.checks);
  return {
    suggested: playbooks.filter(({ suggested }) => suggested).map(({ id }) => id),
    isRunning: checks.some(({ status }) => status === "running"),
    ...Object.fromEntries(checks.map((check) => [check.id, check])),
  };
}

async function runChecks(server, fields) {
  await server.ada.send("run-checks", { slug: server.slug, stream: "prometheus", ...fields });
  await until("the checks have finished", async () => !(await readReport(server)).isRunning);
  return readReport(server);
}

async function upload({ address, ada, slug }, name, body) {
  const headers = { cookie: ada.cookie, origin: address };
  const response = await fetch(`${address}/i/${slug}/s/prometheus/upload?name=${name}`, { method: "PUT", headers, body });
  assert.equal(response.status, 201, await response.text());
}

function assertCheck(check, status, value, detail = /./) {
  assert.deepEqual([check.status, check.value], [status, value], JSON.stringify(check));
  assert.match(check.detail, detail);
}

async function checkRules(server, rules) {
  const file = join(server.data, "rules.yml");
  await writeFile(file, rules);
  return execFileSync("promtool", ["check", "rules", file], { encoding: "utf8" });
}

test("playbooks on the Kafka recording", async (context) => {
  const server = await startInquest(context, await serveRecording(), "policy = { max_window_hours = 1 }");
  for (const folder of ["dumps", "logs"]) {
    for (const name of await readdir(join(RECORDING, folder))) await upload(server, name, await readFile(join(RECORDING, folder, name)));
  }

  await context.test("the baseline shows only its leadership skew", async () => {
    const report = await runChecks(server, BASELINE);
    assert.deepEqual(report.suggested, ["broker-loss"]);
    assertCheck(report["leader-skew"], "matched", 119 / 51);
    for (const id of ["lock-waiters", "completed-rebalances", "under-replicated"]) assertCheck(report[id], "not_matched", 0);
    assert.equal(report["produce-purgatory"].status, "not_matched");
    assertCheck(report["request-queue"], "not_enough_data", 0, /always 0/);
    assertCheck(report["partitions-per-member"], "not_enough_data", null);
  });

  await context.test("a hot partition is not a convoy", async () => {
    const report = await runChecks(server, { playbook: "lock-convoy", ...between("23:42:16", "23:43:46") });
    assert.deepEqual(report.suggested, []);
    assertCheck(report["lock-waiters"], "not_matched", 0, /0 of 3 dumps/);
  });

  await context.test("the storm shows in the log and in the metrics", async () => {
    const report = await runChecks(server, { playbook: "rebalance-storm", ...STORM });
    assert.deepEqual(report.suggested, ["rebalance-storm"]);
    assertCheck(report["logged-rebalances"], "matched", 22, /courier-dispatch/);
    // The last of the 21 falls after the last scrape in the window.
    assertCheck(report["completed-rebalances"], "matched", 20, /broker-23/);
  });

  await context.test("the convoy shows on broker 24 and in one dump, despite failed scrapes", async () => {
    await upload(server, "members.txt", await readFile(join(RECORDING, "cli/groups-convoy-members.txt")));
    const report = await runChecks(server, { ...CONVOY, matchers: 'cluster="parcels"' });
    assert.deepEqual(report.suggested.filter((id) => id !== "broker-loss"), ["lock-convoy"]);
    assertCheck(report["lock-waiters"], "matched", 9, /handler-7.*1 of 3 dumps/);
    assert.equal(report["follower-fetch-time"].status, "matched");
    assert.match(report["follower-fetch-time"].detail, /broker-24/);
    assertCheck(report["request-queue"], "not_enough_data", 38, /broker-24.*of 20 samples/);
    assertCheck(report["partitions-per-member"], "not_matched", 196);
  });

  await context.test("a commit that took 5,001.942 ms matches the missed completion", async () => {
    const request = "RequestHeader(apiKey=OFFSET_COMMIT, apiVersion=3, clientId=billing, correlationId=7) -- {group_id=billing},response:{}";
    const times = "totalTime:5001.942,requestQueueTime:0.03,localTime:0.574,remoteTime:5001.173,throttleTime:0.0,responseQueueTime:0.058,sendTime:0.053";
    await upload(server, "requests.log", `[2019-04-18 13:06:21,000] DEBUG Completed request:${request} from connection a-b;${times} (kafka.request.logger)\n`);
    assertCheck((await readReport(server))["logged-commit-time"], "not_enough_data", null, /time range/);
    const report = await readReport(server, "&files_only=true");
    assert.ok(report.suggested.includes("missed-completion"));
    assertCheck(report["logged-commit-time"], "matched", 5001.173, /5001\.942 ms/);
  });

  await context.test("bad input and the source's limits are refused with the cause", async () => {
    await assert.rejects(runChecks(server, between("20:00:00", "23:48:00")), /window|range/);
    await assert.rejects(runChecks(server, { ...STORM, playbook: "nope" }), /no playbook/);
    await assert.rejects(runChecks(server, { ...STORM, matchers: "prod" }), /label matchers/);
    await assert.rejects(runChecks(server, { ...STORM, matchers: 'cluster="other"' }), /none of the required metrics/);
  });

  await context.test("promtool accepts the alerting rules", async () => {
    const download = await (await server.ada.get(`/i/${server.slug}/playbooks/rules.yml`)).text();
    assert.match(download, /requestqueuesize\{cluster="parcels"\}\)\) >= 450/);
    for (const rules of [download, inquest(["playbook", "rules"]).stdout]) assert.match(await checkRules(server, rules), /SUCCESS: 21 rules/);
  });

  await context.test("the page runs checks, and one click files a hypothesis once", async () => {
    const browser = await launchBrowser();
    context.after(() => browser.close());
    const { page, complaints } = await server.open(browser, server.ada, `/i/${server.slug}/playbooks`);
    const convoy = page.getByRole("group", { name: "Lock convoy" });
    await convoy.getByRole("button", { name: "Add hypothesis and questions" }).click();
    await convoy.getByRole("link", { name: "H-1" }).waitFor();
    assert.deepEqual(await findBarriers(page), []);
    await server.ada.send("file-playbook", { slug: server.slug, playbook: "lock-convoy" });
    const { state } = await (await server.ada.get(`/i/${server.slug}/state`)).json();
    assert.deepEqual([Object.keys(state.hypotheses), Object.keys(state.questions).length], [["H-1"], 4]);
    assert.deepEqual(state.hypotheses["H-1"].refuters.map(({ looks }) => looks), [[], []]);
    assert.equal(state.hypotheses["H-1"].cites.length, 2);

    await page.getByRole("combobox", { name: "Playbook" }).selectOption("rebalance-storm");
    await page.getByRole("group", { name: "Time range" }).click();
    await page.getByLabel("From", { exact: true }).fill(STORM.from);
    await page.getByLabel("To", { exact: true }).fill(STORM.to);
    await page.getByRole("button", { name: "Run checks" }).click();
    await page.getByText("Suggested: Rebalance storm").waitFor();
    assert.deepEqual(complaints, []);
  });
});

test("playbooks on other metric names", async (context) => {
  const start = Date.parse("2026-09-10T13:00:00Z") / 1000;
  const range = { from: iso(start + 600), to: iso(start + 1_200) };
  const series = (name, value) => Array.from({ length: 41 }, (_, index) => `${name} ${value(index)} ${start + 30 * index}\n`).join("");
  const samples = [
    series('shop_http_requests_total{job="checkout",status="200"}', (index) => 90 * index),
    series('shop_http_requests_total{job="checkout",status="503"}', (index) => 30 * index),
    series('kafka_network_Processor_Value{instance="b1",name="IdlePercent"}', (index) => (index < 30 ? 95 : 10)),
    series('db_pool_in_use{pool="orders"}', () => 50),
    series('db_pool_size{pool="orders"}', () => 50),
  ];
  const server = await startInquest(context, await serveSamples(`${samples.join("")}# EOF\n`));

  await context.test("prefixes, default JMX names and percentages are recognized", async () => {
    const report = await runChecks(server, range);
    assert.deepEqual(report.suggested, ["bad-deploy"]);
    assert.equal(report["server-errors"].measured, "25%");
    assertCheck(report["processor-idle"], "matched", 0.1);
  });

  await context.test("the documented example validates, loads from the data folder and runs", async () => {
    const manual = await readFile(new URL("../../docs/reference/playbooks.md", import.meta.url), "utf8");
    const [, example] = manual.match(/^### Write a playbook$[^]*?```toml\n([^]*?)```/m);
    const file = join(server.data, "playbooks", "pool.toml");
    await mkdir(join(server.data, "playbooks"));
    await writeFile(file, example.replace("above", "over"));
    const refused = inquest(["playbook", "check", file]);
    assert.equal(refused.status, 2);
    assert.match(refused.stderr, /pool\.toml[^]*unknown field `over`/);
    await writeFile(file, example);
    assert.equal(inquest(["playbook", "check", file]).status, 0);
    await server.terminate();
    const report = await runChecks({ ...server, ada: await server.startAgain() }, { ...range, playbook: "pool-exhausted" });
    assertCheck(report["pool-usage"], "matched", 100, /orders/);
  });
});
