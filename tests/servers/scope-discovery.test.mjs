// The scope that an alert gets in companies of different shapes.
//
// One Prometheus holds them all, each on a day of its own. A series may have a `probe` label, which Inquest does not know. A case lists
// the probes that its scope must select.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { until } from "../browser/desk.mjs";
import { FAULT, buildGroup, describeSource, startAlertServer, startWatchedSource } from "../support/alerts.mjs";
import { startRuleStore } from "../support/rule-store.mjs";

const ASKS = "undecided";
const WITH_NAMES_ONLY = "a source that demands the name of a metric";
const DAY = 86_400;
const repeat = (count, build) => Array.from({ length: count }, (_, index) => build(index)).flat();
/** More targets than Inquest reads whole. */
const crowd = (describe) => repeat(101, (index) => `${describe(`team${index % 20}`)} instance=10.1.0.${index}:80`);
const service = (labels, probe) => [`up ${labels}`, `depth ${labels} probe=${probe}`];
const pod = (namespace, name) => `namespace=${namespace} job=${name} service=${name} pod=${name}-0 instance=${name}-${namespace}:80`;
const call = (labels, address) => `http_client_request_duration_seconds_count ${labels} server_address=${address}`;
const KUBERNETES = crowd((team) => `up namespace=${team} job=${team}-api`);

const NGINX = pod("ingress-nginx", "controller");
const route = (namespace, name, status) =>
  `nginx_ingress_controller_requests ${NGINX} ingress=${namespace}-web host=${namespace}.example exported_namespace=${namespace} exported_service=${name} status=${status} probe=to-${namespace}`;
const TRAEFIK = pod("kube-system", "traefik");
const backend = (namespace) => `traefik_service_requests_total ${TRAEFIK} exported_service=${namespace}-api-80@kubernetes code=200 probe=to-${namespace}`;
const ENVOY = pod("envoy-gateway-system", "envoy-proxy");
const sidecar = (namespace, name) => `namespace=${namespace} job=envoy-stats pod=${name}-0 instance=${name}-${namespace}:15090`;
const GATEWAY = sidecar("istio-system", "istio-ingressgateway");
const meshCall = (from, namespace, name, status) =>
  `istio_requests_total ${from} reporter=source destination_workload=${name} destination_workload_namespace=${namespace} response_code=${status} probe=to-${namespace}`;
const machine = (job, instance) => `env=prod cluster=main job=${job} instance=${instance}`;

/** A case gives the alert's `labels`, `rule` and `sender`, a person's `edit`, and the expected `scope` and `probes`. */
const COMPANIES = {
  "one job for all pods, and staging in another cluster": {
    series: [
      crowd((team) => `up k8s_cluster=eu stage=live job=pods kubernetes_namespace=${team} app=${team}-api`),
      service("k8s_cluster=eu stage=live job=pods kubernetes_namespace=books app=cart instance=a:80", "live"),
      service("k8s_cluster=lab stage=stg job=pods kubernetes_namespace=books app=cart instance=b:80", "staging"),
    ],
    cases: [
      { labels: "k8s_cluster=eu job=pods kubernetes_namespace=books", scope: "books in eu", probes: "live" },
      { labels: "app=cart", scope: "books in live", probes: "live" },
      { labels: "app=cart instance=b:80", scope: "whole in stg", probes: "staging" },
      { rule: 'sum(depth{stage!="live",app="cart"})', scope: "whole in stg", probes: "staging" },
      { labels: "app=cart", edit: { labels: 'stage="stg"' }, scope: "books in stg", probes: "staging" },
      { labels: "job=pods", scope: "books in live", probes: "live" },
      { labels: "job=pods", rule: "sum(unrecorded)", scope: `${ASKS} in live` },
      { labels: "job=pods", rule: "sum(up)", scope: `${ASKS} in live` },
    ],
  },
  "two production clusters": {
    series: ["prod-eu", "prod-us", "staging-eu"].map((cluster) => service(`cluster=${cluster} ${pod("books", "cart")}`, cluster)),
    cases: [
      { labels: "namespace=books", scope: ASKS },
      { rule: 'sum(depth{cluster="prod-us"})', scope: "whole in prod-us", probes: "prod-us" },
    ],
  },
  "a label on staging alone": {
    series: [service("job=cart instance=a:80", "live"), service("env=staging job=cart instance=b:80", "staging")],
    cases: [{ labels: "job=cart", scope: "whole in prod", probes: "live" }],
  },
  "an environment that only the alerts name": {
    series: ["up job=cart instance=a:80", ["www", "blog"].map((site) => `depth job=cart instance=a:80 site=${site} probe=${site}`)],
    cases: [{ labels: "job=cart deployment_environment=production site=www", scope: "whole in production", probes: "blog www" }],
  },
  "a database with a label that the alerts have as an external one": {
    series: [KUBERNETES, service(pod("books", "cart"), "cart"), `up ${pod("books", "search")}`, `health ${pod("books", "search")} cluster=catalog probe=search`],
    cases: [
      { labels: "namespace=books job=cart cluster=prod-eu", scope: "books in prod-eu", probes: "cart search" },
      { labels: "namespace=books job=cart cluster=prod-eu", rule: "sum(unrecorded)", scope: "books in prod-eu", probes: "cart search" },
    ],
  },
  "federated series, whose targets are elsewhere": {
    series: ["up job=federate instance=a:9090", ["prod", "staging"].map((env) => `depth env=${env} job=cart probe=${env}`)],
    cases: [{ labels: "env=prod job=cart", scope: "whole in prod", probes: "prod" }],
  },
  "two spellings of production": {
    series: [["prod", "cart"], ["Production", "redis"], ["staging", "cart"]].map(([env, job]) => service(`env=${env} job=${job} instance=${env}:80`, env)),
    cases: [
      { labels: "env=prod job=cart", scope: "whole in prod", probes: "Production prod" },
      { labels: "team=books", scope: "whole in Production", probes: "Production prod" },
      { labels: "env=staging job=cart", sender: "production", scope: "whole in staging", probes: "staging" },
    ],
  },
  "charts that all have the same components": {
    series: ["books", ...repeat(36, (index) => `team${index}`)].map((team) =>
      ["api", "worker", "scheduler"].map((component) =>
        service(`job=pods namespace=${team} app=${team} component=${component} instance=${team}-${component}:80`, team === "books" ? component : "other"),
      ),
    ),
    cases: [{ labels: "namespace=books app=books component=api", scope: "books", probes: "api scheduler worker" }],
  },
  "OpenTelemetry with the namespace on every series": {
    series: [
      crowd((team) => `target_info k8s_namespace_name=${team} job=${team}/api`),
      ["target_info", "depth probe=cart"].map((name) => `${name} k8s_namespace_name=books job=books/cart instance=0`),
    ],
    cases: [{ labels: "job=books/cart", scope: "books", probes: "cart" }],
  },
  "OpenTelemetry with the namespace on target_info alone": {
    series: [
      crowd((team) => `target_info k8s_namespace_name=${team} job=${team}/api`),
      ["target_info k8s_namespace_name=books", "depth probe=cart"].map((name) => `${name} job=cart instance=0`),
    ],
    cases: [{ labels: "job=cart", scope: "cart", probes: "cart" }],
  },
  "shared namespaces for databases and monitoring": {
    series: [
      KUBERNETES,
      ["books", "books-dev"].map((namespace) => service(pod(namespace, "cart"), namespace)),
      ["mail", "maps"].map((namespace) => service(pod(namespace, "api"), namespace)),
      call(pod("books", "cart"), "db0.data.svc.cluster.local"),
      call(pod("books", "cart"), "team1-api.unscraped.svc.cluster.local"),
      repeat(8, (index) => [`up ${pod("data", `db${index}`)}`, `container_threads job=kubelet namespace=data pod=db${index}-0 probe=db${index}`]),
      "container_threads job=kubelet namespace=books pod=cart-0",
      ["node-exporter", "kube-state-metrics"].map((name) => `up ${pod("monitoring", name)}`),
    ],
    cases: [
      { labels: "service=cart team=dev", scope: "books data/db0", probes: "books db0" },
      { labels: "job=kube-state-metrics namespace=mail pod=api-0", scope: "mail", probes: "mail" },
      { rule: 'sum(depth{namespace="books-dev"})', scope: "books-dev", probes: "books-dev" },
      { labels: "service=api", scope: "mail maps", probes: "mail maps" },
      { labels: "service=api", rule: "sum(unrecorded)", scope: ASKS },
      { labels: pod("monitoring", "node-exporter"), scope: ASKS },
      { labels: "job=kube-state-metrics node=pool-1", scope: ASKS },
    ],
  },
  "ingress-nginx": {
    series: [
      KUBERNETES,
      `up ${NGINX}`,
      ["books", "books-staging", "mail", "maps"].map((namespace) => [`up ${pod(namespace, "api")}`, route(namespace, "api", 200)]),
      route("books", "api", 503),
    ],
    cases: [
      { labels: "namespace=ingress-nginx", scope: "books ingress-nginx", probes: "to-books" },
      { labels: "namespace=ingress-nginx host=mail.example", scope: "ingress-nginx mail", probes: "to-mail" },
      { labels: "namespace=ingress-nginx exported_namespace=books-staging exported_service=api", scope: "books-staging ingress-nginx", probes: "to-books-staging" },
      { rule: "sum(nginx_ingress_controller_requests)", scope: "books ingress-nginx", probes: "to-books" },
      { labels: "host=mail.example", rule: "sum by (host) (nginx_ingress_controller_requests)", scope: "ingress-nginx mail", probes: "to-mail" },
      { labels: "ingress=maps-web", rule: "sum by (ingress) (nginx_ingress_controller_requests)", scope: "ingress-nginx maps", probes: "to-maps" },
      { labels: "namespace=ingress-nginx", edit: { "members[]": '{"namespace":"maps"}' }, scope: "books ingress-nginx maps", probes: "to-books to-maps" },
    ],
  },
  "a small cluster whose ingress also serves staging": {
    series: [`up ${NGINX}`, ["books", "books-staging"].map((namespace) => [`up ${pod(namespace, "api")}`, route(namespace, "api", 200)])],
    cases: [
      { labels: "namespace=books", scope: "whole", probes: "to-books" },
      { labels: "namespace=books-staging", scope: "whole", probes: "to-books-staging" },
    ],
  },
  "Traefik among the cluster's own services": {
    series: [
      KUBERNETES,
      [TRAEFIK, pod("kube-system", "coredns"), pod("kube-system", "metrics-server")].map((labels) => `up ${labels}`),
      ["books", "books-staging", "mail-room"].map((namespace) => [`up ${pod(namespace, "api")}`, backend(namespace)]),
    ],
    cases: [
      { labels: "namespace=kube-system job=traefik exported_service=books-api-80@kubernetes", scope: "books kube-system/traefik", probes: "to-books" },
      { labels: "namespace=kube-system job=traefik exported_service=mail-room-api-80@kubernetes", scope: "kube-system/traefik mail-room", probes: "to-mail-room" },
      { labels: "exported_service=books-api-80@kubernetes", rule: "sum by (exported_service) (traefik_service_requests_total)", scope: "books kube-system/traefik", probes: "to-books" },
    ],
  },
  "Traefik whose backends keep the label service": {
    series: [
      KUBERNETES,
      `up ${pod("traefik", "traefik")}`,
      ["books", "mail"].map((team) => [`up ${pod(team, "api")}`, `traefik_service_requests_total ${pod("traefik", "traefik")} service=${team}-api-80@kubernetes code=200`]),
    ],
    cases: [{ labels: "service=books-api-80@kubernetes", rule: "sum by (service) (traefik_service_requests_total)", scope: "books traefik" }],
  },
  "Envoy Gateway": {
    series: [
      KUBERNETES,
      [ENVOY, pod("books", "cart"), pod("mail", "sender")].map((labels) => `up ${labels}`),
      ["books/cart", "mail/sender"].map((name) => `envoy_cluster_upstream_rq_xx ${ENVOY} envoy_cluster_name=httproute/${name}/rule/0 probe=${name}`),
    ],
    cases: [
      {
        labels: "envoy_cluster_name=httproute/books/cart/rule/0",
        rule: "sum by (envoy_cluster_name) (envoy_cluster_upstream_rq_xx)",
        scope: "books envoy-gateway-system",
        probes: "books/cart",
      },
    ],
  },
  Istio: {
    series: [
      KUBERNETES,
      [GATEWAY, pod("istio-system", "istiod"), sidecar("books", "cart"), sidecar("depot", "stock"), sidecar("mail", "sender")].map((labels) => `up ${labels}`),
      meshCall(GATEWAY, "books", "cart", 503),
      meshCall(GATEWAY, "mail", "sender", 200),
      `istio_requests_total ${sidecar("books", "cart")} reporter=destination destination_service=cart.books.svc.cluster.local response_code=200`,
      meshCall(sidecar("books", "cart"), "depot", "stock", 200),
    ],
    cases: [
      { labels: "destination_workload=cart destination_workload_namespace=books", scope: "books depot", probes: "to-depot" },
      { labels: "destination_service=cart.books.svc.cluster.local", rule: 'sum by (destination_service) (istio_requests_total{reporter="destination"})', scope: "books depot" },
      { labels: "destination_service=cart.books.svc.cluster.local", rule: "sum(unrecorded)", scope: "books depot" },
      { labels: "namespace=istio-system", scope: "books depot istio-system", probes: "to-books to-depot" },
    ],
  },
  "machines that all have the same environment and cluster": {
    series: [
      crowd((team) => `up env=prod cluster=main job=${team}`),
      service(machine("team0", "web-1:80"), "other"),
      [machine("agent", "mq-1:8125"), machine("node", "mq-1:9100"), machine("kafka", "mq-1:9404"), machine("lag", "tools:9308")].map((labels) => `up ${labels}`),
      `kafka_server_replicamanager_leadercount ${machine("kafka", "mq-1:9404")} probe=broker`,
      `kafka_consumergroup_members ${machine("lag", "tools:9308")} consumergroup=scorer probe=group`,
    ],
    cases: [
      { labels: machine("kafka", "mq-1:9404"), scope: "kafka lag in main prod", probes: "broker group", clients: ["scorer"] },
      { labels: machine("node", "mq-1:9100"), scope: `${ASKS} in main prod` },
    ],
  },
  [WITH_NAMES_ONLY]: {
    series: [
      KUBERNETES,
      service(pod("books", "cart"), "cart"),
      repeat(8, (index) => service(pod("data", `db${index}`), `db${index}`)),
      `pg_stat_activity_count ${pod("data", "db0")} application_name=cart`,
      [`up ${pod("kube-system", "kubelet")}`, "container_threads job=kubelet namespace=books pod=cart-0 probe=container"],
    ],
    cases: [{ labels: "namespace=books job=cart", scope: "books data/db0", probes: "cart container db0", isComplete: true }],
  },
  "few targets with very many series": {
    series: ["books", "mail"].map((name) => [service(pod(name, "api"), name), `scrape_samples_post_metric_relabeling ${pod(name, "api")}`]),
    cases: [{ labels: "namespace=books", scope: "books", probes: "books" }],
  },
};

const store = await startRuleStore({ after }, [{ name: "Unused", expr: "up < 0", holdSecs: 0 }]);
const parseLabels = (text) => Object.fromEntries([...text.matchAll(/(\w+)=(\S+)/g)].map((match) => match.slice(1)));
const findFault = (company) => FAULT + Object.keys(COMPANIES).indexOf(company) * DAY;

function write(line, fault) {
  const [name] = line.split(" ");
  function valueAt(at) {
    if (name === "depth") return at > fault ? 500 : 3;
    if (name.startsWith("scrape_samples")) return 200_000;
    if (!line.includes("=503")) return 1;
    // The store adds up only the rates of a `_total`.
    return name.endsWith("_total") ? Number(at > fault) : Math.max(0, at - fault);
  }
  const labels = Object.entries(parseLabels(line)).map(([label, value]) => `${label}="${value}"`);
  return store.scrape(`${name}{${labels}}`, { start: fault - 1800, end: fault + 1500, step: 60 }, valueAt);
}

for (const [company, { series }] of Object.entries(COMPANIES)) {
  for (const line of series.flat(Infinity)) await write(line, findFault(company));
}

/** On the day of `WITH_NAMES_ONLY`, it refuses what Google's managed Prometheus refuses. */
const source = await startWatchedSource({ after }, ({ path, form, query }) => {
  const isStrict = Math.abs((form.get("end") ?? form.get("time")) - findFault(WITH_NAMES_ONLY)) < DAY / 2;
  const nameless = query.replaceAll(/"(?:[^"\\]|\\.)*"/g, '""').match(/(?<![\w:]){[^}]*}/g) ?? [];
  if (isStrict && nameless.some((selector) => !selector.includes('__name__="'))) {
    return Response.json({ status: "error", errorType: "bad_data", error: "series selector must specify an exact metric name" }, { status: 400 });
  }
  // A scan may still be running when Prometheus stops at the end of the tests.
  return fetch(`${store.url}${path}?${form}`).catch(() => 502);
});
const site = await startAlertServer({ after }, describeSource("metrics", "prometheus", source));

const waitForScope = (slug) =>
  until(`the scope of ${slug}`, async () => {
    const scope = (await site.loadState(slug)).alerts?.scope?.value;
    return scope?.contents && !scope.contents.is_outdated && scope;
  }, 60_000);

function describe({ extent, members, places }) {
  const names = members.map((member) => [member.namespace, member.service].filter(Boolean).join("/"));
  return [names.sort().join(" ") || extent, places.map(({ value }) => value).join(" ")].filter(Boolean).join(" in ");
}

async function listProbes(slug, time) {
  const { scope } = await site.api.call(`/incidents/${slug}/briefing`);
  const query = `count by (probe) ({probe!="", ${scope?.matchers ?? ""}})`;
  const { data } = await (await fetch(`${store.url}/api/v1/query?${new URLSearchParams({ query, time })}`)).json();
  return data.result.map(({ metric }) => metric.probe).sort().join(" ");
}

let alerts = 0;
for (const [company, { cases }] of Object.entries(COMPANIES)) {
  for (const { labels = "", rule = "sum(depth)", sender, edit, ...expected } of cases) {
    test(`${company}: ${labels} ${rule}${edit ? ", edited," : ""} gives ${expected.scope}`, async () => {
      const started = findFault(company) + 300;
      alerts += 1;
      const group = buildGroup(`Alert${alerts}`, { expression: `${rule} > 100`, labels: parseLabels(labels), started });
      const { incident: slug } = await site.api.call(`/webhooks/alertmanager${sender ? `?sender=${sender}` : ""}`, group);
      await site.waitForEnd(slug, 60_000);
      if (edit) await site.ada.send("change-scope", { slug, ...edit });
      const scope = await waitForScope(slug);
      assert.equal(describe(scope), expected.scope);
      if (expected.probes) assert.equal(await listProbes(slug, started), expected.probes);
      if (expected.isComplete) assert.equal(scope.contents.is_incomplete, false);
      if (expected.clients) assert.deepEqual(scope.contents.clients, expected.clients);
    });
  }
}
