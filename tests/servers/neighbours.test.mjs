// Other teams and clusters in the same Prometheus stay out of an incident's rule, Kafka pages, related incidents and past alerts.

import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "../browser/desk.mjs";
import { ACTION as ONSET, HOUR } from "../support/episode-cases.mjs";
import { filterPastAlerts, investigate } from "../support/past-alerts.mjs";
import { listNotifications, startReplay } from "../support/replay.mjs";
import { startRuleStore } from "../support/rule-store.mjs";

const [FIRED, NOW] = [ONSET + 120, ONSET + 480];
const GRID = { start: ONSET - HOUR, end: ONSET + HOUR, step: 15 };
const writeShare = (env) => `sum(rate(orders_total{env="${env}",code="500"}[2m])) / sum(rate(orders_total{env="${env}"}[2m])) > 0.01`;
const LABELLING_RULE = { name: "Labelling", expr: writeShare("labelling"), holdSecs: 0, labels: { channel: "eu" } };
/** Eight teams with this many pods make a source too large to be read whole. */
const PODS = 13;
const TEAMS = ["books", "mail", "maps", "news", "films", "games", "music", "travel"];

// Each case has its own `env`, and so does not see the others.
test("a Prometheus that others share", async (context) => {
  const store = await startRuleStore(context, [LABELLING_RULE]);
  const replay = await startReplay(context, store.url, NOW, "", 'roles = { places = ["tier"] }');
  const { ada } = replay.server;
  const load = async (incident, path) => (await ada.get(`/rpc/${path}&slug=${incident.slug()}`)).json();

  async function fire(labels, expr) {
    const incident = replay.follow(listNotifications(JSON.stringify(labels), [{ rule: { expr }, labels, fired: FIRED, end: GRID.end }]));
    await replay.playUntil(NOW);
    return incident;
  }

  /** 40% of the requests fail in `eu`, which is 1.9% of all. */
  async function serveTwoPlaces(env, label) {
    await store.scrape(`orders_total{env="${env}",${label}="eu",code="500"}`, GRID, (at) => (at > ONSET ? 8 : 0));
    await store.scrape(`orders_total{env="${env}",${label}="eu",code="200"}`, GRID, (at) => (at > ONSET ? 12 : 20));
    await store.scrape(`orders_total{env="${env}",${label}="us",code="200"}`, GRID, () => 400);
  }

  for (const label of ["k8s_cluster", "cell", "tier"]) {
    await context.test(`the label ${label} divides a rule's inputs`, async () => {
      await serveTwoPlaces(label, label);
      const incident = await fire({ alertname: "Errors", env: label, [label]: "eu" }, writeShare(label));
      assert.match((await incident.read()).now, /^40%/);
      if (label === "tier") assert.match((await load(incident, "check-defaults?")).matchers, /tier=~"eu\|"/);
    });
  }

  await context.test("a label that the rule sets itself divides nothing", async () => {
    await serveTwoPlaces("labelling", "channel");
    const incident = await fire({ alertname: LABELLING_RULE.name, env: "labelling", ...LABELLING_RULE.labels }, LABELLING_RULE.expr);
    assert.match((await incident.read()).now, /^1\.9/);
  });

  /** Three brokers with the metric names of Amazon MSK. In the cluster `orders`, the last one crashes. */
  async function serveKafka(name, labels) {
    const hasCrashed = (at) => name === "orders" && at > ONSET;
    for (const broker of [1, 2, 3]) {
      const own = `job="kafka",instance="${name}-${broker}:11001",${labels}`;
      const isUp = (at) => broker < 3 || !hasCrashed(at);
      const report = (type, bean, valueAt) => store.scrape(`kafka_${type}_Value{${own},name="${bean}"}`, GRID, (at) => (isUp(at) ? valueAt(at) : null));
      await store.scrape(`up{${own}}`, GRID, (at) => Number(isUp(at)));
      await report("server_ReplicaManager", "LeaderCount", (at) => (hasCrashed(at) ? 45 : 30));
      await report("server_ReplicaManager", "UnderReplicatedPartitions", (at) => (hasCrashed(at) ? 45 : 0));
      await report("controller_KafkaController", "ActiveControllerCount", () => Number(broker === 1));
      await report("controller_KafkaController", "GlobalPartitionCount", () => (broker === 1 ? 90 : 0));
      await report("controller_KafkaController", "OfflinePartitionsCount", () => 0);
    }
  }
  const readLeaders = (incident) => until("a reading of the leaders", async () => {
    const { reading, problem } = await load(incident, "kafka-reading?analysis=leadership");
    return reading?.headline ?? (!problem?.includes("Still querying") && problem);
  });
  const OWN_CLUSTER = /^orders-3\S* has been missing.* 90 partitions/;

  for (const label of ["job", "cluster_name"]) {
    await context.test(`the label ${label} tells two Kafka clusters apart`, async () => {
      for (const name of ["orders", "logs"]) await serveKafka(name, `env="${label}",${label}="${name}"`);
      const labels = { alertname: "KafkaUnderReplicated", env: label, job: "kafka", instance: "orders-1:11001", [label]: "orders" };
      const incident = await fire(labels, `kafka_server_ReplicaManager_Value{env="${label}",name="UnderReplicatedPartitions"} > 0`);
      assert.match(await readLeaders(incident), OWN_CLUSTER);
      assert.match(JSON.stringify(await incident.call("/briefing")), /orders-3\S* dropped out of the cluster/);
    });
  }

  for (const [position, team] of TEAMS.entries()) {
    const own = `env="company",namespace="${team}",job="${team}-api"`;
    await Promise.all(Array.from({ length: PODS }, (_, pod) => store.scrape(`up{${own},instance="${team}-${pod}:80"}`, GRID, () => 1)));
    const start = GRID.start + 420 * position;
    await store.scrape(`ALERTS{alertstate="firing",alertname="Slow",${own}}`, GRID, (at) => (at >= start && at < start + 120 ? 1 : null));
  }
  const fireIn = (namespace, alertname) => fire({ alertname, env: "company", namespace });

  await context.test("a client gets the brokers of another namespace, but never those of two clusters", async () => {
    await serveKafka("orders", 'env="company",namespace="mq"');
    await serveKafka("staged", 'env="company",namespace="mq-staging"');
    const incident = await fireIn("maps", "KafkaClientErrors");
    assert.match(await readLeaders(incident), OWN_CLUSTER);
    assert.match((await load(incident, "check-defaults?")).matchers, /namespace=~"maps\|mq"/);
    await serveKafka("logs", 'env="company",namespace="logging"');
    assert.match(await readLeaders(await fireIn("news", "KafkaClientErrors")), /several clusters/);
  });

  await context.test("Related lists the scope's incidents, and counts the others that the viewer may see", async () => {
    const [own, sibling, foreign] = [await fireIn("books", "Errors"), await fireIn("books", "Latency"), await fireIn("mail", "Errors")];
    const listSlugs = ({ nearby }) => nearby.map(({ slug }) => slug);
    const [all, scoped] = [await own.call("/related"), await own.call("/related?scope=incident")];
    assert.ok(listSlugs(all).includes(foreign.slug()) && !("outside_scope" in all));
    assert.deepEqual([listSlugs(scoped), scoped.outside_scope], [[sibling.slug()], all.nearby.length - 1]);
    assert.match((await load(own, "related-incidents?")).list, new RegExp(`/i/${sibling.slug()}".*<details>.*/i/${foreign.slug()}"`));
    await assert.rejects(own.call("/related?scope=team"), /expected `incident`/);

    await ada.send("set-visibility", { slug: foreign.slug(), private: "true" });
    const { list } = await (await replay.server.ben.get(`/rpc/related-incidents?slug=${own.slug()}`)).json();
    assert.equal(Number(list.match(/<summary>(\d+)/)[1]), scoped.outside_scope - 1);
  });

  const storeAlert = (labels, start) => store.scrape(`ALERTS{alertstate="firing",${labels}}`, GRID, (at) => (at >= start && at < start + 90 ? 1 : null));
  for (const team of ["mail", "maps"]) await storeAlert(`alertname="Backlog",env="company",namespace="${team}",job="${team}-worker"`, GRID.start + 450);
  for (const place of ['env="a",namespace="shop"', 'env="a",namespace="shop-staging"', 'env="b",namespace="shop"']) await storeAlert(`alertname="Twin",service="cart",${place}`, ONSET);
  await storeAlert('alertname="Twin",service="till",env="staging"', ONSET);
  for (const position of TEAMS.keys()) await storeAlert(`alertname="Lag",job="exporter",consumergroup="group-${position}"`, GRID.start + 420 * position);
  const listCounts = async (filter) => [...(await filterPastAlerts(ada, filter)).rows.matchAll(/(\d+)×/g)].map(([, count]) => Number(count));

  await context.test("a past alert of staging neither joins production's nor reads like it", async () => {
    const { buttons } = await filterPastAlerts(ada, "twin");
    const places = buttons.map(({ label }) => label.match(/(env|namespace) [\w-]+/)?.[0]);
    assert.deepEqual(places.sort(), ["env a", "env b", "env staging", "namespace shop-staging"]);
  });

  await context.test("the past alerts of a shared exporter are counted for each subject", async () => {
    assert.deepEqual(await listCounts("alertname=Lag"), Array(TEAMS.length).fill(1));
  });

  await context.test("past alerts are counted for each service, grouped within a team, and filtered", async () => {
    assert.deepEqual(await listCounts("env=company"), Array(TEAMS.length + 1).fill(1));
    for (const [filter, rows] of [["slow MAIL", 1], ["backlog", 2], ['namespace="maps"', 2], ["namespace=map", 0]]) {
      assert.equal((await listCounts(filter)).length, rows, filter);
    }
    assert.equal((await (await ada.get("/new?filter=films")).text()).match(/aria-label="Investigate /g).length, 1);
    const { state } = await investigate(ada, /^Slow.*mail/);
    assert.deepEqual(state.incident.labels, { env: "company", namespace: "mail" });
  });
});
