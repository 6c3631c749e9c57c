// Runs the suite against each server or agent program named on the command line, or all of them, and prints a table of the results.
// docs/reference/sources.md lists the tested servers.

import { test } from "node:test";
import { agentPrograms } from "./agent-programs.mjs";
import { alertRules } from "./alert-rules.mjs";
import { jaegers } from "./jaegers.mjs";
import { liveAlerts } from "./live-alerts.mjs";
import { mcpServers } from "./mcp-servers.mjs";
import { metricStores } from "./metric-stores.mjs";
import { prepareMetricChecks } from "./metrics.mjs";
import { recordings } from "./recordings.mjs";
import { searchEngines } from "./search-engines.mjs";
import { prepareSearchChecks } from "./searches.mjs";
import { prepareTraceChecks } from "./traces.mjs";

const COLUMNS = ["Health", "Outcomes", "Windows", "Languages", "Completion", "Options", "Diagnosis", "Explorer", "Replies", "Alerts", "Agents"];
const servers = { ...metricStores, ...searchEngines, recordings, ...jaegers, ...mcpServers, ...liveAlerts, ...alertRules, ...agentPrograms };
const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(servers);
const unknown = names.find((name) => !Object.hasOwn(servers, name));
if (unknown) {
  console.error(`There is no server "${unknown}". Choose from: ${Object.keys(servers).join(", ")}`);
  process.exit(2);
}

/** Runs each check as a subtest and returns the table cell. */
async function runChecks(t, checks) {
  const applicable = Object.entries(checks);
  let passed = 0;
  for (const [name, check] of applicable) await t.test(name, () => check().then(() => passed++));
  return `${passed}/${applicable.length}`;
}

const rows = [["Server", ...COLUMNS], Array(COLUMNS.length + 1).fill("---")];
for (const name of names) {
  const cells = {};
  await test(servers[name].title, async (t) => {
    const prepare = servers[name].prepare ?? (name in metricStores ? prepareMetricChecks : name in jaegers ? prepareTraceChecks : prepareSearchChecks);
    const checks = await prepare(t, servers[name]);
    for (const column of COLUMNS) cells[column] = checks[column] ? await runChecks(t, checks[column]) : "n/a";
  });
  rows.push([servers[name].title, ...COLUMNS.map((column) => cells[column] ?? "not run")]);
}
process.on("exit", () => console.log(`\n${rows.map((row) => `| ${row.join(" | ")} |`).join("\n")}`));
