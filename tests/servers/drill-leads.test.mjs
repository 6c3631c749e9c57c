// The leads of the demo's drill. Its brokers' log lines name their node and their pod, but no service.

import assert from "node:assert/strict";
import { test } from "node:test";
import { startDrillServer } from "../support/drill.mjs";

test("a broker's log line is quoted as it was written, and credited to the brokers' service", async (context) => {
  const drill = await (await startDrillServer(context)).enter();
  await drill.waitForFirstLook();
  const { services, order } = (await (await drill.get(`/rpc/changes?slug=${drill.slug}`)).json()).view.services;
  const lead = order.moved.find(({ sentences }) => sentences[0]?.text.includes("Completed"));
  assert.match(lead.sentences[0].emphasis, /^“Completed request:\{"isForwarded":false,[^…]* \[…\]”$/);
  const brokers = services.find(({ instances }) => instances.some(({ name }) => name === "broker-a"));
  assert.equal(lead.service, brokers.name);
});
