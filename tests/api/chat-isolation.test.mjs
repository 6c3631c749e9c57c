// One incident never holds up the chat messages of another.

import assert from "node:assert/strict";
import { after, before, beforeEach, test } from "node:test";
import { signIn, until } from "../browser/desk.mjs";
import { startRoom, startSource } from "../browser/stub.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { createGate, describeSource } from "../support/alerts.mjs";
import { inquest } from "../support/operator.mjs";
import { buildAlert } from "../support/related.mjs";

const posts = [];
/** `answer` returns the status and headers for a message, or nothing to accept it. */
let chat, server, api, answer;

before(async () => {
  chat = await startSource(async (request, response, body) => {
    const { text } = JSON.parse(body);
    posts.push(text);
    response.writeHead(...((await answer?.(text)) ?? [200])).end();
  });
  // A stressed source gets no health checks, so only messages arrive.
  server = await startRoom(`[webhook]\nurl = "${chat.address}"\n${describeSource("metrics", "prometheus", chat, "stressed = true")}`, "metrics");
  api = restClient(server.address, createToken(server.data, "Script", { user: "Ada" }));
});
beforeEach(() => (answer = undefined));
after(async () => {
  await server?.stop();
  chat?.close();
});

const listNews = (title) => posts.filter((text) => text.includes(`|${title}`)).map((text) => text.split(">: ")[1]);

/** Opens an incident, and waits for the first attempt to post that. */
async function announce(title) {
  const { slug } = await api.call("/incidents", { title, severity: 2 });
  await until(`the message about ${title}`, () => listNews(title).length > 0);
  return slug;
}

test("a message without a response holds up only the later ones of its own incident", async () => {
  const gate = createGate();
  answer = (text) => (text.includes("|Stuck") ? gate.promise : undefined);
  await api.call(`/incidents/${await announce("Stuck")}/status`, { status: "mitigated" });
  await announce("Unaffected");
  assert.deepEqual(new Set(listNews("Stuck")), new Set(["opened as SEV2"]));
  gate.resolve();
  await until("the next message", () => listNews("Stuck").at(-1) === "status changed to mitigated");
});

test("an incident that is deleted before a retry does not silence the chat", async () => {
  assert.equal(inquest(["user", "add", "Root", "--admin", "--data", server.data], server.password).status, 0);
  const administrator = await signIn(server.address, "Root", server.password);
  const gate = createGate();
  answer = (text) => (text.includes("|Deleted") ? gate.promise : undefined);
  const slug = await announce("Deleted");
  await administrator.send("delete-incident", { slug, confirmation: slug });
  gate.resolve([503]);
  await announce("Next");
  assert.equal(listNews("Deleted").length, 1);
});

test("the messages of all incidents wait for the chat's rate limit", async () => {
  const refusals = [[429, { "retry-after": "3" }]];
  answer = () => refusals.shift();
  await announce("Limited");
  await announce("Patient");
  assert.equal(listNews("Limited").length, 2);
});

test("posting about a large group takes little longer than recording it", async () => {
  const notify = (times) => api.call("/webhooks/alertmanager", { groupKey: "large", alerts: Array.from({ length: 1_000 }, (_, index) => buildAlert(`Pod${index}`, times)) });
  const started = performance.now();
  const { incident } = await notify({});
  await notify({ ended: 400 });
  const recordingMs = performance.now() - started;
  // The limit grows with the load on the machine, and allows for three polls of the feed.
  await until("the resolution", () => posts.some((text) => text.includes(`/i/${incident}|`) && text.includes("all alerts have resolved")), recordingMs + 3_000);
});
