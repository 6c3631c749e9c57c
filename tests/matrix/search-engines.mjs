// Elasticsearch and OpenSearch, run from their jars on Maven Central. `start` returns the server's URL.

import { execSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readFileSync, readdirSync, realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createCacheFolder, runTool, startProcess } from "./processes.mjs";

const read = (path) => readFileSync(new URL(path, import.meta.url), "utf8");

const labNode = {
  main: "org.elasticsearch.node.LabNode",
  sources: Object.fromEntries(["LabNode", "BundledPlugins", "GreetingPlugin"].map((name) => [name, read(`../../tools/lab/search/${name}.java`)])),
};
const classicNode = (product) => ({ main: "ClassicNode", sources: { ClassicNode: read("ClassicNode.java").replaceAll("org.elasticsearch", product) } });

/** ES|QL links against these classes, whose modules are not published. The tested commands do not call them. */
const placeholders = [
  ["dissect", "DissectParser", "{}"],
  ["dissect", "DissectException", "extends RuntimeException {}"],
  ["xpack.ml", "MachineLearning", "{}"],
  ["xpack.versionfield", "Version", "implements Comparable<Version> { public int compareTo(Version other) { return 0; } }"],
  ["xpack.esql.arrow", "ArrowResponse", "{ public static class Column {} }"],
  ["xpack.esql.arrow", "ArrowFormat", `implements MediaType {
    public static final ArrowFormat INSTANCE = new ArrowFormat();
    public String queryParameter() { return "arrow"; }
    public java.util.Set<HeaderValue> headerValues() { return java.util.Set.of(); }
  }`],
  ["xpack.kql.query", "KqlQueryBuilder", `{
    public static final ParseField CASE_INSENSITIVE_FIELD = new ParseField("a"), DEFAULT_FIELD_FIELD = new ParseField("b"), TIME_ZONE_FIELD = new ParseField("c");
  }`],
].map(([module, name, body]) => [name, `package org.elasticsearch.${module}; import org.elasticsearch.xcontent.*; public class ${name} ${body}`]);

const esqlNode = {
  ...labNode,
  sources: { ...labNode.sources, ...Object.fromEntries(placeholders) },
  plugins: ["org.elasticsearch.xpack.core.XPackPlugin", "org.elasticsearch.xpack.esql.plugin.EsqlPlugin"],
};

/** Tries JAVA_HOME, the JDK on the path, and those installed beside it. */
function findJdk(minVersion) {
  const onPath = join(realpathSync(execSync("command -v javac", { encoding: "utf8" }).trim()), "../..");
  const homes = [process.env.JAVA_HOME, onPath, ...readdirSync(join(onPath, "..")).map((name) => join(onPath, "..", name))];
  const readVersion = (home) => Number(readFileSync(join(home, "release"), "utf8").match(/JAVA_VERSION="(\d+)/)[1]);
  const jdk = homes.find((home) => home && existsSync(join(home, "bin/javac")) && readVersion(home) >= minVersion);
  if (!jdk) throw new Error(`this server needs JDK ${minVersion} or newer; set JAVA_HOME`);
  return jdk;
}

/** Returns the class path. */
function compile(profile, jdk, sources) {
  const pom = read("pom.xml");
  const folder = createCacheFolder(`${profile}-${createHash("sha256").update(JSON.stringify([jdk, pom, sources])).digest("hex").slice(0, 12)}`);
  if (!existsSync(join(folder, "complete"))) {
    writeFileSync(join(folder, "pom.xml"), pom);
    for (const name in sources) writeFileSync(join(folder, `${name}.java`), sources[name]);
    runTool(folder, "mvn", ["--quiet", "--batch-mode", "-P", profile, "dependency:copy-dependencies", "-DoutputDirectory=jars"]);
    runTool(folder, join(jdk, "bin/javac"), ["-d", "classes", "-cp", "jars/*", ...Object.keys(sources).map((name) => `${name}.java`)]);
    writeFileSync(join(folder, "complete"), "");
  }
  return `${folder}/classes:${folder}/jars/*`;
}

function startEngine(t, profile, { main, sources, plugins = [] }, minJdk = 17) {
  const jdk = findJdk(minJdk);
  const flags = ["-Xmx512m", "-XX:TieredStopAtLevel=1", "-cp", compile(profile, jdk, sources)];
  return startProcess(t, join(jdk, "bin/java"), (port, folder) => [...flags, main, port, folder, ...plugins], "/_cluster/health?wait_for_status=yellow");
}

export const searchEngines = {
  elasticsearch7: { title: "Elasticsearch 7.17", start: (t) => startEngine(t, "elasticsearch7", classicNode("org.elasticsearch")) },
  elasticsearch8: { title: "Elasticsearch 8.19", start: (t) => startEngine(t, "elasticsearch8", esqlNode), hasEsql: true },
  elasticsearch9: { title: "Elasticsearch 9.2", start: (t) => startEngine(t, "elasticsearch9", labNode, 21) },
  opensearch: { title: "OpenSearch 2.19", start: (t) => startEngine(t, "opensearch", classicNode("org.opensearch")) },
};
