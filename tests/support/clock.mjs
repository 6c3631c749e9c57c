// A clock that a test can set while the server runs. It needs libfaketime.

import { mkdtemp, rename, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Give `env` to the server. `shift` takes an offset such as `-1h`, or a UTC time such as `2026-03-02 12:00:00`, at which the clock stops. */
export async function createClock(context) {
  const folder = await mkdtemp(join(tmpdir(), "inquest-clock-"));
  context.after(() => rm(folder, { recursive: true }));
  const file = join(folder, "offset");
  async function shift(offset) {
    await writeFile(`${file}.next`, offset);
    await rename(`${file}.next`, file);
  }
  await shift("+0");
  const env = { LD_PRELOAD: "/usr/$LIB/faketime/libfaketimeMT.so.1", FAKETIME_TIMESTAMP_FILE: file, FAKETIME_NO_CACHE: "1", FAKETIME_DONT_FAKE_MONOTONIC: "1", TZ: "UTC" };
  return { env, shift };
}
