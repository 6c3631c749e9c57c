// Property: whichever scrapes are dropped, a leadership total is right or withheld.

import assert from "node:assert/strict";
import { test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { iso, openIncident, startInquest } from "../browser/leadership.mjs";
import { serveSamples } from "../browser/prometheus.mjs";

// The layouts of tools/lab/src/data/cluster.rs. A broker that leads nothing is down.
const BALANCED = [984, 976, 981, 979, 973, 980, 977, 982, 975, 977];
const CONCENTRATED = [1690, 812, 809, 1610, 807, 815, 806, 814, 811, 810];
const DEGRADED = [1649, 1190, 1180, 1171, 1150, 1142, 1140, 1148, 0, 0];
const REBALANCED = [981, 975, 984, 978, 972, 983, 979, 976, 980, 976];
const FAULTS = [[BALANCED, CONCENTRATED], [CONCENTRATED, DEGRADED], [DEGRADED, REBALANCED]];
const PARTITIONS = 9784;
const START = Date.UTC(2024, 2, 1, 10) / 1000;
const [CHANGE, END] = [START + 900, START + 1800];

let seed = 20_240_301;
function random() {
  seed = (seed * 48_271) % 2_147_483_647;
  return seed / 2_147_483_647;
}

/** Scrapes each broker every 15 s at its own offset. `newest(at)` is the time of the latest scrape that was kept. */
function simulate(cluster, { fault, dropped, hasController }) {
  const layoutAt = (at) => fault[at < CHANGE ? 0 : 1];
  const [lines, times] = [[], []];
  for (const broker of BALANCED.keys()) {
    const write = (metric, value, at) => lines.push(`${metric}{cluster="${cluster}",pod="kafka-${broker}"} ${value} ${at}`);
    write("kafka_server_replicamanager_leadercount", fault[0][broker], START - 600);
    for (let at = START + Math.floor(15 * random()); at <= END; at += 15) {
      const layout = layoutAt(at);
      if (layout[broker] === 0 || random() < dropped) continue;
      times.push(at);
      write("kafka_server_replicamanager_leadercount", layout[broker], at);
      if (!hasController || broker > 2) continue;
      write("kafka_controller_kafkacontroller_globalpartitioncount", PARTITIONS, at);
      write("kafka_controller_kafkacontroller_offlinepartitionscount", layout.reduce((rest, led) => rest - led, PARTITIONS), at);
    }
  }
  return { cluster, lines, layoutAt, newest: (at) => Math.max(...times.filter((time) => time <= at)) };
}

test("with 0-90% of scrapes dropped a total is right or withheld, and up to 30% it is right nine times in ten", async (context) => {
  const cases = [0, 0.15, 0.3, 0.6, 0.9].flatMap((dropped) => FAULTS.flatMap((fault) => [true, false].map((hasController) => ({ fault, dropped, hasController }))));
  const trials = cases.map((settings, index) => ({ ...settings, ...simulate(`c${index}`, settings) }));
  const room = await startInquest(context, await serveSamples(`${trials.flatMap(({ lines }) => lines).join("\n")}\n# EOF\n`));
  const answers = [];
  for (const { cluster, dropped, hasController, layoutAt, newest } of trials) {
    const { take } = await openIncident(room);
    const check = async (at) => {
      const page = await take({ to: iso(at), only: `cluster="${cluster}"` });
      if (page.hasTotal) assert.deepEqual(page.leaders, layoutAt(newest(at)), `${cluster}, ${at - CHANGE} s after the change: ${page.said}`);
      return page.hasTotal && isDeepStrictEqual(page.leaders, layoutAt(at));
    };
    for (const delay of [7, 40, 130]) await check(CHANGE + delay);
    for (let round = 0; round < 4; round += 1) {
      const at = START + 300 + Math.floor(1500 * random());
      const isRight = await check(at);
      // Without the controller's count, a dead broker cannot be told from a failed scrape.
      if (dropped <= 0.3 && (hasController || layoutAt(at) !== DEGRADED)) answers.push(isRight);
    }
  }
  const right = answers.filter(Boolean).length;
  context.diagnostic(`${right} of ${answers.length} right`);
  assert.ok(right >= 0.9 * answers.length);
});
