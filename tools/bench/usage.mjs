// Reads the memory and CPU time of processes from Linux's /proc.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";

/** Linux reports CPU time in this unit, whatever the rate of its own clock. */
const TICKS_PER_SECOND = 100;

/**
 * @typedef {object} Memory Resident memory in MiB.
 * @property {number} total
 * @property {number} heap All memory that no file backs, which includes the stacks.
 * @property {number} hugePages The part of the heap that is in huge pages.
 * @property {number} mapped The binary and other files, which the kernel can drop and read again.
 */

/** @type {(pid: number | undefined) => Promise<Memory>} */
export async function readMemory(pid) {
  const text = await readFile(`/proc/${pid}/smaps_rollup`, "utf8");
  const [total, heap, hugePages] = ["Rss", "Anonymous", "AnonHugePages"].map((name) => {
    const found = text.match(new RegExp(`^${name}:\\s+(\\d+) kB`, "m"));
    assert.ok(found, `the kernel does not report ${name}`);
    return Number(found[1]) / 1024;
  });
  return { total, heap, hugePages, mapped: total - heap };
}

/**
 * @param {(number | undefined)[]} pids
 * @returns {Promise<number>} the user and system time of all their threads so far
 */
export async function readCpuSeconds(pids) {
  let ticks = 0;
  for (const pid of pids) {
    const stat = await readFile(`/proc/${pid}/stat`, "utf8");
    // The program's name is in parentheses and may hold spaces, so the fields are counted from its end.
    const [user, system] = stat.slice(stat.lastIndexOf(")") + 2).split(" ").slice(11, 13);
    ticks += Number(user) + Number(system);
  }
  return ticks / TICKS_PER_SECOND;
}

/** @type {(pid: number | undefined) => Promise<number>} */
export async function readPeakMib(pid) {
  const found = (await readFile(`/proc/${pid}/status`, "utf8")).match(/^VmHWM:\s+(\d+) kB/m);
  assert.ok(found, "the kernel does not report VmHWM");
  return Number(found[1]) / 1024;
}
