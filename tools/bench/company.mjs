// What a first look finds and costs on sources that a company shares, beside the same incident alone. Part of `cargo xtask bench`.
//
// Alone, with a lab that it starts, or with a running search engine:
// INQUEST_BIN=$PWD/target/release/inquest node tools/bench/company.mjs [SEARCH_URL]

import process from "node:process";
import { fileURLToPath } from "node:url";
import { until } from "../../tests/browser/desk.mjs";
import { openFromAlert } from "../../tests/browser/recordings.mjs";
import { restClient } from "../../tests/support/agents.mjs";
import { buildGroup } from "../../tests/support/alerts.mjs";
import { judgeLeads, serveCompany } from "../../tests/support/company.mjs";
import { startLab } from "../../tests/support/lab.mjs";
import { GOALS, printFigure } from "./goals.mjs";
import { readCpuSeconds, readPeakMib } from "./usage.mjs";

/** @typedef {import("./goals.mjs").Report} Report */
/** @typedef {Omit<Awaited<ReturnType<typeof serveCompany>>, "incidents" | "services"> & { incidents: { blind_cutoff: string }[], services: string[] }} Company */
/** @typedef {Awaited<ReturnType<typeof judgeLeads>> & { samples: number, cpuSeconds: number, seconds: number, peakMib: number }} Look */

const RECORDINGS = ["rides", "kafka-live", "clinic"];
const ALONE = ["--layers"];
const MEDIUM = ["--seed", "7", "--series", "80000", "--lines", "80000"];
const LARGE = ["--seed", "7", "--series", "1030000", "--lines", "360000", "--deploy-minutes", "5"];
const ALERTING_TEAMS = 10;

/** @type {(company: Company) => Promise<Look[]>} */
async function lookAtIncidents(company) {
  const looks = [];
  for (const [index, incident] of company.incidents.entries()) {
    company.counter.samples = 0;
    const cpuBefore = await readCpuSeconds([company.prometheusPid]);
    const server = await openFromAlert(incident, company.sources);
    try {
      // The overview then counts the changes and alerts elsewhere.
      await until("the counts elsewhere", async () => !(await (await server.ada.get(`/rpc/scope-lines?slug=${server.slug}`)).json()).is_pending);
      const cpuSeconds = (await readCpuSeconds([company.prometheusPid])) - cpuBefore;
      const cost = { samples: company.counter.samples, cpuSeconds, seconds: server.seconds, peakMib: await readPeakMib(server.pid) };
      looks.push({ ...cost, ...(await judgeLeads(server, company, index)) });
    } finally {
      await server.stop();
    }
  }
  return looks;
}

/** @type {(company: Company) => Promise<number>} */
async function timeAlertsOfTeams(company) {
  const incident = company.incidents[0];
  const server = await openFromAlert(incident, company.sources);
  const api = restClient(server.address, server.token);
  /** @type {(service: string) => Promise<void>} */
  const investigate = async (service) => {
    const labels = { namespace: service.split("-")[0], service };
    const expression = `sum by (namespace, service) (rate(http_requests_total{service="${service}"}[1m])) > 0`;
    const group = buildGroup(`Busy ${service}`, { expression, labels, started: Date.parse(incident.blind_cutoff) / 1000 - 180 });
    const { incident: slug } = await api.call("/webhooks/alertmanager", group);
    const hasEnded = async () => !(await (await server.ada.get(`/rpc/overview-alert?slug=${slug}`)).json()).is_running;
    await until(`the first look at ${service}`, hasEnded, 600_000);
  };
  const services = company.services.filter((name) => name.endsWith("-api")).slice(0, ALERTING_TEAMS);
  const start = performance.now();
  try {
    await Promise.all(services.map(investigate));
    return (performance.now() - start) / 1000;
  } finally {
    await server.stop();
  }
}

/** @type {(report: Report, name: string, looks: { alone: Look, medium: Look, large: Look }) => void} */
function compare(report, name, { alone, medium, large }) {
  for (const [size, look] of Object.entries({ "100,000": medium, "a million": large })) {
    const lost = Number(alone.hasTrigger && !look.hasTrigger) + Number(alone.hasMechanism && !look.hasMechanism);
    report(`${name} among ${size} series: lost or foreign leads`, lost + look.foreign.length, "leads", GOALS.lostOrForeignLeads);
    if (lost + look.foreign.length > 0) console.log(look.texts.join("\n"));
  }
  const subject = `${name} among a million series`;
  report(`${subject}: trigger and mechanism`, Number(large.hasTrigger) + Number(large.hasMechanism), "of 2");
  report(`${subject}: ${large.samples} samples`, large.samples / alone.samples, "times those alone", GOALS.sharedSamplesRatio);
  report(`${subject}: samples`, large.samples / medium.samples, "times those among 100,000", GOALS.sharedSamplesGrowth);
  report(`${subject}: ${large.cpuSeconds.toFixed(1)} s of Prometheus's CPU`, large.cpuSeconds / alone.cpuSeconds, "times that alone", GOALS.sharedCpuRatio);
  report(`${subject}: ${large.seconds.toFixed(1)} s until all leads`, large.seconds / alone.seconds, "times as long as alone", GOALS.sharedSecondsRatio);
  report(`${subject}: peak memory`, large.peakMib, "MiB", GOALS.sharedMib);
}

/** @type {(report: Report, searchUrl: string) => Promise<void>} */
async function measureRecordings(report, searchUrl) {
  for (const recording of RECORDINGS) {
    /** @type {(flags: string[]) => Promise<Look[]>} */
    const measure = async (flags) => {
      const company = await serveCompany(recording, searchUrl, flags);
      try {
        const looks = await lookAtIncidents(company);
        if (flags === LARGE && recording === RECORDINGS[0]) {
          report("the first looks of ten teams among a million series", await timeAlertsOfTeams(company), "s", GOALS.tenTeamsSeconds);
        }
        return looks;
      } finally {
        await company.stop();
      }
    };
    const [alone, medium, large] = [await measure(ALONE), await measure(MEDIUM), await measure(LARGE)];
    for (const index of alone.keys()) {
      compare(report, `${recording} ${index + 1}`, { alone: alone[index], medium: medium[index], large: large[index] });
    }
  }
}

/** @type {(report: Report) => Promise<void>} */
export async function measureCompany(report) {
  const lab = await startLab("clinic");
  await measureRecordings(report, lab.searchUrl).finally(lab.stop);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await (process.argv[2] ? measureRecordings(printFigure, process.argv[2]) : measureCompany(printFigure));
}
