// A real Kafka cluster on loopback: three brokers, a controller, their JMX exporters, and a Prometheus with alert rules.

import { execFile, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { closeSync, existsSync, openSync } from "node:fs";
import { mkdtemp, readFile, rename, rm, writeFile } from "node:fs/promises";
import { homedir, hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { until } from "../browser/desk.mjs";
import { EXPORTER_SETTINGS, LOG_SETTINGS, describeNode, describePrometheus } from "./kafka-settings.mjs";
import { findFreePort } from "./ports.mjs";

/** A broker has taken over three minutes to start on two overloaded cores. */
export const MAX_WAIT_MS = 360_000;

const POM = fileURLToPath(new URL("../kafka/pom.xml", import.meta.url));
const RULES = fileURLToPath(new URL("../samples/kafka-live/alert-rules.yml", import.meta.url));
const EXPORTER_JAR = "io.prometheus.jmx.jmx_prometheus_javaagent.jar";
const CLUSTER_ID = Buffer.from("inquest-test-lab").toString("base64url");
const LIGHT_JVM = ["-Xms64m", "-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"];
/** Each broker is the preferred leader of four partitions. */
const ASSIGNMENT = Array(2).fill("1:2:3,2:3:1,3:1:2,1:3:2,2:1:3,3:2:1").join(",");

/** Downloads the jars into the user's cache, once for each version of the POM. Returns their folder. */
async function fetchJars() {
  const digest = createHash("sha256").update(await readFile(POM)).digest("hex").slice(0, 12);
  const jars = join(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "inquest-lab", `kafka-${digest}`);
  if (existsSync(jars)) return jars;
  const partial = `${jars}.${process.pid}`;
  const goal = ["dependency:copy-dependencies", "-Dmdep.stripVersion", "-Dmdep.prependGroupId", `-DoutputDirectory=${partial}`];
  await promisify(execFile)("mvn", ["--quiet", "--batch-mode", "--file", POM, ...goal]);
  await rename(partial, jars);
  return jars;
}

/** Kafka's nodes must know each other's ports before they start. */
async function findFreeAddresses(count) {
  const ports = await Promise.all(Array.from({ length: count }, findFreePort));
  return ports.map((port) => `127.0.0.1:${port}`);
}

/** Runs programs in one folder. Each has a name, and its output is in `NAME.log`. */
class Programs {
  #started = new Map();

  constructor(folder) {
    this.folder = folder;
  }

  #spawn(name, [program, ...args]) {
    const log = openSync(join(this.folder, `${name}.log`), "w");
    const child = spawn(program, args, { cwd: this.folder, stdio: ["ignore", log, log] });
    closeSync(log);
    this.#started.set(name, { child, ended: once(child, "exit") });
    return this.#started.get(name);
  }

  #readOutput(name) {
    return readFile(join(this.folder, `${name}.log`), "utf8");
  }

  /** Returns the output once the program has ended. */
  async run(name, command) {
    const [code] = await this.#spawn(name, command).ended;
    const output = await this.#readOutput(name);
    if (code !== 0) throw new Error(`${name} failed:\n${output}`);
    return output;
  }

  /** Returns once the program has printed `readyText`. */
  async serve(name, command, readyText) {
    const { child } = this.#spawn(name, command);
    const isReady = async () => {
      const output = await this.#readOutput(name);
      if (child.exitCode !== null || child.signalCode) throw new Error(`${name} ended before it was ready:\n${output}`);
      return output.includes(readyText);
    };
    await until(`the start of ${name}`, isReady, MAX_WAIT_MS);
  }

  async kill(name) {
    const { child, ended } = this.#started.get(name);
    child.kill("SIGKILL");
    await ended;
  }

  async stop() {
    await Promise.allSettled([...this.#started.keys()].map((name) => this.kill(name)));
    await rm(this.folder, { recursive: true, force: true });
  }
}

/** Runs the brokers `kafka-1` to `kafka-3`, with twelve partitions of `orders`, until the test `context` ends. */
export async function startKafka(context) {
  const jars = await fetchJars();
  const programs = new Programs(await mkdtemp(join(tmpdir(), "inquest-kafka-")));
  context.after(() => programs.stop());

  const [prometheus, ...free] = await findFreeAddresses(9);
  const place = (id, name) => ({ id, name, address: free.pop(), exporter: free.pop() });
  const controller = place(9, "controller-9");
  const brokers = [1, 2, 3].map((id) => place(id, `kafka-${id}`));
  const nodes = [controller, ...brokers];
  const bootstrap = brokers.map(({ address }) => address).join(",");
  const files = {
    // Java looks up the machine's own name, which must not need a name server.
    hosts: `127.0.0.1 localhost ${hostname()}\n`,
    "log4j.properties": LOG_SETTINGS,
    "exporter.yml": EXPORTER_SETTINGS,
    "prometheus.yml": describePrometheus(brokers, controller, RULES),
    ...Object.fromEntries(nodes.map((node) => [`${node.name}.properties`, describeNode(node, controller)])),
  };
  for (const [name, text] of Object.entries(files)) await writeFile(join(programs.folder, name), text);

  const java = ["java", ...LIGHT_JVM, "-Djdk.net.hosts.file=hosts", "-cp", join(jars, "*")];
  const format = ({ name }) => programs.run(name, [...java, "kafka.tools.StorageTool", "format", "-t", CLUSTER_ID, "-c", `${name}.properties`]);
  const runTool = (tool, ...args) => programs.run(tool, [...java, `org.apache.kafka.tools.${tool}`, "--bootstrap-server", bootstrap, ...args]);
  function startNode({ name, exporter }) {
    const options = [`-javaagent:${join(jars, EXPORTER_JAR)}=${exporter}:exporter.yml`, "-Dlog4j.configuration=file:log4j.properties"];
    return programs.serve(name, [...java, ...options, "kafka.Kafka", `${name}.properties`], "Kafka Server started");
  }

  const url = `http://${prometheus}`;
  const callPrometheus = async (path) => (await (await fetch(`${url}/api/v1/${path}`)).json()).data;
  const waitFor = (query) => until(query, async () => (await callPrometheus(`query?${new URLSearchParams({ query })}`)).result.length, MAX_WAIT_MS);
  const waitUntilInSync = () => waitFor(`count(kafka_server_replicamanager_underreplicatedpartitions == 0) == ${brokers.length}`);

  await Promise.all(nodes.map(format));
  await Promise.all(nodes.map(startNode));
  await runTool("TopicCommand", "--create", "--topic", "orders", "--replica-assignment", ASSIGNMENT);
  const flags = ["--config.file=prometheus.yml", "--storage.tsdb.path=tsdb", `--web.listen-address=${prometheus}`, `--web.external-url=${url}`];
  await programs.serve("prometheus", ["prometheus", ...flags], "Server is ready");
  await waitUntilInSync();

  return {
    /** The address of Prometheus. */
    url,
    /** Holds each node's log. */
    folder: programs.folder,
    runTool,
    /** Waits until a PromQL query returns a series. */
    waitFor,
    kill: (name) => programs.kill(name),
    /** Starts a killed broker, and waits until its replicas are in sync. */
    async revive(name) {
      await startNode(brokers.find((broker) => broker.name === name));
      await waitUntilInSync();
    },
    elect: () => runTool("LeaderElectionCommand", "--election-type", "preferred", "--all-topic-partitions"),
    /** How many partitions each broker leads according to Kafka's own tool, as `{ name: count }`. */
    async countLeaders() {
      const listing = await runTool("TopicCommand", "--describe");
      return Object.fromEntries(brokers.map(({ id, name }) => [name, listing.split(`\tLeader: ${id}\t`).length - 1]));
    },
    /** Waits until a rule fires, and returns it as Prometheus lists it. */
    waitForAlert(name) {
      const find = async () => (await callPrometheus("rules")).groups.flatMap(({ rules }) => rules).find((rule) => rule.name === name && rule.state === "firing");
      return until(`the alert ${name}`, find, MAX_WAIT_MS);
    },
  };
}
