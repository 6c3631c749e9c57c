// The post-mortems of records that agents wrote, and nobody tidied, have numbers and words where the record has IDs and queries.

import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { gunzipSync } from "node:zlib";
import { inquest, scratchFolder } from "../support/operator.mjs";

const listMatches = (text, pattern) => [...text.matchAll(pattern)].map(([, found]) => found);

for (const name of ["connection-leak", "slow-tenant"]) {
  test(`${name}: no ID, query or name precedes the appendix, and every number has a row`, async (context) => {
    const data = await scratchFolder(context);
    const file = join(data, "bundle.json");
    await writeFile(file, gunzipSync(await readFile(new URL(`../samples/shop/records/${name}.bundle.json.gz`, import.meta.url))));
    assert.equal(inquest(["import", file, "--data", data, "--as", name]).status, 0);
    const { stdout } = inquest(["export", name, "--data", data, "--appendices", "evidence,uncited-evidence"]);

    const [account] = stdout.split("\n## Appendix");
    assert.doesNotMatch(account, /\b[AEFHNQTU]-\d+\b|Participant \d|histogram_quantile|query_string/);

    const rows = listMatches(stdout, /^\| \[(\d+)\] \|/gm);
    const cited = listMatches(account.replaceAll(/```[^]*?```/g, ""), /\[([\d, ]+)\\?\]/g).flatMap((numbers) => numbers.split(", "));
    assert.ok(cited.length > 0);
    assert.deepEqual(cited.filter((number) => !rows.includes(number)), []);

    const titles = [...listMatches(stdout, /^\| \[\d+\] \| (.*?) \|/gm), ...listMatches(stdout, /^\| E-\d+ \| \*\*(.*?)\*\*/gm)];
    assert.ok(titles.length > 20);
    assert.deepEqual(titles.filter((title) => /[{}="]|^git | AND /.test(title)), []);
  });
}
