// The configuration files of the cluster in kafka.mjs.

export const SCRAPE_SECS = 15;
const MAX_BEAN_LABELS = 3;

const toProperties = (settings) => Object.entries(settings).map(([key, value]) => `${key}=${value}\n`).join("");

export const LOG_SETTINGS = toProperties({
  "log4j.rootLogger": "INFO, console",
  "log4j.appender.console": "org.apache.log4j.ConsoleAppender",
  "log4j.appender.console.layout": "org.apache.log4j.PatternLayout",
  "log4j.appender.console.layout.ConversionPattern": "[%d] %p %m (%c)%n",
});

export function describeNode(node, controller) {
  return toProperties({
    "node.id": node.id,
    "process.roles": node === controller ? "controller" : "broker",
    listeners: `${node === controller ? "CONTROLLER" : "PLAINTEXT"}://${node.address}`,
    "controller.listener.names": "CONTROLLER",
    "controller.quorum.voters": `${controller.id}@${controller.address}`,
    "log.dirs": `data/${node.name}`,
    // A broker that returns leads nothing until somebody runs an election.
    "auto.leader.rebalance.enable": false,
    "min.insync.replicas": 2,
    // A busy machine must not lose a broker that nobody killed.
    "broker.session.timeout.ms": 20_000,
    "initial.broker.registration.timeout.ms": 600_000,
    // The rest saves memory.
    "num.network.threads": 2,
    "num.io.threads": 4,
    "log.cleaner.enable": false,
    "log.index.size.max.bytes": 2 ** 20,
  });
}

/** One rule for each number of labels that a bean may have. */
function listRules({ ending = "", attribute, suffix = "", type = "GAUGE", isQuantile = false }) {
  return Array.from({ length: MAX_BEAN_LABELS + 1 }, (_, count) => {
    // The first three groups form the name, and each label has two more.
    const labels = Object.fromEntries(Array.from({ length: count }, (_, index) => [`$${4 + 2 * index}`, `$${5 + 2 * index}`]));
    if (isQuantile) labels.quantile = `0.$${4 + 2 * count}`;
    const pattern = `kafka.(\\w+)<type=(\\w+), name=(\\w+)${ending}${", (\\w+)=([^,>]+)".repeat(count)}><>${attribute}`;
    return { pattern, name: `kafka_$1_$2_$3${suffix}`, type, labels, cache: true };
  });
}

/** Exports the main beans under the usual lowercase names. */
export const EXPORTER_SETTINGS = JSON.stringify({
  lowercaseOutputName: true,
  lowercaseOutputLabelNames: true,
  whitelistObjectNames: [
    "kafka.controller:type=KafkaController,*",
    "kafka.cluster:name=UnderMinIsr,*",
    ...["ReplicaManager", "KafkaServer", "KafkaRequestHandlerPool", "DelayedOperationPurgatory"].map((type) => `kafka.server:type=${type},*`),
    ...["RequestChannel", "SocketServer", "Processor"].map((type) => `kafka.network:type=${type},*`),
    ...["Produce", "FetchFollower", "FetchConsumer"].map((request) => `kafka.network:type=RequestMetrics,request=${request},*`),
  ],
  rules: [
    { ending: "Percent", attribute: "(?:MeanRate|Value)", suffix: "_percent" },
    { ending: "PerSec", attribute: "Count", suffix: "_total", type: "COUNTER" },
    { attribute: "Value" },
    { attribute: "Count", suffix: "_count", type: "COUNTER" },
    { attribute: "(\\d+)thPercentile", isQuantile: true },
  ].flatMap(listRules),
});

export function describePrometheus(brokers, controller, ruleFile) {
  const toTarget = ({ name, exporter }) => ({ targets: [exporter], labels: { instance: `${name}.mq.example:9404`, cluster: "main", env: "prod" } });
  const interval = `${SCRAPE_SECS}s`;
  return JSON.stringify({
    global: { scrape_interval: interval, scrape_timeout: interval, evaluation_interval: interval },
    rule_files: [ruleFile],
    scrape_configs: [
      { job_name: "kafka", static_configs: brokers.map(toTarget) },
      { job_name: "kafka-controller", static_configs: [toTarget(controller)] },
    ],
  });
}
