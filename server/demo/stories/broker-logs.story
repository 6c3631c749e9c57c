# An agent owns the Broker logs stream, which queries Elasticsearch.
broker-logs queries broker-logs by demo-broker-logs

2026-09-10T07:35:00Z join

2026-09-10T07:51:00Z mark-seen Q-5

2026-09-10T07:53:00Z assign Q-5

2026-09-10T08:08:00Z run E-12 for Q-5
    from 2026-09-03T00:00:00Z to 2026-09-07T23:59:59Z
    index broker-logs-*
    lines 20
    lucene level:(WARN OR ERROR)

2026-09-10T08:08:00Z set E-12
    title Broker warnings, 3 to 7 September

2026-09-10T08:09:30Z run E-13 for Q-5
    from 2026-09-03T00:00:00Z to 2026-09-07T23:59:59Z
    index broker-logs-*
    lines 0
    lucene level:INFO

2026-09-10T08:09:30Z set E-13
    title Broker INFO lines, 3 to 7 September

2026-09-10T08:11:00Z finding F-4 answers Q-5 on E-12 E-13
    No broker logged a warning or an error from 3 to 7 September. The logs of those days are there,
    with 2,841 INFO lines.

2026-09-10T12:58:00Z run E-30
    from 2026-09-10T12:40:00Z to 2026-09-10T12:57:00Z
    index broker-logs-*
    lines 20
    lucene level:(WARN OR ERROR)

2026-09-10T12:58:00Z set E-30
    title Broker warnings after the storage failure

2026-09-10T12:59:00Z complete F-4
    reasoning The same query does find warnings and errors after the storage controller failed
    (E-30).

2026-09-10T13:06:30Z mark-seen Q-8

2026-09-10T13:08:00Z assign Q-8

2026-09-10T13:27:30Z run E-38 for Q-8
    from 2026-09-10T13:18:00Z to 2026-09-10T13:26:00Z
    index broker-logs-2026.09.10
    dsl {"size": 0,
      "query": {"term": {"logger": "kafka.request.logger"}},
      "aggs": {"queue_ms": {"stats": {"field": "request.queue_ms"}},
               "total_ms": {"max": {"field": "request.total_ms"}}}}

2026-09-10T13:27:30Z set E-38
    title Queue times in the request log

2026-09-10T13:29:30Z answer Q-8 on E-38
    Requests waited 2.5 to 4.2 s in the queue.

2026-09-10T13:30:00Z run E-40
    from 2026-09-10T12:40:00Z to 2026-09-10T12:50:00Z
    index broker-logs-*
    lines 5
    lucene host.name:kafka-node-5

2026-09-10T13:30:00Z set E-40
    title Lines of node 5, name unquoted

2026-09-10T13:30:40Z run E-41
    from 2026-09-10T12:40:00Z to 2026-09-10T12:50:00Z
    index broker-logs-*
    lines 5
    lucene host.name:"kafka-node-5"

2026-09-10T13:30:40Z set E-41
    title Lines of node 5, name quoted

2026-09-10T13:40:30Z mark-seen Q-13

2026-09-10T13:41:30Z run E-46 for Q-13
    from 2026-09-02T00:00:00Z to 2026-09-02T23:59:59Z
    index broker-logs-2026.09.02
    lines 5
    lucene message.keyword:*queued.max.requests*

2026-09-10T13:41:30Z set E-46
    title Configuration line, by keyword

2026-09-10T13:42:00Z finding F-14 on E-46
    The configuration line of broker-a was never logged.

2026-09-10T13:45:20Z run E-49 for Q-13 control-of E-46
    from 2026-09-01T00:00:00Z to 2026-09-02T23:59:59Z
    index broker-logs-*
    lines 0
    lucene message.keyword:*queued.max.requests*

2026-09-10T13:45:20Z set E-49
    title Configuration line in all indices

2026-09-10T13:46:00Z run E-50 for Q-13
    from 2026-09-02T00:00:00Z to 2026-09-02T23:59:59Z
    index broker-logs-2026.09.02
    lines 5
    lucene message:"queued.max.requests"

2026-09-10T13:46:00Z set E-50
    title Configuration line, by full text

2026-09-10T13:46:30Z run E-51 for Q-13
    from 2026-09-02T00:00:00Z to 2026-09-02T23:59:59Z
    index broker-logs-2026.09.02
    lines 0
    lucene message.keyword:*Rolled*

2026-09-10T13:46:30Z set E-51
    title Short lines found by keyword

2026-09-10T13:47:00Z retract R-2 of F-14 by E-50
    The line is too long for the keyword field, which is why the control also found nothing (E-49).
    A search of the full text found it.

2026-09-10T13:47:30Z finding F-15 answers Q-13 on E-50 E-51
    broker-a runs 36 request handlers, and its queue holds 500 requests.

2026-09-10T13:51:00Z run E-53 for Q-12
    from 2026-08-12T00:00:00Z to 2026-08-12T23:59:59Z
    index broker-logs-2026.08.12
    lines 5
    lucene message:partitions

2026-09-10T13:51:00Z set E-53
    title Broker logs of a month ago

2026-09-10T14:09:00Z question Q-16 to broker-logs component replicator
    Did a replication consumer reconnect with a new client ID on 2 September at 17:43?

2026-09-10T14:09:00Z set Q-16
    title Did a replication consumer reconnect?

2026-09-10T14:13:00Z run E-64 for Q-16
    from 2026-09-02T17:30:00Z to 2026-09-02T18:00:00Z
    index broker-logs-2026.09.02
    lines 20
    lucene message:"client.id" AND message:replicator

2026-09-10T14:13:00Z set E-64
    title Client IDs of the replication consumers

2026-09-10T14:14:00Z run E-65 for Q-16
    from 2026-09-02T00:00:00Z to 2026-09-02T23:59:59Z
    index broker-logs-2026.09.02
    lines 0
    lucene message:Stabilized AND message:replicator

2026-09-10T14:14:00Z set E-65
    title Rebalances of the replication groups

2026-09-10T14:15:00Z close Q-16 as unproven
    The brokers log changes to groups (E-65), but not client IDs (E-64), so their logs cannot answer
    this.

2026-09-10T17:24:40Z mark-seen Q-23

2026-09-10T17:50:10Z run E-97 for Q-23
    from 2026-09-10T17:30:00Z to 2026-09-10T17:50:00Z
    index broker-logs-2026.09.10
    lines 20
    lucene level:(WARN OR ERROR)

2026-09-10T17:50:10Z set E-97
    title Broker warnings during the test

2026-09-10T17:50:40Z finding F-25 answers Q-23 on E-97 E-30
    No broker logged a warning or an error between 17:30 and 17:50.
