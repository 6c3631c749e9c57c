// What Inquest quotes by itself has no password, and the preview warns of one that a person wrote.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { until } from "../browser/desk.mjs";
import { startRoom } from "../browser/stub.mjs";
import { createToken } from "../support/agents.mjs";
import { answerAsQueue, buildGroup, describeSource, startAlertServer, startWatchedSource } from "../support/alerts.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { startMcpReplay } from "../support/mcp-replay.mjs";
import { openCase } from "./proof.mjs";

const stream = "tools";
const SECRET = "swordfish-77";
const container = { env: [{ name: "DB_PASSWORD", value: SECRET }, { name: "MODE", value: "fast" }], image: "orders:1.5.0", name: "orders" };
const DEPLOYMENT_YAML = `kind: Deployment\nspec:\n  containers:\n  - env:\n    - name: DB_PASSWORD\n      value: ${SECRET}\n    image: orders:1.5.0\n`;

/** What the tool `run` returns next. */
let text;
const replay = await startMcpReplay("opensearch-mcp", [{ name: "run", reply: () => ({ content: [{ type: "text", text }] }) }]);
const server = await startRoom(`[[source]]\nname = "${stream}"\nkind = "mcp"\nurl = "${replay.url}"\ntools = ["run"]\n`, stream);
after(async () => {
  await server.stop();
  replay.close();
});
const token = createToken(server.data, "Script", { user: "Ada" });

async function receive(incident, reply) {
  text = typeof reply === "string" ? reply : JSON.stringify(reply);
  return (await incident.call("/queries", { stream, query: "run {}" })).id;
}

const cases = {
  "a container's row": [(incident) => receive(incident, [container]), "The image is orders:1.5.0"],
  "a line of an indented object": [(incident) => receive(incident, { spec: { containers: [container] } }), "The value is wrong (E-1:8)"],
  "the line of a value, without the line of its name": [(incident) => receive(incident, DEPLOYMENT_YAML), "The value is wrong (E-1:6)"],
  "a column": [(incident) => receive(incident, [{ user: "orders", api_token: SECRET }]), "The user is orders"],
  "an uploaded manifest": [(incident) => incident.upload(DEPLOYMENT_YAML, "orders.yaml"), "The image is orders:1.5.0 (E-1:6-7)"],
  "a URL in a log": [(incident) => incident.upload(`2026-09-10T13:00:00Z ERROR cannot reach postgres://orders:${SECRET}@db/orders\n`), "Orders cannot reach postgres"],
};

for (const [name, [collect, claim]] of Object.entries(cases)) {
  test(`a proof masks the secret in ${name}, and the evidence keeps it`, async () => {
    const incident = await openCase(server, token, stream);
    const id = await collect(incident);
    assert.match(await incident.prove(claim, id), /masked/);
    const read = async (path) => (await server.ada.get(`/i/${incident.slug}${path}`)).text();
    for (const page of ["", "/hypotheses", "/post-mortem"]) assert.ok(!(await read(page)).includes(SECRET), page);
    for (const path of ["/exports/post-mortem?format=markdown", "/exports/post-mortem?format=html", "/briefing"]) {
      assert.ok(!JSON.stringify(await incident.call(path)).includes(SECRET), path);
    }
    assert.ok((await read(`/${id}/raw`)).includes(SECRET));
  });
}

test("the chat and the briefing mask a secret in an alert", async (context) => {
  const metrics = await startWatchedSource(context, answerAsQueue);
  const alerts = await startAlertServer(context, describeSource("metrics", "prometheus", metrics));
  const error = `Cannot reach redis://app:${SECRET}@cache`;
  const slug = await alerts.notify({ ...buildGroup("Cache"), commonAnnotations: { summary: "The cache is down", description: error } });
  await alerts.ada.send("change-state", { slug, state: "mitigated", why: error });
  await until("the message", () => alerts.chat.messages.some((text) => text.includes("mitigated")));
  const [chat, briefing] = [alerts.chat.messages.join("\n"), JSON.stringify(await alerts.api.call(`/incidents/${slug}/briefing`))];
  // After the mask's bracket, `@cache` would be a mention in the chat, so a zero-width space breaks it.
  assert.ok(chat.includes("[masked]@\u200bcache") && !chat.includes(SECRET), chat);
  assert.ok(briefing.includes("[masked]@cache") && !briefing.includes(SECRET), briefing);
});

test("a person's words stay as they are, and the preview offers to redact their secret", async () => {
  const incident = await openCase(server, token, stream);
  const readPreview = async () => (await (await server.ada.get(`/i/${incident.slug}/post-mortem`)).text()).split("</main>")[0];
  const evidence = [await incident.paste("The login fails.")];
  assert.doesNotMatch(await readPreview(), /may contain/);
  await incident.call("/findings", { stream, evidence, text: `The pod has DB_PASSWORD=${SECRET}, which expired` });
  assert.match(await readPreview(), /This report may contain a password or key, under “What is known”.*dialog=redact/s);
  assert.ok((await incident.call("/exports/post-mortem?format=markdown")).includes(SECRET));
  assert.ok(!JSON.stringify(await incident.call("/briefing")).includes(SECRET));
  await confirmRedaction(server.ada.send, { slug: incident.slug, text: SECRET, why: "A password." });
  assert.doesNotMatch(await readPreview(), /may contain/);
});
