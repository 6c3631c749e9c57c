// Kubernetes output as an upload and as a tool's reply. mcp-servers.test.mjs has the replies of a real server.

import assert from "node:assert/strict";
import { test } from "node:test";
import { sample } from "../browser/stub.mjs";
import { readRows } from "../matrix/traces.mjs";
import { connect, describeSource } from "../support/connected.mjs";
import { startMcpReplay } from "../support/mcp-replay.mjs";
import { inquest } from "../support/operator.mjs";

const load = async (name) => String(await sample(name));

test("Kubernetes output", async (t) => {
  let replyText;
  const replay = await startMcpReplay("kubernetes-mcp", [{ name: "run", reply: () => ({ content: [{ type: "text", text: replyText }] }) }]);
  t.after(replay.close);
  const { query, rest } = await connect(t, { cluster: describeSource("mcp", replay.url, 'tools = ["run"]') });
  async function readReply(text) {
    replyText = text;
    const { id } = await query("cluster", "run {}");
    return rest.call(`/evidence/${id}?limit=1000&max_bytes=100000`);
  }
  async function selectFromUpload(name, columns, condition) {
    const { id } = await rest.call("/streams/cluster/files?name=pods.txt", await load(name));
    const sql = `SELECT ${columns} FROM ${id.replace("-", "_")} WHERE ${condition}`;
    return (await rest.call("/calculations", { stream: "cluster", sql })).data.table.rows;
  }

  for (const name of ["describe.txt", "get-pods.txt", "pods.json", "pods.yaml", "events.txt", "events.yaml", "deployment.yaml", "node.json", "describe-node.txt"]) {
    await t.test(`a reply has the summary of the file ${name}`, async () => {
      const text = await load(`kubectl/${name}`);
      const { summary } = JSON.parse(inquest(["read", "auto"], text).stdout);
      const notes = (await readReply(text)).warnings.join(" ");
      assert.ok(notes.includes(summary), notes);
    });
  }

  await t.test("a page of pods is a table that says there are more", async () => {
    const page = { ...JSON.parse(await load("kubectl/pods.json")), metadata: { continue: "next" } };
    const { data, warnings } = await readReply(JSON.stringify(page));
    assert.deepEqual(readRows(data).map((row) => row.Status), ["CrashLoopBackOff", "Evicted", "Running"]);
    assert.match(warnings.join(" "), /continues on another page/);
  });

  await t.test("a description keeps all its lines", async () => {
    const text = await load("inputs/describe-deployment.txt");
    assert.deepEqual((await readReply(text)).data.lines.map((line) => line.text), text.trimEnd().split("\n"));
  });

  await t.test("text beside a table of events is not lost", async () => {
    const result = await readReply(`${await load("kubectl/events.txt")}Only one of two clusters answered\n`);
    assert.match(JSON.stringify(result), /Only one of two clusters answered/);
  });

  await t.test("an uploaded table has a row for each pod in SQL", async () => {
    assert.deepEqual(await selectFromUpload("inputs/pods-in-sql.txt", "count(*), sum(restarts)", "message LIKE '%CrashLoop%'"), [[5, 45]]);
    assert.deepEqual(await selectFromUpload("inputs/pods-healthy-named.txt", 'line, name, "last restart"', "restarts > 10"), [[2, "boards-0", "9d ago"]]);
  });
});
