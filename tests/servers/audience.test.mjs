// Open connections are cheap enough for a large audience.

import assert from "node:assert/strict";
import { test } from "node:test";
import { readPeakMemory, runConcurrently, startIdleServer } from "../support/load.mjs";

test("400 live readers add less than 128 MiB", async (t) => {
  const server = await startIdleServer();
  t.after(() => server.stop());
  const before = await readPeakMemory(server);
  const streams = [];
  while (streams.length < 400) streams.push(...(await runConcurrently(10, () => server.ada.get(`/i/${server.slug}/live`))));
  const added = (await readPeakMemory(server)) - before;
  await Promise.all(streams.map((response) => response.body.cancel()));
  assert.ok(added < 128, `they added ${added} MiB`);
});
