// The Kafka pages with their defaults, on a cluster whose controller has a job of its own. The READMEs of the samples say what happened.

import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { openIncident } from "../browser/leadership.mjs";
import { serveArchive } from "../browser/prometheus.mjs";
import { sample } from "../browser/stub.mjs";
import { loadAnalysis } from "../support/forms.mjs";
import { startReplay, toSecs } from "../support/replay.mjs";

const time = (clock) => `2027-01-01T${clock}Z`;

/** Sends a recorded alert at its time, and waits for the first look. */
async function receiveAlert(context, recording, file, clock) {
  const locate = (name) => fileURLToPath(new URL(`../samples/${recording}/${name}`, import.meta.url));
  const metrics = await serveArchive(locate("tsdb.tar.gz"), [locate("alert-rules.yml")]);
  context.after(metrics.stop);
  const at = toSecs(time(clock));
  const replay = await startReplay(context, metrics.url, at);
  const incident = replay.follow([{ at, body: JSON.parse(await sample(`${recording}/${file}`)) }]);
  await replay.playUntil(at);
  return { server: replay.server, slug: incident.slug() };
}

/** The values that the text fields and checkboxes of a page would send. */
async function readFields({ ada }, path) {
  const html = await (await ada.get(path)).text();
  const fields = {};
  let checked = 0;
  for (const [input] of html.matchAll(/<input[^>]*>/g)) {
    const [name, value] = ["name", "value"].map((key) => input.match(` ${key}="([^"]*)"`)?.[1].replaceAll("&quot;", '"') ?? "");
    if (name === "requests[]" && / checked/.test(input)) fields[`requests[${checked++}]`] = value;
    if (/^((healthy_)?(from|to)|only|matchers)$/.test(name)) fields[name] = value;
  }
  return fields;
}

/** Queries the request path in the server's own incident, whose stream Ada owns. */
async function compare({ ada, slug }, fields) {
  const { of, healthy } = await ada.send("take-queue-map", { slug, stream: "metrics", ...fields });
  for (const id of [of, healthy]) await ada.answered(slug, id);
  return (await loadAnalysis(ada, slug, "request_path")).map;
}

function toWindows(...clocks) {
  const [from, to, healthy_from, healthy_to] = clocks.map(time);
  return { from, to, healthy_from, healthy_to };
}

test("a cluster with a slow follower", async (context) => {
  const { server, slug } = await receiveAlert(context, "kafka-live", "alert-3.json", "07:32:32");
  const { ada } = server;
  const readDialog = (incident, name) => readFields(server, `/i/${incident}/queue-map?dialog=query-${name}`);

  await context.test("the defaults select the alert's cluster, and name kafka-3", async () => {
    const fields = await readDialog(slug, "request-path");
    const playbooks = await readFields(server, `/i/${slug}/playbooks`);
    const others = [await readDialog(slug, "leadership"), await readDialog(slug, "consumer-groups")];
    assert.deepEqual([fields.only, playbooks.matchers, ...others.map(({ only }) => only)], Array(4).fill('cluster=~"main|", env=~"prod|"'));
    assert.equal(playbooks.from, fields.from);
    const map = await compare(server, fields);
    assert.match(map.said, /^All brokers but kafka-3\S+ wait for replication/);
    assert.match(map.separating.checks[0].ask, /kafka-3/);
  });

  await context.test("neither the dead broker nor the rebalance storm has a slow follower", async () => {
    const crash = await compare(server, toWindows("07:00:15", "07:02:43", "06:48:15", "06:58:15"));
    assert.match(crash.advice, /kafka-2\S+ has no samples/);
    assert.doesNotMatch(crash.said + crash.advice, /suspect/);
    const storm = await compare(server, toWindows("07:14:34", "07:18:02", "07:02:34", "07:12:34"));
    assert.equal(storm.conclusion.kind, "no_slow_stage");
  });

  await context.test("a broker is starting for as long as it says so, and the filter is remembered", async () => {
    const incident = await openIncident(server, "metrics");
    const only = 'env="prod",instance=~".+"';
    // The process is over three minutes old at these times, and its idle ratio is still 0.
    for (const clock of ["07:07:50", "07:08:07"]) {
      const { stateOf } = await incident.take({ to: time(clock), only });
      assert.equal(stateOf("kafka-2"), "starting", clock);
    }
    assert.equal((await readDialog(incident.slug, "leadership")).only, only);
    assert.equal((await readDialog(incident.slug, "consumer-groups")).only, 'env="prod"');
    assert.equal((await readFields(server, `/i/${incident.slug}/playbooks`)).matchers, 'env="prod"');
  });

  await context.test("another system's broker does not bring up the Kafka pages", async () => {
    for (const [title, isShown] of [["A broker is down", true], ["A RabbitMQ broker is down", false]]) {
      const opened = await ada.send("start-incident", { title, severity: "2", onset: "", description: "", labels: "", streams: "", solo: "on" });
      assert.equal((await (await ada.get(`/i/${opened}`)).text()).includes(`/i/${opened}/leadership`), isShown, title);
    }
  });
});

test("the defaults include the request type that the alert names", async (context) => {
  const { server, slug } = await receiveAlert(context, "missed-completion", "alert-1.json", "06:55:17");
  const { broker, conclusion } = await compare(server, await readFields(server, `/i/${slug}/queue-map?dialog=query-request-path`));
  assert.deepEqual([broker, conclusion.request, conclusion.stage], ["kafka-1.mq.example:9404", "OffsetCommit", "remote"]);
});
