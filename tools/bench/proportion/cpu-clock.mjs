// Reads CPU time more finely than /proc, which counts in steps of 10 ms or forgets the threads that have ended.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { dlopen } from "node:ffi";
import { promisify } from "node:util";

const { functions: libc } = dlopen(null, {
  clock_getcpuclockid: { arguments: ["i32", "pointer"], return: "i32" },
  clock_gettime: { arguments: ["i32", "pointer"], return: "i32" },
});

/** @type {(pid: number) => number} The user and system time of a running process so far. */
export function readCpuMs(pid) {
  const [clock, time] = [Buffer.alloc(4), Buffer.alloc(16)];
  assert.equal(libc.clock_getcpuclockid(pid, clock), 0, `process ${pid} has no clock`);
  assert.equal(libc.clock_gettime(clock.readInt32LE(), time), 0);
  return Number(time.readBigInt64LE(0)) * 1e3 + Number(time.readBigInt64LE(8)) / 1e6;
}

/** @type {(command: string[]) => Promise<number>} Runs a command, and returns its user and system time in milliseconds. */
export async function timeCommand(command) {
  const script = 'TIMEFORMAT="%3U %3S"; time "$@" > /dev/null';
  const { stderr } = await promisify(execFile)("bash", ["-c", script, "bash", ...command]);
  const [user, system] = stderr.trim().split(/\s/).slice(-2).map((secs) => Number(secs.replace(",", ".")));
  return 1000 * (user + system);
}
