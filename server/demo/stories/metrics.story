# The Metrics stream queries Prometheus.
metrics queries prometheus-main by demo-metrics

2026-09-10T07:34:00Z join

2026-09-10T07:49:00Z mark-seen Q-4

2026-09-10T07:52:00Z assign Q-4

2026-09-10T07:56:00Z run E-5 for Q-4
    at 2026-09-10T07:55:00Z
    promql max_over_time(cluster:produce_totaltimems:p99_max[8d])

2026-09-10T07:56:00Z set E-5
    title Highest Produce p99
    unit ms

2026-09-10T07:59:00Z run E-8
    at 2026-09-07T23:00:00Z
    promql max_over_time(cluster:consumergroup_lag_seconds:max[119h]) / 3600

2026-09-10T07:59:00Z set E-8
    title Longest consumer delay in hours

2026-09-10T08:01:00Z run E-10
    at 2026-09-07T23:00:00Z
    promql min_over_time(cluster:consumergroup_lag_seconds:min[119h]) / 3600

2026-09-10T08:01:00Z set E-10
    title Shortest consumer delay in hours

2026-09-10T08:05:00Z finding F-3 answers Q-4 on E-5
    No broker has reported a Produce p99 above 7.5 s in eight days.

2026-09-10T08:06:00Z complete F-3
    reasoning A broker starts its timer after it has read a request, so any earlier wait is not
    counted.
    could-not-check No metric shows how long a request lies in an unread socket.

2026-09-10T08:20:00Z run E-17
    at 2026-09-04T12:00:00Z
    promql sum(up{job="kafka"})

2026-09-10T08:20:00Z set E-17
    title Running brokers on 4 September

2026-09-10T08:24:00Z run E-19
    from 2026-09-08T18:00:00Z to 2026-09-08T21:00:00Z
    step 20m
    promql sum by (pod) (rate(container_cpu_usage_seconds_total{container="analytics"}[20m]))

2026-09-10T08:24:00Z set E-19
    title CPU of the analytics job, 8 September

2026-09-10T08:26:00Z run E-20
    from 2026-09-08T18:00:00Z to 2026-09-08T21:00:00Z
    step 10m
    promql kafka_network_requestmetrics_localtimems{request="FetchFollower",quantile="0.75",pod="broker-a"}

2026-09-10T08:26:00Z set E-20
    title Follower fetch time, 8 September
    unit ms

2026-09-10T08:28:00Z run E-21
    from 2026-09-09T18:20:00Z to 2026-09-09T22:00:00Z
    step 20m
    promql sum by (pod) (rate(container_cpu_usage_seconds_total{container="analytics"}[20m]))

2026-09-10T08:28:00Z set E-21
    title CPU of the analytics job, 9 September

2026-09-10T08:29:00Z run E-22
    from 2026-09-09T18:20:00Z to 2026-09-09T22:00:00Z
    step 10m
    promql kafka_network_requestmetrics_localtimems{request="FetchFollower",quantile="0.75",pod="broker-a"}

2026-09-10T08:29:00Z set E-22
    title Follower fetch time, 9 September
    unit ms

2026-09-10T12:49:00Z run E-27
    at 2026-09-10T12:48:00Z
    promql max(kafka_controller_kafkacontroller_offlinepartitionscount)

2026-09-10T12:49:00Z set E-27
    title Offline partitions

2026-09-10T12:49:40Z run E-28
    at 2026-09-10T12:48:00Z
    promql sum(kafka_server_replicamanager_underminisrpartitioncount)

2026-09-10T12:49:40Z set E-28
    title Partitions with too few replicas

2026-09-10T12:51:30Z run E-29
    at 2026-09-10T12:51:00Z
    promql sum(rate(kafka_network_requestmetrics_errors_total{request="Produce",error="NOT_ENOUGH_REPLICAS"}[5m]))

2026-09-10T12:51:30Z set E-29
    title Writes rejected for lack of replicas
    unit /s

2026-09-10T12:55:00Z finding F-7 on E-19 E-20 E-21 E-22
    CPU bursts of an analytics job on the same node are the root cause.

2026-09-10T12:58:00Z mark-seen Q-6

2026-09-10T13:06:00Z mark-seen Q-7

2026-09-10T13:07:00Z assign Q-7

2026-09-10T13:19:30Z run E-32 for Q-7
    from 2026-09-10T13:00:00Z to 2026-09-10T13:19:00Z
    step 60s
    promql kafka_network_processor_idle_percent{pod="broker-a",listener="client"}

2026-09-10T13:19:30Z set E-32
    title Idle time of broker-a's network threads

2026-09-10T13:20:30Z unsent for Q-7
    at 2026-09-10T13:20:00Z
    promql histogram_quantile(0.75, sum by (pod, le) (rate(kafka_network_requestmetrics_localtimems_bucket{request="FetchFollower"}[3m])) > 10

2026-09-10T13:21:00Z run E-33 for Q-7
    at 2026-09-10T13:20:00Z
    promql min by (pod, listener) (kafka_network_processor_idle_percent) < 0.2

2026-09-10T13:21:00Z set E-33
    title Starved listeners at 13:20

2026-09-10T13:22:00Z run E-34 for Q-7
    at 2026-09-10T13:21:00Z
    promql histogram_quantile(0.75, sum by (pod, le) (rate(kafka_network_requestmetrics_localtimems_bucket{request="FetchFollower"}[3m]))) > 10

2026-09-10T13:22:00Z set E-34
    title Brokers with slow follower fetches
    unit ms

2026-09-10T13:23:00Z run E-35 for Q-7
    from 2026-09-10T13:00:00Z to 2026-09-10T13:22:00Z
    step 60s
    promql kafka_network_requestchannel_requestqueuesize{pod="broker-a"}

2026-09-10T13:23:00Z set E-35
    title Request queue size on broker-a

2026-09-10T13:23:30Z finding F-8 answers Q-7 on E-33 E-32
    Only the client listener of broker-a is starved. Its threads are idle 0% of the time.

2026-09-10T13:24:00Z finding F-9 on E-35
    The request queue on broker-a is not backed up.

2026-09-10T13:24:30Z run E-36 for Q-7
    at 2026-09-10T13:24:00Z
    promql avg by (pod) (kafka_server_socket_server_metrics_io_ratio) + avg by (pod) (kafka_server_socket_server_metrics_io_wait_ratio)

2026-09-10T13:24:30Z set E-36
    title Time that network threads spend on I/O

2026-09-10T13:25:10Z amend F-8 as sharper_reading
    Only the client listener of broker-a is starved. Its network threads are blocked rather than
    busy (E-36).

2026-09-10T13:28:00Z mark-seen Q-9

2026-09-10T13:28:20Z mark-seen Q-10

2026-09-10T13:29:00Z run E-39
    at 2026-09-10T13:28:00Z
    promql kafka_server_delayedoperationpurgatory_purgatorysize{delayedOperation="Produce"} > 400

2026-09-10T13:29:00Z set E-39
    title Brokers with many waiting writes

2026-09-10T13:31:30Z run E-42 for Q-9
    at 2026-09-10T13:30:00Z
    promql count by (consumergroup) (kafka_consumergroup_lag) / on (consumergroup) sum by (consumergroup) (kafka_consumergroup_members) > 300

2026-09-10T13:31:30Z set E-42
    title Partitions per consumer

2026-09-10T13:32:30Z run E-43 for Q-9
    at 2026-09-10T13:30:00Z
    promql count(count by (topic) (kafka_topic_partition_leader))

2026-09-10T13:32:30Z set E-43
    title Replicated topics

2026-09-10T13:33:30Z finding F-11 answers Q-9 on E-42 E-43
    Each of the eight replication consumers reads 4,742 partitions across 258 topics.

2026-09-10T13:36:00Z amend F-11 as slip
    Each of the eight replication consumers reads 4,742 partitions across 285 topics.

2026-09-10T13:41:00Z assign Q-11

2026-09-10T13:43:00Z run E-47 for Q-11
    at 2026-09-02T00:00:00Z
    promql count by (consumergroup) (kafka_consumergroup_lag{consumergroup=~"replicator-.*"})

2026-09-10T13:43:00Z set E-47
    title Partitions per replication group, 2 September

2026-09-10T13:44:00Z run E-48 for Q-11
    from 2026-09-02T00:00:00Z to 2026-09-10T13:00:00Z
    step 6h
    promql sum(kafka_consumergroup_members{consumergroup=~"replicator-.*"})

2026-09-10T13:44:00Z set E-48
    title Members of the replication groups

2026-09-10T13:45:00Z answer Q-11 on E-47 E-48
    Yes. All eight groups are in the oldest sample, from 2 September, and have had one member each
    since then.

2026-09-10T13:50:30Z run E-52 for Q-12
    at 2026-08-10T12:00:00Z
    promql count(kafka_topic_partition_leader)

2026-09-10T13:50:30Z set E-52
    title Replicated partitions a month ago

2026-09-10T13:51:30Z run E-54 for Q-12
    at 2026-09-02T00:00:00Z
    promql 100 * (1 - count(kafka_topic_partition_leader) / 4742)

2026-09-10T13:51:30Z set E-54
    title Growth of the subscription
    unit %

2026-09-10T13:52:00Z mark-seen Q-14

2026-09-10T13:52:30Z assign Q-14

2026-09-10T13:52:40Z predict P-1 of H-4
    about We will compare each broker's share of the replication job's partitions with its time for
    follower fetches at 13:30.
    expected The more of the replication job's partitions a broker leads, the slower it will be.

2026-09-10T13:53:00Z run E-55 for Q-14
    at 2026-09-10T13:30:00Z
    promql sort_desc(count_values("broker", kafka_topic_partition_leader))

2026-09-10T13:53:00Z set E-55
    title Leaders of the replication job's partitions

2026-09-10T13:53:40Z run E-56 for Q-14
    at 2026-09-10T13:30:00Z
    promql count(kafka_topic_partition_leader)

2026-09-10T13:53:40Z set E-56
    title Partitions that the replication job reads

2026-09-10T13:54:20Z run E-57 for Q-14
    at 2026-09-10T13:30:00Z
    promql sort_desc(histogram_quantile(0.75, sum by (pod, le) (rate(kafka_network_requestmetrics_localtimems_bucket{request="FetchFollower"}[3m]))))

2026-09-10T13:54:20Z set E-57
    title Follower fetch time per broker
    unit ms

2026-09-10T13:55:00Z run E-58 for Q-14
    at 2026-09-10T13:30:00Z
    promql max(kafka_server_replicamanager_leadercount) / avg(kafka_server_replicamanager_leadercount) > 1.3

2026-09-10T13:55:00Z set E-58
    title Busiest leader against the average, all partitions

2026-09-10T13:56:00Z finding F-16 answers Q-14 on E-55 E-56 E-57 observed no
    The more of the replication job's partitions a broker leads, the slower it is. broker-a leads
    864 of those 4,742 partitions.

2026-09-10T13:57:00Z complete F-16
    reasoning broker-a is blocked. Follower fetches take 17 to 47 ms on brokers b to f, and less
    than 2 ms on g and h. These counts cover only the partitions that the replication job reads,
    which are about half of the cluster's.
    ruled-out The count of all partitions does not explain the ranking. By that count, broker-a is
    35% above the average (E-58), but brokers b to h are almost level and still differ in speed.
    could-not-check We could not measure broker-i and broker-j, which are offline.

2026-09-10T13:58:30Z score P-1 as hit on E-55 E-57
    All 8 running brokers rank as predicted.

2026-09-10T14:00:00Z assign Q-10

2026-09-10T14:01:00Z run E-60 for Q-10
    from 2026-09-02T00:00:00Z to 2026-09-10T12:00:00Z
    step 6h
    promql client:produce_requests:rate1m{client_id="fleet-2"}

2026-09-10T14:01:00Z set E-60
    title Produce requests of the second fleet
    unit /s

2026-09-10T14:01:40Z answer Q-10 on E-60
    Yes, it sends about 900 requests a second, as it did before. The peak of more than 5,000 on 2
    September came from a replay job.

2026-09-10T14:21:00Z run E-66
    from 2026-09-10T13:00:00Z to 2026-09-10T14:20:00Z
    step 5m
    promql max by (pod) (kafka_network_requestchannel_requestqueuesize{pod=~"broker-[abc]"})

2026-09-10T14:21:00Z set E-66
    title Request queue size on the controllers

2026-09-10T14:22:00Z run E-67
    at 2026-09-10T14:20:00Z
    promql kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent{pod=~"broker-[abc]"} > 1

2026-09-10T14:22:00Z set E-67
    title Impossible idle ratios of handlers

2026-09-10T14:24:00Z retract R-6 of F-9 by E-66 E-38
    This metric always reads 0 on a broker that is also a controller.

2026-09-10T14:25:00Z finding F-18 on E-38 E-67
    The request log shows waits of 2.5 to 4.2 s in broker-a's queue. Its queue and handler metrics
    are wrong, because it is also a controller.

2026-09-10T14:48:30Z run E-70
    from 2026-09-10T12:40:00Z to 2026-09-10T14:48:00Z
    step 8m
    promql sum by (pod) (rate(container_cpu_usage_seconds_total{pod=~"broker-a|batch-analytics-0",container!=""}[20m]))

2026-09-10T14:48:30Z set E-70
    title CPU of broker-a and the analytics job

2026-09-10T14:50:00Z run E-71
    at 2026-09-10T14:48:00Z
    promql sum by (pod) (rate(container_cpu_usage_seconds_total{pod="broker-a"}[20m]))

2026-09-10T14:50:00Z set E-71
    title CPU of broker-a

2026-09-10T14:52:00Z run E-72
    from 2026-09-10T13:18:00Z to 2026-09-10T14:48:00Z
    step 10m
    promql max(kafka_network_processor_idle_percent{pod="broker-a",listener="client"})

2026-09-10T14:52:00Z set E-72
    title Network idle time on broker-a

2026-09-10T14:55:00Z retract R-7 of F-7 by E-70 E-72
    broker-a has now been blocked for 90 minutes with no CPU pressure.

2026-09-10T14:55:30Z test-result Q-6 observed yes on E-70 E-72
    From 13:18 to 14:48, broker-a was blocked for 90 minutes with no CPU pressure.

2026-09-10T14:56:00Z finding F-19 on E-19 E-20 E-21 E-22 E-70
    The CPU bursts are only a trigger. They coincide with both evening stalls, but not with today's.

2026-09-10T14:58:00Z mark-seen Q-18

2026-09-10T15:52:00Z run E-74
    from 2026-09-10T15:40:00Z to 2026-09-10T15:51:00Z
    step 1m
    promql min by (pod) (kafka_network_processor_idle_percent{listener="client"})

2026-09-10T15:52:00Z set E-74
    title Network idle time during the rebalance

2026-09-10T15:54:00Z run E-76
    at 2026-09-10T15:50:00Z
    promql count(kafka_topic_partition_leader == 1)

2026-09-10T15:54:00Z set E-76
    title Replicated partitions that broker-a leads

2026-09-10T15:54:40Z run E-77
    at 2026-09-10T15:50:00Z
    promql round(avg(kafka_server_replicamanager_leadercount), 10)

2026-09-10T15:54:40Z set E-77
    title Average leaders per broker, all partitions

2026-09-10T15:56:30Z finding F-21 on E-74 E-76 E-77 E-56
    broker-a recovered within two minutes of the rebalance. It now leads 470 of the replication
    job's 4,742 partitions, and about 980 partitions in all.

2026-09-10T16:04:00Z run E-78
    at 2026-09-10T16:03:00Z
    promql min by (pod, listener) (kafka_network_processor_idle_percent) < 0.2

2026-09-10T16:04:00Z set E-78
    title Starved listeners at 16:03

2026-09-10T16:06:00Z run E-79
    at 2026-09-10T16:05:00Z
    promql kafka_network_requestchannel_requestqueuesize{pod=~"broker-[d-j]"} >= 450

2026-09-10T16:06:00Z set E-79
    title Full request queues

2026-09-10T16:07:00Z finding F-22 on E-78 E-79
    The stall has moved to broker-d, whose request queue is at its limit of 500.

2026-09-10T17:03:00Z run E-83 for Q-20
    from 2026-09-10T16:30:00Z to 2026-09-10T17:02:00Z
    step 4m
    promql kube_deployment_status_replicas{deployment="publisher"}

2026-09-10T17:03:00Z set E-83
    title Publisher instances

2026-09-10T17:05:00Z run E-84 for Q-20
    from 2026-09-10T16:30:00Z to 2026-09-10T17:02:00Z
    step 4m
    promql cluster:produce_requests:rate1m

2026-09-10T17:05:00Z set E-84
    title Produce requests while scaling
    unit /s

2026-09-10T17:07:00Z run E-85 for Q-20
    from 2026-09-10T16:30:00Z to 2026-09-10T17:02:00Z
    step 4m
    promql cluster:produce_totaltimems:p99_max

2026-09-10T17:07:00Z set E-85
    title Produce p99 while scaling

2026-09-10T17:08:00Z run E-86
    from 2026-09-10T16:30:00Z to 2026-09-10T16:40:00Z
    step 30s
    promql cluster:produce_requests:rate1m

2026-09-10T17:08:00Z set E-86
    title Produce requests before scaling

2026-09-10T17:08:30Z run E-87
    from 2026-09-10T16:55:00Z to 2026-09-10T17:05:00Z
    step 30s
    promql cluster:produce_requests:rate1m

2026-09-10T17:08:30Z set E-87
    title Produce requests after scaling

2026-09-10T17:09:00Z measure A-1 on E-86 E-87

2026-09-10T17:10:00Z finding F-24 answers Q-20 on E-83 E-84 E-85
    Scaling the publishers from 11 to 30 did not increase throughput.

2026-09-10T17:23:00Z predict P-3 of H-4
    about We will watch the produce requests, and broker-d's time for follower fetches, from 17:40.
    expected Throughput will at least double within five minutes, and broker-d will serve a follower
    fetch in about 1 ms.

2026-09-10T17:24:00Z mark-seen Q-21

2026-09-10T17:24:30Z assign Q-21

2026-09-10T17:26:00Z run E-88 for Q-21
    at 2026-09-10T17:25:00Z
    promql kafka_network_requestchannel_requestqueuesize{pod="broker-d"}

2026-09-10T17:26:00Z set E-88
    title Request queue size on broker-d

2026-09-10T17:49:10Z run E-91 for Q-21
    from 2026-09-10T17:40:00Z to 2026-09-10T17:49:00Z
    step 60s
    promql sum(rate(kafka_network_requestmetrics_requests_total{request="Produce"}[1m]))

2026-09-10T17:49:10Z set E-91
    title Produce requests

2026-09-10T17:49:20Z run E-92 for Q-21
    from 2026-09-10T17:40:00Z to 2026-09-10T17:49:00Z
    step 60s
    promql cluster:produce_totaltimems:p99_max

2026-09-10T17:49:20Z set E-92
    title Produce p99 latency
    unit ms

2026-09-10T17:49:30Z run E-93 for Q-21
    from 2026-09-10T17:40:00Z to 2026-09-10T17:49:00Z
    step 60s
    promql sum(rate(kafka_network_requestmetrics_errors_total{request="Produce",error!="NONE"}[3m]))

2026-09-10T17:49:30Z set E-93
    title Produce errors

2026-09-10T17:49:40Z run E-94 for Q-21
    at 2026-09-10T12:55:00Z
    promql sum(rate(kafka_network_requestmetrics_errors_total{request="Produce",error!="NONE"}[3m]))

2026-09-10T17:49:40Z set E-94
    title Produce errors after the storage failure

2026-09-10T17:49:50Z run E-95 for Q-21
    from 2026-09-10T17:40:00Z to 2026-09-10T17:49:00Z
    step 60s
    promql kafka_network_requestmetrics_localtimems{request="FetchFollower",quantile="0.75",pod="broker-d"}

2026-09-10T17:49:50Z set E-95
    title Follower fetch time on broker-d
    unit ms

2026-09-10T17:50:00Z run E-96 for Q-21
    from 2026-09-10T17:42:00Z to 2026-09-10T17:45:00Z
    step 15s
    promql max by (pod) (kafka_network_requestchannel_requestqueuesize{pod=~"broker-[d-j]"})

2026-09-10T17:50:00Z set E-96
    title Request queue size

2026-09-10T17:50:20Z run E-98 for Q-21
    from 2026-09-10T17:40:00Z to 2026-09-10T17:49:00Z
    step 60s
    promql cluster:messages_in:rate1m / cluster:produce_requests:rate1m

2026-09-10T17:50:20Z set E-98
    title Messages per request

2026-09-10T17:50:35Z run E-100 for Q-21
    from 2026-09-10T17:31:14Z to 2026-09-10T17:41:14Z
    step 30s
    promql cluster:produce_requests:rate1m

2026-09-10T17:50:35Z set E-100
    title Produce requests with replication

2026-09-10T17:50:40Z run E-101 for Q-21
    from 2026-09-10T17:45:14Z to 2026-09-10T17:49:14Z
    step 30s
    promql cluster:produce_requests:rate1m

2026-09-10T17:50:40Z set E-101
    title Produce requests without replication

2026-09-10T17:50:50Z measure A-2 on E-100 E-101

2026-09-10T17:51:00Z finding F-27 answers Q-21 on E-91 E-92 E-93 E-94 E-95 E-96 E-98 rank 1 observed no
    Throughput rose 2.8 times when the replication consumers stopped, from 11,870 req/s at 17:40 to
    33,100 req/s at 17:49.

2026-09-10T17:51:30Z complete F-27
    reasoning Each request still stored as many messages, so the added requests are deliveries
    rather than retries. Produce p99 fell from 354 to 55 ms, and broker-d's queue fell from 500 to
    4. There were no errors, whereas the same query finds 440 a second at 12:55 (E-94). The
    action's own measurement compares the medians of longer periods, and so finds a larger rise.
    ruled-out The load did not change, because the publisher had a full backlog throughout.
    could-not-check We have not tried restarting the consumers one at a time.

2026-09-10T17:52:30Z score P-3 as hit on E-91 E-95 E-93
    Throughput rose 2.8 times, and broker-d's time for a follower fetch fell from 12.9 to 1 ms.

2026-09-10T17:53:00Z finding F-28 on E-92 E-90
    Two readings of p99 latency for 17:43 disagree. The chart has 344 ms, but Ops reported at least
    354 ms.

2026-09-11T08:30:00Z mark-seen Q-27

2026-09-11T09:02:00Z run E-105 for Q-27
    at 2026-09-11T09:00:00Z
    promql cluster:messages_in:rate1m / cluster:produce_requests:rate1m

2026-09-11T09:02:00Z set E-105
    title Messages per request after the deploy

2026-09-11T09:04:00Z finding F-29 answers Q-27 on E-105
    The rewritten producer still sends only 1.06 messages per produce request.

2026-09-11T09:10:00Z run E-107 for Q-24 rerun-of E-92
    from 2026-09-10T17:40:00Z to 2026-09-10T17:49:00Z
    step 60s
    promql cluster:produce_totaltimems:p99_max

2026-09-11T09:10:00Z set E-107
    title Produce p99 latency, read again

2026-09-11T09:12:00Z run E-108
    from 2026-09-10T12:30:00Z to 2026-09-10T13:30:00Z
    step 300s
    promql kafka_broker_info

2026-09-11T09:12:00Z set E-108
    title Brokers in the cluster

2026-09-11T09:13:00Z run E-109
    from 2026-09-10T12:00:00Z to 2026-09-10T18:00:00Z
    step 300s
    promql sum by (pod) (kafka_server_replicamanager_leadercount)

2026-09-11T09:13:00Z set E-109
    title Leaders of all partitions

2026-09-11T09:14:00Z run E-110
    from 2026-09-10T13:30:00Z to 2026-09-10T14:00:00Z
    step 120s
    promql {__name__=~"kafka_controller_kafkacontroller_preferredreplicaimbalancecount|kafka_network_processor_idle_percent|kafka_network_requestchannel_requestqueuesize|kafka_network_requestmetrics_localtimems|kafka_network_requestmetrics_remotetimems|kafka_network_requestmetrics_requestqueuetimems|kafka_network_requestmetrics_requests_total|kafka_network_requestmetrics_responsequeuetimems|kafka_network_requestmetrics_responsesendtimems|kafka_network_requestmetrics_totaltimems|kafka_server_delayedoperationpurgatory_purgatorysize|kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent",request=~"Produce|FetchFollower|"}

2026-09-11T09:14:00Z set E-110
    title Request path during the stall

2026-09-11T09:15:00Z run E-111
    from 2026-09-02T13:30:00Z to 2026-09-02T14:00:00Z
    step 120s
    promql {__name__=~"kafka_controller_kafkacontroller_preferredreplicaimbalancecount|kafka_network_processor_idle_percent|kafka_network_requestchannel_requestqueuesize|kafka_network_requestmetrics_localtimems|kafka_network_requestmetrics_remotetimems|kafka_network_requestmetrics_requestqueuetimems|kafka_network_requestmetrics_requests_total|kafka_network_requestmetrics_responsequeuetimems|kafka_network_requestmetrics_responsesendtimems|kafka_network_requestmetrics_totaltimems|kafka_server_delayedoperationpurgatory_purgatorysize|kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent",request=~"Produce|FetchFollower|"}

2026-09-11T09:15:00Z set E-111
    title Request path before the incident

2026-09-11T09:16:00Z run E-112
    from 2026-09-10T12:30:00Z to 2026-09-10T18:00:00Z
    step 300s
    promql min by (pod) (kafka_network_processor_idle_percent{listener="client"})

2026-09-11T09:16:00Z set E-112
    title Client listener idle ratio

2026-09-11T09:16:05Z run E-113
    from 2026-09-02T00:00:00Z to 2026-09-11T09:00:00Z
    step 5m
    promql cluster:produce_totaltimems:p99_max

2026-09-11T09:16:05Z set E-113
    title Produce p99 latency since 2 September

2026-09-11T09:16:20Z run E-114
    from 2026-09-08T18:00:00Z to 2026-09-11T09:00:00Z
    step 5m
    promql sum by (pod) (rate(container_cpu_usage_seconds_total{container="analytics"}[20m]))

2026-09-11T09:16:20Z set E-114
    title CPU of the analytics job

2026-09-11T09:16:48Z level M-19 on E-113 as above
    name Broker latency
    level 200

2026-09-11T09:16:51Z compare E-115 on E-114 at 6

2026-09-11T09:16:51Z set E-115
    title CPU bursts compared with the episodes

2026-09-11T09:16:55Z finding F-31 on E-115
    The analytics job's CPU bursts coincided with only 2 of 7 episodes.

2026-09-11T09:16:57Z set H-2
    ruled_out_by F-31

2026-09-11T09:16:58Z run E-116
    at 2026-09-02T17:43:00Z
    promql sort_desc(count_values("broker", kafka_topic_partition_leader))

2026-09-11T09:16:58Z set E-116
    title Leaders of the job's partitions after the migration
