// The manual's reference of the command line is generated, so it must match the help texts of the binary under test.

import assert from "node:assert/strict";
import { readFile, symlink } from "node:fs/promises";
import { join, resolve } from "node:path";
import { test } from "node:test";
import { PAGE, WRITE_COMMAND, renderPage } from "../../tools/manual/command-line.mjs";
import { scratchFolder } from "../support/operator.mjs";
import "../support/time-limits.mjs";

const binary = resolve(process.env.INQUEST_BIN);
const page = renderPage(binary);

test("the reference of the command line is up to date", async () => {
  assert.ok((await readFile(PAGE, "utf8")) === page, `docs/reference/command-line.md is stale; run \`${WRITE_COMMAND}\``);
});

test("the reference depends neither on the binary's name nor on the caller's environment", async (t) => {
  const renamed = join(await scratchFolder(t), "renamed");
  await symlink(binary, renamed);
  Object.assign(process.env, { INQUEST_SERVER: "https://inquest.example", INQUEST_LOG: "debug", CLICOLOR_FORCE: "1", COLUMNS: "40" });
  assert.equal(renderPage(renamed), page);
});
