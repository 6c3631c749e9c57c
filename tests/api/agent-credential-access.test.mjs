// What remains of an agent credential's work, and of its access, after a write, a revocation or an import.

import assert from "node:assert/strict";
import { join } from "node:path";
import { after, test } from "node:test";
import { connectHttp, createToken, restClient } from "../support/agents.mjs";
import { succeed } from "../support/released.mjs";
import { startPrometheusRoom } from "../browser/stub.mjs";

const answer = (_, response) => response.writeHead(404).end();
const server = await startPrometheusRoom(answer);
after(() => server.stop());
const ada = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }));

/** Ben's agent takes a stream of a new incident of Ada's. */
async function connect(context, name) {
  const { slug } = await ada.call("/incidents", { title: name });
  await ada.call(`/incidents/${slug}/streams`, { name: "Notes" });
  const agent = await connectHttp(server.address, createToken(server.data, name, { user: "Ben", agent: true }));
  context.after(() => agent.client.close());
  await agent.call("join_incident", { incident: slug, stream: "notes" });
  return { slug, agent };
}

test("a question or an upload does not take a team's only free stream", async () => {
  const secret = createToken(server.data, "Passer-by", { user: "Ben", agent: true });
  for (const [path, body] of [["/questions", { stream: "prometheus", text: "Are all targets up?" }], ["/streams/missing/files?name=notes.txt", "The disk is full."]]) {
    const { slug } = await ada.call("/incidents", { title: "Passing by" });
    await restClient(server.address, secret, `/incidents/${slug}`).send(path, body);
    const { members, streams } = (await (await server.ada.get(`/i/${slug}/state`)).json()).state;
    assert.deepEqual([Object.keys(members).length, streams.map(({ owner }) => owner)], [2, [null]], path);
  }
});

test("revoking frees its stream, ends its upload URLs and keeps its name", async (context) => {
  const { slug, agent } = await connect(context, "Laptop");
  const { url } = await agent.call("create_upload_url", { incident: slug, file_name: "notes.txt" });
  const upload = async () => (await fetch(url, { method: "PUT", body: "The disk is full.\n" })).ok;
  const findOwner = async () => (await (await server.ada.get(`/i/${slug}/state`)).json()).state.streams.find(({ key }) => key === "notes").owner;
  assert.ok(await upload());
  assert.ok(await findOwner());

  succeed(["token", "revoke", "Laptop", "--data", server.data]);
  assert.equal(await upload(), false);
  assert.equal(await findOwner(), null);
  assert.match(await (await server.ada.get(`/i/${slug}/people`)).text(), /Laptop/);
});

test("a bundle keeps whose agent it was, without either name", async (context) => {
  const { slug } = await connect(context, "Desktop");
  const other = await startPrometheusRoom(answer);
  context.after(() => other.stop());
  const bundle = join(server.data, "bundle.json");
  succeed(["export", slug, "--data", server.data, "--format", "json", "--out", bundle]);
  succeed(["import", bundle, "--data", other.data]);
  const { names } = await (await other.ada.get(`/i/${slug}/state`)).json();
  assert.deepEqual(Object.values(names).filter(({ agent }) => agent).map(({ name }) => name), ["Participant 2's agent"]);
});
