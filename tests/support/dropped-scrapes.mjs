// A Kafka cluster whose leadership changes once, and some of whose scrapes are lost.

// The layouts of tools/lab/src/data/cluster.rs. A broker that leads nothing is down.
const BALANCED = [984, 976, 981, 979, 973, 980, 977, 982, 975, 977];
const CONCENTRATED = [1690, 812, 809, 1610, 807, 815, 806, 814, 811, 810];
export const DEGRADED = [1649, 1190, 1180, 1171, 1150, 1142, 1140, 1148, 0, 0];
const REBALANCED = [981, 975, 984, 978, 972, 983, 979, 976, 980, 976];
export const FAULTS = [[BALANCED, CONCENTRATED], [CONCENTRATED, DEGRADED], [DEGRADED, REBALANCED]];
const PARTITIONS = 9784;
export const START = Date.UTC(2024, 2, 1, 10) / 1000;
export const [CHANGE, END] = [START + 900, START + 1800];

let seed = 20_240_301;
export function random() {
  seed = (seed * 48_271) % 2_147_483_647;
  return seed / 2_147_483_647;
}

/** Scrapes each broker every 15 s at its own offset. `newest(at)` is the time of the latest scrape that was kept. */
export function simulate(cluster, { fault, dropped, hasController }) {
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
