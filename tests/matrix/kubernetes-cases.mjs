// The calls to kubernetes-mcp-server, as an entry of tool-cases.mjs. Expected values are the API server's own answers.

import assert from "node:assert/strict";
import { NAMESPACE as namespace } from "./kubernetes-objects.mjs";
import { readRows } from "./traces.mjs";

const PODS = { name: "pods_list_in_namespace", arguments: { namespace } };
const EVENTS = { name: "events_list", arguments: { namespace } };
const getDeployment = (name) => ({ name: "resources_get", arguments: { apiVersion: "apps/v1", kind: "Deployment", namespace, name } });
const assertSays = ({ warnings }, text) => assert.ok(warnings.some((note) => note.includes(text)), `"${text}" is not in: ${warnings.join(" ")}`);

function listReplyChecks({ run, checkNumbers, open, calculate }, askBackEnd) {
  const askItems = async (collection) => (await askBackEnd(`/api/v1/namespaces/${namespace}/${collection}`)).items;
  const askPods = async () => (await askItems("pods")).map(({ metadata, spec, status }) => ({ ...status.containerStatuses[0], name: metadata.name, node: spec.nodeName }));
  const askBrokenPod = async () => (await askPods()).find(({ ready }) => !ready);
  return {
    async "a table of pods starts with the one that is broken now"() {
      const { name, state, restartCount, node } = await askBrokenPod();
      const [first] = readRows((await run(PODS)).data);
      assert.deepEqual([first.NAME, first.STATUS, first.RESTARTS, first.NODE], [name, state.waiting.reason, restartCount, node]);
    },
    async "a calculation compares restarts as numbers"() {
      const expected = (await askPods()).filter(({ restartCount }) => restartCount > 10).map(({ name }) => [name]);
      assert.deepEqual(await calculate((await run(PODS)).id, (table) => `SELECT name FROM ${table} WHERE restarts > 10`), expected);
    },
    async "a number is checked against its pod"() {
      const { name, restartCount } = await askBrokenPod();
      const { id, data } = await run(PODS);
      const claim = (count) => checkNumbers(`${name} has ${count} restarts (${data.cites[0]}).`, id);
      assert.deepEqual(await claim(restartCount), ["found"]);
      assert.deepEqual(await claim((await askPods()).find(({ ready }) => ready).restartCount), ["absent"]);
    },
    async "events are a table in order of time"() {
      const expected = (await askItems("events")).map((event) => [Date.parse(event.lastTimestamp), event.type, event.reason, event.message]);
      const rows = readRows((await run(EVENTS)).data).map((row) => [Date.parse(row["Last seen"]), row.Type, row.Reason, row.Message]);
      assert.deepEqual(rows, expected.sort(([first], [second]) => first - second));
    },
    async "events have counts only if the tool gives them"() {
      assert.ok(!(await run(EVENTS)).data.table.columns.includes("Count"));
      const { data } = await run({ name: "resources_list", arguments: { apiVersion: "v1", kind: "Event", namespace } });
      const expected = (await askItems("events")).map(({ message, count }) => [message, count, namespace]);
      assert.deepEqual(readRows(data).map((row) => [row.Message, row.Count, row.Namespace]).sort(), expected.sort());
    },
    async "a Deployment is summarized by its status"() {
      const { spec, status } = await askBackEnd(`/apis/apps/v1/namespaces/${namespace}/deployments/desk`);
      assertSays(await run(getDeployment("desk")), `${spec.replicas - status.unavailableReplicas} of ${spec.replicas} replicas available. Its rollout has failed`);
    },
    async "a citation opens an indented line of an object"() {
      const { cite } = (await run(getDeployment("desk"))).data.lines.find(({ text }) => text.includes("ProgressDeadlineExceeded"));
      assert.equal((await open(cite)).lines.find((line) => line.cite === cite).text, "    reason: ProgressDeadlineExceeded");
    },
    async "a pod stays a document, and says how it last ended"() {
      const { name, lastState, image } = await askBrokenPod();
      const result = await run({ name: "pods_get", arguments: { namespace, name } });
      assertSays(result, `${lastState.terminated.reason} (exit code ${lastState.terminated.exitCode})`);
      assert.ok(result.data.lines.some(({ text }) => text.includes(image)));
    },
    async "a node says why it is not ready"() {
      const { status } = await askBackEnd("/api/v1/nodes/quay-b");
      const result = await run({ name: "resources_get", arguments: { apiVersion: "v1", kind: "Node", name: "quay-b" } });
      assertSays(result, status.conditions.find(({ type }) => type === "Ready").message);
    },
  };
}

export const kubernetesCases = {
  reportedName: "kubernetes-mcp-server",
  tools: ["pods_list_in_namespace", "pods_get", "pods_log", "events_list", "resources_get", "resources_list"],
  forbidden: { call: { name: "namespaces_list", arguments: {} }, readOnlyHint: true },
  repeated: EVENTS,
  empty: {
    "a namespace without pods": { ...PODS, arguments: { namespace: "kube-public" } },
    "a namespace without events": { ...EVENTS, arguments: { namespace: "kube-public" } },
  },
  failing: { call: getDeployment("absent"), message: /"absent" not found/ },
  listReplyChecks,
};
