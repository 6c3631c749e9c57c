// The first look of the namespace `shop`, whose logs and traces lie among those of staging and of another team.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { hydrated } from "../browser/demo.mjs";
import { until } from "../browser/desk.mjs";
import { serveSamples } from "../browser/prometheus.mjs";
import { startSource } from "../browser/stub.mjs";
import { findBarriers, launchBrowser } from "../browser/support.mjs";
import { buildGroup, startAlertServer } from "../support/alerts.mjs";
import { connect, describeSource } from "../support/connected.mjs";
import { startSolo } from "../support/forms.mjs";
import { SECOND, imitateJaeger } from "../support/jaeger.mjs";
import { at } from "./diagnosis-cases.mjs";
import { line, repeat, serveDocuments } from "./log-scan.mjs";

const START = Date.parse(at("13:00")) / 1000;
const FAULT = 1200;
const END = 1800;
const ERRORS = 20;
const WINDOW = { stream: "other", from: at("13:20"), to: at("13:25") };
const PLACES = {
  own: { namespace: "shop", service: "cart", env: "production" },
  stagingCluster: { namespace: "shop", service: "cart", env: "staging" },
  stagingNamespace: { namespace: "shop-staging", service: "cart", env: "production" },
  namesake: { namespace: "mail", service: "cart", env: "production" },
};
const TOOL = { namespace: "tools", service: "shipit", env: "production" };

const shipFluentBit = ({ namespace, service, env }) => ({ kubernetes: { namespace_name: namespace, container_name: service }, env });
const mapAs = (type, ...fields) => Object.fromEntries(fields.map((field) => [field, { type }]));
/** Filebeat's template maps the fields of all its modules, used or not. These look like a stage, and sort before those in use. */
const UNUSED_BY_FILEBEAT = [
  ...["azure.platformlogs.Environment", "checkpoint.dlp_watermark_profile", "checkpoint.inspection_profile", "data_stream.namespace"],
  ...["fortinet.firewall.profile", "fortinet.firewall.stage", "juniper.srx.profile", "juniper.srx.profile_name"],
];
const SHIPPERS = {
  Filebeat: {
    ship: ({ namespace, service, env }) => ({ kubernetes: { namespace, container: { name: service }, labels: { env } } }),
    properties: mapAs("keyword", ...UNUSED_BY_FILEBEAT, "kubernetes.namespace", "kubernetes.container.name", "kubernetes.labels.env"),
  },
  ECS: {
    ship: ({ namespace, service, env }) => ({ kubernetes: { namespace }, service: { name: service, environment: env }, cluster: { name: "search" } }),
    properties: mapAs("keyword", "kubernetes.namespace", "service.name", "service.environment", "orchestrator.cluster.name"),
  },
  "Fluent Bit, as text": { ship: shipFluentBit, properties: mapAs("text", "kubernetes.namespace_name", "kubernetes.container_name", "env") },
  "A team's own names": { ship: ({ namespace, service, env }) => ({ meta: { ns: namespace, svc: service, deploy_tier: env }, mongo: { ns: "orders" } }) },
  OpenTelemetry: {
    ship: ({ namespace, service, env }) => ({ resource: { attributes: { "k8s.namespace.name": namespace, "service.name": service, "deployment.environment.name": env } } }),
  },
};

function writeSamples() {
  const targets = [["shop", "cart"], ["shop-staging", "cart"], ["cache", "redis"], ...repeat(110, (n) => [`team${n}`, `app${n}`])];
  const write = (series, value) => repeat(END / 30, (n) => `${series} ${value(30 * n)} ${START + 30 * n}\n`).join("");
  const up = targets.map(([namespace, job], n) => write(`up{namespace="${namespace}",job="${job}",instance="10.0.0.${n}:80"}`, () => 1));
  return `${up.join("")}${write('depth{namespace="shop",job="cart"}', (secs) => (secs < FAULT ? 3 : 500))}# EOF\n`;
}

const prometheus = await serveSamples(writeSamples());
after(() => prometheus.stop());

/** Every place logs the same error, and changes a flag that is named after it. */
function writeLines(ship) {
  const write = (secs, message, place, fields) => line(secs, message, { service: undefined, host: undefined, ...ship(place), ...fields });
  const evict = (namespace, name) => write(FAULT - 50, "Low on memory", TOOL, { reason: "Evicted", involvedObject: { kind: "Pod", namespace, name } });
  return [
    ...Object.entries(PLACES).flatMap(([name, place]) => [
      ...repeat(END / 20, (n) => write(20 * n, `served in ${n} ms`, place)),
      ...repeat(ERRORS, (n) => write(FAULT + 30 + n, "the till is jammed", place, { level: "error" })),
      write(FAULT - 40, `Flag ${name}_beta changed from false to true`, place),
    ]),
    write(FAULT - 30, "Deployed cart 2.0.0", TOOL),
    write(FAULT - 20, "Deployed cart 3.0.0 to staging", TOOL),
    write(FAULT - 10, "Deployed golf-cart 4.0.0", TOOL),
    write(FAULT - 300, "Node n1 is unschedulable", TOOL, { reason: "NodeNotSchedulable", involvedObject: { kind: "Node", name: "n1" } }),
    evict("shop", "cart-0"),
    evict("mail", "sorter-0"),
  ];
}

/** `source` is the TOML of the source "other". */
async function runFirstLook(t, source, places = { env: "prod", cluster: "eu" }) {
  const site = await startAlertServer(t, `[[source]]\nname = "metrics"\n${describeSource("prometheus", prometheus.url)}\n[[source]]\nname = "other"\n${source}\n`);
  const labels = { namespace: "shop", job: "cart", ...places };
  const slug = await site.notify(buildGroup("Deep", { labels, started: START + FAULT + 120, base: prometheus.url }));
  await site.waitForEnd(slug, 90_000);
  const call = (path, body) => site.api.call(`/incidents/${slug}${path}`, body);
  const { view, services } = (await (await site.ada.get(`/rpc/changes?slug=${slug}`)).json()).view;
  return { site, slug, call, view, services, result: await call("/analyses/changes") };
}

/** Scans all of the source "other", after which the scope no longer speaks for it. */
async function checkUnscopedScan(call) {
  const listWarnings = async () => (await call("/briefing")).scope.warnings ?? [];
  assert.deepEqual(await listWarnings(), []);
  await call("/analyses/queries", { analysis: "changes", ...WINDOW });
  assert.match((await listWarnings()).join(), /scan of other/);
}

for (const [name, { ship, properties }] of Object.entries(SHIPPERS)) {
  test(`${name}: only the scope's lines and changes are leads`, async (t) => {
    const { view, services, result } = await runFirstLook(t, await serveDocuments(t, writeLines(ship), properties));
    const expected = [/own_beta/, /cart 2\.0\.0/, /n1 was cordoned/, /^cart had 1 pod evicted/];
    const titles = result.changes.map(({ title }) => title);
    assert.deepEqual(titles.map((title) => expected.findIndex((pattern) => pattern.test(title))).sort(), [0, 1, 2, 3], titles.join("\n"));
    assert.deepEqual(view.patterns.map(({ pattern }) => pattern.current.count), [ERRORS]);
    assert.equal(services.gaps, undefined);
  });
}

test("a lead's link and query keep the scope, which the explorer can remove", async (t) => {
  const { site, slug, call, result } = await runFirstLook(t, await serveDocuments(t, writeLines(shipFluentBit)));
  const browser = await launchBrowser();
  t.after(() => browser.close());
  const { page } = await site.open(browser, site.ada, `/i/${slug}/changes`);
  const waitForTotal = (total) => page.locator(".log-summary .figure").getByText(String(total), { exact: true }).waitFor();
  const remove = page.getByRole("button", { name: "Remove filter Incident's scope" });
  const everywhere = ERRORS * Object.keys(PLACES).length;
  await page.goto(`${site.address}/i/${slug}/s/other`);
  await remove.waitFor();
  await page.goto(`${site.address}/i/${slug}/changes`);
  await hydrated(page);
  await page.locator('a[data-run*="jammed"]:visible').first().click();
  await waitForTotal(ERRORS);
  assert.deepEqual(await findBarriers(page), []);
  await remove.click();
  await waitForTotal(everywhere);
  await page.getByRole("button", { name: "Limit to scope" }).click();
  await waitForTotal(ERRORS);

  const count = async (query) => (await call("/queries", { ...WINDOW, query })).data.hits;
  assert.equal(await count(result.patterns[0].query), ERRORS);
  assert.equal(await count("jammed"), everywhere);
  await checkUnscopedScan(call);
  const unscoped = await until("the scan", () => call("/analyses/changes").then((changes) => !changes.pending && changes));
  assert.equal(unscoped.patterns[0].count, everywhere);
});

test("a source that cannot be narrowed says so, and its timing makes no lead", async (t) => {
  const lines = writeLines(({ env }) => ({ env })).filter(({ reason }) => !reason);
  const { site, slug, view, services, result } = await runFirstLook(t, await serveDocuments(t, lines));
  assert.deepEqual(Object.keys(services.gaps), ["other"]);
  for (const path of ["", "/changes"]) assert.match(await (await site.ada.get(`/i/${slug}${path}`)).text(), /could not be narrowed/);
  assert.deepEqual(result.changes.map(({ title }) => title), ["“Deployed cart 2.0.0”"]);
  assert.equal(view.patterns.length, 1);
  assert.doesNotMatch(view.scans.find(({ source }) => source === "other").coverage, /scope/);
  assert.doesNotMatch(JSON.stringify(services.order), /jammed/);
});

test("a deploy counts for a service that only logs inside the scope, unless every team has one of that name", async (t) => {
  const write = (secs, message, namespace, service) => line(secs, message, { service, kubernetes: { namespace } });
  const writers = [["shop", "cart"], ["shop", "stock-sync"], ["shop", "worker"], ...repeat(5, (n) => [`team${n}`, "worker"])];
  const lines = [
    ...writers.flatMap((writer) => repeat(END / 60, (n) => write(60 * n, "batch done", ...writer))),
    ...["stock-sync", "worker"].map((name) => write(FAULT - 30, `Deployed ${name} 2.0.0`, "tools", "shipit")),
  ];
  const { result } = await runFirstLook(t, await serveDocuments(t, lines));
  assert.deepEqual(result.changes.map(({ title }) => title), ["“Deployed stock-sync 2.0.0”"]);
});

test("an alert without an environment gets a warning where the lines have several", async (t) => {
  const { services } = await runFirstLook(t, await serveDocuments(t, writeLines(shipFluentBit)), {});
  assert.match(services.gaps.other, /field env has several/);
});

test("the overview of an incident in staging says so if the lines do not name their place", async (t) => {
  const lines = writeLines((place) => ({ kubernetes: shipFluentBit(place).kubernetes }));
  const { site, slug, call, services } = await runFirstLook(t, await serveDocuments(t, lines), { cluster: "staging" });
  assert.match(await (await site.ada.get(`/i/${slug}`)).text(), /could not be narrowed to staging/);
  assert.match((await call("/briefing")).scope.warnings.join(), /could not be narrowed to staging/);
  assert.equal(services.gaps, undefined, "the scan itself is complete");
});

test("more fields of places than one request can list are a gap, and the likeliest still keep staging out", async (t) => {
  const unused = mapAs("keyword", ...repeat(700, (n) => `appliance${n}_profile`));
  const { view, services } = await runFirstLook(t, await serveDocuments(t, writeLines(shipFluentBit), unused));
  assert.match(services.gaps.other, /too many fields/);
  assert.deepEqual(view.patterns.map(({ pattern }) => pattern.current.count), [ERRORS]);
});

test("traces are compared within the scope, which gains the callee that only they show", async (t) => {
  const places = [...Object.values(PLACES), { namespace: "team1", service: "app1", env: "production" }];
  const traces = repeat(END, (secs) => {
    const place = places[secs % places.length];
    const resource = { "k8s.namespace.name": place.namespace, "deployment.environment.name": place.env };
    const duration = place !== PLACES.own && secs > FAULT ? 900_000 : 10_000;
    const root = { start: (START + secs) * SECOND, service: place.service, operation: "GET /", kind: "server", duration, tags: {}, resource };
    const lookup = { ...root, operation: "GET", kind: "client", duration: 1000, tags: { "db.system": "redis", "server.address": "redis.cache.svc" } };
    return { id: String(secs + 1).padStart(32, "0"), spans: [root, lookup] };
  });
  const [answer, searched] = [imitateJaeger(traces), new Set()];
  const jaeger = await startSource((request, response) => {
    const url = new URL(request.url, "http://127.0.0.1");
    if (url.pathname === "/api/traces") searched.add(url.searchParams.get("service"));
    const { status, body } = answer(url);
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  });
  t.after(() => jaeger.close());
  const { site, slug, call, view, services } = await runFirstLook(t, describeSource("jaeger", jaeger.address));
  assert.deepEqual([...searched], ["cart"]);
  assert.equal(services.comparisons[0].status, "complete");
  const signals = services.services.flatMap((row) => row.signals);
  assert.deepEqual(signals.filter(({ family, shift }) => family === "Traces" && shift.score > 0), []);
  assert.match(view.scans[0].matchers, /namespace=~"cache\|shop"/);
  assert.equal((await site.listRuns(slug)).filter(({ source }) => source === "other").length, 2);
  await startSolo(site.ada, slug);
  await checkUnscopedScan(call);
});

test("an old index does not decide the type of today's fields", async (t) => {
  const sources = [
    await serveDocuments(t, [line(-365 * 86_400, "started")]),
    await serveDocuments(t, repeat(6, (n) => line(n, "delivered")), mapAs("keyword", "service")),
  ];
  const index = sources.map((source) => source.match(/index = "(.+)"/)[1]).join(",");
  const { ada, slug } = await connect(t, { logs: describeSource("search", process.env.LAB_SEARCH, `index = "${index}"`) });
  const task = JSON.stringify({ top_values: { field: "service" } });
  const { evidence } = await ada.send("explore", { slug, stream: "logs", task, from: at("13:00"), to: at("13:10") });
  const { content, notices } = await (await ada.get(`/rpc/exploration?slug=${slug}&evidence=${evidence}`)).json();
  assert.deepEqual([content.values.values, notices], [[{ value: "mail", count: 6 }], []]);
});
