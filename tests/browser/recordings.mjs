// The recorded applications of tests/samples, and their incidents as the on-call engineer met them: from the alert alone.

import { fileURLToPath } from "node:url";
import { createToken, restClient } from "../support/agents.mjs";
import { until } from "./desk.mjs";
import { serveArchive } from "./prometheus.mjs";
import { sample, startRoom } from "./stub.mjs";

export const RECORDINGS = ["shop", "shop-2", "tickets", "parcels"];

/** The name of the source of metrics, as in the configuration that the lab writes. */
export const METRICS = "prometheus-main";

/** The incidents in a recording's truth.json, each with the `webhook` that paged for it. */
export async function listIncidents(recording) {
  const { incidents } = JSON.parse(await sample(`${recording}/truth.json`));
  const addWebhook = async (incident, index) => ({ ...incident, webhook: JSON.parse(await sample(`${recording}/alert-${index + 1}.json`)) });
  return Promise.all(incidents.map(addWebhook));
}

/** A real Prometheus with a recording's metrics. Returns `{ url, stop }`. */
export function serveMetrics(recording) {
  return serveArchive(fileURLToPath(new URL(`../samples/${recording}/tsdb.tar.gz`, import.meta.url)));
}

export const describeMetrics = ({ url }) => `[[source]]\nname = "${METRICS}"\nkind = "prometheus"\nurl = "${url}"\n`;

/** A git source with a recording's history, which goes on past its incidents. */
export function describeCode(recording) {
  return `[[source]]\nname = "code"\nkind = "git"\nurl = "${fileURLToPath(new URL(`../samples/${recording}/repo.bundle`, import.meta.url))}"\n`;
}

/** The environment of a server whose clock stands still at `time`. It needs libfaketime. */
export function freezeClock(time) {
  return {
    LD_PRELOAD: "/usr/$LIB/faketime/libfaketimeMT.so.1",
    FAKETIME: time.replace("T", " ").replace("Z", ""),
    FAKETIME_DONT_FAKE_MONOTONIC: "1",
    TZ: "UTC",
  };
}

/**
 * Starts Inquest with `sources` (TOML), posts the incident's webhook and waits for the first look. A first look ends its windows at the current
 * time, so the clock stands at the blind cutoff, which hides the fix. Returns the server, with the `slug`, a `token` and a `rest` client of that
 * incident, the overview's `alert`, and the `seconds` from the webhook to the leads.
 */
export async function openFromAlert(incident, sources) {
  const server = await startRoom(`[api]\nrequests_per_minute = 1000000\n[alerts]\nfirst_pass = true\n${sources}`, METRICS, freezeClock(incident.blind_cutoff));
  try {
    const token = createToken(server.data, "Alerts", { user: "Ada" });
    const start = performance.now();
    const { incident: slug } = await restClient(server.address, token).call("/webhooks/alertmanager", incident.webhook);
    const loadResult = async () => {
      const alert = await (await server.ada.get(`/rpc/overview-alert?slug=${slug}`)).json();
      return !alert.is_running && alert;
    };
    const alert = await until("the end of the first look", loadResult, 180_000);
    const seconds = (performance.now() - start) / 1000;
    const rest = restClient(server.address, token, `/incidents/${slug}`);
    const { scans } = await rest.call("/analyses/changes");
    const isPastCutoff = ({ window }) => Date.parse(window.to) > Date.parse(incident.blind_cutoff);
    if (scans.some(isPastCutoff)) throw new Error("the server's clock did not stop; install libfaketime");
    return { ...server, slug, token, rest, alert, seconds };
  } catch (error) {
    await server.stop();
    throw error;
  }
}

/** Scans `streams` in a new solo incident of the server. `windows` has `from`, `to` and any other fields of a scan. Returns its `slug`, its `rest` client and the data of its `page`. */
export async function scanStreams(server, streams, windows) {
  const sources = Object.fromEntries(streams.map((stream, index) => [`sources[${index}]`, stream]));
  const slug = await server.ada.send("start-incident", { title: "Recorded", severity: "2", onset: windows.from, description: "", labels: "", streams: "", solo: "on", ...sources });
  const rest = restClient(server.address, createToken(server.data, slug, { user: "Ada" }), `/incidents/${slug}`);
  for (const stream of streams) await rest.call("/analyses/queries", { analysis: "changes", stream, ...windows });
  await until("the end of the scans", async () => !(await rest.call("/analyses/changes")).pending, 120_000);
  const { view: page } = await (await server.ada.get(`/rpc/changes?slug=${slug}`)).json();
  return { slug, rest, page };
}
