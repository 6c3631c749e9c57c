// The calls that the benchmark of proportion times, by the interface through which users make them.

import process from "node:process";
import { ALL_APPENDICES } from "../../../tests/browser/desk.mjs";
import { waitForIdle } from "../../../tests/support/idle.mjs";
import { readCpuMs, timeCommand } from "./cpu-clock.mjs";

export const INTERFACES = /** @type {const} */ (["Page", "REST", "MCP", "Export", "Command line"]);
/** Background work may wait for a slow source. */
export const IDLE_LIMIT_MS = 300_000;

/** @typedef {typeof INTERFACES[number]} Interface */
/**
 * @typedef {object} Site One incident on a running server, and its clients.
 * @property {{ address: string, pid: number, data: string }} server
 * @property {string} slug
 * @property {ReturnType<typeof import("../../../tests/browser/desk.mjs").desk>} person
 * @property {(path: string, body?: object) => Promise<any>} api Calls a REST route.
 * @property {(path: string, body?: object) => Promise<any>} rest Calls a REST route of the incident.
 * @property {(tool: string, args?: object) => Promise<unknown>} mcp
 */
/** @typedef {{ through: Interface, name: string, measure: (site: Site) => Promise<number> }} Call `measure` returns CPU milliseconds. */

/** @type {(through: Interface, name: string, send: (site: Site) => Promise<unknown>) => Call} */
function request(through, name, send) {
  /** @param {Site} site */
  async function measure(site) {
    await waitForIdle(site.server, IDLE_LIMIT_MS);
    const before = readCpuMs(site.server.pid);
    await send(site);
    return readCpuMs(site.server.pid) - before;
  }
  return { through, name, measure };
}

/** @type {typeof request} A write also pays for the background work that it starts. */
export const write = (through, name, send) => request(through, name, (site) => send(site).then(() => waitForIdle(site.server, IDLE_LIMIT_MS)));

/** @type {(site: Site, path: string) => Promise<unknown>} */
const download = async ({ person }, path) => (await person.get(path)).arrayBuffer();

/** @type {(path: string, name?: string) => Call} */
export const page = (path, name = path) => request("Page", name, (site) => download(site, `/i/${site.slug}/${path}`.replace(/\/$/, "")));

/** @type {(endpoint: string, params?: string) => Call} What an open page requests to stay current. */
export const refresh = (endpoint, params = "") => request("Page", `rpc/${endpoint}`, (site) => download(site, `/rpc/${endpoint}?slug=${site.slug}${params}`));

/** @type {(path: string) => Call} */
export const rest = (path) => request("REST", path, (site) => site.rest(`/${path}`));

/** @type {(tool: string, args?: object) => Call} */
export const mcp = (tool, args) => request("MCP", tool, (site) => site.mcp(tool, { incident: site.slug, ...args }));

/** @type {(path: string, kind: string) => Call[]} The list of one kind of item, over REST and MCP. */
export const list = (path, kind) => [rest(path), mcp("list_items", { kind })];

/** @type {(path: string) => Call} */
export const file = (path) => request("Export", path.replace(/\?.*/, ""), (site) => download(site, `/i/${site.slug}/${path}`));

/** @type {(...args: string[]) => Call} */
const command = (...args) => ({
  through: "Command line",
  name: args.join(" "),
  measure: ({ server, slug }) => timeCommand([String(process.env.INQUEST_BIN), ...args, slug, "--data", server.data]),
});

/** Every feature is timed through these, in this order. The overview comes first, so it pays for loading the incident. */
export const COMMON_CALLS = [
  page("", "overview"),
  ...["wall", "timeline", "hypotheses", "post-mortem", "brief", "people", "s/metrics", "state"].map((path) => page(path)),
  refresh("overview-screen"),
  refresh("room"),
  refresh("timeline-series"),
  refresh("report-screen", "&profile=internal"),
  ...["briefing", "search?text=broker", "post-mortem/outline"].map(rest),
  mcp("get_briefing"),
  mcp("search", { text: "broker" }),
  mcp("get_outline"),
  ...["post-mortem.md", `post-mortem.html?${ALL_APPENDICES}`, "post-mortem.tar", "post-mortem.json", "timeline.csv", "s/metrics/findings.md"].map(file),
  request("Export", "note", (site) => site.rest("/exports/note")),
  command("export"),
  command("export", "--format", "json"),
  command("verify"),
];
