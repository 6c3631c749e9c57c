// A Prometheus that is just too large to be read whole, and a server that takes its teams' alerts.
//
// `shop` and `billing` share a database in `data`. Billing and `<i>mail` deploy just before the shop's queue grows.

import { until } from "../browser/desk.mjs";
import { FAULT, buildGroup, describeSource, startAlertServer, startWatchedSource } from "./alerts.mjs";
import { startRuleStore } from "./rule-store.mjs";

const GRID = { start: FAULT - 1800, end: FAULT + 900, step: 60 };
const SERVICES = { shop: "cart", "shop-staging": "cart", data: "postgres", billing: "invoicing", "<i>mail": "sender" };
const DEPLOYED = FAULT - 120;

async function serveTeams(context) {
  const store = await startRuleStore(context, [{ name: "Unused", expr: "up < 0", holdSecs: 0 }]);
  for (let index = 0; index < 100; index += 1) {
    await store.scrape(`up{env="prod",namespace="team-${index % 10}",job="app-${index % 10}",instance="10.1.0.${index}:80"}`, GRID, () => 1);
  }
  for (const [index, [namespace, job]] of Object.entries(SERVICES).entries()) {
    const labels = `env="prod",namespace="${namespace}",job="${job}",instance="10.0.0.${index}:80"`;
    const isNew = (at) => namespace !== "shop" && namespace !== "data" && at >= DEPLOYED;
    await store.scrape(`up{${labels}}`, GRID, () => 1);
    await store.scrape(`depth{${labels}}`, GRID, (at) => (namespace === "shop" && at > FAULT ? 500 : 3));
    await store.scrape(`process_start_time_seconds{${labels}}`, GRID, (at) => (isNew(at) ? DEPLOYED : FAULT - 900_000));
    await store.scrape(`app_build_info{${labels},version="1.0"}`, GRID, (at) => (isNew(at) ? null : 1));
    if (isNew(FAULT)) await store.scrape(`app_build_info{${labels},version="1.1"}`, GRID, (at) => (isNew(at) ? 1 : null));
    for (const client of namespace === "data" ? ["cart", "invoicing"] : []) {
      await store.scrape(`pg_stat_activity_count{${labels},application_name="${client}"}`, GRID, () => 5);
    }
  }
  return store.url;
}

/** `config` is further TOML. A test can delay the source's answers by setting `hold` to a function of the request. */
export async function startSharedSite(context, config = "") {
  const url = await serveTeams(context);
  const site = {};
  const source = await startWatchedSource(context, async (request) => {
    await site.hold?.(request);
    // A scan may still be running when Prometheus stops at the end of the tests.
    return fetch(`${url}${request.path}?${request.form}`).catch(() => 502);
  });
  let groups = 0;
  return Object.assign(site, await startAlertServer(context, describeSource("metrics", "prometheus", source) + config), {
    source,
    /** Opens a new incident for an alert of the shop, unless `labels` say otherwise. */
    fire(name, labels = {}) {
      groups += 1;
      const group = buildGroup(name, { labels: { env: "prod", namespace: "shop", ...labels }, started: FAULT + 300 + groups });
      return site.notify({ ...group, groupKey: `group ${groups}` });
    },
    /** Returns the lines once nothing is being scanned or counted. */
    settle: (slug, viewer = site.ada) =>
      until(`the scope of ${slug}`, async () => {
        const lines = await (await viewer.get(`/rpc/scope-lines?slug=${slug}`)).json();
        return !lines.is_pending && lines;
      }, 60_000),
    /** The recorded scope, with the `names` of its members and its `author`. */
    async loadScope(slug) {
      const { value: scope, stamp } = (await site.loadState(slug)).alerts.scope;
      return { ...scope, author: stamp.by, names: scope.members.map(({ namespace, service }) => service ?? namespace).sort() };
    },
  });
}
