// A real Prometheus on loopback that serves stored samples and scrapes nothing.

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

const run = promisify(execFile);

/** The recording of a real Kafka cluster. Its INDEX.md holds the expected values. */
export const RECORDING = fileURLToPath(new URL("../samples/kafka-recording", import.meta.url));

/** Serves the recording of the Kafka cluster. Returns `{ url, stop }`. */
export function serveRecording() {
  return serveArchive(join(RECORDING, "prometheus-tsdb.tar.gz"));
}

/** Serves the folder `tsdb` of a `.tar.gz` file, and lists the rules in `ruleFiles`. Returns `{ url, stop }`. */
export function serveArchive(path, ruleFiles) {
  return serve((folder) => run("tar", ["xzf", path, "-C", folder]), "prometheus", ruleFiles);
}

/** Serves the folder `name` of a `.tar.gz` file, which may have native histograms, and lists the rule `groups`. Returns `{ url, stop }`. */
export function serveArchivedFolder(path, name, groups, program) {
  async function unpack(folder) {
    await run("tar", ["xzf", path, "-C", folder, `--transform=s,^${name},tsdb,`, name]);
    await writeFile(join(folder, "rules.yml"), JSON.stringify({ groups }));
  }
  return serve(unpack, program, ["rules.yml"], ["--enable-feature=native-histograms"]);
}

/** Serves what `create(folder)` leaves in `tsdb` and `rules.yml`: samples a minute apart, without staleness markers. Returns `{ url, stop }`. */
export function serveBackfill(create) {
  return serve(create, "prometheus", ["rules.yml"], ["--query.lookback-delta=59999ms"]);
}

/** Serves samples given as OpenMetrics text with timestamps. Returns `{ url, stop }`. */
export function serveSamples(openMetrics, program) {
  return serve(async (folder) => {
    await writeFile(join(folder, "samples.om"), openMetrics);
    await run("promtool", ["tsdb", "create-blocks-from", "--max-block-duration=486h", "openmetrics", "--quiet", "samples.om", "tsdb"], { cwd: folder });
  }, program);
}

/** Accepts remote writes of samples that are up to 30 days apart, and lists `rules` without running them. Returns `{ url, stop }`. */
export function serveWritable(rules) {
  const writeRules = (folder) => writeFile(join(folder, "rules.yml"), JSON.stringify({ groups: [{ name: "listed", interval: "100y", rules }] }));
  const flags = ["--web.enable-remote-write-receiver", "--storage.tsdb.min-block-duration=61d", "--storage.tsdb.max-block-duration=61d"];
  return serve(writeRules, "prometheus", ["rules.yml"], flags);
}

/** Serves the folder `tsdb` that `create(folder)` writes. Returns `{ url, pid, stop }`. */
export function serveGenerated(create) {
  return serve(create);
}

async function serve(createDatabase, program = "prometheus", ruleFiles = [], moreFlags = []) {
  const folder = await mkdtemp(join(tmpdir(), "inquest-prometheus-"));
  await createDatabase(folder);
  await writeFile(join(folder, "prometheus.yml"), JSON.stringify({ rule_files: ruleFiles }));
  const flags = ["--config.file=prometheus.yml", "--storage.tsdb.path=tsdb", "--storage.tsdb.retention.time=100y", "--web.listen-address=127.0.0.1:0"];
  const server = spawn(program, [...flags, ...moreFlags], { cwd: folder, stdio: ["ignore", "ignore", "pipe"] });
  const ended = once(server, "exit");
  const url = await new Promise((resolve, reject) => {
    let log = "";
    createInterface({ input: server.stderr }).on("line", (line) => {
      log += `${line}\n`;
      const address = log.match(/address=(127\.0\.0\.1:[1-9]\d*)/);
      if (address && log.includes("Server is ready")) resolve(`http://${address[1]}`);
    });
    ended.then(() => reject(new Error(`Prometheus exited before it was ready:\n${log}`)), reject);
  });
  return {
    url,
    pid: server.pid,
    async stop() {
      server.kill();
      await ended;
      await rm(folder, { recursive: true, force: true });
    },
  };
}
