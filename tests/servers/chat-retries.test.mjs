// A chat that is down gets its messages later, for an hour and across a restart. It needs libfaketime.

import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "../browser/desk.mjs";
import { startRoom, startSource } from "../browser/stub.mjs";
import { createToken, restClient } from "../support/agents.mjs";
import { describeSource } from "../support/alerts.mjs";
import { createClock } from "../support/clock.mjs";

const OPENED = "opened as SEV2";
const MITIGATED = "status changed to mitigated";
const RESOLVED = "status changed to resolved";

/** A server whose chat has heard of one incident. `answer` returns a status, or "drop" to end the connection. */
async function startSite(context) {
  let server;
  // The server must end before its clock is removed.
  context.after(() => server?.stop());
  const site = { clock: await createClock(context), answer: () => 200, refused: [], heard: [] };
  const chat = await startSource((_, response, body) => {
    const news = JSON.parse(body).text.split(">: ")[1];
    const status = site.answer(news);
    (status === 200 ? site.heard : site.refused).push(news);
    return status === "drop" ? response.destroy() : response.writeHead(status).end();
  });
  context.after(() => chat.close());
  // A stressed source gets no health checks, so only messages arrive.
  server = await startRoom(`[webhook]\nurl = "${chat.address}"\n${describeSource("metrics", "prometheus", chat, "stressed = true")}`, "metrics", site.clock.env);
  const token = createToken(server.data, "Script", { user: "Ada" });
  let api = restClient(server.address, token);
  await until("the first message", () => site.heard.length);
  return Object.assign(site, {
    terminate: server.terminate,
    setStatus: (status) => api.call(`/incidents/${server.slug}/status`, { status }),
    startAgain: async () => (api = restClient((await server.startAgain()).address, token)),
    hear: (news) => until(news, () => site.heard.includes(news), 60_000),
  });
}

test("a message outlasts several kinds of failure, and the next one waits for it", async (context) => {
  const site = await startSite(context);
  const failures = [503, "drop", 429, 500];
  site.answer = () => failures.shift() ?? 200;
  await site.setStatus("mitigated");
  await site.setStatus("resolved");
  await site.hear(RESOLVED);
  assert.deepEqual(site.heard, [OPENED, MITIGATED, RESOLVED]);
});

test("a message is given up after an hour", async (context) => {
  const site = await startSite(context);
  site.answer = (news) => (news === MITIGATED ? 503 : 200);
  await site.setStatus("mitigated");
  await until("the first attempt", () => site.refused.length);
  await site.clock.shift("+59m");
  const attempts = site.refused.length;
  await until("two more attempts", () => site.refused.length >= attempts + 2);
  await site.clock.shift("+61m");
  await site.setStatus("resolved");
  await site.hear(RESOLVED);
  assert.deepEqual(site.heard, [OPENED, RESOLVED]);
});

for (const signal of ["SIGTERM", "SIGKILL"]) {
  test(`after ${signal}, the next start posts what is left, in order and once`, async (context) => {
    const site = await startSite(context);
    site.answer = () => 503;
    await site.setStatus("mitigated");
    await site.setStatus("resolved");
    await until("the first attempt", () => site.refused.length);
    // The test's time limit is far below the hour of the retries.
    await site.terminate(signal);
    site.answer = () => 200;
    await site.startAgain();
    await site.hear(RESOLVED);
    assert.deepEqual(site.heard, [OPENED, MITIGATED, RESOLVED]);
  });
}
