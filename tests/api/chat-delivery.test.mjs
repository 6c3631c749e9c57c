// Delivery of chat notifications: proxies, refusals and mentions.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { until } from "../browser/desk.mjs";
import { inquest } from "../support/operator.mjs";
import { startSource } from "../browser/stub.mjs";
import "../support/database.mjs";

const [posts, answers] = [[], []];
let data, chat, proxy, server, api;
let log = "";

before(async () => {
  chat = await startSource((request, response) => response.writeHead(403).end());
  // The proxy answers in place of the chat.
  proxy = await startSource((request, response, body) => {
    posts.push({ url: request.url, login: request.headers["proxy-authorization"], text: JSON.parse(body).text, at: performance.now() });
    response.writeHead(...(answers.shift() ?? [200])).end();
  });
  data = await mkdtemp(join(tmpdir(), "inquest-chat-"));
  const config = join(data, "inquest.toml");
  await writeFile(config, `[webhook]\nurl = "${chat.address}/secret-hook"\nproxy = { url = "${proxy.address}", basic = { user = "inquest", password_env = "PASSWORD" } }\n`);
  assert.equal(inquest(["user", "add", "Ada", "--data", data], "a password for tests").status, 0);
  const token = createToken(data, "Script", { user: "Ada" });
  server = spawn(process.env.INQUEST_BIN, ["serve", "--config", config, "--data", data, "--listen", "127.0.0.1:0"], { env: { PASSWORD: "sesame" } });
  for (const stream of [server.stdout, server.stderr]) stream.on("data", (text) => (log += text));
  api = restClient(await until("the address", () => log.match(/listening on (http:\/\/127\.0\.0\.1:\d+)/)?.[1]), token);
});
after(async () => {
  if (server?.kill()) await once(server, "exit");
  for (const stub of [chat, proxy]) stub?.close();
  await rm(data, { recursive: true, force: true });
});

/** Opens an incident, and returns the attempts to announce it. */
async function announce(title, attempts = 1) {
  posts.length = 0;
  await api.call("/incidents", { title });
  await until("the notification", () => posts.length >= attempts);
  return posts;
}

test("notifications go through the configured proxy", async () => {
  const [{ url, login }] = await announce("Proxied");
  assert.deepEqual([url, login], [`${chat.address}/secret-hook`, `Basic ${btoa("inquest:sesame")}`]);
});

test("a redirect is logged as a failure, without the URL", async () => {
  answers.push([302, { location: chat.address }]);
  await announce("Redirected");
  await until("the warning", () => /could not post to the webhook.*302 Found/.test(log));
  assert.doesNotMatch(log, /secret-hook/);
});

test("a retry waits as long as the receiver asks", async () => {
  answers.push([429, { "retry-after": "3" }]);
  const [first, second] = await announce("Limited", 2);
  assert.ok(second.at - first.at >= 2_900, `${second.at - first.at} ms`);
});

test("mentions are broken, and email addresses are not", async () => {
  const [{ text }] = await announce("@channel (@here) ada@example.com");
  assert.ok(text.includes("|@\u200bchannel (@\u200bhere) ada@example.com>"), text);
});

test("a vertical bar in a title does not end up in the link's markup", async () => {
  const [{ text }] = await announce("prod | checkout");
  assert.match(text, /^<[^|]+\|prod ¦ checkout>: opened/);
});

test("a refused Alertmanager notification is logged", async () => {
  await api.send("/webhooks/alertmanager?sender=staging", { groupKey: "empty", alerts: [] });
  await until("the warning", () => /refused an Alertmanager notification.*staging.*alerts is empty/.test(log));
});

/** Makes a write to a new incident, and returns the message about it. */
async function hear(title, write) {
  const { slug } = await api.call("/incidents", { title, solo: true });
  const call = (path, body) => api.call(`/incidents/${slug}${path}`, body);
  await write(call);
  return until("the message", () => posts.find(({ text }) => text.includes(`/i/${slug}|`) && !text.includes(">: opened"))?.text);
}

test("a secret is masked before its text is escaped, shortened or stripped of its markup", async () => {
  for (const reason of [
    "Set <password>hunter22</password> again.",
    "See https://app.example/?a=1&token=hunter22x9 now.",
    "The **password**: hunter22x9",
    `${"word ".repeat(96)}<password>hunter22 and many more words</password>`,
    "```\n- name: DB_PASSWORD\n  value: hunter22x9\n```",
  ]) {
    assert.doesNotMatch(await hear("Masked", (call) => call("/status", { status: "mitigated", reason })), /hunter/, reason);
  }
});

test("a secret is masked where the quote of a retracted claim ends", async () => {
  const text = await hear("Retracted", async (call) => {
    const { id } = await call("/timeline", { at: "now", text: `${"word ".repeat(27)}<password>hunter22 and many more words</password>` });
    await call("/retractions", { claim: id, reason: "It was another day." });
  });
  assert.match(text, /was retracted: "word/);
  assert.doesNotMatch(text, /hunter/);
});

test("a message fits 2,000 characters after escaping, keeps its link, and says that it is shortened", async () => {
  for (const [title, reason] of [["Long", "&".repeat(500)], ["&".repeat(200), "a<b ".repeat(60) + "&".repeat(250)], ["Emoji", "&&&&😀".repeat(100)]]) {
    const text = await hear(title, (call) => call("/status", { status: "mitigated", reason }));
    assert.ok(text.length <= 2_000 && text.length > 900, `${text.length} characters`);
    assert.match(text, /^<http[^|]+\|[^<>]+>: status changed to mitigated\n[^<>]+… \(shortened\)$/);
    assert.doesNotMatch(text, /&(?!amp;|lt;|gt;)/);
  }
});
