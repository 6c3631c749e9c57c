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

2026-09-10T07:59:00Z run E-8
    at 2026-09-07T23:00:00Z
    promql max_over_time(cluster:consumergroup_lag_seconds:max[119h]) / 3600

2026-09-10T08:01:00Z run E-10
    at 2026-09-07T23:00:00Z
    promql min_over_time(cluster:consumergroup_lag_seconds:min[119h]) / 3600

2026-09-10T08:05:00Z finding F-3 answers Q-4 on E-5
    No broker reported a Produce p99 above 7.5 s in eight days.

2026-09-10T08:06:00Z complete F-3
    reasoning A broker starts its timer after reading a request, so earlier waiting is not counted.
    could-not-check Time spent in an unread socket. No metric covers it.

2026-09-10T08:20:00Z run E-17
    at 2026-09-04T12:00:00Z
    promql sum(up{job="kafka"})

2026-09-10T08:24:00Z run E-19
    from 2026-09-08T18:00:00Z to 2026-09-08T21:00:00Z
    step 20m
    promql sum by (pod) (rate(container_cpu_usage_seconds_total{container="analytics"}[20m]))

2026-09-10T08:26:00Z run E-20
    from 2026-09-08T18:00:00Z to 2026-09-08T21:00:00Z
    step 10m
    promql kafka_network_requestmetrics_localtimems{request="FetchFollower",quantile="0.75",pod="broker-a"}

2026-09-10T08:28:00Z run E-21
    from 2026-09-09T18:20:00Z to 2026-09-09T22:00:00Z
    step 20m
    promql sum by (pod) (rate(container_cpu_usage_seconds_total{container="analytics"}[20m]))

2026-09-10T08:29:00Z run E-22
    from 2026-09-09T18:20:00Z to 2026-09-09T22:00:00Z
    step 10m
    promql kafka_network_requestmetrics_localtimems{request="FetchFollower",quantile="0.75",pod="broker-a"}

2026-09-10T12:49:00Z run E-27
    at 2026-09-10T12:48:00Z
    promql max(kafka_controller_kafkacontroller_offlinepartitionscount)

2026-09-10T12:49:40Z run E-28
    at 2026-09-10T12:48:00Z
    promql sum(kafka_server_replicamanager_underminisrpartitioncount)

2026-09-10T12:51:30Z run E-29
    at 2026-09-10T12:51:00Z
    promql sum(rate(kafka_network_requestmetrics_errors_total{request="Produce",error="NOT_ENOUGH_REPLICAS"}[5m]))

2026-09-10T12:55:00Z finding F-7 on E-19 E-20 E-21 E-22
    CPU bursts from a co-located workload are the root cause.

2026-09-10T12:58:00Z mark-seen Q-6

2026-09-10T13:06:00Z mark-seen Q-7

2026-09-10T13:07:00Z assign Q-7

2026-09-10T13:19:30Z run E-32 for Q-7
    from 2026-09-10T13:00:00Z to 2026-09-10T13:19:00Z
    step 60s
    promql kafka_network_processor_idle_percent{pod="broker-a",listener="client"}

2026-09-10T13:20:30Z unsent for Q-7
    at 2026-09-10T13:20:00Z
    promql histogram_quantile(0.75, sum by (pod, le) (rate(kafka_network_requestmetrics_localtimems_bucket{request="FetchFollower"}[3m])) > 10

2026-09-10T13:21:00Z run E-33 for Q-7
    at 2026-09-10T13:20:00Z
    promql min by (pod, listener) (kafka_network_processor_idle_percent) < 0.2

2026-09-10T13:22:00Z run E-34 for Q-7
    at 2026-09-10T13:21:00Z
    promql histogram_quantile(0.75, sum by (pod, le) (rate(kafka_network_requestmetrics_localtimems_bucket{request="FetchFollower"}[3m]))) > 10

2026-09-10T13:23:00Z run E-35 for Q-7
    from 2026-09-10T13:00:00Z to 2026-09-10T13:22:00Z
    step 60s
    promql kafka_network_requestchannel_requestqueuesize{pod="broker-a"}

2026-09-10T13:23:30Z finding F-8 answers Q-7 on E-33 E-32
    Only the client listener on broker-a is starved, at 0% idle.

2026-09-10T13:24:00Z finding F-9 on E-35
    The request queue on broker-a is not backed up.

2026-09-10T13:24:30Z run E-36 for Q-7
    at 2026-09-10T13:24:00Z
    promql avg by (pod) (kafka_server_socket_server_metrics_io_ratio) + avg by (pod) (kafka_server_socket_server_metrics_io_wait_ratio)

2026-09-10T13:25:10Z amend F-8 as sharper_reading
    Only the client listener on broker-a is starved. Its 8 network threads are blocked, not busy
    (E-36).

2026-09-10T13:28:00Z mark-seen Q-9

2026-09-10T13:28:20Z mark-seen Q-10

2026-09-10T13:29:00Z run E-39
    at 2026-09-10T13:28:00Z
    promql kafka_server_delayedoperationpurgatory_purgatorysize{delayedOperation="Produce"} > 400

2026-09-10T13:31:30Z run E-42 for Q-9
    at 2026-09-10T13:30:00Z
    promql count by (consumergroup) (kafka_consumergroup_lag) / on (consumergroup) sum by (consumergroup) (kafka_consumergroup_members) > 300

2026-09-10T13:32:30Z run E-43 for Q-9
    at 2026-09-10T13:30:00Z
    promql count(count by (topic) (kafka_topic_partition_leader))

2026-09-10T13:33:30Z finding F-11 answers Q-9 on E-42 E-43
    Each of the 8 replication consumers reads 4,742 partitions across 258 topics.

2026-09-10T13:36:00Z amend F-11 as slip
    Each of the 8 replication consumers reads 4,742 partitions across 285 topics.

2026-09-10T13:41:00Z assign Q-11

2026-09-10T13:43:00Z run E-47 for Q-11
    at 2026-09-02T00:00:00Z
    promql count by (consumergroup) (kafka_consumergroup_lag{consumergroup=~"replicator-.*"})

2026-09-10T13:44:00Z run E-48 for Q-11
    from 2026-09-02T00:00:00Z to 2026-09-10T13:00:00Z
    step 6h
    promql sum(kafka_consumergroup_members{consumergroup=~"replicator-.*"})

2026-09-10T13:45:00Z answer Q-11 on E-47 E-48
    Yes. All eight, one member each, in every sample since 2 September 00:00.

2026-09-10T13:50:30Z run E-52 for Q-12
    at 2026-08-10T12:00:00Z
    promql count(kafka_topic_partition_leader)

2026-09-10T13:51:30Z run E-54 for Q-12
    at 2026-09-02T00:00:00Z
    promql 100 * (1 - count(kafka_topic_partition_leader) / 4742)

2026-09-10T13:52:00Z mark-seen Q-14

2026-09-10T13:52:30Z assign Q-14

2026-09-10T13:52:40Z predict P-1 of H-4
    about Partitions led and FetchFollower local time per broker at 13:30
    expected Brokers rank the same by partitions led and by stall severity.

2026-09-10T13:53:00Z run E-55 for Q-14
    at 2026-09-10T13:30:00Z
    promql sort_desc(count_values("broker", kafka_topic_partition_leader))

2026-09-10T13:53:00Z set E-55
    title Leadership per broker

2026-09-10T13:53:40Z run E-56 for Q-14
    at 2026-09-10T13:30:00Z
    promql count(kafka_topic_partition_leader)

2026-09-10T13:54:20Z run E-57 for Q-14
    at 2026-09-10T13:30:00Z
    promql sort_desc(histogram_quantile(0.75, sum by (pod, le) (rate(kafka_network_requestmetrics_localtimems_bucket{request="FetchFollower"}[3m]))))

2026-09-10T13:54:20Z set E-57
    title Follower fetch time per broker

2026-09-10T13:55:00Z run E-58 for Q-14
    at 2026-09-10T13:30:00Z
    promql max(kafka_server_replicamanager_leadercount) / avg(kafka_server_replicamanager_leadercount) > 1.3

2026-09-10T13:56:00Z finding F-16 answers Q-14 on E-55 E-56 E-57 observed no
    Brokers rank the same by partitions led and by stall severity. broker-a leads 864 of 4,742.

2026-09-10T13:57:00Z complete F-16
    reasoning broker-a is blocked, b to f are elevated at 17 to 47 ms, and g and h are below 2 ms.
    An even share is about 470 partitions.
    ruled-out Total leader count. broker-a is 35% above average (E-58), but b to h are almost level
    and stall differently.
    could-not-check broker-i and broker-j, which are offline.

2026-09-10T13:58:30Z score P-1 as hit on E-55 E-57
    The ranking matches on all 8 brokers.

2026-09-10T14:00:00Z assign Q-10

2026-09-10T14:01:00Z run E-60 for Q-10
    from 2026-09-02T00:00:00Z to 2026-09-10T12:00:00Z
    step 6h
    promql client:produce_requests:rate1m{client_id="fleet-2"}

2026-09-10T14:01:40Z answer Q-10 on E-60
    Yes, about 900 req/s. The peak above 5,000 on 2 September was a replay job.

2026-09-10T14:21:00Z run E-66
    from 2026-09-10T13:00:00Z to 2026-09-10T14:20:00Z
    step 5m
    promql max by (pod) (kafka_network_requestchannel_requestqueuesize{pod=~"broker-[abc]"})

2026-09-10T14:22:00Z run E-67
    at 2026-09-10T14:20:00Z
    promql kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent{pod=~"broker-[abc]"} > 1

2026-09-10T14:24:00Z retract R-6 of F-9 by E-66 E-38
    The metric always reads 0 on combined broker-controller pods.

2026-09-10T14:25:00Z finding F-18 on E-38 E-67
    Requests wait 2.5 to 4.2 s in broker-a's queue. Queue and handler metrics are unreliable on
    combined pods.

2026-09-10T14:48:30Z run E-70
    from 2026-09-10T12:40:00Z to 2026-09-10T14:48:00Z
    step 8m
    promql sum by (pod) (rate(container_cpu_usage_seconds_total{pod=~"broker-a|batch-analytics-0",container!=""}[20m]))

2026-09-10T14:50:00Z run E-71
    at 2026-09-10T14:48:00Z
    promql sum by (pod) (rate(container_cpu_usage_seconds_total{pod="broker-a"}[20m]))

2026-09-10T14:52:00Z run E-72
    from 2026-09-10T13:18:00Z to 2026-09-10T14:48:00Z
    step 10m
    promql max(kafka_network_processor_idle_percent{pod="broker-a",listener="client"})

2026-09-10T14:52:00Z set E-72
    title Network idle on broker-a

2026-09-10T14:55:00Z retract R-7 of F-7 by E-70 E-72
    broker-a was blocked for 90 minutes with no CPU pressure.

2026-09-10T14:55:30Z test-result Q-6 observed yes on E-70 E-72
    broker-a was blocked for 90 minutes with no CPU pressure.

2026-09-10T14:56:00Z finding F-19 on E-19 E-20 E-21 E-22 E-72
    CPU bursts are only a trigger. They coincide with both evening stalls but not with today's.

2026-09-10T14:58:00Z mark-seen Q-18

2026-09-10T15:52:00Z run E-74
    from 2026-09-10T15:40:00Z to 2026-09-10T15:51:00Z
    step 1m
    promql min by (pod) (kafka_network_processor_idle_percent{listener="client"})

2026-09-10T15:54:00Z run E-76
    at 2026-09-10T15:50:00Z
    promql count(kafka_topic_partition_leader == 1)

2026-09-10T15:54:40Z run E-77
    at 2026-09-10T15:50:00Z
    promql round(avg(kafka_server_replicamanager_leadercount), 10)

2026-09-10T15:56:30Z finding F-21 on E-74 E-76 E-77 E-56
    broker-a recovered within two minutes of the leader rebalance. It now leads 470 of the 4,742
    partitions.

2026-09-10T16:04:00Z run E-78
    at 2026-09-10T16:03:00Z
    promql min by (pod, listener) (kafka_network_processor_idle_percent) < 0.2

2026-09-10T16:06:00Z run E-79
    at 2026-09-10T16:05:00Z
    promql kafka_network_requestchannel_requestqueuesize{pod=~"broker-[d-j]"} >= 450

2026-09-10T16:07:00Z finding F-22 on E-78 E-79
    The stall moved to broker-d: its request queue is at the limit of 500.

2026-09-10T17:03:00Z run E-83 for Q-20
    from 2026-09-10T16:30:00Z to 2026-09-10T17:02:00Z
    step 4m
    promql kube_deployment_status_replicas{deployment="publisher"}

2026-09-10T17:05:00Z run E-84 for Q-20
    from 2026-09-10T16:30:00Z to 2026-09-10T17:02:00Z
    step 4m
    promql cluster:produce_requests:rate1m

2026-09-10T17:07:00Z run E-85 for Q-20
    from 2026-09-10T16:30:00Z to 2026-09-10T17:02:00Z
    step 4m
    promql cluster:produce_totaltimems:p99_max

2026-09-10T17:08:00Z run E-86
    from 2026-09-10T16:30:00Z to 2026-09-10T16:40:00Z
    step 30s
    promql cluster:produce_requests:rate1m

2026-09-10T17:08:30Z run E-87
    from 2026-09-10T16:55:00Z to 2026-09-10T17:05:00Z
    step 30s
    promql cluster:produce_requests:rate1m

2026-09-10T17:09:00Z measure A-1 on E-86 E-87

2026-09-10T17:10:00Z finding F-24 answers Q-20 on E-83 E-84 E-85
    Scaling publishers from 11 to 30 did not increase throughput.

2026-09-10T17:23:00Z predict P-3 of H-4
    about Produce requests and FetchFollower local time on broker-d from 17:40
    expected Throughput at least doubles within five minutes, and local time on broker-d
    falls to about 1 ms.

2026-09-10T17:24:00Z mark-seen Q-21

2026-09-10T17:24:30Z assign Q-21

2026-09-10T17:26:00Z run E-88 for Q-21
    at 2026-09-10T17:25:00Z
    promql kafka_network_requestchannel_requestqueuesize{pod="broker-d"}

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

2026-09-10T17:49:30Z run E-93 for Q-21
    from 2026-09-10T17:40:00Z to 2026-09-10T17:49:00Z
    step 60s
    promql sum(rate(kafka_network_requestmetrics_errors_total{request="Produce",error!="NONE"}[3m]))

2026-09-10T17:49:30Z set E-93
    title Produce errors

2026-09-10T17:49:40Z run E-94 for Q-21
    at 2026-09-10T12:55:00Z
    promql sum(rate(kafka_network_requestmetrics_errors_total{request="Produce",error!="NONE"}[3m]))

2026-09-10T17:49:50Z run E-95 for Q-21
    from 2026-09-10T17:40:00Z to 2026-09-10T17:49:00Z
    step 60s
    promql kafka_network_requestmetrics_localtimems{request="FetchFollower",quantile="0.75",pod="broker-d"}

2026-09-10T17:49:50Z set E-95
    title Follower fetch time on broker-d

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

2026-09-10T17:50:40Z run E-101 for Q-21
    from 2026-09-10T17:45:14Z to 2026-09-10T17:49:14Z
    step 30s
    promql cluster:produce_requests:rate1m

2026-09-10T17:50:50Z measure A-2 on E-100 E-101

2026-09-10T17:51:00Z finding F-27 answers Q-21 on E-91 E-92 E-93 E-94 E-95 E-96 E-98 rank 1 observed no
    Throughput rose 2.8× after the replication consumers were stopped, from 11,870 to 33,100 req/s.

2026-09-10T17:51:30Z complete F-27
    reasoning Appended messages tripled, so these are deliveries rather than retries. Produce p99
    fell from 354 to 55 ms and broker-d's queue from 500 to 4. There were no errors; the same query
    finds 440 a second at 12:55 (E-94).
    ruled-out A change in load. The publisher had a full backlog throughout.
    could-not-check The effect of restarting the consumers gradually.

2026-09-10T17:52:30Z score P-3 as hit on E-91 E-95 E-93
    Throughput rose 2.8× in three minutes, and local time fell from 12.9 to 1 ms.

2026-09-10T17:53:00Z finding F-28 on E-92 E-90
    Two p99 readings for 17:43 disagree: 344 ms and at least 354 ms.

2026-09-10T17:58:10Z rate H-1 on E-91 rating very_inconsistent

2026-09-10T17:58:13Z rate H-1 on E-55 rating very_inconsistent

2026-09-10T17:58:16Z rate H-1 on E-61 rating inconsistent

2026-09-10T17:58:19Z rate H-2 on E-91 rating very_inconsistent

2026-09-10T17:58:22Z rate H-2 on E-55 rating inconsistent

2026-09-10T17:58:25Z rate H-2 on E-61 rating inconsistent

2026-09-10T17:58:28Z rate H-4 on E-91 rating very_consistent

2026-09-10T17:58:31Z rate H-4 on E-55 rating very_consistent

2026-09-10T17:58:34Z rate H-4 on E-61 rating very_consistent

2026-09-10T17:58:37Z rate H-4 on E-5 rating inconsistent

2026-09-10T17:58:40Z rate H-5 on E-91 rating consistent

2026-09-10T17:58:43Z rate H-5 on E-5 rating neutral

2026-09-11T08:30:00Z mark-seen Q-27

2026-09-11T09:02:00Z run E-105 for Q-27
    at 2026-09-11T09:00:00Z
    promql cluster:messages_in:rate1m / cluster:produce_requests:rate1m

2026-09-11T09:04:00Z finding F-29 answers Q-27 on E-105
    The rewritten producer still sends 1.06 messages per produce request.

2026-09-11T09:10:00Z run E-107 for Q-24 rerun-of E-92
    from 2026-09-10T17:40:00Z to 2026-09-10T17:49:00Z
    step 60s
    promql cluster:produce_totaltimems:p99_max

2026-09-11T09:12:00Z run E-108
    from 2026-09-10T12:30:00Z to 2026-09-10T13:30:00Z
    step 300s
    promql kafka_broker_info

2026-09-11T09:13:00Z run E-109
    from 2026-09-10T12:00:00Z to 2026-09-10T18:00:00Z
    step 300s
    promql sum by (pod) (kafka_server_replicamanager_leadercount)

2026-09-11T09:13:00Z set E-109
    title Leaders per broker

2026-09-11T09:14:00Z run E-110
    from 2026-09-10T13:30:00Z to 2026-09-10T14:00:00Z
    step 120s
    promql {__name__=~"kafka_controller_kafkacontroller_preferredreplicaimbalancecount|kafka_network_processor_idle_percent|kafka_network_requestchannel_requestqueuesize|kafka_network_requestmetrics_localtimems|kafka_network_requestmetrics_remotetimems|kafka_network_requestmetrics_requestqueuetimems|kafka_network_requestmetrics_requests_total|kafka_network_requestmetrics_responsequeuetimems|kafka_network_requestmetrics_responsesendtimems|kafka_network_requestmetrics_totaltimems|kafka_server_delayedoperationpurgatory_purgatorysize|kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent",request=~"Produce|FetchFollower|"}

2026-09-11T09:15:00Z run E-111
    from 2026-09-02T13:30:00Z to 2026-09-02T14:00:00Z
    step 120s
    promql {__name__=~"kafka_controller_kafkacontroller_preferredreplicaimbalancecount|kafka_network_processor_idle_percent|kafka_network_requestchannel_requestqueuesize|kafka_network_requestmetrics_localtimems|kafka_network_requestmetrics_remotetimems|kafka_network_requestmetrics_requestqueuetimems|kafka_network_requestmetrics_requests_total|kafka_network_requestmetrics_responsequeuetimems|kafka_network_requestmetrics_responsesendtimems|kafka_network_requestmetrics_totaltimems|kafka_server_delayedoperationpurgatory_purgatorysize|kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent",request=~"Produce|FetchFollower|"}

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
    title Stalls since 2 September

2026-09-11T09:16:20Z run E-114
    from 2026-09-08T18:00:00Z to 2026-09-11T09:00:00Z
    step 5m
    promql sum by (pod) (rate(container_cpu_usage_seconds_total{container="analytics"}[20m]))

2026-09-11T09:16:20Z set E-114
    title CPU of the analytics job

2026-09-11T09:16:48Z level M-19 on E-113 as above
    name Broker latency in ms
    level 200

2026-09-11T09:16:51Z compare E-115 on E-114 at 6

2026-09-11T09:16:55Z finding F-31 on E-115
    Analytics CPU bursts coincided with 2 of 7 episodes.

2026-09-11T09:16:57Z set H-2
    ruled_out_by F-31

2026-09-11T09:16:58Z run E-116
    at 2026-09-02T17:43:00Z
    promql sort_desc(count_values("broker", kafka_topic_partition_leader))

2026-09-11T09:16:58Z set E-116
    title Leadership after the migration
