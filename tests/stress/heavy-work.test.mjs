// The most expensive calculations, git queries, file searches and number checks that are permitted, four of each at once.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { createToken, restClient } from "../support/agents.mjs";
import { confirmRedaction } from "../support/forms.mjs";
import { runConcurrently } from "../support/load.mjs";
import { scratchFolder } from "../support/operator.mjs";
import { startRoom } from "../browser/stub.mjs";
import { watchMemory } from "./memory.mjs";

const CITED_LOGS = 64;
const [FILES, CODE] = ["files", "code"];

const list = (count, build, separator) => Array.from({ length: count }, (_, index) => build(index)).join(separator);
/** A different word for each number, so that no two lines share a pattern. */
const spell = (number) => (number * 7_919).toString(20).replace(/\d/g, (digit) => "klmnopqrst"[digit]);

/** Each first loads a table of nearly the largest size. */
const CALCULATIONS = {
  "explodes while it is planned": (table) => `WITH t0(x) AS (SELECT 1 FROM ${table}, (SELECT 1 UNION SELECT 2)), ${list(20, (n) => `t${n + 1}(x) AS (SELECT x+x+x+x FROM t${n})`, ", ")} SELECT x FROM t20`,
  "has one huge row": (table) => `SELECT ${list(600, (n) => `hex(zeroblob(${130_000 - n}))`, ",")} FROM ${table}`,
  "sorts copies of its table": (table) => `SELECT a.note || b.row FROM ${table} a, ${table} b ORDER BY 1`,
  "collects values without end": (table) => `WITH RECURSIVE c(i) AS (SELECT 1 UNION ALL SELECT i+1 FROM c) SELECT count(DISTINCT note||i) FROM c CROSS JOIN ${table}`,
};
const GIT_QUERIES = ["show HEAD", "diff HEAD~1..HEAD", "blame HEAD rows.csv -L 1,2", "show HEAD:wide.txt"];
/** Those that keep the most, and the slowest. */
const SEARCHES = [
  { show: "patterns" },
  { show: "error_fields" },
  { show: "percentiles", field: "took_ms", by: ["request_id"], over_time: true },
  { show: "counts", by: ["request_id"], query: list(1_200, (n) => `r${n}`, " or ") },
];

/** A file of nearly the largest response, and one of six million short rows that the last commit changes at both ends. */
async function createRepository(folder) {
  const git = (...args) => execFileSync("git", ["-c", "user.name=Test", "-c", "user.email=test@example.org", "-c", "core.compression=1", ...args], { cwd: folder, stdio: "pipe" });
  const endings = Array.from({ length: 1_000 }, (_, row) => `${row},${row % 97}\n`);
  const rows = list(6_000, (start) => start + endings.join(start), "");
  git("init");
  await writeFile(join(folder, "wide.txt"), `${"wide ".repeat(1_000)}\n`.repeat(6_500));
  for (const text of [rows, `first\n${rows}last\n`]) {
    await writeFile(join(folder, "rows.csv"), text);
    git("add", ".");
    git("commit", "--quiet", "--message", "Update the rows");
  }
}

test("the heaviest work stays within 1 GiB and fails no write in another incident", { timeout: 300_000 }, async (t) => {
  const repository = await scratchFolder(t);
  await createRepository(repository);
  const server = await startRoom(`[api]\nrequests_per_minute = 1000000\n[[source]]\nname = "${CODE}"\nkind = "git"\nurl = "${repository}"\n`, CODE);
  t.after(() => server.stop());
  const token = createToken(server.data, "Script", { user: "Ada" });
  async function openIncident(title) {
    const slug = await server.ada.send("start-incident", { title, severity: "3", onset: "", description: "", labels: "", "sources[0]": CODE, streams: FILES, solo: "on" });
    const rest = restClient(server.address, token, `/incidents/${slug}`);
    return { ...rest, slug, upload: async (name, text) => (await rest.call(`/streams/${FILES}/files?name=${name}`, text)).id };
  }
  const [heavy, other] = [await openIncident("Heavy work"), await openIncident("Ordinary work")];

  // Each has as many numbers as are searched in one file.
  const numbers = list(50_000, (line) => list(10, (key) => `k${key}=${(line * 10 + key) % 997}`, " "), "\n");
  const requests = list(150_000, (n) => JSON.stringify({ time: new Date(1_789_045_200_000 + n).toISOString(), level: n % 2 ? "info" : "error", request_id: `r${n}`, took_ms: n, message: list(12, (word) => spell(n * 12 + word), " ") }), "\n");
  const wide = `row,took_ms,note\n${list(2_000, (row) => `${row},${row % 97},${row}${"x".repeat(64_000)}`, "\n")}`;
  const [cited, searched, table] = await Promise.all([
    runConcurrently(CITED_LOGS, (index) => heavy.upload(`numbers-${index}.log`, numbers)),
    heavy.upload("requests.log", requests),
    heavy.upload("wide.csv", wide),
    heavy.call("/queries", { stream: CODE, query: "show HEAD:", wait_secs: 50 }),
  ]);

  const leave = new AbortController();
  async function calculate([shape, write]) {
    const { body } = await heavy.send("/calculations", { stream: FILES, sql: write(table.replace("-", "_")) });
    assert.match(body.detail, /exceeded the (memory|time) limit|kept it waiting/, `a calculation that ${shape}: ${body.detail}`);
  }
  async function queryGit(query) {
    const { id } = await heavy.call("/queries", { stream: CODE, query, wait_secs: 50 });
    // It may fail because the file is too large, but it has to end.
    await server.ada.answered(heavy.slug, id);
  }
  async function search(task) {
    const request = { method: "POST", headers: { authorization: `Bearer ${token}` }, body: JSON.stringify({ file: searched, ...task }), signal: leave.signal };
    const response = await fetch(`${server.address}/api/v1/incidents/${heavy.slug}/logs`, request);
    const [status, body] = [response.status, await response.json()];
    if (status !== 200) assert.match(body.detail, /took more than/, `${task.show}: ${body.detail}`);
  }
  async function checkNumber(index) {
    const { numbers } = await heavy.call("/findings", { stream: FILES, text: `The slowest took 4,32${index + 1} ms.`, evidence: index ? cited : [table] });
    assert.deepEqual(numbers.map(({ status }) => status), ["not_found"]);
  }

  // The searches may take minutes in turn, so their clients leave once the other work has ended.
  const searches = Promise.all(SEARCHES.map(search)).catch((error) => assert.equal(error.name, "AbortError", error));
  const otherWork = Promise.all([...Object.entries(CALCULATIONS).map(calculate), ...GIT_QUERIES.map(queryGit), runConcurrently(4, checkNumber)]).finally(() => leave.abort());
  let rounds = 0;
  async function writeMeanwhile() {
    while (!leave.signal.aborted) {
      const round = ++rounds;
      await other.call("/note", { text: `Round ${round} began.` });
      const id = await other.upload(`round-${round}.txt`, `Round ${round} has the password secret-${round}-word.\n`);
      await other.call("/findings", { stream: FILES, text: `Round ${round} has a file.`, evidence: [id] });
      await confirmRedaction(server.ada.send, { slug: other.slug, text: `secret-${round}-word`, why: "A password." });
    }
  }
  const peak = await watchMemory(server.pid, Promise.all([searches, otherWork, writeMeanwhile()]));
  t.diagnostic(`${Math.round(peak)} MiB at the peak, and ${rounds} rounds of writes`);
  assert.ok(peak > 0, "the memory could not be read");
});
