// A Kubernetes API server and its etcd on loopback, with the objects of kubernetes-objects.mjs.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { request } from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { findFreePort } from "../support/ports.mjs";
import { objects } from "./kubernetes-objects.mjs";
import { startProcess } from "./processes.mjs";

async function startEtcd(t) {
  const peerUrl = `http://127.0.0.1:${await findFreePort()}`;
  const buildArguments = (port) => [
    ...[`--listen-client-urls=http://127.0.0.1:${port}`, `--advertise-client-urls=http://127.0.0.1:${port}`],
    ...[`--listen-peer-urls=${peerUrl}`, `--initial-advertise-peer-urls=${peerUrl}`, `--initial-cluster=default=${peerUrl}`],
  ];
  return startProcess(t, "etcd", buildArguments, "/health");
}

/** Like `fetch`, which cannot be given the certificate that the server has signed for itself. */
async function fetchApi({ url, certificate, token }, path, method = "GET", body = undefined) {
  const headers = { authorization: `Bearer ${token}`, "content-type": method === "PATCH" ? "application/merge-patch+json" : "application/json" };
  const sent = request(url + path, { method, headers, ca: readFileSync(certificate) }).end(JSON.stringify(body));
  const [response] = await once(sent, "response");
  return new Response(await text(response), { status: response.statusCode });
}

async function createObjects(api) {
  async function write(path, method, body) {
    const response = await fetchApi(api, path, method, body);
    assert.ok(response.ok, `${path}: ${await response.text()}`);
  }
  for (const [path, items] of Object.entries(objects)) {
    for (const { status, ...object } of items) {
      await write(path, "POST", object);
      if (status) await write(`${path}/${object.metadata.name}/status`, "PATCH", { status });
    }
  }
}

function writeKubeconfig({ url, certificate, token, kubeconfig }) {
  const name = "matrix";
  const clusters = [{ name, cluster: { server: url, "certificate-authority": certificate } }];
  const contexts = [{ name, context: { cluster: name, user: name } }];
  writeFileSync(kubeconfig, JSON.stringify({ apiVersion: "v1", kind: "Config", clusters, users: [{ name, user: { token } }], contexts, "current-context": name }));
}

/** Runs the cluster until the test `t` ends. Returns the path of its kubeconfig, and a function that fetches a path of its API. */
export async function startCluster(t) {
  for (const program of ["etcd", "kube-apiserver"]) {
    assert.ok(!spawnSync(program, ["--version"]).error, `${program} is not on the PATH; install kubernetes-server and etcd, for example from conda-forge`);
  }
  const etcdUrl = await startEtcd(t);
  let api;
  function buildArguments(port, folder) {
    api = { url: `https://127.0.0.1:${port}`, certificate: join(folder, "apiserver.crt"), token: randomUUID(), kubeconfig: join(folder, "kubeconfig") };
    writeFileSync(join(folder, "tokens.csv"), `${api.token},matrix,matrix,system:masters\n`);
    writeFileSync(join(folder, "accounts.key"), generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ type: "pkcs1", format: "pem" }));
    return [
      ...[`--etcd-servers=${etcdUrl}`, "--bind-address=127.0.0.1", `--secure-port=${port}`, `--cert-dir=${folder}`],
      // The reconciler of endpoints refuses an address on loopback.
      ...["--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none"],
      ...["--token-auth-file=tokens.csv", "--authorization-mode=RBAC"],
      ...[`--service-account-issuer=${api.url}`, "--service-account-key-file=accounts.key", "--service-account-signing-key-file=accounts.key"],
      // No controller creates the account that this plugin requires for a pod.
      "--disable-admission-plugins=ServiceAccount",
    ];
  }
  await startProcess(t, "kube-apiserver", buildArguments, () => fetchApi(api, "/readyz"));
  await createObjects(api);
  writeKubeconfig(api);
  return { kubeconfig: api.kubeconfig, fetchBackEnd: (path) => fetchApi(api, path) };
}
