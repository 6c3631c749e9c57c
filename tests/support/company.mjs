// Serves a recording among other teams' telemetry, and judges the leads of its incidents. See tests/samples/company.

import { execFile } from "node:child_process";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { gunzipSync } from "node:zlib";
import { serveGenerated } from "../browser/prometheus.mjs";
import { describeMetrics } from "../browser/recordings.mjs";
import { sample, startSource } from "../browser/stub.mjs";
import { imitateJaeger, readOtlp } from "./jaeger.mjs";
import { CHAINS, listEvents, loadServices } from "./order.mjs";

const GENERATOR = fileURLToPath(new URL("../samples/company/estate.py", import.meta.url));
/** `CHAINS` knows these triggers by their kind and time. */
const RIDES_TRIGGERS = [/driver-payouts/, /locations.*1\.9\.0/, /drain|cordon/i];
/** The names that only staging, the neighbouring recordings and the cluster's own components have. */
const NEIGHBOURS = /staging|\bstg-|-stg|-rc1|\bother-|larkpost|parcel|invoice-|(rating|shipment|tracking|notification)-service|scan-ingest|edge-gateway|apiserver|kubelet|\bpool-\d/;
/** The clinic runs on virtual machines, so its team declares its scope. */
const CLINIC_SCOPE = `[[scope]]\nalerts = { job = ["booking-web", "rabbitmq"] }\nlabels = 'instance=~".*clinic.example.*"'\n`;

/** Passes requests on to a Prometheus, and adds up the `samples` that it reports for them. */
export async function startCounter(url) {
  const counter = { samples: 0 };
  const source = await startSource(async (request, response, body) => {
    const target = new URL(request.url, url);
    if (target.pathname.startsWith("/api/v1/query")) target.searchParams.set("stats", "all");
    const headers = { "content-type": "application/x-www-form-urlencoded" };
    const answer = await fetch(target, { method: request.method, headers, body: body || undefined }).catch(() => undefined);
    const text = (await answer?.text()) ?? "";
    counter.samples += Number(text.match(/"totalQueryableSamples":(\d+)/)?.[1] ?? 0);
    response.writeHead(answer?.status ?? 502, { "content-type": "application/json" }).end(text);
  });
  return Object.assign(counter, source);
}

async function serveTraces(recording) {
  const answer = imitateJaeger(readOtlp(gunzipSync(await sample(`${recording}/traces.otlp.jsonl.gz`)).toString()));
  return startSource((request, response) => {
    const { status, body } = answer(new URL(request.url, "http://127.0.0.1"));
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  });
}

/** Runs the generator with `flags`. Returns what it says about the company, and the configuration of its `sources`. */
export async function serveCompany(recording, searchUrl, flags) {
  let about = { incidents: [], services: [] };
  const prometheus = await serveGenerated(async (folder) => {
    await promisify(execFile)("python3", [GENERATOR, recording, folder, ...flags], { env: { ...process.env, ES_URL: searchUrl } });
    about = JSON.parse(await readFile(join(folder, "estate.json"), "utf8"));
  });
  const counter = await startCounter(prometheus.url);
  const traces = recording === "rides" ? await serveTraces(recording) : undefined;
  const sources = [
    describeMetrics({ url: counter.address }),
    `[[source]]\nname = "logs"\nkind = "search"\nurl = "${searchUrl}"\nindex = "${about.index}"\n`,
    traces ? `[[source]]\nname = "traces"\nkind = "jaeger"\nurl = "${traces.address}"\n` : "",
    recording === "clinic" && about.layers.length > 0 ? CLINIC_SCOPE : "",
  ];
  async function stop() {
    counter.close();
    traces?.close();
    await prometheus.stop();
  }
  return Object.assign(about, { sources: sources.join(""), counter, prometheusPid: prometheus.pid, stop });
}

/** Judges the whole list of leads of the company's incident at `index`, including what the overview folds away. */
export async function judgeLeads(server, company, index) {
  const { trigger = RIDES_TRIGGERS[index], mechanism } = CHAINS[company.recording][index];
  const teams = (company.services ?? []).map((service) => `${service.split("-")[0]}-`);
  const isForeign = ({ text }) => NEIGHBOURS.test(text) || teams.some((team) => text.includes(team));
  const leads = listEvents((await loadServices(server)).order)
    .filter(({ page }) => !page?.includes("playbook"))
    .map(({ change, service, title, sentences }) => ({ change, text: [service, title, ...sentences.map(({ text }) => text)].join(" | ") }));
  const own = leads.filter((lead) => !isForeign(lead));
  return {
    hasTrigger: own.some(({ text }) => trigger.test(text)),
    hasMechanism: own.some(({ change, text }) => !change && mechanism.test(text)),
    foreign: leads.filter(isForeign).map(({ text }) => text),
    texts: leads.map(({ text }) => text),
  };
}
