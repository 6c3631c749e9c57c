# The analyses that the investigators run before the post-mortem is written. A stream opens on its last result.
metrics queries prometheus-main by demo-metrics

2026-09-11T09:26:00Z submit E-118 named run-analysis
    name changes
    from 2026-09-02T17:43:00Z
    to 2026-09-02T17:59:00Z
    options[healthy_from] 2026-09-02T17:26:00Z
    options[healthy_to] 2026-09-02T17:42:00Z

2026-09-11T09:26:30Z submit E-119 named run-checks
    from 2026-09-10T13:20:00Z
    to 2026-09-10T14:20:00Z

2026-09-11T09:27:00Z submit E-139 named run-query
    language promql
    text kafka_consumergroup_lag{consumergroup!~"replicator-[2-8]"} or kafka_consumergroup_members{consumergroup!~"replicator-[2-8]"}
    from 2026-09-10T13:30:00Z
    to 2026-09-10T13:30:00Z
    step instant

2026-09-11T09:27:00Z set E-139
    title Lag of replicator-1 and the downstream groups

2026-09-11T09:27:20Z submit E-140 named run-query
    language promql
    text sum by (consumergroup) (kafka_consumergroup_lag{consumergroup!~"replicator-.*"})
    from 2026-09-10T12:30:00Z
    to 2026-09-10T18:00:00Z
    step 5m

2026-09-11T09:27:20Z set E-140
    title Lag of the downstream groups

2026-09-11T09:27:40Z submit E-141 named run-query
    language promql
    text cluster:produce_requests:rate1m
    from 2026-09-10T12:30:00Z
    to 2026-09-10T18:00:00Z
    step 5m

2026-09-11T09:27:40Z set E-141
    title Produce requests per second on 10 September

broker-logs queries broker-logs by demo-broker-logs

2026-09-11T09:28:00Z submit E-142 named run-analysis
    name changes
    from 2026-09-02T17:43:00Z
    to 2026-09-02T17:59:00Z
    options[healthy_from] 2026-09-02T17:26:00Z
    options[healthy_to] 2026-09-02T17:42:00Z

2026-09-11T09:28:20Z submit E-151 named explore
    task "lines"
    from 2026-09-10T12:25:00Z
    to 2026-09-10T13:25:00Z

2026-09-11T09:28:20Z set E-151
    title Broker logs as two brokers fail

2026-09-11T09:28:30Z submit E-152 named explore
    of E-151
    task {"patterns": {"baseline": "automatic"}}

2026-09-11T09:28:40Z submit E-155 named explore
    of E-151
    task {"fields": {"selection": {"window": "automatic"}}}

application-logs queries app-logs by demo-application-logs

2026-09-11T09:29:00Z submit E-157 named explore
    task "lines"
    from 2026-09-02T14:00:00Z
    to 2026-09-02T22:00:00Z

2026-09-11T09:29:00Z set E-157
    title Publisher logs as the failures begin

2026-09-11T09:29:10Z submit E-158 named explore
    of E-157
    task {"patterns": {"baseline": "automatic"}}

2026-09-11T09:29:20Z submit E-161 named explore
    of E-157
    task {"fields": {"selection": {"window": "automatic"}}}
