// One even share while a broker is missing: 120 partitions are 40 for each of three brokers, and were 30 for each of four.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startPrometheusRoom } from "../browser/stub.mjs";
import { createToken } from "../support/agents.mjs";
import { openCase } from "./proof.mjs";

const stream = "prometheus";
const AT = "2026-09-10T13:30:00Z";
const HOSTS = ["ash", "elm", "fir", "oak"];
const LED = [67, 30, 23];

const server = await startPrometheusRoom((_, response) => {
  const sample = (metric, value) => ({ metric, value: [Date.parse(AT) / 1000, String(value)] });
  const counts = LED.map((led, index) => sample({ broker: `${index + 1}` }, led));
  // NaN marks a broker that has left the cluster.
  const addresses = HOSTS.map((host, index) => sample({ id: `${index + 1}`, address: `${host}.example:9092` }, index < LED.length ? 1 : NaN));
  response.setHeader("content-type", "application/json");
  response.end(JSON.stringify({ status: "success", data: { resultType: "vector", result: [...counts, ...addresses] } }));
});
after(() => server.stop());
const { call, slug } = await openCase(server, createToken(server.data, "Script", { user: "Ada" }), stream);
await call("/queries", { stream, query: 'count_values("broker", kafka_topic_partition_leader)', to: AT, step: "instant" });

test("the summary names the missing broker first, and divides by the brokers that report", async () => {
  const { summary } = await call("/analyses/leadership");
  assert.match(summary, /oak is missing\. ash leads 67 of 120 partitions, 1\.68 times its share\./);
  assert.doesNotMatch(summary, /even|example/);
});

test("the page, its CSV and REST give the same ratio", async () => {
  const read = async (path) => (await server.ada.get(`/i/${slug}/${path}`)).text();
  assert.match(await read("leadership?of=E-1"), /ash leads 67 of 120 partitions, 1\.68 times/);
  assert.match(await read("leadership/table.csv?of=E-1&sheet=0"), /"ash\.example, id 1",67,1\.68/);
  const { sections } = await call("/analyses/leadership");
  assert.match(JSON.stringify(sections[0]), /ratio to balanced.*ash\.example, id 1\D+67\D+1\.68/);
});

test("a finding in the wording of earlier releases still traces", async () => {
  const listStatuses = async (text) => (await call("/findings", { stream, text, evidence: ["E-1"] })).numbers.map(({ status }) => status);
  const draft = (ratio) => `At 10 Sep 13:30 UTC: oak is missing, and the other brokers lead 120 partitions. ash leads 67 of 120 partitions, ${ratio} times an even share.`;
  assert.deepEqual([...new Set(await listStatuses(draft("2.23")))], ["found"]);
  assert.ok((await listStatuses(draft("2.71"))).includes("not_found"));
});
