#!/usr/bin/env python3
"""Writes OUT/tsdb with an hour on either side of NOW of a large Kafka cluster, as the JMX exporter and kafka_exporter report it.

Ten minutes before NOW, the second broker takes over three quarters of the first topic, and the group `reader-0` falls behind on those partitions.
Each topic has a group of its own, and the group `mirror` reads them all.
"""
import sys; sys.dont_write_bytecode = True
import argparse
from functools import cache
from pathlib import Path
from tsdb import Block

SCRAPE_SECS, REACH_SECS, SKEW_SECS = 15, 3600, 600
TOPIC_WIDTH, REPLICAS, HEIR = 60, 3, 1
CLUSTER = {"namespace": "streaming", "strimzi_io_cluster": "main"}
EXPORTER = CLUSTER | {"job": "kafka-exporter", "instance": "192.0.2.250:9404"}


def generate(now, brokers, partitions, exporters):
    block = Block()
    offsets = range(-REACH_SECS, REACH_SECS, SCRAPE_SECS)
    times = range(1000 * (now - REACH_SECS), 1000 * (now + REACH_SECS), 1000 * SCRAPE_SECS)

    @cache
    def step(before, after):
        return block.store(times, [before if offset < -SKEW_SECS else after for offset in offsets])

    @cache
    def ramp(first, per_sec, per_sec_when_skewed):
        count = lambda offset: per_sec * (min(offset, -SKEW_SECS) + REACH_SECS) + per_sec_when_skewed * max(offset + SKEW_SECS, 0)
        return block.store(times, [first + count(offset) for offset in offsets])

    def add(name, labels, samples):
        block.add(labels | {"__name__": name}, samples)

    def find_leader(position):
        return HEIR if position < TOPIC_WIDTH and position % 4 else position % brokers

    if "jmx" in exporters:
        for broker in range(brokers):
            labels = CLUSTER | {"job": "kafka", "pod": f"main-kafka-{broker}", "instance": f"192.0.2.{broker}:9404"}
            before, after = len(range(broker, partitions, brokers)), sum(find_leader(position) == broker for position in range(partitions))
            add("up", labels, step(1, 1))
            add("kafka_server_replicamanager_leadercount", labels, step(before, after))
            add("kafka_server_replicamanager_underreplicatedpartitions", labels, step(0, 0))
            add("kafka_network_socketserver_networkprocessoravgidlepercent", labels, step(0.8, 0.8))
            add("kafka_network_requestmetrics_localtimems", labels | {"request": "FetchFollower", "quantile": "0.75"}, step(2, 2))
            throttled = labels | {"request": "FetchConsumer", "quantile": "0.99"}
            add("kafka_network_requestmetrics_throttletimems", throttled, step(0, 2000 if broker == HEIR else 0))
    if "exporter" in exporters:
        add("up", EXPORTER, step(1, 1))
        for broker in range(brokers):
            add("kafka_broker_info", EXPORTER | {"id": str(broker), "address": f"main-kafka-{broker}:9092"}, step(1, 1))
        for position in range(partitions):
            topic, number = divmod(position, TOPIC_WIDTH)
            labels = EXPORTER | {"topic": f"topic-{topic}", "partition": str(number)}
            writes = 2 + position % 5
            add("kafka_topic_partition_leader", labels, step(position % brokers, find_leader(position)))
            add("kafka_topic_partition_replicas", labels, step(REPLICAS, REPLICAS))
            add("kafka_topic_partition_in_sync_replica", labels, step(REPLICAS, REPLICAS))
            add("kafka_topic_partition_current_offset", labels, ramp(1000 + writes, writes, writes))
            for group in (f"reader-{topic}", "mirror"):
                shortfall = int(group == "reader-0" and find_leader(position) == HEIR)
                add("kafka_consumergroup_lag", labels | {"consumergroup": group}, ramp(writes, 0, shortfall))
                add("kafka_consumergroup_current_offset", labels | {"consumergroup": group}, ramp(1000, writes, writes - shortfall))
    return block


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("out", type=Path)
    parser.add_argument("--now", type=int, required=True, help="seconds since 1970")
    parser.add_argument("--brokers", type=int, required=True)
    parser.add_argument("--partitions", type=int, required=True)
    parser.add_argument("--exporters", nargs="+", choices=["jmx", "exporter"], required=True)
    args = parser.parse_args()
    generate(args.now, args.brokers, args.partitions, args.exporters).write(args.out / "tsdb")
