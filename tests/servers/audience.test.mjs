// Open connections are cheap enough for a large audience.

import assert from "node:assert/strict";
import { test } from "node:test";
import { readPeakMemory, runConcurrently, startIdleRoom } from "../support/load.mjs";

test("400 live readers add less than 128 MiB", async (t) => {
  const room = await startIdleRoom();
  t.after(() => room.stop());
  const before = await readPeakMemory(room);
  const streams = [];
  while (streams.length < 400) streams.push(...(await runConcurrently(10, () => room.ada.get(`/i/${room.slug}/live`))));
  const added = (await readPeakMemory(room)) - before;
  await Promise.all(streams.map((response) => response.body.cancel()));
  assert.ok(added < 128, `they added ${added} MiB`);
});
