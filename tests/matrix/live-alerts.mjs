// Follows an alert from a fault to its fix in real time, through real rule engines and a real Alertmanager.

import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { mkdtemp, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { until } from "../browser/desk.mjs";
import { startSource } from "../browser/stub.mjs";
import { describeSource, startAlertServer, toTime } from "../support/alerts.mjs";
import { startAlertmanager, startShop } from "../support/live.mjs";
import { findFreePort } from "../support/ports.mjs";
import { assertNear, describeAlert, describeEffect, listStatuses, saysRecovered } from "../support/replay.mjs";
import { buildVictoriaProgram } from "./metric-stores.mjs";
import { startProcess } from "./processes.mjs";

const INTERVAL = "2s";
const SHARE = 'sum by (job) (rate(http_requests_total{code=~"5.."}[20s])) / sum by (job) (rate(http_requests_total[20s]))';
const RULES = { groups: [{ name: "shop", interval: INTERVAL, rules: [{ alert: "OrdersFail", expr: `${SHARE} > 0.05`, for: INTERVAL, labels: { severity: "critical" } }] }] };
/** Long enough for three readings, and for the rule's range to fill. */
const WATCH_SECS = 48;
/** Inquest's own poll may divide this pause, and one part must still outlast the delay of vmalert's records. */
const UNWATCHED_MS = 80_000;
const WAIT_MS = 180_000;
/** With vmalert's defaults, the records of an alert are a minute apart, and up to 150 seconds late. */
const DEFAULT_WATCH_MS = 300_000;
const DEFAULT_WAIT_MS = 600_000;

const toTargets = (address) => ({ static_configs: [{ targets: [new URL(address).host] }] });
const describeScrapes = (shop) => ({ scrape_configs: [{ job_name: "shop", scrape_interval: INTERVAL, ...toTargets(shop.address) }] });
const holds = async (store, query) => (await (await fetch(`${store}/api/v1/query?${new URLSearchParams({ query })}`)).json()).data.result.length > 0;

async function startPrometheus({ context, save }, name, config) {
  const flags = [`--config.file=${await save(name, config)}`, "--storage.tsdb.path=tsdb", "--web.enable-remote-write-receiver", `--rules.alert.resend-delay=${INTERVAL}`];
  return startProcess(context, "prometheus", (port) => [...flags, `--web.listen-address=127.0.0.1:${port}`], "/-/ready");
}

function startCluster(lab, cluster, shop, more) {
  return startPrometheus(lab, cluster, { global: { external_labels: { cluster } }, rule_files: [lab.rules], ...describeScrapes(shop), ...more });
}

/** vmalert keeps its delay of 30 seconds, which leaves the newest steps without `ALERTS`. That of the store shrinks with the scrapes. */
async function startVmalert({ context, save, rules, shop, alertmanager }, latencyFlags = [`-search.latencyOffset=${INTERVAL}`]) {
  const [database, vmalert] = ["victoria-metrics", "vmalert"].map(buildVictoriaProgram);
  const host = `127.0.0.1:${await findFreePort()}`;
  const storeFlags = [`-promscrape.config=${await save("scrapes", describeScrapes(shop))}`, `-vmalert.proxyURL=http://${host}`, ...latencyFlags];
  const store = await startProcess(context, database, (port) => [...storeFlags, `-httpListenAddr=127.0.0.1:${port}`], "/health");
  const flags = [`-rule=${rules}`, `-datasource.url=${store}`, `-remoteWrite.url=${store}`, `-notifier.url=${alertmanager}`, "-external.url=http://vmalert.example"];
  await startProcess(context, vmalert, () => [...flags, `-httpListenAddr=${host}`], () => fetch(`http://${host}/health`));
  return { store };
}

async function startSingleCluster(lab) {
  return { store: await startCluster(lab, "eu", lab.shop, { alerting: lab.alerting }) };
}

async function startTwoClusters(lab) {
  const [store, neighbour] = [await startPrometheus(lab, "central", {}), await startShop(lab.context)];
  const writing = { remote_write: [{ url: `${store}/api/v1/write`, queue_config: { batch_send_deadline: "1s" } }] };
  await startCluster(lab, "eu", lab.shop, { ...writing, alerting: lab.alerting });
  await startCluster(lab, "us", neighbour, writing);
  return { store, neighbour };
}

async function silence(alertmanager) {
  const now = Date.now() / 1000;
  const matchers = [{ name: "alertname", value: "OrdersFail", isRegex: false }];
  const body = JSON.stringify({ matchers, startsAt: toTime(now), endsAt: toTime(now + 3600), createdBy: "matrix", comment: "It is being fixed." });
  const response = await fetch(`${alertmanager}/api/v2/silences`, { method: "POST", headers: { "content-type": "application/json" }, body });
  assert.ok(response.ok, await response.text());
}

/** Starts the shop, its monitoring and Inquest. `deliveries` has the `status` and the `incident` of each notification. */
async function startLab(context, startMonitoring, rules = RULES) {
  const folder = await mkdtemp(join(tmpdir(), "inquest-matrix-"));
  async function save(name, content) {
    const path = join(folder, `${name}.yml`);
    await writeFile(path, JSON.stringify(content));
    return path;
  }
  const deliveries = [];
  const relay = await startSource(async (_, response, body) => {
    deliveries.push({ status: JSON.parse(body).status, incident: await site.notify(body) });
    response.end();
  });
  context.after(relay.close);
  const [shop, alertmanager] = [await startShop(context), await startAlertmanager(context, folder, { url: relay.address })];
  context.after(() => rmSync(folder, { recursive: true }));
  const monitoring = await startMonitoring({ context, save, shop, alertmanager, rules: await save("rules", rules), alerting: { alertmanagers: [toTargets(alertmanager)] } });
  const site = await startAlertServer(context, describeSource("metrics", "prometheus", { address: monitoring.store }));
  return { ...monitoring, site, shop, alertmanager, deliveries };
}

async function prepare(context, { startMonitoring, isSilenced, recordsLate }) {
  const { site, shop, neighbour, store, alertmanager, deliveries } = await startLab(context, startMonitoring);
  await until("healthy samples", () => holds(store, "count_over_time(http_requests_total[5m]) > 15"), WAIT_MS);
  shop.deploy("1.1.0", true);
  const { incident: slug } = await until("the alert", () => deliveries[0], WAIT_MS);
  await site.waitForEnd(slug);
  if (isSilenced) await silence(alertmanager);

  const call = (path, body) => site.api.call(`/incidents/${slug}${path}`, body);
  let lastSaid;
  async function read() {
    await setTimeout(1000);
    const alert = await until("a reading", () => call("/briefing").then(({ alert }) => !alert.now?.includes("Still querying") && alert));
    if (describeAlert(alert) !== lastSaid) context.diagnostic((lastSaid = describeAlert(alert)));
    return alert;
  }
  async function assertSteady(status, state) {
    const readings = [];
    while (readings.length < WATCH_SECS) readings.push(await read());
    for (const alert of readings) {
      assert.match(alert.state, state);
      assert.equal(saysRecovered(alert), status === "clear", alert.now);
      assert.deepEqual(listStatuses(alert), [status]);
      assert.equal(alert.rules[0].episodes.length, 1);
    }
    return readings.at(-1);
  }

  const checks = {
    async "the alert fires in every reading while half of the orders fail"() {
      const { now } = await assertSteady("firing", /^Firing/);
      assert.ok(Math.abs(parseFloat(now) - 50) <= 5, now);
    },
    ...(recordsLate && {
      async "the alert still fires after a pause, in which its first records have arrived"() {
        await setTimeout(UNWATCHED_MS);
        await assertSteady("firing", /^Firing/);
      },
    }),
    async "the fix reads as recovered once the rule has cleared"() {
      const fixed = shop.deploy("1.1.1", false);
      await call("/actions", { text: "Roll back", done_at: toTime(fixed) });
      const alert = await until("the recovery", () => read().then((alert) => saysRecovered(alert) && alert), WAIT_MS);
      assertNear(alert.recovered_at, fixed, 30, "the recovery");
      const effect = await until("the verdict", () => call("/items/A-1").then(({ effect }) => effect.verdict?.kind === "recovered" && effect), WAIT_MS);
      context.diagnostic(describeEffect(effect));
    },
    async "the alert ends on the timeline and in the chat"() {
      await until("the message", () => site.chat.messages.some((text) => text.includes("all alerts have resolved")), 60_000);
      const entries = (await call("/timeline")).items.filter(({ text }) => text.startsWith("Alert OrdersFail"));
      assert.deepEqual(entries.map(({ ended_at }) => Boolean(ended_at)), [true]);
      if (isSilenced) assert.ok(deliveries.every(({ status }) => status === "firing"), "the silence did not hold back the resolution");
    },
  };
  if (neighbour) {
    checks["a fault in the other cluster is no relapse"] = async () => {
      neighbour.deploy("1.1.0", true);
      await until("the other cluster's alert", () => holds(store, 'ALERTS{cluster="us",alertstate="firing"}'), WAIT_MS);
      assert.match((await assertSteady("clear", /^Resolved/)).now, /^0%/);
    };
  }
  return { Alerts: checks };
}

/** vmalert runs each group at another second of the minute, and that decides how late its records are. */
async function prepareDefaultTiming(context) {
  const describeGroup = (name, expr, ...records) => ({ name, rules: [...records, { alert: name, expr, labels: { severity: "critical" } }] });
  const groups = ["Alpha", "Beta", "Gamma", "Delta"].map((name) => describeGroup(name, `${SHARE} > 0.05`));
  groups.push(describeGroup("Recorded", "job:served:share < 0.95", { record: "job:served:share", expr: SHARE.replace("5..", "2..") }));
  const { site, shop, store, deliveries } = await startLab(context, (lab) => startVmalert(lab, []), { groups });
  await until("healthy samples", () => holds(store, "count_over_time(http_requests_total[5m]) > 30"), DEFAULT_WAIT_MS);
  shop.deploy("1.1.0", true);
  const listSlugs = () => [...new Set(deliveries.map(({ incident }) => incident))];
  await until("the alerts", () => listSlugs().length === groups.length, DEFAULT_WAIT_MS);
  const slugs = listSlugs();
  for (const slug of slugs) await site.waitForEnd(slug, WAIT_MS);
  async function readAll() {
    await setTimeout(5000);
    return Promise.all(slugs.map(async (slug) => (await site.api.call(`/incidents/${slug}/briefing`)).alert));
  }
  const checks = {
    async "each alert fires in every reading while half of the orders fail"() {
      await until("a reading of each rule", async () => (await readAll()).every(({ rules }) => rules?.length === 1), WAIT_MS);
      for (const end = Date.now() + DEFAULT_WATCH_MS; Date.now() < end; ) {
        for (const alert of await readAll()) assert.deepEqual([listStatuses(alert), alert.rules[0].episodes.length], [["firing"], 1], describeAlert(alert));
      }
      assert.doesNotMatch(site.chat.messages.join("\n"), /cleared|resolved/);
    },
    async "each alert recovers after the fix"() {
      const fixed = shop.deploy("1.1.1", false);
      let alerts = await readAll();
      for (const end = Date.now() + DEFAULT_WATCH_MS; Date.now() < end && !alerts.every(({ recovered_at }) => recovered_at); ) alerts = await readAll();
      for (const alert of alerts) context.diagnostic(describeAlert(alert));
      for (const alert of alerts) assertNear(alert.recovered_at, fixed, 120, "the recovery");
    },
  };
  return { Alerts: checks };
}

export const liveAlerts = {
  vmalert: { title: "vmalert 1.151", prepare, startMonitoring: startVmalert, recordsLate: true },
  "vmalert-defaults": { title: "vmalert 1.151 with its default timing", prepare: prepareDefaultTiming },
  silence: { title: "A silence in Alertmanager", prepare, startMonitoring: startSingleCluster, isSilenced: true },
  "two-clusters": { title: "A store of two clusters", prepare, startMonitoring: startTwoClusters },
};
