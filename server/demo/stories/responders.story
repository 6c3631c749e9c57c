# Responders change production and report what they did.
responders by demo-responders

2026-09-10T07:33:00Z join

2026-09-10T07:47:00Z statement E-1 by the initial report stated 2026-09-10T07:30:00Z relayed
    Batches started to fail after a recent commit to the producer.

2026-09-10T07:47:00Z set E-1
    title The first report

2026-09-10T07:48:00Z statement E-2 by Ops on-call stated 2026-09-10T07:25:00Z first-hand
    We upgraded to Kafka 3.7.0 on 11 June. A hardware migration moved leadership on 2 September at
    17:43. Clearing the upstream queue dropped 36 hours of events, which we sent again.

2026-09-10T07:48:00Z set E-2
    title Ops on the earlier events

2026-09-10T07:50:00Z finding F-1 on E-1
    The producer regressed in a recent commit.

2026-09-10T12:30:00Z statement E-26 by Ops on-call stated 2026-09-10T12:30:00Z first-hand
    Since 07:16, we have started three rebalances of several terabytes each. We stopped each one
    when the stall returned.

2026-09-10T12:30:00Z set E-26
    title Ops on the three rebalances

2026-09-10T13:05:00Z link E-31 url https://grafana.example.org/d/storage/node-5
    The storage controller of node 5 has failed, so broker-i and broker-j are down.
    why Another team owns this dashboard, and its source is not configured here.

2026-09-10T13:05:00Z set E-31
    title Storage dashboard of node 5

2026-09-10T13:20:00Z hunch H-3
    The node with the failed storage controller may be involved.

2026-09-10T13:20:00Z set H-3
    title Failed storage controller

2026-09-10T13:25:40Z image E-37 named fleet-2.png
    Produce traffic of the second fleet
    shows The chart has the requests per second of fleet-2 from 2 to 4 September. They drop from
    more than 5,000 to about 900 on the evening of 2 September.

2026-09-10T13:26:00Z finding F-10 on E-37
    Traffic from a second producer fleet collapsed on 2 September.

2026-09-10T13:33:00Z statement E-44 by a replication engineer stated 2026-09-10T13:31:00Z relayed
    The replication consumers were restarted or changed on 2 September.

2026-09-10T13:33:00Z set E-44
    title Hearsay about restarted consumers

2026-09-10T13:34:00Z finding F-12 on E-44
    The replication consumers were restarted or changed on 2 September.

2026-09-10T13:37:00Z statement E-45 by Ops on-call stated 2026-09-10T13:36:00Z relayed
    Partitions were added a month ago, and the replication job's wildcard picked them up.

2026-09-10T13:37:00Z set E-45
    title Hearsay about added partitions

2026-09-10T13:38:00Z finding F-13 on E-45
    Partitions added a month ago widened the wildcard subscription.

2026-09-10T13:57:30Z statement E-59 by Ops on-call stated 2026-09-10T13:57:00Z first-hand
    The replication job reads none of the topics that gained partitions.

2026-09-10T13:57:30Z set E-59
    title Ops on the added partitions

2026-09-10T13:58:00Z retract R-3 of F-13 by E-52 E-54 E-59
    The consumers read none of those topics, and their subscription has grown by only 0.3%.

2026-09-10T14:04:00Z retract R-4 of F-12 by E-47 E-48
    All 8 groups have had one member each since the oldest sample.

2026-09-10T14:05:00Z mark-seen Q-15

2026-09-10T14:06:00Z retract R-5 of F-10 by E-60
    The drop was the end of a replay job. The fleet sends as much as it did before the incident.

2026-09-10T14:06:30Z assign Q-15

2026-09-10T14:08:30Z predict P-2 of H-4
    about We will take three thread dumps of broker-a, ten seconds apart.
    expected Most of the 36 handlers will be waiting on one lock, in `CoreUtils$.inLock` below
    `DelayedOperation.safeTryComplete`.

2026-09-10T14:11:00Z file E-61 for Q-15 named broker-a-1.txt
    Thread dump 1 of broker-a

2026-09-10T14:11:40Z file E-62 for Q-15 named broker-a-2.txt
    Thread dump 2 of broker-a

2026-09-10T14:12:20Z file E-63 for Q-15 named broker-a-3.txt
    Thread dump 3 of broker-a

2026-09-10T14:16:00Z finding F-17 answers Q-15 on E-61 E-62 E-63 observed no
    In each dump, 30 to 33 of 36 handlers are waiting on one lock in
    `DelayedOperation.safeTryComplete`.

2026-09-10T14:17:00Z complete F-17
    reasoning The frame is the same in all three dumps, but the lock differs, because each wide
    fetch has its own lock.
    ruled-out No handler is waiting for the disk or the network. It is not a deadlock either,
    because the lock changes.
    could-not-check The dumps do not show which requests the other handlers were serving.

2026-09-10T14:17:30Z score P-2 as hit on E-61 E-62 E-63
    The three dumps have 33, 32 and 30 of 36 handlers in the predicted frame.

2026-09-10T15:53:00Z statement E-75 by Ops on-call stated 2026-09-10T15:50:00Z first-hand
    Node 5 came back at 15:31. We held a preferred-leader election, and reassigned leaders until
    15:49. We moved no data.

2026-09-10T15:53:00Z set E-75
    title Ops on the restored node

2026-09-10T16:37:00Z mark-seen Q-20

2026-09-10T16:38:00Z assign Q-20

2026-09-10T17:01:00Z statement E-82 for Q-20 by Ops on-call stated 2026-09-10T17:00:00Z first-hand
    We scaled the publishers from 11 to 20 at 16:40, and to 30 at 16:55. We changed nothing else.

2026-09-10T17:01:00Z set E-82
    title Ops on scaling the publishers

2026-09-10T17:01:30Z done A-1 at 2026-09-10T16:40:00Z

2026-09-10T17:02:00Z answer Q-20 on E-82
    We scaled to 20 at 16:40, and to 30 at 16:55. Kafka on-call will measure the effect.

2026-09-10T17:43:10Z statement E-89 by Ops on-call stated 2026-09-10T17:43:00Z first-hand
    We stopped the 8 replication consumers between 17:41:14 and 17:42:55.

2026-09-10T17:43:10Z set E-89
    title Ops on stopping the consumers

2026-09-10T17:43:30Z done A-2 at 2026-09-10T17:41:14Z

2026-09-10T17:47:30Z statement E-90 by Ops on-call stated 2026-09-10T17:47:00Z relayed
    Produce p99 stayed between 354 and 368 ms through 17:43, then fell.

2026-09-10T17:47:30Z set E-90
    title Ops on p99 latency

2026-09-10T18:10:00Z paste E-102
    Replication consumers after the stop
    | $ kubectl --namespace replication get deployments
    | NAME           READY   UP-TO-DATE   AVAILABLE
    | replicator-1   0/0     0            0
    | replicator-2   0/0     0            0
    | replicator-3   0/0     0            0
    | replicator-4   0/0     0            0
    | replicator-5   0/0     0            0
    | replicator-6   0/0     0            0
    | replicator-7   0/0     0            0
    | replicator-8   0/0     0            0
