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
    been timing out since 2 September, although all ten brokers look healthy. They run Kafka 3.7.0.

2026-09-10T07:31:00Z impact
    Downstream consumers have been hours behind since 2 September, and batches fail all day. We are
    still counting how many.

2026-09-10T07:32:00Z due 2026-09-10T09:30:00Z

2026-09-10T07:40:00Z start-pass
    Is it the producer?

2026-09-10T07:41:00Z question Q-1 to application-logs component publisher
    How long does a batch run before it fails?

2026-09-10T07:42:00Z question Q-2 to application-logs component publisher
    When did the failures start, and which data centres do they affect?

2026-09-10T07:42:00Z set Q-2
    title When and where did the failures start?

2026-09-10T07:43:00Z question Q-3 to code-review component publisher
    Have last month's commits left the produce path unchanged?

2026-09-10T07:44:00Z question Q-4 to metrics metric kafka_network_requestmetrics_totaltimems
    What is the highest Produce p99 that any broker has reported since 2 September?

2026-09-10T07:44:00Z set Q-4
    title How high did Produce p99 get?

2026-09-10T07:45:00Z question Q-5 to broker-logs
    Did any broker log a warning or an error from 3 to 7 September?

2026-09-10T07:45:00Z set Q-5
    title Did the brokers warn on the worst days?

2026-09-10T07:51:00Z hypothesis H-1 refuted-by Q-3
    A recent commit broke the publisher's code for sending to Kafka.

2026-09-10T07:51:00Z set H-1
    title Producer regression

2026-09-10T08:12:00Z paragraph N-1
    The first report blames a recent commit to the producer. We are checking the publisher's logs
    and its commit history. F-1

2026-09-10T09:02:00Z revise N-1
    We have ruled out a regression in the producer (R-1), because the produce path has not changed
    in a month. Every failed batch runs for exactly as long as its timeout. F-6 F-2

2026-09-10T09:04:00Z paragraph N-2
    Publishers wait for minutes, but the brokers report seconds and log no errors. The time must be
    lost in the publisher, or before a broker starts its timer. F-3 F-4

2026-09-10T09:05:00Z contradiction X-1 of F-2 F-3
    Publishers wait minutes for a produce request, but the brokers report at most 7.5 s.

2026-09-10T09:06:00Z impact
    From 3 to 7 September, 1.6 to 1.85 million batches failed each day, all in one data centre.
    Consumers fell up to 40 hours behind. E-6 E-4 E-14 E-8

2026-09-10T09:08:00Z summary
    **The producer has not regressed.** Publishers wait for minutes, while the brokers report at
    most 7.5 s. F-6 F-3

2026-09-10T09:08:00Z set
    next_step We will find out where requests wait before a broker starts to time them.

2026-09-10T09:10:00Z close Q-1 as answered

2026-09-10T09:10:30Z close Q-3 as answered

2026-09-10T09:12:00Z entry M-1 at 2026-06-11T00:00:00Z as day on E-2
    We upgraded the cluster from Kafka 2.x to 3.7.0.

2026-09-10T09:12:00Z set M-1
    entry_type change

2026-09-10T09:13:00Z entry M-2 at 2026-09-02T17:43:00Z kind change as minute of responders on E-2
    A hardware migration concentrated leadership on two brokers.

2026-09-10T09:14:00Z entry M-3 at 2026-09-02T17:46:00Z as minute of application-logs on E-11
    Every publisher batch began to time out.

2026-09-10T09:14:00Z set M-3
    title Impact began
    entry_type impact

2026-09-10T09:15:00Z entry M-4 at 2026-09-03T00:00:00Z until 2026-09-07T23:59:00Z as about of application-logs on E-6 E-4 E-8
    Each day, 1.6 to 1.85 million batches failed, and no broker logged an error.

2026-09-10T09:15:00Z set M-4
    entry_type impact

2026-09-10T09:16:00Z entry M-5 at 2026-09-04T10:20:00Z as minute of metrics on E-17
    One broker left the cluster until the next morning.

2026-09-10T09:16:00Z set M-5
    title Broker out
    entry_type impact

2026-09-10T09:17:00Z entry M-6 at 2026-09-05T08:00:00Z as minute of application-logs on E-15 E-2
    An operator cleared the upstream queue, so about 36 hours of events never reached Kafka.

2026-09-10T09:17:00Z set M-6
    entry_type impact

2026-09-10T09:18:00Z entry M-7 at 2026-09-07T15:50:00Z as minute of application-logs on E-16
    We moved the hot topic off the stalled broker.

2026-09-10T09:18:00Z set M-7
    title Hot topic moved
    entry_type mitigation

2026-09-10T09:19:00Z entry M-8 at 2026-09-08T18:30:00Z until 2026-09-08T20:10:00Z as minute of metrics on E-19
    broker-a stalled while an analytics job on its node had a burst of CPU.

2026-09-10T09:19:00Z set M-8
    title Stall
    entry_type impact

2026-09-10T09:20:00Z entry M-9 at 2026-09-09T19:00:00Z until 2026-09-09T21:20:00Z as minute of metrics on E-21
    broker-a stalled again during another burst of CPU.

2026-09-10T09:20:00Z set M-9
    title Stall
    entry_type impact

2026-09-10T12:31:00Z entry M-10 at 2026-09-10T07:16:00Z until 2026-09-10T12:30:00Z as minute of responders on E-26
    We started three rebalances, and stopped each when it set off a short stall.

2026-09-10T12:31:00Z set M-10
    title Three rebalances
    entry_type mitigation

2026-09-10T12:52:00Z entry M-11 at 2026-09-10T12:45:00Z as minute of metrics on E-27 E-28 E-29
    A storage controller failed and took two brokers down.

2026-09-10T12:52:00Z set M-11
    title Two brokers down
    entry_type impact

2026-09-10T12:53:00Z severity 1
    Two brokers are down, 14 partitions are offline, and writes are being rejected.

2026-09-10T12:54:00Z due 2026-09-10T14:00:00Z

2026-09-10T12:56:00Z question Q-6 to metrics component broker-a
    Does a broker also stall without CPU pressure?

2026-09-10T12:56:30Z hypothesis H-2 refuted-by Q-6
    An analytics job on the same node has bursts of CPU, which stall the broker.

2026-09-10T12:56:30Z set H-2
    title Co-located CPU bursts

2026-09-10T13:01:00Z end-pass
    believed The producer's code is unchanged (F-6). Batches run into their timeout (F-2), while the
    brokers report at most 7.5 s (F-3).
    retracted We no longer think that the producer has regressed (R-1).
    next We will look for the missing time, and test whether the CPU bursts explain it (H-2).

2026-09-10T13:02:00Z start-pass
    Where does the time go?

2026-09-10T13:03:00Z question Q-7 to metrics component broker-a
    Which is saturated on the stalled broker, the request queue or the network threads?

2026-09-10T13:03:00Z set Q-7
    title What is saturated on the stalled broker?

2026-09-10T13:03:30Z paragraph N-3
    Both evening stalls coincide with CPU bursts on broker-a's node. Ops can move the analytics job
    in about an hour. F-7

2026-09-10T13:04:00Z question Q-8 to broker-logs component broker-a
    How long do requests wait in the queue during a stall, according to the request log?

2026-09-10T13:04:00Z set Q-8
    title How long do requests wait in the queue?

2026-09-10T13:20:00Z entry M-12 at 2026-09-10T13:18:00Z open as minute of metrics on E-32
    broker-a was blocked, although neither its CPU nor its disks were under pressure.

2026-09-10T13:20:00Z set M-12
    title broker-a blocked
    entry_type impact

2026-09-10T13:21:30Z paragraph N-4
    broker-a has stopped reading from its clients. No broker metric counts the time that a request
    lies unread, which would explain the missing minutes. E-32 F-3

2026-09-10T13:24:00Z end-pass
    believed broker-a has stopped reading its sockets (E-32), so its metrics miss most of the wait.
    next We will find out what blocks its request handlers and network threads.

2026-09-10T13:25:00Z start-pass
    What is starving the broker?

2026-09-10T13:25:30Z paragraph N-5
    The request queue is empty, so the network threads seem to saturate first. F-9

2026-09-10T13:26:30Z question Q-9 to metrics metric kafka_consumergroup_lag
    How many partitions does each consumer read?

2026-09-10T13:27:00Z question Q-10 to metrics component fleet-2
    Is the second producer fleet sending as much as it did before the incident?

2026-09-10T13:27:00Z set Q-10
    title Is the second fleet's traffic normal?

2026-09-10T13:35:00Z question Q-11 to metrics component replicator
    Have all 8 replication groups existed unchanged since the oldest sample?

2026-09-10T13:35:00Z set Q-11
    title Are the replication groups unchanged?

2026-09-10T13:39:00Z question Q-12 to metrics metric kafka_topic_partition_leader
    Did the replicated topics have as many partitions a month ago?

2026-09-10T13:39:00Z set Q-12
    title Were there as many partitions a month ago?

2026-09-10T13:40:00Z question Q-13 to broker-logs component broker-a
    How many request handlers does broker-a run, and how many requests fit in its queue?

2026-09-10T13:40:00Z set Q-13
    title What are broker-a's limits?

2026-09-10T13:47:30Z end-pass
    believed Each of the eight replication consumers reads 4,742 partitions (F-11).
    retracted The configuration line was in the log after all (R-2).
    next We will predict what wide fetches would do to a broker, and then check.

2026-09-10T13:48:00Z start-pass
    Can we predict the stall?

2026-09-10T13:49:00Z question Q-14 to metrics metric kafka_topic_partition_leader
    Do the brokers rank differently by how many of the replication job's partitions they lead, and
    by how slow they are?

2026-09-10T13:49:00Z set Q-14
    title Do leadership and slowness rank differently?

2026-09-10T13:50:00Z hypothesis H-4 refuted-by Q-14
    Request handlers queue on the lock of one fetch that spans hundreds of partitions.

2026-09-10T13:50:00Z set H-4
    title Wide fetches cause a lock convoy

2026-09-10T13:50:20Z relate H-4 of H-2 as rival_of

2026-09-10T13:50:40Z expect Q-14 of H-4
    The rankings are the same.

2026-09-10T13:50:50Z expect Q-14 of H-2
    The rankings are unrelated.

2026-09-10T13:59:00Z paragraph N-6
    We expect most of broker-a's 36 handlers to be waiting on one lock in
    `DelayedOperation.safeTryComplete`. If they are waiting for the disk or the network, we are
    wrong about the lock. F-16 F-15

2026-09-10T14:02:00Z question Q-15 to responders component broker-a
    Do thread dumps of broker-a show its handlers waiting for the disk or the network, instead of a
    lock?

2026-09-10T14:02:00Z set Q-15
    title Do handlers wait for disk or network?

2026-09-10T14:02:30Z refuter H-4 refuted-by Q-15

2026-09-10T14:03:00Z close Q-12 as could_not_look
    Our metrics go back only to 2 September, and the logs of a month ago are gone too. E-52 E-53

2026-09-10T14:07:00Z due 2026-09-10T15:30:00Z

2026-09-10T14:08:00Z paragraph N-7
    The second fleet did not collapse (R-5), the consumers were not restarted (R-4), and new
    partitions played no part (R-3). We still suspect the eight consumers that each read 4,742
    partitions. F-11

2026-09-10T14:15:00Z entry M-13 at 2026-09-10T14:10:00Z as minute of responders on E-61 E-62 E-63
    We took three thread dumps of broker-a.

2026-09-10T14:15:00Z set M-13
    entry_type investigation

2026-09-10T14:17:45Z end-pass
    believed Both predictions held. The brokers rank as we expected (F-16), and the handlers wait
    where we expected (F-17).
    retracted The second fleet did not collapse (R-5), the consumers were not restarted (R-4), and
    new partitions played no part (R-3).
    next We will read the code that takes the lock.

2026-09-10T14:18:00Z start-pass
    Why do the handlers wait?

2026-09-10T14:19:00Z question Q-17 to code-review
    How did the locking of delayed operations change between Kafka 2.6 and 2.7?

2026-09-10T14:19:00Z set Q-17
    title How did locking change in Kafka 2.7?

2026-09-10T14:20:00Z paragraph N-8
    At least 30 of 36 handlers are waiting on one lock in each dump. It is a different lock each
    time, so this is not a deadlock. F-17

2026-09-10T14:26:00Z revise N-5
    The request queue only looked empty, because its metric is broken (R-6). Requests wait there for
    2.5 to 4.2 s. The handlers are saturated first, then the queue fills, and then the network
    threads stop. F-18

2026-09-10T14:30:00Z explain X-1
    Both are correct. A broker starts its timer after it has read a request, and broker-a had
    stopped reading its sockets. E-32 F-18

2026-09-10T14:57:00Z question Q-18 to metrics component broker-a
    How does a burst of CPU set off a stall?

2026-09-10T14:57:30Z demote H-2
    The bursts set off both evening stalls, but broker-a stayed blocked without one. F-19

2026-09-10T15:06:00Z summary
    **broker-a is stalled by a lock convoy.** Its handlers queue on the lock of one wide fetch. F-20
    F-16 F-17

2026-09-10T15:06:00Z set
    next_step We will stop the 8 replication consumers and measure the throughput.

2026-09-10T15:08:00Z due 2026-09-10T17:30:00Z

2026-09-10T15:56:00Z entry M-14 at 2026-09-10T15:31:00Z until 2026-09-10T15:49:00Z kind change as minute of responders on E-75 E-74
    We restored the node and rebalanced the leaders, and broker-a recovered.

2026-09-10T15:56:00Z set M-14
    title Leaders rebalanced
    entry_type mitigation

2026-09-10T15:57:00Z correct-entry M-12 at 2026-09-10T13:18:00Z until 2026-09-10T15:49:00Z as minute of metrics on E-32 E-74
    broker-a was blocked, although neither its CPU nor its disks were under pressure.

2026-09-10T16:02:00Z question Q-19 to application-logs component publisher
    Did batches stop failing when broker-a recovered?

2026-09-10T16:03:00Z hypothesis H-5 refuted-by Q-19
    The publisher's batch timeout cancels the wait but not the send, so whole batches are re-sent.

2026-09-10T16:03:00Z set H-5
    title Batch timeouts amplify the load

2026-09-10T16:35:00Z action A-1 to up before 10 settle 15 after 10
    text Scale publishers from 11 to 30 instances.
    on metrics prometheus-main
    step 30s
    metric cluster:produce_requests:rate1m

2026-09-10T16:35:00Z set A-1
    title Scale up publishers

2026-09-10T16:35:30Z approve A-1
    This is easy to undo, and will show whether the publisher is the bottleneck.

2026-09-10T16:36:00Z question Q-20 to responders component publisher
    Does throughput rise when we scale the publishers from 11 to 30?

2026-09-10T16:36:00Z set Q-20
    title Do more publishers raise throughput?

2026-09-10T16:57:00Z entry M-15 at 2026-09-10T16:48:00Z as minute of application-logs on E-81
    A batch failed for the last time.

2026-09-10T16:57:00Z set M-15
    title Last failed batch
    entry_type recovery

2026-09-10T17:15:00Z end-pass
    believed Requests queue on the lock of a wide fetch (F-20). More publishers do not help (F-24).
    retracted The request queue was not empty (R-6), and the CPU bursts are not the cause (R-7).
    next We will stop the 8 replication consumers and measure the throughput.

2026-09-10T17:16:00Z start-pass
    Does stopping replication help?

2026-09-10T17:18:00Z paragraph N-9
    More publishers did not help. If we are right about the lock, stopping the replication consumers
    should at least double the throughput. F-24

2026-09-10T17:19:00Z action A-2 to up before 10 settle 4 after 4
    text Stop the 8 replication consumers.
    how kubectl --namespace replication scale deployment --selector app=replicator --replicas 0
    on metrics prometheus-main
    step 30s
    metric cluster:produce_requests:rate1m

2026-09-10T17:19:00Z set A-2
    title Stop replication

2026-09-10T17:19:30Z approve A-2
    Replication will fall behind, and the team that owns it has agreed.

2026-09-10T17:20:00Z question Q-21 to metrics
    Does throughput stay flat after the replication consumers stop?

2026-09-10T17:20:00Z set Q-21
    title Is throughput flat without replication?

2026-09-10T17:20:30Z refuter H-4 refuted-by Q-21

2026-09-10T17:21:00Z question Q-22 to application-logs
    Did any batch fail between 17:30 and 17:50?

2026-09-10T17:22:00Z question Q-23 to broker-logs
    Did any broker log a warning or an error between 17:30 and 17:50?

2026-09-10T17:22:00Z set Q-23
    title Did the brokers warn during the test?

2026-09-10T17:44:00Z entry M-16 at 2026-09-10T17:41:14Z until 2026-09-10T17:42:55Z as second of responders on E-89
    We stopped the 8 replication consumers.

2026-09-10T17:44:00Z set M-16
    title Consumers stopped
    entry_type mitigation

2026-09-10T17:52:00Z cause N-10 of H-4 against H-2
    Without replication, throughput rose 2.8 times and p99 latency fell from 354 to 55 ms, as
    the lock convoy predicts. H-4 F-27

2026-09-10T17:54:00Z question Q-24 to metrics metric cluster:produce_totaltimems:p99_max
    Which p99 reading for 17:43 is correct?

2026-09-10T17:55:00Z contradiction X-2 of E-92 E-90
    The chart puts Produce p99 at 344 ms at 17:43, but Ops reported at least 354 ms.

2026-09-10T17:56:00Z state mitigated
    The replication consumers are stopped, and the publisher is keeping up.

2026-09-10T17:57:00Z impact
    Consumers fell up to 40 hours behind, and up to 1.85 million batches failed a day. E-8 E-4

2026-09-10T17:58:00Z summary
    **No batch has failed since 16:48.** Throughput rose 2.8 times when we stopped the replication
    consumers. F-26 F-27

2026-09-10T17:59:00Z due 2026-09-11T09:30:00Z

2026-09-10T18:04:00Z question Q-25 to code-review component publisher
    Where should dead letters go?

2026-09-10T18:06:00Z question Q-26 to code-review component replicator
    Would fetches still be wide with 16 members?

2026-09-10T18:07:00Z hypothesis H-6 refuted-by Q-26
    If we split the replication job across 16 static members, its widest fetch will span about 55
    partitions, and no convoy will form.

2026-09-10T18:07:00Z set H-6
    title Sharding prevents the convoy

2026-09-11T08:10:00Z entry M-17 at 2026-09-11T08:06:00Z kind change as minute of application-logs on E-103
    We deployed the rewritten producer.

2026-09-11T08:12:00Z question Q-27 to metrics metric cluster:messages_in:rate1m
    How many messages per request does the rewritten producer send?

2026-09-11T08:12:00Z set Q-27
    title How many messages does a request carry?

2026-09-11T08:13:00Z question Q-28 to application-logs component publisher
    How did the size and duration of batches change after the deploy?

2026-09-11T08:13:00Z set Q-28
    title How did batches change with the deploy?

2026-09-11T09:12:00Z paragraph N-11
    We were stable overnight. Replication stays off until it is sharded. We should also raise
    `linger.ms` and add a dead-letter path. F-29

2026-09-11T09:14:00Z question Q-29 to metrics metric cluster:messages_in:rate1m
    Does raising linger.ms reduce the number of requests?

2026-09-11T09:16:30Z set H-4
    conclusion After a migration, wide fetches queued the request handlers on one lock (F-20), so batches timed out.

2026-09-11T09:16:30Z summary
    **Nothing failed overnight.** Stopping replication cleared the lock convoy. F-27

2026-09-11T09:16:30Z set
    next_step We will shard the replication job before we restart it.

2026-09-11T09:16:45Z entry M-18 at 2026-09-10T15:50:00Z until 2026-09-10T17:41:00Z as about of metrics on E-112
    broker-d was blocked.

2026-09-11T09:16:45Z set M-18
    entry_type impact

2026-09-11T09:17:00Z clear-due

2026-09-11T09:17:00Z end-pass
    believed The replication job's wide fetches caused the convoy (F-27).
    next We will shard the replication job before we restart it.

2026-09-11T09:17:30Z set H-4
    steps trigger | 2026-09-02T17:43:00Z |  | A migration concentrated leadership (E-116).
    steps cause |  | F-11 | Each replication consumer read 4,742 partitions.
    steps effect |  | F-17 | The request handlers queued on one lock.
    steps impact | 2026-09-02T17:46:00Z | F-2 | The publisher's batches timed out.

2026-09-11T09:18:00Z section summary
    From 2 to 10 September, the publisher could not reliably deliver events to Kafka. A replication
    job that read thousands of partitions at once was stalling the busiest broker (F-11, F-20).
    Stopping the job restored throughput within three minutes (F-27). Publishing is healthy again,
    but replication stays off until the job is redesigned.

2026-09-11T09:18:00Z section impact
    - From 3 to 7 September, 1.6 to 1.85 million batches failed each day (E-6, E-4).
    - Downstream consumers ran 2 to 40 hours behind (E-10, E-8).
    - About 36 hours of events never reached Kafka and were re-sent from the database (E-15, E-2).

2026-09-11T09:18:00Z set
    resolution On 10 September we rebalanced leadership, and the last batch failed at 16:48 (F-21, F-26). We stopped the replication consumers at 17:41. Throughput then rose 2.8 times, and p99 latency fell from 354 to 55 ms (F-27). The rewritten producer has run without errors since 11 September (F-30).

2026-09-11T09:18:00Z set
    fixes A-2
    post_mortem_owner SRE lead
    key_figures 1.85M | Peak daily failed batches
    key_figures 40 hours | Longest consumer delay
    key_figures 36 hours | Events sent again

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

# The follow-ups have no due dates, because any date would pass while people still run the demo.
2026-09-11T09:20:00Z follow-up U-1 of H-6 by Data platform
    text Shard the replication job across 16 members
    ticket https://tickets.example.org/browse/REPL-118

2026-09-11T09:20:00Z set U-1
    priority P1

2026-09-11T09:21:00Z follow-up U-2 of F-11 by Kafka team
    text Alert when a consumer reads more than 300 partitions
    ticket https://tickets.example.org/browse/KOPS-641

2026-09-11T09:21:00Z set U-2
    priority P2

2026-09-11T09:22:00Z follow-up U-3 of F-16 by Kafka team
    text Alert when a broker stalls or leadership is uneven
    ticket https://tickets.example.org/browse/KOPS-642

2026-09-11T09:22:00Z set U-3
    priority P1

2026-09-11T09:23:00Z follow-up U-4 of F-23 by Publisher team
    text Keep message.timeout.ms below the batch timeout
    ticket https://tickets.example.org/browse/PUB-307

2026-09-11T09:23:00Z set U-4
    priority P2

2026-09-11T09:24:00Z follow-up U-5 of Q-25 by Publisher team
    text Add a dead-letter path to the upstream queue
    ticket https://tickets.example.org/browse/PUB-308

2026-09-11T09:24:00Z set U-5
    priority P1

2026-09-11T09:25:00Z follow-up U-6 of X-2 by SRE
    text Reconcile the two p99 readings for 17:43
    ticket https://tickets.example.org/browse/PUB-309

2026-09-11T09:25:00Z set U-6
    priority P3
