// A small application that can be broken and fixed, with a real Prometheus and Alertmanager, all on loopback.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { mkdtemp, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { startSource } from "../browser/stub.mjs";
import { findFirst } from "../browser/support.mjs";
import { describeSource, startAlertServer } from "./alerts.mjs";

const REQUEST_INTERVAL_MS = 50;

/** Serves 20 orders a second. `deploy(version, isBroken)` restarts it, after which it has no series for a status until that occurs. */
export async function startShop(context) {
  let [release, counts, orders] = [{ version: "1.0.0", isBroken: false, started: Date.now() }, new Map(), 0];
  const server = await startSource((request, response) => {
    if (request.url === "/metrics") {
      const lines = [...counts].map(([code, count]) => `http_requests_total{handler="/orders",code="${code}"} ${count}`);
      lines.push(`shop_build_info{version="${release.version}"} 1`, `process_start_time_seconds ${release.started / 1000}`);
      return response.end(`# TYPE http_requests_total counter\n${lines.join("\n")}\n`);
    }
    const code = release.isBroken && (orders += 1) % 2 ? 500 : 200;
    counts.set(code, (counts.get(code) ?? 0) + 1);
    response.writeHead(code).end();
  });
  // A request that is under way when the server closes fails, which does not matter.
  const traffic = setInterval(() => fetch(`${server.address}/orders`).then((response) => response.arrayBuffer(), () => {}), REQUEST_INTERVAL_MS);
  context.after(() => [clearInterval(traffic), server.close()]);
  return {
    address: server.address,
    /** Returns the time in seconds. */
    deploy(version, isBroken) {
      [release, counts] = [{ version, isBroken, started: Date.now() }, new Map()];
      return release.started / 1000;
    },
  };
}

async function startProgram(context, program, folder, flags) {
  const server = spawn(program, [...flags, "--web.listen-address=127.0.0.1:0"], { cwd: folder, stdio: ["ignore", "ignore", "pipe"] });
  const ended = once(server, "exit");
  context.after(() => server.kill() && ended);
  return new Promise((resolve, reject) => {
    createInterface({ input: server.stderr }).on("line", (line) => {
      const address = line.match(/address=(127\.0\.0\.1:[1-9]\d*)/);
      if (address) resolve(`http://${address[1]}`);
    });
    ended.then(() => reject(new Error(`${program} exited before it listened`)), reject);
  });
}

/** Sends every notification to `webhook`, a `webhook_config`. Returns its address. */
export async function startAlertmanager(context, folder, webhook) {
  const route = { receiver: "inquest", group_by: ["alertname"], group_wait: "0s", group_interval: "1s" };
  await writeFile(join(folder, "alertmanager.yml"), JSON.stringify({ route, receivers: [{ name: "inquest", webhook_configs: [webhook] }] }));
  return runAlertmanager(context, folder);
}

/** Runs Alertmanager with the `alertmanager.yml` in `folder`. Returns its address. */
export function runAlertmanager(context, folder) {
  return startProgram(context, findFirst("prometheus-alertmanager", "alertmanager"), folder, ["--config.file=alertmanager.yml", "--storage.path=alerts", "--cluster.listen-address="]);
}

/** Scrapes the shop every `interval`, and alerts when over 5% of the orders in `range` fail. Returns its address. */
async function startPrometheus(context, folder, { shop, alertmanager, interval, range }) {
  const share = `sum by (job) (rate(http_requests_total{code=~"5.."}[${range}])) / sum by (job) (rate(http_requests_total[${range}]))`;
  const rule = { alert: "OrdersFail", expr: `${share} > 0.05`, for: interval, labels: { severity: "page" }, annotations: { summary: "Orders fail" } };
  const toTargets = (address) => ({ static_configs: [{ targets: [new URL(address).host] }] });
  const config = {
    global: { scrape_interval: interval, evaluation_interval: interval },
    rule_files: ["rules.yml"],
    alerting: { alertmanagers: [toTargets(alertmanager)] },
    scrape_configs: [{ job_name: "shop", ...toTargets(shop) }],
  };
  await writeFile(join(folder, "rules.yml"), JSON.stringify({ groups: [{ name: "shop", rules: [rule] }] }));
  await writeFile(join(folder, "prometheus.yml"), JSON.stringify(config));
  return startProgram(context, "prometheus", folder, ["--config.file=prometheus.yml", "--storage.tsdb.path=tsdb", `--rules.alert.resend-delay=${interval}`]);
}

/** The shop, its monitoring, a chat, and Inquest with first looks. `timing` has Prometheus's `interval` and the rule's `range`. */
export async function startLiveSite(context, timing) {
  const folder = await mkdtemp(join(tmpdir(), "inquest-live-"));
  let site;
  // Alertmanager needs an address before Inquest, which needs that of Prometheus, has one.
  const relay = await startSource(async (_, response, body) => response.writeHead((await site.api.send("/webhooks/alertmanager", body)).status).end());
  const shop = await startShop(context);
  const alertmanager = await startAlertmanager(context, folder, { url: relay.address });
  const prometheus = await startPrometheus(context, folder, { shop: shop.address, alertmanager, ...timing });
  context.after(() => [relay.close(), rmSync(folder, { recursive: true })]);
  site = await startAlertServer(context, describeSource("metrics", "prometheus", { address: prometheus }));
  return Object.assign(site, { shop, prometheus });
}
