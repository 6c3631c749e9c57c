# An agent owns this stream. The publisher's log store is overloaded, so it runs one narrow query at a time.
application-logs queries app-logs by demo-application-logs

2026-09-10T07:36:00Z join

2026-09-10T07:46:00Z mark-seen Q-1

2026-09-10T07:46:20Z assign Q-1

2026-09-10T07:47:20Z mark-seen Q-2

2026-09-10T07:50:30Z unsent for Q-1
    from 2026-09-02T00:00:00Z to 2026-09-10T07:00:00Z
    index app-logs-*
    dsl {"size": 0, "query": {"term": {"event": "batch_failed"}}, "aggs": {"took": {"terms": {"field": "duration_ms"}}}}

2026-09-10T07:51:30Z run E-3 unanswered for Q-1
    from 2026-09-05T00:00:00Z to 2026-09-05T23:59:59Z
    index app-logs-*
    dsl {"size": 1000, "query": {"query_string": {"query": "*cancel*"}}}

2026-09-10T07:51:30Z set E-3
    title Cancellations on 5 September

2026-09-10T07:53:30Z cancel E-3

2026-09-10T07:55:00Z run E-4 for Q-1
    from 2026-09-05T00:00:00Z to 2026-09-05T23:59:59Z
    index app-logs-2026.09.05
    dsl {"size": 0,
      "query": {"term": {"event": "batch_failed"}},
      "aggs": {"duration_ms": {"terms": {"field": "duration_ms"}, "aggs": {"failed": {"sum": {"field": "count"}}}}}}

2026-09-10T07:55:00Z set E-4
    title Failed batches by duration, 5 September

2026-09-10T07:57:00Z run E-6 for Q-1
    from 2026-09-03T00:00:00Z to 2026-09-03T23:59:59Z
    index app-logs-2026.09.03
    dsl {"size": 0,
      "query": {"term": {"event": "batch_failed"}},
      "aggs": {"failed": {"sum": {"field": "count"}}}}

2026-09-10T07:57:00Z set E-6
    title Failed batches on 3 September

2026-09-10T07:58:00Z run E-7 for Q-1
    from 2026-09-09T00:00:00Z to 2026-09-09T23:59:59Z
    index app-logs-2026.09.09
    dsl {"size": 0,
      "query": {"term": {"event": "batch_failed"}},
      "aggs": {"duration_ms": {"terms": {"field": "duration_ms"}, "aggs": {"failed": {"sum": {"field": "count"}}}}}}

2026-09-10T07:58:00Z set E-7
    title Failed batches by duration, 9 September

2026-09-10T08:00:00Z run E-9 for Q-1
    from 2026-09-05T00:00:00Z to 2026-09-05T23:59:59Z
    index app-logs-2026.09.05
    lines 5
    lucene event:batch_failed AND NOT duration_ms:120000

2026-09-10T08:00:00Z set E-9
    title Batches that failed before their timeout

2026-09-10T08:03:00Z finding F-2 answers Q-1 on E-4 E-7
    Every failed batch runs for exactly as long as its timeout. That was 120 s at first, and has
    been 240 s since 8 September.

2026-09-10T08:04:00Z assign Q-2

2026-09-10T08:07:00Z run E-11 for Q-2
    from 2026-09-02T17:00:00Z to 2026-09-02T18:00:00Z
    index app-logs-2026.09.02
    lines 20
    lucene event:batch_failed

2026-09-10T08:07:00Z set E-11
    title The first failed batches

2026-09-10T08:10:00Z run E-14 for Q-2
    from 2026-09-05T00:00:00Z to 2026-09-05T23:59:59Z
    index app-logs-2026.09.05
    dsl {"size": 0,
      "query": {"term": {"event": "batch_failed"}},
      "aggs": {"datacenter": {"terms": {"field": "datacenter"}, "aggs": {"failed": {"sum": {"field": "count"}}}}}}

2026-09-10T08:10:00Z set E-14
    title Failed batches by data centre

2026-09-10T08:13:00Z finding F-5 answers Q-2 on E-11 E-14
    The failures began on 2 September at 17:46, and all of them are in dc-1.

2026-09-10T08:16:00Z run E-15
    from 2026-09-05T07:00:00Z to 2026-09-05T09:00:00Z
    index app-logs-2026.09.05
    lines 5
    lucene event:queue_cleared

2026-09-10T08:16:00Z set E-15
    title Clearing of the upstream queue

2026-09-10T08:18:00Z run E-16
    from 2026-09-07T15:30:00Z to 2026-09-07T16:10:00Z
    index app-logs-2026.09.07
    dsl {"size": 0,
      "query": {"term": {"event": "batch_failed"}},
      "aggs": {"minutes": {"date_histogram": {"field": "@timestamp", "fixed_interval": "10m"}, "aggs": {"failed": {"sum": {"field": "count"}}}}}}

2026-09-10T08:18:00Z set E-16
    title Failed batches as the hot topic moved

2026-09-10T08:22:00Z run E-18
    from 2026-09-05T00:00:00Z to 2026-09-05T23:59:59Z
    index app-logs-2026.09.05
    lines 5
    lucene event:reconciliation

2026-09-10T08:22:00Z set E-18
    title Duplicate deliveries on 5 September

2026-09-10T16:10:00Z mark-seen Q-19

2026-09-10T16:11:00Z assign Q-19

2026-09-10T16:52:00Z run E-80 for Q-19
    from 2026-09-10T15:33:00Z to 2026-09-10T16:51:00Z
    index app-logs-2026.09.10
    dsl {"size": 0,
      "query": {"term": {"event": "batch_failed"}},
      "aggs": {"duration_ms": {"terms": {"field": "duration_ms"}, "aggs": {"failed": {"sum": {"field": "count"}}}}}}

2026-09-10T16:52:00Z set E-80
    title Failed batches after the rebalance

2026-09-10T16:54:00Z run E-81 for Q-19
    from 2026-09-10T16:45:00Z to 2026-09-10T16:53:00Z
    index app-logs-2026.09.10
    lines 20
    lucene event:batch_failed

2026-09-10T16:54:00Z set E-81
    title The last failed batches

2026-09-10T16:55:00Z finding F-23 answers Q-19 on E-80 E-81 E-24 observed no
    Another 22,500 batches timed out between 15:33 and 16:48, with no error from Kafka. After each
    timeout, the publisher sends the whole batch again.

2026-09-10T16:56:00Z complete F-23
    reasoning The publisher sends 60 messages one after another, so 2 s for each is enough to use up
    a timeout of 120 s. On the worst day, it delivered each message 1.74 times on average (E-18).

2026-09-10T17:24:20Z mark-seen Q-22

2026-09-10T17:50:30Z run E-99 for Q-22
    from 2026-09-10T17:30:00Z to 2026-09-10T17:50:00Z
    index app-logs-2026.09.10
    lines 5
    lucene event:batch_failed

2026-09-10T17:50:30Z set E-99
    title Failed batches during the test

2026-09-10T17:50:50Z finding F-26 answers Q-22 on E-99 E-81
    No batch failed between 17:30 and 17:50. The last failure was at 16:48.

2026-09-11T08:08:00Z run E-103
    from 2026-09-11T08:00:00Z to 2026-09-11T08:07:00Z
    index app-logs-2026.09.11
    lines 5
    lucene event:deployed

2026-09-11T08:08:00Z set E-103
    title Deploy of the rewritten producer

2026-09-11T08:20:00Z mark-seen Q-28

2026-09-11T09:01:00Z run E-104 for Q-28
    from 2026-09-11T07:45:00Z to 2026-09-11T09:00:00Z
    index app-logs-2026.09.11
    lines 20
    lucene event:batch_published

2026-09-11T09:01:00Z set E-104
    title Batches before and after the deploy

2026-09-11T09:03:00Z run E-106 for Q-28
    from 2026-09-11T00:00:00Z to 2026-09-11T09:02:00Z
    index app-logs-2026.09.11
    lines 5
    lucene event:batch_failed

2026-09-11T09:03:00Z set E-106
    title Failed batches overnight

2026-09-11T09:05:00Z finding F-30 answers Q-28 on E-104 E-106
    The rewritten producer sends batches of 240 messages instead of 60, in half the time and with no
    failures.
