// An invented rollout that has failed. No controller or kubelet runs, so each object brings its own status.

export const NAMESPACE = "harbour";

const at = (clock) => `2026-04-07T${clock}Z`;
const labels = { app: "desk" };
const containers = [{ name: "app", image: "registry.example/desk:2.4.0", env: [{ name: "DB_PASSWORD", value: "tide-table-4471" }] }];
const buildCondition = (type, status, reason, message) => ({ type, status, reason, message, lastTransitionTime: at("08:10:00") });

function buildPod(name, container) {
  return {
    metadata: { name },
    spec: { nodeName: "quay-a", containers },
    status: {
      phase: "Running",
      conditions: [buildCondition("Ready", container.ready ? "True" : "False")],
      containerStatuses: [{ name: "app", image: containers[0].image, ...container }],
    },
  };
}

function buildEvent(name, clock, type, reason, count, message) {
  const involvedObject = { apiVersion: "v1", kind: "Pod", namespace: NAMESPACE, name: "desk-0" };
  const firstTimestamp = at(count > 1 ? "08:01:00" : clock);
  return { metadata: { name }, involvedObject, source: { component: "kubelet" }, firstTimestamp, lastTimestamp: at(clock), type, reason, count, message };
}

const running = { ready: true, state: { running: { startedAt: at("01:00:05") } } };

/** The objects by the path of their collection. The API lists them by name, which is neither the order of urgency nor that of time. */
export const objects = {
  "/api/v1/namespaces": [{ metadata: { name: NAMESPACE } }],
  "/api/v1/nodes": [
    {
      metadata: { name: "quay-b" },
      status: { conditions: ["MemoryPressure", "DiskPressure", "Ready"].map((type) => buildCondition(type, "Unknown", "NodeStatusUnknown", "Kubelet stopped posting node status.")) },
    },
  ],
  [`/api/v1/namespaces/${NAMESPACE}/pods`]: [
    buildPod("boards-0", { ...running, restartCount: 41, lastState: { terminated: { reason: "Error", exitCode: 1, finishedAt: at("01:00:00") } } }),
    buildPod("cranes-0", { ...running, restartCount: 0 }),
    buildPod("desk-0", {
      ready: false,
      restartCount: 6,
      state: { waiting: { reason: "CrashLoopBackOff" } },
      lastState: { terminated: { reason: "OOMKilled", exitCode: 137, finishedAt: at("08:11:30") } },
    }),
  ],
  [`/api/v1/namespaces/${NAMESPACE}/events`]: [
    buildEvent("a", "08:12:00", "Warning", "BackOff", 31, "Back-off restarting failed container app in pod desk-0"),
    buildEvent("b", "08:00:10", "Normal", "Pulled", 1, 'Container image "registry.example/desk:2.4.0" already present on machine'),
    buildEvent("c", "08:05:00", "Warning", "Unhealthy", 4, "Readiness probe failed: HTTP probe failed with statuscode: 503, and the body said that no lane is open"),
  ],
  [`/apis/apps/v1/namespaces/${NAMESPACE}/deployments`]: [
    {
      metadata: { name: "desk" },
      spec: { replicas: 3, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } },
      status: {
        observedGeneration: 1,
        replicas: 3,
        updatedReplicas: 3,
        unavailableReplicas: 3,
        conditions: [
          buildCondition("Available", "False", "MinimumReplicasUnavailable", "Deployment does not have minimum availability."),
          buildCondition("Progressing", "False", "ProgressDeadlineExceeded", 'ReplicaSet "desk-6d5f7c9b84" has timed out progressing.'),
        ],
      },
    },
  ],
};
