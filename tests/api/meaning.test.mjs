// The hypothesis that the finding form uses when it names none.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";

const room = await startPrometheusRoom(async (_, response) => {
  response.writeHead(200, { "content-type": "application/json" }).end(await sample("prometheus3/range.json"));
});
after(() => room.stop());
const { ada, slug } = room;
const stream = "prometheus";
const { call } = restClient(room.address, createToken(room.data, "Script", { user: "Ada" }), `/incidents/${slug}`);

test("a step or support that answers a test belongs to the tested hypothesis", async () => {
  for (const text of ["The disks are slow.", "The network is slow."]) {
    await call("/hypotheses", { text, tests: [{ stream, refuted_if: `Nothing shows this: ${text}` }] });
  }
  await call("/queries", { stream, query: "up", from: "2026-09-10T13:00:00Z", to: "2026-09-10T13:10:00Z" });
  for (const [question, kind, expected] of [
    ["Q-2", "cause", "H-2"],
    ["Q-1", "supports", "H-1"],
  ]) {
    const fields = { slug, stream, text: "Requests wait.", evidence: "E-1", question, observed: "no", "meaning[kind]": kind };
    const { ids } = await ada.send("record-finding-with-meaning", fields);
    assert.deepEqual(ids.filter((id) => id.startsWith("H-")), [], kind);
    const { state } = await (await ada.get(`/i/${slug}/state`)).json();
    assert.match(JSON.stringify(state.item_attributes[expected]), new RegExp(ids[0]), kind);
  }
});
