// Exports the post-mortem of the demo's Kafka incident as Markdown with its charts, which a git host can show.

import { execFileSync } from "node:child_process";
import { mkdir, rm } from "node:fs/promises";

/** The name that selects the export among the pictures. */
export const EXAMPLE = "example";

const FOLDER = new URL("../../docs/example/", import.meta.url);

/**
 * Replaces the content of docs/example.
 * @param {string} address of the demo
 * @param {string} cookie of a member of the incident
 * @returns {Promise<void>}
 */
export async function exportExample(address, cookie) {
  const response = await fetch(`${address}/i/lock-convoy/post-mortem.tar?appendices=evidence`, { headers: { cookie } });
  if (!response.ok) throw new Error(`the export of the post-mortem failed with status ${response.status}`);
  const input = Buffer.from(await response.arrayBuffer());
  await rm(FOLDER, { recursive: true, force: true });
  await mkdir(FOLDER);
  execFileSync("tar", ["-xmf", "-"], { input, cwd: FOLDER });
  console.log(`   example/post-mortem.md with its charts, ${Math.round(input.length / 1000)} kB`);
}
