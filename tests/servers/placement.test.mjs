// On kafka-placement, one broker takes over most of a group's partitions. Its README says what happened, and the figures come from the raw samples.

import assert from "node:assert/strict";
import { test } from "node:test";
import { until } from "../browser/desk.mjs";
import { loadAnalysis } from "../support/forms.mjs";
import { fetchPartitions, loadLivePlacement, openPlacement } from "../support/placement.mjs";
import { askPrometheus, assertClose, assertTable } from "../support/raw-partitions.mjs";
import { toText } from "../support/room.mjs";

const GROUP = "eta-calculator";
const BUSIEST = { id: "2", name: "events-broker-2" };
const HEADLINE = `${BUSIEST.name} leads 9 of the 12 partitions of the group ${GROUP}`;
const STEP_SECS = 30;

/** Checks the rows of a file or of REST, which have the same columns. */
function assertRows(rows, partitions) {
  assert.deepEqual(rows.map(([, topic, number]) => `${topic}-${number}`).sort(), partitions.map(({ name }) => name).sort());
  for (const [leader, topic, number, origin, , inSync, replicas, writes, lag] of rows) {
    const expected = partitions.find(({ name }) => name === `${topic}-${number}`);
    assert.deepEqual(
      [leader, origin || undefined, Number(inSync), Number(replicas), Number(lag)],
      [`events-broker-${expected.leader}`, expected.move && `events-broker-${expected.move.from}`, expected.inSync, expected.replicas, expected.lag],
    );
    assertClose(Number(writes), expected.writes, `the writes of ${expected.name}`);
  }
}

test("an alert about a group shows which broker has its lagging partitions", async (context) => {
  const { server, slug, call, prometheus } = await openPlacement(context);
  const { ada } = server;
  const read = async (path) => (await ada.get(`/i/${slug}${path}`)).text();
  const readMain = async (path) => toText((await read(path)).match(/<main.*<\/main>/s)[0]);
  const readFile = async (path) => (await read(`/leadership/${path}`)).trim().split(/\r?\n/).slice(1).map((line) => line.split(","));
  const checkTable = ({ table }) => assertTable(table, askPrometheus(prometheus), { group: GROUP }, STEP_SECS);

  await context.test("the overview says so without a click", async () => {
    await until("the group's count", async () => (await readMain("")).includes(HEADLINE));
    assert.match(await readMain(""), /In the whole cluster, it leads 15 of 36\./);
  });

  await context.test("the page and its file show which six moved, and that those nine hold the lag", async () => {
    const { placement } = await loadLivePlacement(ada, slug, { leader: BUSIEST.id });
    const partitions = await checkTable(placement);
    const own = partitions.filter(({ leader }) => leader === BUSIEST.id);
    const moved = own.filter(({ move }) => move);
    const [lag, total] = [own, partitions].map((some) => some.reduce((sum, partition) => sum + partition.lag, 0));
    assert.deepEqual([own.length, moved.length, placement.table.leaders[0].holds_lag], [9, 6, true]);
    assert.ok(lag > 0.95 * total);

    const page = await readMain(`/leadership?leader=${BUSIEST.id}`);
    const load = `The 9 partitions that ${BUSIEST.name} leads have ${lag.toLocaleString("en")} of the ${total.toLocaleString("en")} lagging messages`;
    const moves = moved.map(({ name, move }) => `${name} from events-broker-${move.from} by 17:5`);
    for (const text of [HEADLINE, load, "9 partitions 6 came by 17:5", ...moves]) assert.ok(page.includes(text), `${text} is not in: ${page}`);
    assertRows(await readFile("partitions.csv"), partitions);
  });

  await context.test("the first look's evidence has the same, in REST and in its file", async () => {
    const topics = `group:${GROUP}`;
    const stored = await loadAnalysis(ada, slug, "leadership", { topics, moment: "stored" });
    const partitions = await checkTable(stored.placement);
    assert.equal(partitions.filter(({ move }) => move).length, 6);
    assertRows(await readFile(`table.csv?${stored.placement_file}`), partitions);

    const { summary, sections } = await call(`/analyses/leadership?topics=${topics}`);
    assert.ok(summary.includes(HEADLINE), summary);
    assert.match(JSON.stringify([summary, sections]), /The 9 partitions that events-broker-2 leads have [\d,]+ of the [\d,]+ lagging messages/);
    assertRows(sections.find(({ title }) => title === "Partitions by leader").table.rows, partitions);
  });

  await context.test("fetched partitions are shown although Prometheus rounds their time up to a millisecond", async () => {
    const window = { from: "2027-01-08T17:50:00.0009Z", to: "2027-01-08T18:01:00.0009Z" };
    const fetched = await fetchPartitions(ada, slug, { topics: "group:scan-archiver" }, window);
    const { table } = (await loadAnalysis(ada, slug, "leadership", fetched)).placement;
    assert.deepEqual([table.at, table.has_only_counts], [Date.parse("2027-01-08T18:01:00.001Z") * 1000, false]);
  });
});
