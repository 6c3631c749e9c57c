# The Broker logs stream queries Elasticsearch.
broker-logs queries broker-logs by demo-broker-logs

2026-09-10T07:35:00Z join

2026-09-10T07:51:00Z mark-seen Q-5

2026-09-10T07:53:00Z assign Q-5

2026-09-10T08:08:00Z run E-12 for Q-5
    from 2026-09-03T00:00:00Z to 2026-09-07T23:59:59Z
    index broker-logs-*
    lines 20
    lucene level:(WARN OR ERROR)

2026-09-10T08:09:30Z run E-13 for Q-5
    from 2026-09-03T00:00:00Z to 2026-09-07T23:59:59Z
    index broker-logs-*
    lines 0
    lucene level:INFO

2026-09-10T08:11:00Z finding F-4 answers Q-5 on E-12 E-13
    No broker logged a WARN or an ERROR from 3 to 7 September. The same query finds 2,841 INFO
    lines.

2026-09-10T12:58:00Z run E-30
    from 2026-09-10T12:40:00Z to 2026-09-10T12:57:00Z
    index broker-logs-*
    lines 20
    lucene level:(WARN OR ERROR)

2026-09-10T12:59:00Z complete F-4
    reasoning The same query finds warnings and errors after the node failure (E-30).

2026-09-10T13:06:30Z mark-seen Q-8

2026-09-10T13:08:00Z assign Q-8

2026-09-10T13:27:30Z run E-38 for Q-8
    from 2026-09-10T13:18:00Z to 2026-09-10T13:26:00Z
    index broker-logs-2026.09.10
    dsl {"size": 0,
      "query": {"term": {"logger": "kafka.request.logger"}},
      "aggs": {"queue_ms": {"stats": {"field": "request.queue_ms"}},
               "total_ms": {"max": {"field": "request.total_ms"}}}}

2026-09-10T13:29:30Z answer Q-8 on E-38
    Requests waited 2.5 to 4.2 s in the queue. Total time stayed below 7.5 s.

2026-09-10T13:30:00Z run E-40
    from 2026-09-10T12:40:00Z to 2026-09-10T12:50:00Z
    index broker-logs-*
    lines 5
    lucene host.name:kafka-node-5

2026-09-10T13:30:40Z run E-41
    from 2026-09-10T12:40:00Z to 2026-09-10T12:50:00Z
    index broker-logs-*
    lines 5
    lucene host.name:"kafka-node-5"

2026-09-10T13:40:30Z mark-seen Q-13

2026-09-10T13:41:30Z run E-46 for Q-13
    from 2026-09-02T00:00:00Z to 2026-09-02T23:59:59Z
    index broker-logs-2026.09.02
    lines 5
    lucene message.keyword:*queued.max.requests*

2026-09-10T13:42:00Z finding F-14 on E-46
    The configuration line of broker-a was never logged.

2026-09-10T13:45:20Z run E-49 for Q-13 control-of E-46
    from 2026-09-01T00:00:00Z to 2026-09-02T23:59:59Z
    index broker-logs-*
    lines 0
    lucene message.keyword:*queued.max.requests*

2026-09-10T13:46:00Z run E-50 for Q-13
    from 2026-09-02T00:00:00Z to 2026-09-02T23:59:59Z
    index broker-logs-2026.09.02
    lines 5
    lucene message:"queued.max.requests"

2026-09-10T13:46:30Z run E-51 for Q-13
    from 2026-09-02T00:00:00Z to 2026-09-02T23:59:59Z
    index broker-logs-2026.09.02
    lines 0
    lucene message.keyword:*Rolled*

2026-09-10T13:47:00Z retract R-2 of F-14 by E-50
    The line is too long for the keyword field, which is why the control also found nothing (E-49). A match
    query found it.

2026-09-10T13:47:30Z finding F-15 answers Q-13 on E-50 E-51
    broker-a runs 36 request handlers with queued.max.requests at 500.

2026-09-10T13:51:00Z run E-53 for Q-12
    from 2026-08-12T00:00:00Z to 2026-08-12T23:59:59Z
    index broker-logs-2026.08.12
    lines 5
    lucene message:partitions

2026-09-10T14:09:00Z question Q-16 to broker-logs component replicator
    Did a replication consumer reconnect with a new client ID on 2 September at 17:43?

2026-09-10T14:13:00Z run E-64 for Q-16
    from 2026-09-02T17:30:00Z to 2026-09-02T18:00:00Z
    index broker-logs-2026.09.02
    lines 20
    lucene message:"client.id" AND message:replicator

2026-09-10T14:14:00Z run E-65 for Q-16
    from 2026-09-02T00:00:00Z to 2026-09-02T23:59:59Z
    index broker-logs-2026.09.02
    lines 0
    lucene message:Stabilized AND message:replicator

2026-09-10T14:15:00Z close Q-16 as unproven
    Brokers log group changes (E-65) but not client IDs (E-64), so the logs cannot answer this.

2026-09-10T17:24:40Z mark-seen Q-23

2026-09-10T17:50:10Z run E-97 for Q-23
    from 2026-09-10T17:30:00Z to 2026-09-10T17:50:00Z
    index broker-logs-2026.09.10
    lines 20
    lucene level:(WARN OR ERROR)

2026-09-10T17:50:40Z finding F-25 answers Q-23 on E-97 E-30
    No broker logged a WARN or an ERROR between 17:30 and 17:50.
