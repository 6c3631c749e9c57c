// A source's notes are not one of its limits, although released responses list them together.

import assert from "node:assert/strict";
import { test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { describeSource } from "../support/connected.mjs";
import { signIn } from "../browser/desk.mjs";
import { inquest } from "../support/operator.mjs";
import { startRoom, startSource } from "../browser/stub.mjs";

const NOTES = "Samples are kept for two weeks.";

test("a source with notes", async (t) => {
  const source = await startSource((request, response) => response.writeHead(404).end());
  t.after(() => source.close());
  const server = await startRoom(`[[source]]\nname = "metrics"\n${describeSource("prometheus", source.address, `notes = "${NOTES}"`)}\n`, "metrics");
  t.after(() => server.stop());
  const { address, data, password, slug, ada } = server;

  await t.test("has them beside its health on the page of sources", async () => {
    inquest(["user", "add", "Operator", "--admin", "--data", data], password);
    const operator = await signIn(address, "Operator", password);
    const page = await (await operator.get("/admin/sources")).text();
    const [card] = page.match(/<section[^>]*source-status.*?<\/section>/s);
    const [facts, limits] = card.split("Query limits");
    assert.ok(facts.includes(NOTES));
    assert.ok(limits.includes("Concurrent queries") && !limits.includes(NOTES));
  });

  await t.test("has them on its stream's page", async () => {
    assert.match(await (await ada.get(`/i/${slug}/s/metrics`)).text(), new RegExp(`<p class="meta">${NOTES}`));
  });

  await t.test("keeps them in the released policy", async () => {
    const rest = restClient(address, createToken(data, "Script", { user: "Ada" }), `/incidents/${slug}`);
    const { policy } = await rest.call("/source?stream=metrics");
    assert.equal(policy.notes, NOTES);
    assert.ok("time limit" in policy);
  });
});
