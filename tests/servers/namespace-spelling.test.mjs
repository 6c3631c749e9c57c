// A scope has the changes that kube-state-metrics and cAdvisor report for its namespace, however the targets spell that label.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { FAULT, buildGroup, describeSource, startAlertServer, startWatchedSource } from "../support/alerts.mjs";
import { startRuleStore } from "../support/rule-store.mjs";

const SPELLINGS = ["namespace", "kubernetes_namespace", "k8s_namespace"];
const store = await startRuleStore({ after }, [{ name: "Unused", expr: "up < 0", holdSecs: 0 }]);
/** One Prometheus holds the companies, each on a day of its own. */
const findFault = (label) => FAULT + 2 * SPELLINGS.indexOf(label) * 86_400;

for (const label of SPELLINGS) {
  const fault = findFault(label);
  const write = (selector, valueAt) => store.scrape(selector, { start: fault - 3_600, end: fault + 1_500, step: 30 }, valueAt);
  // These are more targets than Inquest reads whole.
  for (let index = 0; index < 101; index += 1) await write(`up{job="pods",${label}="team${index % 20}",app="api${index % 20}",instance="10.1.0.${index}:80"}`, () => 1);
  const web = `job="pods",${label}="shop",app="web",pod="web-0",instance="10.2.0.1:80"`;
  await write(`up{${web}}`, () => 1);
  await write(`depth{${web}}`, (at) => (at > fault ? 500 : 3));
  const exporter = `job="endpoints",instance="10.0.0.9:8080",${label}="monitoring"`;
  await write(`up{${exporter}}`, () => 1);
  for (const [namespace, killed, deployed, starved] of [["shop", "cache", "cart", "search"], ["team1", "ledger", "billing", "mailer"]]) {
    // The labels of a series win over those of its exporter.
    const describe = (name) => `namespace="${namespace}",pod="${name}-0",container="${name}"`;
    const hasHappened = (at) => at >= fault - 45;
    await write(`kube_pod_container_status_restarts_total{${exporter},${describe(killed)}}`, (at) => (at === fault - 30 ? 1 / 30 : 0));
    await write(`kube_pod_container_status_last_terminated_reason{${exporter},${describe(killed)},reason="OOMKilled"}`, (at) => (hasHappened(at) ? 1 : null));
    await write(`kube_pod_container_info{${exporter},${describe(deployed)},image="${deployed}:1.0"}`, (at) => (hasHappened(at) ? null : 1));
    await write(`kube_pod_container_info{${exporter},${describe(deployed)},image="${deployed}:1.1"}`, (at) => (hasHappened(at) ? 1 : null));
    await write(`container_oom_events_total{job="cadvisor",instance="node-1",${describe(starved)}}`, (at) => (at === fault - 30 ? 1 / 30 : 0));
  }
}

// A scan may still be running when Prometheus stops at the end of the tests.
const source = await startWatchedSource({ after }, ({ path, form }) => fetch(`${store.url}${path}?${form}`).catch(() => 502));
const site = await startAlertServer({ after }, describeSource("metrics", "prometheus", source));

for (const label of SPELLINGS) {
  test(`the targets have ${label}`, async () => {
    const slug = await site.notify(buildGroup(`Deep_${label}`, { labels: { [label]: "shop", app: "web" }, started: findFault(label) + 300 }));
    await site.waitForEnd(slug, 60_000);
    assert.equal((await site.api.call(`/incidents/${slug}/briefing`)).scope.matchers, `${label}="shop"`);
    const page = await (await site.ada.get(`/i/${slug}/changes`)).text();
    for (const change of [/cache ran out of memory/, /search ran out of memory/, /cart[^<]* 1\.1/]) assert.ok(change.test(page), `${change} is missing`);
    assert.ok(!/(ledger|mailer) ran out of memory|billing[^<]* 1\.1/.test(page), "another team's change is listed");
  });
}
