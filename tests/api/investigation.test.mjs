// The main job from the alert to the post-mortem, over REST. The source replays what a real Prometheus answered while a Kafka broker
// was stopped. Expected values are from those files in samples/prometheus2, which `requests.tsv` describes.

import assert from "node:assert/strict";
import { test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";

const QUERY = "kafka_server_replicamanager_leadercount";
const HEALTHY = { file: "01-leadercount-baseline.json", time: 1796072508 };
const ONE_DOWN = { file: "02-leadercount-one-down.json", time: 1796072577 };
const stream = "prometheus";

async function replay(request, response, body) {
  const form = new URLSearchParams(body || request.url.split("?")[1]);
  const recorded = [HEALTHY, ONE_DOWN].find(({ time }) => form.get("query") === QUERY && time === Number(form.get("time")));
  if (!recorded) return response.writeHead(404).end();
  response.writeHead(200, { "content-type": "application/json" }).end(await sample(`prometheus2/${recorded.file}`));
}

/** The Markdown from a heading to the next one of its level. */
const findSection = (markdown, heading) => markdown.split(/^## /m).find((section) => section.startsWith(`${heading}\n`)) ?? assert.fail(`no ${heading}:\n${markdown}`);

test("an alert leads to a tested cause, and the post-mortem shows what was retracted", async (context) => {
  const server = await startPrometheusRoom(replay);
  context.after(() => server.stop());
  const token = createToken(server.data, "Alertmanager", { user: "Ada" });

  // The alert opens an incident, which the token's owner coordinates.
  const alert = {
    status: "firing",
    startsAt: new Date(ONE_DOWN.time * 1000).toISOString(),
    labels: { alertname: "UnderReplicated", severity: "page" },
    annotations: { summary: "Partitions are under-replicated" },
  };
  const { incident } = await restClient(server.address, token).call("/webhooks/alertmanager", { groupKey: "kafka", alerts: [alert] });
  const connect = (credential) => restClient(server.address, credential, `/incidents/${incident}`);
  const [coordinator, investigator] = [connect(token), connect(createToken(server.data, "Metrics", { incident, stream }))];
  const { title, severity } = await coordinator.call("");
  assert.deepEqual([title, severity], ["Partitions are under-replicated", 1]);
  assert.equal((await coordinator.send("/queries", { stream, query: QUERY })).status, 403);

  // Each query is kept as evidence, with the source's exact response.
  async function runQuery({ file, time }) {
    const { id, outcome } = await investigator.call("/queries", { query: QUERY, from: String(time - 60), to: String(time), step: "instant" });
    assert.equal(outcome, "value");
    assert.equal(await (await server.ada.get(`/i/${incident}/${id}/raw`)).text(), String(await sample(`prometheus2/${file}`)));
    return id;
  }

  // A finding rests on data from before the alert, and a hypothesis rests on the finding.
  const mistake = await investigator.call("/findings", { text: "Every broker is running.", evidence: [await runQuery(HEALTHY)] });
  const { hypothesis: rival } = await coordinator.call("/hypotheses", {
    text: `The network is slow, because no broker is missing (${mistake.id}).`,
    tests: [{ stream, refuted_if: "A broker does not answer at all." }],
  });
  const { hypothesis: cause } = await coordinator.call("/hypotheses", {
    text: "A broker was stopped.",
    tests: [{ stream, refuted_if: "The cluster still has all its brokers." }],
  });

  // The numbers of a finding are checked against its evidence.
  const current = await runQuery(ONE_DOWN);
  const record = (text) => investigator.call("/findings", { text, evidence: [current] });
  const [finding, misquote] = [await record("broker-1 leads 154 partitions."), await record("broker-3 leads 411 partitions.")];
  assert.deepEqual([finding, misquote].map(({ numbers }) => numbers.map(({ status }) => status)), [["found"], ["not_found"]]);

  // A retraction reaches what depends on the claim.
  const reason = "That reading is from before the alert.";
  const { dependents } = await investigator.call("/retractions", { claim: mistake.id, reason, refuted_by: [current] });
  assert.deepEqual(dependents.map(({ id }) => id), [rival.id]);

  // The tests decide between the hypotheses.
  async function settle({ tests: [{ question }] }, result, text) {
    const { hypothesis } = await investigator.call(`/questions/${question}/test-result`, { result, text, evidence: [current] });
    return hypothesis.status;
  }
  assert.equal(await settle(rival, "refuted", "broker-2 does not answer."), "refuted");
  assert.equal(await settle(cause, "not_refuted", "Only two brokers report."), "surviving");

  // The post-mortem names a cause only once a person has marked it.
  const exportPostMortem = () => coordinator.call("/exports/post-mortem?format=markdown");
  assert.match(findSection(await exportPostMortem(), "Root cause"), /Not confirmed/);
  await server.ada.send("mark-root-cause", { slug: incident, hypothesis: cause.id, rival: rival.id, text: `A broker was stopped (${cause.id}).` });
  const postMortem = await exportPostMortem();
  assert.match(findSection(postMortem, "Root cause"), /A broker was stopped/);
  assert.doesNotMatch(findSection(postMortem, "Root cause"), /Not confirmed/);
  assert.match(findSection(postMortem, "Ruled out"), /The network is slow.*broker-2 does not answer/);
  const [retracted] = /\*\*Retracted:\*\* ~~.*\n.*/.exec(postMortem) ?? assert.fail(postMortem);
  assert.ok(retracted.includes("~~Every broker is running.~~") && retracted.includes(reason), retracted);
  assert.ok(!postMortem.replace(retracted, "").includes("Every broker is running."), "the retracted claim appears nowhere else");
});
