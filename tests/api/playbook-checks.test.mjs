// A result belongs to a playbook's check by what was recorded with it, not by its text.

import assert from "node:assert/strict";
import { test } from "node:test";
import { connect, describeSource } from "../support/connected.mjs";
import { startSource } from "../browser/stub.mjs";
import { loadAnalysis } from "../support/forms.mjs";

const START = Date.parse("2026-09-10T13:00:00Z") / 1000;
const WINDOW = { from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" };
const LATER = { from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:20:00Z" };

/** An incident whose Prometheus has only these metrics, and answers every query with a series for each of `labels`. */
async function open(t, metrics, labels) {
  const sent = [];
  const values = Array.from({ length: 21 }, (_, index) => [START + 30 * index, "100"]);
  const source = await startSource((request, response, body) => {
    const url = new URL(request.url, "http://stub");
    const answer = (data) => response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify({ status: "success", data }));
    if (url.pathname === "/api/v1/label/__name__/values") return answer(metrics);
    if (url.pathname.endsWith("/values")) return answer([]);
    if (url.pathname !== "/api/v1/query_range") return response.writeHead(404).end();
    sent.push(new URLSearchParams(body).get("query") ?? url.searchParams.get("query"));
    answer({ resultType: "matrix", result: labels.map((metric) => ({ metric, values })) });
  });
  t.after(() => source.close());
  const { ada, slug, read } = await connect(t, { metrics: describeSource("prometheus", source.address) });
  const load = async (endpoint) => (await (await ada.get(`/rpc/${endpoint}?slug=${slug}`)).json()).view;
  return {
    sent,
    read,
    load,
    loadRequestPath: () => loadAnalysis(ada, slug, "request_path"),
    async runChecks(playbook) {
      await ada.send("run-checks", { slug, stream: "metrics", playbook, matchers: 'env="prod"', ...WINDOW });
      const { state } = JSON.parse(await read("state"));
      return Promise.all(Object.keys(state.evidence).map((id) => ada.answered(slug, id)));
    },
    run: (fields) => ada.run(slug, { stream: "metrics", language: "promql", step: "30s", ...LATER, ...fields }),
    async findCheck(id) {
      const { playbooks } = await load("playbooks");
      return playbooks.find((playbook) => playbook.id === "bad-deploy").checks.find((check) => check.id === id);
    },
  };
}

test("the checks of a playbook", async (t) => {
  const incident = await open(t, ["process_start_time_seconds"], [{ job: "cart" }]);
  const records = await incident.runChecks("bad-deploy");
  const age = records.find((record) => record.what.run.query.ask.text.startsWith("time()"));
  const { text } = age.what.run.query.ask;

  await t.test("are sent as the playbook wrote them", () => {
    assert.equal(text, 'time() - max by (job) (process_start_time_seconds{env="prod"})');
    assert.ok(incident.sent.includes(text));
  });

  await t.test("are found with their matchers", async () => {
    const { status, evidence } = await incident.findCheck("recent-start");
    assert.deepEqual({ status, evidence }, { status: "matched", evidence: [age.id] });
    assert.equal((await incident.load("playbooks")).run.matchers, 'env="prod"');
  });

  await t.test("are not replaced by an edited query", async () => {
    await incident.run({ text: text.replace("time() - ", ""), rerun_of: age.id });
    assert.deepEqual((await incident.findCheck("recent-start")).evidence, [age.id]);
  });

  await t.test("are replaced by a re-run", async () => {
    const { id } = await incident.run({ text, rerun_of: age.id });
    assert.deepEqual((await incident.findCheck("recent-start")).evidence, [id]);
  });

  await t.test("are still recognized by the comment of earlier releases", async () => {
    const old = 'time() - max by (job) (process_start_time_seconds{env="old"})\n# Playbook check bad-deploy/recent-start env="old"';
    const { id } = await incident.run({ text: old });
    assert.deepEqual((await incident.findCheck("recent-start")).evidence, [id]);
    assert.equal((await incident.load("playbooks")).run.matchers, 'env="old"');
  });
});

test("the Kafka pages do not offer the derived value of a check", async (t) => {
  const incident = await open(t, ["process_start_time_seconds"], [{ job: "cart" }]);
  const checks = await incident.runChecks("bad-deploy");
  const own = await incident.run({ text: "client_latency_seconds" });
  const { clients } = await incident.loadRequestPath();
  assert.equal(checks.length, 2);
  assert.deepEqual(clients.map(({ id }) => id), [own.id]);
});
