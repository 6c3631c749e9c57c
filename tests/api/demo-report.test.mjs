// The post-mortem of the demo's Kafka incident, which server/demo/stories/report.story writes.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startDemo } from "../browser/demo.mjs";
import { desk } from "../browser/desk.mjs";
import { loadDraft } from "../support/report.mjs";

const demo = await startDemo();
after(() => demo.stop());
const visitor = desk(demo.address, await demo.be("demo-coordinator"));
const read = async (path) => (await visitor.get(path)).text();
const archive = await read("/i/lock-convoy/post-mortem.tar?appendices=open-points");
const report = archive.slice(archive.indexOf("## Summary"), archive.indexOf("## Appendix"));
const readSection = (heading) => report.split(`\n## ${heading}\n`)[1].split("\n## ")[0];

test("the report shows its charts, the stack and the code", () => {
  const charts = [...report.matchAll(/\]\(charts\/(.+?)\.svg\)/g)].map(([, id]) => id);
  assert.deepEqual(charts, ["E-113", "E-116", "F-16", "E-91", "E-92", "A-1", "A-2"]);
  for (const line of ["at kafka.server.DelayedOperation.safeTryComplete", "inLock(lock)(tryComplete())"]) assert.ok(report.includes(line), line);
});

test("the migration is shown with the leaders of its own minute, and with no signal from another time", () => {
  const section = readSection("Why it began on 2 September");
  assert.match(section, /2 Sep 17:43[^]*broker-a: 905; broker-d: 860/);
  assert.doesNotMatch(section, /10 Sep|idle share|local time/i);
});

test("the timeline has the fix once", () => {
  assert.equal(readSection("Timeline").match(/^- 10 Sep 17:41/gm).length, 1);
});

test("every number of a finding is traced to its evidence", async () => {
  assert.doesNotMatch(archive, /differ from its evidence/);
  const { state } = JSON.parse(await read("/i/lock-convoy/state"));
  for (const { id, text } of Object.values(state.findings)) {
    const [numbers] = await visitor.send("check-numbers", { slug: "lock-convoy", "claims[0][text]": text, "claims[0][cites][0]": id });
    assert.deepEqual(numbers.filter(({ reason }) => ["absent", "ambiguous"].includes(reason)), [], `${id}: ${text}`);
  }
});

test("no typed section has a wrong number, an open point or an unsettled retraction", async () => {
  assert.doesNotMatch(archive, /differs from the cited evidence|^- The section /im);
  const { sections } = await loadDraft(visitor, "lock-convoy");
  assert.deepEqual(sections.flatMap(({ flagged }) => flagged), []);
  assert.match(readSection("Why the metrics misled us"), /queue was empty.{0,10}past belief/);
});
