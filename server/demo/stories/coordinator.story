# The coordinator asks questions and writes the note, and cannot query.
coordinator by demo-coordinator

2026-09-10T07:30:00Z open severity 2 onset 2026-09-02T17:46:00Z
    title Publisher batches timing out
    label alertname PublisherBatchesFailing
    label datacenter dc-1
    label service publisher
    stream Metrics prometheus-main demo-metrics
    stream Broker logs broker-logs demo-broker-logs
    stream Application logs app-logs demo-application-logs
    stream Code review - demo-code-review
    stream Responders - demo-responders
    text The publisher writes queued events to a Kafka topic with 105 partitions. Its batches have
    been timing out since 2 September, but all ten brokers (Kafka 3.7.0) look healthy.

2026-09-10T07:31:00Z impact
    Downstream consumers have been 2 to 40 hours behind since 2 September. Up to 1.85M batches fail
    each day.

2026-09-10T07:32:00Z due 2026-09-10T09:30:00Z

2026-09-10T07:40:00Z start-pass
    Is it the producer?

2026-09-10T07:41:00Z question Q-1 to application-logs component publisher
    How long do failed batches take?

2026-09-10T07:42:00Z question Q-2 to application-logs component publisher
    When did the failures start, and in which data centres?

2026-09-10T07:43:00Z question Q-3 to code-review component publisher
    Is the produce path unchanged in the last month of commits?

2026-09-10T07:44:00Z question Q-4 to metrics metric kafka_network_requestmetrics_totaltimems
    What is the highest Produce p99 on any broker since 2 September?

2026-09-10T07:45:00Z question Q-5 to broker-logs
    Did any broker log a WARN or an ERROR from 3 to 7 September?

2026-09-10T07:51:00Z hypothesis H-1 refuted-by Q-3
    A recent commit caused a producer regression.

2026-09-10T07:51:00Z set H-1
    title Producer regression

2026-09-10T08:12:00Z paragraph N-1
    The initial report blames a recent producer commit. We are checking the publisher's logs and its
    commit history. F-1

2026-09-10T09:02:00Z revise N-1
    Producer regression is ruled out (R-1): the produce path has not changed in a month. Every
    failed batch hits its timeout exactly. F-6 F-2

2026-09-10T09:04:00Z paragraph N-2
    Publishers wait for minutes, but brokers report seconds and log no errors. The time is lost in
    the publisher or before the broker starts its timer. F-3 F-4

2026-09-10T09:05:00Z contradiction X-1 of F-2 F-3
    Publishers wait minutes for a produce request, but brokers report at most 7.5 s.

2026-09-10T09:06:00Z impact
    1.6 to 1.85M batches failed each day from 3 to 7 September, all in one data centre. Consumers
    fell up to 40 hours behind. E-6 E-4 E-14 E-8

2026-09-10T09:08:00Z summary
    **Producer regression is ruled out.** Publishers wait minutes while brokers report at most 7.5
    s. F-6 F-3

2026-09-10T09:08:00Z set
    next_step Find where requests wait before the broker times them.

2026-09-10T09:10:00Z close Q-1 as answered

2026-09-10T09:10:30Z close Q-3 as answered

2026-09-10T09:12:00Z entry M-1 at 2026-06-11T00:00:00Z as day on E-2
    Cluster upgraded from Kafka 2.x to 3.7.0

2026-09-10T09:12:00Z set M-1
    entry_type change

2026-09-10T09:13:00Z entry M-2 at 2026-09-02T17:43:00Z kind change as minute of responders on E-2
    Hardware migration concentrated leadership on two brokers

2026-09-10T09:14:00Z entry M-3 at 2026-09-02T17:46:00Z as minute of application-logs on E-11
    Every publisher batch began timing out at 120 s

2026-09-10T09:14:00Z set M-3
    title Impact began
    entry_type impact

2026-09-10T09:15:00Z entry M-4 at 2026-09-03T00:00:00Z until 2026-09-07T23:59:00Z as about of application-logs on E-6 E-4 E-8
    1.6 to 1.85M batches failed each day, with no broker errors

2026-09-10T09:15:00Z set M-4
    entry_type impact

2026-09-10T09:16:00Z entry M-5 at 2026-09-04T10:20:00Z as minute of metrics on E-17
    One broker left the cluster until the next morning

2026-09-10T09:16:00Z set M-5
    title Broker out
    entry_type impact

2026-09-10T09:17:00Z entry M-6 at 2026-09-05T08:00:00Z as minute of application-logs on E-15
    Upstream queue cleared; about 36 hours of events never reached Kafka

2026-09-10T09:17:00Z set M-6
    entry_type impact

2026-09-10T09:18:00Z entry M-7 at 2026-09-07T15:50:00Z as minute of application-logs on E-16
    Moved the hot topic off the stalled broker; failures fell 15×

2026-09-10T09:18:00Z set M-7
    title Hot topic moved
    entry_type mitigation

2026-09-10T09:19:00Z entry M-8 at 2026-09-08T18:30:00Z until 2026-09-08T20:10:00Z as minute of metrics on E-19
    Broker stalled during CPU bursts from a co-located workload

2026-09-10T09:19:00Z set M-8
    title Stall
    entry_type impact

2026-09-10T09:20:00Z entry M-9 at 2026-09-09T19:00:00Z until 2026-09-09T21:20:00Z as minute of metrics on E-21
    Broker stalled again during CPU bursts

2026-09-10T09:20:00Z set M-9
    title Stall
    entry_type impact

2026-09-10T12:31:00Z entry M-10 at 2026-09-10T07:16:00Z until 2026-09-10T12:30:00Z as minute of responders on E-26
    Three rebalances started and stopped; each triggered a short stall

2026-09-10T12:31:00Z set M-10
    title Three rebalances
    entry_type mitigation

2026-09-10T12:52:00Z entry M-11 at 2026-09-10T12:45:00Z as minute of metrics on E-27 E-28 E-29
    Storage controller failed: 2 brokers down, 14 partitions offline

2026-09-10T12:52:00Z set M-11
    title Two brokers down
    entry_type impact

2026-09-10T12:53:00Z severity 1
    Two brokers are down and writes are being rejected.

2026-09-10T12:54:00Z due 2026-09-10T14:00:00Z

2026-09-10T12:56:00Z question Q-6 to metrics component broker-a
    Does a broker stall without CPU pressure?

2026-09-10T12:56:30Z hypothesis H-2 refuted-by Q-6
    CPU bursts from a co-located workload stall the broker.

2026-09-10T12:56:30Z set H-2
    title Co-located CPU bursts

2026-09-10T13:01:00Z end-pass
    believed The producer code is unchanged (F-6). Batches hit a timeout (F-2) while brokers report
    at most 7.5 s (F-3).
    retracted Producer regression (R-1).
    next Find the missing time, and test the CPU bursts (H-2).

2026-09-10T13:02:00Z start-pass
    Where does the time go?

2026-09-10T13:03:00Z question Q-7 to metrics component broker-a
    What saturates on the stalled broker: the request queue or the network threads?

2026-09-10T13:03:30Z paragraph N-3
    Both evening stalls coincide with CPU bursts on broker-a's node. Ops can move that workload in
    about an hour. F-7

2026-09-10T13:04:00Z question Q-8 to broker-logs component broker-a
    What queue time does the request log show during a stall?

2026-09-10T13:20:00Z entry M-12 at 2026-09-10T13:18:00Z open as minute of metrics on E-32
    broker-a blocked with no CPU or disk pressure

2026-09-10T13:20:00Z set M-12
    title broker-a blocked
    entry_type impact

2026-09-10T13:21:30Z paragraph N-4
    broker-a has stopped reading its client sockets. No broker metric counts that time, which would
    explain the latency gap. E-32 F-3

2026-09-10T13:24:00Z end-pass
    believed broker-a stops reading its sockets (E-32), so its metrics miss most of the wait.
    next Find what blocks the request handlers and network threads.

2026-09-10T13:25:00Z start-pass
    What is starving the broker?

2026-09-10T13:25:30Z paragraph N-5
    The request queue is empty, so the network threads seem to saturate first. F-9

2026-09-10T13:26:30Z question Q-9 to metrics metric kafka_consumergroup_lag
    How many partitions does each consumer read?

2026-09-10T13:27:00Z question Q-10 to metrics component fleet-2
    Does the second producer fleet's traffic match its pre-incident baseline?

2026-09-10T13:35:00Z question Q-11 to metrics component replicator
    Are all 8 replication groups unchanged since the oldest sample?

2026-09-10T13:39:00Z question Q-12 to metrics metric kafka_topic_partition_leader
    Did the replicated topics have as many partitions a month ago?

2026-09-10T13:40:00Z question Q-13 to broker-logs component broker-a
    What are num.io.threads and queued.max.requests on broker-a?

2026-09-10T13:47:30Z end-pass
    believed Each of the 8 replication consumers reads 4,742 partitions (F-11).
    retracted The missing configuration line (R-2).
    next Predict how wide fetches stall a broker, then check.

2026-09-10T13:48:00Z start-pass
    Predicting the stall

2026-09-10T13:49:00Z question Q-14 to metrics metric kafka_topic_partition_leader
    Do brokers rank differently by partitions led and by stall severity?

2026-09-10T13:50:00Z hypothesis H-4 refuted-by Q-14
    Request handlers queue on the lock of one fetch that spans hundreds of partitions.

2026-09-10T13:50:00Z set H-4
    title Wide fetches cause a lock convoy

2026-09-10T13:50:20Z relate H-4 of H-2 as rival_of

2026-09-10T13:50:40Z expect Q-14 of H-4
    Same ranking

2026-09-10T13:50:50Z expect Q-14 of H-2
    Unrelated rankings

2026-09-10T13:59:00Z paragraph N-6
    Prediction: most of broker-a's 36 handlers are waiting on one lock in
    `DelayedOperation.safeTryComplete`. If they are waiting on disk or network, the lock theory is
    wrong. F-16

2026-09-10T13:59:00Z pin-chart E-55

2026-09-10T14:02:00Z question Q-15 to responders component broker-a
    Do thread dumps of broker-a show handlers waiting on disk or network instead of a lock?

2026-09-10T14:02:30Z refuter H-4 refuted-by Q-15

2026-09-10T14:03:00Z close Q-12 as could_not_look
    Retention starts on 2 September, so there is no data from a month ago. E-52 E-53

2026-09-10T14:07:00Z due 2026-09-10T15:30:00Z

2026-09-10T14:08:00Z paragraph N-7
    Ruled out: a second fleet collapsing (R-5), restarted consumers (R-4) and newly added partitions
    (R-3). Still suspicious: 8 consumers that each read 4,742 partitions. F-11

2026-09-10T14:15:00Z entry M-13 at 2026-09-10T14:10:00Z as minute of responders on E-61 E-62 E-63
    Took three thread dumps on broker-a

2026-09-10T14:15:00Z set M-13
    entry_type investigation

2026-09-10T14:17:45Z end-pass
    believed Both predictions matched: the broker ranking (F-16) and the stack frame (F-17).
    retracted A second fleet collapsing (R-5), restarted consumers (R-4), newly added partitions (R-3).
    next Read the locking code.

2026-09-10T14:18:00Z start-pass
    Thread dumps

2026-09-10T14:19:00Z question Q-17 to code-review
    How did locking of delayed operations change between Kafka 2.6 and 2.7?

2026-09-10T14:20:00Z paragraph N-8
    At least 30 of 36 handlers are waiting on one lock in each dump. The lock changes between dumps,
    so this is not a deadlock. F-17

2026-09-10T14:26:00Z revise N-5
    The empty request queue was a metric bug (R-6). Requests wait there for 2.5 to 4.2 s, so the
    handlers saturate first, then the queue, then the network threads. F-18

2026-09-10T14:30:00Z explain X-1
    Both are correct. A broker starts its timer after reading a request, and broker-a had stopped
    reading its sockets. E-32 F-18

2026-09-10T14:57:00Z question Q-18 to metrics component broker-a
    How do CPU bursts trigger a stall?

2026-09-10T14:57:30Z demote H-2
    The bursts triggered both evening stalls but do not sustain one. F-19

2026-09-10T15:06:00Z summary
    **broker-a is stalled by a lock convoy.** Its handlers queue on the lock of one wide fetch. F-20
    F-16 F-17

2026-09-10T15:06:00Z set
    next_step Stop the 8 replication consumers and measure throughput.

2026-09-10T15:08:00Z due 2026-09-10T17:30:00Z

2026-09-10T15:56:00Z entry M-14 at 2026-09-10T15:31:00Z until 2026-09-10T15:49:00Z kind change as minute of responders on E-75 E-74
    Node restored and leaders rebalanced; broker-a recovered

2026-09-10T15:56:00Z set M-14
    title Leaders rebalanced
    entry_type mitigation

2026-09-10T15:57:00Z correct-entry M-12 at 2026-09-10T13:18:00Z until 2026-09-10T15:49:00Z as minute of metrics on E-32 E-74
    broker-a blocked with no CPU or disk pressure

2026-09-10T16:02:00Z question Q-19 to application-logs component publisher
    Did batch failures stop when broker-a recovered?

2026-09-10T16:03:00Z hypothesis H-5 refuted-by Q-19
    The publisher's batch timeout cancels the wait but not the send, so whole batches are re-sent.

2026-09-10T16:03:00Z set H-5
    title Batch timeouts amplify the load

2026-09-10T16:35:00Z action A-1 to up before 10 settle 15 after 10
    text Scale publishers from 11 to 30 instances
    on metrics prometheus-main
    step 30s
    metric cluster:produce_requests:rate1m

2026-09-10T16:35:00Z set A-1
    title Scale up publishers

2026-09-10T16:35:30Z approve A-1
    Easy to revert, and shows whether the publisher is the bottleneck.

2026-09-10T16:36:00Z question Q-20 to responders component publisher
    Does scaling publishers from 11 to 30 increase throughput?

2026-09-10T16:57:00Z entry M-15 at 2026-09-10T16:48:00Z as minute of application-logs on E-81
    Last failed batch

2026-09-10T16:57:00Z set M-15
    title Last failed batch
    entry_type recovery

2026-09-10T17:15:00Z end-pass
    believed Requests queue on the lock of a wide fetch (F-20). More publishers do not help (F-24).
    retracted The empty request queue (R-6), CPU bursts as the cause (R-7).
    next Stop the 8 consumers and measure.

2026-09-10T17:16:00Z start-pass
    Testing mitigations

2026-09-10T17:18:00Z paragraph N-9
    More publishers did not help. Stopping the replication consumers should at least double
    throughput. F-24

2026-09-10T17:19:00Z action A-2 to up before 10 settle 4 after 4
    text Stop the 8 replication consumers
    how kubectl --namespace replication scale deployment --selector app=replicator --replicas 0
    on metrics prometheus-main
    step 30s
    metric cluster:produce_requests:rate1m

2026-09-10T17:19:00Z set A-2
    title Stop replication consumers

2026-09-10T17:19:30Z approve A-2
    Replication will fall behind. Its owner agrees.

2026-09-10T17:20:00Z question Q-21 to metrics
    Does throughput stay flat after the replication consumers stop?

2026-09-10T17:20:30Z refuter H-4 refuted-by Q-21

2026-09-10T17:21:00Z question Q-22 to application-logs
    Did any batch fail between 17:30 and 17:50?

2026-09-10T17:22:00Z question Q-23 to broker-logs
    Did any broker log a WARN or an ERROR between 17:30 and 17:50?

2026-09-10T17:44:00Z entry M-16 at 2026-09-10T17:41:14Z until 2026-09-10T17:42:55Z as second of responders on E-89
    All 8 replication consumers stopped

2026-09-10T17:44:00Z set M-16
    title Consumers stopped
    entry_type mitigation

2026-09-10T17:52:00Z cause N-10 of H-4 against H-2
    Throughput rose 2.8× and p99 latency fell from 354 to 55 ms. Three sources support H-4. F-27
    F-26 F-25

2026-09-10T17:52:00Z pin-chart E-91

2026-09-10T17:54:00Z question Q-24 to metrics metric cluster:produce_totaltimems:p99_max
    Which p99 reading for 17:43 is correct?

2026-09-10T17:55:00Z contradiction X-2 of E-92 E-90
    Produce p99 at 17:43 is 344 ms in the chart but at least 354 ms in the summary.

2026-09-10T17:56:00Z state mitigated
    The replication consumers are stopped and the publisher is keeping up.

2026-09-10T17:57:00Z impact
    **Downstream consumers fell up to 40 hours behind.** Failed batches peaked at 1.85M a day. E-8
    E-4

2026-09-10T17:58:00Z summary
    **No failures since 16:48.** Throughput is up 2.8× with the replication consumers stopped. F-27

2026-09-10T17:59:00Z due 2026-09-11T09:30:00Z

2026-09-10T18:02:00Z rate H-1 on E-91 rating very_inconsistent

2026-09-10T18:02:03Z rate H-1 on E-55 rating very_inconsistent

2026-09-10T18:02:06Z rate H-1 on E-61 rating very_inconsistent

2026-09-10T18:02:09Z rate H-1 on E-25 rating very_inconsistent

2026-09-10T18:02:12Z rate H-1 on E-69 rating inconsistent

2026-09-10T18:02:15Z rate H-1 on E-72 rating not_applicable

2026-09-10T18:02:18Z rate H-1 on E-5 rating inconsistent

2026-09-10T18:02:21Z rate H-2 on E-91 rating very_inconsistent

2026-09-10T18:02:24Z rate H-2 on E-55 rating inconsistent

2026-09-10T18:02:27Z rate H-2 on E-61 rating inconsistent

2026-09-10T18:02:30Z rate H-2 on E-25 rating not_applicable

2026-09-10T18:02:33Z rate H-2 on E-69 rating not_applicable

2026-09-10T18:02:36Z rate H-2 on E-72 rating very_inconsistent

2026-09-10T18:02:39Z rate H-2 on E-5 rating not_applicable

2026-09-10T18:02:42Z rate H-4 on E-91 rating very_consistent

2026-09-10T18:02:45Z rate H-4 on E-55 rating very_consistent

2026-09-10T18:02:48Z rate H-4 on E-61 rating very_consistent

2026-09-10T18:02:51Z rate H-4 on E-25 rating not_applicable

2026-09-10T18:02:54Z rate H-4 on E-69 rating very_consistent

2026-09-10T18:02:57Z rate H-4 on E-72 rating consistent

2026-09-10T18:03:00Z rate H-4 on E-5 rating consistent

2026-09-10T18:03:03Z rate H-5 on E-91 rating consistent

2026-09-10T18:03:06Z rate H-5 on E-55 rating not_applicable

2026-09-10T18:03:09Z rate H-5 on E-61 rating not_applicable

2026-09-10T18:03:12Z rate H-5 on E-25 rating consistent

2026-09-10T18:03:15Z rate H-5 on E-69 rating not_applicable

2026-09-10T18:03:18Z rate H-5 on E-72 rating not_applicable

2026-09-10T18:03:21Z rate H-5 on E-5 rating consistent

2026-09-10T18:04:00Z question Q-25 to code-review component publisher
    Where should dead letters go?

2026-09-10T18:06:00Z question Q-26 to code-review component replicator
    Are 16 members' fetches wide?

2026-09-10T18:07:00Z hypothesis H-6 refuted-by Q-26
    With 16 static members, the widest fetch spans about 55 partitions and no convoy forms.

2026-09-10T18:07:00Z set H-6
    title Sharding prevents the convoy

2026-09-11T08:10:00Z entry M-17 at 2026-09-11T08:06:00Z kind change as minute of application-logs on E-103
    Rewritten producer deployed: batches 4× larger, no errors

2026-09-11T08:12:00Z question Q-27 to metrics metric cluster:messages_in:rate1m
    How many messages per request does the rewritten producer send?

2026-09-11T08:13:00Z question Q-28 to application-logs component publisher
    How did batch size and duration change after the deploy?

2026-09-11T09:12:00Z paragraph N-11
    Stable overnight. Replication stays off until it is sharded.
    - Raise `linger.ms` F-29
    - Add a dead-letter path Q-25

2026-09-11T09:14:00Z question Q-29 to metrics metric cluster:messages_in:rate1m
    Does raising linger reduce requests?

2026-09-11T09:16:30Z set H-4
    conclusion After a migration, wide fetches queued handlers on one lock (F-20), so batches timed out.

2026-09-11T09:16:30Z summary
    **No failures overnight.** Stopping replication cleared the lock convoy. F-27

2026-09-11T09:16:30Z set
    next_step Shard replication before restarting. Q-26

2026-09-11T09:16:45Z entry M-18 at 2026-09-10T15:50:00Z until 2026-09-10T17:41:00Z as about of metrics on E-112
    broker-d blocked

2026-09-11T09:16:45Z set M-18
    entry_type impact

2026-09-11T09:17:00Z clear-due

2026-09-11T09:17:00Z end-pass
    believed Wide fetches caused the convoy (F-27).
    next Shard the replication job.

2026-09-11T09:17:30Z set H-4
    steps trigger | 2026-09-02T17:43:00Z |  | A migration concentrated leadership (E-116).
    steps cause |  | F-11 | Replication consumers each read 4,742 partitions.
    steps effect |  | F-17 | Request handlers queued on one lock.
    steps impact | 2026-09-02T17:46:00Z | F-2 | Publisher batches timed out.

2026-09-11T09:18:00Z section summary
    From 2 to 10 September, the publisher could not reliably deliver events to Kafka. A replication
    job that read thousands of partitions at once was stalling the busiest broker (F-11, F-20).
    Stopping the job restored throughput within three minutes (F-27). Publishing is healthy again,
    but replication stays off until the job is redesigned.

2026-09-11T09:18:00Z section impact
    - From 3 to 7 September, 1.6 to 1.85 million batches failed each day (E-6, E-4).
    - Downstream consumers ran 2 to 40 hours behind (E-10, E-8).
    - About 36 hours of events never reached Kafka and were re-sent from the database (E-15).

2026-09-11T09:18:00Z set
    resolution On 10 September we rebalanced leadership, and the last batch failed at 16:48 (F-21, F-26). We stopped the replication consumers at 17:41: throughput rose 2.8× and p99 latency fell from 354 to 55 ms (F-27). A rewritten producer has run without errors since 11 September (F-30).

2026-09-11T09:18:00Z set
    fixes A-2
    post_mortem_owner SRE lead
    key_figures 1.85M | Peak daily failed batches
    key_figures 40 hours | Longest consumer delay
    key_figures 36 hours | Event data re-sent

2026-09-11T09:19:01Z pin M-1

2026-09-11T09:19:02Z pin M-2

2026-09-11T09:19:03Z pin M-3

2026-09-11T09:19:04Z pin M-4

2026-09-11T09:19:05Z milestone M-3
    onset

2026-09-11T09:19:06Z pin M-6

2026-09-11T09:19:07Z pin M-7

2026-09-11T09:19:08Z milestone M-7
    responding

2026-09-11T09:19:09Z milestone M-16
    mitigated

2026-09-11T09:19:11Z pin M-11

2026-09-11T09:19:12Z pin M-12

2026-09-11T09:19:13Z pin M-13

2026-09-11T09:19:14Z pin M-14

2026-09-11T09:19:15Z pin M-15

2026-09-11T09:19:16Z pin M-16

2026-09-11T09:19:17Z pin M-17

2026-09-11T09:19:17Z pin M-18

2026-09-11T09:19:18Z pin E-55

2026-09-11T09:19:19Z pin E-57

2026-09-11T09:19:20Z pin E-91

2026-09-11T09:19:21Z pin E-92

2026-09-11T09:20:00Z follow-up U-1 of H-6 by Data platform until 2026-09-25T00:00:00Z
    text Shard the replication job across 16 members
    ticket https://tickets.example.org/browse/REPL-118

2026-09-11T09:20:00Z set U-1
    priority P1

2026-09-11T09:21:00Z follow-up U-2 of F-11 by Kafka team until 2026-10-02T00:00:00Z
    text Alert above 300 partitions per consumer
    ticket https://tickets.example.org/browse/KOPS-641

2026-09-11T09:21:00Z set U-2
    priority P2

2026-09-11T09:22:00Z follow-up U-3 of F-16 by Kafka team until 2026-09-25T00:00:00Z
    text Alert on stalled brokers and leadership imbalance
    ticket https://tickets.example.org/browse/KOPS-642

2026-09-11T09:22:00Z set U-3
    priority P1

2026-09-11T09:23:00Z follow-up U-4 of F-23 by Publisher team until 2026-09-25T00:00:00Z
    text Keep message.timeout.ms below the batch timeout
    ticket https://tickets.example.org/browse/PUB-307

2026-09-11T09:23:00Z set U-4
    priority P2

2026-09-11T09:24:00Z follow-up U-5 of Q-25 by Publisher team until 2026-10-16T00:00:00Z
    text Add a dead-letter path to the upstream queue
    ticket https://tickets.example.org/browse/PUB-308

2026-09-11T09:24:00Z set U-5
    priority P1

2026-09-11T09:25:00Z follow-up U-6 of X-2 by SRE until 2026-09-14T00:00:00Z
    text Reconcile the two p99 readings for 17:43
    ticket https://tickets.example.org/browse/PUB-309

2026-09-11T09:25:00Z set U-6
    priority P3
