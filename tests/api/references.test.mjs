// The post-mortems of records that agents wrote, and nobody tidied, let a reader look up every number and ID.

import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";
import { inquest, scratchFolder } from "../support/operator.mjs";
import "../support/time-limits.mjs";

const listMatches = (text, pattern) => [...text.matchAll(pattern)].map(([, found]) => found);

for (const name of ["connection-leak", "slow-tenant"]) {
  test(`${name}: every number and ID has a row, and management sees no query`, async (context) => {
    const data = await scratchFolder(context);
    const file = join(data, "bundle.json");
    await writeFile(file, gunzipSync(await readFile(new URL(`../samples/shop/records/${name}.bundle.json.gz`, import.meta.url))));
    assert.equal(inquest(["import", file, "--data", data, "--as", name]).status, 0);
    const { stdout } = inquest(["export", name, "--data", data, "--appendices", "evidence,uncited-evidence"]);

    const [account] = stdout.split("\n## Appendix");
    assert.doesNotMatch(account, /Participant \d/);
    const named = listMatches(account, /\b([AFHNQTU]-\d+)\b/g);
    assert.deepEqual(named.filter((id) => !stdout.includes(`\n| ${id} `)), []);

    const rows = listMatches(stdout, /^\| \[(\d+)\] \|/gm);
    const cited = listMatches(account.replaceAll(/```[^]*?```/g, ""), /\[([\d, ]+)\\?\]/g).flatMap((numbers) => numbers.split(", "));
    assert.ok(cited.length > 0);
    assert.deepEqual(cited.filter((number) => !rows.includes(number)), []);

    const management = inquest(["export", name, "--data", data, "--profile", "management"]).stdout;
    assert.match(management, /## Root cause/);
    assert.doesNotMatch(management.replaceAll("\\", ""), /rate\(|histogram_quantile|query_string/);
  });
}
