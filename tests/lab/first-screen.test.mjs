// The list of leads of the recorded incidents, from their alerts alone. Metrics and logs are on real servers, and traces on a stand-in.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import process from "node:process";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";
import { serveSamples } from "../browser/prometheus.mjs";
import { describeCode, describeMetrics, listIncidents, openFromAlert, serveMetrics } from "../browser/recordings.mjs";
import { sample, startSource } from "../browser/stub.mjs";
import { launchBrowser } from "../browser/support.mjs";
import { imitateJaeger, readOtlp } from "../support/jaeger.mjs";
import { CHAINS, GOALS, judgeEvents, listEvents, loadServices, lookAtOverview } from "../support/order.mjs";

const WITH_TRACES = ["tickets", "parcels", "rides"];
const BULK_LINES = 4000;
const unpack = async (name) => gunzipSync(await sample(name)).toString();

/** Loads the lines into a new index of the lab's search engine. */
async function serveLogs(text) {
  const index = `recorded-${randomUUID()}`;
  const url = `${process.env.LAB_SEARCH}/${index}`;
  const lines = text.trim().split("\n");
  for (let start = 0; start < lines.length; start += BULK_LINES) {
    const body = lines.slice(start, start + BULK_LINES).map((line) => `{"index":{}}\n${line}\n`).join("");
    const response = await fetch(`${url}/_bulk?refresh=true`, { method: "POST", headers: { "content-type": "application/x-ndjson" }, body });
    assert.equal((await response.json()).errors, false);
  }
  const source = `[[source]]\nname = "logs"\nkind = "search"\nurl = "${process.env.LAB_SEARCH}"\nindex = "${index}"\ntime_field = "@timestamp"\n`;
  return { source, stop: () => fetch(url, { method: "DELETE" }) };
}

async function serveTraces(text) {
  const answer = imitateJaeger(readOtlp(text));
  const server = await startSource((request, response) => {
    const { status, body } = answer(new URL(request.url, "http://127.0.0.1"));
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  });
  return { source: `[[source]]\nname = "traces"\nkind = "jaeger"\nurl = "${server.address}"\n`, stop: () => server.close() };
}

/** Calls `use` with the configuration of a running `prometheus` and of the recording's logs and traces, which pass through `rewrite`. */
async function withSources(recording, prometheus, rewrite, use) {
  const servers = [{ source: describeMetrics(prometheus), stop: prometheus.stop }];
  try {
    servers.push(await serveLogs(rewrite(await unpack(`${recording}/logs.ndjson.gz`))));
    if (WITH_TRACES.includes(recording)) servers.push(await serveTraces(rewrite(await unpack(`${recording}/traces.otlp.jsonl.gz`))));
    return await use(servers.map(({ source }) => source).join(""));
  } finally {
    for (const server of servers) await server.stop();
  }
}

test("the first screens have the trigger and the mechanism, and little else", async (t) => {
  const browser = await launchBrowser();
  t.after(() => browser.close());
  const outcomes = [];
  for (const [recording, chains] of Object.entries(CHAINS)) {
    await withSources(recording, await serveMetrics(recording), String, async (telemetry) => {
      const sources = telemetry + describeCode(recording);
      for (const [index, incident] of (await listIncidents(recording)).entries()) {
        const { events, hidden, overlaps } = await lookAtOverview(browser, incident, sources);
        outcomes.push({ name: `${recording} ${index + 1}`, hidden, overlaps, titles: events.map(({ title }) => title), ...judgeEvents(events, incident, chains[index]) });
      }
    });
  }
  const misses = outcomes.filter(({ isMet }) => !isMet);
  assert.ok(outcomes.length - misses.length >= GOALS.incidents, JSON.stringify(misses, null, 1));
  assert.deepEqual(outcomes.filter(({ unconnected }) => unconnected.length > GOALS.unconnected), []);
  assert.deepEqual(outcomes.filter(({ hidden, overlaps }) => hidden.length > 0 || overlaps.length > 0), []);
});

/** They also sort differently, so that no tie is broken by a name. */
const NAMES = { locations: "whereabouts", pricing: "fares", payments: "billing", trips: "journeys", dispatch: "matcher", "mobile-api": "zeta-edge", quotes: "offers", payouts: "wages", kestrel: "heron", "prod-eu1": "live-us2" };
const SHIFT_SECS = -(9 * 24 + 5) * 3600;

function rename(text) {
  const replace = (word) => {
    const name = NAMES[word.toLowerCase()];
    return word[0] === word[0].toLowerCase() ? name : name[0].toUpperCase() + name.slice(1);
  };
  return text.replace(new RegExp(`\\b(${Object.keys(NAMES).join("|")})\\b`, "gi"), replace).replaceAll("10.42.", "10.77.");
}

function disguise(text) {
  const shiftDate = (time) => new Date(Date.parse(`${time}Z`) + SHIFT_SECS * 1000).toISOString().slice(0, time.length);
  const shiftNanos = (_, key, nanos) => `${key}${BigInt(nanos) + BigInt(SHIFT_SECS) * 1_000_000_000n}`;
  return rename(text).replace(/\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d/g, shiftDate).replace(/(UnixNano": ?")(\d+)/g, shiftNanos);
}

function disguiseIncident(incident) {
  const copy = structuredClone(incident);
  for (const alert of copy.webhook.alerts) {
    const url = new URL(alert.generatorURL);
    url.searchParams.set("g0.expr", rename(url.searchParams.get("g0.expr")));
    alert.generatorURL = url.href;
  }
  return JSON.parse(disguise(JSON.stringify(copy)));
}

/** All series of a recording in the hour before `end`, as Prometheus returns them. */
async function readSeries(recording, end) {
  const prometheus = await serveMetrics(recording);
  try {
    const response = await fetch(`${prometheus.url}/api/v1/query?${new URLSearchParams({ query: '{__name__=~".+"}[1h]', time: end })}`);
    return (await response.json()).data.result;
  } finally {
    await prometheus.stop();
  }
}

function disguiseSeries({ metric: { __name__, ...labels }, values }) {
  // The start of a process is a time too.
  const offset = /_(time|timestamp)_seconds$/.test(__name__) && Number(values[0][1]) > 1e9 ? SHIFT_SECS : 0;
  const shift = ([time, value]) => [time + SHIFT_SECS, offset ? Number(value) + offset : value];
  const renamed = Object.entries(labels).map(([label, value]) => [label, rename(value)]);
  return { metric: { __name__, ...Object.fromEntries(renamed) }, values: values.map(shift) };
}

/** Gauges of an exporter that nothing uses. Each jumps a hundredfold at a time of its own, so some do just before an onset. */
function makeNoise(times) {
  return Array.from({ length: 40 }, (_, index) => ({
    metric: { __name__: `greenhouse_sensor_${index}_level`, job: "greenhouse", instance: "10.9.9.9:9100" },
    values: times.map((time, step) => [time, (1 + ((step * 7 + index) % 5)) * (step > (times.length * index) / 40 ? 100 : 1)]),
  }));
}

function writeOpenMetrics(series) {
  const lines = series.flatMap(({ metric: { __name__, ...labels }, values }) => {
    const selector = Object.entries(labels).map(([label, value]) => `${label}=${JSON.stringify(value)}`).join(",");
    return values.map(([time, value]) => `${__name__}{${selector}} ${value} ${time.toFixed(3)}\n`);
  });
  return `${lines.join("")}# EOF\n`;
}

test("other names, other times and a noisy exporter leave the events the same", async () => {
  const incidents = (await listIncidents("rides")).slice(0, 2);
  const series = await readSeries("rides", incidents.at(-1).blind_cutoff);
  const listAll = async (allSeries, rewrite, alerts) =>
    withSources("rides", await serveSamples(writeOpenMetrics(allSeries)), rewrite, async (sources) => {
      const events = [];
      for (const incident of alerts) {
        const server = await openFromAlert(incident, sources);
        const { order } = await loadServices(server).finally(() => server.stop());
        assert.ok(order.changed.length > 0 && order.moved.length > 0, incident.title);
        events.push(...listEvents(order).map(({ service, change, chart, at }) => ({ service, kind: (change ?? chart)?.kind, at })));
      }
      return events;
    });

  const plain = await listAll(series, String, incidents);
  const disguised = series.map(disguiseSeries);
  const longest = disguised.reduce((one, other) => (other.values.length > one.values.length ? other : one));
  const noise = makeNoise(longest.values.map(([time]) => time));
  const expected = plain.map((event) => ({ ...event, service: rename(event.service), at: event.at && event.at + SHIFT_SECS * 1e6 }));
  assert.deepEqual(await listAll([...disguised, ...noise], disguise, incidents.map(disguiseIncident)), expected);
});
