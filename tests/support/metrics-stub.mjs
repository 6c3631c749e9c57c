// A source of metrics with names that no exporter would write, and commands that read a configuration.

import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { scratchFolder } from "./operator.mjs";
import { startSource } from "../browser/stub.mjs";

export const describeMetricsSource = (url) => `[[source]]\nname = "metrics"\nkind = "prometheus"\nurl = "${url}"\n`;

/** Lists and returns all of `series`, which are sets of labels, whichever of them a scan asks for. Each rises steadily. Other queries find nothing. */
export async function startMetricsStub(series) {
  const sizes = new Map();
  for (const { __name__: name } of series) sizes.set(name, (sizes.get(name) ?? 0) + 1);
  let requests = 0;
  function answer(path, params) {
    if (path.endsWith("/values")) return [...sizes.keys()];
    if (path.endsWith("/labels")) return [...new Set(series.flatMap(Object.keys))];
    if (!path.endsWith("/query_range")) return path.endsWith("/query") ? { resultType: "vector", result: [] } : {};
    const [start, end] = ["start", "end"].map((name) => Number(params.get(name)) || Date.parse(params.get(name)) / 1000);
    const step = parseFloat(params.get("step"));
    const times = Array.from({ length: Math.floor((end - start) / step) + 1 }, (_, index) => start + index * step);
    const query = params.get("query");
    let result = [];
    if (query.startsWith("count by (__name__)")) {
      result = [...sizes].map(([name, size]) => ({ metric: { __name__: name }, values: [[start, String(size)]] }));
    } else if (query.startsWith("last_over_time({__name__")) {
      result = series.map((metric) => ({ metric, values: times.map((time) => [time, String(Math.floor(time) - 1.7e9)]) }));
    }
    return { resultType: "matrix", result };
  }
  const source = await startSource((request, response, body) => {
    requests += 1;
    const url = new URL(request.url, "http://stub");
    const data = answer(url.pathname, body ? new URLSearchParams(body) : url.searchParams);
    response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify({ status: "success", data }));
  });
  return { ...source, countRequests: () => requests };
}

/** Runs `inquest` with `config`, the text of a configuration file. Unlike `inquest()`, it lets a stub of this process answer. */
export async function runWithConfig(t, config, args) {
  const file = join(await scratchFolder(t), "inquest.toml");
  await writeFile(file, config);
  return new Promise((resolve) => {
    execFile(process.env.INQUEST_BIN, [...args, "--config", file], (error, stdout, stderr) => resolve({ code: error ? error.code : 0, output: stdout + stderr }));
  });
}
